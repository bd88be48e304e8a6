// Invariants and liveness conditions that are one function each:
//
//   static bool HasOneHolder(const Observation<Lock>& seen);
//   static std::string Undelivered(const Observation<Lock>& seen);
//   using Invariants = InvariantSet<Lock, Always<"one-holder", HasOneHolder>,
//                                   Eventually<"delivered", Undelivered, 20>>;
//
// A function may take the GhostState as a second parameter. It returns whether the claim holds, or
// else a text that says what is wrong and is empty if nothing is.
#ifndef STAMPEDE_INVARIANTS_FUNCTIONS_H_
#define STAMPEDE_INVARIANTS_FUNCTIONS_H_

#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>

#include "stampede/core/contract/literal.h"
#include "stampede/invariants/internal/eventually_watch.h"
#include "stampede/invariants/invariant.h"

namespace stampede {
namespace internal {

template <class T>
concept VerdictOfFunction =
    std::same_as<T, bool> || std::same_as<T, std::string> || std::same_as<T, std::string_view>;

template <Literal kName>
constexpr InvariantInfo InfoOf(std::string_view claim) {
  // In --disable, a name with a space means an assertion.
  static_assert(!kName.view().empty() && kName.view().find(' ') == std::string_view::npos,
                "the name of an invariant is one word, such as one-holder");
  return {kName.view(), claim};
}

template <auto kFunction, class P>
std::optional<Violation> Evaluate(const InvariantInfo& info, const Observation<P>& seen,
                                  const GhostState<P>& ghost) {
  const auto call = [&] {
    if constexpr (requires { kFunction(seen); }) {
      return kFunction(seen);
    } else if constexpr (requires { kFunction(seen, ghost); }) {
      return kFunction(seen, ghost);
    }
  };
  using Returned = decltype(call());
  static_assert(VerdictOfFunction<Returned>,
                "the function of an Always or Eventually must be: static bool or std::string "
                "Name(const Observation<P>& [, const GhostState<P>&])");
  if constexpr (std::same_as<Returned, bool>) {
    if (!call()) return Violated(info, seen, std::string(info.name) + " does not hold", {});
  } else if constexpr (VerdictOfFunction<Returned>) {
    if (const Returned text = call(); !text.empty())
      return Violated(info, seen, std::string(text), {});
  }
  return std::nullopt;
}

}  // namespace internal

// The function must hold after every step, of a replica or a client.
template <internal::Literal kName, auto kFunction>
struct Always {
  static constexpr InvariantInfo kInfo = internal::InfoOf<kName>("it holds after every step");

  template <class P>
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>& ghost) const {
    std::optional<Violation> violation = internal::Evaluate<kFunction>(kInfo, seen, ghost);
    // Its text may have any values, and is the same finding.
    if (violation.has_value()) violation->kind = "false";
    return violation;
  }
};

// The function must come true within `kTimeouts` times P::Timeout after the faults have healed, and
// stay true while the cluster is idle (docs/liveness.md).
template <internal::Literal kName, auto kFunction, std::uint16_t kTimeouts>
struct Eventually {
  static_assert(kTimeouts > 0, "an Eventually needs at least one timeout");
  static constexpr InvariantInfo kInfo =
      internal::InfoOf<kName>("it comes true in time after healing");
  static constexpr bool kIsCondition = true;

  template <class P>
  std::optional<Violation> Look(const std::optional<internal::CalmMoment>& moment,
                                const Observation<P>& seen, const GhostState<P>& ghost) {
    std::optional<Violation> violation = watch.Look(moment, [&](Duration ahead) {
      Observation<P> later = seen;
      later.now = seen.now + ahead;
      later.clocks_ahead = ahead;
      return internal::Evaluate<kFunction>(kInfo, later, ghost);
    });
    if (violation.has_value()) internal::PlaceAt(seen, *violation);
    return violation;
  }

  internal::EventuallyWatch watch = {kName.view(), kTimeouts};
  // An exhaustive search never heals, so it has no state there.
  STAMPEDE_NO_FIELDS(Eventually)
  STAMPEDE_LEFT_OUT(watch)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_FUNCTIONS_H_
