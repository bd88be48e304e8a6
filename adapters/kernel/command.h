// How a node starts a program. Users know these as posix::Command and posix::Hazards.
#ifndef STAMPEDE_KERNEL_COMMAND_H_
#define STAMPEDE_KERNEL_COMMAND_H_

#include <map>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"

namespace stampede::kernel {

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

// What differs between the machines of binaries. A linked program has the defaults.
struct Traits {
  std::string host = {};  // for uname; if empty, the node's id
  int processors = 1;
  Duration date = Seconds(1'700'000'000);  // since 1970, when the node's own clock reads 0
  bool checks_modes = false;               // of files and folders
  bool keeps_alive_as_linux = false;       // the first probe of TCP comes after two hours
  bool renames_fail = false;               // while writes are short, or reads fail
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_COMMAND_H_
