#include "stampede/kernel/tasks/code/elf.h"

#include <algorithm>
#include <cstring>
#include <sys/stat.h>

namespace stampede::kernel {
namespace {

// A segment beyond the room of its file would replace the stack or the stub.
bool IsSound(const Elf64_Phdr& part, const RealFile& file) {
  constexpr Address kRoom = Address{1} << 39;
  return part.p_type != PT_LOAD ||
         (part.p_vaddr < kRoom && part.p_memsz <= kRoom - part.p_vaddr &&
          part.p_filesz <= part.p_memsz && HasBytes(file, part.p_offset, part.p_filesz));
}

}  // namespace

bool HasBytes(const RealFile& file, std::uint64_t offset, std::uint64_t count) {
  struct stat status = {};
  if (fstat(file.number(), &status) != 0) return false;
  const auto size = static_cast<std::uint64_t>(status.st_size);
  return count == 0 || (offset <= size && count <= size - offset);
}

Elf::Elf(const RealFile& file) {
  const auto first = ReadAll<Elf64_Ehdr>(file, 0, 1);
  if (first.empty() || std::memcmp(first[0].e_ident, ELFMAG, SELFMAG) != 0 ||
      first[0].e_ident[EI_CLASS] != ELFCLASS64 || first[0].e_machine != EM_X86_64)
    return;
  header = first[0];
  segments = ReadAll<Elf64_Phdr>(file, header.e_phoff, header.e_phnum);
  if (!std::ranges::all_of(segments, [&](const auto& part) { return IsSound(part, file); }))
    segments.clear();
  sections = ReadAll<Elf64_Shdr>(file, header.e_shoff, header.e_shnum);
  if (header.e_shstrndx >= sections.size()) return;
  const Elf64_Shdr& table = sections[header.e_shstrndx];
  names = ReadAll<char>(file, table.sh_offset, table.sh_size);
  names.push_back(0);
}

Elf64_Shdr Elf::Section(std::string_view name) const {
  for (const Elf64_Shdr& one : sections) {
    if (one.sh_type != SHT_NOBITS && one.sh_name < names.size() && &names[one.sh_name] == name)
      return one;
  }
  return {};
}

}  // namespace stampede::kernel
