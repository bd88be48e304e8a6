// The options that go with --maelstrom, and the cluster that they describe.
#ifndef STAMPEDE_MAELSTROM_OPTIONS_H_
#define STAMPEDE_MAELSTROM_OPTIONS_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/binaries/cluster_file.h"
#include "stampede/core/enum_names.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"

namespace stampede::maelstrom {

enum class Topology : std::uint8_t { kGrid, kLine, kTotal, kTree, kTree2, kTree3, kTree4 };
constexpr auto EnumNames(Topology) {
  return Names("grid", "line", "total", "tree", "tree2", "tree3", "tree4");
}

// What a ClusterPlan has no place for.
struct Options {
  std::uint16_t node_count = 5;
  Topology topology = Topology::kGrid;
  bool subtracts = false;  // the workload is pn-counter
  std::vector<std::string> message_types;
  std::optional<Load> load = {};
  std::optional<double> availability = {};  // 1: total
  bool has_clients = true;                  // false with --rate 0
};

// Those of this process.
Options& TheOptions();

// Fills in `options`. The plan has the most nodes that a run can have, so that a scenario or the
// shrinker may choose another number. An error names the option.
absl::StatusOr<binaries::ClusterPlan> ReadOptions(const std::string& command,
                                                  std::map<std::string, std::string> given,
                                                  Options& options);

}  // namespace stampede::maelstrom

#endif  // STAMPEDE_MAELSTROM_OPTIONS_H_
