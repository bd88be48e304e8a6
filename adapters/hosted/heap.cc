#include "stampede/hosted/heap.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>

#include "stampede/core/process/check.h"

namespace stampede::hosted {

// Each block is a separate malloc, so that sanitizers can check the library's use of it.
struct alignas(std::max_align_t) Heap::Block {
  Block* next = nullptr;
  Block** link = nullptr;  // the pointer that points to this block
  std::size_t size = 0;
};

namespace {
thread_local Heap* current = nullptr;
}  // namespace

void Heap::Use() {
  current = this;
}

void* Heap::Allocate(std::size_t size) {
  STAMPEDE_CHECK(current != nullptr, "a heap is used in steps of hosted nodes");
  if (size > SIZE_MAX - sizeof(Block)) return nullptr;
  // Uses malloc and memset, because calloc in glibc 2.36 bypasses the thread cache of small blocks.
  auto* block = static_cast<Block*>(std::malloc(sizeof(Block) + size));
  if (block == nullptr) return nullptr;
  std::memset(static_cast<void*>(block + 1), 0, size);
  block->size = size;
  block->next = current->blocks_;
  block->link = &current->blocks_;
  if (block->next != nullptr) block->next->link = &block->next;
  current->blocks_ = block;
  return block + 1;
}

void* Heap::Reallocate(void* block, std::size_t size) {
  void* const larger = Allocate(size);
  if (block == nullptr || larger == nullptr) return larger;
  std::memcpy(larger, block, std::min(size, (static_cast<Block*>(block) - 1)->size));
  Free(block);
  return larger;
}

void Heap::Free(void* block) {
  if (block == nullptr) return;
  Block* const whole = static_cast<Block*>(block) - 1;
  *whole->link = whole->next;
  if (whole->next != nullptr) whole->next->link = whole->link;
  std::free(whole);
}

Heap::~Heap() {
  while (blocks_ != nullptr) {
    Block* const next = blocks_->next;
    std::free(blocks_);
    blocks_ = next;
  }
  if (current == this) current = nullptr;
}

}  // namespace stampede::hosted
