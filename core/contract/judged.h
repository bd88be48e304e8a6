// What a check has judged in one run. A check that judges nothing in a whole hunt is reported.
#ifndef STAMPEDE_CORE_CONTRACT_JUDGED_H_
#define STAMPEDE_CORE_CONTRACT_JUDGED_H_

#include <cstdint>
#include <string_view>

#include "absl/functional/function_ref.h"

namespace stampede::internal {

// Hunt directories store these as keys, so they never change.
inline constexpr std::string_view kUnitOfSuccesses = "successes";
inline constexpr std::string_view kUnitOfAnswers = "answers";
inline constexpr std::string_view kUnitOfCalls = "calls";
inline constexpr std::string_view kUnitOfNodes = "nodes seen";
inline constexpr std::string_view kUnitOfComparisons = "comparisons of two nodes";

struct Judged {
  std::string_view check;
  std::string_view unit;  // what is counted, in the plural
  std::uint64_t count = 0;
  bool is_on = true;           // false if it is disabled, or the run promises nothing of the kind
  bool is_required = false;    // a hunt in which the count stays 0 fails
  std::string_view part = {};  // whose check it is
};

// The checks of a protocol report the same names in the same order in every run, and before the
// first one.
using JudgedSink = absl::FunctionRef<void(const Judged&)>;

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_JUDGED_H_
