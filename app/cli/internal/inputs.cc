#include "stampede/cli/internal/inputs.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>
#include <utility>

#include "stampede/cli/internal/finding_reporter.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/compression.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {
namespace {

// A run that passes has nothing to shrink, and stays a run seed.
absl::StatusOr<NamedRun> ShrunkRun(NamedRun run, const RunsOptions& options) {
  const auto made = run.children.runner().MakeRun(*options.chosen->runs, *run.seed);
  if (!made.ok()) return made.status();
  if (!made->outcome.violation.has_value()) {
    LogInfo("run seed " + run.name +
            (made->outcome.undeclared().empty()
                 ? " does not fail with this build, so this is its whole run. An edit can move a "
                   "seed off its bug"
                 : " violates only a guarantee that is not declared, so this is its whole run"));
    return run;
  }
  const FindingReporter reporter(
      options.context.program, *options.chosen, run.children,
      ShrinkLimits{.runs = options.shrink_runs.value_or(ShrinkLimits().runs)});
  auto report = reporter.Report({0, made->outcome});
  // The command that follows does not look at the flag.
  for (const int signal : {SIGINT, SIGTERM}) std::signal(signal, SIG_DFL);
  if (!report.ok()) return report.status();
  if (report->scenario.empty()) {
    LogError("it could not be shrunk, so this is its whole run: " +
             (report->mismatch.empty() ? report->not_shrunk : report->mismatch));
    return run;
  }
  if (report->interrupted) LogInfo("shrinking was interrupted, so this is the shortest run so far");
  const ProtocolDriver& protocol = *options.chosen->protocol;
  auto scenario = ParseScenario(report->scenario, protocol.vocabulary());
  if (!scenario.ok()) return scenario.status();
  run.source = internal::SourceOfScenario(protocol, *std::move(scenario), false, options.of_search);
  run.words = run.name + " --shrunk";
  if (options.shrink_runs.has_value())
    run.words += " --shrink-runs " + std::to_string(*options.shrink_runs);
  run.words += options.chosen->command_options;
  run.seed.reset();
  run.is_shrunk = true;
  return run;
}

// A directory from elsewhere must not choose the program that a pasted command starts.
std::string PlaceholderOfProgram(const HuntDescription& hunt, const ProtocolRegistry& protocols) {
  for (const auto& [flag, value] : {std::pair(" --cluster", " FILE"), {" --node", " COMMAND"}}) {
    if (!protocols.Find(hunt.protocol).ok() && hunt.command.find(flag) != std::string::npos)
      return std::string(flag) + value;
  }
  return "";
}

}  // namespace

absl::Status CheckInputs(const std::vector<std::string>& inputs) {
  if (std::count(inputs.begin(), inputs.end(), "-") < 2) return absl::OkStatus();
  return absl::InvalidArgumentError("standard input, '-', can only be read once");
}

absl::Status CheckOutputs(const std::vector<std::string>& inputs,
                          const std::vector<std::string>& outputs) {
  std::map<std::string, std::string> from;  // maps each output to its input
  for (std::size_t i = 0; i < inputs.size(); ++i) {
    for (const std::string& input : inputs) {
      if (auto status = CheckNotReplaced(input, outputs[i]); !status.ok()) return status;
    }
    const auto [known, added] = from.emplace(outputs[i], inputs[i]);
    if (added) continue;
    return absl::InvalidArgumentError(known->second + " and " + inputs[i] +
                                      " would both be written to " + outputs[i]);
  }
  return absl::OkStatus();
}

std::string FileNameOf(const std::string& input) {
  return input == "-" ? "stdin" : std::filesystem::path(input).filename().string();
}

std::string StemOf(const std::string& input) {
  const std::string name = FileNameOf(input);
  std::string_view stem = WithoutCompression(name);
  for (const std::string_view ending : {".trace.jsonl", ".jsonl", ".json"}) {
    if (!stem.ends_with(ending)) continue;
    stem.remove_suffix(ending.size());
    break;
  }
  return std::string(stem);
}

void RunsOptions::AddRuns(Subcommand& command, std::string_view help,
                          std::string_view protocol_help) {
  command.Add("run", runs, help).Required();
  choices.AddTo(command, context.program, "--protocol", protocol_help);
  command.OnlyIf(
      command.OptionNames(), [this] { return chosen.has_value(); },
      "on a file, which specifies its own options");
  command.Usual({"--protocol", "--defect"});
  command.Group("Options");
}

void RunsOptions::AddShrunk(Subcommand& command) {
  command.Group("Options");
  command.AddFlag("--shrunk", shrunk,
                  "For a run seed: shrink its run as its hunt did, and use that run");
  command.Add("--shrink-runs", shrink_runs, "With --shrunk: shrink in about N runs");
  command.OnlyIf(
      {"--shrunk"}, [this] { return chosen.has_value(); }, "on a file: it is for run seeds");
  command.OnlyIf(
      {"--shrink-runs"}, [this] { return shrunk; }, "without --shrunk");
}

void RunsOptions::GatherRecords() {
  if (std::none_of(runs.begin(), runs.end(), internal::HoldsRecords)) return;
  records = runs;
  runs.resize(1);
}

