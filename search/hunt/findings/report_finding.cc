// How a failing run becomes a report and a test: record, shrink, explain, write.
#include <filesystem>
#include <sstream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/process/folders.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/output_file.h"
#include "stampede/hunt/findings/assumptions.h"
#include "stampede/hunt/findings/explain_run.h"
#include "stampede/hunt/findings/finding_page.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/readable.h"
#include "stampede/scenarios/internal/layout_json.h"

namespace stampede {
namespace {

// A finding is reported even if one of its files cannot be written.
void NoteWritten(const absl::Status& status, std::string& file, FindingReport& report) {
  if (status.ok()) return;
  report.not_written = std::string(status.message());
  file.clear();
}

void WriteScenarioFile(FindingReport& report) {
  if (!report.scenario_file.empty())
    NoteWritten(WriteFile(report.scenario_file, report.scenario), report.scenario_file, report);
}

class ReportBuilder {
 public:
  // `handover` may be null.
  ReportBuilder(const Finding& finding, const SeededRuns& runs, const FindingReportOptions& options,
                const Runner& runner, const internal::Handover* handover)
      : runs_(runs),
        options_(options),
        runner_(runner),
        handover_(handover),
        report_(ReportWithoutStory(finding, options, "")) {}

  absl::StatusOr<FindingReport> Build() && {
    if (!Record()) return NotDeterministic();
    if (options_.shrink.has_value()) Shrink();
    // A mismatch is a bug in Stampede only if the protocol is deterministic.
    if (!report_.mismatch.empty() && !is_fatal_ &&
        runs_.Record(seed_, {}).fingerprint != recorded_run_.fingerprint)
      return NotDeterministic();
    Explain();
    if (writes_) {
      Write();
    } else if (!report_.mismatch.empty()) {
      NoteWritten(WriteTemporaryTrace(), report_.trace_file, report_);
    }
    return std::move(report_);
  }

 private:
  // Repeats the run, as a scenario and a trace. Returns false if it is another run this time.
  bool Record() {
    RunOutputs outputs;
    outputs.command = command_;
    if (is_fatal_)
      outputs.story = [this](const std::string& line) { report_.last_events.Add(line); };
    if (options_.shrink.has_value() ||
        internal::CanFindAssumptions(protocol_, *report_.outcome.violation))
      outputs.scenario = &recorded_;
    OutputFile trace(OutputFile::Unclosed::kIsDropped);
    absl::Status traced;
    if (writes_) {
      internal::MakeFolder(options_.folder).IgnoreError();  // opening the trace reports it
      report_.trace_file = name_ + ".trace.jsonl";
      traced = trace.Open(report_.trace_file);
      outputs.trace = trace.stream();
    }
    const auto record = [&](const RunOutputs& wanted) {
      outputs.observer = wanted.observer;
      recorded_run_ = runs_.Record(seed_, outputs);
    };
    // A storm takes seconds, so a run that is shown as it is gets its timeline from this
    // repetition.
    if (!options_.shrink.has_value() && !is_fatal_) {
      told_ = report::TellRun(report_.outcome, record);
    } else {
      record({});
    }
    // The fingerprint is 0 if the run ended its process and the hunt could not repeat it.
    const std::uint64_t known = report_.outcome.fingerprint;
    if (known != 0 && recorded_run_.fingerprint != known) return false;
    NoteWritten(traced.ok() ? trace.Close() : traced, report_.trace_file, report_);

    report_.rule = RuleOf(report_.outcome.violation->invariant, protocol_);
    report_.strategy = EnumName(runs_.StrategyOf(seed_));
    if (!protocol_.vocabulary().roles.empty())
      report_.node_name = runs_.SpecOf(seed_)
                              .layout(protocol_.vocabulary())
                              .NameOf(report_.outcome.violation->node);
    return true;
  }

