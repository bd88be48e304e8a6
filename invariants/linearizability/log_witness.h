// The order of a replicated log as a witness that a history is linearizable.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_LOG_WITNESS_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_LOG_WITNESS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/invariants/invariant.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/invariants/linearizability/log_states.h"
#include "stampede/invariants/outstanding_requests.h"

namespace stampede {

// The witness takes only the order from the log, and trusts nothing in it. It executes the
// operations that the clients invoked, each once, on the model of HistoryOf<P>. An operation takes
// effect at its request's position, and its answer must be the model's answer there. That position
// is later than that of every operation answered before the invocation, since these were decided
// before.
//
// A read may be answered without a log entry, for example by a leader that has confirmed that it
// still leads (ReadIndex, Ongaro's thesis, section 6.4). It takes effect in the first gap between
// positions that its interval allows and that gives its answer.
//
// An operation without an answer may never take effect. So the witness may forget one that was
// given up long ago: if an answer depends on it after all, the witness fails and a search decides.
//
// Constant time per answer; for such a read, O(changes of its object while it was open).
template <class P>
class LogWitness {
 public:
  // REQUIRES: the model IsCheckedOnline().
  void Start(const Cluster<P>& cluster) {
    states_.Start(HistoryOf<P>::Model(cluster));
    requests_.Start();
    latest_answered_ = 0;
    seen_rows_ = 0;
    judged_ = 0;
    observed_ = false;
  }

  // Whether the step can change the verdict.
  bool Concerns(const Observation<P>& seen, const GhostState<P>& ghost) const {
    return seen.node.is_client() || seen_rows_ < ghost.decided.size();
  }

  // Processes a step. Returns whether the log order still explains all answers.
  bool Explains(const Observation<P>& seen, const GhostState<P>& ghost) {
    while (seen_rows_ < ghost.decided.size()) Decide(ghost.decided, ++seen_rows_);
    if (!seen.node.is_client()) return true;
    if (Request* invoked = requests_.Learn(seen, latest_answered_)) {
      if (states_.history().values.crowded()) ForgetValues();
      Call& call = invoked->call;
      call.in_model = HistoryOf<P>::Asked(std::get<Invoke<P>>(seen.input.event).operation,
                                          states_.history(), call.invocation);
    }
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) continue;
      const Request* request = requests_.Finish(seen, seen.effects.operation(item));
      if (request == nullptr || item.kind == EffectKind::kGiveUp || !request->call.in_model)
        continue;
      const std::optional<std::uint64_t> place = PlaceOf(*request, seen.effects.result(item));
      if (!place.has_value()) return false;
      latest_answered_ = std::max(latest_answered_, *place);
      ++judged_;
      observed_ |= linearizability::Observes(request->call.invocation.function);
    }
    return true;
  }

  // The answers that it has explained.
  std::uint64_t judged() const { return judged_; }
  bool has_observed() const { return observed_; }

 private:
  struct Call {
    bool in_model = false;  // the model has such an operation
    linearizability::Event invocation;
    linearizability::LogStates::State before;  // of its object, at its position
  };
  using Requests = OutstandingRequests<P, Call>;
  using Request = typename Requests::Request;

  void Decide(const DecidedLog<P>& log, std::uint64_t position) {
    Request* request = requests_.Undecided(log.at(position));
    if (request == nullptr) return;
    if (Call& call = request->call; call.in_model) {
      call.before = states_.StateFor(call.invocation);
      if (log.StateAt(position) != log.StateAt(position - 1)) {
        states_.Execute(call.invocation, position);
      } else if (states_.Step(call.before, call.invocation, nullptr) != call.before) {
        return;  // the service refused the entry, as it does one of an expired session
      }
    }
    request->position = position;
  }

  std::optional<std::uint64_t> PlaceOf(const Request& request, const ResultOf<P>& result) {
    const linearizability::Event& invocation = request.call.invocation;
    const auto answer = AnswerTo<P>(invocation, result, states_.history());
    if (request.position > 0) {
      if (!states_.Step(request.call.before, invocation, &answer).has_value()) return std::nullopt;
      return request.position;
    }
    if (invocation.function != linearizability::Function::kRead) return std::nullopt;
    return states_.PlaceOf(invocation, answer, request.floor);
  }

  void ForgetValues() {
    std::vector<linearizability::ValueId*> in_use;
    requests_.ForEach([&in_use](Request& request) {
      Call& call = request.call;
      in_use.insert(in_use.end(), {&call.invocation.a, &call.invocation.b, &call.before.value});
    });
    states_.ForgetValues(std::move(in_use));
  }

  Requests requests_;
  std::uint64_t latest_answered_ = 0;  // highest position of any answered operation
  std::uint64_t seen_rows_ = 0;        // rows of the decided log processed so far
  std::uint64_t judged_ = 0;
  bool observed_ = false;
  linearizability::LogStates states_;

 public:
  STAMPEDE_FIELDS(LogWitness, requests_, latest_answered_)
  STAMPEDE_LEFT_OUT(seen_rows_, judged_, observed_, states_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_LOG_WITNESS_H_
