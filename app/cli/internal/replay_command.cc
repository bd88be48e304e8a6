// `stampede replay`: repeats runs from their run seeds, scenarios or traces, or from the records of
// a cluster.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>

#include "absl/strings/str_replace.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/output_file.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/process/debuggers.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/report/internal/timeline.h"
#include "stampede/replay/state_text.h"
#include "stampede/replay/trace_check.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

struct ReplayOptions : RunsOptions {
  explicit ReplayOptions(const CommandContext& of) : RunsOptions(of) { of_traces = {}; }

  std::optional<std::uint64_t> until;
  std::string out;
  std::string trace;
  std::string scenario;
  std::string history;
  bool states = false;
  bool whole = false;
  std::string follow;
  std::optional<std::uint64_t> why;
  std::string state;
  std::optional<std::uint64_t> at;
  std::string disks;
  std::optional<std::uint64_t> stop_before;  // --break
  std::string then;
  std::optional<std::uint64_t> then_seed;
  std::string search;
  // Parsed from the options above.
  std::vector<std::string> shown;  // the nodes whose states are printed

  report::RowChoice rows() const { return {whole, follow, why.value_or(0)}; }
};

// Whether a debugger such as gdb is attached to this process.
bool IsTraced() {
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    constexpr const char* kTracer = "TracerPid:";
    if (line.starts_with(kTracer)) return line.find_first_of("123456789") != std::string::npos;
  }
  return false;
}

std::string HowToBreak(const ReplayOptions& options) {
  const std::string instead = "it stops Stampede, not the node. ";
  switch (internal::LanguageOfNodes()) {
    case internal::NodeLanguage::kPython: return instead + "Call breakpoint() in the node";
    case internal::NodeLanguage::kGo: return instead + "Replay with --node \"dlv debug\"";
    case internal::NodeLanguage::kMaelstrom:
    case internal::NodeLanguage::kOther: return instead + "Attach a debugger to the program";
    case internal::NodeLanguage::kCpp:
    case internal::NodeLanguage::kCLibrary:
    case internal::NodeLanguage::kRustLibrary: break;
  }
  return "no debugger is attached to this process; start it as `gdb --args " +
         options.context.program.Typed("replay " + ShellWord(options.runs.front())) +
         " ... --break " + std::to_string(options.stop_before.value_or(0)) + "`, and `run`";
}

// Rejects options that do not work with several runs.
void CheckRunsTogether(const ReplayOptions& options, OptionErrors& errors) {
  for (const auto& [option, file] :
       {std::pair("--trace", &options.trace), std::pair("--scenario", &options.scenario),
        std::pair("--history", &options.history)}) {
    errors.RefuseIf(!file->empty(), std::string(option) +
                                        ": this file needs exactly one run, not " +
                                        std::to_string(options.runs.size()));
  }
  errors.Note(CheckInputs(options.runs));
  if (options.out.empty()) return;
  std::vector<std::string> outputs;
  for (const std::string& run : options.runs) {
    outputs.push_back(options.out + "/replayed-" + FileNameOf(run));
  }
  errors.Note(CheckOutputs(options.runs, outputs));
}

// Only a run knows the sizes of its groups.
bool CanBeNode(const std::string& word, const ProtocolRegistry& protocols) {
  for (const auto& protocol : protocols.protocols()) {
    if (ClusterLayout(protocol->vocabulary().roles, {}, kMostReplicas).Parse(word).has_value())
      return true;
  }
  return false;
}

