// `stampede run`: runs scenarios and reports the ones that do not end as expected.
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <map>
#include <system_error>

#include "absl/strings/str_replace.h"
#include "stampede/cli/internal/baseline/baseline.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/replay/process/debuggers.h"
#include "stampede/replay/process/usable_machine.h"
#include "stampede/replay/regression/regression.h"

namespace stampede {
namespace {

struct ScenarioOptions {
  std::vector<std::string> paths;
  std::optional<std::uint64_t> jobs;
  std::string format = "human";
  ScenarioTrace trace;
  std::string baseline;
  bool update = false;
  bool verbose = false;
  std::string timeout = "60s";
  ChildOptions children;
  ScenarioRunOptions run;  // parsed from the options above
};

absl::Status CheckScenarioOptions(ScenarioOptions& options) {
  OptionErrors errors;
  errors.RefuseIf(options.trace.states && options.trace.file.empty(),
                  "--states needs --trace: states are written to the trace file");
  errors.Note(CheckInputs(options.paths));
  errors.Note(options.children.Parse());
  options.run.jobs = static_cast<unsigned>(options.jobs.value_or(UsableCores()));
  if (internal::NodeIsDebugger()) options.run.jobs = 1;

  options.run.timeout = errors.Take(ParseSpan(options.timeout), "--timeout");
  errors.Take(internal::ParseSearchChoice(options.trace.search), "--search");
  errors.RefuseIf(options.update && options.trace.runs > 1,
                  "--update and --runs cannot be combined");
  return errors.first();
}

std::vector<ScenarioFileResult> RunFiles(const std::vector<std::string>& files,
                                         const ScenarioOptions& options,
                                         const ProtocolRegistry& protocols,
                                         const ScenarioTrace& trace) {
  ScenarioRunOptions run = options.run;
  run.trace = trace;
  return RunScenarioFiles(files, protocols, run, options.children.runner());
}

// `text` with the line endings and the UTF-8 byte-order mark that the file has.
std::string InStyleOfFile(const std::string& file, const std::string& text) {
  const std::string mark = "\xEF\xBB\xBF";
  const std::string bytes = ReadBytes(file).value_or("");
  return (bytes.starts_with(mark) ? mark : "") +
         (bytes.find("\r\n") == std::string::npos ? text
                                                  : absl::StrReplaceAll(text, {{"\n", "\r\n"}}));
}

// Writes the values that the file's checks find. A run ends at its first wrong value, so it is
// repeated.
void Update(ScenarioFileResult& result, const ScenarioOptions& options,
            const ProtocolRegistry& protocols, const ScenarioTrace& trace) {
  std::error_code error;
  if (result.file == "-" || !std::filesystem::is_regular_file(result.file, error)) {
    result.error = "--update: input from a pipe cannot be rewritten";
    return;
  }
  constexpr int kMaxRounds = 100;
  std::vector<std::string> changes;
  for (int round = 0; round < kMaxRounds && !result.updated.empty(); ++round) {
    if (const auto status = WriteFile(result.file, InStyleOfFile(result.file, result.updated));
        !status.ok()) {
      result.error = std::string(status.message());
      break;
    }
    for (const std::string& change : result.changes)
      changes.push_back("--update changed " + change);
    result = RunFiles({result.file}, options, protocols, trace).front();
  }
  result.warnings.insert(result.warnings.begin(), changes.begin(), changes.end());
}

// Whether the file runs only as part of a directory that has saved findings. Earlier releases asked
// for --update on such a directory after each fix, which would make its other tests accept a bad
// fix.
bool IsBesideSavedFindings(const std::string& file, const std::vector<std::string>& paths,
                           const std::vector<ScenarioFileResult>& results) {
  if (std::ranges::count(paths, file) > 0) return false;
  return std::ranges::any_of(paths, [&](const std::string& path) {
    const std::string directory = path.ends_with('/') ? path : path + "/";
    return file.starts_with(directory) && std::ranges::any_of(results, [&](const auto& other) {
             return other.is_saved_finding && other.file.starts_with(directory);
           });
  });
}

// The most steps without effect that are shown. The later ones often have the same cause.
constexpr std::size_t kMostIdleSteps = 20;

void ShowSteps(const std::vector<std::string>& steps, std::string_view what) {
  const std::size_t shown = std::min(steps.size(), kMostIdleSteps);
  for (std::size_t i = 0; i < shown; ++i) std::cout << "      " << what << ": " << steps[i] << "\n";
  if (shown == steps.size()) return;
  std::cout << "      and " << steps.size() - shown << " more steps " << what
            << " (--format json lists them)\n";
}

void ShowWarnings(const ScenarioFileResult& result) {
  for (const std::string& text : result.warnings) std::cout << "      warning: " << text << "\n";
}

// `hunted` has, for each violation that only a short hunt has found, the file that showed it first.
void ShowFailure(const ScenarioFileResult& result, const Style& style,
                 std::map<std::string, std::string>& hunted) {
  std::cout << style.red << style.bold
            << (result.stale       ? "STALE "
                : result.undecided ? "UNDECIDED "
                                   : "FAIL  ")
            << style.plain << result.file << "\n";
  if (const std::string& violation = result.found_by_hunt;
      !violation.empty() && !hunted.emplace(violation, result.file).second) {
    std::cout << "      Only its short hunt violates " << violation << ", as for "
              << hunted[violation] << " above.\n";
    return ShowWarnings(result);
  }
  // The title of a saved finding is its summary, which `failure` repeats.
  if (!result.title.empty() && !result.stale &&
      (!result.is_saved_finding || result.explanation.empty()))
    std::cout << "      " << OneLine(result.title) << "\n";
  std::cout << "      " << (result.variant.empty() ? "" : result.variant + ": ") << result.error
            << (result.error.empty() || result.failure.empty() ? "" : "; ") << result.failure
            << "\n";
  if (!result.replay_command.empty())
    std::cout << "      Replay: " << result.replay_command << "\n";
  if (!result.found_by_hunt.empty() || (result.undecided && !result.replay_command.empty()))
    std::cout << "      While another bug is open, pass a --baseline that has it, or --search "
              << (result.undecided ? "none" : "near") << ".\n";
  ShowWarnings(result);
  if (!result.explains_idle) ShowSteps(result.idle, "had no effect");
  for (const std::string& line : result.explanation) std::cout << line << "\n";
  if (!result.explanation.empty()) return;
  if (!result.last_events.lines().empty()) std::cout << "      The last events before that:\n";
  for (const std::string& line : result.last_events.lines()) {
    std::cout << style.dim << line << style.plain << "\n";
  }
}

void ShowResults(const std::vector<ScenarioFileResult>& results, bool verbose) {
  const Style style = StyleOfOutput();
  std::size_t failed = 0;
  std::map<std::string, std::string> hunted;
  for (const ScenarioFileResult& result : results) {
    if (!result.passed()) {
      ++failed;
      ShowFailure(result, style, hunted);
      continue;
    }
    std::cout << style.green << "ok    " << style.plain << result.file;
    if (!result.expected_violation.empty()) {
      std::cout << style.dim << "  " << result.expected_violation << style.plain;
    }
    std::cout << "\n";
    for (const std::string& text : result.not_checked) std::cout << "      " << text << "\n";
    ShowWarnings(result);
    if (!result.explains_idle) ShowSteps(result.idle, "had no effect");
    if (verbose) ShowSteps(result.not_reached, "came after the violation");
  }
  std::cout << results.size() << (results.size() == 1 ? " scenario, " : " scenarios, ")
            << (failed == 0 ? "all as expected" : std::to_string(failed) + " not as expected")
            << "\n";
}

int RunScenarios(const ScenarioOptions& options, const CommandContext& context) {
  LetChildrenPrintToError(options.format != "human");
  const auto list = ExpandPaths(options.paths, {".json"});
  if (!list.ok()) return RefuseInput(list.status());
  const std::vector<std::string>& files = list->files;
  ScenarioTrace trace = options.trace;
  trace.story = LogsDebug();
  std::vector<internal::Caveat> caveats;
  const auto baseline =
      StartBaseline(options.baseline, context, nullptr, options.children, caveats);
  if (!baseline.ok()) return RefuseInput(baseline.status(), "--baseline");
  for (const internal::Caveat& caveat : caveats) LogInfo(caveat.text);
  if (*baseline != nullptr && options.format == "human")
    std::cout << (*baseline)->Introduction() << std::flush;
  trace.is_old = RuleForScenarios(baseline->get());
  const auto command = [&](const std::string& file, const std::string& option) {
    return context.program.Typed("run " + ShellWord(file) + " " + option +
                                 options.children.Arguments());
  };
  trace.search_command = [&](const std::string& file, const std::string& search) {
    return command(file, "--search " + search);
  };
  if (!trace.file.empty()) {
    if (files.size() != 1) {
      return RefuseInput(absl::InvalidArgumentError("a trace needs exactly one scenario, not " +
                                                    std::to_string(files.size())),
                         "--trace");
    }
    const auto status = NewFile().Open(trace.file);
    if (!status.ok()) return RefuseInput(status, "--trace");
    trace.command = context.program.Recorded("run " + ShellWord(files.front()));
  }
  std::vector<ScenarioFileResult> results = RunFiles(files, options, context.protocols, trace);
  for (const ScenarioFileResult& result : results) {
    if (result.story.empty()) continue;
    LogDebug(result.file + ":");
    for (const std::string& line : result.story) LogDebug(line);
  }
  for (ScenarioFileResult& result : results) {
    if (!options.update || result.updated.empty()) continue;
    if (IsBesideSavedFindings(result.file, options.paths, results)) {
      result.warnings.push_back(
          "--update left this file alone, because its directory also has saved findings. If the "
          "new values are right, name the file: " +
          command(result.file, "--update"));
    } else {
      Update(result, options, context.protocols, trace);
    }
  }
  if (options.format == "json") {
    WriteAsJson(results, std::cout);
  } else if (options.format == "junit") {
    WriteAsJunit(results, context.program.name() + " run", std::cout);
  } else {
    ShowResults(results, options.verbose);
  }
  internal::Evidence evidence{.refused = list->unread.size()};
  for (const std::string& unread : list->unread) LogError(unread);
  for (const ScenarioFileResult& result : results) evidence.Add(result.evidence());
  if (*baseline != nullptr) {
    for (const internal::Caveat& caveat : (*baseline)->Caveats()) {
      (caveat.is_harmless() ? LogInfo : LogError)(caveat.text);
      evidence.caveats.push_back(caveat);
    }
  }
  return ExitCodeOf(std::move(evidence));
}

}  // namespace

CommandWork RunCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ScenarioOptions>();
  command
      .Add("paths", options->paths, "Scenario files, or directories of them; - is standard input")
      .Required()
      .ReadsInFolders(".json");
  command.Add("--jobs", options->jobs, "Number of files to run in parallel. Default: one per core")
      .Between(1, 256);
  command.Add("--timeout,--for", options->timeout,
              "Time limit per run; a file that exceeds it fails. No effect with --in-process");
  command
      .Add("--runs", options->trace.runs,
           "Run each file N times, varying the latencies, random bits and followers that it does "
           "not specify")
      .Between(1, 1'000'000);
  command.Add("--format", options->format, "How to print the results")
      .OneOf({"human", "json", "junit"});
  command
      .Add("-o,--trace,--out", options->trace.file,
           "Write the trace of the scenario, if there is only one, to this file; .gz or .zst "
           "compresses it")
      .IsOutputFile(options->trace.file);
  command.AddFlag("--states", options->trace.states,
                  "With --trace: write the node's state after each step into the trace");
  command.AddFlag("--update", options->update,
                  "Write the values that checks find into hand-written files, and print each "
                  "change. Saved findings stay as they are");
  command.Add("--search", options->trace.search,
              "How far to search if the steps of a saved finding pass: full, near (without the "
              "short hunt) or none. The name of a run, such as hunt:17, replays that run");
  command.Add(
      "--baseline", options->baseline,
      std::string(kBaselineHelp) +
          ". If the search of a saved finding meets a failure that it has too, the test goes on");
  command.AddFlag("--verbose", options->verbose,
                  "Also list the steps that were not reached because of an expected violation");
  command.AddFlag("--whole", options->trace.whole,
                  "Print every step of a failing run, with all fields");
  options->children.AddTo(command);
  command.Usual({"--format", "--trace", "--search", "--update", "--jobs"});
  command.AddExample("scenarios", "Run all scenarios in a directory tree");
  command.AddExample("my.json --trace my.trace.jsonl", "Run one scenario and save its trace");
  command.OnlyIf(
      {"--timeout"}, [&children = options->children] { return !children.in_process(); },
      "with --in-process");
  return {.run = [options, &context] { return RunScenarios(*options, context); },
          .check = [options] { return CheckScenarioOptions(*options); }};
}

}  // namespace stampede
