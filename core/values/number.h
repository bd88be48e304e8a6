// Strongly typed integers, so that the compiler rejects mixing a View with an OpNumber.
#ifndef STAMPEDE_CORE_VALUES_NUMBER_H_
#define STAMPEDE_CORE_VALUES_NUMBER_H_

#include <compare>
#include <cstdint>

namespace stampede {

// An integer, stored as `Rep`, that combines only with Numbers of the same `Tag`. `Tag` is any
// type; it is never instantiated. Arithmetic uses plain counts: `op + 1` is an OpNumber, and `op -
// other` is the distance between two OpNumbers.
template <class Tag, class Rep = std::uint64_t>
class Number {
 public:
  using Representation = Rep;

  constexpr Number() = default;
  constexpr explicit Number(Rep value) : value_(value) {}

  constexpr Rep value() const { return value_; }

  friend constexpr auto operator<=>(Number, Number) = default;

  constexpr Number& operator++() {
    ++value_;
    return *this;
  }
  friend constexpr Number operator+(Number number, Rep count) {
    return Number(static_cast<Rep>(number.value_ + count));
  }
  friend constexpr Number operator-(Number number, Rep count) {
    return Number(static_cast<Rep>(number.value_ - count));
  }
  friend constexpr Rep operator-(Number a, Number b) {
    return static_cast<Rep>(a.value_ - b.value_);
  }

 private:
  Rep value_ = 0;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_VALUES_NUMBER_H_