absl::Status CheckReplayOptions(ReplayOptions& options) {
  options.GatherRecords();
  OptionErrors errors;
  errors.RefuseIf(!options.records.empty() && (options.of_traces.tolerant || !options.then.empty()),
                  "--tolerant and --then need a trace: convert the records to one with --trace");
  errors.Note(options.children.Parse());
  if (options.runs.size() > 1) CheckRunsTogether(options, errors);
  options.chosen = errors.Take(options.choices.OpenForSeeds(options.runs));
  if (!options.search.empty()) {
    options.of_search = errors.Take(internal::ParseSearchChoice(options.search), "--search");
    errors.RefuseIf(options.of_search.depth != internal::SearchChoice::Depth::kNone,
                    "--search: name one run, such as variation:3, or none");
  }
  if (!options.then.empty()) {
    errors.RefuseIf(!options.until.has_value(),
                    "--then needs --until: the step after which it takes over");
    options.of_traces.then_random = options.then_seed.value_or(0);
    options.of_traces.leave_after = options.until.value_or(0);
  }
  errors.RefuseIf(options.states && options.out.empty() && options.trace.empty(),
                  "--states needs --out or --trace: states are written to the trace");
  errors.RefuseIf(!options.out.empty() && !options.trace.empty(),
                  "--out and --trace cannot be combined");
  errors.RefuseIf(options.at.has_value() && options.state.empty() && options.disks.empty(),
                  "--at needs --state: the nodes whose states to print");
  errors.RefuseIf(
      !options.disks.empty() && (options.context.write_disks == nullptr ||
                                 !options.at.has_value() || options.runs.size() > 1),
      "--disks needs --cluster, one run, and --at: the step after which they are written");
  std::error_code error;
  errors.RefuseIf(std::filesystem::exists(options.disks, error) &&
                      !std::filesystem::is_empty(options.disks, error),
                  "--disks: " + options.disks + " already exists: choose another name");
  errors.RefuseIf(options.at == 0, "--at: the first step of a run is step 1");
  errors.RefuseIf(options.why == 0, "--why: the first step of a run is step 1");
  errors.RefuseIf(options.stop_before == 0, "--break: the first step of a run is step 1");
  if (options.stop_before.has_value()) {
    errors.RefuseIf(!IsTraced(), "--break: " + HowToBreak(options));
  }
  for (const std::string& word : Words({options.state})) {
    errors.RefuseIf(!CanBeNode(word, options.context.protocols),
                    "--state: '" + word + "' is not a node, such as r0 or c1");
    options.shown.push_back(word);
  }
  return errors.first();
}

// Collects the output of --state. Without `at`, it shows each step of these nodes with its changes,
// then their final states. With `at`, it shows that step's changes and the states after it.
class ShownStates {
 public:
  ShownStates(std::vector<std::string> names, std::optional<std::uint64_t> at)
      : names_(std::move(names)), at_(at) {}

  // Called after each step.
  void Note(const StepView& step, const CheckedRun& run) {
    step_ = step.step;
    while (nodes_.size() < names_.size() && !missing_.has_value()) {
      const std::string& name = names_[nodes_.size()];
      nodes_.push_back(run.layout().Parse(name).value_or(NodeId::Client(kMostClients)));
      if (!run.slots().Exists(nodes_.back())) missing_ = name;
    }
    if (missing_.has_value()) return;
    for (const NodeId node : nodes_) {
      const bool begins = !states_.contains(node);
      std::string& state = states_[node];
      if (!begins && node != step.node) continue;
      const std::string before = std::exchange(state, StateOf(run, node));
      if (node != step.node || (at_.has_value() && step.step != *at_)) continue;
      steps_ += StepText(step).Show() + "\n";
      if (begins) continue;
      for (const std::string& change : StateChanges(before, state)) {
        steps_ += std::string(27, ' ') + change + "\n";
      }
    }
  }

  std::string text() const {
    if (nodes_.empty() || missing_.has_value()) return "";
    std::string text = steps_;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      const auto state = states_.find(nodes_[i]);
      if (state == states_.end()) continue;
      text += "\n" + names_[i] + " after step " + std::to_string(step_) + ":\n" +
              ShowState(state->second).value_or("");
    }
    return text + "\n";
  }

  // Returns an error if the run lacks a requested node or ended before step `at`.
  absl::Status Check(const RunOutcome& outcome) const {
    if (missing_.has_value()) {
      return absl::InvalidArgumentError("--state: this run has no " + *missing_);
    }
    if (at_.has_value() && outcome.steps < *at_) {
      return absl::InvalidArgumentError("--at: the run ended after step " +
                                        std::to_string(outcome.steps));
    }
    return absl::OkStatus();
  }

 private:
  const std::vector<std::string> names_;
  std::vector<NodeId> nodes_;  // of the names, once the run has begun
  const std::optional<std::uint64_t> at_;
  std::map<NodeId, std::string> states_;  // each node's latest state, as JSON
  std::uint64_t step_ = 0;                // the latest
  std::string steps_;                     // the text of the steps and their changes
  std::optional<std::string> missing_;    // a requested node that the run does not have
};

