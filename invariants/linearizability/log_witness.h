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

#include "absl/container/flat_hash_map.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/invariants/linearizability/log_states.h"
#include "stampede/invariants/outstanding_requests.h"

namespace stampede {

// An operation in the log takes effect at its position. Its answer must be the specification's
// answer there. Its position must be later than that of every operation answered before its
// invocation.
//
// A read may be answered without a log entry, for example by a leader that has confirmed that it
// still leads (ReadIndex, Ongaro's thesis, section 6.4). It takes effect in the first gap between
// positions that its interval allows and that gives its answer. So the log order remains the
// witness, and no search begins. Object states are tracked from the first such read on.
//
// Constant time per answer; for such a read, O(changes of its object while it was open).
template <class P>
class LogWitness {
 public:
  void Start(const Cluster<P>& cluster) {
    model_ = HistoryOf<P>::Model(cluster);
    requests_.Start();
    latest_answered_ = 0;
    seen_rows_ = 0;
    decided_.clear();
    follows_states_ = false;
    lacks_write_ = false;
    operations_.clear();
    forget_at_ = Requests::kFewestToForget;
  }

  // Whether the step can change the verdict.
  bool Concerns(const Observation<P>& seen, const GhostState<P>& ghost) const {
    return seen.node.is_client() || seen_rows_ < ghost.decided.size();
  }

