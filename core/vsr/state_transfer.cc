// State transfer: the paper, section 5.2, made safe. A replica that learns of a higher view keeps
// its log and its view until it has the log of the higher one. Then log, view and last_normal
// change in one step. In the paper they change before: see AdoptsViewAtOnce().
#include <algorithm>

#include "stampede/core/vsr/replica_step.h"

namespace stampede::vsr {

// Asks `peer` for the state of view `target`, unless this replica already waits for the state of
// that view or of a higher one.
void ReplicaStep::RequestState(View target, NodeId peer) {
  if (IsWaitingFor(target) || !CatchesUp()) return;
  if (target == self_.view && self_.status == Status::kNormal) {
    out_.Note(Mark::kTransferSameView);
  }
  self_.last_nonce = self_.last_nonce + 1;
  self_.transfer = Transfer{target, self_.last_nonce, peer};
  out_.Log("is behind in view {}: log length {}, asks {}", target, self_.log.last(), peer);
  out_.SetTimer(Timer::kResend, config_.resend);
  SendGetState();
}

// Asks for the state of a view that has started, or may have, without this replica. A replica that
// is normal in a lower view stops working there.
void ReplicaStep::RequestHigherView(View target, NodeId peer) {
  if (IsWaitingFor(target)) return;
  if (AdoptsViewAtOnce(target)) return RequestState(target, peer);
  out_.Note(target == self_.view ? Mark::kTransferMissedStartView : Mark::kTransferHigherView);
  if (self_.status == Status::kNormal) {
    self_.status = Status::kStateTransfer;
    out_.CancelTimer(Timer::kHeartbeat);
    SetViewTimer();
  }
  RequestState(target, peer);
}

bool ReplicaStep::CatchesUp() const {
  return !Planted(Defect::kNeverCatchesUp);
}

bool ReplicaStep::IsWaitingFor(View target) const {
  return self_.transfer.has_value() && self_.transfer->target >= target;
}

// True only with the planted defect, which does what section 5.2 says:
//   1. r0 and r1 commit a in view 0. r1 does not know yet that a is committed.
//   2. r0 and r2 start view 2 with a, but r0 does not receive the StartView.
//   3. r1 hears of view 2, drops a, which it has not executed, and adopts the view.
//   4. r0 and r1 vote for view 3. The empty log of r1, normal in view 2, beats that of r0.
bool ReplicaStep::AdoptsViewAtOnce(View target) {
  if (!Planted(Defect::kTransferTruncatesLog)) return false;
  self_.log.CutBehind(self_.executed);
  EnterNormal(target);
  return true;
}

// In its own view, this replica lacks only entries after its last one. For a later view it asks for
// all that it has not executed: the later view may hold other operations in those places.
void ReplicaStep::SendGetState() {
  const bool same_view = self_.transfer->target == self_.view && self_.status == Status::kNormal;
  const OpNumber after = same_view ? self_.log.last() : self_.executed;
  Send(self_.transfer->peer, GetState{{}, self_.transfer->target, after, self_.transfer->nonce});
}

void ReplicaStep::CancelTransferUpTo(View view) {
  if (!self_.transfer.has_value() || self_.transfer->target > view) return;
  self_.transfer.reset();
  out_.Note(Mark::kTransferCancelled);
}

// A normal replica of that view or a later one answers even without new entries: the sender needs
// the answer to become normal in the view.
void ReplicaStep::On(NodeId from, const GetState& question) {
  if (!ServesView(question.view)) {
    out_.Note(Mark::kTransferRefused);
    return;
  }
  if (question.after > self_.log.last()) return;  // the sender holds more than this replica
  out_.Note(Mark::kTransferServed);
  Send(from, NewState{{},
                      ViewToName(question.view),
                      question.nonce,
                      CheckpointFor(question.after),
                      EntriesFor(question.after, LastToTransfer(question.after)),
                      self_.executed});
}

bool ReplicaStep::ServesView(View view) const {
  return view <= self_.view || Planted(Defect::kTransferFromAnyView);
}

// The answer names the view that this replica's log belongs to. If r0, in view 0, answered in the
// name of view 1, the sender would be normal in view 1 with operations that view 1 does not have.
View ReplicaStep::ViewToName(View asked) const {
  return Planted(Defect::kTransferFromAnyView) ? asked : self_.view;
}

// The answer reaches to the end of the log. At the end of section 5.2 a replica first gets a
// checkpoint, which holds committed operations only, and moves to the sender's view:
//   1. r0 and r1 commit a in view 0. r1 does not know yet that a is committed.
//   2. r1 starts view 1 with a. r2 adopts the view with what r1 has executed, which is nothing.
//   3. r1 crashes. The empty log of r2, normal in view 1, beats that of r0: a is lost.
OpNumber ReplicaStep::LastToTransfer(OpNumber after) const {
  if (Planted(Defect::kTransferCommittedOnly)) return std::max(after, self_.executed);
  return self_.log.last();
}

// The answer counts if it leaves no gap after the entries that this replica keeps: all of them in
// its own view, only the executed ones for a later view. In its own view, another backup may answer
// without new entries, because it lacks the same ones. Then this replica still waits for the answer
// of the primary, which may be slow, and lets the view timer run on.
void ReplicaStep::On(NodeId from, const NewState& answer) {
  const bool same_view = self_.status == Status::kNormal && answer.view == self_.view;
  const OpNumber held = same_view ? self_.log.last() : self_.executed;
  if (!self_.transfer.has_value() || answer.nonce != self_.transfer->nonce ||
      answer.view < self_.transfer->target || !Reaches(held, answer.checkpoint, answer.entries)) {
    out_.Note(Mark::kStaleAnswerDropped);
    return;
  }
  if (same_view) {
    const bool adds = answer.entries.last() > self_.log.last();
    Extend(answer.checkpoint, answer.entries);
    if (adds || from == PrimaryOf(self_.view)) {
      self_.transfer.reset();
      out_.CancelTimer(Timer::kResend);
      SetViewTimer();
    }
  } else if (InstallsHigherView(answer)) {
    self_.transfer.reset();
    InstallEntries(answer.checkpoint, answer.entries);
    EnterNormal(answer.view);
  } else {
    return;
  }
  out_.Note(Mark::kTransferInstalled);
  Acknowledge();
  ExecuteUpTo(answer.commit);
}

bool ReplicaStep::InstallsHigherView(const NewState& answer) const {
  return self_.view < answer.view ||
         (self_.view == answer.view && self_.status == Status::kViewChange);
}

}  // namespace stampede::vsr
