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
  static constexpr InvariantInfo kInfo = {
      "availability", "with the setting availability=total, no node refuses or ignores a request"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;

  void Start(const Cluster<Maelstrom>& cluster);
  std::optional<Violation> After(const Observation<Maelstrom>& seen, const GhostState<Maelstrom>&);
  // Reports the answers of each node.
  void CountSuccesses(internal::JudgedSink sink) const;
  bool is_total() const { return is_total_; }

 private:
  struct Request {
    NodeId node;
    bool is_excused = false;  // some node was down or starting meanwhile
  };

  bool is_total_ = false;
  std::map<NodeId, Request> open_;  // by client
  std::map<NodeId, harness::Successes> nodes_;
};

}  // namespace stampede::maelstrom

#endif  // STAMPEDE_MAELSTROM_AVAILABILITY_H_
