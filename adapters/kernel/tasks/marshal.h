// The system calls of binaries. Most have a handler in stampede/posix, which gets copies of what
// their pointers lead to. The others are in calls/.
#ifndef STAMPEDE_KERNEL_TASKS_MARSHAL_H_
#define STAMPEDE_KERNEL_TASKS_MARSHAL_H_

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/kernel/calls/shared_calls.h"
#include "stampede/kernel/tasks/machine.h"

namespace stampede::kernel {

// Thrown, it ends the current call with this errno.
struct BadCall {
  int error = EFAULT;
};

void CopyIn(const Guest& guest, Address from, std::span<char> bytes);
void CopyOut(const Guest& guest, Address to, std::string_view bytes);
std::string TextAt(const Guest& guest, Address from);

// A pointer of the program.
template <class T>
struct Pointer {
  explicit operator bool() const { return address != 0; }
  T Get() const {
    T value;
    CopyIn(*guest, address, {reinterpret_cast<char*>(&value), sizeof(value)});
    return value;
  }
  // Does nothing if the pointer is null.
  void Set(const T& value) const {
    if (address != 0)
      CopyOut(*guest, address, {reinterpret_cast<const char*>(&value), sizeof(value)});
  }

  const Guest* guest = nullptr;
  Address address = 0;
};

// Room that lasts until the end of the current call.
std::span<char> BufferFor(Thread& thread, std::uint64_t size);

// Makes the current call with the handler that programs on the simulated libc have too.
Result CallShared(Machine& machine);
Result CallShared(Machine& machine, const SharedCall& call);

// Makes the current call. One that is not simulated is a finding.
Result Dispatch(Machine& machine);
const char* NameOfCall(std::int64_t number);

// The calls that have got ENOSYS in this process or its children, since the first call of this.
std::vector<std::string> RefusedCalls();

// The handlers in calls/ take the Machine and the call's arguments, or the first of them.
class OwnCalls {
 public:
  using Handler = Result (*)(Machine&);
  struct Entry {
    const char* name = nullptr;
    Handler handler = nullptr;
  };
  static constexpr std::int64_t kNumbers = 512;

  template <auto kFunction>
  void Add(std::int64_t number, const char* name) {
    entries[static_cast<std::size_t>(number)] = {
        name, [](Machine& machine) { return Invoke(+kFunction, machine); }};
  }

  std::array<Entry, kNumbers> entries;

 private:
  template <class T>
  static T As(Machine& machine, std::int64_t argument) {
    if constexpr (std::is_integral_v<T>) {
      return static_cast<T>(argument);
    } else {
      return {&machine.guest(), static_cast<Address>(argument)};
    }
  }
  template <class... Types>
  static Result Invoke(Result (*function)(Machine&, Types...), Machine& machine) {
    return [&]<std::size_t... kPlaces>(std::index_sequence<kPlaces...>) {
      return function(machine, As<Types>(machine, machine.thread().arguments[kPlaces])...);
    }
    (std::index_sequence_for<Types...>());
  }
};
#define STAMPEDE_OWN_CALL(name, ...) calls.Add<__VA_ARGS__>(SYS_##name, #name)

// For calls that have nothing to change here.
template <Result kResult>
Result Answer(Machine&) {
  return kResult;
}

// Each is in the source of its name.
void AddFileCalls(OwnCalls& calls);
void AddSignalCalls(OwnCalls& calls);
void AddTaskCalls(OwnCalls& calls);
void AddWaitCalls(OwnCalls& calls);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_MARSHAL_H_
