// The interface of AddressSanitizer. Its functions are null in a program without it.
#ifndef STAMPEDE_KERNEL_SANITIZER_H_
#define STAMPEDE_KERNEL_SANITIZER_H_

#include <cstddef>

// NOLINTBEGIN: the sanitizer has chosen these names.
extern "C" {
[[gnu::weak]] void __asan_poison_memory_region(const volatile void* begin, std::size_t size);
[[gnu::weak]] void __asan_unpoison_memory_region(const volatile void* begin, std::size_t size);
[[gnu::weak]] void __sanitizer_start_switch_fiber(void** fake_stack, const void* bottom,
                                                  std::size_t size);
[[gnu::weak]] void __sanitizer_finish_switch_fiber(void* fake_stack, const void** old_bottom,
                                                   std::size_t* old_size);
[[gnu::weak]] void __lsan_disable();
[[gnu::weak]] void __lsan_enable();
}
// NOLINTEND

// For what a sanitizer calls while it sets itself up: it allocates and frees then.
#define STAMPEDE_EARLY __attribute__((no_sanitize("address", "thread", "undefined")))

namespace stampede::kernel {

inline bool HasAddressSanitizer() {
  return &__asan_poison_memory_region != nullptr;
}
inline void Poison(const void* begin, std::size_t size) {
  if (HasAddressSanitizer()) __asan_poison_memory_region(begin, size);
}
inline void Unpoison(const void* begin, std::size_t size) {
  if (HasAddressSanitizer()) __asan_unpoison_memory_region(begin, size);
}

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_SANITIZER_H_
