#ifndef STAMPEDE_INVARIANTS_VSR_RECOVERED_H_
#define STAMPEDE_INVARIANTS_VSR_RECOVERED_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/show.h"
#include "stampede/core/values/visit.h"
#include "stampede/core/vsr/vsr.h"
#include "stampede/invariants/durable_max.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/vsr/specification.h"

namespace stampede::vsr {

// A replica that recovers from a crash holds every decided operation that an earlier incarnation
// acknowledged, because the group has relied on its copy. An acknowledgement counts only in its own
// view. So operations decided after the last view in which the replica acknowledged did not rely on
// it, and may be missing if it recovers into a view in between.
class Recovered {
 public:
  static constexpr InvariantInfo kInfo = {"recovered",
                                          "a replica comes back with every operation that it "
                                          "acknowledged and that this helped to decide"};
  static constexpr Scope kScope = Scope::kReplicas;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "starts that reached status normal";

  void Start(const Cluster<Vsr>& cluster) {
    pasts_.assign(cluster.replicas, {});
    decided_.clear();
  }

  bool Concerns(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost) const {
    return seen.effects.SendsAnyOf<PrepareOk>() || DurableMax<Acknowledged>::ConcernsDisk(seen) ||
           (!pasts_[seen.node.index()].back && seen.replica().status == Status::kNormal) ||
           ghost.decided.size() > DecidedSoFar();
  }

  bool Counts(const Observation<Vsr>& seen, const GhostState<Vsr>&) const {
    const bool boots = std::holds_alternative<Boot<Vsr>>(seen.input.event);
    return (boots || !pasts_[seen.node.index()].back) && seen.replica().status == Status::kNormal;
  }

  std::optional<Violation> After(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost) {
    NoteDecided(seen, ghost);
    Past& past = pasts_[seen.node.index()];
    const bool boots = std::holds_alternative<Boot<Vsr>>(seen.input.event);
    past.acknowledged.Begin(seen);
    if (boots) past.back = false;
    const Replica& replica = seen.replica();
    const bool comes_back = !past.back && replica.status == Status::kNormal;
    past.back = past.back || comes_back;
    if (comes_back) {
      if (auto violation = Check(seen, ghost, past.acknowledged.latest())) return violation;
    }
    for (const auto& item : seen.effects.items()) {
      past.acknowledged.Pass(item);
      if (item.kind != EffectKind::kSend) continue;
      const auto* ok = std::get_if<PrepareOk>(&seen.effects.message(item));
      if (ok != nullptr) past.acknowledged.Raise({ok->header.epoch, ok->view, replica.log});
    }
    return std::nullopt;
  }

 private:
  // The log that was acknowledged in a view.
  struct Acknowledged {
    Epoch epoch;
    View view;
    Log log;
    STAMPEDE_FIELDS(Acknowledged, epoch, view, log)
    friend bool operator<(const Acknowledged& a, const Acknowledged& b) {
      return std::tuple(a.epoch, a.view, a.log.last()) < std::tuple(b.epoch, b.view, b.log.last());
    }
  };
  struct Past {
    DurableMax<Acknowledged> acknowledged;
    bool back = false;  // this incarnation has reached status normal
    STAMPEDE_FIELDS(Past, acknowledged, back)
  };

  // The last operation decided in a view. Only views that decided an operation have an entry.
  struct Decided {
    Epoch epoch;
    View view;
    std::uint64_t last = 0;
    STAMPEDE_FIELDS(Decided, epoch, view, last)
  };

  std::uint64_t DecidedSoFar() const { return decided_.empty() ? 0 : decided_.back().last; }

  // A primary executes an operation in the step that decides it, before any other replica does.
  void NoteDecided(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost) {
    for (std::uint64_t op = DecidedSoFar() + 1; op <= ghost.decided.size(); ++op) {
      const auto& logged = ghost.decided.at(op).logged;
      const View view = DecidingView(seen, logged.epoch, logged.view);
      const bool same = !decided_.empty() && decided_.back().epoch == logged.epoch &&
                        decided_.back().view == view;
      if (!same) decided_.push_back({logged.epoch, view, 0});
      decided_.back().last = op;
    }
  }

  // The view of the replica that just executed the operation. If the operation began a new epoch,
  // where views restart, it is the view of the message that decided the operation.
  static View DecidingView(const Observation<Vsr>& seen, Epoch epoch, View logged) {
    const Replica& runner = seen.replica();
    if (runner.group.epoch == epoch) return runner.view;
    const auto* received = std::get_if<Receive<Vsr>>(&seen.input.event);
    if (received == nullptr) return logged;
    return internal::Visit(
        [logged](const auto& message) {
          if constexpr (requires { View(message.view); }) return message.view;
          return logged;
        },
        received->message);
  }

  std::uint64_t DecidedUpTo(Epoch epoch, View view) const {
    for (auto each = decided_.rbegin(); each != decided_.rend(); ++each) {
      if (std::tuple(each->epoch, each->view) <= std::tuple(epoch, view)) return each->last;
    }
    return 0;
  }

  std::optional<Violation> Check(const Observation<Vsr>& seen, const GhostState<Vsr>& ghost,
                                 const Acknowledged& latest) const {
    const Log& acknowledged = latest.log;
    const std::uint64_t last =
        std::min(acknowledged.size(), DecidedUpTo(latest.epoch, latest.view));
    if (last < acknowledged.dropped() || !ghost.decided.Knows(last)) return std::nullopt;
    if (acknowledged.ChainAt(last) != ghost.decided.ChainAt(last)) return std::nullopt;
    const Log& log = seen.replica().log;
    const bool holds = log.size() >= last &&
                       (log.dropped() >= last || log.ChainAt(last) == ghost.decided.ChainAt(last));
    if (holds) return std::nullopt;
    return Violated(kInfo, seen,
                    seen.node.ToString() + " came back without operation " + std::to_string(last) +
                        ", which it had acknowledged before it crashed",
                    {"decided is " + ghost.decided.Describe(last),
                     seen.node.ToString() + " now holds " + Show(log)},
                    {"lost-operation", {seen.node}});
  }

  std::vector<Past> pasts_;       // by replica
  std::vector<Decided> decided_;  // in the order of the views

 public:
  STAMPEDE_FIELDS(Recovered, pasts_, decided_)
};

}  // namespace stampede::vsr

#endif  // STAMPEDE_INVARIANTS_VSR_RECOVERED_H_
