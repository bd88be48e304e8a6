// A sharded store with snapshot isolation, after Peng and Dabek, "Large-scale Incremental
// Processing Using Distributed Transactions and Notifications", OSDI 2010. r0 gives timestamps, the
// other replicas hold lists, and each client runs the two-phase commit of its own transactions.
#ifndef STAMPEDE_EXAMPLES_TRANSACTIONS_PERCOLATOR_H_
#define STAMPEDE_EXAMPLES_TRANSACTIONS_PERCOLATOR_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "stampede/harness/protocol.h"
#include "stampede/replay/driver/new_protocol_driver.h"

struct Percolator : stampede::harness::WorkloadMembers<Percolator, Percolator> {
  static constexpr stampede::harness::WorkloadSpec kWorkload = {
      stampede::harness::WorkloadKind::kTxnListAppend,
      stampede::harness::Promise::kSnapshotIsolation};
  using Invariants = stampede::harness::Checks<Percolator>;

  // A transaction is known by the timestamp of its start. As that of a commit, 0 means a rollback.
  using Timestamp = std::uint64_t;
  using List = std::vector<std::int64_t>;

  // --- Messages ----------------------------------------------------------------------------------

  struct AskTime {
    std::uint64_t question = 0;
    STAMPEDE_FIELDS(AskTime, question)
  };
  struct Time {
    std::uint64_t question = 0;
    Timestamp now = 0;
    STAMPEDE_FIELDS(Time, question, now)
  };
  struct Get {
    Timestamp start = 0;
    std::string key;
    STAMPEDE_FIELDS(Get, start, key)
  };
  struct Got {
    Timestamp start = 0;
    std::string key;
    List list;
    STAMPEDE_FIELDS(Got, start, key, list)
  };
  // Locks a key. What happens to the lock of the primary key decides the whole transaction.
  struct Prewrite {
    Timestamp start = 0;
    std::string key;
    std::string primary;
    List appends;
    STAMPEDE_FIELDS(Prewrite, start, key, primary, appends)
  };
  struct Prewritten {
    Timestamp start = 0;
    std::string key;
    bool ok = false;
    STAMPEDE_FIELDS(Prewritten, start, key, ok)
  };
  struct Finish {
    Timestamp start = 0;
    std::string key;
    Timestamp commit = 0;
    STAMPEDE_FIELDS(Finish, start, key, commit)
  };
  struct Finished {
    Timestamp start = 0;
    bool committed = false;
    STAMPEDE_FIELDS(Finished, start, committed)
  };
  // A shard whose lock on `key` is in somebody's way asks the shard of the primary. It gets a
  // Finish.
  struct Resolve {
    Timestamp start = 0;
    std::string key;
    std::string primary;
    STAMPEDE_FIELDS(Resolve, start, key, primary)
  };
  using Message =
      std::variant<AskTime, Time, Get, Got, Prewrite, Prewritten, Finish, Finished, Resolve>;

  // --- States ------------------------------------------------------------------------------------

  struct Cell {
    std::map<Timestamp, List> appends;       // by commit
    std::map<Timestamp, Timestamp> commits;  // by start
    std::optional<Prewrite> lock;
    int complaints = 0;  // about that lock
    STAMPEDE_FIELDS(Cell, appends, commits, lock, complaints)
  };
  struct Durable {
    Timestamp latest = 0;  // of r0
    std::map<std::string, Cell> cells;
    STAMPEDE_FIELDS(Durable, latest, cells)
  };
  using Replica = Durable;

  enum class Phase : std::uint8_t { kIdle, kStarts, kReads, kLocks, kTimesCommit, kCommits };
  friend constexpr auto EnumNames(Phase) {
    return stampede::Names("idle", "starts", "reads", "locks", "times-commit", "commits");
  }
  struct Client {
    Phase phase = Phase::kIdle;
    std::uint64_t question = 0;
    Timestamp start = 0;
    Timestamp commit = 0;
    stampede::harness::Txn txn;
    std::map<std::string, List> appends;
    std::set<std::string> waits_for;  // keys
    STAMPEDE_FIELDS(Client, phase, question, start, commit, txn, appends, waits_for)
  };

  // --- Steps -------------------------------------------------------------------------------------

  static void Step(const stampede::Context<Percolator>& context, Replica& self,
                   const stampede::Input<Percolator>& input, stampede::Effects<Percolator>& out);
  static void Step(const stampede::Context<Percolator>& context, Client& self,
                   const stampede::Input<Percolator>& input, stampede::Effects<Percolator>& out);
  static stampede::NodeId ShardOf(const stampede::Context<Percolator>& context,
                                  const std::string& key);

  // --- Declarations for the framework ------------------------------------------------------------

  enum class Timer : std::uint8_t { kRetry };
  friend constexpr auto EnumNames(Timer) { return stampede::Names("retry"); }
  // README.md says what each does.
  enum class Defect : std::uint8_t {
    kNone,
    kSkipsConflictCheck,
    kReadsLatest,
    kReadsPastLocks,
    kReadsLockedValues,
    kCommitsAfterRollback,
    kForgetsRollback,
    kOracleSkipsSync,
    kLockSkipsSync,
  };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "skips-conflict-check", "reads-latest", "reads-past-locks",
                           "reads-locked-values", "commits-after-rollback", "forgets-rollback",
                           "oracle-skips-sync", "lock-skips-sync");
  }
  struct Config {
    Defect defect = Defect::kNone;
    stampede::harness::Promise isolation = kWorkload.promise;  // the level that is checked
    STAMPEDE_FIELDS(Config, defect, isolation)
  };

  // A server does not reply to a read that meets a lock. The client asks again.
  static constexpr stampede::Guarantees kWaives = {stampede::Guarantee::kLoneRequests,
                                                   stampede::Guarantee::kEveryNodeResponds};
  // Nothing is replicated, so all nodes must come back and reach each other.
  static stampede::FaultBudget Budget(const stampede::Cluster<Percolator>&) {
    return {.crashes = 0, .restarts = true};
  }
  static stampede::ReplicaSet CanProgress(const stampede::Cluster<Percolator>&,
                                          stampede::ReplicaSet members,
                                          const stampede::Connectivity& links) {
    return links.whole() ? members : stampede::ReplicaSet();
  }
};

STAMPEDE_DECLARE_DRIVER(Percolator);

#endif  // STAMPEDE_EXAMPLES_TRANSACTIONS_PERCOLATOR_H_
