// Gives a protocol the harness's clients, one of its workloads, and the checks of its promise.
// docs/workloads.md describes the workloads.
//
//   struct Store : harness::WithWorkload<Store> {
//     static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kKv};
//     using Message = std::variant<harness::Request, harness::Reply, ...>;
//     struct Replica { ... };
//     static void OnMessage(const StepContext<Store>&, Replica& self, NodeId from,
//                           const harness::Request& request, Effects<Store>& out) {
//       out.Send(from, harness::Reply{request.number, {.value = 12}});
//     }
//   };
//
// A client asks one replica at a time, and the next one if the reply refuses. It waits twice
// P::Timeout for a reply. The network may duplicate a request, unless kNetwork is ordered or
// kWorkload has `at_most_once`.
//
// - A Timer of P's own has an enumerator kAskAgain, or is a variant with ClientTimer in it.
// - A protocol with a Step of its own also says `using WithWorkload::Step;`.
// - `using Invariants = InvariantSet<Store, YourOwn, ...>;` adds invariants to the workload's
// checks.
// - `Servers` names the replicas that clients ask, also for each operation (docs/contract.md).
#ifndef STAMPEDE_HARNESS_PROTOCOL_H_
#define STAMPEDE_HARNESS_PROTOCOL_H_

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <variant>

#include "absl/status/status.h"
#include "stampede/core/protocol.h"
#include "stampede/harness/checks.h"  // IWYU pragma: export
#include "stampede/harness/client.h"
#include "stampede/harness/final_reads.h"
#include "stampede/harness/operation.h"  // IWYU pragma: export
#include "stampede/harness/workload.h"   // IWYU pragma: export
#include "stampede/invariants/invariants_of.h"

namespace stampede::harness {

struct Request {
  static constexpr bool kIsHarnessRequest = true;
  std::uint16_t client = 0;
  std::uint64_t number = 0;  // grows with each operation of the client, also across its restarts
  Operation operation;
  STAMPEDE_FIELDS(Request, client, number, operation)
};
struct Reply {
  std::uint64_t number = 0;  // of the request
  Result result = {};
  STAMPEDE_FIELDS(Reply, number, result)
};

enum class ClientTimer : std::uint8_t { kAskAgain };
constexpr auto EnumNames(ClientTimer) {
  return Names("ask-again");
}

// --- For adapters ---

template <class T>
concept ChoosesWorkload = requires {
  { T::kWorkload } -> std::convertible_to<WorkloadSpec>;
};

// The members of a protocol P that follow from Chooser::kWorkload.
template <class P, class Chooser>
struct WorkloadMembers {
  using Operation = harness::Operation;
  using Result = harness::Result;
  using Aim = AimOf<P>;

  static constexpr WorkloadSpec Harness() {
    constexpr WorkloadSpec kChosen = Chooser::kWorkload;
    static_assert(!TypesOf(kChosen.kind).empty(),
                  "kWorkload must name a workload that draws operations (harness/workload.h)");
    return kChosen;
  }

  // Places in TypesOf().
  enum class OperationKind : std::uint8_t {};
  friend constexpr auto EnumNames(OperationKind) {
    std::array<std::string_view, TypesOf(Harness().kind).size()> names;
    for (std::size_t i = 0; i < names.size(); ++i) names[i] = EnumName(TypesOf(Harness().kind)[i]);
    return names;
  }

