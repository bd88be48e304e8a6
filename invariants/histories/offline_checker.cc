#include "stampede/histories/offline_checker.h"

#include <algorithm>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "stampede/histories/models/direct_calls.h"
#include "stampede/histories/models/object_models.h"
#include "stampede/histories/models/unique_containers.h"
#include "stampede/invariants/linearizability/internal/conflict_search.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"
#include "stampede/invariants/linearizability/internal/offline_search.h"
#include "stampede/invariants/linearizability/internal/unique_register.h"

namespace stampede::linearizability {
namespace {

// Configurations for the final-state search, on top of two per operation. Small, to stay quick.
constexpr std::uint64_t kForFinalStates = 1 << 12;

// Checks one object from a given initial state.
class ObjectCheck {
 public:
  ObjectCheck(std::unique_ptr<OfflineModel> model, const std::vector<ObjectCall>& calls,
              const OfflineLimits& limits)
      : model_(std::move(model)), calls_(calls), limits_(limits), left_(limits) {}

  ObjectFinding Run(bool with_finals) {
    ObjectFinding finding;
    OfflineSearch whole(*model_, calls_);
    const SearchEnd end = whole.Find(left_);
    if (end == SearchEnd::kNothing) {
      finding.verdict = Verdict::kViolation;
      finding.violation = calls_[whole.best_missing()].returned;
      finding.is_first = false;
      if (!limits_.verdict_only) FindFirst(whole, finding);
    } else if (end != SearchEnd::kFound) {
      finding.verdict = Verdict::kUnknown;
      finding.limit = LimitOf(end);
      if (whole.best_missing() != kNever) finding.reached = calls_[whole.best_missing()].returned;
    }
    finding.configurations = limits_.configurations - left_.configurations;
    if (with_finals && finding.verdict != Verdict::kUnknown) {
      FindFinals(finding.violation.value_or(kNever), finding);
    }
    return finding;
  }

 private:
  // Finds the first violating answer. The search `whole` explained all answers before that of
  // best_missing(), so the history before that answer is linearizable. That answer is nearly always
  // the first violation. If not, an exponential search finds it among the later answers.
  void FindFirst(const OfflineSearch& whole, ObjectFinding& finding) {
    std::vector<std::uint32_t> answers;
    for (const ObjectCall& call : calls_) {
      if (call.returned != kNever && call.returned >= calls_[whole.best_missing()].returned) {
        answers.push_back(call.returned);
      }
    }
    std::sort(answers.begin(), answers.end());
    // The first `low` answers can be explained; the first `high` cannot.
    std::size_t low = 0;
    std::size_t high = answers.size();
    finding.order = OrderOf(whole);
    finding.is_first = true;
    for (std::size_t step = 1; high - low > 1 || step == 1; step *= 2) {
      const std::size_t probe =
          low + step < high ? low + step : low + std::max<std::size_t>((high - low) / 2, 1);
      if (probe == high) break;
      const SearchEnd end = Probe(answers[probe - 1], finding);
      if (end == SearchEnd::kNothing) {
        high = probe;
      } else if (end == SearchEnd::kFound) {
        low = probe;
      } else {
        finding.is_first = false;
        break;
      }
    }
    finding.violation = answers[high - 1];
  }

  SearchEnd Probe(std::uint32_t last, ObjectFinding& finding) {
    OfflineSearch search(*model_, calls_, last + 1);
    const SearchEnd end = search.Find(left_);
    if (end == SearchEnd::kNothing) finding.order = OrderOf(search);
    return end;
  }

  FoundOrder OrderOf(const OfflineSearch& search) {
    FoundOrder order;
    model_->StopForgetting();
    StateId state = search.best_before();
    order.before = model_->Show(state);
    order.from_start = search.best_order().size() < OfflineSearch::kMostOrder;
    for (const CallId call : search.best_order()) {
      order.invocations.push_back(calls_[call].invoked);
      // The search used the call's answer only if that answer came before the violation.
      const StateId answered =
          calls_[call].returned == kNever ? kNoState : model_->Step(state, call, true);
      state = answered == kNoState ? model_->Step(state, call, false) : answered;
      order.states.push_back(model_->Show(state));
    }
    return order;
  }

