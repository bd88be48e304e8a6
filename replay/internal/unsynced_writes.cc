#include "stampede/replay/internal/unsynced_writes.h"

#include <algorithm>

#include "stampede/core/text/message_text.h"
#include "stampede/replay/driver/step_text.h"

namespace stampede::internal {

std::string ShowDiskLoss(DiskLoss loss) {
  switch (loss) {
    case DiskLoss::kUnsynced: return "";
    case DiskLoss::kNothing: return ", and even its unsynced writes reach the disk";
    case DiskLoss::kEverything: return " and loses its whole disk";
    case DiskLoss::kTorn: return ", and its last write is torn";
    case DiskLoss::kStale: return ", and loses its last synced write";
    case DiskLoss::kCorrupted: return ", and its disk cannot be read";
    case DiskLoss::kKilled: return ", but only its process ends";
    case DiskLoss::kGarbled: return ", and its torn writes leave garbage";
    case DiskLoss::kRotten: return ", and a bit flips in its synced data";
    case DiskLoss::kMisdirected: return ", and a synced sector overwrites another sector";
  }
  return "";
}

std::string UnsyncedWrites::ShowWrites(const Queue::const_iterator& begin,
                                       const Queue::const_iterator& end) {
  std::vector<std::string> parts;
  std::vector<std::string> whole;  // steps with all their writes
  for (auto first = begin; first != end; ++first) {
    if (first->step == 0) continue;
    const Entry from = *first;
    for (auto next = first; next != end && (next->step == from.step || next->step == 0); ++next) {
      if (next->step != 0) first = next;
    }
    const std::size_t last = first->number;
    if (from.number == 1 && last == from.of) {
      whole.push_back(std::to_string(from.step));
      continue;
    }
    const std::string which = from.number == last ? "write " + std::to_string(last)
                                                  : "writes " + std::to_string(from.number) +
                                                        " to " + std::to_string(last);
    parts.push_back(which + " of step " + std::to_string(from.step));
  }
  if (!whole.empty())
    parts.push_back((whole.size() == 1 ? "the writes of step " : "the writes of steps ") +
                    ListOf(whole, " and ", 3));
  return ListOf(parts, " and ");
}

void UnsyncedWrites::OnStep(const StepView& step) {
  if (StepText(step).has_files()) return;
  if (step.input == InputKind::kBoot) disks_[step.node].queue.clear();
  const auto known = disks_.find(step.node);
  if (known == disks_.end()) return;
  Queue& queue = known->second.queue;
  if (const auto sync = std::ranges::find(queue, 0, &Entry::step);
      step.input == InputKind::kSynced && sync != queue.end()) {
    queue.erase(queue.begin(), sync + 1);
  }
  const auto writes = static_cast<std::size_t>(
      std::ranges::count(step.effects, EffectKind::kWrite, &EffectView::kind));
  known->second.was_written |= writes > 0;
  std::size_t number = 0;
  for (const EffectView& effect : step.effects) {
    if (effect.kind == EffectKind::kSync) queue.emplace_back();
    if (effect.kind == EffectKind::kWrite) queue.push_back({step.step, ++number, writes});
  }
}

std::vector<std::uint64_t> UnsyncedWrites::StepsOf(NodeId node) const {
  std::vector<std::uint64_t> steps;
  const auto disk = disks_.find(node);
  if (disk == disks_.end()) return steps;
  for (const Entry& entry : disk->second.queue) {
    if (entry.step != 0 && (steps.empty() || steps.back() != entry.step))
      steps.push_back(entry.step);
  }
  return steps;
}

std::string UnsyncedWrites::Show(NodeId node) const {
  const auto disk = disks_.find(node);
  if (disk == disks_.end()) return "";
  return ShowWrites(disk->second.queue.begin(), disk->second.queue.end());
}

std::string UnsyncedWrites::TellCrash(NodeId node, DiskLoss loss) const {
  const auto disk = disks_.find(node);
  const bool spoils_synced =
      loss == DiskLoss::kEverything || loss == DiskLoss::kCorrupted || loss == DiskLoss::kStale;
  if (disk == disks_.end() || !disk->second.was_written || spoils_synced) return "";
  const Queue& queue = disk->second.queue;
  const bool tears = loss == DiskLoss::kTorn || loss == DiskLoss::kGarbled;
  const bool keeps = loss == DiskLoss::kNothing || loss == DiskLoss::kKilled;
  // Writes that wait behind a sync have not reached the disk's cache.
  const auto waiting = tears || keeps ? std::ranges::find(queue, 0, &Entry::step) : queue.begin();
  const std::string cached = ShowWrites(queue.begin(), waiting);
  const std::string lost = ShowWrites(waiting, queue.end());
  if (cached.empty() && lost.empty())
    return tears ? "; but no write was in progress, so its disk is intact"
                 : "; all its writes were synced";
  return (cached.empty() ? "" : (tears ? "; it tears " : "; it keeps ") + cached) +
         (lost.empty() ? "" : "; it loses " + lost);
}

}  // namespace stampede::internal
