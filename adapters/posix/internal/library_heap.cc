#include "stampede/posix/internal/library_heap.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <dlfcn.h>
#include <link.h>
#include <map>
#include <mutex>
#include <pthread.h>
#include <span>
#include <utility>
#include <vector>

#include "stampede/posix/internal/kernel_names.h"
#include "stampede/posix/internal/loader.h"

namespace stampede::posix::internal {
namespace {

struct Stretch {
  std::uintptr_t begin = 0;
  std::size_t size = 0;
};
Stretch code_of_library;
Stretch code_of_linker;

struct LibraryBlock {
  std::size_t size = 0;
  bool is_of_process = false;    // or else the library keeps it for as long as it likes
  const Arena* owner = nullptr;  // null once the process has ended
  pthread_t thread = {};         // only its thread-local variables can point to the block
  bool is_reached = false;
};
std::map<std::uintptr_t, LibraryBlock>* library_blocks = nullptr;
std::mutex library_blocks_mutex;
thread_local bool holds_library_blocks = false;  // what it frees then is no block of the library

// How many blocks there are for each hash of an address. Plain, because a sanitizer frees early.
constexpr int kHashBits = 12;
std::uint32_t blocks_by_hash[1 << kHashBits];
STAMPEDE_EARLY std::uint32_t* CountFor(const void* block) {
  return &blocks_by_hash[reinterpret_cast<std::uintptr_t>(block) * 0x9e37'79b9'7f4a'7c15u >>
                         (64 - kHashBits)];
}

class LibraryBlocksLock {
 public:
  LibraryBlocksLock() { holds_library_blocks = true; }
  LibraryBlocksLock(const LibraryBlocksLock&) = delete;
  LibraryBlocksLock& operator=(const LibraryBlocksLock&) = delete;
  ~LibraryBlocksLock() { holds_library_blocks = false; }

