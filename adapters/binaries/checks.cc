#include "stampede/binaries/checks.h"

#include <optional>
#include <set>

#include "stampede/binaries/excuses.h"
#include "stampede/binaries/node.h"
#include "stampede/external/own_answers.h"
#include "stampede/replay/driver/define_checks.h"

namespace stampede::binaries {
namespace {

using ChecksOfAnswers = harness::Checks<Binaries, external::OwnAnswers<Binaries>>;

// Whether an action of a pair runs, or healing has yet to begin the second one.
bool IsClosingPair(Startup& run) {
  const std::vector<ActionPlan>& all = ThePlan().actions;
  for (std::size_t place = 0; place < all.size(); ++place) {
    if (!all[place].after.has_value()) continue;
    const Startup::Action& first = run.actions[*all[place].after];
    const Startup::Action& second = run.actions[place];
    if (!first.owed_by.empty() || !second.owed_by.empty() ||
        (second.succeeded < first.succeeded && !second.was_begun_by_healing))
      return true;
  }
  return false;
}

// They also keep the run going until healing has closed its pairs, and its last driver has ended.
class ChecksWithDrivers : public ChecksOfAnswers {
 public:
  void Start(const Cluster<Binaries>& cluster, const LivenessDemand& demand) {
    ChecksOfAnswers::Start(cluster, demand);
    own_.reset();
    guarantees_ = demand.WatchOf<Binaries>();
    demands_progress_ = demand.progress;
    lost_ = {};
    is_closing_ = false;
    owing_.clear();
    back_ = {};
    healed_at_.reset();
    waits_ = false;
  }
  bool CheckAfterStep(const Observation<Binaries>& seen) {
    if (const auto& failure = seen.cluster.config.session.get().of_draw) {
      own_ = Violated({failure->name, ""}, seen, failure->summary, failure->details);
      return false;
    }
    Startup& run = *seen.cluster.config.startup.get();
    if (seen.healed) NoteLosses(seen, run);
    if (!ChecksOfAnswers::CheckAfterStep(seen)) return false;
    const Node* const node =
        (seen.node.is_client() ? seen.client().node : seen.replica().node).get();
    if (node != nullptr && node->has_failures())
      owing_.insert(seen.node);
    else
      owing_.erase(seen.node);
    std::erase_if(owing_, [&](NodeId one) { return !one.is_client() && !seen.up.Contains(one); });
    if (!seen.healed) return true;
    if (!AreReadyAgain(seen, run)) return false;
    const bool is_calm = seen.connectivity->whole() && !seen.connectivity->anything_lasts();
    run.do_faults_last = !is_calm;
    const bool is_due = !ThePlan().drivers.empty() || seen.cluster.config.strikes_start;
    // A last driver may ask every server, so it waits for those that have yet to restart.
    if (!seen.node.is_client() && !seen.replica().is_killed) back_.Add(seen.node);
    const ReplicaSet expected =
        ThePlan().budget.crashes == 0 ? seen.all_replicas() : seen.connectivity->running();
    // Enough for ten tries. With `retries` there is no last one, and the pair then stays open.
    constexpr int kTimeoutsToClose = 24;
    healed_at_ = healed_at_.value_or(seen.now);
    const bool is_closing = is_calm && !halted() && IsClosingPair(run) &&
                            seen.now - *healed_at_ < ThePlan().timeout * kTimeoutsToClose;
    const bool awaits_servers =
        is_calm && !halted() && !((run.restarting - run.fenced) & seen.up).empty();
    run.is_calm =
        is_calm && run.is_set_up && (expected - run.fenced - back_).empty() && !awaits_servers;
    if (run.closing == Startup::Closing::kNotYet && ChecksOfAnswers::settled() && !is_closing &&
        (!is_calm || run.is_calm)) {
      if (!ThePlan().drivers.empty() && IsClosingPair(run))
        run.open_at_closing = OpenPair(run, expected);
      run.closing = ThePlan().drivers.empty() || !run.is_set_up ? Startup::Closing::kDone
                    : is_calm && !halted()                      ? Startup::Closing::kDue
                                                                : Startup::Closing::kDueUnderFaults;
    }
    waits_ = (is_due && run.closing != Startup::Closing::kDone) || !owing_.empty() || is_closing ||
             awaits_servers;
    return true;
  }
  const Violation& violation() const {
    return own_.has_value() ? *own_ : ChecksOfAnswers::violation();
  }
  bool settled() const { return ChecksOfAnswers::settled() && !waits_; }

  // Whatever else goes wrong would also do so if the server came back late, so only a failure to
  // recover needs its loss.
  bool HaltsInstead(Violation& violation) {
    if (lost_.empty()) return false;
    const bool is_of_recovery =
        stampede::IsOfLiveness(violation.invariant) || violation.invariant == kStormName ||
        (is_closing_ && violation.node.is_client() && violation.kind == internal::kAssertionKind);
    if (is_of_recovery && !guarantees_.Fails(Guarantee::kSurvivesCrashes)) return true;
    violation.details.push_back(
        Show(lost_) + R"( will never run again. "crashes": 0 in "faults" turns that off)");
    return false;
  }
  void AddGuaranteeUse(internal::GuaranteeUse& use) const {
    ChecksOfAnswers::AddGuaranteeUse(use);
    guarantees_.AddTo(use);
  }

 private:
  // Only those that nothing but the default fault model demands to survive.
  void NoteLosses(const Observation<Binaries>& seen, const Startup& run) {
    const Connectivity& links = *seen.connectivity;
    const ReplicaSet crashed = seen.all_replicas() - links.running();
    lost_ = {};
    if (!crashed.empty()) guarantees_.NoteChecked(Guarantee::kSurvivesCrashes);
    if (demands_progress_ || ThePlan().roles_that_lose_minority.empty() ||
        !ThePlan().AreMinorities(crashed))
      return;
    lost_ = crashed;
    for (const NodeId id : links.running()) {
      if (links.InTouchWith(id) != links.running() || run.damaged.Contains(id)) lost_.Add(id);
    }
    is_closing_ = run.closing != Startup::Closing::kNotYet;
  }

  // A server may need its peers to get ready.
  bool AreReadyAgain(const Observation<Binaries>& seen, const Startup& run) {
    constexpr Guarantee kReady = Guarantee::kReadyAfterRestart;
    if (!run.restarting.empty()) guarantees_.NoteChecked(kReady);
    if (run.not_ready.empty() || seen.up != seen.all_replicas() || halted() ||
        !Demands(kProgressName) || !guarantees_.Fails(kReady))
      return true;
    const auto& [node, why] = *run.not_ready.begin();
    own_ = Violated({kProgressName, ""}, seen, "a server is not ready again after its restart",
                    {"40 timeouts after the faults healed, " + why},
                    {std::string(EnumName(kReady)), {node}});
    return false;
  }

  std::optional<Violation> own_;
  internal::GuaranteeWatch guarantees_;
  bool demands_progress_ = false;  // a scenario does, whatever the faults are
  ReplicaSet lost_;
  bool is_closing_ = false;  // the last drivers are due
  std::set<NodeId> owing_;   // they have failures that no step has reported
  ReplicaSet back_;          // they have taken a step since healing
  std::optional<Time> healed_at_;
  bool waits_ = false;
};

}  // namespace

std::unique_ptr<internal::AnyDriverChecks> NewChecks() {
  return std::make_unique<internal::DriverChecks<Binaries, WithExcuses<ChecksWithDrivers>>>();
}

}  // namespace stampede::binaries
