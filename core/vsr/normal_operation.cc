// Normal operation: the paper, section 4.1.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/vsr/replica_step.h"

namespace stampede::vsr {

// Steps 1 to 3: the primary gives the operation a place in its log and sends it to the backups. It
// answers the client when a quorum holds the operation: see On(PrepareOk).
void ReplicaStep::On(NodeId from, const Request& request) {
  if (!IsPrimary() || !Admits(from, request)) return;
  self_.log.Append(Entry{self_.group.epoch, self_.view, request.client, request.session,
                         request.request, request.operation, request.kind, request.members});
  Broadcast(PrepareOf(self_.log.last()));
  ActBeforeQuorum(from, request);
}

// Whether the primary gives the request a place in the log. The request gets none if the log ends
// with a reconfiguration, if its client has no session, or if it has a place already.
bool ReplicaStep::Admits(NodeId from, const Request& request) {
  if (AnswersFromOwnState(from, request)) return false;
  if (IsGateClosed()) {
    out_.Note(Mark::kRequestBehindReconfiguration);
    return false;
  }
  if (request.kind == EntryKind::kReconfiguration &&
      !Vsr::ValidateMembers(replicas(), request.members).ok()) {
    return false;
  }
  return HasSession(from, request) && !Suppress(from, request);
}

// Where clients register, a request counts only in its client's present session.
bool ReplicaStep::HasSession(NodeId from, const Request& request) {
  if (!ClientsRegister() || request.kind == EntryKind::kRegister) return true;
  const ClientTable::Row* row = self_.clients.Find(request.client);
  if (row != nullptr && row->session == request.session) return true;
  if (self_.executed < request.session) {  // this replica has not executed the registration yet
    out_.Note(Mark::kSessionNotKnownYet);
    return false;
  }
  out_.Note(Mark::kRequestOfNoSession);
  Send(from, Evicted{request.client, request.session});
  return false;
}

// A client that gets no answer sends its request again. A second place in the log would execute the
// request twice, so this looks for the first one in the client table and in the tail of the log.
// The table of the paper has prepared requests, too (section 4.1, step 3). That can go wrong:
//   1. r0 prepares c0's request 1 in view 0 and records it. No backup receives it.
//   2. r1 and r2 start view 1, and their log lacks the request.
//   3. r0 leads view 3. c0 sends request 1 again, and r0 takes it for a duplicate.
bool ReplicaStep::Suppress(NodeId from, const Request& request) {
  if (Planted(Defect::kNoDuplicateSuppression)) return false;
  const ClientTable::Row* row = self_.clients.Find(request.client);
  if (row != nullptr && request.request <= row->request) {
    ResendReply(from, request.request, *row);
    return true;
  }
  for (OpNumber op = self_.executed + 1; op <= self_.log.last(); ++op) {
    const Entry& entry = self_.log[op];
    if (entry.client == request.client && entry.request == request.request) {
      out_.Note(Mark::kDuplicateSuppressed);
      return true;
    }
  }
  return false;
}

// The table holds only the result of the client's latest request. A copy of an older request gets
// no answer, and its client no longer waits for one.
void ReplicaStep::ResendReply(NodeId to, RequestNumber request, const ClientTable::Row& row) {
  const bool latest = request == row.request;
  if (!latest && !Planted(Defect::kAnswersWithAnother)) return;
  if (latest) out_.Note(Mark::kReplyResent);
  Send(to, Reply{self_.group.epoch, self_.view, row.client, request, row.op, row.result});
}

// True only with the planted defect. Without a quorum, a primary cannot know that it still is one:
// when it was cut off and another view has begun without it, its own state is old.
bool ReplicaStep::AnswersFromOwnState(NodeId from, const Request& request) {
  if (!Planted(Defect::kStaleRead) || !Vsr::ReadsOnly(request.operation)) return false;
  ReplyUncommitted(from, request, self_.executed);
  return true;
}

// Does something only with a planted defect. The operation that the primary has just appended is on
// no other replica yet: if the primary crashes now, the next view begins without it.
void ReplicaStep::ActBeforeQuorum(NodeId from, const Request& request) {
  const OpNumber op = self_.log.last();
  if (Planted(Defect::kReplyBeforeCommit) && request.kind == EntryKind::kOperation) {
    ReplyUncommitted(from, request, op);
  }
  const bool starts_epoch =
      self_.group.epoch > Epoch(0) && self_.epoch_started.size() + 1 < Quorum();
  if (Planted(Defect::kCommitsAloneInEpoch) && starts_epoch) ExecuteUpTo(op);
}

// Answers with what the operation would return in this replica's own state.
void ReplicaStep::ReplyUncommitted(NodeId to, const Request& request, OpNumber op) {
  ServiceHandle guess = self_.service;
  Send(to, Reply{self_.group.epoch, self_.view, request.client, request.request, op,
                 guess.Apply(request.operation.bytes())});
}

Prepare ReplicaStep::PrepareOf(OpNumber op) const {
  Log upto = self_.log;
  upto.CutBehind(op);
  return {{}, self_.view, op, Entries(std::move(upto), op), self_.executed};
}

// Whether a Prepare or Commit of `view` shows that this replica has missed the beginning of that
// view: it is later than its own, or the replica still waits for the StartView of its own.
bool ReplicaStep::HasMissed(View view, NodeId from) {
  const bool waits = view == self_.view && self_.status == Status::kViewChange;
  if ((view <= self_.view && !waits) || PrimaryOf(view) == id_) return false;
  out_.Assert(PrimaryOf(view) == from, "only its primary speaks for a view");
  return true;
}

// Whether this replica is a normal backup in `view`, so that it may act on a Prepare or Commit that
// `from` sent in it.
bool ReplicaStep::IsBackupIn(View view, NodeId from) {
  const NodeId primary = PrimaryOf(view);
  if (primary == id_) return false;
  if (view < self_.view) {
    if (ObeysOlderView(view)) return true;
    out_.Note(Mark::kOldViewDropped);
    return false;
  }
  out_.Assert(primary == from, "only its primary speaks for a view");
  return self_.status == Status::kNormal;
}

// True only with a planted defect. In a view that it has left, a replica acknowledges nothing:
//   1. r2 leaves view 0 and sends its log, which is empty, in a DoViewChange for view 1.
//   2. r0 sends a to r2 in view 0. If r2 acknowledged a, r0 would commit it.
//   3. r1 starts view 1 with the logs of r1 and r2. Neither has a.
bool ReplicaStep::ObeysOlderView(View view) const {
  if (Planted(Defect::kAcceptsOlderView)) return self_.status == Status::kNormal;
  return Planted(Defect::kAcksInViewChange) && view == self_.last_normal;
}

// Step 4: a backup appends entries in order and acknowledges its last one. It may acknowledge an
// entry twice: within a view every log is a prefix of the primary's, so the backup does hold it.
void ReplicaStep::On(NodeId from, const Prepare& prepare) {
  if (HasMissed(prepare.view, from)) return RequestHigherView(prepare.view, from);
  if (!IsBackupIn(prepare.view, from)) return;
  StayAfterPrepare();
  if (AppendPrepared(prepare)) {
    Send(from, PrepareOk{{}, prepare.view, self_.log.last()});
  } else {
    out_.Note(Mark::kPrepareGap);
    RequestState(self_.view, from);
  }
  ExecuteUpTo(prepare.commit);
}

// A Prepare shows that the primary works, too. A busy primary may send nothing else: where a backup
// has not acknowledged the last operation yet, the heartbeat is a Prepare.
void ReplicaStep::StayAfterPrepare() {
  if (!Planted(Defect::kPrepareIsNoSignOfLife)) SetViewTimer();
}

// Returns false, and appends nothing, if this replica lacks entries before the prepared one.
bool ReplicaStep::AppendPrepared(const Prepare& prepare) {
  if (prepare.op > self_.log.last() + 1) return AppendOverGap(prepare);
  out_.Assert(Comparable(self_.log, prepare.entry.log()), "within a view logs are prefixes");
  prepare.entry.AppendTo(self_.log);
  return true;
}

// Does something, and returns true, only with the planted defect. The entry takes the place of a
// missing one, so this replica acknowledges an operation that it does not hold.
bool ReplicaStep::AppendOverGap(const Prepare& prepare) {
  if (!Planted(Defect::kAppendsOverGap)) return false;
  self_.log.Append(prepare.entry[prepare.op]);
  return true;
}

// Acknowledges all that this replica holds in its view. It must do so before it executes anything:
// a reconfiguration may end the epoch, and the message would name the next one.
void ReplicaStep::Acknowledge() {
  if (IsPrimary()) return;
  Send(PrimaryOf(self_.view), PrepareOk{{}, self_.view, self_.log.last()});
}

// Step 5: an operation is committed when a quorum holds it, and so are all operations before it.
void ReplicaStep::On(NodeId from, const PrepareOk& ok) {
  if (!IsPrimary() || !CountsInThisView(ok)) return;
  HearFrom(from);
  OpNumber& acked = AckedBy(from);
  acked = std::max(acked, std::min(ok.op, self_.log.last()));
  if (acked > self_.executed) CommitAcknowledged();
}

// An acknowledgement is about the log of its view. With five replicas:
//   1. r1 acknowledges a in view 0. The PrepareOk is late, and view 2 begins without a.
//   2. r0 leads view 5 and gives b the place of a. Only r2 gets b.
//   3. The PrepareOk arrives. If it counted, r0 would commit b, which two of five hold.
bool ReplicaStep::CountsInThisView(const PrepareOk& ok) const {
  return ok.view == self_.view || (Planted(Defect::kOldPrepareOkCounts) && ok.view < self_.view);
}

// The highest operation that `backup` has acknowledged. Each backup has its own: the network may
// deliver a PrepareOk twice, and two copies do not show that two backups hold the operation.
OpNumber& ReplicaStep::AckedBy(NodeId backup) {
  OpNumber* acked = &self_.acked[backup.index()];
  if (Planted(Defect::kCountsAcksPerMessage)) {  // takes any backup that has acknowledged less
    for (const NodeId other : OtherMembers()) {
      if (self_.acked[other.index()] < *acked) acked = &self_.acked[other.index()];
    }
  }
  return *acked;
}

// A quorum, less the primary's own copy. With one less, the primary of a group of three commits an
// operation that no other replica holds. If it crashes, the operation is lost.
int ReplicaStep::AcksNeeded() const {
  return Quorum() - (Planted(Defect::kCommitWithoutQuorum) ? 2 : 1);
}

// Commits up to the largest operation that enough others hold, entries of earlier views included.
// (Raft must not count copies of those, because it ranks logs by the term of their last entry. A
// view change ranks logs by last_normal, which is this view on all replicas that acknowledge.)
void ReplicaStep::CommitAcknowledged() {
  OpNumber op = self_.executed;
  while (op < self_.log.last() && BackupsHolding(op + 1) >= AcksNeeded()) ++op;
  ExecuteUpTo(op);
}

int ReplicaStep::BackupsHolding(OpNumber op) const {
  int backups = 0;
  for (const NodeId other : OtherMembers()) backups += self_.acked[other.index()] >= op ? 1 : 0;
  return backups;
}

// Steps 6 and 7: a backup learns from the primary how far the group has committed.
void ReplicaStep::On(NodeId from, const Commit& commit) {
  if (HasMissed(commit.view, from)) return RequestHigherView(commit.view, from);
  if (!IsBackupIn(commit.view, from)) return;
  StayAfterHeartbeat();
  if (commit.asks) Send(from, PrepareOk{{}, commit.view, self_.log.last()});
  if (commit.commit > self_.log.last()) RequestState(self_.view, from);
  ExecuteUpTo(commit.commit);
}

// The primary works, so the backup waits a whole view timeout again before it leaves the view.
void ReplicaStep::StayAfterHeartbeat() {
  if (!Planted(Defect::kHeartbeatsIgnored)) SetViewTimer();
}

// Executes the operations up to `heard` that this replica holds. It need not remember a commit
// number beyond its log: the message that brings the missing entries has one, too. After this call
// the caller must do nothing more for the epoch: a reconfiguration may have ended it.
void ReplicaStep::ExecuteUpTo(OpNumber heard) {
  if (self_.executed >= std::min(heard, self_.log.last())) return;
  while (self_.executed < std::min(heard, self_.log.last())) {
    ++self_.executed;
    const Entry entry = self_.log[self_.executed];  // a copy: executing it may change the log
    Execute(entry);
    TakeCheckpoint();
  }
  NoteProgress();
}

// An executed operation shows that the view works. If the doubled wait stayed, a few view changes
// would make every later failover slow. If the count of stalled heartbeats stayed, a busy primary
// would leave its view: each heartbeat finds some operation on its way.
void ReplicaStep::NoteProgress() {
  if (!Planted(Defect::kBackoffNeverReset)) ResetBackoff();
  if (!Planted(Defect::kStallCountNeverReset)) self_.stalled_heartbeats = 0;
}

// The message that lets a backup execute has already set its timer, with the doubled wait. If the
// primary fails right after that message, no later one shortens the wait.
void ReplicaStep::ResetBackoff() {
  if (self_.fruitless_views == 0) return;
  self_.fruitless_views = 0;
  const bool is_backup = self_.status == Status::kNormal && !IsPrimary();
  if (is_backup && !Planted(Defect::kTimerKeepsBackoff)) SetViewTimer();
}

// Steps 5 and 7: every replica executes the operation and records its result; only the primary
// answers the client. The effect may depend only on the operations before this one: otherwise the
// states of the replicas would differ.
void ReplicaStep::Execute(const Entry& entry) {
  if (entry.kind == EntryKind::kRegister) return OpenSession(entry);
  const ClientTable::Row* row = self_.clients.Find(entry.client);
  const bool has_session = row != nullptr && row->session == entry.session;
  if (ClientsRegister() && !has_session) {
    if (!IsNormalPrimary()) return;
    return Send(NodeId::Client(IndexOf(entry.client)), Evicted{entry.client, entry.session});
  }
  switch (entry.kind) {
    case EntryKind::kReconfiguration: return Reconfigure(entry);
    case EntryKind::kCheckEpoch: return Answer(entry, absl::StrCat("epoch ", entry.epoch.value()));
    default: return Answer(entry, self_.service.Apply(entry.operation.bytes()));
  }
}

void ReplicaStep::OpenSession(const Entry& entry) {
  out_.Note(Mark::kSessionOpened);
  self_.clients.Register(entry.client, self_.executed);
  EvictOldestSession();
  if (!IsNormalPrimary()) return;
  Send(NodeId::Client(IndexOf(entry.client)),
       Reply{self_.group.epoch, self_.view, entry.client, entry.request, self_.executed, ""});
}

void ReplicaStep::EvictOldestSession() {
  if (Planted(Defect::kKeepsAllSessions)) return;
  if (self_.clients.EvictOver(config_.sessions)) out_.Note(Mark::kSessionEvicted);
}

void ReplicaStep::Answer(const Entry& entry, std::string result) {
  if (IsNormalPrimary()) {
    out_.Note(Mark::kCommitted);
    Send(NodeId::Client(IndexOf(entry.client)),
         Reply{self_.group.epoch, self_.view, entry.client, entry.request, self_.executed, result});
  }
  self_.clients.Record(entry.client, entry.request, self_.executed, std::move(result));
  EvictUnregistered();
}

// Does something only with the planted defect: see ClientsRegister().
void ReplicaStep::EvictUnregistered() {
  if (config_.sessions > 0 && !ClientsRegister()) self_.clients.EvictOver(config_.sessions);
}

// Clients open a session where the client table forgets clients. Without sessions, in a table for
// one client:
//   1. "append x a" of c0 is executed. The network still holds a copy of the request.
//   2. A request of c1 is executed, and c1 takes the row of c0.
//   3. The copy arrives. c0 looks like a new client, and "append x a" is executed again.
bool ReplicaStep::ClientsRegister() const {
  return config_.sessions > 0 && !Planted(Defect::kEvictsUnregistered);
}

}  // namespace stampede::vsr
