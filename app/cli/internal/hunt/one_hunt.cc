#include "stampede/cli/internal/hunt/one_hunt.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <set>

#include "absl/strings/str_join.h"
#include "stampede/cli/internal/baseline/baseline.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/finding_reporter.h"
#include "stampede/cli/internal/hunt_text.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/finding_groups.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/without_defect.h"
#include "stampede/hunt/folder/corpus.h"
#include "stampede/hunt/folder/hunt_folder.h"
#include "stampede/hunt/folder/hunt_recorder.h"
#include "stampede/hunt/folder/resume.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/hunt/runs/second_process.h"
#include "stampede/replay/process/limits.h"
#include "stampede/replay/process/processor_time.h"

namespace stampede {
namespace {

// The arguments that start this program again with kServeRepetitions, to repeat runs in a second
// process. Returns an error if the command is embedded in a larger program, such as a test, which
// would do something else when restarted.
absl::StatusOr<std::vector<std::string>> SecondCommand(std::vector<std::string> arguments) {
  std::vector<std::string> started;  // the real arguments of this process
  std::ifstream file("/proc/self/cmdline", std::ios::binary);
  for (std::string argument; std::getline(file, argument, '\0');) started.push_back(argument);
  if (arguments != started) {
    return absl::UnavailableError("the command is embedded in another program");
  }
  // Insert the flag before any "--", after which it would not be parsed as an option.
  arguments.insert(std::find(arguments.begin(), arguments.end(), "--"), kServeRepetitions);
  return arguments;
}

std::optional<ShrinkLimits> ShrinkLimitsOf(const HuntArguments& options, Baseline* baseline) {
  if (options.no_shrink) return std::nullopt;
  return ShrinkLimits{.time = options.shrink_time,
                      .runs = options.shrink_runs.value_or(ShrinkLimits().runs),
                      .is_old = RuleForShrinking(baseline, *options.chosen->protocol)};
}

// Runs one hunt: opens its folder, makes the runs, reports, and computes the exit code.
class OneHunt {
 public:
  // `baseline` may be null.
  OneHunt(const HuntArguments& options, Baseline* baseline,
          std::vector<internal::Caveat> standing_caveats)
      : options_(options),
        program_(options.context.program),
        chosen_(*options.chosen),
        runner_(options.children.runner()),
        baseline_(baseline),
        reporter_(program_, chosen_, options.children, ShrinkLimitsOf(options, baseline)),
        plan_(options.plan),
        second_(SecondCommand(options.context.typed)),
        standing_caveats_(std::move(standing_caveats)),
        corpus_({options.corpus, chosen_.protocol, chosen_.choices.defect,
                 options.allow_known && options.baseline.empty(), RuleForScenarios(baseline)}) {
    const std::vector<std::string>& typed = options.context.own_words;
    for (std::size_t i = 1; i < typed.size(); ++i)
      line_typed_ += (i > 1 ? " " : "") + ShellWord(typed[i]);
    FitPlanTo(*chosen_.runs, plan_);
    plan_.begins_with_load = chosen_.protocol->has_load();
  }

