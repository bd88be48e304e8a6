// The system calls that take the same arguments as a function of the C library, and so have its
// handler. syscall() reaches them, and so do binaries.
#ifndef STAMPEDE_KERNEL_CALLS_SHARED_CALLS_H_
#define STAMPEDE_KERNEL_CALLS_SHARED_CALLS_H_

#include <array>
#include <cstdint>

#include "stampede/hosted/internal/calls.h"

namespace stampede::kernel {

// What lies behind an argument, for a program whose memory is in another process.
struct Argument {
  enum class Kind : std::uint8_t {
    kValue,
    kPath,
    kPathAt,  // the argument before it is the descriptor of a folder
    kIn,      // `size` bytes that the call reads
    kInOut,   // and may change
    kSet,     // of select; the first argument is the number of its bits
    // The next argument is the number of elements. Each has `size` bytes.
    kArrayIn,
    kArrayInOut,
    kArrayOut,  // the result says how many were filled
    kPartsIn,   // iovecs
    kPartsOut,
    kSizedOut,  // the next argument points at the size, before and after the call
    kMessageIn,
    kMessageOut,
  };
  Kind kind = Kind::kValue;
  std::uint16_t size = 0;
  bool may_be_null = false;
};

struct SharedCall {
  std::int64_t number = 0;
  const char* name = nullptr;
  hosted::internal::Call call{};
  std::array<Argument, 6> arguments = {};
};

// Null if the system call is not one of these.
const SharedCall* FindSharedCall(std::int64_t number);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_CALLS_SHARED_CALLS_H_
