// The report of a search as text, as JSON and as evidence for its verdict.
#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/internal/evidence.h"
#include "stampede/replay/same_finding.h"

namespace stampede {
namespace {

internal::RunNotes NotesOf(const ExploreReport& report) {
  internal::RunNotes notes;
  for (const Guarantee one : report.undeclared.List())
    notes.Note(internal::CaveatKind::kUndeclaredViolation, EnumName(one));
  return notes;
}

using internal::WithCommas;

// "41 million"
std::string Roughly(double number) {
  constexpr const char* kNames[] = {"million", "billion", "trillion"};
  if (number < 1e6) return WithCommas(static_cast<std::uint64_t>(number));
  const auto power = static_cast<int>(std::log10(number));
  if (power >= 15) return absl::StrCat("more than 10^", power);
  return absl::StrFormat("%.3g %s", std::min(999.0, number / std::pow(10, power / 3 * 3)),
                         kNames[power / 3 - 2]);
}

std::string CountOf(std::uint64_t count, const std::string& noun) {
  return absl::StrCat(count, " ", noun, count == 1 ? "" : "s");
}

// A list under a heading, broken into lines.
std::string Paragraph(const std::string& heading, const std::vector<std::string>& items,
                      const char* between) {
  constexpr std::size_t kWidth = 110;
  constexpr std::size_t kIndent = 17;
  if (items.empty()) return "";
  std::string text = absl::StrFormat("  %-15s", heading + ":");
  std::size_t column = kIndent;
  for (const std::string& item : items) {
    if (&item != &items.front()) {
      const bool fits = column + item.size() < kWidth;
      text += between + (fits ? " " : "\n" + std::string(kIndent, ' '));
      column = fits ? column + 2 : kIndent;
    }
    text += item;
    column += item.size();
  }
  return text + "\n";
}

std::string ShowBounds(const ExploreReport& report) {
  const ExploreBounds& bounds = report.bounds;
  std::vector<std::string> world = {CountOf(bounds.replicas, "replica"),
                                    CountOf(bounds.clients, "client")};
  world.insert(world.end(), bounds.choices.begin(), bounds.choices.end());
  return Paragraph("Cluster", world, ",") +
         Paragraph("Operations",
                   report.operations.empty() ? std::vector<std::string>{"none"} : report.operations,
                   ";") +
         Paragraph("Budgets", {ShowExploreBudget(bounds.budget), "any number of lost messages"},
                   ";") +
         Paragraph("Random bits", {CountOf(report.entropy, "value") + " for each event"}, ";") +
         Paragraph("Checked", bounds.checked, ",") +
         Paragraph("Not searched", bounds.not_searched, ";");
}

std::string ShowHead(const ExploreReport& report) {
  if (!report.not_repeated.empty()) {
    return "CONTRADICTION: the search found a violation, but its schedule does not fail in a "
           "run.\n  " +
           report.not_repeated + "\n";
  }
  if (report.violation.has_value()) {
    std::string text = "VIOLATION " + stampede::internal::HeadlineOf(*report.violation) + "\n";
    for (const std::string& detail : report.violation->details) text += "  " + detail + "\n";
    return text;
  }
  std::string text = "COMPLETE: no schedule within these bounds violates a checked invariant.\n";
  if (report.undecided) text = "UNDECIDED: a check gave up before reaching a result.\n";
  if (!report.undeclared.empty())
    text = "UNDECIDED: a schedule violates an undeclared guarantee.\n";
  if (!report.merged.empty())
    text = "UNDECIDED: the search may have treated different states as equal.\n";
  if (!report.cut_off.empty()) text = "CUT OFF " + report.cut_off + ": nothing was found so far.\n";
  for (const std::string& why : report.merged) text += "  " + why + ".\n";
  return text + ShowCaveats(CaveatsOfUndeclared(NotesOf(report)));
}

}  // namespace

std::string ShowExploreBudget(const ExploreBudget& budget) {
  std::string text = absl::StrCat("timer=", budget.timer);
  for (const auto& [name, amount] : budget.timers)
    absl::StrAppend(&text, ",timer.", name, "=", amount);
  return absl::StrCat(text, ",crash=", budget.crash, ",client-crash=", budget.client_crash,
                      ",repeat=", budget.repeat, ",slow-disk=", budget.slow_disk);
}

std::string ShowExploreProgress(const ExploreCounts& earlier, const ExploreCounts& now) {
  const double seconds = std::max((now.seconds - earlier.seconds).count(), 0.001);
  const auto rate = static_cast<double>(now.states - earlier.states) / seconds;
  const std::string text = absl::StrCat(WithCommas(now.states), " states, ",
                                        WithCommas(static_cast<std::uint64_t>(rate)), "/s, depth ",
                                        now.depth, ", frontier ", WithCommas(now.frontier));
  // In a finite world the frontier grows and then shrinks. Only shrinking allows an estimate.
  if (now.frontier >= earlier.frontier) return text + " and growing";
  const double left = seconds * static_cast<double>(now.frontier) /
                      static_cast<double>(earlier.frontier - now.frontier);
  return absl::StrCat(text, ", empty in ", WithCommas(static_cast<std::uint64_t>(std::ceil(left))),
                      " s at this rate");
}

std::string ShowExploreCounts(const ExploreCounts& counts) {
  return absl::StrCat(WithCommas(counts.states), " states, ", WithCommas(counts.edges),
                      " edges, depth ", counts.depth);
}

std::string ShowExploreReport(const ExploreReport& report, const ProtocolDriver& protocol) {
  const ExploreCounts& counts = report.counts;
  std::string text = ShowHead(report);
  if (report.violation.has_value()) {
    absl::StrAppend(
        &text, report.shortest && report.repeats ? "\nThe shortest schedule" : "\nA schedule",
        " that leads there:\n", WriteScenario(report.schedule, protocol.vocabulary(), ""), "\n");
  } else {
    text += ShowBounds(report) + Paragraph(report.complete() ? "Never reached" : "Not reached",
                                           report.never_reached, ",");
  }
  text += ShowExploreCounts(counts) + absl::StrFormat(", in %.1f s\n", counts.seconds.count());
  if (counts.with_networks > 0) {
    text += "With their messages in flight and budgets, these are " +
            Roughly(counts.with_networks) + " states.\n";
  }
  if (counts.spilled > 0) {
    absl::StrAppend(&text, "Tables of ", WithCommas(counts.spilled >> 20),
                    " MiB in all went to disk.\n");
  }
  if (report.violation.has_value()) return text;
  const double states = std::max(static_cast<double>(counts.states), 1.0);
  const int chance = static_cast<int>(129 * std::log10(2.0) - 2 * std::log10(states));
  return absl::StrCat(
      text,
      "States are identified by 128-bit hashes: the chance that one was missed is below 1 in 10^",
      chance, ".\n");
}

namespace internal {

Evidence EvidenceOf(const ExploreReport& report) {
  Evidence evidence;
  evidence.checked = report.counts.states;
  (report.not_repeated.empty() ? evidence.violations : evidence.contradictions) =
      report.violation.has_value() ? 1 : 0;
  if (!report.cut_off.empty()) {
    evidence.caveats.push_back(
        {kUndecided, "cut off", "The search was cut off " + report.cut_off + "."});
  }
  if (report.undecided) evidence.caveats.push_back({kUndecided, "undecided", "A check gave up."});
  for (const std::string& why : report.merged)
    evidence.caveats.push_back({kUndecided, "merged states", why + "."});
  for (Caveat& caveat : CaveatsOfUndeclared(NotesOf(report)))
    evidence.caveats.push_back(std::move(caveat));
  if (!report.unsaved.empty())
    evidence.caveats.push_back({kBadInput, "checkpoint", report.unsaved});
  return evidence;
}

Json ReportToJson(const ExploreReport& report, const ProtocolDriver& protocol) {
  const ExploreBounds& bounds = report.bounds;
  Json json = Json::object();
  json["verdict"] = !report.not_repeated.empty()   ? "contradiction"
                    : report.violation.has_value() ? "violation"
                    : !report.cut_off.empty()      ? "cut-off"
                    : report.complete()            ? "complete"
                                                   : "undecided";
  json["protocol"] = std::string(protocol.name());
  json["replicas"] = bounds.replicas;
  json["clients"] = bounds.clients;
  json["choices"] = bounds.choices;
  json["operations"] = report.operations;
  json["budget"] = ToJson(bounds.budget);
  json["budget"]["drop"] = "any";
  json["entropy"] = report.entropy;
  json["checked"] = bounds.checked;
  json["not_searched"] = bounds.not_searched;
  json["states"] = report.counts.states;
  json["edges"] = report.counts.edges;
  json["depth"] = report.counts.depth;
  json["with_networks"] = report.counts.with_networks;
  json["seconds"] = report.counts.seconds.count();
  json["reached"] = report.reached;
  json["never_reached"] = report.never_reached;
  if (!report.not_repeated.empty()) json["not_repeated"] = report.not_repeated;
  if (!report.violation.has_value()) return json;
  json["violation"] = ToJson(*report.violation);
  json["shortest"] = report.shortest;
  json["scenario"] = *ParseJson(WriteScenario(report.schedule, protocol.vocabulary(), ""));
  return json;
}

}  // namespace internal
}  // namespace stampede
