// Finds the field that makes a record expensive to write: the fingerprint of a run covers each
// record whole, so a log in a std::vector makes a run's time quadratic.
#ifndef STAMPEDE_SIM_TYPED_RECORD_SIZE_H_
#define STAMPEDE_SIM_TYPED_RECORD_SIZE_H_

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <tuple>

#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/visit.h"

namespace stampede::internal {

// How many elements of containers AddFingerprint() visits. Eight bytes of a string count as one.
template <class T>
[[gnu::cold]] std::size_t CountHashedElements(const T& value) {
  [[maybe_unused]] const auto sum = [](const auto&... part) {
    return (std::size_t{0} + ... + CountHashedElements(part));
  };
  if constexpr (requires(Hasher & hasher) { value.AddTo(hasher); }) {
    return 0;
  } else if constexpr (TextLike<T>) {
    return value.size() / 8;
  } else if constexpr (kIsOptional<T>) {
    return value.has_value() ? sum(*value) : 0;
  } else if constexpr (kIsVariant<T>) {
    return Visit(sum, value);
  } else if constexpr (kIsTuple<T>) {
    return std::apply(sum, value);
  } else if constexpr (Sequence<T>) {
    std::size_t count = 0;
    for (const auto& element : value) count += std::max<std::size_t>(1, sum(element));
    return count;
  } else if constexpr (HasFields<T>) {
    return WithFields(value, sum);
  } else {
    return 0;
  }
}

// Watches the whole records that the nodes of one run write. It looks only at the 32nd, 64th,
// 128th and so on, so it costs next to nothing.
class RecordGrowth {
 public:
  template <class Record>
  void OnWrite(const Record& record) {
    if (++writes_ == next_sample_) [[unlikely]]
      Sample(record);
  }
  // The largest field of records that are long and have kept growing; empty if there is none.
  std::string_view field() const { return field_; }

 private:
  static constexpr std::size_t kMinElements = 64;

  template <class Record>
  [[gnu::cold, gnu::noinline]] void Sample(const Record& record) {
    next_sample_ *= 2;
    std::size_t size = 0;
    std::string_view name = "the record";
    if constexpr (CallsWithFields<Record>) {
      static constexpr auto kNames = Record::FieldNames();
      const std::string_view* next = kNames.data();
      const auto look = [&](std::size_t of_field) {
        if (of_field > size) name = *next;
        size = std::max(size, of_field);
        ++next;
      };
      if (CountHashedElements(record) > 0)
        WithFields(record, [&](const auto&... field) { (look(CountHashedElements(field)), ...); });
    } else {
      size = CountHashedElements(record);
    }
    if (size >= kMinElements && largest_ > 0 && 2 * size >= 3 * largest_) field_ = name;
    largest_ = std::max(largest_, size);
  }

  std::size_t writes_ = 0;
  std::size_t next_sample_ = 32;
  std::size_t largest_ = 0;
  std::string_view field_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_TYPED_RECORD_SIZE_H_
