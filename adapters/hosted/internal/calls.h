// What becomes of an overridden call of the C library: it is simulated, refused, or made.
#ifndef STAMPEDE_HOSTED_INTERNAL_CALLS_H_
#define STAMPEDE_HOSTED_INTERNAL_CALLS_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "stampede/hosted/internal/call_list.h"

namespace stampede::hosted::internal {

// NOLINTBEGIN(readability-identifier-naming): the C library has chosen the names.
enum class Call : std::uint16_t {
#define STAMPEDE_ENUMERATE(name, kind) k_##name,
  STAMPEDE_WATCHED_CALLS(STAMPEDE_ENUMERATE) STAMPEDE_HARMLESS_CALLS(STAMPEDE_ENUMERATE)
#undef STAMPEDE_ENUMERATE
      k_random_device,
};
// NOLINTEND(readability-identifier-naming)
inline constexpr std::size_t kCallCount = static_cast<std::size_t>(Call::k_random_device) + 1;

// What a call reaches. Those of a kind that ends with Pointer return null when they are refused.
enum class CallKind : std::uint8_t {
  kHarmless,
  kClock,
  kRandom,
  kThread,
  kSleep,
  kProcess,
  kProcessPointer,
  kFile,
  kFilePointer,
  kNetwork,
  kNetworkPointer,
  kDescriptor,
  kRaw,
  kLeaves,
};

// All these calls take only integers and pointers, and each of those has a register or a slot of
// its own. The arguments that a call does not have hold garbage. drand48 returns a double's bits.
using Arguments = std::array<std::int64_t, 7>;

// While it is set, it gets all overridden calls of this thread.
using Simulator = std::int64_t (*)(Call call, const Arguments& arguments);
extern thread_local constinit Simulator current_simulator;

// Such as "open".
const char* NameOf(Call call);
CallKind KindOf(Call call);
// "hosted code starts no thread: pthread_create()"; null if the call is harmless.
const char* ClaimOf(Call call);
// What the call does without a Simulator, for one that leaves it alone.
std::int64_t CallOrRefuse(Call call, const Arguments& arguments, const void* caller = nullptr);
// Makes the call of the C library, or of a sanitizer that overrides it too.
std::int64_t CallLibrary(Call call, const Arguments& arguments);

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_CALLS_H_
