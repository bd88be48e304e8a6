// The syncs of one node. A sync is a barrier: later effects wait until it completes.
#ifndef STAMPEDE_SIM_ENGINE_DISKS_H_
#define STAMPEDE_SIM_ENGINE_DISKS_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "stampede/core/contract/input.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/engine/turn.h"

namespace stampede {

// Where an effect comes from. One that waits for a sync is carried out after later steps.
struct EffectOrigin {
  std::uint64_t step = 0;
  std::size_t place = 0;  // among the effects of that step
};

struct WaitingEffect {
  Effect effect;
  EffectOrigin origin;
};

// The nodes hold what is written (typed/node_disk.h).
struct DiskQueue {
  bool syncing = false;
  bool put_off = false;            // the sync is deferred: the disk is full or the node is paused
  Time sync_done;                  // when the current sync completes
  SyncToken token;                 // of the current sync
  std::uint64_t syncs = 0;         // so far, counted across restarts; names the sync
  std::uint64_t sync_in_step = 0;  // the step that asked for it
  std::size_t unsynced = 0;        // records written since the last sync, without those that wait
  std::vector<WaitingEffect> waiting;  // effects that wait for the current sync, in order
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_DISKS_H_
