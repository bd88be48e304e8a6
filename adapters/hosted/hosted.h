// Hosted<Node> turns a class with callbacks, or a C library, into a protocol. It runs under the
// same World, faults, checks and reports as protocols that are pure functions.
//
//   class Counter {
//    public:
//     static constexpr auto kMessages = stampede::Names("Add", "Sum");
//     explicit Counter(stampede::hosted::Env& env);         // the process starts
//     void OnMessage(const stampede::hosted::Message& message);
//   };
//   return stampede::Main<stampede::Hosted<Counter>>(argc, argv);   // in main()
//
// docs/contract.md lists the optional members of such a class.
//
// The default checks are: no term has two leaders; no two nodes execute different commands at one
// position (Env::Execute); the clients' history is linearizable, or keeps kWorkload's promise; and
// liveness after healing. To add other members of core/protocol.h, such as Budget or CanProgress,
// or your own invariants, derive a struct:
//
//   struct CounterCluster : stampede::Hosted<Counter, CounterCluster> {
//     static stampede::FaultBudget Budget(const stampede::Cluster<CounterCluster>&);
//   };
//
// An object is one incarnation of its node. A crash destroys it without any outside effect. A
// restart creates a new object with the surviving files. The constructor and the destructor each
// count as a step. Objects are never copied: the run is repeated from the start when the debugger
// goes back or a finding is shrunk.
#ifndef STAMPEDE_HOSTED_HOSTED_H_
#define STAMPEDE_HOSTED_HOSTED_H_

#include <any>
#include <array>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/process/run_position.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/visit.h"
#include "stampede/harness/protocol.h"
#include "stampede/harness/same_commands.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/internal/host.h"
#include "stampede/hosted/internal/node_traits.h"
#include "stampede/hosted/internal/real_calls.h"
#include "stampede/invariants/durable_term.h"
#include "stampede/invariants/election_safety.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/invariants/same_states.h"

