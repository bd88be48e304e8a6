// Reads one field of a value. The rest of the value is not written, so the cost is that of the
// field.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_FIELD_PROBE_H_
#define STAMPEDE_SCENARIOS_INTERNAL_FIELD_PROBE_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "stampede/scenarios/internal/field_value.h"

namespace stampede::internal {

struct ProbedField {
  // Nothing if the field does not exist now: it is behind a null, or past the end of a list.
  std::optional<FieldValue> value;
  bool is_of_other_kind = false;  // the whole is a variant, and its type now lacks the path's start
  std::string error;              // the type has no such field; it lists those that it has
};

// The field at `path` of what `write` writes. A path may leave out the name of a variant's type,
// and end with "size" after a list, map or string. `whole` names the value in errors. With
// `as_state_digest`, a field that is a state machine is "state DIGEST".
ProbedField ProbeField(absl::FunctionRef<void(ValueWriter&)> write, std::string_view path,
                       std::string_view whole, bool as_state_digest = false);

// Why no value of the type that `write` writes has a field at `path` that `accepts` accepts; "" if
// some value may. It looks into all types of variants, behind nulls and into empty containers.
std::string WhyNeverAField(absl::FunctionRef<void(ValueWriter&)> write, std::string_view path,
                           std::string_view whole,
                           absl::FunctionRef<absl::Status(const FieldValue&)> accepts);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_FIELD_PROBE_H_
