// RunCommandLine() for a main.cc that includes neither the simulator nor the tools.
#ifndef STAMPEDE_CLI_PROTOCOL_MAKERS_H_
#define STAMPEDE_CLI_PROTOCOL_MAKERS_H_

#include <initializer_list>
#include <memory>

#include "stampede/explore/new_explorer.h"
#include "stampede/replay/driver/new_protocol_driver.h"

namespace stampede::internal {

struct ProtocolMakers {
  DriverMaker driver = nullptr;
  std::unique_ptr<Explorer> (*explorer)() = nullptr;  // may be null
};

template <class P>
ProtocolMakers MakersOf() {
  if constexpr (kHasExplorer<P>) return {&NewProtocolDriver<P>, &NewExplorer<P>};
  return {&NewProtocolDriver<P>};
}

int RunMain(int argc, const char* const* argv, std::initializer_list<ProtocolMakers> protocols);

}  // namespace stampede::internal

#endif  // STAMPEDE_CLI_PROTOCOL_MAKERS_H_
