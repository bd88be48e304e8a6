#include "stampede/kernel/tasks/proc_files.h"

#include <algorithm>
#include <bit>
#include <functional>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "stampede/core/keyed_random.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/net/interfaces.h"
#include "stampede/kernel/tasks/machine.h"

namespace stampede::kernel {

// A folder is there if something is below it.
struct ProcFiles::Node {
  std::function<std::string()> text = nullptr;
  std::string target = {};                        // of a link
  std::shared_ptr<Description> description = {};  // that the link stands for
};

namespace {

constexpr std::pair<const char*, const char*> kSteadyFiles[] = {
    {"/proc/filesystems", "\text4\nnodev\tproc\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo",
     "MemTotal: 1048576 kB\nMemFree: 1048576 kB\nMemAvailable: 1048576 kB\nBuffers: 0 kB\nCached: "
     "0 kB\n"
     "SwapTotal: 0 kB\nSwapFree: 0 kB\n"},
    {"/proc/sys/fs/pipe-max-size", "1048576\n"},
    {"/proc/sys/kernel/osrelease", "6.1.0\n"},
    {"/proc/sys/kernel/pid_max", "4194304\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/net/ipv4/ip_local_port_range", "32768\t60999\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/proc/version", "Linux version 6.1.0 #1\n"},
};
constexpr std::pair<const char*, const char*> kSteadyLinks[] = {{"/dev/fd", "/proc/self/fd"},
                                                                {"/dev/stdin", "/proc/self/fd/0"},
                                                                {"/dev/stdout", "/proc/self/fd/1"},
                                                                {"/dev/stderr", "/proc/self/fd/2"},
                                                                {"/proc/mounts", "self/mounts"}};

std::string Repeated(int count, const std::function<std::string(int)>& line) {
  std::string text;
  for (int i = 0; i < count; ++i) text += line(i);
  return text;
}

std::string Terminated(const std::vector<std::string>& texts) {
  std::string all;
  for (const std::string& text : texts) all.append(text).push_back(0);
  return all;
}

std::string Uuid(std::uint64_t key) {
  const std::uint64_t a = Draw(key, 1);
  const std::uint64_t b = Draw(key, 2);
  return absl::StrFormat("%08x-%04x-4%03x-a%03x-%012x\n", a >> 32, a >> 16 & 0xFFFF, a & 0xFFF,
                         b >> 52, b & 0xFFFF'FFFF'FFFF);
}

// Anonymous memory is not among them.
std::string MapsOf(const Task& task) {
  std::map<Address, const Mapping*> latest;
  for (const Mapping& one : task.program.mappings) latest[one.begin] = &one;
  std::string text;
  for (const auto& [begin, one] : latest)
    absl::StrAppendFormat(&text, "%x-%x %s %08x 00:00 0 %s\n", begin, one->end,
                          one->is_code ? "r-xp" : "rw-p", one->offset, one->path);
  return text;
}

// The bits of `set`, as in "0-2,5".
std::string ListOf(std::uint64_t set) {
  std::vector<std::string> ranges;
  for (int at = 0; at < 64 && set >> at != 0;) {
    const int first = at + std::countr_zero(set >> at);
    at = first + std::countr_one(set >> first);
    ranges.push_back(at == first + 1 ? absl::StrCat(first) : absl::StrCat(first, "-", at - 1));
  }
  return absl::StrJoin(ranges, ",");
}

std::string TargetOf(const Description& description) {
  struct stat status = {};
  description.Stat(status);
  if (std::string path = description.Path(); !path.empty()) return path;
  if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) return "a file (deleted)";
  if (!S_ISSOCK(status.st_mode) && !S_ISFIFO(status.st_mode)) return "anon_inode:[other]";
  return absl::StrCat(S_ISSOCK(status.st_mode) ? "socket:[" : "pipe:[", status.st_ino, "]");
}

}  // namespace

