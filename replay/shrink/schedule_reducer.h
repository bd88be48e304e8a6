// Reduces a failing scenario to an exact schedule. schedule_reducer.cc has the method.
#ifndef STAMPEDE_REPLAY_SHRINK_SCHEDULE_REDUCER_H_
#define STAMPEDE_REPLAY_SHRINK_SCHEDULE_REDUCER_H_

#include <functional>
#include <optional>

#include "stampede/replay/shrink/shrink_guard.h"

namespace stampede {

// Like ProtocolDriver::Schedule(), but looks for a schedule that the guard admits. The caller must
// still ask the guard.
std::optional<scenario::Scenario> GuardedSchedule(const ProtocolDriver& protocol,
                                                  const scenario::Scenario& scenario,
                                                  const ShrinkGuard& guard,
                                                  const std::function<bool()>& stop);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_SCHEDULE_REDUCER_H_