// The output of a replayed run: its last events and the requested files.
class ReplayOutput {
 public:
  // `arguments` are the command-line arguments that replay the run.
  ReplayOutput(const ReplayOptions& options, const std::string& arguments)
      : options_(options), states_(options.shown, options.at) {
    report_.replay_command =
        options.context.program.Typed(arguments + options.children.Arguments());
    outputs_.command = options.context.program.Recorded(arguments);
    outputs_.states = options.states;
    outputs_.whole_values = options.whole;
    if (!options.of_traces.then_random.has_value() && options.until.has_value()) {
      outputs_.until_step = *options.until;
    }
    if (options.at.has_value()) outputs_.until_step = std::min(outputs_.until_step, *options.at);
    if (!options.scenario.empty()) outputs_.scenario = &scenario_;
    if (!options.history.empty()) outputs_.history = &history_;
    // Records have millions of steps, and their lines would take most of the time.
    if (options.records.empty()) {
      outputs_.story = [this](const std::string& line) {
        report_.last_events.Add(line);
        LogDebug(line);
      };
    }
    if (options.shown.empty() && !options.stop_before.has_value() && options.disks.empty()) return;
    outputs_.on_step = [this](const StepView& step, const CheckedRun& run) {
      states_.Note(step, run);
      if (!options_.disks.empty() && step.step == options_.at)
        disks_ = options_.context.write_disks(options_.disks);
      StopBefore(step.step + 1);
    };
    StopBefore(1);
  }
  ReplayOutput(const ReplayOutput&) = delete;
  ReplayOutput& operator=(const ReplayOutput&) = delete;

  // Opens the trace file `name` in the --out folder, or that of --trace, if there is either.
  absl::Status OpenTrace(const ProtocolDriver& protocol, const std::string& name) {
    if (options_.out.empty() && options_.trace.empty()) return absl::OkStatus();
    std::error_code error;
    std::filesystem::create_directories(options_.out, error);
    report_.trace_file = options_.out.empty() ? options_.trace : options_.out + "/" + name;
    const auto status = trace_.Open(report_.trace_file);
    if (status.ok()) {
      outputs_.trace = trace_check_.emplace(*trace_.stream(), protocol.vocabulary()).stream();
      return status;
    }
    return absl::InvalidArgumentError((options_.out.empty() ? "--trace: " : "--out: ") +
                                      std::string(status.message()));
  }
  void OfferToSave(const std::string& run) {
    report_.save_command =
        options_.context.program.Typed("save " + run + options_.children.Arguments());
  }
  const RunOutputs& outputs() const { return outputs_; }

  // Closes the trace and writes the scenario and history files. Call after the run has ended.
  absl::Status WriteFiles(const internal::RunSource& source, const RunOutcome& outcome) {
    const ProtocolDriver& protocol = source.protocol();
    if (const auto status = trace_.Close(); !status.ok()) return status;
    if (!disks_.ok()) return disks_;
    if (!options_.scenario.empty()) {
      if (outcome.violation.has_value()) {
        // A recording lacks the checks of a scenario, so it would pass.
        const bool has_failed_step =
            outcome.violation->invariant == kScenarioName && source.scenario() != nullptr;
        scenario_ = has_failed_step
                        ? *source.scenario()
                        : internal::AsRegressionTest(protocol, scenario_, *outcome.violation);
      }
      const auto status =
          WriteFile(options_.scenario, WriteScenario(scenario_, protocol.vocabulary(), ""));
      if (!status.ok()) return status;
    }
    if (!options_.history.empty()) {
      const auto status = WriteHistory(history_, protocol, options_.history);
      if (!status.ok()) return status;
    }
    return trace_check_.has_value() ? trace_check_->Finish(report_.trace_file) : absl::OkStatus();
  }
  // Returns an error if --state, --at, --why or --break names a node or step that the run does not
  // have.
  absl::Status CheckShown(const RunOutcome& outcome, const ProtocolDriver& protocol) const {
    if (options_.why > outcome.steps) {
      return absl::InvalidArgumentError("--why: the run ended after step " +
                                        std::to_string(outcome.steps));
    }
    if (options_.why.has_value() && StepsAreOpaque(protocol.vocabulary())) {
      return absl::InvalidArgumentError(
          "--why: the rows of binaries are the lines that they print, and have no causes. Use "
          "`why` in `debug`");
    }
    if (options_.stop_before.has_value() && *options_.stop_before > outcome.steps + 1) {
      return absl::InvalidArgumentError("--break: the run ended after step " +
                                        std::to_string(outcome.steps));
    }
    return states_.Check(outcome);
  }

