// Fuzzes the loader of ELF files: whatever the bytes, a refusal or a process whose stub still
// works. The program is loaded, and never run.
#include <string_view>
#include <sys/mman.h>
#include <vector>

#include "stampede/core/process/check.h"
#include "stampede/kernel/tasks/elf_file.h"
#include "tests/fuzz/fuzz_input.h"

bool stampede::ReadFuzzInput(std::string_view text) {
  kernel::ProgramStart start;
  start.program = {kernel::RealFile::InMemory(text), "/program"};
  kernel::CodeFile code(start.program);
  STAMPEDE_CHECK(!code.SymbolAt(text.size() / 2).empty(), "each place has a name");
  for (const auto& function : code.functions()) code.SitesNamed(code.NameOfSite(function.begin));
  const auto linker = LinkerOf(*start.program.file);
  if (!linker.has_value()) return false;
  if (!linker->empty()) start.linker = start.program;
  kernel::Registers registers{};
  const auto guest = kernel::Guest::Blank(registers);
  STAMPEDE_CHECK(guest.ok(), "binaries can run on this machine");
  std::vector<kernel::Mapping> mappings;
  const bool is_loaded = LoadProgram(start, **guest, registers, mappings);
  STAMPEDE_CHECK((*guest)->Map(0, 1, PROT_READ, MAP_PRIVATE) > 0, "the stub still answers");
  return is_loaded;
}
