// The one place that decides a verdict, for every command, JUnit and the GoogleTest assertions.
//
// A caller collects Evidence: what was asked, what was checked and what was left out. A pass needs
// evidence that something was checked, and nothing that speaks against it. Only a pass gives exit
// code 0, marks a corpus entry as fixed, or deletes one.
#ifndef STAMPEDE_REPLAY_INTERNAL_VERDICT_H_
#define STAMPEDE_REPLAY_INTERNAL_VERDICT_H_

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/exit_codes.h"
#include "stampede/replay/internal/caveat_table.h"

namespace stampede::internal {

struct Evidence {
  // What was asked.
  enum class Wish : std::uint8_t { kNoViolation, kViolation, kEither };
  Wish wish = Wish::kNoViolation;
  bool asked_for_nothing = false;  // as a shard without runs is
  // What was checked: runs, scenarios or searches that came to their end.
  std::uint64_t checked = 0;
  std::uint64_t violations = 0;
  // Results that cannot be trusted: a run did not repeat, two checkers disagree, or we crashed.
  std::uint64_t contradictions = 0;
  // What was left out.
  std::vector<Caveat> caveats = {};
  std::uint64_t refused = 0;    // inputs that are invalid, and outputs that could not be written
  std::uint64_t undecided = 0;  // results that the command has explained, without a caveat
  std::uint64_t not_run = 0;    // work that was asked for, and has no result
  bool interrupted = false;     // by a signal
  // The exit codes of parts that are decided already, as in a child process. Each counts as
  // checked.
  std::vector<int> parts = {};

  // Adds the evidence of more work. The wish stays.
  void Add(Evidence more);
};

enum class Result : std::uint8_t { kFails, kPasses, kIsUndecided, kNotRun };
constexpr auto EnumNames(Result) {
  return Names("fails", "passes", "undecided", "not-run");
}

struct Verdict {
  int code = kNothingFound;
  std::vector<Caveat> caveats;       // in the order in which to show them
  std::vector<Caveat> remarks = {};  // see IsRemark()

  bool passed() const { return code == kNothingFound; }
  Result result() const;
};

Verdict Decide(Evidence evidence);

// What a check counts that judges only the run with the user's load.
inline constexpr std::string_view kUnitOfLoad = "requests of a load";

// What no run of the protocol checks if the invariants `disabled` are off.
std::vector<Caveat> CaveatsOf(const ProtocolDriver& protocol,
                              std::span<const std::string> disabled = {});
std::vector<Caveat> CaveatsOf(const SeededRuns& runs);

Evidence EvidenceOf(const RunOutcome& outcome);

// The caveats of these notes that are evidence of a bug, and so keep a run from passing.
std::vector<Caveat> DoubtsOf(const RunNotes& notes);

// The caveats as lines of text.
std::string ShowCaveats(std::span<const Caveat> caveats);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_VERDICT_H_
