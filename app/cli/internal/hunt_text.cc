#include "stampede/cli/internal/hunt_text.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <iostream>

#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "stampede/cli/internal/finding_reporter.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/text/node_language.h"
#include "stampede/hunt/internal/summary_formats.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/hunt/runs/hunt_summary.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// The packages for Python and Go replace the clocks and random numbers of their libraries.
const char* UsualSourcesOfChance() {
  switch (internal::LanguageOfNodes()) {
    case internal::NodeLanguage::kCpp:
      return "no static variables,\nno clock, no std::rand(), no addresses, no hash map iteration "
             "order,\nno uninitialized memory, no padding of structs in messages or records";
    case internal::NodeLanguage::kCLibrary:
    case internal::NodeLanguage::kRustLibrary:
      return "no global variables,\nno addresses, no uninitialized memory, no padding of structs "
             "in "
             "messages or records";
    case internal::NodeLanguage::kPython:
      return "no library state,\nno id(), no iteration over sets of objects, no clock or "
             "randomness from an extension module";
    case internal::NodeLanguage::kGo:
      return "no global variables,\nno map iteration order, no goroutines, no select, no addresses";
    case internal::NodeLanguage::kOther:
    case internal::NodeLanguage::kMaelstrom: break;
  }
  return "no global variables,\nno threads, no real clock or randomness, no addresses, no hash map "
         "iteration order";
}

std::string ShowTally(std::string_view name, const Tally& tally, std::uint64_t runs,
                      const Style& style) {
  char text[256];
  const auto width = static_cast<int>(name.size());
  if (tally.times == 0) {
    std::snprintf(text, sizeof(text), "    %-50.*s %14s", width, name.data(), "never");
    return Colored(style.yellow, text, style) + "\n";
  }
  const auto all = static_cast<double>(runs);
  std::snprintf(text, sizeof(text), "    %-50.*s %14s   in %5.1f%% of runs %10.2f per run\n", width,
                name.data(), WithCommas(tally.times).c_str(),
                100.0 * static_cast<double>(tally.runs) / all,
                static_cast<double>(tally.times) / all);
  return text;
}

// One line for each fault.
std::string ShowStruck(const StruckTable& table, const Style& style) {
  std::string text;
  for (const StruckTable::Row& row : table.rows) {
    std::string counts;
    std::string never;
    for (std::size_t i = 0; i < table.statuses.size(); ++i) {
      const Tally& tally = row.tallies[i];
      std::string& list = tally.times == 0 ? never : counts;
      list += (list.empty() ? "" : "; ") + table.statuses[i];
      if (tally.times > 0) list += " " + WithCommas(tally.times);
    }
    if (!never.empty()) never = Colored(style.yellow, "never: " + never, style);
    text += "    " + row.fault +
            std::string(row.fault.size() < 14 ? 14 - row.fault.size() : 1, ' ') + counts +
            (counts.empty() || never.empty() ? "" : "; ") + never + "\n";
  }
  return text.empty()
             ? ""
             : "  Faults injected into replicas, by the replica's status at the time:\n" + text;
}

// A run of binaries can take seconds.
std::string RunsASecond(double rate) {
  char text[16];
  std::snprintf(text, sizeof(text), "%.2f", rate);
  return (rate < 10 ? text : Rounded(rate)) + " runs/s";
}

std::string Speed(std::uint64_t runs, std::uint64_t events, double seconds) {
  return RunsASecond(static_cast<double>(runs) / seconds) + ", " +
         Rounded(static_cast<double>(events) / seconds) + " events/s";
}

double SecondsOf(std::chrono::duration<double> elapsed) {
  return elapsed.count() > 0 ? elapsed.count() : 1;
}

std::string ShowNeverCameUp(const HuntSummary& summary, const Style& style) {
  if (summary.state.counts.runs == 0) return "";
  NamedTotals totals = CoveredTotals(summary.state.counts);
  // The message types of a simulated kernel are not the user's code.
  if (summary.outline().Has("servers")) totals.received.clear();
  const std::vector<std::string> never = NeverCameUp(totals, summary.state.possible_faults);
  constexpr std::size_t kMostNames = 6;
  if (never.empty()) return "";
  const std::size_t shown = std::min(kMostNames, never.size());
  std::string names =
      absl::StrJoin(never.begin(), never.begin() + static_cast<std::ptrdiff_t>(shown), ", ");
  if (never.size() > shown) names += " and " + std::to_string(never.size() - shown) + " more";
  return Colored(style.yellow, "Never covered: " + names, style) + "\n";
}

