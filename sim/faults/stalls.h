// Stalls of threads, as the World hands them to a node, and as the node reports them back. Only
// binaries have threads.
#ifndef STAMPEDE_SIM_FAULTS_STALLS_H_
#define STAMPEDE_SIM_FAULTS_STALLS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede {

// A fault::Stall of one node, or without a site its fault::RandomStalls.
struct NodeStall {
  NodeId node;
  std::int64_t salt = 0;
  std::string site = {};
  Duration by = {};
  std::optional<std::int64_t> hit = {};

  friend bool operator==(const NodeStall&, const NodeStall&) = default;
};

// The stalls that threads have made in the latest run of this thread.
struct StallLog {
  struct Entry {
    Time at;
    NodeStall stall;
  };
  static StallLog& OfThisThread() {
    thread_local StallLog log;
    return log;
  }

  // Whether random stalls are listed too, each as the fault::Stall that repeats it. That takes the
  // program's symbols, so only the shrinker asks for it.
  bool names_random_stalls = false;
  std::vector<Entry> entries;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_STALLS_H_
