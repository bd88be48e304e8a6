#include "stampede/replay/run_source.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "stampede/replay/records/record_replay.h"
#include "stampede/replay/trace.h"

namespace stampede::internal {
namespace {

MadeRun MadeOf(const RunOutcome& outcome) {
  return {outcome, EvidenceOf(outcome)};
}

void AddSentence(const std::string& sentence, std::string& text) {
  if (!sentence.empty()) absl::StrAppend(&text, text.empty() ? "" : " ", sentence);
}

class SeedSource final : public RunSource {
 public:
  SeedSource(const SeededRuns& runs, std::uint64_t seed)
      : RunSource(Kind::kSeed, runs.protocol()), runs_(runs), seed_(seed) {}

  absl::StatusOr<MadeRun> Make(const RunOutputs& outputs) const override {
    return MadeOf(runs_.Record(seed_, outputs));
  }

 private:
  const SeededRuns& runs_;
  std::uint64_t seed_;
};

class TraceSource final : public RunSource {
 public:
  TraceSource(const ProtocolDriver& protocol, std::string text, const ReplayChoices& choices)
      : RunSource(Kind::kTrace, protocol, CheckOfFile(text)),
        text_(std::move(text)),
        choices_(choices) {
    const TracedFailure failure = FailureOfTrace(text_).value_or(TracedFailure());
    violating_step_ = failure.violation.step;
    if (auto parsed = ParseScenario(failure.scenario, protocol.vocabulary()); parsed.ok())
      scenario_ = *std::move(parsed);
  }

  const scenario::Scenario* scenario() const override {
    return scenario_.has_value() ? &*scenario_ : nullptr;
  }
  std::uint64_t StoredSteps() const override { return StepsOfTrace(text_); }
  // Each replay reads the whole trace into memory.
  bool is_cheap_to_repeat() const override { return text_.size() <= std::size_t{16} << 20; }

  absl::StatusOr<MadeRun> Make(const RunOutputs& outputs) const override {
    const auto replayed = protocol().Replay(text_, choices_, outputs);
    if (!replayed.ok()) return replayed.status();
    MadeRun made = MadeOf(replayed->outcome);
    const bool leaves = choices_.then_random.has_value();
    if (replayed->difference.empty()) {
      made.account =
          absl::StrCat("Every step ", leaves ? "until then " : "", "matches the trace.\n");
      return made;
    }
    made.different_step = replayed->different_step;
    made.is_outdated = !replayed->was_otherwise;
    made.is_refused = made.is_outdated && !choices_.tolerant && !leaves;
    const std::string where =
        absl::StrCat(" run differs from its trace at step ", made.different_step);
    const std::string applied = scenario_.has_value() && !leaves
                                    ? "its scenario was run again"
                                    : ShowApplied(replayed->skipped, replayed->decisions);
    made.remark = absl::StrCat("the", where, ": this is the run as it is now; ", applied, ".");
    made.account =
        absl::StrCat("The", where, ":\n", absl::StripSuffix(replayed->difference, "\n"), "\n");
    constexpr char kChanged[] =
        "The protocol or the simulator has changed since the trace was written";
    if (made.is_refused) {
      absl::StrAppend(&made.account, kChanged,
                      ", or the protocol is not deterministic. `replay --tolerant` goes on.\n");
      return made;
    }
    if (replayed->was_otherwise) {
      absl::StrAppend(&made.account, kChanged, ": it was replayed as with --tolerant",
                      protocol().vocabulary().is_of_binaries()
                          ? absl::StrCat(", on kernel ", kKernelVersion, ".\n")
                          : ".\n");
    }
    absl::StrAppend(&made.account, applied, ".\n");
    return made;
  }

