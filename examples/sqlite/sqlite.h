// One node that runs server.c, with Debian's libsqlite3.so and its own Unix VFS.
#ifndef STAMPEDE_EXAMPLES_SQLITE_SQLITE_H_
#define STAMPEDE_EXAMPLES_SQLITE_SQLITE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "stampede/posix/posix.h"
#include "stampede/replay/driver/new_protocol_driver.h"

STAMPEDE_DECLARE_PROGRAM(server);

struct Server {
  static constexpr std::string_view kName = "sqlite";
  static constexpr auto kMain = stampede_main_server;
  static constexpr std::uint16_t kPort = 7000;
  static constexpr std::uint16_t kReplicas = 1;
  static constexpr bool kSyncsFail = false;  // the table is about crashes

  enum class JournalMode : std::uint8_t { kDelete, kTruncate, kPersist, kWal, kMemory, kOff };
  friend constexpr auto EnumNames(JournalMode) {
    return stampede::Names("delete", "truncate", "persist", "wal", "memory", "off");
  }
  enum class Synchronous : std::uint8_t { kExtra, kFull, kNormal, kOff };
  friend constexpr auto EnumNames(Synchronous) {
    return stampede::Names("extra", "full", "normal", "off");
  }
  struct Config {
    JournalMode journal_mode = JournalMode::kDelete;
    Synchronous synchronous = Synchronous::kFull;
    stampede::hosted::FileSystemKind file_system = stampede::hosted::FileSystemKind::kPosix;
    STAMPEDE_FIELDS(Config, journal_mode, synchronous, file_system)
  };

  static stampede::posix::Command CommandOf(const auto& context) {
    const Config& config = context.config;
    return {.arguments = {"/data/keys.db", std::string(stampede::EnumName(config.journal_mode)),
                          std::string(stampede::EnumName(config.synchronous))},
            .folders = {"/data"}};
  }
  static std::string Encode(const stampede::posix::Request& request) {
    return std::string(request.operation) + "\n";
  }
  static stampede::posix::Reply Decode(const stampede::posix::Request&, std::string& received) {
    const std::optional<std::string> line = stampede::posix::TakeLine(received);
    return line ? stampede::posix::Reply::Result(*line) : stampede::posix::Reply::Incomplete();
  }
};

using Sqlite = stampede::Posix<Server>;
STAMPEDE_DECLARE_DRIVER(Sqlite);

#endif  // STAMPEDE_EXAMPLES_SQLITE_SQLITE_H_