std::string ShowCoverage(const NamedCounts& totals) {
  if (totals.runs == 0) return "";
  const NamedTotals named = CoveredTotals(totals);
  std::string counts;
  const auto add = [&](const char* what, const std::vector<NamedTally>& tallies) {
    if (tallies.empty()) return;
    const auto came_up = std::count_if(tallies.begin(), tallies.end(),
                                       [](const auto& each) { return each.tally.times > 0; });
    counts += (counts.empty() ? "" : ", ") + std::to_string(came_up) + " of " +
              std::to_string(tallies.size()) + " " + what;
  };
  add("marks", named.marks);
  add("message types", named.received);
  add("fault types", named.faults);
  add("fault/status pairs", named.struck);
  return "Covered: " + counts + "\n";
}

std::string ShowTotals(const NamedCounts& totals, const Style& style) {
  if (totals.runs == 0) return "";
  NamedTotals named = totals.named;
  named.faults.push_back({"(a partition or cut of any kind)", totals.cuts});
  std::string text;
  const auto add = [&](const char* title, const std::vector<NamedTally>& tallies) {
    if (!tallies.empty()) text += "  " + std::string(title) + "\n";
    for (const auto& [name, tally] : tallies) text += ShowTally(name, tally, totals.runs, style);
  };
  std::vector<NamedTally> checks;
  for (const CheckTally& count : totals.checks) {
    if (count.runs_on > 0) checks.push_back({count.check + ": " + count.unit, count.tally});
  }
  add("What was checked:", checks);
  add("Faults:", named.faults);
  add("Faults injected into replicas, by role:", named.by_role);
  add("Replica crashes during a step, by the step's input:", named.crash_points);
  add("What the protocol did:", named.marks);
  add("Messages received:", named.received);
  add("Replica timers:", named.timers);
  add("Replica status changes:", named.transitions);
  text += ShowStruck(TableOf(named.struck), style);
  return text;
}

std::string ShowPerformance(const Performance& run) {
  if (run.operations == 0) return "";
  const auto line = [](const std::string& title, const Latencies& spans) {
    if (spans.count == 0) return std::string();
    return title + Decimal("median %.1f ms", static_cast<double>(spans.median) / 1e3) +
           Decimal(", maximum %.1f ms\n", static_cast<double>(spans.maximum) / 1e3);
  };
  const double each = static_cast<double>(run.messages) / static_cast<double>(run.divisor());
  return (run.has_load != Performance::kNoLoad ? "The run with your load"
                                               : "The run with the most operations") +
         (" (run seed " + std::to_string(run.seed) + "), in virtual time:\n") +
         Decimal("  messages between nodes        %.2f per operation: ", each) +
         WithCommas(run.messages) + " for " + Counted(run.divisor(), "operation", "operations") +
         "\n" + line("  response latency              ", run.answers) +
         line("  until all nodes show a value  ", run.stable) +
         (run.has_load == Performance::kLoadEndedEarly
              ? "  A flood of messages ended the load early.\n"
              : "");
}