  // Makes the shortest scenario that it can of the recording, and turns that into a test.
  void Shrink() {
    ShrinkLimits limits = *options_.shrink;
    limits.found_by = runs_.StrategyOf(seed_);
    if (handover_ != nullptr) {
      limits.on_improvement = [this](const ShrinkReport& shrunk) {
        FindingReport so_far = report_;
        AddScenario(shrunk, so_far);
        // Its scenario may show another failure, or the protocol may not be deterministic.
        if (so_far.mismatch.empty())
          handover_->Offer(so_far.actions, internal::ResultText<FindingReport>(so_far));
      };
    }
    auto shrunk = ShrinkWithin(limits, protocol_, recorded_, runner_);
    if (shrunk.ok()) {
      shrunk_ = *std::move(shrunk);
      return AddScenario(*shrunk_, report_);
    }
    // The scenario passes, or does not even fit the protocol.
    if (absl::IsInvalidArgument(shrunk.status()))
      report_.mismatch = ReplayMismatch(report_.outcome, RunOutcome());
    report_.not_shrunk = std::string(shrunk.status().message());
  }

  // Adds the timeline of the shrunk run, or else of the original, and what the failure rests on.
  void Explain() {
    if (shrunk_.has_value()) {
      const Violation& like = *shrunk_->before.violation;
      // The finding shows the very run that `save` keeps.
      std::optional<internal::ExplainedRun> run;
      if (shrunk_->test.has_value())
        run = internal::ExplainRun(protocol_, *shrunk_->test, like, runner_);
      if (!run.has_value())
        run = internal::ExplainRun(protocol_, shrunk_->shrunk.scenario, like, runner_);
      if (run.has_value()) {
        shrunk_->violation = *run->outcome.violation;
        AddScenario(*shrunk_, report_);
        report_.last_events = std::move(run->events);
        told_ = std::move(run->told);
      }
      report_.assumptions =
          internal::FindAssumptions(protocol_, shrunk_->shrunk.scenario, report_.shown_violation(),
                                    /*is_shrunk=*/true, runner_);
      if (IsOfLiveness(like.invariant) && report_.shown_violation().kind != like.kind)
        report_.assumptions.emplace_back(
            "The original run had permanent faults. This one fails without them.");
    } else if (recorded_run_.violation.has_value()) {
      if (!told_.has_value())
        told_ = report::TellRun(recorded_run_,
                                [this](const RunOutputs& wanted) { runs_.Record(seed_, wanted); });
      if (report_.mismatch.empty())
        report_.assumptions = internal::FindAssumptions(
            protocol_, recorded_, *recorded_run_.violation, /*is_shrunk=*/false, runner_);
    }
    if (told_.has_value()) report_.SetTimeline(*told_);
  }

  // Writes the logs, the scenario and the page. Record() has written the trace.
  void Write() {
    for (const auto& [node, log] : told_.value_or(report::ToldRun()).logs) {
      std::string file = absl::StrCat(name_, ".", node, ".log");
      NoteWritten(WriteFile(file, log), file, report_);
      report_.has_logs = !file.empty();
    }
    WriteScenarioFile(report_);
    if (!report_.scenario_file.empty() && options_.command_with) {
      const std::string file = std::filesystem::path(report_.scenario_file).filename().string();
      report_.page_commands = {{"Replay this run, from the file beside this page",
                                options_.command_with("replay " + file)},
                               {"Step through it", options_.command_with("debug " + file)}};
    }
    // Only the page is left, which `stampede report` can make from the trace.
    if (handover_ != nullptr) handover_->Offer(0, internal::ResultText<FindingReport>(report_));
    const absl::Status written = WritePage();
    report_.page_file = name_ + ".html";
    NoteWritten(written, report_.page_file, report_);
  }

  // Makes no run.
  void AddScenario(const ShrinkReport& shrunk, FindingReport& report) const {
    const scenario::Scenario& shown = shrunk.test ? *shrunk.test : shrunk.shrunk.scenario;
    report.mismatch = ReplayMismatch(report.outcome, shrunk.before);
    report.scenario = ShrunkFile(shrunk, protocol_, command_);
    report.provisional = shrunk.cut_short || shrunk.interrupted;
    report.actions = CountActions(shown);
    report.origin_actions = shrunk.actions_before;
    if (writes_) report.scenario_file = name_ + ".json";
    report.last_events = {};  // those of the original run
    report.is_small_plan = shrunk.is_small_plan;
    if (!shrunk.violation.invariant.empty()) report.scenario_violation = shrunk.violation;
    const ClusterLayout layout(protocol_.vocabulary().roles, shown.groups, shown.replicas);
    if (layout.is_declared()) report.node_name = layout.NameOf(report.shown_violation().node);
    report.scenario_steps = ShowStepsOf(shown, protocol_.vocabulary());
    report.faults.clear();
    for (std::size_t i = 0; i < shown.steps.size(); ++i) {
      if (internal::IsFault(shown.steps[i].action))
        report.faults.push_back(report.scenario_steps[i]);
    }
    report.shortest = shrunk.shrunk.finished;
    report.interrupted = shrunk.interrupted;
  }

