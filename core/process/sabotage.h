// The ways in which the saboteur spoils a correct protocol. A hunt with sabotage shows whether the
// protocol's invariants would notice such a bug.
#ifndef STAMPEDE_CORE_PROCESS_SABOTAGE_H_
#define STAMPEDE_CORE_PROCESS_SABOTAGE_H_

#include <array>
#include <cstdint>
#include <string_view>

#include "stampede/core/enum_names.h"

namespace stampede {

enum class Sabotage : std::uint8_t {
  kNone,
  kWrongAnswer,
  kWrongOperation,
  kTwice,
  kForgets,
  kStale,
  kSilent,
  kSplits,  // only for the transactions of the harness
};
constexpr auto EnumNames(Sabotage) {
  return Names("none", "wrong-answer", "wrong-operation", "twice", "forgets", "stale", "silent",
               "splits");
}

// Those that serve every protocol.
inline constexpr std::array kSabotages = {Sabotage::kWrongAnswer, Sabotage::kWrongOperation,
                                          Sabotage::kTwice,       Sabotage::kForgets,
                                          Sabotage::kStale,       Sabotage::kSilent};

// What the saboteur does, for lists.
constexpr std::string_view Describe(Sabotage sabotage) {
  constexpr auto kText =
      Names("nothing", "changes an answer", "executes another operation",
            "executes an operation twice", "acknowledges and forgets", "answers from an old state",
            "stops answering", "executes the steps of a transaction one by one");
  return kText[static_cast<std::size_t>(sabotage)];
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_PROCESS_SABOTAGE_H_
