// Says in one line what a step has changed, and how two states differ.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_CHANGE_TEXT_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_CHANGE_TEXT_H_

#include <cstddef>
#include <string>

#include "stampede/core/json.h"
#include "stampede/sim/run_control.h"

namespace stampede::report {

inline constexpr std::size_t kLineWidth = 130;

// The changes between two states in JSON, the most telling first; "" if there are none. Unless it
// `is_complete`, long values are cut.
std::string ShowChanges(const std::string& before, const std::string& after, bool is_complete);
// A long value shows only the first place where it differs.
std::string ShowDifference(const std::string& key, const Json& first, const Json& second);
// What the step writes: of a whole record, where it differs from the one on the disk.
std::string ShowWrites(const StepView& view, const RunControl& control);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_CHANGE_TEXT_H_