std::string ShowRunsMade(const HuntSummary& summary, const internal::Verdict& verdict) {
  const HuntState& state = summary.state;
  const NamedCounts& totals = summary.state.counts;
  if (totals.runs == 0) return "";
  const auto span = [](double seconds) {
    return ShowSpan(static_cast<std::int64_t>(seconds * 1e6));
  };
  const double seconds =
      SecondsOf(std::chrono::duration<double>(state.seconds - state.shrink_seconds));
  std::string text = Counted(totals.runs, "run, ", "runs, ") +
                     Counted(totals.events, "event, ", "events, ") +
                     ShowSpan(totals.virtual_time.microseconds()) + " of virtual time in " +
                     span(seconds) + " (" + Speed(totals.runs, totals.events, seconds) + ")";
  text += state.shrink_seconds > 0 ? ", " + span(state.seconds) + " with shrinking\n" : "\n";
  if (totals.halted > 0) {
    const bool has_disabled = HasCaveat(verdict.caveats, internal::CaveatKind::kLivenessDisabled);
    text += Counted(totals.halted, "run", "runs") +
            " ended with work unfinished (not a violation): the failures exceeded the protocol's "
            "fault model" +
            (has_disabled ? ", or that part of liveness is not checked.\n" : ".\n");
  }
  if (totals.brief > 0 && summary.failing_runs() == 0) {
    text += Counted(totals.brief, "run was", "runs were") + " checked for safety only.\n";
  }
  if (summary.was_interrupted()) text += "Interrupted.\n";
  return text;
}

// Whether anything was found. Empty if ShowNondeterminism() has the verdict.
std::string ShowOutcome(const HuntSummary& summary, const internal::Verdict& verdict,
                        const Style& style) {
  const NamedCounts& totals = summary.state.counts;
  const std::uint64_t failing = summary.failing_runs();
  if (failing == 0 && !summary.damaged.empty()) return "";  // those files may have held findings
  if (totals.runs == 0 && failing == 0) {
    // The corpus alone can decide a hunt.
    if (!verdict.passed() && summary.violations() == 0 && !summary.conditions().expects_finding)
      return "No run finished, so the hunt is undecided.\n";
    return summary.state.unfinished.empty() && !summary.was_interrupted()
               ? "No new runs were tried.\n"
               : "No new run finished.\n";
  }
  if (failing > 0) {
    const std::string violating = Counted(failing, "run violates", "runs violate");
    std::string text = Colored(style.red, violating + " an invariant.", style);
    for (const Finding& extra : summary.extra) {
      text += " Another job executed run " + std::to_string(extra.run) + " (run seed " +
              std::to_string(extra.outcome.seed) + "), which violates " +
              extra.outcome.violation->invariant + ".";
    }
    return text + "\n";
  }
  if (!summary.findings.empty()) return "";
  std::vector<std::string> buts;
  if (totals.performance.has_load == Performance::kLoadEndedEarly)
    buts.emplace_back("the load ended early");
  if (totals.undecided > 0)
    buts.push_back(Counted(totals.undecided, "run is", "runs are") + " undecided");
  if (!summary.state.unfinished.empty()) {
    buts.push_back(Counted(summary.state.unfinished.size(), "run was", "runs were") +
                   " not finished");
  }
  for (const internal::Caveat& caveat : verdict.caveats) {
    if (!caveat.brief.empty() && std::ranges::find(buts, caveat.brief) == buts.end())
      buts.push_back(caveat.brief);
  }
  const std::string but = absl::StrJoin(buts, ", and ");
  if (but.empty()) return Colored(style.green, "Nothing found.", style) + "\n";
  return Colored(style.yellow, "Nothing found, but " + but + ": see above.", style) + "\n";
}

std::string ShowCost(const HuntState& state) {
  if (state.counts.runs == 0) return "";
  const std::string text =
      "It took " + ShowSpan(static_cast<std::int64_t>(state.core_seconds * 1e6)) + " of CPU time.";
  if (state.counts.fewest_events == NamedCounts().fewest_events) return text + "\n";  // all failed
  return text + " The shortest run had " + WithCommas(state.counts.fewest_events) + " events.\n";
}

// What the repetitions of runs have not shown.
std::string ShowUnrepeated(const HuntState& state) {
  if (state.counts.runs == 0) return "";
  if (state.repeated_runs == 0) {
    return "No run was repeated, so determinism was not checked.\n";
  }
  std::string text;
  for (const std::string& unseen : state.same_in_second_process) {
    text += "Dependence on " + unseen +
            " was not checked: a second process has the same values (address " +
            "randomization is off, or the program is not position-independent).\n";
  }
  return text;
}

