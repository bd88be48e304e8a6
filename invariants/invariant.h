// The interface of invariants.
//
// An invariant is a class with
//   static constexpr InvariantInfo kInfo;
//   void Start(const Cluster<P>&);           // a run begins
//   static constexpr Scope kScope;
//   // A step was taken.
//   std::optional<Violation> After(const Observation<P>&, const GhostState<P>&);
// After() is called, in order, after every step that kScope covers. Its cost must be bounded by
// what the step changed. The first violation ends the run. These members are optional:
// - `bool Concerns(seen, ghost) const`: a cheap filter, called before After(). Examples:
//   `seen.effects.SendsAnyOf<Vote>()`, `seen.summary().last != seen.before.last`.
// - `bool undecided() const`: whether the invariant gave up checking in this run.
// - `std::optional<Violation> AtEnd(seen, ghost)`: finishes a check that was put off. The run calls
//   it once, unless a violation has ended it. `seen` shows its last step.
// - `bool waits_for_reads() const`: a healed run goes on while this is true. `SetDemand(const
//   LivenessDemand&)` tells the invariant before Start() how long healing may take.
// - `static constexpr bool kJudgesAnswers = true`: the invariant holds the answers that clients get
//   against what they asked. A hunt says so if none does. If it leaves some answers out,
//   `std::uint64_t judged() const` counts the others.
// - `static bool Counts(seen, ghost)` with `static constexpr std::string_view kUnit`, or
//   `std::uint64_t compared() const` for comparisons of two nodes in this run: what the invariant
//   really judges. A hunt says so if that, or the number of calls, stays 0. Unless the invariant is
//   one of Stampede's (`kIsShipped`), a hunt that never calls it fails.
// - `static constexpr bool kAsks`: false if the invariant does not apply to P; List() omits it.
// - `std::string Describe(const GhostState<P>&) const`: a few words on its current state,
//   for reports and the debugger. Hunts never call it.
//
// An exhaustive search (explore/) must know what an invariant remembers about a run. An invariant
// with data members lists them in a public STAMPEDE_FIELDS, like any other state. `static constexpr
// bool kFollowsGhostState = true` declares that those in STAMPEDE_LEFT_OUT follow from the ghost
// state. A hand-written `void AddTo(Hasher&) const` may replace the list; nothing checks that it is
// complete. With none of these, the search assumes that the invariant remembers every step that it
// has seen, in order. That is sound, but gives many more states.
#ifndef STAMPEDE_INVARIANTS_INVARIANT_H_
#define STAMPEDE_INVARIANTS_INVARIANT_H_

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/internal/judged.h"
#include "stampede/core/observation.h"
#include "stampede/core/violation.h"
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
