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
  // The records may follow any number of other lines. Each try reads only enough lines for one.
  constexpr std::size_t kBytesOfTry = 1024;
  std::string_view rest = text.substr(0, std::size_t{1} << 20);
  while (!has_records && rest.find('\n') != rest.npos) {
    rest.remove_prefix(rest.find('\n') + 1);
    ReadRecords(rest.substr(0, rest.find('\n', kBytesOfTry)), options, begin, take).IgnoreError();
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
