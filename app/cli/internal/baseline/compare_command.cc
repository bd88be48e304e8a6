// `stampede compare`: runs the same seeds on this build and on a baseline, and lists what differs.
#include <algorithm>
#include <iostream>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/cli/internal/baseline/baseline.h"
#include "stampede/cli/internal/baseline/builds.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/process/folders.h"
#include "stampede/hunt/baseline/checkouts.h"
#include "stampede/hunt/baseline/comparison.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/process/usable_machine.h"
#include "stampede/replay/same_finding.h"
#include "stampede/scenarios/internal/layout_json.h"

namespace stampede {
namespace {

using internal::Comparison;
using internal::DifferenceGroup;
using internal::StepComparer;

struct CompareOptions {
  explicit CompareOptions(const CommandContext& of) : context(of), choices(of.protocols) {}

  const CommandContext& context;
  ChoiceOptions choices;
  std::string baseline;
  std::string runs;
  std::string time;
  std::uint64_t seed = 1;
  std::optional<std::uint64_t> jobs;
  std::vector<std::string> ignore;
  std::uint64_t scenarios = 5;
  std::string out;
  std::string format = "human";
  bool exit_zero = false;
  bool serves = false;
  ChildOptions children;
  // Parsed from the options above.
  std::optional<ChosenRuns> chosen;
  HuntPlan plan;
};

absl::Status CheckCompareOptions(CompareOptions& options) {
  OptionErrors errors;
  errors.Note(options.children.Parse());
  if (options.serves) return errors.first();
  errors.RefuseIf(options.baseline.empty(),
                  "compare needs --baseline, the command of the other build");
  auto chosen = options.choices.Open();
  if (!chosen.ok()) return chosen.status();
  if (!chosen->idle.refusal.ok()) return chosen->idle.refusal;
  options.chosen = *std::move(chosen);
  HuntPlan& plan = options.plan;
  plan.seed = options.seed;
  plan.jobs = static_cast<unsigned>(options.jobs.value_or(UsableCores()));
  if (!options.time.empty()) plan.time = errors.Take(ParseSpan(options.time), "--for");
  if (!options.runs.empty() || options.time.empty()) {
    const RunRange range =
        errors.Take(ParseRange(options.runs.empty() ? "1000" : options.runs), "--runs");
    plan.first = range.from;
    plan.runs = range.size();
  }
  FitPlanTo(*options.chosen->runs, plan);  // for the run seeds of a hunt with this seed
  plan.begins_with_load = options.chosen->protocol->has_load();
  return errors.first();
}

class OneComparison {
 public:
  explicit OneComparison(const CompareOptions& options)
      : options_(options), chosen_(*options.chosen), program_(options.context.program) {}

  int Run() {
    const absl::Status status = Compare();
    if (absl::IsCancelled(status)) return internal::Decide({.interrupted = true}).code;
    if (!status.ok()) return RefuseInput(status);
    const int code = internal::Decide(CollectEvidence()).code;
    options_.format == "json" ? WriteJson(code) : WriteText();
    return code;
  }

 private:
  absl::Status Compare() {
    const internal::BuildSetup setup =
        SetupOfBuilds(options_.baseline, options_.context, &chosen_, options_.children);
    std::vector<internal::BuildPair> pairs;
    while (pairs.size() < options_.plan.jobs) {
      auto pair = internal::BuildPair::Start(setup, *chosen_.protocol, Words(options_.ignore));
      if (!pair.ok()) return pair.status();
      pairs.push_back(*std::move(pair));
    }
    const auto facts = pairs[0].AskBoth({});
    if (!facts.ok()) return facts.status();
    if (auto status = internal::CheckSources(setup.own, (*facts)[0].facts); !status.ok())
      return internal::InFile("--baseline", status);
    if (options_.format == "human") {
      std::cout << "Comparing " << OneLine(chosen_.protocol->title()) << ": hunt seed "
                << options_.seed << "\n"
                << IntroduceBaseline(setup, *chosen_.protocol, (*facts)[0].facts) << std::flush;
    }
    ProgressLine line;
    auto compared = internal::CompareBuilds(pairs, options_.plan, [&line](const Comparison& now) {
      line.Update([&now](auto) {
        return absl::StrCat(Counted(now.runs, "run", "runs"), ", ", WithCommas(now.identical),
                            " identical");
      });
    });
    line.Clear();
    if (!compared.ok()) return compared.status();
    result_ = *std::move(compared);
    files_.resize(result_.groups.size());
    for (std::size_t i = 0; i < result_.groups.size() && i < options_.scenarios; ++i) {
      absl::Status status = internal::AddScenario(pairs[0], result_.groups[i]);
      if (absl::IsCancelled(status)) break;
      if (status.ok()) status = WriteScenarioOf(i);
      if (!status.ok()) return status;
    }
    return absl::OkStatus();
  }

