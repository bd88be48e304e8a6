// One step of a node of a composed protocol. It gives the input to the protocol itself or to a
// part, and then passes on what sessions were asked and have answered.
#ifndef STAMPEDE_CORE_PARTS_COMPOSED_STEP_H_
#define STAMPEDE_CORE_PARTS_COMPOSED_STEP_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/core/parts/composed_types.h"
#include "stampede/core/parts/forward.h"
#include "stampede/core/parts/part_members.h"
#include "stampede/core/parts/part_names.h"

namespace stampede::internal {

// A sync's token says above these bits who began it.
inline constexpr int kTokenBits = 56;

template <class P, class Node, class Own, class... Parts>
class ComposedStep {
 public:
  ComposedStep(const Context<P>& context, Node& self, const Input<P>& input, Effects<P>& out)
      : context_(context),
        self_(self),
        input_(input),
        out_(out),
        own_knobs_(Types::template KnobsOf<Own>(context.knobs.bits(), 0)),
        own_context_(context, own_knobs_) {}

  void Take() {
    Visit([this](const auto& event) { this->On(event); }, input_.event);
    // An answer may bring about another question, and a part may answer at once.
    constexpr int kMostRounds = 1'000;
    int rounds = 0;
    while ((InvokeAsked<Parts>() || ...) && ++rounds < kMostRounds) {
    }
    out_.Assert(rounds < kMostRounds, "one step asks its parts finitely often");
  }

 private:
  using Types = ComposedTypes<Own, Parts...>;
  using Durable = typename Types::Durable;

  // --- Inputs ------------------------------------------------------------------------------------

  void On(const Boot<P>& boot) {
    (BootPart<Parts>(boot), ...);
    StepOwn(Boot<Own>{boot.disk.own, boot.incarnation});
    ((FindField<typename Parts::Member>(self_) != nullptr ? AfterPart<Parts>() : void()), ...);
  }
  template <class Part>
  void BootPart(const Boot<P>& boot) {
    if (auto* sessions = FindField<typename Part::Sessions>(self_))
      sessions->incarnation = boot.incarnation;
    if (FindField<typename Part::Member>(self_) == nullptr) return;
    StepMember<Part>(Boot<typename Part::Protocol>{
        std::get<Types::template kPlace<Part>>(boot.disk.Fields()), boot.incarnation});
  }

  void On(const Receive<P>& receive) {
    Visit([&](const auto& message) { this->OnMessage(receive.from, message); }, receive.message);
  }
  template <class Message>
  void OnMessage(NodeId from, const Message& message) {
    StepOwn(Receive<Own>{from, message});
  }
  // All parts of a node share its connection to a peer.
  void OnMessage(NodeId from, const ConnectionBroke& notice) {
    (TellOfBreak<Parts>(from), ...);
    if constexpr (kHearsOfBreaks<typename Own::Message>) StepOwn(Receive<Own>{from, notice});
  }
  template <class Part>
  void TellOfBreak([[maybe_unused]] NodeId peer) {
    if constexpr (kHearsOfBreaks<typename Part::Protocol::Message>) {
      using Sessions = typename Part::Sessions;
      const auto is_in = [&](const ReplicaGroup& group) {
        return !peer.is_client() && group.members().Contains(peer);
      };
      if (FindField<typename Part::Member>(self_) != nullptr) {
        const ReplicaGroup group = context_.group();
        if (is_in(group))
          OnMessageOf<Part>(peer, {.group = group.number, .shift = {}}, ConnectionBroke());
        if (peer.is_client() ? kCountFields<Sessions, ClientOf<Own>> != 0
                             : kCountFields<Sessions, typename Own::Replica> != 0)
          OnMessageOf<Part>(peer, {.group = group.number, .from_session = true, .shift = {}},
                            ConnectionBroke());
      }
      for (const ReplicaGroup group : context_.layout()) {
        if (is_in(group))
          OnMessageOf<Part>(peer, {.group = group.number, .to_session = true, .shift = {}},
                            ConnectionBroke());
      }
    }
  }
  template <class Part, std::size_t kType>
  void OnMessage(NodeId from, const PartMessage<Part, kType>& message) {
    OnMessageOf<Part>(from, message.route, message.Unwrapped());
  }
  template <class Part>
  void OnMessageOf(NodeId from, const PartRoute& route, typename Part::Protocol::Message message) {
    Receive<typename Part::Protocol> receive{NamesOf(route.group).Inward(from, route.from_session),
                                             std::move(message)};
    if (route.to_session) return StepSession<Part>(route.group, std::move(receive));
    StepMember<Part>(std::move(receive));
    AfterPart<Part>();
  }