 private:
  Rechecked RecheckPassed(const MadeRun& made, SearchChoice::Depth) const override {
    Rechecked rechecked;
    if (choices_.then_random.has_value() || check().invariant == kScenarioName) return rechecked;
    rechecked.stale = WhyCheckIsOff(protocol(), check());
    if (!rechecked.stale.empty()) return rechecked;
    rechecked.stale = DoubtAboutLimit(check());
    // A run that matches up to the violating step has met the same situation, and has survived it.
    if (rechecked.stale.empty() && made.different_step > 0 &&
        made.different_step < violating_step_) {
      rechecked.stale = absl::StrCat("It violated ", check().invariant, " in step ",
                                     violating_step_, ", but this run leaves it ",
                                     "before that. Any edit can do so: only a saved test or a new "
                                     "hunt shows that a bug is fixed.");
    }
    return rechecked;
  }

  std::string text_;
  ReplayChoices choices_;
  std::uint64_t violating_step_ = 0;
  std::optional<scenario::Scenario> scenario_;
};

class ScenarioSource final : public RunSource {
 public:
  ScenarioSource(const ProtocolDriver& protocol, scenario::Scenario scenario, bool without_defect,
                 SearchChoice search)
      : RunSource(Kind::kScenario, protocol, CheckOf(scenario)),
        scenario_(std::move(scenario)),
        without_defect_(without_defect),
        search_(search) {}

  const scenario::Scenario* scenario() const override {
    return fitted_.ok() ? &*fitted_ : &scenario_;
  }

  // Shows what the run does, whatever the file expects.
  absl::StatusOr<MadeRun> Make(const RunOutputs& outputs) const override {
    // Fitting begins runs, so it must wait for the process that may.
    if (!fitted_.ok()) {
      fitted_ = scenario_;
      note_ = FitToProtocol(protocol(), *fitted_);
      if (search_.run != 0) fitted_ = RunOfSearch(protocol(), *fitted_, search_);
      if (!fitted_.ok()) return fitted_.status();
    }
    Attempt attempt;
    if (outputs.observer == nullptr) {
      auto watched = RunAttempt(protocol(), *fitted_, without_defect_, outputs);
      if (!watched.ok()) return watched.status();
      attempt = *std::move(watched);
    } else {
      auto result = protocol().RunScenario(*fitted_, without_defect_, outputs);
      if (!result.ok()) return result.status();
      attempt.result = *std::move(result);
    }
    const ScenarioResult& result = attempt.result;
    MadeRun made = MadeOf(result.outcome());
    made.remark = note_;
    AddSentence(attempt.beyond, made.remark);
    if (result.run.ending != Ending::kInterrupted && !result.stuck.empty()) {
      made.evidence.violations = 1;
      AddSentence("The scenario fails: " + Disagreement({}, result), made.remark);
    } else if (result.run.ending != Ending::kInterrupted && !result.run.violation.has_value() &&
               scenario_.flexible.has_value() && !without_defect_) {
      AddSentence(absl::StrCat("An edit can move these steps off their bug. ",
                               scenario_.expect.violation.empty() ? "" : "After `save`, ",
                               "`run` also searches for it near them."),
                  made.remark);
    }
    if (!made.remark.empty()) made.account = made.remark + "\n";
    return made;
  }

 private:
  Rechecked RecheckPassed(const MadeRun&, SearchChoice::Depth depth) const override {
    if (without_defect_ || search_.run != 0) return {};
    const auto first = RunAttempt(protocol(), *fitted_);
    return first.ok() ? internal::Recheck(protocol(), *fitted_, *first, depth) : Rechecked();
  }

  scenario::Scenario scenario_;
  bool without_defect_;
  SearchChoice search_;
  mutable absl::StatusOr<scenario::Scenario> fitted_;
  mutable std::string note_;
};

class RecordsSource final : public RunSource {
 public:
  RecordsSource(const ProtocolDriver& protocol, ClusterRecords records)
      : RunSource(Kind::kRecords, protocol), records_(std::move(records)) {}

