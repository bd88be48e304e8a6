// The mixing function behind all fingerprints and keyed randomness. Its values are part of the
// format of traces and of golden fingerprints: changing a constant here changes every run.
#ifndef STAMPEDE_CORE_HASH_H_
#define STAMPEDE_CORE_HASH_H_

#include <cstdint>
#include <cstring>
#include <string_view>

namespace stampede {

__extension__ using Uint128 = unsigned __int128;

// Folds the 128-bit product of its (whitened) arguments. Fast (one multiplication) and good enough
// to draw decisions from; not cryptographic.
constexpr std::uint64_t Mix(std::uint64_t a, std::uint64_t b) {
  const Uint128 product = static_cast<Uint128>(a ^ 0x9E3779B97F4A7C15u) * (b ^ 0xD1B54A32D192ED03u);
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

// Accumulates a stable 64-bit fingerprint: same values in the same order, same result, on every
// compiler and in every process.
class Hasher {
 public:
  constexpr void Add(std::uint64_t word) {
    state_ = Mix(state_ ^ word, 0xA0761D6478BD642Fu + word);
  }

  void Add(std::string_view bytes) {
    Add(std::uint64_t{bytes.size()});
    std::uint64_t word = 0;
    for (; bytes.size() >= sizeof(word); bytes.remove_prefix(sizeof(word))) {
      std::memcpy(&word, bytes.data(), sizeof(word));
      Add(word);
    }
    if (bytes.empty()) return;
    word = 0;
    for (std::size_t i = bytes.size(); i-- > 0;)
      word = word << 8 | static_cast<unsigned char>(bytes[i]);
    Add(word);
  }

  constexpr std::uint64_t value() const { return state_; }

 private:
  std::uint64_t state_ = 0x2545F4914F6CDD1Du;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_HASH_H_
