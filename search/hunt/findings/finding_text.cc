// A finding as text: its headline, its timeline, its scenario and its commands.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"
#include "stampede/hunt/findings/finding_report.h"

namespace stampede {
namespace {

using Lines = std::vector<std::string>;
using report::TableLine;

constexpr std::size_t kScenarioColumns = 96;
// Unless --whole. A detail may hold the whole state of a node.
constexpr std::size_t kMaxDetailLength = 600;

std::string NodeOf(const FindingReport& report) {
  return report.node_name.empty() ? report.shown_violation().node.ToString() : report.node_name;
}

// An assertion is named by what should hold, which alone would read as good news. The packages for
// Python and Go read this line.
std::string TitleOf(const FindingReport& report) {
  const Violation& violation = report.shown_violation();
  return absl::StrCat(
      "VIOLATION",
      internal::IsClaim(violation) ? " by " + NodeOf(report) + ": it broke the rule that " : " ",
      violation.invariant);
}

std::string Abridged(const std::string& text, bool whole) {
  if (whole || text.size() <= kMaxDetailLength) return text;
  return absl::StrCat(internal::Clipped(text, kMaxDetailLength), " (", text.size(), " characters)");
}

// Joins `items` to lines of at most kScenarioColumns, but never breaks one.
void AddPacked(const Lines& items, const std::string& indent, const char* comma, Lines& lines) {
  for (const std::string& item : items) {
    const bool is_first = &item == &items.front();
    if (!is_first) lines.back() += comma;
    if (is_first || lines.back().size() + item.size() >= kScenarioColumns) {
      lines.push_back(indent + item);
    } else {
      lines.back() += " " + item;
    }
  }
}

void AddDetails(const FindingReport& report, bool whole, std::vector<TableLine>& out) {
  const Violation& violation = report.shown_violation();
  for (const std::string& detail : violation.details)
    out.push_back({"    " + Abridged(detail, whole)});
  Lines differences;
  AddPacked(report.timeline.differences, "    ", ",", differences);
  for (std::string& line : differences) out.push_back({std::move(line)});
  if (!report.rule.empty() && report.rule != violation.invariant)
    out.push_back({"  the rule: " + report.rule});
  // Without the scenario's violation, the step is one of the original run.
  const bool of_two_runs = !report.scenario.empty() && !report.scenario_violation.has_value();
  out.push_back({absl::StrCat("  seen after step ", violation.step, " of the run",
                              of_two_runs ? " before shrinking" : "", ", taken by ", NodeOf(report),
                              " at ", ShowMilliseconds(violation.at), " of virtual time")});
}

void AddTimeline(const FindingReport& report, bool whole, const std::string& rest,
                 std::vector<TableLine>& out) {
  if (!report.timeline.rows.empty()) {
    out.emplace_back();
    for (const TableLine& line : report::ShowTimeline(report.timeline, whole, rest))
      out.push_back({"  " + line.text, line.is_aside});
    return;
  }
  // There is no timeline, as when the run could not be repeated.
  const Lines& lines = report.causes.empty() ? report.last_events.lines() : report.causes;
  if (lines.empty()) return;
  out.emplace_back();
  out.push_back({absl::StrCat("  Some of the ", report.causes.empty() ? "last events" : "steps",
                              " (step, virtual time, node, input => what the node did):")});
  for (const std::string& line : lines) {
    for (const absl::string_view row : absl::StrSplit(line, '\n'))
      out.push_back({absl::StrCat("  ", row)});
  }
}

void AddOptionsOfLibrary(const FindingReport& report, std::vector<TableLine>& out) {
  if (!internal::NodesAreLibrary()) return;
  const Json scenario = ParseJson(report.scenario).value_or(Json());
  if (!scenario.contains("options")) return;
  std::string options;
  for (const auto& [name, value] : scenario["options"].items()) {
    if (name != "draws_tick_first")
      absl::StrAppend(&options, options.empty() ? "" : ", ", name, "=", JsonLine(value));
  }
  if (!options.empty()) out.push_back({"  options: " + options});
}

void AddScenario(const FindingReport& report, bool whole, std::vector<TableLine>& out) {
  if (report.scenario.empty()) return;
  const char* how_short = "shrinking stopped at its limit";
  if (report.shortest) how_short = "the shortest found";
  if (report.interrupted) how_short = "the shortest so far: shrinking was interrupted";
  if (!whole) {
    out.push_back({absl::StrCat("  Its scenario has ", report.size(),
                                report.size() == 1 ? " action (" : " actions (", how_short,
                                "). --whole prints it.")});
    return;
  }
  out.emplace_back();
  out.push_back({absl::StrCat("  A scenario that fails like this (", how_short, "):")});
  for (const std::string& line : ScenarioToPaste(report)) out.push_back({"    " + line});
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
                   (report.scenario_violation.has_value() ? " (of the original run)" : ""));
  }
  if (const auto strategy = ParseStrategy(report.strategy))
    foot.push_back("  Found by:    --strategy " + std::string(DisplayName(*strategy)));
  return foot;
}

