// The queue of future events, ordered by virtual time.
#ifndef STAMPEDE_SIM_ENGINE_EVENT_QUEUE_H_
#define STAMPEDE_SIM_ENGINE_EVENT_QUEUE_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/engine/type_numbers.h"

namespace stampede {

enum class EventKind : std::uint32_t { kMessage, kTimer, kBoot, kInvoke, kWindow, kDisk };

// One scheduled event, 16 bytes. Events of the same time are ordered by `tie`, a keyed hash of the
// event's name, so removing one event does not reorder the others. Equal ties are ordered by kind
// and index, which identify the message, timer or node.
class Scheduled {
 public:
  static constexpr int kTieBits = 20;
  static constexpr std::int64_t kMostTime = kMaxDuration.microseconds();  // no later event is taken

  // A sentinel that sorts after all events.
  constexpr Scheduled() = default;
  // REQUIRES: 0 <= at, and index < 2^28. Only the low 20 bits of `tie` are used.
  constexpr Scheduled(Time at, std::uint32_t tie, EventKind kind, std::uint32_t index)
      : key_(static_cast<std::uint64_t>(at.microseconds())),
        event_(std::uint64_t{tie & ((1u << kTieBits) - 1)} << 32 |
               static_cast<std::uint32_t>(kind) << kIndexBits | index) {}

  Time at() const { return Time(static_cast<std::int64_t>(key_)); }
  std::uint32_t tie() const { return static_cast<std::uint32_t>(event_ >> 32); }
  EventKind kind() const {
    return static_cast<EventKind>(static_cast<std::uint32_t>(event_) >> kIndexBits);
  }
  std::uint32_t index() const {
    return static_cast<std::uint32_t>(event_) & ((1u << kIndexBits) - 1);
  }

  friend bool operator<(const Scheduled& a, const Scheduled& b) {
    // Branch-free, because a branch here would be unpredictable.
    return (Uint128{a.key_} << 64 | a.event_) < (Uint128{b.key_} << 64 | b.event_);
  }

 private:
  friend class EventQueue;
  static constexpr int kIndexBits = 28;

  std::uint64_t key_ = ~std::uint64_t{0};    // the time
  std::uint64_t event_ = ~std::uint64_t{0};  // the tie, the kind and the index
};

// Most events are messages, which are due before nearly all timers. So a short sorted array holds
// the earliest events: inserting a message moves few entries, and popping moves none. A heap holds
// the rest, so that a large cluster still takes logarithmic time.
class EventQueue {
 public:
  // Empties the queue. Ties are drawn under `salt`.
  void Start(std::uint64_t salt) {
    near_size_ = 0;
    far_.clear();
    salt_ = salt;
    borrowed_ = internal::BorrowedTypeNumbers::Current();
  }

  bool empty() const { return near_size_ == 0; }
  std::size_t size() const { return near_size_ + far_.size(); }

  // REQUIRES for both: not empty.
  const Scheduled& top() const { return near_[near_size_]; }
  void Pop() {
    if (--near_size_ == 0 && !far_.empty()) [[unlikely]]
      BringNear();
  }

  // What stands for the name in random draws.
  std::uint64_t KeyOf(std::uint64_t packed_name) const {
    if (borrowed_ != nullptr) [[unlikely]]
      return borrowed_->Repack(packed_name);
    return packed_name;
  }
  // The random draw for the named event. It determines the tie and, for a message, the latency.
  std::uint64_t DrawOf(std::uint64_t packed_name) const { return Draw(salt_, KeyOf(packed_name)); }

  // The tie of an event other than a window.
  std::uint32_t TieOf(std::uint64_t packed_name) const {
    return (static_cast<std::uint32_t>(DrawOf(packed_name)) | 1u) &
           ((1u << Scheduled::kTieBits) - 1);
  }

  void Schedule(Time at, std::uint64_t packed_name, EventKind kind, std::uint32_t index) {
    ScheduleDrawn(at, DrawOf(packed_name), kind, index);
  }
  // Only a window has tie zero, so it begins before all other events of the same time.
  [[gnu::always_inline]] void ScheduleDrawn(Time at, std::uint64_t draw, EventKind kind,
                                            std::uint32_t index) {
    const std::uint32_t tie =
        kind == EventKind::kWindow ? 0 : static_cast<std::uint32_t>(draw) | 1u;
    Push({at, tie, kind, index});
  }

  [[gnu::always_inline]] void Push(Scheduled event) {
    if (near_size_ == kMostNear) [[unlikely]]
      MakeRoom();
    if (!far_.empty() && far_.front() < event) [[unlikely]]
      return PushFar(event);
    Scheduled* hole = &near_[++near_size_];
#pragma GCC unroll 4
    for (; hole[-1].key_ < event.key_; --hole) *hole = hole[-1];
    for (; hole[-1].key_ == event.key_ && hole[-1].event_ < event.event_; --hole) *hole = hole[-1];
    *hole = event;
  }

 private:
  static constexpr std::size_t kMostNear = 128;
  static constexpr auto kLater = [](const Scheduled& a, const Scheduled& b) { return b < a; };

  [[gnu::noinline]] void PushFar(Scheduled event) {
    far_.push_back(event);
    std::push_heap(far_.begin(), far_.end(), kLater);
  }
  [[gnu::noinline]] void MakeRoom() {
    constexpr std::size_t kMoved = kMostNear / 4;
    for (std::size_t i = 1; i <= kMoved; ++i) PushFar(near_[i]);
    std::copy(near_.begin() + 1 + kMoved, near_.end(), near_.begin() + 1);
    near_size_ -= kMoved;
  }
  [[gnu::noinline]] void BringNear() {
    near_size_ = std::min(far_.size(), kMostNear / 2);
    for (std::size_t i = near_size_; i > 0; --i) {
      std::pop_heap(far_.begin(), far_.end(), kLater);
      near_[i] = far_.back();
      far_.pop_back();
    }
  }

  std::uint64_t salt_ = 0;
  const internal::BorrowedTypeNumbers* borrowed_ = nullptr;
  std::size_t near_size_ = 0;  // 0 only if `far_` is empty
  // Sorted with the earliest event last. Entry 0 is a sentinel that ends the insertion loop.
  std::array<Scheduled, 1 + kMostNear> near_;
  std::vector<Scheduled> far_;  // a heap; none of its events is earlier than any in `near_`
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_EVENT_QUEUE_H_
