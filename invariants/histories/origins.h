// Says where the value of an answer that fits nowhere may have come from.
#ifndef STAMPEDE_HISTORIES_ORIGINS_H_
#define STAMPEDE_HISTORIES_ORIGINS_H_

#include <string>
#include <vector>

#include "stampede/histories/history_check.h"
#include "stampede/histories/history_reader.h"

namespace stampede::internal {

struct Origins {
  std::vector<std::string> sentences;
  bool has_failed_write = false;  // the answer has seen a write that failed
};

// Looks for a failed write of the value, for a write of it as another type, and for a read of nil.
// REQUIRES: `report` is the check of `recorded` with `settings`, and has an explanation.
Origins FindOrigins(const RecordedHistory& recorded, const CheckSettings& settings,
                    const CheckReport& report);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_ORIGINS_H_
