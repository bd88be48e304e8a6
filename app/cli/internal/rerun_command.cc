// `stampede rerun`: repeats the failing runs of a hunt with this build. No rule can tell which of
// them are one bug, but a fix can: those that still fail have another.
#include <algorithm>
#include <filesystem>
#include <iostream>
#include <set>

#include "stampede/cli/internal/finding_reporter.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/regression/stored_check.h"

namespace stampede {
namespace {

struct RerunOptions {
  std::vector<std::string> folders;
  std::string defect;
  std::string format = "human";
  bool no_shrink = false;
  bool whole = false;
  std::optional<std::uint64_t> shrink_runs;
  ChildOptions children;
};

// The program is loaded before the directory is read, so these options cannot be restored.
absl::Status CompareNodeOptions(const HuntDescription& hunt, const Program& program) {
  std::string missing;
  for (const auto& [name, value] : hunt.node_options) {
    const auto given = program.node_options().find(name);
    if (given == program.node_options().end()) {
      missing += " " + ShellWord(name) + " " + ShellWord(value);
    } else if (given->second != value) {
      LogInfo(name + " " + given->second + " replaces the hunt's " + OneLine(value));
    }
  }
  if (missing.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError("its runs depend on more options: add" + OneLine(missing));
}

// The hunt's options, in which the files that it started from are found from any directory.
std::string OptionsFromHere(const HuntDescription& hunt) {
  namespace fs = std::filesystem;
  std::string options;
  bool is_file = false;
  for (std::string word : SplitShellWords(hunt.options)) {
    std::error_code unknown;
    if (is_file && !fs::exists(word, unknown)) word = fs::path(hunt.start_directory) / word;
    is_file = word == "--from";
    options += " " + ShellWord(word);
  }
  return options;
}

// The runs that the hunt's options select, with `guarantees` on as far as that is possible.
absl::StatusOr<ChosenRuns> OpenRunsOfHunt(const HuntDescription& hunt, const std::string& defect,
                                          const CommandContext& context,
                                          Guarantees guarantees = {}) {
  const auto found = context.protocols.Find(hunt.protocol);
  if (!found.ok()) {
    return absl::InvalidArgumentError(
        std::string(found.status().message()) +
        ". Use the program that hunted, with the same --node, --cluster or --maelstrom");
  }
  std::string options = OptionsFromHere(hunt);
  const Guarantees declared = (*found)->guarantees().declared;
  for (const Guarantee one : (guarantees - declared - declared.Opposites()).List()) {
    const std::string option = " --guarantees " + std::string(EnumName(one));
    if (options.find(option) == std::string::npos) options += option;
  }
  return OpenRunsOf(context.program, context.protocols, hunt.protocol, options, defect);
}

Guarantees GuaranteesOf(const std::vector<RecordedFinding>& findings) {
  Guarantees all;
  for (const RecordedFinding& finding : findings) {
    if (finding.outcome.has_value() && finding.outcome->guarantees.has_value())
      all = all | Guarantees::Of(*finding.outcome->guarantees);
  }
  return all;
}

struct NotReported {
  std::set<std::uint64_t> old_runs;
  std::uint64_t not_stored = 0;
  bool lacks_row = false;  // an old failure has no stored run at all
};

// Adds the failing runs that a baseline has kept from being findings.
NotReported AddFailuresOfRows(HuntSummary& summary) {
  NotReported added;
  std::set<std::uint64_t> known;
  for (const RecordedFinding& finding : summary.findings) known.insert(finding.run);
  for (const FailureRow& row : summary.conditions().rows) {
    for (const FailureRow::Run& run : row.stored) {
      if (run.is_old || row.status == FailureRow::Status::kOld) added.old_runs.insert(run.run);
      if (!row.example.violation.has_value() || !known.insert(run.run).second) continue;
      RecordedFinding& finding =
          summary.findings.emplace_back(Record(Finding{run.run, row.example}, ""));
      finding.run_seed = run.run_seed;
      finding.limits = summary.hunt.limits;
    }
    if (row.status != FailureRow::Status::kOld) continue;
    added.not_stored += row.failures - std::min<std::uint64_t>(row.failures, row.stored.size());
    added.lacks_row |= row.stored.empty();
  }
  return added;
}

// Adds one run for each undeclared guarantee that the hunt saw violated. It has no violation.
void AddUndeclared(HuntSummary& summary) {
  for (const internal::RunNote& note :
       summary.state.counts.notes.Of(internal::CaveatKind::kUndeclaredViolation)) {
    if (std::ranges::count(summary.findings, note.run_seed, &RecordedFinding::run_seed) > 0)
      continue;
    RecordedFinding& run = summary.findings.emplace_back();
    run.run_seed = note.run_seed;
    run.outcome.emplace();
    run.limits = summary.hunt.limits;
  }
}

// Whether the runs start as those of the hunt did. The id of its build has a digest of that start.
bool HasSameStart(const HuntSummary& summary, const ChosenRuns& chosen, const RerunOptions& options,
                  const CommandContext& context) {
  if (chosen.start.empty()) return true;
  std::string digest = chosen.start_digest;
  if (!options.defect.empty() || !chosen.choices.guarantees.empty()) {  // the digest covers them
    const auto as_hunted = OpenRunsOfHunt(summary.hunt, "", context);
    if (as_hunted.ok()) digest = as_hunted->start_digest;
  }
  return std::ranges::all_of(summary.builds, [&](const std::string& build) {
    return build.find(kStartInBuild + digest) != std::string::npos;
  });
}

// Why it means nothing that the finding's run passes now; "" if it does mean something.
std::string DoubtAbout(const RecordedFinding& finding, const ChosenRuns& chosen,
                       const RerunOptions& options) {
  if (!finding.outcome->violation.has_value()) return "";
  const internal::StoredCheck check =
      internal::CheckOf(*finding.outcome->violation, finding.outcome->guarantees, finding.limits);
  const ChildOptions children = options.children.For(finding.limits);
  const std::string off = WhyCheckIsOff(*chosen.protocol, check, children.enforced());
  if (!off.empty()) return "A finding is outdated. " + off;
  const std::string older = DoubtAboutLimit(check, children.enforced());
  return older.empty() ? "" : "An earlier version stored a finding. " + older;
}

struct Repeated {
  std::uint64_t runs = 0;
  std::vector<Finding> failing;
  std::optional<StoredLimits> limits_of_first;  // of `failing`
  std::vector<std::uint64_t> undecided;         // run seeds
  std::vector<std::string> stories;             // see RepeatStories()
  std::set<std::string> doubts;                 // why some of those are undecided

  // Returns whether one of the caveats speaks against a pass.
  bool AddDoubts(const std::vector<internal::Caveat>& caveats, const std::string& prefix = "") {
    bool has_doubt = false;
    for (const internal::Caveat& caveat : caveats) {
      if (caveat.is_harmless()) continue;
      has_doubt = true;
      std::string text = prefix + caveat.text;
      for (const std::string& line : caveat.advice) text += "\n  " + line;
      doubts.insert(std::move(text));
    }
    return has_doubt;
  }
};

absl::StatusOr<Repeated> Repeat(const HuntSummary& summary, const ChosenRuns& chosen,
                                const RerunOptions& options, const CommandContext& context) {
  const std::vector<RecordedFinding>& findings = summary.findings;
  const bool has_same_start = HasSameStart(summary, chosen, options, context);
  Repeated repeated;
  ProgressLine line;
  // A resumed or merged hunt may have had several limits.
  std::set<std::string> announced = {options.children.Arguments()};
  for (const RecordedFinding& finding : findings) {
    if (ListenForInterrupts()) break;
    const ChildOptions children = options.children.For(finding.limits);
    if (announced.insert(children.Arguments()).second) {
      line.Clear();
      LogInfo("using the hunt's limits:" + children.Arguments());
    }
    auto made = children.runner().MakeRun(*chosen.runs, finding.run_seed);
    if (!made.ok()) return made.status();
    ++repeated.runs;
    if (made->outcome.violation.has_value()) {
      if (repeated.failing.empty()) repeated.limits_of_first = finding.limits;
      repeated.failing.push_back({finding.run, std::move(made->outcome)});
    } else {
      const std::string doubt = has_same_start
                                    ? DoubtAbout(finding, chosen, options)
                                    : OneLine(chosen.start) +
                                          " no longer gives the start that the hunt had, so these "
                                          "are other runs. Restore it, or hunt again.";
      if (!doubt.empty()) repeated.doubts.insert(doubt);
      if (repeated.AddDoubts(internal::EvidenceOf(made->outcome).caveats) || !doubt.empty())
        repeated.undecided.push_back(finding.run_seed);
    }
    line.Update([&](auto) {
      return WithCommas(repeated.runs) + " of " + WithCommas(findings.size()) + " runs, " +
             WithCommas(repeated.failing.size()) + " still fail";
    });
  }
  line.Clear();
  return repeated;
}

// What a stored run, and the search near it, say about the code now.
struct StoryResult {
  bool fails = false;
  std::vector<internal::Caveat> caveats;
  STAMPEDE_FIELDS(StoryResult, fails, caveats)
};

absl::StatusOr<StoryResult> RepeatStory(const std::string& file, const ChildOptions& children,
                                        const ProtocolRegistry& protocols) {
  const auto source = ReadRunFile(file, protocols);
  if (!source.ok()) return source.status();
  const auto repeat = [&story = **source]() -> absl::StatusOr<StoryResult> {
    auto made = story.Make({});
    if (!made.ok()) return made.status();
    // Like a seed, a trace is moved by most fixes. That is no reason for doubt.
    if (story.kind() == internal::RunSource::Kind::kScenario)
      made->evidence.Add(EvidenceOf(story.Recheck(*made, internal::SearchChoice::Depth::kNear)));
    return StoryResult{made->evidence.violations > 0, made->evidence.caveats};
  };
  const auto called = children.For((*source)->check().limits).runner().Call([&] {
    return internal::ResultText(repeat());
  });
  if (!called.ok()) return called.status();
  if (called->death.has_value()) return StoryResult{true, {}};
  return internal::ReadResult<StoryResult>(called->value);
}

// An edit moves a seed off its bug more easily than a scenario or a trace. Adds the commands that
// replay those of the groups that still fail.
void RepeatStories(const HuntSummary& summary, const RerunOptions& options,
                   const CommandContext& context, Repeated& repeated) {
  for (const HuntGroup& each : summary.groups) {
    if (each.folder.empty() || !each.report.has_value() || ListenForInterrupts()) continue;
    const bool is_trace = each.report->scenario.empty();
    const std::string file = each.folder + "/" + kStoryName + (is_trace ? ".trace.jsonl" : ".json");
    // A trace that was too long to keep is only the run of its seed, which has been repeated.
    if (std::error_code unknown; is_trace && !std::filesystem::exists(file, unknown)) continue;
    const auto story = RepeatStory(file, options.children, context.protocols);
    if (!story.ok()) {
      repeated.doubts.insert(OneLine(file) + " is outdated. " +
                             std::string(story.status().message()));
    } else if (story->fails) {
      repeated.stories.push_back(
          context.program.Typed("replay " + ShellWord(file) + (is_trace ? " --tolerant" : "")));
    } else {
      repeated.AddDoubts(story->caveats, OneLine(file) + ": ");
    }
  }
}

std::string ShowRepeated(const Repeated& repeated, std::size_t all,
                         const internal::Verdict& verdict) {
  std::string doubts;
  for (const std::string& doubt : repeated.doubts) doubts += "  " + doubt + "\n";
  if (all == 0)
    return "No run of this hunt has violated an invariant, so there is none to repeat, and nothing "
           "was checked.\n" +
           doubts;
  const std::size_t failing = repeated.failing.size();
  std::string text = WithCommas(failing) + " of " + WithCommas(repeated.runs) +
                     (failing == 1 ? " still fails.\n" : " still fail.\n");
  if (repeated.runs < all)
    text +=
        "Interrupted: " + Counted(all - repeated.runs, "run was", "runs were") + " not repeated.\n";
  else if (ListenForInterrupts())
    text += "Interrupted.\n";
  if (!repeated.undecided.empty()) {
    text += Counted(repeated.undecided.size(), "run is", "runs are") +
            " undecided, such as run seed " + std::to_string(repeated.undecided[0]) + ".\n";
  }
  text += doubts;
  for (const std::string& command : repeated.stories)
    text += "But a stored run of the hunt still fails: " + command + "\n";
  if (!verdict.passed()) return text;
  return text +
         "That does not prove the fix: an edit can move a seed off its bug. Only a new hunt "
         "decides.\n";
}

int Rerun(const RerunOptions& options, const CommandContext& context) {
  const bool human = options.format == "human";
  LetChildrenPrintToError(!human);
  auto merged = ReadHunts(options.folders, context.protocols, context.program);
  if (!merged.ok()) return RefuseInput(merged.status());
  const NotReported of_rows = AddFailuresOfRows(*merged);
  AddUndeclared(*merged);
  const auto chosen =
      OpenRunsOfHunt(merged->hunt, options.defect, context, GuaranteesOf(merged->findings));
  if (!chosen.ok()) return RefuseInput(chosen.status(), "the options of the hunt");
  if (const auto status = CompareNodeOptions(merged->hunt, context.program); !status.ok())
    return RefuseInput(status, "the options of the hunt");
  // These failures of the hunt are not repeated, so they must not count as cleared.
  const bool was_nondeterministic =
      std::erase_if(merged->findings, [](const auto& one) { return !one.outcome.has_value(); }) > 0;
  const bool had_failing_entry = std::ranges::any_of(
      merged->conditions().corpus.failing, [](const auto& entry) { return !entry.is_allowed; });
  auto repeated = Repeat(*merged, *chosen, options, context);
  if (!repeated.ok()) return ReportFailure(repeated.status());

  if (was_nondeterministic)
    repeated->doubts.insert(
        "Runs that were not deterministic are left out: only a new hunt checks that.");
  if (of_rows.lacks_row)
    repeated->doubts.insert(
        "Old failures are left out, because the directory does not store their runs.");
  if (had_failing_entry)
    repeated->doubts.insert(
        "The corpus entries that failed in the hunt are left out: `corpus list` checks them.");

  // Stored runs have the hunt's defect, so they say nothing about another.
  if (repeated->runs > 0 && repeated->failing.empty() && options.defect.empty())
    RepeatStories(*merged, options, context, *repeated);

  for (const std::string& unread : merged->unread) LogError("not read: " + unread);
  internal::Evidence evidence{.checked = repeated->runs,
                              .violations = repeated->failing.size() + repeated->stories.size(),
                              .refused = merged->damaged.size() + merged->unread.size(),
                              .undecided = repeated->doubts.size(),
                              .not_run = merged->findings.size() - repeated->runs,
                              .interrupted = ListenForInterrupts()};

  const ShrinkLimits limits{.runs = options.shrink_runs.value_or(ShrinkLimits().runs)};
  const ChildOptions children = options.children.For(repeated->limits_of_first);
  const FindingReporter reporter(context.program, *chosen, children,
                                 options.no_shrink ? std::nullopt : std::optional(limits));
  if (!repeated->failing.empty() && !ListenForInterrupts()) {
    if (human && !options.no_shrink)
      LogInfo("shrinking run seed " + std::to_string(repeated->failing.front().outcome.seed) +
              ", which still fails");
    const auto report = reporter.Report(repeated->failing.front());
    if (report.ok()) {
      std::cout << (human ? reporter.Show(*report, options.whole)
                          : JsonLine(Json{{"finding", FindingToJson(*report)}}))
                << "\n";
    } else if (!absl::IsCancelled(report.status())) {
      evidence.parts.push_back(ReportFailure(report.status()));
    }
  }
  const internal::Verdict verdict = internal::Decide(std::move(evidence));
  const auto overview = internal::OverviewOf(repeated->failing, *chosen->runs);
  const auto old_failing = static_cast<std::uint64_t>(std::ranges::count_if(
      repeated->failing, [&](const Finding& one) { return of_rows.old_runs.contains(one.run); }));
  if (human && !of_rows.old_runs.empty()) {
    std::cout << "Old failures, which the baseline had too: " << WithCommas(old_failing) << " of "
              << WithCommas(of_rows.old_runs.size()) << " still fail.\n";
    if (of_rows.not_stored > 0)
      std::cout << "The hunt had " << WithCommas(of_rows.not_stored)
                << " more, and did not store them.\n";
  }
  if (human) {
    std::cout << ShowRepeated(*repeated, merged->findings.size(), verdict)
              << ShowOverview(overview, reporter.CommandFor("replay", "SEED --shrunk"));
    return verdict.code;
  }
  Json json = {{"runs", repeated->runs},
               {"failing", Json::array()},
               {"old", of_rows.old_runs.size()},
               {"old_failing", old_failing},
               {"old_not_stored", of_rows.not_stored},
               {"failing_stories", repeated->stories},
               {"undecided", repeated->undecided.size()},
               {"why_undecided", repeated->doubts},
               {"overview", ToJson(overview)},
               {"exit_code", verdict.code}};
  for (const Finding& finding : repeated->failing)
    json["failing"].push_back(std::to_string(finding.outcome.seed));
  std::cout << JsonLine(Json{{"rerun", json}}) << "\n";
  return verdict.code;
}

}  // namespace

CommandWork RerunCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<RerunOptions>();
  command.Add("directories", options->folders, "Hunt directories, or directories that contain them")
      .Required();
  command.Add("--defect", options->defect, "Plant this defect in place of the hunt's, or none");
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  command.AddFlag("--whole", options->whole, "Print every step of the finding, with all fields");
  command.AddFlag("--no-shrink", options->no_shrink,
                  "Do not shrink the first run that still fails");
  command.Add("--shrink-runs", options->shrink_runs, "Shrink it in about N runs");
  options->children.AddTo(command);
  command.Usual({"--defect", "--no-shrink", "--format"});
  command.AddExample("found",
                     "After a fix, see which runs of `hunt --keep-going -o found` still fail");
  return {.run = [options, &context] { return Rerun(*options, context); },
          .check = [options] { return options->children.Parse(); }};
}

}  // namespace stampede