std::string ShowRepetitions(const HuntSummary& summary, unsigned jobs) {
  const HuntState& state = summary.state;
  const double job_seconds =
      jobs > 0 ? state.seconds * jobs : std::max(state.seconds, state.core_seconds);
  if (state.repeated_runs == 0) return "";
  const auto share = [](double part, double whole) {
    return Decimal("%.1f%%", whole > 0 ? 100 * part / whole : 0.0);
  };
  std::string text =
      "To check determinism, " + Counted(state.repeated_runs, "run was", "runs were") +
      " repeated (" +
      share(static_cast<double>(state.repeated_runs), static_cast<double>(state.counts.runs)) +
      " of all, in " + share(state.repetition_seconds, job_seconds) +
      " of the time), after another run";
  if (state.repeated_in_second_process == state.repeated_runs) {
    text += " and in a second process";
  } else {
    text += ", " +
            (state.repeated_in_second_process == 0 ? "none"
                                                   : WithCommas(state.repeated_in_second_process)) +
            " in a second process";
  }
  if (!state.no_second_process.empty()) text += ": " + state.no_second_process;
  text += ".\n";
  if (!summary.nondeterministic().empty()) return text;
  text += "All repetitions gave the same result.\n";
  if (state.second_opinions == 0) return text;
  return text + "The offline history checker rechecked " +
         Counted(state.second_opinions, "run", "runs") + " and agrees.\n";
}

std::string ShowNondeterminism(const HuntSummary& summary, const Style& style) {
  const std::vector<Nondeterminism> nondeterministic = summary.nondeterministic();
  if (nondeterministic.empty()) return "";
  const Nondeterminism& first = nondeterministic.front();
  if (first.where == RepeatedIn::kSecondOpinion) {
    return Colored(style.red, "Two checkers disagree.", style) + "\nRun seed " +
           std::to_string(first.run_seed) + ": " + first.what + ".\nThis is a bug in Stampede" +
           internal::Hint(", or HistoryOf depends on more than its arguments", "") +
           ".\n`replay` with --history writes the history, for `check`.\n";
  }
  if (first.where == RepeatedIn::kAlone) {
    return Colored(style.red, "State left by one run changes another.", style) + "\nRun seed " +
           std::to_string(first.run_seed) + ": " + first.what +
           ".\nA step may depend only on its state and its input: " +
           internal::Hint(
               "no static variables. Or a step\nhas corrupted memory: build with "
               "-fsanitize=address.\n",
               "no global variables,\nnot even in the libraries that it calls.\n");
  }
  std::string text = Colored(style.red,
                             "The protocol is not deterministic: " +
                                 Counted(nondeterministic.size(), "run", "runs") +
                                 " gave a different result when repeated.",
                             style) +
                     "\nRun seed " + std::to_string(first.run_seed);
  if (first.where == RepeatedIn::kSecondProcess) text += ", repeated in a second process";
  const std::string where =
      summary.is_stored() ? "resume the hunt to see the first step that differs."
      : summary.difference.has_value()
          ? Show(*summary.difference)
          : "further repetitions agreed with each other.\nAn earlier run may have left state "
            "behind" +
                std::string(internal::Hint(": in a static that is initialized once,\nor in a "
                                           "member of an invariant that its Start does not reset.",
                                           "."));
  return text + ": " + where +
         "\nA step may depend only on its state and its input: " + UsualSourcesOfChance() + ".\n";
}

std::string ShowGroups(const HuntSummary& summary, const std::string& out, const Style& style) {
  std::string text;
  for (const HuntGroup& each : summary.groups) {
    const RecordedGroup& group = each.group;
    text += "\n" + std::string(style.bold) + std::string(style.red) + "VIOLATION " +
            OneLine(group.invariant) + std::string(style.plain) + "\n  " + OneLine(group.summary) +
            "\n  Group " + OneLine(group.id) + ": " + Counted(each.count, "run", "runs") +
            ", shown by run " + std::to_string(group.run) + "\n";
    if (each.folder.empty()) {
      text += "  Its report has not been written yet\n";
    } else {
      const std::string folder = out.empty() ? each.folder : out + "/groups/" + group.id;
      text += "  Finding:     " + OneLine(folder) + "/story.txt" +
              (group.actions > 0 ? ", " + std::to_string(group.actions) + " actions" : "") + "\n";
    }
    for (const std::string& line : CommandsOf(each.ReportOrStub())) text += "  " + line + "\n";
  }
  return text;
}