  // Whether another run would stop at each breakpoint once more.
  bool is_debugged() const {
    return options_.stop_before.has_value() || internal::TimeInDebuggers().count() > 0;
  }

  // Prints how the run ended.
  void Show(const RunOutcome& outcome, const internal::RunSource& source) {
    report_.outcome = outcome;
    const bool is_query = options_.rows().is_query();
    if (is_query ||
        (outcome.violation.has_value() && !is_debugged() && source.is_cheap_to_repeat())) {
      const auto again = [&](RunOutputs outputs) {
        outputs.until_step = outputs_.until_step;
        source.Make(outputs).IgnoreError();
      };
      report_.SetTimeline(report::TellRun(outcome, again, options_.rows()));
    }
    std::cout << states_.text();
    if (outcome.violation.has_value()) {
      report_.rule = RuleOf(outcome.violation->invariant, source.protocol());
      std::cout << (options_.whole && !is_query
                        ? ShowFinding(report_, StyleOfOutput())
                        : ShowFindingOnScreen(report_, StyleOfOutput(), "--whole"));
    } else {
      ShowEnd();
    }
    std::cout << "Fingerprint of the run: " << outcome.fingerprint << "\n";
  }

 private:
  // Traps into the attached debugger if --break names this step.
  void StopBefore(std::uint64_t step) const {
    if (options_.stop_before == step) std::raise(SIGTRAP);
  }

  void ShowEnd() const {
    const RunOutcome& outcome = report_.outcome;
    if (options_.rows().is_query()) {
      for (const std::string& line : report_.causes) std::cout << line << "\n";
    } else if (outputs_.story) {
      std::cout << "The last events (step, virtual time, node, input => what the node did):\n";
      for (const std::string& line : report_.last_events.lines()) std::cout << line << "\n";
    }
    std::cout << "\nNo violation in " << outcome.steps << " steps, "
              << ShowMilliseconds(outcome.end) << " of virtual time.\n";
    std::cout << internal::ShowCaveats(internal::EvidenceOf(outcome).caveats);
    if (!report_.trace_file.empty()) std::cout << "Trace: " << report_.trace_file << "\n";
  }

  const ReplayOptions& options_;
  FindingReport report_;
  ShownStates states_;
  absl::Status disks_;
  RunOutputs outputs_;
  OutputFile trace_{OutputFile::Unclosed::kIsDropped};  // an interrupt leaves no partial trace
  std::optional<internal::TraceCheck> trace_check_;
  scenario::Scenario scenario_;
  std::string history_;
};

// The arguments that replay the run with these options.
std::string ArgumentsFor(const NamedRun& run, const ReplayOptions& options) {
  std::string command = "replay " + run.words;
  if (run.source->kind() == internal::RunSource::Kind::kScenario && !options.search.empty())
    return command + " --search " + options.search;
  if (run.source->kind() != internal::RunSource::Kind::kTrace) return command;
  if (options.of_traces.tolerant) command += " --tolerant";
  if (options.until.has_value()) command += " --until " + std::to_string(*options.until);
  if (!options.then.empty()) {
    command += " --then random --seed " + std::to_string(options.then_seed.value_or(0));
  }
  return command;
}

// The name of the run's trace in the directory of --out.
std::string TraceNameOf(const NamedRun& run) {
  switch (run.source->kind()) {
    case internal::RunSource::Kind::kSeed:
      return std::string(run.source->protocol().name()) + "-" + std::to_string(*run.seed) +
             ".trace.jsonl";
    case internal::RunSource::Kind::kTrace: return "replayed-" + FileNameOf(run.name);
    case internal::RunSource::Kind::kScenario: break;
    case internal::RunSource::Kind::kRecords: return "records.trace.jsonl";
  }
  return "replayed-" + StemOf(run.name) + ".trace.jsonl";
}

