// PBFT: 3f + 1 replicas keep a sum, although f of them may lie. replica.cc has the protocol.
#ifndef STAMPEDE_EXAMPLES_PBFT_PBFT_H_
#define STAMPEDE_EXAMPLES_PBFT_PBFT_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "messages.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/protocol.h"

struct Pbft {
  // README.md describes each.
  enum class Defect : std::uint8_t {
    kNone,
    kSmallQuorum,
    kVotesTwice,
    kVotesIgnoreDigest,
    kNoCommitPhase,
    kUncheckedRequest,
    kUncheckedNewView,
    kUncheckedCertificate,
    kForgetsExecutedCertificates,
    kClientBelievesOne,
  };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "small-quorum", "votes-twice", "votes-ignore-digest",
                           "no-commit-phase", "unchecked-request", "unchecked-new-view",
                           "unchecked-certificate", "forgets-executed-certificates",
                           "client-believes-one");
  }
  struct Config {
    Defect defect = Defect::kNone;
    bool one_liar_too_many = false;  // to see what f + 1 liars can do
    STAMPEDE_FIELDS(Config, defect, one_liar_too_many)
  };

  using Message =
      std::variant<pbft::Request, pbft::Reply, pbft::PrePrepare, pbft::Prepare, pbft::Commit,
                   pbft::ViewChange, pbft::NewView, pbft::Status, pbft::Executed>;
  enum class Timer : std::uint8_t { kRetry, kStatus, kView };
  friend constexpr auto EnumNames(Timer) { return stampede::Names("retry", "status", "view"); }

  // One sequence number in the current view.
  struct Slot {
    std::optional<pbft::Request> request;
    std::map<pbft::NodeId, pbft::Prepare> prepares;
    std::map<pbft::NodeId, pbft::Commit> commits;
    bool is_prepared = false;
    STAMPEDE_FIELDS(Slot, request, prepares, commits, is_prepared)
  };
  struct Replica {
    pbft::View view = 0;
    bool is_active = true;  // false during the change to `view`
    std::map<pbft::Seq, Slot> slots;
    std::map<pbft::Seq, pbft::Certificate> prepared;  // the newest of each
    std::vector<pbft::Request> log;                   // executed
    std::vector<std::uint64_t> chain = {0};           // hashes of its prefixes
    std::int64_t sum = 0;
    std::map<pbft::NodeId, pbft::Reply> replies;            // the latest to each client
    std::map<pbft::NodeId, pbft::Request> waiting;          // by client
    std::map<pbft::NodeId, pbft::ViewChange> view_changes;  // the newest of each replica
    std::optional<pbft::NewView> new_view;                  // if this replica has begun the view
    std::map<pbft::NodeId, pbft::Executed> claims;          // of replicas that are ahead
    bool is_timing = false;
    int failed_views = 0;
    STAMPEDE_FIELDS(Replica, view, is_active, slots, prepared, log, chain, sum, replies, waiting,
                    view_changes, new_view, claims, is_timing, failed_views)
  };

  struct Operation {
    std::int64_t add = 0;
    STAMPEDE_FIELDS(Operation, add)
  };
  using Result = std::string;  // the sum
  struct Client {
    pbft::Request request;
    bool is_waiting = false;
    std::map<pbft::NodeId, std::int64_t> sums;  // that replicas have replied
    STAMPEDE_FIELDS(Client, request, is_waiting, sums)
  };

  using Cluster = stampede::Cluster<Pbft>;
  using Context = stampede::Context<Pbft>;
  using Input = stampede::Input<Pbft>;
  using Effects = stampede::Effects<Pbft>;
  static void Step(const Context& context, Replica& self, const Input& input, Effects& out);
  static void Step(const Context& context, Client& self, const Input& input, Effects& out);

  static constexpr int Tolerated(int replicas) { return (replicas - 1) / 3; }
  static pbft::NodeId PrimaryOf(const Context& context, pbft::View view) {
    return pbft::NodeId::Replica(static_cast<std::uint16_t>(view % context.replicas));
  }
  static constexpr stampede::Duration kTimeout = stampede::Milliseconds(100);

  // These two are all that Stampede needs to know about Byzantine faults.
  static stampede::FaultBudget Budget(const Cluster& cluster) {
    // Replicas have no disks.
    return {.restarts = false,
            .byzantine = Tolerated(cluster.replicas) + (cluster.config.one_liar_too_many ? 1 : 0)};
  }
  static void Lie(const Context& context, const Replica& self, pbft::NodeId to, std::uint64_t bits,
                  Message& message);

  static Operation DrawOperation(const Cluster&, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index) {
    return {stampede::Between(stampede::Draw(stampede::Draw(key, client), index), 1, 9)};
  }
  static stampede::ReplicaSummary Summarize(const Context& context, const Replica& self) {
    return {.term = self.view,
            .serving = self.is_active,
            .leading = self.is_active && PrimaryOf(context, self.view) == context.self,
            .last = std::max(self.log.size(), self.slots.size()),
            .committed = self.log.size()};
  }

  // For the invariants of replicated logs.
  using LoggedOperation = pbft::Request;
  using RequestId = pbft::Request;
  static std::uint64_t ChainAt(const Replica& self, pbft::Seq seq) { return self.chain[seq]; }
  static std::uint64_t FirstHeld(const Replica&) { return 1; }
  static std::uint64_t StateDigest(const Replica& self) {
    return static_cast<std::uint64_t>(self.sum);
  }
  static pbft::Request OperationAt(const Replica& self, pbft::Seq seq) { return self.log[seq - 1]; }
  static pbft::Request RequestAt(const Replica& self, pbft::Seq seq) { return self.log[seq - 1]; }
  static pbft::Request RequestOf(const Client& self) { return self.request; }
  static bool ReadsOnly(const Operation&) { return false; }
};

#endif  // STAMPEDE_EXAMPLES_PBFT_PBFT_H_
