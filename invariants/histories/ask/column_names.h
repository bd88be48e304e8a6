// Suggests columns for a table that cannot be read. The user confirms them; they decide no verdict.
#ifndef STAMPEDE_HISTORIES_ASK_COLUMN_NAMES_H_
#define STAMPEDE_HISTORIES_ASK_COLUMN_NAMES_H_

#include <string>
#include <string_view>

#include "stampede/histories/ask/questions.h"

namespace stampede::internal {

// Each asks nothing unless the file needs that to be read.
Inquiry AskAboutColumns(std::string_view text, const ReadOptions& options);
Inquiry AskAboutUnits(std::string_view text, const ReadOptions& options);

bool HasColumnFor(ColumnMeaning meaning, std::string_view text, const ReadOptions& options);
// A warning for each column of `options` that the file lacks.
std::vector<std::string> UnknownColumns(std::string_view text, const ReadOptions& options);

// Like LooksLikeHistory, but also true if given or suggested columns make the table readable.
bool MayBeHistory(std::string_view text, const ReadOptions& options);

// Whether a table has a column of operations, and two of times or one of events, by any names.
bool HasColumnsOfHistory(std::string_view text);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_ASK_COLUMN_NAMES_H_
