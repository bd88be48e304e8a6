// How the replicas have answered this process: whether it may boot, and whether it should give up.
#ifndef STAMPEDE_NODE_INTERNAL_STANDING_H_
#define STAMPEDE_NODE_INTERNAL_STANDING_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "stampede/core/values/node_id.h"

namespace stampede::internal {

class Standing {
 public:
  // `first` is the first node of this process. A replica accepts itself.
  Standing(NodeId first, std::uint16_t replicas) : replicas_(replicas) { NoteAccepted(first); }

  // These ignore a node that is no replica of the cluster.
  void NoteAccepted(NodeId node) {
    if (IsReplica(node)) accepted_.Add(node);
  }
  void NoteMisfit(NodeId node, const std::string& why) {
    if (!IsReplica(node) || accepted_.Contains(node)) return;
    misfits_.Add(node);
    why_ = why;
  }

  bool is_accepted() const { return IsMajority(accepted_); }
  // An error if a majority does not fit this process. A replica that has ever accepted it does not
  // count, so neither a stranger nor a peer's wrong restart ends a process that works.
  absl::Status status() const {
    if (!IsMajority(misfits_ - accepted_)) return absl::OkStatus();
    return absl::FailedPreconditionError(
        "a majority of the replicas does not fit this process: " + why_ +
        ". Check its program, its flags and its --data against theirs");
  }

 private:
  bool IsReplica(NodeId node) const { return !node.is_client() && node.index() < replicas_; }
  bool IsMajority(ReplicaSet set) const { return 2 * static_cast<int>(set.size()) > replicas_; }

  std::uint16_t replicas_;
  ReplicaSet accepted_;
  ReplicaSet misfits_;
  std::string why_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_STANDING_H_
