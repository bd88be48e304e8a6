// The liveness invariants: what must happen after a run has healed.
#ifndef STAMPEDE_INVARIANTS_LIVENESS_H_
#define STAMPEDE_INVARIANTS_LIVENESS_H_

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/core/show.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/time.h"
#include "stampede/invariants/converged.h"
#include "stampede/invariants/internal/catch_up.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// "term 3, leading, 12 entries, 10 committed"
std::string ShowSummary(const ReplicaSummary& summary, bool has_log);
// Says that these replicas must make progress, and where the protocol declares that.
std::string ShowPromise(ReplicaSet replicas, bool has_groups);

inline constexpr std::string_view kProgressName = "progress";
inline constexpr std::string_view kConvergenceName = "convergence";
inline constexpr std::string_view kStabilityName = "stability";
inline constexpr std::string_view kDutiesName = "duties";

// Whether `invariant` names a liveness invariant.
constexpr bool IsOfLiveness(std::string_view invariant) {
  return invariant == kProgressName || invariant == kConvergenceName ||
         invariant == kStabilityName || invariant == kDutiesName;
}

// Within a bound after healing, every pending operation is answered ("progress"), and the replicas
// converge ("convergence") and finish their pending work ("duties"). Under lasting faults this
// applies only to the replicas for which the protocol promises progress (core/contract/progress.h).
// Their terms and leaders must then also stop changing ("stability").
template <class P>
class Liveness {
 public:
  static constexpr InvariantInfo kProgress = {
      kProgressName, "after healing every pending operation is answered in time"};
  static constexpr InvariantInfo kConvergence = {
      kConvergenceName, "after healing, all replicas converge to the same state and term"};
  static constexpr InvariantInfo kStability = {
      kStabilityName,
      "under permanent faults, replicas that can make progress settle on a term and a leader"};
  static constexpr InvariantInfo kDuties = {
      kDutiesName, "after healing, every replica finishes its pending work"};

  // The liveness invariants that apply to P.
  static std::vector<InvariantInfo> List() {
    std::vector<InvariantInfo> list;
    if (kHasClients<P>) list.push_back(kProgress);
    if (kComparesStates || kConverges<P>) list.push_back(kConvergence);
    if (kHasStability) list.push_back(kStability);
    if (kHasDuties) list.push_back(kDuties);
    return list;
  }

  // Disables a liveness invariant or a part of the exam in all later runs. Returns false if `name`
  // is neither.
  bool Disable(std::string_view name) {
    if (!IsOfLiveness(name) && !IsOfExam(name)) return false;
    off_.emplace_back(name);
    return true;
  }
  bool Demands(const InvariantInfo& info) const {
    if (kRotatesLeaders<P> && info.name == kStabilityName) return false;
    return std::none_of(off_.begin(), off_.end(), [&info](const std::string& name) {
      return name == info.name || name == DisplayNameOfCheck(info.name);
    });
  }
  bool DemandsAnything() const {
    return Demands(kProgress) || Demands(kConvergence) || Demands(kStability) || Demands(kDuties);
  }
  const std::vector<std::string>& disabled() const { return off_; }

  // A run is judged if it has waited until all was done.
  void Count(internal::JudgedSink sink) const {
    const bool judged = settled_ && !halted_;
    const auto count = [&](const InvariantInfo& info, std::string_view unit, bool counts) {
      sink({info.name, unit, judged && counts ? 1u : 0u, Demands(info)});
    };
    if (kHasClients<P>) count(kProgress, "runs judged to their end", true);
    if (kComparesStates || kConverges<P>)
      count(kConvergence, internal::kUnitOfComparisons,
            compares_ && !excuses_ && (compares_states_ || catch_up_.has_commits()));
    if (kHasStability) count(kStability, "runs judged under lasting faults", watched_);
    if (kHasDuties) count(kDuties, "runs judged to their end", !excuses_);
  }