  int Run() {
    if (!options_.out.empty()) {
      const auto status = OpenFolder();
      if (!status.ok()) return RefuseInput(status, "--out " + options_.out);
    }
    if (options_.human()) {
      std::cout << ShowStart(plan_, *chosen_.protocol, chosen_.choices, !chosen_.start.empty())
                << (baseline_ == nullptr ? "" : baseline_->Introduction())
                << ShowCaveats(standing_caveats_, style_);
      if (!chosen_.start.empty()) {
        const RunSpec spec = chosen_.runs->SpecOf(0);
        std::cout << "Each run first plays " << OneLine(chosen_.start) << ", with " << spec.replicas
                  << " replicas and " << spec.clients << " clients.\n";
      }
      if (folder_ != nullptr && folder_->resumed()) {
        const HuntState& before = folder_->before().state;
        std::cout << "Resuming in " << options_.out << ": " << WithCommas(before.counts.runs)
                  << " runs were already done, with " << folder_->before().findings.size()
                  << " findings.\n";
      }
      std::cout << std::flush;
    } else if (!options_.seed.has_value()) {
      // These formats are written at the end, which a hunt that CI kills never reaches.
      LogInfo("hunt seed " + std::to_string(plan_.seed));
    }
    if (!options_.corpus.empty()) {
      const auto status = RunCorpus();
      if (!status.ok()) return RefuseInput(status, "--corpus " + options_.corpus);
    }
    HuntRecorder recorder(folder_.get(), *chosen_.protocol, reporter_.options().recorded_command);
    recorder.Demand(options_.required, options_.possible_faults);
    recorder.NoteDisabled(chosen_.runs->disabled());
    recorder.SetConditions(Conditions());
    FindingGroups stories({.runs = chosen_.runs.get(),
                           .options = reporter_.options(),
                           .runner = runner_,
                           .folder = folder_.get(),
                           .most = folder_ == nullptr && options_.human() && options_.corpus.empty()
                                       ? kMostReported
                                       : ~std::size_t{0}});
    auto hunted = MakeRuns(recorder, stories);
    if (!hunted.ok()) return ReportFailure(hunted.status());
    HuntResult& result = *hunted;
    // With a baseline, a finding in doubt from before a resume must not hide a later one.
    recorder.End({.keep_going = plan_.keep_going || !rows_.empty()}, result);
    Note(recorder.unwritten());
    line_.Clear();
    if (baseline_ != nullptr) baseline_caveats_ = baseline_->Caveats();
    if (!options_.history.empty()) Note(WriteHistoryOf(result));
    auto groups = ReportFindings(result, stories, recorder);
    if (!groups.ok()) {
      const absl::Status& status = groups.status();
      failed_.push_back({absl::IsInternal(status) ? ReportFailure(status) : RefuseInput(status),
                         "report", std::string(status.message())});
    } else if (!ListenForInterrupts().load() && IsDefectNeedless(*groups)) {
      findings_without_defect_ = result.findings.size() + result.extra.size();
    }
    recorder.SetConditions(Conditions());
    HuntSummary summary =
        internal::SummaryOf(Description(), recorder.state(), result, chosen_.runs.get());
    if (groups.ok()) summary.groups = *std::move(groups);
    return Conclude(summary);
  }

 private:
  // The most groups that are reported in full for human output without --out. Others are counted.
  static constexpr std::size_t kMostReported = 10;

  HuntDescription Description() const {
    HuntDescription hunt;
    hunt.protocol = std::string(chosen_.protocol->name());
    hunt.outline = internal::OutlineOf(*chosen_.protocol);
    hunt.options = chosen_.choice_options;
    hunt.hunt_seed = plan_.seed;
    hunt.runs = options_.whole;
    hunt.shard = options_.shard;
    hunt.stampede = StampedeVersion();
    hunt.command = program_.Recorded(line_typed_);
    hunt.limits = internal::ProcessLimitsOf(options_.children.limits()).chosen;
    hunt.node_options = program_.node_options();
    if (std::error_code unknown; !chosen_.start.empty())
      hunt.start_directory = std::filesystem::current_path(unknown).string();
    return hunt;
  }

  absl::Status OpenFolder() {
    FolderRequest request;
    request.path = options_.out;
    request.options = {options_.resume || options_.resume_with_this_build,
                       options_.resume_with_this_build};
    request.seed_was_chosen = options_.seed.has_value();
    request.node_build = options_.context.node_build;
    // With another scenario, run seeds mean other runs, just as with another build.
    if (!chosen_.start.empty()) request.node_build += kStartInBuild + chosen_.start_digest;
    // And another baseline would have excused other runs.
    if (baseline_ != nullptr) request.node_build += kBaselineInBuild + baseline_->id();
    request.hunt = Description();
    auto folder = OpenForPlan(std::move(request), plan_);
    if (!folder.ok()) return folder.status();
    folder_ = *std::move(folder);
    if (const auto& before = folder_->before().state.conditions; before.has_value())
      rows_ = before->rows;
    if (!folder_->lock_warning().empty()) LogInfo(folder_->lock_warning());
    if (!options_.limit_note.empty()) LogInfo(options_.limit_note);
    return absl::OkStatus();
  }

