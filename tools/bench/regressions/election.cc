// Leader election with terms, for bench.py. The environment variables BUG and EDIT stand for
// versions of this source, so Stampede sees neither. BUG may list several, with commas.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/protocol.h"
#include "stampede/testing/main.h"

namespace stampede {
namespace {

std::string Variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}
const std::string kBugs = "," + Variable("BUG") + ",";
const std::string kEdit = Variable("EDIT");

bool HasBug(const std::string& name) {
  return kBugs.find("," + name + ",") != std::string::npos;
}

}  // namespace

struct Election {
  struct Ask {
    int term = 0;
    std::optional<int> attempt;  // the new field
    STAMPEDE_FIELDS(Ask, term, attempt)
  };
  struct Vote {
    int term = 0;
    STAMPEDE_FIELDS(Vote, term)
  };
  struct Heartbeat {
    int term = 0;
    STAMPEDE_FIELDS(Heartbeat, term)
  };
  struct Probe {  // the new round trip
    int term = 0;
    bool is_reply = false;
    STAMPEDE_FIELDS(Probe, term, is_reply)
  };
  struct Switch {  // the vote of a node that leaves a leader, after the reply was split
    int term = 0;
    STAMPEDE_FIELDS(Switch, term)
  };
#ifdef TYPE_IN_FRONT  // an edit that changes the number of each other type
  using Message = std::variant<Switch, Ask, Vote, Heartbeat, Probe>;
#else
  using Message = std::variant<Ask, Vote, Heartbeat, Probe, Switch>;
#endif
  enum class Timer : std::uint8_t { kTick };
  friend constexpr auto EnumNames(Timer) {
    return Names("tick");
  }
  struct Durable {
    int term = 0;
    std::optional<NodeId> vote;
    STAMPEDE_FIELDS(Durable, term, vote)
  };
  struct Replica {
    Durable saved;
    std::optional<NodeId> leader;
    std::vector<NodeId> votes;
    LocalTime deadline;
    int late_ticks = 0;
    SyncToken syncs;
    STAMPEDE_FIELDS(Replica, saved, leader, votes, deadline, late_ticks, syncs)
  };
  using Now = StepContext<Election>;
  using Out = Effects<Election>;

  static FaultBudget Budget(const Cluster<Election>&) {
    return {.crashes = 1, .restarts = true};
  }

  static void Broadcast(const Now& now, const auto& message, Out& out) {
    std::vector<NodeId> peers;
    for (const NodeId peer : now.all_replicas()) {
      if (peer != now.self) peers.push_back(peer);
    }
    if (kEdit == "reordered") std::ranges::reverse(peers);
    for (const NodeId peer : peers) out.Send(peer, message);
  }
  static void Wait(const Now& now, Replica& self) {
    const int timeout = kEdit == "longer" ? 120 : kEdit == "shorter" ? 80 : 100;
    self.deadline = now.now + Milliseconds(timeout + static_cast<int>(now.entropy % 50));
    self.late_ticks = 0;
  }
  static void Save(Replica& self, Out& out, bool syncs) {
    out.Write(self.saved);
    if (syncs) out.Sync(++self.syncs);
  }
  static void Enter(int term, Replica& self) {
    if (term <= self.saved.term) return;
    self.saved = {term, std::nullopt};
    self.leader.reset();
    self.votes.clear();
  }

  static void OnStart(const Now& now, Replica& self, const Boot<Election>& boot, Out& out) {
    self.saved = boot.disk;
    if (HasBug("forgets-vote")) self.saved.vote.reset();
    if (HasBug("second-restart")) {
      out.Write(Durable{self.saved.term, std::nullopt});
      out.Sync(++self.syncs);
    }
    Wait(now, self);
    out.SetTimer(Timer::kTick, Milliseconds(20));
  }
  static void OnTimer(const Now& now, Replica& self, Timer, Out& out) {
    out.SetTimer(Timer::kTick, Milliseconds(20));
    if (self.leader == now.self) return Broadcast(now, Heartbeat{self.saved.term}, out);
    if (now.now < self.deadline || (kEdit == "moved" && now.self.index() == 0)) return;
    if (kEdit == "more-ticks" && ++self.late_ticks <= 2) return;
    Wait(now, self);
    Enter(self.saved.term + 1, self);
    self.saved.vote = now.self;
    self.votes = {now.self};
    Save(self, out, /*syncs=*/true);
    if (kEdit == "round-trip") return Broadcast(now, Probe{self.saved.term}, out);
    Broadcast(now, Ask{self.saved.term, kEdit == "field" ? std::optional(1) : std::nullopt}, out);
  }
  static void OnMessage(const Now&, Replica&, NodeId from, const Probe& probe, Out& out) {
    if (probe.is_reply) return out.Send(from, Ask{probe.term, std::nullopt});
    out.Send(from, Probe{probe.term, true});
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Ask& ask, Out& out) {
    const bool leaves_leader = self.leader.has_value();
    Enter(ask.term, self);
    if (ask.term < self.saved.term) return;
    if (self.saved.vote.value_or(from) != from) return;
    self.saved.vote = from;
    Wait(now, self);
    Save(self, out, /*syncs=*/!HasBug("no-sync"));
    if (kEdit == "split-reply" && leaves_leader) return out.Send(from, Switch{ask.term});
    out.Send(from, Vote{ask.term});
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Switch& vote, Out& out) {
    OnMessage(now, self, from, Vote{vote.term}, out);
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Vote& vote, Out& out) {
    const int age = self.saved.term - vote.term;
    const bool is_current = (HasBug("term-wraps") ? age % 8 : age) == 0;
    if (self.votes.empty() || (!is_current && !HasBug("old-vote"))) return;
    if (std::ranges::count(self.votes, from) == 0) self.votes.push_back(from);
    if (2 * self.votes.size() <= static_cast<std::size_t>(now.all_replicas().size())) return;
    self.votes.clear();
    Follow(now.self, self, out);
    if (kEdit == "heartbeat") Broadcast(now, Heartbeat{self.saved.term}, out);
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Heartbeat& beat,
                        Out& out) {
    Enter(beat.term, self);
    if (beat.term < self.saved.term && !HasBug("old-heartbeat")) return;
    if (HasBug("heartbeat-clears-vote")) self.saved.vote.reset();
    Wait(now, self);
    Follow(from, self, out);
  }
  static void Follow(NodeId leader, Replica& self, Out& out) {
    out.Assert(self.leader.value_or(leader) == leader, "a term has one leader");
    self.leader = leader;
  }
};

}  // namespace stampede

int main(int argc, char** argv) {
  return stampede::Main<stampede::Election>(argc, argv);
}
