// What each group replicates: the shards that it holds. A shard is one key.
#ifndef STAMPEDE_EXAMPLES_SHARDS_MACHINE_H_
#define STAMPEDE_EXAMPLES_SHARDS_MACHINE_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"

enum class Defect : std::uint8_t {
  kNone,
  kFrozenReads,
  kCopiesBeforeFreeze,
  kInstallsAgain,
  kOldDrop,
  kDropsBeforeInstall,
  kTableStaysBehind,
  kRetryIsNew,
  kForgetsMove,
  kDropsWhateverIsFrozen,
};
constexpr auto EnumNames(Defect) {
  return stampede::Names("none", "frozen-reads", "copies-before-freeze", "installs-again",
                         "old-drop", "drops-before-install", "table-stays-behind", "retry-is-new",
                         "forgets-move", "drops-whatever-is-frozen");
}

inline constexpr std::string_view kElsewhere = "elsewhere";

// Clients ask, and are answered "=VALUE", "ok" or kElsewhere:
//   get KEY CLIENT NUMBER;  put KEY VALUE CLIENT NUMBER;  append KEY VALUE CLIENT NUMBER
// The master asks, with the number of its move as the epoch:
//   freeze KEY EPOCH       stops serving; answers the shard as a text
//   copy KEY EPOCH         only answers that text
//   install KEY EPOCH TEXT serves it
//   drop KEY EPOCH         forgets a frozen shard
struct Machine {
  struct Config {
    Defect planted = Defect::kNone;
    STAMPEDE_FIELDS(Config, planted)
  };
  struct Shard {
    std::uint64_t epoch = 0;
    bool serves = false;
    std::string value;
    std::map<std::string, std::uint64_t> done;  // the number of each client's latest write
    STAMPEDE_FIELDS(Shard, epoch, serves, value, done)
  };

  Config config;
  std::map<std::string, Shard> shards = {};
  STAMPEDE_FIELDS(Machine, config, shards)

  std::string Apply(std::string_view operation);
};

#endif  // STAMPEDE_EXAMPLES_SHARDS_MACHINE_H_