absl::StatusOr<NamedRun> RunsOptions::Read(const std::string& name) const {
  if (const auto seed = ParseRunSeed(name); seed.has_value() && records.empty()) {
    if (!seed->ok()) return seed->status();
    NamedRun run{name, internal::SourceOfSeed(*chosen->runs, **seed),
                 std::to_string(**seed) + chosen->command_options,
                 children.For(chosen->start_check.limits), **seed};
    return shrunk ? ShrunkRun(std::move(run), *this) : run;
  }
  auto source = records.empty() ? ReadRunFile(name, context.protocols, of_traces, of_search)
                                : ReadRecords(records, context.protocols);
  if (!source.ok()) return source.status();
  std::string words = ShellWord(name);
  for (std::size_t i = 1; i < records.size(); ++i) words += " " + ShellWord(records[i]);
  const ChildOptions own = children.For((*source)->check().limits);
  return NamedRun{name, *std::move(source), std::move(words), own};
}

absl::StatusOr<std::unique_ptr<internal::RunSource>> ReadRunFile(const std::string& name,
                                                                 const ProtocolRegistry& protocols,
                                                                 const ReplayChoices& of_traces,
                                                                 internal::SearchChoice of_search) {
  if (std::error_code ignored; std::filesystem::is_directory(name, ignored)) {
    return absl::InvalidArgumentError(
        "cannot read it: it is a directory without any *.record file from a server");
  }
  auto text = ReadFile(name);
  if (!text.ok()) return text.status();
  if (text->starts_with(internal::kRecordMagic.substr(0, internal::kRecordMagic.rfind(' ')))) {
    return absl::InvalidArgumentError(
        "it is the record of only one process. Pass the directories with the records of all "
        "processes");
  }
  const auto traced = TraceProtocol(*text);
  const auto named = traced.ok() ? traced : ScenarioProtocol(*text);
  // A file that is neither gets the error of the format that its name suggests.
  if (!named.ok())
    return WithoutCompression(name).ends_with(".json") ? named.status() : traced.status();
  const auto protocol = protocols.Find(*named);
  if (!protocol.ok()) return protocol.status();
  if (traced.ok()) return internal::SourceOfTrace(**protocol, *std::move(text), of_traces);
  auto scenario = ParseScenario(*text, (*protocol)->vocabulary());
  if (!scenario.ok()) return scenario.status();
  return internal::SourceOfScenario(**protocol, *std::move(scenario), false, of_search);
}

absl::StatusOr<std::unique_ptr<internal::RunSource>> ReadRecords(
    const std::vector<std::string>& folders, const ProtocolRegistry& protocols) {
  auto records = internal::SurveyRecords(folders);
  if (!records.ok()) return records.status();
  const auto protocol = protocols.Find(records->cluster.protocol);
  if (!protocol.ok()) return protocol.status();
  return internal::SourceOfRecords(**protocol, *std::move(records));
}

std::string QuotedOptions(const HuntDescription& hunt) {
  return hunt.options.empty() ? "" : " " + ShellWords(hunt.options);
}

absl::StatusOr<HuntSummary> ReadHunts(const std::vector<std::string>& paths,
                                      const ProtocolRegistry& protocols, const Program& program,
                                      const std::string& out) {
  const auto folders = FindHunts(paths);
  if (!folders.ok()) return folders.status();
  auto merged = MergeHunts(*folders);
  if (!merged.ok()) return merged;
  HuntDescription& hunt = merged->hunt;
  std::string options = PlaceholderOfProgram(hunt, protocols);
  if (options.empty() && hunt.protocol != protocols.default_protocol().name())
    options = " --protocol " + ShellWord(hunt.protocol);
  merged->replay_options = options + QuotedOptions(hunt);
  std::map<std::uint64_t, std::string> limits;  // by run seed. A story has its own
  const auto replay = [&](std::uint64_t run_seed) {
    return program.Recorded("replay " + std::to_string(run_seed) + merged->replay_options +
                            limits[run_seed]);
  };
  for (RecordedFinding& finding : merged->findings) {
    limits[finding.run_seed] = internal::AsArguments(finding.limits);
    finding.replay_command = replay(finding.run_seed);
  }
  for (HuntGroup& each : merged->groups) {
    each.group.replay_command = replay(each.group.run_seed);
    if (!each.report.has_value()) continue;
    each.report->replay_command = each.group.replay_command;
    if (each.report->scenario.empty()) continue;
    const std::string folder =
        out.empty() ? each.folder : out + "/" + kGroupsFolder + "/" + each.group.id;
    const std::string file =
        ShellWord(folder + "/" + kStoryName + ".json") + PlaceholderOfProgram(hunt, protocols);
    each.report->shrunk_command = program.Recorded("replay " + file);
    each.report->save_command = program.Recorded("save " + file);
  }
  const std::size_t arguments = hunt.command.find(' ');
  if (arguments != std::string::npos) {
    hunt.command = program.Recorded(ShellWords(hunt.command.substr(arguments)));
  }
  for (const std::string& damaged : merged->damaged) LogError(damaged);
  return merged;
}

}  // namespace stampede
