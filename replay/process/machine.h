// Describes the machine and the build of a measurement, so that measurements can be compared.
#ifndef STAMPEDE_REPLAY_PROCESS_MACHINE_H_
#define STAMPEDE_REPLAY_PROCESS_MACHINE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/core/fields.h"

namespace stampede {

struct MachineInfo {
  std::string processor;    // the model; "unknown" if the system does not report it
  std::uint64_t cores = 0;  // the cores that this process may use
  STAMPEDE_FIELDS(MachineInfo, processor, cores)
};
MachineInfo ThisMachine();

// How this library was compiled.
struct BuildInfo {
  std::string compiler;     // "gcc 12.2.0"
  bool optimized = false;   // not -O0
  bool assertions = false;  // assert() is on: no NDEBUG
  STAMPEDE_FIELDS(BuildInfo, compiler, optimized, assertions)
};
BuildInfo ThisBuild();

// The processor model in the text of /proc/cpuinfo; "unknown" if there is none.
std::string ProcessorIn(std::string_view cpuinfo);

// "AMD EPYC 7763, 2 cores"; "gcc 12.2.0, optimized".
std::string Show(const MachineInfo& machine);
std::string Show(const BuildInfo& build);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_PROCESS_MACHINE_H_
