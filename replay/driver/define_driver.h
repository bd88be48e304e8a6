// STAMPEDE_DEFINE_DRIVER(P) compiles what the tools need of P besides its nodes and its invariants:
// its names, its configuration, and the text and JSON of its values.
//
// stampede_add_protocol (docs/use-in-your-project.md) writes these sources for you:
//
//   chain_driver.h:   struct Chain;
//                     STAMPEDE_DECLARE_DRIVER(Chain);  // new_protocol_driver.h
//   chain_driver.cc:  STAMPEDE_DECLARE_CHECKS(Chain);  // this header
//                     STAMPEDE_DEFINE_DRIVER(Chain);
//                     STAMPEDE_DEFINE_NODES(Chain);    // define_nodes.h
//   chain_checks.cc:  STAMPEDE_DEFINE_CHECKS(Chain);   // define_checks.h, and Chain's InvariantsOf
//
// An edit of an invariant then compiles only the last. None includes a library of JSON.
#ifndef STAMPEDE_REPLAY_DRIVER_DEFINE_DRIVER_H_
#define STAMPEDE_REPLAY_DRIVER_DEFINE_DRIVER_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/slips.h"
#include "stampede/core/show.h"
#include "stampede/core/values/readable.h"
#include "stampede/replay/driver/new_protocol_driver.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/driver/protocol_table.h"
#include "stampede/sim/typed/protocol_nodes.h"
#include "stampede/sim/typed/protocol_options.h"

namespace stampede {

namespace internal {

template <class P>
class ProtocolValues final : public AnyValues {
 public:
  ConfigShape ShapeOfConfig() const override { return internal::ShapeOfConfig(ConfigOf<P>()); }
  void WriteConfig(const AnyOptions& options, ValueWriter& out) const override {
    WriteValue(out, Options::Of(options).cluster.config);
  }
  void ReadConfig(ValueReader& in, AnyOptions& options) const override {
    ReadValue(in, Options::Of(options).cluster.config);
  }

  absl::Status CheckOperation(ValueReader& in, const AnyOptions* options) const override {
    OperationOf<P> operation{};
    ReadValue(in, operation);
    if (options == nullptr) return absl::OkStatus();
    return ValidateOperation<P>(Options::Of(*options).cluster, operation);
  }
  absl::Status Enqueue(std::string_view json, std::uint16_t client,
                       AnyNodes& nodes) const override {
    OperationOf<P> operation{};
    absl::Status status =
        ReadFromText(json, "", [&](ValueReader& in) { ReadValue(in, operation); });
    if (status.ok()) Nodes::Of(nodes).workload().Enqueue(client, std::move(operation));
    return status;
  }
  void WriteRetry(AnyNodes& nodes, std::uint16_t client, ValueWriter& out) const override {
    WriteValue(out, Nodes::Of(nodes).workload().NextRetry(client));
  }
  bool KindsDiffer([[maybe_unused]] const AnyOptions& options,
                   [[maybe_unused]] std::uint64_t key) const override {
    if constexpr (kHasOperationKinds<P>) {
      const auto of_kind = [&](std::size_t kind) {
        return P::DrawOperation(Options::Of(options).cluster, key, 0, 1,
                                static_cast<OperationKindOf<P>>(kind));
      };
      for (std::size_t kind = 1; kind < EnumCount<OperationKindOf<P>>(); ++kind) {
        if (!(of_kind(kind) == of_kind(0))) return true;
      }
    }
    return false;
  }

  absl::Status GiveDisks([[maybe_unused]] ValueReader& in,
                         [[maybe_unused]] AnyNodes* nodes) const override {
    if constexpr (internal::has::GivenDisk<P>) {
      std::map<NodeId, typename P::GivenDisk> given;
      ReadValue(in, given);
      if (nodes == nullptr) return absl::OkStatus();
      auto disks = P::MakeDisks(Nodes::Of(*nodes).options().cluster, given);
      for (std::size_t i = 0; disks.ok() && i < disks->size() && i < nodes->slots().replicas; ++i)
        Nodes::Of(*nodes).SetDisk(i, std::move((*disks)[i]));
      return disks.status();
    } else if constexpr (!std::same_as<DurableOf<P>, NoDurable> && IsReadable<DurableOf<P>>()) {
      for (std::size_t i = 0, size = in.Map(/*is_object=*/true); i < size; ++i) {
        NodeId node;
        DurableOf<P> disk{};
        ReadPart(in.EnterKey(i), in, node);
        ReadPart(in.EnterElement(i), in, disk);
        if (nodes != nullptr) Nodes::Of(*nodes).SetDisk(node.index(), std::move(disk));
      }
      return absl::OkStatus();
    } else {
      return absl::InvalidArgumentError(std::same_as<DurableOf<P>, NoDurable>
                                            ? "the protocol keeps nothing on its disks"
                                            : "the protocol's Durable cannot be read from JSON: it "
                                              "needs GivenDisk and MakeDisks (docs/contract.md)");
    }
  }

  void WriteState(const AnyNodes& nodes, NodeId node, ValueWriter& out) const override {
    node.is_client() ? WriteValue(out, Nodes::Of(nodes).clients()[node.index()])
                     : WriteValue(out, Nodes::Of(nodes).replicas()[node.index()]);
  }
  void WriteDisk(const AnyNodes& nodes, NodeId node, ValueWriter& out) const override {
    WriteValue(out, Nodes::Of(nodes).disk(node));
  }

  void WriteExample(std::size_t type, ValueWriter& out) const override {
    WriteExampleAmong(static_cast<typename P::Message*>(nullptr), type, out);
  }

  void WriteMessage(const AnyNodes& nodes, MessagePlace place, ValueWriter& out) const override {
    WriteValue(out, Nodes::Of(nodes).MessageAt(place));
  }

