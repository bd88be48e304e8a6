// The output of a hunt, and of the commands that read its directory.
#ifndef STAMPEDE_CLI_INTERNAL_HUNT_TEXT_H_
#define STAMPEDE_CLI_INTERNAL_HUNT_TEXT_H_

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "stampede/cli/internal/text.h"
#include "stampede/core/text/json.h"
#include "stampede/explore/explore.h"
#include "stampede/hunt/folder/summary.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede {

// The first line: what is hunted, and with which hunt seed. A file to start from has its own sizes.
std::string ShowStart(const HuntPlan& plan, const ProtocolDriver& protocol,
                      const RunChoices& choices, bool starts_from_file = false);

// One line: runs, speed, virtual time, the protocol's highlights, findings.
std::string ShowProgress(const HuntProgress& progress, std::chrono::duration<double> elapsed,
                         const ProtocolDriver& protocol);

// Whether the caveat says that a signal or an unfinished shard has left runs out.
bool IsOfMissingRuns(const internal::Caveat& caveat);

// The warnings before the results.
std::string ShowCaveats(std::span<const internal::Caveat> caveats, const Style& style);

// Each strategy's share of the runs. Empty if all runs use the same strategy.
std::string ShowStrategies(const SeededRuns& runs);

// What a command adds to a summary, or leaves out of it.
struct SummaryOutput {
  const Program& program;
  std::string format;          // human, json or junit
  std::string replay_command;  // of "SEED --shrunk"
  std::string rerun_command = {};
  std::string merged_folder = {};  // has copies of the groups' reports
  bool coverage = false;           // --coverage
  std::string strategies = {};     // see ShowStrategies()
  unsigned jobs = 0;               // 0: not known
  bool has_stopped_at_finding = false;
  std::vector<internal::Caveat> shown = {};  // already printed or logged, so the text omits them
  Json more_keys = Json::object();
};

// Prints the end of `hunt`, and the result of `status` and `merge`. Logs what was never reached.
void PrintSummary(const HuntSummary& summary, const internal::Verdict& verdict,
                  const SummaryOutput& output);

// Estimates how many runs and events `core_hours` would cover. If 0, shows several budgets.
std::string ShowPlan(const HuntResult& measured, const HuntPlan& plan, std::uint64_t core_hours);

// "the search `chain --replicas 3 ...`: 22,795 states, ..."
std::string ShowCheckpoint(const ExploreCheckpoint& checkpoint);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_HUNT_TEXT_H_
