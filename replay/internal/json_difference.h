// The one walk over two JSON values, and the plainest lists of differences that are made with it.
#ifndef STAMPEDE_REPLAY_INTERNAL_JSON_DIFFERENCE_H_
#define STAMPEDE_REPLAY_INTERNAL_JSON_DIFFERENCE_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/replay/run_difference.h"

namespace stampede {

// A place at which two values differ.
struct JsonDifference {
  const JsonDifference* parent = nullptr;  // null for the whole values
  std::string_view key;                    // in the parent, with its quotes; empty in a list
  std::size_t index = 0;                   // in a list
  std::string_view before;                 // JSON; empty if it is absent
  std::string_view after;

  // Whether both are objects, or both are lists.
  bool has_parts() const;
  // The key without quotes, or the index.
  std::string name() const;
  // The names from the top, as in "log.entries.0".
  std::string Path(char separator) const;
};

enum class JsonWalk : std::uint8_t { kInto, kPast, kStop };

// Visits the whole values if they differ, and on kInto those of their parts that differ. Objects
// are compared by key, and lists by index. What `after` has comes first.
// REQUIRES: both are as JsonLine() writes them, and kInto only if has_parts().
void WalkDifferences(std::string_view before, std::string_view after,
                     absl::FunctionRef<JsonWalk(const JsonDifference&)> visit);

// The changes between two states of a node, as a JSON list: [path, value] sets a value, and [path]
// removes one. A path is a list of keys and indices. Removals from a list are ordered from its end.
std::string StateChangesText(std::string_view before, std::string_view now);

// Every leaf that differs, at most `most` of them. Values are truncated to `width`.
std::vector<FieldDifference> FieldDifferences(const nlohmann::ordered_json& a,
                                              const nlohmann::ordered_json& b, std::size_t most,
                                              std::size_t width = 120);

// "/effects/0/delay: A_NAME 7, B_NAME 9" for every leaf that differs, at most `most` of them.
std::vector<std::string> JsonDifferences(const nlohmann::ordered_json& a, std::string_view a_name,
                                         const nlohmann::ordered_json& b, std::string_view b_name,
                                         std::size_t most);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_INTERNAL_JSON_DIFFERENCE_H_