  void WriteInput(const AnyNodes& nodes, ValueWriter& out) const override {
    WriteValue(out, Nodes::Of(nodes).input());
  }
  void WriteOperation(const AnyNodes& nodes, ValueWriter& out) const override {
    WriteValue(out, EventOf<Invoke<P>>(nodes)->operation);
  }
  std::string ShowInput(const AnyNodes& nodes) const override {
    if (const auto* expire = EventOf<Expire<P>>(nodes)) return Nodes::ValueText(expire->timer);
    const auto* receive = EventOf<Receive<P>>(nodes);
    return receive != nullptr ? Show(receive->message) : Show(EventOf<Invoke<P>>(nodes)->operation);
  }
  std::uint64_t DigestOfStep(const AnyNodes& nodes) const override {
    return Mix(Fingerprint(Nodes::Of(nodes).input()), Fingerprint(Nodes::Of(nodes).effects()));
  }
  SyncToken SyncedToken(const AnyNodes& nodes) const override {
    return EventOf<Synced>(nodes)->token;
  }
  void WriteEffect(const AnyNodes& nodes, std::size_t effect, ValueWriter& out) const override {
    const Effects<P>& effects = Nodes::Of(nodes).effects();
    const auto& item = effects.items()[effect];
    if (item.kind == EffectKind::kSend) WriteValue(out, effects.message(item));
    if (item.kind == EffectKind::kWrite) {
      const auto* edit = effects.edit(item);
      edit != nullptr ? edit->WriteData(out) : WriteValue(out, effects.record(item));
    }
    if (item.kind == EffectKind::kReturn) WriteValue(out, effects.result(item));
  }
  void WriteTimer(const AnyNodes& nodes, std::size_t effect, ValueWriter& out) const override {
    WriteValue(out, Nodes::Of(nodes).effects().items()[effect].timer);
  }
  std::string ShowAnswer(const AnyNodes& nodes, std::size_t effect) const override {
    const Effects<P>& effects = Nodes::Of(nodes).effects();
    const auto& item = effects.items()[effect];
    return item.kind == EffectKind::kSend ? Show(effects.message(item))
                                          : Show(effects.result(item));
  }
  void ListMarks(const AnyNodes& nodes, std::vector<std::uint8_t>& marks) const override {
    marks.clear();
    for (const auto mark : Nodes::Of(nodes).effects().marks())
      marks.push_back(static_cast<std::uint8_t>(mark));
  }

 private:
  using Nodes = ProtocolNodes<P>;
  using Options = ProtocolOptions<P>;

  template <class... Types>
  static void WriteExampleAmong(const std::variant<Types...>*, std::size_t type, ValueWriter& out) {
    ((type-- == 0 ? WriteDefault<Types>(out) : void()), ...);
  }
  template <class Type>
  static void WriteDefault([[maybe_unused]] ValueWriter& out) {
    if constexpr (internal::HasDefault<Type>) WriteValue(out, Type());
  }

  template <class Event>
  static const Event* EventOf(const AnyNodes& nodes) {
    return std::get_if<Event>(&Nodes::Of(nodes).input().event);
  }
};

template <class P>
std::vector<ListedClass> MembersOfProtocol() {
  std::vector<ListedClass> classes = {
      ListMembers<P>("protocol " + std::string(ProtocolName<P>()), protocol_rows::Table())};
  if (const auto list = kAdapterOf<P>.list_members) list(classes);
  if constexpr (kHasLog<P>) classes.push_back(ListMembers<P>("replicated log", log_rows::Table()));
  return classes;
}

template <class P>
ProtocolTable TableOf(std::unique_ptr<AnyDriverChecks> checks) {
  ProtocolTable table;
  table.name = ProtocolName<P>();
  table.title = ProtocolTitle<P>();
  table.defects = DefectsOf<P>();
  if constexpr (internal::has::kHighlights<P>) {
    for (const auto& [mark, label] : P::kHighlights)
      table.highlights.emplace_back(static_cast<std::size_t>(mark), label);
  }
  if constexpr (internal::has::kHoldsBeyondFaultModel<P>) {
    table.holds_beyond_fault_model.emplace(P::kHoldsBeyondFaultModel.begin(),
                                           P::kHoldsBeyondFaultModel.end());
  }
  table.has_disks = !std::same_as<DurableOf<P>, NoDurable>;
  table.has_parts = kHasParts<P>;
  table.behaviour = declared::kBehaviour<P>;
  table.members = &MembersOfProtocol<P>;
  table.slips = &SlipsOf<P>;
  table.options = std::unique_ptr<const AnyOptions>(new ProtocolOptions<P>());
  table.values = std::unique_ptr<const AnyValues>(new ProtocolValues<P>());
  table.nodes = NodesTableOf<P>();
  table.checks = std::move(checks);
  return table;
}

}  // namespace internal

template <class P>
std::unique_ptr<ProtocolDriver> NewProtocolDriver() {
  if constexpr (internal::MeetsContract<P>()) {
    return internal::NewDriver(internal::TableOf<P>(internal::NewDeclaredChecks<P>()));
  } else {
    return nullptr;
  }
}

}  // namespace stampede

// Use these at global scope. The first says that another source has STAMPEDE_DEFINE_CHECKS(P).
#define STAMPEDE_DECLARE_CHECKS(P)                                     \
  extern template std::unique_ptr<stampede::internal::AnyDriverChecks> \
  stampede::internal::NewDeclaredChecks<P>()
#define STAMPEDE_DEFINE_DRIVER(P) \
  template std::unique_ptr<stampede::ProtocolDriver> stampede::NewProtocolDriver<P>()

#endif  // STAMPEDE_REPLAY_DRIVER_DEFINE_DRIVER_H_
