// Finds enumerators in a protocol's types that EnumNames lacks. The compiler accepts those.
#ifndef STAMPEDE_CORE_CONTRACT_SLIPS_H_
#define STAMPEDE_CORE_CONTRACT_SLIPS_H_

#include <set>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/contract/check.h"
#include "stampede/core/fields.h"
#include "stampede/core/text/unnamed.h"
#include "stampede/core/values/field_type.h"
#include "stampede/core/values/kinds.h"

namespace stampede::internal {

// Whether the enumerator only counts the others, as kCount does.
bool IsSentinel(const std::string& enumerator);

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
  finder.Search<DataOf<P>>();
  finder.Search<std::tuple<TimerOf<P>, MarkOf<P>, KnobOf<P>, StatusOf<P>, OperationKindOf<P>>>();
  return std::move(finder).slips();
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_SLIPS_H_
