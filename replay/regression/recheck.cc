// Decides whether a stored finding still applies.
//
// A run that passes proves little once the code has changed: the steps may just miss the bug. So
// the verdict rests on a search. Any variation that fails within the fault model is a real failure,
// however it was found. The recorded situation only decides between "passes" and "stale".
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/core/internal/node_language.h"
#include "stampede/core/json.h"
#include "stampede/core/run_position.h"
#include "stampede/replay/internal/promise_watch.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/schedule_reducer.h"
#include "stampede/replay/shrink/walk_search.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

constexpr std::uint64_t kMinVariations = 5;

// Counts, so that a busy machine gives the same verdict.
struct SearchLimits {
  std::uint64_t runs = 0;
  std::uint64_t steps = 0;
};
SearchLimits LimitsOfSearch(const ProtocolDriver& protocol) {
  // A bug that needs a write to cross a page shows under one salt in ten.
  if (RunsAreSlow(protocol.vocabulary())) return {40, 75'000};
  if (LanguageOfNodes() != NodeLanguage::kCpp) return {400, 60'000};
  return {2'000, 500'000};
}

bool HasOtherPrograms(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  const Json stored =
      ParseJson(scenario.options).value_or(Json::object()).value("programs", Json());
  const std::string programs(protocol.vocabulary().programs);
  return !programs.empty() && stored.is_string() && stored != programs;
}

// Those of `wanted` that the run has had, in this order.
std::vector<std::string> ReachedEvents(const std::vector<std::string>& wanted, const Attempt& run) {
  std::vector<std::string> reached;
  auto next = run.events.begin();
  for (const std::string& event : wanted) {
    const auto found = std::find(next, run.events.end(), event);
    if (found == run.events.end()) continue;
    reached.push_back(event);
    next = found + 1;
  }
  return reached;
}

// A strict scenario of binaries. With other programs or another processor the random bits lead
// elsewhere, so it gets the first salt under which its faults still cause a violation.
Rechecked TryOtherSalts(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                        const Attempt& first) {
  const SearchLimits limits = LimitsOfSearch(protocol);
  const std::string& expected = scenario.expect.violation;
  Rechecked rechecked;
  rechecked.note =
      "It was recorded with different programs or on a different CPU, so its faults were tried "
      "under ";
  scenario::Scenario other = scenario;
  RunOutcome run = first.result.run;
  for (std::uint64_t steps = run.steps;; steps += run.steps, ++rechecked.runs) {
    const std::uint64_t tried = rechecked.runs + 1;
    if (run.violation.has_value() && (expected.empty() || run.violation->invariant == expected)) {
      if (tried > 1) rechecked.failing = std::move(other);
      absl::StrAppend(&rechecked.note, tried, " of ", std::max(tried, kMinVariations), " seeds.");
      return rechecked;
    }
    if (tried >= kMinVariations &&
        (expected.empty() || tried >= limits.runs || steps >= limits.steps)) {
      absl::StrAppend(&rechecked.note, tried, " seeds.");
      return rechecked;
    }
    ++other.entropy_salt;
    run = protocol.RunScenario(other, false, {}).value_or(ScenarioResult()).run;
  }
}

class Rechecker {
 public:
  Rechecker(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
            const Attempt& first, const RecheckOptions& options)
      : protocol_(protocol),
        scenario_(scenario),
        first_(first),
        options_(options),
        finding_(scenario.finding.value_or(scenario::SavedFinding())) {}

  Rechecked Run() {
    if (IsDecided()) {
      if (first_.repeats_finding && !expects_violation() && Disagreement({}, first_.result).empty())
        Record(scenario_, first_);
      return rechecked_;
    }
    if (Reaches(first_)) Record(scenario_, first_);
    // Without a fault model to stay within, a variation could break correct code.
    const bool searches = !finding_.is_beyond_fault_model && !scenario_.served;
    if (searches) Search();
    std::string& note = rechecked_.note;
    note = !scenario_.finding.has_value() ? "Its steps do not match the run"
           : HasOtherPrograms(protocol_, scenario_)
               ? "It was recorded with different programs or on a different CPU"
               : "The code or its files have changed since this was recorded";
    if (rechecked_.failing.has_value()) {
      absl::StrAppend(&note, ", and variation ", rechecked_.runs,
                      " of its steps shows the violation. --trace records that run.");
    } else if (searches && finding_.is_fixed && !is_slow() && SearchByWalks()) {
      note +=
          ", and a new schedule with the same fault types violates the same invariant. The bug is "
          "back, or there is another one. --trace records that run.";
    } else {
      absl::StrAppend(&note, ", so ", rechecked_.runs, " variations were also run.");
      expects_violation() ? rechecked_.updated.reset() : JudgeWithoutFailure();
    }
    return rechecked_;
  }

 private:
  bool expects_violation() const { return !scenario_.expect.violation.empty(); }
  bool is_slow() const { return RunsAreSlow(protocol_.vocabulary()); }

  bool IsDecided() const {
    const ScenarioResult& result = first_.result;
    if (result.run.undecided || !result.stuck.empty()) return true;
    if (expects_violation()) return ShowsBug(first_);
    if (result.run.violation.has_value()) return true;
    if (!scenario_.flexible->unknown_names.empty()) return false;
    if (!scenario_.finding.has_value()) return Reaches(first_);
    // A binary has state that no fingerprint shows, such as its addresses.
    if (!finding_.is_fixed) return first_.repeats_finding && !is_slow();
    return finding_.run == DigestOf(first_, false) || finding_.run == DigestOf(first_, true);
  }

  bool ShowsBug(const Attempt& run) const {
    if (expects_violation()) return Disagreement(scenario_.expect, run.result).empty();
    // Another violation is another bug, which must not keep this test red.
    const auto& violation = run.result.run.violation;
    return violation.has_value() &&
           (finding_.violation.empty() || NameOfKind(*violation) == finding_.violation);
  }

  bool Reaches(const Attempt& run) const {
    const ScenarioResult& result = run.result;
    if (run.is_excused || result.run.violation || result.run.undecided || !result.stuck.empty())
      return false;
    if (!scenario_.finding.has_value()) return result.idle.empty();
    // A finding that shrinking has left long has steps that its bug does not need.
    constexpr std::uint64_t kShort = 12;
    const std::uint64_t spare = (std::max<std::uint64_t>(finding_.applied, kShort) - kShort) / 2;
    return result.applied + spare >= finding_.applied &&
           ReachedEvents(finding_.reaches, run) == finding_.reaches;
  }

  void Search() {
    const SearchLimits limits = LimitsOfSearch(protocol_);
    std::uint64_t& runs = rechecked_.runs;
    RunOutputs outputs;
    outputs.until_step = std::max(limits.steps, 10 * first_.result.run.steps);
    // After each run that ends the process, the whole search is repeated up to that run.
    constexpr std::uint64_t kMaxFatalRuns = 3;
    for (std::uint64_t steps = 0, fatal_runs = 0; fatal_runs < kMaxFatalRuns;) {
      const std::uint64_t effort =
          options_.updates && finding_.is_fixed && !rechecked_.updated.has_value() ? 5 : 1;
      if (runs >= kMinVariations &&
          (runs >= effort * limits.runs || steps >= effort * limits.steps))
        return;
      scenario::Scenario other = VariationOf(scenario_, ++runs);
      if (const auto taken = StepsIfUneventful(other, outputs)) {
        steps += *taken;
        continue;
      }
      const auto run = RunAttempt(protocol_, other, false, outputs);
      if (!run.ok()) continue;
      steps += run->result.run.steps;
      if (ShowsBug(*run)) {
        rechecked_.updated.reset();
        if (expects_violation()) rechecked_.updated = other;
        rechecked_.failing = std::move(other);
        return;
      }
      fatal_runs += run->is_fatal ? 1 : 0;
      if (const auto& violation = run->result.run.violation)
        other_violation_ = violation->invariant;
      if (!rechecked_.updated.has_value() && Reaches(*run)) Record(std::move(other), *run);
    }
  }

  // Variations keep the order of the steps, which other timeouts can make impossible: a leader that
  // is now suspected after four ticks, not three, recovers first. Walks ignore time. They may also
  // find an open bug that breaks the same invariant, so they wait until the fix was recorded.
  bool SearchByWalks() {
    const RunChoices choices = ChoicesOfFile(scenario_);
    const ShrinkGuard guard(protocol_, scenario_, choices, /*may_run=*/true);
    if (expects_violation() || IsFatal(finding_.violation) || !guard.AdmitsScheduleOf(scenario_))
      return false;
    const SearchLimits limits = LimitsOfSearch(protocol_);
    std::uint64_t runs = 0, steps = 0, fatal_runs = 0, hits = 0;
    const auto shows_bug = [&](const RunOutcome& run) {
      ++runs;
      steps += run.steps;
      if (!run.violation.has_value()) return false;
      fatal_runs += IsFatal(run.violation->invariant) ? 1 : 0;
      const bool is_hit = NameOfKind(*run.violation) == finding_.violation;
      hits += is_hit ? 1 : 0;
      return is_hit;
    };
    constexpr std::size_t kMaxHits = 3;
    const auto stop = [&] {
      return runs >= limits.runs || steps >= limits.steps || fatal_runs > 0 || hits >= kMaxHits;
    };
    for (const scenario::Scenario& walk :
         FindByWalks(protocol_, scenario_, guard, shows_bug, kMaxHits, stop)) {
      // A walk also has clock jumps and late messages. Only its schedule shows which it needs.
      const std::uint64_t until = CurrentRunPosition().runs + limits.runs;
      auto schedule = GuardedSchedule(protocol_, walk, guard.WithFaultsOf(walk),
                                      [until] { return CurrentRunPosition().runs > until; });
      if (!schedule.has_value() || !guard.Admits(*schedule) || !guard.KeepsPromise(*schedule))
        continue;
      schedule->expect = scenario_.expect;
      const auto run = RunAttempt(protocol_, *schedule);
      if (!run.ok() || !run->beyond.empty() || !ShowsBug(*run)) continue;
      rechecked_.updated.reset();
      rechecked_.failing = std::move(schedule);
      return true;
    }
    return false;
  }

  // Tries the variation in a fork of the shared start, since starting a database takes as long as
  // ten runs. Returns nullopt if the search needs more of its run than the number of steps.
  std::optional<std::uint64_t> StepsIfUneventful(const scenario::Scenario& other,
                                                 const RunOutputs& outputs) const {
    if (!protocol_.shares_starts()) return std::nullopt;
    const auto spec = SpecOfScenario(protocol_, other);
    if (!spec.ok()) return std::nullopt;
    const auto steps = protocol_.CallFromStart(*spec, 0, [&] {
      const auto run = RunAttempt(protocol_, other, false, outputs);
      const bool matters = !run.ok() || run->is_fatal || run->result.run.violation.has_value() ||
                           (!rechecked_.updated.has_value() && Reaches(*run));
      return matters ? "" : std::to_string(run->result.run.steps);
    });
    if (!steps.has_value() || steps->empty()) return std::nullopt;
    return std::stoull(*steps);
  }

  void JudgeWithoutFailure() {
    const bool is_reached = rechecked_.updated.has_value();
    // One failing run cannot tell a fix that rules the situation out from an edit that hides it.
    // The user says which it is by the first update. That keeps the steps, which are known to fail.
    const bool awaits_fix = scenario_.finding.has_value() && !finding_.is_fixed;
    const std::vector<std::string>& unknown = scenario_.flexible->unknown_names;
    if (!unknown.empty()) rechecked_.updated.reset();
    if (awaits_fix) Record(scenario_, first_);
    rechecked_.is_stale = !unknown.empty() || (!is_reached && !awaits_fix);
    std::string& note = rechecked_.note;
    if (!other_violation_.empty())
      note += " Some violate " + other_violation_ + ", which may be another bug: hunt for it.";
    if (first_.is_excused) note += " A violation was not counted. " + first_.beyond;
    if (!unknown.empty()) {
      absl::StrAppend(&note, " The protocol has no message or timer ", absl::StrJoin(unknown, ", "),
                      ". If it was renamed, rename it in the file.",
                      awaits_fix ? " If the fix removed it, use `run --update`." : "");
      return;
    }
    if (!is_reached) note += " None reached the situation under test: " + Missed() + ".";
    if (rechecked_.is_stale) {
      note += options_.updates
                  ? " No repair was found. Put"
                  : " `run --update` searches longer for a repair. If it finds none, put";
      note += " the bug back, hunt, and save the new finding.";
    } else {
      note += awaits_fix ? " If you have fixed the bug, record that with `run --update`."
                         : " After `run --update`, a single run is enough again.";
    }
  }

  std::string Missed() const {
    if (ReachedEvents(finding_.reaches, first_) == finding_.reaches)
      return "some steps had no effect";
    return ClusterLayout(protocol_.vocabulary().roles, scenario_.groups, scenario_.replicas)
        .WithNames(absl::StrJoin(finding_.reaches, ", then "));
  }

  std::string DigestOf(const Attempt& run, bool with_build) const {
    const std::uint64_t fingerprint = run.result.run.fingerprint;
    return FindingDigest(
        protocol_, scenario_,
        with_build ? SubKey(fingerprint, options_.build + "/" + scenario_.defect) : fingerprint);
  }

  // Offers `scenario`, whose run on correct code is `run`, as the file's next version.
  void Record(scenario::Scenario scenario, const Attempt& run) {
    if (auto& finding = scenario.finding) {
      finding->reaches = ReachedEvents(finding->reaches, run);
      finding->applied = std::min(finding->applied, run.result.applied);
      // Right after the fix, the bug's return would change this run. After later edits nobody has
      // seen that, so the one run is trusted only for this very build.
      finding->run = DigestOf(run, /*with_build=*/finding->is_fixed || is_slow());
      finding->is_fixed = true;
    }
    rechecked_.updated = std::move(scenario);
  }

  const ProtocolDriver& protocol_;
  const scenario::Scenario& scenario_;
  const Attempt& first_;
  const RecheckOptions& options_;
  const scenario::SavedFinding finding_;
  std::string other_violation_;
  Rechecked rechecked_;
};

}  // namespace

std::string EventOf(std::uint64_t input, const Vocabulary& vocabulary) {
  std::string name = ShowInputName(input, vocabulary);
  const std::size_t number = name.rfind('#');
  return name.erase(number, name.find(' ', number) - number);
}

// A timeout that is compared with a clock shows in no fingerprint until it expires.
std::string FindingDigest(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                          std::uint64_t fingerprint) {
  const std::uint64_t key = SubKey(0, protocol.usual_config() + scenario.options);
  return absl::StrCat(absl::Hex(Draw(key, fingerprint) >> 32, absl::kZeroPad8));
}

absl::StatusOr<Attempt> RunAttempt(const ProtocolDriver& protocol,
                                   const scenario::Scenario& scenario, bool without_defect,
                                   RunOutputs outputs) {
  const scenario::SavedFinding finding = scenario.finding.value_or(scenario::SavedFinding());
  const Vocabulary vocabulary = protocol.vocabulary();
  Attempt attempt;
  PromiseWatch promises(scenario, finding.max_jump);
  outputs.observer = &promises;
  std::uint64_t before = 0;
  if (scenario.finding.has_value()) {
    outputs.on_step = [&](const StepView& step, const RunControl&) {
      std::string event = EventOf(step.cause.packed_name, vocabulary);
      if (std::ranges::count(finding.reaches, event) > 0) {
        // Only the first run of a file is compared, and variations have a limit on their steps.
        if (!finding.is_fixed && event == finding.reaches.back() &&
            outputs.until_step == RunOutputs().until_step)
          attempt.repeats_finding |= FindingDigest(protocol, scenario, before) == finding.run;
        attempt.events.push_back(std::move(event));
      }
      before = step.fingerprint;
    };
  }
  auto result = protocol.RunScenario(scenario, without_defect, outputs);
  if (!result.ok()) return result.status();
  attempt.result = *std::move(result);
  attempt.beyond = promises.Explain(attempt.result);
  const auto& violation = attempt.result.run.violation;
  attempt.is_fatal = violation.has_value() && IsFatal(violation->invariant);
  // Without the step that let r1 recover, the crash of r2 is one too many for correct code.
  attempt.is_excused = scenario.flexible.has_value() && !finding.is_beyond_fault_model &&
                       !attempt.beyond.empty() && violation.has_value();
  if (attempt.is_excused) attempt.result.run.violation.reset();
  attempt.repeats_finding &= !attempt.is_excused;
  return attempt;
}

Rechecked Recheck(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                  const Attempt& first, const RecheckOptions& options) {
  if (scenario.flexible.has_value()) return Rechecker(protocol, scenario, first, options).Run();
  if (HasOtherPrograms(protocol, scenario)) return TryOtherSalts(protocol, scenario, first);
  return {};
}

}  // namespace stampede::internal
