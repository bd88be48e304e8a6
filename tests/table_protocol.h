// Tiny random protocols. A setting names a table of reactions, which one protocol interprets.
// Table runs by itself. Nested has such a protocol as a part, and timers with values.
#ifndef STAMPEDE_TESTS_TABLE_PROTOCOL_H_
#define STAMPEDE_TESTS_TABLE_PROTOCOL_H_

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>

#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/parts/composed.h"
#include "stampede/core/protocol.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"

namespace stampede {

// Only tests look at these, so they change no step.
struct TableLog {
  static inline std::set<std::uint64_t>* reactions = nullptr;
  static inline std::set<std::uint64_t>* sights = nullptr;
};

// P derives from it, and has the timers.
template <class P>
struct TableRules {
  struct Config {
    std::uint64_t table = 0;
    std::uint64_t forbidden = 0;  // a sight, see Sights
    std::uint64_t asserted = 0;   // a reaction, which fails an assertion
    STAMPEDE_FIELDS(Config, table, forbidden, asserted)
  };
  // Each reaction has less fuel than its cause, so every run ends.
  struct Note {
    std::uint8_t word = 0;
    std::uint8_t fuel = 0;
    STAMPEDE_FIELDS(Note, word, fuel)
  };
  using Message = std::variant<Note>;
  struct Durable {
    std::uint8_t word = 0;
    STAMPEDE_FIELDS(Durable, word)
  };
  struct Replica {
    std::uint8_t word = 0;
    bool is_new = false;  // it has only started for the first time, and synced
    STAMPEDE_FIELDS(Replica, word, is_new)
  };
  struct Client {
    std::uint8_t word = 0;
    bool is_new = false;
    bool waits = false;
    STAMPEDE_FIELDS(Client, word, is_new, waits)
  };
  using Operation = std::uint64_t;
  using Result = std::uint64_t;

  static Operation DrawOperation(const Cluster<P>&, std::uint64_t, std::uint16_t, std::uint64_t) {
    return 0;
  }
  static FaultBudget Budget(const Cluster<P>& cluster) {
    return {.crashes = 1, .restarts = true, .wipes = cluster.config.table % 3 == 0};
  }
  static bool WithinFaultModel(const Cluster<P>&, std::span<const Replica>, const ReplicaLosses&) {
    return true;
  }

  struct Cause {
    std::uint64_t word = 0;
    std::uint8_t fuel = 0;
  };
  static Cause CauseOf(const Input<P>& input) {
    if (const auto* boot = std::get_if<Boot<P>>(&input.event)) {
      return {(boot->incarnation == 0 ? 10u : 20u) + boot->disk.word, 1};
    }
    if (const auto* receive = std::get_if<Receive<P>>(&input.event)) {
      const Note& note = std::get<Note>(receive->message);
      return {note.word, note.fuel};
    }
    if (const auto* expire = std::get_if<Expire<P>>(&input.event))
      return {30u + P::WordOf(expire->timer), 1};
    if (const auto* synced = std::get_if<Synced>(&input.event)) {
      return {40 + synced->token.value() % 2, static_cast<std::uint8_t>(synced->token.value() / 2)};
    }
    return {50, 2};
  }
  static std::uint64_t ReactionOf(const Config& config, NodeId node, std::uint8_t word,
                                  const Input<P>& input) {
    return Mix(Mix(config.table, node.code()), CauseOf(input).word << 8 | word) >> 12;
  }

  template <class Node>
  static void Step(const Context<P>& context, Node& self, const Input<P>& input, Effects<P>& out) {
    const std::uint64_t reaction = ReactionOf(context.config, context.self, self.word, input);
    if (TableLog::reactions != nullptr) TableLog::reactions->insert(reaction);
    out.Assert(reaction != context.config.asserted, "this reaction never happens");
    self.word = static_cast<std::uint8_t>(Below(Draw(reaction, 0), 3));
    const std::uint8_t fuel = CauseOf(input).fuel;
    const auto* boot = std::get_if<Boot<P>>(&input.event);
    const bool boots = boot != nullptr;
    self.is_new =
        boots ? boot->incarnation == 0 : self.is_new && std::holds_alternative<Synced>(input.event);
    for (std::uint64_t i = 0, effects = Below(Draw(reaction, 1), boots ? 3 : 5); i < effects; ++i) {
      Do(Draw(reaction, 2 + i), fuel, !context.self.is_client() || P::kClientsWrite, out);
    }
    if constexpr (std::same_as<Node, Client>) {
      self.waits = self.waits || std::holds_alternative<Invoke<P>>(input.event);
      if (self.waits && Below(Draw(reaction, 9), 3) == 0) {
        self.waits = false;
        out.Return(self.word);
      }
    }
  }