  absl::StatusOr<MadeRun> Make(const RunOutputs& outputs) const override {
    const auto replayed = ReplayRecords(protocol(), records_, outputs);
    if (!replayed.ok()) return replayed.status();
    MadeRun made{replayed->outcome, EvidenceOf(*replayed)};
    for (const Caveat& gap : replayed->gaps) AddSentence(gap.text, made.remark);
    made.account = ShowCaveats(replayed->gaps);
    made.is_refused = made.is_outdated = !replayed->difference.empty();
    if (made.is_refused) {
      absl::StrAppend(
          &made.account, "The run differs from its records. ", replayed->difference,
          "\nThe server was built from different code, or the protocol is not deterministic.\n");
    }
    absl::StrAppend(&made.account, replayed->same_steps, " of ", records_.steps,
                    " recorded steps had the same input and effects as in the real run.\n");
    return made;
  }

 private:
  ClusterRecords records_;
};

class SettingsKeeper final : public WholeRunObserver {
 public:
  void OnBegin(const ProtocolDriver&, const RunSpec& spec) override { settings = spec.settings; }
  void OnEnd(const RunOutcome&) override {}

  std::optional<RunSettings> settings;
};

}  // namespace

absl::StatusOr<MadeRun> RunSource::MakeWhole(const RunOutputs& outputs) const {
  auto made = Make(outputs);
  if (!made.ok() || !made->is_refused) return made;
  return absl::FailedPreconditionError(absl::StripSuffix(made->account, "\n"));
}

Rechecked RunSource::Recheck(const MadeRun& made, SearchChoice::Depth depth) const {
  const bool has_passed = !made.outcome.violation.has_value() && !made.is_refused &&
                          made.outcome.ending != Ending::kInterrupted;
  const bool may_fail =
      !check_.invariant.empty() || (kind() == Kind::kScenario && scenario()->tries_ending);
  return has_passed && may_fail ? RecheckPassed(made, depth) : Rechecked();
}

std::string RunSource::RemarkOn(const MadeRun& made) const {
  const Rechecked rechecked = Recheck(made, SearchChoice::Depth::kNone);
  std::string text = made.remark;
  if (rechecked.failing.has_value() && check_.invariant.empty()) AddSentence(rechecked.note, text);
  if (!rechecked.stale.empty())
    AddSentence(MakeCaveat(CaveatKind::kStale, {rechecked.stale}).text, text);
  AddSentence(rechecked.doubt, text);
  return text;
}

std::unique_ptr<RunSource> SourceOfSeed(const SeededRuns& runs, std::uint64_t seed) {
  return std::make_unique<SeedSource>(runs, seed);
}

std::unique_ptr<RunSource> SourceOfTrace(const ProtocolDriver& protocol, std::string text,
                                         const ReplayChoices& choices) {
  return std::make_unique<TraceSource>(protocol, std::move(text), choices);
}

std::unique_ptr<RunSource> SourceOfScenario(const ProtocolDriver& protocol,
                                            scenario::Scenario scenario, bool without_defect,
                                            SearchChoice search) {
  return std::make_unique<ScenarioSource>(protocol, std::move(scenario), without_defect, search);
}

std::unique_ptr<RunSource> SourceOfRecords(const ProtocolDriver& protocol, ClusterRecords records) {
  return std::make_unique<RecordsSource>(protocol, std::move(records));
}

absl::StatusOr<RunAsScenario> AsScenario(const RunSource& source) {
  RunAsScenario run;
  SettingsKeeper keeper;
  RunOutputs outputs;
  if (source.scenario() == nullptr) {
    outputs.scenario = &run.scenario;
    outputs.observer = &keeper;
  }
  auto made = source.MakeWhole(outputs);
  if (!made.ok()) return made.status();
  run.made = *std::move(made);
  run.settings = std::move(keeper.settings);
  if (source.scenario() != nullptr) run.scenario = *source.scenario();
  Rechecked rechecked = source.Recheck(run.made, SearchChoice::Depth::kNear);
  if (rechecked.failing.has_value()) {
    run.scenario = *std::move(rechecked.failing);
    run.made.remark = rechecked.note + " This is that run.";
    return run;
  }
  AddSentence(rechecked.doubt, run.made.remark);
  run.doubts = EvidenceOf(rechecked).caveats;
  run.stale = std::move(rechecked.stale);
  return run;
}

}  // namespace stampede::internal
