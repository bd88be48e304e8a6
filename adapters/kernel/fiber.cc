#include "stampede/kernel/fiber.h"

#include <algorithm>
#include <boost/context/fiber.hpp>
#include <cxxabi.h>
#include <memory>
#include <new>
#include <utility>

#include "stampede/kernel/sanitizer.h"

namespace stampede::kernel {
namespace {

// The stack is the caller's. Boost has chosen the names.
struct GivenStack {
  boost::context::stack_context allocate() const {
    boost::context::stack_context context;
    context.size = stack.size();
    context.sp = stack.data() + stack.size();
    return context;
  }
  void deallocate(boost::context::stack_context&) const {}

  std::span<char> stack;
};

}  // namespace

// They are never destroyed. That would unwind the program's frames, which ends the process at the
// first function that is noexcept.
struct Fiber::Contexts {
  boost::context::fiber inside;
  boost::context::fiber outside;
};

Fiber::Contexts& Fiber::contexts() {
  static_assert(sizeof(Contexts) <= sizeof(contexts_));
  return *std::launder(reinterpret_cast<Contexts*>(contexts_));
}

Fiber::Fiber(std::span<char> stack, Body body, void* argument)
    : stack_(stack), lowest_(stack.data() + stack.size()) {
  const auto run = [this, body, argument](boost::context::fiber&& outside) {
    if (HasAddressSanitizer())
      __sanitizer_finish_switch_fiber(nullptr, &outer_bottom_, &outer_size_);
    contexts().outside = std::move(outside);
    body(argument);
    return std::move(contexts().outside);
  };
  new (contexts_) Contexts{{std::allocator_arg, GivenStack{stack}, run}, {}};
}

Fiber::~Fiber() {
  constexpr std::ptrdiff_t kBelowLowest = 4'096;
  const char* const begin = lowest_ - std::min(kBelowLowest, lowest_ - stack_.data());
  Unpoison(begin, static_cast<std::size_t>(stack_.data() + stack_.size() - begin));
}

void Fiber::Resume() {
  char* const handled = reinterpret_cast<char*>(abi::__cxa_get_globals());
  std::swap_ranges(std::begin(exceptions_), std::end(exceptions_), handled);
  void* fake_stack = nullptr;
  if (HasAddressSanitizer())
    __sanitizer_start_switch_fiber(&fake_stack, stack_.data(), stack_.size());
  contexts().inside = std::move(contexts().inside).resume();
  if (HasAddressSanitizer()) __sanitizer_finish_switch_fiber(fake_stack, nullptr, nullptr);
  std::swap_ranges(std::begin(exceptions_), std::end(exceptions_), handled);
}

void Fiber::Suspend() {
  lowest_ = static_cast<const char*>(__builtin_frame_address(0));
  void* fake_stack = nullptr;
  if (HasAddressSanitizer())
    __sanitizer_start_switch_fiber(&fake_stack, outer_bottom_, outer_size_);
  contexts().outside = std::move(contexts().outside).resume();
  if (HasAddressSanitizer())
    __sanitizer_finish_switch_fiber(fake_stack, &outer_bottom_, &outer_size_);
}

}  // namespace stampede::kernel
