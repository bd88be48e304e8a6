// Linearizability of the clients' history against a model of your own (model.h), as an invariant:
//
//   template <> struct stampede::InvariantsOf<P> {
//     using Type = InvariantSet<P, LinearizableAs<P, Semaphore>>;
//   };
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_LINEARIZABLE_AS_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_LINEARIZABLE_AS_H_

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/internal/modelled_clients.h"
#include "stampede/invariants/linearizability/internal/wrong_answer.h"
#include "stampede/invariants/linearizability/model.h"
#include "stampede/invariants/linearizability/online_checker.h"

namespace stampede {

// Some order of the operations respects real time, and M gives every answer in that order. An
// operation that is open or given up may take effect at any time after its invocation, or never.
//
// OnlineChecker decides each answer when it comes. If one takes more than a hundredth of
// kMostConfigurations, that answer and all later ones are put off. The search of `check` decides
// them each time that the history has doubled, and at the end of the run. If neither search ends
// within kMostConfigurations and 64 MB, the run is undecided.
template <class P, linearizability::Model M, std::uint64_t kMostConfigurations = 2'000'000>
class LinearizableAs {
 public:
  // Under the name of Linearizability, tools would hold the run against HistoryOf<P>.
  static constexpr InvariantInfo kInfo = {
      "model-linearizability", "the responses are linearizable with respect to the model"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;
  static constexpr bool kFollowsGhostState = true;
  static constexpr bool kJudgesAnswers = true;

  void Start([[maybe_unused]] const Cluster<P>& cluster) {
    if constexpr (!std::is_aggregate_v<M> && std::constructible_from<M, const Cluster<P>&>) {
      model_.emplace(cluster);
    } else {
      model_ = M();
    }
    checker_.emplace(*model_);
    open_.clear();
    taken_ = decide_at_ = 0;
    collect_at_ = kCollectAt;
    judged_online_ = judged_offline_ = 0;
    stuck_ = put_off_ = gave_up_ = false;
  }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return seen.node.is_client();
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    const ClientHistory<P>& history = ghost.history;
    if (gave_up_) return std::nullopt;
    if (stuck_) {
      put_off_ = put_off_ || (seen.node.is_client() && seen.effects.Answers());
      return history.size() >= decide_at_ ? AtEnd(seen, ghost) : std::nullopt;
    }
    Budget patience{kMostConfigurations / 100, kMostBytes};
    const Progress progress = Follow(history, patience);
    if (progress == Progress::kViolation) return Explain(seen, history, taken_ - 1);
    if (progress == Progress::kSuspended) {
      stuck_ = put_off_ = true;
      // complete() also makes a hunt keep all events from now on.
      decide_at_ = history.complete() ? 2 * history.size() : 0;
    }
    return std::nullopt;
  }

  // Decides the answers that were put off.
  std::optional<Violation> AtEnd(const Observation<P>& seen, const GhostState<P>& ghost) {
    const ClientHistory<P>& history = ghost.history;
    if (!std::exchange(put_off_, false)) return std::nullopt;
    decide_at_ = 2 * history.size();
    if (history.complete()) {
      const Clients clients(*model_, history);
      const auto finding = clients.Decide(kMostConfigurations + 4 * history.size(), kMostBytes);
      if (finding.violation.has_value()) return Explain(seen, history, *finding.violation);
      if (finding.verdict == linearizability::Verdict::kOk) {
        judged_offline_ = clients.answers();
        return std::nullopt;
      }
    }
    // Each search is quick on some histories that are hard for the other.
    Budget budget{kMostConfigurations, kMostBytes};
    Progress progress = checker_->Continue(budget);
    if (progress == Progress::kLinearizable) {
      ++judged_online_;
      progress = Follow(history, budget);
    }
    if (progress == Progress::kViolation) return Explain(seen, history, taken_ - 1);
    stuck_ = false;
    gave_up_ = gave_up_ || progress == Progress::kSuspended;
    return std::nullopt;
  }

