#include "stampede/cli/internal/check/isolation_report.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/hunt/files/figures.h"
#include "stampede/replay/report/markup.h"

namespace stampede {
namespace {

using isolation::Anomaly;
using isolation::Level;
using report::EscapedForMarkup;

bool Breaks(const Anomaly& anomaly, Level level) {
  return Forbids(DemandOf(level), anomaly.breaks);
}

// Those that the level forbids come first, and the best of them at the top.
std::vector<const Anomaly*> AnomaliesOf(const IsolationReport& report) {
  std::vector<const Anomaly*> all;
  for (const Anomaly& anomaly : report.found.anomalies) all.push_back(&anomaly);
  std::ranges::stable_sort(all, {}, [&](const Anomaly* one) {
    return one == report.found.Against(report.level) ? 0 : Breaks(*one, report.level) ? 1 : 2;
  });
  return all;
}

std::vector<std::string> LevelsWith(isolation::Verdict verdict, const isolation::Report& found) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < EnumCount<Level>(); ++i) {
    if (found.VerdictFor(static_cast<Level>(i)) == verdict)
      names.emplace_back(EnumName(static_cast<Level>(i)));
  }
  return names;
}

std::vector<std::string> WarningsFor(const IsolationReport& report) {
  std::vector<std::string> warnings = WarningsOf(report.recorded.file);
  if (!report.found.has_observed && report.found.anomalies.empty())
    warnings.emplace_back("nothing was observed: no committed transaction has read a value");
  if (!report.has_own_reason && report.verdict() != report.found.VerdictFor(report.level))
    warnings.push_back(absl::StrCat(
        "undecided: no anomaly was found, but the search for an order gave up. At least ",
        report.found.open_pairs, " pairs of writes are left open"));
  const isolation::History& history = report.recorded.history;
  if (history.has_lists) return warnings;
  if (report.level == Level::kReadUncommitted)
    warnings.emplace_back(
        "on registers, read-uncommitted forbids only reads of values that nobody wrote");
  if (!history.initial.has_value() &&
      std::ranges::count(report.found.anomalies, "garbage-read", &Anomaly::name) > 0)
    warnings.emplace_back(
        "if the registers are not empty at first, give their value with --initial");
  return warnings;
}

std::string ModelOf(const IsolationReport& report) {
  return report.recorded.history.has_lists ? "list-append" : "rw-register";
}

std::string Subject(const IsolationReport& report) {
  return absl::StrCat(
      Counted(report.recorded.history.transactions.size(), "transaction", "transactions"), ", ",
      ModelOf(report), ", ", std::string(EnumName(report.level)),
      ShowSkippedReads(report.recorded.file.skipped_reads));
}

std::string Heading(const Anomaly& anomaly, Level level) {
  const std::size_t all = anomaly.transactions.size();
  return absl::StrCat(
      anomaly.name, ": ", anomaly.what, Breaks(anomaly, level) ? "" : " (this level allows it)",
      anomaly.shown() < all ? absl::StrCat(". The cycle is cut short here; --output json has all ",
                                           all, " transactions")
                            : "");
}

std::string LineOf(const IsolationReport& report, isolation::Index transaction) {
  return ShowTransaction(report.recorded.history, transaction,
                         std::string(PlaceWord(report.recorded.file.counts_elements)));
}

// Which levels the history rules out, and what the verdict covers.
std::vector<std::string> Conclusions(const IsolationReport& report) {
  std::vector<std::string> sentences;
  if (report.has_own_reason) return sentences;
  if (report.found.HasOrderFor(report.level) && !report.recorded.history.transactions.empty())
    sentences.emplace_back("An order exists: some execution at this level gives all answers.");
  if (const auto out = LevelsWith(isolation::Verdict::kViolation, report.found); !out.empty())
    sentences.push_back("The history rules out: " + absl::StrJoin(out, ", ") + ".");
  if (const auto kept = LevelsWith(isolation::Verdict::kOk, report.found); !kept.empty()) {
    sentences.push_back(kept.size() == EnumCount<Level>()
                            ? "No anomaly was found at any level."
                            : "No anomaly was found for: " + absl::StrJoin(kept, ", ") + ".");
  }
  sentences.insert(sentences.end(), report.found.limits.begin(), report.found.limits.end());
  return sentences;
}

// A box for each transaction, from the top down. The last arrow returns at the left.
std::string Picture(const IsolationReport& report, const Anomaly& anomaly) {
  constexpr int kRow = 84;
  const int rows = static_cast<int>(anomaly.shown());
  std::string svg = absl::StrFormat(
      R"(<svg viewBox="0 0 960 %d" role="img" aria-label="the cycle">)", rows * kRow);
  for (int row = 0; row < rows; ++row) {
    const auto place = static_cast<std::size_t>(row);
    const int top = row * kRow + 2;
    const std::string line = LineOf(report, anomaly.transactions[place]);
    const std::string kind(anomaly.cycle[place]);
    absl::StrAppendFormat(
        &svg,
        R"(<g><title>%s</title><rect x="50" y="%d" width="905" height="34" rx="6"/>)"
        R"(<text x="62" y="%d">%s</text></g>)",
        EscapedForMarkup(line), top, top + 22, EscapedForMarkup(internal::Clipped(line, 110)));
    absl::StrAppendFormat(&svg, R"(<path class="%s" d="M80 %d%s"/>)", kind, top + 34,
                          place + 1 < anomaly.cycle.size() ? "v47" : "v25H14V19H47");
    absl::StrAppendFormat(&svg, R"(<text x="94" y="%d"><tspan>%s</tspan> %s</text>)", top + 63,
                          kind, EscapedForMarkup(internal::Clipped(anomaly.why[place], 100)));
  }
  return svg + "</svg>\n";
}

