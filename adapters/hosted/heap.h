// Heap: per-node memory for C libraries that accept a custom allocator.
#ifndef STAMPEDE_HOSTED_HEAP_H_
#define STAMPEDE_HOSTED_HEAP_H_

#include <cstddef>
#include <cstdint>

namespace stampede::hosted {

// Owns all memory that a library allocates in one node. A crash frees it all at once, like a power
// failure, so the library need not be closed and may be in mid-operation. Each incarnation of a
// node has its own heap. The static functions use the heap of the node that is taking a step.
class Heap {
 public:
  // Like calloc, realloc and free. New memory is zeroed, so that bytes which a library leaves
  // uninitialized are the same in every process. REQUIRES: a hosted node is taking a step.
  static void* Allocate(std::size_t size);
  static void* Reallocate(void* block, std::size_t size);
  static void Free(void* block);

  // Variants for allocator hooks whose first argument is a user-data pointer.
  static void* HookMalloc(void*, std::size_t size) { return Allocate(size); }
  static void* HookCalloc(void*, std::size_t n, std::size_t size) {
    return size != 0 && n > SIZE_MAX / size ? nullptr : Allocate(n * size);
  }
  static void* HookRealloc(void*, void* block, std::size_t size) { return Reallocate(block, size); }
  static void HookFree(void*, void* block) { Free(block); }

  Heap() = default;
  Heap(const Heap&) = delete;
  Heap& operator=(const Heap&) = delete;
  ~Heap();

  // Makes this the current heap of the calling thread.
  void Use();

 private:
  struct Block;
  Block* blocks_ = nullptr;  // head of the list of allocated blocks
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_HEAP_H_
