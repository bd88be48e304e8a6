#include "stampede/replay/shrink/reduce/scenario_edits.h"

#include <algorithm>
#include <concepts>
#include <type_traits>

#include "stampede/core/values/visit.h"

namespace stampede::scenario::edits {
namespace {

// The fault's field of type T, not counting its targets; null if there is none.
template <class T>
T* FieldOf(TimedFault& fault) {
  T* found = nullptr;
  const auto take = [&found](auto& field) {
    if constexpr (std::same_as<std::decay_t<decltype(field)>, T>) found = &field;
  };
  internal::Visit(
      [&](auto& one) {
        WithFields(one, [&](auto& /*struck*/, auto&... amounts) { (take(amounts), ...); });
      },
      fault);
  return found;
}

// Null if the action cannot have a duration.
std::optional<Duration>* SpanOf(Action& action) {
  if (auto* inject = std::get_if<Inject>(&action)) {
    return IsInstant(inject->fault) ? nullptr : &inject->span;
  }
  if (auto* crash = std::get_if<Crash>(&action)) return &crash->span;
  if (auto* on = std::get_if<OnMessages>(&action); on != nullptr && on->span) return &on->span;
  return nullptr;
}

}  // namespace

bool IsFault(const Action& action, const Vocabulary& vocabulary) {
  if (const auto* on = std::get_if<OnMessages>(&action))
    return on->verb != OnMessages::Verb::kDeliver && on->verb != OnMessages::Verb::kRelease;
  if (const auto* fire = std::get_if<Fire>(&action)) return vocabulary.IsAction(fire->timer);
  return std::holds_alternative<Inject>(action) || std::holds_alternative<Crash>(action) ||
         std::holds_alternative<Upgrade>(action);
}

bool MovesClock(const Action& action) {
  const auto* inject = std::get_if<Inject>(&action);
  return inject != nullptr && (std::holds_alternative<fault::ClockJump>(inject->fault) ||
                               std::holds_alternative<fault::ClockSetBack>(inject->fault));
}

Duration* LengthOf(Action& action) {
  std::optional<Duration>* span = SpanOf(action);
  return span != nullptr && span->has_value() ? &**span : nullptr;
}

Duration* AmountOf(Action& action) {
  if (auto* on = std::get_if<OnMessages>(&action)) {
    return on->by != Duration() ? &on->by : nullptr;
  }
  auto* inject = std::get_if<Inject>(&action);
  return inject == nullptr ? nullptr : FieldOf<Duration>(inject->fault);
}

Duration* WaitOf(Action& action) {
  auto* run = std::get_if<Run>(&action);
  return run == nullptr ? nullptr : &run->span;
}

bool Settles(const Scenario& scenario) {
  return !scenario.steps.empty() && std::holds_alternative<Settle>(scenario.steps.back().action);
}

std::int64_t* RateOf(Action& action) {
  auto* inject = std::get_if<Inject>(&action);
  return inject == nullptr ? nullptr : FieldOf<std::int64_t>(inject->fault);
}

std::size_t CountStruck(const Action& action) {
  const auto* inject = std::get_if<Inject>(&action);
  if (inject == nullptr) return 0;
  return internal::Visit([](const auto& fault) { return StruckOf(fault).size(); }, inject->fault);
}

bool Spare(Action& action, std::size_t begin, std::size_t end) {
  auto* inject = std::get_if<Inject>(&action);
  if (inject == nullptr) return false;
  return internal::Visit(
      [&](auto& fault) {
        auto& struck = StruckOf(fault);
        if (end > struck.size() || end - begin >= struck.size()) return false;
        struck.erase(struck.begin() + static_cast<std::ptrdiff_t>(begin),
                     struck.begin() + static_cast<std::ptrdiff_t>(end));
        return true;
      },
      inject->fault);
}

void EraseStep(std::size_t step, Scenario& scenario) {
  scenario.steps.erase(scenario.steps.begin() + static_cast<std::ptrdiff_t>(step));
}

std::optional<Scenario> JumpingTogether(const Scenario& scenario, std::size_t i, std::size_t j) {
  const auto jump_of = [&](std::size_t step) {
    const auto* inject = std::get_if<Inject>(&scenario.steps[step].action);
    return inject == nullptr ? nullptr : std::get_if<fault::ClockJump>(&inject->fault);
  };
  const fault::ClockJump* from = jump_of(j);
  if (jump_of(i) == nullptr || from == nullptr || jump_of(i)->by > from->by) return std::nullopt;
  Scenario candidate = scenario;
  auto* into = &std::get<fault::ClockJump>(std::get<Inject>(candidate.steps[i].action).fault);
  for (const NodeId node : from->nodes) {
    if (std::find(into->nodes.begin(), into->nodes.end(), node) != into->nodes.end())
      return std::nullopt;
    into->nodes.push_back(node);
  }
  EraseStep(j, candidate);
  return candidate;
}

std::optional<Scenario> Merged(const Scenario& scenario, std::size_t i, std::size_t j) {
  Scenario candidate = scenario;
  Step& first = candidate.steps[i];
  const Step& second = candidate.steps[j];
  const auto* from = std::get_if<AtTime>(&first.trigger);
  const auto* to = std::get_if<AtTime>(&second.trigger);
  std::optional<Duration>* span = SpanOf(first.action);
  Action other = second.action;
  const std::optional<Duration>* later = SpanOf(other);
  if (from == nullptr || to == nullptr || span == nullptr) return std::nullopt;
  auto* into = std::get_if<Inject>(&first.action);
  auto* from_second = std::get_if<Inject>(&other);
  if (into == nullptr || from_second == nullptr || AmountOf(first.action) != nullptr ||
      RateOf(first.action) != nullptr || into->fault.index() != from_second->fault.index() ||
      into->lasts != from_second->lasts) {
    return std::nullopt;
  }
  internal::Visit(
      [&]<class F>(F& fault) {
        auto& struck = StruckOf(fault);
        for (const auto& one : StruckOf(std::get<F>(from_second->fault))) {
          if (std::find(struck.begin(), struck.end(), one) == struck.end()) struck.push_back(one);
        }
      },
      into->fault);
  if (span->has_value() && later->has_value()) {
    **span = std::max(from->at + **span, to->at + **later) - from->at;
  } else {
    span->reset();
  }
  EraseStep(j, candidate);
  return candidate;
}

}  // namespace stampede::scenario::edits
