// Reduces a failing scenario to an exact schedule. schedule_reducer.cc has the method.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_SCHEDULE_REDUCER_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_SCHEDULE_REDUCER_H_

#include <functional>
#include <optional>
#include <string>

#include "stampede/replay/shrink/guard.h"

namespace stampede {

struct ScheduleOptions {
  std::function<bool()> stop;  // polled between runs
  // Also removes the events in other orders, and in pairs. That takes several times as many runs.
  bool is_thorough = true;
  // Optional. Refuses a schedule although it fails alike.
  std::function<bool(const scenario::Scenario&, const Violation&)> refuses = {};
  // Optional. Gets each schedule with fewer events than all before, which the caller must check.
  std::function<void(scenario::Scenario)> on_shorter = {};
};

// Like ProtocolDriver::Schedule(), but looks for a schedule that the guard admits. The caller must
// still ask the guard.
std::optional<scenario::Scenario> GuardedSchedule(const ProtocolDriver& protocol,
                                                  const scenario::Scenario& scenario,
                                                  const ShrinkGuard& guard,
                                                  const ScheduleOptions& options);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_SCHEDULE_REDUCER_H_
