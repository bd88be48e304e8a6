#include "stampede/replay/process/child_process.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cxxabi.h>
#include <exception>
#include <fcntl.h>
#include <filesystem>
#include <new>
#include <poll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <system_error>
#include <typeinfo>
#include <unistd.h>
#include <utility>

#include "absl/strings/str_split.h"
#include "stampede/replay/process/helpers.h"
#include "stampede/replay/process/limits.h"
#include "stampede/replay/process/line_counts.h"
#include "stampede/replay/process/system_process.h"
#include "stampede/replay/process/usable_machine.h"
#include "stampede/sim/engine/fatal_kind.h"
#include "stampede/sim/run.h"

namespace stampede {
namespace {

using std::chrono::nanoseconds;

// Exit codes of a child. kDone is not 0, so that a protocol's exit(0) counts as a death.
constexpr int kDone = 89;
constexpr int kThrew = 90;
constexpr int kTookTooMuch = 91;
constexpr int kHelpersTookTooMuch = 92;

constexpr std::size_t kMostSaid = 4'096;  // bytes of standard error that are kept

// The C library's own names exist in glibc only, and its descriptions depend on the locale.
std::string SignalText(int signal) {
  switch (signal) {
    case SIGABRT: return "SIGABRT, aborted";
    case SIGALRM: return "SIGALRM, alarm clock";
    case SIGBUS: return "SIGBUS, bus error";
    case SIGFPE: return "SIGFPE, floating point exception";
    case SIGHUP: return "SIGHUP, hangup";
    case SIGILL: return "SIGILL, illegal instruction";
    case SIGINT: return "SIGINT, interrupt";
    case SIGKILL: return "SIGKILL, killed";
    case SIGPIPE: return "SIGPIPE, broken pipe";
    case SIGQUIT: return "SIGQUIT, quit";
    case SIGSEGV: return "SIGSEGV, segmentation fault";
    case SIGSYS: return "SIGSYS, bad system call";
    case SIGTERM: return "SIGTERM, terminated";
    case SIGTRAP: return "SIGTRAP, trace/breakpoint trap";
    case SIGXCPU: return "SIGXCPU, CPU time limit exceeded";
    case SIGXFSZ: return "SIGXFSZ, file size limit exceeded";
    default: return "signal " + std::to_string(signal);
  }
}

// SIGINT and SIGTERM are not listed because children ignore them.
bool ComesFromOutside(int signal) {
  return signal == SIGKILL || signal == SIGHUP || signal == SIGQUIT || signal == SIGXCPU ||
         signal == SIGXFSZ;
}

std::string KilledText(int signal) {
  std::string text = "killed by signal " + std::to_string(signal);
  rlimit time{};
  const bool limited = getrlimit(RLIMIT_CPU, &time) == 0 && time.rlim_cur != RLIM_INFINITY;
  if (signal == SIGXCPU || (signal == SIGKILL && limited)) {
    return text + ", probably out of CPU time: ulimit -t allows " + std::to_string(time.rlim_cur) +
           " s";
  }
  if (signal == SIGXFSZ) return text + ", because ulimit -f limits the size of files";
  if (signal != SIGKILL) return text;
  const MemoryLimit memory = UsableMemory();
  return text + ", probably out of memory: there are " + std::to_string(memory.bytes >> 20) +
         " MiB at most (" + memory.set_by + ")";
}

// Whether the process sleeps in a system call: state S of proc(5). A process that is stopped, waits
// for a processor or is swapped in has another state.
bool Sleeps(pid_t process) {
  return internal::StatOf(process).starts_with('S');
}

// The size of this process's address space, in bytes.
std::uint64_t AddressSpace() {
  // The file stays open because this is called before every run. A fork must open its own.
  static int file = -1;
  static pid_t process = -1;
  if (process != getpid()) {
    process = getpid();
    file = open("/proc/self/statm", O_RDONLY | O_CLOEXEC);
  }
  char text[64] = {};
  if (file < 0 || pread(file, text, sizeof(text) - 1, 0) <= 0) return 0;
  return std::strtoull(text, nullptr, 10) * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
}

}  // namespace

struct ChildProcess::Shared {
  RunPosition position;
  internal::HelperTable helpers;
  std::atomic<bool> stop{false};
  char how[1'024] = {};  // set by the child before it exits with kThrew
};

namespace {
const std::atomic<bool> kNever{false};
const std::atomic<bool>* child_stop = &kNever;
bool keeps_standard_error = false;  // true in a child whose parent reads its standard error
bool children_print_to_error = false;
std::uint64_t own_memory_limit = 0;
int visible_standard_error = STDERR_FILENO;
}  // namespace

const std::atomic<bool>& ChildStop() {
  return *child_stop;
}

bool IsWatchedChild() {
  return child_stop != &kNever;
}

void LetChildrenPrintToError(bool to_error) {
  children_print_to_error = to_error;
}

int VisibleStandardError() {
  return visible_standard_error;
}

bool HoldsMemoryLimit() {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
  return false;
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer) || \
    __has_feature(memory_sanitizer)
  return false;
#else
  return true;
#endif
#else
  return true;
#endif
}

bool RunsOtherThreads() {
  std::error_code error;
  std::filesystem::directory_iterator thread("/proc/self/task", error);
  const std::filesystem::directory_iterator none;
  if (error || thread == none) return true;
  thread.increment(error);
  return error || thread != none;
}

FatalStep Death::AsFatalStep(std::uint64_t run_number) const {
  FatalStep fatal;
  fatal.run = run_number;
  fatal.step = step;
  fatal.details = absl::StrSplit(said, '\n', absl::SkipEmpty());
  fatal.details.resize(std::min<std::size_t>(fatal.details.size(), 20));
  const auto first =
      std::find_if(fatal.details.begin(), fatal.details.end(), [](const std::string& line) {
        return line.find_first_not_of(" \t=\r") != std::string::npos;
      });
  const std::string ended =
      how + (first == fatal.details.end() ? "" : ": " + first->substr(0, 300));
  if (!in_step && kind == Kind::kMemory) {
    fatal.invariant = kInternalErrorName;
    fatal.summary = "outside of the protocol's steps the run used more memory than " + how;
    fatal.details.emplace_back(
        "messages in flight, disks, invariants and what records the run count too: raise --memory");
    return fatal;
  }
  if (!in_step) {
    fatal.invariant = kInternalErrorName;
    fatal.summary = "the process ended outside of the protocol's steps: " + ended;
    fatal.details.emplace_back(
        "this is a bug in Stampede, in an invariant, or in a function of the protocol that "
        "invariants call");
    return fatal;
  }
  switch (kind) {
    case Kind::kCrash:
      fatal.invariant = kCrashName;
      fatal.summary = "a step of " + node.ToString() + " ended the process: " + ended;
      break;
    case Kind::kHang:
      fatal.invariant = kHangName;
      fatal.summary =
          "a step of " + node.ToString() + " did not return within " + how +
          (blocked ? ": it waits for something outside the simulation" : " of CPU time");
      break;
    case Kind::kMemory:
      fatal.invariant = kMemoryName;
      fatal.summary = "in a step of " + node.ToString() + " the run used more memory than " + how;
      break;
  }
  return fatal;
}

Violation Death::AsViolation() const {
  const FatalStep fatal = AsFatalStep(run);
  return {fatal.invariant,
          fatal.summary,
          fatal.details,
          step,
          at,
          node,
          internal::KindOfFatalStep(fatal)};
}

RunOutcome Death::AsOutcome() const {
  RunOutcome outcome;
  outcome.seed = seed;
  outcome.steps = step;
  outcome.end = at;
  outcome.ending = Ending::kViolation;
  outcome.violation = AsViolation();
  return outcome;
}

absl::StatusOr<std::unique_ptr<ChildProcess>> ChildProcess::Start(
    const std::function<void(int out)>& body, const ChildLimits& limits, StandardError error) {
  auto child = std::unique_ptr<ChildProcess>(new ChildProcess());
  child->limits_ = limits;
  child->looked_at_ = std::chrono::steady_clock::now();
  child->shared_ = std::make_unique<SharedMemory<Shared>>();
  internal::FileDescriptor out;
  if (!internal::OpenPipe(child->out_, out))
    return internal::ProcessError("no pipe to a child process");
  if (error == StandardError::kKept)
    child->said_ = internal::FileDescriptor(memfd_create("stderr", MFD_CLOEXEC));
  const internal::ProcessLimits enforced = internal::ProcessLimitsOf(limits);
  std::fflush(nullptr);  // or the child would inherit the buffered output
  const pid_t parent = getpid();
  child->process_ = fork();
  if (child->process_ < 0) return internal::ProcessError("no child process");
  if (child->process_ > 0) {
    fcntl(child->out(), F_SETFL, O_NONBLOCK);
    return child;
  }
  internal::FollowParent();
  if (getppid() != parent) _exit(kDone);
  internal::ResetLineCounts();
  const rlimit no_core{0, 0};
  setrlimit(RLIMIT_CORE, &no_core);
  if (child->said_.is_open()) {
    const int visible = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 3);
    if (visible >= 0) visible_standard_error = visible;
  }
  keeps_standard_error = child->said_.is_open() && dup2(child->said_.get(), STDERR_FILENO) >= 0;
  if (children_print_to_error) dup2(VisibleStandardError(), STDOUT_FILENO);
  Shared& shared = **child->shared_;
  KeepRunPositionIn(shared.position);
  internal::KeepHelpersIn(shared.helpers);
  internal::OwnStepTimeout() = limits.step_timeout;
  own_memory_limit = limits.memory;
  internal::LimitsOfThisProcess() = enforced;
  child_stop = &shared.stop;
  const auto threw = [&shared](const char* type, const char* what) {
    int status = 0;
    char* const name = abi::__cxa_demangle(type, nullptr, nullptr, &status);
    std::snprintf(shared.how, sizeof(shared.how), "threw %s%s%s", name == nullptr ? type : name,
                  *what == 0 ? "" : ": ", what);
    _exit(kThrew);
  };
  std::set_new_handler([] { _exit(kTookTooMuch); });
  try {
    body(out.get());
  } catch (const std::exception& exception) {
    threw(typeid(exception).name(), exception.what());
  } catch (...) {
    const std::type_info* type = abi::__cxa_current_exception_type();
    threw(type == nullptr ? "something" : type->name(), "");
  }
  if (shared.helpers.end_all != nullptr) shared.helpers.end_all();
  std::fflush(nullptr);
  internal::WriteLineCounts();
  _exit(kDone);
}

