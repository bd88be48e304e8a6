// Suggests columns for a table that cannot be read. The user confirms them; they decide no verdict.
#ifndef STAMPEDE_HISTORIES_ASK_COLUMN_NAMES_H_
#define STAMPEDE_HISTORIES_ASK_COLUMN_NAMES_H_

#include <string>
#include <string_view>

#include "stampede/histories/history_reader.h"

namespace stampede::internal {

// The meanings that `options` and the default names leave out, by column. Empty unless one of them
// is needed to read the file.
decltype(ReadOptions::columns) SuggestColumns(std::string_view text, const ReadOptions& options);

// If the unit of a duration or of its time is unknown, adds a guess to `options` and returns the
// question. Otherwise returns "".
std::string SuggestUnits(std::string_view text, ReadOptions& options);

// Like LooksLikeHistory, but also true if given or suggested columns make the table readable.
bool MayBeHistory(std::string_view text, const ReadOptions& options);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_ASK_COLUMN_NAMES_H_
