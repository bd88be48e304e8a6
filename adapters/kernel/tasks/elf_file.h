// Loads ELF files as execve(2) does, but always at the same addresses, and reads their symbols.
#ifndef STAMPEDE_KERNEL_TASKS_ELF_FILE_H_
#define STAMPEDE_KERNEL_TASKS_ELF_FILE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

// A part of a file in a guest's memory.
struct Mapping {
  Address begin = 0;
  Address end = 0;
  std::uint64_t offset = 0;
  bool is_code = false;
  std::string path;  // as the program knows it
};

// The bytes of AT_RANDOM have a page of their own, so that a look at them can be made to fault.
inline constexpr Address kRandomAt = 0x4C00'0000'0000;
inline constexpr Address kLinkerAt = 0x4E00'0000'0000;
inline constexpr Address kStackEnd = 0x4F00'0000'0000;
inline constexpr std::uint64_t kStackSize = 8 << 20;

struct Executable {
  std::shared_ptr<RealFile> file;
  std::string path;
};

// The dynamic linker that the program needs; "" for none. Nothing unless it is whole, and for
// x86-64.
std::optional<std::string> LinkerOf(const RealFile& program);

struct ProgramStart {
  Executable program;
  Executable linker;  // may have no file
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::uint64_t random = 0;  // for AT_RANDOM
};
// Fills a blank guest. Returns false if a file does not fit into memory.
bool LoadProgram(const ProgramStart& start, Guest& guest, Registers& registers,
                 std::vector<Mapping>& mappings);

// Makes the page of AT_RANDOM readable, with bytes that follow from `random`.
bool GiveRandomBytes(Guest& guest, std::uint64_t random);

// The function at this offset in the file, and its address for addr2line: "main+0x2a (0x11b3)".
std::string SymbolAt(const RealFile& file, std::uint64_t offset);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_ELF_FILE_H_
