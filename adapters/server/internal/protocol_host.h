// AnyHost for a protocol: the only part of a server that is compiled for each protocol.
#ifndef STAMPEDE_NODE_INTERNAL_PROTOCOL_HOST_H_
#define STAMPEDE_NODE_INTERNAL_PROTOCOL_HOST_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/protocol.h"
#include "stampede/core/show.h"
#include "stampede/core/text/setting_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/wire/older.h"
#include "stampede/node/internal/any_host.h"
#include "stampede/node/internal/disk_change.h"

namespace stampede::internal {

// Adds the services in `value` to those that are known, by their Form().
template <class T>
void FindServices(const T& value, std::map<std::string, ServiceHandle>& known) {
  const auto find_in = [&known](const auto&... part) { (FindServices(part, known), ...); };
  if constexpr (std::same_as<T, ServiceHandle>) {
    if (value.get() != nullptr) known.try_emplace((*value).Form(), value);
  } else if constexpr (HasFields<T>) {
    WithFields(value, find_in);
  } else if constexpr (kIsOptional<T>) {
    if (value.has_value()) find_in(*value);
  } else if constexpr (kIsVariant<T>) {
    Visit(find_in, value);
  } else if constexpr (kIsTuple<T>) {
    std::apply(find_in, value);
  } else if constexpr (Sequence<T>) {
    for (const auto& element : value) find_in(element);
  }
}

template <class P>
class ProtocolHost final : public AnyHost {
  static_assert(Forkable<P> && !has::End<P>,
                "only a protocol of pure steps can be served, not one of live objects");

 public:
  std::vector<SettingInfo> ListSettings() const override { return SettingsOf(ConfigOf<P>()); }

  absl::StatusOr<HostFacts> Configure(const ServerOptions& options) override {
    if (auto status = MakeCluster(options); !status.ok()) return status;
    nodes_ = options.nodes;
    if (!kHasClients<P> && nodes_.back().is_client())
      return absl::InvalidArgumentError("--id: this protocol has no clients");
    disks_.resize(nodes_.size());
    clients_.resize(nodes_.size());
    constexpr Versions kVersions = kVersionsOf<P>;
    if (options.version != 0 &&
        (options.version < kVersions.oldest || options.version > kVersions.newest)) {
      return absl::InvalidArgumentError("--as-version: this program has the versions " +
                                        std::to_string(kVersions.oldest) + " to " +
                                        std::to_string(kVersions.newest));
    }
    if (options.version != 0) version_ = static_cast<std::uint32_t>(options.version);
    if (!nodes_.front().is_client()) replica_ = NewReplica<P>(ContextOf(nodes_.front()));
    HostFacts facts{Settings(),
                    ClusterLayout(RolesOf<P>(), cluster_.groups, cluster_.replicas).sizes(),
                    kVersions,
                    version_,
                    {},
                    NetworkOf<P>() == Network::kOrdered,
                    MostOutstanding<P>()};
    facts.earlier_peer_behaviours = ::stampede::internal::declared::kEarlierPeerBehaviours<P>;
    // The last has every field. The server refuses a program in which it differs from the newest.
    for (std::uint32_t next = 1; next <= kVersions.newest + 1; ++next) {
      const std::uint32_t version = next > kVersions.newest ? kEveryVersion : next;
      auto messages = SchemaOf<typename P::Message>("Message", version);
      auto disks = SchemaOf<Durable>("Durable", version);
      if (!messages.ok()) return messages.status();
      if (!disks.ok()) return disks.status();
      facts.schemas.push_back({*std::move(messages), *std::move(disks)});
    }
    return facts;
  }
  const Cluster<P>& cluster() const { return cluster_; }
  const typename P::Replica& replica() const { return replica_; }

