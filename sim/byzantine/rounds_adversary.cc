#include "stampede/sim/byzantine/rounds_adversary.h"

#include <cstddef>

#include "stampede/sim/adversaries/lasting_faults.h"
#include "stampede/sim/adversaries/named_draws.h"

namespace stampede::internal {

void RoundsAdversary::Start(std::uint64_t seed, const SwarmShape& shape) {
  *this = RoundsAdversary();
  watches_replicas_ = leaves_entropy_ = true;
  seed_ = seed;
  key_ = SubKey(seed, "rounds");
  shape_ = shape;
  terms_.resize(shape.replicas);
  const NamedDraws draw(key_);
  withholds_ = !shape.liars.empty() && !shape.brief && draw.Flip("withholds", kMillion / 2);
  for (std::uint64_t i = 0; withholds_ && (i == 0 || shape.liars.Contains(confidant_)); ++i)
    confidant_ = NodeId::Replica(
        static_cast<std::uint16_t>(Below(draw.At(i).Bits("confidant"), shape.replicas)));
}

void RoundsAdversary::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                      const ReplicaSummary& after) {
  terms_[node.index()] = after.term;
  if (after.term != before.term && silenced_.empty()) quiet_windows_ = 0;
  if (after.committed <= committed_) return;
  committed_ = after.committed;
  // Locks matter only if one replica has committed, and the others go on without knowing it.
  const NamedDraws run(key_);
  if (silenced_.empty() && run.Flip("silences", kMillion / 4 * 3) &&
      run.At(committed_).Flip("silence", kMillion / 4)) {
    silenced_.Add(node);
    quiet_windows_ = 0;
  }
}

void RoundsAdversary::OnWindow(const WindowStart&, FaultState&) {
  constexpr std::int64_t kTimeoutsOfAttempt = 3;
  if (shape_.window * static_cast<std::int64_t>(++quiet_windows_) <
      shape_.timeout * kTimeoutsOfAttempt)
    return;
  quiet_windows_ = 0;
  ++attempt_;
  silenced_.Clear();
}

MessageFault RoundsAdversary::OnSend(const MessageName& message) {
  MessageFault fault;
  if (message.from.is_client() || message.to.is_client() || message.from == message.to)
    return fault;
  fault.drop = withholds_ ? IsWithheld(message) : IsLostInRound(message);
  if (fault.drop) Count(FaultKind::kDrop);
  return fault;
}

// One replica is mute, and one is deaf. Either may stay the same for a few terms, and so fall
// behind.
bool RoundsAdversary::IsLostInRound(const MessageName& message) const {
  const NamedDraws run(key_);
  const std::uint64_t term = terms_[message.from.index()];
  const auto is_struck = [&](NodeId node, std::string_view how) {
    const NamedDraws style(run.Bits(how));
    const auto span = static_cast<std::uint64_t>(style.Logarithmic("terms", 1, 7));
    const NamedDraws round = style.At(attempt_).At((term + style.Bits("shift") % span) / span);
    const NamedDraws phase = round.At(message.type);
    return phase.Flip("on", style.Rate("rate", kMillion / 3, kMillion)) &&
           Below((style.Flip("by type", kMillion / 2) ? phase : round).Bits("who"),
                 shape_.replicas) == node.index();
  };
  const bool is_mute =
      silenced_.empty() ? is_struck(message.from, "mute") : silenced_.Contains(message.from);
  return is_mute || is_struck(message.to, "deaf");
}

// Bracha's broadcast, if it delivers after f + 1 readies:
//   1. The liar r0 sends its value to r1 and r2, and its echo and its ready only to r1.
//   2. r1 has two readies, and delivers. r0 falls silent, so the others never do.
bool RoundsAdversary::IsWithheld(const MessageName& message) const {
  if (!shape_.liars.Contains(message.from) || shape_.liars.Contains(message.to) ||
      message.to == confidant_)
    return false;
  const NamedDraws phase = NamedDraws(key_).At(message.type);
  return phase.Flip("only the confidant", kMillion / 2) ||
         phase.At(message.to.code()).Flip("left out", kMillion / 3);
}

void RoundsAdversary::OnHeal(const Healing& healing, FaultState& faults) {
  if (!withholds_) {
    if (const auto kind = DrawLastingFaults(seed_, shape_, healing, faults)) Count(*kind);
    return;
  }
  if (!shape_.faults.Allows(FaultKind::kLastingOneWayIsolation)) return;
  for (const NodeId liar : shape_.liars) {
    for (std::size_t to = 0; to < healing.slots.nodes(); ++to) {
      if (to != liar.index()) faults.Cut(liar.index(), to);
    }
  }
  healing.promises_progress(faults) ? Count(FaultKind::kLastingOneWayIsolation)
                                    : faults.Reset(healing.slots);
}

}  // namespace stampede::internal
