// The specification of Raft's log entries, and the translation of its operations into a history.
#ifndef STAMPEDE_INVARIANTS_RAFT_SPECIFICATION_H_
#define STAMPEDE_INVARIANTS_RAFT_SPECIFICATION_H_

#include <concepts>
#include <cstdint>
#include <string>

#include "stampede/core/raft/raft.h"
#include "stampede/invariants/decided_log.h"
#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/invariants/service_history.h"

namespace stampede {

template <std::derived_from<Raft> P>
struct SpecificationOf<P> {
 public:
  void Start(const Cluster<P>& cluster) {
    machine_ = P::NewReplica(Context<P>(cluster, NodeId::Replica(0))).machine;
  }
  std::string Execute(const raft::Entry& entry) {
    switch (entry.kind) {
      case raft::EntryKind::kNothing: return "no";
      case raft::EntryKind::kGroup: return entry.group.ToString();
      case raft::EntryKind::kLead: return "ok";
      case raft::EntryKind::kOperation: break;
    }
    return machine_.Apply(entry.operation.bytes());
  }
  std::uint64_t StateDigest() const { return machine_.Digest(); }
  std::uint64_t ClientsDigest() const { return 0; }

 private:
  ServiceHandle machine_;
};

template <>
struct HistoryOf<Raft> : ServiceHistory {
  static linearizability::ModelKind Model(const Cluster<Raft>&) {
    return linearizability::ModelKind::kKv;
  }
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_RAFT_SPECIFICATION_H_
