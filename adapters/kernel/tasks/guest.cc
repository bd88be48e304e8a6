#include "stampede/kernel/tasks/guest.h"

#include <algorithm>
#include <array>
#include <asm/prctl.h>
#include <bitset>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <fstream>
#include <linux/futex.h>
#include <sched.h>
#include <set>
#include <string>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include "stampede/kernel/tasks/embedded.h"
#include "stampede/kernel/tasks/trap_flags.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/helpers.h"
#include "stampede/replay/process/system_process.h"

namespace stampede::kernel {

RealFile::~RealFile() {
  close(number_);
}

std::shared_ptr<RealFile> RealFile::InMemory(std::string_view bytes) {
  auto file = std::make_shared<RealFile>(memfd_create("stampede", MFD_CLOEXEC));
  // A short write shows when the file is mapped or started.
  [[maybe_unused]] const ssize_t written = write(file->number(), bytes.data(), bytes.size());
  if (Noted() != nullptr) Noted()->push_back(file);
  return file;
}

std::vector<std::shared_ptr<RealFile>>*& RealFile::Noted() {
  thread_local std::vector<std::shared_ptr<RealFile>>* noted = nullptr;
  return noted;
}

void CopyRegisters(const Registers& from, Registers& to) {
  std::memcpy(&to, &from, offsetof(Registers, vectors) + from.vector_bytes);
}

// What the guests of one thread share.
class Stage {
 public:
  // A child of the hunt inherits its parent's, whose guests are not its own. It leaves them alone.
  static Stage& OfThisThread() {
    thread_local Stage* stage = nullptr;
    if (stage == nullptr || stage->owner != getpid()) stage = new Stage();
    return *stage;
  }

  absl::Status Open() {
    const auto memory = RealFile::InMemory(std::string(sizeof(Channel), 0));
    const auto stub = RealFile::InMemory(StubImage());
    void* const mapped =
        mmap(nullptr, sizeof(Channel), PROT_READ | PROT_WRITE, MAP_SHARED, memory->number(), 0);
    if (mapped == MAP_FAILED) return Lacks("files in memory (memfd_create)");
    channel = static_cast<Channel*>(mapped);
    const pid_t id = fork();
    if (id == 0) BecomeStub(memory->number(), stub->number());
    if (id < 0) return Lacks("room for another process");
    std::unique_ptr<Guest> made(new Guest(*this, 1, id));
    made->AwaitTurn();
    if (made->is_gone_) return Lacks("seccomp filters, or the right to start a file in memory");
    CopyRegisters(channel->registers, first_registers);
    if (char byte = 0; made->Read(kStubAt, {&byte, 1}) != 1)
      return Lacks("the right to read a child's memory (process_vm_readv)");
    const std::int64_t page = made->Map(0, 1, PROT_READ, MAP_PRIVATE, memory.get());
    if (page < 0) return Lacks("/proc");
    made->Give(Order::kCall, {SYS_munmap, page, 1});
    if (made->Give(Order::kCall, {SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV}) != 0)
      return Lacks("a way to make rdtsc fault (PR_SET_TSC)");
    // Where that fails, programs find rdrand. CodeFile::EmulationPatches() makes it fault.
    made->Give(Order::kCall, {SYS_arch_prctl, ARCH_SET_CPUID, 0});
    blank = std::move(made);
    return absl::OkStatus();
  }

