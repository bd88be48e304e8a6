#ifndef STAMPEDE_INVARIANTS_DURABLE_TERM_H_
#define STAMPEDE_INVARIANTS_DURABLE_TERM_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/invariants/durable_max.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// For protocols that make a term durable before they send a message in it: a replica never restarts
// in a term below one in which it has sent to another. Replicas that may be wiped are left out. A
// protocol whose sync tokens grow may instead say when this holds, with static bool KeepsTerm(const
// Cluster<P>&); its messages to clients then count too. A
// message sent with SendNow does not promise an epoch that is still being written. A Raft leader
// may know that the others' disks have committed a group change before its own disk holds it.
template <class P>
class DurableTerm {
 public:
  static constexpr InvariantInfo kInfo = {
      "durable-term", "a replica never restarts with a term lower than one that it has sent"};
  static constexpr Scope kScope = Scope::kReplicas;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "restarts";

  void Start(const Cluster<P>& cluster) {
    if constexpr (kDeclares) {
      on_ = P::KeepsTerm(cluster);
    } else {
      on_ = true;
    }
    named_.assign(cluster.replicas, {});
  }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    if (!on_) return false;
    return Named::ConcernsDisk(seen) || named_[seen.node.index()].left() < TermOf(seen);
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    const auto* boot = std::get_if<Boot<P>>(&seen.input.event);
    return boot != nullptr && boot->incarnation > 0;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (!on_) return std::nullopt;
    Named& named = named_[seen.node.index()];
    named.Begin(seen);
    const Term now = TermOf(seen);
    if (std::holds_alternative<Boot<P>>(seen.input.event) && now < named.latest() &&
        (kDeclares || !BudgetAt<P>(seen.cluster, seen.node).wipes)) {
      return Violated(kInfo, seen,
                      seen.node.ToString() + " starts again in " + Show(now) +
                          " after it had named " + Show(named.latest()),
                      {}, {"lower-term", {seen.node}});
    }
    for (const auto& item : seen.effects.items()) {
      named.Pass(item);
      if (item.kind != EffectKind::kSend) continue;
      if (!kDeclares && (item.to.is_client() || item.to == seen.node)) continue;
      if (item.at_once) {
        named.Raise({std::min(now.first, named.left().first), now.second}, true);
      } else if (named.latest() < now) {
        named.Raise(now);
      }
    }
    return std::nullopt;
  }

 private:
  using Term = std::pair<std::uint64_t, std::uint64_t>;  // epoch and term
  static constexpr bool kDeclares = requires(const Cluster<P>& cluster) { P::KeepsTerm(cluster); };
  using Named = DurableMax<Term, /*kCountsSyncs=*/!kDeclares>;

  // The summary of an external node lags behind while it syncs, but its messages do not.
  static Term TermOf(const Observation<P>& seen) {
    if constexpr (requires { P::LatestSummary(seen.replica()); }) {
      return {P::LatestSummary(seen.replica()).epoch, P::LatestSummary(seen.replica()).term};
    } else {
      return {seen.summary().epoch, seen.summary().term};
    }
  }

  static std::string Show(const Term& term) {
    return "term " + std::to_string(term.second) +
           (term.first == 0 ? "" : " of epoch " + std::to_string(term.first));
  }

  bool on_ = false;
  std::vector<Named> named_;  // by replica

 public:
  STAMPEDE_FIELDS(DurableTerm, on_, named_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_DURABLE_TERM_H_
