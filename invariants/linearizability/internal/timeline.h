// The data structures of OnlineChecker's search: when each operation was open, which operations are
// abandoned, and which configurations are dead.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_TIMELINE_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_TIMELINE_H_

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <utility>
#include <vector>

#include "absl/container/inlined_vector.h"
#include "stampede/core/hash.h"
#include "stampede/invariants/linearizability/model.h"

namespace stampede::linearizability {

// A growable set of small numbers. The first 64 bits are stored inline, which is enough for most
// sets; the rest are on the heap. Missing words count as zero.
class Bits {
 public:
  Bits() = default;
  // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): it loses track of the unique_ptr
  Bits(const Bits& other) : first_(other.first_), rest_(Copied(other)) {}
  Bits(Bits&&) noexcept = default;
  Bits& operator=(const Bits& other) {
    first_ = other.first_;
    if (rest_ != nullptr || other.rest_ != nullptr) rest_ = Copied(other);
    return *this;
  }
  Bits& operator=(Bits&&) noexcept = default;
  ~Bits() = default;

  void Set(std::size_t bit) {
    if (bit < 64) [[likely]] {
      first_ |= Mask(bit);
    } else {
      SetInRest(bit);
    }
  }
  void Clear(std::size_t bit) {
    if (bit < 64) [[likely]] {
      first_ &= ~Mask(bit);
    } else {
      ClearInRest(bit);
    }
  }
  void Clear() {
    first_ = 0;
    rest_.reset();
  }

  bool Test(std::size_t bit) const { return (word(bit / 64) & Mask(bit)) != 0; }

  std::size_t words() const { return rest_ == nullptr ? 1 : 1 + rest_->size(); }
  std::uint64_t word(std::size_t i) const {
    if (i == 0) return first_;
    return i < words() ? (*rest_)[i - 1] : 0;
  }

  // The smallest number that is not in the set.
  std::size_t FirstFree() const {
    std::size_t i = 0;
    while (~word(i) == 0) ++i;
    return i * 64 + static_cast<std::size_t>(std::countr_one(word(i)));
  }

  // Calls visit(number) for all numbers of `set` that are not in `without`, in order. The sets may
  // change meanwhile; a word is read once.
  template <class Visit>
  static void ForEachWithout(const Bits& set, const Bits& without, Visit visit) {
    for (std::size_t i = 0; i < set.words(); ++i) {
      for (std::uint64_t rest = set.word(i) & ~without.word(i); rest != 0; rest &= rest - 1) {
        visit(i * 64 + static_cast<std::size_t>(std::countr_zero(rest)));
      }
    }
  }

  bool IsSubsetOf(const Bits& other) const {
    if ((first_ & ~other.first_) != 0) return false;
    for (std::size_t i = 1; i < words(); ++i) {
      if ((word(i) & ~other.word(i)) != 0) return false;
    }
    return true;
  }
  friend bool operator==(const Bits& a, const Bits& b) {
    if (a.rest_ == nullptr && b.rest_ == nullptr) return a.first_ == b.first_;
    return a.IsSubsetOf(b) && b.IsSubsetOf(a);
  }

  std::uint64_t Hash(std::uint64_t key) const {
    key = Mix(key, first_);
    for (std::size_t i = 1; i < words(); ++i) {
      if (word(i) != 0) key = Mix(key + i, word(i));
    }
    return key;
  }

 private:
  using Words = std::vector<std::uint64_t>;

  static std::uint64_t Mask(std::size_t bit) { return std::uint64_t{1} << (bit % 64); }
  static std::unique_ptr<Words> Copied(const Bits& other) {
    return other.rest_ == nullptr ? nullptr : std::make_unique<Words>(*other.rest_);
  }
  // Not inlined, so that the common case stays a few instructions.
  [[gnu::noinline]] void SetInRest(std::size_t bit) {
    if (rest_ == nullptr) rest_ = std::make_unique<Words>();
    if (bit / 64 > rest_->size()) rest_->resize(bit / 64, 0);
    (*rest_)[bit / 64 - 1] |= Mask(bit);
  }
  [[gnu::noinline]] void ClearInRest(std::size_t bit) {
    if (bit / 64 < words()) (*rest_)[bit / 64 - 1] &= ~Mask(bit);
  }

