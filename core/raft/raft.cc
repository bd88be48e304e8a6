#include "stampede/core/raft/raft.h"

#include <algorithm>
#include <memory>

#include "absl/strings/str_cat.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/kv/store.h"
#include "stampede/core/raft/replica_step.h"
#include "stampede/core/text/time_text.h"

namespace stampede {

using raft::Index;
using raft::ReadMode;

absl::Status Raft::Validate(const Cluster<Raft>& cluster) {
  const Config& config = cluster.config;
  if (cluster.replicas < 1 || cluster.replicas > Config::kMachines) {
    return absl::InvalidArgumentError(
        absl::StrCat("there are 1 to ", Config::kMachines, " replicas, not ", cluster.replicas));
  }
  if (config.first_members(cluster.replicas) > cluster.replicas) {
    return absl::InvalidArgumentError(
        absl::StrCat("of ", cluster.replicas, " replicas ", config.members, " cannot be members"));
  }
  for (const Duration span : {config.heartbeat, config.election_timeout, config.client_retry}) {
    if (span < Microseconds(1) || span > kMaxInterval) {
      return absl::InvalidArgumentError("a timer runs for 1us to 365d");
    }
  }
  // A follower whose clock is fast must hear a leader whose clock is slow.
  if (config.election_timeout < config.heartbeat * 5) {
    return absl::InvalidArgumentError("election_timeout is at least five times heartbeat");
  }
  if (config.batch < 1 || config.snapshot_parts < 1) {
    return absl::InvalidArgumentError("batch and snapshot_parts are at least 1");
  }
  if (config.group_operations > kMillion) {
    return absl::InvalidArgumentError("group_operations are at most 1000000 of a million");
  }
  return absl::OkStatus();
}

Raft::Replica Raft::NewReplica(const Context<Raft>&) {
  Replica replica;
  replica.machine = ServiceHandle(std::make_unique<kv::Store>());
  return replica;
}

void Raft::Step(const Context<Raft>& context, Replica& self, const Input<Raft>& input,
                Effects<Raft>& out) {
  raft::ReplicaStep(context, self, input, out).Take();
}

ReplicaSummary Raft::Summarize(const Context<Raft>& context, const Replica& replica) {
  return {.epoch = replica.epoch.value(),
          .term = replica.term.value(),
          .member = replica.group.all_voters().Contains(context.self),
          .serving = replica.role == raft::Role::kFollower || replica.role == raft::Role::kLeader,
          .leading = replica.role == raft::Role::kLeader,
          .recovering = replica.lost_vote,
          .last = replica.log.size(),
          .committed = replica.applied.value()};
}

Raft::ObservableState Raft::Observe(const Replica& replica) {
  std::uint64_t matches = 0;
  for (const raft::Peer& peer : replica.lead.peers) matches += peer.match.value();
  return {replica.role,
          replica.term,
          replica.log.size(),
          replica.log.chain(),
          Index(replica.log.dropped()),
          replica.commit,
          replica.applied,
          replica.machine.Digest(),
          replica.group_at,
          replica.group,
          matches};
}

// Group changes go wrong when no other replica shares a leader's group, so that case scores higher.
int Raft::Score(std::span<const Replica> replicas) {
  int score = 0;
  for (const Replica& replica : replicas) {
    if (replica.role != raft::Role::kLeader) continue;
    score += std::ranges::count(replicas, replica.group, &Replica::group) == 1 ? 8 : 2;
  }
  return score;
}

void Raft::Vary(std::uint64_t key, Cluster<Raft>& cluster, const FixedSettings& fixed) {
  Config& config = cluster.config;
  constexpr std::int64_t kSlowest = 32'000;
  const std::int64_t beats = Between(Draw(key, 2), 5, 7);
  if (!fixed.Has("heartbeat")) {
    config.heartbeat =
        fixed.Has("election_timeout")
            ? Microseconds(
                  std::max<std::int64_t>(1, config.election_timeout.microseconds() / beats))
            : std::max(Microseconds(LogBetween(Draw(key, 1), 2'000, kSlowest)), fixed.latency);
  }
  config.election_timeout = std::max(config.heartbeat, fixed.latency) * beats;
  // Clients of a slow group wait longer, or their retries would be most steps of a run.
  config.client_retry = Microseconds(Between(Draw(key, 3), 10'000, 100'000)) *
                        std::max<std::int64_t>(1, config.heartbeat.microseconds() / kSlowest);
  config.reads = static_cast<ReadMode>(Below(Draw(key, 4), EnumCount<ReadMode>()));
  config.snapshot_interval = static_cast<std::uint32_t>(LogBetween(Draw(key, 5), 1, 256));
  config.snapshot_parts = static_cast<std::uint16_t>(Between(Draw(key, 6), 1, 3));
  config.disks_fail = Chance(Draw(key, 7), kMillion / 8);
  if (!fixed.replicas) cluster.replicas = std::max(cluster.replicas, config.members);
  if (!Chance(Draw(key, 8), kMillion / 2)) return;
  config.group_operations = static_cast<std::uint32_t>(LogBetween(Draw(key, 10), 50'000, 600'000));
  if (fixed.Has("members")) return;
  // Vary the size by one, because some schedules need a group of even size.
  const std::int64_t more = fixed.replicas ? 0 : Between(Draw(key, 11), -1, 1);
  const std::int64_t members =
      std::clamp<std::int64_t>(cluster.replicas + more, 1, Config::kMachines);
  config.members = static_cast<std::uint16_t>(members);
  cluster.replicas = static_cast<std::uint16_t>(std::max<std::int64_t>(
      fixed.replicas ? cluster.replicas : 0,
      std::min<std::int64_t>(members + Between(Draw(key, 9), 0, 3), Config::kMachines)));
}

// Each part of a snapshot takes a round trip, which lasts up to half a timeout on a working link.
absl::StatusOr<Duration> Raft::LivenessBound(const Config& config, Duration latency) {
  if (auto status = OutlastsLatency("election_timeout", config.election_timeout, latency);
      !status.ok()) {
    return status;
  }
  if (auto status = IsNotTooFrequent("heartbeat or client_retry",
                                     std::min(config.heartbeat, config.client_retry));
      !status.ok())
    return status;
  return std::max(Timeout({config}) * (125 + config.snapshot_parts), config.client_retry * 32);
}

FaultBudget Raft::Budget(const Cluster<Raft>& cluster) {
  const Config& config = cluster.config;
  FaultBudget budget{.crashes = (config.first_members(cluster.replicas) - 1) / 2,
                     .restarts = true,
                     .wipes = config.disks_fail};
  if (config.reads == ReadMode::kLease) {  // see ReplicaStep::ExtendLease()
    budget.clocks.drift_per_million = 50'000;
    budget.clocks.jump = Duration();
  }
  return budget;
}

// A majority must survive in the latest group known as committed, and in each group that may
// replace it. If disks fail, a replica that is down may come back without its vote.
bool Raft::WithinFaultModel(const Cluster<Raft>& cluster, std::span<const Replica> replicas,
                            const ReplicaLosses& losses) {
  const ReplicaSet lost = cluster.config.disks_fail ? losses.unavailable : losses.crashed;
  const auto left = ReplicaSet::First(cluster.replicas) - lost;
  Index newest;
  for (const Replica& replica : replicas) newest = std::max(newest, replica.epoch);
  return std::all_of(replicas.begin(), replicas.end(), [&](const Replica& replica) {
    return replica.group_at < newest || replica.group.IsMajority(left);
  });
}

std::string_view Raft::Pending(const Context<Raft>& context, const Replica& replica) {
  const bool changes = replica.group.joint() && replica.group.all().Contains(context.self);
  return changes ? "leave the joint group" : "";
}

std::optional<Answer<Raft>> Raft::AnswerIn(const Message& message) {
  const auto* reply = std::get_if<raft::Reply>(&message);
  if (reply == nullptr) return std::nullopt;
  return Answer<Raft>{{reply->client, reply->request}, &reply->result};
}

namespace {

// Usually draws the first group with one machine added or removed, as an operator would.
Payload DrawMembers(const Cluster<Raft>& cluster, std::uint64_t draw) {
  constexpr std::array kChanges = {0u, 0u, 1u, 1u, 1u, 1u, 2u, 5u};
  ReplicaSet members = ReplicaSet::First(cluster.config.first_members(cluster.replicas));
  for (unsigned i = kChanges[Below(Draw(draw, 5), kChanges.size())]; i > 0; --i) {
    const auto machine =
        NodeId::Replica(static_cast<std::uint16_t>(Below(Draw(draw, 6 + i), cluster.replicas)));
    members.Contains(machine) ? members.Remove(machine) : members.Add(machine);
  }
  std::string text = members.empty() ? "members r0" : "members";
  for (const NodeId member : members) absl::StrAppend(&text, " ", member.ToString());
  return Payload(text);
}

}  // namespace

Raft::Operation Raft::DrawOperation(const Cluster<Raft>& cluster, std::uint64_t key,
                                    std::uint16_t client, std::uint64_t index) {
  constexpr std::array kUsual = {OperationKind::kGet, OperationKind::kGet, OperationKind::kAppend,
                                 OperationKind::kCas, OperationKind::kPut, OperationKind::kPut};
  const std::uint64_t draw = Draw(key, (std::uint64_t{client} << 48) | index);
  OperationKind kind = kUsual[Below(draw, kUsual.size())];
  if (Chance(Draw(draw, 3), cluster.config.group_operations)) {
    kind = Chance(Draw(draw, 4), kMillion / 4) ? OperationKind::kLead : OperationKind::kMembers;
  }
  return DrawOperation(cluster, key, client, index, kind);
}

Raft::Operation Raft::DrawOperation(const Cluster<Raft>& cluster, std::uint64_t key,
                                    std::uint16_t client, std::uint64_t index, OperationKind kind) {
  const std::uint64_t draw = Draw(key, (std::uint64_t{client} << 48) | index);
  const std::string object = absl::StrCat("k", Below(Draw(draw, 1), 2));
  const std::string value = absl::StrCat("c", client, ".", index);  // unique for each write
  switch (kind) {
    case OperationKind::kGet: return Payload("get " + object);
    case OperationKind::kPut: return Payload("put " + object + " " + value);
    case OperationKind::kAppend: return Payload("append " + object + " " + value);
    case OperationKind::kCas: {
      const bool unset = index == 0 || Chance(Draw(draw, 2), kMillion / 2);
      const std::string old = unset ? "unset" : absl::StrCat("c", client, ".", index - 1);
      return Payload("cas " + object + " " + old + " " + value);
    }
    case OperationKind::kMembers: return DrawMembers(cluster, draw);
    case OperationKind::kLead: break;
  }
  return Payload(absl::StrCat("lead r", Below(Draw(draw, 5), cluster.replicas)));
}

absl::Status Raft::ValidateOperation(const Cluster<Raft>& cluster, const Operation& operation) {
  const std::string_view text = operation.bytes();
  const auto members = raft::MembersIn(text);
  const auto leader = raft::LeaderIn(text);
  const ReplicaSet machines = ReplicaSet::First(cluster.replicas);
  if (members.has_value() && (*members - machines).empty()) return absl::OkStatus();
  if (leader.has_value() && machines.Contains(*leader)) return absl::OkStatus();
  if (kv::Store::Knows(text)) return absl::OkStatus();
  return absl::InvalidArgumentError("there is no operation " + operation.ToString() + "; one of " +
                                    std::string(kv::Store::kOperations) +
                                    ", members r0 r1 ..., lead r1");
}

std::span<const DefectInfo> Raft::Defects() {
  return raft::DefectList();
}

}  // namespace stampede
