// Reads the clients' history of a run from its checks.
#ifndef STAMPEDE_REPLAY_DRIVER_DRIVER_HISTORY_H_
#define STAMPEDE_REPLAY_DRIVER_DRIVER_HISTORY_H_

#include <optional>
#include <string>

#include "stampede/replay/driver/history_source.h"
#include "stampede/replay/driver/protocol_table.h"

namespace stampede::internal {

// REQUIRES for both: the run is one of a ProtocolDriver.

// The clients' operations and answers, as the text of a history file. Empty if the protocol does
// not define how its operations are written in such a file.
std::string HistoryText(const CheckedRun& run);

// See HistorySource.
std::optional<ModelledHistory> HistoryForChecker(const CheckedRun& run);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_DRIVER_HISTORY_H_
