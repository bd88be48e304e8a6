// A turn of a thread ends at a call or a fault, where the thread stalls, or where it spins.
#include <algorithm>
#include <array>
#include <bit>
#include <iterator>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/time_text.h"
#include "stampede/kernel/tasks/machine.h"
#include "stampede/kernel/tasks/stacks.h"
#include "stampede/replay/process/helpers.h"

namespace stampede::kernel {
namespace {

// Go's runtime pauses 120 times before it makes a call. Without `varies_threads`, pauses end a
// turn only if the thread would otherwise never go on.
constexpr std::int64_t kPausesInATurn = 128;
constexpr std::int64_t kPausesWithoutVariation = 1 << 16;

bool IsOurTrap(const Trap& trap) {
  return trap.signal == SIGTRAP && (trap.code == SI_USER || trap.code == TRAP_TRACE);
}

}  // namespace

// Returns with the thread's trap, or without one after it has waited.
void Machine::RunUntilTrap() {
  constexpr std::size_t kFirstLook = 8;  // for a spin, in real milliseconds
  const auto longest_pause = std::clamp<std::size_t>(
      std::bit_floor(static_cast<std::size_t>(internal::OwnStepTimeout().count()) / 4), kFirstLook,
      512);
  constexpr std::size_t kStepsOfAMillisecond = 16;  // so the search adds little to a long turn
  Thread& self = *thread_;
  const std::int64_t pauses = settings_.varies_threads ? kPausesInATurn : kPausesWithoutVariation;
  bool may_wait = !is_loading_ && (threads_.size() > 1 || !task().timers.empty());
  if (!is_loading_) TellStallsOfOthers();
  clocks_.pauses = pauses;
  self.spin.pauses = false;
  std::optional<std::chrono::nanoseconds> first_look;
  for (std::size_t steps = self.spin.steps, milliseconds = kFirstLook; true;) {
    if (!is_loading_) stalls_.Plant(task(), threads_.size() == 1);
    if (std::has_single_bit(self.processors)) ++pinned_turns_[self.processors];
    guest().interrupts_after = may_wait ? static_cast<int>(milliseconds) : 0;
    TakeTurn();
    guest().interrupts_after = 0;
    if (may_wait && IsOurTrap(*self.context.trap)) {
      if (!first_look.has_value()) first_look = guest().ProcessorTime();
      may_wait = LookForSpin(steps, guest().ProcessorTime() - *first_look);
      if (!self.context.trap.has_value()) return;
      milliseconds = std::min(2 * milliseconds, longest_pause);
      steps = std::max(steps, kStepsOfAMillisecond * milliseconds);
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

// As `count` calls of StepOnce(), but most of them need no switch to the simulator. `path` becomes
// the addresses of the instructions that it has begun.
bool Machine::StepThrough(std::size_t count, std::vector<Address>& path) {
  bool goes_on = true;
  for (path.clear(); goes_on && path.size() < count;) {
    path.push_back(thread_->general(REG_RIP));
    guest().BeginSingleSteps(count - path.size());
    goes_on = StepOnce();
    std::ranges::copy(guest().EndSingleSteps(), std::back_inserter(path));
  }
  return goes_on;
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
  const auto touches_mapped_file = [&] {
    return site.first != nullptr &&
           task().FileAt(AddressAccessedIn(CodeAt(site), thread_->context.registers).value_or(0)) !=
               0;
  };
  const std::optional<Duration> length =
      stalls_.Reach(site, threads_.size() == 1, touches_mapped_file);
  if (!length.has_value()) return false;
  Thread& self = *thread_;
  self.stalls_at = site;
  self.untold_stall = "";
  if (env().Logs()) {
    self.untold_stall = absl::StrCat(NameOfThread(self), " stalls for ", ShowDuration(*length), " ",
                                     site.first == nullptr ? Stalls::NameOf(site) + ", " : "",
                                     WhereIs(self, /*is_in_call=*/site.first == nullptr));
  }
  // An instruction that updates memory without a lock stalls between its load and its store.
  const std::optional<Update> update = UpdateAt(site);
  std::string loaded(update.value_or(Update()).size, '\0');
  if (update.has_value()) loaded.resize(guest().Read(update->at, loaded));
  const std::uint64_t own = self.processors;
  const std::uint64_t pinned_turns = pinned_turns_[own];
  self.was_moved = false;
  ++changes_;
  const LocalTime until = env().Now() + *length;
  for (const bool was_healed = settings_.stalls.is_healed;
       env().Now() < until && settings_.stalls.is_healed == was_healed;)
    Sleep(std::min(until, env().Now() + settings_.timeout));
  stalls_.End(site);
  self.stalls_at.reset();
  if (self.untold_stall.has_value()) settings_.on_note(*self.untold_stall, LineKind::kStall);
  self.untold_stall.reset();
  // A thread that is pinned to the same processor cannot have run inside the instruction, and a
  // thread moves to another processor only between two.
  if (update.has_value() && !self.was_moved && pinned_turns_[own] == pinned_turns) {
    std::string now = loaded;
    guest().Read(update->at, now);
    if (now != loaded && env().Logs()) {
      settings_.on_note(absl::StrCat(NameOfThread(self),
                                     " overwrites what another has written "
                                     "since it loaded that memory: its instruction has no lock"),
                        LineKind::kRace);
    }
    if (now != loaded) guest().Write(update->at, loaded);
  }
  return true;
}

// One processor runs each instruction whole.
std::optional<Update> Machine::UpdateAt(Stalls::Site site) {
  if (site.first == nullptr || system().traits.processors < 2) return std::nullopt;
  return UnlockedUpdateIn(CodeAt(site), thread_->context.registers);
}

std::string Machine::CodeAt(Stalls::Site site) {
  constexpr std::size_t kLongestInstruction = 15;
  std::string code(kLongestInstruction, '\0');
  guest().Read(thread_->general(REG_RIP), code);
  code[0] = stalls_.ByteUnder(site).value_or(code[0]);
  return code;
}

void Machine::TellStallsOfOthers() {
  for (const auto& other : threads_) {
    if (!other->untold_stall.has_value() || other->has_ended) continue;
    settings_.on_note(*other->untold_stall + ", while " + NameOfThread(*thread_) + " runs",
                      LineKind::kRace);
    other->untold_stall.reset();
  }
}

}  // namespace stampede::kernel
