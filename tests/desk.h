// A desk gives out ids, and its replicas take turns with a lease. An office runs a desk as a part,
// on r1 and r2. docs/your-own-protocol.md shows the first three invariants.
#ifndef STAMPEDE_TESTS_DESK_H_
#define STAMPEDE_TESTS_DESK_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "stampede/core/disk.h"
#include "stampede/core/parts/composed.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"

namespace stampede::desk {

struct Desk {
  static constexpr std::string_view kName = "desk";
  struct Config {
    bool syncs = true;
    bool batches = true;
    bool hurries = false;  // answers before the sync
    bool leases = false;
    bool needs_time = false;
    bool alarms = false;  // a replica fails an assertion if the later of two comes first
    bool bells = false;   // a replica fails an assertion when its bell rings; a client does not
    STAMPEDE_FIELDS(Config, syncs, batches, hurries, leases, needs_time, alarms, bells)
  };
  struct Ask {
    std::uint64_t request = 0;
    STAMPEDE_FIELDS(Ask, request)
  };
  struct Ticket {
    std::uint64_t request = 0;
    std::uint64_t id = 0;
    STAMPEDE_FIELDS(Ticket, request, id)
  };
  struct Turn {
    std::uint64_t round = 0;
    STAMPEDE_FIELDS(Turn, round)
  };
  using Message = std::variant<Ask, Ticket, Turn>;
  struct Retry {
    std::uint64_t request = 0;
    STAMPEDE_FIELDS(Retry, request)
  };
  struct Alarm {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Alarm, number)
  };
  enum class Bell : std::uint8_t { kBell };
  friend constexpr auto EnumNames(Bell) { return Names("bell"); }
  using Timer = std::variant<Retry, Turn, Alarm, Bell>;
  struct Durable {
    std::uint64_t issued = 0;
    std::uint64_t copy = 0;
    STAMPEDE_FIELDS(Durable, issued, copy)
  };
  struct Replica {
    std::uint64_t issued = 0;
    std::optional<LocalTime> lease_ends;
    std::uint64_t alarms = 0;
    STAMPEDE_FIELDS(Replica, issued, lease_ends, alarms)
  };
  struct Client {
    std::uint64_t request = 0;
    NodeId asked;
    STAMPEDE_FIELDS(Client, request, asked)
  };
  using Operation = std::uint64_t;  // whom to ask
  using Result = std::uint64_t;
  using Here = StepContext<Desk>;
  using Out = Effects<Desk>;

  static Operation DrawOperation(const Cluster<Desk>&, std::uint64_t, std::uint16_t,
                                 std::uint64_t index) {
    return index / 3;
  }
  static FaultBudget Budget(const Cluster<Desk>&) { return {.crashes = 0, .restarts = true}; }
  static std::string_view NeedsDurations(const Cluster<Desk>& cluster) {
    return cluster.config.needs_time ? "leases" : "";
  }

  static void OnStart(const Here& here, Replica& self, const Boot<Desk>& boot, Out& out) {
    self.issued = boot.disk.issued;
    out.Assert(boot.disk.copy == boot.disk.issued, "the disk has both counts or neither");
    if (here.config.leases && here.self.index() == 0) out.SetTimer(Turn{0}, Milliseconds(1));
    if (here.config.bells) out.SetTimer(Bell::kBell, Milliseconds(9));
    if (!here.config.alarms) return;
    out.SetTimer(Alarm{1}, Milliseconds(1));
    out.SetTimer(Alarm{2}, Milliseconds(2));
  }
  static void OnMessage(const Here& here, Replica& self, NodeId from, const Ask& ask, Out& out) {
    const Ticket ticket{ask.request, ++self.issued * here.replicas + here.self.index()};
    const auto write = [&] {
      out.Set(&Durable::issued, self.issued);
      out.Set(&Durable::copy, self.issued);
    };
    here.config.batches ? out.Batch(write) : write();
    if (here.config.syncs) out.Sync({});
    here.config.hurries ? out.SendNow(from, ticket) : out.Send(from, ticket);
  }
  // The sender's lease of 20 ms has just begun. The protocol takes no copies of this message.
  static void OnMessage(const Here&, Replica&, NodeId, const Turn& turn, Out& out) {
    out.SetTimer(turn, Milliseconds(21));
  }
  static void OnTimer(const Here& here, Replica& self, const Turn& turn, Out& out) {
    self.lease_ends = here.now + Milliseconds(20);
    const auto next = static_cast<std::uint16_t>((here.self.index() + 1) % here.replicas);
    if (turn.round < 40) out.SendNow(NodeId::Replica(next), Turn{turn.round + 1});
  }
  static void OnTimer(const Here&, Replica& self, const Alarm& alarm, Out& out) {
    out.Assert(alarm.number == ++self.alarms, "alarms come in order");
  }
  static void OnTimer(const Here&, Replica&, Bell, Out& out) {
    out.Assert(false, "no replica hears its bell");
  }