std::string FindingText(const FindingReport& report, const TextStyle& style, bool whole,
                        const std::string& rest) {
  const Violation& violation = report.shown_violation();
  std::vector<TableLine> lines;
  if (!internal::IsClaim(violation)) lines.push_back({"  " + Abridged(violation.summary, whole)});
  AddDetails(report, whole, lines);
  AddOptionsOfLibrary(report, lines);
  for (const std::string& sentence : report.assumptions) lines.push_back({"  " + sentence});
  if (report.count > 1) {
    lines.push_back({absl::StrCat(
        "  ", report.count, " runs failed like this one, not necessarily for the same reason")});
  }
  if (!report.mismatch.empty()) {
    lines.insert(lines.end(), {{}, {"  Warning: " + report.mismatch + "."}});
  } else if (!report.not_shrunk.empty()) {
    lines.insert(lines.end(), {{}, {"  It could not be shrunk: " + report.not_shrunk}});
  }
  AddTimeline(report, whole, rest, lines);
  AddScenario(report, whole, lines);
  for (std::string& line : FootOf(report)) lines.push_back({std::move(line)});

  std::string text = std::string(style.bold).append(style.red);
  text.append(report::EscapeControls(Abridged(TitleOf(report), whole))).append(style.plain);
  for (const TableLine& line : lines) {
    const TextStyle own = line.is_aside ? style : TextStyle();
    text.append("\n").append(own.dim).append(report::EscapeControls(line.text)).append(own.plain);
  }
  return text + "\n";
}

}  // namespace

std::vector<std::string> ScenarioToPaste(const FindingReport& report) {
  // Each line of the file is a bracket, a key or a step. The steps start on a line of their own.
  std::vector<std::string> lines;
  for (const absl::string_view piece : absl::StrSplit(report.scenario, '\n', absl::SkipEmpty())) {
    const std::string line(piece);
    if (line.starts_with("  \"title\"") || line.starts_with("  \"why\"")) continue;
    const std::string text = line.substr(line.find_first_not_of(' '));
    if (lines.empty() || lines.back().ends_with('[') ||
        lines.back().size() + text.size() >= kScenarioColumns) {
      lines.push_back(lines.empty() ? text : " " + text);
    } else {
      const bool is_bracket = lines.back() == "{" || text[0] == ']' || text[0] == '}';
      lines.back() += (is_bracket ? "" : " ") + text;
    }
  }
  return lines;
}

std::vector<std::string> CommandsOf(const FindingReport& report) {
  const bool has_own = !report.shrunk_command.empty();
  Lines lines = {"Replay it:   " + (has_own ? report.shrunk_command : report.replay_command)};
  if (!report.save_command.empty()) lines.push_back("Save a test: " + report.save_command);
  if (!report.scenario_violation.has_value()) return lines;
  if (!report.shrink_command.empty()) lines.push_back("Shrink more: " + report.shrink_command);
  const bool is_longer =
      report.scenario_violation->step > report.outcome.steps && report.origin_actions > 0;
  std::string origin =
      has_own ? ": " + report.replay_command : absl::StrCat(": run seed ", report.outcome.seed);
  if (has_own &&
      absl::StrReplaceAll(report.shrunk_command, {{" --shrunk", ""}}) == report.replay_command)
    origin = ", which you get without --shrunk";
  lines.push_back(absl::StrCat(
      "Original:    a run of ", report.outcome.steps,
      report.outcome.steps == 1 ? " step" : " steps",
      is_longer ? absl::StrCat(", which is shorter but has ", report.origin_actions, " actions")
                : "",
      origin));
  if (report.is_small_plan)
    lines.emplace_back("             This finding is a new run with some of its faults.");
  return lines;
}

std::string ShowFinding(const FindingReport& report, const TextStyle& style) {
  return FindingText(report, style, /*whole=*/true, "");
}

std::string ShowFindingOnScreen(const FindingReport& report, const TextStyle& style,
                                const std::string& rest) {
  return FindingText(report, style, /*whole=*/false, rest);
}

std::vector<std::string> ExplainOnScreen(const FindingReport& report, bool whole) {
  std::vector<TableLine> table;
  if (report.outcome.violation.has_value()) AddDetails(report, whole, table);
  AddTimeline(report, whole, "`run --whole`", table);
  Lines lines;
  for (const TableLine& line : table) lines.push_back(report::EscapeControls(line.text));
  return lines;
}

}  // namespace stampede
