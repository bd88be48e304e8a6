#include "stampede/cli/internal/hunt_text.h"

#include <algorithm>
#include <array>
#include <cstdio>

#include "absl/strings/str_join.h"
#include "stampede/core/internal/node_language.h"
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
             "order,\nno padding of structs in messages or records";
    case internal::NodeLanguage::kPython:
      return "no library state,\nno id(), no iteration over sets of objects, no clock or "
             "randomness from an extension module";
    case internal::NodeLanguage::kGo:
      return "no global variables,\nno map iteration order, no goroutines, no select, no addresses";
    case internal::NodeLanguage::kOther: break;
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

}  // namespace

std::string ShowStart(const HuntPlan& plan, const ProtocolDriver& protocol,
                      const RunChoices& choices) {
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
  std::string text = "Hunting " + std::string(protocol.title()) + ": hunt seed " +
                     std::to_string(plan.seed) + ", " + Counted(plan.jobs, "job", "jobs") + sizes;
  if (protocol.has_clients()) text += ", clients " + absl::StrJoin(choices.clients, ",");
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

std::string ShowCaveats(std::span<const internal::Caveat> caveats, const Style& style) {
  constexpr std::size_t kMostUnfinished = 3;
  std::string text;
  std::size_t unfinished = 0;
  for (const internal::Caveat& caveat : caveats) {
    // The verdict's own lines and the log say these.
    using internal::CaveatKind;
    if (caveat.kind == CaveatKind::kRequired || caveat.kind == CaveatKind::kNothingChecked ||
        caveat.code == internal::kWasInterrupted)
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

std::string ShowNeverCameUp(NamedTotals totals, const std::vector<std::string>& possible_faults,
                            const ProtocolDriver& protocol, const Style& style) {
  // The message types of a simulated kernel are not the user's code.
  if (HasServerFaults(protocol.vocabulary())) totals.received.clear();
  const std::vector<std::string> never = NeverCameUp(totals, possible_faults);
  constexpr std::size_t kMostNames = 6;
  if (never.empty()) return "";
  const std::size_t shown = std::min(kMostNames, never.size());
  std::string names =
      absl::StrJoin(never.begin(), never.begin() + static_cast<std::ptrdiff_t>(shown), ", ");
  if (never.size() > shown) names += " and " + std::to_string(never.size() - shown) + " more";
  return Colored(style.yellow, "Never covered: " + names, style) + "\n";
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

std::string ShowCoverage(const RunTotals& totals, const ProtocolDriver& protocol) {
  if (totals.runs == 0) return "";
  const NamedTotals named = NameTotals(totals, protocol);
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

std::string ShowTotals(const RunTotals& totals, const ProtocolDriver& protocol,
                       const Style& style) {
  if (totals.runs == 0) return "";
  NamedTotals named = NameTotals(totals, protocol);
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

std::string ShowRunsMade(const HuntResult& result, const internal::Verdict& verdict,
                         const HuntState& state) {
  const RunTotals& totals = result.totals;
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
            " halted (not a violation): the failures exceeded the protocol's fault model" +
            (has_disabled ? ", or that part of liveness is not checked.\n" : ".\n");
  }
  if (totals.brief > 0 && result.findings.empty()) {
    text +=
        Counted(totals.brief, "run was", "runs were") + " short, and checked for safety only.\n";
  }
  if (result.interrupted) text += "Interrupted.\n";
  return text;
}

std::string ShowVerdict(const HuntResult& result, const internal::Verdict& verdict,
                        const Style& style) {
  const RunTotals& totals = result.totals;
  if (totals.runs == 0 && result.findings.empty()) {
    // The corpus alone can decide a hunt.
    if (!verdict.passed() && verdict.code != internal::kViolationFound)
      return "No run finished, so the hunt is undecided.\n";
    return result.unfinished.empty() && !result.interrupted ? "No new runs were tried.\n"
                                                            : "No new run finished.\n";
  }
  if (!result.findings.empty()) {
    const std::string violating = Counted(result.findings.size(), "run violates", "runs violate");
    std::string text = Colored(style.red, violating + " an invariant.", style);
    for (const Finding& extra : result.extra) {
      text += " Another job executed run " + std::to_string(extra.run) + " (run seed " +
              std::to_string(extra.outcome.seed) + "), which violates " +
              extra.outcome.violation->invariant + ".";
    }
    return text + "\n";
  }
  if (!result.nondeterministic.empty()) return "";
  std::vector<std::string> buts;
  if (totals.performance.has_load == Performance::kLoadEndedEarly)
    buts.emplace_back("the load ended early");
  if (totals.undecided > 0)
    buts.push_back(Counted(totals.undecided, "run is", "runs are") + " undecided");
  if (!result.unfinished.empty()) {
    buts.push_back(Counted(result.unfinished.size(), "run was", "runs were") + " not finished");
  }
  for (const internal::Caveat& caveat : verdict.caveats) {
    if (!caveat.brief.empty() && std::ranges::find(buts, caveat.brief) == buts.end())
      buts.push_back(caveat.brief);
  }
  const std::string but = absl::StrJoin(buts, ", and ");
  if (but.empty()) return Colored(style.green, "Nothing found.", style) + "\n";
  return Colored(style.yellow, "Nothing found, but " + but + ": see above.", style) + "\n";
}

std::string ShowCost(const HuntResult& result, const HuntState& state) {
  if (state.counts.runs == 0) return "";
  return "It took " + ShowSpan(static_cast<std::int64_t>(state.core_seconds * 1e6)) +
         " of CPU time. The shortest run had " + WithCommas(result.totals.fewest_events) +
         " events.\n";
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

std::string ShowUnrepeated(const HuntResult& result) {
  if (result.totals.runs == 0) return "";
  if (result.repetitions.same_process == 0) {
    return "No run was repeated, so determinism was not checked.\n";
  }
  std::string text;
  for (const std::string& unseen : result.repetitions.unseen) {
    text += "Dependence on " + unseen +
            " was not checked: a second process has the same values (address " +
            "randomization is off, or the program is not position-independent).\n";
  }
  return text;
}

std::string ShowRepetitions(const HuntResult& result, std::chrono::duration<double> threads_time) {
  const Repetitions& repetitions = result.repetitions;
  if (repetitions.same_process == 0) return "";
  const auto share = [](double part, double whole) {
    return Decimal("%.1f%%", whole > 0 ? 100 * part / whole : 0.0);
  };
  std::string text = "To check determinism, " +
                     Counted(repetitions.same_process, "run was", "runs were") + " repeated (" +
                     share(static_cast<double>(repetitions.same_process),
                           static_cast<double>(result.totals.runs)) +
                     " of all, in " + share(repetitions.time.count(), threads_time.count()) +
                     " of the time), after another run";
  if (repetitions.second_process == repetitions.same_process) {
    text += " and in a second process";
  } else {
    text += ", " +
            (repetitions.second_process == 0 ? "none" : WithCommas(repetitions.second_process)) +
            " in a second process";
  }
  if (!repetitions.no_second_process.empty()) text += ": " + repetitions.no_second_process;
  text += ".\n";
  if (!result.nondeterministic.empty()) return text;
  text += "All repetitions gave the same result.\n";
  if (repetitions.second_opinions == 0) return text;
  return text + "The offline history checker rechecked " +
         Counted(repetitions.second_opinions, "run", "runs") + " and agrees.\n";
}

std::string ShowNondeterminism(const HuntResult& result,
                               const std::optional<RunDifference>& difference, const Style& style) {
  if (result.nondeterministic.empty()) return "";
  const Nondeterminism& first = result.nondeterministic.front();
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
                                 Counted(result.nondeterministic.size(), "run", "runs") +
                                 " gave a different result when repeated.",
                             style) +
                     "\nRun seed " + std::to_string(first.run_seed);
  if (first.where == RepeatedIn::kSecondProcess) text += ", repeated in a second process";
  const std::string where =
      difference.has_value()
          ? Show(*difference)
          : "further repetitions agreed with each other.\nAn earlier run may have left state "
            "behind" +
                std::string(internal::Hint(": in a static that is initialized once,\nor in a "
                                           "member of an invariant that its Start does not reset.",
                                           "."));
  return text + ": " + where +
         "\nA step may depend only on its state and its input: " + UsualSourcesOfChance() + ".\n";
}

}  // namespace stampede
