// Finds what a skipped column may mean, from the operations that its cells occur with.
#ifndef STAMPEDE_HISTORIES_ASK_SKIPPED_COLUMNS_H_
#define STAMPEDE_HISTORIES_ASK_SKIPPED_COLUMNS_H_

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/histories/history_reader.h"

namespace stampede::internal {

using OpenWords = decltype(RecordedHistory::Guesses::words);

struct ColumnRole {
  std::string column;
  ColumnMeaning meaning = ColumnMeaning::kSkip;
  // Its cells show it. A violation that was found without it would blame the wrong operations.
  bool is_evident = false;
  // Of statuses and errors: the words for success, and all others.
  std::set<std::string> ok = {};
  OpenWords words = {};
};

bool IsTable(const RecordedHistory& file);

// The roles that are worth trying; statuses and errors come last. A history that `passes` needs
// stronger evidence.
std::vector<ColumnRole> RolesOfSkippedColumns(std::string_view text, const ReadOptions& options,
                                              const RecordedHistory& file, bool passes);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_ASK_SKIPPED_COLUMNS_H_
