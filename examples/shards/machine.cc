#include "machine.h"

#include <sstream>
#include <string>

namespace {

using Shard = Machine::Shard;

// "=VALUE CLIENT NUMBER CLIENT NUMBER ..."
std::string TextOf(const Shard& shard, Defect planted) {
  std::string text = "=" + shard.value;
  if (planted == Defect::kTableStaysBehind) return text;
  for (const auto& [client, number] : shard.done)
    text += " " + client + " " + std::to_string(number);
  return text;
}

Shard ShardIn(std::istream& words, std::uint64_t epoch) {
  Shard shard{epoch, true, "", {}};
  words >> shard.value;
  shard.value.erase(0, 1);
  for (std::string client; words >> client;) words >> shard.done[client];
  return shard;
}

std::string Write(const std::string& verb, std::istream& words, Shard& shard) {
  std::string value;
  std::string client;
  std::uint64_t number = 0;
  words >> value >> client >> number;
  if (!shard.serves) return std::string(kElsewhere);
  // A client that has waited too long asks the other group too. The shard may be in each in turn.
  if (number <= shard.done[client]) return "ok";
  shard.done[client] = number;
  shard.value = verb == "put" ? value : shard.value + value;
  return "ok";
}

// A drop is for the copy of its own move. That the shard is frozen is not enough:
//   1. A drop is late, and the master restarts. The shard comes back, and is frozen for a new move.
//   2. The master crashes before the install. If the late drop counted, no copy would be left.
bool MayDrop(const Shard& shard, std::uint64_t epoch, Defect planted) {
  if (planted == Defect::kDropsWhateverIsFrozen) return !shard.serves;
  return epoch == shard.epoch || planted == Defect::kOldDrop;
}

// The epoch fences off what an earlier life of the master has asked.
std::string Move(const std::string& verb, std::istream& words, Defect planted, Shard& shard) {
  std::uint64_t epoch = 0;
  words >> epoch;
  if (verb == "freeze" && epoch > shard.epoch) {
    shard.epoch = epoch;
    shard.serves = false;
  } else if (verb == "install" &&
             (epoch > shard.epoch || (epoch == shard.epoch && planted == Defect::kInstallsAgain))) {
    shard = ShardIn(words, epoch);
  } else if (verb == "drop" && MayDrop(shard, epoch, planted)) {
    shard = {shard.epoch, shard.serves, "", {}};
  }
  return verb == "freeze" || verb == "copy" ? TextOf(shard, planted) : "ok";
}

}  // namespace

std::string Machine::Apply(std::string_view operation) {
  std::istringstream words{std::string(operation)};
  std::string verb;
  std::string key;
  words >> verb >> key;
  if (verb == "put" || verb == "append") return Write(verb, words, shards[key]);
  if (verb != "get") return Move(verb, words, config.planted, shards[key]);
  const auto shard = shards.find(key);
  if (shard == shards.end()) return std::string(kElsewhere);
  const bool stale = config.planted == Defect::kFrozenReads && !shard->second.value.empty();
  return shard->second.serves || stale ? "=" + shard->second.value : std::string(kElsewhere);
}
