// `stampede shrink`: reduces failing runs to the shortest scenarios that it can find.
// `stampede save` does the same, and writes the result as a regression test.
#include <atomic>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <iostream>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/process/folders.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/findings/shrink_within.h"
#include "stampede/replay/process/handover.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/scenarios/condition.h"

namespace stampede {
namespace {

struct ShrinkCommandOptions : RunsOptions {
  using RunsOptions::RunsOptions;

  std::string out;
  std::string time;
  bool any_setup = false;
  bool saves = false;
  std::string name;  // of the test to save
  // Parsed from the options above.
  std::optional<std::chrono::milliseconds> most_time;  // for each run
  std::vector<std::string> outputs;  // the output file of each run; "": print the scenario
};

absl::StatusOr<std::vector<std::string>> OutputsOf(const ShrinkCommandOptions& options) {
  const std::vector<std::string>& runs = options.runs;
  std::error_code error;
  const bool folder = std::filesystem::is_directory(options.out, error);
  if (options.out == "-") {
    if (runs.size() == 1) return std::vector<std::string>{""};
    return absl::InvalidArgumentError("--out: only one scenario can go to standard output");
  }
  if (runs.size() == 1 && !folder) return std::vector<std::string>{options.out};
  if (!options.out.empty() && !folder && std::filesystem::exists(options.out, error)) {
    return absl::InvalidArgumentError("--out must be a directory for several runs, but " +
                                      options.out + " is a file");
  }
  std::vector<std::string> outputs;
  for (const std::string& run : runs) {
    const std::filesystem::path beside = std::filesystem::path(run).parent_path();
    const std::filesystem::path in =
        options.out.empty() ? beside : std::filesystem::path(options.out);
    outputs.push_back((in / (StemOf(run) + ".shrunk.json")).string());
  }
  if (auto status = CheckOutputs(runs, outputs); !status.ok()) return status;
  return outputs;
}

std::string TestFile(const ShrinkCommandOptions& options, const std::string& name) {
  return (std::filesystem::path(options.out) / (name.ends_with(".json") ? name : name + ".json"))
      .string();
}

// Most steps of a longer scenario take effect by chance, so it does not survive edits.
constexpr std::size_t kMaxActionsOfATest = 40;

// Writes a finding's scenario as a test that expects no violation.
int SaveTest(scenario::Scenario test, const ProtocolDriver& protocol,
             const ShrinkCommandOptions& options) {
  std::string name = options.name;
  if (name.empty()) {
    constexpr std::size_t kMaxLength = 60;
    if (test.finding.has_value()) name = AsOneWord(test.finding->violation).substr(0, kMaxLength);
    std::erase_if(name,
                  [](unsigned char letter) { return !std::isalnum(letter) && letter != '-'; });
    if (name.empty()) name = "finding";
  }
  std::string file = TestFile(options, name);
  std::error_code error;
  for (int number = 2; std::filesystem::exists(file, error); ++number)
    file = TestFile(options, name + "-" + std::to_string(number));
  if (!test.expect.violation.empty()) test.expect = {};
  test.passes_without_defect = false;
  if (const auto status = WriteFile(file, WriteScenario(test, protocol.vocabulary(), ""));
      !status.ok())
    return RefuseInput(status);
  const std::string run =
      options.context.program.Typed("run " + ShellWord(file) + options.children.Arguments());
  std::cout << "Saved " << file << ". It fails until the bug is fixed"
            << (test.defect.empty() ? "" : R"(, or its key "defect" is removed)") << ":\n  " << run
            << "\nCommit it with the fix.\n";
  if (test.finding.has_value() && CountActions(test) > kMaxActionsOfATest) {
    std::cout
        << "Warning: a test of " << CountActions(test)
        << " actions may miss its bug after an edit. To shrink it further, save it again with "
           "a larger --shrink-runs.\n";
  }
  return kDone;
}

absl::Status CheckShrinkOptions(ShrinkCommandOptions& options) {
  options.GatherRecords();
  OptionErrors errors;
  if (!options.time.empty()) options.most_time = errors.Take(ParseSpan(options.time), "--for");
  errors.Note(options.children.Parse());
  errors.Note(CheckInputs(options.runs));
  options.chosen = errors.Take(options.choices.OpenForSeeds(options.runs));
  options.outputs = options.saves ? std::vector<std::string>(options.runs.size())
                                  : errors.Take(OutputsOf(options));
  errors.RefuseIf(!options.name.empty() && options.runs.size() > 1,
                  "--name: it names one test, so give one run");
  errors.RefuseIf(options.name.find('/') != std::string::npos,
                  "--name: a name cannot contain '/'; --out chooses the directory");
  std::error_code error;
  const std::string file = TestFile(options, options.name);
  errors.RefuseIf(!options.name.empty() && std::filesystem::exists(file, error),
                  "--name: " + file + " already exists; remove it, or choose another name");
  return errors.first();
}

// The choices that led to the run, as far as they are known.
RunChoices ChoicesOf(const NamedRun& run, const internal::RunAsScenario& failing,
                     const ShrinkCommandOptions& options) {
  RunChoices choices =
      run.seed.has_value() ? options.chosen->choices : ChoicesOfFile(failing.scenario);
  if (run.source->kind() == internal::RunSource::Kind::kTrace && failing.settings.has_value()) {
    FaultChoice faults = failing.settings->faults;
    faults.SwitchOff(choices.profile.faults.off);
    choices.profile.faults = std::move(faults);
    choices.workload.weights = failing.settings->workload.mix;
  }
  if (!options.any_setup) return choices;
  return {.profile = {.faults = choices.profile.faults, .latency = {}}};
}

// What shrinking has made of a run.
struct ShrunkText {
  std::string file;
  std::string summary;
  bool is_as_given = false;
  bool interrupted = false;
  STAMPEDE_FIELDS(ShrunkText, file, summary, is_as_given, interrupted)
};

ShrunkText TextOf(const ShrinkReport& report, const ProtocolDriver& protocol, const NamedRun& run) {
  const char* ending = report.shrunk.finished
                           ? ""
                           : "; stopped early. To go further, give it more time, as with --for 10m";
  char summary[200];
  std::snprintf(summary, sizeof(summary), "%zu actions -> %zu in %llu runs, %.2f s%s",
                report.actions_before, CountActions(report.shrunk.scenario),
                static_cast<unsigned long long>(report.runs), report.seconds.count(),
                report.interrupted ? "; shrinking was interrupted" : ending);
  const std::string longer = report.steps <= report.before.steps
                                 ? ""
                                 : ". It has fewer actions, but its run has " +
                                       std::to_string(report.steps) + " steps instead of " +
                                       std::to_string(report.before.steps);
  return {ShrunkFile(report, protocol, run.name), summary + longer, /*is_as_given=*/false,
          report.interrupted};
}

int WriteShrunk(const ShrunkText& shrunk, const NamedRun& run, const std::string& output,
                const ShrinkCommandOptions& options) {
  LogInfo((options.runs.size() == 1 ? "" : run.name + " -> " + output + ": ") + shrunk.summary);
  if (output.empty()) {
    std::cout << shrunk.file;
  } else if (const auto status = WriteFile(output, shrunk.file); !status.ok()) {
    return RefuseInput(status);
  }
  return ExitCodeOf({.violations = 1});
}

// Records the run as a scenario, and shrinks that. `handover` may be null. An AbortedError means
// that the scenario does not repeat the run, and has been logged.
absl::StatusOr<ShrunkText> RecordAndShrink(const NamedRun& run, const ShrinkCommandOptions& options,
                                           const Runner& variants,
                                           const internal::Handover* handover) {
  const ProtocolDriver& protocol = run.source->protocol();
  const auto refuse = [](const std::string& where, absl::string_view why) {
    return absl::InvalidArgumentError(absl::StrCat(where, where.empty() ? "" : ": ", why));
  };
  const auto failing = internal::AsScenario(*run.source);
  if (!failing.ok()) return refuse(run.name, failing.status().message());
  if (!failing->made.remark.empty()) LogInfo(run.name + ": " + failing->made.remark);
  const bool is_finding = options.saves && failing->scenario.finding.has_value();
  if (!failing->stale.empty() && !is_finding)
    return refuse(run.name, "the file is outdated. " + failing->stale);
  const RunOutcome& recorded = failing->made.outcome;
  const auto as_given = [&](const char* why) {
    return ShrunkText{WriteScenario(failing->scenario, protocol.vocabulary(), ""), why,
                      /*is_as_given=*/true};
  };
  // Without the write before it, a read that expects its value would fail on correct code too.
  if (recorded.violation.has_value() && recorded.violation->invariant == kScenarioName)
    return as_given("the scenario stays whole, because its failed step depends on the others");
  const auto mismatch_with = [&](const RunOutcome& replayed) {
    return run.seed.has_value() && recorded.violation.has_value()
               ? ReplayMismatch(recorded, replayed)
               : "";
  };
  ProgressLine line;
  ShrinkLimits limits = ShrinkLimitsOf(options.most_time, line);
  limits.runs = options.shrink_runs.value_or(limits.runs);
  limits.choices = ChoicesOf(run, *failing, options);
  if (run.seed.has_value()) limits.found_by = options.chosen->runs->StrategyOf(*run.seed);
  if (handover != nullptr) {
    limits.on_improvement = [&](const ShrinkReport& so_far) {
      if (!mismatch_with(so_far.before).empty()) return;
      handover->Offer(CountActions(so_far.shrunk.scenario),
                      internal::ResultText<ShrunkText>(TextOf(so_far, protocol, run)));
    };
  }
  const auto report = ShrinkWithin(limits, protocol, failing->scenario, variants);
  line.Clear();
  if (!report.ok() && is_finding) return as_given("");  // its bug may have been fixed already
  const std::string mismatch = mismatch_with(report.ok() ? report->before : RunOutcome());
  if (!mismatch.empty()) LogError(mismatch + ", which `replay --trace` writes");
  if (report.ok()) return TextOf(*report, protocol, run);
  if (!mismatch.empty()) return absl::AbortedError(mismatch);
  return refuse(options.runs.size() == 1 ? "" : run.name, report.status().message());
}

// If an interrupt ends a child, the result is what it has handed over, or else a CancelledError.
// With `ends_at_once` false, an interrupt only ends shrinking, and the child finishes its work.
absl::StatusOr<ShrunkText> ShrinkSupervised(const NamedRun& run,
                                            const ShrinkCommandOptions& options,
                                            bool ends_at_once) {
  const Runner runner = run.children.runner();
  const std::atomic<bool>& interrupted = ListenForInterrupts();
  CallOptions call;
  call.stop = [&] { return ends_at_once && interrupted.load(); };
  auto fatal = runner.FatalStepsOf([&] { internal::AsScenario(*run.source).IgnoreError(); }, call);
  if (!fatal.ok()) return fatal.status();
  call.fatal_steps = *std::move(fatal);
  call.error = ChildProcess::StandardError::kShared;
  const internal::Handover handover;
  auto shrunk = runner.Supervise<ShrunkText>(
      [&](const Runner& variants) {
        return RecordAndShrink(run, options, variants, runner.in_process() ? nullptr : &handover);
      },
      call);
  if (!absl::IsCancelled(shrunk.status())) return shrunk;
  ProgressLine().Clear();
  const std::optional<std::string> best = handover.Best();
  return best.has_value() ? internal::ReadResult<ShrunkText>(*best) : shrunk;
}

// A finding is saved as it was printed, unless the user gives a limit for further shrinking. A run
// that `replay --scenario` has only recorded has no title, and a test expects no violation.
bool IsSavedAsItIs(const scenario::Scenario& scenario, const ShrinkCommandOptions& options) {
  const bool was_printed = !scenario.title.empty() && !scenario.expect.violation.empty();
  const bool shrinks_further =
      !was_printed || options.shrink_runs.has_value() || options.most_time.has_value();
  return options.saves && scenario.finding.has_value() &&
         (CountActions(scenario) <= kMaxActionsOfATest || !shrinks_further);
}

// What a killed child has handed over is not yet a whole test. Making one takes a few more runs,
// which SIGTERM or another interrupt may cut off.
absl::StatusOr<ShrunkText> FinishInterrupted(const ShrunkText& so_far, const NamedRun& run,
                                             const ShrinkCommandOptions& options) {
  const auto folder = internal::MakeTemporaryFolder();
  const std::string file = folder.value_or("") + "/story.json";
  const bool is_kept = folder.ok() && WriteFile(file, so_far.file).ok();
  LogInfo(so_far.summary + ". Saving the shortest scenario so far" +
          (is_kept ? ", which is also in " + file : ""));
  const ProtocolDriver& protocol = run.source->protocol();
  auto best = ParseScenario(so_far.file, protocol.vocabulary());
  if (!best.ok()) return best.status();
  return ShrinkSupervised(
      {run.name, internal::SourceOfScenario(protocol, *std::move(best)), "", run.children}, options,
      /*ends_at_once=*/false);
}

// Returns an exit code.
int ShrinkAndKeep(const NamedRun& run, const std::string& output,
                  const ShrinkCommandOptions& options) {
  const ProtocolDriver& protocol = run.source->protocol();
  if (const scenario::Scenario* written = run.source->scenario()) {
    // The result would lack the steps with unknown names.
    if (const std::string stale = internal::UnknownNamesOf(protocol, *written); !stale.empty())
      return RefuseInput(absl::InvalidArgumentError("the file is outdated. " + stale), run.name);
    if (IsSavedAsItIs(*written, options)) return SaveTest(*written, protocol, options);
  }
  auto shrunk = ShrinkSupervised(run, options, /*ends_at_once=*/true);
  if (options.saves && shrunk.ok() && shrunk->interrupted && !run.children.runner().in_process()) {
    shrunk = FinishInterrupted(*shrunk, run, options);
  } else if (options.saves && shrunk.ok() && (shrunk->interrupted || shrunk->is_as_given) &&
             !shrunk->summary.empty()) {
    LogInfo(shrunk->summary);
  }
  if (absl::IsCancelled(shrunk.status())) return ExitCodeOf({.interrupted = true});
  if (absl::IsAborted(shrunk.status())) return ExitCodeOf({.contradictions = 1});
  if (absl::IsDataLoss(shrunk.status()))
    return ReportFailure(absl::StrCat("cannot shrink the run: ", shrunk.status().message()));
  if (!shrunk.ok()) return RefuseInput(shrunk.status());
  if (!options.saves) return WriteShrunk(*shrunk, run, output, options);
  const auto test = ParseScenario(shrunk->file, protocol.vocabulary());
  if (!test.ok()) return RefuseInput(test.status());
  if (shrunk->is_as_given || test->finding.has_value()) return SaveTest(*test, protocol, options);
  return ReportFailure("the shrunk run did not fail again, so no test was saved");
}

int ShrinkRuns(const ShrinkCommandOptions& options) {
  const std::atomic<bool>& interrupted = ListenForInterrupts();
  internal::Evidence evidence;
  for (std::size_t i = 0; i < options.runs.size(); ++i) {
    evidence.interrupted = i > 0 && interrupted;
    if (evidence.interrupted) break;
    const std::string& output = options.outputs[i];
    const auto run = options.Read(options.runs[i]);
    const int code = run.ok() ? ShrinkAndKeep(*run, output, options)
                              : RefuseInput(run.status(), options.runs[i]);
    evidence.parts.push_back(code);
  }
  return ExitCodeOf(std::move(evidence));
}

CommandWork ShrinkWork(const std::shared_ptr<ShrinkCommandOptions>& options) {
  return {.run = [options] { return ShrinkRuns(*options); },
          .check = [options] { return CheckShrinkOptions(*options); },
          .chosen = &options->chosen};
}

}  // namespace

CommandWork ShrinkCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ShrinkCommandOptions>(context);
  options->AddRuns(command,
                   "Run seeds, traces or scenarios, compressed (.gz, .zst) or not; or the record "
                   "directories of a cluster. - is standard input");
  command
      .Add("-o,--out", options->out,
           "The scenario file to write, or a directory for NAME.shrunk.json. Default: print the "
           "scenario; with several runs, write each next to its input")
      .IsOutput();
  command.Add("--for,--timeout,--shrink-for", options->time,
              "Stop after this time for each run and keep the shortest scenario found. Default: a "
              "number of events, so that a busy machine gives the same scenario");
  command.AddFlag("--any-setup", options->any_setup,
                  "Also try default settings, knobs and latencies, and fewer nodes, than a file "
                  "or the options give");
  command.Add("--shrink-runs", options->shrink_runs, "Shrink each run in about N runs");
  options->children.AddTo(command);
  command.Usual({"--out", "--for"});
  command.AddExample("12345 -o finding.json",
                     "Shrink a run seed (pass the same options as to the hunt)");
  return ShrinkWork(options);
}

CommandWork SaveCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ShrinkCommandOptions>(context);
  options->saves = true;
  options->out = "scenarios";
  options->AddRuns(command, "Failing run seeds, traces or scenarios. - is standard input");
  command.Add("--name", options->name, "The test's file name. Default: the violated invariant");
  command.Add("-o,--out", options->out, "The directory of the project's tests").IsFolder();
  command.Add("--for,--timeout,--shrink-for", options->time,
              "Stop shrinking after this time for each run");
  command.Add("--shrink-runs", options->shrink_runs, "Shrink each run in about N runs");
  options->children.AddTo(command);
  command.Usual({"--name", "--out"});
  command.AddExample(
      "12345 --name lost-write",
      "Shrink a run seed (with the options of its hunt) and save it as scenarios/lost-write.json");
  return ShrinkWork(options);
}

}  // namespace stampede
