// The nodes of a small world behind an interface without templates. The search refers to states by
// number, and never steps a node twice from the same state with the same input.
#ifndef STAMPEDE_EXPLORE_INTERNAL_NODES_H_
#define STAMPEDE_EXPLORE_INTERNAL_NODES_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/contract/violation.h"
#include "stampede/explore/internal/tables.h"
#include "stampede/sim/names.h"
#include "stampede/sim/node_slots.h"

namespace stampede::internal {

// One edge of the search.
struct Event {
  enum class Kind : std::uint8_t {
    kDeliver,  // `what` is the message's number, also for kRepeat and kLose
    kRepeat,   // delivers the message, and a copy of it stays in flight
    kLose,
    kFire,  // `what` is the node's slot and the timer, or a number: see Nodes::KindOfTimerIn()
    kInvoke,
    kCrash,
    kRestart,  // or the first start
    kSync,     // a sync that had stalled is done
  };
  Kind kind = Kind::kDeliver;
  // The event ends in another way than usual. The stepper numbers these variants: from 0 those in
  // which the node crashes, at some effect and with some loss, and from kFirstStall those in which
  // one of its syncs stalls.
  bool varies = false;
  std::uint32_t what = 0;
  std::uint8_t draw = 0;  // selects the random bits of the event's steps
  std::uint8_t variant = 0;

  static constexpr int kWhatBits = 25;
  static constexpr int kWhatBitsOfVariant = 17;
  static constexpr unsigned kFirstStall = 224;
  static constexpr unsigned kVariants = 256;

  static Event Of(Kind kind, std::size_t slot, std::size_t timer = 0) {
    return {kind, false, static_cast<std::uint32_t>(slot << 8 | timer)};
  }
  Event Variant(unsigned number) const {
    return {kind, true, what, draw, static_cast<std::uint8_t>(number)};
  }
  std::size_t slot() const { return what >> 8; }
  std::size_t timer() const { return what & 0xFF; }
  bool is_of_message() const { return kind <= Kind::kLose; }
  bool crashes() const { return kind == Kind::kCrash || (varies && variant < kFirstStall); }
  bool stalls() const { return varies && variant >= kFirstStall; }

  std::uint32_t Packed() const {
    return static_cast<std::uint32_t>(kind) << 29 | std::uint32_t{varies} << 28 |
           std::uint32_t{draw} << kWhatBits | std::uint32_t{variant} << kWhatBitsOfVariant | what;
  }
  static Event Unpack(std::uint32_t packed) {
    const bool varies = (packed >> 28 & 1) != 0;
    return {static_cast<Kind>(packed >> 29), varies,
            packed & ((1u << (varies ? kWhatBitsOfVariant : kWhatBits)) - 1),
            static_cast<std::uint8_t>(packed >> kWhatBits & 7),
            static_cast<std::uint8_t>(varies ? packed >> kWhatBitsOfVariant : 0)};
  }
};

inline constexpr std::uint64_t kCommonMultiple = 840;  // of 2 to 8

// The random bits for value number `draw` out of `draws` (at most 8). Together the values give
// every result of `bits % n` and `Below(bits, n)` for n up to `draws`. `salt` keeps nonces apart.
constexpr std::uint64_t BitsOf(std::uint64_t salt, std::uint8_t draw, std::uint8_t draws) {
  if (draws == 1) return salt;
  const std::uint64_t part = ~std::uint64_t{0} / draws;
  return (part * draw + part / 2 + (salt >> 16)) / kCommonMultiple * kCommonMultiple + draw;
}

// What an event does to the nodes.
struct Outcome {
  bool possible = false;            // if false, the other fields are meaningless
  bool violated = false;            // an invariant is violated; see Stepper::violation()
  bool undecided = false;           // a check gave up without a verdict
  bool varies = false;              // the event has variants
  std::uint32_t situation = 0;      // the situation after the event
  std::vector<std::uint32_t> sent;  // numbers of messages, in the order in which they left
  bool new_mark = false;  // the first event to reach some mark, or to fire its kind of timer
  // What happened, in order, for WriteSchedule(), which names inputs by counting them.
  struct Happening {
    enum class Kind : std::uint8_t { kStep, kTimerSet, kSyncBegins, kSyncEnds, kCrash, kStall };
    Kind kind{};
    NodeId node;
    std::uint64_t number = 0;  // the step's random bits; `what` of kFire; effects before the crash
    DiskLoss loss{};
  };
  std::vector<Happening> happenings = {};
};

// Steps nodes. Only one stepper of a world may work at a time.
class Stepper {
 public:
  virtual ~Stepper() = default;
  // Starts all nodes for the first time, unless their starts are events.
  virtual void Begin(Outcome& outcome) = 0;
  // Applies `event` to `situation`. kRepeat acts like kDeliver; kLose does not affect nodes.
  virtual void Do(std::uint32_t situation, Event event, Outcome& outcome) = 0;
  // REQUIRES: the latest outcome has `violated` set.
  virtual const Violation& violation() const = 0;
  // Whether each mark of the protocol was reached in any step.
  virtual const std::vector<bool>& marks() const = 0;
};

// A situation is the nodes' memory, disks and timers, together with what the invariants remember. A
// state of the world is a situation, the messages in flight, and the remaining budgets.
class Nodes {
 public:
  struct Situation {
    Print print;
    std::uint32_t events;  // number of the list of events that need no message
    std::int32_t score;    // P::Score
    bool done;             // all operations are done
  };
  struct Message {
    Print print;
    Print in_flight[2];  // its share of a state's fingerprint: [0] as original, [1] as copy
    MessageName name;    // without its count
    bool arrives_once;   // the network never duplicates its type
  };

