// Writes histories in Stampede's own format, JSON Lines (docs/history-format.md).
#ifndef STAMPEDE_HISTORIES_HISTORY_TEXT_H_
#define STAMPEDE_HISTORIES_HISTORY_TEXT_H_

#include <string>

#include "stampede/histories/history_reader.h"

namespace stampede {

// Returns the history as text, with a header. Operations that the reader dropped are absent. A
// failed compare-and-set that reported the current value is written as a read. Reading the text
// gives the same events.
std::string HistoryToText(const RecordedHistory& recorded);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_HISTORY_TEXT_H_
