#include "stampede/kernel/tasks/elf_file.h"

#include <algorithm>
#include <elf.h>
#include <sys/mman.h>
#include <sys/ucontext.h>

#include "stampede/core/keyed_random.h"
#include "stampede/kernel/process.h"
#include "stampede/kernel/tasks/embedded.h"

namespace stampede::kernel {
namespace {

struct Loaded {
  Address entry = 0;
  Address headers = 0;
  std::uint64_t count = 0;  // of headers
};

std::optional<Loaded> MapElf(const Executable& from, Address base, Guest& guest,
                             std::vector<Mapping>& mappings) {
  const std::shared_ptr<CodeFile> code = CodeFile::Of(from);
  const Elf& elf = code->elf();
  if (elf.segments.empty()) return std::nullopt;
  if (elf.header.e_type == ET_EXEC) base = 0;
  Loaded loaded = {base + elf.header.e_entry, 0, elf.segments.size()};
  for (const Elf64_Phdr& part : elf.segments) {
    if (part.p_type != PT_LOAD) continue;
    const Address begin = base + part.p_vaddr;
    const Address page = begin & -kPageBytes;
    const Address end = begin + part.p_filesz;
    const bool is_code = (part.p_flags & PF_X) != 0;
    const int protection =
        PROT_READ | ((part.p_flags & PF_W) != 0 ? PROT_WRITE : 0) | (is_code ? PROT_EXEC : 0);
    constexpr int kFlags = MAP_PRIVATE | MAP_FIXED;
    if (part.p_offset == 0) loaded.headers = begin + elf.header.e_phoff;
    if (part.p_memsz > part.p_filesz &&
        guest.Map(page, begin + part.p_memsz - page, protection, kFlags) < 0)
      return std::nullopt;
    if (part.p_filesz == 0) continue;
    const std::uint64_t offset = part.p_offset & -kPageBytes;
    if (guest.Map(page, end - page, protection, kFlags, from.file.get(), offset) < 0)
      return std::nullopt;
    mappings.push_back({page, (end + kPageBytes - 1) & -kPageBytes, offset, is_code, from.path});
    if (is_code) PrepareCode(code, guest, mappings.back());
    if (part.p_memsz > part.p_filesz) guest.Write(end, std::string(-end % kPageBytes, 0));
  }
  return loaded;
}

}  // namespace

void PrepareCode(const std::shared_ptr<CodeFile>& code, Guest& guest, Mapping& mapping) {
  const std::optional<Address> first = code->AddressOfCode(mapping.offset);
  if (!first.has_value()) return;
  mapping.code = code;
  mapping.bias = mapping.begin - *first;
  std::vector<Patch> patches = code->EmulationPatches();
  std::erase_if(patches, [&](const Patch& one) { return !mapping.Holds(one.at + mapping.bias); });
  guest.Apply(patches, mapping.bias);
}

std::optional<std::string> LinkerOf(const RealFile& program) {
  const Elf elf(program);
  if (elf.segments.empty()) return std::nullopt;
  for (const Elf64_Phdr& part : elf.segments) {
    if (part.p_type != PT_INTERP) continue;
    std::vector<char> path = ReadAll<char>(program, part.p_offset, part.p_filesz);
    path.push_back(0);
    return path.data();
  }
  return "";
}

bool GiveRandomBytes(Guest& guest, const MemoryLayout& layout, std::uint64_t random) {
  const std::uint64_t words[] = {Draw(random, 0), Draw(random, 1)};
  return guest.Map(layout.random, kPageBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_FIXED) >
             0 &&
         guest.Write(layout.random, {reinterpret_cast<const char*>(words), sizeof(words)}) ==
             sizeof(words);
}

// The stack is that of the System V ABI for x86-64, section 3.4.1.
bool LoadProgram(const ProgramStart& start, Guest& guest, Registers& registers,
                 std::vector<Mapping>& mappings) {
  constexpr Address kProgramAt = 0x5555'5555'4000;
  const MemoryLayout& layout = start.layout;
  if (layout.maps.has_value()) guest.MapFrom(*layout.maps);
  thread_local const auto& vdso = *new Executable{RealFile::InMemory(VdsoImage()), "[vdso]", true};
  const bool has_linker = start.linker.file != nullptr;
  const auto program = MapElf(start.program, kProgramAt, guest, mappings);
  const auto first = has_linker ? MapElf(start.linker, layout.linker, guest, mappings) : program;
  if (!program || !first || !MapElf(vdso, layout.vdso, guest, mappings) ||
      guest.Map(layout.stack_end - kStackSize, kStackSize, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_FIXED) < 0)
    return false;
  mappings.push_back({layout.stack_end - kStackSize, layout.stack_end, 0, false, "[stack]"});

  // Programs that change their title expect the strings in this order, side by side.
  std::string texts;
  std::vector<std::uint64_t> words = {start.arguments.size()};
  for (const auto* list : {&start.arguments, &start.environment}) {
    for (const std::string& text : *list) {
      words.push_back(texts.size() + 1);
      texts.append(text).push_back(0);
    }
    words.push_back(0);
  }
  const std::size_t name = texts.size();
  texts.append(start.program.path).push_back(0);
  const Address texts_at = layout.stack_end - sizeof(Address) - texts.size();
  for (std::uint64_t& word : std::span(words).subspan(1)) word += word != 0 ? texts_at - 1 : 0;
  constexpr std::uint64_t kUser = Process::kUser;
  // clang-format off
  words.insert(words.end(), {
      AT_PHDR, program->headers, AT_PHENT, sizeof(Elf64_Phdr), AT_PHNUM, program->count, AT_PAGESZ, kPageBytes,
      AT_BASE, has_linker ? layout.linker : 0, AT_ENTRY, program->entry, AT_SYSINFO_EHDR, layout.vdso, AT_CLKTCK, 100,
      AT_UID, kUser, AT_EUID, kUser, AT_GID, kUser, AT_EGID, kUser, AT_SECURE, 0,
      AT_EXECFN, texts_at + name, AT_RANDOM, layout.random, AT_NULL, 0});
  // clang-format on
  const std::string_view bytes(reinterpret_cast<const char*>(words.data()),
                               words.size() * sizeof(Address));
  const Address top = (texts_at - bytes.size()) & -Address{16};
  std::fill_n(registers.general, REG_RIP, 0);
  registers.general[REG_RSP] = top;
  registers.general[REG_RIP] = first->entry;
  return GiveRandomBytes(guest, layout, start.random) &&
         guest.Write(texts_at, texts) == texts.size() && guest.Write(top, bytes) == bytes.size();
}

}  // namespace stampede::kernel
