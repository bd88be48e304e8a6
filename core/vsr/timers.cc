// A replica's timeouts. Liveness depends on these rules.
#include <algorithm>

#include "stampede/core/keyed_random.h"
#include "stampede/core/vsr/replica_step.h"

namespace stampede::vsr {

// The primary sends Commit, so that the backups stay in its view, or resends every Prepare that a
// backup has not acknowledged. The commit number shows a backup which entries it lacks.
void ReplicaStep::OnHeartbeatTimer() {
  if (!IsNormalPrimary()) return;
  if (self_.log.last() > self_.executed) {
    if (self_.stalled_heartbeats == config_.stall_heartbeats) return LeaveStalledView();
    ++self_.stalled_heartbeats;
  }
  if (IsUnheard()) return ChangeView(self_.view + 1, Mark::kUnheardPrimaryLeft);
  ++self_.unheard_heartbeats;
  const bool asks = 2 * self_.unheard_heartbeats > MostUnheardHeartbeats();  // in the second half
  out_.SetTimer(Timer::kHeartbeat, config_.heartbeat);
  for (const NodeId backup : OtherMembers()) {
    OpNumber op = std::max(self_.acked[backup.index()], self_.executed) + 1;
    if (op > self_.log.last()) {
      Send(backup, Commit{{}, self_.view, self_.executed, asks});
      continue;
    }
    out_.Note(Mark::kPrepareResent);
    for (; op <= self_.log.last(); ++op) Send(backup, PrepareOf(op));
  }
}

// The oldest operation finds no quorum. Perhaps the backups hear this primary, and stay in its
// view, but it does not hear them. The primary must start the view change itself. If it only fell
// silent, the primaries of two views could both be silent, and wait for each other for ever.
void ReplicaStep::LeaveStalledView() {
  if (Planted(Defect::kStalledPrimarySilent)) return;
  ChangeView(self_.view + 1, Mark::kStalledPrimaryLeft);
}

// A primary that no client reaches has no operations that could stall:
//   1. The messages of r1, r2 and the clients to r0 are lost. Those of r0 arrive.
//   2. r1 and r2 hear the heartbeats of r0 and stay in its view, where no request is executed.
// So when no quorum has acknowledged anything for a while, the primary asks the backups to do so,
// and leaves its view if they do not.
bool ReplicaStep::IsUnheard() const {
  return self_.unheard_heartbeats >= MostUnheardHeartbeats() &&
         !Planted(Defect::kUnheardPrimaryStays);
}

// In the first half of these heartbeats the primary does not ask yet; in the second half it does.
std::uint32_t ReplicaStep::MostUnheardHeartbeats() const {
  return 2 * std::max<std::uint32_t>(config_.stall_heartbeats, 1);
}

// Counts the heartbeats anew once a quorum, this primary included, has acknowledged something.
void ReplicaStep::HearFrom(NodeId backup) {
  self_.heard.Add(backup);
  if (self_.heard.size() + 1 < Quorum()) return;
  self_.heard.Clear();
  self_.unheard_heartbeats = 0;
}

// The view makes no progress, so this replica moves to the next one, or waits for others to follow
// it into the present one. If a view change fails, the epoch may be over, so this replica asks for
// a later one.
void ReplicaStep::OnViewTimer() {
  if (IsNormalPrimary() || !IsActiveMember()) return;
  if (SuspectsLaterEpoch()) AskForLaterEpoch(self_.group.members.set());
  if (WaitsForOthers()) {
    out_.Note(Mark::kViewChangeWaited);
    SetViewTimer();
    AskForView();
    return;
  }
  if (self_.fruitless_views < config_.backoff_doublings) ++self_.fruitless_views;
  ChangeView(self_.view + 1, Mark::kViewChangeStarted);
}

// A view change may fail because the epoch is over:
//   1. r2 is cut off while r3, r4 and r5 replace the group. r0 and r1 are switched off.
//   2. r2 comes back. If it spoke only to its members, it would change its view for ever.
bool ReplicaStep::SuspectsLaterEpoch() const {
  return self_.status == Status::kViewChange && !Planted(Defect::kViewChangeAsksOnlyMembers);
}

// A replica that is cut off must not raise its view again and again: all others would have to
// follow when it comes back.
bool ReplicaStep::WaitsForOthers() const {
  const bool alone = self_.status == Status::kViewChange && !self_.do_view_change_sent;
  return alone && !Planted(Defect::kClimbsAlone);
}

// Perhaps the view has started, but its primary does not reach this replica. Then any other replica
// that works in the view can send its state.
void ReplicaStep::AskForView() {
  if (Planted(Defect::kMissedViewWaits)) return;
  RequestHigherView(self_.view, self_.group.members.After(id_));
}

// Resends the request that this replica is waiting on. A request to a single peer goes to the next.
void ReplicaStep::OnResendTimer() {
  if (self_.status == Status::kRecovering) return RequestRecovery();
  if (self_.status == Status::kTransitioning) {
    if (!self_.transfer.has_value()) return;
    const Members holders = Union(self_.group.members, self_.group.previous);
    self_.transfer->peer = NextPeer(holders);
    SendGetEpochState();
    return AskForLaterEpoch(holders.set());
  }
  const bool changing = self_.status == Status::kViewChange;
  if (!changing && !self_.transfer.has_value()) return;
  out_.SetTimer(Timer::kResend, config_.resend);
  if (changing) {
    Broadcast(StartViewChange{{}, self_.view});
    if (self_.do_view_change_sent && !IsPrimary()) SendDoViewChange();
  }
  if (self_.transfer.has_value()) {
    self_.transfer->peer = NextPeer(self_.group.members);
    SendGetState();
  }
}

// The member to ask next, after the one that was asked last. REQUIRES: a transfer is waiting.
NodeId ReplicaStep::NextPeer(Members members) const {
  const NodeId next = members.After(self_.transfer->peer);
  return next == id_ ? members.After(next) : next;
}

// The wait doubles with each view that made no progress, so that a view change has time to end
// where messages are slow. A random part keeps replicas from always leaving together.
void ReplicaStep::SetViewTimer() {
  const std::int64_t base = config_.view_timeout.microseconds() << self_.fruitless_views;
  const auto jitter =
      static_cast<std::int64_t>(Below(input_.entropy, static_cast<std::uint64_t>(base / 2) + 1));
  out_.SetTimer(Timer::kView, Duration(base + jitter));
}

}  // namespace stampede::vsr
