// The members of an invariant, as rows of the table of the contract (core/contract/table.h).
#ifndef STAMPEDE_INVARIANTS_INTERNAL_INVARIANT_MEMBERS_H_
#define STAMPEDE_INVARIANTS_INTERNAL_INVARIANT_MEMBERS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/contract/progress.h"
#include "stampede/core/protocol.h"
#include "stampede/invariants/invariant.h"

#define STAMPEDE_SCOPE

namespace stampede::internal {
namespace invariant_rows {

STAMPEDE_BEGIN_TABLE();

// Required. Its name, and what must hold.
STAMPEDE_CONSTANT(InvariantInfo, kInfo, );
// Called after each step that kScope covers. Its cost should be bounded by what the step changed.
// Required, unless there is an AtEnd.
STAMPEDE_METHOD(std::optional<Violation>, After, (const Observation<P>&, const GhostState<P>&), "");
// [Which steps it sees](your-own-protocol.md#what-an-invariant-sees).
STAMPEDE_CONSTANT(Scope, kScope, Scope::kAll);
// A run begins. The object is new in each run.
STAMPEDE_METHOD(void, Start, (const Cluster<P>&), "");
// A cheap filter before After, such as `seen.effects.SendsAnyOf<Vote>()`.
STAMPEDE_METHOD(bool, Concerns, (const Observation<P>&, const GhostState<P>&), "");
// Finishes a deferred check. A run calls it once with its last step, unless a violation ended it.
STAMPEDE_METHOD(std::optional<Violation>, AtEnd, (const Observation<P>&, const GhostState<P>&), "");
// Whether it gave up checking in this run.
STAMPEDE_METHOD(bool, undecided, () const, "");
// A healed run goes on while this is true.
STAMPEDE_METHOD(bool, waits_for_reads, () const, "");
// Tells it, before Start, how long healing may take.
STAMPEDE_METHOD(void, SetDemand, (const LivenessDemand&), "");
// Whether it checks the responses that clients get. A hunt says so if no invariant does.
STAMPEDE_CONSTANT(bool, kJudgesAnswers, false);
// How many responses it has checked, if it leaves some out.
STAMPEDE_METHOD(std::uint64_t, judged, () const, "");
// Whether the step has something to check. A hunt says so if none had. A hunt that never calls your
// invariant fails in any case.
STAMPEDE_METHOD(bool, Counts, (const Observation<P>&, const GhostState<P>&) const, "");
// What Counts counts, in the plural. The two need each other.
STAMPEDE_CONSTANT(std::string_view, kUnit, );
// How often it has compared two nodes in this run. A hunt says so if that stays 0.
STAMPEDE_METHOD(std::uint64_t, compared, () const, "");
// False if it does not apply to the protocol, so that lists omit it.
STAMPEDE_MEMBER(
    kAsks, "static constexpr bool kAsks", "", requires(bool asks) { asks = {*&T::kAsks}; });
// A few words on its state, for reports and the debugger. Hunts never call it.
STAMPEDE_METHOD(std::string, Describe, (const GhostState<P>&) const, "");
// An [exhaustive search](exploring.md) must know what an invariant remembers, so list its data in a
// public `STAMPEDE_FIELDS`. This says that those in `STAMPEDE_LEFT_OUT` follow from the ghost
// state.
STAMPEDE_CONSTANT(bool, kFollowsGhostState, false);
// Replaces that list; nothing checks that it is complete. With neither, the search assumes that the
// invariant remembers every step, which is sound but gives many more states.
STAMPEDE_METHOD(void, AddTo, (Hasher&) const, "");

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace invariant_rows

#undef STAMPEDE_SCOPE

// One of Stampede's own invariants.
template <class I>
concept IsShipped = I::kIsShipped;
// An Eventually (functions.h).
template <class I>
concept IsCondition = I::kIsCondition;

// A compile error for each member of the invariant that is mistyped, or missing although needed.
template <class I, class P>
constexpr bool CheckInvariant() {
  namespace rows = invariant_rows;
  // A member whose constraint is false would look mistyped.
  if constexpr (requires { I::kHasConstrainedMembers; }) {
    return true;
  } else if constexpr (CheckMembers<I, P>(rows::Table())) {
    if constexpr (HasFields<I> && !rows::has::AddTo<I>) CheckListed<BadFieldOf<I>>();
    return RequireIf < !rows::has::AtEnd<I, P> && !IsCondition<I>, I, P,
           rows::AfterRow > () && RequireIf<rows::has::kUnit<I>, I, P, rows::CountsRow>() &&
               RequireIf<rows::has::Counts<I, P>, I, P, rows::kUnitRow>();
  }
  return false;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_INVARIANTS_INTERNAL_INVARIANT_MEMBERS_H_
