// The nodes of a small world behind an interface without templates: the search knows them by
// numbers, and never steps a node twice from the same state with the same input.
#ifndef STAMPEDE_EXPLORE_INTERNAL_NODES_H_
#define STAMPEDE_EXPLORE_INTERNAL_NODES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/violation.h"
#include "stampede/explore/internal/tables.h"
#include "stampede/sim/names.h"
#include "stampede/sim/node_slots.h"

namespace stampede::internal {

// One edge of the search.
struct Event {
  enum class Kind : std::uint8_t {
    kDeliver,  // `what` is the number of the message; so it is of the next two
    kRepeat,   // delivers the message, and a copy of it stays in flight
    kLose,
    kFire,  // `what` is the node's slot, and the timer
    kInvoke,
    kCrash,
    kRestart,
  };
  Kind kind = Kind::kDeliver;
  // The node that steps crashes right afterwards: nothing that it wrote in this event is durable.
  bool crashes = false;
  std::uint32_t what = 0;
  std::uint8_t draw = 0;  // which value of random bits its steps get

  static constexpr int kWhatBits = 25;

  static Event Of(Kind kind, std::size_t slot, std::size_t timer = 0) {
    return {kind, false, static_cast<std::uint32_t>(slot << 8 | timer)};
  }
  std::size_t slot() const { return what >> 8; }
  std::size_t timer() const { return what & 0xFF; }

  std::uint32_t Packed() const {
    return static_cast<std::uint32_t>(kind) << 29 | std::uint32_t{crashes} << 28 |
           std::uint32_t{draw} << kWhatBits | what;
  }
  static Event Unpack(std::uint32_t packed) {
    return {static_cast<Kind>(packed >> 29), (packed >> 28 & 1) != 0,
            packed & ((1u << kWhatBits) - 1), static_cast<std::uint8_t>(packed >> kWhatBits & 7)};
  }
};

// The random bits of value `draw` among `draws`, up to 8. Together the values give every result of
// `bits % n` and of `Below(bits, n)` for n up to `draws`. `salt` keeps nonces apart.
constexpr std::uint64_t BitsOf(std::uint64_t salt, std::uint8_t draw, std::uint8_t draws) {
  constexpr std::uint64_t kCommonMultiple = 840;
  if (draws == 1) return salt;
  const std::uint64_t part = ~std::uint64_t{0} / draws;
  return (part * draw + part / 2 + (salt >> 16)) / kCommonMultiple * kCommonMultiple + draw;
}

// What an event does to the nodes.
struct Outcome {
  bool possible = false;        // false: there is no such event; all else is then meaningless
  bool violated = false;        // an invariant does not hold; violation() of the stepper says which
  bool undecided = false;       // a check gave up before it could tell
  bool syncs = false;           // the node wrote something, so it can crash before that is durable
  std::uint32_t situation = 0;  // the nodes afterwards
  std::vector<std::uint32_t> sent;  // numbers of messages, in the order in which they left
  bool new_mark = false;            // no step has reached one of its marks before
  // For a schedule, which names inputs by counting them.
  std::vector<std::uint64_t> timers_set = {};  // names without their counts
  struct Step {
    NodeId node;
    std::uint64_t entropy = 0;
  };
  std::vector<Step> steps = {};  // a node's further ones follow its syncs
};

// Steps nodes. Of one world, one stepper works at a time.
class Stepper {
 public:
  virtual ~Stepper() = default;
  // All nodes start for the first time.
  virtual void Begin(Outcome& outcome) = 0;
  // What `event` does in that situation. kRepeat is as kDeliver; kLose does nothing to nodes.
  virtual void Do(std::uint32_t situation, Event event, Outcome& outcome) = 0;
  // Of the latest outcome that is violated.
  virtual const Violation& violation() const = 0;
  // Whether each mark of the protocol was reached in any step.
  virtual const std::vector<bool>& marks() const = 0;
};

// A situation is what nodes hold (their memory, disks and timers) together with what the invariants
// remember. A state of the world is a situation, the messages in flight, and what is left of the
// budgets.
class Nodes {
 public:
  struct Situation {
    Print print;
    std::uint32_t events;  // number of the list of those that need no message
    std::int32_t score;    // P::Score
    bool done;             // all operations are
  };
  struct Message {
    Print print;
    Print in_flight[2];  // what it adds to the fingerprint of a state; of a copy
    MessageName name;    // but for its count
  };

  virtual ~Nodes() = default;
  virtual std::unique_ptr<Stepper> NewStepper() = 0;
  // The `index`-th operation of a client, from 1, as JSON.
  virtual std::string Operation(std::uint16_t client, std::uint64_t index) const = 0;
  // How many situations, states of single nodes and messages there are so far.
  virtual std::uint64_t situations() const = 0;
  virtual std::uint64_t node_states() const = 0;
  virtual std::uint64_t messages() const = 0;
  // The sum of the fingerprints of all states of single nodes: the same set, the same sum.
  virtual Print NodeStates() const = 0;

  // How many values of random bits each event is tried with. REQUIRES: no step was taken yet.
  void set_draws(std::uint8_t draws) { draws_ = draws; }
  std::uint8_t draws() const { return draws_; }

  // The number of the node's state.
  std::uint32_t NodeIn(std::uint32_t situation, std::size_t slot) const {
    return cells_[situation * (std::uint64_t{slots_.nodes()} + 1) + slot];
  }
  const NodeSlots& slots() const { return slots_; }
  const Situation& situation(std::uint32_t number) const { return situation_infos_[number]; }
  const Message& message(std::uint32_t number) const { return message_infos_[number]; }
  const std::vector<std::uint32_t>& events(std::uint32_t list) const { return lists_[list]; }

 protected:
  explicit Nodes(const NodeSlots& slots) : slots_(slots) {}

  const NodeSlots slots_;
  std::uint8_t draws_ = 1;
  // Of each situation the numbers of its nodes, by slot, and of what the invariants remember.
  StableList<std::uint32_t> cells_;
  StableList<Situation> situation_infos_;
  StableList<Message> message_infos_;
  Values<std::vector<std::uint32_t>> lists_;  // of packed events
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_NODES_H_
