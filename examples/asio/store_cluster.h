// All that Stampede needs to know of the store: how to start it, and how its clients speak.
#ifndef STAMPEDE_EXAMPLES_ASIO_STORE_CLUSTER_H_
#define STAMPEDE_EXAMPLES_ASIO_STORE_CLUSTER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "stampede/posix/posix.h"
#include "stampede/replay/driver/new_protocol_driver.h"

STAMPEDE_DECLARE_PROGRAM(store);

struct Store {
  static constexpr std::string_view kName = "store";
  static constexpr auto kMain = stampede_main_store;
  static constexpr std::uint16_t kPort = 7000;
  static constexpr auto kVerbs = stampede::Names("get", "put", "append");
  static constexpr bool kRepeats = true;

  enum class Defect : std::uint8_t {
    kNone,
    kOneReadOneFrame,
    kRetryExecutesTwice,
    kStaleTimer,
    kNoSyncOfFolder,
    kNoSyncAfterRecovery,
    kRetriesFailedSync,
  };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "one-read-one-frame", "retry-executes-twice", "stale-timer",
                           "no-sync-of-folder", "no-sync-after-recovery", "retries-failed-sync");
  }

  static stampede::posix::Command CommandOf(const auto& context) {
    stampede::posix::Command command{
        .arguments = {"/data", std::to_string(context.self.index())},
        .environment = {"STORE_DEFECT=" + std::string(stampede::EnumName(context.config.defect))},
        .folders = {"/data"}};
    for (std::uint16_t replica = 0; replica < context.replicas; ++replica)
      command.arguments.push_back(absl::StrCat(stampede::posix::AddressOf(replica), ":", kPort));
    return command;
  }

  static std::string Encode(const stampede::posix::Request& request) {
    if (request.verb == "get") return absl::StrCat("get ", request.key, "\n");
    return absl::StrCat(request.verb, " ", request.client, " ", request.number, " ", request.key,
                        " ", request.value, "\n");
  }

  static stampede::posix::Reply Decode(const stampede::posix::Request&, std::string& received) {
    using stampede::posix::Reply;
    const std::optional<std::string> line = stampede::posix::TakeLine(received);
    if (!line.has_value()) return Reply::Incomplete();
    if (*line == "timeout") return Reply::Unknown();
    if (int to = 0; line->starts_with("ask ") && absl::SimpleAtoi(line->substr(4), &to))
      return Reply::Refused(to);
    return Reply::Result(line->starts_with("value ") ? line->substr(6) : *line);
  }
};

struct StoreCluster : stampede::Posix<Store, StoreCluster> {
  // The members of the chain do not change, so each must come back.
  static stampede::FaultBudget Budget(const stampede::Cluster<StoreCluster>&) {
    return {.crashes = 0, .restarts = true};
  }
};

STAMPEDE_DECLARE_DRIVER(StoreCluster);

#endif  // STAMPEDE_EXAMPLES_ASIO_STORE_CLUSTER_H_
