#include "stampede/hunt/findings/history_page.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <functional>
#include <map>
#include <sstream>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/report/operations.h"
#include "stampede/replay/report/page.h"
#include "stampede/replay/report/report_of_run.h"

namespace stampede {
namespace {

// An event's position on the page's axis, and the line or step number that labels it.
struct Place {
  std::int64_t at = 0;
  std::uint64_t line = 0;
};
// Maps an event's position in the history and its line in the file to a Place.
using Placing = std::function<Place(std::uint32_t position, std::uint32_t line)>;

// Changes the words of an operation, also where the sentences quote it.
void Reword(ExplainedOperation& one, const std::string& text, const std::string& answer,
            Explanation& explanation) {
  if (&one == &explanation.operations[explanation.misfit] && !explanation.why.empty()) {
    absl::StrReplaceAll({{one.text + " -> " + one.answer, text + " -> " + answer}},
                        &explanation.why.front());
  }
  one.text = text;
  one.answer = answer;
}

Json KeyOf(const Explanation& explanation, const Placing& place) {
  Json operations = Json::array();
  for (const ExplainedOperation& one : explanation.operations) {
    const Place call = place(one.call, one.call_line);
    const Place end = one.end.has_value() ? place(*one.end, one.end_line) : Place{-1, 0};
    operations.push_back({{"client", one.client},
                          {"call", call.at},
                          {"end", end.at},
                          {"callLine", call.line},
                          {"endLine", end.line},
                          {"text", one.text},
                          {"answer", one.answer}});
  }
  return {{"name", explanation.key},      {"total", explanation.total},
          {"operations", operations},     {"order", explanation.order},
          {"states", explanation.states}, {"before", explanation.before},
          {"misfit", explanation.misfit}, {"why", explanation.why},
          {"could", explanation.could},   {"conflict", explanation.conflict}};
}

// The JSON of a key that has no violation to explain.
Json PlainKey(const KeyReport& key) {
  Explanation plain;
  plain.key = key.key;
  for (const std::string& state : key.finals.states) {
    plain.before += (plain.before.empty() ? "" : " or ") + state;
  }
  Json json = KeyOf(plain, {});
  json["misfit"] = -1;
  return json;
}

Json HistoryJson(const CheckReport& report, bool lines, const Placing& place) {
  Json keys = Json::array();
  if (report.explanation.has_value()) {
    keys.push_back(KeyOf(*report.explanation, place));
  } else {
    for (const KeyReport& key : report.keys) keys.push_back(PlainKey(key));
  }
  return {{"file", lines ? report.file : ""},
          {"model", report.model},
          {"verdict", EnumName(report.finding.verdict)},
          {"lines", lines},
          {"keys", keys}};
}

// The step number of each line of a run's history. Empty if the lines do not match the run's
// operations, which happens because a history omits operations that the model lacks.
std::vector<std::uint64_t> StepsOfLines(const report::ReportedRun& reported) {
  std::vector<std::uint64_t> asked;
  std::vector<std::uint64_t> answered;
  for (const report::Operation& one : reported.run.operations) {
    asked.push_back(one.asked_in);
    if (one.answered_in != 0) answered.push_back(one.answered_in);
  }
  std::sort(answered.begin(), answered.end());
  std::vector<std::uint64_t> steps = {0};  // lines are counted from 1
  std::size_t asks = 0;
  std::size_t answers = 0;
  std::istringstream in(reported.history);
  for (std::string line; std::getline(in, line);) {
    const auto json = ParseJson(line);
    const std::string type = json.ok() ? json->value("type", "") : "";
    const bool ask = type == "invoke";
    const bool answer = type == "ok" || type == "fail";
    if (ask && asks == asked.size()) return {};
    if (answer && answers == answered.size()) return {};
    steps.push_back(ask ? asked[asks++] : answer ? answered[answers++] : 0);
  }
  if (asks != asked.size() || answers != answered.size()) return {};
  return steps;
}

// Replaces references to lines of the history ("lines 4 and 6") with the run's step numbers.
std::string AboutSteps(const std::string& sentence, const std::vector<std::uint64_t>& steps) {
  std::string text;
  bool of_lines = false;
  std::istringstream words(sentence);
  for (std::string word; words >> word;) {
    std::uint32_t line = 0;
    const auto read = std::from_chars(word.data(), word.data() + word.size(), line);
    if (word == "line" || word == "lines") {
      of_lines = true;
      word = word == "line" ? "step" : "steps";
    } else if (of_lines && read.ec == std::errc() && line < steps.size()) {
      word = std::to_string(steps[line]) +
             word.substr(static_cast<std::size_t>(read.ptr - word.data()));
    } else if (word != "and") {
      of_lines = false;
    }
    text += (text.empty() ? "" : " ") + word;
  }
  return text;
}

// Shows what the clients sent and received, as the timeline does, instead of the model's
// translation. That has no keys or errors, and makes a read of a cas that finds no key.
void UseWordsOfTimeline(const report::Timeline& timeline, const std::vector<std::uint64_t>& steps,
                        Explanation& explanation) {
  // A row may go on with the messages that were sent.
  static constexpr char kEffects[] = " -> ";
  std::map<std::uint64_t, std::string> events;  // by step
  for (const report::Row& row : timeline.rows) {
    const std::string& event = row.brief.event;
    if (row.kind == report::RowKind::kOperation)
      events.emplace(row.step, event.substr(0, event.find(kEffects)));
  }
  const auto event_at = [&](std::uint32_t line) {
    return line < steps.size() ? events[steps[line]] : "";
  };
  for (ExplainedOperation& one : explanation.operations) {
    if ((one.text + one.answer).find(kEffects) != std::string::npos) continue;
    const std::string text = event_at(one.call_line);
    const std::string start = text + " returns ";
    const std::string end = event_at(one.end_line);
    if (text.empty() || (one.end.has_value() && !end.starts_with(start))) continue;
    if (&one == &explanation.operations[explanation.misfit] && one.text == "read" &&
        text.starts_with("cas ")) {
      explanation.could.clear();  // they are values, which a cas does not return
      absl::StrReplaceAll({{"it would have been", "the value would have been"}},
                          &explanation.why.front());
    }
    Reword(one, text, one.end.has_value() ? end.substr(start.size()) : one.answer, explanation);
  }
}

}  // namespace

std::string HistoryPage(const CheckReport& report) {
  report::PageContents contents;
  contents.title =
      report.file + ": " +
      (report.finding.verdict == linearizability::Verdict::kOk          ? "linearizable"
       : report.finding.verdict == linearizability::Verdict::kViolation ? "not linearizable"
                                                                        : "undecided");
  contents.history =
      JsonLine(HistoryJson(report, true, [](std::uint32_t position, std::uint32_t line) {
        return Place{std::int64_t{position}, line};
      }));
  return report::WritePage(contents);
}

std::string HistoryOfRun(const report::ReportedRun& reported) {
  const std::optional<Violation>& violation = reported.run.outcome.violation;
  const std::string plain = report::OperationsOf(reported.run);
  if (!violation.has_value() || violation->invariant != "linearizability") return plain;
  const std::vector<std::uint64_t> steps = StepsOfLines(reported);
  if (steps.empty()) return plain;
  auto recorded = ReadHistory(reported.history);
  if (!recorded.ok()) return plain;
  CheckReport report = CheckRecorded("", reported.history, *recorded);
  if (!report.explanation.has_value()) return plain;
  for (std::string& why : report.explanation->why) why = AboutSteps(why, steps);
  UseWordsOfTimeline(reported.run.timeline, steps, *report.explanation);
  return JsonLine(HistoryJson(report, false, [&](std::uint32_t, std::uint32_t line) {
    const std::uint64_t step = line < steps.size() ? steps[line] : 0;
    return Place{step == 0 ? -1 : reported.run.steps[step - 1].at.microseconds(), step};
  }));
}

}  // namespace stampede
