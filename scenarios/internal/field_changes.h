// Reads each field that conditions name once after a step, so that a condition is asked only when
// one of its fields has changed.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_FIELD_CHANGES_H_
#define STAMPEDE_SCENARIOS_INTERNAL_FIELD_CHANGES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/scenarios/condition.h"
#include "stampede/scenarios/internal/field_value.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

class FieldChanges {
 public:
  // What one condition depends on.
  struct Reader {
    std::vector<std::size_t> fields;  // empty: on more than fields
    std::optional<std::uint64_t> asked_at;
  };

  Reader ReaderOf(const Condition& condition, const CheckedRun& run);
  // Call after each step and command.
  void Look(const CheckedRun& run);
  // Whether the condition may be otherwise than at the last call.
  bool MayDiffer(Reader& reader) const;

 private:
  struct Field {
    NodeId node;
    std::string path;
    std::optional<FieldValue> value = {};
    bool is_read = false;
    bool is_up = false;
    std::uint64_t changed_at = 0;  // a number of looks
  };

  std::size_t NumberOf(NodeId node, const std::string& path);

  std::vector<Field> fields_;
  std::uint64_t looks_ = 0;
  std::uint64_t steps_ = 0;
  bool boots_ = true;  // conditions wait for the first boots of all nodes
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_FIELD_CHANGES_H_
