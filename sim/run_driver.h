// Whoever gives a run its commands, and the arguments for starting a run.
#ifndef STAMPEDE_SIM_RUN_DRIVER_H_
#define STAMPEDE_SIM_RUN_DRIVER_H_

#include <cstdint>
#include <memory>

#include "stampede/sim/adversaries/adversary.h"

namespace stampede {

class CheckedRun;
class RunObserver;

// What a driver did in one call of Next().
enum class DriverAct : std::uint8_t {
  kPassed,  // nothing; the run advances by itself
  kActed,   // the driver executed a command or advanced the run
  kDone,    // the driver has finished, which ends the run
  kStuck,   // the driver cannot continue, which ends the run
};

// Drives a run from a scenario, a recorded trace or a schedule.
class RunDriver {
 public:
  virtual ~RunDriver() = default;
  virtual std::unique_ptr<RunDriver> Clone() const = 0;  // for forks
  // Called each time before the World advances by itself.
  virtual DriverAct Next(CheckedRun& run) = 0;
  // Called after each step of a node, when its effects have left, and possibly in between.
  virtual void AfterStep(CheckedRun& /*run*/) {}
  // Whether the run ends when the driver is done, rather than when the checks are settled.
  virtual bool in_charge() const { return false; }
};

// The arguments for starting a run. The observer may be null; otherwise it must outlive the run.
struct RunStart {
  std::uint64_t seed = 0;  // only for reports; nothing is drawn from it
  std::unique_ptr<Adversary> adversary;
  std::unique_ptr<RunDriver> driver;
  RunObserver* observer = nullptr;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_RUN_DRIVER_H_
