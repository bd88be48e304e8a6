// Violation: the report of an invariant that does not hold.
#ifndef STAMPEDE_CORE_CONTRACT_VIOLATION_H_
#define STAMPEDE_CORE_CONTRACT_VIOLATION_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

struct Violation {
  std::string invariant;             // the invariant's stable name
  std::string summary;               // the contradiction, in one sentence
  std::vector<std::string> details;  // the values that disagree, one per line
  std::uint64_t step = 0;            // the step after which the invariant failed
  Time at;
  NodeId node;  // the node that took that step
  // As in ViolationFacts. Files of earlier releases lack these.
  std::string kind = {};
  std::vector<NodeId> nodes = {};
  std::vector<std::uint64_t> steps = {};
  // The type of that step's input: a message, a timer, "invoke", "sync" or "boot". Empty if it is
  // accidental, as for the step at a deadline or a TCP segment.
  std::string handler = {};
  STAMPEDE_FIELDS(Violation, invariant, summary, details, step, at, node, kind, nodes, steps,
                  handler)
};

// What the tools know about a violation without reading its text. Each member is optional.
struct ViolationFacts {
  // A stable name for the way in which the invariant failed, without data: "double-vote".
  // Violations of different kinds are different findings. Without it, the summary is compared.
  std::string kind = {};
  std::vector<NodeId> nodes = {};         // whose states are at fault; empty: possibly all
  std::vector<std::uint64_t> steps = {};  // earlier steps that an explanation must show
};

namespace internal {

inline constexpr char kDeadlineKind[] = "deadline";
inline constexpr char kDeadlineWithFaultsKind[] = "deadline-with-faults";  // permanent ones
inline constexpr char kIdleKind[] = "idle";                                // no event is left
inline constexpr char kAssertionKind[] = "assertion";
// The summary of a failed assertion begins with this. Files without a kind rely on it.
inline constexpr char kClaimPrefix[] = "this does not hold at ";

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_VIOLATION_H_