  // Logs an error, such as a failed write, and records it for the exit code. The hunt continues.
  void Note(const absl::Status& status) {
    if (!status.ok())
      failed_.push_back({RefuseInput(status), "files", std::string(status.message())});
  }

  // Runs the corpus entries, the findings of earlier hunts, before any new run.
  absl::Status RunCorpus() {
    const absl::Status status =
        corpus_.Run(options_.children.limits(), ListenForInterrupts(),
                    [this](const CorpusVerdict& verdict) { ShowEntry(verdict); });
    if (!corpus_.unwritten().ok()) LogInfo(std::string(corpus_.unwritten().message()));
    if (!corpus_.ends_hunt() || plan_.keep_going) return status;
    plan_.runs = 0;
    if (options_.human())
      std::cout << "A corpus entry fails, so the hunt stops. Use --keep-going to continue.\n";
    return status;
  }

  void ShowEntry(const CorpusVerdict& verdict) {
    if (!verdict.error.empty()) LogError(verdict.entry.id + ": " + verdict.error);
    if (options_.human()) {
      const bool bad = verdict.has_violation() && !verdict.is_old;
      std::cout << "Corpus entry "
                << Colored(verdict.is_fixed() || verdict.is_old ? style_.green : style_.red,
                           ShowVerdict(verdict), style_)
                << "\n";
      if (bad) {
        const auto [file, option] = FailingRunOf(options_.corpus, verdict);
        std::cout << "  Replay it: "
                  << program_.Typed("replay " + ShellWord(file) + (option.empty() ? "" : " ") +
                                    option + options_.children.Arguments())
                  << "\n";
      }
      std::cout << std::flush;
    } else if (options_.format == "json") {
      std::cout << JsonLine(Json{{"known", ToJson(verdict)}}) << "\n";
    }
  }

  // Shrinking may take much longer than the hunt. Messages with data may differ in each run.
  void Announce(const Finding& finding) {
    const Violation& violation = *finding.outcome.violation;
    if (announced_.size() >= kMostReported || !announced_.insert(SignatureOf(violation)).second)
      return;
    line_.Clear();
    LogInfo("run " + std::to_string(finding.run) + " violates " + OneLine(violation.invariant) +
            ", with run seed " + std::to_string(finding.outcome.seed));
  }

  std::unique_ptr<DeterminismPeer> NewPeer() const {
    return second_.ok() ? StartPeer(*second_) : nullptr;
  }

  absl::StatusOr<HuntResult> MakeRuns(HuntRecorder& recorder, FindingGroups& stories) {
    plan_.on_finding = [&](const Finding& finding) {
      recorder.OnFinding(finding, internal::RoleOfFailure(*chosen_.runs, finding.outcome),
                         internal::LimitsToStore(finding.outcome.violation->invariant,
                                                 options_.children.enforced()));
      if (options_.human()) Announce(finding);
      if (plan_.keep_going) stories.OnFinding(finding);
    };
    plan_.on_nondeterminism = [&](const Nondeterminism& found) {
      recorder.OnNondeterminism(found);
    };
    plan_.on_tick = [&] { stories.Tick(); };
    const auto progress = [&](const HuntProgress& now) {
      if (baseline_ != nullptr) recorder.SetConditions(Conditions());
      recorder.OnProgress(now);
      line_.Update([&](auto elapsed) { return ShowProgress(now, elapsed, *chosen_.protocol); });
    };
    const auto make_runs = [&](const HuntPlan& plan, const auto& on_progress) {
      return HuntWith(runner_, plan, *chosen_.runs, ListenForInterrupts(), on_progress,
                      kProgressInterval, [this] { return NewPeer(); });
    };
    const auto on_judging = [&] {
      line_.Update([](auto) { return std::string("Comparing failures with the baseline"); });
    };
    const auto began = std::chrono::steady_clock::now();
    auto hunted =
        baseline_ == nullptr
            ? make_runs(plan_, progress)
            : baseline_->Hunt({*chosen_.runs, plan_, rows_, make_runs, progress, on_judging});
    constexpr std::chrono::milliseconds kRounding{100};  // a baseline hunt adds up its rounds
    had_time_left_ = plan_.time.has_value() &&
                     std::chrono::steady_clock::now() - began + kRounding < *plan_.time;
    recorder.SetConditions(Conditions());
    if (hunted.ok() && !second_.ok()) {
      hunted->repetitions.no_second_process = std::string(second_.status().message());
    }
    return hunted;
  }

