// Tells, in a screenful of lines, the steps that led to the violation of a run.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_CAUSES_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_CAUSES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::report {

struct Causes {
  static constexpr int kNeverCut = 10'000;  // the worth of the violating step and its changes
  static constexpr int kTrivial = -100;     // of a start or a sync that sends nothing

  std::vector<std::string> lines;
  std::vector<std::uint64_t> asides = {};  // indexes of the lines of faults and of changes
  // By line: where not all fit, the lines of higher worth stay. Steps have 100 to 200.
  std::vector<int> worths = {};
  std::map<std::string, std::string> logs = {};  // of binaries: all that each node has printed
  std::string node_name = {};  // of the violating node, if the protocol has a layout
  STAMPEDE_FIELDS(Causes, lines, asides, worths, logs, node_name)

  void Add(std::string line, int worth, bool is_aside = false) {
    if (is_aside) asides.push_back(lines.size());
    lines.push_back(std::move(line));
    worths.push_back(worth);
  }
};

// The lines of StoryWriter for all steps of a short run, or else the most telling ones of the
// violation's causal past, each with what it changed in its node, and the faults between them. A
// stuck run shows its loop. Last come the fields in which the replicas that the violation names
// differ.
//
// Of binaries it tells faults, operations and what the programs have printed instead.
//
// `make` makes the run with the given outputs, and is called twice. `outcome` is how it ends.
// REQUIRES: it has a violation or is of binaries, and no step ends the process.
Causes TellCauses(const RunOutcome& outcome, const Vocabulary& vocabulary,
                  const std::function<void(const RunOutputs&)>& make);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_CAUSES_H_
