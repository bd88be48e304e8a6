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
  zombie_.reset();
  const internal::NamedDraws draw(key_);
  // A late attempt alone does no harm to most systems, because its retry has been answered.
  stall_ = draw.Flip("attempt", kMillion / 5)                              ? Stall::kAttempt
           : Allows(FaultKind::kPause) && draw.Flip("pause", kMillion / 2) ? Stall::kPause
                                                                           : Stall::kRetries;
  is_in_zombies_group_ = draw.Flip("group", kMillion / 4 * 3);
  wanted_type_ = static_cast<std::uint8_t>(Below(draw.Bits("type"), shape.message_types));
  messages_left_ = draw.Logarithmic("messages", 1, 127);
}

// Nodes need not report who leads, but a standby takes few steps.
void StragglerAdversary::ChooseZombie(const AnyWorld& world) {
  std::pair<bool, std::uint64_t> best;
  for (const NodeId id : world.up()) {
    const std::pair rank(world.summaries()[id.index()].leading, world.StepsOf(id));
    if (shape().layout.GroupOf(id).size < 2 || rank <= best) continue;
    best = rank;
    zombie_ = id;
  }
}

// Each type is as likely as any other, or frequent ones such as heartbeats would always be chosen.
bool StragglerAdversary::Choose(const MessageName& message) {
  const ClusterLayout& layout = shape().layout;
  // Everybody needs a store, so nobody would make progress while that stalls.
  const auto may_stall = [&](NodeId id) {
    if (id.is_client()) return false;
    const ReplicaGroup group = layout.GroupOf(id);
    if (layout.is_declared() && group.role->store != StoreKind::kNone) return false;
    return !is_in_zombies_group_ || !zombie_.has_value() || group.members().Contains(*zombie_);
  };
  const bool is_call =
      !message.from.is_client() && !message.to.is_client() &&
      !(layout.is_declared() && layout.GroupOf(message.from).members().Contains(message.to));
  const bool of_receiver =
      may_stall(message.to) && (stall_ == Stall::kPause || (stall_ == Stall::kAttempt && is_call));
  const bool of_sender = may_stall(message.from) && stall_ != Stall::kPause && is_call;
  if (!of_receiver && !of_sender) return false;
  return --messages_left_ <= 0 ||
         (message.type == wanted_type_ && Chance(Draw(key_, message.Packed()), kMillion / 2));
}

MessageFault StragglerAdversary::OnSend(const MessageName& message) {
  if (stage_ == Stage::kChoosing && !request_.has_value() && Choose(message)) request_ = message;
  MessageFault fault;
  if (!request_.has_value() || stage_ == Stage::kReleased) return fault;
  const bool is_retry = message.from == request_->from && message.to == request_->to &&
                        message.type == request_->type;
  fault.hold = (stall_ == Stall::kAttempt && message == *request_) ||
               (stall_ == Stall::kRetries && is_retry);
  if (fault.hold) Count(FaultKind::kHold);
  return fault;
}

void StragglerAdversary::OnWindow(const WindowStart& /*start*/, FaultState& faults) {
  if (stage_ == Stage::kReleased) return;
  if (stage_ == Stage::kStalled && stall_ == Stall::kPause && request_.has_value())
    faults.node(request_->to.index()).paused = true;
  if (!zombie_.has_value() || !Allows(FaultKind::kCutLink)) return;
  Count(FaultKind::kCutLink);
  for (const NodeId peer : shape().layout.GroupOf(*zombie_).members()) {
    if (peer != zombie_) faults.Cut(zombie_->index(), peer.index());
  }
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
  if (stage == Stage::kChoosing) ChooseZombie(world);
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
  const AnyWorld& world = run.world();
  if (stage_ == Stage::kNew) BeginStage(Stage::kWarm, world);
  const bool is_done =
      stage_ == Stage::kChoosing
          ? request_.has_value()
          : world.now() >= stage_lasts_until_ &&
                (world.workload().answers() >= answers_wanted_ || shape().clients == 0);
  if (!is_done && world.now() < stage_ends_) return run.Wait(stage_ends_);
  if (stage_ == Stage::kReleased) {
    return shape().exact_events ? run.Wait(AnyWorld::kForever) : run.EndFaults();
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
