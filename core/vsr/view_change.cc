// View changes: the paper, section 4.2.
#include <algorithm>
#include <utility>

#include "stampede/core/vsr/replica_step.h"

namespace stampede::vsr {

// Step 1: the replica leaves its view for a higher one and tells all others.
void ReplicaStep::ChangeView(View view, Mark why) {
  out_.Assert(view >= self_.view, "a view change leads to a higher view");
  out_.Note(why);
  out_.Log("leaves view {} for {}; last normal in {}, log length {}, {} executed", self_.view, view,
           self_.last_normal, self_.log.last(), self_.executed);
  LeaveFor(view);
  ForgetCollected();
  CancelTransferUpTo(view);
  out_.CancelTimer(Timer::kHeartbeat);
  out_.SetTimer(Timer::kResend, config_.resend);
  SetViewTimer();
  Broadcast(StartViewChange{{}, view});
}

// Log and last_normal stay as they are. If last_normal rose here, it would be the same in all
// votes, and the longest log would win: see Outranks().
void ReplicaStep::LeaveFor(View view) {
  self_.view = view;
  self_.status = Status::kViewChange;
  if (Planted(Defect::kLastNormalViewEarly)) self_.last_normal = view;
  if (Planted(Defect::kClientTableReset)) self_.clients.Clear();
}

// Step 2: when enough others have left for the view, too, this replica sends its log to the view's
// primary in a DoViewChange.
void ReplicaStep::On(NodeId from, const StartViewChange& message) {
  if (message.view < self_.view) return;
  if (message.view > self_.view) ChangeView(message.view, Mark::kViewChangeJoined);
  if (self_.status == Status::kViewChange) {
    self_.start_view_change_from.Add(from);
    if (HeardEnoughToVote() && !self_.do_view_change_sent) SendDoViewChange();
  } else if (IsNormalPrimary()) {  // the sender has missed the StartView
    out_.Note(Mark::kStartViewResent);
    Send(from, StartView{{}, self_.view, WholeHistory(), self_.executed});
  }
}

// The paper waits for f others. In a partial partition that may block every view change:
//   1. Of five replicas, only r3 still reaches all others. Primary r0 has lost its quorum.
//   2. r3 leaves for view 3, and the others follow. Each of them hears only r3, and f is 2.
//   3. No other replica sends a DoViewChange, so r3 never has the three that it needs.
// Where the view is durable, safety does not need these messages (section 8.2), so the new
// primary's StartViewChange is enough. PROTOCOL.md says why mode crash-vector needs more.
bool ReplicaStep::HeardEnoughToVote() const {
  if (self_.start_view_change_from.size() >= Quorum() - 1) return true;
  return config_.remembers() && !Planted(Defect::kPaperVote) &&
         self_.start_view_change_from.Contains(PrimaryOf(self_.view));
}

// The message is a promise to acknowledge nothing more in lower views: see ObeysOlderView().
void ReplicaStep::SendDoViewChange() {
  self_.do_view_change_sent = true;
  out_.Note(Mark::kDoViewChangeSent);
  DoViewChange message{{}, self_.view, LastNormalToReport(), WholeHistory(), self_.executed};
  if (IsPrimary()) {
    Collect(id_, std::move(message));
  } else {
    Send(PrimaryOf(self_.view), std::move(message));
  }
}

// The view whose log this replica holds. The view of its last entry may be an earlier one:
//   1. r0 appends a in view 0. r1 and r2 start view 1 without a, and r1 appends b.
//   2. r0 and r2 start view 2 with a, and commit a. Its entry still names view 0.
//   3. r1 and r2 vote for view 4. By the last entries, b (view 1) beats a (view 0): a is lost.
View ReplicaStep::LastNormalToReport() const {
  const bool by_last_entry = Planted(Defect::kRanksByLastEntry);
  if (by_last_entry && self_.log.first() <= self_.log.last()) {
    return self_.log[self_.log.last()].view;
  }
  return self_.last_normal;
}

// Step 3: the new primary collects the DoViewChanges.
void ReplicaStep::On(NodeId from, const DoViewChange& message) {
  if (message.view < self_.view) return;
  if (message.view > self_.view) ChangeView(message.view, Mark::kViewChangeJoined);
  if (self_.status != Status::kViewChange || !IsPrimary()) return;
  Collect(from, message);
}

void ReplicaStep::Collect(NodeId from, DoViewChange message) {
  auto& collected = self_.do_view_change_from;
  collected[from.index()] = std::move(message);
  const auto count = std::count_if(collected.begin(), collected.end(),
                                   [](const auto& slot) { return slot.has_value(); });
  if (collected[id_.index()].has_value() && count >= DoViewChangesNeeded()) StartNewView();
}

// Any two quorums share a replica, so one of q votes holds what was committed. With one vote less,
// r2 could start a view with its own log alone, and lose what r0 and r1 have committed.
int ReplicaStep::DoViewChangesNeeded() const {
  return Quorum() - (Planted(Defect::kSmallViewChangeQuorum) ? 1 : 0);
}

// The log of the latest last_normal wins, and among equals the longest. Length alone is wrong:
//   1. r0 appends a and b in view 0. No backup receives them.
//   2. r1 and r2 start view 1 without them, and commit c.
//   3. r0 and r2 vote for view 2. The log [a, b] is longer than [c], but c is committed.
bool ReplicaStep::Outranks(const DoViewChange& a, const DoViewChange& b) const {
  if (Planted(Defect::kLongestLogWins)) return a.log.last() > b.log.last();
  return std::pair(a.last_normal, a.log.last()) > std::pair(b.last_normal, b.log.last());
}

// The best DoViewChange. REQUIRES: this replica's own is among those collected.
const DoViewChange& ReplicaStep::Winner() {
  const DoViewChange* best = nullptr;
  for (const auto& message : self_.do_view_change_from) {
    if (!message.has_value()) continue;
    if (best != nullptr && message->last_normal == best->last_normal) {
      out_.Assert(Comparable(message->log.log, best->log.log),
                  "logs of one last normal view are prefixes");
    }
    if (best == nullptr || Outranks(*message, *best)) best = &*message;
  }
  if (Planted(Defect::kPrimaryKeepsOwnLog)) best = &*self_.do_view_change_from[id_.index()];
  return *best;
}

// The view starts with the whole log that wins: entries beyond `commit` may be committed, too,
// though no voter knows it. This replica executes them when a quorum has acknowledged them again.
void ReplicaStep::StartNewView() {
  OpNumber commit;
  for (const auto& message : self_.do_view_change_from) {
    if (message.has_value()) commit = std::max(commit, message->commit);
  }
  const History winner = Winner().log;  // a copy: entering the view forgets what was collected
  out_.Assert(commit <= winner.last(), "a new view holds all that is committed");
  if (winner.log.chain() != self_.log.chain()) out_.Note(Mark::kLogOfAnotherChosen);
  out_.Log("begins view {} with a log of {} operations; the most that is known as committed is {}",
           self_.view, winner.last(), commit);
  InstallHistory(winner);
  EnterNormal(self_.view);
  out_.Note(Mark::kViewStarted);
  Broadcast(StartView{{}, self_.view, WholeHistory(), CommitToAnnounce(commit)});
  ExecuteUpTo(commit);
}

// A lower number does no harm: the next Prepare or Commit has the right one.
OpNumber ReplicaStep::CommitToAnnounce(OpNumber heard) const {
  if (Planted(Defect::kStartViewCommitLow)) return self_.executed;
  return std::max(heard, self_.executed);
}

// Step 5: the other replicas replace their logs with the log of the new view.
void ReplicaStep::On(NodeId from, const StartView& message) {
  if (!AcceptsStartView(from, message.view)) {
    out_.Note(Mark::kStartViewRefused);
    return;
  }
  out_.Note(Mark::kStartViewAccepted);
  if (!Comparable(self_.log, message.log.log)) out_.Note(Mark::kUncommittedTailDropped);
  out_.Log("adopts the log of view {}: log length {}, was {}, {} executed", message.view,
           message.log.last(), self_.log.last(), self_.executed);
  InstallStartView(message);
  EnterNormal(message.view);
  Acknowledge();
  ExecuteUpTo(message.commit);
}

// The paper does not say when a replica may accept a StartView. Here a replica accepts one only for
// a higher view, or for the view that it is changing to.
bool ReplicaStep::AcceptsStartView(NodeId from, View view) const {
  if (PrimaryOf(view) == id_ || from == id_) return false;
  if (view > self_.view) return true;
  if (view == self_.view && self_.status == Status::kViewChange) return true;
  return AcceptsOldStartView(view);
}

// True only with a planted defect:
//   1. r2 accepts the StartView of view 1. The network holds a second copy of it.
//   2. r1 and r2 commit a in view 1.
//   3. The copy reaches r2. If r2 obeyed, it would drop a, and only r1 would hold a.
// At step 3, r2 may be normal in view 1, or fetch the state of a later view.
bool ReplicaStep::AcceptsOldStartView(View view) const {
  if (Planted(Defect::kStartViewOfLowerView)) return true;
  if (view < self_.view) return false;
  if (Planted(Defect::kStartViewWhenNormal)) return self_.status == Status::kNormal;
  return Planted(Defect::kStartViewInTransfer) && self_.status == Status::kStateTransfer;
}

void ReplicaStep::InstallStartView(const StartView& message) {
  if (!KeepsLongerLog(message.log)) InstallHistory(message.log);
  ExecuteAgain(message.commit);
}

// True only with the planted defect. The entries beyond the view's log were not committed, and the
// new primary gives their places to other operations.
bool ReplicaStep::KeepsLongerLog(const History& log) const {
  return Planted(Defect::kStartViewKeepsTail) && self_.log.last() > log.last();
}

// Does something only with a planted defect. If r0 has executed a, and r1 starts view 1 with a but
// with commit number 0, then r0 must not execute a again.
void ReplicaStep::ExecuteAgain(OpNumber commit) {
  if (Planted(Defect::kStartViewLowersCommit)) self_.executed = std::min(self_.executed, commit);
  const OpNumber again = std::min(self_.executed, self_.log.last());
  if (Planted(Defect::kAppliesTwice) && again >= self_.log.first()) {
    self_.service.Apply(self_.log[again].operation.bytes());
  }
}

// REQUIRES: the log belongs to `view`. Log, view and last_normal change in one step: an old log
// with the new last_normal could win the next view change (see AdoptsViewAtOnce).
void ReplicaStep::EnterNormal(View view) {
  SetNormal(view);
  self_.lost_memory = false;
  self_.stalled_heartbeats = 0;
  self_.heard.Clear();
  self_.unheard_heartbeats = 0;
  ForgetCollected();
  CancelTransferUpTo(view);
  if (!self_.transfer.has_value()) out_.CancelTimer(Timer::kResend);
  if (IsPrimary()) {
    out_.CancelTimer(Timer::kView);
    out_.SetTimer(Timer::kHeartbeat, config_.heartbeat);
  } else {
    out_.CancelTimer(Timer::kHeartbeat);
    SetViewTimer();
  }
}

void ReplicaStep::SetNormal(View view) {
  out_.Assert(view >= self_.view, "a replica is never normal in a lower view again");
  self_.status = Status::kNormal;
  self_.view = view;
  if (!Planted(Defect::kLastNormalViewLate)) self_.last_normal = view;
}

// A message of another replica counts only in the view, and the epoch, that it was sent for.
void ReplicaStep::ForgetCollected() {
  if (!KeepsStartViewChanges()) self_.start_view_change_from.Clear();
  for (auto& message : self_.do_view_change_from) message.reset();
  for (auto& answer : self_.recovery_from) answer.reset();
  self_.do_view_change_sent = false;
  std::fill(self_.acked.begin(), self_.acked.end(), OpNumber(0));
}

// True only with the planted defect. In mode crash-vector, with five replicas:
//   1. r3 hears r1 and r2 leave for view 1, which begins without r3.
//   2. r3 leaves for view 2, and only r4 follows. If r1 and r2 still counted, r3 would vote.
//   3. r3 crashes, and recovers in view 1.
bool ReplicaStep::KeepsStartViewChanges() const {
  return Planted(Defect::kKeepsStartViewChanges) && self_.status == Status::kViewChange;
}

}  // namespace stampede::vsr
