// A chain of replicas in two versions. Version 1 keeps values as numbers. Version 2 keeps them as
// text, and adds a checksum to its messages. It still writes the numbers, for version 1 to read.
#ifndef STAMPEDE_EXAMPLES_UPGRADE_STORE_H_
#define STAMPEDE_EXAMPLES_UPGRADE_STORE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "stampede/harness/protocol.h"

struct Store : stampede::harness::WithWorkload<Store> {
  static constexpr std::string_view kName = "upgrade";
  static constexpr stampede::Versions kVersions = {.oldest = 1, .newest = 2, .rolls_back = true};
  static constexpr stampede::harness::WorkloadSpec kWorkload = {
      .kind = stampede::harness::WorkloadKind::kKv, .repeats = true};
  using Request = stampede::harness::Request;
  using Reply = stampede::harness::Reply;
  using Context = stampede::StepContext<Store>;
  using Effects = stampede::Effects<Store>;

  enum class Defect : std::uint8_t {
    kNone,
    kSendsOnlyText,
    kStoresOnlyText,
    kSkipsMigration,
    kDemandsChecksum
  };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "sends-only-text", "stores-only-text", "skips-migration",
                           "demands-checksum");
  }

  struct Cell {
    std::int64_t number = 0;
    std::optional<std::string> text;
    STAMPEDE_FIELDS(Cell, number, text)
    STAMPEDE_SINCE(2, text)
  };
  struct Update {
    std::uint64_t sequence = 0;
    std::string key;
    Cell cell;
    std::optional<std::uint64_t> checksum;
    STAMPEDE_FIELDS(Update, sequence, key, cell, checksum)
    STAMPEDE_SINCE(2, checksum)
  };
  struct Ack {
    std::uint64_t sequence = 0;
    STAMPEDE_FIELDS(Ack, sequence)
  };
  using Message = std::variant<Request, Reply, Update, Ack>;
  enum class Timer : std::uint8_t { kResend, kAskAgain };
  friend constexpr auto EnumNames(Timer) { return stampede::Names("resend", "ask-again"); }

  struct Durable {
    std::uint64_t sequence = 0;  // of the latest update
    std::string key;             // that it has changed
    std::map<std::string, Cell> data;
    std::map<std::uint16_t, Reply> answers;  // of the head: the latest for each client
    STAMPEDE_FIELDS(Durable, sequence, key, data, answers)
  };
  struct Replica {
    Durable stored;
    bool waits = false;                      // the head, until the tail has the latest update
    std::map<std::uint16_t, Request> queue;  // of the head: the latest of each client
    STAMPEDE_FIELDS(Replica, stored, waits, queue)
  };

  // Each update needs all replicas.
  static stampede::FaultBudget Budget(const stampede::Cluster<Store>&) {
    return {.crashes = 0, .restarts = true};
  }
  static stampede::ReplicaSet CanProgress(const stampede::Cluster<Store>&,
                                          stampede::ReplicaSet members,
                                          const stampede::Connectivity& links) {
    return links.whole() ? members : stampede::ReplicaSet();
  }

  static void OnStart(const Context& context, Replica& self, const stampede::Boot<Store>& boot,
                      Effects& out);
  static void OnMessage(const Context& context, Replica& self, stampede::NodeId from,
                        const Request& request, Effects& out);
  static void OnMessage(const Context& context, Replica& self, stampede::NodeId from,
                        const Update& update, Effects& out);
  static void OnMessage(const Context& context, Replica& self, stampede::NodeId from,
                        const Ack& ack, Effects& out);
  static void OnTimer(const Context& context, Replica& self, Timer timer, Effects& out);
};

#endif  // STAMPEDE_EXAMPLES_UPGRADE_STORE_H_
