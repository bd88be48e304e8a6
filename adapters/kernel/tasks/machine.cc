#include "stampede/kernel/tasks/machine.h"

#include <algorithm>
#include <cstring>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/message_text.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/net/socket.h"
#include "stampede/kernel/tasks/dispatch.h"
#include "stampede/kernel/tasks/stacks.h"
#include "stampede/replay/process/helpers.h"

namespace stampede::kernel {
namespace {

// Time stands still within a step. So a program that never waits goes on in a later one.
constexpr int kCallsInAStep = 2'000;
// A thread that looks so often without waiting is taken to spin, and sleeps.
constexpr int kMostPolls = 64;
constexpr std::int64_t kLooksAtAClock = 256;
constexpr std::size_t kFiberStack = 256 << 10;

bool IsWrite(std::int64_t number) {
  constexpr std::int64_t kWrites[] = {SYS_write,  SYS_writev,  SYS_pwrite64, SYS_pwritev,
                                      SYS_sendto, SYS_sendmsg, SYS_sendfile, SYS_splice};
  return std::ranges::count(kWrites, number) > 0;
}

bool WaitsForAllBytes(const Thread& caller) {
  return (caller.number == SYS_recvfrom && (caller.arguments[3] & MSG_WAITALL) != 0) ||
         (caller.number == SYS_recvmsg && (caller.arguments[2] & MSG_WAITALL) != 0);
}

// These fail with EINTR after SIGSTOP and SIGCONT, even without a handler: signal(7).
bool IsInterruptedByStop(const Thread& caller, bool has_timeout) {
  constexpr std::int64_t kAlways[] = {SYS_epoll_wait, SYS_epoll_pwait, SYS_semop, SYS_semtimedop,
                                      SYS_rt_sigtimedwait};
  constexpr std::int64_t kOfSockets[] = {SYS_read,     SYS_readv,  SYS_recvfrom, SYS_recvmsg,
                                         SYS_recvmmsg, SYS_accept, SYS_accept4,  SYS_connect};
  return std::ranges::count(kAlways, caller.number) > 0 ||
         (has_timeout && dynamic_cast<Socket*>(caller.used.get()) != nullptr &&
          (IsWrite(caller.number) || std::ranges::count(kOfSockets, caller.number) > 0));
}

// Whether the disk or another node learns of the thread's call.
bool OutlastsAKill(const Thread& caller) {
  constexpr std::int64_t kOnTheDisk[] = {
      SYS_rename,  SYS_renameat, SYS_renameat2, SYS_unlink,   SYS_unlinkat,  SYS_mkdir,
      SYS_mkdirat, SYS_rmdir,    SYS_creat,     SYS_truncate, SYS_ftruncate, SYS_fallocate,
      SYS_sync,    SYS_syncfs,   SYS_link,      SYS_linkat,   SYS_symlink,   SYS_symlinkat};
  const std::int64_t number = caller.number;
  if (number == SYS_open || number == SYS_openat)
    return (caller.arguments[number == SYS_open ? 1 : 2] & (O_CREAT | O_TRUNC)) != 0;
  if (number == SYS_splice) return true;
  if (!IsWrite(number)) return std::ranges::count(kOnTheDisk, number) > 0;
  if (const auto* const socket = dynamic_cast<Socket*>(caller.used.get()))
    return socket->family() == AF_INET;
  return dynamic_cast<OpenFile*>(caller.used.get()) != nullptr;
}

}  // namespace

std::string HowItEnds(int status) {
  if (WIFEXITED(status)) return "it exits with status " + std::to_string(WEXITSTATUS(status));
  const char* const name = sigabbrev_np(WTERMSIG(status));
  return name != nullptr ? "SIG" + std::string(name) + " ends it" : "a signal ends it";
}

// Programs seed their random numbers with the id of their process, so each node has others.
Machine::Machine(System& system, Settings settings, const Launch& launch)
    : Process(system),
      settings_(std::move(settings)),
      shared_mappings_(*this),
      stalls_({Mix(node().code(), env().incarnation()), settings_.slack, settings_.timeout,
               settings_.on_stall, settings_.names_random_stalls,
               [this](const std::string& path) { Note(CaveatKind::kNoStallSites, path); }}) {
  mounts.insert(mounts.begin(), {&proc_files_, &settings_.files});
  if (settings_.also_mounted != nullptr) mounts.push_back(settings_.also_mounted);
  latest_id_ = 100 + 1'000 * (node().index() + (node().is_client() ? 64 : 0));
  id = latest_id_ + 1;
  ports = static_cast<int>(env().Random(0, 20'000));
  switch_one_in_ = std::uint64_t{2} << env().Random(0, 4);
  if (launch.path.empty()) {
    ++latest_id_;
  } else {
    Start(launch, /*is_first=*/true);
  }
}

Machine::~Machine() {
  NoteOpenSpins();
  for (const auto& each : tasks_) {
    if (!each->has_ended()) each->status = SIGKILL;
    each->own.descriptors.clear();
    each->guest.reset();
  }
  threads_.clear();
}

std::shared_ptr<const Task> Machine::Spawn(const Launch& launch) {
  return Start(launch, /*is_first=*/false);
}

void Machine::Kill(const Task& spawned) {
  for (const auto& one : std::vector(tasks_)) {
    if (!one->has_ended() && (one.get() == &spawned || one->group == spawned.id))
      EndTask(*one, SIGKILL);
  }
}

const char* Machine::latest_call() const {
  return NameOfCall(latest_number_);
}

void Machine::OnLine(const std::string& line) {
  settings_.on_line(line);
  if (internal::StepThatHangs() == 0) return;
  constexpr std::size_t kLastLines = 5;
  if (last_lines_.size() == kLastLines) last_lines_.erase(last_lines_.begin());
  last_lines_.push_back(internal::AsAscii(internal::Clipped(line, 200)));
}

std::uint64_t Machine::Random() {
  return is_loading_ ? Draw(static_cast<std::uint64_t>(task().id), ++draws_) : env().Random();
}

int Machine::MostDescriptors() const {
  const int first = system().hazards.descriptors;
  return first < Hazards().descriptors ? first : std::max(first, 1 << 16);
}

// Code takes no time. But a program that computes until its clock of processor time has moved must
// come to an end, so calls count there, and the waits of a thread that polls.
void Machine::UseProcessor(std::int64_t nanoseconds) {
  thread_->processor_time += nanoseconds;
  task().processor_time += nanoseconds;
}

// --- Who runs ------------------------------------------------------------------------------------

Thread& Machine::AddThread(std::shared_ptr<Task> owner, int thread_id) {
  Thread& added = *threads_.emplace_back(std::make_shared<Thread>());
  added.task = std::move(owner);
  added.id = thread_id;
  added.number_in_node = ++threads_made_;
  added.stack = std::make_unique_for_overwrite<char[]>(kFiberStack);
  added.fiber.emplace(std::span(added.stack.get(), kFiberStack), Serve, this);
  return added;
}

void Machine::Enter(Thread& next) {
  thread_ = &next;
  own_ = &next.task->own;
  gathered_ = &next.gathered;
}

// A waiting thread tests its own condition, because the test can have effects: epoll takes
// its edges.
bool Machine::MayGoOn(const Thread& one) const {
  if (one.looked_at == changes_ || one.syncs) return false;
  return one.futex == 0 || (one.deadline.has_value() && *one.deadline <= env().Now()) ||
         (PendingFor(one) & ~one.context.blocked) != 0;
}

void Machine::Resume() {
  if (end_.has_value()) return;
  const TurnsInARow turns;
  ++changes_;
  // Each segment that crosses loopback resumes the machine, within the same step.
  if (std::exchange(latest_resume_, env().Now()) != env().Now()) calls_left_ = kCallsInAStep;
  const Clocks& origins = system().clocks;
  clocks_.uptime =
      std::max(clocks_.uptime, (env().Now() - LocalTime() + origins.uptime).microseconds() * 1'000);
  clocks_.wall_ahead = (origins.wall - origins.set_back - origins.uptime).microseconds() * 1'000;
  thread_ = nullptr;
  if (!report_.has_begun()) stalls_.Follow(settings_.stalls, env().Now());
  RingAlarms();
  for (std::vector<Thread*> ready; !end_.has_value() && calls_left_ > 0; ready.clear()) {
    thread_ = nullptr;
    for (const auto& one : threads_) {
      if (one->has_ended && one->stalls_at.has_value()) stalls_.End(*one->stalls_at);
    }
    if (std::erase_if(threads_, [](const auto& one) { return one->has_ended; }) > 0) ++changes_;
    for (const auto& one : threads_) {
      if (MayGoOn(*one)) ready.push_back(one.get());
    }
    if (ready.empty()) break;
    Enter(*ready[ready.size() == 1 ? 0 : Below(env().Random(), ready.size())]);
    thread_->fiber->Resume();
  }
  thread_ = nullptr;
  if (!end_.has_value()) SettleDoubts();
  shared_mappings_.WriteAllBack();
  if (report_.has_begun()) EndAtReport();
  if (end_.has_value()) return;
  LookForMissedSigio();

  std::optional<LocalTime> first;
  const auto note = [&first](std::optional<LocalTime> at) {
    if (at.has_value()) first = std::min(first.value_or(*at), *at);
  };
  if (calls_left_ <= 0) note(env().Now() + Microseconds(1));
  for (const auto& one : threads_) note(one->deadline);
  for (const auto& one : tasks_) {
    for (const auto& [number, timer] : one->timers) note(timer.at);
  }
  wake_at_ = EarliestOf(first);
  if (!wake_at_.has_value()) return;
  const std::int64_t slack = settings_.slack.microseconds();
  wake_at_ =
      *wake_at_ + Duration((slack - (*wake_at_ - LocalTime()).microseconds() % slack) % slack);
}

// The writer may start a program to find its symbols, and that takes some steps.
void Machine::EndAtReport() {
  constexpr int kMostResumes = 50;
  if (!end_.has_value() && !report_.is_whole() && calls_left_ <= 0 &&
      ++resumes_of_report_ < kMostResumes)
    return;
  end_ = {report_.claim(), true};
  details_ = report_.lines();
}

void Machine::Yield() {
  if (is_loading_) return;
  thread_->looked_at = 0;
  thread_->fiber->Suspend();
}

void Machine::Abandon() {
  while (true) thread_->fiber->Suspend();
}

// Another thread may run before a call, and between the call and the code after it.
void Machine::Serve(void* machine) {
  Machine& self = *static_cast<Machine*>(machine);
  const auto perhaps_yield = [&self] {
    if (self.calls_left_ <= 0 ||
        (self.threads_.size() > 1 && self.env().Random() % self.switch_one_in_ == 0))
      self.Yield();
  };
  while (true) {
    if (self.thread_->context.trap.has_value()) {
      self.HandleTrap();
      ++self.changes_;
      --self.calls_left_;
      perhaps_yield();
    }
    self.DeliverSignals(/*restarts=*/false);
    self.RunProgram();
    perhaps_yield();
  }
}

// --- Waiting -------------------------------------------------------------------------------------

void Machine::Sleep(std::optional<LocalTime> deadline) {
  Thread& self = *thread_;
  self.deadline = deadline;
  self.looked_at = changes_;
  self.polls = 0;
  self.fiber->Suspend();
  self.deadline.reset();
}

bool Machine::WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline) {
  // Each read of the program's clock advances it a little. By that clock no wait may be too short.
  const Duration ahead = Duration((clocks_.uptime + 999) / 1'000) - system().clocks.uptime -
                         (env().Now() - LocalTime());
  if (deadline.has_value() && *deadline > env().Now()) deadline = *deadline + ahead;
  for (bool is_first = true; !holds();) {
    if (deadline.has_value() && *deadline <= env().Now()) return false;
    thread_->was_interrupted = (PendingFor(*thread_) & ~thread_->context.blocked) != 0;
    if (thread_->was_interrupted) {
      thread_->deadline = deadline;  // MakeCall() reads and clears it
      return false;
    }
    // A write that waits for room may have filled a buffer first, and a read emptied one. The open
    // of a named pipe has made one of its ends.
    if (std::exchange(is_first, false) &&
        (IsWrite(thread_->number) || WaitsForAllBytes(*thread_) || thread_->number == SYS_open ||
         thread_->number == SYS_openat))
      ++changes_;
    const std::uint64_t stops = system().stops;
    Sleep(deadline);
    if (system().stops != stops && system().hazards.interrupts &&
        IsInterruptedByStop(*thread_, deadline.has_value())) {
      thread_->was_interrupted = true;
      thread_->deadline = env().Now();  // so the call is not restarted
      return false;
    }
  }
  return true;
}

// A client's disk lasts no longer than the client.
bool Machine::WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync) {
  if (node().is_client()) return true;
  const auto self = std::ranges::find(threads_, thread_, &std::shared_ptr<Thread>::get);
  // Another thread may end the process before the sync is done.
  const auto done = [&kernel = system(), waiting = std::weak_ptr(*self)] {
    if (waiting.expired()) return;
    waiting.lock()->syncs = false;
    kernel.resume();
  };
  if (!sync(done)) return false;
  thread_->syncs = true;
  thread_->sync_began = env().Now();
  Sleep(std::nullopt);
  return true;
}

void Machine::NotePolling() {
  if (is_loading_ || ++thread_->polls < kMostPolls) return;
  ++changes_;  // the call may have done something before
  const LocalTime begin = env().Now();
  while (env().Now() == begin) Sleep(begin + Microseconds(1));
  UseProcessor(std::min(env().Now() - begin, settings_.slack).microseconds() * 1'000);
}

int Machine::WakeFutex(Address futex, int most, bool is_shared) {
  int woken = 0;
  const std::uint64_t file = is_shared ? task().FileAt(futex) : 0;
  const bool has_choice =
      settings_.varies_threads && !is_loading_ &&
      std::ranges::count(threads_, futex, [](const auto& one) { return one->futex; }) > most;
  const std::size_t first = has_choice ? Below(env().Random(), threads_.size()) : 0;
  for (std::size_t i = 0; i < threads_.size(); ++i) {
    const auto& other = threads_[(first + i) % threads_.size()];
    // A file or a segment may be mapped at several addresses.
    if (is_shared && other->futex != futex && (other->futex - futex) % kPageBytes == 0 &&
        (other->task != thread_->task || (file != 0 && other->task->FileAt(other->futex) == file)))
      other->futex = 0;
    // Whether two processes share this address is not known. A futex may wake for no reason.
    const bool is_own = other->task == thread_->task;
    if (other->has_ended || other->futex != futex || (is_own ? woken == most : !is_shared))
      continue;
    other->futex = 0;
    woken += is_own ? 1 : 0;
  }
  return woken;
}

void Machine::CheckForDeadlock() {
  if (!ClosesDeadlock(*thread_, threads_)) return;
  details_ = DescribeWaits(threads_);
  Fail("no threads deadlock");
}

// The next thread that takes one of these mutexes gets EOWNERDEAD: get_robust_list(2).
void Machine::ReleaseRobustLocks(const Thread& owner) {
  const Guest& memory = *owner.task->guest;
  const auto read = [&memory](Address from, auto& value) {
    return from != 0 &&
           memory.Read(from, {reinterpret_cast<char*>(&value), sizeof(value)}) == sizeof(value);
  };
  struct {
    Address first, to_futex, pending;
  } head{};
  if (!read(owner.context.robust_list, head)) return;
  const auto release = [&](Address entry) {
    std::uint32_t word = 0;
    if (!read(entry + head.to_futex, word)) return;
    for (const auto& other : threads_) other->futex = 0;
    if (static_cast<int>(word & FUTEX_TID_MASK) != owner.id) return;
    word = (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
    memory.Write(entry + head.to_futex, {reinterpret_cast<const char*>(&word), sizeof(word)});
  };
  if (head.pending != 0) release(head.pending);
  Address entry = head.first;
  for (int i = 0; i < ROBUST_LIST_LIMIT && entry != owner.context.robust_list; ++i) {
    release(entry);
    if (!read(entry, entry)) return;
  }
}

// --- Calls ---------------------------------------------------------------------------------------

void Machine::RunProgram() {
  // While it loads, a program that must not see the clock yields at its first look.
  clocks_.looks = is_loading_ && clocks_.wall_ahead == 0 ? 0 : kLooksAtAClock;
  if (const std::uint64_t step = internal::StepThatHangs(); step != 0) {
    guest().on_long_turn = nullptr;
    if (step == CurrentRunPosition().step)
      guest().on_long_turn = std::bind_front(&Machine::TellWhereItHangs, this);
  }
  clocks_.has_read_wall = 0;
  RunUntilTrap();
  if (clocks_.has_read_wall != 0) system().clocks.NoteReadOfWall();
  if (guest().cannot_be_patched()) Note(CaveatKind::kNoStalls, "");
  for (const auto& other : threads_) {
    if (other->spin.waits) other->looked_at = 0;  // its memory may have changed
  }
}

void Machine::TakeTurn() {
  do {
    thread_->context.trap =
        guest().Run(thread_->context.registers, clocks_, !task().program.mapped_files.empty());
  } while (FollowRemap());
}

// mremap may move a mapped file, and mprotect may make it writable. As at all calls about memory,
// no other thread runs. Returns false if the thread has stopped for something else.
bool Machine::FollowRemap() {
  Thread& self = *thread_;
  const auto word = [&self](int place) { return static_cast<std::int64_t>(self.general(place)); };
  const std::int64_t number = word(REG_RAX);
  if (self.context.trap->signal != SIGSYS || (number != SYS_mprotect && number != SYS_mremap))
    return false;
  const Result result = guest().Remap(
      {number, word(REG_RDI), word(REG_RSI), word(REG_RDX), word(REG_R10), word(REG_R8)});
  const Address from = self.general(REG_RDI);
  const Address to = self.general(REG_RAX) = static_cast<Address>(result);
  if (result < 0) return true;
  std::vector<MappedFile>& files = task().program.mapped_files;
  if (number == SYS_mremap) {
    if (const MappedFile* const old = task().MappedFileAt(from))
      files.push_back({to, to + self.general(REG_RDX), old->inode, old->known_failures});
  } else if ((word(REG_RDX) & PROT_WRITE) != 0) {
    for (const MappedFile& one : files) {
      if (from < one.end && one.begin < from + self.general(REG_RSI))
        shared_mappings_.Of(one.inode, /*is_written=*/true);
    }
  }
  return true;
}

// A process that closes any descriptor of a file loses all its locks on that file: fcntl(2).
void Machine::BeforeClose(const Description& description) {
  const auto* const file = dynamic_cast<const OpenFile*>(&description);
  if (file != nullptr && (file->flags & O_PATH) == 0)
    locks_.Set({file->inode(), 0, INT64_MAX, F_UNLCK, {}, task().id});
}

std::int64_t Machine::ReadClock(bool is_wall) {
  NotePolling();
  if (is_wall) system().clocks.NoteReadOfWall();
  clocks_.uptime += kNanosecondsOfALook;
  return clocks_.uptime + (is_wall ? clocks_.wall_ahead : 0);
}

void Machine::HandleTrap() {
  const Trap trap = *std::exchange(thread_->context.trap, std::nullopt);
  if (trap.signal == SIGSYS) return MakeCall();
  if (trap.signal != SIGSEGV || trap.code != SI_KERNEL || !Emulate()) Fault(trap);
}

void Machine::MakeCall() {
  Thread& self = *thread_;
  const auto word = [&self](int number) { return static_cast<std::int64_t>(self.general(number)); };
  if (std::exchange(self.spin.guesses, 0) > 0)
    task().program.released_spins.insert(self.spin.loop.head);
  PerhapsStall(Stalls::SiteOfCall(word(REG_RAX), /*is_after=*/false));
  latest_number_ = self.number = word(REG_RAX);
  self.arguments = {word(REG_RDI), word(REG_RSI), word(REG_RDX),
                    word(REG_R10), word(REG_R8),  word(REG_R9)};
  const int first = static_cast<int>(self.arguments[0]);
  if (IsOpen(first)) self.used = descriptor(first).description;
  const int third = static_cast<int>(self.arguments[2]);
  if (self.number == SYS_splice && IsOpen(third)) self.also_used = descriptor(third).description;
  if (!is_loading_ && !task().program.certificates.empty()) NoteFutureCertificates();
  if (volume().faults().full && !task().program.mapped_files.empty()) DieOfStoreWithoutRoom();
  if (OutlastsAKill(self)) shared_mappings_.WriteAllBack();
  if (self.number == SYS_write && task().program.has_sanitizer) WatchForReport();
  Result result = Dispatch(*this);
  self.used.reset();
  self.also_used.reset();
  self.buffers.clear();

  // To a handler, a signal looks like the end of its timeout.
  const bool was_interrupted = std::exchange(self.was_interrupted, false);
  // SA_RESTART repeats no call that has a timeout: signal(7).
  const bool had_timeout = std::exchange(self.deadline, std::nullopt).has_value();
  const bool restarts = was_interrupted && result == -EAGAIN;
  if (was_interrupted && (restarts || result == 0 || result == -EINPROGRESS || result == -EALREADY))
    result = -EINTR;
  self.general(REG_RAX) = static_cast<std::uint64_t>(result);
  if (self.number == SYS_openat || self.number == SYS_open)
    LookForCertificate(static_cast<int>(result));
  if (is_loading_) return;
  ++all_calls_;
  // Printing is no sign of life: Go takes thousands of writes for the stacks of a crash.
  if (self.number == SYS_write && self.arguments[0] == STDERR_FILENO) {
    for (const std::string& what : doubts_) ++settings_.record().doubts.at({node(), what}).calls;
  }
  ++system().calls;
  UseProcessor(1'000);
  for (const std::int64_t each : {self.number, self.arguments[0], result})
    digest_ = Mix(digest_, static_cast<std::uint64_t>(each));
  if (!was_interrupted) PerhapsStall(Stalls::SiteOfCall(self.number, /*is_after=*/true));
  DeliverSignals(restarts && !had_timeout);
}

// A server may send its standard error anywhere, and the option log_path sends reports to a file or
// to the standard output.
void Machine::WatchForReport() {
  constexpr std::uint64_t kMostBytes = 1 << 20;
  Thread& self = *thread_;
  if (self.arguments[0] > STDERR_FILENO && dynamic_cast<OpenFile*>(self.used.get()) == nullptr)
    return;
  std::string bytes(std::min(static_cast<std::uint64_t>(self.arguments[2]), kMostBytes), 0);
  bytes.resize(guest().Read(static_cast<Address>(self.arguments[1]), bytes));
  report_.Take(self, bytes);
  if (report_.has_begun()) stalls_.Follow({}, env().Now());
}

// --- Beginnings and ends -------------------------------------------------------------------------

Thread* Machine::Clone(std::shared_ptr<Task> owner) {
  constexpr std::size_t kMostThreads = 1'000;
  if (threads_.size() >= kMostThreads) {
    HostLacks("than 1,000 threads on a node", 0);
    return nullptr;
  }
  const int new_id = ++latest_id_;
  if (owner == nullptr) {
    const Task& parent = task();
    owner = std::make_shared<Task>(Task{
        new_id, parent.id, parent.group, 0, guest().Fork(), parent.program, parent.own, {}, {}});
    if (owner->guest == nullptr) {
      HostLacks("processes", 0);
      return nullptr;
    }
    owner->started_at = clocks_.uptime;
    tasks_.push_back(owner);
  }
  Thread& copy = AddThread(std::move(owner), new_id);
  copy.context = thread_->context;
  copy.context.clears = copy.context.robust_list = 0;
  copy.processors = thread_->processors;
  copy.general(REG_RAX) = 0;
  return &copy;
}

void Machine::EndThread(int status) {
  Thread& self = *thread_;
  const auto is_sibling = [&self](const auto& one) {
    return one.get() != &self && one->task == self.task && !one->has_ended;
  };
  if (std::ranges::none_of(threads_, is_sibling)) EndTask(task(), status);
  ReleaseRobustLocks(self);
  if (self.context.clears != 0) {
    guest().Write(self.context.clears, std::string(sizeof(int), 0));
    WakeFutex(self.context.clears, 1, false);
  }
  self.has_ended = true;
  Abandon();
  std::abort();
}

void Machine::EndTask(Task& ended, int status) {
  const bool is_own = thread_ != nullptr && &task() == &ended;
  // A watchdog may give up on a hung disk. An abort may be a race that the slow sync has exposed.
  const auto is_hung = [this](const auto& one) {
    return !one->has_ended && one->syncs && env().Now() - one->sync_began >= Seconds(1);
  };
  if (WIFEXITED(status) && status != 0 && ended.group >= id &&
      std::ranges::any_of(threads_, is_hung))
    allowed_exits.NoteFailedCall();
  constexpr int kRustPanic = 101;
  if (ended.id == id && WIFEXITED(status) && WEXITSTATUS(status) == kRustPanic)
    NoteAbort(ended, "exit code 101, as a Rust panic does");
  if (ended.id == id) WeighDoubt();
  if (ended.id != id && status == 0) SettleDoubts(&ended);
  for (const auto& one : threads_) {
    if (one->task.get() == &ended && !std::exchange(one->has_ended, true)) ReleaseRobustLocks(*one);
  }
  for (const auto& one : tasks_) {
    if (one->parent != ended.id) continue;
    one->parent = 0;
    siginfo_t info{};
    info.si_signo = one->parent_death_signal;
    info.si_pid = ended.id;
    // Signal() would end the child at once, and so change this list.
    if (info.si_signo == SIGKILL) {
      one->pending.emplace(SIGKILL, info);
    } else if (info.si_signo != 0) {
      Signal(*one, nullptr, info);
    }
  }
  ended.guest.reset();
  ended.own.descriptors.clear();
  for (auto& [number, timer] : ended.timers) timer.at.reset();
  system_v_.EndProcess(ended.id);
  ended.status = status;
  ++changes_;
  if (ended.id == id) {
    Print("\n");
    // A failed call of the disk excuses an exit or an abort, but no bad pointer.
    const bool is_fault = WIFSIGNALED(status) && (kFaultSignals & SignalBit(WTERMSIG(status))) != 0;
    end_ = {(is_fault ? "the program keeps running: " : "") + HowItEnds(status), is_fault};
    wake_at_.reset();
  }
  const auto parent =
      std::ranges::find(tasks_, ended.parent, [](const auto& one) { return one->id; });
  if (parent != tasks_.end()) {
    siginfo_t info{};
    info.si_signo = SIGCHLD;
    info.si_code = WIFEXITED(status) ? CLD_EXITED : CLD_KILLED;
    info.si_pid = ended.id;
    info.si_status = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
    const Action& action = (*parent)->program.actions[SIGCHLD];
    if (action.handler == Action::kIgnores || (action.flags & SA_NOCLDWAIT) != 0) ended.parent = 0;
    Signal(**parent, nullptr, info);
  }
  std::erase_if(tasks_, [](const auto& one) { return one->has_ended() && one->parent == 0; });
  if (is_own) Abandon();
}

}  // namespace stampede::kernel
