// The invariants of a run, as the engine sees them: one call for each step. sim/run.h describes the
// functions, and sim/typed/protocol_checks.h implements them for a set of invariants in C++.
#ifndef STAMPEDE_SIM_ENGINE_ANY_CHECKS_H_
#define STAMPEDE_SIM_ENGINE_ANY_CHECKS_H_

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/contract/judged.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/contract/violation.h"
#include "stampede/sim/engine/any_world.h"
#include "stampede/sim/run_totals.h"

namespace stampede {

namespace internal {
class ValueWriter;
}  // namespace internal

class AnyChecks {
 public:
  virtual ~AnyChecks() = default;

  // REQUIRES: `options` are the RunOptions of the protocol.
  virtual void Start(const RunSettings& options) = 0;
  // Checks the step that `world` is in. If it returns false, violation() says why.
  virtual bool CheckAfterStep(const AnyWorld& world) = 0;
  virtual const Violation& violation() const = 0;

  // As of the latest call of a function that is not const.
  bool settled() const { return settled_; }
  virtual void Refresh() = 0;
  virtual bool halted() const = 0;
  virtual bool undecided() const = 0;
  virtual bool demands_liveness() const = 0;
  virtual bool has_conditions() const { return false; }  // an Eventually
  virtual bool IsOfLiveness(std::string_view invariant) const = 0;

  // The run has healed, and no event is left.
  struct Quiet {
    enum class Is : std::uint8_t { kSettled, kAtRest, kStuck };
    Is is{};
    std::optional<Violation> violation = {};
  };
  virtual Quiet CheckQuiet(const AnyWorld& world) = 0;
  virtual void Disturb(Time now) = 0;
  virtual std::optional<Violation> Conclude(const AnyWorld& world) = 0;

  // With an excuse the violation does not count, and the run ends undecided.
  virtual std::optional<internal::Excuse> ExcuseFor(const Violation&) const { return std::nullopt; }
  virtual void AddNotes(internal::RunNotes&) const {}
  // Whether the violation rests on a fault that the protocol has not declared that it survives.
  // If it counts, this may add details.
  virtual bool HaltsInstead(Violation&) { return false; }

  // For the exam: whether this liveness invariant or part of the exam is on, and what it watches.
  virtual bool Demands(std::string_view /*name*/) const { return false; }
  virtual Agreement AgreementIn(const AnyWorld&) { return {}; }
  // Restarts the deadline of liveness, after the run has waited for an undeclared guarantee.
  virtual void GrantTime(Time /*now*/) {}

  // For the idle check. While the cluster `is_busy`, the answer is false.
  virtual bool ComparesReplicas(const AnyWorld&) const { return false; }
  virtual bool HaveConvergedWhileIdle(const AnyWorld&, bool /*is_busy*/) { return true; }

  virtual StatedGuarantees guarantees() const { return {}; }  // as the protocol states them
  virtual internal::GuaranteeWatch GuaranteesOfRun() const { return {}; }  // as they are now
  virtual void AddGuaranteeUse(internal::GuaranteeUse&) const {}

  // Null if the checks cannot be copied through this interface.
  virtual std::unique_ptr<AnyChecks> Fork() const { return nullptr; }
  // The ghost state for people to read, as pairs of a topic and a short text.
  virtual std::vector<std::pair<std::string, std::string>> Describe() const { return {}; }

  // The clients' history.
  struct Event {
    enum class Kind : std::uint8_t { kInvocation, kAnswer, kAbandoned };  // as in ClientHistory
    Kind kind{};
    NodeId client;
    OperationNumber operation;
  };
  // The number of its events; nothing if its start was discarded.
  virtual std::optional<std::size_t> CountEvents() const { return std::nullopt; }
  virtual Event EventAt(std::size_t /*place*/) const { return {}; }
  virtual void WriteAnswer(std::size_t /*place*/, internal::ValueWriter&) const {}

  // For hunts. See ClientHistory::SetBrief().
  virtual void SetBriefHistory(bool brief) = 0;
  virtual bool missed_history() const = 0;
  // Fills in what the invariants made of the `counts.answered` answers of the run.
  virtual void CountJudged(AnswerCounts& counts) const = 0;
  virtual void Count(internal::JudgedSink sink) const = 0;
  // For each element of a set: how long it took until all reads had it.
  virtual std::vector<Duration> StableLatencies() const { return {}; }

 protected:
  AnyChecks() = default;
  AnyChecks(const AnyChecks&) = default;
  AnyChecks& operator=(const AnyChecks&) = default;

  bool settled_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_CHECKS_H_
