// What the instructions of a function are, as far as stalls and emulation must know.
#ifndef STAMPEDE_KERNEL_TASKS_CODE_INSTRUCTIONS_H_
#define STAMPEDE_KERNEL_TASKS_CODE_INSTRUCTIONS_H_

#include <cstdint>
#include <string_view>
#include <vector>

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

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_INSTRUCTIONS_H_