std::map<std::string, ProcFiles::Node> ProcFiles::NodesAround(const std::string& path) const {
  std::map<std::string, Node> nodes;
  Machine& machine = machine_;
  const auto add = [&nodes](const std::string& at, const std::string& text) {
    nodes[at].text = [text] { return text; };
  };
  const auto uptime = [&machine] {
    return machine.env().Now() - LocalTime() + machine.system().clocks.uptime;
  };
  const int processors = machine.system().traits.processors;
  for (const auto& [at, text] : kSteadyFiles) add(at, text);
  for (const auto& [at, target] : kSteadyLinks) nodes[at].target = target;
  nodes["/proc/self"].target = absl::StrCat(machine.task().id);
  nodes["/proc/thread-self"].target =
      absl::StrCat(machine.task().id, "/task/", machine.thread().id);
  const std::uint64_t online = ~std::uint64_t{0} >> (64 - processors);
  for (const char* const set : {"online", "possible", "present"})
    add(absl::StrCat("/sys/devices/system/cpu/", set), ListOf(online) + "\n");
  // One socket, and a core for each processor. Servers start a worker for each core.
  add("/proc/cpuinfo", Repeated(processors, [processors](int i) {
        return absl::StrCat("processor\t: ", i, "\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000",
                            "\nphysical id\t: 0\nsiblings\t: ", processors, "\ncore id\t\t: ", i,
                            "\ncpu cores\t: ", processors, "\n\n");
      }));
  for (int i = 0; i < processors && IsAtOrBelow(path, "/sys"); ++i) {
    const std::string folder = absl::StrCat("/sys/devices/system/cpu/cpu", i, "/topology/");
    add(folder + "core_id", absl::StrCat(i, "\n"));
    add(folder + "physical_package_id", "0\n");
    const std::uint64_t own = std::uint64_t{1} << i;
    for (const auto& [name, set] :
         {std::pair("thread_siblings", own), std::pair("core_cpus", own),
          std::pair("core_siblings", online), std::pair("package_cpus", online)}) {
      add(folder + name, processors > 32
                             ? absl::StrFormat("%x,%08x\n", set >> 32, set & 0xFFFF'FFFF)
                             : absl::StrFormat("%x\n", set));
      add(folder + name + "_list", ListOf(set) + "\n");
    }
  }
  const std::int64_t boot =
      (machine.system().clocks.date - machine.system().clocks.uptime).microseconds() / 1'000'000;
  add("/proc/stat", Repeated(processors + 1, [](int i) {
                      return absl::StrCat("cpu", i == 0 ? " " : std::to_string(i - 1),
                                          " 0 0 0 0 0 0 0 0 0 0\n");
                    }) + absl::StrCat("btime ", boot, "\n"));
  add("/proc/sys/kernel/hostname",
      (machine.system().traits.host.empty() ? machine.node().ToString()
                                            : machine.system().traits.host) +
          "\n");
  nodes["/proc/uptime"].text = [uptime] {
    return absl::StrFormat("%d.00 0.00\n", uptime().microseconds() / 1'000'000);
  };
  nodes["/proc/sys/kernel/random/uuid"].text = [&machine] { return Uuid(machine.env().Random()); };
  nodes["/proc/sys/kernel/random/boot_id"].text = [&machine] {
    return Uuid(Draw(static_cast<std::uint64_t>(machine.id),
                     static_cast<std::uint64_t>(machine.system().clocks.uptime.microseconds())));
  };
  nodes["/proc/net/tcp"].text = [&machine] { return TableOfSockets(machine, SOCK_STREAM); };
  nodes["/proc/net/udp"].text = [&machine] { return TableOfSockets(machine, SOCK_DGRAM); };
  // It lists no address. Without any line, Java would refuse to listen on [::].
  add("/proc/net/if_inet6", "\n");

  for (const auto& task : machine.tasks()) {
    const std::string folder = absl::StrCat("/proc/", task->id);
    std::vector<std::pair<std::string, int>> folders = {{folder, task->id}};
    for (const auto& thread : machine.threads()) {
      if (thread->task == task && !thread->has_ended && IsAtOrBelow(path, folder))
        folders.emplace_back(absl::StrCat(folder, "/task/", thread->id), thread->id);
    }
    add(folder + "/comm", task->program.name + "\n");
    if (!IsAtOrBelow(path, folder)) continue;
    const char state = task->has_ended() ? 'Z' : task.get() == &machine.task() ? 'R' : 'S';
    const std::size_t threads = std::max<std::size_t>(folders.size() - 1, 1);
    for (const auto& [at, id] : folders) {
      add(at + "/comm", task->program.name + "\n");
      if (at != folder && !IsAtOrBelow(path, at)) continue;
      const auto thread = std::ranges::find(machine.threads(), id, &Thread::id);
      const std::uint64_t allowed =
          thread == machine.threads().end() ? online : (*thread)->processors & online;
      add(at + "/stat",
          absl::StrFormat(
              "%d (%s) %c %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 %d 16777216 4096 0 0 0 %d%s\n",
              id, task->program.name, state, task->parent, task->group, task->group, threads,
              task->started_at / 10'000'000, task->program.layout.stack_end - kPageBytes,
              Repeated(24, [allowed](int i) {  // proc(5): field 39 is the processor
                return absl::StrCat(" ", 29 + i == 39 ? std::countr_zero(allowed) : 0);
              })));
      add(at + "/statm", "4096 4096 0 0 0 0 0\n");
      add(at + "/status",
          absl::StrFormat(
              "Name:\t%s\nState:\t%c\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\nUid:"
              "\t1000\t1000\t1000\t1000\n"
              "Gid:\t1000\t1000\t1000\t1000\nVmSize:\t16384 kB\nVmRSS:\t16384 kB\nThreads:\t%d\n"
              "Cpus_allowed:\t%x\nCpus_allowed_list:\t%s\n",
              task->program.name, state, task->id, id, task->parent, threads, allowed,
              ListOf(allowed)));
    }
    const std::string mounts =
        "/dev/root / ext4 rw,noatime 0 0\nproc /proc proc rw 0 0\n"
        "/dev/data /data ext4 rw,noatime 0 0\nshm /dev/shm tmpfs rw 0 0\n";
    const std::string details =
        "1 0 0:1 / / rw,noatime - ext4 /dev/root rw\n2 1 0:3 / /proc rw - proc proc rw\n"
        "3 1 0:5 / /data rw,noatime - ext4 /dev/data rw\n4 1 0:6 / /dev/shm rw - tmpfs shm rw\n";
    add(folder + "/mounts", mounts);
    add(folder + "/mountinfo", details);
    add(folder + "/limits",
        absl::StrFormat(
            "Limit                     Soft Limit           Hard Limit           Units\n"
            "Max open files            %-20d %-20d files\n",
            task->own.most_descriptors, machine.MostDescriptors()));
    nodes[folder + "/cmdline"].text = [task] { return Terminated(task->program.arguments); };
    nodes[folder + "/environ"].text = [task] { return Terminated(task->program.environment); };
    nodes[folder + "/maps"].text = [task] { return MapsOf(*task); };
    if (task->has_ended()) continue;
    nodes[folder + "/exe"].target = task->program.path;
    nodes[folder + "/root"].target = "/";
    nodes[folder + "/cwd"].target =
        !task->own.mounted_folder.empty()
            ? task->own.mounted_folder
            : AbsolutePathOf(machine.volume().image(), task->own.folder);
    for (std::size_t number = 0; number < task->own.descriptors.size(); ++number) {
      if (const auto& open = task->own.descriptors[number].description)
        nodes[absl::StrCat(folder, "/fd/", number)] = {nullptr, TargetOf(*open), open};
    }
  }
  return nodes;
}

bool ProcFiles::Holds(const std::string& path) const {
  return IsAtOrBelow(path, "/proc") || IsAtOrBelow(path, "/sys") ||
         std::ranges::any_of(kSteadyLinks,
                             [&](const auto& link) { return IsAtOrBelow(path, link.first); });
}

// A link to what has no path stays; Look() and Open() follow it.
std::optional<std::string> ProcFiles::Follow(const std::string& path, bool also_last) const {
  for (const auto& [at, node] : NodesAround(path)) {
    if (node.target.empty() || !IsAtOrBelow(path, at) || (path == at && !also_last)) continue;
    if (node.target.starts_with('/')) return node.target + path.substr(at.size());
    if (node.description == nullptr) return "/proc/" + node.target + path.substr(at.size());
  }
  return std::nullopt;
}

Result ProcFiles::Look(File& file, bool follows) const {
  const std::map<std::string, Node> nodes = NodesAround(file.path);
  const auto found = nodes.find(file.path);
  const auto below = nodes.lower_bound(file.path + "/");
  file.status.st_dev = 3;
  file.status.st_ino = SubKey(0, file.path) >> 32;
  file.status.st_nlink = 1;
  file.status.st_uid = file.status.st_gid = Process::kUser;
  if (found == nodes.end()) {
    file.status.st_mode = S_IFDIR | 0555;
    // Sanitizers count the threads by it.
    std::vector<FolderEntry> entries;
    List(file.path, entries);
    file.status.st_nlink = 2 + entries.size();
    return below != nodes.end() && IsAtOrBelow(below->first, file.path) ? 0 : -ENOENT;
  }
  const Node& node = found->second;
  file.status.st_mode = node.text ? S_IFREG | 0444 : S_IFLNK | 0777;
  if (node.text) file.text = node.text();
  if (node.description != nullptr && follows) node.description->Stat(file.status = {});
  return 0;
}

Result ProcFiles::ReadLink(const std::string& path, std::string& target) const {
  target = NodesAround(path)[path].target;
  return target.empty() ? Mount::ReadLink(path, target) : 0;
}

Result ProcFiles::Open(Process& process, const std::string& path, int flags,
                       std::shared_ptr<Description>& opened) const {
  opened = NodesAround(path)[path].description;
  if (opened == nullptr) return Mount::Open(process, path, flags, opened);
  if (auto again = opened->OpenAgain(flags & (O_ACCMODE | O_APPEND | O_NONBLOCK)))
    opened = std::move(again);
  return 0;
}

void ProcFiles::List(const std::string& folder, std::vector<FolderEntry>& entries) const {
  if (!Holds(folder) && folder != "/" && folder != "/dev") return;
  for (const auto& [at, node] : NodesAround(folder)) AddIfBelow(folder, at, entries);
}

bool ProcFiles::IsSteady(const std::string& path) const {
  const std::string own = absl::StrCat("/proc/", machine_.task().id);
  return IsAtOrBelow(path, "/sys") || (IsAtOrBelow(path, own) && !IsAtOrBelow(path, own + "/fd")) ||
         path == "/proc/cpuinfo" || path == "/proc/self" ||
         std::ranges::any_of(kSteadyFiles, [&](const auto& one) { return path == one.first; });
}

}  // namespace stampede::kernel
