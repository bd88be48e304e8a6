// Two small protocols without timers, disks or clients. Stateright was given the same states and
// messages for Stateright: change both files together.
#ifndef STAMPEDE_BENCH_STATERIGHT_PROTOCOLS_H_
#define STAMPEDE_BENCH_STATERIGHT_PROTOCOLS_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <variant>

#include "stampede/core/protocol.h"
#include "stampede/invariants/invariant_set.h"

namespace stampede::bench {

// The invariant that P::Holds is true of the replicas. It remembers nothing, so it adds no states.
template <class P>
struct AlwaysHolds {
  static constexpr InvariantInfo kInfo = P::kClaim;
  static constexpr Scope kScope = Scope::kState;
  void Start(const Cluster<P>&) {}
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (P::Holds(seen.replicas)) return std::nullopt;
    return Violated(kInfo, seen, "two replicas decided differently", {});
  }
};

// Two-phase commit. r0 is the coordinator, and the other replicas are participants.
struct Commit {
  using Node = StepContext<Commit>;
  using Out = Effects<Commit>;
  static constexpr NodeId kCoordinator = NodeId::Replica(0);

  enum class Defect : std::uint8_t { kNone, kMissesVote };
  friend constexpr auto EnumNames(Defect) { return Names("none", "misses-vote"); }
  enum class Phase : std::uint8_t { kWorking, kPrepared, kCommitted, kAborted };
  friend constexpr auto EnumNames(Phase) {
    return Names("working", "prepared", "committed", "aborted");
  }

  struct Prepare {
    STAMPEDE_FIELDS(Prepare)
  };
  // A participant sends this to itself, and votes no if it arrives before Prepare.
  struct GiveUp {
    STAMPEDE_FIELDS(GiveUp)
  };
  struct Vote {
    bool yes = false;
    STAMPEDE_FIELDS(Vote, yes)
  };
  struct Decision {
    bool commit = false;
    STAMPEDE_FIELDS(Decision, commit)
  };
  using Message = std::variant<Prepare, GiveUp, Vote, Decision>;

  struct Replica {
    Phase phase = Phase::kWorking;
    ReplicaSet votes;  // that the coordinator has counted
    STAMPEDE_FIELDS(Replica, phase, votes)
  };

  static ReplicaSet Participants(const Node& context) {
    return context.all_replicas() - ReplicaSet::First(1);
  }
  static int VotesNeeded(const Node& context) {
    return Participants(context).size() - (context.config.defect == Defect::kMissesVote ? 1 : 0);
  }
  static Phase Outcome(bool commit) { return commit ? Phase::kCommitted : Phase::kAborted; }

  static void OnStart(const Node& context, Replica&, const Boot<Commit>&, Out& out) {
    if (context.self == kCoordinator) {
      for (const NodeId to : Participants(context)) out.Send(to, Prepare{});
    } else {
      out.Send(context.self, GiveUp{});
    }
  }
  static void OnMessage(const Node&, Replica& self, NodeId, const Prepare&, Out& out) {
    if (self.phase != Phase::kWorking) return;
    self.phase = Phase::kPrepared;
    out.Send(kCoordinator, Vote{true});
  }
  static void OnMessage(const Node&, Replica& self, NodeId, const GiveUp&, Out& out) {
    if (self.phase != Phase::kWorking) return;
    self.phase = Phase::kAborted;
    out.Send(kCoordinator, Vote{false});
  }
  static void OnMessage(const Node& context, Replica& self, NodeId from, const Vote& vote,
                        Out& out) {
    if (self.phase != Phase::kWorking) return;
    self.votes.Add(from);
    if (vote.yes && self.votes.size() < VotesNeeded(context)) return;
    self.phase = Outcome(vote.yes);
    for (const NodeId to : Participants(context)) out.Send(to, Decision{vote.yes});
  }
  static void OnMessage(const Node&, Replica& self, NodeId, const Decision& decision, Out&) {
    if (self.phase == Phase::kWorking || self.phase == Phase::kPrepared) {
      self.phase = Outcome(decision.commit);
    }
  }

  static constexpr InvariantInfo kClaim = {"atomicity", "No replica commits if another aborts."};
  static bool Holds(std::span<const Replica> replicas) {
    const auto any = [&](Phase phase) {
      return std::ranges::find(replicas, phase, &Replica::phase) != replicas.end();
    };
    return !(any(Phase::kCommitted) && any(Phase::kAborted));
  }
  using Invariants = InvariantSet<Commit, AlwaysHolds<Commit>>;
};

// Single-decree Paxos. r0 and r1 propose once each, with 1 and 2 as their ballots and values. The
// other replicas are acceptors and learners. REQUIRES: at least 3 replicas.
struct Paxos {
  using Node = StepContext<Paxos>;
  using Out = Effects<Paxos>;
  static constexpr ReplicaSet kProposers = ReplicaSet::First(2);

