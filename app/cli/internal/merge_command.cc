// `stampede merge` combines the folders of a hunt's shards. `stampede status` shows their progress.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "stampede/cli/internal/hunt_text.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/runs/demands.h"

namespace stampede {
namespace {

// Lists the folders whose hunts have not ended, the one with the oldest progress first.
std::string ShowNotEnded(const HuntSummary& summary) {
  constexpr std::size_t kMost = 10;
  auto folders = summary.not_ended;
  if (folders.empty()) return "";
  std::stable_sort(folders.begin(), folders.end(),
                   [](const auto& a, const auto& b) { return a.second < b.second; });
  std::string text = "\nNot finished (the time is now " + UtcNow() + "):\n";
  for (std::size_t i = 0; i < std::min(kMost, folders.size()); ++i) {
    text += "  " + OneLine(folders[i].first) + ": " +
            (folders[i].second.empty() ? "no progress yet"
                                       : "last progress at " + OneLine(folders[i].second)) +
            "\n";
  }
  if (folders.size() > kMost) {
    text += "  and " + WithCommas(folders.size() - kMost) + " more\n";
  }
  return text;
}

// The options of both commands.
struct MergeOptions {
  std::vector<std::string> folders;
  std::string out;
  bool exit_zero = false;
  std::vector<std::string> required;
  std::string allow_undecided;
  std::string allowance_of_shards;  // if `allow_undecided` has replaced it
  std::string format = "human";
};

absl::StatusOr<HuntSummary> ReadSummary(const MergeOptions& options,
                                        const CommandContext& context) {
  auto summary = ReadHunts(options.folders, context.protocols, context.program, options.out);
  if (!summary.ok()) return summary;
  const absl::Status status = internal::CompleteSummary(*summary, context.protocols);
  return status.ok() ? std::move(summary) : status;
}

// Returns the exit code of the verdict.
int PrintStoredHunt(HuntSummary& summary, const MergeOptions& options, const Program& program) {
  const HuntDescription& hunt = summary.hunt;
  const auto replay = [&](const std::string& run) {
    return program.Typed("replay " + run + summary.replay_options +
                         internal::AsArguments(hunt.limits));
  };
  const internal::Verdict verdict = internal::VerdictOn(
      summary, [&](std::uint64_t run_seed) { return replay(std::to_string(run_seed)); },
      options.exit_zero);
  // The command that fills a gap must match the shards, whatever this merge allows.
  if (!options.allowance_of_shards.empty())
    summary.state.conditions->allow_undecided = options.allowance_of_shards;
  if (options.format == "human") {
    std::cout << "Hunt of " << OneLine(summary.outline().title) << ": hunt seed " << hunt.hunt_seed
              << (hunt.options.empty() ? "" : ", " + OneLine(hunt.options)) << ", "
              << Counted(summary.folders, "directory", "directories") << ", "
              << WithCommas(summary.ended) << " finished\n";
  }
  PrintSummary(summary, verdict,
               {.program = program,
                .format = options.format,
                .replay_command = replay("SEED --shrunk"),
                .merged_folder = options.out});
  return verdict.code;
}

int Merge(MergeOptions options, const CommandContext& context) {
  auto summary = ReadSummary(options, context);
  if (!summary.ok()) return RefuseInput(summary.status());
  // The options go into the merged directory, so that it has the verdict of this command.
  HuntState& state = summary->state;
  if (!options.allow_undecided.empty()) {
    const auto allowance = ParseAllowance(options.allow_undecided);
    if (!allowance.ok()) return RefuseInput(allowance.status(), "--allow-undecided");
    if (state.conditions.has_value()) {
      options.allowance_of_shards =
          std::exchange(state.conditions->allow_undecided, options.allow_undecided);
    }
  }
  if (!options.required.empty()) {
    auto required = ParseRequired(options.required, summary->hunt.protocol,
                                  summary->outline().marks, state.possible_faults);
    if (!required.ok()) return RefuseInput(required.status(), "--require");
    state.required = *std::move(required);
  }
  const auto status = WriteMerged(*summary, options.out, &ListenForInterrupts());
  if (absl::IsCancelled(status)) return ExitCodeOf({.interrupted = true});
  if (!status.ok()) return RefuseInput(status);
  return PrintStoredHunt(*summary, options, context.program);
}

int ShowStatusOfSearch(std::istream& file, const MergeOptions& options) {
  const auto held = DescribeCheckpoint(file);
  if (!held.ok()) return RefuseInput(held.status(), options.folders.front());
  const ExploreCounts& counts = held->counts;
  if (options.format == "json") {
    std::cout << JsonLine(Json{{"checkpoint",
                                {{"search", held->search},
                                 {"states", counts.states},
                                 {"edges", counts.edges},
                                 {"depth", counts.depth},
                                 {"frontier", counts.frontier}}}})
              << "\n";
  } else {
    std::cout << "The checkpoint of " << ShowCheckpoint(*held) << ".\n";
  }
  return kDone;
}

// Writes no file.
int ShowStatus(const MergeOptions& options, const CommandContext& context) {
  const std::string checkpoint = options.folders.front() + "/search";
  // A directory of that name is a hunt.
  if (std::error_code error;
      options.folders.size() == 1 && std::filesystem::is_regular_file(checkpoint, error)) {
    std::ifstream file(checkpoint, std::ios::binary);
    if (file) return ShowStatusOfSearch(file, options);
  }
  auto summary = ReadSummary(options, context);
  if (!summary.ok()) return RefuseInput(summary.status());
  PrintStoredHunt(*summary, options, context.program);
  if (options.format == "human") std::cout << ShowNotEnded(*summary);
  return summary->damaged.empty() ? kDone : ExitCodeOf({.refused = 1});
}

}  // namespace

CommandWork MergeCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<MergeOptions>();
  command.Add("directories", options->folders, "Hunt directories, or directories that contain them")
      .Required();
  command
      .Add("-o,--out", options->out,
           "The directory for the merged hunt. It replaces an earlier merge there")
      .Required()
      .IsFolder();
  command.AddFlag("--exit-zero", options->exit_zero, "Exit with 0 even if there are violations");
  command.Add("--require", options->required,
              "Fail if one of these marks or faults was not covered in any shard, such as a,b, or "
              "all. Default: the shards' own --require");
  command.Add("--allow-undecided", options->allow_undecided,
              "Accept N undecided runs, such as 20 or 1%. Default: the shards' own setting");
  command.Add("--format", options->format, "How to print the result")
      .OneOf({"human", "json", "junit"});
  return {.run = [options, &context] { return Merge(*options, context); }};
}

CommandWork StatusCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<MergeOptions>();
  command.Add("directories", options->folders, "Hunt directories, or directories that contain them")
      .Required();
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  return {.run = [options, &context] { return ShowStatus(*options, context); }};
}

}  // namespace stampede
