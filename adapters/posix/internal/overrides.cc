// The definitions that take the place of the C library's in a program with the simulated libc: all
// calls of hosted/internal/call_list.h, and those that allocate.
#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstring>
#include <new>
#include <unistd.h>
#include <utility>

#include "stampede/hosted/internal/call_list.h"
#include "stampede/posix/internal/arena.h"
#include "stampede/posix/internal/kernel_names.h"
#include "stampede/posix/internal/library_heap.h"
#include "stampede/posix/internal/linked_process.h"

// They are strong, unlike those of hosted/, so that they win over a sanitizer that is linked in.
#define STAMPEDE_OVERRIDE_STRONGLY(name, kind) \
  asm(STAMPEDE_OVERRIDE(".globl", name, StampedeCall_##name));
STAMPEDE_WATCHED_CALLS(STAMPEDE_OVERRIDE_STRONGLY)
STAMPEDE_HARMLESS_CALLS(STAMPEDE_OVERRIDE_STRONGLY)
#define STAMPEDE_ALIAS_STRONGLY(name, call) \
  asm(STAMPEDE_OVERRIDE(".globl", name, StampedeCall_##call));
STAMPEDE_WATCHED_ALIASES(STAMPEDE_ALIAS_STRONGLY)
STAMPEDE_HARMLESS_ALIASES(STAMPEDE_ALIAS_STRONGLY)

// NOLINTBEGIN: the C library and the sanitizers have chosen these names and types.
extern "C" {
void* __libc_malloc(std::size_t);
void* __libc_calloc(std::size_t, std::size_t);
void* __libc_realloc(void*, std::size_t);
void* __libc_memalign(std::size_t, std::size_t);
void __libc_free(void*);
[[gnu::weak]] void* __interceptor_malloc(std::size_t);
[[gnu::weak]] void* __interceptor_calloc(std::size_t, std::size_t);
[[gnu::weak]] void* __interceptor_realloc(void*, std::size_t);
[[gnu::weak]] void* __interceptor_memalign(std::size_t, std::size_t);
[[gnu::weak]] void __interceptor_free(void*);
void* dlsym(void*, const char*) noexcept;
}

#define STAMPEDE_REAL(name) \
  (&__interceptor_##name != nullptr ? __interceptor_##name : __libc_##name)
// NOLINTEND

namespace stampede::posix::internal {
namespace {

// The arena allocates for its own lists.
class WithoutArena {
 public:
  WithoutArena() = default;
  WithoutArena(const WithoutArena&) = delete;
  WithoutArena& operator=(const WithoutArena&) = delete;
  ~WithoutArena() { current_arena = arena_; }
  Arena* operator->() const { return arena_; }
  Arena& operator*() const { return *arena_; }

 private:
  Arena* const arena_ = std::exchange(current_arena, nullptr);
};

// Returns the block, which was allocated outside of any process.
STAMPEDE_EARLY void* Noted(void* block, std::size_t size, const void* caller) {
  if (block != nullptr && IsInTheCLibrary(caller)) NoteLibraryBlock(block, size, caller, nullptr);
  return block;
}

STAMPEDE_EARLY void FreeReal(void* block) {
  ForgetLibraryBlock(block);
  STAMPEDE_REAL(free)(block);
}

void* AllocateInside(std::size_t size, std::size_t alignment, const void* caller) {
  const WithoutArena arena;
  if (!IsInTheCLibrary(caller)) {
    void* const block = arena->AllocateRaw(size, alignment);
    if (block == nullptr) errno = ENOMEM;
    return block;
  }
  void* const block = STAMPEDE_REAL(memalign)(alignment, size);
  if (block == nullptr) return nullptr;
  NoteLibraryBlock(block, size, caller, &*arena);
  return std::memset(block, 0, size);
}

// Returns false if the block is not in use. `caller` is null for operator delete.
bool FreeBeyondArena(void* block, const void* caller, const Arena& arena) {
  if (Arena::IsOfSome(block)) return true;
  auto& freed = LinkedProcess::Running().freed_library_blocks;
  if (IsInTheCLibrary(caller) || IsLibraryBlockOf(block, arena)) {
    if (!IsInTheCLibrary(caller)) freed.insert(block);
    FreeReal(block);
    return true;
  }
  if (caller != nullptr && freed.contains(block) && !IsLibraryBlock(block)) return false;
  // Any other block was allocated before the process, by a constructor of a shared library. Each
  // process of the program starts with a pointer to it, so it stays.
  return !IsStaticMemory(block);
}

void FreeInside(void* block, const void* caller) {
  const WithoutArena arena;
  if (arena->Holds(block) ? arena->Free(block) : FreeBeyondArena(block, caller, *arena)) return;
  const Outside outside;
  LinkedProcess::Running().Fail("the program frees only memory that is in use");
}

STAMPEDE_EARLY void Free(void* block, const void* caller) {
  if (block == nullptr) return;
  if (current_arena != nullptr) return FreeInside(block, caller);
  if (!Arena::IsOfSome(block)) FreeReal(block);
}

STAMPEDE_EARLY void* AllocateAligned(std::size_t alignment, std::size_t size, const void* caller) {
  if (current_arena == nullptr)
    return Noted(STAMPEDE_REAL(memalign)(alignment, size), size, caller);
  return AllocateInside(size, alignment, caller);
}

std::size_t SizeOfAny(void* block) {
  if (Arena::IsOfSome(block)) return Arena::SizeOf(block);
  const WithoutArena to_look_it_up;
  static const auto real = reinterpret_cast<std::size_t (*)(void*)>(
      dlsym(reinterpret_cast<void*>(-1), "malloc_usable_size"));  // NOLINT: RTLD_NEXT
  return real(block);
}

void* New(std::size_t size, std::size_t alignment) {
  while (true) {
    void* const block = current_arena != nullptr ? AllocateInside(size, alignment, nullptr)
                        : alignment <= 16        ? STAMPEDE_REAL(malloc)(size)
                                                 : STAMPEDE_REAL(memalign)(alignment, size);
    if (block != nullptr) return block;
    if (std::get_new_handler() == nullptr) throw std::bad_alloc();
    std::get_new_handler()();
  }
}

void* NewOrNull(std::size_t size, std::size_t alignment) noexcept {
  try {
    return New(size, alignment);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

}  // namespace

// LinkedProcess refers to it, so that the linker takes this file wherever it takes that one.
void LinkOverrides() {}

}  // namespace stampede::posix::internal

// NOLINTBEGIN
namespace overrides = stampede::posix::internal;
#define STAMPEDE_CALLER __builtin_return_address(0)

extern "C" {

STAMPEDE_EARLY void* malloc(std::size_t size) noexcept {
  if (overrides::current_arena == nullptr)
    return overrides::Noted(STAMPEDE_REAL(malloc)(size), size, STAMPEDE_CALLER);
  return overrides::AllocateInside(size, 16, STAMPEDE_CALLER);
}
STAMPEDE_EARLY void* calloc(std::size_t count, std::size_t size) noexcept {
  if (overrides::current_arena == nullptr)
    return overrides::Noted(STAMPEDE_REAL(calloc)(count, size), count * size, STAMPEDE_CALLER);
  std::size_t all = 0;
  if (__builtin_mul_overflow(count, size, &all)) return nullptr;
  void* const block = overrides::AllocateInside(all, 16, STAMPEDE_CALLER);
  return block == nullptr ? nullptr : std::memset(block, 0, all);
}
STAMPEDE_EARLY void* realloc(void* block, std::size_t size) noexcept {
  const bool is_inside = overrides::current_arena != nullptr;
  if (!is_inside && !overrides::Arena::IsOfSome(block)) {
    overrides::ForgetLibraryBlock(block);
    return overrides::Noted(STAMPEDE_REAL(realloc)(block, size), size, STAMPEDE_CALLER);
  }
  void* moved = nullptr;
  if (size != 0 || block == nullptr) {
    moved = is_inside ? overrides::AllocateInside(size, 16, STAMPEDE_CALLER)
                      : STAMPEDE_REAL(malloc)(size);
    if (moved == nullptr || block == nullptr) return moved;
    std::memcpy(moved, block, std::min(size, overrides::SizeOfAny(block)));
  }
  overrides::Free(block, STAMPEDE_CALLER);
  return moved;
}
STAMPEDE_EARLY void free(void* block) noexcept {
  overrides::Free(block, STAMPEDE_CALLER);
}
STAMPEDE_EARLY void* memalign(std::size_t alignment, std::size_t size) noexcept {
  return overrides::AllocateAligned(alignment, size, STAMPEDE_CALLER);
}
STAMPEDE_EARLY void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  return overrides::AllocateAligned(alignment, size, STAMPEDE_CALLER);
}
void* valloc(std::size_t size) noexcept {
  return overrides::AllocateAligned(static_cast<std::size_t>(getpagesize()), size, STAMPEDE_CALLER);
}
STAMPEDE_EARLY int posix_memalign(void** block, std::size_t alignment, std::size_t size) noexcept {
  if (alignment < sizeof(void*) || (alignment & (alignment - 1)) != 0) return EINVAL;
  void* const found = overrides::AllocateAligned(alignment, size, STAMPEDE_CALLER);
  if (found == nullptr) return ENOMEM;
  *block = found;
  return 0;
}
std::size_t malloc_usable_size(void* block) noexcept {
  return block == nullptr ? 0 : overrides::SizeOfAny(block);
}

}  // extern "C"

// Those of a sanitizer would not call malloc.
#define STAMPEDE_DEFINE_OPERATORS(new_, delete_)                                               \
  void* operator new_(std::size_t size) {                                                      \
    return overrides::New(size, 16);                                                           \
  }                                                                                            \
  void* operator new_(std::size_t size, std::align_val_t to) {                                 \
    return overrides::New(size, static_cast<std::size_t>(to));                                 \
  }                                                                                            \
  void* operator new_(std::size_t size, const std::nothrow_t&) noexcept {                      \
    return overrides::NewOrNull(size, 16);                                                     \
  }                                                                                            \
  void* operator new_(std::size_t size, std::align_val_t to, const std::nothrow_t&) noexcept { \
    return overrides::NewOrNull(size, static_cast<std::size_t>(to));                           \
  }                                                                                            \
  void operator delete_(void* block) noexcept {                                                \
    overrides::Free(block, nullptr);                                                           \
  }                                                                                            \
  void operator delete_(void* block, std::size_t) noexcept {                                   \
    overrides::Free(block, nullptr);                                                           \
  }                                                                                            \
  void operator delete_(void* block, std::align_val_t) noexcept {                              \
    overrides::Free(block, nullptr);                                                           \
  }                                                                                            \
  void operator delete_(void* block, std::size_t, std::align_val_t) noexcept {                 \
    overrides::Free(block, nullptr);                                                           \
  }
STAMPEDE_DEFINE_OPERATORS(new, delete)
STAMPEDE_DEFINE_OPERATORS(new[], delete[])
// NOLINTEND
