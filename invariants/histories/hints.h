// Names the defaults and the likely recording mistakes that a violation rests on.
#ifndef STAMPEDE_HISTORIES_HINTS_H_
#define STAMPEDE_HISTORIES_HINTS_H_

#include <string_view>

#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"

namespace stampede::internal {

// Adds a warning to the report of a violation for each default without which the history is ok,
// with the flag that changes it, and the sentences of origins.h.
// REQUIRES: `recorded` was read from `text` with `options`, and `report` is its check.
void AddHints(std::string_view text, const ReadOptions& options, const RecordedHistory& recorded,
              CheckSettings settings, CheckReport& report);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_HINTS_H_
