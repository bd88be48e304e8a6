// What the instructions of a function are, as far as stalls and emulation must know.
#ifndef STAMPEDE_KERNEL_TASKS_CODE_INSTRUCTIONS_H_
#define STAMPEDE_KERNEL_TASKS_CODE_INSTRUCTIONS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

struct Instruction {
  enum class Kind : std::uint8_t {
    kOther,
    kAccess,  // to memory other than the stack
    kCall,
    kLock,
    kPause,
    kRandom,  // rdrand, rdseed, rdpid
  };
  std::uint32_t offset = 0;  // in the function
  std::uint8_t length = 0;
  char first = 0;  // byte
  Kind kind = Kind::kOther;
};

// Leaves out what no jump reaches, since assembly may keep data between its instructions.
std::vector<Instruction> InstructionsIn(std::string_view function, bool is_go);

// The memory that the first instruction of `code` reads and then writes without a lock, as in
// `add %rdi, n`. Another processor can write between the two.
struct Update {
  Address at = 0;
  std::size_t size = 0;
};
std::optional<Update> UnlockedUpdateIn(std::string_view code, const Registers& registers);

// The memory that the first instruction of `code` reads or writes.
std::optional<Address> AddressAccessedIn(std::string_view code, const Registers& registers);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_INSTRUCTIONS_H_