  absl::Status WriteScenarioOf(std::size_t number) {
    const DifferenceGroup& group = result_.groups[number];
    if (!group.scenario.has_value()) return absl::OkStatus();
    if (folder_.empty()) {
      const auto temporary = internal::MakeTemporaryFolder();
      if (!temporary.ok()) return temporary.status();
      folder_ = *temporary;
    }
    files_[number] = folder_ + "/difference-" + GroupId(Headline(group.example)) + ".json";
    return WriteFile(files_[number],
                     WriteScenario(*group.scenario, chosen_.protocol->vocabulary(), ""));
  }

  internal::Evidence CollectEvidence() const {
    using Wish = internal::Evidence::Wish;
    return {.wish = options_.exit_zero ? Wish::kEither : Wish::kNoViolation,
            .checked = result_.runs,
            .violations = result_.groups.size(),
            .contradictions = result_.nondeterministic.size(),
            .undecided = result_.not_compared.size(),
            .not_run = options_.plan.time.has_value() ? 0 : options_.plan.runs - result_.runs,
            .interrupted = result_.interrupted};
  }

  std::string ReplayCommand(std::uint64_t run_seed) const {
    return program_.Typed(chosen_.ReplayArguments(run_seed));
  }

  void WriteGroup(std::size_t number) const {
    const DifferenceGroup& group = result_.groups[number];
    const Style style = StyleOfOutput();
    std::cout << "\n"
              << Colored(style.bold, OneLine(Headline(group.example)), style) << "; "
              << WithCommas(group.runs) << " of " << Counted(result_.runs, "run", "runs")
              << (group.examined < group.runs ? " (" + WithCommas(group.examined) + " examined)"
                                              : "")
              << "\n";
    for (const std::string& line : ShowBothVersions(group.example))
      std::cout << "  " << line << "\n";
    if (files_[number].empty()) {
      std::cout << "  Replay it: " << ReplayCommand(group.run_seed) << "\n";
      return;
    }
    constexpr std::size_t kMaxSteps = 20;
    const std::vector<scenario::Step>& steps = group.scenario->steps;
    std::cout << "  Scenario, with " << Counted(group.scenario->replicas, "replica", "replicas")
              << ":\n";
    const std::vector<std::string> lines =
        ShowStepsOf(*group.scenario, chosen_.protocol->vocabulary());
    for (std::size_t i = 0; i < lines.size() && lines.size() <= kMaxSteps; ++i)
      std::cout << "    " << OneLine(lines[i]) << "\n";
    if (steps.size() > kMaxSteps)
      std::cout << "    " << WithCommas(steps.size()) << " steps, in its file\n";
    std::cout << (group.has_check ? "  Its last step fails on the baseline. That step describes "
                                    "only this run, so later commits can break it.\n"
                                  : "")
              << "  Replay it: " << program_.Typed("replay " + ShellWord(files_[number])) << "\n";
  }

  void WriteText() const {
    const std::vector<DifferenceGroup>& groups = result_.groups;
    const std::size_t shown =
        std::min<std::size_t>(groups.size(), std::max<std::uint64_t>(options_.scenarios, 1));
    for (std::size_t i = 0; i < shown; ++i) WriteGroup(i);
    if (groups.size() > 1) {
      std::cout << "\nRuns, by their first difference:\n";
      for (const DifferenceGroup& group : groups) {
        const std::string count = WithCommas(group.runs);
        std::cout << std::string(7 - std::min<std::size_t>(7, count.size()), ' ') << count << "  "
                  << OneLine(Headline(group.example)) << "  (seed " << group.run_seed << ")\n";
      }
    }
    if (!groups.empty()) std::cout << "\n";
    for (const auto& [side, who] : {std::pair(StepComparer::kBefore, "the baseline has"),
                                    std::pair(StepComparer::kAfter, "this build has")}) {
      if (result_.only[side].empty()) continue;
      std::cout << "Not compared, because only " << who
                << " them: " << OneLine(absl::StrJoin(result_.only[side], ", ")) << "\n";
    }
    for (const std::string& name : Words(options_.ignore)) {
      if (!result_.used.contains(name))
        std::cout << "--ignore " << OneLine(name) << " applied to no difference.\n";
    }
    for (const auto& [seeds, what] :
         {std::pair(&result_.nondeterministic,
                    " did not repeat, so this build is not deterministic"),
          std::pair(&result_.not_compared, " could not be compared to the end")}) {
      if (seeds->empty()) continue;
      std::cout << Counted(seeds->size(), "run", "runs") << what << ": "
                << ReplayCommand(seeds->front()) << "\n";
    }
    if (result_.failing > 0) {
      std::cout << Counted(result_.failing, "identical run ends", "identical runs end")
                << " early on both builds, with a violation.\n";
    }
    if (result_.interrupted) std::cout << "Interrupted.\n";
    if (result_.runs == 0) {
      std::cout << "No run was compared.\n";
    } else if (groups.empty()) {
      std::cout
          << Counted(result_.identical, "run is", "runs are") << " identical.\n"
          << "If the change is meant to do something, as a bug fix is, no run has reached it.\n";
    } else {
      std::uint64_t differing = 0;
      std::uint64_t not_examined = 0;
      for (const DifferenceGroup& group : groups) {
        differing += group.runs;
        not_examined += group.runs - group.examined;
      }
      std::cout << WithCommas(differing) << " of " << Counted(result_.runs, "run", "runs")
                << (differing == 1 ? " differs" : " differ")
                << ". A difference need not be a bug.\nOnly the first difference of each run is "
                   "seen, so a common one can hide a rare one.\n";
      if (not_examined > 0) {
        std::cout << Counted(not_examined, "run was", "runs were")
                  << " not examined, but counted with runs that diverge in the same handler.\n";
      }
    }
  }

