#include "stampede/kernel/tasks/elf_file.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <cxxabi.h>
#include <elf.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/ucontext.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "stampede/core/keyed_random.h"
#include "stampede/kernel/process.h"
#include "stampede/kernel/tasks/embedded.h"

namespace stampede::kernel {
namespace {

constexpr Address kPageSize = 4'096;

bool HasBytes(const RealFile& file, std::uint64_t offset, std::uint64_t count) {
  struct stat status = {};
  if (fstat(file.number(), &status) != 0) return false;
  const auto size = static_cast<std::uint64_t>(status.st_size);
  return count == 0 || (offset <= size && count <= size - offset);
}

// A segment beyond the room of its file would replace the stack or the stub.
bool IsSound(const Elf64_Phdr& part, const RealFile& file) {
  constexpr Address kRoom = Address{1} << 39;
  return part.p_type != PT_LOAD ||
         (part.p_vaddr < kRoom && part.p_memsz <= kRoom - part.p_vaddr &&
          part.p_filesz <= part.p_memsz && HasBytes(file, part.p_offset, part.p_filesz));
}

// Empty if the file is too short.
template <class T>
std::vector<T> ReadAll(const RealFile& file, std::uint64_t offset, std::uint64_t count) {
  constexpr std::uint64_t kMostBytes = 1 << 28;
  if (count > kMostBytes / sizeof(T) || !HasBytes(file, offset, count * sizeof(T))) return {};
  std::vector<T> all(count);
  const std::size_t size = all.size() * sizeof(T);
  if (pread(file.number(), all.data(), size, static_cast<off_t>(offset)) !=
      static_cast<ssize_t>(size))
    all.clear();
  return all;
}

struct Elf {
  explicit Elf(const RealFile& file) {
    const auto first = ReadAll<Elf64_Ehdr>(file, 0, 1);
    if (first.empty() || std::memcmp(first[0].e_ident, ELFMAG, SELFMAG) != 0 ||
        first[0].e_ident[EI_CLASS] != ELFCLASS64 || first[0].e_machine != EM_X86_64)
      return;
    header = first[0];
    segments = ReadAll<Elf64_Phdr>(file, header.e_phoff, header.e_phnum);
    if (!std::ranges::all_of(segments, [&](const auto& part) { return IsSound(part, file); }))
      segments.clear();
  }
  Elf64_Ehdr header{};
  std::vector<Elf64_Phdr> segments;
};

struct Loaded {
  Address entry = 0;
  Address headers = 0;
  std::uint64_t count = 0;  // of headers
};

std::optional<Loaded> MapElf(const Executable& from, Address base, Guest& guest,
                             std::vector<Mapping>& mappings) {
  const Elf elf(*from.file);
  if (elf.segments.empty()) return std::nullopt;
  if (elf.header.e_type == ET_EXEC) base = 0;
  Loaded loaded = {base + elf.header.e_entry, 0, elf.segments.size()};
  for (const Elf64_Phdr& part : elf.segments) {
    if (part.p_type != PT_LOAD) continue;
    const Address begin = base + part.p_vaddr;
    const Address page = begin & -kPageSize;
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
    const std::uint64_t offset = part.p_offset & -kPageSize;
    if (guest.Map(page, end - page, protection, kFlags, from.file.get(), offset) < 0)
      return std::nullopt;
    mappings.push_back({page, (end + kPageSize - 1) & -kPageSize, offset, is_code, from.path});
    if (part.p_memsz > part.p_filesz) guest.Write(end, std::string(-end % kPageSize, 0));
  }
  return loaded;
}

std::string Demangled(const char* name) {
  int status = 0;
  char* const plain = abi::__cxa_demangle(name, nullptr, nullptr, &status);
  std::string text = plain != nullptr && std::strncmp(name, "_Z", 2) == 0 ? plain : name;
  std::free(plain);
  return text;
}

}  // namespace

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

bool GiveRandomBytes(Guest& guest, std::uint64_t random) {
  const std::uint64_t words[] = {Draw(random, 0), Draw(random, 1)};
  return guest.Map(kRandomAt, kPageSize, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_FIXED) > 0 &&
         guest.Write(kRandomAt, {reinterpret_cast<const char*>(words), sizeof(words)}) ==
             sizeof(words);
}

// The stack is that of the System V ABI for x86-64, section 3.4.1.
bool LoadProgram(const ProgramStart& start, Guest& guest, Registers& registers,
                 std::vector<Mapping>& mappings) {
  constexpr Address kProgramAt = 0x5555'5555'4000;
  constexpr Address kVdsoAt = 0x4D00'0000'0000;
  const bool has_linker = start.linker.file != nullptr;
  const auto program = MapElf(start.program, kProgramAt, guest, mappings);
  const auto first = has_linker ? MapElf(start.linker, kLinkerAt, guest, mappings) : program;
  if (!program || !first ||
      !MapElf({RealFile::InMemory(VdsoImage()), "[vdso]"}, kVdsoAt, guest, mappings) ||
      guest.Map(kStackEnd - kStackSize, kStackSize, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_FIXED) < 0)
    return false;
  mappings.push_back({kStackEnd - kStackSize, kStackEnd, 0, false, "[stack]"});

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
  const Address texts_at = kStackEnd - sizeof(Address) - texts.size();
  for (std::uint64_t& word : std::span(words).subspan(1)) word += word != 0 ? texts_at - 1 : 0;
  constexpr std::uint64_t kUser = Process::kUser;
  // clang-format off
  words.insert(words.end(), {
      AT_PHDR, program->headers, AT_PHENT, sizeof(Elf64_Phdr), AT_PHNUM, program->count, AT_PAGESZ, kPageSize,
      AT_BASE, has_linker ? kLinkerAt : 0, AT_ENTRY, program->entry, AT_SYSINFO_EHDR, kVdsoAt, AT_CLKTCK, 100,
      AT_UID, kUser, AT_EUID, kUser, AT_GID, kUser, AT_EGID, kUser, AT_SECURE, 0,
      AT_EXECFN, texts_at + name, AT_RANDOM, kRandomAt, AT_NULL, 0});
  // clang-format on
  const std::string_view bytes(reinterpret_cast<const char*>(words.data()),
                               words.size() * sizeof(Address));
  const Address top = (texts_at - bytes.size()) & -Address{16};
  std::fill_n(registers.general, REG_RIP, 0);
  registers.general[REG_RSP] = top;
  registers.general[REG_RIP] = first->entry;
  return GiveRandomBytes(guest, start.random) && guest.Write(texts_at, texts) == texts.size() &&
         guest.Write(top, bytes) == bytes.size();
}

std::string SymbolAt(const RealFile& file, std::uint64_t offset) {
  const Elf elf(file);
  Address address = offset;
  for (const Elf64_Phdr& part : elf.segments) {
    if (part.p_type == PT_LOAD && offset - part.p_offset < part.p_filesz)
      address = offset - part.p_offset + part.p_vaddr;
  }
  const std::string place = absl::StrCat("0x", absl::Hex(address));
  const auto sections = ReadAll<Elf64_Shdr>(file, elf.header.e_shoff, elf.header.e_shnum);
  for (const Elf64_Shdr& table : sections) {
    if ((table.sh_type != SHT_SYMTAB && table.sh_type != SHT_DYNSYM) ||
        table.sh_link >= sections.size())
      continue;
    for (const Elf64_Sym& symbol :
         ReadAll<Elf64_Sym>(file, table.sh_offset, table.sh_size / sizeof(Elf64_Sym))) {
      if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC || address - symbol.st_value >= symbol.st_size)
        continue;
      std::array<char, 256> name{};
      const auto at = static_cast<off_t>(sections[table.sh_link].sh_offset + symbol.st_name);
      if (pread(file.number(), name.data(), name.size() - 1, at) > 0)
        return absl::StrCat(Demangled(name.data()), "+0x", absl::Hex(address - symbol.st_value),
                            " (", place, ")");
    }
  }
  return place;
}

}  // namespace stampede::kernel
