// Disks<P>, for programs that use it by itself. The World has its own in sim/engine/disks.h.
#ifndef STAMPEDE_SIM_DISKS_H_
#define STAMPEDE_SIM_DISKS_H_

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/effects.h"
#include "stampede/core/time.h"
#include "stampede/sim/engine/crash_rules.h"
#include "stampede/sim/engine/event_queue.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/faults/faults.h"
#include "stampede/sim/names.h"

namespace stampede {

// An effect that waits behind a sync.
template <class P>
struct WaitingEffect {
  typename Effects<P>::Item item;
  std::variant<std::monostate, typename P::Message, DurableOf<P>, ResultOf<P>> part;
  OperationNumber operation;  // of kReturn and kGiveUp
};

// The disk of one node: one record, which is replaced as a whole.
template <class P>
struct DiskState {
  DurableOf<P> before;                 // the previous durable record
  std::vector<DurableOf<P>> unsynced;  // records written since the last sync, in order
  bool syncing = false;
  bool put_off = false;     // the sync is deferred: the disk is full or the node is paused
  Time sync_done;           // when the current sync completes
  SyncToken token;          // of the current sync
  std::uint64_t count = 0;  // syncs so far, counted across restarts; names the sync
  std::uint64_t sync_in_step = 0;
  std::vector<WaitingEffect<P>> waiting;  // effects that wait for the current sync, in order
};

template <class P>
class Disks {
 public:
  // Every sync takes `latency`, plus the delay of a slow disk.
  void Start(const NodeSlots& slots, Duration latency) {
    slots_ = slots;
    latency_ = latency;
    disks_.assign(slots.nodes(), {});
    durable_.assign(slots.nodes(), {});
  }

  DiskState<P>& operator[](std::size_t slot) { return disks_[slot]; }
  const DiskState<P>& operator[](std::size_t slot) const { return disks_[slot]; }
  std::size_t size() const { return disks_.size(); }

  // For each node, the record that a restart would read.
  std::span<const DurableOf<P>> durable() const { return durable_; }

  // The record that the node wrote last, whether it is waiting, unsynced or durable.
  const DurableOf<P>& Latest(std::size_t slot) const {
    const DiskState<P>& disk = disks_[slot];
    for (auto effect = disk.waiting.rbegin(); effect != disk.waiting.rend(); ++effect) {
      if (effect->item.kind == EffectKind::kWrite) return std::get<2>(effect->part);
    }
    return disk.unsynced.empty() ? durable_[slot] : disk.unsynced.back();
  }

  // Like Lose(), but `key` also decides which parts of writes to a file system survive.
  void Crash(std::size_t slot, DiskLoss loss, [[maybe_unused]] std::uint64_t key) {
    if constexpr (kHasFiles<P>) {
      const DurableOf<P> synced = durable_[slot];
      const DurableOf<P> latest = Latest(slot);
      Lose(slot, loss);
      P::KeepParts(synced, latest, loss, key, durable_[slot]);
    } else {
      Lose(slot, loss);
    }
  }

  // Discards the current sync, the waiting effects, and the records that `loss` selects.
  void Lose(std::size_t slot, DiskLoss loss) {
    DiskState<P>& disk = disks_[slot];
    disk.syncing = disk.put_off = false;
    disk.waiting.clear();
    if (loss == DiskLoss::kStale) durable_[slot] = disk.before;
    if (loss == DiskLoss::kEverything || loss == DiskLoss::kCorrupted)
      durable_[slot] = disk.before = {};
    Keep(slot, internal::WritesKept(loss, disk.unsynced.size()));
  }

  std::uint64_t PackedNameOf(std::size_t slot) const {
    return PackedName(NameKind::kSync, slots_.IdOf(slot), 0, disks_[slot].count);
  }

  // Begins a sync in step `step`. Later effects wait for it.
  void StartSync(std::size_t slot, SyncToken token, Time now, std::uint64_t step,
                 const FaultState& faults, EventQueue& queue) {
    DiskState<P>& disk = disks_[slot];
    disk.syncing = true;
    disk.token = token;
    disk.sync_in_step = step;
    disk.sync_done = now + latency_ + faults.node(slot).disk_slow;
    ++disk.count;
    queue.Schedule(disk.sync_done, PackedNameOf(slot), EventKind::kDisk,
                   static_cast<std::uint32_t>(slot));
  }

  // Completes the sync whose event is due at `now`. If the disk is full or the node is paused,
  // returns kPutOff, and the caller must queue the event again.
  enum class Sync { kGone, kPutOff, kDone };
  Sync Finish(std::size_t slot, Time now, const FaultState& faults) {
    DiskState<P>& disk = disks_[slot];
    if (!disk.syncing || disk.sync_done != now) return Sync::kGone;
    if (faults.node(slot).disk_full || faults.node(slot).paused) {
      disk.put_off = true;
      return Sync::kPutOff;
    }
    Keep(slot, disk.unsynced.size());
    disk.syncing = false;
    return Sync::kDone;
  }
  // Retries a deferred sync at `now`. Returns false if a crash has discarded the sync.
  bool TryAgain(std::size_t slot, Time now) {
    if (!std::exchange(disks_[slot].put_off, false)) return false;
    disks_[slot].sync_done = now;
    return true;
  }

 private:
  // Makes the first `writes` unsynced records durable and discards the others.
  void Keep(std::size_t slot, std::size_t writes) {
    DiskState<P>& disk = disks_[slot];
    if (writes > 0) {
      disk.before = std::exchange(durable_[slot], std::move(disk.unsynced[writes - 1]));
    }
    disk.unsynced.clear();
  }

  NodeSlots slots_;
  Duration latency_;
  std::vector<DiskState<P>> disks_;
  std::vector<DurableOf<P>> durable_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_DISKS_H_
