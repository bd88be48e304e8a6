#ifndef STAMPEDE_INVARIANTS_RAFT_CURRENT_READS_H_
#define STAMPEDE_INVARIANTS_RAFT_CURRENT_READS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/raft/raft.h"
#include "stampede/invariants/invariant.h"

namespace stampede::raft {

// A read sees every entry that was committed when its client invoked it, whatever the entry's key
// and whether or not any client knows of it. So this also catches stale reads that did no harm.
template <class P>
class CurrentReads {
 public:
  static constexpr InvariantInfo kInfo = {
      "current-reads", "a read sees all that was committed when it was asked for"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "reads";

  void Start(const Cluster<P>& cluster) { asked_.assign(cluster.clients, {}); }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return seen.effects.SendsToClient() || std::holds_alternative<Invoke<P>>(seen.input.event);
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event);
    return invoke != nullptr && P::ReadsOnly(invoke->operation);
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    if (seen.node.is_client()) {
      const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event);
      if (invoke == nullptr) return std::nullopt;
      const std::uint64_t committed = P::ReadsOnly(invoke->operation) ? ghost.decided.size() : 0;
      asked_[seen.node.index()] = {P::RequestOf(seen.client()), committed};
      return std::nullopt;
    }
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kSend || !item.to.is_client()) continue;
      const auto* reply = std::get_if<Reply>(&seen.effects.message(item));
      const Asked& asked = asked_[item.to.index()];
      if (reply == nullptr || !(RequestId{reply->client, reply->request} == asked.request))
        continue;
      const std::uint64_t applied = seen.replica().applied.value();
      if (applied >= asked.committed) continue;
      return Violated(kInfo, seen,
                      seen.node.ToString() + " answers the read " + asked.request.Name() +
                          " from a state that is older than the read",
                      {"it has executed " + std::to_string(applied) + " entries",
                       "committed were " + ghost.decided.Describe(asked.committed)},
                      {"stale-read"});
    }
    return std::nullopt;
  }

 private:
  struct Asked {
    RequestId request;
    std::uint64_t committed = 0;  // entries committed at the invocation; 0 if it is not a read
    STAMPEDE_FIELDS(Asked, request, committed)
  };
  std::vector<Asked> asked_;  // the latest request of each client

 public:
  STAMPEDE_FIELDS(CurrentReads, asked_)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_CURRENT_READS_H_
