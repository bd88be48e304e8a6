// One source of runs for every command: a run seed, a trace, a scenario or a cluster's records.
#ifndef STAMPEDE_REPLAY_RUN_SOURCE_H_
#define STAMPEDE_REPLAY_RUN_SOURCE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/records/cluster_records.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/regression/stored_check.h"

namespace stampede::internal {

struct MadeRun {
  RunOutcome outcome;  // a failed step of a scenario is its violation
  Evidence evidence = {};
  std::string remark = {};   // one line on how it differs from what is stored. Commands print it
  std::string account = {};  // the whole comparison, as lines
  std::uint64_t different_step = 0;  // the first that differs from a trace; 0: none does
  bool is_outdated = false;          // it differs, though no behavior version says that it may
  bool is_refused = false;           // it is outdated, and its source is strict
};

class RunSource {
 public:
  enum class Kind : std::uint8_t { kSeed, kTrace, kScenario, kRecords };

  virtual ~RunSource() = default;

  Kind kind() const { return kind_; }
  const ProtocolDriver& protocol() const { return protocol_; }
  // What found the stored failure. Make() turns its guarantees on; the caller applies its limits.
  const StoredCheck& check() const { return check_; }
  // The scenario that is run, as it was written; null if there is none.
  virtual const scenario::Scenario* scenario() const { return nullptr; }
  // The steps that the run had when it was stored; 0 if that is not known.
  virtual std::uint64_t StoredSteps() const { return 0; }
  // False if a second Make() may exceed the memory limit of a run.
  virtual bool is_cheap_to_repeat() const { return true; }

  // Makes the run, the same each time. An error means that the input does not fit the protocol.
  virtual absl::StatusOr<MadeRun> Make(const RunOutputs& outputs) const = 0;
  // The same, but a refused run is an error.
  absl::StatusOr<MadeRun> MakeWhole(const RunOutputs& outputs) const;
  // If `made` is a whole run without the stored failure: what that is worth. It makes more runs.
  Rechecked Recheck(const MadeRun& made, SearchChoice::Depth depth) const;
  // For a command that only shows the run: its remark, and what Recheck() finds without a search.
  std::string RemarkOn(const MadeRun& made) const;

 protected:
  RunSource(Kind kind, const ProtocolDriver& protocol, StoredCheck check = {})
      : kind_(kind), protocol_(protocol), check_(std::move(check)) {}

 private:
  virtual Rechecked RecheckPassed(const MadeRun&, SearchChoice::Depth) const { return {}; }

  Kind kind_;
  const ProtocolDriver& protocol_;
  StoredCheck check_;
};

// If the code has changed, the run goes on.
inline constexpr ReplayChoices kFollowTrace = {
    .tolerant = true, .then_random = std::nullopt, .ends_with_trace = true};

// None of these runs any code of the protocol. REQUIRES: `runs` and `protocol` outlive the source.
std::unique_ptr<RunSource> SourceOfSeed(const SeededRuns& runs, std::uint64_t seed);
std::unique_ptr<RunSource> SourceOfTrace(const ProtocolDriver& protocol, std::string text,
                                         const ReplayChoices& choices = kFollowTrace);
// With `search.run`, the source is that run of the scenario's search.
std::unique_ptr<RunSource> SourceOfScenario(const ProtocolDriver& protocol,
                                            scenario::Scenario scenario,
                                            bool without_defect = false, SearchChoice search = {});
// Records are always strict: they cannot say what other code would have met.
std::unique_ptr<RunSource> SourceOfRecords(const ProtocolDriver& protocol, ClusterRecords records);

// A run as a scenario, to shrink it or to hunt from it.
struct RunAsScenario {
  scenario::Scenario scenario;
  MadeRun made;
  std::optional<RunSettings> settings;  // of the run, if `scenario` was recorded from it
  std::string stale;                    // see Rechecked
  std::vector<Caveat> doubts;           // of the search near it; they include `stale`
};
// If an edit has moved a saved finding off its bug, this is the run near it that still fails.
absl::StatusOr<RunAsScenario> AsScenario(const RunSource& source);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_RUN_SOURCE_H_
