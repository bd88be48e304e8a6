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
#include "stampede/invariants/internal/response_text.h"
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
// empty if they are unknown. Both are numbers of events of `history`. `expected` has answers that
// would have been right, as text; it may be empty.
template <class P>
[[gnu::cold]] Violation WrongAnswer(const InvariantInfo& info, const Observation<P>& seen,
                                    const ClientHistory<P>& history, std::size_t wrong,
                                    const std::vector<std::size_t>& conflict,
                                    const std::string& expected = "") {
  using Recorded = typename ClientHistory<P>::Event;
  constexpr std::size_t kMostShown = 8;  // answers
  const auto exchange = [](const Recorded& invocation, const Recorded& answer) {
    return stampede::internal::ShowResponse(
        answer.client.ToString(),
        Show(std::get<typename ClientHistory<P>::Invocation>(invocation.what).operation),
        Show(std::get<typename ClientHistory<P>::Answer>(answer.what).result));
  };
  // "  c1: read returned "x", steps 40 to 52".
  const auto describe = [&](std::size_t answered) -> std::string {
    const Recorded* invocation = InvocationOf(history, answered);
    if (invocation == nullptr) return "  an operation from so long ago that it is not recorded";
    const Recorded& answer = history.at(answered);
    return "  " + exchange(*invocation, answer) + ", steps " + std::to_string(invocation->step) +
           " to " + std::to_string(answer.step);
  };
  const Recorded& event = history.at(std::max(wrong, history.dropped()));
  std::string summary = "the response to " + event.client.ToString() + " is not linearizable";
  std::vector<std::string> details;
  const bool lists = conflict.size() > 1 && conflict.size() <= kMostShown;
  if (const Recorded* invocation = InvocationOf(history, wrong)) {
    summary = exchange(*invocation, event) +
              (expected.empty() ? ", which is not linearizable" : ", expected " + expected);
    if (!lists) {
      details = {"it was invoked in step " + std::to_string(invocation->step) +
                 " and answered in step " + std::to_string(event.step)};
    }
  }
  if (lists) {
    details.emplace_back("these operations conflict:");
    for (const std::size_t number : conflict) details.push_back(describe(number));
  } else {
    details.emplace_back(conflict.size() == 1 ? "no order of the operations gives that result"
                                              : "everything before that answer is linearizable");
  }
  std::vector<std::uint64_t> steps;
  const auto involve = [&](std::size_t answered) {
    if (const Recorded* invocation = InvocationOf(history, answered))
      steps.insert(steps.end(), {invocation->step, history.at(answered).step});
  };
  involve(wrong);
  if (conflict.size() <= kMostShown) std::ranges::for_each(conflict, involve);
  return Violated(info, seen, std::move(summary), std::move(details),
                  {"not-linearizable", {}, std::move(steps)});
}

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_WRONG_ANSWER_H_
