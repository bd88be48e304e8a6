// What invariants are written with. An invariant is one function (functions.h), or a class:
//
//   struct OneLeader {
//     static constexpr InvariantInfo kInfo = {"one-leader", "no term has two leaders"};
//     std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost);
//   };
//
// Each run gets a new object. The first violation ends the run. docs/contract.md lists all members.
#ifndef STAMPEDE_INVARIANTS_INVARIANT_H_
#define STAMPEDE_INVARIANTS_INVARIANT_H_

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/contract/judged.h"
#include "stampede/core/contract/violation.h"
#include "stampede/core/observation.h"
#include "stampede/invariants/client_history.h"
#include "stampede/invariants/decided_log.h"

namespace stampede {

// Which steps an invariant must see.
enum class Scope {
  kState,     // replica steps that change the result of P::Observe: for claims about states
  kReplicas,  // all replica steps: for claims that are also about sent messages
  kAll,       // all steps, including those of clients
};

struct InvariantInfo {
  std::string_view name;   // stable: used in options and files
  std::string_view claim;  // what must hold, one sentence
};

// Replaces the decided log if the protocol has no log.
struct NoLog {};

// Ghost state: facts about a run that none of its nodes knows. All invariants of the run share it
// and check against it.
template <class P, bool = kHasLog<P>>
struct GhostState {
  NoLog decided;
  ClientHistory<P> history;
};
template <class P>
struct GhostState<P, true> {
  DecidedLog<P> decided;
  ClientHistory<P> history;
};

// "r0 and r2". A node may also contradict its own past: "r0 now and r0 earlier".
inline std::string NowAndEarlier(NodeId now, NodeId earlier) {
  if (now != earlier) return now.ToString() + " and " + earlier.ToString();
  return now.ToString() + " now and " + earlier.ToString() + " earlier";
}

// A violation of the invariant `info` by the step that `seen` shows.
template <class P>
[[gnu::cold]] Violation Violated(const InvariantInfo& info, const Observation<P>& seen,
                                 std::string summary, std::vector<std::string> details,
                                 ViolationFacts facts = {}) {
  return Violation{std::string(info.name),
                   std::move(summary),
                   std::move(details),
                   seen.step,
                   seen.now,
                   seen.node,
                   std::move(facts.kind),
                   std::move(facts.nodes),
                   std::move(facts.steps)};
}

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_INVARIANT_H_