  void AddGuaranteeUse(internal::GuaranteeUse& use) const {
    guarantees_.AddTo(use);
    if (!settled_ || halted_ || excuses_ || !checks_reports_) return;
    use.checked.Add(Guarantee::kFinishesRecovery);
    if (compares_states_ || catch_up_.has_commits()) use.checked.Add(Guarantee::kConvergence);
    if (catch_up_.has_commits()) use.checked.Add(Guarantee::kCommitsConverge);
  }
  // As they are at this point of the run.
  const internal::GuaranteeWatch& guarantees() const { return guarantees_; }

  void Start(const LivenessDemand& demand) {
    bound_ = demand.bound;
    progress_demanded_ = demand.progress;
    guarantees_ = demand.WatchOf<P>();
    if (DeclaresConvergence() || guarantees_.Declares(Guarantee::kConvergesWhenIdle))
      guarantees_.Declare(Guarantee::kConvergence);
    checks_reports_ = Demands(kConvergence);
    healed_at_.reset();
    catch_up_ = {};
    has_states_ = false;
    settled_ = false;
    halted_ = false;
    at_rest_ = false;
  }

  // `changed` is false if the step changed no state that invariants observe.
  std::optional<Violation> After(const Observation<P>& seen, bool changed) {
    if (!seen.healed) return std::nullopt;
    if (!healed_at_.has_value()) Begin(seen);
    if (seen.up != up_ || HasMoved(seen)) FindReplicas(seen);
    NoteChange(seen);
    if (changed || !at_rest_ || !seen.clients_done) at_rest_ = IsAtRest(seen);
    if (at_rest_ && AwaitsQuestions(seen)) at_rest_ = IsAtRest(seen);
    if (seen.node.is_client() ? IsAnswered(seen) : changed && IsCatchingUp(seen))
      GrantTime(seen.now);
    settled_ = IsSettled(seen);
    // Detect long before the bound that the group has lost too much to make progress.
    if (!settled_ && seen.now > *healed_at_ + patience_) {
      if (!Demands(Missed(seen)) || PromisesNothing(seen)) {
        settled_ = halted_ = true;
      } else if (catch_up_.Relax()) {
        at_rest_ = IsAtRest(seen);
        settled_ = IsSettled(seen);
      }
    }
    if (settled_ || seen.now <= deadline_) return std::nullopt;
    if (DropUndeclared(seen)) {
      GrantTime(seen.now);
      at_rest_ = IsAtRest(seen);
      settled_ = IsSettled(seen);
      return std::nullopt;
    }
    const bool has_faults = seen.connectivity->anything_lasts();
    const bool names_faults = has_faults && !seen.world->HasOnlyFloodControl();
    return Report(seen,
                  " " + ShowDuration(bound_) + " after healing" +
                      (names_faults ? ", with permanent faults" : ""),
                  has_faults ? internal::kDeadlineWithFaultsKind : internal::kDeadlineKind);
  }

  // No event is left, so what has not happened never will. REQUIRES: the run has healed.
  std::optional<Violation> WhenQuiet(const Observation<P>& seen) {
    if (!healed_at_.has_value()) Begin(seen);
    FindReplicas(seen);
    calm_ = Duration();
    questions_.clear();
    AwaitsQuestions(seen);
    settled_ = at_rest_ = IsAtRest(seen);
    if (!settled_ && (!Demands(Missed(seen)) || PromisesNothing(seen))) settled_ = halted_ = true;
    if (!settled_ && catch_up_.Relax()) settled_ = at_rest_ = IsAtRest(seen);
    if (!settled_ && DropUndeclared(seen)) settled_ = at_rest_ = IsAtRest(seen);
    if (settled_) return std::nullopt;
    return Report(seen, ", and no message or timer is pending", internal::kIdleKind);
  }