  std::uint64_t first_ = 0;
  std::unique_ptr<Words> rest_;  // null while the first word is enough
};

using Index = std::uint32_t;
inline constexpr Index kNoIndex = std::numeric_limits<Index>::max();

// The operations of one history in real time, and which of them are placed in the order that the
// search is trying.
//
// Time is counted in answers. An operation that was invoked after i answers follows the operations
// with answers 0 to i - 1, and is concurrent with the operations that were open at the same time.
// The frontier is the first answer whose operation is unplaced. All operations answered before the
// frontier are placed, and none invoked after it can be. So the frontier and the placed operations
// that are open at it determine the whole placed set. Each open operation has a lane: a small
// number that is unique while the operation is open.
template <class Operation, class Observation>
class Timeline {
 public:
  struct Entry {
    Operation operation;
    Observation seen;            // valid once the operation is answered
    Index invoked;               // how many answers came before its invocation
    Index returned = kNoIndex;   // number of its answer
    Index position = kNoIndex;   // the search node at which it is placed
    Index next_here = kNoIndex;  // links the reads of a node
    Index lane;
    bool read = false;       // leaves every state as it is (once answered: with that answer)
    bool abandoned = false;  // will not be answered, and has left the timeline
  };

  void Clear() {
    entries_.clear();
    answers_.clear();
    frontier_ = 0;
    lanes_.clear();
    open_.Clear();
    placed_.Clear();
    entered_ = 0;
  }

  // Invoke, Return and Abandon REQUIRE that the frontier is at the end.
  Index Invoke(const Operation& operation, bool read) {
    const auto lane = static_cast<Index>(open_.FirstFree());
    if (lane == lanes_.size()) lanes_.push_back(kNoIndex);
    const auto id = static_cast<Index>(entries_.size());
    Entry& entry = entries_.emplace_back();
    entry.operation = operation;
    entry.invoked = frontier();
    entry.lane = lane;
    entry.read = read;
    lanes_[lane] = id;
    open_.Set(lane);
    ++entered_;
    return id;
  }
  void Return(Index id, const Observation& seen, bool read) {
    Entry& entry = entries_[id];
    entry.seen = seen;
    entry.returned = returns();
    entry.read = read;
    answers_.push_back({id, 0});
  }
  void Abandon(Index id) {
    Leave(entries_[id]);
    entries_[id].abandoned = true;
    entries_[id].position = kNoIndex;
  }

  Entry& at(Index id) { return entries_[id]; }
  const Entry& at(Index id) const { return entries_[id]; }
  Index operations() const { return static_cast<Index>(entries_.size()); }
  Index returns() const { return static_cast<Index>(answers_.size()); }
  Index frontier() const { return frontier_; }
  bool complete() const { return frontier() == returns(); }
  // The number of operations invoked up to the frontier. These have the lowest ids.
  Index entered() const { return entered_; }
  // The operation that got answer number `number`.
  Index returned(Index number) const { return answers_[number].id; }

  // The lanes of the operations that are open at the frontier, and of the placed ones among them.
  const Bits& open() const { return open_; }
  const Bits& placed() const { return placed_; }
  Index InLane(std::size_t lane) const { return lanes_[lane]; }

  // The first position that real time allows for the operation. REQUIRES: invoked <= frontier.
  Index Floor(const Entry& entry) const {
    return entry.invoked == 0 ? 0 : answers_[entry.invoked - 1].highest;
  }

  // Places an operation that is open at the frontier.
  void Place(Entry& entry, Index position) {
    entry.position = position;
    placed_.Set(entry.lane);
  }
  // Undoes Place. The caller must then Rewind to entry.returned or earlier.
  void Unplace(Entry& entry) {
    entry.position = kNoIndex;
    if (entry.returned >= frontier()) placed_.Clear(entry.lane);
  }