  void On(const Expire<P>& expire) {
    Visit([this](const auto& timer) { this->OnTimer(timer); }, expire.timer);
  }
  void OnTimer(const TimerOf<Own>& timer) { StepOwn(Expire<Own>{timer}); }
  template <class Part>
  void OnTimer(const PartTimer<Part>& timer) {
    const Expire<typename Part::Protocol> expire{timer.timer};
    if (timer.session.has_value()) return StepSession<Part>(*timer.session, expire);
    StepMember<Part>(expire);
    AfterPart<Part>();
  }

  void On(const Synced& synced) {
    const std::uint64_t place = synced.token.value() >> kTokenBits;
    const Synced inner{SyncToken(synced.token.value() - (place << kTokenBits))};
    if (place == 0) return StepOwn(inner);
    ((place == Types::template kPlace<Parts> ? (StepMember<Parts>(inner), AfterPart<Parts>())
                                             : void()),
     ...);
  }

  void On(const Invoke<P>& invoke) { StepOwn(Invoke<Own>{invoke.operation, invoke.number}); }

  // --- Effects -----------------------------------------------------------------------------------

  template <std::size_t kPlace, class Share>
  struct IntoDisk {
    static void Write(const Share& record, const DiskEdit<Share>* edit, Effects<P>& out) {
      out.Edit(DiskEdit<Durable>(
          Ref<const AnyEdit<Durable>>(new ShareEdit<Durable, kPlace, Share>(record, edit))));
    }
    static void Sync(SyncToken token, Effects<P>& out) {
      out.Assert(token.value() >> kTokenBits == 0, "with parts, a sync's token is below 2^56");
      out.Sync(SyncToken(std::uint64_t{kPlace} << kTokenBits | token.value()));
    }
  };

  struct FromOwn : IntoDisk<0, DurableOf<Own>> {
    static NodeId Receiver(NodeId to) { return to; }
    static typename P::Message MessageTo(NodeId, [[maybe_unused]] typename Own::Message& message) {
      if constexpr (Types::kSendsItself) {
        return Visit([](auto& one) { return typename P::Message(std::move(one)); }, message);
      } else {
        return {};
      }
    }
    static TimerOf<P> Timer(const TimerOf<Own>& timer) {
      return TimerOf<P>(std::in_place_index<0>, timer);
    }
    static MarkOf<P> Mark(MarkOf<Own> mark) { return static_cast<MarkOf<P>>(mark); }
    static const std::string& Line(const std::string& line) { return line; }
    static void Finish(OperationNumber number, const ResultOf<Own>* result, Effects<P>& out) {
      SameTypes<P>::Finish(number, result, out);
    }
  };

  // Copies what it passes on, because the part's invariants see the step as well.
  template <class Part, class Inner = typename Part::Protocol>
  struct FromPart {
    using Disk = IntoDisk<Types::template kPlace<Part>, DurableOf<Inner>>;
    PartNames names;
    bool is_session = false;
    bool strays = false;    // a message goes to a replica that the group does not have
    bool finished = false;  // the session's operation
    std::optional<ResultOf<Inner>> result = {};