  static void OnStart(const Here& here, Client& self, const Boot<Desk>& boot, Out& out) {
    self.request = std::uint64_t{boot.incarnation} << 32;
    if (here.config.bells) out.SetTimer(Bell::kBell, Milliseconds(1));
  }
  static void OnInvoke(const Here& here, Client& self, const Invoke<Desk>& invoke, Out& out) {
    self.asked = NodeId::Replica(static_cast<std::uint16_t>(invoke.operation % here.replicas));
    OnTimer(here, self, Retry{self.request}, out);
  }
  static void OnTimer(const Here&, Client& self, const Retry& retry, Out& out) {
    out.Send(self.asked, Ask{retry.request});
    out.SetTimer(retry, Milliseconds(20));
  }
  static void OnTimer(const Here&, Client&, Bell, Out&) {}
  static void OnMessage(const Here&, Client& self, NodeId, const Ticket& ticket, Out& out) {
    if (ticket.request != self.request) return;
    out.CancelTimer(Retry{self.request++});
    out.Return(ticket.id);
  }
};

struct FreshIds {
  static constexpr InvariantInfo kInfo = {"fresh-ids", "an id is never given twice"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kJudgesAnswers = true;
  std::set<std::uint64_t> given;
  STAMPEDE_FIELDS(FreshIds, given)

  void Start(const Cluster<Desk>&) { given.clear(); }
  std::optional<Violation> After(const Observation<Desk>& seen, const GhostState<Desk>& ghost) {
    for (const auto& item : seen.effects.items()) {
      if (item.kind == EffectKind::kReturn && !given.insert(seen.effects.result(item)).second)
        return Violated(kInfo, seen, "an id is given again", {ghost.history.Describe()});
    }
    return std::nullopt;
  }
};

struct OneHolder {
  static constexpr InvariantInfo kInfo = {"one-holder", "at most one replica holds the lease"};
  static constexpr Scope kScope = Scope::kReplicas;

  void Start(const Cluster<Desk>&) {}
  std::optional<Violation> After(const Observation<Desk>& seen, const GhostState<Desk>&) {
    int holders = 0;
    for (const NodeId id : seen.up) {
      const std::optional<LocalTime>& ends = seen.replica(id).lease_ends;
      if (ends.has_value() && seen.ClockOf(id) < *ends) ++holders;
    }
    if (holders < 2) return std::nullopt;
    return Violated(kInfo, seen, "two replicas hold the lease", {});
  }
};

struct CountOnDisk {
  static constexpr InvariantInfo kInfo = {"count-on-disk", "a count is on the disk or on its way"};
  static constexpr Scope kScope = Scope::kAll;

  void Start(const Cluster<Desk>&) {}
  std::optional<Violation> After(const Observation<Desk>& seen, const GhostState<Desk>&) {
    for (const NodeId id : seen.up) {
      if (seen.WaitsForDisk(id) || (id == seen.node && seen.effects.Syncs())) continue;
      if (seen.replica(id).issued != seen.disks[id.index()].issued)
        return Violated(kInfo, seen, id.ToString() + " has a count that its disk lacks", {});
    }
    return std::nullopt;
  }
};

// Holds WaitsForDisk against the syncs that it has seen begin and end.
struct TrueDisks {
  static constexpr InvariantInfo kInfo = {"true-disks", "WaitsForDisk tells the truth"};
  static constexpr Scope kScope = Scope::kAll;
  std::vector<int> syncs;  // by replica: asked for, and not done
  STAMPEDE_FIELDS(TrueDisks, syncs)

