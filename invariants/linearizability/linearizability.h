// Linearizability of the clients' history, as an invariant of a run.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_LINEARIZABILITY_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_LINEARIZABILITY_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"
#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/invariants/linearizability/internal/run_search.h"
#include "stampede/invariants/linearizability/internal/wrong_answer.h"
#include "stampede/invariants/linearizability/log_witness.h"

namespace stampede {

// Replaces LogWitness if P has no log.
struct NoLogWitness {
  template <class Cluster>
  void Start(const Cluster&) {}
  STAMPEDE_NO_FIELDS(NoLogWitness)
  std::uint64_t judged() const { return 0; }
  bool has_observed() const { return false; }
};
template <class P>
struct LogWitnessOf {
  using Type = NoLogWitness;
};
template <class P>
requires kHasLog<P>
struct LogWitnessOf<P> {
  using Type = LogWitness<P>;
};

// Some order of the operations explains every answer and respects real time (Herlihy and Wing,
// "Linearizability: A Correctness Condition for Concurrent Objects", TOPLAS 1990). An operation
// that is not answered may have taken effect or not.
//
// If the protocol has a log, the log order is tried first (log_witness.h), in constant time per
// answer. Once the log order fails to explain an answer, the checker searches the history for
// another order. With kSearchAlways it searches from the start.
template <class P, bool kSearchAlways = false>
class Linearizability {
 public:
  static constexpr InvariantInfo kInfo = {
      kLinearizabilityName, "one sequential order of the operations explains all responses"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;
  static constexpr bool kFollowsGhostState = true;
  static constexpr bool kJudgesAnswers = true;

  void Start(const Cluster<P>& cluster) {
    static_assert(
        requires { sizeof(HistoryOf<P>); },
        "Linearizability<P> needs a HistoryOf<P>, which says what P's operations mean: see "
        "key_value_invariants.h, key_value_history.h or linearizable_as.h in invariants/");
    if constexpr (requires { sizeof(HistoryOf<P>); }) model_ = HistoryOf<P>::Model(cluster);
    search_.Stop();
    undecided_ = put_off_ = false;
    judged_ = 0;
    observed_ = false;
    knows_model_ = linearizability::IsCheckedOnline(model_);
    if (knows_model_) witness_.Start(cluster);
    searching_ = kSearchAlways || !kHasLog<P>;
  }

  bool Concerns(const Observation<P>& seen, [[maybe_unused]] const GhostState<P>& ghost) const {
    if (!knows_model_) return false;
    if constexpr (kHasLog<P>) {
      if (!searching_) return witness_.Concerns(seen, ghost);
    }
    return seen.node.is_client();
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    if (!knows_model_) return std::nullopt;
    if constexpr (kHasLog<P>) {
      if (!searching_) {
        if (undecided_ || witness_.Explains(seen, ghost)) return std::nullopt;
        undecided_ = !ghost.history.complete();  // a truncated history cannot be searched
        if (undecided_) return std::nullopt;
        searching_ = true;
      }
    }
    if (!seen.node.is_client()) return std::nullopt;
    return Search(seen, ghost);
  }

  // Decides the answers that the search has put off.
  std::optional<Violation> AtEnd(const Observation<P>& seen, const GhostState<P>& ghost) {
    if (!put_off_) return std::nullopt;
    if (auto violation = Search(seen, ghost)) return violation;  // a copy begins again
    return search_.IsOn() ? Note(search_->Decide(), seen, ghost.history) : std::nullopt;
  }

  // Whether the search reached its limits in this run, so that later violations are not found, or
  // has put off answers that AtEnd() has yet to decide.
  bool undecided() const { return undecided_ || put_off_; }
  // Whether some answer has told what an object holds. Other answers cannot be wrong.
  bool has_observed() const { return observed_ || (knows_model_ && witness_.has_observed()); }
  // How many answers were of operations that the model has.
  std::uint64_t judged() const { return std::max(judged_, knows_model_ ? witness_.judged() : 0); }

 private:
  using Verdict = linearizability::Verdict;

  // Passes the new events of the clients' history to the search.
  std::optional<Violation> Search(const Observation<P>& seen, const GhostState<P>& ghost) {
    const ClientHistory<P>& history = ghost.history;
    if (!search_.IsOn()) {
      if (history.dropped() > 0) {  // in a fork of a very long run
        undecided_ = true;
        return std::nullopt;
      }
      search_.Begin(model_);
      taken_ = 0;
      judged_ = 0;
    }
    for (; taken_ < history.size(); ++taken_) {
      if constexpr (requires { sizeof(HistoryOf<P>); }) {  // else Start() has said what is missing
        if (auto violation = Note(Take(history.at(taken_)), seen, history)) return violation;
      }
    }
    return std::nullopt;
  }

  std::optional<Violation> Note(Verdict verdict, const Observation<P>& seen,
                                const ClientHistory<P>& history) {
    put_off_ = search_->has_put_off();
    undecided_ = undecided_ || verdict == Verdict::kUnknown;
    if (verdict != Verdict::kViolation) return std::nullopt;
    return linearizability::WrongAnswer(kInfo, seen, history, search_->violation(),
                                        search_->Conflict(), search_->Expected());
  }

  Verdict Take(const typename ClientHistory<P>::Event& event) {
    const linearizability::RunSearch::Name name = {event.client.code(), event.operation.value()};
    if (const auto* asked = std::get_if<Asked>(&event.what)) {
      linearizability::Event invocation;
      if (!HistoryOf<P>::Asked(asked->operation, search_->history(), invocation)) {
        return Verdict::kOk;  // the type does not have this operation
      }
      return search_->Invoke(name, invocation, taken_);
    }
    const std::optional<linearizability::Event> invocation = search_->Close(name);
    const auto* answer = std::get_if<Answer>(&event.what);
    if (!invocation.has_value() || answer == nullptr) return Verdict::kOk;
    ++judged_;
    observed_ |= linearizability::Observes(invocation->function);
    return search_->Answer(AnswerTo<P>(*invocation, answer->result, search_->history()), taken_);
  }

  using Asked = typename ClientHistory<P>::Invocation;
  using Answer = typename ClientHistory<P>::Answer;

  // The search of this run, if it has begun. The search is not copied: a copy of the invariant
  // searches again from the start of the history when needed.
  class OwnSearch {
   public:
    OwnSearch() = default;
    OwnSearch(const OwnSearch&) {}
    OwnSearch& operator=(const OwnSearch&) {
      Stop();
      return *this;
    }

    void Stop() { on_ = false; }  // keeps the memory for the next run
    void Begin(linearizability::ModelKind model) {
      if (running_ == nullptr || running_->model() != model) {
        running_ = std::make_unique<linearizability::RunSearch>(model);
      } else {
        running_->Start();
      }
      on_ = true;
    }
    bool IsOn() const { return on_; }
    linearizability::RunSearch* operator->() { return running_.get(); }

   private:
    std::unique_ptr<linearizability::RunSearch> running_;
    bool on_ = false;
  };

  linearizability::ModelKind model_{};
  OwnSearch search_;
  std::size_t taken_ = 0;  // events of the clients' history that the search has
  bool undecided_ = false;
  bool put_off_ = false;
  bool knows_model_ = true;  // else it judges no answer, and a hunt says so
  std::uint64_t judged_ = 0;
  bool observed_ = false;
  typename LogWitnessOf<P>::Type witness_;
  bool searching_ = false;

 public:
  STAMPEDE_FIELDS(Linearizability, searching_, undecided_, witness_)
  STAMPEDE_LEFT_OUT(model_, search_, taken_, put_off_, knows_model_, judged_, observed_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_LINEARIZABILITY_H_