  void GiveBoot(std::size_t slot, std::uint32_t incarnation) override {
    input_.event.template emplace<Boot<P>>(Boot<P>{disks_[slot].value, incarnation});
  }
  bool GiveMessage(NodeId from, std::string_view bytes, std::uint32_t version) override {
    auto& receive = input_.event.template emplace<Receive<P>>();
    receive.from = from;
    // Inside a part, each replica may also be a client (core/parts/part.h).
    const int clients = cluster_.clients + (kHasParts<P> ? cluster_.replicas : 0);
    return DecodeAll(bytes, receive.message,
                     {cluster_.replicas, static_cast<std::uint16_t>(clients), initial_, version});
  }
  void GiveTimer(std::string_view bytes) override {
    DecodeOwn(bytes, input_.event.template emplace<Expire<P>>().timer);
  }
  void GiveSynced(SyncToken token) override { input_.event = Synced{token}; }
  void GiveOperation(std::string_view bytes, OperationNumber number) override {
    auto& invoke = input_.event.template emplace<Invoke<P>>();
    DecodeOwn(bytes, invoke.operation);
    invoke.number = number;
  }
  std::span<const HostedEffect> Step(std::size_t slot, LocalTime now,
                                     std::uint64_t entropy) override {
    input_.now = now;
    input_.entropy = entropy;
    effects_.Clear();
    const Context<P> context = ContextOf(nodes_[slot]);
    if (!context.self.is_client()) {
      StepNode<P>(context, replica_, input_, effects_);
    } else if constexpr (kHasClients<P>) {
      StepNode<P>(context, clients_[slot], input_, effects_);
    }
    listed_.clear();
    for (const auto& item : effects_.items()) {
      // As in the World, so that the digest is the same there.
      if constexpr (kVersionsOf<P>.are_several()) {
        if (item.kind == EffectKind::kSend && version_ < kVersionsOf<P>.newest)
          ForgetNewerFields(effects_.message(item), version_);
      }
      const bool answers = item.kind == EffectKind::kReturn || item.kind == EffectKind::kGiveUp;
      listed_.push_back({item.kind, item.at_once, item.to, item.delay, item.token,
                         answers ? effects_.operation(item) : OperationNumber()});
      // The timer of an idle client of the harness starts final reads, which would empty a queue.
      if constexpr (requires { clients_[slot].final_reads; }) {
        constexpr Duration kCentury = Seconds(std::int64_t{100} * 365 * 24 * 3600);
        if (item.kind == EffectKind::kSetTimer && context.self.is_client() && !clients_[slot].waits)
          listed_.back().delay = kCentury;
      }
    }
    return listed_;
  }

  std::string_view failed_claim() const override { return effects_.failed_claim(); }
  void NameOperation(std::size_t effect, OperationNumber number) override {
    effects_.NameOperation(effects_.items()[effect], number);
    listed_[effect].operation = number;
  }
  std::uint64_t Digest() const override { return Mix(Fingerprint(input_), Fingerprint(effects_)); }
  RecordedTimer ShowTimer() const override {
    const TimerOf<P>& timer = std::get<Expire<P>>(input_.event).timer;
    RecordedTimer shown{static_cast<std::uint8_t>(KindOfTimer(timer)), ""};
    if constexpr (kHasTimerValues<P>) shown.text = Show(timer);
    return shown;
  }
  std::string ShowOperation() const override {
    return JsonOf(std::get<Invoke<P>>(input_.event).operation);
  }
  void TakeValue(std::size_t slot, std::size_t effect, std::string& bytes) override {
    const auto& item = effects_.items()[effect];
    // Timers and results stay in this process.
    const bool leaves = item.kind == EffectKind::kSend || item.kind == EffectKind::kWrite;
    WireWriter out(bytes, leaves ? version_ : kEveryVersion);
    switch (item.kind) {
      case EffectKind::kSend: return Encode(out, effects_.message(item));
      case EffectKind::kSetTimer:
      case EffectKind::kCancelTimer: return Encode(out, item.timer);
      case EffectKind::kReturn: return Encode(out, effects_.result(item));
      case EffectKind::kWrite: {
        const DiskEdit<Durable>* edit = effects_.edit(item);
        return EncodeWrite(out, effects_.record(item), edit ? *edit : DiskEdit<Durable>(),
                           disks_[slot].value);
      }
      case EffectKind::kSync:
      case EffectKind::kGiveUp: return;
    }
  }
  std::string InVersion(std::string_view bytes, std::uint32_t version) const override {
    typename P::Message message{};
    return DecodeAll(bytes, message, SceneOfDisks(version_)) ? Encoded(message, version) : "";
  }

  void SaveDisk(std::size_t slot, WireWriter& out) const override {
    Encode(out, disks_[slot].value);
  }
  void LoadDisk(std::size_t slot, WireReader& in) override { Decode(in, disks_[slot].value); }
  void LoadWrite(std::size_t slot, WireReader& in) override { ApplyWrite(in, disks_[slot].value); }
  WireScene SceneOfDisks(std::uint32_t version) const override {
    return {.services = initial_, .version = version};
  }

  absl::StatusOr<std::string> ParseOperation(std::string_view json) const override {
    OperationOf<P> operation{};
    absl::Status status =
        ReadFromText(json, "", [&](ValueReader& in) { ReadValue(in, operation); });
    if (status.ok()) status = ValidateOperation<P>(cluster_, operation);
    if (!status.ok()) return status;
    return Encoded(operation);
  }
  std::string ShowResult(std::string_view bytes) const override { return JsonOf(ResultIn(bytes)); }
  ResultOf<P> ResultIn(std::string_view bytes) const {
    ResultOf<P> result{};
    DecodeOwn(bytes, result);
    return result;
  }

