// `stampede merge` combines the folders of a hunt's shards. `stampede status` shows their progress.
#include <algorithm>
#include <fstream>
#include <iostream>
#include <set>

#include "absl/strings/str_replace.h"
#include "stampede/cli/internal/finding_reporter.h"
#include "stampede/cli/internal/hunt_text.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/json.h"
#include "stampede/hunt/internal/hunt_cases.h"
#include "stampede/hunt/internal/stored_verdict.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/hunt/runs/hunt_summary.h"

namespace stampede {
namespace {

// The faults that the hunt could draw. Folders of earlier versions do not record them; then all
// faults count as possible, provided that some fault occurred.
std::vector<std::string> PossibleFaultsOf(const HuntState& state) {
  std::vector<std::string> possible = state.possible_faults;
  const std::vector<NamedTally>& faults = state.counts.named.faults;
  const bool any = std::any_of(faults.begin(), faults.end(),
                               [](const NamedTally& fault) { return fault.tally.times > 0; });
  if (!possible.empty() || !any) return possible;
  for (const NamedTally& fault : faults) possible.push_back(fault.name);
  return possible;
}

internal::Verdict VerdictOn(const MergedHunt& merged, const ProtocolDriver& protocol,
                            const Program& program, internal::HuntDemands demands) {
  demands.replay_command = [&](std::uint64_t run_seed) {
    return program.Typed("replay " + std::to_string(run_seed) + " --protocol " +
                         ShellWord(merged.hunt.protocol) + QuotedOptions(merged.hunt));
  };
  return internal::VerdictOn(merged, protocol, demands);
}

std::vector<internal::OverviewRow> OverviewOf(const MergedHunt& merged) {
  std::vector<internal::FailedRun> failed;
  for (const RecordedFinding& finding : merged.findings) {
    if (finding.outcome.has_value())
      failed.push_back({finding.run_seed, *finding.outcome->violation, finding.role});
  }
  return internal::OverviewOf(failed);
}

// The group's report, or what is known without one.
FindingReport ReportOf(const MergedGroup& each) {
  FindingReport report = each.report.value_or(FindingReport());
  if (!each.report.has_value()) {
    Violation& violation = report.outcome.violation.emplace();
    violation.invariant = each.group.invariant;
    violation.summary = each.group.summary;
  }
  report.signature = each.group.signature;
  report.replay_command = each.group.replay_command;
  return report;
}

std::string ShowGroups(const MergedHunt& merged, const std::string& out, const Style& style) {
  std::string text;
  for (const MergedGroup& each : merged.groups) {
    const RecordedGroup& group = each.group;
    text += "\n" + std::string(style.bold) + std::string(style.red) + "VIOLATION " +
            OneLine(group.invariant) + std::string(style.plain) + "\n  " + OneLine(group.summary) +
            "\n  Group " + OneLine(group.id) + ": " + Counted(each.count, "run", "runs") +
            ", shown by run " + std::to_string(group.run) + "\n";
    if (each.is_allowed) text += "  Known to the corpus, and allowed by --allow-known\n";
    if (each.folder.empty()) {
      text += "  Its report has not been written yet\n";
    } else {
      const std::string folder = out.empty() ? each.folder : out + "/groups/" + group.id;
      text += "  Report:      " + OneLine(folder) + "/story.txt" +
              (group.actions > 0 ? ", " + std::to_string(group.actions) + " actions" : "") + "\n";
    }
    for (const std::string& line : CommandsOf(ReportOf(each))) text += "  " + line + "\n";
  }
  return text;
}

std::string ShowMerged(const MergedHunt& merged, const internal::Verdict& decided,
                       const ProtocolDriver& protocol, const std::string& out,
                       const Program& program, const Style& style) {
  const HuntResult result = internal::AsOneResult(merged, protocol);
  const HuntDescription& hunt = merged.hunt;
  std::string text = "Hunt of " + OneLine(protocol.title()) + ": hunt seed " +
                     std::to_string(hunt.hunt_seed) +
                     (hunt.options.empty() ? "" : ", " + OneLine(hunt.options)) + ", " +
                     Counted(merged.folders, "directory", "directories") + ", " +
                     WithCommas(merged.ended) + " finished\n";
  const NamedTotals& totals = merged.state.counts.named;
  std::string verdict = ShowVerdict(result, decided, style);
  const auto warning = [&](const std::string& what) { return Colored(style.yellow, what, style); };
  if (!merged.damaged.empty()) {
    // The damaged files may have held findings.
    if (result.findings.empty()) verdict.clear();
    verdict += warning("Some files are missing, so there may be more findings.") + "\n";
  }
  text += ShowCaveats(decided.caveats, style) +
          (result.totals.runs == 0
               ? ""
               : ShowNeverCameUp(totals, PossibleFaultsOf(merged.state), protocol, style)) +
          ShowCoverage(result.totals, protocol) + ShowRunsMade(result, decided, merged.state);
  text += "It took " + ShowSpan(static_cast<std::int64_t>(merged.state.core_seconds * 1e6)) +
          " of CPU time.\n";
  for (const std::string& unread : merged.unread) text += "Not read: " + OneLine(unread) + "\n";
  if (merged.builds.size() > 1) {
    text +=
        warning(std::to_string(merged.builds.size()) +
                " different builds executed these runs: one run seed may give different runs.") +
        "\n";
  }
  if (!merged.made_twice.empty()) {
    text += "Counted twice, because they are in more than one directory: runs " +
            ShowRanges(merged.made_twice) + "\n";
  }
  if (!merged.not_covered.empty()) {
    text +=
        warning(WithCommas(merged.not_covered.size()) + " runs are not covered:") + " " +
        ShowRanges(merged.not_covered) + "\n  Run them, each range in its own directory: " +
        program.Typed("hunt " + ShellWord(hunt.protocol) + " --seed " +
                      std::to_string(hunt.hunt_seed) + QuotedOptions(hunt) + " --runs " +
                      ShowRange(merged.not_covered.ranges().front()) + " --keep-going --out DIR") +
        "\n";
  }
  text += verdict + ShowGroups(merged, out, style);
  if (merged.findings.empty()) return text;
  const RecordedFinding& any = merged.findings.front();
  const std::string seed = "replay " + std::to_string(any.run_seed);
  return text +
         ShowOverview(OverviewOf(merged),
                      absl::StrReplaceAll(any.replay_command, {{seed, "replay SEED --shrunk"}}));
}

// Lists the folders whose hunts have not ended, the one with the oldest progress first.
std::string ShowNotEnded(const MergedHunt& merged) {
  constexpr std::size_t kMost = 10;
  auto folders = merged.not_ended;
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

Json MergedToJson(const MergedHunt& merged, const internal::Verdict& verdict,
                  const ProtocolDriver& protocol, const std::vector<std::string>& required) {
  Json json = HuntToJson(internal::AsOneResult(merged, protocol), merged.hunt.hunt_seed,
                         std::chrono::duration<double>(merged.state.seconds), protocol);
  json["core_seconds"] = merged.state.core_seconds;
  json["shrink_seconds"] = merged.state.shrink_seconds;
  json["overview"] = ToJson(OverviewOf(merged));
  json["known_failing"] = merged.state.conditions.value_or(HuntConditions()).corpus.failing.size();
  json["folders"] = merged.folders;
  json["ended"] = merged.ended;
  json["made"] = RangesToJson(merged.state.made);
  json["not_covered"] = RangesToJson(merged.not_covered);
  json["made_twice"] = RangesToJson(merged.made_twice);
  json["unread"] = merged.unread;
  json["damaged"] = merged.damaged;
  json["never_reached"] = NeverCameUp(required, merged.state.counts.named);
  internal::AddKeys(verdict, json);
  json["groups"] = Json::array();
  for (const MergedGroup& each : merged.groups) {
    Json group = ToJson(each.group);
    group["count"] = each.count;
    group["allowed"] = each.is_allowed;
    group["folder"] = each.folder;
    if (each.report.has_value() && !each.report->shrunk_command.empty())
      group["shrunk_command"] = each.report->shrunk_command;
    json["groups"].push_back(std::move(group));
  }
  return Json{{"hunt", std::move(json)}};
}

void WriteMergedAsJunit(const MergedHunt& merged, const internal::Verdict& verdict,
                        const ProtocolDriver& protocol, const Program& program) {
  std::vector<FindingReport> reports;
  std::set<std::string> allowed;
  for (const MergedGroup& each : merged.groups) {
    if (each.is_allowed) allowed.insert(each.group.signature);
    reports.push_back(ReportOf(each));
  }
  const HuntConditions conditions = merged.state.conditions.value_or(HuntConditions());
  WriteJunit(program.name() + " hunt",
             internal::CasesOf({.protocol = protocol.name(),
                                .result = internal::AsOneResult(merged, protocol),
                                .verdict = verdict,
                                .reports = reports,
                                .allowed = allowed,
                                .corpus = conditions.corpus,
                                .seconds = merged.state.seconds}),
             std::cout);
}

// The options of both commands.
struct MergeOptions {
  std::vector<std::string> folders;
  std::string out;
  bool exit_zero = false;
  std::vector<std::string> required;
  std::string allow_undecided;
  std::string format = "human";
};

int Merge(const MergeOptions& options, const CommandContext& context) {
  const auto merged = ReadHunts(options.folders, context.protocols, context.program, options.out);
  if (!merged.ok()) return RefuseInput(merged.status());
  const auto protocol = ProtocolOfHunt(merged->hunt, context.protocols);
  if (!protocol.ok()) return RefuseInput(protocol.status());
  internal::HuntDemands demands = internal::StoredDemands(*merged, **protocol);
  const auto allowance =
      options.allow_undecided.empty() ? demands.allowance : ParseAllowance(options.allow_undecided);
  if (!allowance.ok()) return RefuseInput(allowance.status(), "--allow-undecided");
  auto required = ParseRequired(options.required, **protocol, PossibleFaultsOf(merged->state));
  if (!required.ok()) return RefuseInput(required.status(), "--require");
  if (options.required.empty()) required = merged->state.required;
  const auto status = WriteMerged(*merged, options.out, &ListenForInterrupts());
  if (absl::IsCancelled(status)) return kWasInterrupted;
  if (!status.ok()) return RefuseInput(status);
  if (options.exit_zero) demands.wish = internal::Evidence::Wish::kEither;
  demands.allowance = *allowance;
  demands.required = *required;
  const internal::Verdict verdict = VerdictOn(*merged, **protocol, context.program, demands);
  if (options.format == "json") {
    std::cout << JsonLine(MergedToJson(*merged, verdict, **protocol, *required)) << "\n";
  } else if (options.format == "junit") {
    WriteMergedAsJunit(*merged, verdict, **protocol, context.program);
  } else {
    std::cout << ShowMerged(*merged, verdict, **protocol, options.out, context.program,
                            StyleOfOutput());
  }
  for (const internal::Caveat& caveat : verdict.caveats) {
    if (caveat.code == kNeverReached) LogError(caveat.text);
  }
  return verdict.code;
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
  return kNothingFound;
}

// Writes no file.
int ShowStatus(const MergeOptions& options, const CommandContext& context) {
  if (std::ifstream file(options.folders.front() + "/search", std::ios::binary);
      file && options.folders.size() == 1) {
    return ShowStatusOfSearch(file, options);
  }
  const auto merged = ReadHunts(options.folders, context.protocols, context.program);
  if (!merged.ok()) return RefuseInput(merged.status());
  const auto protocol = ProtocolOfHunt(merged->hunt, context.protocols);
  if (!protocol.ok()) return RefuseInput(protocol.status());
  const internal::Verdict verdict =
      VerdictOn(*merged, **protocol, context.program, internal::StoredDemands(*merged, **protocol));
  if (options.format == "json") {
    std::cout << JsonLine(MergedToJson(*merged, verdict, **protocol, merged->state.required))
              << "\n";
  } else {
    std::cout << ShowMerged(*merged, verdict, **protocol, "", context.program, StyleOfOutput())
              << ShowNotEnded(*merged);
  }
  return merged->damaged.empty() ? kNothingFound : kBadInput;
}

}  // namespace

CommandWork MergeCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<MergeOptions>();
  command.Add("folders", options->folders, "Hunt directories, or directories that contain them")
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
  command.Add("folders", options->folders, "Hunt directories, or directories that contain them")
      .Required();
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  return {.run = [options, &context] { return ShowStatus(*options, context); }};
}

}  // namespace stampede
