// How a node starts an unchanged program, and where the program finds the other nodes.
#ifndef STAMPEDE_POSIX_COMMAND_H_
#define STAMPEDE_POSIX_COMMAND_H_

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/time.h"

namespace stampede::posix {

using MainFunction = int (*)(int, char**, char**);

// What Linux may do to a program, and simple tests never do. Each can be switched off.
struct Hazards {
  bool junk_memory = true;      // new and freed memory of malloc is not zero
  bool uptime_restarts = true;  // CLOCK_MONOTONIC begins anew after a power failure
  // After a pause or a jump of the clock, the wall clock may be set back by up to this span.
  Duration clock_set_back = Milliseconds(400);
  // A full disk takes no new name, and accept fails while connections are reset.
  bool failing_calls = true;
  bool interrupts = true;    // epoll_wait ends with EINTR after a pause: signal(7)
  bool ports_linger = true;  // for a moment after a kill, bind needs SO_REUSEADDR
  int descriptors = 1'024;   // how many a process may have
  STAMPEDE_FIELDS(Hazards, junk_memory, uptime_restarts, clock_set_back, failing_calls, interrupts,
                  ports_linger, descriptors)
};

struct Command {
  std::vector<std::string> arguments;         // those after the program's name
  std::vector<std::string> environment = {};  // such as "LEVEL=debug". The hunt's own is hidden
  // What the disk holds before the run, besides the folders / and /tmp. The program starts in /.
  std::vector<std::string> folders = {};
  std::map<std::string, std::string> files = {};  // by path
  Hazards hazards = {};
};

// "10.0.0.1" for replica 0. The host name "r0" stands for it too, and 127.0.0.1 for the node
// itself.
inline std::string AddressOf(std::uint16_t replica) {
  return "10.0.0." + std::to_string(replica + 1);
}

}  // namespace stampede::posix

// Declares stampede_main_<name>, the main function of stampede_add_program(<name> ...).
#define STAMPEDE_DECLARE_PROGRAM(name) extern "C" int stampede_main_##name(int, char**, char**)

#endif  // STAMPEDE_POSIX_COMMAND_H_
