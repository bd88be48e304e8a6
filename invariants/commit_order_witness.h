#ifndef STAMPEDE_INVARIANTS_COMMIT_ORDER_WITNESS_H_
#define STAMPEDE_INVARIANTS_COMMIT_ORDER_WITNESS_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "stampede/core/show.h"
#include "stampede/invariants/internal/request_id.h"
#include "stampede/invariants/invariant.h"
#include "stampede/invariants/outstanding_requests.h"

namespace stampede {

// Checks that the decided order itself is a linearization of the clients' history. Every answer
// that a client gets must be the specification's answer at the operation's log position. An
// operation invoked after another was answered must have a later position. Constant time per
// operation. A history that fails may still be linearizable in another order, but that is wrong for
// a protocol that promises commit order. Reads that bypass the log are left to Linearizability.
//
// With P::IsEntryOf, the entry must also hold the operation that the client invoked.
template <class P>
class CommitOrderWitness {
 public:
  static constexpr InvariantInfo kInfo = {
      "commit-order", "every response matches the commit order, which respects real time"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = internal::kUnitOfAnswers;
  static constexpr bool kFollowsGhostState = true;
  static constexpr bool kJudgesAnswers = internal::log_rows::has::IsEntryOf<P>;

  void Start(const Cluster<P>&) {
    requests_.Start();
    seen_rows_ = 0;
    latest_answered_ = 0;
  }

  bool Concerns(const Observation<P>& seen, const GhostState<P>& ghost) const {
    return seen.node.is_client() || seen_rows_ < ghost.decided.size();
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return seen.node.is_client() && std::ranges::any_of(seen.effects.items(), [](const auto& item) {
             return item.kind == EffectKind::kReturn;
           });
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) {
    if (!seen.node.is_client()) return Place(seen, ghost);
    [[maybe_unused]] Request* invoked = requests_.Learn(seen, latest_answered_);
    if constexpr (internal::log_rows::has::IsEntryOf<P>) {
      if (invoked != nullptr) invoked->call = std::get<Invoke<P>>(seen.input.event).operation;
    }
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) continue;
      const auto* request = requests_.Finish(seen, seen.effects.operation(item));
      if (request == nullptr || item.kind == EffectKind::kGiveUp) continue;
      if (auto violation = Answered(seen, ghost, *request, seen.effects.result(item))) {
        return violation;
      }
    }
    return std::nullopt;
  }

 private:
  using Requests = OutstandingRequests<
      P, std::conditional_t<internal::log_rows::has::IsEntryOf<P>, OperationOf<P>, std::monostate>>;
  using Request = typename Requests::Request;

  // Records the log positions of the clients' newly decided operations.
  std::optional<Violation> Place(const Observation<P>& seen, const GhostState<P>& ghost) {
    while (seen_rows_ < ghost.decided.size()) {
      const auto& row = ghost.decided.at(++seen_rows_);
      Request* request = requests_.Undecided(row);
      if (request == nullptr) continue;
      request->position = seen_rows_;
      if constexpr (internal::log_rows::has::IsEntryOf<P>) {
        if (!P::IsEntryOf(row.logged, request->call)) {
          return Violated(
              kInfo, seen,
              "the log holds another operation for " + internal::NameOfRequest(request->id) +
                  " than its client invoked",
              {"the client invoked " + Show(request->call), ghost.decided.Describe(seen_rows_)},
              {"wrong-operation"});
        }
      }
      if (seen_rows_ <= request->floor) {
        return Violated(kInfo, seen,
                        "operation " + std::to_string(seen_rows_) +
                            " was invoked after a later one had been answered",
                        {ghost.decided.Describe(seen_rows_),
                         ghost.decided.Describe(request->floor) + ", answered before"},
                        {"real-time-order"});
      }
    }
    return std::nullopt;
  }

  std::optional<Violation> Answered(const Observation<P>& seen, const GhostState<P>& ghost,
                                    const Request& request, const ResultOf<P>& result) {
    if (request.position == 0 && request.reads_only) return std::nullopt;  // see Linearizability
    if (request.position == 0 && ghost.decided.incomplete()) return std::nullopt;
    if (request.position == 0) {
      return Violated(
          kInfo, seen,
          internal::NameOfRequest(request.id) + " was answered before it was executed anywhere",
          {"the answer was " + Show(result)}, {"not-executed"});
    }
    if (!ghost.decided.Knows(request.position)) return std::nullopt;  // decided long ago
    const std::string& specified = ghost.decided.at(request.position).result;
    if (specified != result) {
      return Violated(
          kInfo, seen,
          internal::NameOfRequest(request.id) + " got a result that contradicts the committed log",
          {"the answer was " + Show(result), "the specification says " + Show(specified) + " for " +
                                                 ghost.decided.Describe(request.position)},
          {"wrong-result"});
    }
    if (request.position > latest_answered_) latest_answered_ = request.position;
    return std::nullopt;
  }

  Requests requests_;
  std::uint64_t seen_rows_ = 0;
  std::uint64_t latest_answered_ = 0;

 public:
  STAMPEDE_FIELDS(CommitOrderWitness, requests_, latest_answered_)
  STAMPEDE_LEFT_OUT(seen_rows_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_COMMIT_ORDER_WITNESS_H_
