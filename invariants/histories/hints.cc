#include "stampede/histories/hints.h"

#include <algorithm>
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
  const auto passes = [&](std::string_view part, const ReadOptions& reading) {
    const auto other = ReadHistory(part, reading);
    return other.ok() && CanCheck(settings.level, *other).ok() &&
           CheckRecorded("", "", *other, settings).finding.verdict == Verdict::kOk;
  };
  const auto hint = [&](const auto& change, const std::string& sentence) {
    ReadOptions other = options;
    change(other);
    if (passes(text, other))
      report.warnings.push_back("the violation rests on a default: " + sentence);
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