ChildProcess::~ChildProcess() {
  Kill();
  if (process_ > 0) Reap(0);
}

void ChildProcess::Kill() {
  killed_ = true;
  if (process_ > 0) kill(process_, SIGKILL);
}

std::uint64_t ChildProcess::step() const {
  return (*shared_)->position.step.load();
}

std::uint64_t ChildProcess::runs() const {
  return (*shared_)->position.runs;
}

Time ChildProcess::at() const {
  return Time((*shared_)->position.at.load());
}

void ChildProcess::AskToStop() {
  (*shared_)->stop = true;
}

nanoseconds ChildProcess::ProcessorTime() const {
  const nanoseconds own = internal::ProcessorTimeOf(process_);
  return own == nanoseconds() ? own : own + (*shared_)->helpers.Time();
}

bool ChildProcess::Watch() {
  if (process_ < 0) return false;
  Read();
  LookForHang();
  LookAtHelpers();
  Reap(WNOHANG);
  return process_ > 0;
}

// Reads the available output without blocking.
void ChildProcess::Read() {
  char part[1 << 16];
  while (true) {
    const ssize_t size = read(out(), part, sizeof(part));
    if (size > 0) output_.append(part, static_cast<std::size_t>(size));
    if (size == 0 || (size < 0 && errno != EINTR)) return;
  }
}

