// CodeFile: what Stampede knows of a program or a library: its functions, their instructions and
// their names. It reads each part when that is first needed. Addresses are those of the file, as
// objdump and addr2line have them.
#ifndef STAMPEDE_KERNEL_TASKS_CODE_CODE_FILE_H_
#define STAMPEDE_KERNEL_TASKS_CODE_CODE_FILE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/kernel/tasks/code/debug_info.h"
#include "stampede/kernel/tasks/code/elf.h"
#include "stampede/kernel/tasks/code/go_table.h"
#include "stampede/kernel/tasks/code/instructions.h"

namespace stampede::kernel {

struct Executable {
  std::shared_ptr<RealFile> file;
  std::string path;  // as the program knows it
  bool is_of_host = false;
};

// The numbers of the `int` instructions that take the place of pause and of rdrand.
inline constexpr char kIntOfPause = static_cast<char>(kPauseVector);
inline constexpr char kIntOfRandom = '\xC7';

class CodeFile {
 public:
  struct Function {
    Address begin = 0;
    Address end = 0;
    std::optional<std::size_t> in_go = {};  // its place in the GoTable
    std::uint64_t name_at = 0;              // in the file
  };

  // Files of the host are read once for all runs.
  static std::shared_ptr<CodeFile> Of(const Executable& executable);
  explicit CodeFile(const Executable& executable);

  const Elf& elf() const { return elf_; }
  const std::string& path() const { return path_; }
  // Whether it is a library that every program in C or C++ has, or that of a sanitizer.
  bool IsOfRuntime() const;
  // Whether it holds a sanitizer, or is linked with one.
  bool HasSanitizer();
  // The address of the code at this offset in the file, which is that of a page.
  std::optional<Address> AddressOfCode(std::uint64_t offset) const;

  // In the order of their addresses.
  const std::vector<Function>& functions();
  const Function* FunctionAt(Address at);
  // The symbol, or "".
  std::string SymbolOf(const Function& function) const;
  // Whether it only leads on to a function of another file.
  bool IsOfLinker(const Function& function) const;
  bool IsOfSanitizer(const Function& function);
  // Whether `main` lies in no function, as in a stripped program without tables for unwinding.
  bool HidesMain();
  bool IsOfGoItself(const Function& function) const;
  // The next call may end the result's life.
  const std::vector<Instruction>& InstructionsOf(const Function& function);
  // They make pause, rdrand and the like fault. No setting of the processor does that.
  const std::vector<Patch>& EmulationPatches();

  // "transfer+0x2a", or if no symbol is unique there "server+0x11b3".
  std::string NameOfSite(Address at);
  // The instructions that such a name stands for, or "transfer", or "bank.c:41". "transfer+*"
  // stands for all its calls and memory accesses. `from` is the first byte of each.
  const std::vector<Patch>& SitesNamed(const std::string& name);
  // The function and the address for addr2line: "main+0x2a (0x11b3)".
  std::string SymbolAt(Address at);
  SourcePlace PlaceAt(Address at);
  std::optional<FrameRule> RuleAt(Address at);

 private:
  const Elf64_Phdr* SegmentOfCode(Address begin, Address end) const;
  void AddFunctionsOfUnwinding(std::vector<Function>& all) const;
  std::vector<Address> AddressesOfSymbol(std::string_view name);
  DebugInfo& debug_info();

  const std::shared_ptr<RealFile> file_;
  const std::string path_;
  const Elf elf_;
  std::optional<bool> has_sanitizer_;
  std::optional<GoTable> go_;
  std::optional<std::vector<Function>> functions_;
  std::optional<std::vector<Patch>> patches_;
  std::optional<std::vector<std::pair<std::size_t, Address>>> by_hash_of_symbol_;
  std::optional<DebugInfo> debug_info_;
  std::map<Address, std::vector<Instruction>> instructions_;
  std::size_t kept_instructions_ = 0;
  std::map<std::string, std::vector<Patch>> sites_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_CODE_FILE_H_
