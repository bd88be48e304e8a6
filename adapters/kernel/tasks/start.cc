// How programs start. Linking Redis takes as long as a thousand of its calls, and Python's imports
// far longer. So the first start of a command on a node runs it for as long as it only loads
// itself, and sees nothing that differs from run to run. All starts are forks of that process.
#include <algorithm>
#include <filesystem>
#include <linux/futex.h>
#include <map>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "absl/strings/ascii.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/tasks/dispatch.h"
#include "stampede/kernel/tasks/machine.h"

namespace stampede::kernel {
namespace {

void ProtectRandomBytes(const Task& task, int protection) {
  task.guest->Remap({SYS_mprotect, static_cast<std::int64_t>(task.program.layout.random),
                     kPageBytes, protection});
}

}  // namespace

struct Machine::Loaded {
  struct Open {
    int number = 0;
    bool closes_on_exec = false;
    std::optional<Mount::File> file;  // without one it is an empty epoll
  };
  std::unique_ptr<Guest> guest;
  Task::Program program;
  Thread::Context context{};
  std::vector<Open> files;
  int most_descriptors = 0;
};

// --- exec ----------------------------------------------------------------------------------------

Result Machine::OpenExecutable(const std::string& path, Executable& opened) {
  const Place place = Resolve(*this, AT_FDCWD, path.c_str());
  struct stat status = {};
  if (const Result missing = StatOf(*this, place, status)) return missing;
  if (!S_ISREG(status.st_mode)) return -EACCES;
  if (place.mount == nullptr) {
    opened = {shared_mappings_.Of(place.inode, false),
              AbsolutePathOf(volume().image(), place.inode)};
    return opened.file != nullptr ? 0 : HostLacks("descriptors", ENOMEM);
  }
  if (place.mount == settings_.also_mounted) {
    Mount::File file;
    file.path = place.path;
    place.mount->Look(file, /*follows=*/true);
    opened = {RealFile::InMemory(file.text), place.path};
    return 0;
  }
  opened = {host_files().OpenReal(place.path), place.path, /*is_of_host=*/true};
  std::error_code error;
  if (host_files().RealPathOf(place.path) == place.path)
    opened.path = std::filesystem::canonical(place.path, error);
  return opened.file != nullptr ? 0 : -EACCES;
}

Result Machine::Exec(Launch launch) {
  ProgramStart start = {.program = {},
                        .linker = {},
                        .arguments = std::move(launch.arguments),
                        .environment = std::move(launch.environment),
                        .random = Random()};
  const std::string name = launch.path.substr(launch.path.rfind('/') + 1, 15);
  // A script names its interpreter, and perhaps one argument: execve(2).
  constexpr int kMostInterpreters = 4;
  for (int depth = 0;; ++depth) {
    if (const Result error = OpenExecutable(launch.path, start.program)) return error;
    std::string line(255, 0);
    if (pread(start.program.file->number(), line.data(), line.size(), 0) < 2 ||
        !line.starts_with("#!"))
      break;
    if (depth == kMostInterpreters) return -ELOOP;
    line = std::string(
        absl::StripAsciiWhitespace(line.substr(2, std::min(line.find('\n'), line.find('\0')) - 2)));
    const std::size_t blank = std::min(line.find_first_of(" \t"), line.size());
    start.arguments.resize(std::max<std::size_t>(start.arguments.size(), 1));
    start.arguments[0] = std::exchange(launch.path, line.substr(0, blank));
    if (blank < line.size())
      start.arguments.emplace(start.arguments.begin(),
                              absl::StripAsciiWhitespace(line.substr(blank)));
    start.arguments.insert(start.arguments.begin(), launch.path);
  }
  const std::optional<std::string> linker = LinkerOf(*start.program.file);
  if (!linker.has_value()) return -ENOEXEC;
  if (const Result error = linker->empty() ? 0 : OpenExecutable(*linker, start.linker))
    return error;

  Thread::Context context{};
  context.blocked = thread_->context.blocked;
  Task::Program program = {start.program.path, name, start.arguments, start.environment, {}, {}};
  program.has_sanitizer = CodeFile::Of(start.program)->HasSanitizer() ||
                          std::ranges::any_of(start.environment, [](const std::string& one) {
                            return one.starts_with("LD_PRELOAD=") && one.find("san.so") != one.npos;
                          });
  if (program.has_sanitizer) program.layout = start.layout = kLayoutForSanitizers;
  auto blank = Guest::Blank(context.registers);
  if (!blank.ok()) return HostLacks("processes", ENOMEM);
  if (!LoadProgram(start, **blank, context.registers, program.mappings)) return -ENOMEM;

  Task& self = task();
  for (std::size_t signal = 0; signal < program.actions.size(); ++signal) {
    if (self.program.actions[signal].handler == Action::kIgnores)
      program.actions[signal].handler = Action::kIgnores;
  }
  for (const auto& other : threads_)
    other->has_ended |= other.get() != thread_ && other->task.get() == &self;
  for (Descriptor& each : self.own.descriptors) {
    if (!each.closes_on_exec) continue;
    if (each.description != nullptr) BeforeClose(*each.description);
    each = {};
  }
  self.timers.erase(self.timers.lower_bound(0), self.timers.end());
  self.guest = *std::move(blank);
  self.program = std::move(program);
  thread_->context = context;
  thread_->id = self.id;
  return 0;
}

// --- The first process ---------------------------------------------------------------------------

// A client's first start may also draw random numbers, read the clock and look at its disk, which
// is the same in all runs. A restart must not: it would choose the same ids again.
bool Machine::IsOnlyLoading(bool starts_alike) {
  Thread& self = *thread_;
  const auto number = static_cast<std::int64_t>(self.general(REG_RAX));
  const int first = static_cast<int>(self.general(REG_RDI));
  const std::uint64_t second = self.general(REG_RSI);
  const auto only_looks = [&](int folder, Address at, bool opens) {
    const std::string given = TextAt(guest(), at);
    if (given.empty()) return folder != AT_FDCWD || starts_alike;
    // A link may lead from the disk into a mount, and from /proc to the disk.
    const bool begins_in_mount = given.starts_with('/') ? MountOf(Normalized(given)) != nullptr
                                 : folder == AT_FDCWD   ? !own().mounted_folder.empty()
                                                        : Find<MountedFile>(folder) != nullptr;
    const Place place = Resolve(*this, folder, given.c_str());
    if (place.mount != nullptr)
      return (begins_in_mount || starts_alike) && place.mount->IsSteady(place.path);
    // The dynamic linker's first call.
    if (given == "/etc/ld.so.preload") return place.Missing() != 0;
    return starts_alike && (!opens || place.Missing() != 0);
  };
  const bool is_of_host = Find<MountedFile>(first) != nullptr;
  switch (number) {
    case SYS_openat:
      return (self.general(REG_RDX) & (O_ACCMODE | O_CREAT | O_TRUNC)) == 0 &&
             only_looks(first, second, true);
    case SYS_newfstatat:
    case SYS_readlinkat: return only_looks(first, second, false);
    case SYS_access:
    case SYS_stat:
    case SYS_lstat:
    case SYS_readlink: return only_looks(AT_FDCWD, self.general(REG_RDI), false);
    // Python tries to make __pycache__ in the read-only project.
    case SYS_mkdir: {
      const std::string path = TextAt(guest(), self.general(REG_RDI));
      return path.starts_with('/') && MountOf(Normalized(path)) == &host_files();
    }
    case SYS_read:
    case SYS_pread64:
    case SYS_getdents64: return is_of_host;
    // Python's `import socket` tries an epoll. Any use of one ends the loading.
    case SYS_epoll_create1: return true;
    case SYS_close: return first > STDERR_FILENO || is_of_host;
    case SYS_mmap:
      return (self.general(REG_R10) & MAP_ANONYMOUS) == 0 &&
             Find<MountedFile>(static_cast<int>(self.general(REG_R8))) != nullptr;
    case SYS_fcntl:
      return second == F_GETFD || second == F_GETFL || (is_of_host && second == F_SETFD);
    case SYS_ioctl:
      return second == TCGETS || second == TIOCGWINSZ || (is_of_host && second == FIOCLEX);
    case SYS_futex: return (static_cast<int>(second) & FUTEX_CMD_MASK) == FUTEX_WAKE;
    case SYS_getrandom:
    case SYS_sched_yield:
    case SYS_getcwd: return starts_alike;
    default: break;
  }
  constexpr std::int64_t kAlways[] = {
      SYS_arch_prctl, SYS_set_tid_address, SYS_set_robust_list,  SYS_rseq,           SYS_prlimit64,
      SYS_fstat,      SYS_lseek,           SYS_rt_sigaction,     SYS_rt_sigprocmask, SYS_getpid,
      SYS_gettid,     SYS_getuid,          SYS_geteuid,          SYS_getgid,         SYS_getegid,
      SYS_sysinfo,    SYS_uname,           SYS_sched_getaffinity};
  return std::ranges::count(kAlways, number) > 0;
}

// Handles the thread's trap, unless the loading must end there. The dynamic linker may take the
// canary of the stack from AT_RANDOM, once, and may time itself with rdtsc. Go seeds its random
// numbers with those bytes, and other programs may do so with that counter.
bool Machine::LoadOn(bool starts_alike, bool& may_read_random) {
  const Trap trap = *thread_->context.trap;
  const MemoryLayout& layout = task().program.layout;
  const bool is_in_linker = thread_->general(REG_RIP) - layout.linker < (Address{1} << 32);
  if (trap.signal == SIGSEGV && trap.address - layout.random < kPageBytes) {
    thread_->context.trap.reset();  // the thread will try again
    if (!is_in_linker || !std::exchange(may_read_random, false)) return false;
    ProtectRandomBytes(task(), PROT_READ);
    RunProgram();
    ProtectRandomBytes(task(), PROT_NONE);
    return LoadOn(starts_alike, may_read_random);
  }
  if (trap.signal != SIGSYS) {
    std::array<char, 2> code{};
    guest().Read(thread_->general(REG_RIP), code);
    const bool is_cpuid = code[1] == '\xA2';
    return trap.signal == SIGSEGV && trap.code == SI_KERNEL &&
           (is_cpuid || is_in_linker || starts_alike) && Emulate();
  }
  try {
    if (!IsOnlyLoading(starts_alike)) return false;
  } catch (const BadCall&) {
    return false;
  }
  MakeCall();
  return true;
}

absl::Status Machine::Load(const Launch& launch, bool starts_alike, Loaded& loaded) {
  // No clock of a node is ever earlier.
  constexpr Duration kBefore = Seconds(3'601);
  const Clocks first = {system().traits.date};
  const ClockPage clocks = std::exchange(
      clocks_, {(first.uptime - kBefore).microseconds() * 1'000 + task().id * std::int64_t{1'000},
                starts_alike ? (first.wall - first.uptime).microseconds() * 1'000 : 0, 0, 0, 0});
  const TurnsInARow turns;
  is_loading_ = true;
  draws_ = 0;
  const Result error = Exec(launch);
  constexpr int kMostCalls = 100'000;
  if (error == 0) ProtectRandomBytes(task(), PROT_NONE);
  bool may_read_random = true;
  for (int calls = 0; error == 0; ++calls) {
    RunProgram();
    if (calls == kMostCalls || !LoadOn(starts_alike, may_read_random)) break;
  }
  is_loading_ = false;
  clocks_ = clocks;
  if (error != 0) return absl::ErrnoToStatus(static_cast<int>(-error), launch.path);
  loaded = {std::move(task().guest), task().program, thread_->context, {}, own().most_descriptors};
  for (int number = 0; number < descriptors(); ++number) {
    const auto* const file = Find<MountedFile>(number);
    if (file != nullptr || (number > STDERR_FILENO && IsOpen(number)))
      loaded.files.push_back({number, descriptor(number).closes_on_exec,
                              file == nullptr ? std::nullopt : std::optional(file->file)});
    if (number > STDERR_FILENO) descriptor(number) = {};
  }
  return absl::OkStatus();
}

std::shared_ptr<Task> Machine::Start(const Launch& launch, bool is_first) {
  // Other commands take ids again and again, since a process is kept for each id.
  int made_id = is_first ? ++latest_id_ : id - 1;
  while (std::ranges::count(tasks_, made_id, [](const auto& one) { return one->id; }) > 0)
    --made_id;
  std::shared_ptr<Task> made = tasks_.emplace_back(std::make_shared<Task>());
  made->id = made->group = made_id;
  Enter(AddThread(made, made->id));
  const bool has_pipes = is_first && settings_.input != nullptr;
  OpenStandardStreams(has_pipes ? std::make_shared<PipeEnd>(*this, O_RDONLY, settings_.input)
                                : nullptr);
  if (has_pipes)
    descriptor(STDOUT_FILENO) = {std::make_shared<PipeEnd>(*this, O_WRONLY, settings_.output)};
  const Place folder = Resolve(*this, AT_FDCWD, launch.folder.c_str());
  made->own.mounted_folder = folder.path;
  if (folder.is_folder()) made->own.folder = folder.inode;

  // The kept processes of a parent are not those of its child, and are never ended.
  using Key = std::tuple<const void*, int, int, bool, std::vector<std::string>>;
  thread_local auto& kept = *new std::map<Key, Loaded>();
  const bool starts_alike = is_first && settings_.starts_alike;
  // A program on the disk may differ from start to start.
  Loaded once;
  Loaded& loaded = MountOf(launch.path) != nullptr
                       ? kept[{Guest::Family(), made->id, system().traits.processors, starts_alike,
                               launch.arguments}]
                       : once;
  const absl::Status status =
      loaded.guest != nullptr ? absl::OkStatus() : Load(launch, starts_alike, loaded);
  if (status.ok()) made->guest = loaded.guest->Fork();
  if (made->guest == nullptr) {
    if (status.ok()) HostLacks("processes", 0);
    end_ = {
        "the program can be started: " +
            std::string(status.ok() ? "there is no room for another process" : status.message()),
        true};
    return made;
  }
  made->program = loaded.program;
  made->own.most_descriptors = loaded.most_descriptors;
  thread_->context = loaded.context;
  made->started_at = (env().Now() - LocalTime() + system().clocks.uptime).microseconds() * 1'000;
  GiveRandomBytes(*made->guest, made->program.layout, env().Random());
  UseProcessor(env().Random(0, 1'000'000));  // programs seed random numbers with clock()
  for (const Loaded::Open& open : loaded.files) {
    descriptor(open.number) = {open.file.has_value()
                                   ? std::make_shared<MountedFile>(*this, O_RDONLY, *open.file)
                                   : NewEpoll(*this),
                               open.closes_on_exec};
  }
  latest_number_ = -1;
  thread_ = nullptr;
  return made;
}

}  // namespace stampede::kernel
