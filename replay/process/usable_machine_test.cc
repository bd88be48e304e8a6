// What a process may use of its machine, and not what the machine has.
#include "stampede/replay/process/usable_machine.h"

#include <filesystem>
#include <fstream>
#include <map>
#include <sched.h>
#include <string>

#include "gtest/gtest.h"
#include "stampede/replay/process/machine.h"

namespace stampede {
namespace {

// A tree of files that stands for /proc and /sys.
std::string Root(const std::map<std::string, std::string>& files) {
  const std::string root =
      testing::TempDir() + "/" + testing::UnitTest::GetInstance()->current_test_info()->name();
  std::filesystem::remove_all(root);
  for (const auto& [path, text] : files) {
    const std::filesystem::path file = root + path;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text << "\n";
  }
  return root;
}

TEST(UsableMachineTest, AProcessThatIsBoundToOneCoreHasOne) {
  cpu_set_t before;
  ASSERT_EQ(sched_getaffinity(0, sizeof(before), &before), 0);
  cpu_set_t one;
  CPU_ZERO(&one);
  int core = 0;
  while (!CPU_ISSET(core, &before)) ++core;
  CPU_SET(core, &one);
  ASSERT_EQ(sched_setaffinity(0, sizeof(one), &one), 0);
  EXPECT_EQ(UsableCores(), 1u);
  EXPECT_EQ(ThisMachine().cores, 1u);
  ASSERT_EQ(sched_setaffinity(0, sizeof(before), &before), 0);
  EXPECT_GE(UsableCores(), 1u);
  EXPECT_LE(UsableCores(), static_cast<unsigned>(CPU_COUNT(&before)));
}

TEST(UsableMachineTest, TheLowestQuotaOfAllLevelsCounts) {
  const std::string root =
      Root({{"/proc/self/mountinfo", "30 24 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw"},
            {"/proc/self/cgroup", "0::/user.slice/ci job/step"},
            {"/sys/fs/cgroup/user.slice/ci job/step/cpu.max", "800000 100000"},
            {"/sys/fs/cgroup/user.slice/ci job/cpu.max", "250000 100000"},
            {"/sys/fs/cgroup/user.slice/cpu.max", "max 100000"},
            {"/sys/fs/cgroup/user.slice/ci job/step/memory.max", "max"},
            {"/sys/fs/cgroup/user.slice/memory.max", "536870912"}});
  EXPECT_EQ(internal::CgroupCores(root), 2.5);
  const auto memory = internal::CgroupMemory(root);
  ASSERT_TRUE(memory.has_value());
  EXPECT_EQ(memory->bytes, 512u << 20);
  EXPECT_EQ(memory->set_by, root + "/sys/fs/cgroup/user.slice/memory.max");
}

// As Docker does: the process is told its path on the host, and sees its own group as the top.
TEST(UsableMachineTest, AContainerOfVersion1SeesItsOwnGroup) {
  const std::string root =
      Root({{"/proc/self/mountinfo",
             "40 32 0:35 /docker/5f /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct\n"
             "41 32 0:36 /docker/5f /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory"},
            {"/proc/self/cgroup", "5:memory:/docker/5f\n4:cpu,cpuacct:/docker/5f\n0::/"},
            {"/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "50000"},
            {"/sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000"},
            {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "1073741824"}});
  EXPECT_EQ(internal::CgroupCores(root), 0.5);
  EXPECT_EQ(internal::CgroupMemory(root).value_or(MemoryLimit()).bytes, 1u << 30);
}

TEST(UsableMachineTest, NoQuotaIsNoLimit) {
  const std::string root =
      Root({{"/proc/self/mountinfo", "40 32 0:35 / /cg rw - cgroup cgroup rw,cpu"},
            {"/proc/self/cgroup", "4:cpu,cpuacct:/"},
            {"/cg/cpu.cfs_quota_us", "-1"},
            {"/cg/cpu.cfs_period_us", "100000"}});
  EXPECT_EQ(internal::CgroupCores(root), std::nullopt);
  EXPECT_EQ(internal::CgroupMemory(root).has_value(), false);
  EXPECT_EQ(internal::CgroupCores(root + "/nothing"), std::nullopt);
}

}  // namespace
}  // namespace stampede