  enum class Defect : std::uint8_t { kNone, kKeepsOwnValue };
  friend constexpr auto EnumNames(Defect) { return Names("none", "keeps-own-value"); }
  enum class Phase : std::uint8_t { kPreparing, kProposing, kDecided };
  friend constexpr auto EnumNames(Phase) { return Names("preparing", "proposing", "decided"); }

  struct Proposal {
    std::uint8_t ballot = 0;  // 0: not proposed
    std::uint8_t value = 0;
    STAMPEDE_FIELDS(Proposal, ballot, value)
  };
  struct Prepare {
    std::uint8_t ballot = 0;
    STAMPEDE_FIELDS(Prepare, ballot)
  };
  // Answers name no ballot, since each proposer has only one.
  struct Promise {
    Proposal accepted;
    STAMPEDE_FIELDS(Promise, accepted)
  };
  struct Accept {
    Proposal proposal;
    STAMPEDE_FIELDS(Accept, proposal)
  };
  struct Accepted {
    STAMPEDE_FIELDS(Accepted)
  };
  struct Chosen {
    std::uint8_t value = 0;
    STAMPEDE_FIELDS(Chosen, value)
  };
  using Message = std::variant<Prepare, Promise, Accept, Accepted, Chosen>;

  struct Replica {
    std::uint8_t ballot = 0;          // a proposer's own; the highest that an acceptor promised
    Proposal proposal;                // the highest that a proposer knows or an acceptor accepted
    Phase phase = Phase::kPreparing;  // of a proposer
    ReplicaSet answers;               // that a proposer has in this phase
    std::uint8_t chosen = 0;          // 0: not yet known
    STAMPEDE_FIELDS(Replica, ballot, proposal, phase, answers, chosen)
  };

  static ReplicaSet Acceptors(const Node& context) { return context.all_replicas() - kProposers; }
  static bool Adopts(const Node& context, const Replica& self, Proposal accepted) {
    return accepted.ballot > self.proposal.ballot &&
           context.config.defect != Defect::kKeepsOwnValue;
  }
  // Counts an answer. A majority clears the answers for the next phase.
  static bool CompletesQuorum(const Node& context, Replica& self, NodeId from) {
    self.answers.Add(from);
    if (2 * self.answers.size() <= Acceptors(context).size()) return false;
    self.answers.Clear();
    return true;
  }

  static void OnStart(const Node& context, Replica& self, const Boot<Paxos>&, Out& out) {
    if (!kProposers.Contains(context.self)) return;
    self.ballot = static_cast<std::uint8_t>(context.self.index() + 1);
    self.proposal.value = self.ballot;
    for (const NodeId to : Acceptors(context)) out.Send(to, Prepare{self.ballot});
  }
  static void OnMessage(const Node&, Replica& self, NodeId from, const Prepare& prepare, Out& out) {
    if (prepare.ballot <= self.ballot) return;
    self.ballot = prepare.ballot;
    out.Send(from, Promise{self.proposal});
  }
  static void OnMessage(const Node& context, Replica& self, NodeId from, const Promise& promise,
                        Out& out) {
    if (self.phase != Phase::kPreparing) return;
    if (Adopts(context, self, promise.accepted)) self.proposal = promise.accepted;
    if (!CompletesQuorum(context, self, from)) return;
    self.phase = Phase::kProposing;
    self.proposal.ballot = self.ballot;
    for (const NodeId to : Acceptors(context)) out.Send(to, Accept{self.proposal});
  }
  static void OnMessage(const Node&, Replica& self, NodeId from, const Accept& accept, Out& out) {
    if (accept.proposal.ballot < self.ballot) return;
    self.ballot = accept.proposal.ballot;
    self.proposal = accept.proposal;
    out.Send(from, Accepted{});
  }
  static void OnMessage(const Node& context, Replica& self, NodeId from, const Accepted&,
                        Out& out) {
    if (self.phase != Phase::kProposing) return;
    if (!CompletesQuorum(context, self, from)) return;
    self.phase = Phase::kDecided;
    self.chosen = self.proposal.value;
    for (const NodeId to : Acceptors(context)) out.Send(to, Chosen{self.chosen});
  }
  static void OnMessage(const Node&, Replica& self, NodeId, const Chosen& chosen, Out&) {
    if (self.chosen == 0) self.chosen = chosen.value;
  }

  static constexpr InvariantInfo kClaim = {"one-value", "All replicas learn the same value."};
  static bool Holds(std::span<const Replica> replicas) {
    const auto any = [&](std::uint8_t value) {
      return std::ranges::find(replicas, value, &Replica::chosen) != replicas.end();
    };
    return !(any(1) && any(2));
  }
  using Invariants = InvariantSet<Paxos, AlwaysHolds<Paxos>>;
};

}  // namespace stampede::bench

#endif  // STAMPEDE_BENCH_STATERIGHT_PROTOCOLS_H_
