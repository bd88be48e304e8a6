// Walks without circles. A circle gives all broadcasts of a phase the same receivers, which hides
// bugs such as this one of Paxos:
//   1. r2 misses the Prepare of ballot 2, but gets its Accept, and does not raise its promise.
//   2. The Accept of ballot 1 arrives late, and overwrites the chosen value.
#include <algorithm>
#include <optional>
#include <utility>

#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// Lets each new broadcast reach only some of its receivers. The other messages wait.
void Walk::Scatter(const AnyWorld& world) {
  for (auto first = ready_.begin();
       (first = std::ranges::find(ready_, true, &Ready::is_new)) != ready_.end();) {
    const MessageName one = first->name;
    const ReplicaSet group = world.nodes().layout().GroupOf(one.to).members();
    const auto is_part = [&](const Ready& ready) {
      return ready.is_new && ready.name.from == one.from && ready.name.type == one.type &&
             group.Contains(ready.name.to);
    };
    ReplicaSet receivers;
    for (const Ready& ready : ready_) {
      if (is_part(ready)) receivers.Add(ready.name.to);
    }
    if (receivers.size() > 1 && Flip(style_.scatter))
      receivers = DrawReceivers(receivers, one.type,
                                !one.from.is_client() && (group - receivers).Contains(one.from));
    std::erase_if(ready_, [&](const Ready& ready) {
      return is_part(ready) && !receivers.Contains(ready.name.to);
    });
    for (Ready& ready : ready_) ready.is_new = ready.is_new && !is_part(ready);
  }
}

// Mostly a bare majority. Quorums are tested hardest where they overlap least, so those that the
// last broadcast left out often come first.
ReplicaSet Walk::DrawReceivers(ReplicaSet all, std::uint8_t type, bool sender_votes) {
  const int majority =
      sender_votes ? std::max(shape_.Quorum(all.size() + 1) - 1, 1) : shape_.Quorum(all.size());
  const std::uint32_t falls_short =
      internal::OneOf(Draw(Mix(key_, 1), type), {0u, kMillion / 2, kMillion / 2});
  // A round that fails leaves late messages behind. They matter only if later rounds succeed.
  const bool is_short = Flip(falls_short >> std::min(short_broadcasts_, 2u));
  short_broadcasts_ += is_short ? 1 : 0;
  const std::int64_t size = is_short ? Between(Next(), 0, majority - 1) : majority;
  const ReplicaSet preferred = Flip(kMillion / 4 * 3) ? left_out_ & all : all;
  ReplicaSet chosen;
  while (chosen.size() < size)
    chosen.Add(
        SomeReplicaOf((preferred - chosen).empty() ? all - chosen : preferred - chosen, Next()));
  left_out_ = all - chosen;
  return chosen;
}

// Makes one waiting message ready: any, or one with the type and the receiver of `like`.
bool Walk::ReviveOne(const AnyWorld& world, const MessageName* like) {
  std::optional<MessageName> chosen;
  std::uint64_t seen = 0;
  world.network().ForEachInFlight([&](const MessageName& message, bool, std::uint64_t) {
    if (like != nullptr && (message.to != like->to || message.type != like->type)) return;
    if (Below(Next(), ++seen) == 0) chosen = message;
  });
  if (chosen.has_value()) MakeReady(*chosen, seen_steps_ << 8);
  return chosen.has_value();
}

// Any message, timer, request or restart may be next, so every short schedule has a chance.
void Walk::ActWithoutPhases(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  if (!Flip(style_.interrupt) && (Deliver(run) || AwaitsDisks(world))) return;
  ++idle_;
  phase_key_ = Next();
  probes_ = false;
  move_ = DrawMove();
  if (move_ == Move::kRevive && ReviveOne(world, nullptr)) return;
  if (move_ == Move::kRestart) mover_ = ChooseVictim(world);
  if (move_ == Move::kRestart || move_ == Move::kAsk) return Make(move_, shape, run);
  Fire(ChooseTimer(world), {}, run);
}

}  // namespace stampede
