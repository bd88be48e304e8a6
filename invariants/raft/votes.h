#ifndef STAMPEDE_INVARIANTS_RAFT_VOTES_H_
#define STAMPEDE_INVARIANTS_RAFT_VOTES_H_

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "stampede/core/fingerprint.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede::raft {

// Checks votes and election majorities. A vote is counted on arrival, because only then has it
// certainly left its sender.
template <class P>
class Votes {
 public:
  static constexpr InvariantInfo kInfo = {
      "votes",
      "in a term each replica votes for one candidate, and a leader has votes of a majority"};
  static constexpr Scope kScope = Scope::kReplicas;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "votes and elections";

  void Start(const Cluster<P>&) { given_.clear(); }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    const auto* receive = std::get_if<Receive<P>>(&seen.input.event);
    return IsElected(seen) ||
           (receive != nullptr && (std::holds_alternative<Vote>(receive->message) ||
                                   std::holds_alternative<RequestVote>(receive->message)));
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return IsElected(seen) || seen.effects.template SendsAnyOf<Vote>();
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (const auto* receive = std::get_if<Receive<P>>(&seen.input.event)) {
      const NodeId from = receive->from;
      const auto* vote = std::get_if<Vote>(&receive->message);
      const auto* request = std::get_if<RequestVote>(&receive->message);
      if (vote != nullptr && vote->granted && !vote->pre) {
        if (auto violation = Give(seen, vote->election, from, seen.node)) return violation;
      } else if (request != nullptr && !request->pre) {  // a candidate votes for itself
        if (auto violation = Give(seen, request->election, from, from)) return violation;
        if (Denies(seen, from, *request)) {
          return Violated(kInfo, seen,
                          seen.node.ToString() + " has voted for " + from.ToString() + " in term " +
                              Show(request->election) + ", and now refuses it",
                          {}, {"vote-withdrawn", {seen.node, from}});
        }
      }
    }
    return IsElected(seen) ? CheckMajority(seen) : std::nullopt;
  }

 private:
  // Whether the replica became leader in this step. The initial leader boots without votes.
  static bool IsElected(const Observation<P>& seen) {
    return seen.summary().leading && !seen.before.leading &&
           !std::holds_alternative<Boot<P>>(seen.input.event);
  }

  std::optional<Violation> Give(const Observation<P>& seen, Term term, NodeId voter,
                                NodeId candidate) {
    const auto [vote, first] = given_.try_emplace({term, voter}, candidate);
    if (vote->second == candidate) return std::nullopt;
    return Violated(kInfo, seen,
                    voter.ToString() + " voted for " + vote->second.ToString() + " and for " +
                        candidate.ToString() + " in term " + Show(term),
                    {}, {"double-vote", {voter}});
  }

  // Whether the replica refuses a candidate that it has voted for, without a valid reason.
  static bool Denies(const Observation<P>& seen, NodeId candidate, const RequestVote& request) {
    const Replica& replica = seen.replica();
    const bool voted = replica.term == request.election && replica.vote == candidate;
    if (!voted || replica.hears_leader || replica.lost_vote || request.last < replica.last()) {
      return false;
    }
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kSend) continue;
      const auto* vote = std::get_if<Vote>(&seen.effects.message(item));
      if (vote != nullptr && !vote->granted) return true;
    }
    return false;
  }

  std::optional<Violation> CheckMajority(const Observation<P>& seen) const {
    const Replica& replica = seen.replica();
    ReplicaSet voters;
    voters.Add(seen.node);
    for (const NodeId id : seen.all_replicas()) {
      const auto vote = given_.find({replica.term, id});
      if (vote != given_.end() && vote->second == seen.node) voters.Add(id);
    }
    if (replica.group.IsMajority(voters)) return std::nullopt;
    return Violated(
        kInfo, seen,
        seen.node.ToString() + " leads term " + Show(replica.term) +
            " without the votes of a majority",
        {"it has votes of " + Show(voters) + ", and the group is " + Show(replica.group)},
        {"no-majority"});
  }

  std::map<std::pair<Term, NodeId>, NodeId> given_;  // by term and voter

 public:
  STAMPEDE_FIELDS(Votes, given_)
};

}  // namespace stampede::raft

#endif  // STAMPEDE_INVARIANTS_RAFT_VOTES_H_