void ChildProcess::LookForHang() {
  // Allow more time outside of steps, for example for invariants that read all states.
  constexpr int kPatience = 4;
  // Before its first run, the child may read a trace of a million steps.
  constexpr int kPatienceAtFirst = 30;
  const RunPosition& position = (*shared_)->position;
  const std::uint64_t run = position.runs.load(std::memory_order_relaxed);
  const std::uint64_t step = position.step.load(std::memory_order_relaxed) +
                             position.searched.load(std::memory_order_relaxed);
  const bool in_step = position.in_step.load(std::memory_order_relaxed);
  const nanoseconds taken = ProcessorTime();
  const auto now = std::chrono::steady_clock::now();
  const nanoseconds since_last_look = now - std::exchange(looked_at_, now);
  // After a long gap this process was stopped or busy, and does not know what the child did.
  constexpr nanoseconds kLongestGap = std::chrono::milliseconds(250);
  const nanoseconds computed = std::max(taken - std::exchange(taken_, taken), nanoseconds());
  const bool sleeps =
      2 * computed < since_last_look && Sleeps(process_) && !(*shared_)->helpers.AnyRuns();
  const nanoseconds slept = sleeps ? std::min(since_last_look, kLongestGap) : nanoseconds();
  worked_ += computed + slept;
  if (run != seen_run_ || step != seen_step_ || in_step != seen_in_step_) {
    seen_run_ = run;
    seen_step_ = step;
    seen_in_step_ = in_step;
    seen_at_ = taken;
    waited_ = {};
    return;
  }
  if (in_step) waited_ += slept;
  const int outside = run == 0 ? kPatienceAtFirst : kPatience;
  if (killed_ || taken - seen_at_ + waited_ < (in_step ? 1 : outside) * limits_.step_timeout)
    return;
  Kill();
  hangs_ = true;
}

