// Twists are situations that the fault model allows, and that independent faults hardly ever bring
// about. The strategy `twists` has several in an otherwise quiet run. Other timed strategies, but
// not the swarm, have one now and then.
#ifndef STAMPEDE_SIM_ADVERSARIES_TWISTED_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_TWISTED_ADVERSARY_H_

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "stampede/sim/adversaries/crash_points.h"
#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class TwistedAdversary final : public WrappingAdversary {
 public:
  // `inner` may be null. With `crashes`, most runs have crash points.
  explicit TwistedAdversary(std::unique_ptr<SeededAdversary> inner, bool crashes = false)
      : alone_(inner == nullptr), crashes_(crashes) {
    SetInner(std::move(inner));
  }
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<TwistedAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  void OnReplicaChange(NodeId node, const ReplicaSummary& before,
                       const ReplicaSummary& after) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void OnHeal(const Healing& healing, FaultState& faults) override;
  void Direct(CheckedRun& run) override;
  bool CrashInStep(const AnyWorld& world, CrashPoint& crash) override;

 private:
  enum Twist : std::uint8_t {
    kSlowType,     // one type of message outlasts a timeout, as a large transfer does
    kClientCut,    // a client and one replica do not reach each other
    kSameRole,     // messages are held until their receiver has left its role and has it again
    kStall,        // a disk stalls just as a write begins
    kDeafLeader,   // a leader hears only its clients, from an append on or when another term begins
    kCrashPoints,  // see crash_points.h
    kLostAnswer,   // an answer is lost, and the client is not heard until another replica leads
    kSetBack,      // wall clocks step back again and again
    kTwists,
  };
  struct Held {
    MessageName message;
    ReplicaSummary role;  // of its receiver when it was sent
  };

  bool IsPossible(Twist twist) const;
  // The first window after a span of half a timeout to four timeouts from now.
  std::uint64_t WindowAfterSpan(std::uint64_t draw) const;
  Duration Span(std::uint64_t draw) const;
  void NoteType(std::uint8_t type);
  bool HoldsForRole(const MessageName& message);
  void SetClocksBack(FaultState& faults);
  bool SilencesClient(const MessageName& message);

  bool alone_;
  bool crashes_;
  std::uint64_t seed_ = 0;
  std::uint64_t key_ = 0;
  std::bitset<kTwists> on_;
  std::uint64_t from_step_ = 0;
  bool begun_ = false;
  std::uint64_t window_ = 0;
  std::vector<ReplicaSummary> roles_;

  // Types of messages in the order in which the run first sends them, once it is under way. Rare
  // types come early in this list, because the usual ones were sent before.
  std::bitset<256> seen_types_;
  int new_types_ = 0;
  int slow_new_type_ = 0;  // the number of such a type, from 1; 0: the type is drawn among all
  int held_new_type_ = 0;
  std::uint8_t slow_type_ = 0;
  Duration slow_by_;
  std::optional<std::uint8_t> held_type_;  // none: all
  std::uint32_t hold_chance_ = 0;
  bool at_once_ = false;  // held messages arrive right at the role change
  std::vector<Held> held_;
  std::uint32_t stall_chance_ = 0;
  NodeId stalled_;
  std::uint64_t stalled_until_ = 0;   // a window
  std::uint32_t deaf_at_append_ = 0;  // a chance
  ReplicaSet deaf_;
  std::uint64_t deaf_until_ = 0;
  internal::CrashPoints crash_points_;
  std::optional<NodeId> unanswered_;    // the client whose answer was lost
  std::uint64_t unanswered_until_ = 0;  // a window
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TWISTED_ADVERSARY_H_
