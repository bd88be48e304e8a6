// What a file is, as far as that shows without a check.
#ifndef STAMPEDE_HISTORIES_ASK_SURVEY_H_
#define STAMPEDE_HISTORIES_ASK_SURVEY_H_

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "stampede/histories/history_reader.h"

namespace stampede::internal {

struct FileSurvey {
  HistoryFormat format = HistoryFormat::kJsonLines;
  std::set<std::string> clients = {};
  bool has_times = false;
  bool has_ends = false;
  std::size_t hash = 0;  // of the answers, in any order and any of Jepsen's formats
};

// Unset if `text` cannot be read as a history.
std::optional<FileSurvey> SurveyOf(std::string_view text, ReadOptions options);

// Whether `text` is a history with unknown columns, or with damaged first lines.
bool ResemblesHistory(std::string_view text, const ReadOptions& options);

// Whether the file has reads, and none of them has an answer.
bool HasOnlyUnansweredReads(const RecordedHistory& file);

// Whether SettleOrder() or SettleTies() has anything to try.
bool HasOpenOrder(const RecordedHistory& file);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_ASK_SURVEY_H_
