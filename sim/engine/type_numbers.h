// Latencies, ties and random bits are drawn from the packed name of an input, which holds the
// number of its message type or timer. A type that is declared in front of others therefore changes
// every run. To follow a run of another build, the World draws with that build's numbers.
#ifndef STAMPEDE_SIM_ENGINE_TYPE_NUMBERS_H_
#define STAMPEDE_SIM_ENGINE_TYPE_NUMBERS_H_

#include <array>
#include <cstdint>
#include <span>
#include <string>

namespace stampede {

struct Vocabulary;

namespace internal {

// While this object lives, the runs that begin on this thread use the other build's numbers.
class BorrowedTypeNumbers {
 public:
  // `messages` and `timers` are the other build's names, in its order.
  BorrowedTypeNumbers(const Vocabulary& own, std::span<const std::string> messages,
                      std::span<const std::string> timers);
  BorrowedTypeNumbers(const BorrowedTypeNumbers&) = delete;
  BorrowedTypeNumbers& operator=(const BorrowedTypeNumbers&) = delete;
  ~BorrowedTypeNumbers();

  // Null if this thread has none.
  static const BorrowedTypeNumbers* Current();

  // The name as the other build packs it.
  std::uint64_t Repack(std::uint64_t packed_name) const;

 private:
  std::array<std::uint8_t, 256> messages_;
  std::array<std::uint8_t, 256> timers_;
  const BorrowedTypeNumbers* const outer_;
};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_TYPE_NUMBERS_H_
