// Puts back what the steps of a trace leave out because earlier steps have it (abridger.h).
#ifndef STAMPEDE_REPLAY_INTERNAL_EXPANDER_H_
#define STAMPEDE_REPLAY_INTERNAL_EXPANDER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/text/json.h"

namespace stampede::internal {

// JSON that shares its parts with that of earlier steps.
struct Expanded {
  enum class Kind : std::uint8_t { kLeaf, kString, kList, kObject };
  Kind kind = Kind::kLeaf;
  std::string key;   // in the object around it
  std::string text;  // of a string: its bytes; of another leaf: its JSON
  std::vector<std::shared_ptr<const Expanded>> parts;
  std::uint64_t hash = 0;  // of its key and content, however they were abridged
  std::size_t bytes = 0;
  int depth = 0;

  std::string ToText() const;
};

class Expander {
 public:
  // `header` is the trace's first line. Traces before version 3 leave nothing out.
  explicit Expander(const Json& header);

  // Takes a step or some fields of it. REQUIRES: it has been given all that stands before.
  absl::StatusOr<std::shared_ptr<const Expanded>> Expand(const Json& json) {
    return Expand(json, "");
  }

 private:
  absl::StatusOr<std::shared_ptr<const Expanded>> Expand(const Json& json, const std::string& key);
  absl::Status AddWhole(const Json& json, Expanded& value);
  absl::Status AddAbridged(const Json& json, Expanded& value);

  bool is_abridged_;
  std::map<std::uint64_t, std::shared_ptr<const Expanded>> kept_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_EXPANDER_H_