  // A scenario gives the run something to do. If it was at rest, it gets time for that.
  void Disturb(Time now) {
    if (at_rest_) {
      GrantTime(now);
      questions_.clear();
    }
    settled_ = halted_ = at_rest_ = false;
  }

  // Whatever is due gets half of the bound from `now`.
  void GrantTime(Time now) {
    deadline_ = std::max(deadline_, now + Duration(bound_.microseconds() / 2));
  }

  // REQUIRES: the run has healed.
  Agreement AgreementIn(const Observation<P>& seen) {
    if (!healed_at_.has_value()) Begin(seen);
    // Only the exam's first look needs it, and the protocol's CanProgress may be slow.
    Agreement agreement{seen.world->exam().has_begun || !PromisesNothing(seen), core_};
    if constexpr (!kHasLog<P> && kHasDigest) {
      if (excuses_ || !compares_ || !compares_states_ || !IsOn(Guarantee::kConvergence))
        return agreement;
      for (const ReplicaGroup group : seen.cluster.layout()) {
        const ReplicaSet members = core_ & group.members();
        if constexpr (internal::has::StateDigest<P>)
          agreement.Add(members, [&](NodeId id) { return P::StateDigest(seen.replica(id)); });
        if constexpr (kHasParts<P>)
          kAdapter.add_digests(seen.cluster, group, seen.replicas, members, agreement);
      }
    }
    return agreement;
  }

  // Whether `convergence` is on, and the replicas show anything to compare.
  bool ComparesReplicas(const Observation<P>& seen) const {
    if (!Demands(kConvergence)) return false;
    if (DeclaresConvergence()) return true;
    const ReplicaSet all = seen.all_replicas();
    return IsOn(Guarantee::kConvergence) && std::any_of(all.begin(), all.end(), [&](NodeId id) {
             return seen.summary(id).committed > 0 || ReportsData(seen.replica(id));
           });
  }
  // Like `convergence`, but before healing. REQUIRES: no link is cut, and no client will invoke.
  bool HaveConvergedWhileIdle(const Observation<P>& seen, bool is_busy) {
    if (is_busy) {
      catch_up_.Restart();
      return false;
    }
    ChooseComparisons(seen);
    core_ = NewestMembers<P>(seen.cluster, seen.replicas, seen.summaries, seen.up) & seen.up;
    catch_up_.Relax();
    Compare(seen);
    return !FindUnmet(seen, /*is_idle=*/true).has_value();
  }

  // Whether the run can end: all demands are met, or the group has halted.
  bool settled() const { return settled_; }
  // Whether the group has stopped with good reason: more replicas are down, cut off or without
  // memory than the protocol promises to survive.
  bool halted() const { return halted_; }
  // Whether all demands are met, except perhaps that terms and leaders must stay stable for longer.
  bool at_rest() const { return at_rest_; }

  // The progress of healing in a few words; "" before healing.
  std::string Describe() const {
    if (!healed_at_.has_value()) return "";
    const std::string until = ShowMilliseconds(deadline_);
    if (halted_) return "more is lost than the protocol promises to survive";
    if (settled_) return "all that must happen has happened";
    if (at_rest_) return "all is done; terms and leaders must stay as they are";
    return "something must still happen, before " + until;
  }

 private:
  static constexpr const internal::AdapterTraits<P>& kAdapter = internal::kAdapterOf<P>;
  static constexpr bool kHasDigest = internal::has::StateDigest<P> || kAdapter.parts_converge;
  static constexpr bool kHasStability = kHasSummary<P> && !kRotatesLeaders<P>;
  static constexpr bool kComparesStates = kHasLog<P> || kHasDigest;
  static constexpr bool kHasDuties = internal::has::Pending<P>;
  using Era = std::pair<std::uint64_t, std::uint64_t>;  // epoch and term

