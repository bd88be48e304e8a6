// The words of a violation of linearizability.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_WRONG_ANSWER_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_WRONG_ANSWER_H_

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede::linearizability {

// `answered` counts from the beginning of the run. Null if the history has dropped the invocation.
template <class P>
const typename ClientHistory<P>::Event* InvocationOf(const ClientHistory<P>& history,
                                                     std::size_t answered) {
  const auto& events = history.events();
  if (answered < history.dropped()) return nullptr;
  const auto& answer = events[answered - history.dropped()];
  for (std::size_t i = answered - history.dropped(); i-- > 0;) {
    if (events[i].client == answer.client && events[i].operation == answer.operation &&
        std::holds_alternative<typename ClientHistory<P>::Invocation>(events[i].what)) {
      return &events[i];
    }
  }
  return nullptr;
}

// The violation by the answer `wrong`. `conflict` has answers that no order gives together, or is
// empty if they are unknown. Both are numbers of events of `history`.
template <class P>
[[gnu::cold]] Violation WrongAnswer(const InvariantInfo& info, const Observation<P>& seen,
                                    const ClientHistory<P>& history, std::size_t wrong,
                                    const std::vector<std::size_t>& conflict) {
  using Recorded = typename ClientHistory<P>::Event;
  constexpr std::size_t kMostShown = 8;  // answers
  const auto exchange = [](const Recorded& invocation, const Recorded& answer) {
    return Show(std::get<typename ClientHistory<P>::Invocation>(invocation.what).operation) +
           " was answered " + Show(std::get<typename ClientHistory<P>::Answer>(answer.what).result);
  };
  // "  c1: "read" was answered "x", steps 40 to 52".
  const auto describe = [&](std::size_t answered) -> std::string {
    const Recorded* invocation = InvocationOf(history, answered);
    if (invocation == nullptr) return "  an operation from so long ago that it is not recorded";
    const Recorded& answer = history.at(answered);
    return "  " + answer.client.ToString() + ": " + exchange(*invocation, answer) + ", steps " +
           std::to_string(invocation->step) + " to " + std::to_string(answer.step);
  };
  const Recorded& event = history.at(std::max(wrong, history.dropped()));
  std::vector<std::string> details;
  if (const Recorded* invocation = InvocationOf(history, wrong)) {
    details = {"the operation " + exchange(*invocation, event),
               "it was invoked in step " + std::to_string(invocation->step) +
                   " and answered in step " + std::to_string(event.step)};
  }
  if (conflict.size() == 1) {
    details.emplace_back("no order gives that answer, whatever the other answers were");
  } else if (conflict.empty() || conflict.size() > kMostShown) {
    details.emplace_back("everything before that answer is linearizable");
  } else {
    details.emplace_back("no order gives all of these answers, whatever the other answers were:");
    for (const std::size_t number : conflict) details.push_back(describe(number));
  }
  std::vector<std::uint64_t> steps;
  const auto involve = [&](std::size_t answered) {
    if (const Recorded* invocation = InvocationOf(history, answered))
      steps.insert(steps.end(), {invocation->step, history.at(answered).step});
  };
  involve(wrong);
  if (conflict.size() <= kMostShown) std::ranges::for_each(conflict, involve);
  return Violated(info, seen, "the response to " + event.client.ToString() + " is not linearizable",
                  std::move(details), {"not-linearizable", {}, std::move(steps)});
}

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_WRONG_ANSWER_H_
