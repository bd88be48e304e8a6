// `stampede run`: runs scenarios and reports the ones that do not end as expected.
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <system_error>

#include "stampede/cli/internal/inputs.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/hunt/folder/hunt_description.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/process/debuggers.h"
#include "stampede/hunt/process/usable_machine.h"

namespace stampede {
namespace {

struct ScenarioOptions {
  std::vector<std::string> paths;
  std::optional<std::uint64_t> jobs;
  std::string format = "human";
  ScenarioTrace trace;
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
  options.run.limits = options.children.limits();
  options.run.timeout = errors.Take(ParseSpan(options.timeout), "--timeout");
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
  return options.children.executor().RunScenarioFiles(files, protocols, run);
}

// Rewrites the scenario file with the actual results of its checks, and runs it again.
void Update(ScenarioFileResult& result, const ScenarioOptions& options,
            const ProtocolRegistry& protocols, const std::string& build) {
  std::error_code error;
  if (result.file == "-" || !std::filesystem::is_regular_file(result.file, error)) {
    result.error = "--update: input from a pipe cannot be rewritten";
    return;
  }
  if (const auto status = WriteFile(result.file, result.updated); !status.ok()) {
    result.error = std::string(status.message());
    return;
  }
  LogInfo(result.file + " was rewritten");
  ScenarioTrace again;
  again.build = build;
  result = RunFiles({result.file}, options, protocols, again).front();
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

void ShowFailure(const ScenarioFileResult& result, const Style& style) {
  std::cout << style.red << style.bold << (result.stale ? "STALE " : "FAIL  ") << style.plain
            << result.file << "\n";
  if (!result.title.empty() && !result.stale)
    std::cout << "      " << OneLine(result.title) << "\n";
  std::cout << "      " << (result.variant.empty() ? "" : result.variant + ": ") << result.error
            << (result.error.empty() || result.failure.empty() ? "" : "; ") << result.failure
            << "\n";
  ShowSteps(result.idle, "had no effect");
  if (!result.last_events.lines().empty()) std::cout << "      The last events before that:\n";
  for (const std::string& line : result.last_events.lines()) {
    std::cout << style.dim << line << style.plain << "\n";
  }
}

void ShowResults(const std::vector<ScenarioFileResult>& results, bool verbose) {
  const Style style = StyleOfOutput();
  std::size_t failed = 0;
  for (const ScenarioFileResult& result : results) {
    if (!result.passed()) {
      ++failed;
      ShowFailure(result, style);
      continue;
    }
    std::cout << style.green << "ok    " << style.plain << result.file;
    if (!result.expected_violation.empty()) {
      std::cout << style.dim << "  " << result.expected_violation << style.plain;
    }
    std::cout << "\n";
    for (const std::string& text : result.not_checked) std::cout << "      " << text << "\n";
    ShowSteps(result.idle, "had no effect");
    if (verbose) ShowSteps(result.not_reached, "came after the violation");
  }
  std::cout << results.size() << (results.size() == 1 ? " scenario, " : " scenarios, ")
            << (failed == 0 ? "all as expected" : std::to_string(failed) + " not as expected")
            << "\n";
}

// The build of binaries covers only the files that the cluster file names, and a script may import
// any other. So this covers the files beside it. One too many only costs a search.
std::string ProjectDigest(const CommandContext& context,
                          const std::vector<std::string>& scenarios) {
  namespace fs = std::filesystem;
  std::vector<std::string> words = context.typed;
  const std::string cluster = TakeNodeOption(words, "--cluster");
  if (cluster.empty()) return "";
  std::error_code error;
  const fs::path project = fs::absolute(cluster, error).parent_path();
  constexpr std::uintmax_t kMaxBytes = 1 << 20;
  constexpr int kMaxFiles = 5'000;
  std::uint64_t digest = 0;  // a sum, since directories have no order
  int files = 0;
  for (fs::recursive_directory_iterator
           entry(project, fs::directory_options::skip_permission_denied, error),
       end;
       entry != end && files < kMaxFiles; entry.increment(error), ++files) {
    const fs::path& path = entry->path();
    const std::string name = path.filename().string();
    const auto is_it = [&](const std::string& file) { return fs::equivalent(file, path, error); };
    if (name.starts_with('.') || name == "scenarios" || name == "__pycache__") {
      entry.disable_recursion_pending();
    } else if (entry->is_regular_file(error) &&
               !(name.ends_with(".json") && std::ranges::any_of(scenarios, is_it))) {
      const std::uintmax_t size = entry->file_size(error);
      digest +=
          SubKey(SubKey(size, name), size > kMaxBytes ? "" : ReadFile(path.string()).value_or(""));
    }
  }
  return std::to_string(digest);
}

int RunScenarios(const ScenarioOptions& options, const CommandContext& context) {
  LetChildrenPrintToError(options.format != "human");
  const auto list = ExpandPaths(options.paths, {".json"});
  if (!list.ok()) return RefuseInput(list.status());
  const std::vector<std::string>& files = list->files;
  ScenarioTrace trace = options.trace;
  trace.story = LogsDebug();
  trace.updates = options.update;
  trace.build =
      context.node_build.empty() ? BuildId() : context.node_build + ProjectDigest(context, files);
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
    if (options.update && !result.updated.empty())
      Update(result, options, context.protocols, trace.build);
  }
  if (options.format == "json") {
    WriteAsJson(results, std::cout);
  } else if (options.format == "junit") {
    WriteAsJunit(results, context.program.name() + " run", std::cout);
  } else {
    ShowResults(results, options.verbose);
  }
  internal::Evidence evidence = internal::EvidenceOf(results);
  for (const std::string& unread : list->unread) {
    evidence.caveats.push_back({RefuseInput(absl::InvalidArgumentError(unread)), "unread", unread});
  }
  return internal::Decide(std::move(evidence)).code;
}

}  // namespace

CommandWork RunCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ScenarioOptions>();
  command
      .Add("paths", options->paths, "Scenario files, or directories of them; - is standard input")
      .Required();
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
                  "Rewrite the files with what each check found. For a saved finding, record that "
                  "its bug is fixed, or repair it if it is stale");
  command.AddFlag("--verbose", options->verbose,
                  "Also list the steps that were not reached because of an expected violation");
  options->children.AddTo(command);
  command.Usual({"--format", "--trace", "--update", "--jobs"});
  command.AddExample("scenarios", "Run all scenarios in a directory tree");
  command.AddExample("my.json --trace my.trace.jsonl", "Run one scenario and save its trace");
  command.OnlyIf(
      {"--timeout"}, [&children = options->children] { return !children.in_process(); },
      "with --in-process");
  return {.run = [options, &context] { return RunScenarios(*options, context); },
          .check = [options] { return CheckScenarioOptions(*options); }};
}

}  // namespace stampede