  void Begin(const Observation<P>& seen) {
    healed_at_ = last_change_ = seen.now;
    // If some replicas cannot lead, terms pass until it is the turn of a replica that can.
    if (seen.connectivity->anything_lasts() && !progress_demanded_) bound_ = bound_ * 2;
    deadline_ = seen.now + bound_;
    const Duration usual =
        kLeastLivenessBound * (seen.connectivity->anything_lasts() && !progress_demanded_ ? 2 : 1);
    patience_ = Duration(
        std::min(bound_, std::max(usual, TimeoutOf<P>(seen.cluster) * 64)).microseconds() / 8);
    // A few lost heartbeats may always cost a term.
    watched_ = seen.connectivity->anything_lasts() && !seen.connectivity->loses() &&
               kHasSummary<P> && Demands(kStability);
    // Replicas without a log may rely on the clients' last operations to make up for what was lost.
    excuses_ = !kHasLog<P> && seen.connectivity->loses();
    ChooseComparisons(seen);
    catch_up_ = {};
    changes_ = 0;
    calm_ = watched_ ? TimeoutOf<P>(seen.cluster) : Duration();
    highest_ = {};
    backlog_ = 0;
    reached_.clear();
    questions_.clear();
    for (const NodeId id : seen.all_replicas()) {
      const ReplicaSummary& summary = seen.summary(id);
      Era& highest = highest_[NumberOfGroup(seen, id)];
      highest = std::max(highest, Era(summary.epoch, summary.term));
      backlog_ = std::max(backlog_, summary.last);
      reached_.push_back(summary.committed);
    }
    FindReplicas(seen);
  }

  void ChooseComparisons(const Observation<P>& seen) {
    // A liar can leave an honest replica alone in a later view, or with an entry that never
    // commits.
    compares_states_ = kComparesStates && !kRotatesLeaders<P> &&
                       !(kHasLog<P> && BudgetOf<P>(seen.cluster).byzantine > 0);
    // Equal logs have equal `committed`.
    compares_committed_ = kConverges<P> || !kHasLog<P> || !compares_states_;
  }

  static bool DeclaresConvergence() {
    if (const auto declares = kAdapter.declares_convergence) return declares();
    return kComparesStates || kConverges<P>;
  }
  static bool ReportsData(const typename P::Replica& replica) {
    return kAdapter.declares_convergence && kAdapter.reported_digest(replica).has_value();
  }
  // Without `convergence`, a run still waits for what is declared, and halts if that does not come.
  bool IsOn(Guarantee one) const {
    return checks_reports_ ? guarantees_.IsOn(one) : guarantees_.Declares(one);
  }

