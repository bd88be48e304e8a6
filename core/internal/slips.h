// Finds slips in a protocol's types that the compiler accepts: a member that the field list lacks,
// and an enumerator that EnumNames lacks.
#ifndef STAMPEDE_CORE_INTERNAL_SLIPS_H_
#define STAMPEDE_CORE_INTERNAL_SLIPS_H_

#include <algorithm>
#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/field_type.h"
#include "stampede/core/fields.h"
#include "stampede/core/internal/kinds.h"
#include "stampede/core/internal/protocol_members.h"
#include "stampede/core/internal/unnamed.h"

namespace stampede::internal {

// Initializes any member of an aggregate; AnyBaseOf<T> initializes only a base class of T.
struct AnyMember {
  template <class T>
  operator T() const;  // NOLINT(google-explicit-constructor)
};
template <class Derived>
struct AnyBaseOf {
  template <class T>
  // NOLINTNEXTLINE(google-explicit-constructor)
  requires(std::is_base_of_v<T, Derived> && !std::is_same_v<T, Derived>) operator T() const;
};
template <std::size_t, class T>
using Each = T;

template <class T, std::size_t... kIndex>
constexpr bool TakesInitializers(std::index_sequence<kIndex...>) {
  return requires {
    T{Each<kIndex, AnyMember>()...};
  };
}
template <class T>
inline constexpr bool kHasBase = requires {
  T{AnyBaseOf<T>()};
};

template <class T>
constexpr std::size_t DistinctFields() {
  const auto names = T::FieldNames();
  std::size_t count = 0;
  for (auto name = names.begin(); name != names.end(); ++name) {
    count += std::find(names.begin(), name, *name) == name ? 1u : 0u;
  }
  return count;
}

// The most bytes that members of these types take in a T, in whatever order.
template <class T, class... Fields>
constexpr std::size_t MostBytes(TypeList<Fields...>) {
  return (((sizeof(Fields) + alignof(T) - 1) / alignof(T) * alignof(T)) + ... + 0);
}

// Whether T certainly has a member that neither STAMPEDE_FIELDS nor STAMPEDE_LEFT_OUT names. The
// count is exact for an aggregate without a base class. Other classes show only by their size.
template <class T>
constexpr bool HasUnlistedMember() {
  std::size_t bytes = MostBytes<T>(decltype(WithFields(std::declval<const T&>(), ListTypes()))());
  if constexpr (std::is_aggregate_v<T> && !kHasBase<T>) {
    constexpr std::size_t kListed = [] {
      if constexpr (requires { T::kLeftOutMembers; })
        return DistinctFields<T>() + T::kLeftOutMembers;
      return DistinctFields<T>();
    }();
    return TakesInitializers<T>(std::make_index_sequence<kListed + 1>());
  } else if constexpr (requires { T::kLeftOutMembers; }) {
    bytes += MostBytes<T>(decltype(std::declval<const T&>().CallWithLeftOut(ListTypes()))());
  }
  return !std::is_empty_v<T> && !std::is_polymorphic_v<T> && sizeof(T) > bytes;
}

// The linker warns of each function that calls this one: see slips.cc.
extern "C" void StampedeUnlistedMember();
// The warning names this function, and so the type.
template <class T>
[[gnu::noinline]] void UnlistedMemberOf() {
  StampedeUnlistedMember();
}

// Whether the enumerator only counts the others, as kCount does.
bool IsSentinel(const std::string& enumerator);

// Whether a sentence of SlipFinder is about a member, not an enumerator.
inline bool IsOfUnlistedMember(std::string_view slip) {
  return !slip.starts_with("EnumNames ");
}

// Visits each type once, also a struct that contains itself.
class SlipFinder {
 public:
  template <class T>
  void Search() {
    if constexpr (NamedEnum<T>) {
      const std::string unnamed = UnnamedEnumerator<T>();
      if (unnamed.empty() || IsSentinel(unnamed) || !IsNew<T>()) return;
      slips_.push_back("EnumNames has no name for " + std::string(TypeName<T>()) + "::" + unnamed +
                       ", so no option, file or draw can name it");
    } else if constexpr (SelfDescribed<T> || TextLike<T> || std::same_as<T, ReplicaSet>) {
      return;
    } else if constexpr (HasFields<T>) {
      if (!IsNew<T>()) return;
      if constexpr (HasUnlistedMember<T>()) {
        UnlistedMemberOf<T>();
        slips_.push_back(
            std::string(T::kTypeName) +
            " has a member that STAMPEDE_FIELDS lacks, so no fingerprint, trace or comparison "
            "has it. List it, or name it in STAMPEDE_LEFT_OUT");
      }
      SearchAll(static_cast<decltype(WithFields(std::declval<const T&>(), ListTypes()))*>(nullptr));
    } else if constexpr (kIsVariant<T> || kIsTuple<T> || kIsOptional<T>) {
      SearchAll(static_cast<T*>(nullptr));
    } else if constexpr (Sequence<T>) {
      Search<std::ranges::range_value_t<T>>();
    }
  }

  std::vector<std::string> slips() && { return std::move(slips_); }

 private:
  template <template <class...> class List, class... Ts>
  void SearchAll(const List<Ts...>*) {
    (Search<std::remove_cvref_t<Ts>>(), ...);
  }
  template <class T>
  static inline char tag_of = 0;
  template <class T>
  bool IsNew() {
    return seen_.insert(&tag_of<T>).second;
  }

  std::set<const char*> seen_;
  std::vector<std::string> slips_;
};

// One sentence for each slip in the types of P.
template <class P>
std::vector<std::string> SlipsOf() {
  SlipFinder finder;
  finder.Search<typename DataOf<P>::Type>();
  finder.Search<std::tuple<TimerOf<P>, MarkOf<P>, KnobOf<P>, StatusOf<P>, OperationKindOf<P>>>();
  std::vector<std::string> slips = std::move(finder).slips();
  // An adapter names what it has found in the user's class.
  if constexpr (requires { requires !P::kAdapterSlip.empty(); })
    slips.emplace_back(P::kAdapterSlip);
  return slips;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_INTERNAL_SLIPS_H_
