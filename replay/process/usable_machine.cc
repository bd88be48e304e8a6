#include "stampede/replay/process/usable_machine.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <fstream>
#include <sched.h>
#include <string_view>
#include <sys/resource.h>
#include <unistd.h>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"

namespace stampede {
namespace {

bool Lists(const std::string& list, std::string_view name) {
  const std::vector<std::string> names = absl::StrSplit(list, ',');
  return std::find(names.begin(), names.end(), name) != names.end();
}

// Decodes the octal escapes of a path in /proc/self/mountinfo, such as \040 for a space.
std::string Unescaped(const std::string& text) {
  std::string plain;
  return absl::CUnescape(text, &plain) ? plain : text;
}

// The path of the process's cgroup in the tree of `controller`, or in the version 2 tree if
// `controller` is empty. "/" if the system does not report it.
std::string CgroupOf(const std::string& root, std::string_view controller) {
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string group; std::getline(groups, group);) {  // 4:cpu,cpuacct:/ci/job
    const std::size_t first = group.find(':');
    const std::size_t second = group.find(':', first + 1);
    if (second == std::string::npos) continue;
    const std::string controllers = group.substr(first + 1, second - first - 1);
    if (controller.empty() ? controllers.empty() : Lists(controllers, controller)) {
      return group.substr(second + 1);
    }
  }
  return "/";
}

// The folders of the process's cgroup and of those above it, as far as they are mounted. Version 2
// has one tree of groups; in version 1 each controller has its own. See cgroups(7).
std::vector<std::string> GroupFolders(const std::string& root, std::string_view controller) {
  std::vector<std::string> folders;
  std::ifstream mounts(root + "/proc/self/mountinfo");
  for (std::string mount; std::getline(mounts, mount);) {
    // 36 35 0:29 ROOT POINT options [fields] - TYPE source OPTIONS
    const std::vector<std::string> fields = absl::StrSplit(mount, ' ');
    const auto dash = std::find(fields.begin(), fields.end(), "-");
    if (fields.size() < 6 || fields.end() - dash < 4) continue;
    const bool v2 = dash[1] == "cgroup2";
    if (!v2 && (dash[1] != "cgroup" || !Lists(dash[3], controller))) continue;
    const std::string point = root + Unescaped(fields[4]);
    // A container may see only a part of the tree.
    const std::string top = fields[3] == "/" ? "" : Unescaped(fields[3]);
    std::string group = CgroupOf(root, v2 ? "" : controller) + "/";
    group =
        group.starts_with(top + "/") ? group.substr(top.size(), group.size() - top.size() - 1) : "";
    for (; group.size() > 1; group.resize(group.rfind('/'))) folders.push_back(point + group);
    folders.push_back(point);
  }
  return folders;
}

// The numbers in a cgroup file; empty if the file is missing or says "max".
std::vector<double> Numbers(const std::string& path) {
  std::ifstream file(path);
  std::vector<double> numbers;
  for (double number = 0; file >> number;) numbers.push_back(number);
  return numbers;
}

unsigned CoresByAffinity() {
  // A set for 1024 processors is too small for some machines.
  for (std::size_t most = 1024; most <= (std::size_t{1} << 20); most *= 2) {
    cpu_set_t* const set = CPU_ALLOC(most);
    const std::size_t size = CPU_ALLOC_SIZE(most);
    const bool known = sched_getaffinity(0, size, set) == 0;
    const int cores = known ? CPU_COUNT_S(size, set) : 0;
    CPU_FREE(set);
    if (known) return static_cast<unsigned>(std::max(1, cores));
  }
  return 1;
}

}  // namespace

namespace internal {

std::optional<double> CgroupCores(const std::string& root) {
  std::optional<double> least;
  for (const std::string& folder : GroupFolders(root, "cpu")) {
    std::vector<double> quota = Numbers(folder + "/cpu.max");  // and its period
    if (quota.empty()) {
      quota = Numbers(folder + "/cpu.cfs_quota_us");
      const auto period = Numbers(folder + "/cpu.cfs_period_us");
      quota.insert(quota.end(), period.begin(), period.end());
    }
    if (quota.size() != 2 || quota[0] <= 0 || quota[1] <= 0) continue;
    least = std::min(least.value_or(quota[0] / quota[1]), quota[0] / quota[1]);
  }
  return least;
}

std::optional<MemoryLimit> CgroupMemory(const std::string& root) {
  std::optional<MemoryLimit> least;
  for (const std::string& folder : GroupFolders(root, "memory")) {
    for (const char* name : {"/memory.max", "/memory.limit_in_bytes"}) {
      const auto limit = Numbers(folder + name);
      if (limit.size() != 1 || limit[0] < 0) continue;
      const auto bytes = limit[0] < 0x1p63 ? static_cast<std::uint64_t>(limit[0]) : ~0ull;
      if (!least.has_value() || bytes < least->bytes) least = {bytes, folder + name};
    }
  }
  return least;
}

}  // namespace internal

unsigned UsableCores() {
  const unsigned cores = CoresByAffinity();
  const auto quota = internal::CgroupCores();
  if (!quota.has_value() || *quota >= cores) return cores;
  return static_cast<unsigned>(std::max(1.0, std::ceil(*quota)));
}

MemoryLimit UsableMemory() {
  const auto pages = static_cast<std::uint64_t>(sysconf(_SC_PHYS_PAGES));
  MemoryLimit least = {pages * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE)), "the machine"};
  if (const auto group = internal::CgroupMemory(); group && group->bytes < least.bytes) {
    least = *group;
  }
  rlimit limit{};
  if (getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur < least.bytes) {
    least = {limit.rlim_cur, "ulimit -v"};
  }
  return least;
}

}  // namespace stampede
