// Calls with several buffers, as calls with one.
#ifndef STAMPEDE_KERNEL_CALLS_BUFFERS_H_
#define STAMPEDE_KERNEL_CALLS_BUFFERS_H_

#include <algorithm>
#include <cstring>
#include <span>
#include <string_view>
#include <sys/uio.h>

#include "absl/functional/function_ref.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

// Valid until the next call.
inline std::string_view Gather(Process& process, std::span<const iovec> parts) {
  process.gathered().clear();
  for (const iovec& part : parts)
    process.gathered().append(static_cast<const char*>(part.iov_base), part.iov_len);
  return process.gathered();
}

// Spreads what `read` gives over the parts.
inline Result Scatter(Process& process, std::span<const iovec> parts,
                      absl::FunctionRef<Result(std::span<char>)> read) {
  if (parts.size() == 1) return read({static_cast<char*>(parts[0].iov_base), parts[0].iov_len});
  std::size_t size = 0;
  for (const iovec& part : parts) size += part.iov_len;
  process.gathered().resize(size);
  const Result result = read(process.gathered());
  std::string_view left = std::string_view(process.gathered())
                              .substr(0, static_cast<std::size_t>(std::max<Result>(result, 0)));
  for (const iovec& part : parts)
    left.remove_prefix(left.copy(static_cast<char*>(part.iov_base), part.iov_len));
  return result;
}

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_CALLS_BUFFERS_H_