// Runtimes such as Go's reserve far more addresses than they use, so no rlimit suits a helper. The
// child checks after each turn of one; this ends a turn that never does.
void ChildProcess::LookAtHelpers() {
  if (killed_ || !(*shared_)->helpers.ExceedMemory(limits_.memory, next_memory_look_)) return;
  Kill();
  helpers_took_too_much_ = true;
}

void ChildProcess::Reap(int options) {
  int status = 0;
  if (internal::ReapChild(process_, status, options) == 0) return;
  process_ = -1;
  internal::OwnHelpers().Adopt((*shared_)->helpers);
  Read();
  const bool fine = WIFEXITED(status) && WEXITSTATUS(status) == kDone;
  helpers_took_too_much_ |= WIFEXITED(status) && WEXITSTATUS(status) == kHelpersTookTooMuch;
  if (!hangs_ && !helpers_took_too_much_ && (fine || killed_)) return;
  death_ = Death{};
  const RunPosition& position = (*shared_)->position;
  death_->seed = position.seed.load();
  death_->run = position.runs.load();
  death_->step = position.step.load();
  death_->at = Time(position.at.load());
  death_->node = NodeId::FromCode(position.node.load());
  death_->in_step = position.in_step.load();
  death_->said = Said(kMostSaid);
  if (hangs_) {
    death_->kind = Death::Kind::kHang;
    death_->blocked = 2 * waited_ > limits_.step_timeout;
    death_->how = std::to_string(limits_.step_timeout.count()) + " ms";
  } else if (helpers_took_too_much_) {
    death_->kind = Death::Kind::kMemory;
    death_->in_step = true;  // helpers work only in steps
    death_->how = std::to_string(limits_.memory >> 20) + " MiB";
  } else if (WIFSIGNALED(status)) {
    const int signal = WTERMSIG(status);
    death_->from_outside = ComesFromOutside(signal);
    death_->how = death_->from_outside ? KilledText(signal) : SignalText(signal);
  } else if (WEXITSTATUS(status) == kTookTooMuch) {
    death_->kind = Death::Kind::kMemory;
    death_->how = std::to_string(limits_.memory >> 20) + " MiB";
    for (const auto& [resource, flag] : {std::pair(RLIMIT_AS, "-v"), {RLIMIT_DATA, "-d"}}) {
      rlimit limit{};
      getrlimit(resource, &limit);
      const rlim_t bytes = resource == RLIMIT_AS ? limit.rlim_max : limit.rlim_cur;
      if (bytes == RLIM_INFINITY || (limits_.memory != 0 && bytes >= limits_.memory)) continue;
      death_->from_outside = true;
      death_->how = "out of memory at " + std::to_string(bytes >> 20) + " MiB, which ulimit " +
                    flag + " allows";
    }
  } else if (WEXITSTATUS(status) == kThrew) {
    death_->how = (*shared_)->how;
  } else {
    death_->how = "exit with code " + std::to_string(WEXITSTATUS(status));
  }
}

