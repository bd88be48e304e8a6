// The persistent description of a hunt: the options that define its runs, and the build used.
#ifndef STAMPEDE_HUNT_FOLDER_HUNT_DESCRIPTION_H_
#define STAMPEDE_HUNT_FOLDER_HUNT_DESCRIPTION_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "stampede/core/fields.h"
#include "stampede/hunt/folder/protocol_outline.h"
#include "stampede/hunt/runs/run_ranges.h"
#include "stampede/scenarios/stored_limits.h"

namespace stampede {

// One part of a hunt that is split among several processes.
struct Shard {
  std::uint64_t index = 0;
  std::uint64_t count = 1;
  STAMPEDE_FIELDS(Shard, index, count)
};

// In HuntDescription::build, these precede the digest of a hunt's start, and the id of its
// baseline.
inline constexpr const char* kStartInBuild = "scenario-";
inline constexpr const char* kBaselineInBuild = "baseline-";

// The contents of hunt.json.
struct HuntDescription {
  static constexpr std::uint64_t kVersion = 1;

  std::uint64_t version = kVersion;  // of the format
  std::string protocol;
  std::string options;  // the options that affect the runs, in command-line form
  std::uint64_t hunt_seed = 0;
  RunRange runs = {0, ~std::uint64_t{0}};  // of the whole hunt
  std::optional<Shard> shard;              // this folder's part of `runs`; nullopt: all
  std::uint64_t repeat_every = 0;
  std::string build;                            // see BuildId()
  bool several_builds = false;                  // another build has resumed the hunt
  std::string stampede;                         // Stampede's version
  std::string command;                          // the command that began the hunt
  std::string began;                            // UTC
  std::optional<ProtocolOutline> outline = {};  // see CompleteSummary()
  // The latest ones: unlike `options`, they may change when the hunt resumes. Nullopt: unknown.
  std::optional<StoredLimits> limits = {};
  std::map<std::string, std::string> node_options = {};  // those that go with --maelstrom
  std::string start_directory = {};  // the working directory, if `options` name a file
  STAMPEDE_FIELDS(HuntDescription, version, protocol, options, hunt_seed, runs, shard, repeat_every,
                  build, several_builds, stampede, command, began, outline, limits, node_options,
                  start_directory)

  RunRange part() const {
    return shard.has_value() ? PartOf(runs, shard->index, shard->count) : runs;
  }
};

// Describes how two hunts differ; empty if they make the same runs. Does not compare their builds.
std::string DifferenceOf(const HuntDescription& there, const HuntDescription& here);

// Identifies this program's build. Two programs with the same id make the same runs.
std::string BuildId();

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_HUNT_DESCRIPTION_H_