namespace stampede {

// `Self` is the derived struct, if there is one.
template <class Node, class Self = void>
struct Hosted : hosted::internal::ClientsOf<
                    std::conditional_t<std::is_void_v<Self>, Hosted<Node, Self>, Self>, Node>,
                hosted::internal::KnobOf<Node>,
                hosted::internal::DefectOf<Node>,
                hosted::internal::MarkOf<Node>,
                hosted::internal::SummaryOf<Node> {
  using P = std::conditional_t<std::is_void_v<Self>, Hosted, Self>;
  using HostedNode = Node;

  static constexpr std::string_view kName = ProtocolName<Node>();
  static constexpr Network kNetwork = NetworkOf<Node>();
  static constexpr Versions kVersions = kVersionsOf<Node>;
  static constexpr bool kHasSockets = hosted::internal::HasSockets<Node>;
  static constexpr bool kSyncsFail = hosted::internal::declared::kSyncsFail<Node>;
  static constexpr bool kRotatesLeaders = stampede::kRotatesLeaders<Node>;
  static constexpr bool kConverges = stampede::kConverges<Node>;
  static constexpr bool kKeepsTerm = hosted::internal::declared::kKeepsTerm<Node>;
  static constexpr bool kSummaryIsReentrant = hosted::internal::declared::kSummaryIsReentrant<Node>;
  static constexpr bool kSameStates = hosted::internal::declared::kSameStates<Node>;
  static constexpr bool kHasOwnSummary = hosted::internal::has::Summary<Node>;
  static constexpr Guarantees kGuarantees = kGuaranteesOf<Node>.declared;
  static constexpr Guarantees kWaives = kGuaranteesOf<Node>.waived;
  static constexpr auto kMessageNames = hosted::internal::MessageNames<Node>();
  static constexpr std::size_t kMessageCount = kMessageNames.size();
  static constexpr auto kTimerNames = hosted::internal::TimerNames<Node>();
  static constexpr auto kHostedActions = hosted::internal::ActionNames<Node>();
  static constexpr std::size_t kFirstAction = kTimerNames.size() + (kHasSockets ? 2 : 1);

  using Message =
      typename hosted::internal::MessageOf<Node, std::make_index_sequence<kMessageCount>>::Type;
  struct Durable {
    hosted::internal::Disk disk;
    STAMPEDE_FIELDS(Durable, disk)
  };

  // The node's timers, followed by the client's retry timer, that of the sockets, and the actions.
  enum class Timer : std::uint8_t {};
  friend constexpr auto EnumNames(Timer) {
    std::array<std::string_view, kFirstAction + kHostedActions.size()> names;
    for (std::size_t i = 0; i < kTimerNames.size(); ++i) names[i] = kTimerNames[i];
    for (std::size_t i = kFirstAction; i < names.size(); ++i)
      names[i] = kHostedActions[i - kFirstAction];
    names[kFirstAction - 1] = "resend";
    names[kTimerNames.size()] = "ask-again";
    return names;
  }

  struct Process {
    explicit Process(const hosted::internal::Start& start) : host(start) {}
    Process(const Process&) = delete;
    Process& operator=(const Process&) = delete;
    ~Process() {
      hosted::internal::RealCallWatch watch;
      watch.AllowClosing();
      host.DropCallbacks();
      if constexpr (requires { node->EndTasks(); }) {  // tasks may use the node's members
        if (node != nullptr) node->EndTasks();
      }
      node.reset();
      host.DropCallbacks();
    }

    hosted::internal::Host host;
    std::unique_ptr<Node> node;
  };
  // Leaks the process if the run has a fatal step, because that step may be the node's destructor.
  struct EndProcess {
    void operator()(Process* process) const {
      if (CurrentRunPosition().fatal_step == RunPosition::kNoStep) delete process;
    }
  };
  struct Replica {
    ReplicaSummary summary;
    std::vector<hosted::Execution> executed;  // commands executed in the latest step
    typename hosted::internal::StateOf<Node>::Type state;
    std::unique_ptr<Process, EndProcess> process;
    FileFaults file_faults;               // faults of the current step
    ReplicaSummary latest;                // also during a blocking sync
    std::optional<std::uint64_t> digest;  // if kSameStates
    std::vector<std::optional<internal::EpochAndTerm>>
        terms_when_sent;  // by message of the latest step
    STAMPEDE_FIELDS(Replica, summary, executed, state)
    STAMPEDE_LEFT_OUT(process, file_faults, latest, digest, terms_when_sent)
  };

  static void End(Replica& replica) {
    // A kernel's state points into its process, and a finding may still show it.
    if constexpr (hosted::internal::IsKernel<Node>) replica.state = {};
    replica.process.reset();
  }

  template <class Whole>
  static constexpr internal::AdapterTraits<Whole> StampedeTraits() {
    return {.syncs_fail = Whole::kSyncsFail,
            .has_sockets = kHasSockets,
            .actions = static_cast<std::uint8_t>(kHostedActions.size()),
            .set_faults = [](Replica& replica, FileFaults faults) { replica.file_faults = faults; },
            .keep_parts =
                [](const Durable& synced, const Durable& latest, DiskLoss loss, std::uint64_t key,
                   Durable& left) { left.disk.KeepParts(synced.disk, latest.disk, loss, key); },
            .has_own_summary = kHasOwnSummary,
            .latest_summary = [](const Replica& replica) -> const ReplicaSummary& {
              return replica.latest;
            },
            .term_when_sent =
                [](const Replica& replica, std::size_t message) {
                  const auto& terms = replica.terms_when_sent;
                  return message < terms.size() ? terms[message] : std::nullopt;
                },
            .reported_digest = [](const Replica& replica) { return replica.digest; },
            .meets_contract = hosted::internal::CheckNode<Node>(),
            .list_members =
                &internal::ListMembersOfAdapted<Hosted, Node, hosted::internal::node_rows::Table>};
  }

  static void Step(const Context<P>& context, Replica& self, const Input<P>& input,
                   Effects<P>& out) {
    hosted::internal::RealCallWatch watch;
    try {
      TakeStep(context, self, input, out);
    } catch (...) {  // such as std::thread throws if its call is refused
      if (watch.failed_claim().empty()) throw;
    }
    out.Assert(watch.failed_claim().empty(), watch.failed_claim());
    // Not in the claim, which stored scenarios expect word for word.
    if (const std::string caller = out.logs() ? watch.DescribeCaller() : ""; !caller.empty())
      out.Log("{}", caller);
  }

  template <hosted::internal::IsClientOf<Node> C>
  static void Step(const Context<P>& context, C& self, const Input<P>& input, Effects<P>& out) {
    const typename hosted::internal::Asking<Node>::template Carrier<Timer> carrier{kAskAgain};
    if constexpr (harness::ChoosesWorkload<Node>) {
      harness::StepWorkloadClient(carrier, context, self, input, out);
    } else {
      harness::StepClient(harness::ClientSettings::LastOrAll(context.all_replicas()), carrier,
                          context, self, input, out);
    }
  }

 private:
  static constexpr auto kAskAgain = static_cast<Timer>(kTimerNames.size());
  // Such a node reads its settings and defects from the second argument of its constructor.
  static constexpr bool kTakesConfig = requires { requires Node::kTakesConfig; };

  // Turns a node's output into the effects of a step.
  class OutletTo final : public hosted::internal::Outlet {
   public:
    OutletTo(Replica& self, Effects<P>& out) : self_(self), out_(out) {}

    void Send(std::uint16_t to, std::size_t type, hosted::Bytes bytes, bool at_once) override {
      SendAs(std::make_index_sequence<kMessageCount>(), NodeId::Replica(to), type, std::move(bytes),
             at_once);
    }
    void SendSegment([[maybe_unused]] hosted::internal::Transport::Outgoing segment,
                     [[maybe_unused]] bool at_once) override {
      if constexpr (kHasSockets) {
        hosted::internal::WithMessageOf(
            segment, [&](auto message) { this->Leave(segment.to, std::move(message), at_once); });
      }
    }
    void Answer(const hosted::Request& request, const std::any& result, bool at_once) override {
      if constexpr (hosted::internal::TakesRequests<Node>) {
        using Asking = hosted::internal::Asking<Node>;
        using Result = typename Asking::Result;
        // Env::Answer() widens every integer, so that a literal fits any integral Result.
        using Stored = std::conditional_t<std::integral<Result>, std::uint64_t, Result>;
        const auto* typed = std::any_cast<Stored>(&result);
        if (typed == nullptr) return out_.Assert(false, "an answer is a Result");
        Leave(NodeId::Client(request.client),
              typename Asking::Answer{request.number, static_cast<Result>(*typed)}, at_once);
      }
    }
    void SetTimer(std::size_t kind, Duration after) override {
      out_.SetTimer(static_cast<Timer>(kind), after);
    }
    void CancelTimer(std::size_t kind) override { out_.CancelTimer(static_cast<Timer>(kind)); }
    void Write(hosted::internal::Disk disk) override { out_.Write({std::move(disk)}); }
    void Sync(std::uint64_t number) override { out_.Sync(SyncToken(number)); }
    void Note(std::size_t mark) override { out_.Note(static_cast<MarkOf<P>>(mark)); }
    bool Logs() const override { return out_.logs(); }
    void Log(const std::string& line) override { out_.Log("{}", line); }
    void LogOf(EffectKind next, const std::string& line) override { out_.LogOf(next, line); }

   private:
    template <std::size_t... kTypes>
    void SendAs(std::index_sequence<kTypes...>, NodeId to, [[maybe_unused]] std::size_t type,
                hosted::Bytes bytes, bool at_once) {
      [[maybe_unused]] const auto send = [&]<std::size_t kType>() {
        Leave(to, hosted::internal::Named<Node, kType>{std::move(bytes)}, at_once);
        return true;
      };
      static_cast<void>(((type == kTypes && send.template operator()<kTypes>()) || ...));
    }
    template <class M>
    void Leave(NodeId to, M message, bool at_once) {
      if constexpr (P::kKeepsTerm && kSummaryIsReentrant) {
        auto& term = self_.terms_when_sent.emplace_back();
        // There is no object to ask while its constructor runs.
        if (const auto& node = self_.process->node; node != nullptr && !to.is_client()) {
          const ReplicaSummary summary = node->Summary();
          term = {summary.epoch, summary.term};
        }
      }
      if (at_once) {
        out_.SendNow(to, std::move(message));
      } else {
        out_.Send(to, std::move(message));
      }
    }

    Replica& self_;
    Effects<P>& out_;
  };

  static void TakeStep(const Context<P>& context, Replica& self, const Input<P>& input,
                       Effects<P>& out) {
    OutletTo outlet(self, out);
    self.terms_when_sent.clear();
    const auto* boot = std::get_if<Boot<P>>(&input.event);
    if (boot != nullptr) self.process.reset(new Process(StartOf(context, *boot)));
    hosted::internal::Host& host = self.process->host;
    host.Begin(outlet, input.now, input.entropy, self.file_faults);
    if (boot != nullptr) {
      if constexpr (hosted::internal::IsKernel<Node>) {
        self.process->node = std::make_unique<Node>(host, context);
      } else if constexpr (kTakesConfig) {
        self.process->node = std::make_unique<Node>(host.env(), context.config);
      } else {
        self.process->node = std::make_unique<Node>(host.env());
      }
    } else if (const auto* receive = std::get_if<Receive<P>>(&input.event)) {
      Take(*receive, host, *self.process->node);
    } else if (const auto* expire = std::get_if<Expire<P>>(&input.event)) {
      const auto timer = static_cast<std::size_t>(expire->timer);
      if (timer < kFirstAction) host.Expire(timer);
      if constexpr (!kHostedActions.empty()) {
        if (timer >= kFirstAction) self.process->node->OnOperatorAction(timer - kFirstAction);
      }
    } else if (const auto* synced = std::get_if<Synced>(&input.event)) {
      host.Synced(synced->token.value());
    }
    host.End([&]([[maybe_unused]] hosted::internal::Transport::Id id) {
      if constexpr (hosted::internal::IsKernel<Node>) {
        self.process->node->OnConnection(id);
      } else if constexpr (hosted::internal::has::OnStream<Node>) {
        Handle(host, [&]() -> decltype(auto) {
          return self.process->node->OnStream(host.env().sockets().StreamOf(id));
        });
      }
    });
    // A refused call is the cause of whatever the node has made of its error.
    if (!host.failed_claim().empty() && !hosted::internal::RealCallWatch::HasRefused())
      out.Assert(false, host.failed_claim());
    self.executed.clear();
    if (!host.blocked()) Show(*self.process, self);
    if constexpr (kHasOwnSummary)
      self.latest = host.blocked() ? self.process->node->Summary() : self.summary;
  }

  static hosted::internal::Start StartOf(const Context<P>& context, const Boot<P>& boot) {
    hosted::internal::Start start;
    start.self = context.self.index();
    start.nodes = context.replicas;
    for (std::size_t i = 0; i < EnumCount<KnobOf<P>>(); ++i) {
      start.knobs |= std::uint64_t{context.IsOn(static_cast<KnobOf<P>>(i))} << i;
    }
    if constexpr (requires { context.config.defect; } && !kTakesConfig) {
      start.defect = static_cast<std::uint64_t>(context.config.defect);
    }
    if constexpr (requires { context.config.file_system; }) {
      start.file_system = context.config.file_system;
    } else {
      start.file_system = hosted::internal::declared::kFileSystem<Node>;
    }
    start.has_sockets = kHasSockets;
    start.socket_clients = hosted::internal::IsKernel<Node> ? context.clients : 0;
    start.message_names = kMessageNames;
    start.timer_names = kTimerNames;
    start.incarnation = boot.incarnation;
    start.version = context.version;
    start.disk = boot.disk.disk;
    return start;
  }

  // A handler may return a Task, but it cannot wait: its arguments end with the call.
  template <class Call>
  static void Handle([[maybe_unused]] hosted::internal::Host& host, const Call& call) {
    if constexpr (requires { decltype(call())::kIsCancelledIfDropped; }) {
      const auto task = call();
      if (task.done()) return static_cast<void>(task.operator co_await().await_resume());
      host.env().Fail(
          "a handler never waits: return void, and Spawn a task that takes its arguments by value");
    } else {
      call();
    }
  }

  static void Take(const Receive<P>& receive, hosted::internal::Host& host, Node& taker) {
    ::stampede::internal::Visit(
        [&]<class M>(const M& message) {
          // Its type depends on M, or clang would look for members that only some nodes have.
          std::conditional_t<true, Node, M>& node = taker;
          if constexpr (requires { message.segment; }) {
            TakeSegment(receive.from, message.kKind, message.segment, host, node);
          } else if constexpr (requires { message.bytes; } &&
                               hosted::internal::has::OnMessage<Node>) {
            const std::size_t type = receive.message.index();
            const hosted::Message taken{receive.from.index(), type, kMessageNames[type],
                                        message.bytes.view()};
            Handle(host, [&]() -> decltype(auto) { return node.OnMessage(taken); });
          } else if constexpr (requires { message.operation; }) {
            if (message.is_taken != nullptr && std::exchange(*message.is_taken, true)) return;
            const hosted::Request request{receive.from.index(), message.number};
            Handle(host,
                   [&]() -> decltype(auto) { return node.OnRequest(request, message.operation); });
          }
        },
        receive.message);
  }

  static void TakeSegment(NodeId from, hosted::internal::SegmentKind kind,
                          const hosted::internal::Segment& segment, hosted::internal::Host& host,
                          [[maybe_unused]] Node& node) {
    if (kind != hosted::internal::SegmentKind::kDatagram) {
      host.transport().Take(from, kind, segment);
    } else if constexpr (hosted::internal::IsKernel<Node>) {
      node.TakeDatagram(from, segment);
    } else if constexpr (hosted::internal::has::OnDatagram<Node>) {
      const hosted::Datagram datagram{from.index(), segment.port, segment.bytes.view()};
      Handle(host, [&]() -> decltype(auto) { return node.OnDatagram(datagram); });
    }
  }

  // Copies the node's observable state into `self`. Not called while the node waits for a blocking
  // sync, because a crash would undo everything that the node did after starting the sync.
  static void Show(Process& process, Replica& self) {
    Node& node = *process.node;
    self.executed = process.host.TakeExecuted();
    if constexpr (kHasOwnSummary) {
      self.summary = node.Summary();
    } else {
      self.summary.serving = true;
    }
    if constexpr (hosted::internal::has::State<Node>) self.state = node.State();
    if constexpr (P::kSameStates) self.digest = node.StateDigest();
  }
};

namespace hosted {

using harness::SameCommands;  // NOLINT(misc-unused-using-decls)

}  // namespace hosted

namespace internal {

// An invariant of the protocol's own that judges answers replaces linearizability.
template <hosted::internal::IsHosted P, class... Own>
struct InvariantsOfAdapter<P, Own...> {
  static constexpr bool kIsClass = kHasSummary<P>;  // and not a linked program
  static constexpr bool kIsLinearizable = !harness::HasWorkload<P> &&
                                          !(JudgesAnswers<Own> || ...) &&
                                          requires(const Cluster<P>& cluster) {
    HistoryOf<P>::Model(cluster);
  };
  // Otherwise it is a guarantee, which the reports turn on.
  static constexpr bool kListsElections =
      kIsClass && sizeof...(Own) == 0 && !P::kWaives.Has(Guarantee::kElectionSafety);
  template <bool kHas, class Invariant>
  using If = std::conditional_t<kHas, Invariant, void>;

  using Type =
      InvariantList<If<kIsClass, hosted::SameCommands<P>>, If<kListsElections, ElectionSafety<P>>,
                    If<P::kKeepsTerm, DurableTerm<P>>, If<P::kSameStates, SameStates<P>>,
                    If<kIsLinearizable, Linearizability<P>>>;
};

}  // namespace internal

template <hosted::internal::HasDefaultInvariants P>
struct InvariantsOf<P> : internal::Completed<P, InvariantSet<P>> {};

}  // namespace stampede

#endif  // STAMPEDE_HOSTED_HOSTED_H_
