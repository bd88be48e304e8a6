// Follows which steps of a run have written what no sync has made durable yet. Nodes with files
// tell that themselves, and have none here.
#ifndef STAMPEDE_REPLAY_INTERNAL_UNSYNCED_WRITES_H_
#define STAMPEDE_REPLAY_INTERNAL_UNSYNCED_WRITES_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <vector>

#include "stampede/sim/step_view.h"

namespace stampede::internal {

// Describes a crash's disk loss, such as " and loses its whole disk"; "" for the default loss.
std::string ShowDiskLoss(DiskLoss loss);

class UnsyncedWrites final : public RunObserver {
 public:
  void OnStep(const StepView& step) override;

  // In ascending order. A crash does not change them, but the next boot does.
  std::vector<std::uint64_t> StepsOf(NodeId node) const;
  // "write 2 of step 3 and the writes of step 5"; "" if all are synced.
  std::string Show(NodeId node) const;
  // What a crash does to them now, as the end of a sentence that begins with "crashes".
  std::string TellCrash(NodeId node, DiskLoss loss) const;

 private:
  struct Entry {
    std::uint64_t step = 0;  // that writes; 0 for a sync
    std::size_t number = 0;  // among its writes, from 1
    std::size_t of = 0;
  };
  using Queue = std::deque<Entry>;
  struct Disk {
    Queue queue;
    bool was_written = false;
  };
  static std::string ShowWrites(const Queue::const_iterator& begin,
                                const Queue::const_iterator& end);

  // Only of nodes whose boot was observed: of others it would lack the earlier writes.
  std::map<NodeId, Disk> disks_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_UNSYNCED_WRITES_H_
