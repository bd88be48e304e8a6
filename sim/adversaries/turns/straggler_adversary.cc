#include "stampede/sim/adversaries/turns/straggler_adversary.h"

#include <algorithm>
#include <utility>

#include "stampede/sim/adversaries/named_draws.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

void StragglerAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  key_ = SubKey(seed, "stragglers");
  directs_from_ = 0;
  stage_ = Stage::kNew;
  request_.reset();
  const internal::NamedDraws draw(key_);
  stall_ = static_cast<Stall>(Below(draw.Bits("stall"), Allows(FaultKind::kPause) ? 3 : 2));
  wanted_type_ = static_cast<std::uint8_t>(Below(draw.Bits("type"), shape.message_types));
  messages_left_ = draw.Logarithmic("messages", 1, 127);
}

// Each type is as likely as any other, or frequent ones such as heartbeats would always be chosen.
bool StragglerAdversary::Choose(const MessageName& message) {
  const NodeId straggler = stall_ == Stall::kPause ? message.to : message.from;
  if (straggler.is_client() || (stall_ != Stall::kPause && message.to.is_client())) return false;
  // Everybody needs a store, so nobody would make progress.
  if (shape().layout.is_declared() &&
      shape().layout.GroupOf(straggler).role->store != StoreKind::kNone)
    return false;
  return --messages_left_ <= 0 ||
         (message.type == wanted_type_ && Chance(Draw(key_, message.Packed()), kMillion / 2));
}

MessageFault StragglerAdversary::OnSend(const MessageName& message) {
  if (stage_ == Stage::kChoosing && !request_.has_value() && Choose(message)) request_ = message;
  MessageFault fault;
  if (!request_.has_value() || stage_ == Stage::kReleased || stall_ == Stall::kPause) return fault;
  fault.hold =
      message.from == request_->from && !message.to.is_client() &&
      (stall_ == Stall::kSender || (message.to == request_->to && message.type == request_->type));
  if (fault.hold) Count(FaultKind::kHold);
  return fault;
}

void StragglerAdversary::OnWindow(const WindowStart& /*start*/, FaultState& faults) {
  if (stage_ == Stage::kStalled && stall_ == Stall::kPause && request_.has_value())
    faults.node(request_->to.index()).paused = true;
}

bool StragglerAdversary::Releases(const MessageName& /*message*/, const ReleasePoint& /*point*/) {
  return stage_ == Stage::kReleased;
}

// A stage lasts for some timeouts and some answers. Nobody may be able to answer, so it also has a
// deadline.
void StragglerAdversary::BeginStage(Stage stage, const AnyWorld& world) {
  stage_ = stage;
  const auto draw = internal::NamedDraws(key_).At(static_cast<std::uint64_t>(stage));
  const Duration timeout = world.nodes().Timeout();
  std::int64_t answers = 0;
  std::int64_t timeouts = 0;
  if (stage == Stage::kWarm) {
    answers = draw.Logarithmic("answers", 1, 15) - 1;
  } else if (stage == Stage::kStalled) {
    answers = draw.Logarithmic("answers", 4, 63);
    timeouts = draw.Logarithmic("timeouts", 1, 7);
  } else if (stage == Stage::kReleased) {
    answers = draw.Logarithmic("answers", 2, 15);
    timeouts = 1;
  }
  answers_wanted_ = world.workload().answers() + static_cast<std::uint64_t>(answers);
  stage_lasts_until_ = world.now() + timeout * timeouts;
  stage_ends_ = world.now() + timeout * (stage == Stage::kStalled ? 16 : 4);
}

void StragglerAdversary::Direct(CheckedRun& run) {
  const AnyWorld& world = run.any_world();
  if (stage_ == Stage::kNew) BeginStage(Stage::kWarm, world);
  const bool is_done =
      stage_ == Stage::kChoosing
          ? request_.has_value()
          : world.now() >= stage_lasts_until_ &&
                (world.workload().answers() >= answers_wanted_ || shape().clients == 0);
  if (!is_done && world.now() < stage_ends_) return run.Wait(stage_ends_);
  if (stage_ == Stage::kReleased) {
    return shape().exact_events ? run.Wait(AnyWorld::kForever)
                                : static_cast<void>(run.Do(HealAll{}));
  }
  BeginStage(static_cast<Stage>(static_cast<int>(stage_) + 1), world);
  if (stage_ != Stage::kStalled || stall_ != Stall::kPause || !request_.has_value())
    return run.Wait(stage_ends_);
  FaultState faults = world.faults();
  OnWindow({}, faults);
  Count(FaultKind::kPause);
  run.Do(ChangeFaults{std::move(faults)});
}

}  // namespace stampede
