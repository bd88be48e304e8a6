// Tables that the threads of a search share. Each distinct value gets a number, and is looked up by
// its fingerprint.
#ifndef STAMPEDE_EXPLORE_INTERNAL_TABLES_H_
#define STAMPEDE_EXPLORE_INTERNAL_TABLES_H_

#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/hash.h"
#include "stampede/explore/internal/spill.h"

namespace stampede::internal {

// A fingerprint of 128 bits.
using Print = Uint128;

constexpr std::uint64_t LowOf(Print print) {
  return static_cast<std::uint64_t>(print);
}
constexpr std::uint64_t HighOf(Print print) {
  return static_cast<std::uint64_t>(print >> 64);
}

template <class... Ts>
Print PrintOf(const Ts&... values) {
  Hasher low;
  Hasher high;
  high.Add(std::uint64_t{1});
  (AddFingerprint(low, values), ...);
  (AddFingerprint(high, values), ...);
  return Print{high.value()} << 64 | low.value();
}

// The contribution of the part at `place` to a combined fingerprint. A combined fingerprint is the
// sum over its parts, so updating one part costs two additions.
constexpr Print Part(std::uint64_t place, Print print) {
  return Print{Mix(HighOf(print), 2 * place + 1)} << 64 | Mix(LowOf(print), 2 * place + 2);
}

// A list that can grow while other threads read it, because elements never move. One thread calls
// Make() for a number, and other threads may learn that number only afterwards.
template <class T>
class StableList {
 public:
  StableList() = default;
  StableList(const StableList&) = delete;
  StableList& operator=(const StableList&) = delete;
  ~StableList() {
    for (std::size_t i = 0; i < kChunks; ++i) {
      if (chunks_[i] == nullptr) continue;
      std::destroy_n(chunks_[i].load(), kFirst << i);
      TableAllocator<T>().deallocate(chunks_[i], kFirst << i);
    }
  }

  T& operator[](std::uint64_t number) const {
    const Place place(number);
    return chunks_[place.chunk].load(std::memory_order_acquire)[place.offset];
  }
  T& Make(std::uint64_t number) {
    const Place place(number);
    auto& chunk = chunks_[place.chunk];
    if (chunk.load(std::memory_order_acquire) == nullptr) {
      const std::lock_guard lock(mutex_);
      if (chunk == nullptr) {
        T* const elements = TableAllocator<T>().allocate(kFirst << place.chunk);
        std::uninitialized_default_construct_n(elements, kFirst << place.chunk);
        chunk.store(elements, std::memory_order_release);
      }
    }
    return (*this)[number];
  }

 private:
  static constexpr std::uint64_t kFirst = 256;  // size of the first chunk; each next one doubles
  struct Place {
    explicit Place(std::uint64_t number)
        : chunk(static_cast<std::size_t>(std::bit_width(number + kFirst) - std::bit_width(kFirst))),
          offset(number + kFirst - (kFirst << chunk)) {}
    std::size_t chunk;
    std::uint64_t offset;
  };
  static constexpr std::size_t kChunks = 26;  // enough for 32-bit numbers

  std::array<std::atomic<T*>, kChunks> chunks_{};
  std::mutex mutex_;
};

// A thread-safe hash table. An Entry has a `key`, a member `bool used`, and a static Hash(key)
// whose bits are all well mixed.
template <class Entry>
class SharedTable {
 public:
  using Key = decltype(Entry::key);

  // Calls visit(entry, is_new) with the entry for `key`, while no other thread can access that
  // entry. In a new entry only the key is set.
  template <class Visit>
  void At(const Key& key, Visit&& visit) {
    const std::uint64_t hash = Entry::Hash(key);
    Shard& shard = shards_[hash >> (64 - kShardBits)];
    const std::lock_guard lock(shard.mutex);
    if (4 * (shard.used + 1) > 3 * shard.entries.size()) Grow(shard);
    Entry& entry = Find(shard.entries, key, hash);
    const bool is_new = !entry.used;
    if (is_new) {
      entry.key = key;
      entry.used = true;
      ++shard.used;
    }
    visit(entry, is_new);
  }

  // Prefetches the slot of `key`. If the shard grows meanwhile, that is useless but harmless.
  void Prefetch(const Key& key) const {
    const std::uint64_t hash = Entry::Hash(key);
    const Shard& shard = shards_[hash >> (64 - kShardBits)];
    const std::size_t at = hash & shard.mask.load(std::memory_order_acquire);
    __builtin_prefetch(shard.first.load(std::memory_order_relaxed) + at);
  }

 private:
  static constexpr int kShardBits = 6;
  struct Shard {
    std::mutex mutex;
    Table<Entry> entries;
    std::size_t used = 0;
    // The address and index mask of `entries`, for readers without the lock.
    std::atomic<const Entry*> first = nullptr;
    std::atomic<std::size_t> mask = 0;
  };

  static Entry& Find(Table<Entry>& entries, const Key& key, std::uint64_t hash) {
    const std::size_t mask = entries.size() - 1;
    std::size_t at = hash & mask;
    while (entries[at].used && !(entries[at].key == key)) at = (at + 1) & mask;
    return entries[at];
  }
  static void Grow(Shard& shard) {
    Table<Entry> entries(shard.entries.empty() ? 4 : 2 * shard.entries.size());
    for (const Entry& entry : shard.entries) {
      if (entry.used) Find(entries, entry.key, Entry::Hash(entry.key)) = entry;
    }
    shard.entries = std::move(entries);
    shard.first = shard.entries.data();
    shard.mask = shard.entries.size() - 1;
  }

  std::array<Shard, 1 << kShardBits> shards_;
};

// Assigns numbers to fingerprints, starting at 0.
class Numbering {
 public:
  // The number of `print`. Calls visit(number, is_new) first, while holding the entry's lock.
  template <class Visit>
  std::uint32_t Find(Print print, Visit&& visit) {
    std::uint32_t number = 0;
    table_.At({LowOf(print), HighOf(print)}, [&](Entry& entry, bool is_new) {
      if (is_new) entry.number = size_.fetch_add(1, std::memory_order_relaxed);
      number = entry.number;
      visit(number, is_new);
    });
    return number;
  }
  void Prefetch(Print print) const { table_.Prefetch({LowOf(print), HighOf(print)}); }
  std::uint32_t size() const { return size_.load(std::memory_order_relaxed); }

 private:
  struct Entry {
    struct Halves {
      std::uint64_t low = 0;
      std::uint64_t high = 0;
      friend bool operator==(const Halves&, const Halves&) = default;
    };
    Halves key;
    std::uint32_t number = 0;
    bool used = false;
    static std::uint64_t Hash(const Halves& key) { return key.low; }
  };

  SharedTable<Entry> table_;
  std::atomic<std::uint32_t> size_{0};
};

// Values by number, each kept once.
template <class T>
class Values {
 public:
  // The number of the value with this fingerprint. If it is new, make(number) creates the value.
  template <class Make>
  std::uint32_t Find(Print print, Make&& make) {
    return numbers_.Find(print, [&](std::uint32_t number, bool is_new) {
      if (is_new) stored_.Make(number) = {print, std::make_unique<const T>(make(number))};
    });
  }
  const T& operator[](std::uint32_t number) const { return *stored_[number].value; }
  Print print(std::uint32_t number) const { return stored_[number].print; }
  std::uint32_t size() const { return numbers_.size(); }

 private:
  struct Stored {
    Print print;
    std::unique_ptr<const T> value;
  };
  Numbering numbers_;
  StableList<Stored> stored_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_TABLES_H_
