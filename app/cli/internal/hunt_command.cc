// The flags of `stampede hunt`, which makes random runs until one violates an invariant.
#include <iostream>
#include <random>
#include <unistd.h>

#include "stampede/cli/internal/baseline/baseline.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/hunt/members_text.h"
#include "stampede/cli/internal/hunt/one_hunt.h"
#include "stampede/cli/internal/hunt_text.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/maelstrom_options.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/cli/internal/sabotage_text.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/folder/hunt_folder.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/hunt/runs/second_process.h"
#include "stampede/replay/process/usable_machine.h"

namespace stampede {
namespace {

void RestoreLimitsToResume(HuntArguments& options) {
  if ((!options.resume && !options.resume_with_this_build) || options.serve_repetitions) return;
  const auto before = ReadHuntFolder(options.out);
  if (!before.ok()) return;  // the hunt starts a new directory, or says why not
  const std::string typed = options.children.Arguments();
  options.children = options.children.For(before->hunt.limits);
  if (options.children.Arguments() != typed) {
    options.limit_note = "using the hunt's limits:" + options.children.Arguments();
  } else if (!before->hunt.limits.has_value() && typed.empty()) {
    options.limit_note =
        "the directory does not store its limits. If the hunt had --step-timeout or "
        "--memory, pass it again";
  }
}

absl::Status CheckHuntArguments(HuntArguments& options) {
  auto chosen = options.choices.Open();
  if (!chosen.ok()) return chosen.status();
  if (!chosen->idle.refusal.ok()) return chosen->idle.refusal;
  options.chosen = *std::move(chosen);
  OptionErrors errors;
  if (!options.runs.empty()) options.whole = errors.Take(ParseRange(options.runs), "--runs");
  options.shard = errors.Take(options.shard_options.Parse());
  const bool is_shard = options.shard.has_value();
  errors.RefuseIf(is_shard && (options.runs.empty() || !options.seed.has_value()),
                  "a shard needs both --runs N and --seed S, with the same values in all shards");
  if (!errors.first().ok()) return errors.first();

  const RunRange part =
      is_shard ? PartOf(options.whole, options.shard->index, options.shard->count) : options.whole;
  HuntPlan& plan = options.plan;
  plan.seed = options.seed.has_value()
                  ? *options.seed
                  : std::uint64_t{std::random_device()()} << 32 | std::random_device()();
  plan.jobs = static_cast<unsigned>(options.jobs.value_or(UsableCores()));
  plan.keep_going |= is_shard;
  plan.most_findings =
      options.most_findings == 0 || is_shard ? ~std::size_t{0} : options.most_findings;
  if (options.check_determinism) options.repeat_every = 1;
  plan.repeat_every = options.repeat_every.value_or(HuntPlan::kRepeatEvery);
  plan.repeat_rate_falls = !options.repeat_every.has_value();
  plan.first = part.from;
  plan.runs = part.size();
  if (!options.time.empty() || options.runs.empty()) {
    plan.time = errors.Take(ParseSpan(options.time.empty() ? "60s" : options.time));
  }
  errors.Note(options.children.Parse());
  options.children = options.children.For(options.chosen->start_check.limits);
  if (!options.shrink_for.empty()) options.shrink_time = errors.Take(ParseSpan(options.shrink_for));
  errors.Note(ParseAllowance(options.allow_undecided).status(), "--allow-undecided");
  options.possible_faults = PossibleFaults(*options.chosen->runs);
  std::vector<std::string> require = options.context.required;
  require.insert(require.end(), options.require.begin(), options.require.end());
  options.required = errors.Take(
      ParseRequired(require, *options.chosen->protocol, options.possible_faults), "--require");
  errors.RefuseIf(options.dry_run && options.format == "junit",
                  "--dry-run has no test results to report: use --format human or json");
  errors.RefuseIf(options.sabotage && options.dry_run,
                  "--sabotage and --dry-run cannot be combined");
  errors.RefuseIf(options.allow_known && options.corpus.empty(), "--allow-known needs --corpus");
  errors.RefuseIf(options.out.empty() && (options.resume || options.resume_with_this_build),
                  "--resume needs --out, the directory of the hunt");
  if (errors.first().ok()) RestoreLimitsToResume(options);
  return errors.first();
}

// Hunts for two seconds and estimates how much a full hunt would cover.
int DryRun(const HuntArguments& options) {
  HuntPlan plan = options.plan;
  plan.time = std::chrono::seconds(2);
  plan.keep_going = true;
  const auto measured = HuntWith(options.children.runner(), plan, *options.chosen->runs,
                                 ListenForInterrupts(), {}, kProgressInterval);
  if (!measured.ok()) return RefuseInput(measured.status());
  if (measured->totals.runs == 0) {
    return RefuseInput(absl::InvalidArgumentError("no run finished within 2 s"), "--dry-run");
  }
  const std::vector<internal::ListedClass> members = options.chosen->protocol->members();
  if (options.human()) {
    std::cout << ShowMembers(members) << ShowPlan(*measured, options.plan, options.core_hours);
  } else {
    std::cout << JsonLine(Json{{"dry_run",
                                {{"runs", measured->totals.runs},
                                 {"events", measured->totals.events},
                                 {"core_seconds", measured->core_time.count()},
                                 {"members", MembersAsJson(members)}}}})
              << "\n";
  }
  // It only measures, so its findings do not count.
  return internal::Decide({.checked = measured->totals.runs, .interrupted = measured->interrupted})
      .code;
}

void NoteWhatHasNoEffect(Subcommand& command, const HuntArguments& options) {
  const auto unless = [](const bool& flag) { return [&flag] { return !flag; }; };
  command.OnlyIf(
      {"--most-findings"},
      [&options] { return options.plan.keep_going && !options.shard.has_value(); },
      "without --keep-going, or in a shard");
  command.OnlyIf(
      {"--core-hours"}, [&options] { return options.dry_run; }, "without --dry-run");
  command.OnlyIf({"--shrink-for", "--shrink-runs"}, unless(options.no_shrink), "with --no-shrink");
  command.OnlyIf({"--repeat-every"}, unless(options.check_determinism), "with --check-determinism");
  command.OnlyIf({"--exit-zero"}, unless(options.expect_finding), "with --expect-finding");
  const std::vector<std::string> of_findings = {
      "--out",     "--resume",         "--corpus",    "--history",         "--coverage",
      "--require", "--expect-finding", "--exit-zero", "--allow-undecided", "--baseline"};
  command.OnlyIf(
      {"--allow-known"}, [&options] { return options.baseline.empty(); },
      "with --baseline, which decides what is old");
  command.OnlyIf(of_findings, unless(options.dry_run), "with --dry-run");
  command.OnlyIf(of_findings, unless(options.sabotage), "with --sabotage");
}

void AddHowLong(Subcommand& command, HuntArguments& options) {
  command.Group("Duration");
  command.Add("--runs", options.runs, "Execute N runs, or the range FROM..TO (excluding TO)");
  command.Add("--for,--timeout", options.time,
              "Stop after this time, such as 10m. Default: 60s without --runs, else no limit");
  command
      .Add("--seed", options.seed,
           "The hunt seed: a number or a commit hash. Default: random, and printed")
      .AcceptsCommitHash();
  command.Add("--jobs", options.jobs, "Number of worker processes. Default: one per core")
      .Between(1, 256);
  command.AddFlag("--keep-going", options.plan.keep_going, "Do not stop at the first violation");
  command.Add("--most-findings", options.most_findings,
              "With --keep-going, stop after N failing runs. 0: no limit, as in a shard");
}

void AddFindings(Subcommand& command, HuntArguments& options) {
  command.Group("Findings and output");
  command
      .Add("-o,--out", options.out,
           "Save the hunt in this directory: its progress, and a scenario, trace and HTML report "
           "for each invariant and kind that fails")
      .IsFolder();
  command.Add("--format", options.format, "How to print the result")
      .OneOf({"human", "json", "junit"});
  command
      .Add("--history", options.history,
           "Write the clients' operations and results to this file, for `check`. Uses the run of "
           "the first finding, or else the first run")
      .IsOutputFile(options.history);
  command.AddFlag(
      "--coverage", options.coverage,
      "Count each fault, mark, message and change of status, and the strategies and repetitions. "
      "With a workload, show messages per operation and latencies");
  command.AddFlag("--whole", options.whole_findings,
                  "Print every step of a finding, with all fields");
  command.AddFlag("--no-shrink", options.no_shrink, "Do not shrink findings");
  command.Add("--shrink-runs", options.shrink_runs, "Shrink each finding in about N runs");
  command.Add("--shrink-for", options.shrink_for,
              "Shrink each finding for at most this time. Without this and --shrink-runs "
              "the limit is a number of events, so that a busy machine gives the same scenario");
}

void AddVerdict(Subcommand& command, HuntArguments& options) {
  command.Group("Verdict");
  command.Add("--baseline", options.baseline,
              std::string(kBaselineHelp) +
                  ". Exit code 1 only for a new failure, and 4 if that is inconclusive");
  command.AddFlag("--sabotage", options.sabotage,
                  "Test the invariants: inject several generic bugs from outside the protocol, and "
                  "hunt each. Exit code 1 if one goes unnoticed");
  command.Add("--require", options.require,
              "Fail if one of these marks or faults was never covered, such as a,b, or all; see `" +
                  options.context.program.Typed("list marks") + "`. Shards leave this to merge");
  command.Add("--allow-undecided", options.allow_undecided,
              "Accept N undecided runs, such as 20 or 1%");
  command.AddFlag("--expect-finding", options.expect_finding,
                  "Exit with 0 if a violation was found and with 1 if not, to test a planted "
                  "defect in CI. Other exit codes are unchanged");
  command.AddFlag("--exit-zero", options.exit_zero,
                  "Exit with 0 even if there are violations, so that a scheduler does not treat "
                  "the job as failed");
  command.Add("--repeat-every", options.repeat_every,
              "Repeat the first run and one in N of the others, in the same and in a second "
              "process, to check that the protocol is deterministic. 0: repeat none. "
              "Default: 50, rising to 500 between run 1000 and run 5000");
  command.AddFlag("--check-determinism", options.check_determinism,
                  "Repeat every run, like --repeat-every 1");
  command.AddHiddenFlag(kServeRepetitions, options.serve_repetitions);
}

void AddLongHunts(Subcommand& command, HuntArguments& options) {
  command.Group("Long hunts");
  command.AddFlag("--resume", options.resume,
                  "Continue the hunt in --out, if there is one, from where it was killed or ended");
  command.AddFlag("--resume-with-this-build", options.resume_with_this_build,
                  "Like --resume, even if a different build started the hunt");
  options.shard_options.AddTo(command);
  command
      .Add("--corpus", options.corpus,
           "A directory of earlier findings. The hunt runs them first and adds new ones")
      .IsFolder();
  command.AddFlag("--allow-known", options.allow_known,
                  "Do not count corpus entries that still fail. Random runs that fail always "
                  "count: to suppress old failures there, use --baseline");
  command.AddFlag("--dry-run", options.dry_run,
                  "List what the protocol declares and the defaults in force, then hunt for two "
                  "seconds and estimate what --core-hours would cover");
  command.Add("--core-hours", options.core_hours, "The number of core-hours for --dry-run");
}

int RunHunt(const HuntArguments& options) {
  LetChildrenPrintToError(!options.human());
  if (options.serve_repetitions) {
    ServeRepetitions(*options.chosen->runs, STDIN_FILENO, STDOUT_FILENO);
    return kDone;
  }
  if (options.sabotage) {
    return ShowSabotageAudit(*options.chosen, options.plan, options.children.runner(),
                             options.format, options.context.program);
  }
  if (options.dry_run) return DryRun(options);
  std::vector<internal::Caveat> caveats = internal::CaveatsOf(*options.chosen->runs);
  const ChosenRuns& chosen = *options.chosen;
  caveats.insert(caveats.end(), chosen.start_caveats.begin(), chosen.start_caveats.end());
  // The file was played under its own limits, and these runs may have others.
  const std::string off =
      WhyCheckIsOff(*chosen.protocol, chosen.start_check, options.children.enforced());
  if (!off.empty() && !HasCaveat(caveats, internal::CaveatKind::kStale))
    caveats.push_back(MakeCaveat(internal::CaveatKind::kStale, {off}));
  const auto baseline =
      StartBaseline(options.baseline, options.context, &*options.chosen, options.children, caveats);
  if (!baseline.ok()) return RefuseInput(baseline.status(), "--baseline");
  return RunOneHunt(options, baseline->get(), std::move(caveats));
}

}  // namespace

CommandWork HuntCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<HuntArguments>(context);
  command.AddExample("--for 5m", "Hunt for five minutes on all cores, until the first violation");
  command.AddExample("--runs 1000 --seed 1 --format junit",
                     "The same 1,000 runs each time, for CI");
  command.AddExample("--for 8h --keep-going -o found",
                     "Hunt overnight, and save a scenario and a report for each kind of failure");

  if (context.takes_node) {
    command.AddExample(
        R"(--node "python3 node.py")",
        "Hunt your own nodes in Python or Go. Every command but explore takes --node");
    command.AddExample("--cluster cluster.json", "Hunt real, unmodified servers");
  }
  AddHowLong(command, *options);
  options->choices.AddTo(command, context.program, "protocol,--protocol",
                         "The protocol; `" + context.program.Typed("list protocols") +
                             "` lists them. Or a file, as for --from");
  AddFindings(command, *options);
  AddVerdict(command, *options);
  AddLongHunts(command, *options);
  if (context.takes_node) AddMaelstromOptions(command);
  options->children.AddTo(command);
  command.Usual({"--runs", "--for", "--seed", "--jobs", "--replicas", "--defect", "--keep-going",
                 "--baseline", "--out", "--faults", "--coverage", "--in-process"});
  NoteWhatHasNoEffect(command, *options);
  return {.run = [options] { return RunHunt(*options); },
          .check = [options] { return CheckHuntArguments(*options); },
          .chosen = &options->chosen};
}

}  // namespace stampede
