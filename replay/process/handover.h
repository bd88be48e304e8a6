// The best result so far of a child process, which stays when the child is killed.
#ifndef STAMPEDE_REPLAY_PROCESS_HANDOVER_H_
#define STAMPEDE_REPLAY_PROCESS_HANDOVER_H_

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/replay/process/shared_memory.h"

namespace stampede::internal {

// Create it before the fork. Children at any depth may then write, one at a time, and may be
// killed at any moment. The parent therefore never has to wait for them after an interrupt.
class Handover {
 public:
  // A scenario of this size has some 50,000 steps.
  static constexpr std::size_t kMaxBytes = std::size_t{4} << 20;

  // Replaces the result, unless the present one costs less or `text` exceeds kMaxBytes.
  void Offer(std::uint64_t cost, std::string_view text) const {
    const std::uint64_t count = shared_->count;
    if (text.size() > kMaxBytes || (count > 0 && shared_->slots[count % 2].cost < cost)) return;
    Slot& spare = shared_->slots[(count + 1) % 2];
    spare.cost = cost;
    spare.size = text.copy(spare.text.data(), text.size());
    shared_->count = count + 1;
  }

  std::optional<std::string> Best() const {
    // A grandchild outlives its killed parent by a moment, and may still write.
    while (const std::uint64_t count = shared_->count) {
      const Slot& slot = shared_->slots[count % 2];
      std::string text(slot.text.data(), slot.size);
      if (shared_->count == count) return text;
    }
    return std::nullopt;
  }

 private:
  struct Slot {
    std::uint64_t cost;
    std::size_t size;
    std::array<char, kMaxBytes> text;
  };
  // The result is in slots[count % 2]. A writer fills the other slot and only then counts it.
  struct Shared {
    Shared() : count(0) {}  // leaves the slots untouched, so that they take no memory
    std::atomic<std::uint64_t> count;
    std::array<Slot, 2> slots;
  };

  SharedMemory<Shared> shared_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_HANDOVER_H_
