// Chained HotStuff (Yin et al., PODC 2019): replicas agree on a chain of blocks, although f of
// 3f + 1 may lie. hotstuff.cc has the protocol.
#ifndef STAMPEDE_EXAMPLES_HOTSTUFF_HOTSTUFF_H_
#define STAMPEDE_EXAMPLES_HOTSTUFF_HOTSTUFF_H_

#include <cstdint>
#include <map>
#include <variant>
#include <vector>

#include "stampede/core/protocol.h"

struct HotStuff {
  // README.md describes each.
  enum class Defect : std::uint8_t {
    kNone,
    kQuorumOf2fPlus1,
    kVotesTwice,
    kIgnoresLock,
    kBelievesClaimedView,
    kCommitsOneVoteEarly,
    kCommitsAcrossGap,
    kNoBackoff,
    kNeverCatchesUp,
  };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "quorum-of-2f-plus-1", "votes-twice", "ignores-lock",
                           "believes-claimed-view", "commits-one-vote-early", "commits-across-gap",
                           "no-backoff", "never-catches-up");
  }

  using NodeId = stampede::NodeId;
  using View = std::uint64_t;
  using Hash = std::uint64_t;                       // of a block; 0 is the genesis block
  using Numbers = std::map<NodeId, std::uint64_t>;  // the latest request of each client

  // The threshold signature of a quorum. Only a replica that has the votes creates one.
  struct Certificate {
    View view = 0;
    Hash block = 0;
    Hash signature = 0;
    STAMPEDE_FIELDS(Certificate, view, block, signature)
  };
  struct Block {
    View view = 0;
    Certificate parent;
    Numbers requests;  // including those of its ancestors
    std::uint64_t nonce = 0;
    STAMPEDE_FIELDS(Block, view, parent, requests, nonce)
  };

  struct Request {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Request, number)
  };
  struct Reply {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Reply, number)
  };
  struct Proposal {
    Block block;
    STAMPEDE_FIELDS(Proposal, block)
  };
  struct Vote {
    View view = 0;
    Hash block = 0;
    STAMPEDE_FIELDS(Vote, view, block)
  };
  struct GiveUp {
    View view = 0;
    STAMPEDE_FIELDS(GiveUp, view)
  };
  // Asks for the receiver's highest certificate, with its blocks after this view.
  struct Fetch {
    View after = 0;
    STAMPEDE_FIELDS(Fetch, after)
  };
  struct Blocks {
    std::vector<Block> blocks;  // the newest first
    Certificate highest;
    STAMPEDE_FIELDS(Blocks, blocks, highest)
  };
  using Message = std::variant<Request, Reply, Proposal, Vote, GiveUp, Fetch, Blocks>;
  enum class Timer : std::uint8_t { kRetry, kPropose, kView };
  friend constexpr auto EnumNames(Timer) { return stampede::Names("retry", "propose", "view"); }

  struct Replica {
    View view = 0;
    View voted = 0;
    View locked = 0;
    Certificate highest;
    std::map<Hash, Block> blocks = {{0, {}}};  // each with all its ancestors
    std::vector<Hash> chain = {0};             // committed
    std::map<NodeId, Vote> votes;              // the newest of each replica
    std::map<NodeId, View> given_up;
    Numbers requests;
    STAMPEDE_FIELDS(Replica, view, voted, locked, highest, blocks, chain, votes, given_up, requests)
  };

  // A request has no content. It is answered when a committed block has it.
  struct Operation {
    STAMPEDE_FIELDS(Operation)
  };
  using Result = bool;
  struct Client {
    std::uint64_t number = 0;
    stampede::ReplicaSet replied;
    STAMPEDE_FIELDS(Client, number, replied)
  };

  using Cluster = stampede::Cluster<HotStuff>;
  using Context = stampede::Context<HotStuff>;
  using Input = stampede::Input<HotStuff>;
  using Effects = stampede::Effects<HotStuff>;
  static void Step(const Context& context, Replica& self, const Input& input, Effects& out);
  static void Step(const Context& context, Client& self, const Input& input, Effects& out);
  static void Lie(const Context& context, const Replica& self, NodeId to, std::uint64_t bits,
                  Message& message);

  static constexpr int Tolerated(int replicas) { return (replicas - 1) / 3; }
  // A commit takes four views in a row. With one view each, three honest replicas have too few.
  static NodeId LeaderOf(const Context& context, View view) {
    return NodeId::Replica(static_cast<std::uint16_t>(view / 2 % context.replicas));
  }

  static constexpr bool kRotatesLeaders = true;
  static constexpr bool kConverges = true;
  static stampede::FaultBudget Budget(const Cluster& cluster) {
    // Replicas have no disks.
    return {.restarts = false, .byzantine = Tolerated(cluster.replicas), .adaptive_timeouts = true};
  }
  static Operation DrawOperation(const Cluster&, std::uint64_t, std::uint16_t, std::uint64_t) {
    return {};
  }
  static stampede::ReplicaSummary Summarize(const Context& context, const Replica& self) {
    return {.term = self.view,
            .serving = true,
            .leading = LeaderOf(context, self.view) == context.self,
            .last = self.blocks.size() - 1,
            .committed = self.chain.size() - 1};
  }
};

#endif  // STAMPEDE_EXAMPLES_HOTSTUFF_HOTSTUFF_H_