  // Writes to --history the history of the first finding's run, or else of the hunt's first run.
  absl::Status WriteHistoryOf(const HuntResult& result) const {
    const std::uint64_t run_seed =
        result.findings.empty() ? plan_.SeedOf(plan_.first) : result.findings.front().outcome.seed;
    const auto record = [&] {
      std::string history;
      RunOutputs outputs;
      outputs.history = &history;
      chosen_.runs->Record(run_seed, outputs);
      return history;
    };
    CallOptions call;
    call.known_violation =
        result.findings.empty() ? "" : result.findings.front().outcome.violation->invariant;
    const auto recorded = runner_.Call(record, call);
    if (!recorded.ok()) return recorded.status();
    if (recorded->death.has_value()) {
      return absl::UnavailableError(options_.history + ": " +
                                    recorded->death->AsFatalStep(1).summary);
    }
    return WriteHistory(recorded->value, *chosen_.protocol, options_.history);
  }

  // Reports the story of each group. Adds findings that do not repeat to `result.nondeterministic`.
  absl::StatusOr<std::vector<HuntGroup>> ReportFindings(HuntResult& result, FindingGroups& stories,
                                                        HuntRecorder& recorder) {
    const auto core_time = [] {
      return internal::ProcessorTime(RUSAGE_SELF) + internal::ProcessorTime(RUSAGE_CHILDREN);
    };
    const auto began = std::chrono::steady_clock::now();
    const auto core_time_before = core_time();
    auto finished = stories.Finish(result.findings, ListenForInterrupts());
    reporter_.ClearProgress();
    if (!result.findings.empty()) {
      recorder.AddShrinking(std::chrono::steady_clock::now() - began,
                            core_time() - core_time_before);
    }
    if (!finished.ok()) return finished.status();
    Note(finished->unwritten);
    for (const Nondeterminism& found : finished->nondeterministic) {
      LogError("run seed " + std::to_string(found.run_seed) +
               " gave a different result on replay: the protocol is not deterministic");
      // No report will show this violation, and it often names the cause.
      for (const Finding& finding : result.findings) {
        const auto& violation = finding.outcome.violation;
        if (finding.outcome.seed != found.run_seed || !violation.has_value()) continue;
        LogError("the first time it violated " + violation->invariant + ": " + violation->summary);
      }
      result.nondeterministic.push_back(found);
      recorder.OnNondeterminism(found);
    }
    std::vector<HuntGroup> groups;
    for (FindingGroups::Group& group : finished->groups) {
      // An entry that the baseline passes fails the next hunt, as if it were known to be new.
      const bool is_doubtful = std::ranges::any_of(rows_, [&](const FailureRow& row) {
        return group.report.run.has_value() && row.doubtful.contains(*group.report.run);
      });
      if (!is_doubtful) Note(corpus_.Add(group.report, *chosen_.runs, runner_));
      auto first = baseline_ == nullptr ? Baseline::FirstDifference()
                                        : baseline_->FirstDifferenceIn(group.report);
      for (const FailureRow& row : rows_) {
        if (row.status != FailureRow::Status::kNew || row.example.seed != group.report.outcome.seed)
          continue;
        first.lines.push_back("New failure: " + OneLine(row.name));
        for (const std::string& line : internal::ShowEvidence(row))
          first.lines.push_back("  " + line);
      }
      if (options_.human()) {
        std::cout << "\n" << reporter_.Show(group.report, options_.whole_findings);
        if (!first.lines.empty()) std::cout << "\n" << absl::StrJoin(first.lines, "\n") << "\n";
      } else if (options_.format == "json") {
        Json json = FindingToJson(group.report);
        json["group"] = group.id;
        if (!first.json.is_null()) json["first_difference"] = first.json;
        std::cout << JsonLine(Json{{"finding", json}}) << "\n";
      }
      HuntGroup& reported = groups.emplace_back();
      reported.group = Record(group.report);
      reported.group.replay_command = group.report.replay_command;
      reported.count = group.runs.size();
      reported.first_difference = first.lines;
      reported.report = std::move(group.report);
    }
    if (finished->untold_kinds > 0) {
      std::cout << "\n... and " << finished->untold_kinds
                << " more groups of findings; --format json lists them all, --out saves them all\n";
    }
    return groups;
  }

