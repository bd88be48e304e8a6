// How a node starts an unchanged program, and where the program finds the other nodes.
#ifndef STAMPEDE_POSIX_COMMAND_H_
#define STAMPEDE_POSIX_COMMAND_H_

#include <cstdint>
#include <string>

#include "stampede/kernel/command.h"

namespace stampede::posix {

using MainFunction = int (*)(int, char**, char**);
using kernel::Command;
using kernel::Hazards;

// "10.0.0.1" for replica 0. The host name "r0" stands for it too, and 127.0.0.1 for the node
// itself.
inline std::string AddressOf(std::uint16_t replica) {
  return "10.0.0." + std::to_string(replica + 1);
}

}  // namespace stampede::posix

// Declares stampede_main_<name>, the main function of stampede_add_program(<name> ...).
#define STAMPEDE_DECLARE_PROGRAM(name) extern "C" int stampede_main_##name(int, char**, char**)

#endif  // STAMPEDE_POSIX_COMMAND_H_