// The arguments of a hunt of these runs with the conditions of the stored hunt. A directory must
// not choose a program or a path, so those are placeholders.
std::string ArgumentsToFill(const HuntSummary& summary, const RunRange& runs) {
  const HuntDescription& hunt = summary.hunt;
  const HuntConditions& conditions = summary.conditions();
  const std::string protocol = ShellWord(hunt.protocol);
  std::string text =
      "hunt " + protocol + " --seed " + std::to_string(hunt.hunt_seed) +
      std::string(absl::StripPrefix(summary.replay_options, " --protocol " + protocol)) +
      internal::AsArguments(hunt.limits);
  if (hunt.build.find(kBaselineInBuild) != std::string::npos) text += " --baseline PROGRAM";
  if (conditions.corpus.entries_run > 0) text += " --corpus CORPUS";
  if (conditions.corpus.allows_known()) text += " --allow-known";
  if (conditions.expects_finding) text += " --expect-finding";
  if (conditions.allow_undecided != HuntConditions().allow_undecided)
    text += " --allow-undecided " + ShellWord(conditions.allow_undecided);
  if (hunt.repeat_every != HuntPlan::kRepeatEvery)
    text += " --repeat-every " + std::to_string(hunt.repeat_every);
  if (runs.size() > HuntPlan().most_findings) text += " --most-findings 0";  // as in a shard
  return text + " --runs " + ShowRange(runs) + " --keep-going --out DIR";
}

// What is missing from the directories, or in them twice.
std::string ShowDirectories(const HuntSummary& summary, const Program& program,
                            const Style& style) {
  const auto warning = [&](const std::string& what) { return Colored(style.yellow, what, style); };
  std::string text;
  for (const std::string& unread : summary.unread) text += "Not read: " + OneLine(unread) + "\n";
  if (summary.builds.size() > 1) {
    text +=
        warning(std::to_string(summary.builds.size()) +
                " different builds executed these runs: one run seed may give different runs.") +
        "\n";
  }
  if (!summary.made_twice.empty()) {
    text += "Counted twice, because they are in more than one directory: runs " +
            ShowRanges(summary.made_twice) + "\n";
  }
  if (!summary.not_covered.empty()) {
    text += warning(WithCommas(summary.not_covered.size()) + " runs are not covered:") + " " +
            ShowRanges(summary.not_covered) + "\n  Run them, each range in its own directory: " +
            program.Typed(ArgumentsToFill(summary, summary.not_covered.ranges().front())) + "\n";
  }
  if (!summary.damaged.empty())
    text += warning("Some files are missing, so there may be more findings.") + "\n";
  return text;
}

std::string ShowSummary(const HuntSummary& summary, const internal::Verdict& verdict,
                        const SummaryOutput& output) {
  const Style style = StyleOfOutput();
  const HuntState& state = summary.state;
  const bool has_found = summary.failing_runs() > 0;
  // A hunt has just printed its findings, and a long summary would push them off the screen.
  const bool is_short = has_found && !summary.is_stored();
  std::vector<internal::Caveat> caveats = verdict.caveats;
  std::erase_if(caveats,
                [&](const auto& one) { return std::ranges::count(output.shown, one) > 0; });
  std::string text = (is_short ? "\n" : "") + ShowCaveats(caveats, style);
  if (output.coverage) text += internal::ShowCaveats(verdict.remarks);
  if (!is_short) text += ShowNeverCameUp(summary, style);
  if (const auto& off = summary.conditions().faults_off; !is_short && !off.empty())
    text += OneLine("Faults that are off: " + absl::StrJoin(off, ", ")) + "\n";
  if (output.coverage) text += ShowTotals(state.counts, style) + "\n";
  if (summary.is_stored() || (output.coverage && !is_short))
    text += ShowCoverage(state.counts) + output.strategies + ShowCost(state);
  if (!has_found && (output.coverage || !state.no_second_process.empty()))
    text += ShowRepetitions(summary, output.jobs);
  if (output.coverage || state.counts.performance.has_load != Performance::kNoLoad)
    text += ShowPerformance(state.counts.performance);
  text += ShowRunsMade(summary, verdict);
  if (!has_found) text += ShowUnrepeated(state);
  text += ShowDirectories(summary, output.program, style) + ShowOutcome(summary, verdict, style);
  if (summary.is_stored()) text += ShowGroups(summary, output.merged_folder, style);
  // The finding says all that an overview of its run would.
  if (summary.failing_runs() > 1 || summary.is_stored())
    text += ShowOverview(summary.overview(), output.replay_command);
  if (summary.failing_runs() > 1 && !output.rerun_command.empty())
    text += "After a fix, repeat them all: " + output.rerun_command + "\n";
  return text + ShowNondeterminism(summary, style);
}

}  // namespace

