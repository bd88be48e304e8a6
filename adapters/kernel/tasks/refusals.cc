// What programs do not get, and whether a later failure may be due to that.
#include <algorithm>

#include "stampede/kernel/tasks/machine.h"

namespace stampede::kernel {

Result Machine::Refuse(std::string_view what, int error) {
  Note(CaveatKind::kRefusedCall, what);
  if (error != EPERM) NoteDoubt(what);
  return -error;
}

Result Machine::OnLack(std::string_view what, int error) {
  const std::string call = latest_call();
  return NoteLack(call, what.empty() ? call : call + " " + std::string(what), error);
}

Result Machine::HostLacks(std::string_view what, int error) {
  return NoteLack("", "more " + std::string(what), error);
}

Result Machine::NoteLack(const std::string& call, const std::string& what, int error) {
  if (settings_.on_lack(call)) {
    Note(error == 0 ? CaveatKind::kIgnoredCall : CaveatKind::kRefusedCall, what);
    return -error;
  }
  env().Log("the simulated kernel lacks {}", what);
  Note(CaveatKind::kMissingCall, what);
  return -error;
}

// Many programs ask for SIGIO and never wait for it. So it is missed only once input lies unread.
void Machine::LookForMissedSigio() {
  const auto is_due = [](Description& one) {
    return (one.flags & O_ASYNC) != 0 && one.owner != 0 && one.can_be_polled() &&
           (one.Events(POLLIN) & POLLIN) != 0;
  };
  if (Description* const due = FindAny<Description>(is_due)) {
    due->owner = 0;  // once is enough
    NoteLack("fcntl", "SIGIO", 0);
  }
}

void Machine::NoteDoubt(std::string_view what) {
  if (is_loading_ || std::ranges::count(doubts_, what) > 0) return;
  // A command beside the program, such as `init`, can only keep the cluster from starting.
  if (task().group < id) {
    settings_.record().doubts[{node(), std::string(what) + " in a command"}] = {
        latest_call(), task().id, env().Now(), all_calls_, true};
    return;
  }
  Doubt& doubt = settings_.record().doubts[{node(), std::string(what)}];
  if (doubt.has_fallen_back) return;
  doubt = {latest_call(), task().id, env().Now(), all_calls_, settings_.is_starting(*this)};
  doubts_.emplace_back(what);
}

// A server that was starting has fallen back once it is ready. Any other has if it lives on: Python
// takes about a hundred calls to print an exception and exit.
void Machine::SettleDoubts(const Task* succeeded) {
  constexpr std::uint64_t kSoon = 300;
  if (succeeded != nullptr && succeeded->group < id) {
    for (auto& [where, doubt] : settings_.record().doubts)
      doubt.has_fallen_back |= where.first == node() && doubt.task == succeeded->id;
  }
  std::erase_if(doubts_, [&](const std::string& what) {
    Doubt& doubt = settings_.record().doubts.at({node(), what});
    const Duration age = env().Now() - doubt.at;
    const bool lives_on = age > settings_.timeout || all_calls_ - doubt.calls >= kSoon;
    doubt.has_fallen_back = (succeeded != nullptr && succeeded->id == doubt.task) ||
                            (doubt.was_starting ? !settings_.is_starting(*this) : lives_on);
    return doubt.has_fallen_back;
  });
}

void Machine::WeighDoubt() {
  SettleDoubts();
  for (const std::string& what : doubts_)
    NoteLack(settings_.record().doubts.at({node(), what}).call, what, ENOSYS);
}

}  // namespace stampede::kernel
