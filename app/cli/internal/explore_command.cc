// `stampede explore`: searches every schedule of a small world.
#include <algorithm>
#include <deque>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/hunt_text.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/internal/evidence.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/folder_lock.h"
#include "stampede/hunt/folder/hunt_description.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/replay/process/usable_machine.h"

namespace stampede {
namespace {

struct ExploreCommandOptions {
  explicit ExploreCommandOptions(const CommandContext& of)
      : context(of), protocol_name(of.protocols.default_protocol().name()) {}

  const CommandContext& context;
  std::string protocol_name;
  std::optional<std::uint64_t> replicas;
  std::uint64_t clients = 1;
  std::uint64_t operations = 2;
  std::string budget = "timer=1";
  std::vector<std::string> settings;
  std::string memory = "4GiB";
  std::string order = "breadth";
  std::string time;
  std::optional<std::uint64_t> jobs;
  std::string out;
  std::string format = "human";
  std::vector<std::string> knobs;
  std::string checkpoint;
  bool resume = false;
  // Parsed from the options above. Some options write here directly.
  ExploreOptions explore;
  const ProtocolDriver* protocol = nullptr;
  const Explorer* explorer = nullptr;
};

absl::Status CheckExploreOptions(ExploreCommandOptions& options) {
  const auto protocol = options.context.protocols.Find(options.protocol_name);
  if (!protocol.ok()) return protocol.status();
  options.protocol = *protocol;
  const Explorers& explorers = *options.context.explorers;
  const auto found = std::find_if(explorers.begin(), explorers.end(), [&](const auto& explorer) {
    return explorer->protocol() == options.protocol->name();
  });
  if (found == explorers.end()) {
    return absl::InvalidArgumentError(
        "this program was built without exhaustive search for " + options.protocol_name +
        ": build the target of stampede_add_protocol whose name ends in _explore, or add "
        "STAMPEDE_DEFINE_EXPLORER, see stampede/explore/explorer.h");
  }
  options.explorer = found->get();

  OptionErrors errors;
  ExploreOptions& explore = options.explore;
  const auto roles = options.protocol->vocabulary().roles;
  explore.replicas = static_cast<std::uint16_t>(
      options.replicas.value_or(roles.empty() ? 3 : ClusterLayout(roles, {}, 0).replicas()));
  explore.clients = static_cast<std::uint16_t>(options.clients);
  explore.operations = static_cast<std::uint16_t>(options.operations);
  explore.budget = errors.Take(ParseExploreBudget(options.budget), "--budget");
  explore.settings = errors.Take(ParseSettings(options.settings, **protocol));
  errors.Note(CheckWhoseDefect(explore.defect, **protocol, options.context.protocols));
  explore.knobs = Words(options.knobs);
  explore.order = ParseEnum<ExploreOrder>(options.order).value_or(ExploreOrder::kBreadth);
  explore.memory = errors.Take(ParseBytes(options.memory), "--memory");
  if (!options.time.empty()) explore.time = errors.Take(ParseSpan(options.time), "--for");
  explore.jobs = static_cast<unsigned>(options.jobs.value_or(UsableCores()));
  errors.RefuseIf(options.resume && options.checkpoint.empty(), "--resume needs --checkpoint DIR");
  return errors.first();
}

// The folder of --checkpoint.
class CheckpointFolder {
 public:
  absl::Status Open(const std::string& folder, bool resume, ExploreCheckpoints& checkpoints) {
    std::error_code ignored;
    std::filesystem::create_directories(folder, ignored);
    if (auto status = lock_.Take(folder); !status.ok()) return status;
    if (!lock_.warning().empty()) LogInfo(lock_.warning());
    path_ = folder + "/search";
    checkpoints.build = BuildId();
    checkpoints.save = [this](auto pieces) { return Save(pieces); };
    if (!std::filesystem::exists(path_, ignored)) return absl::OkStatus();
    if (!resume)
      return absl::AlreadyExistsError(folder +
                                      " already contains a search: use --resume to continue it");
    saved_.open(path_, std::ios::binary);
    checkpoints.resume = &saved_;
    if (!saved_) return absl::PermissionDeniedError("cannot read " + path_);
    if (const auto held = DescribeCheckpoint(saved_); held.ok()) {
      LogInfo(folder + " contains " + ShowCheckpoint(*held) +
              (held->build == checkpoints.build
                   ? ""
                   : "; another build wrote it, so its steps are replayed"));
    }
    return absl::OkStatus();
  }

 private:
  absl::Status Save(std::span<const std::string_view> pieces) {
    saved_.close();
    NewFile file;
    absl::Status status = file.Open(path_);
    for (const std::string_view piece : pieces) {
      if (status.ok()) status = file.Write(piece);
    }
    if (status.ok()) status = file.Commit();
    if (!status.ok()) LogError("the checkpoint was not saved: " + std::string(status.message()));
    return status;
  }