// Writes the requested files again, so that they have the same verdict as this command.
absl::Status WriteFilesOf(const scenario::Scenario& failing, const NamedRun& run,
                          const ReplayOptions& options) {
  if ((options.trace + options.out + options.scenario + options.history).empty())
    return absl::OkStatus();
  const auto source = internal::SourceOfScenario(run.source->protocol(), failing);
  ReplayOutput recording(options, ArgumentsFor(run, options));
  if (auto status = recording.OpenTrace(source->protocol(), TraceNameOf(run)); !status.ok())
    return status;
  RunOutputs outputs = recording.outputs();
  outputs.until_step = RunOutputs().until_step;
  const auto made = source->Make(outputs);
  if (!made.ok()) return made.status();
  absl::Status status = recording.WriteFiles(*source, made->outcome);
  if (status.ok()) std::cout << "The files that were written hold that failing run.\n";
  return status;
}

// If the run lacks its stored failure, prints what speaks against a fix, and adds it to `evidence`.
void RecheckPass(const NamedRun& run, const ReplayOptions& options, internal::MadeRun& made) {
  using Depth = internal::SearchChoice::Depth;
  const internal::Rechecked rechecked =
      run.source->Recheck(made, std::min(options.of_search.depth, Depth::kNear));
  const auto command = [&](const std::string& name) {
    return options.context.program.Typed("replay " + run.words + " --search " + name +
                                         options.children.Arguments());
  };
  if (rechecked.failing.has_value()) {
    const std::string& stored = run.source->check().invariant;
    std::cout << (stored.empty() ? "" : "It still violates " + stored + ". ") << rechecked.note
              << "\n";
    if (!rechecked.failing_run.empty())
      std::cout << "Replay it:   " << command(rechecked.failing_run) << "\n";
    if (const auto status = WriteFilesOf(*rechecked.failing, run, options); !status.ok())
      made.evidence.parts.push_back(RefuseInput(status));
  }
  internal::Evidence searched = EvidenceOf(rechecked, command);
  if (!rechecked.doubts.empty()) std::cout << "Near these steps: ";
  std::cout << internal::ShowCaveats(searched.caveats);
  if (!rechecked.doubt.empty()) std::cout << rechecked.doubt << "\n";
  made.evidence.Add(std::move(searched));
}

int ReplayRun(const NamedRun& run, const ReplayOptions& options) {
  const internal::RunSource& source = *run.source;
  ReplayOutput recording(options, ArgumentsFor(run, options));
  const bool is_story = source.kind() == internal::RunSource::Kind::kScenario &&
                        options.search.empty() && !source.scenario()->expect.violation.empty();
  if (run.seed.has_value() || run.is_shrunk || is_story)
    recording.OfferToSave(run.is_shrunk ? absl::StrReplaceAll(run.words, {{" --shrunk", ""}})
                                        : run.words);
  absl::Status status = recording.OpenTrace(source.protocol(), TraceNameOf(run));
  if (!status.ok()) return RefuseInput(status);
  auto made = source.Make(recording.outputs());
  if (!made.ok()) return RefuseInput(made.status(), run.name);
  status = recording.WriteFiles(source, made->outcome);
  if (status.ok()) status = recording.CheckShown(made->outcome, source.protocol());
  if (run.seed.has_value() && !made->outcome.violation.has_value())
    std::cout << internal::ShowCaveats(internal::CaveatsOf(*options.chosen->runs));
  if (!made->is_refused && (status.ok() || !options.rows().is_query()))
    recording.Show(made->outcome, source);
  std::cout << made->account;
  if (!recording.is_debugged()) RecheckPass(run, options, *made);
  if (run.seed.has_value() && !made->outcome.violation.has_value()) {
    std::cout << "A run seed repeats a finding only with the protocol and the options of its hunt, "
                 "as the hunt printed them.\n";
  }
  if (!status.ok()) made->evidence.parts.push_back(RefuseInput(status));
  if (made->is_refused) ++made->evidence.contradictions;
  return ExitCodeOf(made->evidence);
}

int ReplayOne(const std::string& name, const ReplayOptions& options) {
  const auto run = options.Read(name);
  if (!run.ok()) return RefuseInput(run.status(), name);
  if (run->source->kind() == internal::RunSource::Kind::kScenario &&
      (options.of_traces.tolerant || !options.then.empty())) {
    return RefuseInput(
        absl::InvalidArgumentError(
            "--tolerant and --then need a trace: convert the scenario to one with --trace"),
        name);
  }
  if (run->seed.has_value()) {
    const std::string& given = options.chosen->choice_options;
    std::cout << "Run seed " << *run->seed << " of " << run->source->protocol().name() << ", with "
              << (given.empty() ? "the default options" : OneLine(given)) << ".\n"
              << std::flush;
  }
  const auto replay = [&] { return ReplayRun(*run, options); };
  // With --break, replay in this process: the debugger is attached to it, not to a child.
  return options.stop_before.has_value() ? replay() : run->children.Call(replay);
}

