#include "stampede/histories/hints.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "stampede/histories/origins.h"

namespace stampede::internal {

void AddHints(std::string_view text, const ReadOptions& options, const RecordedHistory& recorded,
              CheckSettings settings, CheckReport& report) {
  using linearizability::ModelKind;
  using linearizability::Verdict;
  if (report.finding.verdict != Verdict::kViolation || report.verdict_only) return;
  settings.verdict_only = true;
  // Enough for an ordinary history. A hint is not worth a long search.
  settings.limits.configurations = std::min<std::uint64_t>(
      settings.limits.configurations, 100'000 + 20 * recorded.history.events.size());
  const auto check = [](std::string_view part, const ReadOptions& reading,
                        const CheckSettings& how) -> std::optional<CheckReport> {
    const auto other = ReadHistory(part, reading);
    if (!other.ok() || !CanCheck(how.level, *other).ok()) return std::nullopt;
    return CheckRecorded("", part, *other, how);
  };
  const auto passes = [&](std::string_view part, const ReadOptions& reading) {
    const auto other = check(part, reading, settings);
    return other.has_value() && other->finding.verdict == Verdict::kOk;
  };
  const auto hint = [&](const auto& change, const std::string& sentence) {
    ReadOptions reading = options;
    change(reading);
    auto other = check(text, reading, settings);
    if (!other.has_value()) return;
    if (other->finding.verdict == Verdict::kOk)
      report.warnings.push_back("the violation rests on a default: " + sentence);
    // The blamed answer may be innocent, and hide a real violation. Only a full check has lines.
    if (other->finding.verdict != Verdict::kViolation ||
        (other->finding.violation.has_value() &&
         other->finding.violation == report.finding.violation))
      return;
    CheckSettings with_lines = settings;
    with_lines.verdict_only = false;
    other = check(text, reading, with_lines);
    if (const std::uint32_t line = other->answered.number;
        line != 0 && line != report.answered.number) {
      report.warnings.push_back("the blamed line rests on a default: " + sentence +
                                ". The violation is then in line " + std::to_string(line));
    }
  };
  const RecordedHistory::Guesses& guesses = recorded.guesses;
  if (!guesses.has_keys && !guesses.columns.empty()) {
    report.warnings.emplace_back(
        "no column names a key, so all operations are on one object; if a skipped column does, use "
        "--column NAME=key");
  }
  const Origins origins =
      report.explanation.has_value() ? FindOrigins(recorded, settings, report) : Origins();
  report.warnings.insert(report.warnings.end(), origins.sentences.begin(), origins.sentences.end());
  const bool is_sum =
      recorded.model == ModelKind::kCounter || recorded.model == ModelKind::kAccumulator;
  // Any initial value would explain the read of a failed write away.
  if (guesses.initial && (is_sum || recorded.model <= ModelKind::kKv) &&
      !origins.has_failed_write) {
    hint(
        [](ReadOptions& other) {
          other.initial = InitialValue{InitialValue::Kind::kAny, 0, ""};
        },
        std::string("objects were assumed to ") + (is_sum ? "begin at 0" : "be empty at first") +
            "; use --initial VALUE if they hold one, or --initial any");
  }
  const bool has_open_lines = recorded.format == HistoryFormat::kCsv ||
                              recorded.format == HistoryFormat::kHistoryTxt ||
                              recorded.format == HistoryFormat::kJepsen;
  if (const std::size_t last = text.find_last_of("\r\n") + 1;
      has_open_lines && last < text.size() && passes(text.substr(0, last), options)) {
    report.warnings.emplace_back(
        "the violation rests on the last line, which has no line end: the file may be cut off");
  }
  if (guesses.failed_cas) {
    hint([](ReadOptions& other) { other.failed_cas = FailedCas::kUnknown; },
         "a failed compare-and-set was assumed to have compared the value; use --failed-cas "
         "unknown if it need not have");
  }
  if (guesses.model && recorded.model == ModelKind::kQueue) {
    hint([](ReadOptions& other) { other.model = ModelKind::kUnorderedQueue; },
         "the queue was assumed to keep its order; use --model unordered-queue if it need not");
  }
}

}  // namespace stampede::internal
