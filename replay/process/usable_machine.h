// The cores and memory that this process may use, which may be less than the machine has.
#ifndef STAMPEDE_REPLAY_PROCESS_USABLE_MACHINE_H_
#define STAMPEDE_REPLAY_PROCESS_USABLE_MACHINE_H_

#include <cstdint>
#include <optional>
#include <string>

namespace stampede {

// How many threads can run at once: the cores in the process's affinity mask (taskset, cpuset), or
// fewer if a cgroup has a processor quota. A fractional quota is rounded up. At least 1.
unsigned UsableCores();

// The lowest memory limit of this process and its source: a cgroup, ulimit -v, or the machine.
struct MemoryLimit {
  std::uint64_t bytes = ~std::uint64_t{0};
  std::string set_by;
};
MemoryLimit UsableMemory();

namespace internal {

// The limits of this process's cgroups and their ancestors, for cgroup versions 1 and 2. `root` is
// a prefix for /proc and /sys, for tests.
std::optional<double> CgroupCores(const std::string& root = "");
std::optional<MemoryLimit> CgroupMemory(const std::string& root = "");

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_USABLE_MACHINE_H_