  void WriteJson(int code) const {
    Json differences = Json::array();
    for (std::size_t i = 0; i < result_.groups.size(); ++i) {
      const DifferenceGroup& group = result_.groups[i];
      Json json = ToJson(group.example);
      json["runs"] = group.runs;
      json["run_seed"] = std::to_string(group.run_seed);
      if (!files_[i].empty()) json["scenario_file"] = files_[i];
      json["examined"] = group.examined;
      json["is_test"] = group.has_check;
      differences.push_back(std::move(json));
    }
    const Json summary = {{"runs", result_.runs},
                          {"identical", result_.identical},
                          {"identical_failing", result_.failing},
                          {"not_compared", result_.not_compared.size()},
                          {"is_abridged", false},
                          {"nondeterministic", result_.nondeterministic.size()},
                          {"only_baseline", result_.only[StepComparer::kBefore]},
                          {"only_this_build", result_.only[StepComparer::kAfter]},
                          {"differences", std::move(differences)},
                          {"exit_code", code}};
    std::cout << JsonLine(Json{{"compare", summary}}) << "\n";
  }

  const CompareOptions& options_;
  const ChosenRuns& chosen_;
  const Program& program_;
  Comparison result_;
  std::string folder_ = options_.out;
  std::vector<std::string> files_;  // the scenario of each group; empty: it has none
};

int RunCompare(const CompareOptions& options) {
  if (!options.serves) return OneComparison(options).Run();
  internal::ServeBuild(ThisBuild(options.context, options.choices.defect(), options.children),
                       STDIN_FILENO, STDOUT_FILENO);
  return kDone;
}

}  // namespace

CommandWork CompareCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<CompareOptions>(context);
  command.AddExample("--baseline old/my-log", "List what this build does differently");
  command.AddExample("--baseline old/my-log --ignore Append.sent_at -o changes",
                     "Leave out one field, and keep a scenario for each difference");
  command.Group("Comparison");
  command.Add("--baseline", options->baseline, kBaselineHelp);
  command.Add("--ignore", options->ignore,
              "Do not compare these fields, message types or timers, such as Append.sent_at,Ping");
  command.Add("--runs", options->runs,
              "Compare N runs, or the range FROM..TO (excluding TO). Default: 1000 without --for");
  command.Add("--for,--timeout", options->time, "Start no run after this time, such as 2m");
  command.Add("--seed", options->seed, "The hunt seed: a number or a commit hash")
      .AcceptsCommitHash();
  command.Add("--jobs", options->jobs, "Number of runs at a time. Default: one per core")
      .Between(1, 256);
  command.Add("--scenarios", options->scenarios,
              "Shrink a run to a scenario for the N most frequent differences");
  command.Add("-o,--out", options->out, "Write those scenarios to this directory").IsFolder();
  command.Add("--format", options->format, "How to print the result").OneOf({"human", "json"});
  command.AddFlag("--exit-zero", options->exit_zero,
                  "Exit with 0 even if runs differ. Other exit codes are unchanged");
  command.AddHiddenFlag(kServeRuns, options->serves);
  options->choices.AddTo(command, context.program, "protocol,--protocol", "The protocol");
  options->children.AddTo(command);
  command.OnlyIf(
      {"--in-process"}, [] { return false; }, "here: each build has processes of its own");
  command.Usual({"--baseline", "--ignore", "--runs", "--for", "--seed", "--out", "--exit-zero"});
  return {.run = [options] { return RunCompare(*options); },
          .check = [options] { return CheckCompareOptions(*options); },
          .chosen = &options->chosen};
}

}  // namespace stampede
