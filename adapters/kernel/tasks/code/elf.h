// The headers of an ELF file: elf(5).
#ifndef STAMPEDE_KERNEL_TASKS_CODE_ELF_H_
#define STAMPEDE_KERNEL_TASKS_CODE_ELF_H_

#include <cstdint>
#include <elf.h>
#include <string_view>
#include <unistd.h>
#include <vector>

#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

bool HasBytes(const RealFile& file, std::uint64_t offset, std::uint64_t count);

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
  explicit Elf(const RealFile& file);
  // Its size is 0 if there is none.
  Elf64_Shdr Section(std::string_view name) const;

  Elf64_Ehdr header{};
  std::vector<Elf64_Phdr> segments;  // none unless the file is whole, and for x86-64
  std::vector<Elf64_Shdr> sections;
  std::vector<char> names;  // of the sections
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_ELF_H_