  // A run that heals at once is at rest before its nodes have started, which are its first steps.
  bool IsSettled(const Observation<P>& seen) const {
    return at_rest_ && seen.now >= last_change_ + calm_ &&
           seen.step >= seen.replicas.size() + seen.clients.size();
  }
  bool IsAtRest(const Observation<P>& seen) {
    if (!seen.clients_done) catch_up_.Restart();
    if (excuses_ || !seen.clients_done) return seen.clients_done;
    Compare(seen);
    return !FindUnmet(seen).has_value() && !FindDuty(seen).has_value();
  }
  void Compare(const Observation<P>& seen) {
    // kConverges is about `committed`. Otherwise only the states may be meant: a primary counts
    // reads as commits, and tells its backups only of writes.
    has_states_ = compares_states_ && !kConverges<P>;
    if (kAdapter.declares_convergence) {
      has_states_ = std::all_of(core_.begin(), core_.end(),
                                [&](NodeId id) { return ReportsData(seen.replica(id)); });
    }
    if constexpr (kHasSummary<P>) catch_up_.Update(seen.cluster.layout(), seen.summaries, core_);
    if constexpr (kHasDigest && !kHasLog<P> && !kHasParts<P>) {
      if (catch_up_.is_relaxed()) {
        catch_up_.CompareStates(seen.cluster.layout(), seen.summaries, core_,
                                [&](NodeId id) { return P::StateDigest(seen.replica(id)); });
      }
    }
  }
  // The guarantee that keeps the replicas from having converged, as of the last Compare(). The idle
  // check leaves out the undeclared ones, which it would mistake for kConvergesWhenIdle.
  std::optional<Guarantee> FindUnmet(const Observation<P>& seen, bool is_idle = false) const {
    const auto is_due = [&](Guarantee one) {
      return is_idle && one != Guarantee::kConvergence ? guarantees_.Declares(one) : IsOn(one);
    };
    if (compares_states_ && is_due(Guarantee::kConvergence) && !catch_up_.states_match() &&
        !Converged(seen, core_))
      return Guarantee::kConvergence;
    const Guarantee of_commits = has_states_ || guarantees_.Declares(Guarantee::kCommitsConverge)
                                     ? Guarantee::kCommitsConverge
                                     : Guarantee::kConvergence;
    if (compares_committed_ && catch_up_.behind().has_value() && is_due(of_commits))
      return of_commits;
    if (catch_up_.recovering().has_value() && is_due(Guarantee::kFinishesRecovery))
      return Guarantee::kFinishesRecovery;
    return std::nullopt;
  }
  // The time is up. Returns true if the run has waited for undeclared guarantees, and no other.
  bool DropUndeclared(const Observation<P>& seen) {
    if (!seen.clients_done || excuses_) return false;
    bool has_dropped = false;
    while (const std::optional<Guarantee> unmet = FindUnmet(seen)) {
      if (guarantees_.Fails(*unmet)) return false;
      has_dropped = true;
    }
    return has_dropped;
  }

  // When all else is first at rest, notes what the sessions of replicas have under way. That must
  // be answered. Later questions need not, because a replica may ask for ever.
  bool AwaitsQuestions([[maybe_unused]] const Observation<P>& seen) {
    if constexpr (kHasParts<P>) {
      if (!questions_.empty()) return false;
      for (const auto& replica : seen.replicas)
        questions_.push_back(kAdapter.open_questions(replica));
      GrantTime(seen.now);
    }
    return kHasParts<P>;
  }
  bool WaitsForAnswer([[maybe_unused]] const Observation<P>& seen,
                      [[maybe_unused]] NodeId id) const {
    if constexpr (kHasParts<P>) {
      if (questions_.empty() || seen.connectivity->InTouchWith(id) != seen.connectivity->running())
        return false;
      const std::vector<std::uint64_t>& noted = questions_[id.index()];
      for (const std::uint64_t open : kAdapter.open_questions(seen.replica(id))) {
        if (std::find(noted.begin(), noted.end(), open) != noted.end()) return true;
      }
    }
    return false;
  }

  // Whether the replica has got further than ever with the entries from before healing. They are
  // finitely many, so that cannot put off the deadline for ever.
  bool IsCatchingUp(const Observation<P>& seen) {
    const std::uint64_t now = std::min(seen.summary().committed, backlog_);
    std::uint64_t& reached = reached_[seen.node.index()];
    if (now <= reached) return false;
    reached = now;
    return true;
  }

  // Many clients may have to take turns. Each has finitely many operations left.
  static bool IsAnswered(const Observation<P>& seen) {
    const auto items = seen.effects.items();
    return seen.effects.Answers() && std::any_of(items.begin(), items.end(), [](const auto& item) {
             return item.kind == EffectKind::kReturn;
           });
  }

  // Whether the step changed the replica's configuration, or whether it leads or is recovering.
  static bool HasMoved(const Observation<P>& seen) {
    return !seen.node.is_client() && (seen.before.epoch != seen.summary().epoch ||
                                      seen.before.voters != seen.summary().voters ||
                                      seen.before.leading != seen.summary().leading ||
                                      seen.before.recovering != seen.summary().recovering);
  }

