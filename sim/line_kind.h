// What a line of a run's story is about. Reports choose lines by their kind, not by their wording.
#ifndef STAMPEDE_SIM_LINE_KIND_H_
#define STAMPEDE_SIM_LINE_KIND_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace stampede::internal {

enum class LineKind : std::uint8_t {
  kOther,
  // Between steps.
  kFault,
  kCrash,
  kHealing,
  kHealingWithFaults,  // some of them last
  kDroppedMessage,
  kLostMessage,  // because of another fault
  // In the steps of binaries.
  kOutput,  // of a program
  kDetail,  // only `replay --log debug` shows it
  kDiskWrite,
  kLostInCrash,
  kKeptInCrash,
  kStackFrame,
  kAction,
  kStall,
  kRace,         // a stall during which another thread ran
  kStart,        // of a program
  kRoutine,      // a request, or a driver that succeeds
  kReady,        // the cluster is
  kStaleAnswer,  // of a simulated service
};

// A step's log holds only strings, so the kind travels in two bytes before the text.
inline constexpr char kLineTag = '\x1F';

inline std::string Tagged(LineKind kind, std::string_view text) {
  return std::string{kLineTag, static_cast<char>(kind)}.append(text);
}
inline bool IsTagged(std::string_view line) {
  return line.size() >= 2 && line[0] == kLineTag;
}
inline LineKind KindOfLine(std::string_view line) {
  return IsTagged(line) ? static_cast<LineKind>(line[1]) : LineKind::kOther;
}
inline std::string Untagged(std::string_view line) {
  return std::string(line.substr(IsTagged(line) ? 2 : 0));
}

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_LINE_KIND_H_
