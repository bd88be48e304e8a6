// A replicated sum that clients add to. Replica r0 is always the primary: it appends each
// request to its log and sends the log to the other replicas, the backups. An entry is committed
// when a majority has it on disk. Every replica executes committed entries in log order, and the
// primary replies to the client.
//
// A backup's log is a prefix of the primary's. There is no failover, so no request is answered
// while the primary is down. The primary must not crash permanently: see Budget and
// WithinFaultModel.
#ifndef PROTOCOL_NAME_H_
#define PROTOCOL_NAME_H_

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "stampede/core/disk.h"
#include "stampede/core/protocol.h"

struct ProtocolName {
  static constexpr std::string_view kName = "protocol_name";
  static constexpr std::string_view kTitle = "a replicated log with a fixed primary";
  static constexpr auto kPrimary = stampede::NodeId::Replica(0);
  // A replica that is behind catches up without a further request.
  static constexpr stampede::Guarantees kGuarantees = {stampede::Guarantee::kConvergesWhenIdle};

  enum class Defect : std::uint8_t { kNone, kAppendsOverGap };
  friend constexpr auto EnumNames(Defect) {
    return std::to_array<std::string_view>({"none", "appends-over-gap"});
  }

  struct Config {
    Defect defect = Defect::kNone;
    stampede::Duration retry_every = stampede::Milliseconds(30);   // used by clients
    stampede::Duration resend_every = stampede::Milliseconds(15);  // used by the primary
    STAMPEDE_FIELDS(Config, defect, retry_every, resend_every)
  };

  // A client's request. A client numbers its requests from 1 again after each restart.
  struct Request {
    std::uint16_t node = 0;    // the client's node index
    std::uint64_t client = 0;  // the client's id, which changes with each restart
    std::uint64_t request = 0;
    std::int64_t amount = 0;
    STAMPEDE_FIELDS(Request, node, client, request, amount)
    std::string ToString() const;
  };
  struct Reply {
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    std::string sum;
    STAMPEDE_FIELDS(Reply, client, request, sum)
  };
  // The primary's entries after position `after`, and the number of committed entries.
  struct Append {
    std::uint64_t after = 0;
    std::vector<Request> entries;
    std::uint64_t committed = 0;
    STAMPEDE_FIELDS(Append, after, entries, committed)
  };
  // The backup has `last` entries on disk.
  struct Appended {
    std::uint64_t last = 0;
    STAMPEDE_FIELDS(Appended, last)
  };
  using Message = std::variant<Request, Reply, Append, Appended>;

  enum class Timer : std::uint8_t { kRetry, kResend };
  friend constexpr auto EnumNames(Timer) {
    return std::to_array<std::string_view>({"retry", "resend"});
  }

  struct Durable {
    stampede::DiskLog<Request> log;
    STAMPEDE_FIELDS(Durable, log)
  };
  // The latest request of a client in the log.
  struct Latest {
    std::uint64_t request = 0;
    std::string sum;  // empty until the request is executed
    STAMPEDE_FIELDS(Latest, request, sum)
  };
  struct Replica {
    std::vector<Request> log;
    std::vector<std::uint64_t> chain;                // for each entry, a hash of the log up to it
    std::uint64_t executed = 0;                      // number of executed entries
    std::int64_t sum = 0;                            // result of the executed entries
    std::map<std::uint64_t, Latest> latest;          // by client
    std::map<stampede::NodeId, std::uint64_t> held;  // on the primary: each backup's log length
    stampede::SyncToken syncs;
    STAMPEDE_FIELDS(Replica, log, chain, executed, sum, latest, held, syncs)
  };

  struct Operation {
    std::int64_t add = 0;
    STAMPEDE_FIELDS(Operation, add)
  };
  using Result = std::string;  // the sum
  struct Client {
    bool waiting = false;
    Request latest;
    STAMPEDE_FIELDS(Client, waiting, latest)
  };

  using Context = stampede::StepContext<ProtocolName>;
  using Effects = stampede::Effects<ProtocolName>;
  using Boot = stampede::Boot<ProtocolName>;

  // The handlers of a replica: one for each input type.
  static void OnStart(const Context&, Replica& self, const Boot&, Effects& out);
  static void OnMessage(const Context&, Replica& self, stampede::NodeId from, const Request&,
                        Effects& out);
  static void OnMessage(const Context&, Replica& self, stampede::NodeId from, const Append&,
                        Effects& out);
  static void OnMessage(const Context&, Replica& self, stampede::NodeId from, const Appended&,
                        Effects& out);
  static void OnTimer(const Context&, Replica& self, Timer, Effects& out);
  static void OnSynced(const Context&, Replica& self, stampede::SyncToken, Effects& out);

  // The handlers of a client.
  static void OnStart(const Context&, Client& self, const Boot&, Effects& out);
  static void OnInvoke(const Context&, Client& self, const stampede::Invoke<ProtocolName>&,
                       Effects& out);
  static void OnMessage(const Context&, Client& self, stampede::NodeId from, const Reply&,
                        Effects& out);
  static void OnTimer(const Context&, Client& self, Timer, Effects& out);

  // The faults that the protocol survives: backups may crash permanently as long as a majority of
  // the replicas remains, and any replica may restart with its disk.
  static constexpr int Majority(std::size_t replicas) { return static_cast<int>(replicas / 2 + 1); }
  static stampede::FaultBudget Budget(const stampede::Cluster<ProtocolName>& cluster) {
    return {.crashes = cluster.replicas - Majority(cluster.replicas)};
  }
  static bool WithinFaultModel(const stampede::Cluster<ProtocolName>& cluster,
                               std::span<const Replica>, const stampede::ReplicaLosses& losses) {
    return !losses.crashed.Contains(kPrimary) &&
           losses.crashed.size() <= cluster.replicas - Majority(cluster.replicas);
  }

  static Operation DrawOperation(const stampede::Cluster<ProtocolName>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);

  // Types and accessors for the generic invariants on replicated logs.
  using LoggedOperation = Request;
  struct RequestId {
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    STAMPEDE_FIELDS(RequestId, client, request)
  };
  static std::uint64_t ChainAt(const Replica& replica, std::uint64_t n) {
    return n == 0 ? 0 : replica.chain[n - 1];
  }
  static std::uint64_t FirstHeld(const Replica&) { return 1; }  // no entry is ever discarded
  static std::uint64_t StateDigest(const Replica& replica) {
    return static_cast<std::uint64_t>(replica.sum);
  }
  static Request OperationAt(const Replica& replica, std::uint64_t n) { return replica.log[n - 1]; }
  static RequestId RequestAt(const Replica& replica, std::uint64_t n) {
    return {replica.log[n - 1].client, replica.log[n - 1].request};
  }
  static RequestId RequestOf(const Client& client) {
    return {client.latest.client, client.latest.request};
  }
  static bool ReadsOnly(const Operation&) { return false; }

  static stampede::ReplicaSummary Summarize(const stampede::Context<ProtocolName>& context,
                                            const Replica& replica) {
    return {.serving = true,
            .leading = context.self == kPrimary,
            .last = replica.log.size(),
            .committed = replica.executed};
  }

  static std::span<const stampede::DefectInfo> Defects() {
    static constexpr stampede::DefectInfo kDefects[] = {
        {.name = "appends-over-gap",
         .what = "a backup appends what it gets, though it lacks entries before that",
         .source = "planted to be found first",
         .invariant = "log-agreement"}};
    return kDefects;
  }
};

#endif  // PROTOCOL_NAME_H_