  // Processes a step. Returns whether the log order still explains all answers.
  bool Explains(const Observation<P>& seen, const GhostState<P>& ghost) {
    while (seen_rows_ < ghost.decided.size()) {
      if (!Decide(ghost.decided.at(++seen_rows_), ghost)) return false;
    }
    if (!seen.node.is_client()) return true;
    requests_.Learn(seen, latest_answered_);
    if (follows_states_) {
      if (const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event)) {
        Follow(NameOf(seen.node.index(), invoke->number), invoke->operation);
        if (operations_.size() >= forget_at_) ForgetGivenUp();
        if (states_.history().values.crowded()) ForgetValues();
      }
    }
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) continue;
      const auto* request = requests_.Finish(seen, seen.effects.operation(item));
      if (request == nullptr || item.kind == EffectKind::kGiveUp) continue;
      const std::optional<std::uint64_t> place =
          request->position > 0 ? PlaceInLog(*request, seen.effects.result(item), ghost)
                                : PlaceOfRead(seen, *request, seen.effects.result(item), ghost);
      if (!place.has_value()) return false;
      latest_answered_ = std::max(latest_answered_, *place);
    }
    return true;
  }

  // Hashes the data that does not follow from the ghost state.
  void AddTo(Hasher& hasher) const {
    requests_.AddTo(hasher);
    hasher.Add(latest_answered_);
  }

 private:
  using Requests = OutstandingRequests<P>;
  using Request = typename Requests::Request;
  // A client and the number of its operation.
  using Name = std::pair<std::size_t, std::uint64_t>;
  static Name NameOf(std::size_t client, OperationNumber number) {
    return {client, number.value()};
  }
  struct Operation {
    Name name;
    std::optional<linearizability::Event> invocation;  // none if the type has no such operation
    bool reads_only = false;
    std::uint64_t floor = 0;  // at least that of its request
  };

  bool Decide(const typename DecidedLog<P>::Row& row, const GhostState<P>& ghost) {
    Request* request =
        requests_.Undecided(row.logged.node, {row.logged.client, row.logged.request});
    Name name = kNobody;
    if (request != nullptr) {
      request->position = seen_rows_;
      if (seen_rows_ <= request->floor) return false;
      name = NameOf(row.logged.node, request->number);
    }
    // States that lack a forgotten write would explain a read that misses it.
    const bool may_be_forgotten = request == nullptr &&
                                  row.logged.request != decltype(row.logged.request)() &&
                                  requests_.forgot();
    lacks_write_ = lacks_write_ || may_be_forgotten;
    if (follows_states_) {
      if (request != nullptr && !Execute(name) && !request->reads_only) lacks_write_ = true;
      return !lacks_write_;
    }
    if (ghost.history.dropped() == 0) decided_.push_back(name);
    return true;
  }

  static std::optional<std::uint64_t> PlaceInLog(const Request& request, const ResultOf<P>& result,
                                                 const GhostState<P>& ghost) {
    if (!ghost.decided.Knows(request.position)) return std::nullopt;
    if (ghost.decided.at(request.position).result != result) return std::nullopt;
    return request.position;
  }

  std::optional<std::uint64_t> PlaceOfRead(const Observation<P>& seen, const Request& request,
                                           const ResultOf<P>& result, const GhostState<P>& ghost) {
    if (!request.reads_only || !FollowStates(ghost)) return std::nullopt;
    const auto operation = Find(NameOf(seen.node.index(), request.number));
    if (operation == operations_.end()) return std::nullopt;
    const std::optional<linearizability::Event> invocation = operation->invocation;
    operations_.erase(operation);
    if (!invocation.has_value()) return request.floor;
    const auto answer = AnswerTo<P>(*invocation, result, states_.history());
    return states_.PlaceOf(*invocation, answer, request.floor);
  }

  // Starts tracking the objects' states. Returns false if a part of the past is forgotten.
  bool FollowStates(const GhostState<P>& ghost) {
    if (follows_states_) return true;
    if (ghost.history.dropped() > 0 || lacks_write_) return false;
    follows_states_ = true;
    states_.Start(model_);
    absl::flat_hash_map<Name, std::uint64_t> places;  // never iterated
    for (std::size_t i = 0; i < decided_.size(); ++i) places.emplace(decided_[i], i + 1);
    std::vector<Operation> decided(decided_.size(), Operation{kNobody, {}});
    for (std::size_t number = 0; number < ghost.history.size(); ++number) {
      const auto& event = ghost.history.at(number);
      const auto* asked = std::get_if<typename ClientHistory<P>::Invocation>(&event.what);
      if (asked == nullptr) continue;
      const Name name = NameOf(event.client.index(), event.operation);
      Follow(name, asked->operation);
      const auto place = places.find(name);
      if (place == places.end()) continue;
      decided[place->second - 1] = operations_.back();
      operations_.pop_back();
    }
    for (std::size_t i = 0; i < decided.size(); ++i) {
      if (const auto& invocation = decided[i].invocation) states_.Execute(*invocation, i + 1);
    }
    decided_.clear();
    return true;
  }

  // Remembers an invoked operation until it is executed or, if it is a read, answered.
  void Follow(const Name& name, const OperationOf<P>& operation) {
    linearizability::Event invocation;
    const bool known = HistoryOf<P>::Asked(operation, states_.history(), invocation);
    operations_.push_back({name, known ? std::optional(invocation) : std::nullopt,
                           P::ReadsOnly(operation), latest_answered_});
  }

  // If a forgotten write is decided after all, the witness fails and a search decides.
  void ForgetGivenUp() {
    std::erase_if(operations_, [&](const Operation& operation) {
      const auto [client, number] = operation.name;
      return !requests_.IsOutstanding(client, OperationNumber(number)) &&
             (operation.reads_only || Requests::IsOvertaken(operation.floor, latest_answered_));
    });
    forget_at_ = std::max(Requests::kFewestToForget, 2 * operations_.size());
  }

  void ForgetValues() {
    std::vector<linearizability::ValueId*> in_use;
    for (Operation& operation : operations_) {
      if (auto& event = operation.invocation) in_use.insert(in_use.end(), {&event->a, &event->b});
    }
    states_.ForgetValues(std::move(in_use));
  }

  // Executes the operation at the latest position. Returns false if it is forgotten.
  bool Execute(const Name& name) {
    const auto operation = Find(name);
    if (operation == operations_.end()) return false;
    if (const auto& invocation = operation->invocation) states_.Execute(*invocation, seen_rows_);
    operations_.erase(operation);
    return true;
  }

  // Finds the latest operation with this name, because a restarted client reuses numbers.
  typename std::vector<Operation>::iterator Find(const Name& name) {
    const auto found = std::find_if(operations_.rbegin(), operations_.rend(),
                                    [&](const Operation& one) { return one.name == name; });
    return found == operations_.rend() ? operations_.end() : std::prev(found.base());
  }

  static constexpr Name kNobody = {~std::size_t{0}, 0};

  linearizability::ModelKind model_{};
  Requests requests_;
  std::uint64_t latest_answered_ = 0;  // highest position of any answered operation
  std::uint64_t seen_rows_ = 0;        // rows of the decided log processed so far
  // The operation at each log position. Filled only until state tracking starts.
  std::vector<Name> decided_;
  bool follows_states_ = false;
  bool lacks_write_ = false;
  linearizability::LogStates states_;
  std::vector<Operation> operations_;  // invoked, not executed; only while states are tracked
  std::size_t forget_at_ = Requests::kFewestToForget;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_LOG_WITNESS_H_
