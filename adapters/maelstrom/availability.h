// Whether requests succeed. `progress` is content with one answer from any node, even if that is a
// failed cas.
#ifndef STAMPEDE_MAELSTROM_AVAILABILITY_H_
#define STAMPEDE_MAELSTROM_AVAILABILITY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "stampede/invariants/invariant.h"
#include "stampede/maelstrom/protocol.h"

namespace stampede::maelstrom {

class Availability {
 public:
  static constexpr InvariantInfo kInfo = {
      "availability", "with the setting availability=total, no node refuses or ignores a request"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;

  void Start(const Cluster<Maelstrom>& cluster);
  std::optional<Violation> After(const Observation<Maelstrom>& seen, const GhostState<Maelstrom>&);
  // Reports the successes of each kind of operation and of each node. Faults may prevent them in
  // one run, so only a whole hunt can tell that there are none.
  void CountSuccesses(internal::JudgedSink sink) const;
  bool is_total() const { return is_total_; }

 private:
  struct Tally {
    std::uint64_t successes = 0;
    std::uint64_t misses = 0;
  };
  struct Request {
    NodeId node;
    bool is_excused = false;  // some node was down or starting meanwhile
  };

  bool is_total_ = false;
  std::map<NodeId, Request> open_;  // by client
  std::map<std::string, Tally> kinds_;
  std::map<NodeId, Tally> nodes_;
};

}  // namespace stampede::maelstrom

#endif  // STAMPEDE_MAELSTROM_AVAILABILITY_H_
