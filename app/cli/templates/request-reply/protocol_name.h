// Servers keep a sum for each key, and clients add to the sums. A request or its reply may be lost,
// so a client retries until it gets a reply. A request may arrive twice, so a server remembers its
// reply to each client's latest request ("at most once": Birrell and Nelson, "Implementing Remote
// Procedure Calls", TOCS 1984).
//
// A server writes the sum and the reply to disk before it replies.
#ifndef PROTOCOL_NAME_H_
#define PROTOCOL_NAME_H_

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <variant>

#include "stampede/core/protocol.h"

struct ProtocolName {
  static constexpr std::string_view kName = "protocol_name";
  static constexpr std::string_view kTitle = "requests and replies, executed at most once";

  enum class Defect : std::uint8_t { kNone, kExecutesTwice };
  friend constexpr auto EnumNames(Defect) {
    return std::to_array<std::string_view>({"none", "executes-twice"});
  }

  struct Config {
    Defect defect = Defect::kNone;
    stampede::Duration retry_every = stampede::Milliseconds(20);
    STAMPEDE_FIELDS(Config, defect, retry_every)
  };

  // A client gives its requests increasing numbers.
  struct Request {
    std::uint64_t number = 0;
    std::uint16_t key = 0;
    std::int64_t amount = 0;
    STAMPEDE_FIELDS(Request, number, key, amount)
  };
  struct Reply {
    std::uint64_t number = 0;  // the request's number
    std::int64_t sum = 0;      // the sum after the request
    STAMPEDE_FIELDS(Reply, number, sum)
  };
  using Message = std::variant<Request, Reply>;

  enum class Timer : std::uint8_t { kRetry };
  friend constexpr auto EnumNames(Timer) { return std::to_array<std::string_view>({"retry"}); }

  // A server's state on disk.
  struct Durable {
    std::map<std::uint16_t, std::int64_t> sums;  // by key
    std::map<stampede::NodeId, Reply> latest;    // by client
    STAMPEDE_FIELDS(Durable, sums, latest)
  };
  // A server's state in memory.
  struct Replica {
    Durable data;
    stampede::SyncToken syncs;
    STAMPEDE_FIELDS(Replica, data, syncs)
  };

  // An operation that a client's user invokes. Its result is the new sum.
  struct Operation {
    std::uint16_t key = 0;
    std::int64_t amount = 0;
    STAMPEDE_FIELDS(Operation, key, amount)
  };
  using Result = std::int64_t;

  // A client has at most one outstanding request.
  struct Client {
    bool waiting = false;
    Request request;  // the latest request
    STAMPEDE_FIELDS(Client, waiting, request)
  };

  using Context = stampede::StepContext<ProtocolName>;
  using Effects = stampede::Effects<ProtocolName>;
  using Boot = stampede::Boot<ProtocolName>;

  // The handlers of a server: one for each input type.
  static void OnStart(const Context&, Replica& self, const Boot&, Effects& out);
  static void OnMessage(const Context&, Replica& self, stampede::NodeId from, const Request&,
                        Effects& out);

  // The handlers of a client.
  static void OnStart(const Context&, Client& self, const Boot&, Effects& out);
  static void OnInvoke(const Context&, Client& self, const stampede::Invoke<ProtocolName>&,
                       Effects& out);
  static void OnMessage(const Context&, Client& self, stampede::NodeId from, const Reply&,
                        Effects& out);
  static void OnTimer(const Context&, Client& self, Timer, Effects& out);

  // Servers restart with their disks. No server may crash permanently, because no other server has
  // its sums. Clients do not crash: each unanswered operation may or may not have been executed,
  // which doubles the number of possible sums. Soon a wrong sum could not be detected.
  static stampede::FaultBudget Budget(const stampede::Cluster<ProtocolName>&) {
    return {.crashes = 0, .client_crashes = false};
  }

  // Generates a client's index-th operation for hunts.
  static Operation DrawOperation(const stampede::Cluster<ProtocolName>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);

  static std::span<const stampede::DefectInfo> Defects() {
    static constexpr stampede::DefectInfo kDefects[] = {
        {.name = "executes-twice",
         .what = "a server does not look whether it has executed a request before",
         .source = "planted to be found first",
         .invariant = "one-answer"}};
    return kDefects;
  }
};

#endif  // PROTOCOL_NAME_H_
