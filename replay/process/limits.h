// Converts between the limits of child processes and those that files store.
#ifndef STAMPEDE_REPLAY_PROCESS_LIMITS_H_
#define STAMPEDE_REPLAY_PROCESS_LIMITS_H_

#include <optional>

#include "stampede/replay/process/child_process.h"
#include "stampede/replay/regression/stored_check.h"
#include "stampede/scenarios/stored_limits.h"

namespace stampede::internal {

// The defaults on this machine.
ChildLimits UsualLimits();

// What a child gets that is started with `limits`.
ProcessLimits ProcessLimitsOf(const ChildLimits& limits);

// The limits under which to repeat a stored run: its own, except where the user has chosen others
// in `given`.
ChildLimits LimitsFor(const std::optional<StoredLimits>& stored, const ChildLimits& given);
// The same for a command whose options are meant for many files: they do not raise the limit that
// this one exceeded.
ChildLimits LimitsToJudge(const StoredCheck& check, const ChildLimits& given);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_LIMITS_H_
