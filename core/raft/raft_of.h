// Raft with a state machine of your own, which is one struct:
//
//   struct Counter {
//     static constexpr std::string_view kName = "counter";  // names the protocol
//     std::int64_t sum = 0;
//     STAMPEDE_FIELDS(Counter, sum)
//
//     // Executes any text and returns the answer. "get ..." must change nothing. Raft itself
//     // handles "members ..." and "lead ...".
//     std::string Apply(std::string_view operation);
//     // Optional: answers "get ..." as Apply does. Without it, each read copies the machine.
//     std::string Query(std::string_view operation) const;
//     // An operation for hunts, drawn by these 64 random bits. A part needs none.
//     static std::string Draw(std::uint64_t bits);
//   };
//   using CounterRaft = stampede::RaftOf<Counter>;
//
// A machine with a struct Config and a field `config` of it starts with the settings `machine.*`.
// Include stampede/invariants/raft/invariants.h to get its invariants.
#ifndef STAMPEDE_CORE_RAFT_RAFT_OF_H_
#define STAMPEDE_CORE_RAFT_RAFT_OF_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/kv/service.h"
#include "stampede/core/parts/forward.h"
#include "stampede/core/raft/raft.h"
#include "stampede/core/show.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/core/wire/schema.h"

namespace stampede {
namespace raft {

// Raft's settings, and those of its state machine as `machine`.
template <class Settings>
struct ConfigWith : Config {
  Settings machine;

  using FieldsOwner = ConfigWith;
  static constexpr auto FieldNames() {
    return internal::JoinedNames(Config::FieldNames(), Names("machine"));
  }
  constexpr auto CallWithFields(const auto& call) {
    return Config::CallWithFields([&](auto&... field) { return call(field..., machine); });
  }
  constexpr auto CallWithFields(const auto& call) const {
    return Config::CallWithFields([&](const auto&... field) { return call(field..., machine); });
  }
  constexpr auto Fields() { return CallWithFields(internal::TieFields()); }
  constexpr auto Fields() const { return CallWithFields(internal::TieFields()); }
  friend bool operator==(const ConfigWith& a, const ConfigWith& b) {
    return a.Fields() == b.Fields();
  }
};

template <class Machine>
concept HasSettings = requires(Machine machine) {
  requires std::same_as<decltype(machine.config), typename Machine::Config>;
  requires HasFields<typename Machine::Config>;
};
template <class Machine>
struct ConfigOfMachine {
  using Type = Config;
};
template <HasSettings Machine>
struct ConfigOfMachine<Machine> {
  using Type = ConfigWith<typename Machine::Config>;
};

// Adapts a struct with a field list to the Service interface.
template <class Machine>
class MachineService final : public Service {
 public:
  explicit MachineService(Machine machine = Machine()) : machine_(std::move(machine)) {}

  std::string Apply(std::string_view operation) override {
    std::string answer = machine_.Apply(operation);
    digest_ = Fingerprint(machine_);
    return answer;
  }
  std::optional<std::string> Query([[maybe_unused]] std::string_view operation) const override {
    if constexpr (requires { std::string(machine_.Query(operation)); }) {
      return std::string(machine_.Query(operation));
    } else {
      return std::nullopt;
    }
  }
  std::uint64_t Digest() const override { return digest_; }
  std::unique_ptr<Service> Clone() const override {
    return std::make_unique<MachineService>(*this);
  }
  std::string ShowState() const override { return Show(machine_); }
  bool WriteState(internal::ValueWriter& out) const override {
    internal::WriteValue(out, machine_);
    return true;
  }
  std::string Form() const override { return FormAt(kEveryVersion); }
  std::string FormAt([[maybe_unused]] std::uint32_t version) const override {
    if constexpr (kCanBeSent) return WireFormOf<Machine>(ProtocolName<Machine>(), version);
    return "";
  }
  void Save([[maybe_unused]] WireWriter& out) const override {
    if constexpr (kCanBeSent) Encode(out, machine_);
  }
  void Load([[maybe_unused]] WireReader& in) override {
    if constexpr (kCanBeSent) Decode(in, machine_);
    digest_ = Fingerprint(machine_);
  }
  const Machine& machine() const { return machine_; }

 private:
  // A machine that is only hunted needs no wire form.
  static constexpr bool kCanBeSent = internal::HasWireForm<Machine>();

  Machine machine_;
  std::uint64_t digest_ = Fingerprint(machine_);
};

}  // namespace raft

// Forwards its steps to Raft. It converts inputs and effects, whose types depend on the protocol.
template <class Machine>
struct RaftOf : Raft {
  static constexpr std::string_view kName = ProtocolName<Machine>();
  static constexpr std::string_view kTitle = kName;
  static constexpr Guarantees kGuarantees = Raft::kGuarantees;
  static constexpr Guarantees kWaives = Raft::kWaives;
  static constexpr std::uint32_t kBehaviour = Raft::kBehaviour;
  static constexpr Versions kVersions = kVersionsOf<Machine>;
  using OperationKind = NoOperationKind;  // Machine::Draw() chooses the kind itself

  using Config = typename raft::ConfigOfMachine<Machine>::Type;

