#include "stampede/histories/ask/survey.h"

#include <functional>

#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/read/readers.h"
#include "stampede/histories/read/recorded_call.h"
#include "stampede/histories/read/ties.h"

namespace stampede::internal {

std::optional<FileSurvey> SurveyOf(std::string_view text, ReadOptions options) {
  FileSurvey survey;
  const auto begin = [&survey](const InitialValue&) { survey = {}; };
  const auto take = [&survey](const Record& record, PassedOver&) {
    if (record.nemesis) return absl::OkStatus();
    if (!record.process.empty()) survey.clients.insert(record.process);
    survey.has_times |= record.has_time || record.call != 0;
    survey.has_ends |= !SameWord(record.type, "invoke");
    if (record.type == "ok") {
      survey.hash += std::hash<std::string>()(record.process + record.function +
                                              std::to_string(record.value.AsNumber().value_or(0)));
    }
    return absl::OkStatus();
  };
  options.assumed.emplace();
  const auto read = ReadRecords(text, options, begin, take);
  if (!read.ok()) return std::nullopt;
  survey.format = read->format;
  return survey;
}

bool ResemblesHistory(std::string_view text, const ReadOptions& options) {
  bool has_records = false;
  const auto begin = [](const InitialValue&) {};
  const auto take = [&has_records](const Record&, PassedOver&) {
    has_records = true;
    return absl::CancelledError();
  };
  // A server's log may have a line that looks like an invocation or a note.
  const auto take_end = [&has_records](const Record& record, PassedOver&) {
    has_records = SameWord(record.type, "ok");
    return has_records ? absl::CancelledError() : absl::OkStatus();
  };
  // Records may follow any number of other lines. Trying each line of a long log would be slow, so
  // later ones are tried if they begin like a record, or to find a table within its title lines.
  constexpr int kLinesOfWholeTries = 10, kLinesBetweenTries = 25;
  constexpr std::size_t kBytesOfTry = 4096;
  std::string_view rest = text.substr(0, std::size_t{1} << 20);
  for (int number = 0; !has_records && rest.find('\n') != rest.npos; ++number) {
    rest.remove_prefix(rest.find('\n') + 1);
    const std::string_view line = rest.substr(0, rest.find('\n'));
    // An array is read only as a whole.
    if (number < kLinesOfWholeTries || line == "[" || line.starts_with("[{")) {
      ReadRecords(rest, options, begin, take).IgnoreError();
    } else if (number % kLinesBetweenTries == 0) {
      ReadRecords(rest.substr(0, rest.find('\n', kBytesOfTry)), options, begin, take_end)
          .IgnoreError();
    } else if (line.starts_with('{') || TellsOfOperation(line, /*whole=*/false)) {
      ReadRecords(line, options, begin, take_end).IgnoreError();
    }
  }
  return has_records || HasColumnsOfHistory(text);
}

bool HasOnlyUnansweredReads(const RecordedHistory& file) {
  return file.passed_over.contains(kBlindReads);
}

bool HasOpenOrder(const RecordedHistory& file) {
  return file.guesses.ties > 0 || file.passed_over.contains(kMissingTimes) ||
         file.passed_over.contains(kUnusedTimes);
}

}  // namespace stampede::internal
