// std::visit for one variant, as a switch.
#ifndef STAMPEDE_CORE_VALUES_VISIT_H_
#define STAMPEDE_CORE_VALUES_VISIT_H_

#include <cstddef>
#include <cstdlib>
#include <type_traits>
#include <variant>

namespace stampede::internal {

// Beyond 11 alternatives, the std::visit of gcc 12 calls through a table, which prevents inlining.
// It also instantiates five functions for each alternative of each visit.
template <std::size_t kFirst = 0, class Visitor, class Variant>
[[gnu::always_inline]] constexpr decltype(auto) Visit(Visitor&& visitor, Variant& variant) {
  constexpr std::size_t kSize = std::variant_size_v<std::remove_const_t<Variant>>;
#define STAMPEDE_CASE(i)                                                                      \
  case kFirst + (i):                                                                          \
    if constexpr (kFirst + (i) < kSize) return visitor(*std::get_if<kFirst + (i)>(&variant)); \
    break;
#define STAMPEDE_CASES(i) \
  STAMPEDE_CASE(i) STAMPEDE_CASE((i) + 1) STAMPEDE_CASE((i) + 2) STAMPEDE_CASE((i) + 3)
  switch (variant.index()) {
    STAMPEDE_CASES(0)
    STAMPEDE_CASES(4)
    STAMPEDE_CASES(8)
    STAMPEDE_CASES(12)
    STAMPEDE_CASES(16)
    default: break;
  }
#undef STAMPEDE_CASES
#undef STAMPEDE_CASE
  if constexpr (kFirst + 20 < kSize) return Visit<kFirst + 20>(visitor, variant);
  std::abort();  // an exception has left the variant without a value
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_VALUES_VISIT_H_
