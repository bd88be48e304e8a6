// Which invariants hold for a protocol.
#ifndef STAMPEDE_INVARIANTS_INVARIANTS_OF_H_
#define STAMPEDE_INVARIANTS_INVARIANTS_OF_H_

#include <type_traits>

#include "stampede/invariants/durable_term.h"
#include "stampede/invariants/election_safety.h"
#include "stampede/invariants/invariant_set.h"

namespace stampede {

// A protocol names its invariants with `using Invariants = InvariantSet<P, ...>`. If its header
// does not include invariants/, as with the shipped protocols, specialize this template beside the
// invariants with `using Type = InvariantSet<P, ...>`. They are added to the checks
// that the protocol has anyway: its assertions, liveness, and those of its workload and reports.
template <class P>
struct InvariantsOf {
  using Type = InvariantSet<P>;
  static constexpr bool kIsDefault = true;
};
template <class P>
concept NamesInvariants = internal::has::Invariants<P>;
template <NamesInvariants P>
struct InvariantsOf<P> {
  using Type = typename P::Invariants;
};

namespace internal {

template <class... Is>
struct InvariantList {};

template <class I, class Other>
concept HasNameOf = requires {
  requires std::bool_constant<I::kInfo.name == Other::kInfo.name>::value;
};

// Appends each invariant of the second list, unless it is void or the first has one of its name.
template <class List, class More>
struct WithMissing {
  using Type = List;
};
template <class... Is, class Next, class... Rest>
struct WithMissing<InvariantList<Is...>, InvariantList<Next, Rest...>>
    : WithMissing<std::conditional_t<(std::is_void_v<Next> || ... || HasNameOf<Is, Next>),
                                     InvariantList<Is...>, InvariantList<Is..., Next>>,
                  InvariantList<Rest...>> {};

// What an adapter adds to a protocol's `Own` invariants. Adapters specialize it.
template <class P, class... Own>
struct InvariantsOfAdapter {
  using Type = InvariantList<>;
};

// The set that checks a list. A workload specializes it, and adds its checks.
template <class P, class List>
struct SetOfList;
template <class P, class... Is>
struct SetOfList<P, InvariantList<Is...>> {
  using Type = InvariantSet<P, Is...>;
};

// A part checks the summaries that it gives to the whole protocol.
template <class P>
concept ReportsTerms = kHasSummary<P> && kAdapterOf<P>
.has_own_summary;
template <class P>
using InvariantsOfReports =
    std::conditional_t<ReportsTerms<P>,
                       InvariantList<ElectionSafety<P, false>, DurableTerm<P, false>>,
                       InvariantList<>>;

template <class P, class... Own>
InvariantSet<P, Own...> BaseSetOf(const InvariantSet<P, Own...>*);

// A class of the user's own stays as it is.
template <class P, class Set>
struct Completed {
  using Type = Set;
  static constexpr bool kIsOwnClass = true;
};
template <class P, HasInvariantInfo... Own>
struct Completed<P, InvariantSet<P, Own...>> {
  using WithAdapter = typename WithMissing<InvariantList<Own...>,
                                           typename InvariantsOfAdapter<P, Own...>::Type>::Type;
  using Type =
      typename SetOfList<P, typename WithMissing<WithAdapter, InvariantsOfReports<P>>::Type>::Type;
};

// Whether a set has all of the user's invariants that another lists.
template <class I, class... Is>
concept IsAmong = (std::is_same_v<I, Is> || ...);
template <class Set, class Other>
inline constexpr bool kCovers = true;
template <template <class...> class Set, class... Is, template <class...> class Other, class P,
          class... Others>
inline constexpr bool kCovers<Set<Is...>, Other<P, Others...>> = ((IsShipped<Others> ||
                                                                   IsAmong<Others, Is...>)&&...);

// Nothing can be added to a class that derives from a set.
template <class P, class Set, class Base = decltype(BaseSetOf<P>(static_cast<Set*>(nullptr)))>
using LosesChecks = std::bool_constant<Completed<P, Set>::kIsOwnClass &&
                                       !std::is_same_v<typename Completed<P, Base>::Type, Base>>;

// All checks of P. Naming its own invariants removes none of the others.
template <class P>
struct ChecksOf : Completed<P, typename InvariantsOf<P>::Type> {
  static_assert(
      !requires { requires !kCovers<typename InvariantsOf<P>::Type, typename P::Invariants>; },
      "InvariantsOf<P> replaces P::Invariants, so list all invariants in one of the two");
  static_assert(
      !requires { requires LosesChecks<P, typename InvariantsOf<P>::Type>::value; },
      "Invariants must be an alias of an InvariantSet, and not derive from one, or it would lack "
      "the checks of the workload and of Summarize");
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_INVARIANTS_OF_H_
