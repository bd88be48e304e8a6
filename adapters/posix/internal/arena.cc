#include "stampede/posix/internal/arena.h"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cstring>
#include <mutex>
#include <sys/mman.h>
#include <utility>

#include "stampede/core/process/check.h"
#include "stampede/posix/internal/kernel_names.h"

namespace stampede::posix::internal {
namespace {

constexpr std::size_t kSlots = 256;
constexpr std::size_t kSlotSize = std::size_t{1} << 30;
constexpr std::size_t kGuard = 1 << 20;  // below the stack, and never mapped
constexpr std::size_t kHeapBegin = kGuard + Arena::kStackSize;
constexpr std::size_t kKeptHeap = 1 << 20;  // stays mapped between processes
constexpr std::uint16_t kInUse = 0xA110;
// As glibc has them with MALLOC_PERTURB_=165.
constexpr int kNewJunk = 0x5A;
constexpr int kFreedJunk = 0xA5;

// Only what is used is mapped, because hunts limit their address space.
struct Slot {
  bool taken = false;
  std::size_t mapped = kGuard;
};
std::mutex slots_mutex;
std::array<Slot, kSlots> slots;
std::atomic<std::uintptr_t> first_address = 0;

bool MapAt(std::uintptr_t address, std::size_t size) {
  void* const wanted = reinterpret_cast<void*>(address);  // NOLINT(performance-no-int-to-ptr)
  void* const got = mmap(wanted, size, PROT_READ | PROT_WRITE,
                         MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE, -1, 0);
  if (got != wanted && got != MAP_FAILED) munmap(got, size);
  return got == wanted;
}

// Linux maps nothing there by itself. The second is for processors with 39 bits of addresses.
std::uintptr_t FindFirstAddress() {
  for (const std::uintptr_t address : {0x2000'0000'0000u, 0x10'0000'0000u}) {
    if (MapAt(address - kGuard, kGuard)) return address;
  }
  STAMPEDE_CHECK(false, "there are free addresses for simulated processes");
  return 0;
}

// Multiples of 16 up to 512, then four sizes for each power of two.
std::size_t ClassOf(std::size_t size) {
  if (size <= 512) return (size + 15) / 16;
  const auto bits = static_cast<std::size_t>(std::bit_width(size - 1));
  return 33 + (bits - 10) * 4 + ((size - 1) >> (bits - 3) & 3);
}
std::size_t SizeOfClass(std::size_t number) {
  if (number <= 32) return number * 16;
  return (5 + (number - 33) % 4) << (7 + (number - 33) / 4);
}

}  // namespace

thread_local constinit Arena* current_arena = nullptr;

// It precedes each block. To AddressSanitizer it is the red zone between two blocks.
struct alignas(16) Arena::Header {
  Header* link = nullptr;  // in use: where the block's room begins; free: the next of its class
  std::uint32_t size = 0;
  std::uint16_t size_class = 0;
  std::uint16_t state = 0;
};

Arena::Arena(std::uint16_t node) : slot_(node) {
  const std::lock_guard lock(slots_mutex);
  if (first_address == 0) first_address = FindFirstAddress();
  if (slots[slot_].taken) {
    const auto free =
        std::find_if(slots.rbegin(), slots.rend(), [](const Slot& slot) { return !slot.taken; });
    STAMPEDE_CHECK(free != slots.rend(), "at most 256 simulated processes exist at once");
    slot_ = static_cast<std::size_t>(slots.rend() - free) - 1;
  }
  slots[slot_].taken = true;
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  base_ = reinterpret_cast<char*>(first_address +
                                  slot_ * kSlotSize);  // NOLINT(performance-no-int-to-ptr)
  next_ = base_ + kHeapBegin;
  STAMPEDE_CHECK(Carve(0) != nullptr, "there is memory for the stack of a simulated process");
}

Arena::~Arena() {
  Slot& slot = slots[slot_];
  Unpoison(base_ + kHeapBegin,
           static_cast<std::size_t>(next_ - base_) - kHeapBegin + sizeof(Header));
  if (constexpr std::size_t kKept = kHeapBegin + kKeptHeap; slot.mapped > kKept)
    munmap(base_ + kKept, std::exchange(slot.mapped, kKept) - kKept);
  const std::lock_guard lock(slots_mutex);
  slot.taken = false;
}

std::span<char> Arena::stack() const {
  return {base_ + kGuard, kStackSize};
}

bool Arena::Holds(const void* block) const {
  return base_ <= block && block < next_;
}

STAMPEDE_EARLY bool Arena::IsOfSome(const void* block) {
  const std::uintptr_t first = first_address.load(std::memory_order_relaxed);
  return first != 0 && reinterpret_cast<std::uintptr_t>(block) - first < kSlots * kSlotSize;
}

char* Arena::Carve(std::size_t size) {
  std::size_t& mapped = slots[slot_].mapped;
  const std::size_t end = static_cast<std::size_t>(next_ - base_) + size + sizeof(Header);
  if (end > mapped) {
    const std::size_t wanted = (end + kKeptHeap - 1) / kKeptHeap * kKeptHeap;
    if (wanted > kSlotSize ||
        !MapAt(reinterpret_cast<std::uintptr_t>(base_) + mapped, wanted - mapped))
      return nullptr;
    mapped = wanted;
  }
  Poison(next_, size + sizeof(Header));
  return std::exchange(next_, next_ + size);
}

[[gnu::no_sanitize_address]] void* Arena::Allocate(std::size_t size, std::size_t alignment) {
  if (size >= kSlotSize || alignment >= kSlotSize) return nullptr;
  const std::size_t padding = alignment > sizeof(Header) ? alignment : 0;
  const std::size_t size_class = ClassOf(std::max<std::size_t>(size, 1) + padding);
  Header* room = free_[size_class];
  if (room != nullptr) {
    free_[size_class] = room->link;
  } else {
    room = reinterpret_cast<Header*>(Carve(sizeof(Header) + SizeOfClass(size_class)));
    if (room == nullptr) return nullptr;
  }
  char* block = reinterpret_cast<char*>(room + 1);
  if (padding != 0) block += -reinterpret_cast<std::uintptr_t>(block) & (alignment - 1);
  Header* const header = reinterpret_cast<Header*>(block) - 1;
  header->link = room;
  header->size = static_cast<std::uint32_t>(size);
  header->size_class = static_cast<std::uint16_t>(size_class);
  header->state = kInUse;
  Unpoison(block, size);
  return std::memset(block, 0, size);
}

void* Arena::AllocateRaw(std::size_t size, std::size_t alignment) {
  void* const block = Allocate(size, alignment);
  return block != nullptr && has_junk ? std::memset(block, kNewJunk, size) : block;
}

[[gnu::no_sanitize_address]] std::size_t Arena::SizeOf(const void* block) {
  return (static_cast<const Header*>(block) - 1)->size;
}

[[gnu::no_sanitize_address]] void Arena::Recycle(Header* header) {
  Header*& first = free_[header->size_class];
  Header* const room = header->link;
  room->link = first;
  first = room;
}

[[gnu::no_sanitize_address]] bool Arena::Free(void* block) {
  Header* const header = static_cast<Header*>(block) - 1;
  if (header->state != kInUse) return false;
  header->state = 0;
  if (has_junk) std::memset(block, kFreedJunk, header->size);
  if (!HasAddressSanitizer()) {
    Recycle(header);
    return true;
  }
  constexpr std::size_t kMostInQuarantine = 1'024;
  Poison(block, header->size);
  quarantine_.push_back(header);
  if (quarantine_.size() < kMostInQuarantine) return true;
  for (std::size_t i = 0; i < kMostInQuarantine / 2; ++i) Recycle(quarantine_[i]);
  quarantine_.erase(quarantine_.begin(), quarantine_.begin() + kMostInQuarantine / 2);
  return true;
}

}  // namespace stampede::posix::internal