std::vector<std::string> ChildProcess::TakeLines() {
  std::vector<std::string> lines;
  std::size_t begin = 0;
  for (std::size_t end = 0; (end = output_.find('\n', begin)) != std::string::npos;) {
    lines.push_back(output_.substr(begin, end - begin));
    begin = end + 1;
  }
  output_.erase(0, begin);
  return lines;
}

std::string ChildProcess::Said(std::size_t most) const {
  if (!said_.is_open()) return "";
  const off_t size = lseek(said_.get(), 0, SEEK_END);
  const off_t begin = std::max<off_t>(0, size - static_cast<off_t>(most));
  std::string text(static_cast<std::size_t>(std::max<off_t>(0, size - begin)), '\0');
  const ssize_t got = pread(said_.get(), text.data(), text.size(), begin);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  return text;
}

void WriteToPipe(int out, const std::string& text) {
  if (!internal::WriteAll(out, text)) _exit(kDone);  // the parent no longer reads
}

void BoundKeptStandardError() {
  constexpr off_t kMost = off_t{1} << 20;
  if (!keeps_standard_error || lseek(STDERR_FILENO, 0, SEEK_CUR) <= kMost) return;
  if (ftruncate(STDERR_FILENO, 0) == 0) lseek(STDERR_FILENO, 0, SEEK_SET);
}

void EndIfHelpersExceedMemory() {
  thread_local std::chrono::steady_clock::time_point next_look;
  if (internal::OwnHelpers().ExceedMemory(own_memory_limit, next_look)) _exit(kHelpersTookTooMuch);
}

void LimitMemoryGrowth(std::uint64_t bytes) {
  if (bytes == 0 || !HoldsMemoryLimit()) return;
  rlimit limit{};
  getrlimit(RLIMIT_AS, &limit);
  limit.rlim_cur = std::min<rlim_t>(limit.rlim_max, AddressSpace() + bytes);
  setrlimit(RLIMIT_AS, &limit);
}

namespace {

absl::StatusOr<CallResult> CallOnce(const std::function<std::string()>& call,
                                    const CallOptions& options) {
  auto started = ChildProcess::Start(
      [&](int out) {
        SetFatalSteps(options.fatal_steps);
        LimitMemoryGrowth(options.limits.memory);
        WriteToPipe(out, call());
      },
      options.limits, options.error);
  if (!started.ok()) return started.status();
  ChildProcess& child = **started;
  CallResult result;
  std::optional<std::chrono::steady_clock::time_point> asked;
  while (child.Watch()) {
    pollfd readable{child.out(), POLLIN, 0};
    poll(&readable, 1, 20);
    if (!asked.has_value() && options.stop()) {
      asked = std::chrono::steady_clock::now();
      child.AskToStop();
    }
    if (asked.has_value() && std::chrono::steady_clock::now() - *asked >= options.patience) {
      result.stopped = true;
      child.Kill();
    }
  }
  result.death = child.death();
  if (result.death.has_value() || result.stopped) return result;
  result.value = child.TakeOutput();
  result.said = child.Said(std::size_t{1} << 30);
  return result;
}

}  // namespace

absl::StatusOr<CallResult> CallInChild(const std::function<std::string()>& call,
                                       const CallOptions& options) {
  auto result = CallOnce(call, options);
  const bool killed = result.ok() && result->death.has_value() && result->death->from_outside;
  return killed ? CallOnce(call, options) : std::move(result);
}

absl::StatusOr<CallResult> CallSurviving(const std::function<std::string()>& call,
                                         CallOptions options) {
  constexpr int kMostDeaths = 8;
  for (int deaths = 0;; ++deaths) {
    auto result = CallInChild(call, options);
    if (!result.ok()) return result;
    result->fatal_steps = options.fatal_steps;
    if (!result->death.has_value()) return result;
    const Death& death = *result->death;
    const bool known = std::any_of(options.fatal_steps.begin(), options.fatal_steps.end(),
                                   [&](const FatalStep& step) { return step.run == death.run; });
    if (death.run == 0 || known || deaths == kMostDeaths || death.from_outside) return result;
    FatalStep fatal = death.AsFatalStep(death.run);
    if (fatal.invariant != options.known_violation.value_or(fatal.invariant)) return result;
    options.fatal_steps.push_back(std::move(fatal));
  }
}

}  // namespace stampede