  void Start(const Cluster<Desk>& cluster) { syncs.assign(cluster.replicas, 0); }
  std::optional<Violation> After(const Observation<Desk>& seen, const GhostState<Desk>&) {
    if (std::holds_alternative<Synced>(seen.input.event)) --syncs[seen.node.index()];
    const bool starts =
        !seen.node.is_client() && std::holds_alternative<Boot<Desk>>(seen.input.event);
    if (starts) syncs[seen.node.index()] = 0;
    for (const NodeId id : seen.all_replicas()) {
      if (seen.WaitsForDisk(id) != (seen.up.Contains(id) && syncs[id.index()] > 0))
        return Violated(kInfo, seen, "it is wrong about " + id.ToString(), {});
    }
    if (seen.effects.Syncs()) ++syncs[seen.node.index()];
    return std::nullopt;
  }
};

// Holds ClockOf against the clocks that steps read. A search disables it.
struct TrueClocks {
  static constexpr InvariantInfo kInfo = {"true-clocks", "ClockOf tells the truth"};
  static constexpr Scope kScope = Scope::kReplicas;
  static inline bool have_differed = false;

  void Start(const Cluster<Desk>&) {}
  std::optional<Violation> After(const Observation<Desk>& seen, const GhostState<Desk>&) {
    for (const NodeId id : seen.all_replicas()) have_differed |= seen.ClockOf(id) != seen.input.now;
    if (seen.ClockOf(seen.node) == seen.input.now) return std::nullopt;
    return Violated(kInfo, seen, "the step read another time", {});
  }
};

struct Front {
  static constexpr std::string_view kName = "office";
  static constexpr LayoutRole kLayout[] = {{.name = "hall"}, {.name = "counter", .size = 2}};
  using Inner = Part<Desk, "desk">;
  struct Config {
    Inner::Config desk;
    STAMPEDE_FIELDS(Config, desk)
  };
  using Message = NoMessages;
  struct Hall {
    STAMPEDE_NO_FIELDS(Hall)
  };
  struct Counter {
    Inner::Member desk;
    Inner::Sessions sessions;
    STAMPEDE_FIELDS(Counter, desk, sessions)
  };
  using Replica = std::variant<Hall, Counter>;
  struct Client {
    Inner::Sessions sessions;
    STAMPEDE_FIELDS(Client, sessions)
  };
  using Operation = Desk::Operation;
  using Result = Desk::Result;
  using Here = StepContext<Front>;
  using Out = Effects<Front>;

  static Replica NewReplica(const Context<Front>& context) {
    return context.group().Is("hall") ? Replica(Hall()) : Replica(Counter());
  }
  static Operation DrawOperation(const Cluster<Front>&, std::uint64_t, std::uint16_t,
                                 std::uint64_t index) {
    return index / 3;
  }
  static void OnStart(const Here&, Hall&, const Boot<Front>&, Out&) {}
  // With bells, a counter has that of its member and that of its session.
  static void OnStart(const Here& here, Counter& self, const Boot<Front>&, Out&) {
    if (here.config.desk.bells) self.sessions.Ask(here.group(), 0);
  }
  static void OnAnswer(const Here&, Counter&, const Inner::Answer&, Out&) {}
  static void OnInvoke(const Here& here, Client& self, const Invoke<Front>& invoke, Out&) {
    self.sessions.Ask(here.group("counter"), invoke.operation);
  }
  static void OnAnswer(const Here&, Client&, const Inner::Answer& answer, Out& out) {
    out.Return(answer.result);
  }
};
struct Office : Composed<Front, Front::Inner> {};

// What a test must know to do the same with either.
template <class P>
inline constexpr std::uint16_t kReplicasOf = kHasParts<P> ? 3 : 2;
template <class P>
std::string NameIn(const std::string& name) {
  return kHasParts<P> ? "desk." + name : name;
}

}  // namespace stampede::desk

template <>
struct stampede::InvariantsOf<stampede::desk::Desk> {
  using Type = InvariantSet<desk::Desk, desk::TrueDisks, desk::TrueClocks, desk::FreshIds,
                            desk::OneHolder, desk::CountOnDisk>;
};

#endif  // STAMPEDE_TESTS_DESK_H_
