// cluster_redis as an unchanged program on the simulated libc. So its log, its framing and its
// connections meet the faults that its protocol has met.
#ifndef STAMPEDE_EXAMPLES_CLUSTER_HUNT_SERVERS_H_
#define STAMPEDE_EXAMPLES_CLUSTER_HUNT_SERVERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/posix/posix.h"
#include "stampede/replay/driver/new_protocol_driver.h"

STAMPEDE_DECLARE_PROGRAM(redis);

struct RedisServer {
  static constexpr std::string_view kName = "servers";
  static constexpr auto kMain = stampede_main_redis;
  static constexpr std::uint16_t kPort = 7000;
  static constexpr auto kVerbs = stampede::Names("get", "put", "append");
  static constexpr stampede::Duration kPatience = stampede::Milliseconds(300);

  enum class Defect : std::uint8_t { kNone, kNoSync };
  friend constexpr auto EnumNames(Defect) { return stampede::Names("none", "no-sync"); }
  // Limits so low that a run reaches them.
  enum class Knob : std::uint8_t { kCompacts, kSnapshots, kSmallReads, kSmallQueues, kRecords };
  friend constexpr auto EnumNames(Knob) {
    return stampede::Names("compacts", "snapshots", "small-reads", "small-queues", "records");
  }

  static stampede::posix::Command CommandOf(const auto& context) {
    const std::string self = context.self.ToString();
    std::string peers = "--peers=";
    for (std::uint16_t replica = 0; replica < context.replicas; ++replica)
      peers += (replica == 0 ? "" : ",") + stampede::posix::AddressOf(replica) + ":7100";
    stampede::posix::Command command{
        {"--id=" + self, peers,
         "--redis=" + stampede::posix::AddressOf(context.self.index()) + ":7000",
         "--data=/data/" + self, "--pool=2", "--clients=32", "--preallocate=600",
         "--reconnect=10ms", "--patience=400ms"}};
    std::vector<std::string>& flags = command.arguments;
    flags.emplace_back(context.IsOn(Knob::kSmallReads) ? "--read-buffer=16" : "--read-buffer=1k");
    if (context.IsOn(Knob::kCompacts)) flags.emplace_back("--compact-after=200");
    if (context.IsOn(Knob::kSnapshots)) flags.emplace_back("--set=snapshot_interval=4");
    if (context.IsOn(Knob::kSmallQueues)) flags.emplace_back("--queue-limit=1k");
    if (context.IsOn(Knob::kRecords)) flags.emplace_back("--record=/records");
    if (context.config.defect == Defect::kNoSync) flags.emplace_back("--no-sync");
    return command;
  }

  static std::string Encode(const stampede::posix::Request& request) {
    const auto bulk = [](const std::string& word) {
      return std::string("$").append(std::to_string(word.size())).append("\r\n" + word + "\r\n");
    };
    if (request.verb == "get") return "*2\r\n" + bulk("GET") + bulk(request.key);
    return "*3\r\n" + bulk(request.verb == "put" ? "SET" : "APPEND") + bulk(request.key) +
           bulk(request.value);
  }

  static stampede::posix::Reply Decode(const stampede::posix::Request&, std::string& received) {
    using stampede::posix::Reply;
    std::string rest = received;
    std::optional<std::string> line = stampede::posix::TakeLine(rest);
    if (!line.has_value()) return Reply::Incomplete();
    if (line->starts_with('-')) return Reply::Unknown();
    if (*line == "$-1") {
      line = "";
    } else if (line->starts_with('$')) {
      line = stampede::posix::TakeLine(rest);
    } else if (*line == "+OK" || line->starts_with(':')) {
      line = "ok";
    }
    if (!line.has_value()) return Reply::Incomplete();
    received = rest;
    return Reply::Result(*line);
  }
};

using Servers = stampede::Posix<RedisServer>;
STAMPEDE_DECLARE_DRIVER(Servers);

#endif  // STAMPEDE_EXAMPLES_CLUSTER_HUNT_SERVERS_H_
