#include "stampede/sim/engine/type_numbers.h"

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "stampede/sim/names.h"

namespace stampede::internal {
namespace {

thread_local const BorrowedTypeNumbers* current_type_numbers = nullptr;

// A name that the other build lacks gets a number after all of its own.
std::array<std::uint8_t, 256> NumbersAmong(std::span<const std::string_view> own,
                                           std::span<const std::string> others) {
  std::array<std::uint8_t, 256> numbers{};
  std::size_t unused = others.size();
  for (std::size_t i = 0; i < std::min(own.size(), numbers.size()); ++i) {
    const auto place = static_cast<std::size_t>(std::ranges::find(others, own[i]) - others.begin());
    numbers[i] = static_cast<std::uint8_t>(place < others.size() ? place : unused++);
  }
  return numbers;
}

}  // namespace

BorrowedTypeNumbers::BorrowedTypeNumbers(const Vocabulary& own,
                                         std::span<const std::string> messages,
                                         std::span<const std::string> timers)
    : messages_(NumbersAmong(own.messages, messages)),
      timers_(NumbersAmong(own.timers, timers)),
      outer_(std::exchange(current_type_numbers, this)) {}

BorrowedTypeNumbers::~BorrowedTypeNumbers() {
  current_type_numbers = outer_;
}

const BorrowedTypeNumbers* BorrowedTypeNumbers::Current() {
  return current_type_numbers;
}

std::uint64_t BorrowedTypeNumbers::Repack(std::uint64_t packed_name) const {
  const auto replace = [packed_name](int shift, const std::array<std::uint8_t, 256>& numbers) {
    return (packed_name & ~(std::uint64_t{0xFF} << shift)) |
           std::uint64_t{numbers[packed_name >> shift & 0xFFu]} << shift;
  };
  if (IsNameOfMessage(packed_name)) return replace(56, messages_);
  return static_cast<NameKind>(packed_name >> 56) == NameKind::kTimer ? replace(32, timers_)
                                                                      : packed_name;
}

}  // namespace stampede::internal
