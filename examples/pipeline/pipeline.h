// A source stores what clients add, and streams it through a relay to tables, which clients read.
#ifndef STAMPEDE_EXAMPLES_PIPELINE_PIPELINE_H_
#define STAMPEDE_EXAMPLES_PIPELINE_PIPELINE_H_

#include <cstdint>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/disk.h"
#include "stampede/harness/protocol.h"
#include "stampede/replay/driver/new_protocol_driver.h"

struct Pipeline : stampede::harness::WithWorkload<Pipeline> {
  static constexpr stampede::harness::WorkloadSpec kWorkload = {
      .kind = stampede::harness::WorkloadKind::kSet,
      .promise = stampede::harness::Promise::kEventual};
  static constexpr stampede::Network kNetwork = stampede::Network::kOrdered;
  static constexpr stampede::LayoutRole kLayout[] = {
      {.name = "source"}, {.name = "relay"}, {.name = "table", .size = {1, 2}, .crashes = 0}};
  static stampede::ReplicaSet Servers(const stampede::Context<Pipeline>& context,
                                      const stampede::harness::Operation& operation) {
    return context.group(operation.ReadsOnly() ? "table" : "source").members();
  }

  enum class Defect : std::uint8_t { kNone, kIgnoresBreaks, kStreamsBeforeSync, kAppendsBlindly };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "ignores-breaks", "streams-before-sync", "appends-blindly");
  }
  enum class Timer : std::uint8_t { kSubscribe, kAskAgain };
  friend constexpr auto EnumNames(Timer) { return stampede::Names("subscribe", "ask-again"); }

  // Asks for the log from this offset on, and for all that is appended later.
  struct Subscribe {
    std::uint64_t offset = 0;
    STAMPEDE_FIELDS(Subscribe, offset)
  };
  struct Entries {
    std::uint64_t offset = 0;
    std::vector<std::int64_t> elements;
    STAMPEDE_FIELDS(Entries, offset, elements)
  };
  using Request = stampede::harness::Request;
  using Message = std::variant<Request, stampede::harness::Reply, Subscribe, Entries,
                               stampede::ConnectionBroke>;

  // Only the source writes to its disk. The other stages refill after a restart.
  struct Durable {
    stampede::DiskLog<std::int64_t> log;
    STAMPEDE_FIELDS(Durable, log)
  };
  struct Replica {
    std::vector<std::int64_t> log;
    std::set<stampede::NodeId> subscribers;
    STAMPEDE_FIELDS(Replica, log, subscribers)
  };

  using Context = stampede::StepContext<Pipeline>;
  using Effects = stampede::Effects<Pipeline>;
  using NodeId = stampede::NodeId;
  static void OnStart(const Context&, Replica&, const stampede::Boot<Pipeline>&, Effects&);
  static void OnTimer(const Context&, Replica&, Timer, Effects&);
  static void OnMessage(const Context&, Replica&, NodeId, const Request&, Effects&);
  static void OnMessage(const Context&, Replica&, NodeId, const Subscribe&, Effects&);
  static void OnMessage(const Context&, Replica&, NodeId, const Entries&, Effects&);
  static void OnMessage(const Context&, Replica&, NodeId, const stampede::ConnectionBroke&,
                        Effects&);

  static bool CopiesTheSource(const stampede::Observation<Pipeline>& seen);
  static std::string Undelivered(const stampede::Observation<Pipeline>& seen);
  using Invariants =
      stampede::InvariantSet<Pipeline, stampede::Always<"copies-the-source", CopiesTheSource>,
                             stampede::Eventually<"delivered", Undelivered, 10>>;
};

STAMPEDE_DECLARE_DRIVER(Pipeline);

#endif  // STAMPEDE_EXAMPLES_PIPELINE_PIPELINE_H_