  // Whether all groups fail without the planted defect too. Adds a caveat for each that does.
  bool IsDefectNeedless(const std::vector<HuntGroup>& groups) {
    if (chosen_.choices.defect.empty()) return false;
    for (const HuntGroup& each : groups) {
      const std::string text = internal::SayIfDefectIsNeedless(
          *chosen_.runs, each.group.run_seed, each.group.invariant, runner_,
          each.report.has_value() ? each.report->outcome.steps : 0);
      if (!text.empty())
        needless_.push_back(MakeCaveat(internal::CaveatKind::kNeedlessDefect, {text}));
    }
    return !groups.empty() && needless_.size() == groups.size();
  }

  // Reports one run that violated the undeclared guarantee. With the guarantee declared, that run
  // is an ordinary finding. The summary has the verdict and the run seed, whatever happens here.
  absl::Status ReportUndeclared(const internal::RunNote& note) const {
    const auto chosen =
        OpenRunsOf(program_, options_.context.protocols, std::string(chosen_.protocol->name()),
                   chosen_.choice_options + " --guarantees " + ShellWord(note.subject), "");
    if (!chosen.ok()) return chosen.status();
    const auto made = runner_.MakeRun(*chosen->runs, note.run_seed);
    if (!made.ok() || !made->outcome.violation.has_value()) return made.status();
    const FindingReporter reporter(program_, *chosen, options_.children,
                                   ShrinkLimitsOf(options_, nullptr));
    const std::string folder =
        folder_ == nullptr ? "" : options_.out + "/undeclared/" + note.subject;
    auto report = reporter.Report({0, made->outcome}, folder);
    if (!report.ok()) return report.status();
    report->run.reset();
    if (options_.human()) {
      std::cout << "\nIf the guarantee " << note.subject << " should hold:\n"
                << reporter.Show(*report, options_.whole_findings) << "\n";
    } else if (options_.format == "json") {
      Json json = FindingToJson(*report);
      json["guarantee"] = note.subject;
      std::cout << JsonLine(Json{{"undeclared", json}}) << "\n";
    }
    if (folder.empty()) return absl::OkStatus();
    return WriteFile(folder + "/" + kStoryName + ".txt", ShowFinding(*report));
  }

