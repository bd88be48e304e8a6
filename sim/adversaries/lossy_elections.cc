#include "stampede/sim/adversaries/lossy_elections.h"

#include "stampede/sim/adversaries/lasting_faults.h"
#include "stampede/sim/adversaries/named_draws.h"

namespace stampede {

void LossyElections::Start(std::uint64_t seed, const SwarmShape& shape) {
  Reset(shape);
  run_ = State();
  run_.seed = seed;
  run_.key = SubKey(seed, "lossy elections");
  const internal::NamedDraws draw(run_.key);
  run_.is_on = draw.Flip("on", kMillion / 6 * 5);
  if (!run_.is_on) return StartInner(seed, shape);
  run_.holds = Allows(FaultKind::kHold) && !shape.ordered && draw.Flip("holds", kMillion / 2);
  run_.by_receiver = draw.Flip("by receiver", kMillion / 2);
  run_.timeout =
      1 + static_cast<std::uint64_t>(shape.timeout.microseconds() / shape.window.microseconds());
  run_.era_length = run_.timeout * static_cast<std::uint64_t>(draw.Uniform("era", 1, 4));
  run_.members = ReplicaSet::First(shape.replicas);
  run_.terms.resize(shape.replicas);
  watches_replicas_ = true;
  leaves_entropy_ = false;
}

void LossyElections::OnReplicaChange(NodeId node, const ReplicaSummary& before,
                                     const ReplicaSummary& after) {
  if (!run_.is_on) return WrappingAdversary::OnReplicaChange(node, before, after);
  after.member ? run_.members.Add(node) : run_.members.Remove(node);
  const std::uint64_t term = run_.terms[node.index()] = after.epoch << 40 | after.term;
  if (term < run_.newest_term) return;
  if (std::exchange(run_.newest_term, term) != term) run_.changed_at = run_.window;
  if (!after.leading || (before.leading && before.term == after.term)) return;
  run_.leader = node;
  PlanSilence();
}

void LossyElections::PlanSilence() {
  const internal::NamedDraws draw = internal::NamedDraws(run_.key).At(run_.step);
  run_.silent_from_step = run_.step + static_cast<std::uint64_t>(draw.Logarithmic("reign", 2, 127));
  run_.silent_until = 0;
  run_.is_deaf = draw.Flip("deaf", kMillion / 2);
}

std::uint64_t LossyElections::Entropy(std::uint64_t input, std::uint64_t drawn) {
  if (++run_.step == run_.silent_from_step) run_.silent_until = run_.window + 3 * run_.timeout;
  return WrappingAdversary::Entropy(input, drawn);
}

void LossyElections::OnWindow(const WindowStart& start, FaultState& faults) {
  if (!run_.is_on) return WrappingAdversary::OnWindow(start, faults);
  run_.window = start.window;
  if (run_.silent_until != 0 && run_.window >= run_.silent_until) PlanSilence();
  if (run_.window < run_.changed_at + run_.era_length) return;
  ++run_.era;
  run_.changed_at = run_.window;
}

// A node without a term may have a role that has none.
std::uint64_t LossyElections::TermForHolding(NodeId node) const {
  if (!shape().has_terms) return run_.era;
  const std::uint64_t own = run_.terms[node.index()];
  return run_.by_receiver && (own != 0 || !shape().layout.is_declared()) ? own : run_.newest_term;
}

MessageFault LossyElections::OnSend(const MessageName& message) {
  constexpr int kMaxHeldAlike = 2;  // more would only repeat them
  if (!run_.is_on) return WrappingAdversary::OnSend(message);
  // Without terms, clients may be the ones that gather quorums.
  const bool is_of_client = message.from.is_client() || message.to.is_client();
  if (message.from == message.to || (is_of_client && shape().has_terms)) return {};
  const auto is_struck = [&](NodeId end) {
    return !end.is_client() && run_.members.Contains(end) &&
           Below(Draw(Draw(run_.key, message.Packed()), end.code()),
                 2 * static_cast<std::uint64_t>(run_.members.size())) == 0;
  };
  const bool is_silenced =
      run_.window < run_.silent_until && !is_of_client &&
      (message.from == run_.leader || (run_.is_deaf && message.to == run_.leader));
  if (!is_silenced && !is_struck(message.from) && !is_struck(message.to)) return {};
  const std::uint64_t term = TermForHolding(message.from);
  const std::uint64_t alike = Draw(Draw(Draw(run_.key, term), run_.era), message.Packed() >> 32);
  MessageFault fault;
  fault.hold = run_.holds && ++run_.held_alike[alike] <= kMaxHeldAlike;
  fault.drop = !fault.hold;
  if (fault.hold) run_.held[message.Packed()] = term;
  Count(fault.hold ? FaultKind::kHold : FaultKind::kDrop);
  return fault;
}

bool LossyElections::Releases(const MessageName& message, const ReleasePoint& point) {
  const auto held = run_.held.find(message.Packed());
  if (held == run_.held.end()) return WrappingAdversary::Releases(message, point);
  if ((point.role_change && point.node != message.to) || TermForHolding(message.to) <= held->second)
    return false;
  const std::uint64_t draw = Draw(Mix(Mix(run_.key, point.window), point.input), message.Packed());
  if (!Chance(draw, point.role_change ? kMillion / 3 : kMillion / 8)) return false;
  run_.held.erase(held);
  return true;
}

void LossyElections::OnHeal(const Healing& healing, FaultState& faults) {
  if (!run_.is_on) return WrappingAdversary::OnHeal(healing, faults);
  if (const auto kind = DrawLastingFaults(run_.seed, shape(), healing, faults)) Count(*kind);
}

}  // namespace stampede
