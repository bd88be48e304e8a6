// What a run tells the Aim of a protocol (docs/contract.md), and what the exam asks of it.
#ifndef STAMPEDE_CORE_CONTRACT_AIM_H_
#define STAMPEDE_CORE_CONTRACT_AIM_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/core/values/time.h"

namespace stampede {

// The values that drawn operations write.
enum class DrawnValues : std::uint8_t {
  kPositive,  // all differ
  kWithZero,  // all differ, and one of the first is 0
  kRepeated,  // 0 to 4, if the workload allows it; otherwise as kWithZero
};
constexpr auto EnumNames(DrawnValues) {
  return Names("positive", "with-zero", "repeated");
}

struct AimOptions {
  DrawnValues values = DrawnValues::kPositive;
  bool spares_checkers = false;  // clients only read while many writes have no answer
  bool examines = false;         // the run has an exam
  std::vector<std::string> examined_kinds = {};  // of operations; empty: all
  std::size_t min_questions = 0;                 // of the exam, so that it can ask every node
};

// Describes the next operation of the post-recovery check
// (sim/post_recovery/post_recovery_check.h).
struct Question {
  enum class Is : std::uint8_t {
    kNone,    // the exam has all its answers
    kNew,     // the question before it was answered as it should be
    kAgain,   // it was not
    kFailed,  // the exam has tried often enough; a network that is slow for the lease excuses that
  };
  Is is = Is::kNone;
  Duration lease = {};       // the answer may take this much longer than the liveness bound
  bool owes_writes = false;  // writes of the exam must win over older ones, whatever the clocks say
  std::string unmet = {};    // with kAgain and kFailed: what is missing, as a sentence
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_AIM_H_
