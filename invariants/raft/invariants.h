// All invariants of Raft.
#ifndef STAMPEDE_INVARIANTS_RAFT_INVARIANTS_H_
#define STAMPEDE_INVARIANTS_RAFT_INVARIANTS_H_

#include "stampede/core/raft/raft.h"
#include "stampede/core/raft/raft_of.h"
#include "stampede/invariants/answers.h"
#include "stampede/invariants/at_most_once.h"
#include "stampede/invariants/commit_order_witness.h"
#include "stampede/invariants/durable_term.h"
#include "stampede/invariants/election_safety.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/invariants/log_agreement.h"
#include "stampede/invariants/monotone_numbers.h"
#include "stampede/invariants/raft/copies.h"
#include "stampede/invariants/raft/current_reads.h"
#include "stampede/invariants/raft/healthy_leader.h"
#include "stampede/invariants/raft/leader_completeness.h"
#include "stampede/invariants/raft/log_matching.h"
#include "stampede/invariants/raft/one_winner.h"
#include "stampede/invariants/raft/specification.h"
#include "stampede/invariants/raft/votes.h"
#include "stampede/invariants/state_agreement.h"

namespace stampede {

// Invariants that detect a mistake directly come before those that detect only its consequences.
template <class P, class... More>
using RaftInvariantsOf =
    InvariantSet<P, raft::Votes<P>, ElectionSafety<P>, DurableTerm<P>, raft::HealthyLeader<P>,
                 AtMostOnce<P>, raft::LogMatching<P>, raft::Copies<P>, MonotoneNumbers<P>,
                 raft::LeaderCompleteness<P>, raft::OneWinner<P>, LogAgreement<P>,
                 StateAgreement<P>, Answers<P>, raft::CurrentReads<P>, CommitOrderWitness<P>,
                 More...>;
using RaftInvariants = RaftInvariantsOf<Raft, Linearizability<Raft>>;

template <>
struct InvariantsOf<Raft> {
  using Type = RaftInvariants;
};
// A user's state machine has no linearizability model. Its answers are checked by the log order and
// by CurrentReads.
template <class Machine>
struct InvariantsOf<RaftOf<Machine>> {
  using Type = RaftInvariantsOf<RaftOf<Machine>>;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_RAFT_INVARIANTS_H_