 private:
  const std::lock_guard<std::mutex> lock_{library_blocks_mutex};
};

[[gnu::noinline]] void EraseLibraryBlock(void* block) {
  if (holds_library_blocks) return;
  const LibraryBlocksLock lock;
  if (library_blocks->erase(reinterpret_cast<std::uintptr_t>(block)) > 0)
    __atomic_fetch_sub(CountFor(block), 1, __ATOMIC_RELAXED);
}

// Calls visit(object, header) for each segment of the C library and of the dynamic linker.
template <class Visit>
void ForEachSegment(Visit visit) {
  dl_iterate_phdr(
      [](dl_phdr_info* object, std::size_t, void* untyped) {
        if (!IsNamed(object->dlpi_name, {"libc.so", "ld-linux"})) return 0;
        for (const ElfW(Phdr) & header : std::span(object->dlpi_phdr, object->dlpi_phnum))
          (*static_cast<Visit*>(untyped))(*object, header);
        return 0;
      },
      &visit);
}

// It runs before the constructors of all libraries, which may make the C library allocate.
void FindTheCLibrary(int, char**, char**) {
  library_blocks = new std::map<std::uintptr_t, LibraryBlock>();
  ForEachSegment([](const dl_phdr_info& object, const ElfW(Phdr) & header) {
    if (header.p_type != PT_LOAD || (header.p_flags & PF_X) == 0) return;
    (IsNamed(object.dlpi_name, {"libc.so"}) ? code_of_library : code_of_linker) = {
        object.dlpi_addr + header.p_vaddr, header.p_memsz};
  });
}
[[gnu::used, gnu::section(".preinit_array")]] auto* finds_the_c_library = &FindTheCLibrary;

std::vector<Stretch> VariablesOfTheCLibrary() {
  // glibc tells debuggers how large the record of a thread is. It holds the text of strerror.
  static const auto* const size_of_thread =
      static_cast<const std::uint32_t*>(dlsym(RTLD_DEFAULT, "_thread_db_sizeof_pthread"));
  std::vector<Stretch> all = {{pthread_self(), size_of_thread == nullptr ? 0 : *size_of_thread}};
  ForEachSegment([&all](const dl_phdr_info& object, const ElfW(Phdr) & header) {
    if (header.p_type == PT_LOAD && (header.p_flags & PF_W) != 0)
      all.push_back({object.dlpi_addr + header.p_vaddr, header.p_memsz});
    if (header.p_type == PT_TLS && object.dlpi_tls_data != nullptr)
      all.push_back({reinterpret_cast<std::uintptr_t>(object.dlpi_tls_data), header.p_memsz});
  });
  return all;
}

// Marks the blocks of processes to which a chain of pointers leads from `roots`. Any word counts as
// a pointer, but not to the last word of a block: malloc points there for the chunk that follows.
[[gnu::no_sanitize_address]] void MarkReached(std::vector<Stretch> roots) {
  constexpr std::size_t kWord = sizeof(std::uintptr_t);
  std::uintptr_t lowest = UINTPTR_MAX;
  std::uintptr_t highest = 0;
  for (auto& [begin, block] : *library_blocks) {
    block.is_reached = !block.is_of_process;
    if (block.is_reached) {
      roots.push_back({begin, block.size});
    } else {
      lowest = std::min(lowest, begin);
      highest = begin + block.size;
    }
  }
  while (!roots.empty()) {
    const Stretch root = roots.back();
    roots.pop_back();
    for (std::uintptr_t at = (root.begin + kWord - 1) / kWord * kWord;
         at + kWord <= root.begin + root.size; at += kWord) {
      const std::uintptr_t word =
          *reinterpret_cast<const std::uintptr_t*>(at);  // NOLINT(performance-no-int-to-ptr)
      if (word < lowest || word > highest) continue;
      auto& [begin, block] = *std::prev(library_blocks->upper_bound(word));
      const bool is_inside = word - begin < kWord || word - begin + kWord < block.size;
      if (is_inside && !std::exchange(block.is_reached, true)) roots.push_back({begin, block.size});
    }
  }
}

}  // namespace

STAMPEDE_EARLY bool IsInTheCLibrary(const void* code) {
  const auto address = reinterpret_cast<std::uintptr_t>(code);
  return address - code_of_library.begin < code_of_library.size ||
         address - code_of_linker.begin < code_of_linker.size;
}

// The dynamic linker has pointers in memory that it took before there was a malloc.
void NoteLibraryBlock(void* block, std::size_t size, const void* caller, const Arena* owner) {
  const bool is_of_linker =
      reinterpret_cast<std::uintptr_t>(caller) - code_of_linker.begin < code_of_linker.size;
  const LibraryBlocksLock lock;
  if (library_blocks
          ->insert_or_assign(
              reinterpret_cast<std::uintptr_t>(block),
              LibraryBlock{size, owner != nullptr && !is_of_linker, owner, pthread_self()})
          .second)
    __atomic_fetch_add(CountFor(block), 1, __ATOMIC_RELAXED);
}

STAMPEDE_EARLY void ForgetLibraryBlock(void* block) {
  if (__atomic_load_n(CountFor(block), __ATOMIC_RELAXED) != 0) EraseLibraryBlock(block);
}

bool IsStaticMemory(const void* address) {
  Dl_info object{};
  return dladdr(address, &object) != 0;
}

bool IsLibraryBlock(void* block) {
  const LibraryBlocksLock lock;
  return library_blocks->contains(reinterpret_cast<std::uintptr_t>(block));
}

bool IsLibraryBlockOf(void* block, const Arena& owner) {
  const LibraryBlocksLock lock;
  const auto found = library_blocks->find(reinterpret_cast<std::uintptr_t>(block));
  return found != library_blocks->end() && found->second.owner == &owner;
}

void FreeLibraryBlocksOf(const Arena& owner) {
  bool had_any = false;
  {
    const LibraryBlocksLock lock;
    for (auto& [begin, block] : *library_blocks) {
      if (block.owner != &owner) continue;
      block.owner = nullptr;
      had_any = true;
    }
  }
  if (!had_any) return;
  std::vector<Stretch> roots = VariablesOfTheCLibrary();  // the linker's lock comes before ours
  std::vector<std::uintptr_t> unreached;
  {
    const LibraryBlocksLock lock;
    MarkReached(std::move(roots));
    for (const auto& [begin, block] : *library_blocks) {
      if (!block.is_reached && block.owner == nullptr &&
          pthread_equal(block.thread, pthread_self()) != 0)
        unreached.push_back(begin);
    }
  }
  for (const std::uintptr_t begin : unreached)
    std::free(reinterpret_cast<void*>(begin));  // NOLINT(performance-no-int-to-ptr)
}

}  // namespace stampede::posix::internal
