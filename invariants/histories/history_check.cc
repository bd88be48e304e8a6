#include "stampede/histories/history_check.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <set>
#include <utility>

#include "stampede/core/enum_names.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/histories/internal/operation_text.h"
#include "stampede/histories/models/own_calls.h"
#include "stampede/histories/offline_checker.h"
#include "stampede/histories/read/elements.h"

namespace stampede {

using linearizability::Event;
using linearizability::Finding;
using linearizability::History;
using linearizability::HitLimit;
using linearizability::Limits;
using linearizability::ObjectFinding;
using linearizability::OfflineLimits;
using linearizability::Verdict;

namespace {

// Line `number` (from 1) of `text`, shortened for reports. O(length of the text).
SourceLine LineOf(std::string_view text, std::uint32_t number) {
  for (std::uint32_t line = 1; line < number; ++line) {
    const std::size_t end = text.find('\n');
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  constexpr std::size_t kWidestLine = 100;  // bytes
  const std::string_view line = text.substr(0, text.find('\n'));
  SourceLine shown{number, std::string(line.substr(0, kWidestLine))};
  for (char& letter : shown.text) {
    const auto byte = static_cast<unsigned char>(letter);
    if (byte < 0x20 || byte == 0x7F) letter = ' ';
  }
  if (line.size() > kWidestLine) shown.text += "...";
  return shown;
}

// The memory of a process before it loads a history, in bytes.
constexpr std::uint64_t kProcess = std::uint64_t{12} << 20;

std::uint64_t BytesOf(const History& history) {
  return history.values.bytes() + history.events.capacity() * (sizeof(Event) + 4) +
         history.lines.capacity() * 4 + history.invokers.capacity() * 4 +
         (history.own == nullptr ? 0 : history.own->bytes());
}

// The search's limits. Its memory excludes the process, the text and the history.
OfflineLimits LimitsOf(const RecordedHistory& recorded, std::string_view text,
                       const CheckSettings& settings) {
  const std::uint64_t held = BytesOf(recorded.history) + text.size() + kProcess;
  OfflineLimits limits;
  limits.bytes = settings.limits.bytes > held ? settings.limits.bytes - held : 0;
  limits.configurations = settings.limits.configurations;
  limits.must_stop = settings.must_stop;
  limits.verdict_only = settings.verdict_only;
  return limits;
}

// Checks the objects of one history on several threads.
class ObjectChecks {
 public:
  ObjectChecks(const RecordedHistory& recorded, std::string_view text,
               const CheckSettings& settings)
      : recorded_(recorded),
        settings_(settings),
        events_(linearizability::EventsByKey(recorded.history)),
        limits_(LimitsOf(recorded, text, settings)) {
    limits_.bytes /= std::max<std::size_t>(settings.jobs, 1);
  }

  const std::vector<std::vector<std::uint32_t>>& events() const { return events_; }

  std::vector<ObjectFinding> Check() {
    std::vector<ObjectFinding> findings(events_.size());
    std::atomic<bool> decided = false;
    ForEach([&](std::size_t key) {
      if (decided) return;
      OfflineLimits limits = limits_;
      // All objects share one budget, so a hard object can use what the others did not.
      limits.configurations = left_.load();
      findings[key] =
          linearizability::CheckObject(recorded_.model, recorded_.history, events_[key], limits,
                                       /*with_finals=*/!settings_.verdict_only);
      if (settings_.verdict_only && findings[key].violation.has_value()) decided = true;
      Spend(findings[key].configurations);
    });
    return findings;
  }

  // Recomputes each object's final states for the prefix before event number `end`.
  void FindFinals(std::uint32_t end, std::vector<ObjectFinding>& findings) {
    ForEach([&](std::size_t key) {
      if (events_[key].empty() || events_[key].back() < end) return;
      if (findings[key].violation == end) return;
      std::vector<std::uint32_t> before = events_[key];
      before.erase(std::lower_bound(before.begin(), before.end(), end), before.end());
      OfflineLimits limits = limits_;
      limits.configurations = std::min<std::uint64_t>(limits.configurations, 1'000'000);
      findings[key].finals =
          linearizability::CheckObject(recorded_.model, recorded_.history, before, limits).finals;
    });
  }

 private:
  template <class Work>
  void ForEach(Work work) {
    std::atomic<std::size_t> next = 0;
    const auto take = [&] {
      for (std::size_t key = next++; key < events_.size(); key = next++) work(key);
    };
    std::vector<std::future<void>> threads;  // get() rethrows a thread's exception
    for (std::size_t i = 1; i < std::min(settings_.jobs, events_.size()); ++i) {
      threads.push_back(std::async(std::launch::async, take));
    }
    take();
    for (std::future<void>& thread : threads) thread.get();
  }
  void Spend(std::uint64_t configurations) {
    std::uint64_t left = left_.load();
    while (!left_.compare_exchange_weak(left, left - std::min(left, configurations))) {
    }
  }

  const RecordedHistory& recorded_;
  const CheckSettings& settings_;
  const std::vector<std::vector<std::uint32_t>> events_;
  OfflineLimits limits_;
  std::atomic<std::uint64_t> left_ = settings_.limits.configurations;
};

void AddWarnings(const RecordedHistory& recorded, CheckReport& report) {
  for (std::string& warning : WarningsOf(recorded)) report.warnings.push_back(std::move(warning));
  if (!report.observed) {
    report.warnings.emplace_back(
        "nothing was observed: no answer in it could contradict another one");
  }
}

void NameElements(CheckReport& report) {
  if (!report.counts_elements || !report.explanation.has_value()) return;
  for (std::string& sentence : report.explanation->why) sentence = AboutElements(sentence);
}

void ReportViolation(std::string_view text, const RecordedHistory& recorded, ObjectChecks& objects,
                     const CheckSettings& settings, std::vector<ObjectFinding>& findings,
                     CheckReport& report) {
  const History& history = recorded.history;
  const std::uint32_t number = *report.finding.violation;
  const std::uint32_t operation = history.events[number].operation;
  const std::uint32_t key = history.events[number].key;
  const auto invoked = std::find_if(
      objects.events()[key].begin(), objects.events()[key].end(),
      [&](std::uint32_t event) { return history.events[event].operation == operation; });
  report.answered = LineOf(text, history.lines[number]);
  report.invoked = LineOf(text, history.lines[*invoked]);
  report.key = history.keys[key];
  std::vector<std::uint32_t> conflict;
  if (findings[key].is_first) {
    conflict =
        linearizability::ConflictingAnswers(recorded.model, history, number, settings.must_stop);
  }
  for (const std::uint32_t answer : conflict) {
    report.conflict.push_back(LineOf(text, history.lines[answer]));
  }
  report.explanation =
      Explain(recorded, objects.events()[key], findings[key], conflict, settings.must_stop);
  NameElements(report);
  objects.FindFinals(number, findings);
}

void ReportReached(std::string_view text, const RecordedHistory& recorded,
                   const std::vector<ObjectFinding>& findings, CheckReport& report) {
  for (std::size_t key = 0; key < findings.size(); ++key) {
    report.reached.configurations += findings[key].configurations;
    if (findings[key].verdict != Verdict::kUnknown || report.reached.limit != HitLimit::kNone) {
      continue;
    }
    report.reached.limit = findings[key].limit;
    report.reached.key = recorded.history.keys[key];
    if (findings[key].reached.has_value()) {
      report.reached.line = LineOf(text, recorded.history.lines[*findings[key].reached]);
    }
  }
}

void ReportLevelViolation(std::string_view text, const RecordedHistory& recorded,
                          const consistency::LevelFinding& finding, CheckReport& report) {
  const History& history = recorded.history;
  const auto last_line = [](const ExplainedOperation& operation) {
    return operation.end.has_value() ? operation.end_line : operation.call_line;
  };
  report.explanation = ExplainLevel(recorded, finding);
  report.explanation->total = report.operations;
  const std::vector<ExplainedOperation>& operations = report.explanation->operations;
  const ExplainedOperation& misfit = operations[report.explanation->misfit];
  report.key = history.keys[history.events[misfit.call].key];
  report.answered = LineOf(text, last_line(misfit));
  report.invoked = LineOf(text, misfit.call_line);
  std::set<std::uint32_t> lines;
  for (const ExplainedOperation& operation : operations) lines.insert(last_line(operation));
  for (const std::uint32_t line : lines) report.conflict.push_back(LineOf(text, line));
}

// Checks for `report.level`, which is below linearizability, and adds the result to `report`.
void CheckForLevel(std::string_view text, const RecordedHistory& recorded,
                   const linearizability::OfflineLimits& limits, CheckReport& report) {
  const History& history = recorded.history;
  if (const auto split = consistency::SplitClients(recorded.model, history); split > 0) {
    report.warnings.push_back(
        std::to_string(split) +
        (split == 1 ? " client had several operations open at once: it counts as several clients"
                    : " clients had several operations open at once: each counts as several"));
  }
  const consistency::LevelFinding finding =
      consistency::CheckLevel(report.level, recorded.model, history, limits);
  report.finding.verdict = finding.verdict;
  report.finding.exact = finding.verdict != Verdict::kUnknown;
  if (finding.verdict == Verdict::kViolation && !report.verdict_only) {
    ReportLevelViolation(text, recorded, finding, report);
    NameElements(report);
  }
  if (finding.verdict != Verdict::kUnknown) return;
  report.reached.limit = finding.limit;
  report.reached.configurations = finding.configurations;
  if (finding.operations.empty()) return;
  const Event& call = history.events[finding.operations[0]];
  report.reached.key = history.keys[call.key];
  const auto answer =
      std::find_if(history.events.begin() + finding.operations[0], history.events.end(),
                   [&](const Event& event) {
                     return event.kind == Event::Kind::kReturn && event.operation == call.operation;
                   });
  if (answer == history.events.end()) return;
  report.reached.line =
      LineOf(text, history.lines[static_cast<std::size_t>(answer - history.events.begin())]);
}

}  // namespace

CheckReport CheckRecorded(std::string file, std::string_view text, const RecordedHistory& recorded,
                          const CheckSettings& settings) {
  CheckReport report;
  const History& history = recorded.history;
  report.file = std::move(file);
  std::string copy;  // PlainText makes line numbers match the reader's
  if (const auto plain = PlainText(text, copy); plain.ok()) text = *plain;
  report.counts_elements = recorded.counts_elements;
  if (recorded.counts_elements)
    text = copy = WithElementsAsLines(Unwrapped(text).value_or(std::string(text))).value_or("");
  report.skipped_reads = recorded.skipped_reads;
  report.format = recorded.format;
  report.model = ModelName(recorded);
  for (const Event& event : history.events) {
    report.operations += event.kind == Event::Kind::kInvoke ? 1 : 0;
    report.observed =
        report.observed || (event.kind == Event::Kind::kReturn && Observes(history, event));
  }
  AddWarnings(recorded, report);
  report.level = settings.level;
  report.verdict_only = settings.verdict_only;
  if (settings.level != consistency::Level::kLinearizable) {
    CheckForLevel(text, recorded, LimitsOf(recorded, text, settings), report);
    return report;
  }
  ObjectChecks objects(recorded, text, settings);
  linearizability::OfflineFinding found = linearizability::Combine(objects.Check());
  report.finding = found.finding;
  if (report.finding.violation.has_value() && !settings.verdict_only) {
    ReportViolation(text, recorded, objects, settings, found.objects, report);
  }
  if (report.finding.verdict == Verdict::kUnknown) {
    ReportReached(text, recorded, found.objects, report);
    return report;
  }
  if (settings.verdict_only) return report;
  const std::size_t end =
      report.finding.violation.value_or(static_cast<std::uint32_t>(history.events.size()));
  if (end > 0) report.last_explained = LineOf(text, history.lines[end - 1]);
  for (std::size_t key = 0; key < history.keys.size(); ++key) {
    report.keys.push_back({history.keys[key], std::move(found.objects[key].finals)});
  }
  std::sort(report.keys.begin(), report.keys.end(),
            [](const KeyReport& a, const KeyReport& b) { return a.key < b.key; });
  return report;
}

CheckReport CheckRecorded(std::string file, std::string_view text, const RecordedHistory& recorded,
                          const Limits& limits) {
  CheckSettings settings;
  settings.limits = limits;
  return CheckRecorded(std::move(file), text, recorded, settings);
}

absl::Status CanCheck(consistency::Level level, const RecordedHistory& recorded) {
  if (level == consistency::Level::kLinearizable) return absl::OkStatus();
  const std::string name(EnumName(level));
  if (!consistency::IsDefinedFor(level, recorded.model)) {
    return absl::InvalidArgumentError(
        "--consistency " + name + " is for register, cas-register and kv; this history is of " +
        std::string(EnumName(recorded.model)) + ", which is checked for linearizable only");
  }
  const auto several_keys = [](const linearizability::Event& event) {
    return event.function == linearizability::Function::kTxn;
  };
  if (std::any_of(recorded.history.events.begin(), recorded.history.events.end(), several_keys)) {
    return absl::InvalidArgumentError(
        "--consistency " + name +
        " is for operations on one key; this history has some on several keys at once, which are "
        "checked for linearizable only");
  }
  const std::vector<std::string>& clients = recorded.history.clients;
  const bool nameless = clients.size() == 1 && clients[0].empty();
  if (nameless && consistency::SplitClients(recorded.model, recorded.history) > 0) {
    return absl::InvalidArgumentError(
        "--consistency " + name +
        " depends on which client made which operation, and this history does not say it");
  }
  return absl::OkStatus();
}

// --- As JSON -------------------------------------------------------------------------------------

namespace {

Json LineToJson(const SourceLine& line) {
  return {{"line", line.number}, {"text", line.text}};
}

Json ExplanationToJson(const Explanation& explanation) {
  Json operations = Json::array();
  for (const ExplainedOperation& operation : explanation.operations) {
    Json json = {{"client", operation.client},
                 {"call", operation.call},
                 {"call_line", operation.call_line},
                 {"text", operation.text},
                 {"answer", operation.answer}};
    if (operation.end.has_value()) {
      json["end"] = *operation.end;
      json["end_line"] = operation.end_line;
    }
    operations.push_back(std::move(json));
  }
  return {{"total", explanation.total},      {"operations", std::move(operations)},
          {"order", explanation.order},      {"states", explanation.states},
          {"before", explanation.before},    {"misfit", explanation.misfit},
          {"why", explanation.why},          {"could", explanation.could},
          {"conflict", explanation.conflict}};
}

}  // namespace

std::string CheckReportToJson(const CheckReport& report) {
  const Finding& finding = report.finding;
  Json json = {{"file", report.file},
               {"verdict", std::string(EnumName(finding.verdict))},
               {"model", report.model},
               {"format", std::string(EnumName(report.format))},
               {"consistency", std::string(EnumName(report.level))},
               {"operations", report.operations}};
  if (report.counts_elements) json["lines_are_elements"] = true;
  if (report.skipped_reads > 0) json["skipped_reads"] = report.skipped_reads;
  if (!report.warnings.empty()) json["warnings"] = report.warnings;
  if (finding.verdict == Verdict::kUnknown) {
    json["reached"] = {{"limit", std::string(EnumName(report.reached.limit))},
                       {"key", report.reached.key},
                       {"line", report.reached.line.number},
                       {"text", report.reached.line.text},
                       {"configurations", report.reached.configurations}};
    return JsonLine(json);
  }
  if (report.verdict_only) return JsonLine(json);
  const bool linearizable = report.level == consistency::Level::kLinearizable;
  if (finding.verdict == Verdict::kViolation) {
    json["violation"] = LineToJson(report.answered);
    json["violation"]["invoked"] = LineToJson(report.invoked);
    json["violation"]["conflict"] = Json::array();
    for (const SourceLine& line : report.conflict) {
      json["violation"]["conflict"].push_back(LineToJson(line));
    }
    json["violation"]["key"] = report.key;
    if (linearizable) json["violation"]["first"] = finding.exact;
  }
  if (report.explanation.has_value()) json["explanation"] = ExplanationToJson(*report.explanation);
  if (!linearizable) return JsonLine(json);
  json["linearizable_up_to_line"] = report.last_explained.number;
  Json keys = Json::array();
  for (const KeyReport& key : report.keys) {
    keys.push_back(
        {{"key", key.key}, {"states", key.finals.states}, {"complete", key.finals.complete}});
  }
  json["final_states"] = std::move(keys);
  return JsonLine(json);
}

}  // namespace stampede