  // Whether the searches reached their limits in this run, so that later violations are not found,
  // or have put off answers that AtEnd() has yet to decide.
  bool undecided() const { return gave_up_ || put_off_; }
  // How many answers are known to fit.
  std::uint64_t judged() const { return std::max(judged_online_, judged_offline_); }

 private:
  using Budget = linearizability::Budget;
  using Progress = linearizability::Progress;
  using Clients = linearizability::ModelledClients<P, M>;

  static constexpr std::uint64_t kMostBytes = std::uint64_t{64} << 20;
  static constexpr linearizability::Index kCollectAt = 4096;  // operations

  struct Open {
    NodeId client;
    OperationNumber number;
    linearizability::Index id;  // in checker_
    typename M::Operation operation;
  };

  // Passes new events to the checker. Stops after an answer that is not known to fit.
  Progress Follow(const ClientHistory<P>& history, Budget& budget) {
    while (taken_ < history.size()) {
      gave_up_ = taken_ < history.dropped() || checker_->bytes() > kMostBytes;
      if (gave_up_) break;
      const Progress progress = Take(history.at(taken_++), budget);
      if (progress != Progress::kLinearizable) return progress;
      Collect();
    }
    return Progress::kLinearizable;
  }

  Progress Take(const typename ClientHistory<P>::Event& event, Budget& budget) {
    if (const auto* asked = std::get_if<typename ClientHistory<P>::Invocation>(&event.what)) {
      typename M::Operation operation = Clients::ToOperation(*model_, asked->operation);
      const linearizability::Index id = checker_->Invoke(operation);
      open_.push_back({event.client, event.operation, id, std::move(operation)});
      return Progress::kLinearizable;
    }
    const auto place = std::find_if(open_.begin(), open_.end(), [&](const Open& open) {
      return open.client == event.client && open.number == event.operation;
    });
    if (place == open_.end()) return Progress::kLinearizable;
    const Open open = std::move(*place);
    open_.erase(place);
    const auto* answer = std::get_if<typename ClientHistory<P>::Answer>(&event.what);
    if (answer == nullptr) {
      checker_->Abandon(open.id);
      return Progress::kLinearizable;
    }
    const Progress progress = checker_->Return(
        open.id, Clients::ToObservation(*model_, open.operation, answer->result), budget);
    if (progress == Progress::kLinearizable) ++judged_online_;
    return progress;
  }

  // Lets a long run forget its past when no operation is open. Amortized constant time per
  // operation, because their number must double after a try that fails.
  void Collect() {
    const linearizability::Index operations = checker_->operations();
    if (operations < collect_at_ || !checker_->quiescent()) return;
    Budget budget{std::uint64_t{16} * operations, kMostBytes};
    collect_at_ = checker_->Collect(budget) ? kCollectAt : 2 * operations;
  }

  Violation Explain(const Observation<P>& seen, const ClientHistory<P>& history,
                    std::size_t wrong) const {
    std::vector<std::size_t> conflict;
    if (history.complete()) conflict = Clients(*model_, history).Conflict(wrong);
    return linearizability::WrongAnswer(kInfo, seen, history, wrong, conflict);
  }

  std::optional<M> model_;
  std::optional<linearizability::OnlineChecker<M>> checker_;
  std::vector<Open> open_;
  std::size_t taken_ = 0;      // events of the clients' history that checker_ has
  std::size_t decide_at_ = 0;  // events
  std::uint64_t judged_online_ = 0;
  std::uint64_t judged_offline_ = 0;
  linearizability::Index collect_at_ = kCollectAt;
  bool stuck_ = false;    // checker_ is suspended at the last event that it took
  bool put_off_ = false;  // some answer since then is not decided
  bool gave_up_ = false;

 public:
  STAMPEDE_FIELDS(LinearizableAs, put_off_, gave_up_)
  STAMPEDE_LEFT_OUT(model_, checker_, open_, taken_, decide_at_, judged_online_, judged_offline_,
                    collect_at_, stuck_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_LINEARIZABLE_AS_H_
