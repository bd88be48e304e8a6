// What hunts and scenarios have checked and left out, for Decide() in replay/internal/verdict.h.
#ifndef STAMPEDE_HUNT_INTERNAL_EVIDENCE_H_
#define STAMPEDE_HUNT_INTERNAL_EVIDENCE_H_

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <vector>

#include "stampede/core/json.h"
#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

// What a hunt was asked for.
struct HuntDemands {
  Evidence::Wish wish = Evidence::Wish::kNoViolation;
  UndecidedAllowance allowance = {};
  std::vector<std::string> required = {};     // marks and faults that must come up
  std::vector<Caveat> standing_caveats = {};  // see CaveatsOf()
  // The command that replays a run; may be empty.
  std::function<std::string(std::uint64_t run_seed)> replay_command = {};
  // The runs are only some of those of a hunt, so that a check may well judge nothing in them.
  bool is_partial = false;
  // The user has switched faults off, and a check may be about just those.
  bool has_fewer_faults = false;
  double seconds_until_limit = 0;  // how long it took, if its time limit ended it
  CorpusResults corpus = {};
};

Evidence EvidenceOf(const HuntResult& result, const ProtocolDriver& protocol,
                    const HuntDemands& demands);
Evidence EvidenceOf(std::span<const ScenarioFileResult> results);

// A shard must make all runs of its plan. Adds a caveat if it has not, unless it was interrupted.
void AddShardCaveat(const HuntPlan& plan, const HuntResult& result, Evidence& evidence);

// A case for each caveat: it fails if the caveat calls for an exit code, and is skipped otherwise.
void AddCases(const Verdict& verdict, const std::string& group, std::vector<JunitCase>& cases);
// Adds the keys "exit_code" and "not_checked".
void AddKeys(const Verdict& verdict, Json& json);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_EVIDENCE_H_
