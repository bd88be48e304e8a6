#ifndef STAMPEDE_CORE_CONTRACT_LITERAL_H_
#define STAMPEDE_CORE_CONTRACT_LITERAL_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

namespace stampede::internal {

// A string literal as a template argument.
template <std::size_t kSize>
struct Literal {
  constexpr Literal(const char (&name)[kSize]) {  // NOLINT(google-explicit-constructor)
    std::copy_n(name, kSize, letters.begin());
  }
  constexpr std::string_view view() const { return {letters.data(), kSize - 1}; }
  std::array<char, kSize> letters{};
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_LITERAL_H_
