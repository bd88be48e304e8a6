// Leader election with random timeouts, which must not stay without a leader, for baseline.py. The
// environment variables BUG and EDIT stand for versions of this source. BUG may list several.
//
// Liveness bugs:
//   stops-asking     a candidate gives up after its eighth election in a row
//   stale-leader     a node that restarts after it has led waits for its own heartbeats forever
// Safety bugs:
//   forgets-vote     a restart loses the vote
//   old-vote         a vote of an earlier term counts
// Harmless edits:
//   longer           the election timeout is a tenth longer
//   jitter           the timeout is drawn from other random bits
//   heartbeat        a new leader sends a heartbeat at once
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/connectivity.h"
#include "stampede/core/protocol.h"
#include "stampede/testing/main.h"

namespace stampede {
namespace {

bool Lists(const char* variable, const std::string& name) {
  const char* value = std::getenv(variable);
  return ("," + std::string(value == nullptr ? "" : value) + ",").find("," + name + ",") !=
         std::string::npos;
}
const bool kStopsAsking = Lists("BUG", "stops-asking");
const bool kStaleLeader = Lists("BUG", "stale-leader");
const bool kForgetsVote = Lists("BUG", "forgets-vote");
const bool kOldVote = Lists("BUG", "old-vote");
const bool kLonger = Lists("EDIT", "longer");
const bool kJitter = Lists("EDIT", "jitter");
const bool kHeartbeat = Lists("EDIT", "heartbeat");

}  // namespace

struct Failover {
  // A node stores a term only with a vote.
  static constexpr Guarantees kWaives = {Guarantee::kDurableTerm};
  struct Ask {
    std::uint64_t term = 0;
    STAMPEDE_FIELDS(Ask, term)
  };
  struct Answer {
    std::uint64_t term = 0;
    bool is_vote = false;
    STAMPEDE_FIELDS(Answer, term, is_vote)
  };
  struct Heartbeat {
    std::uint64_t term = 0;
    STAMPEDE_FIELDS(Heartbeat, term)
  };
  using Message = std::variant<Ask, Answer, Heartbeat>;
  enum class Timer : std::uint8_t { kElection, kHeartbeat };
  friend constexpr auto EnumNames(Timer) { return Names("election", "heartbeat"); }
  struct Durable {
    std::uint64_t term = 0;
    std::optional<NodeId> vote;
    bool has_won = false;
    STAMPEDE_FIELDS(Durable, term, vote, has_won)
  };
  struct Replica {
    Durable saved;
    std::optional<NodeId> leader;
    bool is_leading = false;
    std::vector<NodeId> votes;
    int elections = 0;  // since it has last known a leader
    SyncToken syncs;
    STAMPEDE_FIELDS(Replica, saved, leader, is_leading, votes, elections, syncs)
  };
  using Now = StepContext<Failover>;
  using Out = Effects<Failover>;

  static FaultBudget Budget(const Cluster<Failover>&) { return {.crashes = 1, .restarts = true}; }
  static Duration Timeout(const Cluster<Failover>&) { return Milliseconds(220); }
  // Without a pre-vote, one node that is cut off from the leader disrupts the others.
  static ReplicaSet CanProgress(const Cluster<Failover>&, ReplicaSet members,
                                const Connectivity& links) {
    return Connected(members, static_cast<int>(members.size()), links);
  }
  static LeaderBounds BoundsOfLeaders(const Cluster<Failover>&) { return {.leaderless = 30}; }
  static ReplicaSummary Summarize(const Context<Failover>&, const Replica& self) {
    return {
        .term = self.saved.term, .serving = self.leader.has_value(), .leading = self.is_leading};
  }

  static void Broadcast(const Now& now, const auto& message, Out& out) {
    for (const NodeId peer : now.all_replicas()) {
      if (peer != now.self) out.Send(peer, message);
    }
  }
  static void Wait(const Now& now, Out& out) {
    const auto jitter = static_cast<int>((kJitter ? now.entropy >> 20 : now.entropy) % 100);
    out.SetTimer(Timer::kElection, Milliseconds((kLonger ? 115 : 100) + jitter));
  }
  static void Save(Replica& self, Out& out) {
    out.Write(self.saved);
    out.Sync(++self.syncs);
  }
  static void Enter(const Now& now, std::uint64_t term, Replica& self, Out& out) {
    if (term <= self.saved.term) return;
    if (self.is_leading) Wait(now, out);
    self.saved = {term, std::nullopt, false};
    self.leader.reset();
    self.is_leading = false;
    self.votes.clear();
  }
  static void Follow(NodeId leader, Replica& self, Out& out) {
    out.Assert(self.leader.value_or(leader) == leader, "a term has one leader");
    self.leader = leader;
    self.elections = 0;
  }
  static void CountVote(const Now& now, NodeId from, Replica& self, Out& out) {
    if (std::ranges::count(self.votes, from) == 0) self.votes.push_back(from);
    if (2 * self.votes.size() <= static_cast<std::size_t>(now.all_replicas().size())) return;
    self.votes.clear();
    Follow(now.self, self, out);
    self.is_leading = self.saved.has_won = true;
    Save(self, out);
    out.SetTimer(Timer::kHeartbeat, Milliseconds(25));
    if (kHeartbeat) Broadcast(now, Heartbeat{self.saved.term}, out);
  }

  static void OnStart(const Now& now, Replica& self, const Boot<Failover>& boot, Out& out) {
    self.saved = boot.disk;
    if (kForgetsVote) self.saved.vote.reset();
    if (kStaleLeader && self.saved.has_won)
      return out.SetTimer(Timer::kHeartbeat, Milliseconds(25));
    Wait(now, out);
  }
  static void OnTimer(const Now& now, Replica& self, Timer timer, Out& out) {
    if (timer == Timer::kHeartbeat) {
      if (!self.saved.has_won || !(self.is_leading || kStaleLeader)) return;
      out.SetTimer(Timer::kHeartbeat, Milliseconds(25));
      return Broadcast(now, Heartbeat{self.saved.term}, out);
    }
    if (self.is_leading || (kStopsAsking && self.elections == 8)) return;
    ++self.elections;
    Wait(now, out);
    Enter(now, self.saved.term + 1, self, out);
    self.saved.vote = now.self;
    Save(self, out);
    Broadcast(now, Ask{self.saved.term}, out);
    CountVote(now, now.self, self, out);
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Ask& ask, Out& out) {
    Enter(now, ask.term, self, out);
    const bool votes = ask.term == self.saved.term && self.saved.vote.value_or(from) == from;
    if (votes) {
      self.saved.vote = from;
      Wait(now, out);
      Save(self, out);
    }
    out.Send(from, Answer{self.saved.term, votes});
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Answer& answer,
                        Out& out) {
    Enter(now, answer.term, self, out);
    if (answer.is_vote && !self.votes.empty() && (answer.term == self.saved.term || kOldVote))
      CountVote(now, from, self, out);
  }
  static void OnMessage(const Now& now, Replica& self, NodeId from, const Heartbeat& beat,
                        Out& out) {
    Enter(now, beat.term, self, out);
    if (beat.term < self.saved.term) return out.Send(from, Answer{self.saved.term, false});
    Wait(now, out);
    Follow(from, self, out);
  }
};

}  // namespace stampede

int main(int argc, char** argv) {
  return stampede::Main<stampede::Failover>(argc, argv);
}
