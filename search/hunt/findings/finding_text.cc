// A finding as text: whole, or as much of it as fits a screen.
#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/hunt/findings/finding_report.h"

namespace stampede {
namespace {

using Lines = std::vector<std::string>;

constexpr std::size_t kScreenColumns = 120;
constexpr std::size_t kScreenRows = 54;  // a hunt prints up to six more

constexpr int kMaxWorthOfLog = 250;

struct EventLine {
  std::string text;
  int worth = 0;
  bool is_aside = false;
  bool is_under = false;  // it belongs to the step above
};

// The parts of a finding, in their order.
struct FindingParts {
  std::string title;
  Lines details;
  Lines middle;  // up to the heading of the scenario
  Lines scenario;
  Lines heading;  // of the events
  std::vector<EventLine> events;
  Lines foot;
};

// A folder from elsewhere may contain any text. Escape newlines so that it cannot fake our lines.
std::string WithoutNewlines(const std::string& from_file) {
  return absl::StrReplaceAll(from_file, {{"\n", "\\n"}});
}

std::vector<EventLine> EventsOf(const FindingReport& report) {
  const Lines& lines = report.causes.empty() ? report.last_events.lines() : report.causes;
  std::vector<EventLine> events;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const int worth = i < report.worths.size() ? report.worths[i] : static_cast<int>(i);
    const bool is_aside = std::ranges::count(report.asides, i) > 0;
    const Lines own = absl::StrSplit(lines[i], '\n');
    for (std::size_t row = 0; row < own.size(); ++row) {
      const std::size_t first = own[row].find_first_not_of(' ');
      const bool is_under = row > 0 || (first != std::string::npos && own[row][first] == '>');
      // A step's log is worth less than its changes, and what a crash loses as much as the crash.
      const int less = (is_aside || own[row].find("crash ") != std::string::npos ? 0 : 45) +
                       4 * static_cast<int>(row);
      events.push_back({"  " + own[row], row == 0 ? worth : std::min(worth, kMaxWorthOfLog) - less,
                        is_aside, is_under});
    }
  }
  return events;
}

Lines FootOf(const FindingReport& report) {
  Lines foot = {""};
  if (!report.page_file.empty()) foot.push_back("  Report:      " + report.page_file);
  if (!report.scenario_file.empty()) foot.push_back("  Scenario:    " + report.scenario_file);
  if (report.has_logs) {
    foot.push_back("  All logs:    " +
                   report.trace_file.substr(0, report.trace_file.rfind("trace.jsonl")) + "*.log");
  }
  if (!report.not_written.empty()) foot.push_back("  Not written: " + report.not_written);
  for (const std::string& line : CommandsOf(report)) foot.push_back("  " + line);
  if (!report.trace_file.empty()) {
    foot.push_back("  Trace:       " + report.trace_file +
                   (report.scenario_violation.has_value() ? " (of the origin)" : ""));
  }
  if (!report.strategy.empty())
    foot.push_back("  Found by:    --strategy " + WithoutNewlines(report.strategy));
  return foot;
}

FindingParts PartsOf(const FindingReport& report) {
  const Violation& violation = report.shown_violation();
  const std::string node =
      WithoutNewlines(report.node_name.empty() ? violation.node.ToString() : report.node_name);
  FindingParts parts;
  // An assertion is named by what should hold, which alone would read as good news. The packages
  // for Python and Go read this line.
  const bool is_claim = internal::IsClaim(violation);
  parts.title = "VIOLATION" + (is_claim ? " by " + node + ": it broke the rule that " : " ") +
                WithoutNewlines(violation.invariant);
  if (!is_claim) parts.details.push_back("  " + WithoutNewlines(violation.summary));
  for (const std::string& detail : violation.details)
    parts.details.push_back("    " + WithoutNewlines(detail));
  if (!report.rule.empty() && report.rule != violation.invariant)
    parts.middle.push_back("  the rule: " + WithoutNewlines(report.rule));
  // A report of an earlier version has a scenario, but not its violation.
  const bool of_two_runs = !report.scenario.empty() && !report.scenario_violation.has_value();
  parts.middle.push_back("  seen after step " + std::to_string(violation.step) + " of the run" +
                         (of_two_runs ? " before shrinking" : "") + ", taken by " + node + " at " +
                         ShowMilliseconds(violation.at) + " of virtual time");
  if (report.count > 1)
    parts.middle.push_back("  " + std::to_string(report.count) +
                           " runs failed like this one, not necessarily for the same reason");
  if (!report.scenario.empty()) {
    parts.middle.emplace_back("");
    parts.middle.emplace_back(report.shortest
                                  ? "  A scenario that fails like this (the shortest found):"
                                  : "  A scenario that fails like this (shrinking stopped at its "
                                    "limit, see --shrink-for and --shrink-runs):");
    for (const std::string& line : ScenarioToPaste(report)) parts.scenario.push_back("    " + line);
  }
  if (!report.mismatch.empty()) {
    parts.heading = {"", "  Warning: " + WithoutNewlines(report.mismatch) + "."};
  } else if (!report.not_shrunk.empty()) {
    parts.heading = {"", "  It could not be shrunk: " + report.not_shrunk};
  }
  parts.events = EventsOf(report);
  if (!parts.events.empty()) {
    parts.heading.emplace_back("");
    parts.heading.emplace_back(
        report.causes.empty()
            ? "  The last events (step, virtual time, node, input => what the node did):"
            : "  Steps that led to it (step, virtual time, node, input => what the node did, > "
              "what changed):");
  }
  parts.foot = FootOf(report);
  return parts;
}

std::string TextOf(const FindingParts& parts, const TextStyle& style) {
  std::string text = std::string(style.bold) + std::string(style.red) + parts.title +
                     std::string(style.plain) + "\n";
  for (const Lines* lines : {&parts.details, &parts.middle, &parts.scenario, &parts.heading}) {
    for (const std::string& line : *lines) text.append(line).push_back('\n');
  }
  for (const EventLine& event : parts.events) {
    const TextStyle own = event.is_aside ? style : TextStyle();
    text.append(own.dim).append(event.text).append(own.plain).push_back('\n');
  }
  for (const std::string& line : parts.foot) text.append(line).push_back('\n');
  return text;
}

// --- Fitting -------------------------------------------------------------------------------------

std::size_t RowsOf(const Lines& lines) {
  std::size_t rows = 0;
  for (const std::string& line : lines)
    rows += line.empty() ? 1 : (line.size() - 1) / kScreenColumns + 1;
  return rows;
}

// The last blank behind `indent` at which the line can be broken to fit; 0 if there is none. JSON
// is broken only after a comma outside of strings, so that it can still be pasted.
std::size_t PlaceToBreak(const std::string& line, std::size_t indent, bool is_json) {
  std::size_t place = 0;
  bool is_in_string = false;
  for (std::size_t i = 1; i < line.size() && i <= kScreenColumns; ++i) {
    if (line[i] == '"') is_in_string = !is_in_string;
    if (line[i] == ' ' && i > indent && (!is_json || (!is_in_string && line[i - 1] == ',')))
      place = i;
    if (is_json && line[i] == '\\') ++i;
  }
  return place;
}

Lines Wrapped(std::string line, std::size_t indent, bool is_json = false) {
  Lines rows;
  while (line.size() > kScreenColumns) {
    std::size_t end = PlaceToBreak(line, indent, is_json);
    if (end == 0 && is_json) break;
    if (!is_json && end < kScreenColumns / 2) end = StartOfLetter(line, kScreenColumns);
    rows.push_back(line.substr(0, line.find_last_not_of(' ', end - 1) + 1));
    line.replace(0, line.find_first_not_of(' ', end), indent, ' ');
  }
  rows.push_back(std::move(line));
  return rows;
}

Lines AllWrapped(const Lines& lines, std::size_t indent, bool is_json = false) {
  Lines rows;
  for (const std::string& line : lines) {
    for (std::string& row : Wrapped(line, indent, is_json)) rows.push_back(std::move(row));
  }
  return rows;
}

// Leaves out lines in the middle. Returns whether it had to.
bool KeepEnds(std::size_t rows, Lines& lines) {
  if (RowsOf(lines) <= rows) return false;
  for (std::string& line : lines) {
    if (line.size() > kScreenColumns) line = internal::Clipped(line, kScreenColumns - 3);
  }
  if (lines.size() <= rows) return true;
  const std::size_t left_out = lines.size() - rows + 1;
  const auto begin = lines.begin() + static_cast<std::ptrdiff_t>(rows * 3 / 5);
  lines.insert(lines.erase(begin, begin + static_cast<std::ptrdiff_t>(left_out)),
               "      ... " + std::to_string(left_out) + " more lines");
  return true;
}

// What a step did stands at its end, so what it writes and the fields of its input are cut first.
std::string InOneRow(std::string line) {
  constexpr std::size_t kLeastBefore = 64;
  if (const std::size_t writes = line.find(" writes (", line.find("  =>  ")); writes != line.npos) {
    const std::size_t begin = writes + sizeof(" writes") - 1;
    line.erase(begin, std::min(line.find("), ", begin), line.size() - 1) + 1 - begin);
  }
  if (line.size() <= kScreenColumns) return line;
  const std::size_t arrow = line.find("  =>  ");
  if (arrow == std::string::npos || arrow <= kLeastBefore)
    return internal::Clipped(line, kScreenColumns - 3);
  const std::string done = line.substr(arrow);
  const std::size_t before =
      std::max(kLeastBefore, kScreenColumns - 3 - std::min(done.size(), kScreenColumns - 3));
  const std::string row = internal::Clipped(line.substr(0, arrow), before) + done;
  return row.size() > kScreenColumns ? internal::Clipped(row, kScreenColumns - 3) : row;
}

// Gives the rows to the lines of most worth. A long line gets its further rows as if they were
// lines of less worth. Returns whether anything is left out.
bool FitEvents(std::size_t rows, std::vector<EventLine>& events) {
  constexpr std::size_t kMostRowsOfLine = 3;
  // The columns of step and time have room for long runs.
  std::size_t margin = 4;
  for (const EventLine& event : events) {
    if (const std::size_t own = event.text.find_first_not_of(' '); own > 4)
      margin = std::min(margin, own - 4);
  }
  struct Wish {
    int worth = 0;
    std::size_t event = 0;
    bool is_whole = false;
  };
  std::vector<Wish> wishes;
  std::vector<Lines> wrapped;
  std::vector<std::size_t> above(events.size());
  for (std::size_t i = 0; i < events.size(); ++i) {
    std::string& text = events[i].text;
    if (text.find_first_not_of(' ') > 4) text.erase(0, margin);
    above[i] = events[i].is_under && i > 0 ? above[i - 1] : i;
    wrapped.push_back(Wrapped(text, 31 - margin));
    wishes.push_back({events[i].worth, i, false});
    if (wrapped[i].size() > 1)
      wishes.push_back({events[i].worth - (events[i].is_under ? 60 : 70), i, true});
  }
  std::ranges::stable_sort(wishes, std::greater(), &Wish::worth);
  std::vector<std::size_t> given(events.size());  // rows
  auto trivial = static_cast<std::size_t>(
      std::ranges::count(events, report::Causes::kTrivial, &EventLine::worth));
  for (const Wish& wish : wishes) {
    const std::size_t i = wish.event;
    if (events[i].worth == report::Causes::kNeverCut) {
      // A huge step exceeds the screen, and does not push out its causes.
      if (!wish.is_whole)
        rows -= std::min({rows, given[i] = wrapped[i].size(), 2 * kMostRowsOfLine});
      continue;
    }
    if (wish.worth <= report::Causes::kTrivial && std::exchange(trivial, 0) > rows)
      break;  // all or none
    const std::size_t wanted = wish.is_whole ? std::min(wrapped[i].size(), kMostRowsOfLine) : 1;
    const bool has_base = wish.is_whole ? given[i] > 0 : above[i] == i || given[above[i]] > 0;
    if (!has_base || wanted - given[i] > rows) continue;
    rows -= wanted - std::exchange(given[i], wanted);
  }
  std::vector<EventLine> fitted;
  bool is_cut = false;
  for (std::size_t i = 0; i < events.size(); ++i) {
    Lines& own = wrapped[i];
    if (given[i] < own.size()) {
      is_cut |= events[i].worth > report::Causes::kTrivial;
      own.resize(given[i]);
      if (given[i] > 0)
        own.back() = given[i] == 1
                         ? InOneRow(events[i].text)
                         : internal::Clipped(own.back() + "    ",
                                             std::min(own.back().size(), kScreenColumns - 3));
    }
    for (std::string& row : own) fitted.push_back({std::move(row), 0, events[i].is_aside});
  }
  events = std::move(fitted);
  return is_cut;
}

// Half a file cannot be pasted, so this takes the place of a scenario that does not fit.
Lines ScenarioInBrief(const FindingReport& report) {
  // Shrinking has not looked at all of so many.
  constexpr std::size_t kMaxUnshrunkFaults = 20;
  const bool lists = report.shortest || report.faults.size() <= kMaxUnshrunkFaults;
  Lines lines = {absl::StrCat("    ", report.size(), " actions; ",
                              !report.scenario_file.empty()
                                  ? "its file is named below"
                                  : "`save` below writes its file, and --whole prints it",
                              report.faults.empty() ? "."
                              : lists               ? ". Its faults:"
                                      : absl::StrCat(". ", report.faults.size(), " are faults."))};
  if (report.faults.empty() || !lists) return lines;
  for (const std::string& fault : report.faults) {
    const std::string plain = absl::StrReplaceAll(
        WithoutNewlines(fault), {{"\": ", " "}, {"\":", " "}, {"\"", ""}, {"{", ""}, {"}", ""}});
    if (lines.size() > 1 && lines.back().size() + plain.size() + 2 <= kScreenColumns) {
      absl::StrAppend(&lines.back(), "; ", plain);
    } else {
      lines.push_back("      " + plain);
    }
  }
  return AllWrapped(lines, 10);
}

FindingParts FittedParts(const FindingReport& report, const std::string& rest) {
  constexpr std::size_t kLeastOfDetails = 10;
  constexpr std::size_t kLeastOfEvents = 12;
  constexpr std::size_t kEnoughEvents = 26;
  FindingParts parts = PartsOf(report);
  const std::string more = "  Truncated:   " + rest;
  bool is_cut = parts.title.size() > 3 * kScreenColumns;
  parts.title = internal::Clipped(parts.title, 3 * kScreenColumns);
  parts.details = AllWrapped(parts.details, 8);
  parts.middle = AllWrapped(parts.middle, 8);
  parts.scenario = AllWrapped(parts.scenario, 10, /*is_json=*/true);
  parts.heading = AllWrapped(parts.heading, 8);
  const auto minus = [](std::size_t a, std::size_t b) { return a - std::min(a, b); };
  std::size_t rows = minus(kScreenRows, RowsOf({parts.title, more}) + RowsOf(parts.middle) +
                                            RowsOf(parts.heading) + RowsOf(parts.foot));
  std::size_t events = 0;  // the rows for all steps and their changes
  for (const EventLine& event : parts.events) {
    if (event.worth > report::Causes::kTrivial && (!event.is_under || event.is_aside))
      events += event.worth == report::Causes::kNeverCut ? RowsOf({event.text}) : 1;
  }
  events = std::min(events, kEnoughEvents);
  is_cut |= KeepEnds(std::max(kLeastOfDetails, minus(rows, RowsOf(parts.scenario) + events)),
                     parts.details);
  rows = minus(rows, RowsOf(parts.details));
  if (!parts.scenario.empty() && RowsOf(parts.scenario) + events > rows) {
    parts.scenario = ScenarioInBrief(report);
    is_cut = true;
  }
  is_cut |= FitEvents(std::max(minus(rows, RowsOf(parts.scenario)), std::min(rows, kLeastOfEvents)),
                      parts.events);
  if (is_cut) parts.foot.insert(parts.foot.begin() + 1, more);
  return parts;
}

}  // namespace

