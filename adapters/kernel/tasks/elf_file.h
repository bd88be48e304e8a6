// Loads ELF files as execve(2) does, but always at the same addresses.
#ifndef STAMPEDE_KERNEL_TASKS_ELF_FILE_H_
#define STAMPEDE_KERNEL_TASKS_ELF_FILE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/kernel/tasks/code/code_file.h"
#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

// A part of a file in a guest's memory.
struct Mapping {
  bool Holds(Address at) const { return begin <= at && at < end; }

  Address begin = 0;
  Address end = 0;
  std::uint64_t offset = 0;
  bool is_code = false;
  std::string path;                     // as the program knows it
  std::shared_ptr<CodeFile> code = {};  // if it is code of an ELF file
  Address bias = 0;                     // what that adds to the file's addresses
  std::size_t planted = 0;              // of the breakpoints that Stalls has listed for the file
};

// Fills in `code` and `bias` of a new mapping of that file, and makes the instructions fault that
// the simulator emulates.
void PrepareCode(const std::shared_ptr<CodeFile>& code, Guest& guest, Mapping& mapping);

struct MemoryLayout {
  // The bytes of AT_RANDOM have a page of their own, so that a look at them can be made to fault.
  Address random = 0x4C00'0000'0000;
  Address vdso = 0x4D00'0000'0000;
  Address linker = 0x4E00'0000'0000;
  Address stack_end = 0x4F00'0000'0000;
  std::optional<Address> maps = {};  // unless it is the stub's usual place
};
// ThreadSanitizer takes all but a few ranges for itself: tsan_platform.h in LLVM. They have room
// for only 1.5 TB of mappings, so other programs keep the usual layout.
inline constexpr MemoryLayout kLayoutForSanitizers = {
    0x5663'0000'0000, 0x5661'0000'0000, 0x5660'0000'0000, 0x5662'0000'0000, 0x7E80'0000'0000};
inline constexpr std::uint64_t kStackSize = 8 << 20;

// The dynamic linker that the program needs; "" for none. Nothing unless it is whole, and for
// x86-64.
std::optional<std::string> LinkerOf(const RealFile& program);

struct ProgramStart {
  Executable program;
  Executable linker;  // may have no file
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::uint64_t random = 0;  // for AT_RANDOM
  MemoryLayout layout = {};
};
// Fills a blank guest. Returns false if a file does not fit into memory.
bool LoadProgram(const ProgramStart& start, Guest& guest, Registers& registers,
                 std::vector<Mapping>& mappings);

// Makes the page of AT_RANDOM readable, with bytes that follow from `random`.
bool GiveRandomBytes(Guest& guest, const MemoryLayout& layout, std::uint64_t random);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_ELF_FILE_H_
