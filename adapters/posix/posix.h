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
// Optional members of such a struct:
//
//   kVerbs = Names(...)     of "get", "put", "append" and "cas"; default: the first two
//   kRepeats = true         the program executes a repeated request once, so clients ask again.
//                           Default: a client gives up a write that may have been executed.
//                           After three in a row it skips reads until a write is answered
//   kPatience               how long a client waits at first for an answer; default: 200 ms
//   kReplicas               the only number of replicas that runs have
//   kSyncsFail = false      hunts make no fsync fail
//   kMayExit = true         the program is started again after any exit. Default: only after a
//                           fault of its disk; any other exit is a finding
//   Config                  settings for --set and CommandOf; default: `file_system`, and `defect`
//   kName, enum class Defect, enum class Knob: as in core/protocol.h
//
// The checks are: the clients' history is linearizable; the program keeps running and makes only
// simulated calls; clients are answered after healing. To add other members of core/protocol.h,
// such as Budget, derive a struct: `struct Stores : stampede::Posix<Store, Stores> {...};`.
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
#include "stampede/hosted/hosted.h"
#include "stampede/invariants/key_value_invariants.h"
#include "stampede/posix/client.h"
#include "stampede/posix/command.h"
#include "stampede/posix/internal/kernel.h"

namespace stampede {

namespace posix::internal {

template <class Program>
class KernelOf : public Kernel,
                 public hosted::internal::KnobOf<Program>,
                 public hosted::internal::DefectOf<Program> {
 public:
  static constexpr std::string_view kName = ProtocolName<Program>();
  static constexpr bool kSyncsFail = !requires { requires !Program::kSyncsFail; };

  static constexpr bool kMayExit = requires { requires Program::kMayExit; };

  KernelOf(hosted::internal::Host& host, const auto& context)
      : Kernel(host, {Program::kMain, kName, Program::CommandOf(context), kMayExit}) {}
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
  if constexpr (requires { typename Program::Config; }) {
    return typename Program::Config();
  } else if constexpr (requires { typename Program::Defect; }) {
    return ConfigWithDefect<typename Program::Defect>();
  } else {
    return PlainConfig();
  }
}

template <class Program>
constexpr auto VerbsOf() {
  if constexpr (requires { Program::kVerbs; }) {
    return Program::kVerbs;
  } else {
    return Names("get", "put");
  }
}

}  // namespace posix::internal

// `Self` is the derived struct, if there is one.
template <class Program, class Self = void>
struct Posix : Hosted<posix::internal::KernelOf<Program>,
                      std::conditional_t<std::is_void_v<Self>, Posix<Program, Self>, Self>> {
  using P = std::conditional_t<std::is_void_v<Self>, Posix, Self>;
  using Base = Hosted<posix::internal::KernelOf<Program>, P>;
  using PosixProgram = Program;

  using Config = decltype(posix::internal::ChooseConfig<Program>());
  using Client = posix::internal::Client;
  using Operation = Payload;
  using Result = std::string;
  using Invariants = InvariantSet<P, Linearizability<P>>;

  static constexpr auto kVerbs = posix::internal::VerbsOf<Program>();
  static_assert(std::ranges::all_of(kVerbs,
                                    [](std::string_view verb) {
                                      return verb == "get" || verb == "put" || verb == "append" ||
                                             verb == "cas";
                                    }),
                "kVerbs are among get, put, append and cas");

  static Operation DrawOperation(const Cluster<P>&, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index) {
    return posix::internal::DrawOperation(kVerbs, key, client, index);
  }
  static bool ReadsOnly(const Operation& operation) {
    return posix::internal::ReadsOnly(operation);
  }
  static void Vary(std::uint64_t, [[maybe_unused]] Cluster<P>& cluster,
                   [[maybe_unused]] const FixedSettings& fixed) {
    if constexpr (requires { Program::kReplicas; }) {
      if (!fixed.replicas) cluster.replicas = Program::kReplicas;
    }
  }
  static absl::Status Validate([[maybe_unused]] const Cluster<P>& cluster) {
    if (!posix::internal::Kernel::CanRun(Program::kMain)) {
      return absl::InvalidArgumentError(
          "kMain is not the main function of a stampede_add_program, or this executable is not "
          "position-independent");
    }
    if constexpr (requires { Program::kReplicas; }) {
      if (cluster.replicas != Program::kReplicas)
        return absl::InvalidArgumentError("the program has " + std::to_string(Program::kReplicas) +
                                          " replicas: its kReplicas");
    }
    return absl::OkStatus();
  }

  using Base::Step;
  static void Step(const Context<P>& context, Client& self, const Input<P>& input,
                   Effects<P>& out) {
    hosted::internal::Transport& transport = self.transport();
    const std::optional<LocalTime> resend_at = transport.deadline();
    transport.BeginStep(input.now, input.entropy, {});
    Client::Done done = TakeInput(DialectOf(context), self, input);
    transport.Flush();
    for (hosted::internal::Transport::Outgoing& segment : transport.outgoing())
      hosted::internal::WithMessageOf(
          segment, [&](auto message) { out.Send(segment.to, std::move(message)); });
    transport.outgoing().clear();
    if (const auto at = transport.deadline();
        at != resend_at || std::holds_alternative<Expire<P>>(input.event))
      at.has_value() ? out.SetTimer(kResend, *at - input.now) : out.CancelTimer(kResend);
    if (done.ask_again.has_value()) out.SetTimer(kAskAgain, *done.ask_again);
    if (done.result.has_value() || done.gives_up) out.CancelTimer(kAskAgain);
    if (done.result.has_value()) out.Return(*std::move(done.result));
    if (done.gives_up) out.GiveUp();
  }

 private:
  static constexpr auto kAskAgain = static_cast<typename Base::Timer>(Base::kTimerNames.size());
  static constexpr auto kResend = static_cast<typename Base::Timer>(Base::kTimerNames.size() + 1);

  static posix::internal::Dialect DialectOf(const Context<P>& context) {
    posix::internal::Dialect dialect{
        &Program::Encode,  &Program::Decode,     Program::kPort,  false,
        Milliseconds(200), context.self.index(), context.replicas};
    if constexpr (requires { Program::kRepeats; }) dialect.repeats = Program::kRepeats;
    if constexpr (requires { Program::kPatience; }) dialect.patience = Program::kPatience;
    return dialect;
  }

  static Client::Done TakeInput(const posix::internal::Dialect& dialect, Client& self,
                                const Input<P>& input) {
    if (const auto* boot = std::get_if<Boot<P>>(&input.event)) {
      self.Boot(dialect, boot->incarnation);
    } else if (const auto* invoke = std::get_if<Invoke<P>>(&input.event)) {
      return self.Invoke(dialect, invoke->operation);
    } else if (const auto* expire = std::get_if<Expire<P>>(&input.event)) {
      if (expire->timer == kAskAgain) return self.AskAgain(dialect);
      self.transport().Expire();
    } else if (const auto* receive = std::get_if<Receive<P>>(&input.event)) {
      ::stampede::internal::Visit(
          [&](const auto& message) {
            self.transport().Take(receive->from, message.kKind, message.segment);
          },
          receive->message);
    }
    return self.Look(dialect);
  }
};

// The operations are texts of the key-value store. A derived struct may specialize this itself.
template <class P>
requires requires {
  typename P::PosixProgram;
}
struct HistoryOf<P> : ServiceHistory {
  static linearizability::ModelKind Model(const Cluster<P>&) {
    return linearizability::ModelKind::kKv;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_POSIX_POSIX_H_
