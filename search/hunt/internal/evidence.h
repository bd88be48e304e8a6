// What hunts and scenarios have checked and left out, for Decide() in replay/internal/verdict.h.
#ifndef STAMPEDE_HUNT_INTERNAL_EVIDENCE_H_
#define STAMPEDE_HUNT_INTERNAL_EVIDENCE_H_

#include <span>
#include <string>
#include <vector>

#include "stampede/core/text/json.h"
#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/folder/summary.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

// The verdict of `hunt`, `status`, `merge`, `report` and of hunts in tests. `exit_zero` is an
// option of one command and is never stored, so that a merge fails for what its shards have found.
// It has no effect on a hunt that expects a finding.
Verdict VerdictOn(const HuntSummary& summary, const CommandOfSeed& replay_command = {},
                  bool exit_zero = false);

// Lines with the counts and experiments behind the row's status.
std::vector<std::string> ShowEvidence(const FailureRow& row);

// A case for each caveat: it fails if the caveat calls for an exit code, and is skipped otherwise.
void AddCases(const Verdict& verdict, const std::string& group, std::vector<JunitCase>& cases);
// Adds the keys "exit_code", "not_checked" and "remarks".
void AddKeys(const Verdict& verdict, Json& json);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_EVIDENCE_H_
