// Posix<Program> makes a protocol of an unchanged, single-threaded server. Its main() runs on a
// simulated libc: sockets, files, clocks and random numbers. docs/unchanged-code.md is the guide.
//
//   STAMPEDE_DECLARE_PROGRAM(store);                   // stampede_add_program(store SOURCES ...)
//   struct Store {
//     static constexpr auto kMain = stampede_main_store;
//     static constexpr std::uint16_t kPort = 7000;     // where clients connect
//     static stampede::posix::Command CommandOf(const auto& context);  // a Context
//     static std::string Encode(const stampede::posix::Request&);
//     // Removes what it has understood from `received`.
//     static stampede::posix::Reply Decode(const stampede::posix::Request&, std::string& received);
//   };
//   return stampede::Main<stampede::Posix<Store>>(argc, argv);
//
// docs/contract.md lists the optional members of such a struct.
//
// The checks are: the clients' history is linearizable, or keeps kWorkload's promise; the program
// keeps running and makes only simulated calls; clients are answered after healing. To add other
// members of core/protocol.h, such as Budget, derive a struct: `struct Stores :
// stampede::Posix<Store, Stores> {...};`.
#ifndef STAMPEDE_POSIX_POSIX_H_
#define STAMPEDE_POSIX_POSIX_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "stampede/harness/protocol.h"
#include "stampede/hosted/hosted.h"
#include "stampede/invariants/key_value_invariants.h"
#include "stampede/posix/client.h"
#include "stampede/posix/command.h"
#include "stampede/posix/internal/carrier.h"
#include "stampede/posix/internal/linked_service.h"
#include "stampede/posix/internal/program_members.h"
#include "stampede/posix/internal/verbs.h"

namespace stampede {

template <class Program, class Self = void>
struct Posix;

namespace posix::internal {

template <class Program>
class KernelOf : public kernel::Kernel,
                 public hosted::internal::KnobOf<Program>,
                 public hosted::internal::DefectOf<Program> {
 public:
  static constexpr std::string_view kName = ProtocolName<Program>();
  static constexpr Versions kVersions = kVersionsOf<Program>;
  static constexpr bool kSyncsFail = hosted::internal::declared::kSyncsFail<Program>;

  static constexpr Guarantees kGuarantees = kGuaranteesOf<Program>.declared;
  static constexpr Guarantees kWaives = kGuaranteesOf<Program>.waived;
  static constexpr bool kMayExit = program_rows::declared::kMayExit<Program>;

  template <class P>
  KernelOf(hosted::internal::Host& host, const Context<P>& context)
      : Kernel(host, LinkedService(Program::kMain, kName, CommandOf(context), kMayExit)) {}

 private:
  template <class P>
  static Command CommandOf(const Context<P>& context) {
    Command command = Program::CommandOf(context);
    const Cluster<P> cluster = {context.config, context.replicas, context.clients, context.knobs,
                                context.group_sizes};
    Duration& set_back = command.hazards.clock_set_back;
    set_back = std::min(set_back, BudgetAt<P>(cluster, context.self).clocks.jump);
    return command;
  }
};

struct PlainConfig {
  hosted::FileSystemKind file_system = hosted::FileSystemKind::kPosix;
  STAMPEDE_FIELDS(PlainConfig, file_system)
};
template <class Defect>
struct ConfigWithDefect {
  hosted::FileSystemKind file_system = hosted::FileSystemKind::kPosix;
  Defect defect{};
  STAMPEDE_FIELDS(ConfigWithDefect, file_system, defect)
};
template <class Program>
auto ChooseConfig() {
  if constexpr (::stampede::internal::has::Config<Program>) {
    return typename Program::Config();
  } else if constexpr (::stampede::internal::has::Defect<Program>) {
    return ConfigWithDefect<typename Program::Defect>();
  } else {
    return PlainConfig();
  }
}

template <class Program>
constexpr auto VerbsOf() {
  if constexpr (program_rows::has::kVerbs<Program>) {
    return Program::kVerbs;
  } else {
    return Names("get", "put");
  }
}

// The members of a protocol P that follow from the program's operations.
template <class P, class Program>
struct OperationsOf {
  using Operation = Payload;
  using Result = std::string;
  using Aim = CasAim;
  using Invariants = InvariantSet<P, Linearizability<P>>;

