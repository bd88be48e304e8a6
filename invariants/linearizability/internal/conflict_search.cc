#include "stampede/invariants/linearizability/internal/conflict_search.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <numeric>
#include <span>
#include <utility>

#include "stampede/core/text/message_text.h"
#include "stampede/invariants/linearizability/internal/offline_models.h"
#include "stampede/invariants/linearizability/internal/offline_search.h"
#include "stampede/invariants/linearizability/internal/unique_register.h"

namespace stampede::linearizability {
namespace {

// The limits are low because a person waits for the result, and shrinking needs many results.
constexpr std::size_t kMostEvents = 20'000;
constexpr std::uint64_t kMostWork = 3'000'000;  // events in all tries
constexpr std::uint64_t kForOneTry = 1'000;     // configurations
constexpr std::uint64_t kForAllTries = 10'000;  // configurations

// A subset of a history's events, from which answers can be removed.
class WeakenedHistory {
 public:
  WeakenedHistory(const History& history, const std::vector<std::uint32_t>& events)
      : weaker_(WithoutEvents(history)) {
    // No operation has a higher number than the event that invokes it.
    std::vector<std::uint32_t> numbers(events.empty() ? 0 : events.back() + std::size_t{1}, 0);
    for (const std::uint32_t number : events) {
      Event& event = events_.emplace_back(history.events[number]);
      if (event.kind == Event::Kind::kInvoke) {
        const bool is_known = event.operation < history.invokers.size();
        numbers[event.operation] = static_cast<std::uint32_t>(clients_.size());
        clients_.push_back(is_known ? history.invokers[event.operation] : 0);
      }
      event.operation = numbers[event.operation];
    }
  }

  bool IsAnswer(std::size_t i) const { return events_[i].kind == Event::Kind::kReturn; }

  // The history with only the answers in `kept` (indexed like events_). An operation whose answer
  // is removed counts as abandoned right after its invocation, which can only allow more orders.
  const History& With(const std::vector<bool>& kept) {
    std::vector<bool> answered(clients_.size(), false);
    for (std::size_t i = 0; i < events_.size(); ++i) {
      if (kept[i]) answered[events_[i].operation] = true;
    }
    weaker_.events.clear();
    weaker_.invokers.clear();
    std::vector<std::uint32_t> numbers(clients_.size(), 0);
    for (Event event : events_) {
      const bool known = answered[event.operation];
      const bool invokes = event.kind == Event::Kind::kInvoke;
      if (!known && (event.function == Function::kRead || !invokes)) continue;
      if (invokes) {
        numbers[event.operation] = static_cast<std::uint32_t>(weaker_.invokers.size());
        weaker_.invokers.push_back(clients_[event.operation]);
      }
      event.operation = numbers[event.operation];
      weaker_.events.push_back(event);
      if (known) continue;
      event.kind = Event::Kind::kAbandon;
      weaker_.events.push_back(event);
    }
    return weaker_;
  }

 private:
  std::vector<Event> events_;
  std::vector<std::uint32_t> clients_;  // by operation
  History weaker_;
};

}  // namespace

// Removes as many answers as possible, large chunks first. One pass per chunk size is enough: an
// answer that is needed in a larger set is also needed in a smaller one.
std::vector<std::uint32_t> SmallestConflict(
    const History& history, const std::vector<std::uint32_t>& events,
    std::optional<std::uint32_t> always, const std::function<bool()>& must_stop,
    const std::function<bool(const History&)>& contradicts) {
  if (events.size() > kMostEvents) return {};
  WeakenedHistory weakened(history, events);
  std::vector<std::size_t> answers;  // indexes of the answers that may be removed
  std::vector<bool> kept(events.size(), false);
  for (std::size_t i = 0; i < events.size(); ++i) {
    kept[i] = weakened.IsAnswer(i);
    if (kept[i] && events[i] != always) answers.push_back(i);
  }
  std::uint64_t work = 0;
  const auto still_contradict = [&] {
    if (work > kMostWork || (must_stop && must_stop())) return false;
    const History& weaker = weakened.With(kept);
    work += weaker.events.size();
    return contradicts(weaker);
  };
  for (std::size_t piece = answers.size(); piece > 0; piece /= 2) {
    std::vector<std::size_t> needed;
    for (std::size_t from = 0; from < answers.size(); from += piece) {
      const std::size_t end = std::min(from + piece, answers.size());
      for (std::size_t i = from; i < end; ++i) kept[answers[i]] = false;
      if (still_contradict()) continue;
      for (std::size_t i = from; i < end; ++i) {
        kept[answers[i]] = true;
        needed.push_back(answers[i]);
      }
    }
    answers = std::move(needed);
  }
  std::vector<std::uint32_t> conflict;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (kept[i]) conflict.push_back(events[i]);
  }
  return conflict;
}

