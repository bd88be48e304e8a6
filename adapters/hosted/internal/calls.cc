#include "stampede/hosted/internal/calls.h"

#include <alloca.h>
#include <atomic>
#include <bit>
#include <cerrno>
#include <cstdarg>
#include <cstring>
#include <ctime>
#include <dlfcn.h>
#include <netdb.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <type_traits>
#include <utility>

#include "stampede/hosted/internal/sanitizers.h"
#include "stampede/hosted/internal/system_calls.h"
#include "stampede/hosted/real_world.h"

namespace stampede::hosted::internal {
namespace {

// NOLINTBEGIN(readability-identifier-naming,bugprone-macro-parentheses)
#define STAMPEDE_CLAIM_kClock(name) "hosted code reads no real clock: " #name "()", -1
#define STAMPEDE_CLAIM_kRandom(name) "hosted code reads no real random numbers: " #name "()", 1
#define STAMPEDE_CLAIM_kThread(name) "hosted code starts no thread: " #name "()", EAGAIN
#define STAMPEDE_CLAIM_kSleep(name) "hosted code waits for no real time or signal: " #name "()", 0
#define STAMPEDE_CLAIM_kProcess(name) "hosted code touches no other process: " #name "()", -1
#define STAMPEDE_CLAIM_kProcessPointer(name) "hosted code touches no other process: " #name "()", 0
#define STAMPEDE_CLAIM_kFile(name) "hosted code touches no real file: " #name "()", -1
#define STAMPEDE_CLAIM_kFilePointer(name) "hosted code touches no real file: " #name "()", 0
#define STAMPEDE_CLAIM_kNetwork(name) "hosted code uses no real network: " #name "()", -1
#define STAMPEDE_CLAIM_kNetworkPointer(name) "hosted code uses no real network: " #name "()", 0
#define STAMPEDE_CLAIM_kDescriptor(name) "hosted code uses no real descriptor: " #name "()", -1
#define STAMPEDE_CLAIM_kRaw(name) "", -1
#define STAMPEDE_CLAIM_kLeaves(name) nullptr, 0
#define STAMPEDE_CLAIM_kHarmless(name) nullptr, 0
#define STAMPEDE_DESCRIBE(name, kind) \
  {"__interceptor_" #name, CallKind::kind, STAMPEDE_CLAIM_##kind(name)},
// NOLINTEND(readability-identifier-naming,bugprone-macro-parentheses)

// A refused call returns a constant, so that the run with the violation is reproducible.
constexpr struct {
  const char* interceptor;  // the name of a sanitizer's definition, which ends with the call's own
  CallKind kind;
  const char* claim;
  std::int64_t refused;
} kCalls[kCallCount] = {STAMPEDE_WATCHED_CALLS(STAMPEDE_DESCRIBE) STAMPEDE_HARMLESS_CALLS(
    STAMPEDE_DESCRIBE){"__interceptor__ZNSt13random_device9_M_getvalEv", CallKind::kRandom,
                       "hosted code reads no real random numbers: std::random_device", 0x55555555}};

// Before glibc 2.36, dlsym gives the oldest version of a function, which for these behaves
// otherwise.
const char* VersionOf(Call call) {
  switch (call) {
    case Call::k_pthread_cond_wait:
    case Call::k_pthread_cond_timedwait: return "GLIBC_2.3.2";
    case Call::k_realpath: return "GLIBC_2.3";
    case Call::k_posix_spawn:
    case Call::k_posix_spawnp: return "GLIBC_2.15";
    default: return nullptr;
  }
}

// Finds the definition that the override hides: a sanitizer's, or else the C library's. A sanitizer
// may be setting itself up, so this calls nothing that one intercepts, such as strlen.
void* HiddenDefinition(Call call) {
  void* found = dlsym(RTLD_DEFAULT, kCalls[static_cast<std::size_t>(call)].interceptor);
  if (found == nullptr && VersionOf(call) != nullptr)
    found = dlvsym(RTLD_NEXT, NameOf(call), VersionOf(call));
  if (found == nullptr) found = dlsym(RTLD_NEXT, NameOf(call));
  // Since glibc 2.33 the forms of stat with an x serve old libraries only, and dlsym hides them.
  for (const char* const version : {"GLIBC_2.2.5", "GLIBC_2.4", "GLIBC_2.17"}) {
    if (found == nullptr) found = dlvsym(RTLD_NEXT, NameOf(call), version);
  }
  return found;
}

template <class T>
T* PointerIn(std::int64_t argument) {
  return reinterpret_cast<T*>(argument);  // NOLINT(performance-no-int-to-ptr)
}

bool StaysInside(Call call, const Arguments& arguments) {
  switch (call) {
    case Call::k_syscall: return IsHarmless(arguments[0], &arguments[1]);
    case Call::k_mmap:
    case Call::k_mmap64: return IsHarmless(SYS_mmap, arguments.data());
    case Call::k_close: return IsHarmless(SYS_close, arguments.data());
    case Call::k_write:
    case Call::k_writev: return IsHarmless(SYS_write, arguments.data());
    case Call::k_ioctl:
    case Call::k_fstat:
    case Call::k_fstat64:
    case Call::k___fxstat:
    case Call::k___fxstat64: {
      const bool has_version = call == Call::k___fxstat || call == Call::k___fxstat64;
      return IsHarmless(SYS_ioctl, &arguments[has_version ? 1 : 0]);  // standard output or error
    }
    default: return KindOf(call) == CallKind::kHarmless;
  }
}

std::int64_t Refuse(Call call, const Arguments& arguments) {
  RealCallWatch::Refuses(call == Call::k_syscall ? ClaimOfSystemCall(arguments[0]) : ClaimOf(call));
  const auto fill = [&](std::size_t which, int byte, std::size_t size) {
    if (arguments[which] != 0) std::memset(PointerIn<char>(arguments[which]), byte, size);
    return 0;
  };
  errno = EPERM;
  switch (call) {
    case Call::k_clock_gettime: return fill(1, 0, sizeof(timespec));
    case Call::k_timespec_get: return fill(0, 0, sizeof(timespec)) + TIME_UTC;
    case Call::k_gettimeofday: return fill(0, 0, sizeof(timeval));
    case Call::k_time: return fill(0, 0, sizeof(time_t));
    case Call::k_getrandom:
      return fill(0, 1, static_cast<std::size_t>(arguments[1])) + arguments[1];
    case Call::k_getentropy:
    case Call::k_arc4random_buf: return fill(0, 1, static_cast<std::size_t>(arguments[1]));
    case Call::k_drand48: return std::bit_cast<std::int64_t>(0.5);
    case Call::k_clock:
    case Call::k_arc4random_uniform: return 0;
    default: return kCalls[static_cast<std::size_t>(call)].refused;
  }
}

// A node crashes and never exits, so what it leaves for the exit is dropped. The destructor of a
// thread-local variable runs under a watch, because the thread may end long before the hunt.
std::int64_t LeaveBehind(Call call, const Arguments& arguments) {
  if (call != Call::k___cxa_thread_atexit_impl) return 0;
  using Destruction = std::pair<void (*)(void*), void*>;
  void (*const destroy)(void*) = [](void* untyped) {
    const Destruction destruction = *static_cast<Destruction*>(untyped);
    delete static_cast<Destruction*>(untyped);
    RealCallWatch watch;
    watch.AllowClosing();
    destruction.first(destruction.second);
  };
  const auto* const destruction =
      new Destruction(PointerIn<void(void*)>(arguments[0]), PointerIn<void>(arguments[1]));
  // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): `destroy` deletes it
  return CallLibrary(call, {reinterpret_cast<std::int64_t>(destroy),
                            reinterpret_cast<std::int64_t>(destruction), arguments[2]});
}

std::int64_t Dispatch(Call call, const Arguments& arguments, const void* caller) {
  if (IsOfASanitizer(caller)) {
    if (!RealCallWatch::Forbids()) return CallLibrary(call, arguments);
    const AllowRealWorld for_the_sanitizer;
    return CallLibrary(call, arguments);
  }
  if (current_simulator != nullptr) return current_simulator(call, arguments);
  return CallOrRefuse(call, arguments, caller);
}

// The list of `words` ends with null. For execve the environment follows it.
std::int64_t ExecuteList(Call call, const char* path, const char* first, va_list words) {
  va_list counted;
  va_copy(counted, words);
  std::size_t count = 1;
  for (const char* word = first; word != nullptr; word = va_arg(counted, const char*)) ++count;
  va_end(counted);
  auto** const list = static_cast<const char**>(alloca(count * sizeof(char*)));
  for (std::size_t i = 0; i < count; ++i) list[i] = i == 0 ? first : va_arg(words, const char*);
  const auto number = [](const void* pointer) { return reinterpret_cast<std::int64_t>(pointer); };
  return Dispatch(
      call,
      {number(path), number(list), call == Call::k_execve ? number(va_arg(words, char**)) : 0},
      nullptr);
}

}  // namespace

thread_local constinit Simulator current_simulator = nullptr;

const char* NameOf(Call call) {
  return kCalls[static_cast<std::size_t>(call)].interceptor + (sizeof("__interceptor_") - 1);
}

CallKind KindOf(Call call) {
  return kCalls[static_cast<std::size_t>(call)].kind;
}

const char* ClaimOf(Call call) {
  return kCalls[static_cast<std::size_t>(call)].claim;
}

std::int64_t CallOrRefuse(Call call, const Arguments& arguments, const void* caller) {
  if (!RealCallWatch::Forbids() || StaysInside(call, arguments))
    return CallLibrary(call, arguments);
  if (KindOf(call) == CallKind::kLeaves) return LeaveBehind(call, arguments);
  RealCallWatch::NoteCaller(caller, KindOf(call) == CallKind::kRandom);
  return Refuse(call, arguments);
}

std::int64_t CallLibrary(Call call, const Arguments& arguments) {
  static std::array<std::atomic<void*>, kCallCount> found;
  std::atomic<void*>& known = found[static_cast<std::size_t>(call)];
  void* function = known.load(std::memory_order_relaxed);
  if (function == nullptr) {
    const int error = errno;
    known.store(function = HiddenDefinition(call), std::memory_order_relaxed);
    errno = function == nullptr ? ENOSYS : error;
    if (function == nullptr) return -1;
  }
  if (call == Call::k_drand48)
    return std::bit_cast<std::int64_t>(reinterpret_cast<double (*)()>(function)());
  const auto& [a, b, c, d, e, f, g] = arguments;
  return reinterpret_cast<std::int64_t (*)(std::int64_t, ...)>(function)(a, b, c, d, e, f, g);
}

// At exit, LeakSanitizer locks the allocator and then yields until its own thread has started. If
// that were the first sched_yield, its lookup would allocate and deadlock.
[[gnu::constructor]] static void LookUpYield() {
  CallLibrary(Call::k_sched_yield, {});
}

template <Call kCall>
using Returned = std::conditional_t<kCall == Call::k_drand48, double, std::int64_t>;

// NOLINTBEGIN(readability-identifier-naming,bugprone-reserved-identifier)
#define STAMPEDE_DEFINE(name, kind)                                                    \
  extern "C" Returned<Call::k_##name> StampedeCall_##name(                             \
      std::int64_t a, std::int64_t b, std::int64_t c, std::int64_t d, std::int64_t e,  \
      std::int64_t f, std::int64_t g) {                                                \
    return std::bit_cast<Returned<Call::k_##name>>(                                    \
        Dispatch(Call::k_##name, {a, b, c, d, e, f, g}, __builtin_return_address(0))); \
  }
STAMPEDE_WATCHED_CALLS(STAMPEDE_DEFINE)
STAMPEDE_HARMLESS_CALLS(STAMPEDE_DEFINE)
STAMPEDE_DEFINE(random_device, kRandom)

#define STAMPEDE_DEFINE_WITH_LIST(name, call)                                             \
  extern "C" std::int64_t StampedeCall_##name(const char* path, const char* first, ...) { \
    va_list words;                                                                        \
    va_start(words, first);                                                               \
    const std::int64_t result = ExecuteList(Call::k_##call, path, first, words);          \
    va_end(words);                                                                        \
    return result;                                                                        \
  }
STAMPEDE_DEFINE_WITH_LIST(execl, execv)
STAMPEDE_DEFINE_WITH_LIST(execlp, execvp)
STAMPEDE_DEFINE_WITH_LIST(execle, execve)

#ifdef __GLIBC__
// The atexit of glibc calls __cxa_atexit, which is watched. ThreadSanitizer brings its own, which
// would keep a node's function and run it for real.
extern "C" int __cxa_atexit(void (*)(void*), void*, void*) noexcept;
extern "C" [[gnu::visibility("hidden")]] void* __dso_handle;
extern "C" [[gnu::weak]] int atexit(void (*func)()) noexcept {
  return __cxa_atexit(reinterpret_cast<void (*)(void*)>(func), nullptr, __dso_handle);
}
#endif
// NOLINTEND(readability-identifier-naming,bugprone-reserved-identifier)

}  // namespace stampede::hosted::internal
