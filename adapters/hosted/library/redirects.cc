#include "stampede/hosted/library/redirects.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <link.h>
#include <span>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <unistd.h>

namespace stampede::hosted::internal {
namespace {

// The executable's block of thread-local variables has the initialized ones first.
struct ThreadLocalLayout {
  std::ptrdiff_t from_anchor = 0;  // where the block begins, which is the same in each thread
  std::size_t data_size = 0;       // of the nodes' part
  std::size_t zeros_begin = 0;
  std::size_t zeros_size = 0;
  const char* image = nullptr;
  bool is_broken = false;
} layout;

thread_local volatile char anchor = 1;
thread_local Redirects* entered = nullptr;

std::uintptr_t AddressOf(const volatile void* pointer) {
  return reinterpret_cast<std::uintptr_t>(pointer);
}
template <class T>
T* At(std::int64_t address) {
  return reinterpret_cast<T*>(address);  // NOLINT(performance-no-int-to-ptr)
}
char* ThreadLocalBlock() {
  return At<char>(static_cast<std::int64_t>(AddressOf(&anchor)) + layout.from_anchor);
}

// GCC 12 compiles std::swap_ranges to a loop over single bytes, and this runs twice in each call of
// a library.
void SwapBytes(char* one, char* other, std::size_t size) {
  constexpr std::size_t kPiece = 16;
  for (; size >= kPiece; size -= kPiece, one += kPiece, other += kPiece) {
    std::array<char, kPiece> kept;
    std::memcpy(kept.data(), one, kPiece);
    std::memcpy(one, other, kPiece);
    std::memcpy(other, kept.data(), kPiece);
  }
  std::swap_ranges(one, one + size, other);
}

struct Streams {
  FILE* out;
  FILE* errors;
};
const Streams kRealStreams = {stdout, stderr};

}  // namespace

bool GiveNodesThreadLocalsBefore(const void* data, const void* zeros) {
  dl_phdr_info program{};
  dl_iterate_phdr(
      [](dl_phdr_info* info, std::size_t, void* first) {
        *static_cast<dl_phdr_info*>(first) = *info;
        return 1;
      },
      &program);
  const std::uintptr_t block = AddressOf(program.dlpi_tls_data);
  layout.is_broken = true;
  for (const auto& segment : std::span(program.dlpi_phdr, program.dlpi_phnum)) {
    const std::uintptr_t zeros_begin = block + segment.p_filesz;
    if (segment.p_type != PT_TLS || AddressOf(data) < block ||
        AddressOf(&anchor) < AddressOf(data) || AddressOf(zeros) < zeros_begin ||
        std::min(AddressOf(&entered), AddressOf(&current_simulator)) < AddressOf(zeros))
      continue;
    layout = {static_cast<std::ptrdiff_t>(block - AddressOf(&anchor)), AddressOf(data) - block,
              segment.p_filesz, AddressOf(zeros) - zeros_begin,
              At<char>(static_cast<std::int64_t>(program.dlpi_addr + segment.p_vaddr))};
  }
  return !layout.is_broken;
}

Redirects::Redirects(Env& env) : env_(env) {
  if (layout.image != nullptr) thread_locals_.assign(layout.image, layout.data_size);
  thread_locals_.append(layout.zeros_size, '\0');
}

void Redirects::SwapThreadLocals() {
  char* const block = ThreadLocalBlock();
  SwapBytes(block, thread_locals_.data(), layout.data_size);
  SwapBytes(block + layout.zeros_begin, thread_locals_.data() + layout.data_size,
            layout.zeros_size);
}

// The C library writes its streams without a call that could be overridden, so they are replaced.
void Redirects::Enter() {
  static const Streams streams = [] {
    const auto open = [](FILE* real) {
      FILE* const stream = fopencookie(real, "w", {nullptr, WriteStream, nullptr, nullptr});
      if (stream != nullptr) setvbuf(stream, nullptr, _IONBF, 0);
      return stream == nullptr ? real : stream;
    };
    return Streams{open(kRealStreams.out), open(kRealStreams.errors)};
  }();
  stdout = streams.out;
  stderr = streams.errors;
  SwapThreadLocals();
  entered = this;
  current_simulator = Simulate;
}

void Redirects::Leave() {
  current_simulator = nullptr;
  entered = nullptr;
  SwapThreadLocals();
  stdout = kRealStreams.out;
  stderr = kRealStreams.errors;
}

// Another thread may print while this one has replaced the streams.
ssize_t Redirects::WriteStream(void* real, const char* data, std::size_t size) {
  if (entered == nullptr)
    return static_cast<ssize_t>(std::fwrite(data, 1, size, static_cast<FILE*>(real)));
  entered->Print({data, size});
  return static_cast<ssize_t>(size);
}

void Redirects::Print(std::string_view text) {
  if (!env_.Logs()) return;
  for (const char letter : text) letter == '\n' ? Flush() : line_.push_back(letter);
}

void Redirects::Flush() {
  if (!line_.empty()) env_.Log("{}", std::exchange(line_, {}));
}

void Redirects::DestroyThreadLocals() {
  while (!destructors_.empty()) {
    const auto [destroy, object] = destructors_.back();
    destructors_.pop_back();
    destroy(object);
  }
}

std::int64_t Redirects::Simulate(Call call, const Arguments& arguments) {
  current_simulator = nullptr;
  const std::int64_t result = entered->Answer(call, arguments);
  current_simulator = Simulate;
  return result;
}

std::int64_t Redirects::FillRandom(std::int64_t buffer, std::int64_t size) {
  for (std::int64_t done = 0; done < size; done += 8) {
    const std::uint64_t bits = env_.Random();
    std::memcpy(At<char>(buffer + done), &bits,
                static_cast<std::size_t>(std::min<std::int64_t>(size - done, 8)));
  }
  return size;
}

std::int64_t Redirects::Answer(Call call, const Arguments& arguments) {
  // A node's clock starts at any value, and libraries expect a date.
  const std::int64_t now = env_.Now().microseconds() + Seconds(1'700'000'000).microseconds();
  const auto [a, b, c, d, e, f, g] = arguments;
  const bool is_console =
      static_cast<int>(a) == STDOUT_FILENO || static_cast<int>(a) == STDERR_FILENO;
  if (layout.is_broken && (KindOf(call) == CallKind::kRandom || call == Call::k_syscall))
    return CallOrRefuse(call, arguments);
  switch (call) {
    case Call::k_rand:
    case Call::k_random:
    case Call::k_lrand48: return env_.Random(0, INT32_MAX);
    case Call::k_mrand48: return env_.Random(INT32_MIN, INT32_MAX);
    case Call::k_arc4random:
    case Call::k_random_device: return env_.Random(0, UINT32_MAX);
    case Call::k_arc4random_uniform:
      return env_.Random(0, std::max<std::int64_t>(static_cast<std::uint32_t>(a), 1) - 1);
    case Call::k_drand48:
      return std::bit_cast<std::int64_t>(static_cast<double>(env_.Random() >> 11) * 0x1p-53);
    case Call::k_getrandom: return FillRandom(a, b);
    case Call::k_getentropy:
    case Call::k_arc4random_buf: return FillRandom(a, b) - b;
    case Call::k_syscall:
      if (a == SYS_getrandom) return FillRandom(b, c);
      break;
    case Call::k_clock_gettime:
      *At<timespec>(b) = {now / 1'000'000, now % 1'000'000 * 1'000};
      return 0;
    case Call::k_gettimeofday:
      if (a != 0) *At<timeval>(a) = {now / 1'000'000, now % 1'000'000};
      return 0;
    case Call::k_time:
      if (a != 0) *At<time_t>(a) = now / 1'000'000;
      return now / 1'000'000;
    case Call::k_write:
      if (!is_console) break;
      Print({At<char>(b), static_cast<std::size_t>(c)});
      return c;
    case Call::k_writev: {
      if (!is_console) break;
      std::size_t size = 0;
      for (const iovec& part : std::span(At<iovec>(b), static_cast<std::uint32_t>(c))) {
        Print({static_cast<const char*>(part.iov_base), part.iov_len});
        size += part.iov_len;
      }
      return static_cast<std::int64_t>(size);
    }
    case Call::k___cxa_thread_atexit_impl:
      if (AddressOf(At<char>(b)) - AddressOf(ThreadLocalBlock()) >=
          layout.zeros_begin + layout.zeros_size)
        break;
      destructors_.emplace_back(At<void(void*)>(a), At<void>(b));
      return 0;
    default: break;
  }
  return CallOrRefuse(call, arguments);
}

}  // namespace stampede::hosted::internal