  // A name in the abstract namespace of sockets is a lock that ends with its holder.
  void ClaimCore() {
    if (sched_getaffinity(0, sizeof(usable), &usable) != 0) return;
    const int first = core >= 0 ? core : std::max(sched_getcpu(), 0);
    claim = std::make_unique<RealFile>(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    for (int i = 0; i < CPU_SETSIZE; ++i) {
      core = (first + i) % CPU_SETSIZE;
      if (!CPU_ISSET(static_cast<std::size_t>(core), &usable)) continue;
      sockaddr_un name = {AF_UNIX, {}};
      std::snprintf(name.sun_path + 1, sizeof(name.sun_path) - 1, "stampede-core-%d", core);
      if (bind(claim->number(), reinterpret_cast<sockaddr*>(&name), sizeof(name)) == 0)
        return Pin(0);
    }
    core = -1;
  }
  void Pin(pid_t process) const {
    cpu_set_t one{};
    if (core >= 0) CPU_SET(static_cast<std::size_t>(core), &one);
    sched_setaffinity(process, sizeof(one), core >= 0 ? &one : &usable);
  }

  void BeginTurns() {
    if (!std::exchange(is_in_turns, true)) SetTrapFlags();
  }
  // The check reads the real clock. A peak of memory stays until its process ends, so it misses
  // nothing as long as this comes before the end of each step and of each guest.
  void EndTurns() {
    if (!std::exchange(is_in_turns, false)) return;
    ClearTrapFlags();
    EndIfHelpersExceedMemory();
  }

  // In a fork, guests are children of its parent, which is told of each: by its id when it begins,
  // and by the negative when it was killed.
  bool is_in_fork() const { return to_parent >= 0; }
  void TellParent(pid_t news) const {
    if (write(to_parent, &news, sizeof(news)) != sizeof(news)) _exit(1);
  }

  pid_t owner = getpid();
  int to_parent = -1;
  Channel* channel = nullptr;
  std::bitset<kMostGuests> taken = 1;  // slots
  std::unique_ptr<Guest> blank;
  Registers first_registers{};
  int on_one_core = 0;
  bool is_in_turns = false;
  bool cannot_patch = false;
  int core = -1;
  cpu_set_t usable{};
  std::unique_ptr<RealFile> claim;

 private:
  static absl::Status Lacks(const std::string& what) {
    return absl::FailedPreconditionError(
        "binaries cannot run here: this machine or container lacks " + what);
  }

  [[noreturn]] void BecomeStub(int memory, int stub) const {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != owner) _exit(1);
    // A job limits its addresses, and Go reserves gigabytes.
    for (const auto resource : {RLIMIT_AS, RLIMIT_DATA, RLIMIT_NPROC}) {
      rlimit limit{};
      getrlimit(resource, &limit);
      limit.rlim_cur = limit.rlim_max;
      setrlimit(resource, &limit);
    }
    stub = fcntl(stub, F_DUPFD_CLOEXEC, kChannelDescriptor + 1);
    dup2(fcntl(memory, F_DUPFD_CLOEXEC, kChannelDescriptor + 1), kChannelDescriptor);
    char name[] = "stampede-guest";
    char* const words[] = {name, nullptr};
    fexecve(stub, words, words + 1);
    _exit(1);
  }
};

namespace {

// Returns its status.
int ReapHelper(pid_t helper) {
  rusage usage{};
  int status = 0;
  if (internal::ReapChild(helper, status, 0, &usage) <= 0) return 0;
  for (const timeval& time : {usage.ru_utime, usage.ru_stime})
    internal::OwnHelpers().NoteWaited(std::chrono::seconds(time.tv_sec) +
                                      std::chrono::microseconds(time.tv_usec));
  return status;
}

// Until the fork has ended. Then it ends those that are left.
void ReapGuestsOfFork(int from_fork) {
  std::set<pid_t> guests;
  for (pid_t news = 0;
       internal::Uninterrupted([&] { return read(from_fork, &news, sizeof(news)); }) > 0;) {
    if (news > 0) guests.insert(news);
    if (news < 0 && guests.erase(-news) > 0) ReapHelper(-news);
  }
  for (const pid_t guest : guests) {
    internal::OwnHelpers().Remove(guest);
    kill(guest, SIGKILL);
    ReapHelper(guest);
  }
}

}  // namespace

bool Guest::cannot_be_patched() const {
  return stage_.cannot_patch;
}

// Without a limit, ENOMEM is what the program would get on any host.
bool Guest::HasHostRefusedMemory() {
  const Channel* const channel = Stage::OfThisThread().channel;
  if (channel == nullptr || !channel->lacks_memory) return false;
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA}) {
    if (rlimit limit{}; getrlimit(resource, &limit) == 0 && limit.rlim_max != RLIM_INFINITY)
      return true;
  }
  return std::ifstream("/proc/sys/vm/overcommit_memory").get() == '2';  // never: proc(5)
}