  virtual ~Nodes() = default;
  virtual std::unique_ptr<Stepper> NewStepper() = 0;
  // This includes the protocol's own conditions, which a search does not evaluate.
  virtual bool IsOfLiveness(std::string_view invariant) const = 0;
  // The `index`-th operation of a client, from 1, as JSON.
  virtual std::string Operation(std::uint16_t client, std::uint64_t index) const = 0;
  // The value of the timer that the event fires, as FireTimer::value.
  virtual std::string ValueOfTimerIn(Event fire) const = 0;
  // How many situations, states of single nodes, messages and numbered timers there are so far.
  virtual std::uint64_t situations() const = 0;
  virtual std::uint64_t node_states() const = 0;
  virtual std::uint64_t messages() const = 0;
  virtual std::uint64_t timers() const = 0;
  // The sum of the fingerprints of all states of single nodes. Equal sets give equal sums.
  virtual Print NodeStates() const = 0;

  struct Choices {
    std::uint8_t draws = 1;  // values of random bits that each event is tried with
    bool crashes = false;
    bool client_crashes = false;
    bool stalls = false;

    // Whether a node's first start can go in several ways.
    bool starts_are_events() const { return draws > 1 || crashes || client_crashes || stalls; }
  };
  // REQUIRES: no step was taken yet.
  void Choose(const Choices& choices) { choices_ = choices; }
  const Choices& choices() const { return choices_; }
  std::uint8_t draws() const { return choices_.draws; }

  // What the steps so far have shown about the protocol.
  struct Findings {
    bool reads_clock = false;
    bool checks_read_clocks = false;  // an invariant called ClockOf
    bool edits_disks = false;
    bool has_parts = false;
    std::bitset<256> fired;              // by kind of timer
    std::set<std::string> merged;        // why different states may share a fingerprint
    std::set<std::string> hand_written;  // invariants with an AddTo of their own
    std::set<std::string> at_end;        // invariants with an AtEnd, which a search never calls
    GuaranteeUse guarantees;
  };
  const Findings& findings() const { return findings_; }

  // The slot of the node that takes the event.
  std::size_t TakerOf(Event event) const {
    if (event.is_of_message()) return slots_.SlotOf(message(event.what).name.to);
    const bool is_numbered = event.kind == Event::Kind::kFire && numbers_timers_;
    return is_numbered ? timer_infos_[event.what].slot : event.slot();
  }
  // Timers with values are numbered like messages, each with its node.
  std::uint8_t KindOfTimerIn(Event fire) const {
    return numbers_timers_ ? timer_infos_[fire.what].kind : static_cast<std::uint8_t>(fire.timer());
  }
  // The number of the node's state.
  std::uint32_t NodeIn(std::uint32_t situation, std::size_t slot) const {
    return cells_[situation * (std::uint64_t{slots_.nodes()} + 1) + slot];
  }
  const NodeSlots& slots() const { return slots_; }
  const Situation& situation(std::uint32_t number) const { return situation_infos_[number]; }
  const Message& message(std::uint32_t number) const { return message_infos_[number]; }
  const std::vector<std::uint32_t>& events(std::uint32_t list) const { return lists_[list]; }

 protected:
  struct TimerInfo {
    std::uint16_t slot;
    std::uint8_t kind;
  };

  Nodes(const NodeSlots& slots, bool numbers_timers)
      : slots_(slots), numbers_timers_(numbers_timers) {}

  const NodeSlots slots_;
  const bool numbers_timers_;
  Choices choices_;
  Findings findings_;
  // For each situation: the numbers of its node states, by slot, then of the invariants' memory.
  StableList<std::uint32_t> cells_;
  StableList<Situation> situation_infos_;
  StableList<Message> message_infos_;
  StableList<TimerInfo> timer_infos_;
  Values<std::vector<std::uint32_t>> lists_;  // lists of packed events
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_NODES_H_
