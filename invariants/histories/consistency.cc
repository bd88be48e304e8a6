#include "stampede/histories/consistency.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <utility>

#include "stampede/histories/levels/level_checks.h"
#include "stampede/histories/levels/sessions.h"
#include "stampede/histories/offline_checker.h"
#include "stampede/invariants/linearizability/internal/conflict_search.h"

namespace stampede::consistency {

using linearizability::Event;
using linearizability::ModelKind;

namespace {

LevelFinding CheckWeakLevel(Level level, const Sessions& sessions, const Writers& writers,
                            const Limits& limits) {
  if (level == Level::kCausal) return CheckCausal(sessions, writers, limits);
  if (level == Level::kReadYourWrites) return CheckReadYourWrites(sessions, writers);
  return CheckMonotonicReads(sessions, writers, limits);
}

LevelFinding CheckSessions(Level level, const Sessions& sessions, const Writers& writers,
                           const History& history, const Limits& limits) {
  if (level == Level::kSequential) {
    return CheckSequential(sessions, writers, history.values, limits);
  }
  if (sessions.appends) return Unknown(HitLimit::kUnsupported);
  LevelFinding finding = CheckWeakLevel(level, sessions, writers, limits);
  if (finding.verdict != Verdict::kOk) return finding;
  LevelFinding of_cas = CheckUnansweredCas(history, sessions, limits, [&](const History& other) {
    const Sessions its(sessions.model, other);
    return CheckWeakLevel(level, its, Writers(its), limits);
  });
  return of_cas.verdict == Verdict::kOk ? finding : of_cas;
}

// Whether a short search proves the history linearizable.
bool IsLinearizable(ModelKind model, const History& history, const Limits& limits) {
  Limits few = limits;
  few.configurations =
      std::min<std::uint64_t>(limits.configurations, 200'000 + 4 * history.events.size());
  for (const auto& events : linearizability::EventsByKey(history)) {
    const auto finding =
        linearizability::CheckObject(model, history, events, few, /*with_finals=*/false);
    if (finding.verdict != Verdict::kOk) return false;
    few.configurations -= std::min(few.configurations, finding.configurations);
  }
  return true;
}

// The invocation events of the operations whose answers contradict each other.
std::vector<std::uint32_t> FindConflict(Level level, ModelKind model, const History& history,
                                        const std::function<bool()>& must_stop) {
  Limits limits;  // for each attempt
  limits.configurations = 5'000;
  limits.bytes = std::uint64_t{16} << 20;
  limits.must_stop = must_stop;
  std::vector<std::uint32_t> events(history.events.size());
  std::iota(events.begin(), events.end(), 0u);
  std::vector<std::uint32_t> operations = linearizability::SmallestConflict(
      history, events, /*always=*/std::nullopt, must_stop, [&](const History& weaker) {
        return CheckByDefinition(level, model, weaker, limits).verdict == Verdict::kViolation;
      });
  for (std::uint32_t& event : operations) {
    const std::uint32_t operation = history.events[event].operation;
    event = 0;
    while (history.events[event].operation != operation) ++event;
  }
  return operations;
}

}  // namespace

LevelFinding CheckByDefinition(Level level, ModelKind model, const History& history,
                               const Limits& limits) {
  const Sessions sessions(model, history);
  const Writers writers(sessions);
  return CheckSessions(level, sessions, writers, history, limits);
}

LevelFinding CheckLevel(Level level, ModelKind model, const History& history,
                        const Limits& limits) {
  const Sessions sessions(model, history);
  const Writers writers(sessions);
  // Read-your-writes and monotonic reads are cheaper to check than linearizability.
  const bool searches = level == Level::kSequential || level == Level::kCausal || sessions.appends;
  if (searches && IsLinearizable(model, history, limits)) return {};
  // If values repeat, a sequential order may be quicker to find than the source of each read.
  constexpr std::uint64_t kBeforeOthers = 2'000'000;
  Limits few = limits;
  few.configurations = std::min(limits.configurations, kBeforeOthers);
  LevelFinding finding =
      CheckSessions(level, sessions, writers, history, level == Level::kCausal ? few : limits);
  if (level == Level::kCausal && finding.limit == HitLimit::kConfigurations) {
    if (CheckSessions(Level::kSequential, sessions, writers, history, few).verdict ==
        Verdict::kOk) {
      return {};
    }
    finding = CheckSessions(level, sessions, writers, history, limits);
  }
  if (finding.verdict == Verdict::kUnknown && finding.limit != HitLimit::kTime) {
    for (const Level other : {Level::kReadYourWrites, Level::kMonotonic, Level::kCausal}) {
      if (level > Level::kCausal || level >= other) continue;
      LevelFinding weaker = CheckSessions(other, sessions, writers, history, limits);
      if (weaker.verdict == Verdict::kViolation) return weaker;
    }
    if (level > Level::kSequential &&
        CheckSessions(Level::kSequential, sessions, writers, history, limits).verdict ==
            Verdict::kOk) {
      return {};
    }
  }
  const bool is_unexplained =
      finding.verdict == Verdict::kViolation && finding.reason == Reason::kNoOrder;
  if (is_unexplained && !limits.verdict_only) {
    std::vector<std::uint32_t> conflict = FindConflict(level, model, history, limits.must_stop);
    if (!conflict.empty()) finding.operations = std::move(conflict);
  }
  return finding;
}

std::uint32_t SplitClients(ModelKind model, const History& history) {
  const Sessions sessions(model, history);
  std::vector<std::uint32_t> counts(std::max<std::size_t>(history.clients.size(), 1), 0);
  for (const std::vector<OperationId>& session : sessions.of_session) {
    if (session.empty()) continue;
    const Event& call = history.events[sessions[session.front()].call];
    ++counts[call.operation < history.invokers.size() ? history.invokers[call.operation] : 0];
  }
  return static_cast<std::uint32_t>(
      std::count_if(counts.begin(), counts.end(), [](std::uint32_t count) { return count > 1; }));
}

}  // namespace stampede::consistency