const void* Guest::Family() {
  return &Stage::OfThisThread();
}

std::optional<std::string> Guest::CallInFork(const std::function<std::string()>& call) {
  Stage& stage = Stage::OfThisThread();
  internal::FileDescriptor from_fork;
  internal::FileDescriptor to_parent;
  const auto value = RealFile::InMemory("");
  if (value->number() < 0 || !internal::OpenPipe(from_fork, to_parent)) return std::nullopt;
  std::fflush(nullptr);
  const pid_t id = fork();
  if (id < 0) return std::nullopt;
  if (id == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != std::exchange(stage.owner, getpid())) _exit(1);
    stage.to_parent = to_parent.get();
    const bool is_written = internal::WriteAll(value->number(), call());
    if (internal::OwnHelpers().end_all != nullptr) internal::OwnHelpers().end_all();
    _exit(is_written ? 0 : 1);
  }
  to_parent = {};
  internal::OwnHelpers().Add(id);
  ReapGuestsOfFork(from_fork.get());
  internal::OwnHelpers().Remove(id);
  const int status = ReapHelper(id);
  if (WIFSIGNALED(status)) {
    std::signal(WTERMSIG(status), SIG_DFL);
    std::raise(WTERMSIG(status));
  }
  if (status != 0) _exit(WEXITSTATUS(status));
  std::ranges::fill(stage.channel->turns, 0);
  std::string text(static_cast<std::size_t>(lseek(value->number(), 0, SEEK_END)), 0);
  text.resize(static_cast<std::size_t>(
      std::max<ssize_t>(pread(value->number(), text.data(), text.size(), 0), 0)));
  return text;
}

OnOneCore::OnOneCore() {
  if (Stage& stage = Stage::OfThisThread(); stage.on_one_core++ == 0) stage.ClaimCore();
}
OnOneCore::~OnOneCore() {
  Stage& stage = Stage::OfThisThread();
  if (--stage.on_one_core != 0) return;
  stage.claim.reset();
  sched_setaffinity(0, sizeof(stage.usable), &stage.usable);
}

TurnsInARow::~TurnsInARow() {
  Stage::OfThisThread().EndTurns();
}

absl::StatusOr<std::unique_ptr<Guest>> Guest::Blank(Registers& registers) {
  Stage& stage = Stage::OfThisThread();
  if (stage.blank == nullptr) {
    if (const absl::Status status = stage.Open(); !status.ok()) return status;
  }
  CopyRegisters(stage.first_registers, registers);
  std::unique_ptr<Guest> guest = stage.blank->Fork();
  if (guest == nullptr) return absl::ResourceExhaustedError("there is no room for another process");
  return guest;
}

Guest::Guest(Stage& stage, int slot, pid_t id)
    : stage_(stage), slot_(slot), id_(id), maker_(getpid()) {
  stage_.taken.set(static_cast<std::size_t>(slot_));
  internal::OwnHelpers().Add(id_);
  if (stage_.is_in_fork()) stage_.TellParent(id_);
}

bool Guest::is_own() const {
  return maker_ == getpid();
}

Guest::~Guest() {
  if (!is_own()) return;
  stage_.EndTurns();
  internal::OwnHelpers().Remove(id_);
  kill(id_, SIGKILL);
  stage_.is_in_fork() ? stage_.TellParent(-id_) : static_cast<void>(ReapHelper(id_));
  stage_.channel->turns[slot_] = 0;
  stage_.taken.reset(static_cast<std::size_t>(slot_));
}