    NodeId Receiver(NodeId to) {
      strays = strays || (!to.is_client() && to.index() >= names.group.size);
      return names.Outward(to);
    }
    template <std::size_t kType = 0>
    typename P::Message MessageTo(NodeId to, const typename Inner::Message& message) const {
      if constexpr (kType + 1 < MessageTypeCount<Inner>()) {
        if (message.index() != kType) return MessageTo<kType + 1>(to, message);
      }
      return typename P::Message(std::in_place_index<Types::template kFirstMessage<Part> + kType>,
                                 PartMessage<Part, kType>{*std::get_if<kType>(&message),
                                                          {names.group.number, is_session,
                                                           to.is_client(), names.shift()}});
    }
    TimerOf<P> Timer(const TimerOf<Inner>& timer) const {
      return PartTimer<Part>{timer, is_session ? std::optional(names.group.number) : std::nullopt};
    }
    static MarkOf<P> Mark(MarkOf<Inner> mark) {
      return static_cast<MarkOf<P>>(Types::template kFirstMark<Part> +
                                    static_cast<std::size_t>(mark));
    }
    std::string Line(const std::string& line) const {
      return std::string(Part::kName) + ": " + names.Outward(line);
    }
    void Write(const DurableOf<Inner>& record, const DiskEdit<DurableOf<Inner>>* edit,
               Effects<P>& out) const {
      out.Assert(!is_session, "a part's client uses no disk");
      Disk::Write(record, edit, out);
    }
    void Sync(SyncToken token, Effects<P>& out) const {
      out.Assert(!is_session, "a part's client uses no disk");
      Disk::Sync(token, out);
    }
    void Finish(OperationNumber, const ResultOf<Inner>* answer, Effects<P>& out) {
      out.Assert(is_session, "only a client is done with an operation");
      out.Assert(!finished, "an operation that a client is done with is outstanding");
      finished = true;
      if (answer != nullptr) result = *answer;
    }
  };

  // --- Steps -------------------------------------------------------------------------------------

  PartNames NamesOf(std::size_t group) const {
    return {context_.layout()[group], context_.clients};
  }
  // Each call gives other bits.
  std::uint64_t NextEntropy() {
    return steps_++ == 0 ? input_.entropy : Mix(input_.entropy, steps_);
  }

  void StepOwn(typename Input<Own>::Event event) {
    FromOwn into;
    StepInside(own_context_, self_, Input<Own>{input_.now, NextEntropy(), std::move(event)},
               out_.part_steps().own, out_, into);
  }
  // Calls call(context, kind of node, effects).
  template <class Call>
  void CallOwn(const Call& call) {
    const StepContext<Own> context(own_context_, input_.now, NextEntropy());
    Effects<Own>& done = out_.part_steps().own;
    std::vector<std::string> lines;
    done.Clear();
    if (out_.logs()) done.LogTo(&lines);
    if constexpr (kIsVariant<Node>) {
      Visit([&](auto& kind) { call(context, kind, done); }, self_);
    } else {
      call(context, self_, done);
    }
    FromOwn into;
    ForwardEffects(done, out_, into);
    done.LogTo(nullptr);
  }

  template <class Part, class State>
  InnerStep<typename Part::Protocol>& StepPart(
      FromPart<Part>& into, State& state, typename Input<typename Part::Protocol>::Event event) {
    using Inner = typename Part::Protocol;
    auto& step = std::get<InnerSteps<Part>>(out_.part_steps().parts).Add();
    step.group = into.names.group.number;
    step.node = into.names.Inward(context_.self, into.is_session);
    step.first_effect = out_.items().size();
    step.input = {input_.now, NextEntropy(), std::move(event)};
    const Cluster<Inner> cluster = Types::template ClusterOf<Part>(context_, into.names.group);
    Context<Inner> inner(cluster, step.node);
    if (kHasVersions<Own>) inner.version = context_.version;
    StepInside(inner, state, step.input, step.effects, out_, into);
    out_.Assert(!into.strays, "messages go to nodes that exist");
    return step;
  }

