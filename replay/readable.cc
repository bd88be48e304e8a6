#include "stampede/replay/readable.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

namespace stampede {

using scenario::InOrder;
using scenario::OnMessages;
using scenario::Scenario;
using scenario::Step;

std::size_t CountActions(const Scenario& scenario) {
  std::size_t count = 0;
  for (const Step& step : scenario.steps) {
    const auto* on = std::get_if<OnMessages>(&step.action);
    count += on != nullptr ? on->messages.size() : 1;
  }
  return count;
}

namespace {

bool IsDelivery(const Step& step) {
  const auto* on = std::get_if<OnMessages>(&step.action);
  return on != nullptr && on->verb == OnMessages::Verb::kDeliver &&
         std::holds_alternative<InOrder>(step.trigger);
}

// Whether one step can list the messages of both.
bool Joins(const Step& first, const Step& second) {
  const auto is_copy = [](const Step& step) {
    const auto* on = std::get_if<OnMessages>(&step.action);
    return on != nullptr && on->verb == OnMessages::Verb::kDuplicate && on->by == Duration() &&
           on->messages[0].IsName() && std::holds_alternative<InOrder>(step.trigger);
  };
  return (IsDelivery(first) && IsDelivery(second)) || (is_copy(first) && is_copy(second));
}

}  // namespace

std::size_t CountRows(const Scenario& schedule) {
  const std::vector<Step>& steps = schedule.steps;
  std::size_t rows = 0;
  for (std::size_t i = 0; i < steps.size(); ++i)
    rows += i > 0 && Joins(steps[i - 1], steps[i]) ? 0 : 1;
  return rows;
}

Scenario WithFewerRows(Scenario schedule, const std::function<bool(const Scenario&)>& fails) {
  // Swaps the deliveries [begin, middle) and the other steps [middle, end), or the other way round.
  const auto swap = [&](std::size_t begin, std::size_t middle, std::size_t end) {
    Scenario other = schedule;
    const auto at = [&other](std::size_t i) {
      return other.steps.begin() + static_cast<std::ptrdiff_t>(i);
    };
    std::rotate(at(begin), at(middle), at(end));
    if (CountRows(other) >= CountRows(schedule) || !fails(other)) return false;
    schedule = std::move(other);
    return true;
  };
  const auto end_of_block = [&schedule](std::size_t begin) {
    std::size_t end = begin;
    const std::vector<Step>& steps = schedule.steps;
    while (end < steps.size() && IsDelivery(steps[end]) == IsDelivery(steps[begin])) ++end;
    return end;
  };
  for (std::size_t begin = 0; begin < schedule.steps.size();) {
    const std::size_t middle = end_of_block(begin);
    const bool swapped =
        middle < schedule.steps.size() && swap(begin, middle, end_of_block(middle));
    begin = swapped ? 0 : middle;
  }
  return schedule;
}

Scenario ReadableSchedule(Scenario schedule,
                          const std::function<ScenarioResult(const Scenario&)>& run_scenario) {
  const std::uint64_t fingerprint = run_scenario(schedule).run.fingerprint;
  for (std::size_t i = 0; i < schedule.steps.size(); ++i) {
    if (!IsDelivery(schedule.steps[i])) continue;
    Scenario plainer = schedule;
    for (auto& message : std::get<OnMessages>(plainer.steps[i].action).messages) {
      if (message.copy == 0) message.count.reset();
    }
    if (run_scenario(plainer).run.fingerprint == fingerprint) schedule = std::move(plainer);
  }
  std::vector<Step> steps;
  for (Step& step : schedule.steps) {
    if (!steps.empty() && Joins(steps.back(), step)) {
      auto& messages = std::get<OnMessages>(steps.back().action).messages;
      const auto& more = std::get<OnMessages>(step.action).messages;
      messages.insert(messages.end(), more.begin(), more.end());
    } else {
      steps.push_back(std::move(step));
    }
  }
  schedule.steps = std::move(steps);
  return schedule;
}

}  // namespace stampede
