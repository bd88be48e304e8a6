#include "stampede/scenarios/internal/holds.h"

#include <optional>

#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

// Calls f(node) for `only`, or else for every node.
template <class F>
void ForNodes(std::optional<NodeId> only, const NodeSlots& slots, const F& f) {
  if (only.has_value()) return slots.Exists(*only) ? f(*only) : void();
  for (std::size_t slot = 0; slot < slots.nodes(); ++slot) f(slots.IdOf(slot));
}

bool IsInState(NodeId node, Condition::State state, const CheckedRun& run) {
  using enum Condition::State;
  if (state == kWaiting) return run.world().workload().HasWork(node.index());
  if (state == kUp || state == kDown || !run.IsUp(node))
    return state == (run.IsUp(node) ? kUp : kDown);
  const ReplicaSummary& summary = run.summaries()[node.index()];
  switch (state) {
    case kPrimary: return summary.leading;
    case kBackup: return summary.serving && !summary.leading;
    case kMember: return summary.member;
    case kRecovering: return summary.recovering;
    default: return summary.serving;
  }
}

bool HoldsFor(NodeId node, const Condition& term, const CheckedRun& run) {
  if (term.kind == Condition::Kind::kState) return IsInState(node, term.state, run) != term.negated;
  if (term.kind == Condition::Kind::kStatus)
    return (run.IsUp(node) && run.world().nodes().StatusOf(node.index()) == term.number) !=
           term.negated;
  const std::uint64_t right =
      term.other.has_value()
          ? NumberOf(run.summaries()[term.other->index()], *ParseEnum<Condition::Field>(term.value))
          : term.number;
  return Compares(term.relation, NumberOf(run.summaries()[node.index()], term.field), right);
}

}  // namespace

bool HoldsNow(const Condition& term, const CheckedRun& run) {
  if (term.kind == Condition::Kind::kQuiet)
    return run.world().network().in_flight() == run.world().network().held();
  if (term.kind == Condition::Kind::kClientsDone) {
    for (std::uint16_t client = 0; client < run.slots().clients; ++client) {
      if (run.world().workload().HasWork(client)) return false;
    }
    return true;
  }
  if (term.node.has_value()) return HoldsFor(*term.node, term, run);
  const bool asks_if_up =
      term.kind == Condition::Kind::kState &&
      (term.state == Condition::State::kUp || term.state == Condition::State::kDown);
  bool some = false;
  bool all = true;
  for (const NodeId replica : ReplicaSet::First(run.slots().replicas)) {
    if (!asks_if_up && !run.IsUp(replica)) continue;
    const bool one = HoldsFor(replica, term, run);
    some = some || one;
    all = all && one;
  }
  return some && (all || !term.all);
}

std::uint64_t CountSent(const MessagePattern& pattern, const CheckedRun& run,
                        std::size_t message_types) {
  std::uint64_t count = 0;
  if (pattern.count.has_value() &&
      pattern.copy != 0) {  // the network makes copies, and counts none
    run.world().network().ForEachInFlight([&](const MessageName& name, bool, std::uint64_t) {
      count += pattern.Matches(name) ? 1 : 0;
    });
    return count;
  }
  const NodeSlots& slots = run.slots();
  const std::size_t end = pattern.type.has_value() ? *pattern.type + std::size_t{1} : message_types;
  ForNodes(pattern.from, slots, [&](NodeId from) {
    ForNodes(pattern.to, slots, [&](NodeId to) {
      for (std::size_t type = pattern.type.value_or(0); type < end; ++type) {
        const std::uint32_t sent = run.world().network().CountSent(from, to, type);
        count += pattern.count.has_value() ? std::uint64_t{sent >= *pattern.count} : sent;
      }
    });
  });
  return count;
}

std::uint64_t NumberOf(const ReplicaSummary& summary, Condition::Field field) {
  switch (field) {
    case Condition::Field::kTerm: return summary.term;
    case Condition::Field::kLast: return summary.last;
    case Condition::Field::kCommitted: return summary.committed;
    case Condition::Field::kEpoch: break;
  }
  return summary.epoch;
}

}  // namespace stampede::internal
