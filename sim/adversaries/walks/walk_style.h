// Each walk (walk.h) draws a style, as each run of the swarm draws its kinds of faults.
#ifndef STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_STYLE_H_
#define STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_STYLE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/swarm_plan.h"

namespace stampede {

// What begins a phase of a walk.
enum class Move : std::uint8_t {
  kElect,    // time passes for a circle without the latest leader, until it has its own
  kLead,     // a leader's next timer fires
  kAsk,      // a client asks, and asks again unless a replica takes the request up
  kTimer,    // any timer fires
  kRestart,  // a node crashes and restarts
  kRevive,   // only messages of earlier phases arrive
};
inline constexpr std::size_t kMoves = 6;

// The choices that hold for a whole walk. Chances are per million.
struct WalkStyle {
  enum class Order : std::uint8_t {
    kOldest,
    kNewest,
    kAny,
    kByMessage,  // each has a priority, drawn anew when its receiver takes a step
    kByLink,     // each link has a priority in each phase
  };
  Order order = Order::kOldest;
  std::uint64_t steps = 0;
  std::int64_t longest_phase = 1;  // in deliveries
  std::uint32_t split = 0;         // that a phase has a new circle without some replicas
  std::uint32_t late = 0;          // that a message within the circle waits all the same
  std::uint32_t lose = 0;          // that a message which has to wait is lost
  std::uint32_t revive = 0;        // that a waiting message within the circle arrives in a phase
  std::uint32_t duplicate = 0;
  std::uint32_t cut_short = 0;  // that a phase ends before its messages have all arrived
  std::uint32_t stall = 0;      // that a disk stalls when a sync begins
  bool flows = false;           // no circles, and a phase ends nothing: any message may be next
  bool hasty = false;           // messages arrive while syncs are under way
  std::array<std::uint32_t, kMoves> weights{};  // by Move
  int most_restarts = 0;
  // Loose schedules: see walk_loose.cc.
  std::uint32_t scatter = 0;    // that a broadcast chooses its own receivers
  std::uint32_t overtaken = 0;  // that a message is followed by a waiting one of its type
  std::uint32_t interrupt = 0;  // without phases: that a move comes although messages are ready
  bool is_loose = false;        // no phases before there is a leader
  bool has_phases = true;       // after that
  // Habits: see walk_habits.cc.
  std::uint32_t old_answers = 0;   // that a replica which has broadcast first gets old answers
  bool old_from_outside = false;   // only from replicas outside the circle
  std::uint32_t flicker = 0;       // that a replica restarts after an answer
  std::uint64_t flickering = 0;    // a bit for each replica that does so
  std::uint32_t lost_answers = 0;  // that an answer to a client is lost, and asked for much later
  int crash_points = 0;            // see crash_points.h
  bool duel = false;               // two replicas take turns as the leader
  bool race = false;               // two replicas serve a client each, in lockstep
  bool sweeps = false;  // clients read from every replica while messages of writes are late
  // Habits with files of their own.
  int last_words = 0;    // the most restarts of that habit
  bool echoes = false;   // a restarted node may get copies of what it got after its last restart
  bool bridges = false;  // the leader loses its link to one follower
};
// `jumps` is whether the walk may make clocks jump.
WalkStyle DrawWalkStyle(std::uint64_t key, const SwarmShape& shape, bool jumps);

namespace internal {

template <class T>
T OneOf(std::uint64_t draw, std::initializer_list<T> choices) {
  return choices.begin()[Below(draw, choices.size())];
}

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_WALKS_WALK_STYLE_H_