  static void Do(std::uint64_t draw, std::uint8_t fuel, bool has_disk, Effects<P>& out) {
    const auto word = static_cast<std::uint8_t>(Below(Draw(draw, 1), 3));
    const auto timer = P::DrawTimer(Draw(draw, 2));
    const auto node = static_cast<std::uint16_t>(Below(Draw(draw, 3), 3));
    const NodeId to = node == 2 ? NodeId::Client(0) : NodeId::Replica(node);
    const auto less = static_cast<std::uint8_t>(fuel - 1);
    const std::uint64_t what = Below(draw, 12);
    if (!has_disk && (what < 3 || what == 5 || what == 6)) return;
    if (what < 3) return out.Write({word});
    if (what == 3) return out.SetTimer(timer, Microseconds(200 << word));
    if (what == 4) return out.CancelTimer(timer);
    if (fuel == 0) return;
    if (what < 7) return out.Sync(SyncToken(2u * less + word % 2u));
    if (what == 7) return out.SendNow(to, Note{word, less});
    out.Send(to, Note{word, less});
  }
};

struct Table : TableRules<Table> {
  static constexpr std::string_view kName = "table";
  static constexpr bool kClientsWrite = true;
  enum class Timer : std::uint8_t { kRed, kBlue };
  friend constexpr auto EnumNames(Timer) { return Names("red", "blue"); }

  static Timer DrawTimer(std::uint64_t draw) { return static_cast<Timer>(Below(draw, 2)); }
  static unsigned WordOf(Timer timer) { return static_cast<unsigned>(timer); }
};

struct InnerTable : TableRules<InnerTable> {
  static constexpr bool kClientsWrite = false;
  enum class Color : std::uint8_t { kRed };
  friend constexpr auto EnumNames(Color) { return Names("red"); }
  struct Alarm {
    std::uint8_t word = 0;
    STAMPEDE_FIELDS(Alarm, word)
  };
  using Timer = std::variant<Color, Alarm>;

  static Timer DrawTimer(std::uint64_t draw) {
    const auto word = static_cast<std::uint8_t>(Below(draw, 3));
    return word == 0 ? Timer(Color::kRed) : Timer(Alarm{word});
  }
  static unsigned WordOf(const Timer& timer) {
    return timer.index() == 0 ? 0u : std::get<Alarm>(timer).word;
  }
  static ReplicaSummary Summarize(const Context<InnerTable>&, const Replica& replica) {
    return {.term = replica.word, .serving = true};
  }
};

// The part runs on r1 and r2. The table chooses one replica that has chores. A server's chore asks
// its own group.
struct TableHost {
  static constexpr std::string_view kName = "nested";
  static constexpr LayoutRole kLayout[] = {{.name = "clerk"}, {.name = "server", .size = 2}};
  using Inner = Part<InnerTable, "part">;
  struct Config {
    Inner::Config part;
    STAMPEDE_FIELDS(Config, part)
  };
  using Message = NoMessages;
  struct Chore {
    std::uint8_t word = 0;
    STAMPEDE_FIELDS(Chore, word)
  };
  using Timer = std::variant<Chore>;
  using Durable = std::uint64_t;
  struct Clerk {
    std::uint8_t word = 0;
    STAMPEDE_FIELDS(Clerk, word)
  };
  struct Server {
    std::uint8_t word = 0;
    Inner::Member part;
    Inner::Sessions sessions;
    STAMPEDE_FIELDS(Server, word, part, sessions)
  };
  using Replica = std::variant<Clerk, Server>;
  struct Client {
    Inner::Sessions sessions;
    STAMPEDE_FIELDS(Client, sessions)
  };
  using Operation = std::uint64_t;
  using Result = std::uint64_t;
  using Here = StepContext<TableHost>;
  using Out = Effects<TableHost>;

  static Replica NewReplica(const Context<TableHost>& context) {
    return context.group().Is("clerk") ? Replica(Clerk()) : Replica(Server());
  }
  static ReplicaSummary Summarize(const Context<TableHost>&, const Replica& replica) {
    return {.serving = true, .last = std::visit([](auto& kind) { return kind.word; }, replica)};
  }
  static Operation DrawOperation(const Cluster<TableHost>&, std::uint64_t, std::uint16_t,
                                 std::uint64_t) {
    return 0;
  }

  static void SetChores(const Here& context, Out& out) {
    if (context.self.index() != context.config.part.table % 4) return;
    out.SetTimer(Chore{1}, Microseconds(300));
    out.SetTimer(Chore{2}, Microseconds(100 + static_cast<int>(context.entropy % 400)));
  }
  static void OnStart(const Here& context, Clerk&, const Boot<TableHost>&, Out& out) {
    SetChores(context, out);
  }
  static void OnTimer(const Here&, Clerk& self, const Chore& chore, Out& out) {
    self.word = chore.word;
    if (chore.word == 2) out.CancelTimer(Chore{1});
  }
  static void OnStart(const Here& context, Server&, const Boot<TableHost>&, Out& out) {
    SetChores(context, out);
  }
  static void OnTimer(const Here& context, Server& self, const Chore& chore, Out& out) {
    self.word = chore.word;
    out.Write(chore.word);
    if (chore.word == 1) self.sessions.Ask(context.group(), 0);
  }
  static void OnAnswer(const Here&, Server& self, const Inner::Answer&, Out&) { self.word = 3; }

