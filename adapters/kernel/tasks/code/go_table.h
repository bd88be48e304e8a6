// GoTable: the functions and lines of a program in Go, which even a stripped one has. The layout
// is that of pcHeader and _func in Go's runtime, from 1.18 on.
#ifndef STAMPEDE_KERNEL_TASKS_CODE_GO_TABLE_H_
#define STAMPEDE_KERNEL_TASKS_CODE_GO_TABLE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/kernel/tasks/code/elf.h"

namespace stampede::kernel {

class GoTable {
 public:
  GoTable(const RealFile& file, const Elf& elf);

  // Of functions; 0 for a program in another language. BeginOf(size()) is the end of the last.
  std::size_t size() const { return size_; }
  Address BeginOf(std::size_t function) const;
  std::string_view NameOf(std::size_t function) const;
  // "bank.go:41"
  std::string LineAt(std::size_t function, Address at) const;

 private:
  template <class T = std::uint32_t>
  std::uint64_t Word(std::uint64_t offset) const;
  std::uint64_t FieldOf(std::size_t function, std::uint64_t offset) const;
  std::string_view TextAt(std::uint64_t offset) const;
  std::uint32_t ValueAt(std::uint64_t table, Address in_function) const;

  std::vector<char> bytes_;
  std::size_t size_ = 0;
  Address text_ = 0;
  std::uint64_t functions_ = 0;  // where their list begins
};

// Whether a function of this name belongs to Go's own library, or to its compiler.
bool IsOfGoItself(std::string_view name);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_GO_TABLE_H_
