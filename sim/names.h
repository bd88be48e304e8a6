// Stable names of the events of a run. Random decisions are keyed by name, and recorded decisions
// are looked up by name; see "Names of decisions" in docs/ARCHITECTURE.md. On the hot path a name
// is a few integers. It is converted to text only for files and the screen.
#ifndef STAMPEDE_SIM_NAMES_H_
#define STAMPEDE_SIM_NAMES_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/versions.h"

namespace stampede {

// `Prepare#3 r0->r2`: the third Prepare that r0 sent to r2. A retransmission is a new send and has
// the next number; `Prepare#3.1` is the copy of it that an adversary made.
struct MessageName {
  std::uint8_t type = 0;  // index of the message's type in the protocol
  NodeId from;
  NodeId to;
  std::uint32_t count = 0;  // from 1
  std::uint8_t copy = 0;    // 0: the message itself
  STAMPEDE_FIELDS(MessageName, type, from, to, count, copy)

  // A unique number for the name: 8 bits of type, 12 for each node, 4 of copy, 28 of count.
  [[gnu::always_inline]] std::uint64_t Packed() const {
    const auto node = [](NodeId id) {
      return (std::uint64_t{id.code()} >> 4 & 0x800u) | (id.code() & 0x7FFu);
    };
    return std::uint64_t{type} << 56 | node(from) << 44 | node(to) << 32 |
           std::uint64_t{copy & 0xFu} << 28 | (count & 0xFFFFFFFu);
  }
  // REQUIRES: `packed_name` is a message's name packed.
  static MessageName Unpack(std::uint64_t packed_name);
};

// The kinds of names other than messages. The kind distinguishes `election#5 r2` from `boot#5 r2`.
enum class NameKind : std::uint8_t { kTimer = 0xE0, kBoot, kInvoke, kSync, kWindow };

constexpr std::uint64_t PackedName(NameKind kind, NodeId node, std::uint8_t which,
                                   std::uint64_t count) {
  return std::uint64_t{static_cast<std::uint8_t>(kind)} << 56 | std::uint64_t{node.code()} << 40 |
         std::uint64_t{which} << 32 | (count & 0xFFFFFFFFu);
}

constexpr bool IsNameOfMessage(std::uint64_t input) {
  return input >> 56 < static_cast<std::uint8_t>(NameKind::kTimer);
}

// The number of the timer in the packed name of a timer.
constexpr std::uint8_t TimerOfName(std::uint64_t input) {
  return static_cast<std::uint8_t>(input >> 32);
}

// The node that takes the step caused by `input`, a packed name.
NodeId TakerOf(std::uint64_t input);
// The packed name `input` after `rename` has changed each node in it.
std::uint64_t WithNodesRenamed(std::uint64_t input, absl::FunctionRef<void(NodeId&)> rename);

// What an adapter tells generic code about its runs. sim/traits_of_runs.h explains each field.
struct RunTraits {
  bool runs_are_slow = false;
  bool steps_are_opaque = false;
  bool has_threads = false;
  bool has_server_faults = false;
};

// The version of the simulated kernel. Traces of binaries record it.
inline constexpr int kKernelVersion = 4;

// The protocol's words from which names are built.
struct Vocabulary {
  std::span<const std::string_view> messages;  // names of its message types
  std::span<const std::string_view> timers;
  // For conditions:
  std::span<const std::string_view> marks = {};
  std::span<const std::string_view> statuses = {};
  bool summarizes = true;  // the protocol has Summarize, so terms and leaders are known
  std::span<const LayoutRole> roles = {};  // its layout, if it has one
  std::uint16_t only_replicas = 0;         // of an unchanged program that has one size
  // Of binaries: a hash of them and of the processor. A seed holds only while it stays the same.
  std::string_view programs = {};
  Versions versions = {};
  // The last timers stand for an operator's actions, and then for drivers. Only FireTimer expires
  // them. A binary sets such a timer while its command may begin. Other nodes are always ready.
  std::uint8_t actions = 0;
  std::uint8_t drivers = 0;
  RunTraits traits = {};
  // Of binaries, as JSON: what a setting means if it is missing from an older file.
  std::string_view former_settings = {};

  bool IsDriver(std::size_t timer) const { return timer + drivers >= timers.size(); }
  bool IsCommand(std::size_t timer) const { return timer + drivers + actions >= timers.size(); }
  bool IsAction(std::size_t timer) const { return IsCommand(timer) && !IsDriver(timer); }
  bool is_of_binaries() const { return !programs.empty(); }
};

template <class P>
Vocabulary VocabularyOf() {
  static constexpr auto kMessages = MessageTypeNames<P>();
  static constexpr auto kMarks = EnumNames(MarkOf<P>{});
  static constexpr auto kStatuses = EnumNames(StatusOf<P>{});
  Vocabulary words{kMessages, kTimerNames<P>, kMarks, kStatuses, kHasSummary<P>, RolesOf<P>()};
  words.versions = kVersionsOf<P>;
  words.only_replicas = internal::kAdapterOf<P>.only_replicas;
  return words;
}

namespace internal {

// What follows the kind in the text of a timer: "{instance 7}" for "Retry{instance 7}".
std::string TimerValueText(std::string_view kind, std::string text);

}  // namespace internal

// A timer as a scenario or the debugger names it: "view r2", or "Retry{instance 7} r2".
struct TimerText {
  std::string kind;
  std::string value;
  std::string node;
};
TimerText SplitTimerText(std::string_view text);

// Convert a message name to and from text.
std::string ShowName(const MessageName& name, const Vocabulary& vocabulary);
std::optional<MessageName> ParseMessageName(std::string_view text, const Vocabulary& vocabulary);

// Convert the packed name of an input to and from text: `Prepare#3 r0->r2`, `view#5 r2`, `c0#4`,
// `sync#7 r1`, `boot#1 r0`.
std::string ShowInputName(std::uint64_t packed_name, const Vocabulary& vocabulary);
namespace internal {
// "Prepare#3 r0->r2" has the type "Prepare", and "c0#4" the type "invoke".
std::string TypeOfInput(std::uint64_t packed_name, const Vocabulary& vocabulary);
}  // namespace internal
std::optional<std::uint64_t> ParseInputName(std::string_view text, const Vocabulary& vocabulary);

}  // namespace stampede

#endif  // STAMPEDE_SIM_NAMES_H_