std::unique_ptr<Guest> Guest::Fork() {
  int slot = 1;
  while (slot < kMostGuests && stage_.taken[static_cast<std::size_t>(slot)]) ++slot;
  const std::int64_t id = slot == kMostGuests ? -1 : Give(Order::kFork, {slot});
  if (id <= 0) return nullptr;
  std::unique_ptr<Guest> child(new Guest(stage_, slot, static_cast<pid_t>(id)));
  child->core_ = core_;
  // With Yama, a process reads only the memory of its descendants, and of those that name one of
  // its ancestors: PR_SET_PTRACER in prctl(2).
  if (stage_.is_in_fork()) child->Give(Order::kCall, {SYS_prctl, PR_SET_PTRACER, getppid()});
  return child;
}

bool Guest::ReplaceByFork() {
  const std::unique_ptr<Guest> other = Fork();
  if (other == nullptr) return false;
  std::swap(slot_, other->slot_);
  std::swap(id_, other->id_);
  std::swap(maker_, other->maker_);
  std::swap(memory_, other->memory_);
  std::swap(on_long_turn, other->on_long_turn);
  return true;
}

Trap Guest::Run(Registers& registers, ClockPage& clocks, bool traps_remaps) {
  Channel& channel = *stage_.channel;
  CopyRegisters(registers, channel.registers);
  channel.clocks = clocks;
  channel.traps_remaps = traps_remaps;
  stage_.BeginTurns();
  Give(Order::kResume);
  if (is_gone_) return {SIGKILL, 0, 0};
  channel.registers.vector_bytes = registers.vector_bytes;  // the program can write there
  CopyRegisters(channel.registers, registers);
  clocks = channel.clocks;
  return channel.trap;
}

void Guest::BeginSingleSteps(std::size_t count) {
  stage_.channel->steps.wanted = std::min(count, SingleSteps::kMax);
  stage_.channel->steps.done = 0;
}

std::span<const Address> Guest::EndSingleSteps() {
  SingleSteps& steps = stage_.channel->steps;
  steps.wanted = 0;
  return {steps.path, std::min(steps.done, SingleSteps::kMax)};  // the program can write there
}

