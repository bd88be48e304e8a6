// Hash tables: an index of items that are stored elsewhere, and a table of states.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_HASH_SLOTS_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_HASH_SLOTS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace stampede::linearizability {

// Maps hashes to item numbers, with open addressing and linear probing. The table is split into
// parts that grow one at a time, so growing needs almost no extra memory. A search can therefore
// use its whole memory limit without exceeding it. Numbers are below 2^40 - 1.
class HashSlots {
 public:
  // The number of an item that has this hash and for which `is_it(number)` is true.
  template <class IsIt>
  std::optional<std::uint64_t> Find(std::uint64_t hash, IsIt is_it) const {
    const std::vector<std::uint64_t>& slots = parts_[PartOf(hash)].slots;
    if (slots.empty()) return std::nullopt;
    for (std::size_t at = hash & (slots.size() - 1); slots[at] != 0;
         at = (at + 1) & (slots.size() - 1)) {
      if ((slots[at] & kTag) != (hash & kTag)) continue;
      const std::uint64_t number = (slots[at] & ~kTag) - 1;
      if (is_it(number)) return number;
    }
    return std::nullopt;
  }

  // `hash_of(number)` returns the hash of an item inserted earlier; its low 32 bits are enough.
  // REQUIRES: the item is not in the table.
  template <class HashOf>
  void Insert(std::uint64_t hash, std::uint64_t number, HashOf hash_of) {
    Part& part = parts_[PartOf(hash)];
    if (++part.count * 2 > part.slots.size()) Grow(part, hash_of);
    Link(part.slots, hash, number);
    ++size_;
  }

  std::size_t size() const { return size_; }
  std::size_t bytes() const { return slots_ * sizeof(std::uint64_t); }

 private:
  static constexpr std::size_t kParts = 64;
  static constexpr std::size_t kFewest = 16;  // slots of a part
  // A slot holds number + 1, and in its high bits the high bits of the hash. 0 marks a free slot.
  static constexpr std::uint64_t kTag = std::uint64_t{0xFFFFFF} << 40;

  struct Part {
    std::vector<std::uint64_t> slots;
    std::size_t count = 0;
  };

  // Uses hash bits that are in neither the tag nor the slot index, which uses the lowest 32.
  static std::size_t PartOf(std::uint64_t hash) { return hash >> 33 & (kParts - 1); }

  static void Link(std::vector<std::uint64_t>& slots, std::uint64_t hash, std::uint64_t number) {
    std::size_t at = hash & (slots.size() - 1);
    while (slots[at] != 0) at = (at + 1) & (slots.size() - 1);
    slots[at] = (hash & kTag) | (number + 1);
  }

  template <class HashOf>
  void Grow(Part& part, HashOf hash_of) {
    const std::size_t size = part.slots.empty() ? kFewest : 2 * part.slots.size();
    slots_ += size - part.slots.size();
    std::vector<std::uint64_t> old(size, 0);
    old.swap(part.slots);
    for (const std::uint64_t slot : old) {
      const std::uint64_t number = (slot & ~kTag) - 1;
      if (slot != 0) Link(part.slots, (slot & kTag) | (hash_of(number) & 0xFFFF'FFFF), number);
    }
  }

  std::array<Part, kParts> parts_;
  std::size_t slots_ = 0;  // total over all parts
  std::size_t size_ = 0;
};

// Estimates a vector's heap memory. As in common allocators, an allocation has a header and is
// rounded up.
template <class T>
std::size_t AllocatedBy(const std::vector<T>& items) {
  return (items.size() * sizeof(T) + 8 + 15) / 16 * 16;
}

// States of an object, each kept once, and numbered from 0. `HashOf` is a function object.
template <class State, class HashOf>
class StateTable {
 public:
  explicit StateTable(HashOf hash_of = HashOf()) : hash_of_(std::move(hash_of)) {}

  // `allocated` is the heap memory that the state owns.
  std::uint32_t NumberOf(const State& state, std::size_t allocated = 0) {
    const std::uint64_t hash = hash_of_(state);
    const auto known = numbers_.Find(hash, [&](std::uint64_t id) { return states_[id] == state; });
    if (known.has_value()) return static_cast<std::uint32_t>(*known);
    numbers_.Insert(hash, states_.size(),
                    [this](std::uint64_t id) { return hash_of_(states_[id]); });
    states_.push_back(state);
    allocated_ += allocated;
    return static_cast<std::uint32_t>(states_.size() - 1);
  }
  const State& operator[](std::uint32_t number) const { return states_[number]; }

  std::size_t bytes() const {
    return states_.size() * sizeof(State) + allocated_ + numbers_.bytes();
  }

 private:
  HashOf hash_of_;
  std::deque<State> states_;  // a deque grows without copying
  HashSlots numbers_;         // index of states_
  std::size_t allocated_ = 0;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_HASH_SLOTS_H_
