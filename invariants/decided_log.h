// The decided log: the operations in the order in which any replica first executed them. The
// specification executes each of them once.
#ifndef STAMPEDE_INVARIANTS_DECIDED_LOG_H_
#define STAMPEDE_INVARIANTS_DECIDED_LOG_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "stampede/core/observation.h"
#include "stampede/core/show.h"
#include "stampede/invariants/internal/request_id.h"

namespace stampede {

// A second implementation of P's logged operations, without replicas. A specialization has
//   void Start(const Cluster<P>&);
//   std::string Execute(const typename P::LoggedOperation&);   // returns the answer
//   std::uint64_t StateDigest() const;                         // as P::StateDigest of a replica
//   std::uint64_t ClientsDigest() const;   // digest of what replicas remember about clients
template <class P>
struct SpecificationOf;

// P must have the log functions that docs/contract.md lists: ChainAt, FirstHeld, OperationAt.
//
// A replica may execute operations and drop them from its log in the same step. They are then read
// from another replica whose log is equal up to that point. If no replica holds them any more, the
// rest of the log is unknown and the run is undecided.
//
// A long run keeps only the latest rows. A row is dropped when every replica has executed its
// operation and many later ones.
template <class P>
class DecidedLog {
 public:
  struct Row {
    std::uint64_t chain = 0;         // hash of the decided log up to here
    std::uint64_t state_digest = 0;  // digest of the service after this operation
    std::uint64_t clients_digest = 0;
    typename P::LoggedOperation logged;
    std::string result;      // the specification's answer
    NodeId by;               // the replica that executed it first
    std::uint64_t step = 0;  // the step in which it did so
    internal::StoredRequestId<typename P::RequestId> id = {};
  };

  void Start(const Cluster<P>& cluster) {
    rows_.clear();
    forgotten_ = size_ = 0;
    incomplete_ = false;
    specification_.resize(1);
    specification_[0].Start(cluster);
    beginning_.state_digest = specification_[0].StateDigest();
    beginning_.clients_digest = specification_[0].ClientsDigest();
  }

  // Records the operations that the stepping replica is the first to execute.
  void Learn(const Observation<P>& seen) {
    const std::uint64_t known = std::min(seen.summary().committed, seen.summary().last);
    while (size() < known && !incomplete_) {
      const std::uint64_t position = size() + 1;
      const typename P::Replica* holder = HolderOf(position, seen);
      if (holder == nullptr) {
        incomplete_ = true;
        return;
      }
      Row& row = rows_.emplace_back();
      size_ = position;
      row.logged = P::OperationAt(*holder, position);
      row.id = P::RequestAt(*holder, position);
      row.chain = P::ChainAt(*holder, position);
      row.result = specification_[0].Execute(row.logged);
      row.state_digest = specification_[0].StateDigest();
      row.clients_digest = specification_[0].ClientsDigest();
      row.by = seen.node;
      row.step = seen.step;
    }
    // Well before 2 * kKept rows, because one more would double the vector's memory.
    if (size_ - forgotten_ >= kKept * 7 / 4) Forget(seen);
  }

  std::uint64_t size() const { return size_; }
  // Whether an executed operation was in no replica's log. Later operations are not recorded.
  bool incomplete() const { return incomplete_; }
  // Whether a row exists for `position`. Position 0, the initial state, always has one.
  bool Knows(std::uint64_t position) const {
    return position == 0 || (position > forgotten_ && position <= size());
  }
  // REQUIRES: Knows(position). Row 0 is the state before any operation.
  const Row& at(std::uint64_t position) const {
    return position == 0 ? beginning_ : rows_[position - forgotten_ - 1];
  }
  std::uint64_t ChainAt(std::uint64_t position) const { return at(position).chain; }
  std::uint64_t StateAt(std::uint64_t position) const { return at(position).state_digest; }

  // "op 3: c0#2 "put x 1", first executed by r1 at step 41".
  std::string Describe(std::uint64_t position) const {
    if (!Knows(position)) return "op " + std::to_string(position);
    const Row& row = at(position);
    return "op " + std::to_string(position) + ": " + Show(row.logged) + ", first executed by " +
           row.by.ToString() + " at step " + std::to_string(row.step);
  }

 private:
  static constexpr std::size_t kKept = 1 << 15;

  // A replica that holds the operation that the stepping replica executed at `position`, or null.
  static const typename P::Replica* HolderOf(std::uint64_t position, const Observation<P>& seen) {
    if constexpr (internal::log_rows::has::FirstHeld<P>) {
      return HolderOfDropped(position, seen);
    } else {
      return &seen.replica();
    }
  }
  static const typename P::Replica* HolderOfDropped(std::uint64_t position,
                                                    const Observation<P>& seen) {
    const std::uint64_t first = P::FirstHeld(seen.replica());
    if (first <= position) [[likely]]
      return &seen.replica();
    // Crashed replicas count too: they keep the log that they had at the crash.
    for (const NodeId id : seen.honest()) {
      const typename P::Replica& other = seen.replica(id);
      const std::uint64_t held = P::FirstHeld(other);
      if (held <= position && seen.summary(id).last >= first - 1 &&
          P::ChainAt(other, first - 1) == P::ChainAt(seen.replica(), first - 1)) {
        return &other;
      }
    }
    return nullptr;
  }

  void Forget(const Observation<P>& seen) {
    std::uint64_t least = size() - kKept;
    for (const NodeId id : seen.up) {
      const std::uint64_t committed = seen.summary(id).committed;
      if (committed > 0) least = std::min(least, committed);
    }
    if (least <= forgotten_ + kKept / 2) return;
    rows_.erase(rows_.begin(), rows_.begin() + static_cast<std::ptrdiff_t>(least - 1 - forgotten_));
    forgotten_ = least - 1;
  }

  std::vector<Row> rows_;
  std::uint64_t forgotten_ = 0;  // number of rows dropped before rows_
  std::uint64_t size_ = 0;       // forgotten_ + rows_.size()
  bool incomplete_ = false;
  Row beginning_;
  // Has one element. A vector allows an incomplete type: a header may define an invariant that
  // reads the decided log before it defines SpecificationOf<P>.
  std::vector<SpecificationOf<P>> specification_;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_DECIDED_LOG_H_