  void FindFinals(std::uint32_t end, ObjectFinding& finding) {
    OfflineLimits limits = left_;
    limits.configurations = std::min(left_.configurations, kForFinalStates + 2 * calls_.size());
    OfflineSearch search(*model_, calls_, end, /*for_ends=*/true);
    finding.finals.states.clear();
    for (const StateId state : search.FindEnds(limits, finding.finals.complete)) {
      finding.finals.states.push_back(model_->Show(state));
    }
    std::sort(finding.finals.states.begin(), finding.finals.states.end());
  }

  std::unique_ptr<OfflineModel> model_;
  const std::vector<ObjectCall>& calls_;
  const OfflineLimits& limits_;
  OfflineLimits left_;
};

// Combines parts that must all be linearizable: the first violation wins, then kUnknown.
ObjectFinding MostSerious(std::vector<ObjectFinding> findings) {
  ObjectFinding worst = findings.front();
  std::uint64_t configurations = 0;
  bool is_first = true;
  for (ObjectFinding& finding : findings) {
    configurations += finding.configurations;
    is_first = is_first && finding.is_first && finding.verdict != Verdict::kUnknown;
    const bool earlier =
        finding.verdict == Verdict::kViolation &&
        (worst.verdict != Verdict::kViolation || *finding.violation < *worst.violation);
    if (earlier || (finding.verdict == Verdict::kUnknown && worst.verdict == Verdict::kOk)) {
      worst = std::move(finding);
    }
  }
  worst.configurations = configurations;
  worst.is_first = is_first;
  worst.finals = {{}, false};
  return worst;
}

// Compares results from two possible initial states. One valid order suffices, so the best wins.
bool IsBetter(const ObjectFinding& a, const ObjectFinding& b) {
  const auto rank = [](const ObjectFinding& finding) {
    return finding.verdict == Verdict::kOk ? 2 : finding.verdict == Verdict::kUnknown ? 1 : 0;
  };
  if (rank(a) != rank(b)) return rank(a) > rank(b);
  return a.verdict == Verdict::kViolation && *a.violation > *b.violation;
}

// Checks a register whose written values are unique. Returns nullopt if a search is needed.
std::optional<ObjectFinding> WithoutSearch(ModelKind model, const History& history,
                                           const std::vector<std::uint32_t>& events,
                                           const FirstState& first) {
  if (model > ModelKind::kKv || first.unknown) return std::nullopt;
  const ValueId initial = first.value;
  const auto unique = CheckUniqueRegister(history, events, initial);
  if (!unique.has_value()) return std::nullopt;
  ObjectFinding finding;
  finding.violation = unique->violation;
  if (unique->violation.has_value()) {
    finding.verdict = Verdict::kViolation;
    const auto end = std::lower_bound(events.begin(), events.end(), *unique->violation);
    const auto before = CheckUniqueRegister(history, {events.begin(), end}, initial);
    for (const ValueId value : before->finals) {
      finding.finals.states.push_back(ShowInitial(history, value));
    }
  }
  for (const ValueId value : unique->finals) {
    finding.finals.states.push_back(ShowInitial(history, value));
  }
  std::sort(finding.finals.states.begin(), finding.finals.states.end());
  return finding;
}

std::optional<ObjectFinding> ContainerWithoutSearch(ModelKind model, const History& history,
                                                    const std::vector<ObjectCall>& calls,
                                                    const OfflineLimits& limits) {
  const auto whole = FitsWithoutSearch(model, history, calls, kNever);
  if (!whole.has_value() || *whole == Fit::kMaybe) return std::nullopt;
  ObjectFinding finding;
  finding.finals.complete = false;
  if (*whole == Fit::kYes) return finding;
  finding.verdict = Verdict::kViolation;
  std::vector<std::uint32_t> answers;
  for (const ObjectCall& call : calls) {
    if (call.returned != kNever) answers.push_back(call.returned);
  }
  std::sort(answers.begin(), answers.end());
  if (limits.verdict_only) {
    finding.violation = answers.back();
    finding.is_first = false;
    return finding;
  }
  const auto fit_up_to = [&](std::uint32_t answer) {
    return *FitsWithoutSearch(model, history, calls, answer + 1);
  };
  // Binary search: once a prefix does not fit, no longer prefix does. The prefix through answer
  // `last` does not fit; no prefix that ends before `first` is known to fail.
  std::size_t first = 0;
  std::size_t last = answers.size() - 1;
  while (first < last) {
    if (limits.must_stop && limits.must_stop()) break;
    const std::size_t middle = first + (last - first) / 2;
    if (fit_up_to(answers[middle]) == Fit::kNo) {
      last = middle;
    } else {
      first = middle + 1;
    }
  }
  finding.violation = answers[last];
  finding.is_first = first == last && (first == 0 || fit_up_to(answers[first - 1]) == Fit::kYes);
  return finding;
}

ObjectFinding CheckFrom(ModelKind model, const History& history,
                        const std::vector<std::uint32_t>& events,
                        const std::vector<ObjectCall>& calls, const FirstState& first,
                        const OfflineLimits& limits, bool with_finals) {
  if (auto decided = WithoutSearch(model, history, events, first)) {
    if (decided->verdict == Verdict::kViolation && !limits.verdict_only) {
      // The verdict is known. A short search may still find an order for the explanation.
      OfflineLimits few = limits;
      few.configurations = std::min<std::uint64_t>(limits.configurations, 100'000);
      const ObjectFinding searched =
          ObjectCheck(NewOfflineModel(model, history, calls, first), calls, few).Run(false);
      if (searched.violation == decided->violation) decided->order = searched.order;
    }
    return *std::move(decided);
  }
  const auto container = ContainerWithoutSearch(model, history, calls, limits);
  // Final states are as large as the container, so search for them only if there are few calls.
  constexpr std::size_t kFew = 2'000;
  if (container.has_value() && (limits.verdict_only || calls.size() > kFew)) return *container;
  OfflineLimits left = limits;
  if (container.has_value()) {
    left.configurations = std::min<std::uint64_t>(left.configurations, 20'000);
  }
  ObjectFinding searched =
      ObjectCheck(NewOfflineModel(model, history, calls, first), calls, left).Run(with_finals);
  if (!container.has_value()) return searched;
  const bool same = searched.violation == container->violation || !container->is_first;
  return searched.verdict != Verdict::kUnknown && same ? searched : *container;
}

ObjectFinding FindingOf(const DirectFinding& direct) {
  ObjectFinding finding;
  finding.finals.complete = false;
  finding.violation = direct.violation;
  finding.is_first = direct.is_exact;
  if (direct.violation.has_value()) {
    finding.verdict = Verdict::kViolation;
  } else if (!direct.is_exact) {
    finding.verdict = Verdict::kUnknown;
    finding.limit = HitLimit::kUnsupported;
  }
  return finding;
}

// The elements of a set are independent as long as it is not read as a whole.
std::vector<std::vector<std::uint32_t>> EventsByElement(const History& history,
                                                        const std::vector<std::uint32_t>& events) {
  // It is never iterated.
  absl::flat_hash_map<ValueId, std::size_t> places;
  absl::flat_hash_map<std::uint32_t, std::size_t> elements;  // by operation; never iterated
  std::vector<std::vector<std::uint32_t>> parts;
  for (const std::uint32_t number : events) {
    const Event& event = history.events[number];
    if (event.kind == Event::Kind::kInvoke) {
      const auto [place, added] = places.try_emplace(event.a, parts.size());
      if (added) parts.emplace_back();
      elements[event.operation] = place->second;
    }
    parts[elements[event.operation]].push_back(number);
  }
  return parts;
}

}  // namespace

std::vector<std::vector<std::uint32_t>> EventsByKey(const History& history) {
  std::vector<std::uint32_t> counts(history.keys.size(), 0);
  for (const Event& event : history.events) ++counts[event.key];
  std::vector<std::vector<std::uint32_t>> events(history.keys.size());
  for (std::size_t key = 0; key < events.size(); ++key) events[key].reserve(counts[key]);
  for (std::uint32_t i = 0; i < history.events.size(); ++i) {
    events[history.events[i].key].push_back(i);
  }
  return events;
}

ObjectFinding CheckObject(ModelKind model, const History& history,
                          const std::vector<std::uint32_t>& events, const OfflineLimits& limits,
                          bool with_finals) {
  const std::vector<ObjectCall> calls = CallsOf(history, events);
  if (const DirectCalls* direct = DirectCalls::Of(history)) return FindingOf(direct->Decide(calls));
  const auto reads = [](const ObjectCall& call) { return call.function == Function::kRead; };
  if (model == ModelKind::kSet && std::none_of(calls.begin(), calls.end(), reads)) {
    auto parts = EventsByElement(history, events);
    if (parts.size() > 1) {
      std::vector<ObjectFinding> findings;
      OfflineLimits left = limits;
      for (const auto& part : parts) {
        findings.push_back(CheckObject(model, history, part, left, with_finals));
        left.configurations -= std::min(left.configurations, findings.back().configurations);
      }
      return MostSerious(std::move(findings));
    }
  }
  const auto firsts = FirstStates(model, history, calls);
  ObjectFinding best;
  if (!firsts.has_value()) {
    best.verdict = Verdict::kUnknown;
    best.limit = HitLimit::kUnsupported;
    return best;
  }
  OfflineLimits left = limits;
  for (std::size_t i = 0; i < firsts->size(); ++i) {
    ObjectFinding finding =
        CheckFrom(model, history, events, calls, (*firsts)[i], left, with_finals);
    left.configurations -= std::min(left.configurations, finding.configurations);
    const std::uint64_t spent = limits.configurations - left.configurations;
    if (i == 0 || IsBetter(finding, best)) best = std::move(finding);
    best.configurations = spent;
    if (best.verdict == Verdict::kOk) break;
  }
  // The loop stops at the first initial state that fits. Others may give more final states.
  if (firsts->size() > 1) best.finals.complete = false;
  return best;
}

std::vector<std::uint32_t> ConflictingAnswers(ModelKind model, const History& history,
                                              std::uint32_t violation,
                                              const std::function<bool()>& must_stop) {
  const auto violates = [model](const History& weaker, const std::vector<std::uint32_t>& events,
                                OfflineLimits& limits) {
    const ObjectFinding found = CheckObject(model, weaker, events, limits, /*with_finals=*/false);
    limits.configurations -= std::min(limits.configurations, found.configurations);
    return found.verdict == Verdict::kViolation;
  };
  return ConflictAt(history, violation, must_stop, violates);
}

OfflineFinding Combine(std::vector<ObjectFinding> objects) {
  OfflineFinding all;
  Finding& finding = all.finding;
  bool unknown = false;
  for (const ObjectFinding& object : objects) {
    unknown = unknown || object.verdict == Verdict::kUnknown;
    if (!object.violation.has_value()) continue;
    if (!finding.violation.has_value() || *object.violation < *finding.violation) {
      finding.violation = object.violation;
      finding.exact = object.is_first;
    }
  }
  finding.exact = finding.exact && !unknown;
  finding.verdict = finding.violation.has_value() ? Verdict::kViolation
                    : unknown                     ? Verdict::kUnknown
                                                  : Verdict::kOk;
  all.objects = std::move(objects);
  return all;
}

OfflineFinding CheckWholeHistory(ModelKind model, const History& history,
                                 const OfflineLimits& limits, bool with_finals) {
  std::vector<ObjectFinding> objects;
  for (const auto& events : EventsByKey(history)) {
    objects.push_back(CheckObject(model, history, events, limits, with_finals));
  }
  return Combine(std::move(objects));
}

}  // namespace stampede::linearizability
