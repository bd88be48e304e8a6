// With several processors, runtimes wait for another thread in a loop without a call: Go's sweeper
// does, while that thread is in a futex. Here the other thread would never run. So a thread that
// computes for long is stepped, and sleeps if its registers go round in a cycle. Such a thread
// would have gone on for ever, so it is found in each run of the seed, however fast the host is.
#include <algorithm>
#include <string_view>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/kernel/tasks/machine.h"

namespace stampede::kernel {
namespace {

constexpr std::uint64_t kTrapFlag = 0x100;
// After so many sleeps in a row, each twice as long, a spin is an endless loop.
constexpr int kMostSpins = 8;

bool IsOurTrap(const Trap& trap) {
  return trap.signal == SIGTRAP && (trap.code == SI_USER || trap.code == TRAP_TRACE);
}

struct SpinState {
  SpinState(const Guest& guest, const Registers& registers) {
    std::copy_n(registers.general, general.size(), general.begin());
    std::array<char, 512> frame{};  // where code that is not optimized has its counters
    guest.Read(registers.general[REG_RSP] - 128, frame);
    // The registers of x87 and SSE lie there: the Intel manual, volume 1, table 10-2.
    rest = SubKey(SubKey(0, std::string_view(frame.data(), frame.size())),
                  std::string_view(registers.vectors + 32, 384));
  }
  friend bool operator==(const SpinState&, const SpinState&) = default;

  std::array<std::uint64_t, Registers::kGeneral> general{};
  std::uint64_t rest = 0;
};

}  // namespace

// Returns with the thread's trap, or without one after a spin.
void Machine::RunUntilTrap() {
  Thread& self = *thread_;
  const bool may_wait = system().traits.processors > 1 && !is_loading_ &&
                        (threads_.size() > 1 || !task().timers.empty());
  for (int tenths = 1;; tenths = std::min(tenths * 4, 64)) {
    guest().interrupts_after = may_wait ? tenths : 0;
    TakeTurn();
    guest().interrupts_after = 0;
    if (may_wait && IsOurTrap(*self.context.trap) &&
        StopsInSpin(2'000 * static_cast<std::size_t>(tenths)))
      break;
    if (!IsOurTrap(*self.context.trap)) return;
    self.general(REG_EFL) &= ~kTrapFlag;  // popf may have brought it back
  }
  self.context.trap.reset();
  ++changes_;
  const LocalTime until = env().Now() + settings_.slack * (std::int64_t{1} << self.spins++);
  while (env().Now() < until) Sleep(until);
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

// Where the real clock has interrupted the loop must not matter. So the seed chooses among the
// states of the cycle, counted from the least.
bool Machine::StopsInSpin(std::size_t most_steps) {
  const Registers& registers = thread_->context.registers;
  std::vector<SpinState> cycle;
  while (StepOnce() && (cycle.empty() || SpinState(guest(), registers) != cycle.front())) {
    if (cycle.size() == most_steps) return false;
    cycle.emplace_back(guest(), registers);
  }
  if (!IsOurTrap(*thread_->context.trap)) return false;
  // A counter in other memory shows only in the flags, which may repeat for some rounds.
  constexpr std::size_t kLeastSteps = 2'000;
  for (std::size_t i = 1; i <= (kLeastSteps / cycle.size() + 2) * cycle.size(); ++i) {
    if (!StepOnce() || SpinState(guest(), registers) != cycle[i % cycle.size()]) return false;
  }
  const auto least = static_cast<std::size_t>(
      std::ranges::min_element(cycle, {}, &SpinState::general) - cycle.begin());
  // Another cycle than the last time shows that the thread has got on.
  std::uint64_t name = cycle[least].rest;
  for (const std::uint64_t word : cycle[least].general) name = Mix(name, word);
  if (std::exchange(thread_->spin, name) != name) thread_->spins = 0;
  if (thread_->spins == kMostSpins) return false;
  for (std::size_t steps = (least + Below(env().Random(), cycle.size())) % cycle.size(); steps > 0;
       --steps) {
    if (!StepOnce()) return false;
  }
  return true;
}

}  // namespace stampede::kernel