int ReplayAll(const ReplayOptions& options) {
  internal::Evidence evidence;
  for (const std::string& run : options.runs) {
    if (options.runs.size() > 1) {
      std::cout << (&run == &options.runs.front() ? "" : "\n") << run << ":\n";
    }
    evidence.parts.push_back(ReplayOne(run, options));
  }
  return ExitCodeOf(std::move(evidence));
}

}  // namespace

CommandWork ReplayCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ReplayOptions>(context);
  options->AddRuns(
      command,
      "Run seeds, scenarios, or files *.trace.jsonl, compressed (.gz, .zst) or not; or the "
      "record directories of a cluster. - is standard input",
      "The protocol, for a run seed; a file specifies its own");
  options->AddShrunk(command);
  command.Add("--search", options->search,
              "For a saved finding: replay this run of its search, such as variation:3. With none, "
              "do not search near its steps if they pass");
  command.Add("--until", options->until, "End the run after this step");
  command.Add("--trace", options->trace, "Write the trace of the run to this file")
      .IsOutputFile(options->trace);
  command.Add("-o,--out", options->out, "Write the traces of the runs into this directory")
      .IsFolder();
  command.Add("--scenario", options->scenario, "Write the run to this file as a scenario")
      .IsOutputFile(options->scenario);
  command
      .Add("--history", options->history,
           "Write the clients' operations and results to this file, for `check`")
      .IsOutputFile(options->history);
  command.AddFlag("--tolerant", options->of_traces.tolerant,
                  "For a trace: continue where the run differs from it, and report the difference");
  command.Add("--then", options->then, "For a trace, with --until: how to continue after that step")
      .OneOf({"random"});
  command.Add("--seed", options->then_seed, "The run seed of --then random");
  command.AddFlag("--states", options->states,
                  "Write the node's state after each step into the traces");
  command.AddFlag(
      "--whole", options->whole,
      "Print every step of a finding, and write traces with complete values, which jq can read");
  command.Add("--follow", options->follow,
              "Print the steps whose input, effects or changes hold this value, with all fields");
  command.Add("--why", options->why,
              "Print this step and the chain of messages and timers behind it, with all fields");
  command.Add("--state", options->state,
              "Print what each step of these nodes, such as r0,r1, changes in their states");
  command.Add("--at", options->at,
              "With --state or --disks: show them after this step, and end the run there");
  if (options->context.takes_node)
    command.Add(
        "--disks", options->disks,
        "With --cluster and --at: write the files and logs of all nodes into this directory");
  command.Add(
      "--break", options->stop_before,
      internal::Hint("Break before this step when running under a debugger such as gdb",
                     "Stop Stampede before this step, if it runs under a debugger. It does not "
                     "stop the node"));
  options->children.AddTo(command);
  command.Usual({"--shrunk", "--until", "--trace", "--scenario", "--follow", "--why", "--state",
                 "--tolerant"});
  command.AddExample("12345 --shrunk", "Show the finding of a run seed again, as its hunt did");
  command.AddExample("12345 --trace run.trace.jsonl",
                     "Replay a run seed (pass the same options as to the hunt) and save its trace");
  command.AddExample("run.trace.jsonl --state r1", "Show what each step changes in r1");
  command.AddExample("finding.json --follow c0.1", "Show where the value c0.1 goes");
  command.AddExample("records", "Replay the records of a real cluster, checking all invariants");
  const ReplayOptions& given = *options;
  command.OnlyIf(
      {"--seed"}, [&given] { return !given.then.empty(); }, "without --then");
  command.OnlyIf(
      {"--tolerant", "--then"},
      [&given] {
        return std::ranges::any_of(
            given.runs, [](const std::string& run) { return !ParseRunSeed(run).has_value(); });
      },
      "on a run seed: it is for traces");
  return {.run = [options] { return ReplayAll(*options); },
          .check = [options] { return CheckReplayOptions(*options); },
          .chosen = &options->chosen};
}

}  // namespace stampede