std::string ShowStart(const HuntPlan& plan, const ProtocolDriver& protocol,
                      const RunChoices& choices, bool starts_from_file) {
  const auto roles = protocol.vocabulary().roles;
  std::string sizes = roles.empty() ? "" : ", " + ShowRoles(roles);
  if (!choices.groups.empty())
    sizes += ", with " + absl::StrJoin(choices.groups, ",", absl::PairFormatter("="));
  if (const std::uint16_t only = protocol.vocabulary().only_replicas;
      only != 0 && !choices.exact_replicas) {
    sizes += ", replicas " + std::to_string(only);
  } else if (const auto byzantine = protocol.byzantine_sizes();
             !byzantine.empty() && !choices.exact_replicas) {
    sizes += ", replicas " + absl::StrJoin(byzantine, ",");
  } else if (roles.empty() || choices.exact_replicas) {
    sizes += ", replicas " + absl::StrJoin(choices.replicas, ",");
  }
  if (protocol.has_clients()) sizes += ", clients " + absl::StrJoin(choices.clients, ",");
  std::string text = "Hunting " + std::string(protocol.title()) + ": hunt seed " +
                     std::to_string(plan.seed) + ", " + Counted(plan.jobs, "job", "jobs");
  if (!starts_from_file) text += sizes;
  if (!choices.defect.empty()) text += ", planted defect " + choices.defect;
  return text + "\n";
}

std::string ShowProgress(const HuntProgress& progress, std::chrono::duration<double> elapsed,
                         const ProtocolDriver& protocol) {
  const RunTotals& totals = progress.totals;
  std::string doing;
  for (const auto& [jobs, what] : {std::pair(progress.starting, " starting, "),
                                   {progress.running, " running, "},
                                   {progress.repeating, " repeating, "}}) {
    if (jobs > 0 && RunsAreSlow(protocol.vocabulary())) doing += std::to_string(jobs) + what;
  }
  // A narrow terminal cuts off the end.
  std::string text = WithCommas(totals.runs) + " runs, " + doing +
                     Counted(progress.findings, "finding, ", "findings, ") +
                     Speed(totals.runs, totals.events, SecondsOf(elapsed)) + ", " +
                     ShowSpan(totals.virtual_time.microseconds()) + " virtual";
  for (const auto& [mark, label] : protocol.highlights()) {
    if (mark >= totals.marks.size()) continue;
    text +=
        ", " + Rounded(static_cast<double>(totals.marks[mark].times)) + " " + std::string(label);
  }
  return text;
}

bool IsOfMissingRuns(const internal::Caveat& caveat) {
  using enum internal::CaveatKind;
  return caveat.kind == kInterrupted || caveat.kind == kUnfinishedShard ||
         caveat.kind == kNotCovered;
}

