// Whether each node serves requests. `progress` is content with one answer from any node.
#ifndef STAMPEDE_MAELSTROM_AVAILABILITY_H_
#define STAMPEDE_MAELSTROM_AVAILABILITY_H_

#include <map>
#include <optional>

#include "stampede/harness/judge.h"
#include "stampede/invariants/invariant.h"
#include "stampede/maelstrom/protocol.h"

namespace stampede::maelstrom {

class Availability {
 public:
  static constexpr InvariantInfo kInfo = {"availability",
                                          "with --availability, and in a load of echo, no node "
                                          "refuses or ignores a request, or few do"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;

  void Start(const Cluster<Maelstrom>& cluster);
  std::optional<Violation> After(const Observation<Maelstrom>& seen, const GhostState<Maelstrom>&);
  std::optional<Violation> AtEnd(const Observation<Maelstrom>& seen,
                                 const GhostState<Maelstrom>&) const;
  // Reports the answers of each node.
  void CountSuccesses(internal::JudgedSink sink) const;
  bool is_demanded() const { return is_total_ || share_ > 0; }

 private:
  struct Request {
    NodeId node;
    bool is_excused = false;  // some node was down or starting meanwhile
  };

  bool is_total_ = false;
  double share_ = 0;  // of the requests of a load, that must be served
  harness::Successes until_healing_;
  std::map<NodeId, Request> open_;  // by client
  std::map<NodeId, harness::Successes> nodes_;
};

}  // namespace stampede::maelstrom

#endif  // STAMPEDE_MAELSTROM_AVAILABILITY_H_
