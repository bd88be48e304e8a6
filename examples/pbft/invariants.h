// The invariants of PBFT. Stampede shows them only the steps of honest replicas and of clients.
#ifndef STAMPEDE_EXAMPLES_PBFT_INVARIANTS_H_
#define STAMPEDE_EXAMPLES_PBFT_INVARIANTS_H_

#include <map>
#include <string>

#include "pbft.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/invariants/log_agreement.h"
#include "stampede/invariants/state_agreement.h"

template <>
struct stampede::SpecificationOf<Pbft> {
  void Start(const Cluster<Pbft>&) { *this = {}; }
  std::string Execute(const pbft::Request& request) {
    if (request.number > latest[request.client]) {
      latest[request.client] = request.number;
      sum += request.add;
    }
    return std::to_string(sum);
  }
  std::uint64_t StateDigest() const { return static_cast<std::uint64_t>(sum); }
  static std::uint64_t ClientsDigest() { return 0; }

  std::map<NodeId, std::uint64_t> latest;
  std::int64_t sum = 0;
};

template <>
struct stampede::HistoryOf<Pbft> {
  static linearizability::ModelKind Model(const Cluster<Pbft>&) {
    return linearizability::ModelKind::kAccumulator;
  }
  static bool Asked(const Pbft::Operation& operation, linearizability::History& history,
                    linearizability::Event& event) {
    event.function = linearizability::Function::kAdd;
    event.a = history.values.Number(operation.add);
    return true;
  }
  static void Answered(const std::string& sum, linearizability::History& history,
                       linearizability::Event& event) {
    event.a = history.values.Number(std::stoll(sum));
  }
};

template <>
struct stampede::InvariantsOf<Pbft> {
  using Type = InvariantSet<Pbft, LogAgreement<Pbft>, StateAgreement<Pbft>, Linearizability<Pbft>>;
};

#endif  // STAMPEDE_EXAMPLES_PBFT_INVARIANTS_H_
