// Storage for the large tables of a search: memory, or files once memory runs short.
#ifndef STAMPEDE_EXPLORE_INTERNAL_SPILL_H_
#define STAMPEDE_EXPLORE_INTERNAL_SPILL_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace stampede::internal {

// Resident bytes of this process that no file backs. The kernel can reclaim all other pages.
std::uint64_t MemoryInUse();

// While a Spill is open, a growing table moves into a mapped file if the process uses more than
// `above` bytes. The files are unlinked, so none outlives the process. Like the memory limit, a
// Spill applies to the whole process.
class Spill {
 public:
  Spill() = default;
  Spill(const Spill&) = delete;
  Spill& operator=(const Spill&) = delete;
  ~Spill();

  absl::Status Open(const std::string& folder, std::uint64_t above);
  // The total size of all files so far, including those that larger ones have replaced.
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