  static void OnInvoke(const Here& context, Client& self, const Invoke<TableHost>&, Out&) {
    self.sessions.Ask(context.group("server"), 0);
  }
  static void OnAnswer(const Here&, Client&, const Inner::Answer& answer, Out& out) {
    out.Return(answer.result);
  }
};
struct Nested : Composed<TableHost, TableHost::Inner> {};

template <class P>
std::optional<Violation> NoteSight(const InvariantInfo& info, const Observation<P>& seen,
                                   const Hasher& hasher, std::uint64_t forbidden) {
  const std::uint64_t sight = hasher.value() >> 12;
  if (TableLog::sights != nullptr) TableLog::sights->insert(sight);
  if (sight != forbidden) return std::nullopt;
  return Violated(info, seen, "it is seen", {});
}

// Not the node of the step: a search shows no crash at the very end of a step, which ends its wait.
template <class P>
bool OtherWaitsForDisk(const Observation<P>& seen, NodeId id) {
  return id != seen.node && seen.WaitsForDisk(id);
}

// A sight is all that an invariant sees after a step: every node and disk, and what the step did.
template <class P>
struct Sights {
  static constexpr InvariantInfo kInfo = {"sights", "the forbidden sight is never seen"};
  static constexpr Scope kScope = Scope::kAll;

  void Start(const Cluster<P>&) {}
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    // Nodes start in another order in a search, so a first start shows only its own node.
    const bool is_first = seen.node.is_client() ? seen.client().is_new : seen.replica().is_new;
    Hasher hasher;
    hasher.Add(std::uint64_t{seen.node.code()} << 8 | seen.input.event.index());
    for (const auto& item : seen.effects.items()) {
      if (item.kind == EffectKind::kSend || item.kind == EffectKind::kWrite)
        hasher.Add(static_cast<std::uint64_t>(item.kind));
    }
    if (is_first) {
      hasher.Add(std::uint64_t{seen.node.is_client() ? seen.client().word : seen.replica().word});
    } else {
      for (const NodeId id : seen.all_replicas()) {
        AddFingerprint(hasher, std::tuple(seen.replica(id), seen.summary(id),
                                          seen.disks[id.index()], OtherWaitsForDisk(seen, id)));
      }
      for (const auto& client : seen.clients) AddFingerprint(hasher, client);
      AddFingerprint(hasher, seen.before);
    }
    return NoteSight(kInfo, seen, hasher, seen.cluster.config.forbidden);
  }
};

// Its sights show what no node holds: who got the note before this one, and the clients' history.
// A search that forgot what a part's invariants remember would miss some.
struct Recollections {
  static constexpr InvariantInfo kInfo = {"recollections", "the forbidden sight is never seen"};
  static constexpr Scope kScope = Scope::kAll;

  void Start(const Cluster<InnerTable>&) { previous = {}; }
  std::optional<Violation> After(const Observation<InnerTable>& seen,
                                 const GhostState<InnerTable>& ghost) {
    if (!std::holds_alternative<Receive<InnerTable>>(seen.input.event)) return std::nullopt;
    Hasher hasher;
    AddFingerprint(hasher, std::tuple(std::exchange(previous, seen.node), seen.node,
                                      seen.replicas[0], seen.replicas[1], ghost.history.size()));
    return NoteSight(kInfo, seen, hasher, seen.cluster.config.forbidden);
  }

  NodeId previous;
  STAMPEDE_FIELDS(Recollections, previous)
};

// What the invariants of the whole see, except in starts and syncs. The summaries are the host's.
struct OuterSights {
  static constexpr InvariantInfo kInfo = {"outer-sights", "the forbidden sight is never seen"};
  static constexpr Scope kScope = Scope::kAll;

  void Start(const Cluster<Nested>&) {}
  std::optional<Violation> After(const Observation<Nested>& seen, const GhostState<Nested>&) {
    const auto& event = seen.input.event;
    if (std::holds_alternative<Boot<Nested>>(event) || std::holds_alternative<Synced>(event))
      return std::nullopt;
    Hasher hasher;
    AddFingerprint(hasher, std::tuple(seen.node, event.index(), seen.before));
    for (const NodeId id : seen.all_replicas())
      AddFingerprint(hasher, std::tuple(seen.summary(id), seen.disks[id.index()],
                                        OtherWaitsForDisk(seen, id)));
    return NoteSight(kInfo, seen, hasher, seen.cluster.config.part.forbidden);
  }
};

template <>
struct InvariantsOf<Table> {
  using Type = InvariantSet<Table, Sights<Table>>;
};
template <>
struct InvariantsOf<InnerTable> {
  using Type = InvariantSet<InnerTable, Sights<InnerTable>, Recollections>;
};
template <>
struct InvariantsOf<Nested> {
  using Type = InvariantSet<Nested, OuterSights>;
};

}  // namespace stampede

#endif  // STAMPEDE_TESTS_TABLE_PROTOCOL_H_
