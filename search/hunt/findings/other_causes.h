// Tells findings with one violation apart by the faults that cause them, without shrinking them.
#ifndef STAMPEDE_HUNT_FINDINGS_OTHER_CAUSES_H_
#define STAMPEDE_HUNT_FINDINGS_OTHER_CAUSES_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "stampede/hunt/process/run_executor.h"
#include "stampede/hunt/runs/hunt.h"

namespace stampede::internal {

// What shows that the causes which a kind needs (NeededCauses) explain a finding.
enum class Proof : std::uint8_t {
  kFailsWithThem,  // its run has them, and fails alike without all other causes
  kHasThem,        // its run has them
  kNone,           // the same, but the first kind takes the findings that no kind explains
};

// For each finding up to the first that no kind explains: the index of its kind in `needs`. Makes
// the runs again. Returns nullopt if that ends the process, or if `call` stops it.
std::optional<std::vector<std::uint64_t>> ExplainByCauses(
    std::span<const Finding* const> findings, const std::vector<std::vector<std::string>>& needs,
    Proof proof, const SeededRuns& runs, const RunExecutor& executor, const CallOptions& call);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_OTHER_CAUSES_H_