  static Replica NewReplica([[maybe_unused]] const Context<RaftOf>& context) {
    Machine machine = Machine();
    if constexpr (raft::HasSettings<Machine>) machine.config = context.config.machine;
    Replica replica;
    replica.machine =
        ServiceHandle(std::make_unique<raft::MachineService<Machine>>(std::move(machine)));
    return replica;
  }
  // What the replica has executed so far.
  static const Machine& MachineOf(const Replica& replica) {
    return static_cast<const raft::MachineService<Machine>&>(*replica.machine).machine();
  }
  static void Step(const Context<RaftOf>& context, Replica& self, const Input<RaftOf>& input,
                   Effects<RaftOf>& out) {
    StepAsRaft(context, self, input, out);
  }
  static void Step(const Context<RaftOf>& context, Client& self, const Input<RaftOf>& input,
                   Effects<RaftOf>& out) {
    StepAsRaft(context, self, input, out);
  }

  static Payload DrawOperation(const Cluster<RaftOf>& cluster, std::uint64_t key,
                               std::uint16_t client, std::uint64_t index) {
    const std::uint64_t draw = stampede::Draw(key, (std::uint64_t{client} << 48) | index);
    const std::optional<Payload> change = DrawChangeOfGroup(cluster, draw);
    return change.has_value() ? *change : Payload(Machine::Draw(draw));
  }
  // In some runs, now and then: an operation that changes the members or the leader.
  static std::optional<Payload> DrawChangeOfGroup(const Cluster<RaftOf>& cluster,
                                                  std::uint64_t bits) {
    if (!Chance(stampede::Draw(bits, 1), cluster.config.group_operations)) return std::nullopt;
    const bool leads = Chance(stampede::Draw(bits, 2), kMillion / 4);
    return Raft::DrawOperation(AsRaft(cluster), bits, 0, 1,
                               leads ? Raft::OperationKind::kLead : Raft::OperationKind::kMembers);
  }
  static absl::Status ValidateOperation(const Cluster<RaftOf>&, const Payload&) {
    return absl::OkStatus();
  }
  static std::optional<Answer<RaftOf>> AnswerIn(const Message& message) {
    const auto answer = Raft::AnswerIn(message);
    if (!answer.has_value()) return std::nullopt;
    return Answer<RaftOf>{answer->request, answer->result};
  }

  // These functions forward to Raft.
  static absl::Status Validate(const Cluster<RaftOf>& cluster) {
    return Raft::Validate(AsRaft(cluster));
  }
  static ReplicaSummary Summarize(const Context<RaftOf>& context, const Replica& replica) {
    const Cluster<Raft> cluster = AsRaft(context);
    return Raft::Summarize(Context<Raft>(cluster, context.self), replica);
  }
  static void Vary(std::uint64_t key, Cluster<RaftOf>& cluster, const FixedSettings& fixed = {}) {
    Cluster<Raft> varied = AsRaft(cluster);
    Raft::Vary(key, varied, fixed);
    static_cast<raft::Config&>(cluster.config) = varied.config;
    cluster.replicas = varied.replicas;
  }
  static FaultBudget Budget(const Cluster<RaftOf>& cluster) {
    return Raft::Budget(AsRaft(cluster));
  }
  static bool WithinFaultModel(const Cluster<RaftOf>& cluster, std::span<const Replica> replicas,
                               const ReplicaLosses& losses) {
    return Raft::WithinFaultModel(AsRaft(cluster), replicas, losses);
  }
  static ReplicaSet CanProgress(const Cluster<RaftOf>&, ReplicaSet members,
                                const Connectivity& connectivity,
                                std::span<const ReplicaSummary> summaries) {
    return LedMajority(members, connectivity, summaries);
  }
  static Duration Timeout(const Cluster<RaftOf>& cluster) { return Raft::Timeout(AsRaft(cluster)); }
  static std::string_view Pending(const Context<RaftOf>& context, const Replica& replica) {
    const Cluster<Raft> cluster = AsRaft(context);
    return Raft::Pending(Context<Raft>(cluster, context.self), replica);
  }
  static std::string_view NeedsDurations(const Cluster<RaftOf>& cluster) {
    return Raft::NeedsDurations(AsRaft(cluster));
  }
  static bool KeepsTerm(const Cluster<RaftOf>& cluster) { return Raft::KeepsTerm(AsRaft(cluster)); }

 private:
  // Converts a Cluster or a Context of this protocol.
  template <class Scene>
  static Cluster<Raft> AsRaft(const Scene& scene) {
    Cluster<Raft> cluster{scene.config, scene.replicas, scene.clients, {}};
    cluster.knobs.SetBits(scene.knobs.bits());
    return cluster;
  }

  template <class Node>
  static void StepAsRaft(const Context<RaftOf>& context, Node& self, const Input<RaftOf>& input,
                         Effects<RaftOf>& out) {
    const Cluster<Raft> cluster = AsRaft(context);
    internal::SameTypes<RaftOf> same;
    Effects<Raft> done;
    internal::StepInside(Context<Raft>(cluster, context.self), self,
                         same.template InputFor<Raft>(input), done, out, same);
  }
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_RAFT_RAFT_OF_H_
