// The invariants of the protocol, which are checked after every step.
#ifndef PROTOCOL_NAME_INVARIANTS_H_
#define PROTOCOL_NAME_INVARIANTS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "protocol_name.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/invariants/log_agreement.h"
#include "stampede/invariants/monotone_numbers.h"
#include "stampede/invariants/state_agreement.h"

// Unlike a node, an invariant can see the states of all nodes at once.
class OnAMajority {
 public:
  static constexpr stampede::InvariantInfo kInfo = {
      "on-a-majority", "what a replica has executed is in the logs of a majority"};
  static constexpr stampede::Scope kScope = stampede::Scope::kState;

  void Start(const stampede::Cluster<ProtocolName>&) {}

  std::optional<stampede::Violation> After(const stampede::Observation<ProtocolName>& seen,
                                           const stampede::GhostState<ProtocolName>& ghost) {
    const std::uint64_t executed = seen.replica().executed;
    if (executed == seen.before.committed) return std::nullopt;
    const std::uint64_t chain = ProtocolName::ChainAt(seen.replica(), executed);
    int holders = 0;
    for (const ProtocolName::Replica& replica : seen.replicas) {
      if (replica.log.size() < executed) continue;
      if (ProtocolName::ChainAt(replica, executed) == chain) ++holders;
    }
    if (holders >= ProtocolName::Majority(seen.replicas.size())) return std::nullopt;
    return stampede::Violated(kInfo, seen,
                              seen.node.ToString() + " has executed an entry that is in " +
                                  std::to_string(holders) + " logs",
                              {ghost.decided.Describe(executed)});
  }
};

// The specification: a second implementation that executes the log without replicas.
template <>
struct stampede::SpecificationOf<ProtocolName> {
  void Start(const Cluster<::ProtocolName>&) { sum = 0; }
  std::string Execute(const ::ProtocolName::Request& entry) {
    return std::to_string(sum += entry.amount);
  }
  std::uint64_t StateDigest() const { return static_cast<std::uint64_t>(sum); }
  std::uint64_t ClientsDigest() const { return 0; }

  std::int64_t sum = 0;
};

// Translates operations and results for the linearizability checker's accumulator model.
template <>
struct stampede::HistoryOf<ProtocolName> {
  static linearizability::ModelKind Model(const Cluster<::ProtocolName>&) {
    return linearizability::ModelKind::kAccumulator;
  }
  static bool Asked(const ::ProtocolName::Operation& operation, linearizability::History& history,
                    linearizability::Event& asked) {
    asked.function = linearizability::Function::kAdd;
    asked.a = history.values.Number(operation.add);
    return true;
  }
  static void Answered(const std::string& sum, linearizability::History& history,
                       linearizability::Event& answered) {
    answered.a = history.values.Number(std::stoll(sum));
  }
};

// The invariants are checked in this order. Stampede also checks the assertions in steps, and that
// after the faults heal every operation completes and all logs become equal.
using ProtocolNameInvariants = stampede::InvariantSet<
    ProtocolName, stampede::LogAgreement<ProtocolName>, stampede::MonotoneNumbers<ProtocolName>,
    stampede::StateAgreement<ProtocolName>, OnAMajority, stampede::Linearizability<ProtocolName>>;

template <>
struct stampede::InvariantsOf<ProtocolName> {
  using Type = ::ProtocolNameInvariants;
};

#endif  // PROTOCOL_NAME_INVARIANTS_H_
