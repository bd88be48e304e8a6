#include "stampede/hosted/real_world.h"

#include <array>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <mutex>
#include <string>
#include <unistd.h>
#include <utility>
#include <vector>

#include "absl/debugging/symbolize.h"
#include "stampede/core/process/caveats.h"
#include "stampede/hosted/internal/calls.h"
#include "stampede/hosted/internal/system_calls.h"

namespace stampede::hosted::internal {
namespace {

bool traps = false;

// During its lifetime calls are the real ones, also inside a simulated process.
class RealCalls {
 public:
  RealCalls() = default;
  RealCalls(const RealCalls&) = delete;
  RealCalls& operator=(const RealCalls&) = delete;
  ~RealCalls() { current_simulator = simulator_; }

 private:
  const Simulator simulator_ = std::exchange(current_simulator, nullptr);
  const AllowRealWorld allowed_;
};

// --- Code that does not survive a refusal. Its finding must still name the call. -----------------

// A hunt quotes the standard error of a process that has died.
void SayRefusal() {
  const std::string_view claim = RealCallWatch::FailedClaim();
  if (claim.empty()) return;
  const RealCalls real;
  for (const std::string_view part : {std::string_view("after a refused call: "), claim, {"\n"}}) {
    if (write(STDERR_FILENO, part.data(), part.size()) < 0) return;
  }
}

constexpr std::array kFatalSignals = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
std::mutex fatal_signals_mutex;
int watches_that_refused = 0;
std::array<struct sigaction, NSIG> usual_actions;

void OnFatalSignal(int signal, siginfo_t* info, void*) {
  // A simulated process ends alone, and its step reports the claim.
  if (RealCallWatch::HasRefused() && current_simulator != nullptr)
    current_simulator(Call::k_abort, {});
  SayRefusal();
  const RealCalls real;
  sigaction(signal, &usual_actions[static_cast<std::size_t>(signal)], nullptr);
  if (info->si_code <= 0) raise(signal);  // a fault of the processor comes again by itself
}

void CatchFatalSignals(bool catches) {
  const RealCalls real;
  const std::lock_guard lock(fatal_signals_mutex);
  [[maybe_unused]] static const int says_it_at_an_exit = std::atexit(SayRefusal);
  if ((catches ? watches_that_refused++ : --watches_that_refused) != 0) return;
  struct sigaction ours {};
  ours.sa_sigaction = OnFatalSignal;
  ours.sa_flags = SA_SIGINFO | SA_NODEFER;
  for (const int signal : kFatalSignals) {
    struct sigaction& usual = usual_actions[static_cast<std::size_t>(signal)];
    catches ? sigaction(signal, &ours, &usual) : sigaction(signal, &usual, nullptr);
  }
}

// --- Guards that are off -------------------------------------------------------------------------

bool AreCallsOverridden() {
  static thread_local volatile bool is_reached = false;
  const Simulator outer = std::exchange(current_simulator, [](Call, const Arguments&) {
    is_reached = true;
    return std::int64_t{0};
  });
  int (*const volatile read_clock)(clockid_t, timespec*) = clock_gettime;
  timespec ignored{};
  read_clock(CLOCK_MONOTONIC, &ignored);
  current_simulator = outer;
  return is_reached;
}

void AddGuardsThatAreOff(std::vector<stampede::internal::ProcessCaveat>& caveats) {
  constexpr const char* kBrief = "a guard against the real world was off";
  if (!AreCallsOverridden()) {
    caveats.push_back(
        {traps ? "A guard is off: a sanitizer of clang, or a definition in the program, hides "
                 "calls of the C library. A node can read a real clock unnoticed."
               : "A guard is off: this build does not watch the calls of the C library. A node can "
                 "use real files, sockets and clocks unnoticed.",
         kBrief});
  }
  if (const char* const why = traps ? WhyNoTrap() : nullptr) {
    caveats.push_back({std::string("A guard is off: the kernel reports no system calls ") + why +
                           ". Only those in stampede/hosted/internal/call_list.h are refused, and "
                           "any other is made for real.",
                       kBrief});
  }
}

}  // namespace

bool TellOfGuards() {
  return stampede::internal::AddSourceOfCaveats(AddGuardsThatAreOff);
}

RealCallWatch::RealCallWatch() : outer_(current_) {
  current_ = this;
  if (traps) SetTrap(true);
}

RealCallWatch::~RealCallWatch() {
  if (refusals_ > 0) CatchFatalSignals(false);
  current_ = outer_;
  if (traps) SetTrap(Forbids());
}

void RealCallWatch::Allow() {
  allows_ = true;
  if (traps) SetTrap(false);
}

bool RealCallWatch::Refuses(const char* claim) {
  if (!Forbids()) return false;
  constexpr std::uint64_t kUntilItSpins = 10'000;
  if (++current_->refusals_ == kUntilItSpins) SayRefusal();
  if (current_->refusals_ > 1) return true;
  current_->failed_claim_ = claim;
  CatchFatalSignals(true);
  return true;
}

void RealCallWatch::NoteCaller(const void* caller, bool is_random) {
  if (current_->refusals_ > 0) return;
  current_->caller_ = caller;
  current_->is_random_ = is_random;
}

std::string RealCallWatch::DescribeCaller() const {
  if (caller_ == nullptr) return "";
  const RealCalls real;
  std::array<char, 200> name{};
  // The return address may be in the next function.
  const bool is_known = absl::Symbolize(static_cast<const char*>(caller_) - 1, name.data(),
                                        static_cast<int>(name.size()));
  return "the caller is " + std::string(is_known ? name.data() : "a function without a symbol") +
         (is_random_ ? ". Give it Env::Random() instead, or use `stampede new --library`, which "
                       "redirects such calls"
                     : "");
}

bool RealCallWatch::TrapSystemCalls(bool on) {
  return std::exchange(traps, on);
}

bool RealCallWatch::SeesSystemCalls() {
  return traps && HasTrap();
}

}  // namespace stampede::hosted::internal