  static Operation DrawOperation(const Cluster<P>& cluster, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index) {
    return DrawOperationOf(Harness().kind, key, cluster.clients, client, index);
  }
  static Operation DrawOperation(const Cluster<P>& cluster, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index, OperationKind kind) {
    return DrawOperationOf(Harness().kind, TypesOf(Harness().kind)[static_cast<std::size_t>(kind)],
                           key, cluster.clients, client, index);
  }
  static absl::Status Validate(const Cluster<P>& cluster) {
    return harness::Validate(WorkloadOf(cluster));
  }
  static absl::Status ValidateOperation(const Cluster<P>&, const Operation& operation) {
    return CheckFields(Harness().kind, operation);
  }
  static bool ReadsOnly(const Operation& operation) { return operation.ReadsOnly(); }
};

inline Heard<Result> HeardOf(std::uint64_t number, const Result& result) {
  return {number, IsAnswer(result.outcome) ? &result : nullptr, IsUnknown(result.outcome)};
}

// The replicas that clients ask for this operation. Without one: those that they may ask for any.
template <class P>
ReplicaSet ServersOf(const Context<P>& context, [[maybe_unused]] const Operation* operation) {
  using Row = ::stampede::internal::protocol_rows::ServersRow;
  ReplicaSet servers = context.all_replicas();
  if constexpr (::stampede::internal::kFits<Row, P, ReplicaSet(const Context<P>&)>)
    servers = servers & P::Servers(context);
  if constexpr (::stampede::internal::kFits<Row, P,
                                            ReplicaSet(const Context<P>&, const Operation&)>) {
    if (operation != nullptr) servers = servers & P::Servers(context, *operation);
  }
  return servers;
}

// The step of a client of P, which has WorkloadMembers. client.h describes `carrier`.
template <class P, class Carrier>
void StepWorkloadClient(const Carrier& carrier, const Context<P>& context, WorkloadClient& self,
                        const Input<P>& input, Effects<P>& out) {
  constexpr WorkloadSpec kChosen = P::Harness();
  const auto* invoke = std::get_if<Invoke<P>>(&input.event);
  const ReplicaSet servers = ServersOf(context, invoke != nullptr ? &invoke->operation
                                                : self.waits      ? &self.operation
                                                                  : nullptr);
  if (servers.empty()) return out.Assert(false, "Servers names a replica");
  // A Validate of P's own hides that of WorkloadMembers.
  if (std::holds_alternative<Boot<P>>(input.event))
    out.Assert(Validate(kChosen).ok(), "the workload has the promise that kWorkload names");

  const Duration timeout = TimeoutOf<P>(
      {context.config, context.replicas, context.clients, context.knobs, context.group_sizes});
  StepClient(kChosen, ClientSettings::InRounds(servers, timeout, kChosen.repeats), carrier, context,
             self, input, out, [&context](const FinalReads::Request& read) {
               return ServersOf(context, &read.operation).Contains(read.node);
             });
}

// --- For pure protocols ---

template <class P>
struct WithWorkload : WorkloadMembers<P, P> {
  using Client = WorkloadClient;
  using Timer = ClientTimer;
  using Invariants = Checks<P>;

  template <class Whole>
  static constexpr ::stampede::internal::AdapterTraits<Whole> StampedeTraits() {
    return {.sees_copies_of_requests = true};
  }

  static void Step(const Context<P>& context, Client& self, const Input<P>& input,
                   Effects<P>& out) {
    DemandHandlers(static_cast<typename P::Message*>(nullptr));
    static_assert(
        TakesTimers(typename ::stampede::internal::AlternativesOf<typename P::Timer>::Type()),
        "no OnTimer handler: a Timer needs static void OnTimer(const StepContext<P>&, "
        "Replica&, Timer, Effects<P>&)");
    StepWorkloadClient(Carrier{context.self.index()}, context, self, input, out);
  }

 private:
  struct Carrier {
    std::uint16_t client = 0;

    Request RequestOf(const harness::Client<Operation>& self) const {
      return {client, self.number, self.operation};
    }
    static std::optional<Heard<Result>> ReplyIn(const auto& message) {
      const auto* reply = std::get_if<Reply>(&message);
      if (reply == nullptr) return std::nullopt;
      return HeardOf(reply->number, reply->result);
    }
    static auto TimerOf(Wait) {
      using Own = typename P::Timer;
      if constexpr (requires { Own::kAskAgain; }) {
        return Own::kAskAgain;
      } else {
        static_assert(
            std::constructible_from<Own, ClientTimer>,
            "Timer needs an enumerator kAskAgain, or an alternative harness::ClientTimer. The "
            "workload's clients set it, and your OnTimer never gets it");
        return Own(ClientTimer::kAskAgain);
      }
    }
  };

  // To the contract's own check, a client with a Step takes every message and timer.
  template <class... Timers>
  static constexpr bool TakesTimers(::stampede::internal::TypeList<Timers...>) {
    return (((requires { Timers::kAskAgain; } &&
              ::stampede::internal::TimerKinds<Timers>::kNames.size() == 1) ||
             ::stampede::internal::kTakesTimer<P, typename P::Replica, Timers>)&&...);
  }
  template <class... Messages>
  static void DemandHandlers(const std::variant<Messages...>*) {
    static_assert(
        (std::same_as<Messages, Request> || ...) && (std::same_as<Messages, Reply> || ...),
        "Message needs the alternatives harness::Request and harness::Reply");
    (DemandHandler<Messages>(), ...);
  }
  template <class M>
  static void DemandHandler() {
    if constexpr (!std::same_as<M, Reply> && !requires { M::kIsNeverSent; } &&
                  !::stampede::internal::kTakesMessage<P, typename P::Replica, M>)
      ::stampede::internal::ReportUntaken<M>();
  }
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_PROTOCOL_H_
