#include "stampede/sim/engine/role_guess.h"

#include <algorithm>
#include <utility>

#include "stampede/sim/names.h"

namespace stampede {

void RoleGuess::Start(const NodeSlots& slots) {
  roles_.assign(slots.replicas, {.serving = true});
  statuses_.assign(slots.replicas, 0);
  of_leaders_.reset();
  of_candidates_.reset();
  terms_ = 0;
  speaker_ = NodeId();
  spoken_ = 0;
  answered_ = 0;
  is_answered_ = false;
}

bool RoleGuess::Learn(NodeId replica, std::uint64_t input, std::span<const Effect> effects,
                      std::size_t status) {
  ReplicaSummary& role = roles_[replica.index()];
  const ReplicaSummary before = role;
  const bool boots = input >> 56 == static_cast<std::uint8_t>(NameKind::kBoot);
  if (boots) role.leading = false;
  bool writes = false;
  bool answers_client = false;
  for (const Effect& effect : effects) {
    writes |= effect.kind == EffectKind::kWrite;
    answers_client |= effect.kind == EffectKind::kSend && effect.to.is_client();
  }
  bool for_client = false;
  if (IsNameOfMessage(input)) {
    const MessageName message = MessageName::Unpack(input);
    for_client = message.from.is_client();
    if (!for_client) Hear(replica, message.from, message.type, writes);
  }
  const std::optional<std::uint8_t> broadcast = BroadcastIn(effects);
  if (broadcast.has_value()) Broadcast(replica, *broadcast, for_client);
  if (role.leading && for_client && (writes || broadcast.has_value())) ++role.last;
  if (role.leading && !for_client && answers_client) ++role.committed;
  const bool new_status = std::exchange(statuses_[replica.index()], status) != status;
  if (boots) return input != PackedName(NameKind::kBoot, replica, 0, 1);
  return new_status || role.term != before.term || role.serving != before.serving;
}

std::optional<std::uint8_t> RoleGuess::BroadcastIn(std::span<const Effect> effects) const {
  const Effect* first = nullptr;
  for (const Effect& effect : effects) {
    if (effect.kind != EffectKind::kSend || effect.to.is_client()) continue;
    if (first != nullptr && first->which == effect.which && first->to != effect.to)
      return effect.which;
    first = &effect;
  }
  return std::nullopt;
}

// A replica that writes when a candidate asks has promised something.
void RoleGuess::Hear(NodeId replica, NodeId from, std::uint8_t type, bool writes) {
  ReplicaSummary& role = roles_[replica.index()];
  const ReplicaSummary& sender = roles_[from.index()];
  is_answered_ |= replica == speaker_;
  if (of_leaders_[type] && sender.leading && sender.term >= role.term && from != replica) {
    role.term = sender.term;
    role.serving = true;
    role.leading = false;
  } else if (of_candidates_[type] && writes) {
    role.serving = role.leading = false;
  }
}

void RoleGuess::Broadcast(NodeId replica, std::uint8_t type, bool for_client) {
  constexpr int kAnsweredInARow = 3;
  const bool again = replica == speaker_ && type == spoken_ && is_answered_;
  answered_ = again ? answered_ + 1 : 0;
  speaker_ = replica;
  spoken_ = type;
  is_answered_ = false;
  // Once a leader is known, a type that others broadcast again and again is that of a refused
  // candidate.
  ReplicaSummary& role = roles_[replica.index()];
  if (for_client || (answered_ >= kAnsweredInARow && (role.leading || of_leaders_.none()))) {
    of_leaders_.set(type);
    of_candidates_.reset(type);
  }
  if (of_leaders_[type]) {
    if (!role.leading) role.term = ++terms_;
    role.serving = role.leading = true;
  } else if (!role.leading || of_candidates_[type]) {
    if (of_leaders_.any()) of_candidates_.set(type);
    role.serving = role.leading = false;
  }
}

}  // namespace stampede
