// The options of a hunt in a test.
#ifndef STAMPEDE_TESTING_HUNT_OPTIONS_H_
#define STAMPEDE_TESTING_HUNT_OPTIONS_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "stampede/replay/driver/run_choices.h"
#include "stampede/replay/process/child_limits.h"

namespace stampede {

// The same options give the same hunt: the hunt seed fixes the runs, whatever the number of jobs.
struct HuntOptions {
  std::uint64_t runs = 1000;
  std::uint64_t seed = 1;                              // the hunt seed
  std::optional<std::chrono::milliseconds> time = {};  // start no run after this much real time
  RunChoices choices = {};                             // sizes of the group, defect, settings ...
  unsigned jobs = 1;                                   // child processes; 0: one for each core
  bool keep_going = false;                             // do not stop at the first violation
  // Time limit for shrinking one finding of each signature; 0: do not shrink. By default the
  // limit is a number of events, so that a busy machine gives the same scenario.
  std::chrono::milliseconds shrink_for = std::chrono::milliseconds::max();
  std::string folder = {};  // for traces and scenarios of findings; empty: none are written
  // Execute only the run with this run seed, as `replay` does.
  std::optional<std::uint64_t> only_run = {};
  // By default runs execute in child processes, so that a step which throws, aborts or hangs is a
  // finding and does not end the test. If this is set (for a debugger), or if other threads are
  // running, which a fork would not contain, jobs are threads of this process.
  bool in_process = false;
  ChildLimits limits = {};
  // Marks and faults that must occur in some run. "all" means every mark that the protocol declares
  // and every fault that its runs may have. Ignored with `only_run`.
  std::vector<std::string> require = {};
  // How many runs may be undecided because a check gave up, such as "20" or "1%".
  std::string allow_undecided = "0";
  // Returns a finding's instructions for repeating its run. The default says to set `only_run`.
  std::function<std::string(std::uint64_t run_seed)> replay_command = {};
};

}  // namespace stampede

#endif  // STAMPEDE_TESTING_HUNT_OPTIONS_H_
