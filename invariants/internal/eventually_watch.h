// Watches a condition that must come true within some timeouts after healing, in any language.
//
// A run is judged if it is calm (sim/engine/calm.h), all running nodes reach each other, and no
// more nodes are lost than the fault model allows. The time counts from the end of the latest
// fault. In the post-recovery check the condition gets that time once more, and must then stay
// true.
#ifndef STAMPEDE_INVARIANTS_INTERNAL_EVENTUALLY_WATCH_H_
#define STAMPEDE_INVARIANTS_INTERNAL_EVENTUALLY_WATCH_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "stampede/core/contract/judged.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/observation.h"

namespace stampede::internal {

// A moment of a run at which conditions are judged.
struct CalmMoment {
  Time now;
  Time since;  // the end of the latest fault
  Duration timeout;
  ExamStage exam;
  bool all_run = false;   // each node that is not lost permanently has started, and is up
  bool is_final = false;  // nothing will happen any more
};

// Nothing if the protocol promises nothing at this point of the run.
template <class P>
std::optional<CalmMoment> CalmMomentOf(const Observation<P>& seen, ReplicaSet started,
                                       bool is_final) {
  if (!seen.healed || seen.world == nullptr) return std::nullopt;
  const std::optional<Time> since = seen.world->EndOfLatestFault();
  const ReplicaSet running = seen.connectivity->running();
  const ReplicaSet lost = seen.all_replicas() - running;
  if (!since.has_value() || !seen.connectivity->whole() || running.empty() ||
      !WithinFaultModel<P>(seen.cluster, seen.replicas,
                           {lost, lost | Recovering(seen.summaries, seen.up)}, seen.reports()))
    return std::nullopt;
  return CalmMoment{seen.now,
                    *since,
                    TimeoutOf<P>(seen.cluster),
                    seen.world->exam(),
                    (running - (started & seen.up)).empty(),
                    is_final};
}

// The watch may return what it has found in an earlier step.
template <class P>
void PlaceAt(const Observation<P>& seen, Violation& violation) {
  violation.step = seen.step;
  violation.at = seen.now;
  violation.node = seen.node;
}

class EventuallyWatch {
 public:
  // Evaluates the condition as if nothing happened for `ahead`. If it is false, the result has its
  // name. With another name, evaluating it has failed.
  using Ask = absl::FunctionRef<std::optional<Violation>(Duration ahead)>;

  EventuallyWatch(std::string_view name, std::uint16_t timeouts)
      : name_(name), timeouts_(timeouts) {}

  // Call it after each step.
  std::optional<Violation> Look(const std::optional<CalmMoment>& moment, Ask ask);

  // Whether the run has to go on.
  bool waits() const { return waits_; }
  std::string_view name() const { return name_; }
  Judged Count(bool is_on) const;

 private:
  std::optional<Violation> Await(const CalmMoment& moment, Ask ask);
  std::optional<Violation> CheckThatItStays(const CalmMoment& moment, Ask ask);
  bool IsFalse(const std::optional<Violation>& answer) const {
    return answer.has_value() && answer->invariant == name_;
  }

  std::string_view name_;
  std::uint16_t timeouts_;
  bool waits_ = false;
  std::optional<Time> since_;
  bool has_held_ = false;
  // What holds at the deadline if no step comes before it. A clock alone may make it true.
  bool is_foreseen_ = false;
  std::optional<Violation> at_deadline_;
  // In the post-recovery check.
  std::optional<Time> examined_since_;
  std::optional<Time> true_since_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_INVARIANTS_INTERNAL_EVENTUALLY_WATCH_H_