  // Finds the replicas that must make progress.
  void FindReplicas(const Observation<P>& seen) {
    up_ = seen.up;
    recovering_ = Recovering(seen.summaries, seen.up);
    core_ = ProgressingReplicas<P>(
        seen.cluster, NewestMembers<P>(seen.cluster, seen.replicas, seen.summaries, seen.up),
        recovering_, *seen.connectivity, seen.summaries);
    attached_ = InTouchWithAll(core_, *seen.connectivity);
    compares_ = false;
    for (const ReplicaGroup group : seen.cluster.layout())
      compares_ = compares_ || (core_ & group.members()).size() > 1;
  }

  void NoteChange(const Observation<P>& seen) {
    if (seen.node.is_client() || !core_.Contains(seen.node)) return;
    const ReplicaSummary& now = seen.summary();
    Era& highest = highest_[NumberOfGroup(seen, seen.node)];
    const bool grew = Era(now.epoch, now.term) > highest;
    if (!grew && (!now.leading || seen.before.leading)) return;
    highest = std::max(highest, Era(now.epoch, now.term));
    last_change_ = seen.now;
    changed_ = seen.node;
    // Each change doubles the required stable time, because protocols back off.
    constexpr int kMostDoublings = 5;
    if (watched_ && changes_++ < kMostDoublings) calm_ = calm_ * 2;
  }

  struct Duty {
    NodeId node;
    std::string_view what;
  };
  // A pending duty of a replica that must make progress or is in touch with all running replicas.
  std::optional<Duty> FindDuty(const Observation<P>& seen) const {
    if constexpr (kHasDuties) {
      if (!Demands(kDuties)) return std::nullopt;
      const Connectivity& connectivity = *seen.connectivity;
      for (const NodeId id : connectivity.running()) {
        if (!core_.Contains(id) && connectivity.InTouchWith(id) != connectivity.running()) continue;
        const std::string_view what = P::Pending(Context<P>(seen.cluster, id), seen.replica(id));
        if (!what.empty()) return Duty{id, what};
        if (WaitsForAnswer(seen, id)) return Duty{id, "get an answer to what its session asked"};
        if (MissesEpoch(seen, id)) return Duty{id, "hear of the newest epoch"};
      }
    }
    return std::nullopt;
  }

  // Whether the replica believes that it is a member of a group that a newer epoch has replaced.
  // Until it learns of that epoch, it cannot do the duties of a replaced replica.
  bool MissesEpoch(const Observation<P>& seen, NodeId id) const {
    if constexpr (internal::has::MembersOf<P>) {
      const ReplicaSummary& summary = seen.summary(id);
      if (!summary.member) return false;
      for (const NodeId other : core_) {
        if (seen.summary(other).epoch > summary.epoch &&
            NumberOfGroup(seen, other) == NumberOfGroup(seen, id))
          return true;
      }
    }
    return false;
  }

  // The invariant that keeps the run from being settled.
  InvariantInfo Missed(const Observation<P>& seen) const {
    if (!seen.clients_done) return kProgress;
    if (seen.now < last_change_ + calm_) return kStability;
    return FindUnmet(seen).has_value() ? kConvergence : kDuties;
  }

  bool PromisesNothing(const Observation<P>& seen) {
    if (progress_demanded_) return false;
    FindReplicas(seen);
    return !PromisesProgress<P>(seen.cluster, seen.replicas, core_, recovering_, *seen.connectivity,
                                seen.reports());
  }

