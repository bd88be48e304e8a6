// A protocol for tests whose reads have no place in the log: a register, replicated by a small Raft
// (Ongaro, "Consensus: Bridging Theory and Practice", 2014) with elections, a log that is dropped
// as it is executed, and reads by ReadIndex (section 6.4). Replicas crash for good and keep nothing
// on disk.
#ifndef STAMPEDE_TESTS_READ_INDEX_READ_INDEX_H_
#define STAMPEDE_TESTS_READ_INDEX_READ_INDEX_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "stampede/core/protocol.h"

namespace stampede {

struct ReadIndex {
  static constexpr std::string_view kName = "read-index";

  enum class Defect : std::uint8_t { kNone, kReadsWithoutQuorum, kCommitsWithoutQuorum };
  friend constexpr auto EnumNames(Defect) {
    return std::to_array<std::string_view>(
        {"none", "reads-without-quorum", "commits-without-quorum"});
  }
  struct Config {
    Defect defect = Defect::kNone;
    Duration heartbeat = Milliseconds(10);
    Duration patience = Milliseconds(40);  // of a follower: up to twice that
    STAMPEDE_FIELDS(Config, defect, heartbeat, patience)
  };

  // Number 0 is no client's: a new leader begins its term with it.
  struct Entry {
    std::uint64_t term = 0;
    std::uint16_t node = 0;
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    std::string value;
    STAMPEDE_FIELDS(Entry, term, node, client, request, value)
    std::string Name() const { return "c" + std::to_string(node) + "#" + std::to_string(request); }
    std::string ToString() const { return Name() + " writes \"" + value + "\""; }
  };
  // What the executed entries made.
  struct Snapshot {
    std::uint64_t last = 0;
    std::uint64_t term = 0;
    std::uint64_t chain = 0;
    std::string value;
    std::map<std::uint64_t, std::uint64_t> latest;  // the last request of each client
    STAMPEDE_FIELDS(Snapshot, last, term, chain, value, latest)
  };

  struct RequestVote {
    std::uint64_t term = 0;
    std::uint64_t last = 0;
    std::uint64_t last_term = 0;
    STAMPEDE_FIELDS(RequestVote, term, last, last_term)
  };
  struct Vote {
    std::uint64_t term = 0;
    STAMPEDE_FIELDS(Vote, term)
  };
  struct AppendEntries {
    std::uint64_t term = 0;
    std::uint64_t round = 0;  // of heartbeats: a majority of answers to it confirms reads
    Snapshot snapshot;        // the entries follow it
    std::vector<Entry> entries;
    std::uint64_t committed = 0;
    STAMPEDE_FIELDS(AppendEntries, term, round, snapshot, entries, committed)
  };
  struct Appended {
    std::uint64_t term = 0;
    std::uint64_t round = 0;
    std::uint64_t last = 0;
    STAMPEDE_FIELDS(Appended, term, round, last)
  };
  struct Request {
    Entry entry;
    bool reads = false;
    STAMPEDE_FIELDS(Request, entry, reads)
  };
  struct Reply {
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    std::string value;
    STAMPEDE_FIELDS(Reply, client, request, value)
  };
  using Message = std::variant<RequestVote, Vote, AppendEntries, Appended, Request, Reply>;

  enum class Timer : std::uint8_t { kElection, kHeartbeat, kRetry };
  friend constexpr auto EnumNames(Timer) {
    return std::to_array<std::string_view>({"election", "heartbeat", "retry"});
  }
  enum class Role : std::uint8_t { kFollower, kCandidate, kLeader };
  friend constexpr auto EnumNames(Role) {
    return std::to_array<std::string_view>({"follower", "candidate", "leader"});
  }

  // A read waits until a majority has answered heartbeats of `round`, and `after` is executed.
  struct Read {
    std::uint64_t after = 0;
    std::uint64_t round = 0;
    Entry asked;
    STAMPEDE_FIELDS(Read, after, round, asked)
  };
  struct Peer {
    std::uint64_t last = 0;
    std::uint64_t round = 0;
    STAMPEDE_FIELDS(Peer, last, round)
  };
  struct Replica {
    Role role = Role::kFollower;
    std::uint64_t term = 0;
    std::optional<NodeId> vote;  // in this term
    Snapshot snapshot;           // all that is executed
    std::vector<Entry> log;      // what follows it
    std::map<NodeId, Peer> peers;
    std::uint64_t round = 0;
    std::vector<Read> reads;
    STAMPEDE_FIELDS(Replica, role, term, vote, snapshot, log, peers, round, reads)
    std::uint64_t last() const { return snapshot.last + log.size(); }
    std::uint64_t last_term() const { return log.empty() ? snapshot.term : log.back().term; }
  };
  struct Client {
    std::optional<Request> open;
    std::uint64_t client = 0;
    std::uint64_t requests = 0;
    STAMPEDE_FIELDS(Client, open, client, requests)
  };
  // Writes the text, or reads.
  using Operation = std::optional<std::string>;
  using Result = std::string;

  static void Step(const Context<ReadIndex>& context, Replica& self, const Input<ReadIndex>& input,
                   Effects<ReadIndex>& out);
  static void Step(const Context<ReadIndex>& context, Client& self, const Input<ReadIndex>& input,
                   Effects<ReadIndex>& out);

  static FaultBudget Budget(const Cluster<ReadIndex>&) { return {.restarts = false}; }
  // Progress is promised where all replicas that run are in touch.
  static ReplicaSet CanProgress(const Cluster<ReadIndex>&, ReplicaSet, const Connectivity&) {
    return {};
  }
  static Operation DrawOperation(const Cluster<ReadIndex>&, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index);

  using LoggedOperation = Entry;
  struct RequestId {
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    STAMPEDE_FIELDS(RequestId, client, request)
    std::string Name() const {
      return "c" + std::to_string(client & 0xFFFF) + "#" + std::to_string(request);
    }
  };
  static std::uint64_t ChainAt(const Replica& replica, std::uint64_t n);
  static std::uint64_t FirstHeld(const Replica& replica) { return replica.snapshot.last + 1; }
  static std::uint64_t StateDigest(const Replica& replica);
  static Entry OperationAt(const Replica& replica, std::uint64_t n) {
    return replica.log[n - replica.snapshot.last - 1];
  }
  static RequestId RequestAt(const Replica& replica, std::uint64_t n) {
    const Entry entry = OperationAt(replica, n);
    return {entry.client, entry.request};
  }
  static RequestId RequestOf(const Client& client) { return {client.client, client.requests}; }
  static bool ReadsOnly(const Operation& operation) { return !operation.has_value(); }
  static ReplicaSummary Summarize(const Context<ReadIndex>&, const Replica& replica) {
    return {.term = replica.term,
            .serving = true,
            .leading = replica.role == Role::kLeader,
            .last = replica.last(),
            .committed = replica.snapshot.last};
  }
};

}  // namespace stampede

#endif  // STAMPEDE_TESTS_READ_INDEX_READ_INDEX_H_