  // Prints the summary, and returns the exit code.
  int Conclude(HuntSummary& summary) const {
    if (const auto found = summary.nondeterministic(); !found.empty()) {
      summary.difference = LocateWith(
          runner_, found.front(), *chosen_.runs, [this] { return NewPeer(); },
          [] { return ListenForInterrupts().load(); });
    }
    const internal::Verdict verdict =
        internal::VerdictOn(summary, reporter_.options().replay_command, options_.exit_zero);
    for (const internal::RunNote& note :
         summary.state.counts.notes.Of(internal::CaveatKind::kUndeclaredViolation)) {
      // A finding that fails the hunt must not be pushed off the screen.
      if ((summary.violations() > 0 && !verdict.passed()) || ListenForInterrupts().load()) break;
      if (const absl::Status status = ReportUndeclared(note); !status.ok())
        LogError(note.subject + ": " + std::string(status.message()));
    }
    SummaryOutput output{.program = program_,
                         .format = options_.format,
                         .replay_command = reporter_.CommandFor("replay", "SEED --shrunk"),
                         .coverage = options_.coverage,
                         .jobs = plan_.jobs,
                         .has_stopped_at_finding = summary.failing_runs() > 0 && !plan_.keep_going,
                         .shown = standing_caveats_};
    if (folder_ != nullptr)
      output.rerun_command = program_.Typed("rerun " + ShellWord(options_.out));
    if (options_.coverage && !options_.context.runs_binaries())
      output.strategies = ShowStrategies(*chosen_.runs);
    output.shown.insert(output.shown.end(), failed_.begin(), failed_.end());
    output.more_keys["first_run_seed"] = std::to_string(plan_.SeedOf(plan_.first));
    output.more_keys["without_effect"] = chosen_.idle.notes;
    PrintSummary(summary, verdict, output);
    if (folder_ != nullptr && options_.human() &&
        std::ranges::any_of(verdict.caveats, IsOfMissingRuns)) {
      std::cout << "To resume: " << program_.Typed(line_typed_)
                << (options_.resume ? "" : " --resume") << "\n";
    }
    return verdict.code;
  }

  HuntConditions Conditions() const {
    HuntConditions conditions{
        .caveats = standing_caveats_,
        .allow_undecided = options_.allow_undecided,
        .has_fewer_faults = !chosen_.runs->SpecOf(0).settings.faults.off.empty(),
        .is_shard = options_.shard.has_value(),
        .was_interrupted = ListenForInterrupts().load(),
        .has_time_limit = plan_.time.has_value(),
        .corpus = corpus_.results(),
        .expects_finding = options_.expect_finding,
        .findings_without_defect = findings_without_defect_,
        .rows = rows_,
        .faults_off = faults_off_,
        .had_time_left = had_time_left_};
    for (const auto* more : {&failed_, &corpus_.caveats(), &needless_, &baseline_caveats_})
      conditions.caveats.insert(conditions.caveats.end(), more->begin(), more->end());
    return conditions;
  }

  const HuntArguments& options_;
  const Program& program_;
  const ChosenRuns& chosen_;
  const Runner runner_;
  Baseline* const baseline_;
  FindingReporter reporter_;
  HuntPlan plan_;
  const absl::StatusOr<std::vector<std::string>> second_;  // SecondCommand(), or why it failed
  const std::vector<internal::Caveat> standing_caveats_;
  const std::vector<std::string> faults_off_ =
      internal::FaultsThatAreOff(*chosen_.runs, chosen_.choices.profile.faults);
  std::string line_typed_;  // the arguments after the program's name
  std::unique_ptr<HuntFolder> folder_;
  ProgressLine line_;
  std::set<std::string> announced_;  // the signatures of the violations so far
  const Style style_ = StyleOfOutput();
  std::vector<internal::Caveat> failed_;       // reports and files that could not be made
  std::vector<internal::Caveat> needless_;     // findings that do not need the planted defect
  std::uint64_t findings_without_defect_ = 0;  // see HuntConditions
  std::vector<internal::Caveat> baseline_caveats_;
  std::vector<FailureRow> rows_;
  HuntCorpus corpus_;
  bool had_time_left_ = false;  // see HuntConditions
};

}  // namespace

int RunOneHunt(const HuntArguments& options, Baseline* baseline,
               std::vector<internal::Caveat> standing_caveats) {
  return OneHunt(options, baseline, std::move(standing_caveats)).Run();
}

}  // namespace stampede