  template <class Part>
  void StepMember([[maybe_unused]] typename Input<typename Part::Protocol>::Event event) {
    auto* member = FindField<typename Part::Member>(self_);
    out_.Assert(member != nullptr, "a session asks a group whose replicas are members of its part");
    if constexpr (kCountFields < typename Part::Member, Node >> 0) {
      if (member == nullptr) return;
      FromPart<Part> into{{context_.group(), context_.clients}};
      member->shift = into.names.shift();
      StepPart<Part>(into, member->state, std::move(event));
    }
  }
  template <class Part>
  void AfterPart() {
    if constexpr (HasName<part_rows::AfterPartRow, Own>()) {
      CallOwn([](const auto& context, auto& kind, auto& done) {
        auto* member = FindField<typename Part::Member>(std::as_const(kind));
        if constexpr (requires { Own::AfterPart(context, kind, *member, done); }) {
          if (member != nullptr) Own::AfterPart(context, kind, *member, done);
        }
      });
    }
  }

  // A session that the node has lost in a restart ignores what still comes for it.
  template <class Part>
  void StepSession([[maybe_unused]] std::uint8_t group,
                   [[maybe_unused]] typename Input<typename Part::Protocol>::Event event) {
    if constexpr (kCountFields < typename Part::Sessions, Node >> 0) {
      auto* sessions = FindField<typename Part::Sessions>(self_);
      if (sessions == nullptr || !sessions->with.contains(group)) return;
      auto& session = sessions->with[group];
      FromPart<Part> into{NamesOf(group), true};
      session.client.shift = into.names.shift();
      StepPart<Part>(into, session.client.state, std::move(event)).client = session.client.state;
      if (!into.finished) return;
      out_.Assert(session.open, "an operation that a client is done with is outstanding");
      if (!std::exchange(session.open, false)) return;
      NameOperations<Part>(OperationNumberOf(*sessions, session));
      const typename Part::Answer answer{into.names.group, std::move(session.asked.front()),
                                         into.result.value_or(ResultOf<typename Part::Protocol>())};
      session.asked.erase(session.asked.begin());
      GiveAnswer<Part>(answer, into.result.has_value());
    }
  }
  // No number repeats after a restart.
  static OperationNumber OperationNumberOf(const auto& sessions, const auto& session) {
    return OperationNumber(std::uint64_t{sessions.incarnation} << 32 | session.invoked);
  }
  // The World does this for the operations of a run.
  template <class Part>
  void NameOperations(OperationNumber number) {
    auto& done = std::get<InnerSteps<Part>>(out_.part_steps().parts).back().effects;
    for (const auto& item : done.items()) {
      if (item.kind == EffectKind::kReturn || item.kind == EffectKind::kGiveUp)
        done.NameOperation(item, number);
    }
  }
  template <class Part>
  void GiveAnswer(const typename Part::Answer& answer, bool has_result) {
    CallOwn([&]<class Kind>(const auto& context, Kind& kind, auto& done) {
      if constexpr (kCountFields < typename Part::Sessions, Kind >> 0) {
        static_assert(
            requires { Own::OnAnswer(context, kind, answer, done); },
            "a node with Sessions needs static void OnAnswer(const StepContext<P>&, "
            "Node&, const Part::Answer&, Effects<P>&)");
        if (has_result) return Own::OnAnswer(context, kind, answer, done);
        if constexpr (requires { Own::OnGiveUp(context, kind, answer, done); }) {
          Own::OnGiveUp(context, kind, answer, done);
        } else {
          done.Assert(false, "a node has OnGiveUp if its part gives up operations");
        }
      }
    });
  }

  // Gives one session its next operation. Returns false if none has one.
  template <class Part>
  bool InvokeAsked() {
    using Inner = typename Part::Protocol;
    auto* sessions = FindField<typename Part::Sessions>(self_);
    if (sessions == nullptr) return false;
    for (auto& [group, session] : sessions->with) {
      if (session.open || session.asked.empty()) continue;
      if (session.invoked == 0) StepSession<Part>(group, Boot<Inner>{{}, sessions->incarnation});
      session.open = true;
      ++session.invoked;
      StepSession<Part>(
          group, Invoke<Inner>{session.asked.front(), OperationNumberOf(*sessions, session)});
      return true;
    }
    return false;
  }

  const Context<P>& context_;
  Node& self_;
  const Input<P>& input_;
  Effects<P>& out_;
  const KnobSet<Own> own_knobs_;
  const Context<Own> own_context_;
  std::uint64_t steps_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_COMPOSED_STEP_H_
