// The calls that ask about the machine and the user. A program may size its buffers by the answers,
// so they are the same wherever a run is replayed.
#include <cstring>
#include <sched.h>
#include <string>
#include <string_view>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

constexpr Result kMemory = Result{1} << 30;

std::string NameOfHost(Process& process) {
  const std::string& host = process.system().traits.host;
  return host.empty() ? process.node().ToString() : host;
}
Result HostName(Process& process, char* name, std::size_t size) {
  const std::string own = NameOfHost(process);
  if (own.size() >= size) return -ENAMETOOLONG;
  std::memcpy(name, own.c_str(), own.size() + 1);
  return 0;
}
Result SystemName(Process& process, utsname* name) {
  if (name == nullptr) return -EFAULT;
  const auto set = [](auto& field, std::string_view text) { text.copy(field, sizeof(field) - 1); };
  *name = {};
  set(name->sysname, "Linux");
  set(name->nodename, NameOfHost(process));
  set(name->release, "6.1.0");
  set(name->version, "#1");
  set(name->machine, process.is_alone() ? "simulated" : "x86_64");
  return 0;
}

Result User(Process&) {
  return Process::kUser;
}
Result BecomeUser(Process&, uid_t user) {
  return user == Process::kUser ? 0 : -EPERM;
}
Result Processors(Process& process) {
  return process.system().traits.processors;
}
Result Affinity(Process&, pid_t, std::size_t size, cpu_set_t* set) {
  if (size < sizeof(std::uint64_t)) return -EINVAL;
  CPU_ZERO_S(size, set);
  CPU_SET_S(0, size, set);
  return 0;
}

// Pages have the real size, because anonymous mappings are real.
Result Pages(Process&) {
  return kMemory / getpagesize();
}
Result SystemInfo(Process&, struct sysinfo* info) {
  *info = {};
  info->totalram = info->freeram = kMemory;
  info->mem_unit = info->procs = 1;
  return 0;
}

Result Configuration(Process& process, int name) {
  switch (name) {
    case _SC_NPROCESSORS_CONF:
    case _SC_NPROCESSORS_ONLN: return Processors(process);
    case _SC_PHYS_PAGES:
    case _SC_AVPHYS_PAGES: return Pages(process);
    case _SC_OPEN_MAX: return process.own().most_descriptors;
    case _SC_ARG_MAX: return 2 << 20;
    case _SC_CHILD_MAX:
    case _SC_SIGQUEUE_MAX: return 4'096;
    case _SC_LEVEL1_DCACHE_LINESIZE: return 64;
    default: break;
  }
  // glibc answers 0 where it knows nothing of a cache.
  if (_SC_LEVEL1_ICACHE_SIZE <= name && name <= _SC_LEVEL4_CACHE_LINESIZE) return 0;
  return sysconf(name);
}

}  // namespace

void AddMachineCalls(CallTable& table) {
  using enum Call;
  table.Add<HostName>(k_gethostname, k___gethostname_chk);
  table.Add<SystemName>(k_uname).Is(STAMPEDE_CALL(uname), {kOut<utsname>});
  table.Add<User>(k_getuid, k_geteuid, k_getgid, k_getegid)
      .Is(STAMPEDE_CALL(getuid))
      .Is(STAMPEDE_CALL(geteuid))
      .Is(STAMPEDE_CALL(getgid))
      .Is(STAMPEDE_CALL(getegid));
  table.Add<BecomeUser>(k_setuid, k_seteuid, k_setgid, k_setegid);
  table.Add<Processors>(k_get_nprocs, k_get_nprocs_conf);
  table.Add<Affinity>(k_sched_getaffinity);
  table.Add<Succeed>(k_sched_getcpu);
  table.Add<Pages>(k_get_phys_pages, k_get_avphys_pages);
  table.Add<SystemInfo>(k_sysinfo).Is(STAMPEDE_CALL(sysinfo), {kOut<struct sysinfo>});
  table.Add<Configuration, Fails::kNever>(k_sysconf);
}

}  // namespace stampede::kernel
