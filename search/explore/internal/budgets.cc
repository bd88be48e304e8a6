#include "stampede/explore/internal/budgets.h"

#include <algorithm>
#include <string>

#include "stampede/core/text/suggest.h"

namespace stampede::internal {

absl::StatusOr<Budgets> Budgets::Of(const ExploreBudget& budget, const Vocabulary& vocabulary) {
  Budgets budgets;
  budgets.amounts_ = {budget.timer,  budget.crash,     budget.client_crash,
                      budget.repeat, budget.slow_disk, budget.drop};
  if (budget.timers.size() > kMostNamedTimers) {
    return absl::InvalidArgumentError("at most 4 timer types can have their own budget");
  }
  std::uint8_t index = kNamedTimer;
  for (const auto& [name, amount] : budget.timers) {
    const auto timer = std::ranges::find(vocabulary.timers, name);
    if (timer == vocabulary.timers.end()) {
      return absl::InvalidArgumentError("there is no timer '" + name.substr(0, 64) + "'" +
                                        Suggestion(name, vocabulary.timers));
    }
    budgets.of_timer_[static_cast<std::size_t>(timer - vocabulary.timers.begin())] = index;
    budgets.amounts_[index++] = amount;
  }
  if (std::ranges::max(budgets.amounts_) > kMostOfABudget) {
    return absl::InvalidArgumentError("a budget is at most " + std::to_string(kMostOfABudget));
  }
  return budgets;
}

Budgets::Spent Budgets::SpentBy(Event event, const Nodes& nodes) const {
  Spent spent;
  if (event.kind == Event::Kind::kFire) spent.push_back(of_timer_[nodes.KindOfTimerIn(event)]);
  if (event.crashes())
    spent.push_back(nodes.TakerOf(event) < nodes.slots().replicas ? kCrash : kClientCrash);
  if (event.stalls()) spent.push_back(kSlowDisk);
  if (event.kind == Event::Kind::kRepeat) spent.push_back(kRepeat);
  if (event.kind == Event::Kind::kLose) spent.push_back(kDrop);
  return spent;
}

}  // namespace stampede::internal
