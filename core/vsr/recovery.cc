// Recovery: the paper, section 4.3, made safe. As published, a replica forgets in a crash which
// view it has promised to leave (Michael, Ports, Sharma and Szekeres, "Recovering Shared Objects
// Without Stable Storage", DISC 2017):
//   1. r1 sends StartViewChange for view 1, crashes, and recovers in view 0 from r0 and r2.
//   2. The message reaches r2. r2 sends DoViewChange, crashes, and recovers in view 0, too.
//   3. r0 commits a in view 0 with the acknowledgement of r2.
//   4. The old messages of r2 reach r1, which starts view 1 with them, and without a.
// Three modes prevent this. The view is durable, or the whole log is, or each message carries the
// incarnations that its sender knows of, so that r2 drops the old message at step 2.
#include <algorithm>
#include <cstdint>
#include <utility>

#include "stampede/core/vsr/replica_step.h"

namespace stampede::vsr {

// A replica that takes part for the first time has promised nothing. A member of the first group
// starts in view 0; any other machine stays fresh until an epoch makes it a member.
void ReplicaStep::On(const Boot<Vsr>& boot) {
  self_.service = Vsr::NewService(config_);
  self_.acked.resize(replicas());
  self_.do_view_change_from.resize(replicas());
  self_.recovery_from.resize(replicas());
  self_.group.members = FirstMembers();
  self_.executed_group = self_.group;
  self_.durable = boot.disk;
  self_.last_nonce = FirstNonce(boot.incarnation);
  if (config_.recovery_mode() == RecoveryMode::kCrashVector) {
    self_.incarnations.Set(id_, boot.incarnation);
  }
  // Whether an earlier incarnation that took part has left a record. Members of the first group
  // leave none in epoch 0, in the modes that keep no view on disk.
  const bool on_disk = config_.remembers() || !IsMember();
  const bool first = boot.incarnation == 0 || (on_disk && !boot.disk.started);
  if (first && !IsMember()) return;  // fresh
  if (boot.disk.started) self_.group = boot.disk.group;
  if (StartsAtOnce(first)) return EnterNormal(View(0));
  if (RestartsFromDisk()) return RestartFrom(boot.disk);
  StartRecovery(boot.disk);
}

// No two incarnations use the same nonce. Otherwise a replica could recover from old answers:
//   1. r2 crashes and recovers. The network still holds copies of the answers to r2.
//   2. r0 commits a with the acknowledgement of r2.
//   3. r2 crashes again, and recovers from the copies, without a.
Nonce ReplicaStep::FirstNonce(std::uint32_t incarnation) const {
  if (Planted(Defect::kRecoveryNonceReused)) return Nonce(0);
  return Nonce(std::uint64_t{incarnation} << 32);
}

// A replica that took part before must not start anew: it would forget what it has acknowledged.
bool ReplicaStep::StartsAtOnce(bool first) const {
  return first || Planted(Defect::kRestartsEmpty);
}

// Only in mode durable-log does the disk hold every entry that this replica has acknowledged.
bool ReplicaStep::RestartsFromDisk() const {
  const RecoveryMode mode = config_.recovery_mode();
  if (Planted(Defect::kTrustsDiskLog) && mode == RecoveryMode::kPersistedView) return true;
  return mode == RecoveryMode::kDurableLog;
}

// The disk holds all that this replica has promised and acknowledged, so it resumes where it was.
// It has lost only messages that it had collected, and the others send those again.
void ReplicaStep::RestartFrom(const DurableRecord& disk) {
  out_.Note(Mark::kRestartedFromDisk);
  self_.status = Status::kRecovering;  // so that ExecuteUpTo() answers no client
  self_.view = disk.view;
  self_.last_normal = disk.last_normal;
  if (disk.checkpoint) InstallCheckpoint(disk.checkpoint);
  self_.log = disk.log;
  ExecuteUpTo(disk.executed);
  if (!IsActiveMember()) return EnterEpoch(self_.group);
  if (self_.group.epoch > Epoch(0)) out_.SetTimer(Timer::kEpoch, config_.resend);
  if (self_.last_normal == self_.view) return EnterNormal(self_.view);
  ChangeView(self_.view, Mark::kViewChangeStarted);
}

// Step 1: until enough others have answered, this replica takes part in nothing. A replica that was
// replaced has no group to recover in; it only waits until it may retire.
void ReplicaStep::StartRecovery(const DurableRecord& disk) {
  out_.Note(Mark::kRecoveryStarted);
  self_.lost_memory = true;
  self_.status = Status::kRecovering;
  self_.last_normal = kNoView;
  self_.view = LeastViewAfter(disk);
  self_.last_nonce = self_.last_nonce + 1;
  if (!IsMember()) return EnterEpoch(self_.group);
  RequestRecovery();
}

// The lowest view that this replica may come back in: in a lower one it would break its promise.
View ReplicaStep::LeastViewAfter(const DurableRecord& disk) const {
  return Planted(Defect::kPersistedViewIgnored) ? View(0) : disk.view;
}

void ReplicaStep::RequestRecovery() {
  out_.SetTimer(Timer::kResend, config_.resend);
  SendAll(AskedForRecovery(), Recovery{{}, self_.view, self_.last_nonce});
}

// Asks every machine: the members that this replica remembers may all have been replaced and
// switched off. The paper does not say how a replica finds its group then.
Members ReplicaStep::AskedForRecovery() const {
  if (Planted(Defect::kRecoveryAsksOnlyMembers)) return self_.group.members;
  return Members::First(replicas());
}

// Step 2: a normal replica answers, unless its view is lower than the sender's. The sender has left
// that view and must not come back there, so this replica starts a change to the sender's view.
void ReplicaStep::On(NodeId from, const Recovery& question) {
  if (!self_.group.members.Contains(from)) {
    out_.Note(Mark::kRecoveryRefused);
    return;
  }
  if (question.view > self_.view) return ChangeView(question.view, Mark::kRecoveryMovedView);
  out_.Note(Mark::kRecoveryServed);
  RecoveryResponse answer{{}, self_.view, question.nonce, IsPrimary(), {}, self_.executed};
  if (SendsLogToRecovering()) answer.log = WholeHistory();
  Send(from, std::move(answer));
}

bool ReplicaStep::SendsLogToRecovering() const {
  return IsPrimary() || Planted(Defect::kBackupsSendLogs);
}

// Step 3: this replica takes the state of the primary of the latest view that it hears of.
void ReplicaStep::On(NodeId from, const RecoveryResponse& answer) {
  if (!IsAnswerToThisRecovery(answer)) {
    out_.Note(Mark::kRecoveryAnswerDropped);
    return;
  }
  auto& slot = self_.recovery_from[from.index()];
  if (!slot.has_value() || slot->view <= answer.view) slot = answer;  // the newest of each
  const RecoveryResponse* best = EnoughAnswers();
  if (best == nullptr) {
    out_.Note(Mark::kRecoveryWaited);
    return;
  }
  out_.Note(Mark::kRecovered);
  out_.Log("has recovered into view {}: {} operations, {} committed", best->view, best->log.last(),
           best->commit);
  const RecoveryResponse chosen = *best;  // a copy: entering the view forgets what was collected
  InstallHistory(chosen.log);
  if (self_.group.epoch == Epoch(0)) {
    EnterNormal(chosen.view);
  } else {
    StartInEpoch(chosen.view);
  }
  Acknowledge();
  ExecuteUpTo(chosen.commit);
}

bool ReplicaStep::IsAnswerToThisRecovery(const RecoveryResponse& answer) const {
  return answer.nonce == self_.last_nonce || Planted(Defect::kRecoveryNonceReused);
}

// f + 1 others include one of each quorum that this replica belonged to: such a quorum has q - 1
// others, (f + 1) + (q - 1) = K, and there are only K - 1 others. With f answers:
//   1. r1 and r2 start view 1. r0 does not hear of it.
//   2. r2 crashes and recovers in view 0, from r0 alone.
int ReplicaStep::RecoveryAnswersNeeded() const {
  return self_.group.members.tolerated() + (Planted(Defect::kRecoversWithTooFew) ? 0 : 1);
}

// The answer to recover from, once there are f + 1: that of the primary of the latest view, sent in
// that view. If this replica itself is that primary, it waits until the others leave the view.
const RecoveryResponse* ReplicaStep::EnoughAnswers() const {
  int answers = 0;
  View latest = kNoView;
  for (const auto& answer : self_.recovery_from) {
    if (!answer.has_value()) continue;
    ++answers;
    if (CountsForLatestView(*answer)) latest = std::max(latest, answer->view);
  }
  if (answers < RecoveryAnswersNeeded() || latest < self_.view || latest < View(0)) return nullptr;
  const NodeId primary = PrimaryOf(latest);
  const auto& best = self_.recovery_from[primary.index()];
  if (primary == id_ || !best.has_value() || best->view != latest || !best->primary) return nullptr;
  return &*best;
}

// The answers of backups count, too, though they bring no log:
//   1. r1 and r2 are normal in view 2, which r2 leads. r0 still leads view 0.
//   2. r2 crashes. r0 answers from view 0, with a log, and r1 from view 2, without one.
//   3. If r2 ignored the view of r1, it would recover in view 0, which it has left.
bool ReplicaStep::CountsForLatestView(const RecoveryResponse& answer) const {
  return answer.primary || !Planted(Defect::kRecoversFromLowerView);
}

// The messages of a step wait until all that must survive a crash is durable. Otherwise a replica
// could send a promise, crash, and not know of it. The epoch must survive in every mode: a replica
// that forgets its epoch could start in it a second time, without what it has acknowledged there.
void ReplicaStep::Persist() {
  const bool has_news = config_.remembers() || self_.group.epoch > Epoch(0);
  if (has_news && self_.status != Status::kFresh && !IsOnDisk()) WriteRecord();
}

void ReplicaStep::WriteRecord() {
  DurableRecord& durable = self_.durable;
  durable.started = true;
  durable.group = self_.group;
  if (config_.remembers()) durable.view = self_.view;
  DurableRecord before_log;
  if (WritesLog()) {
    durable.last_normal = self_.last_normal;
    before_log = durable;
    durable.checkpoint = self_.checkpoint;
    durable.log = self_.log;
    durable.executed = self_.executed;
  }
  WriteBeforeSending(before_log);
}

// Whether the disk already holds all that must survive a crash.
bool ReplicaStep::IsOnDisk() const {
  const DurableRecord& durable = self_.durable;
  if (!durable.started || durable.group.epoch != self_.group.epoch) return false;
  if (config_.remembers() && durable.view != self_.view) return false;
  return config_.recovery_mode() != RecoveryMode::kDurableLog ||
         (durable.last_normal == self_.last_normal && durable.log == self_.log &&
          durable.checkpoint == self_.checkpoint);
}

bool ReplicaStep::WritesLog() const {
  return config_.recovery_mode() == RecoveryMode::kDurableLog || Planted(Defect::kTrustsDiskLog);
}

// Writes one record, ahead of all messages of the step. `before_log` has the new numbers and the
// old log; only a defect writes it.
void ReplicaStep::WriteBeforeSending(const DurableRecord& before_log) {
  if (WritesAfterSending() || WritesTwoRecords(before_log)) return;
  out_.PersistFirst(self_.durable, ++self_.syncs);
}

// Does something, and returns true, only with the planted defect. If this replica crashes between
// sending and writing, it does not remember the promises that it has sent.
bool ReplicaStep::WritesAfterSending() {
  if (!Planted(Defect::kPersistsAfterSending)) return false;
  out_.Write(self_.durable);
  out_.Sync(++self_.syncs);
  return true;
}

// Does something, and returns true, only with the planted defect. If this replica crashes between
// the records, its old log has the new last_normal, and could win the next view change.
bool ReplicaStep::WritesTwoRecords(const DurableRecord& before_log) {
  if (!Planted(Defect::kTornInstall)) return false;
  if (config_.recovery_mode() != RecoveryMode::kDurableLog) return false;
  self_.syncs = self_.syncs + 2;
  out_.PersistFirst(self_.durable, self_.syncs);
  out_.PersistFirst(before_log, self_.syncs - 1);
  return true;
}

}  // namespace stampede::vsr