  // For a run that ends its process, the page stops at the fatal step.
  absl::Status WritePage() const {
    const auto write = [&]() -> absl::Status {
      const auto page = PageOfFinding(report_, protocol_, runs_, command_);
      if (!page.ok()) return page.status();
      if (auto status = WriteFile(name_ + ".html", page->html); !status.ok()) return status;
      return WriteFile(name_ + ".svg", page->picture);
    };
    CallOptions call;
    call.known_violation = report_.outcome.violation->invariant;
    const auto called = runner_.Call([&] { return std::string(write().message()); }, call);
    if (!called.ok()) return called.status();
    if (called->death.has_value()) {
      return absl::UnavailableError("the page: " + called->death->AsFatalStep(1).summary);
    }
    return called->value.empty() ? absl::OkStatus() : absl::UnavailableError(called->value);
  }

  // For a hunt without a folder. Only the trace then shows what the run did.
  absl::Status WriteTemporaryTrace() {
    const auto folder = internal::MakeTemporaryFolder();
    if (!folder.ok()) return folder.status();
    const auto called = runner_.Call([&] {
      std::ostringstream trace;
      RunOutputs outputs;
      outputs.trace = &trace;
      outputs.command = command_;
      runs_.Record(seed_, outputs);
      return trace.str();
    });
    if (!called.ok()) return called.status();
    report_.trace_file = *folder + "/story.trace.jsonl";
    return WriteFile(report_.trace_file, called->value);
  }

  absl::Status NotDeterministic() const {
    return absl::AbortedError(
        absl::StrCat("run seed ", seed_,
                     " gave a different result on replay: the protocol is not deterministic"));
  }

  const SeededRuns& runs_;
  const FindingReportOptions& options_;
  const Runner& runner_;
  const internal::Handover* const handover_;
  FindingReport report_;

  const ProtocolDriver& protocol_ = runs_.protocol();
  const std::uint64_t seed_ = report_.outcome.seed;
  const bool is_fatal_ = IsFatal(report_.outcome.violation->invariant);
  const std::string command_ =
      options_.recorded_command ? options_.recorded_command(seed_) : report_.replay_command;
  const bool writes_ = !options_.folder.empty();
  // Of the files, without their endings.
  const std::string name_ =
      options_.folder + "/" +
      (options_.file_name.empty() ? absl::StrCat(std::string(protocol_.name()), "-", seed_)
                                  : options_.file_name);

  scenario::Scenario recorded_;
  RunOutcome recorded_run_;
  std::optional<ShrinkReport> shrunk_;
  std::optional<report::ToldRun> told_;
};

}  // namespace

absl::StatusOr<FindingReport> ReportFinding(const Finding& finding, const SeededRuns& runs,
                                            const FindingReportOptions& options,
                                            const Runner& runner,
                                            const std::function<bool()>& stop) {
  const internal::Handover own;
  const internal::Handover& handover = options.handover != nullptr ? *options.handover : own;
  CallOptions call;
  if (stop) call.stop = stop;
  // The first run is the recording.
  if (const Violation& violation = *finding.outcome.violation; IsFatal(violation.invariant))
    call.fatal_steps = {
        {1, violation.step, violation.invariant, violation.summary, violation.details}};
  auto report = runner.Supervise<FindingReport>(
      [&](const Runner& variants) {
        return ReportBuilder(finding, runs, options, variants,
                             runner.in_process() ? nullptr : &handover)
            .Build();
      },
      call);
  if (absl::IsCancelled(report.status())) return ReportOfInterrupted(handover);
  if (!absl::IsDataLoss(report.status())) return report;
  return ReportWithoutStory(
      finding, options,
      absl::StrCat("while the run was repeated for the report, ", report.status().message()));
}

absl::StatusOr<FindingReport> ReportOfInterrupted(const internal::Handover& handover) {
  const std::optional<std::string> text = handover.Best();
  if (!text.has_value()) return absl::CancelledError("interrupted");
  auto report = internal::ReadResult<FindingReport>(*text);
  if (report.ok()) WriteScenarioFile(*report);
  return report;
}

}  // namespace stampede
