#ifndef STAMPEDE_INVARIANTS_ANSWERS_H_
#define STAMPEDE_INVARIANTS_ANSWERS_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "stampede/core/show.h"
#include "stampede/invariants/internal/request_id.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// Checks each answer when it is sent, even if its client never accepts it. The answer must equal
// the specification's at the request's position in the decided log. Constant time per answer and
// per decided operation. Answers to reads that are not in the log are left to Linearizability.
template <class P>
class Answers {
 public:
  static constexpr InvariantInfo kInfo = {
      "answers", "every response is the result of executing the committed log up to its request"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = internal::kUnitOfAnswers;
  static constexpr bool kAsks = internal::log_rows::has::AnswerIn<P>;
  static constexpr bool kFollowsGhostState = true;

  void Start(const Cluster<P>&) {
    places_.clear();
    oldest_.clear();
    reads_.clear();
    reads_digest_ = 0;
    seen_rows_ = 0;
    forgot_ = false;
  }

  // True if an operation was decided or invoked, or if the step sends to a client.
  bool Concerns(const Observation<P>& seen, const GhostState<P>& ghost) const {
    if constexpr (!kAsks) {
      return false;
    } else {
      if (seen.node.is_client()) return std::holds_alternative<Invoke<P>>(seen.input.event);
      return seen_rows_ < ghost.decided.size() || seen.effects.SendsToClient();
    }
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    return !seen.node.is_client() && seen.effects.SendsToClient();
  }

  std::optional<Violation> After([[maybe_unused]] const Observation<P>& seen,
                                 [[maybe_unused]] const GhostState<P>& ghost) {
    if constexpr (kAsks) {
      if (seen.node.is_client()) {
        Learn(seen);
        return std::nullopt;
      }
      while (seen_rows_ < ghost.decided.size()) {
        const Name name = internal::ClientAndRequest(ghost.decided.at(++seen_rows_).id);
        if (name.second != 0) Remember(name);
      }
      for (const auto& item : seen.effects.items()) {
        if (item.kind != EffectKind::kSend || !item.to.is_client()) continue;
        const auto answer = P::AnswerIn(seen.effects.message(item));
        if (!answer.has_value() || internal::ClientAndRequest(answer->request).second == 0)
          continue;
        if (auto violation = Judge(seen, ghost, *answer)) return violation;
      }
    }
    return std::nullopt;
  }

 private:
  using Name = std::pair<std::uint64_t, std::uint64_t>;  // client and request

  // Records the request's log position. Like DecidedLog, keeps only the latest ones in a long run.
  void Remember(const Name& name) {
    if (!places_.insert_or_assign(name, seen_rows_).second) return;
    oldest_.push_back(name);
    if (oldest_.size() <= kKept) return;
    places_.erase(oldest_.front());
    oldest_.pop_front();
    forgot_ = true;
  }

  // Records which requests are reads. A read may be answered without a log position.
  void Learn(const Observation<P>& seen) {
    const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event);
    if (invoke == nullptr || !P::ReadsOnly(invoke->operation)) return;
    const Name name = internal::ClientAndRequest(RequestOf<P>(seen.client(), invoke->number));
    if (reads_.size() == kKept) {
      reads_.clear();
      forgot_ = true;
    }
    reads_.insert(name);
    reads_digest_ += Mix(name.first, name.second);
  }

  template <class Answer>
  std::optional<Violation> Judge(const Observation<P>& seen, const GhostState<P>& ghost,
                                 const Answer& answer) const {
    const Name name = internal::ClientAndRequest(answer.request);
    const auto place = places_.find(name);
    if (place == places_.end()) {
      if (forgot_ || ghost.decided.incomplete() || reads_.contains(name)) return std::nullopt;
      return Violated(kInfo, seen, Answering(seen, answer) + " before it was executed anywhere",
                      {"the answer is " + Show(*answer.result)}, {"not-executed", {seen.node}});
    }
    if (!ghost.decided.Knows(place->second)) return std::nullopt;
    const std::string& specified = ghost.decided.at(place->second).result;
    if (specified == *answer.result) return std::nullopt;
    return Violated(kInfo, seen,
                    Answering(seen, answer) + " with a result that contradicts the committed log",
                    {"the answer is " + Show(*answer.result),
                     "the specification says " + Show(specified) + " for " +
                         ghost.decided.Describe(place->second)},
                    {"wrong-result"});
  }

  template <class Answer>
  static std::string Answering(const Observation<P>& seen, const Answer& answer) {
    return seen.node.ToString() + " answers " + internal::NameOfRequest(answer.request);
  }

  static constexpr std::size_t kKept = 1 << 15;

  absl::flat_hash_map<Name, std::uint64_t> places_;  // never iterated
  std::deque<Name> oldest_;                          // keys of places_, the oldest first
  absl::flat_hash_set<Name> reads_;                  // never iterated
  std::uint64_t seen_rows_ = 0;
  std::uint64_t reads_digest_ = 0;
  bool forgot_ = false;  // entries were dropped, so an unknown request proves nothing

 public:
  STAMPEDE_FIELDS(Answers, reads_digest_)
  STAMPEDE_LEFT_OUT(places_, oldest_, reads_, seen_rows_, forgot_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_ANSWERS_H_
