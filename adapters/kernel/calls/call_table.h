// The one table of calls. A row has a handler, the system call that it simulates, and the functions
// of the C library that take the same arguments. A handler takes the Process and those arguments,
// and returns a Result, as a system call does. Each row stands at the end of its handler's file.
#ifndef STAMPEDE_KERNEL_CALLS_CALL_TABLE_H_
#define STAMPEDE_KERNEL_CALLS_CALL_TABLE_H_

#include <array>
#include <cerrno>
#include <cstddef>
#include <initializer_list>
#include <memory>
#include <sys/syscall.h>
#include <type_traits>
#include <utility>

#include "stampede/hosted/internal/calls.h"
#include "stampede/kernel/description.h"

namespace stampede::kernel {

using hosted::internal::Call;

// How the caller learns of an error.
enum class Fails : std::uint8_t {
  kWithMinusOne,  // and errno
  kWithNull,      // and errno
  kNever,         // the Result is returned as it is
};

// What lies behind an argument, for a program whose memory is in another process.
struct Argument {
  enum class Kind : std::uint8_t {
    kValue,
    kString,
    kFixedIn,     // `size` bytes that the call reads
    kFixedInOut,  // and may change
    kBits,        // of select; the first argument is the number of its bits
    // The next argument is the number of elements. Each has `size` bytes.
    kArrayIn,
    kArrayInOut,
    kArrayOut,   // the result says how many were filled
    kVectorsIn,  // iovecs
    kVectorsOut,
    kSizedOut,  // the next argument points at the size, before and after the call
    kMessageIn,
    kMessageOut,
  };
  Kind kind = Kind::kValue;
  std::uint16_t size = 0;
  bool may_be_null = false;
};

inline constexpr Argument kAny;
inline constexpr Argument kText = {Argument::Kind::kString};
inline constexpr Argument kBytesIn = {Argument::Kind::kArrayIn, 1, true};
inline constexpr Argument kBytesOut = {Argument::Kind::kArrayOut, 1};
inline constexpr Argument kPartsIn = {Argument::Kind::kVectorsIn};
inline constexpr Argument kPartsOut = {Argument::Kind::kVectorsOut};
inline constexpr Argument kAddressOut = {Argument::Kind::kSizedOut, 0, true};
template <class T>
inline constexpr Argument kIn = {Argument::Kind::kFixedIn, sizeof(T)};
template <class T>
inline constexpr Argument kInOrNull = {Argument::Kind::kFixedIn, sizeof(T), true};
template <class T>
inline constexpr Argument kOut = {Argument::Kind::kFixedInOut, sizeof(T)};
template <class T>
inline constexpr Argument kOutOrNull = {Argument::Kind::kFixedInOut, sizeof(T), true};

// The bits of an argument that are simulated, or are hints. Any other is named to the user.
struct Flags {
  std::size_t argument = 0;
  std::uint32_t simulated = ~std::uint32_t{0};
  // What the call returns for another bit, as an older Linux would. With 0 it goes on without it.
  int error = EINVAL;
};

struct CallName {
  std::int64_t number = -1;
  const char* name = nullptr;
};
#define STAMPEDE_CALL(name) (::stampede::kernel::CallName{SYS_##name, #name})
// For a call that newer architectures do without.
#ifdef __x86_64__
#define STAMPEDE_OLD_CALL(name) (::stampede::kernel::CallName{SYS_##name, #name})
#else
#define STAMPEDE_OLD_CALL(name) (::stampede::kernel::CallName())
#endif

class CallTable {
 public:
  static constexpr int kNumbers = 512;
  using Handler = Result (*)(Process&, const hosted::internal::Arguments&);
  struct SystemCall {
    std::int64_t number = -1;
    const char* name = nullptr;
    Handler handler = nullptr;
    std::array<Argument, 6> arguments = {};
    Flags flags = {};
  };
  struct Row {
    // Its handler simulates this system call.
    Row Is(CallName call, const std::array<Argument, 6>& arguments = {}) const {
      if (call.number >= 0)
        table.by_number_.at(static_cast<std::size_t>(call.number)) = {call.number, call.name,
                                                                      handler, arguments};
      return *this;
    }
    CallTable& table;
    Handler handler;
  };

  // The calls that need only the kernel. Each front adds its own to a copy.
  static const CallTable& OfKernel();

  // REQUIRES: the call has its row.
  void SetFlags(CallName call, Flags flags) {
    by_number_.at(static_cast<std::size_t>(call.number)).flags = flags;
  }

  // These are null if the call is not simulated.
  const SystemCall* Find(std::int64_t number) const {
    const auto place = static_cast<std::size_t>(number);
    return place < by_number_.size() && by_number_[place].handler != nullptr ? &by_number_[place]
                                                                             : nullptr;
  }
  Handler HandlerOf(Call call) const { return handlers_[static_cast<std::size_t>(call)]; }
  Fails FailureOf(Call call) const { return failures_[static_cast<std::size_t>(call)]; }

  // kFunction may leave out the last arguments of the calls.
  template <auto kFunction, Fails kFails = Fails::kWithMinusOne, class... Calls>
  Row Add(Calls... calls) {
    const Handler handler = [](Process& process, const hosted::internal::Arguments& arguments) {
      return Invoke(+kFunction, process, arguments);
    };
    ((handlers_[static_cast<std::size_t>(calls)] = handler), ...);
    ((failures_[static_cast<std::size_t>(calls)] = kFails), ...);
    return {*this, handler};
  }

 private:
  template <class T>
  static T As([[maybe_unused]] Process& process, std::int64_t argument) {
    if constexpr (std::is_pointer_v<T>) {
      return reinterpret_cast<T>(argument);  // NOLINT(performance-no-int-to-ptr)
    } else if constexpr (std::is_class_v<T>) {
      return T::In(process, argument);  // a pointer into another process
    } else {
      return static_cast<T>(argument);
    }
  }
  template <class Caller, class... Types>
  static Result Invoke(Result (*function)(Caller&, Types...), Process& process,
                       const hosted::internal::Arguments& arguments) {
    return [&]<std::size_t... kPlaces>(std::index_sequence<kPlaces...>) {
      return function(static_cast<Caller&>(process), As<Types>(process, arguments[kPlaces])...);
    }
    (std::index_sequence_for<Types...>());
  }

  std::array<SystemCall, kNumbers> by_number_{};
  std::array<Handler, hosted::internal::kCallCount> handlers_{};
  std::array<Fails, hosted::internal::kCallCount> failures_{};
};

inline Result AsResult(const void* pointer) {
  return reinterpret_cast<Result>(pointer);
}
// For calls that have nothing to change here.
inline Result Succeed(Process&) {
  return 0;
}

std::shared_ptr<Description> NewEpoll(Process& process);

// Each is in the source of its name.
void AddDescriptorCalls(CallTable& table);
void AddEventCalls(CallTable& table);
void AddFileCalls(CallTable& table);
void AddMachineCalls(CallTable& table);
void AddNameCalls(CallTable& table);
void AddPollCalls(CallTable& table);
void AddSocketCalls(CallTable& table);
void AddTimeCalls(CallTable& table);

inline const CallTable& CallTable::OfKernel() {
  static const CallTable table = [] {
    CallTable all;
    for (const auto add : {AddDescriptorCalls, AddEventCalls, AddFileCalls, AddMachineCalls,
                           AddNameCalls, AddPollCalls, AddSocketCalls, AddTimeCalls}) {
      add(all);
    }
    return all;
  }();
  return table;
}

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_CALLS_CALL_TABLE_H_