  FolderLock lock_;
  std::string path_;
  std::ifstream saved_;
};

int RunExplore(const ExploreCommandOptions& options) {
  ExploreOptions explore = options.explore;
  CheckpointFolder folder;
  if (!options.checkpoint.empty()) {
    const auto status = folder.Open(options.checkpoint, options.resume, explore.checkpoints);
    if (!status.ok()) return RefuseInput(status, "--checkpoint");
  }
  const std::atomic<bool>& interrupted = ListenForInterrupts();
  if (!options.checkpoint.empty()) TakeTimeToEnd();
  ProgressLine line;
  std::deque<ExploreCounts> recent;
  const auto progress = [&](const ExploreCounts& now) {
    recent.push_back(now);
    if (now.seconds - recent.front().seconds > std::chrono::seconds(10)) recent.pop_front();
    line.Update([&](auto) { return ShowExploreProgress(recent.front(), now); });
    return !interrupted;
  };
  const auto report = Explore(*options.protocol, *options.explorer, explore, progress);
  line.Clear();
  if (!report.ok()) return RefuseInput(report.status());
  internal::Evidence evidence = internal::EvidenceOf(*report);
  if (interrupted) {
    evidence.caveats.push_back(MakeCaveat(internal::CaveatKind::kInterrupted));
    evidence.caveats.back().text = "The search was interrupted.";
  }
  const std::vector<internal::Caveat> standing =
      internal::CaveatsOf(*options.protocol, explore.disable);
  evidence.caveats.insert(evidence.caveats.begin(), standing.begin(), standing.end());
  const internal::Verdict verdict = internal::Decide(std::move(evidence));
  const int code = verdict.code;
  const bool human = options.format == "human";
  if (human) {
    std::cout << (report->violation.has_value() ? "" : internal::ShowCaveats(standing))
              << ShowExploreReport(*report, *options.protocol);
  } else {
    Json json = internal::ReportToJson(*report, *options.protocol);
    internal::AddKeys(verdict, json);
    std::cout << JsonLine(Json{{"explore", json}}) << "\n";
  }
  if (human && !report->cut_off.empty() && !options.checkpoint.empty() && report->unsaved.empty()) {
    std::cout << "The same command with --resume continues the search.\n";
  }
  if (!report->violation.has_value() || options.out.empty()) return code;
  const std::string file = WriteScenario(report->schedule, options.protocol->vocabulary(), "");
  if (const auto status = WriteFile(options.out, file); !status.ok()) {
    return ExitCodeOf({.parts = {code, RefuseInput(status, "--out")}});
  }
  if (human)
    std::cout << "Replay it: " << options.context.program.Typed("replay " + ShellWord(options.out))
              << "\n";
  return code;
}

}  // namespace

CommandWork ExploreCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ExploreCommandOptions>(context);
  ExploreOptions& explore = options->explore;
  std::vector<std::string> names;
  for (const auto& protocol : context.protocols.protocols()) names.emplace_back(protocol->name());
  command.Add("protocol,--protocol", options->protocol_name, "The protocol to search")
      .Offers(names);
  command
      .Add("--replicas", options->replicas,
           "Number of replicas. Default: 3, or the minimum of a layout")
      .Between(1, 16);
  command.Add("--clients", options->clients, "Number of clients").Between(1, 16);
  command
      .Add("--operations", options->operations,
           "Total number of operations, assigned to the clients in turn")
      .Between(0, 63);
  command.Add(
      "--invoke", explore.invoke,
      "Use this operation instead of the default ones, such as 'c0 write x'; may be repeated");
  command.Add("--budget", options->budget,
              "How many times each may happen in a schedule: timer, timer.NAME, crash, "
              "client-crash, repeat, slow-disk. Anything not listed is 0");
  command
      .Add("--defect", explore.defect,
           "Plant this defect, see `" + context.program.Typed("list defects") + "`")
      .OffersByProtocol(DefectNames(context.protocols));
  command.Add("--set", options->settings, "Set a protocol setting: NAME=VALUE; may be repeated");
  command.Add("--knobs", options->knobs,
              "Knobs of the protocol that are on, such as a,b, or all. The others are off");
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  command.Add("--disable", explore.disable, "Do not check this invariant; may be repeated");
  command
      .Add("--entropy", explore.entropy,
           "Try each event with N values of its random bits, which covers one choice among N")
      .Between(1, 8);
  command.Add("--max-states", explore.most_states, "Stop after N states").Between(1, 4'000'000'000);
  command.Add("--memory", options->memory,
              "Stop when this process uses this much memory. 0: no limit");
  command
      .Add("--spill", explore.spill,
           "Put large tables into files in this directory once a quarter of --memory is in use")
      .IsFolder();
  command
      .Add("--checkpoint", options->checkpoint,
           "Save the search in this directory every five minutes, and when it stops")
      .IsFolder();
  command.AddFlag("--resume", options->resume,
                  "Continue the search in --checkpoint, if there is one");
  command.Add("--for,--timeout", options->time, "Stop after this time");
  command.Add("--jobs", options->jobs, "Number of threads for --one-by-one. Default: one per core")
      .Between(1, 256);
  command
      .Add("--order", options->order,
           "The search order. breadth finds the shortest schedule, best finds deep ones soonest")
      .OneOf({"breadth", "depth", "best"});
  command.AddFlag(
      "--progress", explore.progress,
      "Also check that all operations can still complete from every state. Follows every edge");
  command.AddFlag("--one-by-one", explore.one_by_one,
                  "Store states that differ only in their messages separately, not as one set");
  command.AddFlag("--every-edge", explore.every_edge,
                  "Also lose messages, and deliver those that change nothing. Finds the same bugs, "
                  "but visits many more states");
  command.Add("-o,--out", options->out, "Write the schedule of a violation to this scenario file")
      .IsOutputFile(options->out);
  command.Usual({"--replicas", "--clients", "--operations", "--budget", "--defect", "--for",
                 "--order", "--out"});
  command.AddExample("--replicas 3 --operations 2",
                     "Every order of the messages of two operations");
  command.AddExample("--budget timer=2,crash=1 --order best --for 1m",
                     "Search a larger state space for a minute");
  return {.run = [options] { return RunExplore(*options); },
          .check = [options] { return CheckExploreOptions(*options); }};
}

}  // namespace stampede
