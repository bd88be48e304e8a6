// CASPaxos (Rystsov, "CASPaxos: Replicated State Machines without logs", 2018): a key-value store
// without a leader or a log. Each key is a register, and each operation is one round of Paxos on
// it.
#ifndef STAMPEDE_EXAMPLES_PAXOS_PAXOS_H_
#define STAMPEDE_EXAMPLES_PAXOS_PAXOS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <variant>

#include "stampede/core/disk.h"
#include "stampede/core/protocol.h"
#include "stampede/replay/driver/new_protocol_driver.h"

struct Paxos {
  using NodeId = stampede::NodeId;
  static constexpr stampede::LayoutRole kLayout[] = {
      {.name = "proposer", .size = {2, 3}, .crashes = 1}, {.name = "acceptor", .size = {3, 5}}};

  enum class Defect : std::uint8_t {
    kNone,
    kPromisesBeforeSync,
    kAcceptsBeforeSync,
    kBallotReused,
    kAcceptKeepsPromise,
    kTakesLatestAnswer,
    kReadSkipsAccept,
    kCountsTwice,
    kCountsOldPromise,
    kHalfIsEnough,
    kWritesAgain,
    kSameValueKeepsItsBallot,
    kSameValueIsNotWritten,
    kRepeatedAcceptBeforeSync,
  };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "promises-before-sync", "accepts-before-sync", "ballot-reused",
                           "accept-keeps-promise", "takes-latest-answer", "read-skips-accept",
                           "counts-twice", "counts-old-promise", "half-is-enough", "writes-again",
                           "same-value-keeps-its-ballot", "same-value-is-not-written",
                           "repeated-accept-before-sync");
  }

  struct Ballot {
    std::uint64_t count = 0;
    NodeId proposer;
    STAMPEDE_FIELDS(Ballot, count, proposer)
    friend bool operator<(const Ballot& a, const Ballot& b) { return a.Fields() < b.Fields(); }
  };

  using Operation = std::string;  // get KEY, put KEY VALUE, cas KEY OLD NEW
  using Result = std::string;
  struct Request {
    stampede::OperationNumber number;
    Operation operation;
    STAMPEDE_FIELDS(Request, number, operation)
  };
  struct Reply {
    stampede::OperationNumber number;
    std::optional<Result> result;  // none: the write may or may not take effect
    STAMPEDE_FIELDS(Reply, number, result)
  };
  struct Prepare {
    std::string key;
    Ballot ballot;
    STAMPEDE_FIELDS(Prepare, key, ballot)
  };
  struct Promise {
    std::string key;
    Ballot ballot;
    Ballot accepted;
    std::string value;
    STAMPEDE_FIELDS(Promise, key, ballot, accepted, value)
  };
  struct Accept {
    std::string key;
    Ballot ballot;
    std::string value;
    STAMPEDE_FIELDS(Accept, key, ballot, value)
  };
  struct Accepted {
    Ballot ballot;
    STAMPEDE_FIELDS(Accepted, ballot)
  };
  struct Refusal {
    Ballot ballot;
    Ballot promised;
    STAMPEDE_FIELDS(Refusal, ballot, promised)
  };
  using Message = std::variant<Request, Reply, Prepare, Promise, Accept, Accepted, Refusal>;

  // A proposer has one for each client that it works for.
  struct Retry {
    NodeId client;
    STAMPEDE_FIELDS(Retry, client)
  };
  struct Patience {
    stampede::OperationNumber number;
    STAMPEDE_FIELDS(Patience, number)
  };
  using Timer = std::variant<Retry, Patience>;

  struct Register {
    Ballot promised;
    Ballot accepted;
    std::string value;
    STAMPEDE_FIELDS(Register, promised, accepted, value)
  };
  struct Durable {
    stampede::SharedMap<std::string, Register> registers;          // of an acceptor
    stampede::SharedMap<NodeId, stampede::OperationNumber> begun;  // of a proposer, by client
    std::uint64_t ballots = 0;                                     // that it has used
    STAMPEDE_FIELDS(Durable, registers, begun, ballots)
  };

  struct Round {
    Request request;
    std::string key;
    int tries = 0;
    Ballot ballot = {};
    stampede::ReplicaSet answered = {};
    int answers = 0;
    Ballot latest = {};  // of the values that acceptors have told
    std::string value = {};
    std::optional<Result> result = {};  // once it asks them to accept
    STAMPEDE_FIELDS(Round, request, key, tries, ballot, answered, answers, latest, value, result)
  };
  struct Proposer {
    std::uint64_t ballots = 0;
    stampede::SharedMap<NodeId, stampede::OperationNumber> begun;
    std::map<NodeId, Round> rounds;  // by client
    STAMPEDE_FIELDS(Proposer, ballots, begun, rounds)
  };
  struct Acceptor {
    stampede::SharedMap<std::string, Register> registers;
    STAMPEDE_FIELDS(Acceptor, registers)
  };
  using Replica = std::variant<Proposer, Acceptor>;
  struct Client {
    std::optional<stampede::OperationNumber> open;
    STAMPEDE_FIELDS(Client, open)
  };

  enum class Mark : std::uint8_t { kChosen, kAdopted, kRefused, kUnknown };
  friend constexpr auto EnumNames(Mark) {
    return stampede::Names("value chosen", "value of a minority adopted", "ballot refused",
                           "outcome unknown");
  }

  using Context = stampede::StepContext<Paxos>;
  using Effects = stampede::Effects<Paxos>;

  static Replica NewReplica(const stampede::Context<Paxos>& context) {
    return context.group().Is("proposer") ? Replica(Proposer()) : Replica(Acceptor());
  }
  static void OnStart(const Context&, Acceptor&, const stampede::Boot<Paxos>&, Effects&);
  static void OnMessage(const Context&, Acceptor&, NodeId from, const Prepare&, Effects&);
  static void OnMessage(const Context&, Acceptor&, NodeId from, const Accept&, Effects&);

  static void OnStart(const Context&, Proposer&, const stampede::Boot<Paxos>&, Effects&);
  static void OnMessage(const Context&, Proposer&, NodeId from, const Request&, Effects&);
  static void OnMessage(const Context&, Proposer&, NodeId from, const Promise&, Effects&);
  static void OnMessage(const Context&, Proposer&, NodeId from, const Accepted&, Effects&);
  static void OnMessage(const Context&, Proposer&, NodeId from, const Refusal&, Effects&);
  static void OnTimer(const Context&, Proposer&, const Retry&, Effects&);

  static void OnInvoke(const Context&, Client&, const stampede::Invoke<Paxos>&, Effects&);
  static void OnMessage(const Context&, Client&, NodeId from, const Reply&, Effects&);
  static void OnTimer(const Context&, Client&, const Patience&, Effects&);

  // A round trip takes less than half of it, and a round has two.
  static stampede::Duration Timeout(const stampede::Cluster<Paxos>&) {
    return stampede::Milliseconds(40);
  }
  static Operation DrawOperation(const stampede::Cluster<Paxos>&, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);
  static bool ReadsOnly(const Operation& operation) { return operation.starts_with("get"); }
  static std::span<const stampede::DefectInfo> Defects();
};

STAMPEDE_DECLARE_DRIVER(Paxos);

#endif  // STAMPEDE_EXAMPLES_PAXOS_PAXOS_H_
