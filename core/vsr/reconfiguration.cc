// Reconfiguration: the paper, section 7. The numbers are those of the list in PROTOCOL.md, which
// also says what the paper leaves open.
//
// An epoch ends with the reconfiguration that it commits, at operation N. A replica that executes
// that operation enters the next epoch. A replica that only hears of the next epoch needs
// operations 1..N to work in it. It asks the members of both groups in turn until one answers: the
// old group holds those operations until a quorum of the new group does.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/vsr/replica_step.h"

namespace stampede::vsr {

// 1: nothing follows a reconfiguration in its epoch, because the next epoch gives operation N + 1
// to another request. The log shows that the gate is closed, so a new primary that takes over the
// reconfiguration keeps it closed. Once executed, a reconfiguration has ended the epoch, or it had
// no effect because its client had no session.
bool ReplicaStep::IsGateClosed() const {
  if (Planted(Defect::kAdmitsBehindReconfiguration)) return false;
  const OpNumber last = self_.log.last();
  return last > self_.executed && self_.log[last].kind == EntryKind::kReconfiguration;
}

// 2: the epoch ends where its reconfiguration is executed.
void ReplicaStep::Reconfigure(const Entry& entry) {
  const Group next{entry.epoch + 1, entry.members, self_.executed_group.members,
                   self_.executed,  entry.epoch,   entry.view};
  self_.executed_group = next;
  const bool leads = IsNormalPrimary();
  Answer(entry, absl::StrCat("epoch ", next.epoch.value()));
  if (!EndsTheEpoch()) return;
  out_.Note(Mark::kReconfigured);
  EnterEpoch(next);
  if (leads) SendAll(Union(next.members, next.previous), StartEpoch{{}, next});
}

// Whether the reconfiguration just executed ends the epoch that this replica is in. An old one does
// not: r1 enters epoch 2 and only then executes operation 1, which opened epoch 1. It must not go
// back to epoch 1.
bool ReplicaStep::EndsTheEpoch() const {
  if (self_.executed <= self_.group.start) return Planted(Defect::kReconfiguresAgain);
  return !ExecutesBehindReconfiguration();
}

// True only with the planted defect. The old epoch executes the operations admitted after the
// reconfiguration, and the next epoch gives the same places to other operations.
bool ReplicaStep::ExecutesBehindReconfiguration() const {
  return Planted(Defect::kAdmitsBehindReconfiguration) && self_.log.last() > self_.executed;
}

// 3: a replica that hears of a later epoch enters it.
void ReplicaStep::HearOfEpoch(const Group& group) {
  if (IsCalledInto(group)) EnterEpoch(group);
}

// A replica may start in a later epoch even if it has lost its memory: its epoch is durable, so it
// has never worked in a later one.
bool ReplicaStep::IsCalledInto(const Group& group) const {
  if (self_.status == Status::kFresh) return group.members.Contains(id_);
  return group.epoch > self_.group.epoch || StartsAgainIn(group);
}

// True only with the planted defect. A replica that has lost its memory must recover in its epoch:
//   1. r0 and r3 commit a in epoch 1. r3 crashes and restarts.
//   2. A second copy of StartEpoch for epoch 1 reaches r3.
//   3. If r3 obeyed, it could fetch the log of r1, which lacks a, and work without a.
bool ReplicaStep::StartsAgainIn(const Group& group) const {
  return Planted(Defect::kStartsEpochRecovering) && self_.status == Status::kRecovering &&
         group.epoch == self_.group.epoch;
}

void ReplicaStep::On(NodeId from, const StartEpoch& message) {
  HearOfEpoch(message.group);
  if (self_.status == Status::kFresh) return;
  if (message.group.epoch < self_.group.epoch) return Send(from, NewEpoch{{}, self_.group});
  if (IsActiveMember()) Send(from, EpochStarted{});
}

void ReplicaStep::On(NodeId, const NewEpoch& message) {
  HearOfEpoch(message.group);
}

void ReplicaStep::On(NodeId from, const EpochQuery& question) {
  if (self_.status == Status::kFresh || question.header.epoch >= self_.group.epoch) return;
  Send(from, NewEpoch{{}, self_.group});
}

// A replica that enters its own epoch again, after a crash, keeps its view. In a later epoch views
// count from 0 again: see ViewAtStart().
void ReplicaStep::EnterEpoch(const Group& group) {
  out_.Note(Mark::kEpochEntered);
  const bool later = group.epoch > self_.group.epoch || self_.status == Status::kFresh;
  if (later) self_.epoch_started.Clear();
  self_.view = ViewAtStart(later);
  self_.group = group;
  self_.last_normal = kNoView;
  self_.status = Status::kTransitioning;
  ForgetCollected();
  self_.transfer.reset();
  self_.fruitless_views = 0;
  self_.stalled_heartbeats = 0;
  self_.heard.Clear();
  self_.unheard_heartbeats = 0;
  for (const Timer timer : {Timer::kHeartbeat, Timer::kView, Timer::kResend}) {
    out_.CancelTimer(timer);
  }
  out_.SetTimer(Timer::kEpoch, config_.resend);
  const bool ready = ReachesStart(group);
  if (!IsMember()) return;
  if (ready || !WaitsForEpochState()) return StartInEpoch(self_.view);
  RequestEpochState(Union(group.members, group.previous).After(id_));
}

// A later epoch begins in view 0 on all members (section 8.3). If they kept their views:
//   1. r1 leads view 1 of epoch 0 and enters epoch 1 with that view. r0 and r3 enter it in view 0.
//   2. r0, the primary of view 0, commits a with r3.
//   3. r1 and r3 vote for the next view. r1 was normal in the higher view, so a is lost.
View ReplicaStep::ViewAtStart(bool later) const {
  return later && !Planted(Defect::kEpochKeepsView) ? View(0) : self_.view;
}

// Executes the operations before the epoch, if this replica holds them. Returns whether it has
// executed them all. If not, it keeps its log as it is until it has fetched them.
bool ReplicaStep::ReachesStart(const Group& group) {
  DropUnexecuted();
  if (self_.executed < group.start && HoldsStartOf(group)) {
    out_.Note(Mark::kEpochStateHeld);
    self_.log.CutBehind(group.start);
    ExecuteUpTo(group.start);
  }
  if (self_.executed < group.start) return false;
  self_.log.CutBehind(std::max(group.start, self_.executed));
  return true;
}

// Does something only with the planted defect:
//   1. r0 and r1 commit the reconfiguration. r1 does not know yet that it is committed.
//   2. r1 hears of the next epoch and drops the reconfiguration. Only r0 holds it now.
//   3. r0 crashes. Neither group can work any more.
void ReplicaStep::DropUnexecuted() {
  if (Planted(Defect::kEpochEntryTruncates)) self_.log.CutBehind(self_.executed);
}

// A member takes no part before it has operations 1..start: it would vote with a log without them.
bool ReplicaStep::WaitsForEpochState() const {
  return !Planted(Defect::kNormalBeforeEpochState);
}

// Whether this replica holds the very entry that opened the epoch. A view has one primary, so if
// epoch, view and place of the entry match, all entries before it are the committed ones, too.
bool ReplicaStep::HoldsStartOf(const Group& group) const {
  if (group.start < self_.log.first() || group.start > self_.log.last()) return false;
  const Entry& entry = self_.log[group.start];
  return entry.kind == EntryKind::kReconfiguration && WasProposedFor(entry, group);
}

// Views count from 0 in each epoch, so the view alone does not identify the entry:
//   1. r0 is cut off, and appends a and a reconfiguration in view 0.
//   2. The others reconfigure twice. The second time is operation 2, in view 0 of epoch 1.
//   3. r0 hears of epoch 2. If it took its own operation 2 for that one, it would execute a.
bool ReplicaStep::WasProposedFor(const Entry& entry, const Group& group) const {
  return entry.view == group.start_view &&
         (entry.epoch == group.start_epoch || Planted(Defect::kStartEntryOfAnotherEpoch));
}

// 4: a member that has operations 1..start works in the epoch. It begins in view 0, or in the view
// of the replica that sent it the operations.
void ReplicaStep::StartInEpoch(View view) {
  out_.Note(Mark::kStartedInEpoch);
  EnterNormal(view);
  out_.SetTimer(Timer::kEpoch, config_.resend);
  SendAll(Union(self_.group.members, self_.group.previous), EpochStarted{});
}

void ReplicaStep::RequestEpochState(NodeId peer) {
  out_.Note(Mark::kEpochStateAsked);
  self_.last_nonce = self_.last_nonce + 1;
  self_.transfer = Transfer{View(0), self_.last_nonce, peer};
  SendGetEpochState();
}

// Each peer gets the question with the same nonce, so that late answers still count.
void ReplicaStep::SendGetEpochState() {
  RenewNonce();
  out_.SetTimer(Timer::kResend, config_.resend);
  Send(self_.transfer->peer, GetEpochState{{}, self_.executed, self_.transfer->nonce});
}

// Does something only with the planted defect. If answers take longer than the resend timer runs,
// each one comes after the next question, and this replica drops them all.
void ReplicaStep::RenewNonce() {
  if (!Planted(Defect::kRenewsEpochQuestion)) return;
  self_.last_nonce = self_.last_nonce + 1;
  self_.transfer->nonce = self_.last_nonce;
}

// A replica that works in the epoch sends its whole log, with the view that it was last normal in.
// It cannot send operations 1..start alone, because its checkpoint may have later ones. It answers
// during a view change, too: the change may need the vote of the very replica that asks. Any other
// replica answers when it has executed operation `start`. Its log ends there, and it names no view.
void ReplicaStep::On(NodeId from, const GetEpochState& question) {
  const bool serves = IsActiveMember() || self_.executed >= self_.group.start;
  if (!serves || question.after > self_.log.last()) {
    out_.Note(Mark::kEpochStateRefused);
    return;
  }
  out_.Note(Mark::kEpochStateServed);
  Send(from, NewEpochState{{},
                           self_.last_normal,
                           question.nonce,
                           CheckpointFor(question.after),
                           EntriesFor(question.after, self_.log.last()),
                           self_.executed});
}

void ReplicaStep::On(NodeId, const NewEpochState& answer) {
  if (!self_.transfer.has_value() || answer.nonce != self_.transfer->nonce ||
      !Reaches(self_.executed, answer.checkpoint, answer.entries)) {
    out_.Note(Mark::kStaleAnswerDropped);
    return;
  }
  out_.Note(Mark::kEpochStateInstalled);
  self_.transfer.reset();
  InstallEntries(answer.checkpoint, answer.entries);
  if (answer.view > View(0)) out_.Note(Mark::kEpochStateOfLaterView);
  if (answer.view == kNoView) ExecuteUpTo(self_.group.start);
  StartInEpoch(std::max(self_.view, answer.view));
  Acknowledge();
  ExecuteUpTo(answer.commit);
}

// 5: a replaced replica retires when a quorum of the new group works: then the new group needs the
// old one no more. A retired replica still answers nodes that have missed the epoch.
void ReplicaStep::On(NodeId from, const EpochStarted&) {
  if (!self_.group.members.Contains(from)) return;
  self_.epoch_started.Add(from);
  const bool replaced = self_.status == Status::kTransitioning && !IsMember();
  if (replaced && self_.epoch_started.size() >= self_.group.members.quorum()) Retire();
}

void ReplicaStep::Retire() {
  if (Planted(Defect::kNeverRetires)) return;
  out_.Note(Mark::kRetired);
  self_.status = Status::kRetired;
  for (const Timer timer : {Timer::kHeartbeat, Timer::kView, Timer::kResend, Timer::kEpoch}) {
    out_.CancelTimer(timer);
  }
}

// 6: every member of both groups sends StartEpoch to the members of the new group that have not
// said that they work, until all have.
void ReplicaStep::OnEpochTimer() {
  if (self_.status == Status::kRetired || self_.status == Status::kRecovering) return;
  if (!AnnouncesEpoch()) return;
  const ReplicaSet silent = OtherMembers().set() - self_.epoch_started;
  if (silent.empty()) return;
  out_.SetTimer(Timer::kEpoch, config_.resend);
  for (const NodeId other : silent) {
    out_.Note(Mark::kEpochAnnouncedAgain);
    Send(other, StartEpoch{{}, self_.group});
  }
  if (MayOutliveSuccessors()) AskForLaterEpoch(silent);
}

// Whether this replica was replaced, so that the members that it waits for may be gone for good.
// AskForLaterEpoch() has the schedule.
bool ReplicaStep::MayOutliveSuccessors() const {
  return !IsMember() && !Planted(Defect::kReplacedAsksOnlySuccessors);
}

// In section 7.1.2 only replaced replicas announce the epoch again. They may be down for good, and
// a new member that has missed the first StartEpoch would never start.
bool ReplicaStep::AnnouncesEpoch() const {
  return !IsMember() || !Planted(Defect::kOnlyReplacedAnnounce);
}

// A replica that waits for members of its epoch also asks all other machines for a later epoch. The
// paper does not say how a replica finds a group that has moved on:
//   1. r2 is replaced in epoch 1 and waits until a quorum of r0, r1 and r3 works. It hears only r3.
//   2. r4, r5 and r6 replace those three in epoch 2. The three are switched off.
//   3. r4, r5 and r6 do not know that r2 waits.
void ReplicaStep::AskForLaterEpoch(ReplicaSet asked) {
  const Members others = Members(ReplicaSet::First(replicas()) - asked).Without(id_);
  if (others.size() == 0) return;
  out_.Note(Mark::kLaterEpochAsked);
  SendAll(others, EpochQuery{});
}

// Whether this replica has its epoch's initial state and takes part in its views.
bool ReplicaStep::IsActiveMember() const {
  return IsMember() && (self_.last_normal >= View(0) || TakesPartWithoutMemory());
}

// True only with the planted defect: see ActsOn().
bool ReplicaStep::TakesPartWithoutMemory() const {
  return Planted(Defect::kRecoveringVotes) && self_.status != Status::kTransitioning;
}

}  // namespace stampede::vsr