  // Advances the frontier past all placed operations. Returns whether it moved.
  bool Advance() {
    bool moved = false;
    while (!complete()) {
      const Entry& entry = entries_[answers_[frontier_].id];
      if (entry.position == kNoIndex) break;
      Pass(entry);
      while (entered_ < entries_.size() && entries_[entered_].invoked == frontier()) {
        Enter(entered_++);
      }
      moved = true;
    }
    return moved;
  }

  // Advance() for the answer just reported. Its operation must be placed, it must be the last
  // answer, and nothing may have been invoked after it.
  void PassLast(const Entry& entry) { Pass(entry); }

  // Moves the frontier back.
  void Rewind(Index frontier) {
    while (frontier_ > frontier) {
      while (entered_ > 0 && entries_[entered_ - 1].invoked == frontier_) {
        Leave(entries_[--entered_]);
      }
      Enter(answers_[--frontier_].id);
    }
  }

  std::size_t bytes() const {
    return entries_.size() * sizeof(Entry) + answers_.size() * sizeof(Answer) +
           lanes_.size() * sizeof(Index);
  }

 private:
  struct Answer {
    Index id;       // the operation
    Index highest;  // highest position up to this answer; valid before the frontier
  };

  // Moves the frontier past its answer, whose operation is placed.
  void Pass(const Entry& entry) {
    Leave(entry);
    const Index before = frontier_ == 0 ? 0 : answers_[frontier_ - 1].highest;
    answers_[frontier_++].highest = std::max(before, entry.position);
  }
  void Enter(Index id) {
    const Entry& entry = entries_[id];
    if (entry.abandoned) return;
    lanes_[entry.lane] = id;
    open_.Set(entry.lane);
    if (entry.position != kNoIndex) placed_.Set(entry.lane);
  }
  void Leave(const Entry& entry) {
    if (entry.abandoned) return;
    open_.Clear(entry.lane);
    placed_.Clear(entry.lane);
  }

  std::vector<Entry> entries_;   // in the order of their invocations
  std::vector<Answer> answers_;  // in the order of the answers
  Index frontier_ = 0;
  std::vector<Index> lanes_;  // the operation in each lane that is set in open_
  Bits open_;
  Bits placed_;
  Index entered_ = 0;  // operations invoked up to the frontier
};

// Operations that will never be answered. Each may take effect at any point after its invocation,
// or never. Equal operations form a kind and are interchangeable. So only the number that took
// effect is kept for each kind, and the earliest invocation is used first.
template <class Operation>
class Abandoned {
 public:
  void Clear() {
    kinds_.clear();
    used_.Clear();
    count_ = 0;
  }

  // Adds an operation that was invoked after `invoked` answers, and returns its kind. O(kinds).
  std::size_t Add(const Operation& operation, std::uint32_t invoked) {
    std::size_t kind = 0;
    while (kind < kinds_.size() && !IsSameOperation(kinds_[kind].operation, operation)) ++kind;
    if (kind == kinds_.size()) kinds_.emplace_back().operation = operation;
    auto& order = kinds_[kind].invoked;
    order.insert(std::upper_bound(order.begin(), order.end(), invoked), invoked);
    kinds_[kind].bits.push_back(count_++);
    return kind;
  }

  std::size_t kinds() const { return kinds_.size(); }
  const Operation& operation(std::size_t kind) const { return kinds_[kind].operation; }

  // Whether one more of the kind may take effect before answer number `frontier`.
  bool IsAvailable(std::size_t kind, std::uint32_t frontier) const {
    const Kind& which = kinds_[kind];
    return which.used < which.invoked.size() && which.invoked[which.used] <= frontier;
  }
  // How many of the kind have not taken effect.
  std::size_t unused(std::size_t kind) const {
    return kinds_[kind].invoked.size() - kinds_[kind].used;
  }
  // Marks one more operation of the kind as having taken effect. REQUIRES: unused(kind) > 0.
  void Use(std::size_t kind) { used_.Set(kinds_[kind].bits[kinds_[kind].used++]); }
  // Undoes the last Use(kind). REQUIRES: there was one.
  void Unuse(std::size_t kind) { used_.Clear(kinds_[kind].bits[--kinds_[kind].used]); }

