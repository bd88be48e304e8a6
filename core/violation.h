// Violation: the report of an invariant that does not hold.
#ifndef STAMPEDE_CORE_VIOLATION_H_
#define STAMPEDE_CORE_VIOLATION_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/node_id.h"
#include "stampede/core/time.h"

namespace stampede {

struct Violation {
  std::string invariant;             // the invariant's stable name
  std::string summary;               // the contradiction, in one sentence
  std::vector<std::string> details;  // the values that disagree, one per line
  std::uint64_t step = 0;            // the step after which the invariant failed
  Time at;
  NodeId node;  // the node that took that step
  STAMPEDE_FIELDS(Violation, invariant, summary, details, step, at, node)
};

namespace internal {

// The summary of a failed assertion begins with this. Stored findings rely on it.
inline constexpr char kClaimPrefix[] = "this does not hold at ";

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_CORE_VIOLATION_H_