std::chrono::nanoseconds Guest::ProcessorTime() const {
  clockid_t clock = 0;
  timespec used = {};
  if (clock_getcpuclockid(id_, &clock) == 0) clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

void Guest::FollowCore() {
  if (core_ == stage_.core) return;
  core_ = stage_.core;
  stage_.Pin(id_);
}

std::int64_t Guest::Give(Order order, std::initializer_list<std::int64_t> call) {
  if (is_gone_) return -ESRCH;
  FollowCore();
  Channel& channel = *stage_.channel;
  channel.order = order;
  std::fill(std::ranges::copy(call, channel.call).out, std::end(channel.call), 0);
  __atomic_store_n(&channel.turns[slot_], 1, __ATOMIC_RELEASE);
  // A killed guest that had this slot may still wait there.
  syscall(SYS_futex, &channel.turns[slot_], FUTEX_WAKE, kMostGuests);
  AwaitTurn();
  return is_gone_ ? -ESRCH : channel.result;
}

// The watchdog of the hunt ends a program that computes for ever.
void Guest::AwaitTurn() {
  int& turn = stage_.channel->turns[0];
  constexpr int kMostMilliseconds = 100;
  for (int waited = 0; !is_gone_ && __atomic_exchange_n(&turn, 0, __ATOMIC_ACQUIRE) == 0;) {
    const int span = waited < interrupts_after
                         ? std::min(interrupts_after - waited, kMostMilliseconds)
                         : kMostMilliseconds;
    const timespec patience = {0, span * 1'000'000L};
    if (syscall(SYS_futex, &turn, FUTEX_WAIT, 0, &patience) == 0 || errno != ETIMEDOUT) continue;
    is_gone_ = HasEnded();
    if (!is_gone_ && (waited += span) == interrupts_after) kill(id_, SIGTRAP);
    if (!is_gone_ && on_long_turn && waited / kMostMilliseconds % 2 == 1) Sample();
  }
}

bool Guest::HasEnded() const {
  if (stage_.is_in_fork()) return internal::StatOf(id_).starts_with('Z');
  siginfo_t ended{};
  return waitid(P_PID, static_cast<id_t>(id_), &ended, WEXITED | WNOHANG | WNOWAIT) != 0 ||
         ended.si_pid != 0;
}

// Of a stopped process that is in no call, /proc/PID/syscall has "-1 STACK INSTRUCTION": proc(5).
void Guest::Sample() {
  kill(id_, SIGSTOP);
  for (int tries = 0; tries < 100; ++tries, usleep(2'000)) {
    std::ifstream file("/proc/" + std::to_string(id_) + "/syscall");
    int call = 0;
    Address stack = 0;
    Address instruction = 0;
    if (!(file >> call >> std::hex >> stack >> instruction)) continue;
    if (call == -1) on_long_turn(instruction, stack);
    break;
  }
  kill(id_, SIGCONT);
}

// NOLINTBEGIN(performance-no-int-to-ptr)
std::size_t Guest::Read(Address from, std::span<char> bytes) const {
  const iovec here = {bytes.data(), bytes.size()};
  const iovec there = {reinterpret_cast<void*>(from), bytes.size()};
  return bytes.empty() ? 0
                       : static_cast<std::size_t>(
                             std::max<ssize_t>(process_vm_readv(id_, &here, 1, &there, 1, 0), 0));
}
std::size_t Guest::Write(Address to, std::string_view bytes) const {
  const iovec here = {const_cast<char*>(bytes.data()), bytes.size()};
  const iovec there = {reinterpret_cast<void*>(to), bytes.size()};
  return bytes.empty() ? 0
                       : static_cast<std::size_t>(
                             std::max<ssize_t>(process_vm_writev(id_, &here, 1, &there, 1, 0), 0));
}
// NOLINTEND(performance-no-int-to-ptr)

// Only that file writes to pages that the process itself may not change: proc(5).
void Guest::Apply(std::span<const Patch> patches, Address bias) {
  std::array<char, kPageBytes> room;
  while (!patches.empty()) {
    const Address first = patches.front().at;
    const auto page = patches.first(static_cast<std::size_t>(
        std::ranges::find_if(patches,
                             [first](const Patch& one) { return (one.at ^ first) >= kPageBytes; }) -
        patches.begin()));
    patches = patches.subspan(page.size());
    const std::span<char> bytes(room.data(), page.back().at + 1 - first);
    if (Read(first + bias, bytes) != bytes.size()) continue;  // the program has unmapped it
    bool changes = false;
    for (const Patch& one : page) {
      if (bytes[one.at - first] != one.from) continue;
      bytes[one.at - first] = one.to;
      changes = true;
    }
    if (!changes) continue;
    if (memory_ == nullptr) {
      const std::string path = "/proc/" + std::to_string(id_) + "/mem";
      memory_ = std::make_unique<RealFile>(open(path.c_str(), O_WRONLY | O_CLOEXEC));
    }
    if (pwrite(memory_->number(), bytes.data(), bytes.size(), static_cast<off_t>(first + bias)) < 0)
      stage_.cannot_patch = true;
  }
}

std::int64_t Guest::Map(Address at, std::uint64_t size, int protection, int flags,
                        const RealFile* file, std::uint64_t offset) {
  const auto word = [](std::uint64_t number) { return static_cast<std::int64_t>(number); };
  if (file == nullptr)
    return Give(Order::kCall, {SYS_mmap, word(at), word(size), protection, flags | MAP_ANONYMOUS});
  std::snprintf(stage_.channel->path, sizeof(Channel::path), "/proc/%d/fd/%d", stage_.owner,
                file->number());
  const int access = fcntl(file->number(), F_GETFL) & O_ACCMODE;
  return Give(Order::kMapFile, {access, word(at), word(size), protection, flags, 0, word(offset)});
}

}  // namespace stampede::kernel
