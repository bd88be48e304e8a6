// Only one thread runs at a time, so one that waits for another in a loop without a call would wait
// for ever. Such a thread sleeps.
#include <algorithm>
#include <array>
#include <bit>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/run_position.h"
#include "stampede/kernel/net/socket.h"
#include "stampede/kernel/tasks/machine.h"
#include "stampede/kernel/tasks/stacks.h"
#include "stampede/replay/process/helpers.h"

namespace stampede::kernel {
namespace {

constexpr Address kGuessed = 0;  // stands for the head of each loop without a proof

std::string MemoryOf(const EndlessLoop& loop, const Guest& guest) {
  std::string all;
  for (const auto& [at, size] : loop.reads) {
    all.resize(all.size() + size);
    guest.Read(at, std::span(all).last(size));
  }
  return all;
}

}  // namespace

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

// A loop may have no proof because its counter decides a jump: it backs off, or checks for an
// overflow. That looks like any long computation. So the thread runs on until it has used the whole
// limit of a step, where it would otherwise hang. Only then does it give way, and sooner if the
// same code has been there before in this run. The run's notes say so, and excuse what the delay
// may cause.
//
// Returns false if the loop is endless. The watchdog then ends the step.
bool Machine::LookForSpin(std::size_t steps, std::chrono::nanoseconds computed) {
  constexpr std::chrono::milliseconds kUntilKnown(40);
  Thread& self = *thread_;
  Thread::Spin& spin = self.spin;
  spin.seen.clear();
  bool goes_on = true;
  EndlessLoop loop = FindEndlessLoop(
      guest(), self.context.registers,
      [&](std::size_t count, std::vector<Address>& path) {
        if (threads_.size() > 1)
          NoteSearching();  // the limit is applied below, not by the watchdog
        goes_on = StepThrough(count, path);
        spin.seen.insert(path.begin(), path.end());
        return goes_on;
      },
      steps);
  if (!loop.is_proven) {
    GuessedCode& known = settings_.record().guessed[task().program.path];
    const bool is_known = (spin.guesses > 0 || computed > kUntilKnown) &&
                          (spin.guesses > 0 || steps >= 2 * known.longest_round) &&
                          std::ranges::includes(known.instructions, spin.seen);
    if (!goes_on || threads_.size() == 1) return true;
    if (!is_known && computed < internal::OwnStepTimeout()) return true;
    if (!is_known) Note(CaveatKind::kGuessedSpin, WhereIs(self, /*is_in_call=*/true));
    known.instructions.merge(spin.seen);
    known.longest_round = std::max(known.longest_round, loop.length);
    loop.head = kGuessed;
  }
  if (loop.head != spin.loop.head) spin.in_vain = Duration();
  spin.steps = std::max(Thread::Spin().steps, std::bit_ceil(2 * loop.length));
  spin.loop = std::move(loop);
  if (IsEndless(self) || (spin.loop.is_proven && spin.loop.reads.empty() && task().timers.empty()))
    return false;
  spin.loop.is_proven ? WaitInSpin() : WaitInGuessedSpin();
  spin.waits = false;
  return true;
}

// Nothing tells an idle worker that polls a queue from a walk round a broken list. So a loop is
// endless only in the main thread of a node that nobody can send work to, if it has never been
// released long after the faults. Any other shows in the clients' answers, or as a caveat.
bool Machine::IsEndless(const Thread& one) const {
  constexpr int kTimeoutsInVain = 4;
  if (!one.spin.loop.is_proven || one.id != one.task->id || HasInput()) return false;
  return one.spin.in_vain >= settings_.timeout * kTimeoutsInVain &&
         !one.task->program.released_spins.contains(one.spin.loop.head);
}

bool Machine::HasInput() const {
  return settings_.input != nullptr ||
         FindAny<Socket>([](const Socket&) { return true; }) != nullptr;
}

// Until healing the release may be late for a good reason: it comes over the network, or from a
// thread that stalls, syncs or sleeps for long. A pause of the node counts as one timeout at most.
void Machine::SleepInSpin(LocalTime until) {
  constexpr int kSlowerUnderFaults = 15;
  const LocalTime begin = env().Now();
  const auto is_held_up = [&](const auto& one) {
    return one->stalls_at.has_value() || one->syncs ||
           (!one->spin.waits &&
            one->deadline > begin + Duration(settings_.timeout.microseconds() / 10));
  };
  const bool may_be_late =
      !settings_.stalls.is_healed && (HasInput() || std::ranges::any_of(threads_, is_held_up));
  Sleep(until);
  const Duration slept = std::min(env().Now() - begin, settings_.timeout);
  thread_->spin.in_vain = thread_->spin.in_vain +
                          Duration(slept.microseconds() / (may_be_late ? kSlowerUnderFaults : 1));
}

void Machine::NoteOpenSpins() const {
  for (const auto& one : threads_) {
    if (one->has_ended || !one->spin.waits || one->spin.in_vain * 5 <= settings_.timeout ||
        one->task->program.released_spins.contains(one->spin.loop.head))
      continue;
    one->spin.loop.is_proven ? Note(CaveatKind::kOpenSpin, WhereIs(*one, /*is_in_call=*/true))
                             : Note(CaveatKind::kUndecidedLoop, "the loop never ended");
  }
}

// The thread may hold a lock in a part of its loop, so the seed chooses where it stops. Returns
// false if it has met a breakpoint.
bool Machine::MoveOnInSpin() {
  Thread::Spin& spin = thread_->spin;
  std::vector<Address> path;
  if (!StepThrough(spin.loop.length + Below(env().Random(), spin.loop.length), path)) return false;
  thread_->context.trap.reset();
  spin.memory = MemoryOf(spin.loop, guest());
  ++changes_;
  return true;
}

// Sleeps until the memory changes that the loop reads.
void Machine::WaitInSpin() {
  constexpr int kMostWaitsAtATime = 4;
  constexpr int kMovesOfADoubling = 16;
  Thread& self = *thread_;
  Thread::Spin& spin = self.spin;
  spin.waits = MoveOnInSpin();
  // Two threads that release each other in turn must not keep time from passing.
  spin.often = {env().Now(), spin.often.first == env().Now() ? spin.often.second + 1 : 0};
  while (spin.waits && spin.often.second >= kMostWaitsAtATime && env().Now() == spin.often.first)
    Sleep(env().Now() + Microseconds(1));
  const auto signals = [&self] { return PendingFor(self) & ~self.context.blocked; };
  LocalTime moves_at = env().Now() + settings_.slack;
  for (int moves = 0; spin.waits && !IsEndless(self);) {
    // With SIGURG, Go only preempts the thread.
    const bool is_released =
        (signals() & ~SignalBit(SIGURG)) != 0 || MemoryOf(spin.loop, guest()) != spin.memory;
    if (is_released) task().program.released_spins.insert(spin.loop.head);
    if (is_released || signals() != 0) return;
    // Another thread may wait for the lock that it holds, or watch its counter.
    if (spin.loop.shares && env().Now() >= moves_at) {
      spin.waits = MoveOnInSpin();
      moves_at = env().Now() +
                 settings_.slack * (std::int64_t{1} << std::min(++moves / kMovesOfADoubling, 7));
    } else {
      SleepInSpin(spin.loop.shares ? moves_at : env().Now() + settings_.timeout);
    }
  }
}

// What the loop waits for is not known, so it runs again after a while, and ever more seldom.
void Machine::WaitInGuessedSpin() {
  constexpr int kGuessesOfADoubling = 4;
  Thread::Spin& spin = thread_->spin;
  std::vector<Address> path;
  if (!StepThrough(Below(env().Random(), std::max<std::size_t>(spin.loop.length, 1)), path)) return;
  thread_->context.trap.reset();
  ++changes_;
  spin.waits = true;
  const LocalTime until =
      env().Now() +
      settings_.slack * (std::int64_t{1} << std::min(spin.guesses++ / kGuessesOfADoubling, 7));
  while (env().Now() < until) SleepInSpin(until);
}

}  // namespace stampede::kernel
