// Raft as a protocol: core/protocol.h says what its members mean.
#ifndef STAMPEDE_CORE_RAFT_RAFT_H_
#define STAMPEDE_CORE_RAFT_RAFT_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/contract/defect.h"
#include "stampede/core/protocol.h"
#include "stampede/core/raft/config.h"
#include "stampede/core/raft/given_disk.h"
#include "stampede/core/raft/log.h"
#include "stampede/core/raft/messages.h"
#include "stampede/core/raft/replica.h"
#include "stampede/core/raft/types.h"
#include "stampede/core/values/payload.h"

namespace stampede {

// Operations are those of the state machine, a key-value store (core/kv/store.h), and
//   members r0 r1 r3   changes the group to these members; answers the next group on the way, or
//                      "no" if it cannot change now
//   lead r1            the leadership passes to r1, if it votes and has the whole log
struct Raft {
  static constexpr std::string_view kName = "raft";
  static constexpr std::string_view kTitle = "Raft";
  static constexpr Guarantees kGuarantees = {Guarantee::kConvergesWhenIdle,
                                             Guarantee::kTermsSpanEpochs};
  // A replica that has lost its disk never votes again.
  static constexpr Guarantees kWaives = {Guarantee::kFinishesRecovery};
  static constexpr std::uint32_t kBehaviour = 5;
  // A server also takes peers of behaviour 4: their leaders only repeat snapshots more often.
  static constexpr std::uint32_t kEarlierPeerBehaviours = 1;
  static constexpr std::array<std::pair<raft::Mark, std::string_view>, 2> kHighlights = {
      {{raft::Mark::kLed, "elections"}, {raft::Mark::kCommitted, "commits"}}};

  using Config = raft::Config;
  using Knob = raft::Knob;
  using Message = raft::Message;
  using Timer = raft::Timer;
  using Mark = raft::Mark;
  using Status = raft::Role;
  using Replica = raft::Replica;
  using Client = raft::Client;
  using Operation = Payload;
  using Result = std::string;
  using Durable = raft::Record;
  using GivenDisk = raft::GivenDisk;

  // A template, so that a derived protocol need not define it.
  template <class P>
  static absl::StatusOr<std::vector<Durable>> MakeDisks(const Cluster<P>& cluster,
                                                        const std::map<NodeId, GivenDisk>& given) {
    return raft::MakeDisks(cluster.config, cluster.replicas, given);
  }

  static absl::Status Validate(const Cluster<Raft>& cluster);
  // A replica whose state machine is in its initial state.
  static Replica NewReplica(const Context<Raft>& context);
  static void Step(const Context<Raft>& context, Replica& self, const Input<Raft>& input,
                   Effects<Raft>& out);
  static void Step(const Context<Raft>& context, Client& self, const Input<Raft>& input,
                   Effects<Raft>& out);

  static ReplicaSummary Summarize(const Context<Raft>& context, const Replica& replica);
  static Status StatusOf(const Replica& replica) { return replica.role; }
  static ReplicaSet MembersOf(const Replica& replica) { return replica.group.all_voters(); }

  // A digest of the state that invariants look at.
  struct ObservableState {
    raft::Role role{};
    raft::Term term;
    std::uint64_t log_size = 0;
    std::uint64_t log_chain = 0;
    raft::Index dropped;
    raft::Index commit;
    raft::Index applied;
    std::uint64_t machine = 0;
    raft::Index group_at;
    raft::Group group;
    std::uint64_t matches = 0;  // on a leader: the sum of the peers' match indices
    friend bool operator==(const ObservableState&, const ObservableState&) = default;
  };
  static ObservableState Observe(const Replica& replica);

  // Draws the options that a hunt varies: timers, reads, disks that fail, machines outside the
  // first group, and operations on the group.
  static void Vary(std::uint64_t key, Cluster<Raft>& cluster, const FixedSettings& fixed = {});
  // Any minority may crash permanently, and all replicas may restart with their disks. Leases need
  // nearly accurate clocks.
  static FaultBudget Budget(const Cluster<Raft>& cluster);
  static bool WithinFaultModel(const Cluster<Raft>& cluster, std::span<const Replica> replicas,
                               const ReplicaLosses& losses);
  static ReplicaSet CanProgress(const Cluster<Raft>&, ReplicaSet members,
                                const Connectivity& connectivity,
                                std::span<const ReplicaSummary> summaries) {
    return LedMajority(members, connectivity, summaries);
  }
  static Duration Timeout(const Cluster<Raft>& cluster) {
    return cluster.config.election_timeout * 2;
  }
  // An election takes one timeout at most, and votes may split several times in a row.
  template <class P>
  static LeaderBounds BoundsOfLeaders(const Cluster<P>&) {
    return {.failover = 12, .leaderless = 12, .stays = true};
  }
  static bool MovesLeader(const Operation& operation) {
    return operation.bytes().starts_with("lead ") || operation.bytes().starts_with("members ");
  }
  // A template, so that a derived protocol need not define it.
  template <class P>
  static absl::StatusOr<Duration> LivenessBound(const Cluster<P>& cluster, Duration latency) {
    return LivenessBound(cluster.config, latency);
  }
  static absl::StatusOr<Duration> LivenessBound(const Config& config, Duration latency);
  static std::string_view Pending(const Context<Raft>& context, const Replica& replica);
  static std::string_view NeedsDurations(const Cluster<Raft>& cluster) {
    return cluster.config.reads == raft::ReadMode::kLease ? "reads under leases" : "";
  }
  // For `explore --order best`: how much the replicas disagree on who leads and who votes.
  static int Score(std::span<const Replica> replicas);
  static bool KeepsTerm(const Cluster<Raft>& cluster) { return !cluster.config.disks_fail; }

  using LoggedOperation = raft::Entry;
  using RequestId = raft::RequestId;
  static std::uint64_t ChainAt(const Replica& replica, std::uint64_t index) {
    return replica.log.ChainAt(index);
  }
  static std::uint64_t FirstHeld(const Replica& replica) { return replica.log.first().value(); }
  static std::uint64_t StateDigest(const Replica& replica) { return replica.machine.Digest(); }
  static raft::Entry OperationAt(const Replica& replica, std::uint64_t index) {
    return replica.log.At(index);
  }
  static RequestId RequestAt(const Replica& replica, std::uint64_t index) {
    return {replica.log.At(index).client, replica.log.At(index).request};
  }
  static RequestId RequestOf(const Client& client) { return {client.id, client.requests}; }
  static bool IsEntryOf(const raft::Entry& entry, const Operation& operation) {
    return entry.operation == operation;
  }
  static bool ReadsOnly(const Operation& operation) {
    return operation.bytes().starts_with("get ");
  }
  static std::optional<Answer<Raft>> AnswerIn(const Message& message);

  static Operation DrawOperation(const Cluster<Raft>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);
  enum class OperationKind : std::uint8_t { kGet, kPut, kAppend, kCas, kMembers, kLead };
  friend constexpr auto EnumNames(OperationKind) {
    return std::to_array<std::string_view>({"get", "put", "append", "cas", "members", "lead"});
  }
  static Operation DrawOperation(const Cluster<Raft>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index, OperationKind kind);
  static absl::Status ValidateOperation(const Cluster<Raft>& cluster, const Operation& operation);

  static std::span<const DefectInfo> Defects();
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_RAFT_RAFT_H_
