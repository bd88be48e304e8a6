// `stampede debug`: steps through a run, with commands from a prompt or a script.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <iostream>
#include <poll.h>
#include <sstream>
#include <unistd.h>

#include "stampede/cli/internal/inputs.h"
#include "stampede/cli/internal/prompt.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/debug/debugger.h"

namespace stampede {
namespace {

struct DebugOptions : RunsOptions {
  using RunsOptions::RunsOptions;

  // Whether the commands come from a standard input that is not a terminal.
  bool from_pipe() const { return script.empty() && !IsTerminal(STDIN_FILENO); }

  std::string script;
};

absl::Status CheckDebugOptions(DebugOptions& options) {
  options.GatherRecords();
  OptionErrors errors;
  errors.RefuseIf(options.runs.size() > 1,
                  "the debugger takes one run, not " + std::to_string(options.runs.size()));
  errors.Note(options.children.Parse());
  options.chosen = errors.Take(options.choices.OpenForSeeds(options.runs));
  errors.RefuseIf(options.runs.front() == "-" && (options.from_pipe() || options.script == "-"),
                  "standard input cannot supply both the run and the commands: use --script");
  return errors.first();
}

std::vector<std::string> LinesOf(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

// Prints and flushes, because the next step may end the process.
void PrintNow(const std::string& text) {
  std::cout << text;
  std::cout.flush();
  std::fflush(stdout);
}

using Script = std::optional<std::vector<std::string>>;  // nullopt: the user types at a prompt

// The source of the debugger's commands: the prompt or the script.
class CommandLines {
 public:
  // `first` is the index of the first script line that has not been executed.
  CommandLines(const Script& script, std::size_t first, const Debugger& debugger)
      : script_(script), next_(first) {
    if (script.has_value()) return;
    editor_ = std::make_unique<LineEditor>(
        "(debug) ", [&debugger](std::string_view line) { return debugger.Completions(line); });
    for (const std::string& line : history_.Read()) editor_->Remember(line);
  }
  // Adds a line typed earlier in this session to the editor, unless the history file supplies it.
  void Remember(const std::string& line) {
    if (editor_ != nullptr && !history_.exists()) editor_->Remember(line);
  }
  std::optional<std::string> Next() {
    if (editor_ != nullptr) {
      auto line = editor_->Read();
      if (line.has_value()) history_.Add(*line);
      return line;
    }
    if (next_ == script_->size()) return std::nullopt;
    PrintNow("> " + (*script_)[next_] + "\n");
    return (*script_)[next_++];
  }

 private:
  const Script& script_;
  std::size_t next_;
  std::unique_ptr<LineEditor> editor_;
  const CommandHistory history_{"debug_history"};
};

// The commands that earlier child processes executed, and the steps that ended those processes.
struct Earlier {
  struct Died {
    std::size_t lines = 0;  // lines begun when the child died; 0: it died before the first
    FatalStep step;
  };
  std::vector<std::string> lines;
  std::vector<Died> deaths;
};

struct DebugInput {
  NamedRun run;
  Script script;
};

// Executes the earlier lines again, without the steps that ended a process. Prints only the answer
// to the last line, because the user has seen the others.
int Repeat(Debugger& debugger, const Earlier& earlier) {
  for (std::size_t i = 0; i < earlier.lines.size(); ++i) {
    for (const Earlier::Died& died : earlier.deaths) {
      if (died.lines == i + 1) debugger.timeline().ExpectFatalStep(died.step);
    }
    const auto answer = debugger.Execute(earlier.lines[i]);
    debugger.timeline().ForgetFatalSteps();
    if (i + 1 < earlier.lines.size()) continue;
    if (!answer.ok()) return RefuseInput(answer.status(), earlier.lines[i]);
    PrintNow(*answer);
  }
  return kDone;
}

volatile std::sig_atomic_t long_way_interrupted = 0;

// Repeats the earlier commands, then executes new ones. Calls `note` with each new line before
// executing it. Returns an exit code.
int ServeDebugger(const DebugInput& input, const Earlier& earlier,
                  const std::function<void(const std::string& line)>& note) {
  const NamedRun& run = input.run;
  std::vector<FatalStep> while_recording;
  for (const Earlier::Died& died : earlier.deaths) {
    if (died.lines == 0) while_recording.push_back(died.step);
  }
  SetFatalSteps(std::move(while_recording));
  auto recorded = RecordSource(*run.source);
  if (!recorded.ok()) return RefuseInput(recorded.status(), run.name);
  const std::string name = run.seed.has_value() ? "run seed " + run.name
                           : run.is_shrunk      ? "the shrunk run of seed " + run.name
                                                : run.name;
  Debugger debugger(run.source->protocol(), std::make_shared<const Recording>(*std::move(recorded)),
                    name, [&run](const std::string& file, const std::string& text) {
                      const absl::Status status = CheckNotReplaced(run.name, file);
                      return status.ok() ? WriteFile(file, text) : status;
                    });
  const bool typed = !input.script.has_value();
  if (typed) debugger.StopWhen([] { return long_way_interrupted != 0; });
  CommandLines lines(input.script, earlier.lines.size(), debugger);
  if (earlier.lines.empty()) PrintNow(debugger.Introduction());
  for (const std::string& line : earlier.lines) lines.Remember(line);
  int exit_code = Repeat(debugger, earlier);
  while (exit_code == kDone && !debugger.quits()) {
    const auto line = lines.Next();
    if (!line.has_value()) break;
    note(*line);
    // Ctrl-C interrupts a long command and is ignored at the prompt.
    long_way_interrupted = 0;
    if (typed) std::signal(SIGINT, [](int) { long_way_interrupted = 1; });
    const auto answer = debugger.Execute(*line);
    if (typed) std::signal(SIGINT, SIG_IGN);
    if (answer.ok()) {
      PrintNow(*answer);
    } else if (typed) {
      LogError(std::string(answer.status().message()));
    } else {  // stop the script: its later commands would apply to the wrong step
      exit_code = RefuseInput(answer.status(), *line);
    }
  }
  return exit_code;
}

// Runs ServeDebugger() in a child process. If a step ends the child, a new child repeats the
// commands without that step.
int ServeInChildren(const DebugInput& input) {
  constexpr std::size_t kMostDeaths = 20;
  // The child sends its parent each line before executing it, and finally its exit code.
  constexpr char kLine = 'l';
  constexpr char kEnd = 'e';
  const ChildLimits& limits = input.run.children.limits();
  if (!input.script.has_value()) std::signal(SIGINT, SIG_IGN);
  Earlier earlier;
  while (true) {
    const auto child = ChildProcess::Start(
        [&](int out) {
          LimitMemoryGrowth(limits.memory);
          const auto note = [out](const std::string& line) {
            WriteToPipe(out, kLine + line + "\n");
          };
          const int exit_code = ServeDebugger(input, earlier, note);
          WriteToPipe(out, kEnd + std::to_string(exit_code) + "\n");
        },
        limits, ChildProcess::StandardError::kShared);
    if (!child.ok()) return ReportFailure(child.status());
    while ((*child)->Watch()) {
      pollfd readable{(*child)->out(), POLLIN, 0};
      poll(&readable, 1, 20);
    }
    for (const std::string& line : LinesOf((*child)->TakeOutput())) {
      if (line[0] == kEnd) return std::stoi(line.substr(1));
      earlier.lines.push_back(line.substr(1));
    }
    const auto& death = (*child)->death();
    const bool in_a_run = death.has_value() && death->run != 0;
    if (!in_a_run || earlier.deaths.size() == kMostDeaths) {
      return ReportFailure("the debugger ended: " + (death.has_value()
                                                         ? death->AsFatalStep(1).summary
                                                         : std::string("cause unknown")));
    }
    earlier.deaths.push_back({earlier.lines.size(), death->AsFatalStep(death->run)});
  }
}

int Debug(const DebugOptions& options) {
  auto run = options.Read(options.runs.front());
  if (!run.ok()) return RefuseInput(run.status(), options.runs.front());
  DebugInput input{*std::move(run), std::nullopt};
  if (options.from_pipe() || !options.script.empty()) {
    const auto script = ReadFile(options.from_pipe() ? "-" : options.script);
    if (!script.ok()) return RefuseInput(script.status());
    input.script = LinesOf(*script);
  }
  if (!options.children.runner().in_process()) return ServeInChildren(input);
  return ServeDebugger(input, {}, [](const std::string&) {});
}

}  // namespace

CommandWork DebugCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<DebugOptions>(context);
  command
      .Add("run", options->runs,
           "A run seed, or a file: a scenario, or a trace *.trace.jsonl, compressed or not; or the "
           "record directories of a cluster")
      .Required();
  command.Add("--script", options->script,
              "Read the commands from this file. Default: from the terminal, or from a pipe");
  options->choices.AddTo(command, context.program, "--protocol",
                         "The protocol, for a run seed; a file specifies its own");
  options->AddShrunk(command);
  options->children.AddTo(command);
  command.Usual({"--script", "--shrunk"});
  return {.run = [options] { return Debug(*options); },
          .check = [options] { return CheckDebugOptions(*options); },
          .chosen = &options->chosen};
}

}  // namespace stampede