  // One bit for each operation that took effect. Equal counts for all kinds give equal bits.
  const Bits& used() const { return used_; }

  // Restores a set that used() returned earlier.
  void Restore(const Bits& used) {
    used_ = used;
    for (Kind& kind : kinds_) {
      kind.used = 0;
      while (kind.used < kind.bits.size() && used.Test(kind.bits[kind.used])) ++kind.used;
    }
  }
  // Marks all operations as invoked before any answer. Call when the timeline restarts.
  void Age() {
    for (Kind& kind : kinds_) std::fill(kind.invoked.begin(), kind.invoked.end(), 0);
  }

  std::size_t bytes() const { return kinds_.size() * sizeof(Kind) + count_ * 8; }

 private:
  struct Kind {
    Operation operation;
    absl::InlinedVector<std::uint32_t, 4> invoked;  // invocation times, sorted
    absl::InlinedVector<std::uint32_t, 4> bits;  // in used_: bits[i] is set when i + 1 took effect
    std::size_t used = 0;
  };

  std::vector<Kind> kinds_;
  Bits used_;
  std::uint32_t count_ = 0;
};

// A point in a search, with everything that the rest of the search depends on. The placed
// operations are those answered before `frontier`, those in the lanes `placed`, and the abandoned
// ones in `used`.
template <class State>
struct Configuration {
  std::uint32_t frontier = 0;
  State state;
  Bits placed;
  Bits used;
};

// Configurations from which no order was found. A configuration that used more abandoned operations
// than a dead one and is otherwise equal has no more orders, and counts as contained.
//
// A hash table with open addressing; configurations with equal hashes are compared in full.
template <class State>
class DeadSet {
 public:
  DeadSet() { Clear(); }

  void Clear() {
    records_.clear();
    slots_.assign(kFewestSlots, 0);
    long_words_ = 0;
  }

  // Whether the set has this configuration, or one that differs only by using a subset of `used`.
  // `hash` covers every field except `used`.
  bool Contains(std::uint64_t hash, std::uint32_t frontier, const State& state, const Bits& placed,
                const Bits& used) const {
    for (std::size_t i = hash & Mask(); slots_[i] != 0; i = (i + 1) & Mask()) {
      const Record& record = records_[slots_[i] - 1];
      // Many records can differ only in `used`, and a user's state may be slow to compare.
      if (record.hash == hash && record.is.used.IsSubsetOf(used) &&
          record.is.frontier == frontier && record.is.placed == placed &&
          record.is.state == state) {
        return true;
      }
    }
    return false;
  }

  // REQUIRES: the configuration is not contained.
  void Insert(std::uint64_t hash, Configuration<State> configuration) {
    if ((records_.size() + 1) * 2 > slots_.size()) Grow();
    long_words_ += configuration.placed.words() + configuration.used.words() - 2;
    records_.push_back({hash, std::move(configuration)});
    Link(records_.size());
  }

  std::size_t size() const { return records_.size(); }
  std::size_t bytes() const {
    return records_.size() * sizeof(Record) + slots_.size() * sizeof(std::uint32_t) +
           long_words_ * sizeof(std::uint64_t);
  }

 private:
  static constexpr std::size_t kFewestSlots = 64;

  struct Record {
    std::uint64_t hash;
    Configuration<State> is;
  };

  std::size_t Mask() const { return slots_.size() - 1; }

  void Link(std::size_t number) {
    std::size_t i = records_[number - 1].hash & Mask();
    while (slots_[i] != 0) i = (i + 1) & Mask();
    slots_[i] = static_cast<std::uint32_t>(number);
  }

  void Grow() {
    slots_.assign(slots_.size() * 2, 0);
    for (std::size_t number = 1; number <= records_.size(); ++number) Link(number);
  }

  std::vector<Record> records_;
  std::vector<std::uint32_t> slots_;  // numbers of records, from 1; 0 is free
  std::size_t long_words_ = 0;        // heap words of the bit sets in records_
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_TIMELINE_H_
