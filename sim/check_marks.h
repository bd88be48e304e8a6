// The marks that Stampede adds to those of external nodes. Each shows that a check had something to
// look at. They say nothing about a step, so its text leaves them out.
#ifndef STAMPEDE_SIM_CHECK_MARKS_H_
#define STAMPEDE_SIM_CHECK_MARKS_H_

#include <algorithm>
#include <string_view>

#include "stampede/core/enum_names.h"

namespace stampede::internal {

inline constexpr auto kMarksOfChecks =
    Names("a node leads", "two nodes execute at one place of a log", "a node reports its data");

inline bool IsMarkOfCheck(std::string_view mark) {
  return std::ranges::find(kMarksOfChecks, mark) != kMarksOfChecks.end();
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_CHECK_MARKS_H_