std::vector<std::string> ScenarioToPaste(const FindingReport& report) {
  constexpr std::size_t kWidth = 110;
  std::vector<std::string> lines;
  bool in_head = true;
  for (const absl::string_view piece : absl::StrSplit(report.scenario, '\n', absl::SkipEmpty())) {
    const std::string line(piece);
    if (line.starts_with("  \"title\"") || line.starts_with("  \"why\"")) continue;
    in_head = in_head && !line.starts_with("  \"steps\"");
    if (in_head && lines.size() > 1 && lines.back().size() + line.size() < kWidth) {
      lines.back() += line.substr(1);
    } else {
      lines.push_back(line);
    }
  }
  return lines;
}

std::vector<std::string> CommandsOf(const FindingReport& report) {
  const bool has_own = !report.shrunk_command.empty();
  Lines lines = {"Replay it:   " + (has_own ? report.shrunk_command : report.replay_command)};
  if (!report.save_command.empty()) lines.push_back("Save a test: " + report.save_command);
  if (!report.scenario_violation.has_value()) return lines;
  lines.push_back(absl::StrCat(
      "Origin:      a run of ", report.outcome.steps, " steps",
      report.is_small_plan ? ", of whose faults this new run has some" : "", ": ",
      has_own ? report.replay_command : absl::StrCat("run seed ", report.outcome.seed)));
  return lines;
}

std::string ShowFinding(const FindingReport& report, const TextStyle& style) {
  return TextOf(PartsOf(report), style);
}

std::string ShowFindingOnScreen(const FindingReport& report, const TextStyle& style,
                                const std::string& rest) {
  return TextOf(FittedParts(report, rest), style);
}

std::vector<std::string> ExplainOnScreen(const FindingReport& report) {
  FindingReport brief = report;
  if (!brief.outcome.violation.has_value()) brief.outcome.violation.emplace();
  brief.outcome.violation->summary.clear();
  const FindingParts parts = FittedParts(brief, "");
  Lines lines;
  if (report.outcome.violation.has_value()) {
    lines.assign(parts.details.begin() + 1, parts.details.end());
    lines.insert(lines.end(), parts.middle.begin(), parts.middle.end());
  }
  if (!parts.heading.empty()) lines.push_back(parts.heading.back());
  for (const EventLine& event : parts.events) lines.push_back(event.text);
  return lines;
}

}  // namespace stampede