  struct Client : harness::Client<Payload> {
    Carrier carrier;
    STAMPEDE_FIELDS(Client, number, waits, operation, reads, pauses, failed, timeouts, asked,
                    refused, answered, built_in, carrier)
  };

  static constexpr auto kVerbs = VerbsOf<Program>();
  static_assert(std::ranges::all_of(kVerbs,
                                    [](std::string_view verb) {
                                      return verb == "get" || verb == "put" || verb == "append" ||
                                             verb == "cas";
                                    }),
                "kVerbs are among get, put, append and cas");

  static Operation DrawOperation(const Cluster<P>&, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index) {
    return internal::DrawOperation(kVerbs, key, client, index);
  }
  static bool ReadsOnly(const Operation& operation) {
    return operation.bytes().starts_with("get ");
  }
};
template <class P, harness::ChoosesWorkload Program>
struct OperationsOf<P, Program> : harness::WorkloadMembers<P, Program> {
  static_assert(!program_rows::has::kVerbs<Program> && !program_rows::has::kRepeats<Program>,
                "kWorkload replaces kVerbs, and its field `repeats` replaces kRepeats");
  using Invariants = harness::Checks<P>;

  struct Client : harness::WorkloadClient {
    Carrier carrier;
    STAMPEDE_FIELDS(Client, number, waits, operation, reads, pauses, failed, timeouts, asked,
                    refused, answered, built_in, final_reads, carrier)
  };
};

template <class Program, class Self>
using ProtocolOf = std::conditional_t<std::is_void_v<Self>, Posix<Program, Self>, Self>;

}  // namespace posix::internal

// `Self` is the derived struct, if there is one.
template <class Program, class Self>
struct Posix
    : Hosted<posix::internal::KernelOf<Program>, posix::internal::ProtocolOf<Program, Self>>,
      posix::internal::OperationsOf<posix::internal::ProtocolOf<Program, Self>, Program> {
  using P = posix::internal::ProtocolOf<Program, Self>;
  using Base = Hosted<posix::internal::KernelOf<Program>, P>;
  using PosixProgram = Program;
  static constexpr std::uint32_t kBehaviour = 1;

  template <class Whole>
  static constexpr internal::AdapterTraits<Whole> StampedeTraits() {
    auto traits = Base::template StampedeTraits<Whole>();
    traits.has_wall_clock = true;
    traits.only_replicas = kOnlyReplicas;
    traits.meets_contract = posix::internal::CheckProgram<Program, P>();
    traits.list_members =
        &internal::ListMembersOfAdapted<Posix, Program, posix::internal::program_rows::Table>;
    return traits;
  }

  using Config = decltype(posix::internal::ChooseConfig<Program>());
  using Client = typename posix::internal::OperationsOf<P, Program>::Client;

  static void Vary(std::uint64_t, Cluster<P>& cluster, const FixedSettings& fixed) {
    if (kOnlyReplicas != 0 && !fixed.replicas) cluster.replicas = kOnlyReplicas;
  }
  static absl::Status Validate(const Cluster<P>& cluster) {
    if (!posix::internal::IsLinkedProgram(Program::kMain)) {
      return absl::InvalidArgumentError(
          "kMain is not the main function of a stampede_add_program, or this executable is not "
          "position-independent");
    }
    if (kOnlyReplicas != 0 && cluster.replicas != kOnlyReplicas) {
      return absl::InvalidArgumentError("the program has " + std::to_string(kOnlyReplicas) +
                                        " replicas: its kReplicas");
    }
    if constexpr (kHasWorkload) return harness::Validate(P::Harness());
    return absl::OkStatus();
  }

  using Base::Step;
  static void Step(const Context<P>& context, Client& self, const Input<P>& input,
                   Effects<P>& out) {
    hosted::internal::Transport& transport = self.carrier.transport();
    const std::optional<LocalTime> resend_at = transport.deadline();
    transport.BeginStep(input.now, input.entropy, {});
    Carrier::Done done = TakeInput(context, self, input, out);
    transport.Flush();
    for (hosted::internal::Transport::Outgoing& segment : transport.outgoing())
      hosted::internal::WithMessageOf(
          segment, [&](auto message) { out.Send(segment.to, std::move(message)); });
    transport.outgoing().clear();
    if (const auto at = transport.deadline();
        at != resend_at || std::holds_alternative<Expire<P>>(input.event))
      at.has_value() ? out.SetTimer(kResend, *at - input.now) : out.CancelTimer(kResend);
    if (done.answer.has_value() || done.gives_up) out.CancelTimer(kAskAgain);
    if (done.ask_again.has_value()) out.SetTimer(kAskAgain, *done.ask_again);
    if (done.gives_up) out.GiveUp();
    if (!done.answer.has_value()) return;
    if constexpr (kHasWorkload) {
      out.Return(done.answer->answer.value_or(harness::Result()));
    } else {
      out.Return(std::move(done.answer->result));
    }
  }

 private:
  using Carrier = posix::internal::Carrier;

  static constexpr std::uint16_t kOnlyReplicas =
      posix::internal::program_rows::declared::kReplicas<Program>;
  static constexpr bool kHasWorkload = harness::ChoosesWorkload<Program>;
  static constexpr auto kAskAgain = static_cast<typename Base::Timer>(Base::kTimerNames.size());
  static constexpr auto kResend = static_cast<typename Base::Timer>(Base::kTimerNames.size() + 1);

  static harness::ClientSettings SettingsOf(const Context<P>& context) {
    const Duration patience = posix::internal::program_rows::declared::kPatience<Program>;
    bool repeats = posix::internal::program_rows::declared::kRepeats<Program>;
    if constexpr (kHasWorkload) repeats = P::Harness().repeats;
    return harness::ClientSettings::OneByOne(context.all_replicas(), patience, repeats);
  }

  static auto LatestRequest(const Context<P>& context, const Client& self) {
    if constexpr (kHasWorkload) {
      return harness::Request{context.self.index(), self.number, self.operation};
    } else {
      return posix::internal::RequestOf(context.self.index(), self.number, self.operation);
    }
  }

  static posix::Reply DecodeFor(const Context<P>& context, const Client& self,
                                std::string& received, Effects<P>& out) {
    posix::Reply reply = Program::Decode(LatestRequest(context, self), received);
    if (reply.kind != posix::Reply::Kind::kResult) return reply;
    out.Assert(reply.answer.has_value() == kHasWorkload,
               "Decode gives Reply::Answer with a kWorkload, and Reply::Result without");
    return reply;
  }

  static Carrier::Done TakeInput(const Context<P>& context, Client& self, const Input<P>& input,
                                 Effects<P>& out) {
    const auto encode = [&]() -> std::string {
      return Program::Encode(LatestRequest(context, self));
    };
    const auto decode = [&](std::string& bytes) { return DecodeFor(context, self, bytes, out); };
    posix::internal::Caller caller{
        self, SettingsOf(context), context.self.index(), Program::kPort, encode, decode};
    if constexpr (posix::internal::program_rows::has::Greet<Program>)
      caller.greet = &Program::Greet;
    if constexpr (kHasWorkload) {
      if (HasFinalReads(P::Harness())) caller.reader = &self;
      caller.workload = P::Harness().kind;
    }

    hosted::internal::Transport& transport = self.carrier.transport();
    if (const auto* boot = std::get_if<Boot<P>>(&input.event)) {
      self.Boot(caller.settings, harness::FirstToAsk(context), boot->incarnation);
      transport = hosted::internal::Transport(context.self, boot->incarnation);
    } else if (const auto* invoke = std::get_if<Invoke<P>>(&input.event)) {
      self.operation = invoke->operation;
      return self.carrier.Invoke(caller, Posix::ReadsOnly(self.operation));
    } else if (const auto* expire = std::get_if<Expire<P>>(&input.event)) {
      if (expire->timer == kAskAgain) return self.carrier.AskAgain(caller);
      transport.Expire();
    } else if (const auto* receive = std::get_if<Receive<P>>(&input.event)) {
      ::stampede::internal::Visit(
          [&](const auto& message) {
            transport.Take(receive->from, message.kKind, message.segment);
          },
          receive->message);
    }
    return self.carrier.Look(caller);
  }
};

// Without a workload the operations are strings of the key-value store. A derived struct may
// specialize this itself.
template <class P>
requires requires {
  requires !harness::ChoosesWorkload<typename P::PosixProgram>;
}
struct HistoryOf<P> : ServiceHistory {
  static linearizability::ModelKind Model(const Cluster<P>&) {
    return linearizability::ModelKind::kKv;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_POSIX_POSIX_H_
