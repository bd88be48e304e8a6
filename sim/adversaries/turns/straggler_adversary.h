// The strategy `stragglers`, for fencing bugs. The busiest replica becomes a zombie: its peers no
// longer hear it, so one of them takes over, but it keeps working. Meanwhile one call stalls, of
// the zombie or of its rival. Then the call lands, and clients go on. In the classic bug the other
// one has collected garbage by then, and the old write finds its slot free again (SlateDB, issue
// 352 and pull request 1682).
#ifndef STAMPEDE_SIM_ADVERSARIES_TURNS_STRAGGLER_ADVERSARY_H_
#define STAMPEDE_SIM_ADVERSARIES_TURNS_STRAGGLER_ADVERSARY_H_

#include <cstdint>
#include <memory>
#include <optional>

#include "stampede/sim/adversaries/wrapping_adversary.h"

namespace stampede {

class StragglerAdversary final : public WrappingAdversary {
 public:
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<StragglerAdversary>(*this);
  }
  void Start(std::uint64_t seed, const SwarmShape& shape) override;

  MessageFault OnSend(const MessageName& message) override;
  void OnWindow(const WindowStart& start, FaultState& faults) override;
  bool Releases(const MessageName& message, const ReleasePoint& point) override;
  void Direct(CheckedRun& run) override;

 private:
  enum class Stage : std::uint8_t { kNew, kWarm, kChoosing, kStalled, kReleased };
  enum class Stall : std::uint8_t {
    kAttempt,  // one request or reply is held
    kRetries,  // a request is held, with later messages of its type on its link
    kPause,    // the replica that has got a message is paused before it can act on it
  };

  void ChooseZombie(const AnyWorld& world);
  bool Choose(const MessageName& message);
  void BeginStage(Stage stage, const AnyWorld& world);

  std::uint64_t key_ = 0;
  Stage stage_ = Stage::kNew;
  Stall stall_ = Stall::kAttempt;
  bool is_in_zombies_group_ = false;  // the replica that stalls
  std::optional<NodeId> zombie_;
  std::uint8_t wanted_type_ = 0;
  std::int64_t messages_left_ = 0;  // until any type will do
  std::optional<MessageName> request_;
  Time stage_ends_;  // at the latest
  Time stage_lasts_until_;
  std::uint64_t answers_wanted_ = 0;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ADVERSARIES_TURNS_STRAGGLER_ADVERSARY_H_