std::vector<std::uint32_t> ConflictAt(const History& history, std::uint32_t violation,
                                      const std::function<bool()>& must_stop,
                                      const ViolatesFunction& violates) {
  std::vector<std::uint32_t> events;  // the object's events up to the violation
  for (std::uint32_t i = 0; i <= violation; ++i) {
    if (history.events[i].key == history.events[violation].key) events.push_back(i);
  }
  std::uint64_t left = kForAllTries;
  return SmallestConflict(history, events, violation, must_stop, [&](const History& weaker) {
    if (left == 0) return false;
    OfflineLimits limits;
    limits.configurations = std::min(kForOneTry, left);
    limits.bytes = std::uint64_t{16} << 20;
    limits.verdict_only = true;
    left -= limits.configurations;
    std::vector<std::uint32_t> all(weaker.events.size());
    std::iota(all.begin(), all.end(), 0u);
    const bool is_violation = violates(weaker, all, limits);
    left += limits.configurations;
    return is_violation;
  });
}

namespace {

// Decides the one object that `events` belong to, and counts limits.configurations down.
Finding DecideObject(ModelKind model, const History& history,
                     const std::vector<std::uint32_t>& events, OfflineLimits& limits) {
  const ValueId initial = InitialOf(model, history);
  const bool is_cell = model != ModelKind::kAccumulator;
  if (is_cell) {
    if (const auto unique = CheckUniqueRegister(history, events, initial)) {
      return {unique->violation.has_value() ? Verdict::kViolation : Verdict::kOk,
              unique->violation};
    }
  }
  const std::vector<ObjectCall> calls = CallsOf(history, events);
  const auto object = is_cell ? NewCellModel(history, calls, initial)
                              : NewSumModel(history, calls, history.values.NumberOrZero(initial));
  OfflineSearch search(*object, calls);
  const SearchEnd end = search.Find(limits);
  if (end == SearchEnd::kNothing)
    return {Verdict::kViolation, calls[search.best_missing()].returned, false};
  return {end == SearchEnd::kFound ? Verdict::kOk : Verdict::kUnknown, std::nullopt};
}

}  // namespace

Finding DecideOffline(ModelKind model, const History& history, OfflineLimits limits) {
  std::map<std::uint32_t, std::vector<std::uint32_t>> by_key;
  for (std::uint32_t i = 0; i < history.events.size(); ++i)
    by_key[history.events[i].key].push_back(i);
  Finding all;
  for (const auto& [key, events] : by_key) {
    const Finding finding = DecideObject(model, history, events, limits);
    if (finding.verdict == Verdict::kViolation) return finding;
    if (finding.verdict == Verdict::kUnknown) all = finding;
  }
  return all;
}

std::vector<std::uint32_t> OnlineConflict(ModelKind model, const History& history,
                                          std::uint32_t violation) {
  const auto violates = [model](const History& weaker, const std::vector<std::uint32_t>& events,
                                OfflineLimits& limits) {
    return DecideObject(model, weaker, events, limits).verdict == Verdict::kViolation;
  };
  return ConflictAt(history, violation, /*must_stop=*/{}, violates);
}

std::string ExpectedValues(ModelKind model, const History& history, std::uint32_t violation) {
  constexpr std::size_t kMaxTries = 24;
  constexpr std::size_t kMaxShown = 3;
  constexpr std::size_t kMaxEvents = 2'000;
  const Event& answer = history.events[violation];
  if (answer.function != Function::kRead || model == ModelKind::kAccumulator) return "";
  History other = WithoutEvents(history);
  for (std::uint32_t i = 0; i <= violation; ++i) {
    if (history.events[i].key == answer.key) other.events.push_back(history.events[i]);
  }
  if (other.events.size() > kMaxEvents) return "";
  // The latest values are the likeliest. The results of appends are only in the table.
  std::vector<ValueId> values;
  const auto add = [&](ValueId value) {
    if (value != answer.a && std::ranges::count(values, value) == 0) values.push_back(value);
  };
  bool appends = false;
  for (auto event = other.events.rbegin(); event != other.events.rend(); ++event) {
    appends |= event->function == Function::kAppend;
    if (event->kind == Event::Kind::kInvoke && event->function != Function::kRead)
      add(event->function == Function::kCas ? event->b : event->a);
  }
  add(InitialOf(model, history));
  for (std::size_t id = appends ? history.values.size() : 0; id > 0 && values.size() <= kMaxTries;)
    add(static_cast<ValueId>(--id));
  std::vector<std::uint32_t> all(other.events.size());
  std::iota(all.begin(), all.end(), 0u);
  std::vector<std::string> shown;
  bool is_complete = values.size() <= kMaxTries;
  for (const ValueId value : std::span(values).first(std::min(values.size(), kMaxTries))) {
    other.events.back().a = value;
    OfflineLimits limits;
    limits.configurations = kForOneTry;
    limits.verdict_only = true;
    const Verdict verdict = DecideObject(model, other, all, limits).verdict;
    is_complete &= verdict != Verdict::kUnknown;
    if (verdict == Verdict::kOk) shown.push_back(history.values.Show(value));
  }
  const std::string list = stampede::internal::ListOf(shown, " or ", kMaxShown);
  return is_complete || list.empty() ? list : "for example " + list;
}

}  // namespace stampede::linearizability
