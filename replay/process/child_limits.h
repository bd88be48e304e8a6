// The limits within which child processes execute runs.
#ifndef STAMPEDE_REPLAY_PROCESS_CHILD_LIMITS_H_
#define STAMPEDE_REPLAY_PROCESS_CHILD_LIMITS_H_

#include <chrono>
#include <cstdint>

namespace stampede {

// The time limit of a step and the memory limit of a run.
struct ChildLimits {
  // The time that one step may compute or wait. Time in which the system does not let it run is
  // not counted.
  std::chrono::milliseconds step_timeout = std::chrono::seconds(5);
  // Bytes by which the process may grow during a run; 0: no limit.
  std::uint64_t memory = std::uint64_t{4} << 30;
  // The user has asked for the value, so it overrides a stored one even if it is the default.
  bool is_step_timeout_given = false;
  bool is_memory_given = false;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_CHILD_LIMITS_H_
