// A turn of a thread ends at a call or a fault. It also ends where the thread stalls, and where it
// spins: only one thread runs at a time, so the one that it waits for would never run.
#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/core/keyed_random.h"
#include "stampede/kernel/tasks/machine.h"
#include "stampede/kernel/tasks/stacks.h"

namespace stampede::kernel {
namespace {

constexpr std::uint64_t kTrapFlag = 0x100;
// Go's runtime pauses 120 times before it makes a call. A scenario from before `varies_threads`
// keeps its run, unless a thread would never go on.
constexpr std::int64_t kPausesInATurn = 128;
constexpr std::int64_t kPausesInOlderRuns = 1 << 16;

bool IsOurTrap(const Trap& trap) {
  return trap.signal == SIGTRAP && (trap.code == SI_USER || trap.code == TRAP_TRACE);
}

std::string MemoryOf(const EndlessLoop& loop, const Guest& guest) {
  std::string all;
  for (const auto& [at, size] : loop.reads) {
    all.resize(all.size() + size);
    guest.Read(at, std::span(all).last(size));
  }
  return all;
}

}  // namespace

// Returns with the thread's trap, or without one after it has waited.
void Machine::RunUntilTrap() {
  constexpr std::size_t kMostSteps = 1 << 17;
  constexpr std::size_t kStepsOfAMillisecond = 8;  // so the search adds a tenth to a long turn
  Thread& self = *thread_;
  const std::int64_t pauses = settings_.varies_threads ? kPausesInATurn : kPausesInOlderRuns;
  bool may_wait = !is_loading_ && (threads_.size() > 1 || !task().timers.empty());
  if (!is_loading_) TellStallsOfOthers();
  clocks_.pauses = pauses;
  self.spin.pauses = false;
  for (std::size_t steps = self.spin.steps; true;) {
    if (!is_loading_) stalls_.Plant(task(), threads_.size() == 1);
    guest().interrupts_after = may_wait ? static_cast<int>(steps / kStepsOfAMillisecond) : 0;
    TakeTurn();
    guest().interrupts_after = 0;
    if (may_wait && IsOurTrap(*self.context.trap)) {
      if (FindSpin(steps)) may_wait = WaitInSpin();  // else the watchdog ends an endless loop
      if (!self.context.trap.has_value()) return;
      steps = std::min(2 * steps, kMostSteps);
    }
    if (IsOurTrap(*self.context.trap)) {
      self.general(REG_EFL) &= ~kTrapFlag;  // popf may have brought it back
    } else if (SkipPause()) {
      if (clocks_.pauses-- > 0) continue;
      self.spin.pauses = may_wait;
      if (may_wait) return GiveWay();
      clocks_.pauses = pauses;
    } else if (!PassBreakpoint()) {
      return;
    }
  }
}

// Returns false if the instruction has trapped for a reason of its own.
bool Machine::StepOnce() {
  Thread& self = *thread_;
  do {
    self.general(REG_EFL) |= kTrapFlag;
    TakeTurn();
    self.general(REG_EFL) &= ~kTrapFlag;
  } while (self.context.trap->signal == SIGTRAP && self.context.trap->code == SI_USER);
  if (self.context.trap->signal == SIGSYS)
    self.general(REG_R11) &= ~kTrapFlag;  // syscall copies the flags
  return IsOurTrap(*self.context.trap);
}

// --- Stalls --------------------------------------------------------------------------------------

// Returns whether the trap was a breakpoint of ours, and the thread can go on in this turn.
bool Machine::PassBreakpoint() {
  Thread& self = *thread_;
  const Address at = self.general(REG_RIP) - 1;
  const Mapping* const mapping = self.context.trap->signal == SIGTRAP ? task().CodeAt(at) : nullptr;
  if (mapping == nullptr) return false;
  const Stalls::Site site = {mapping->code.get(), at - mapping->bias};
  const std::optional<char> byte = stalls_.ByteUnder(site);
  if (!byte.has_value()) return false;
  self.general(REG_RIP) = at;
  self.context.trap.reset();
  const bool has_stalled = PerhapsStall(site);
  // The thread leaves the site before it takes a signal. Go would preempt it, and it would stall
  // there again.
  stalls_.Plant(task(), threads_.size() == 1);
  guest().Apply(std::array{Patch{at, kBreakpoint, *byte}}, 0);
  if (!stalls_.NeedsBreakpoint(site) && !has_stalled) return true;
  StepOnce();
  if (stalls_.NeedsBreakpoint(site)) guest().Apply(std::array{Patch{at, *byte, kBreakpoint}}, 0);
  if (!IsOurTrap(*self.context.trap)) return false;
  self.context.trap.reset();
  return !has_stalled;
}

bool Machine::PerhapsStall(Stalls::Site site) {
  if (!stalls_.are_on() || is_loading_) return false;
  const std::optional<Duration> length = stalls_.Reach(site, threads_.size() == 1);
  if (!length.has_value()) return false;
  Thread& self = *thread_;
  self.stalls_at = site;
  self.untold_stall = "";
  if (env().Logs()) {
    self.untold_stall = absl::StrCat(NameOfThread(self), " stalls for ", ShowDuration(*length), " ",
                                     site.first == nullptr ? Stalls::NameOf(site) + ", " : "",
                                     WhereIs(self, /*is_in_call=*/site.first == nullptr));
  }
  ++changes_;
  const LocalTime until = env().Now() + *length;
  for (const bool was_healed = settings_.stalls.is_healed;
       env().Now() < until && settings_.stalls.is_healed == was_healed;)
    Sleep(std::min(until, env().Now() + settings_.timeout));
  stalls_.End(site);
  self.stalls_at.reset();
  if (self.untold_stall.has_value()) settings_.on_note(*self.untold_stall);
  self.untold_stall.reset();
  return true;
}

void Machine::TellStallsOfOthers() {
  for (const auto& other : threads_) {
    if (!other->untold_stall.has_value() || other->has_ended) continue;
    settings_.on_note(*other->untold_stall + ", while " + NameOfThread(*thread_) + " runs");
    other->untold_stall.reset();
  }
}

// --- Spins ---------------------------------------------------------------------------------------

bool Machine::SkipPause() {
  Thread& self = *thread_;
  std::array<char, 2> code{};
  if (self.context.trap->signal == SIGSEGV) guest().Read(self.general(REG_RIP), code);
  if (code != std::array{'\xCD', kIntOfPause}) return false;
  self.general(REG_RIP) += code.size();
  self.context.trap.reset();
  return true;
}

void Machine::GiveWay() {
  constexpr int kPollsOfATurn = 16;
  thread_->polls += kPollsOfATurn;
  NotePolling();
  Yield();
}

bool Machine::FindSpin(std::size_t steps) {
  Thread::Spin& spin = thread_->spin;
  auto loop = FindEndlessLoop(
      guest(), thread_->context.registers, [this] { return StepOnce(); }, steps);
  if (!loop.has_value()) return false;
  if (loop->head != spin.loop.head) spin.in_vain = Duration();
  spin.steps = std::max(Thread::Spin().steps, std::bit_ceil(2 * loop->length));
  spin.loop = *std::move(loop);
  return true;
}

// The thread may hold a lock in a part of its loop, so the seed chooses where it stops. Returns
// false if it has met a breakpoint.
bool Machine::MoveOnInSpin() {
  Thread::Spin& spin = thread_->spin;
  for (auto left = spin.loop.length + Below(env().Random(), spin.loop.length); left > 0; --left) {
    if (!StepOnce()) return false;
  }
  thread_->context.trap.reset();
  spin.memory = MemoryOf(spin.loop, guest());
  ++changes_;
  return true;
}

// Sleeps until the memory changes that the loop reads. Nothing tells an idle worker that polls a
// queue from a walk round a broken list, but the worker gets work at some time. So a loop is
// endless if it has never been released, long after the faults have ended. Then this returns false.
bool Machine::WaitInSpin() {
  constexpr int kTimeoutsInVain = 5;
  constexpr int kSlowerUnderFaults = 12;
  constexpr int kMostWaitsAtATime = 4;
  constexpr int kMovesOfADoubling = 16;
  Thread& self = *thread_;
  Thread::Spin& spin = self.spin;
  std::set<Address>& released = task().program.released_spins;
  const auto is_endless = [&] {
    return !released.contains(spin.loop.head) &&
           spin.in_vain >= settings_.timeout * kTimeoutsInVain;
  };
  if (is_endless() || (spin.loop.reads.empty() && task().timers.empty())) return false;
  spin.waits = MoveOnInSpin();
  // Two threads that release each other in turn must not keep time from passing.
  spin.often = {env().Now(), spin.often.first == env().Now() ? spin.often.second + 1 : 0};
  while (spin.waits && spin.often.second >= kMostWaitsAtATime && env().Now() == spin.often.first)
    Sleep(env().Now() + Microseconds(1));
  const auto signals = [&self] { return PendingFor(self) & ~self.context.blocked; };
  LocalTime moves_at = env().Now() + settings_.slack;
  for (int moves = 0; spin.waits && !is_endless();) {
    // With SIGURG, Go only preempts the thread.
    if ((signals() & ~SignalBit(SIGURG)) != 0 || MemoryOf(spin.loop, guest()) != spin.memory) {
      released.insert(spin.loop.head);
      break;
    }
    if (signals() != 0) break;
    const LocalTime begin = env().Now();
    // Another thread may wait for the lock that it holds, or watch its counter.
    if (spin.loop.shares && begin >= moves_at) {
      spin.waits = MoveOnInSpin();
      moves_at =
          begin + settings_.slack * (std::int64_t{1} << std::min(++moves / kMovesOfADoubling, 7));
      continue;
    }
    Sleep(spin.loop.shares ? moves_at : begin + settings_.timeout);
    spin.in_vain = spin.in_vain + Duration((env().Now() - begin).microseconds() /
                                           (settings_.stalls.is_healed ? 1 : kSlowerUnderFaults));
  }
  spin.waits = false;
  return true;
}

}  // namespace stampede::kernel
