// Arena: the stack and the heap of one process. A crash drops both at once, so no destructor of the
// program has to run. Its addresses are the same in every run, and so is the order of pointers.
#ifndef STAMPEDE_POSIX_INTERNAL_ARENA_H_
#define STAMPEDE_POSIX_INTERNAL_ARENA_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stampede::posix::internal {

class Arena {
 public:
  static constexpr std::size_t kStackSize = 8 << 20;  // as Linux gives a main thread

  // Takes the addresses that belong to this node, unless another run has them.
  explicit Arena(std::uint16_t node);
  Arena(const Arena&) = delete;
  Arena& operator=(const Arena&) = delete;
  ~Arena();

  std::span<char> stack() const;

  // Returns zeroed memory, or null if the heap would exceed about 1 GiB.
  void* Allocate(std::size_t size, std::size_t alignment = 16);
  // Like Allocate, for malloc: the memory holds junk if `has_junk`, as does freed memory.
  void* AllocateRaw(std::size_t size, std::size_t alignment);
  bool has_junk = false;
  // Returns false if the block is not in use. REQUIRES: Holds(block).
  bool Free(void* block);
  bool Holds(const void* block) const;
  // Whether the block lies in any arena, and its size if so.
  static bool IsOfSome(const void* block);
  static std::size_t SizeOf(const void* block);

 private:
  struct Header;
  static constexpr std::size_t kClasses = 128;

  char* Carve(std::size_t size);
  void Recycle(Header* header);

  std::size_t slot_ = 0;
  char* base_ = nullptr;
  char* next_ = nullptr;  // where the heap has never been used
  std::array<Header*, kClasses> free_{};
  std::vector<Header*> quarantine_;  // under AddressSanitizer, freed blocks wait here
};

// The arena of the program that runs on this thread; null while other code runs.
extern thread_local constinit Arena* current_arena;

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_ARENA_H_
