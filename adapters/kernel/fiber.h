// Fiber: a function on a stack of its own, which can be left in the middle and for good.
#ifndef STAMPEDE_KERNEL_FIBER_H_
#define STAMPEDE_KERNEL_FIBER_H_

#include <cstddef>
#include <span>

namespace stampede::kernel {

class Fiber {
 public:
  using Body = void (*)(void* argument);

  // `body` must not return.
  Fiber(std::span<char> stack, Body body, void* argument);
  Fiber(const Fiber&) = delete;
  Fiber& operator=(const Fiber&) = delete;
  // Abandons the stack: nothing on it is destroyed.
  ~Fiber();

  // From outside: runs the body until it suspends.
  void Resume();
  // From inside.
  void Suspend();

 private:
  struct Contexts;
  Contexts& contexts();

  const std::span<char> stack_;
  alignas(void*) char contexts_[2 * sizeof(void*)] = {};
  // The exceptions that the side which does not run is handling: the ABI's __cxa_eh_globals.
  char exceptions_[sizeof(void*) + sizeof(unsigned)] = {};
  // For AddressSanitizer.
  const void* outer_bottom_ = nullptr;
  std::size_t outer_size_ = 0;
  const char* lowest_ = nullptr;  // of the frames that are in use
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_FIBER_H_
