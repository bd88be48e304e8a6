#include "stampede/core/vsr/vsr.h"

#include <algorithm>
#include <charconv>
#include <memory>

#include "absl/strings/str_cat.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/kv/accumulator.h"
#include "stampede/core/kv/store.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/vsr/replica_step.h"

namespace stampede {

using vsr::Group;
using vsr::Members;

absl::Status Vsr::Validate(const Cluster<Vsr>& cluster) {
  const Config& config = cluster.config;
  const std::uint16_t replicas = cluster.replicas;
  if (replicas < Config::kFewest || replicas > Config::kMachines) {
    return absl::InvalidArgumentError(absl::StrCat("there are ", Config::kFewest, " to ",
                                                   Config::kMachines, " replicas, not ", replicas));
  }
  if (config.first_members(replicas) > replicas) {
    return absl::InvalidArgumentError(
        absl::StrCat("of ", replicas, " replicas ", config.members, " cannot be members"));
  }
  if (auto status = ValidateMembers(replicas, Members::First(config.first_members(replicas)));
      !status.ok()) {
    return status;
  }
  for (const Duration span :
       {config.heartbeat, config.view_timeout, config.resend, config.client_retry}) {
    if (span < Microseconds(1) || span > kMaxInterval) {
      return absl::InvalidArgumentError("a timer runs for 1us to 365d");
    }
  }
  if (config.backoff_doublings > 16) {
    return absl::InvalidArgumentError("backoff_doublings is at most 16");
  }
  if (config.reconfigurations > kMillion) {
    return absl::InvalidArgumentError("reconfigurations are at most 1000000 of a million");
  }
  return absl::OkStatus();
}

absl::Status Vsr::ValidateMembers(std::uint16_t replicas, Members members) {
  if (members.size() < Config::kFewest || members.size() > Config::kMost) {
    return absl::InvalidArgumentError(absl::StrCat(
        "a group has ", Config::kFewest, " to ", Config::kMost, " members, not ", members.size()));
  }
  if ((members.set().bits() >> replicas) != 0) {
    return absl::InvalidArgumentError(absl::StrCat("there are only ", replicas, " replicas"));
  }
  return absl::OkStatus();
}

void Vsr::Step(const Context<Vsr>& context, Replica& self, const Input<Vsr>& input,
               Effects<Vsr>& out) {
  vsr::ReplicaStep(context, self, input, out).Take();
}

NodeId Vsr::PrimaryOf(const Context<Vsr>& context, const Group& group, vsr::View view) {
  const auto members = static_cast<std::uint32_t>(group.members.size());
  auto place = static_cast<std::uint32_t>(view.value());  // 32-bit division is faster
  if (context.config.defect == vsr::Defect::kPrimaryDisagreed &&
      context.self.index() + 1u == context.config.first_members(context.replicas)) {
    place += members - 1;
  }
  return group.members.at(place % members);
}

ReplicaSummary Vsr::Summarize(const Context<Vsr>& context, const Replica& replica) {
  const bool serving = replica.status == vsr::Status::kNormal;
  return ReplicaSummary{
      .epoch = replica.group.epoch.value(),
      .term = static_cast<std::uint64_t>(replica.view.value()),
      .member = replica.group.members.Contains(context.self),
      .serving = serving,
      .leading = serving && PrimaryOf(context, replica.group, replica.view) == context.self,
      .recovering = replica.lost_memory && replica.status != vsr::Status::kRetired,
      .last = replica.log.size(),
      .committed = replica.executed.value()};
}

FaultBudget Vsr::Budget(const Cluster<Vsr>& cluster) {
  const Config& config = cluster.config;
  return {.crashes = Members::First(config.first_members(cluster.replicas)).tolerated(),
          .restarts = true,
          .wipes = config.recovery_mode() == vsr::RecoveryMode::kCrashVector &&
                   config.reconfigurations == 0};
}

bool Vsr::WithinFaultModel(const Cluster<Vsr>& cluster, std::span<const Replica> replicas,
                           const ReplicaLosses& losses) {
  const Group* newest = nullptr;
  for (const Replica& replica : replicas) {
    if (newest == nullptr || replica.group.epoch > newest->epoch) newest = &replica.group;
  }
  if (newest == nullptr) return true;
  int working = 0;
  for (const Replica& replica : replicas) {
    working += replica.group.epoch == newest->epoch && replica.last_normal >= vsr::View(0) ? 1 : 0;
  }
  const auto survives = [&](Members members) {
    if (members.size() == 0) return true;
    if ((members.set() & losses.crashed).size() > members.tolerated()) return false;
    return cluster.config.recovery_mode() == vsr::RecoveryMode::kDurableLog ||
           (members.set() & losses.unavailable).size() <= members.tolerated();
  };
  const bool old_counts = working < newest->members.quorum();
  return survives(newest->members) && (!old_counts || survives(newest->previous));
}

namespace {

// Whether no other member disturbs the view that `primary` leads. A member that does not hear the
// primary leaves the view. That disturbs nobody if the member hears nobody, since it then leaves
// once and waits, or if nobody hears the member.
bool IsUndisturbed(NodeId primary, ReplicaSet members, const Connectivity& connectivity) {
  for (const NodeId id : members& connectivity.running()) {
    ReplicaSet others = members;
    others.Remove(id);
    const bool hears = connectivity.ReliablyHeardBy(id).Contains(primary);
    const bool hears_nobody = (connectivity.HeardBy(id) & others).empty();
    const bool heard_by_nobody = (connectivity.ReachedBy(id) & others).empty();
    if (!hears && !hears_nobody && !heard_by_nobody) return false;
  }
  return true;
}

}  // namespace

// A replica that stays slow delays each message by up to two Timeouts. A view lasts only if the
// doubled timers of backups and primary outlast a round trip with it.
static bool OutlastsSlowNodes(const Cluster<Vsr>& cluster) {
  const vsr::Config& config = cluster.config;
  const Duration stall = config.heartbeat * config.stall_heartbeats;
  const Duration shortest = std::min(config.view_timeout, stall);
  return shortest * (std::int64_t{1} << config.backoff_doublings) > Vsr::Timeout(cluster) * 5;
}

ReplicaSet Vsr::CanProgress(const Cluster<Vsr>& cluster, ReplicaSet members,
                            const Connectivity& connectivity) {
  const Config& config = cluster.config;
  if (connectivity.anything_lasts() && !OutlastsSlowNodes(cluster)) return {};
  const bool changes =
      config.reconfigurations > 0 || config.first_members(cluster.replicas) < cluster.replicas;
  const int quorum = Members(members).quorum();
  ReplicaSet core = members;
  bool any = false;
  for (const NodeId primary : members& connectivity.running()) {
    ReplicaSet voters = connectivity.InTouchWith(primary) & members;
    // If a vote needs more than the new primary's StartViewChange, the voters must hear each other.
    // The same holds if the group may change: other links may be cut among the next members.
    if (!config.remembers() || changes) voters = Connected(voters, quorum, connectivity);
    if (voters.size() < quorum || !IsUndisturbed(primary, members, connectivity)) continue;
    core = core & voters;
    any = true;
  }
  return any ? core : ReplicaSet();
}

Duration Vsr::Timeout(const Cluster<Vsr>& cluster) {
  const Config& config = cluster.config;
  return std::max(Duration(config.view_timeout.microseconds() * 3 / 2),
                  config.heartbeat * config.stall_heartbeats);
}

std::string_view Vsr::Pending(const Context<Vsr>& context, const Replica& replica) {
  const Config& config = context.config;
  const std::uint64_t interval = config.checkpoint_interval;
  if (replica.status == vsr::Status::kTransitioning &&
      !replica.group.members.Contains(context.self)) {
    return "retire";
  }
  if (interval > 0 && replica.executed.value() >= replica.checkpoint.op().value() + interval) {
    return "take a checkpoint";
  }
  if (interval > 0 && vsr::Droppable(config, replica) > replica.log.dropped()) {
    return "truncate its log";
  }
  if (config.sessions > 0 && replica.clients.size() > config.sessions) return "forget a session";
  return {};
}

std::string Vsr::RequestId::Name() const {
  const vsr::ClientId id(client);
  const std::uint64_t incarnation = client >> 16;
  return NodeId::Client(IndexOf(id)).ToString() +
         (incarnation == 0 ? "" : "'" + std::to_string(incarnation)) + "#" +
         std::to_string(request);
}

std::optional<Answer<Vsr>> Vsr::AnswerIn(const Message& message) {
  const auto* reply = std::get_if<vsr::Reply>(&message);
  if (reply == nullptr) return std::nullopt;
  return Answer<Vsr>{{reply->client.value(), reply->request.value()}, &reply->result};
}

Vsr::LoggedOperation Vsr::OperationAt(const Replica& replica, std::uint64_t position) {
  const vsr::Entry& entry = replica.log.At(position);
  return {entry.client.value(), entry.request.value(), IndexOf(entry.client),
          entry.session,        entry.epoch,           entry.view,
          entry.kind,           entry.members,         entry.operation};
}

namespace {

// A reconfiguration to a possible group of any size.
Payload DrawReconfiguration(std::uint16_t replicas, std::uint64_t draw) {
  const auto most = std::min(replicas, vsr::Config::kMost);
  const auto size = Between(Draw(draw, 1), vsr::Config::kFewest, most);
  ReplicaSet members;
  for (std::uint64_t i = 2; members.size() < size; ++i) {
    members.Add(NodeId::Replica(static_cast<std::uint16_t>(Below(Draw(draw, i), replicas))));
  }
  std::string text = "reconfigure";
  for (const NodeId member : members) absl::StrAppend(&text, " ", member.ToString());
  return Payload(text);
}

}  // namespace

Vsr::Operation Vsr::DrawOperation(const Cluster<Vsr>& cluster, std::uint64_t key,
                                  std::uint16_t client, std::uint64_t index) {
  constexpr std::array kUsual = {OperationKind::kGet, OperationKind::kGet, OperationKind::kAppend,
                                 OperationKind::kCas, OperationKind::kPut, OperationKind::kPut,
                                 OperationKind::kPut, OperationKind::kPut};
  const std::uint64_t draw = Draw(key, (std::uint64_t{client} << 48) | index);
  return DrawOperation(cluster, key, client, index, kUsual[Below(draw, kUsual.size())]);
}

Vsr::Operation Vsr::DrawOperation(const Cluster<Vsr>& cluster, std::uint64_t key,
                                  std::uint16_t client, std::uint64_t index, OperationKind kind) {
  const std::uint64_t draw = Draw(key, (std::uint64_t{client} << 48) | index);
  const Config& config = cluster.config;
  if (config.reconfigurations > 0) {
    const std::uint64_t about_group = Draw(draw, 3);
    if (Chance(about_group, config.reconfigurations))
      return DrawReconfiguration(cluster.replicas, about_group);
    if (Chance(Draw(draw, 4), config.reconfigurations / 2)) return Payload("check-epoch");
  }
  if (config.service == vsr::ServiceKind::kAccumulator) {
    const std::int64_t amount = Between(Draw(draw, 1), 1, 9);
    return Payload(absl::StrCat(Chance(draw, kMillion / 3) ? "sub " : "add ", amount));
  }
  const std::uint64_t object = Below(Draw(draw, 1), 3);
  // The search for a probe draws dozens of operations, so these avoid temporary strings.
  std::string text = kind == OperationKind::kGet      ? "get k"
                     : kind == OperationKind::kAppend ? "append k"
                     : kind == OperationKind::kCas    ? "cas k"
                                                      : "put k";
  text += static_cast<char>('0' + object);
  // The value is unique for each write.
  const auto add_value = [&](std::uint64_t of_index) {
    char value[32] = " c";
    char* end = std::to_chars(value + 2, value + 8, client).ptr;
    *end++ = '.';
    text.append(
        value, static_cast<std::size_t>(std::to_chars(end, std::end(value), of_index).ptr - value));
  };
  if (kind == OperationKind::kCas) {
    if (Chance(Draw(draw, 2), kMillion / 2) || index == 0) {
      text += " unset";
    } else {
      add_value(index - 1);
    }
  }
  if (kind != OperationKind::kGet) add_value(index);
  return Payload(std::move(text));
}

absl::Status Vsr::ValidateOperation(const Cluster<Vsr>& cluster, const Operation& operation) {
  const std::string_view text = operation.bytes();
  if (text == "check-epoch" || text.starts_with("reconfigure r")) return absl::OkStatus();
  const bool counts = cluster.config.service == vsr::ServiceKind::kAccumulator;
  if (counts ? kv::Accumulator::Knows(text) : kv::Store::Knows(text)) return absl::OkStatus();
  const std::string_view service = counts ? kv::Accumulator::kOperations : kv::Store::kOperations;
  return absl::InvalidArgumentError("there is no operation " + operation.ToString() + "; one of " +
                                    std::string(service) + ", reconfigure r0 r1 ..., check-epoch");
}

void Vsr::Vary(std::uint64_t key, Cluster<Vsr>& cluster, const FixedSettings& fixed) {
  Config& config = cluster.config;
  constexpr std::int64_t kSlowest = 20'000;
  const std::int64_t beats = Between(Draw(key, 2), 2, 6);
  if (!fixed.Has("heartbeat")) {
    // A view change that has lost a message waits for `resend`, so the drawn timers must fit a
    // fixed one. A drawn one is at most ten heartbeats too.
    const Duration least = Duration(fixed.Has("resend") ? config.resend.microseconds() / 10 : 0);
    config.heartbeat =
        fixed.Has("view_timeout")
            ? Microseconds(std::max<std::int64_t>(1, config.view_timeout.microseconds() / beats))
            : std::max(
                  {Microseconds(Between(Draw(key, 1), 4'000, kSlowest)), fixed.latency * 2, least});
  }
  if (!fixed.Has("view_timeout"))
    config.view_timeout = std::max(config.heartbeat, fixed.latency * 2) * beats;
  // A primary waits for its backups no less than they wait for it.
  const std::int64_t waits = config.view_timeout.microseconds() /
                             std::max<std::int64_t>(1, config.heartbeat.microseconds());
  config.stall_heartbeats = static_cast<decltype(config.stall_heartbeats)>(
      std::clamp<std::int64_t>(waits, config.stall_heartbeats, 10'000));
  // The other timers of a slow group are slow too, or they would cause most steps of a run.
  const std::int64_t slower = std::max<std::int64_t>(1, config.heartbeat.microseconds() / kSlowest);
  config.resend = Microseconds(Between(Draw(key, 3), 4'000, 40'000)) * slower;
  config.client_retry = Microseconds(Between(Draw(key, 4), 10'000, 100'000)) * slower;
  constexpr std::uint64_t kSafeModes = 3;  // all but the paper's
  config.recovery = static_cast<vsr::RecoveryMode>(Below(Draw(key, 5), kSafeModes));
  config.checkpoint_interval = static_cast<std::uint32_t>(LogBetween(Draw(key, 6), 1, 64));
  if (Chance(Draw(key, 7), kMillion / 3)) {
    config.sessions = static_cast<std::uint32_t>(LogBetween(Draw(key, 8), 1, 8) *
                                                 std::max(1, (cluster.clients + 3) / 4));
  }
  if (!fixed.replicas) cluster.replicas = std::max(cluster.replicas, config.members);
  if (!Chance(Draw(key, 9), kMillion / 2)) return;
  config.reconfigurations = static_cast<std::uint32_t>(LogBetween(Draw(key, 11), 5'000, 200'000));
  if (fixed.Has("members")) return;
  config.members = cluster.replicas;
  cluster.replicas = static_cast<std::uint16_t>(cluster.replicas + Between(Draw(key, 10), 0, 3));
}

// Several primaries in a row may be down, and each view that fails doubles the timers.
absl::StatusOr<Duration> Vsr::LivenessBound(const Config& config, std::uint16_t clients,
                                            Duration latency) {
  constexpr std::uint64_t kMostClientsOfASession = 10;
  if (config.view_timeout < config.heartbeat * 2) {
    return absl::FailedPreconditionError("view_timeout is less than two heartbeats");
  }
  absl::Status status = OutlastsLatency("view_timeout", config.view_timeout, latency);
  status.Update(OutlastsLatency("stall_heartbeats times heartbeat",
                                config.heartbeat * config.stall_heartbeats, latency));
  status.Update(IsNotTooFrequent("heartbeat, resend or client_retry",
                                 std::min({config.heartbeat, config.resend, config.client_retry})));
  if (!status.ok()) return status;
  const Duration shortest =
      std::min(config.view_timeout, config.heartbeat * config.stall_heartbeats);
  if (shortest * (std::int64_t{2} << config.backoff_doublings) < Timeout({config})) {
    return absl::FailedPreconditionError(
        "view_timeout and stall_heartbeats times heartbeat differ by more than the backoff makes "
        "up for");
  }
  if (config.sessions > 0 && clients > kMostClientsOfASession * config.sessions) {
    return absl::FailedPreconditionError(
        "more than ten clients share each session, so they evict each other");
  }
  const std::int64_t backoff = std::int64_t{1} << std::max<int>(config.backoff_doublings, 4);
  return std::max({Timeout({config}), config.resend, config.client_retry}) * (8 * backoff);
}

// Backups whose waits have doubled may wait for the old view, for one whose primary is lost, and
// for each other.
LeaderBounds Vsr::LeaderBoundsOf(const Config& config, std::uint16_t clients) {
  if (!LivenessBound(config, clients, Duration()).ok()) return {};
  return {.failover = 4, .leaderless = 4 + (3 << config.backoff_doublings), .stays = true};
}

ServiceHandle Vsr::NewService(const Config& config) {
  if (config.service == vsr::ServiceKind::kAccumulator) {
    return ServiceHandle(std::make_unique<kv::Accumulator>());
  }
  return ServiceHandle(std::make_unique<kv::Store>());
}

}  // namespace stampede
