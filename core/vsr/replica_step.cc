#include "stampede/core/vsr/replica_step.h"

#include <concepts>
#include <cstdint>
#include <optional>
#include <variant>

#include "stampede/core/values/visit.h"

namespace stampede::vsr {
namespace {

// A set of statuses.
constexpr std::uint8_t Of(Status status) {
  return static_cast<std::uint8_t>(1u << static_cast<unsigned>(status));
}
constexpr std::uint8_t kInViews =
    Of(Status::kNormal) | Of(Status::kViewChange) | Of(Status::kStateTransfer);
constexpr std::uint8_t kAny = 0xff;

// The statuses in which a replica acts on a message. In all others it ignores the message. A
// message type that is not listed is accepted in every status. A fresh replica gets only messages
// about epochs, because IsOfThisEpoch() drops the others.
template <class M>
constexpr std::uint8_t kStatusesFor = kAny;
template <>
constexpr std::uint8_t kStatusesFor<Request> = Of(Status::kNormal);
template <>
constexpr std::uint8_t kStatusesFor<Prepare> = kInViews;
template <>
constexpr std::uint8_t kStatusesFor<Commit> = kInViews;
template <>
constexpr std::uint8_t kStatusesFor<PrepareOk> = Of(Status::kNormal);
template <>
constexpr std::uint8_t kStatusesFor<StartViewChange> = kInViews;
template <>
constexpr std::uint8_t kStatusesFor<DoViewChange> = kInViews;
template <>
constexpr std::uint8_t kStatusesFor<StartView> = kInViews;
template <>
constexpr std::uint8_t kStatusesFor<GetState> = Of(Status::kNormal);
template <>
constexpr std::uint8_t kStatusesFor<NewState> = kInViews;
template <>
constexpr std::uint8_t kStatusesFor<Recovery> = Of(Status::kNormal);
template <>
constexpr std::uint8_t kStatusesFor<RecoveryResponse> = Of(Status::kRecovering);
template <>
constexpr std::uint8_t kStatusesFor<NewEpochState> = Of(Status::kTransitioning);

// The mark that a run notes when a replica ignores the message because of its status.
template <class M>
constexpr std::optional<Mark> kMarkIfIgnored = std::nullopt;
template <>
constexpr std::optional<Mark> kMarkIfIgnored<StartView> = Mark::kStartViewRefused;
template <>
constexpr std::optional<Mark> kMarkIfIgnored<GetState> = Mark::kTransferRefused;
template <>
constexpr std::optional<Mark> kMarkIfIgnored<NewState> = Mark::kStaleAnswerDropped;
template <>
constexpr std::optional<Mark> kMarkIfIgnored<Recovery> = Mark::kRecoveryRefused;
template <>
constexpr std::optional<Mark> kMarkIfIgnored<RecoveryResponse> = Mark::kRecoveryAnswerDropped;
template <>
constexpr std::optional<Mark> kMarkIfIgnored<NewEpochState> = Mark::kStaleAnswerDropped;

// Messages about epochs concern replicas of every epoch.
template <class M>
constexpr bool kIsAboutEpochs =
    std::same_as<M, StartEpoch> || std::same_as<M, NewEpoch> || std::same_as<M, EpochQuery>;
template <class M>
constexpr bool kIsForClients = std::same_as<M, Reply> || std::same_as<M, Evicted>;
template <class M>
constexpr bool kIsVote =
    std::same_as<M, StartViewChange> || std::same_as<M, DoViewChange> || std::same_as<M, StartView>;

}  // namespace

void ReplicaStep::Take() {
  const OpNumber checkpoint_before = self_.checkpoint.op();
  internal::Visit([this](const auto& event) { On(event); }, input_.event);
  TruncateLog(checkpoint_before);
  CheckState();
  Persist();
}

// Each message passes three tests, in this order: its sender has not crashed since (which only mode
// crash-vector can tell), it belongs to this replica's epoch, and this replica acts on it in its
// present status.
void ReplicaStep::On(const Receive<Vsr>& receive) {
  internal::Visit(
      [&]<class M>(const M& message) {
        if constexpr (!kIsForClients<M>) {
          if constexpr (requires { message.header; }) {
            if (!IsLikeOwn(message.header)) {
              if (!IsOfLivingSender(receive.from, message.header)) return;
              if (!kIsAboutEpochs<M> && !IsOfThisEpoch(receive.from, message.header.epoch)) return;
            }
          } else {
            if (!IsOfThisEpoch(receive.from, message.epoch)) return;
          }
          if (ActsOn<M>()) return On(receive.from, message);
          if constexpr (kMarkIfIgnored<M>.has_value()) out_.Note(*kMarkIfIgnored<M>);
        }
      },
      receive.message);
}

// Fast path: most senders have this replica's epoch and crash vector, and pass the first two tests.
inline bool ReplicaStep::IsLikeOwn(const Header& header) const {
  return header.epoch == self_.group.epoch &&
         header.incarnations.IsSharedWith(self_.incarnations) && self_.status != Status::kFresh;
}

// In mode crash-vector each message names the incarnations that its sender knows of. A replica that
// restarts has forgotten what it sent before. So a message of its earlier incarnation is dropped,
// and votes that were collected from that incarnation no longer count:
//   1. r1 of five replicas leaves for view 1 and collects the StartViewChange of r2.
//   2. r2 crashes and recovers in view 0, from r0, r3 and r4.
//   3. r3 follows r1, and its message names the crash. So r1 has one StartViewChange, not two.
bool ReplicaStep::IsOfLivingSender(NodeId from, const Header& header) {
  if (header.incarnations.of(from) < self_.incarnations.of(from)) {
    out_.Note(Mark::kOldIncarnationDropped);
    return false;
  }
  for (const NodeId other : LearnIncarnations(from, header)) {
    auto& do_view_change = self_.do_view_change_from[other.index()];
    auto& recovery = self_.recovery_from[other.index()];
    if (self_.start_view_change_from.Contains(other) || do_view_change.has_value() ||
        recovery.has_value()) {
      out_.Note(Mark::kCollectedForgotten);
    }
    self_.start_view_change_from.Remove(other);
    do_view_change.reset();
    if (!KeepsAnswersOfCrashed()) recovery.reset();
  }
  return true;
}

// Returns the replicas whose crash is news. A replica learns of the crashes of third replicas, too:
// one that recovers may not have reached it. See step 3 at IsOfLivingSender().
ReplicaSet ReplicaStep::LearnIncarnations(NodeId from, const Header& header) {
  if (!Planted(Defect::kLearnsOnlyTheSendersCrash)) {
    return self_.incarnations.Learn(header.incarnations);
  }
  CrashVector of_sender;
  of_sender.Set(from, header.incarnations.of(from));
  return self_.incarnations.Learn(of_sender);
}

// True only with the planted defect. Those who answer a recovery must still know of that crash:
//   1. r2 of five replicas leaves for view 1, and crashes. r1 answers it, crashes, and recovers.
//   2. r0 and r3 answer r2, and name the crash of r1. If r1 still counted, r2 would recover.
//   3. r1 and r4 obey the old StartViewChange of r2. r4 votes, crashes, and recovers in view 0.
bool ReplicaStep::KeepsAnswersOfCrashed() const {
  return Planted(Defect::kKeepsAnswersOfTheCrashed);
}

// A replica acts only on messages of its own epoch. It tells the sender of an earlier epoch which
// epoch this is. It asks a replica of a later epoch which epoch that is, but not a client, which
// sends its request again anyway. A fresh replica knows no epoch.
bool ReplicaStep::IsOfThisEpoch(NodeId from, Epoch epoch) {
  if (self_.status == Status::kFresh) return false;
  if (epoch == self_.group.epoch) return true;
  if (epoch < self_.group.epoch) {
    out_.Note(Mark::kOldEpochTold);
    Send(from, NewEpoch{{}, self_.group});
  } else if (!from.is_client()) {
    out_.Note(Mark::kNewerEpochAsked);
    Send(from, EpochQuery{});
  }
  return false;
}

// A recovering replica does not know what it has acknowledged, so it must not vote in a view
// change:
//   1. r0 and r1 commit a. r1 crashes and restarts with an empty log.
//   2. r1 and r2 vote for view 1. Neither log has a, and a is lost.
template <class M>
bool ReplicaStep::ActsOn() const {
  if (kIsVote<M> && self_.status == Status::kRecovering) return Planted(Defect::kRecoveringVotes);
  if ((kStatusesFor<M> & Of(self_.status)) == 0) return false;
  constexpr bool kForActiveMembers =
      kIsVote<M> || std::same_as<M, Prepare> || std::same_as<M, Commit>;
  return !kForActiveMembers || IsActiveMember();
}

void ReplicaStep::On(const Expire<Vsr>& expire) {
  switch (expire.timer) {
    case Timer::kHeartbeat: return OnHeartbeatTimer();
    case Timer::kView: return OnViewTimer();
    case Timer::kResend: return OnResendTimer();
    case Timer::kEpoch: return OnEpochTimer();
    case Timer::kRetry: return;  // only clients use this timer
  }
}

// Asserts what is true of every replica between two steps.
void ReplicaStep::CheckState() {
  out_.Assert(self_.executed <= self_.log.last(), "executed <= last");
  out_.Assert(self_.checkpoint.op() <= self_.executed, "checkpoint <= executed");
  out_.Assert(self_.log.dropped() <= self_.checkpoint.op().value(),
              "the log has dropped nothing behind the checkpoint");
  if (self_.status == Status::kNormal) {
    out_.Assert(self_.last_normal == self_.view, "last_normal == view when normal");
    out_.Assert(self_.executed >= self_.group.start,
                "a normal replica has executed all earlier epochs");
    out_.Assert(IsMember(), "a normal replica is a member");
  } else {
    out_.Assert(self_.last_normal <= self_.view, "last_normal <= view");
  }
}

NodeId ReplicaStep::PrimaryOf(View view) const {
  return Vsr::PrimaryOf(context_, self_.group, view);
}

// The paper's f + 1 is no quorum in a group of four: r0 and r1 could commit what r2 and r3 do not
// hold, and r2 and r3 could start view 2.
int ReplicaStep::Quorum() const {
  const Members& members = self_.group.members;
  return Planted(Defect::kSmallEvenQuorum) ? members.tolerated() + 1 : members.quorum();
}

}  // namespace stampede::vsr
