// `stampede rerun`: repeats the failing runs of a hunt with this build. No rule can tell which of
// them are one bug, but a fix can: those that still fail have another.
#include <iostream>

#include "stampede/cli/internal/finding_reporter.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/json.h"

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

// The runs that the hunt's options select.
absl::StatusOr<ChosenRuns> OpenRunsOfHunt(const HuntDescription& hunt, const std::string& defect,
                                          const CommandContext& context) {
  if (const auto found = context.protocols.Find(hunt.protocol); !found.ok()) {
    return absl::InvalidArgumentError(
        std::string(found.status().message()) +
        ". Use the program that hunted, with the same --node, --cluster or --maelstrom");
  }
  return OpenRunsOf(context.program, context.protocols, hunt.protocol, hunt.options, defect);
}

struct Repeated {
  std::uint64_t runs = 0;
  std::vector<Finding> failing;
  std::vector<std::uint64_t> undecided;  // run seeds
};

absl::StatusOr<Repeated> Repeat(const std::vector<RecordedFinding>& findings,
                                const SeededRuns& runs, const Executor& executor) {
  Repeated repeated;
  ProgressLine line;
  for (const RecordedFinding& finding : findings) {
    if (ListenForInterrupts()) break;
    auto made = executor.MakeRun(runs, finding.run_seed);
    if (!made.ok()) return made.status();
    ++repeated.runs;
    if (made->outcome.undecided) repeated.undecided.push_back(finding.run_seed);
    if (made->outcome.violation.has_value())
      repeated.failing.push_back({finding.run, std::move(made->outcome)});
    line.Update([&](auto) {
      return WithCommas(repeated.runs) + " of " + WithCommas(findings.size()) + " runs, " +
             WithCommas(repeated.failing.size()) + " still fail";
    });
  }
  line.Clear();
  return repeated;
}

std::string ShowRepeated(const Repeated& repeated, std::size_t all) {
  if (all == 0)
    return "No run of this hunt has violated an invariant, so there is none to repeat.\n";
  const std::size_t failing = repeated.failing.size();
  std::string text = WithCommas(failing) + " of " + WithCommas(repeated.runs) +
                     (failing == 1 ? " still fails.\n" : " still fail.\n");
  if (repeated.runs < all)
    text +=
        "Interrupted: " + Counted(all - repeated.runs, "run was", "runs were") + " not repeated.\n";
  if (!repeated.undecided.empty()) {
    text += Counted(repeated.undecided.size(), "run is", "runs are") +
            " undecided, such as run seed " + std::to_string(repeated.undecided[0]) + ".\n";
  }
  if (failing > 0) return text;
  return text +
         "That does not prove the fix: an edit can move a seed off its bug. Only a new hunt "
         "decides.\n";
}

int Rerun(const RerunOptions& options, const CommandContext& context) {
  const bool human = options.format == "human";
  LetChildrenPrintToError(!human);
  auto merged = ReadHunts(options.folders, context.protocols, context.program);
  if (!merged.ok()) return RefuseInput(merged.status());
  const auto chosen = OpenRunsOfHunt(merged->hunt, options.defect, context);
  if (!chosen.ok()) return RefuseInput(chosen.status(), "the options of the hunt");
  if (std::erase_if(merged->findings, [](const auto& one) { return !one.outcome.has_value(); }) > 0)
    LogInfo("runs that were not deterministic are left out: only a new hunt checks that");
  const auto repeated = Repeat(merged->findings, *chosen->runs, options.children.executor());
  if (!repeated.ok()) return ReportFailure(repeated.status());

  int exit_code = repeated->failing.empty() ? kNothingFound : kViolationFound;
  for (const std::string& unread : merged->unread) LogError("not read: " + unread);
  if (!merged->damaged.empty() || !merged->unread.empty())
    exit_code = FirstOf(exit_code, kBadInput);
  if (!repeated->undecided.empty()) exit_code = FirstOf(exit_code, kUndecided);
  if (repeated->runs < merged->findings.size()) exit_code = FirstOf(exit_code, kWasInterrupted);

  const ShrinkLimits limits{.runs = options.shrink_runs.value_or(ShrinkLimits().runs)};
  const FindingReporter reporter(context.program, *chosen, options.children,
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
      exit_code = FirstOf(exit_code, ReportFailure(report.status()));
    }
  }
  const auto overview = internal::OverviewOf(repeated->failing, *chosen->runs);
  if (human) {
    std::cout << ShowRepeated(*repeated, merged->findings.size())
              << ShowOverview(overview, reporter.CommandFor("replay", "SEED --shrunk"));
    return exit_code;
  }
  Json json = {{"runs", repeated->runs},
               {"failing", Json::array()},
               {"undecided", repeated->undecided.size()},
               {"overview", ToJson(overview)},
               {"exit_code", exit_code}};
  for (const Finding& finding : repeated->failing)
    json["failing"].push_back(std::to_string(finding.outcome.seed));
  std::cout << JsonLine(Json{{"rerun", json}}) << "\n";
  return exit_code;
}

}  // namespace

CommandWork RerunCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<RerunOptions>();
  command.Add("folders", options->folders, "Hunt directories, or directories that contain them")
      .Required();
  command.Add("--defect", options->defect, "Plant this defect in place of the hunt's, or none");
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  command.AddFlag("--whole", options->whole, "Print every step of the finding, with all fields");
  command.AddFlag("--no-shrink", options->no_shrink,
                  "Do not shrink the first run that still fails");
  command.Add("--shrink-runs", options->shrink_runs, "Shrink it in at most N runs");
  options->children.AddTo(command);
  command.Usual({"--defect", "--no-shrink", "--format"});
  command.AddExample("found",
                     "After a fix, see which runs of `hunt --keep-going -o found` still fail");
  return {.run = [options, &context] { return Rerun(*options, context); },
          .check = [options] { return options->children.Parse(); }};
}

}  // namespace stampede
