// The large tables of a search. They lie in memory, or in files once memory gets short.
#ifndef STAMPEDE_EXPLORE_INTERNAL_SPILL_H_
#define STAMPEDE_EXPLORE_INTERNAL_SPILL_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace stampede::internal {

// Bytes of this process that no file backs. The kernel can take all others away.
std::uint64_t MemoryInUse();

// While a Spill is open, a table that grows moves into a mapped file if the process uses more than
// `above` bytes. The files have no names, so none outlives the process. The limit on memory holds
// for the whole process, and so does this.
class Spill {
 public:
  Spill() = default;
  Spill(const Spill&) = delete;
  Spill& operator=(const Spill&) = delete;
  ~Spill();

  absl::Status Open(const std::string& folder, std::uint64_t above);
  // Of all files so far, also those that were given up for larger ones.
  std::uint64_t bytes() const;

 private:
  bool open_ = false;
};

void* AllocateTable(std::size_t bytes);
void FreeTable(void* table, std::size_t bytes);

// NOLINTBEGIN(readability-identifier-naming): the standard names the members of an allocator
template <class T>
struct TableAllocator {
  using value_type = T;
  TableAllocator() = default;
  template <class U>
  explicit TableAllocator(TableAllocator<U>) {}
  T* allocate(std::size_t count) { return static_cast<T*>(AllocateTable(count * sizeof(T))); }
  void deallocate(T* table, std::size_t count) { FreeTable(table, count * sizeof(T)); }
  friend bool operator==(TableAllocator, TableAllocator) = default;
};
// NOLINTEND(readability-identifier-naming)

template <class T>
using Table = std::vector<T, TableAllocator<T>>;

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_SPILL_H_