std::string ShowCaveats(std::span<const internal::Caveat> caveats, const Style& style) {
  constexpr std::size_t kMostUnfinished = 3;
  std::string text;
  std::size_t unfinished = 0;
  for (const internal::Caveat& caveat : caveats) {
    // The verdict's own lines and the log say these.
    using internal::CaveatKind;
    if (caveat.kind == CaveatKind::kRequired || caveat.kind == CaveatKind::kNothingChecked ||
        IsOfMissingRuns(caveat) || IsRemark(caveat))
      continue;
    const bool is_unfinished =
        caveat.kind == CaveatKind::kUnfinishedRun || caveat.kind == CaveatKind::kKilledRun;
    if (is_unfinished && ++unfinished > kMostUnfinished) continue;
    text += Colored(style.yellow, OneLine(caveat.text), style) + "\n";
    for (const std::string& line : caveat.advice) text += "  " + line + "\n";
  }
  if (unfinished <= kMostUnfinished) return text;
  const std::string more = Counted(unfinished - kMostUnfinished, "more run was", "more runs were");
  return text + Colored(style.yellow, more + " not finished.", style) + "\n";
}

std::string ShowStrategies(const SeededRuns& runs) {
  if (!runs.is_portfolio()) return "";
  // The options and the protocol give some or all of a strategy's runs to another.
  constexpr std::uint64_t kSample = 400;
  std::array<double, kStrategyCount> shares{};
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    const auto named = static_cast<Strategy>(i);
    for (std::uint64_t plain = 0; plain < kSample; ++plain) {
      shares[static_cast<std::size_t>(runs.StrategyOf(SeedNaming(named, plain)))] +=
          static_cast<double>(ShareOf(named)) * 100 / kMillion / kSample;
    }
  }
  std::string text;
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    if (shares[i] == 0) continue;
    text += (text.empty() ? "" : ", ") + std::string(DisplayName(static_cast<Strategy>(i))) +
            Decimal(" %.3g%%", shares[i]);
  }
  return "Strategies, by their share of the runs: " + text + "\n";
}

std::string ShowCheckpoint(const ExploreCheckpoint& checkpoint) {
  return "the search `" + OneLine(checkpoint.search) +
         "`: " + ShowExploreCounts(checkpoint.counts) + ", " +
         (checkpoint.counts.frontier == 0
              ? "none left to visit"
              : WithCommas(checkpoint.counts.frontier) + " left to visit");
}

std::string ShowPlan(const HuntResult& measured, const HuntPlan& plan, std::uint64_t core_hours) {
  const double seconds = SecondsOf(measured.core_time);
  const auto runs = static_cast<double>(measured.totals.runs);
  const auto events = static_cast<double>(measured.totals.events);
  std::string text = "Measured: " + WithCommas(measured.totals.runs) + " runs in " +
                     ShowSpan(static_cast<std::int64_t>(seconds * 1e6)) +
                     " of CPU time: on one core " + RunsASecond(runs / seconds) + ", " +
                     Rounded(events / seconds) + " events/s, " + Rounded(events / runs) +
                     " events per run\n";
  std::vector<std::uint64_t> hours = {1, 100, 10'000};
  if (core_hours > 0) hours = {core_hours};
  for (const std::uint64_t each : hours) {
    const double covered = 3600.0 * static_cast<double>(each) / seconds;
    text += "  " + WithCommas(each) + (each == 1 ? " core-hour covers " : " core-hours cover ") +
            Rounded(runs * covered) + " runs, " + Rounded(events * covered) + " events\n";
  }
  if (plan.runs != ~std::uint64_t{0} && plan.runs > 0) {
    const double needed = static_cast<double>(plan.runs) / runs * seconds;
    text += "  " + WithCommas(plan.runs) + " runs take " +
            ShowSpan(static_cast<std::int64_t>(needed * 1e6)) + " on one core\n";
  }
  return text;
}

void PrintSummary(const HuntSummary& summary, const internal::Verdict& verdict,
                  const SummaryOutput& output) {
  if (output.format == "json") {
    Json json = internal::SummaryToJson(summary, verdict);
    json.update(output.more_keys);
    std::cout << JsonLine(Json{{"hunt", std::move(json)}}) << "\n";
  } else if (output.format == "junit") {
    WriteJunit(output.program.name() + " hunt", internal::CasesOf(summary, verdict), std::cout);
  } else {
    std::cout << ShowSummary(summary, verdict, output);
  }
  std::cout << std::flush;
  for (const std::string& text : internal::UnmetDemands(verdict, output.has_stopped_at_finding))
    LogError(text);
}

}  // namespace stampede
