// The steps of the oracle and of the shards. Sections are those of the paper.
#include "percolator.h"

namespace {

using P = Percolator;
using stampede::NodeId;

// After so many complaints the owner of a lock is taken for dead. The paper uses leases (2.2).
constexpr int kPatience = 3;

struct Server {
  const stampede::Context<P>& context;
  P::Replica& self;
  NodeId from;
  stampede::Effects<P>& out;

  bool Has(P::Defect defect) const { return context.config.defect == defect; }
  // Later messages wait for the sync.
  void Store(bool syncs = true) const {
    out.Write(self);
    if (syncs) out.Sync({});
  }
  void Complain(const P::Prewrite& lock) const {
    out.Send(P::ShardOf(context, lock.primary), P::Resolve{lock.start, lock.key, lock.primary});
  }
  // A commit needs the lock: a rollback may have come first. The record of a rollback keeps out a
  // prewrite that is still under way.
  void Decide(P::Cell& cell, P::Timestamp start, P::Timestamp commit) const {
    if (cell.commits.contains(start)) return;
    if (cell.lock.has_value() && cell.lock->start == start) {
      if (commit != 0) cell.appends[commit] = cell.lock->appends;
      cell.commits[start] = commit;
      cell.lock.reset();
    } else if (!Has(P::Defect::kForgetsRollback)) {
      cell.commits[start] = 0;
    }
    Store();
  }
  static P::Timestamp CommitOf(const P::Cell& cell, P::Timestamp start) {
    return cell.commits.contains(start) ? cell.commits.at(start) : 0;
  }

  void operator()(const P::AskTime& ask) const {
    ++self.latest;
    Store(!Has(P::Defect::kOracleSkipsSync));
    out.Send(from, P::Time{ask.question, self.latest});
  }

  // An older lock may yet commit below the snapshot, so the reader must ask again.
  void operator()(const P::Get& get) const {
    const P::Cell& cell = self.cells[get.key];
    const bool is_locked = cell.lock.has_value() && cell.lock->start < get.start;
    if (is_locked && !Has(P::Defect::kReadsPastLocks) && !Has(P::Defect::kReadsLockedValues))
      return Complain(*cell.lock);
    P::List list;
    for (const auto& [commit, appends] : cell.appends) {
      if (commit < get.start || Has(P::Defect::kReadsLatest))
        list.insert(list.end(), appends.begin(), appends.end());
    }
    if (is_locked && Has(P::Defect::kReadsLockedValues))
      list.insert(list.end(), cell.lock->appends.begin(), cell.lock->appends.end());
    out.Send(from, P::Got{get.start, get.key, list});
  }

  // Of two transactions that overlap and write one key, only the first may commit.
  void operator()(const P::Prewrite& prewrite) const {
    P::Cell& cell = self.cells[prewrite.key];
    const bool conflicts = !Has(P::Defect::kSkipsConflictCheck) && !cell.appends.empty() &&
                           cell.appends.rbegin()->first > prewrite.start;
    if (!cell.lock.has_value() && !conflicts && !cell.commits.contains(prewrite.start)) {
      cell.lock = prewrite;
      cell.complaints = 0;
      Store(!Has(P::Defect::kLockSkipsSync));
    }
    const bool ok = cell.lock == prewrite;
    if (!ok && cell.lock.has_value()) Complain(*cell.lock);
    out.Send(from, P::Prewritten{prewrite.start, prewrite.key, ok});
  }

  void operator()(const P::Finish& finish) const {
    P::Cell& cell = self.cells[finish.key];
    Decide(cell, finish.start, finish.commit);
    if (from.is_client())
      out.Send(from, P::Finished{finish.start, CommitOf(cell, finish.start) != 0});
  }

  void operator()(const P::Resolve& resolve) const {
    P::Cell& cell = self.cells[resolve.primary];
    if (cell.lock.has_value() && cell.lock->start == resolve.start && ++cell.complaints < kPatience)
      return;
    Decide(cell, resolve.start, 0);
    out.Send(from, P::Finish{resolve.start, resolve.key, CommitOf(cell, resolve.start)});
  }

  void operator()(const auto& /*answer for a client*/) const {}
};

}  // namespace

NodeId P::ShardOf(const stampede::Context<P>& context, const std::string& key) {
  if (context.replicas == 1) return NodeId::Replica(0);
  const int last = key.empty() ? 0 : static_cast<unsigned char>(key.back());
  return NodeId::Replica(static_cast<std::uint16_t>(1 + last % (context.replicas - 1)));
}

void P::Step(const stampede::Context<P>& context, Replica& self, const stampede::Input<P>& input,
             stampede::Effects<P>& out) {
  if (const auto* boot = std::get_if<stampede::Boot<P>>(&input.event)) self = boot->disk;
  if (const auto* receive = std::get_if<stampede::Receive<P>>(&input.event))
    std::visit(Server{context, self, receive->from, out}, receive->message);
}
