#include "stampede/kernel/tasks/code/go_table.h"

#include <algorithm>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace stampede::kernel {

template <class T>
std::uint64_t GoTable::Word(std::uint64_t offset) const {
  T value = 0;
  if (offset < bytes_.size() && sizeof(T) <= bytes_.size() - offset)
    std::memcpy(&value, &bytes_[offset], sizeof(T));
  return value;
}

GoTable::GoTable(const RealFile& file, const Elf& elf) {
  Elf64_Shdr table = elf.Section(".gopclntab");
  if (table.sh_size == 0) table = elf.Section(".data.rel.ro.gopclntab");
  bytes_ = ReadAll<char>(file, table.sh_offset, table.sh_size);
  if ((Word(0) | 1) != 0xFFFF'FFF1) return;
  size_ = std::min<std::uint64_t>(Word<std::uint64_t>(8), bytes_.size() / 8);
  text_ = Word<std::uint64_t>(24);
  functions_ = Word<std::uint64_t>(64);
  if (text_ != 0) return;
  // Newer tables leave the address out. With a wrong one, breakpoints would land inside of
  // instructions, so the program's entry must vouch for the guess.
  text_ = elf.Section(".text").sh_addr;
  for (std::size_t i = 0; i < size_; ++i) {
    if (BeginOf(i) == elf.header.e_entry && NameOf(i) == "_rt0_amd64_linux") return;
  }
  size_ = 0;
}

std::uint64_t GoTable::FieldOf(std::size_t function, std::uint64_t offset) const {
  return Word(functions_ + Word(functions_ + 8 * function + 4) + offset);
}

std::string_view GoTable::TextAt(std::uint64_t offset) const {
  if (offset >= bytes_.size()) return {};
  return {&bytes_[offset], strnlen(&bytes_[offset], bytes_.size() - offset)};
}

Address GoTable::BeginOf(std::size_t function) const {
  return text_ + Word(functions_ + 8 * function);
}

std::string_view GoTable::NameOf(std::size_t function) const {
  return TextAt(Word<std::uint64_t>(32) + FieldOf(function, 4));
}

// A table has pairs of varints: the change of the value in zigzag form, and for how many bytes of
// code it holds.
std::uint32_t GoTable::ValueAt(std::uint64_t table, Address in_function) const {
  std::uint64_t at = Word<std::uint64_t>(56) + table;
  const auto next = [&] {
    std::uint32_t number = 0;
    for (int shift = 0; shift < 32; shift += 7) {
      const auto byte = static_cast<std::uint32_t>(Word<std::uint8_t>(at++));
      number |= (byte & 0x7F) << shift;
      if (byte < 0x80) break;
    }
    return number;
  };
  std::uint32_t value = ~0U;
  for (Address end = 0; end <= in_function && at < bytes_.size(); end += next()) {
    const std::uint32_t change = next();
    value += (change & 1) != 0 ? ~(change >> 1) : change >> 1;
  }
  return value;
}

std::string GoTable::LineAt(std::size_t function, Address at) const {
  const Address inside = at - BeginOf(function);
  const std::uint64_t file = FieldOf(function, 32) + ValueAt(FieldOf(function, 20), inside);
  const std::string_view path =
      TextAt(Word<std::uint64_t>(48) + Word(Word<std::uint64_t>(40) + 4 * file));
  return absl::StrCat(std::string(path.substr(path.rfind('/') + 1)), ":",
                      ValueAt(FieldOf(function, 24), inside));
}

bool IsOfGoItself(std::string_view name) {
  static const auto& roots = *new std::vector<std::string>(absl::StrSplit(
      "archive bufio bytes cmp compress container context crypto database debug embed encoding "
      "errors expvar flag fmt hash html image index internal io iter log maps math mime net os "
      "path plugin reflect regexp runtime slices sort strconv strings sync syscall testing text "
      "time type unicode unique vendor weak",
      ' '));
  const std::size_t end = name.find_first_of("./:");
  // A host such as go.etcd.io begins like what the linker makes.
  const bool has_host = name.find('/') != name.npos && name.find('/') > end;
  return end == name.npos || (!has_host && name.substr(0, end) == "go") ||
         std::ranges::count(roots, name.substr(0, end)) > 0;
}

}  // namespace stampede::kernel