  Violation Report(const Observation<P>& seen, const std::string& late, const char* kind) const {
    std::vector<std::string> details = ShowReplicas(seen);
    if (!progress_demanded_ && !core_.empty())
      details.push_back(ShowPromise(core_, seen.cluster.layout().is_declared()));
    const InvariantInfo missed = Missed(seen);
    if (missed.name == kProgressName) {
      return Violated(kProgress, seen, "an operation has no response" + late, std::move(details),
                      {kind});
    }
    if (missed.name == kStabilityName) {
      return Violated(
          kStability, seen,
          changed_.ToString() + " still changes its term or becomes leader again" + late,
          std::move(details), {kind});
    }
    if (missed.name == kDutiesName) {
      const Duty duty = FindDuty(seen).value_or(Duty{});
      return Violated(kDuties, seen,
                      duty.node.ToString() + " still has to " + std::string(duty.what) + late,
                      std::move(details), {kind + (": " + std::string(duty.what))});
    }
    if (const auto id = catch_up_.behind(); id.has_value() && compares_committed_) {
      details.push_back(id->ToString() + " is still behind, with " +
                        std::to_string(seen.summary(*id).committed) + " committed");
    }
    if (const auto id = catch_up_.recovering())
      details.push_back(id->ToString() + " is still recovering");
    if constexpr (kHasSummary<P> && kHasDigest && !kHasLog<P>) {
      // A summary does not show what differs.
      for (const NodeId id : Converged(seen, core_) ? ReplicaSet() : core_)
        details.push_back(id.ToString() + " holds " + Show(seen.replica(id)).substr(0, kMostShown));
    }
    return Violated(kConvergence, seen, "the replicas still have not converged" + late,
                    std::move(details), {kind});
  }

  std::vector<std::string> ShowReplicas(const Observation<P>& seen) const {
    std::vector<std::string> details;
    for (const NodeId id : seen.all_replicas()) {
      // If P has no summary, show the replica's whole state.
      const std::string shown = [&] {
        if constexpr (internal::kAdapterOf<P>.reports_only_start) {
          return std::string(seen.summary(id).serving ? "its server has started"
                                                      : "its server has not started");
        } else if constexpr (kHasSummary<P>) {
          return ShowSummary(seen.summary(id),
                             kHasLog<P> || (kHasParts<P> && seen.summary(id).last > 0));
        } else {
          return Show(seen.replica(id)).substr(0, kMostShown);
        }
      }();
      const bool outside = !seen.connectivity->whole() && !attached_.Contains(id);
      details.push_back(id.ToString() +
                        (seen.byzantine.Contains(id) ? " (Byzantine): "
                         : !seen.up.Contains(id)     ? " (crashed): "
                         : outside                   ? " (cut off, slow or paused): "
                                                     : ": ") +
                        shown);
    }
    return details;
  }

  static constexpr std::size_t kMostShown = 400;  // bytes

  Duration bound_;
  bool progress_demanded_ = false;
  internal::GuaranteeWatch guarantees_;
  bool checks_reports_ = true;
  std::optional<Time> healed_at_;
  Time deadline_;
  Duration patience_;                   // until a run that is promised nothing halts
  std::uint64_t backlog_ = 0;           // the longest log at healing
  std::vector<std::uint64_t> reached_;  // by replica: how much of that it has executed
  std::vector<std::vector<std::uint64_t>> questions_;  // by replica: see AwaitsQuestions()
  bool settled_ = false;
  bool halted_ = false;
  bool at_rest_ = false;
  std::vector<std::string> off_;

  ReplicaSet up_;  // the replicas that were up at the last FindReplicas()
  ReplicaSet recovering_;
  ReplicaSet core_;        // the replicas that must make progress
  ReplicaSet attached_;    // core_ and the replicas in touch with all of it
  bool compares_ = false;  // some group has two replicas in core_
  bool excuses_ = false;   // the replicas need not converge
  bool compares_states_ = false;
  bool compares_committed_ = false;
  bool has_states_ = false;  // they can converge although `committed` does not
  internal::CatchUp catch_up_;

  bool watched_ = false;
  Duration calm_;     // how long terms and leaders must stay unchanged
  Time last_change_;  // when the highest term or a leader last changed, or the run healed
  NodeId changed_;    // the replica that made that change
  int changes_ = 0;
  std::array<Era, kHasLayout<P> ? kMostGroups : 1> highest_;  // by group
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_LIVENESS_H_
