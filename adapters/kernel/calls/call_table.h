// The functions that simulate calls of the C library. Each takes the Process and the call's
// arguments, and returns a Result, as a system call does.
#ifndef STAMPEDE_KERNEL_CALLS_CALL_TABLE_H_
#define STAMPEDE_KERNEL_CALLS_CALL_TABLE_H_

#include <array>
#include <cerrno>
#include <cstddef>
#include <initializer_list>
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

class CallTable {
 public:
  using Handler = Result (*)(Process&, const hosted::internal::Arguments&);

  // The calls that need only the kernel.
  static const CallTable& OfKernel();

  // Null if the call is not simulated.
  Handler HandlerOf(Call call) const { return handlers_[static_cast<std::size_t>(call)]; }
  Fails FailureOf(Call call) const { return failures_[static_cast<std::size_t>(call)]; }

  // kFunction may leave out the last arguments of the calls.
  template <auto kFunction, Fails kFails = Fails::kWithMinusOne, class... Calls>
  void Add(Calls... calls) {
    const Handler handler = [](Process& process, const hosted::internal::Arguments& arguments) {
      return Invoke(+kFunction, process, arguments);
    };
    ((handlers_[static_cast<std::size_t>(calls)] = handler), ...);
    ((failures_[static_cast<std::size_t>(calls)] = kFails), ...);
  }

 private:
  template <class T>
  static T As(std::int64_t argument) {
    if constexpr (std::is_pointer_v<T>) {
      return reinterpret_cast<T>(argument);  // NOLINT(performance-no-int-to-ptr)
    } else {
      return static_cast<T>(argument);
    }
  }
  template <class Caller, class... Types>
  static Result Invoke(Result (*function)(Caller&, Types...), Process& process,
                       const hosted::internal::Arguments& arguments) {
    return [&]<std::size_t... kPlaces>(std::index_sequence<kPlaces...>) {
      return function(static_cast<Caller&>(process), As<Types>(arguments[kPlaces])...);
    }
    (std::index_sequence_for<Types...>());
  }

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

// Each is in the source of its name.
void AddDescriptorCalls(CallTable& table);
void AddEventCalls(CallTable& table);
void AddFileCalls(CallTable& table);
void AddMachineCalls(CallTable& table);
void AddPollCalls(CallTable& table);
void AddSocketCalls(CallTable& table);
void AddTimeCalls(CallTable& table);

inline const CallTable& CallTable::OfKernel() {
  static const CallTable table = [] {
    CallTable all;
    for (const auto add : {AddDescriptorCalls, AddEventCalls, AddFileCalls, AddMachineCalls,
                           AddPollCalls, AddSocketCalls, AddTimeCalls}) {
      add(all);
    }
    return all;
  }();
  return table;
}

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_CALLS_CALL_TABLE_H_
