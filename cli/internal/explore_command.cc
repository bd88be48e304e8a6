// `stampede explore`: every schedule of a small world.
#include <algorithm>
#include <iostream>

#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/explore/explore.h"
#include "stampede/hunt/files.h"
#include "stampede/hunt/usable_machine.h"

namespace stampede {
namespace {

struct ExploreCommandOptions {
  explicit ExploreCommandOptions(const CommandContext& of)
      : context(of), protocol(of.protocols.default_protocol().name()) {}

  const CommandContext& context;
  std::string protocol;
  std::uint64_t replicas = 3;
  std::uint64_t clients = 1;
  std::uint64_t operations = 2;
  std::string budget = "timer=1";
  std::vector<std::string> settings;
  std::string memory = "4GiB";
  std::string order = "breadth";
  std::string time;
  std::optional<std::uint64_t> jobs;
  std::string out;
  // What they say; some options write into it.
  ExploreOptions explore;
  const AnyProtocol* driver = nullptr;
  const Explorer* explorer = nullptr;
};

absl::Status CheckExploreOptions(ExploreCommandOptions& options) {
  const auto driver = options.context.protocols.Find(options.protocol);
  if (!driver.ok()) return driver.status();
  options.driver = *driver;
  const Explorers& explorers = *options.context.explorers;
  const auto found = std::find_if(explorers.begin(), explorers.end(), [&](const auto& explorer) {
    return explorer->protocol() == options.driver->name();
  });
  if (found == explorers.end()) {
    return absl::InvalidArgumentError(
        "this program was built without the search of " + options.protocol +
        ": STAMPEDE_DEFINE_EXPLORER adds it, see stampede/explore/explorer.h");
  }
  options.explorer = found->get();

  OptionErrors errors;
  ExploreOptions& explore = options.explore;
  explore.replicas = static_cast<std::uint16_t>(options.replicas);
  explore.clients = static_cast<std::uint16_t>(options.clients);
  explore.operations = static_cast<std::uint16_t>(options.operations);
  explore.budget = errors.Take(ParseExploreBudget(options.budget), "--budget");
  for (const std::string& pair : options.settings) {
    const std::size_t equals = std::min(pair.find('='), pair.size());
    errors.RefuseIf(equals == pair.size(), "--set: '" + pair + "' is not of the form NAME=VALUE");
    if (equals == pair.size()) continue;
    explore.settings.emplace_back(pair.substr(0, equals), pair.substr(equals + 1));
  }
  explore.order = ParseEnum<ExploreOrder>(options.order).value_or(ExploreOrder::kBreadth);
  explore.memory = errors.Take(ParseBytes(options.memory), "--memory");
  if (!options.time.empty()) explore.time = errors.Take(ParseSpan(options.time), "--for");
  explore.jobs = static_cast<unsigned>(options.jobs.value_or(UsableCores()));
  return errors.first();
}

int RunExplore(const ExploreCommandOptions& options) {
  const std::atomic<bool>& interrupted = ListenForInterrupts();
  ProgressLine line;
  const auto progress = [&](const ExploreCounts& now) {
    line.Update([&](auto) {
      const double seconds = std::max(now.seconds.count(), 0.001);
      return WithCommas(now.states) + " states, " +
             Rounded(static_cast<double>(now.states) / seconds) + "/s, " +
             Rounded(static_cast<double>(now.edges) / seconds) + " edges/s, depth " +
             std::to_string(now.depth) + ", frontier " + WithCommas(now.frontier);
    });
    return !interrupted;
  };
  const auto report = Explore(*options.driver, *options.explorer, options.explore, progress);
  line.Clear();
  if (!report.ok()) return RefuseInput(report.status());
  std::cout << ShowExploreReport(*report, *options.driver);
  if (!report->violation.has_value()) {
    if (interrupted) return kWasInterrupted;
    return report->complete() ? kNothingFound : kUndecided;
  }
  if (options.out.empty()) return kViolationFound;
  const std::string file = WriteScenario(report->schedule, options.driver->vocabulary(), "");
  if (const auto status = WriteFile(options.out, file); !status.ok()) {
    return FirstOf(kViolationFound, RefuseInput(status, "--out"));
  }
  std::cout << "Run it: " << options.context.program.Typed("run " + ShellWord(options.out)) << "\n";
  return kViolationFound;
}

}  // namespace

CommandWork ExploreCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ExploreCommandOptions>(context);
  ExploreOptions& explore = options->explore;
  std::vector<std::string> names;
  for (const auto& protocol : context.protocols.protocols()) names.emplace_back(protocol->name());
  command.Add("protocol", options->protocol, "The protocol to search").Offers(names);
  command.Add("--replicas", options->replicas, "Size of the group").Between(1, 16);
  command.Add("--clients", options->clients, "Number of clients").Between(1, 16);
  command
      .Add("--operations", options->operations, "Operations in all, dealt to the clients in turn")
      .Between(0, 63);
  command.Add("--invoke", explore.invoke,
              "In place of these an operation of your own, such as 'c0 write x'; may be repeated");
  command.Add(
      "--budget", options->budget,
      "How often things may happen in a schedule: drop, repeat, crash, client-crash, timer");
  command
      .Add("--defect", explore.defect,
           "Plant this defect, see `" + context.program.Typed("list defects") + "`")
      .Offers(DefectNames(context.protocols));
  command.Add("--set", options->settings,
              "Fix a setting of the protocol: NAME=VALUE; may be repeated");
  command.Add("--disable", explore.disable, "Do not check this invariant; may be repeated");
  command.Add("--max-states", explore.most_states, "Stop after so many states")
      .Between(1, 4'000'000'000);
  command.Add("--memory", options->memory, "Stop when this process has so much. 0: no limit");
  command.Add("--for", options->time, "Stop after this time");
  command.Add("--jobs", options->jobs, "Threads of --one-by-one. Default: one for each core")
      .Between(1, 256);
  command
      .Add("--order", options->order,
           "Which states come first. breadth finds the shortest schedule, best finds deep ones "
           "soonest")
      .OneOf({"breadth", "depth", "best"});
  command.AddFlag(
      "--progress", explore.progress,
      "Also check that all operations can still be done from every state. Takes every edge");
  command.AddFlag("--one-by-one", explore.one_by_one,
                  "Keep states that differ only in their messages apart, and not as one set");
  command.AddFlag(
      "--every-edge", explore.every_edge,
      "Also lose messages, and deliver those that change nothing. The same is found, in "
      "many more states");
  command.Add("-o,--out", options->out, "Write the schedule of a violation to this scenario file");
  return {.run = [options] { return RunExplore(*options); },
          .check = [options] { return CheckExploreOptions(*options); }};
}

}  // namespace stampede