constexpr char kPageStyle[] = R"(<style>
:root{color-scheme:light dark}body{font:16px/1.5 sans-serif;max-width:62em;margin:2em auto;padding:0 1em}
pre{white-space:pre-wrap}text{font:13px monospace;fill:currentColor}tspan{font-weight:bold}rect{fill:#8882;stroke:#888}
svg>path{fill:none;stroke:currentColor;stroke-width:2;marker-end:url(#tip)}
svg>path.rw{stroke:#d33;stroke-dasharray:6 4}
</style>
<svg height="0"><marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="5" markerHeight="5"
orient="auto"><path d="M0 0L8 4L0 8z" fill="currentColor"/></marker></svg>
)";

}  // namespace

isolation::Verdict VerdictOf(const isolation::Report& found, Level level) {
  const isolation::Verdict verdict = found.VerdictFor(level);
  const bool gave_up = verdict == isolation::Verdict::kOk && !found.HasOrderFor(level);
  return gave_up ? isolation::Verdict::kUnknown : verdict;
}

std::string ShowSkippedReads(std::uint64_t reads) {
  return reads == 0 ? "" : ", " + Counted(reads, "read", "reads") + " skipped";
}

std::string IsolationReport::Text(std::string_view color, std::string_view plain,
                                  bool brief) const {
  std::string text = file + ": " + std::string(color) + std::string(EnumName(verdict())) +
                     std::string(plain) + ", " + Subject(*this) + "\n";
  const auto add = [&text](const char* indent, const std::string& line) {
    text += indent + internal::WithoutControls(internal::Clipped(line, 400)) + "\n";
  };
  for (const Anomaly* anomaly : verdict_only ? std::vector<const Anomaly*>() : AnomaliesOf(*this)) {
    if (brief && !Breaks(*anomaly, level)) break;
    add("  ", Heading(*anomaly, level));
    if (brief || !Breaks(*anomaly, level)) continue;
    const std::string place(PlaceWord(recorded.file.counts_elements));
    for (const std::string& line : ShowAnomaly(recorded.history, *anomaly, place))
      add(line.starts_with(' ') ? "  " : "      ", line);
  }
  if ((!brief && !verdict_only) || verdict() == isolation::Verdict::kUnknown) {
    for (const std::string& sentence : Conclusions(*this)) add("  ", sentence);
  }
  for (const std::string& warning : WarningsFor(*this)) add("  ", warning);
  return text;
}

std::string IsolationReport::Json() const {
  using stampede::Json;
  const isolation::History& history = recorded.history;
  Json json = {{"file", file},
               {"verdict", EnumName(verdict())},
               {"model", ModelOf(*this)},
               {"format", EnumName(recorded.file.format)},
               {"consistency", EnumName(level)},
               {"operations", history.transactions.size()}};
  if (const auto warnings = WarningsFor(*this); !warnings.empty()) json["warnings"] = warnings;
  if (recorded.file.counts_elements) json["lines_are_elements"] = true;
  if (recorded.file.skipped_reads > 0) json["skipped_reads"] = recorded.file.skipped_reads;
  if (found.VerdictFor(level) == isolation::Verdict::kOk)
    json["order_exists"] = found.HasOrderFor(level);
  if (!json.value("order_exists", true)) json["open_pairs"] = found.open_pairs;
  if (verdict_only) return JsonLine(json);
  json["rules_out"] = LevelsWith(isolation::Verdict::kViolation, found);
  json["limits"] = found.limits;
  json["anomalies"] = Json::array();
  for (const Anomaly* anomaly : AnomaliesOf(*this)) {
    Json transactions = Json::array();
    for (const isolation::Index one : anomaly->transactions) {
      transactions.push_back({{"name", history.NameOf(one)},
                              {"invoked", history.transactions[one].begin_line},
                              {"line", history.transactions[one].end_line},
                              {"text", history.ShowSteps(one)}});
    }
    json["anomalies"].push_back({{"name", anomaly->name},
                                 {"forbidden", Breaks(*anomaly, level)},
                                 {"transactions", transactions},
                                 {"cycle", anomaly->cycle},
                                 {"why", anomaly->why},
                                 {"orders", anomaly->orders}});
  }
  return JsonLine(json);
}

std::string IsolationReport::Page() const {
  const auto element = [](const char* tag, const std::string& text) {
    return absl::StrCat("<", tag, ">", EscapedForMarkup(text), "</", tag, ">\n");
  };
  const std::string title = file + ": " + std::string(EnumName(verdict()));
  std::string page = absl::StrCat("<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n",
                                  element("title", title), kPageStyle, element("h1", title),
                                  element("p", Subject(*this)));
  for (const std::string& sentence : Conclusions(*this)) page += element("p", sentence);
  for (const std::string& warning : WarningsFor(*this)) page += element("p", warning);
  for (const Anomaly* anomaly : AnomaliesOf(*this)) {
    page += element("h2", Heading(*anomaly, level));
    const bool is_drawn = !anomaly->cycle.empty();
    page += is_drawn ? Picture(*this, *anomaly) : element("p", absl::StrJoin(anomaly->why, " "));
    if (!anomaly->orders.empty()) page += element("pre", absl::StrJoin(anomaly->orders, "\n"));
    for (const isolation::Index one :
         is_drawn ? std::span(anomaly->witnesses)
                  : std::span(anomaly->transactions).first(anomaly->shown()))
      page += element("pre", LineOf(*this, one));
  }
  return page + "</html>\n";
}

}  // namespace stampede
