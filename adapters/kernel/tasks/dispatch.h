// How a system call of a binary reaches its handler. One of kernel/calls gets copies of what the
// pointers lead to. Those of tasks/calls read and write the program's memory themselves.
#ifndef STAMPEDE_KERNEL_TASKS_DISPATCH_H_
#define STAMPEDE_KERNEL_TASKS_DISPATCH_H_

#include <cstdint>
#include <span>
#include <string>

#include "stampede/kernel/calls/call_table.h"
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
  static Pointer In(Process& process, std::int64_t argument) {
    return {&static_cast<Machine&>(process).guest(), static_cast<Address>(argument)};
  }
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

// Makes the current call as this row says; by default, as the row of CallTable::OfKernel() does.
Result CallWithCopies(Machine& machine, const CallTable::SystemCall& call);
Result CallShared(Machine& machine);

// Returns the error for flags of the current call that are not simulated, or 0.
Result CheckFlags(Machine& machine, const CallTable::SystemCall& call);

Result Dispatch(Machine& machine);
const char* NameOfCall(std::int64_t number);
bool IsNameOfCall(std::string_view name);

#define STAMPEDE_OWN_CALL(name, ...) calls.Add<__VA_ARGS__>().Is({SYS_##name, #name})

// For calls that have nothing to change here.
template <Result kResult>
Result Answer(Machine&) {
  return kResult;
}

// Each is in the source of its name.
void AddAbsentCalls(CallTable& calls);
void AddCallFlags(CallTable& calls);  // after all others
void AddDescriptorCallsOfTasks(CallTable& calls);
void AddMemoryCalls(CallTable& calls);
void AddSemaphoreCalls(CallTable& calls);
void AddSignalCalls(CallTable& calls);
void AddTaskCalls(CallTable& calls);
void AddTimerCalls(CallTable& calls);
void AddWaitCalls(CallTable& calls);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_DISPATCH_H_