 private:
  using Durable = DurableOf<P>;
  struct Disk {  // Durable may be bool, of which a vector has no references
    Durable value{};
  };
  static constexpr auto kKnobs = EnumNames(KnobOf<P>{});

  Context<P> ContextOf(NodeId node) const {
    Context<P> context(cluster_, node);
    context.version = version_;
    return context;
  }
  template <class T>
  static std::string JsonOf(const T& value) {
    return WrittenAsText([&](ValueWriter& out) { WriteValue(out, value); });
  }
  template <class T>
  void DecodeOwn(std::string_view bytes, T& value) const {
    const bool decoded = DecodeAll(bytes, value, SceneOfDisks(kEveryVersion));
    STAMPEDE_CHECK(decoded, "a value that this process has encoded can be decoded");
  }

  absl::Status MakeCluster(const ServerOptions& options) {
    const auto of_flag = [](std::string flag, const absl::Status& status) {
      return absl::InvalidArgumentError(flag.append(": ").append(std::string(status.message())));
    };
    cluster_.replicas = static_cast<std::uint16_t>(options.peers.size());
    cluster_.clients = static_cast<std::uint16_t>(kHasClients<P> ? options.clients : 0);
    for (const auto& setting : options.settings) {
      if (auto status = SetField(setting.first, setting.second, cluster_.config); !status.ok())
        return of_flag("--set", status);
    }
    for (const std::string& name : options.knobs) {
      const auto knob = ParseEnum<KnobOf<P>>(name);
      if (!knob.has_value())
        return absl::InvalidArgumentError("--knob: there is no " + name + Suggestion(name, kKnobs));
      cluster_.knobs.Set(*knob, true);
    }
    for (const auto& group : options.groups) {
      if (auto status = SetGroupSize(RolesOf<P>(), group.first, group.second, cluster_.groups);
          !status.ok())
        return of_flag("--group", status);
    }
    if (!options.groups.empty())
      cluster_.groups = DrawGroupSizes(0, RolesOf<P>(), cluster_.groups, cluster_.replicas);
    return ValidateCluster<P>(cluster_);
  }

  ClusterSettings Settings() const {
    ClusterSettings settings;
    settings.protocol = ProtocolName<P>();
    settings.behaviour = ::stampede::internal::declared::kBehaviour<P>;
    settings.replicas = cluster_.replicas;
    settings.clients = cluster_.clients;
    settings.config = JsonOf(cluster_.config);
    for (const std::string_view name : kKnobs) {
      if (cluster_.knobs.IsOn(*ParseEnum<KnobOf<P>>(name))) settings.knobs.emplace_back(name);
    }
    settings.groups = cluster_.groups;
    return settings;
  }

  // A replica makes its service in NewReplica() or at its first boot. Steps are pure, so a boot on
  // trial does no harm.
  void FindAllServices() {
    for (const NodeId id : ReplicaSet::First(cluster_.replicas)) {
      const Context<P> context = ContextOf(id);
      typename P::Replica replica = NewReplica<P>(context);
      FindServices(replica, services_);
      Effects<P> ignored;
      StepNode<P>(context, replica, Input<P>{LocalTime(), 0, Boot<P>()}, ignored);
      FindServices(replica, services_);
    }
    for (const auto& service : services_) initial_.push_back(service.second.get());
  }

  template <class T>
  absl::StatusOr<std::vector<WireType>> SchemaOf(std::string_view name, std::uint32_t version) {
    WireSchema schema(version);
    schema.Add<T>(name);
    if (!schema.has_services()) return schema.types();
    if (services_.empty()) FindAllServices();
    if (services_.empty()) {
      return absl::FailedPreconditionError(
          "a service is sent or stored, but no replica has one after its first boot");
    }
    if (services_.contains("")) {
      return absl::FailedPreconditionError(
          "the replicated service cannot be sent or stored: a Service needs Form(), Save() and "
          "Load() (core/kv/service.h), and the fields of a machine need a wire form "
          "(core/wire/wire.h)");
    }
    std::set<std::string> forms;
    for (const Service* service : initial_) forms.insert(service->FormAt(version));
    for (const std::string& form : forms) schema.Add({"Service", form});
    return schema.types();
  }

  Cluster<P> cluster_;
  std::uint32_t version_ = kVersionsOf<P>.newest;
  std::vector<NodeId> nodes_;
  typename P::Replica replica_{};
  std::vector<ClientOf<P>> clients_;  // by slot
  std::vector<Disk> disks_;
  std::map<std::string, ServiceHandle> services_;
  std::vector<const Service*> initial_;  // the same
  Input<P> input_;
  Effects<P> effects_;
  std::vector<HostedEffect> listed_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_PROTOCOL_HOST_H_
