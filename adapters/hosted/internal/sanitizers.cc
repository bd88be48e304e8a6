#include "stampede/hosted/internal/sanitizers.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <dlfcn.h>
#include <initializer_list>
#include <link.h>

// NOLINTBEGIN: the sanitizers have chosen these names.
extern "C" {
[[gnu::weak]] void __sanitizer_set_report_path(const char*);  // every runtime has it
[[gnu::weak]] void __tsan_init();
// It is hidden, so this finds it only where the runtime is linked statically, as clang does.
[[gnu::weak]] void _ZN11__sanitizer23IsAccessibleMemoryRangeEmm();
}
// NOLINTEND

namespace stampede::hosted::internal {
namespace {

bool BeginsWith(const char* text, const char* prefix) {
  while (*prefix != 0 && *text == *prefix) ++text, ++prefix;
  return *prefix == 0;
}

bool IsRuntime(const char* path) {
  const char* file = path;
  for (; *path != 0; ++path) {
    if (*path == '/') file = path + 1;
  }
  bool is = false;
  for (const char* const name : {"libasan.", "libubsan.", "libtsan.", "liblsan.", "libclang_rt."})
    is = is || BeginsWith(file, name);
  return is;
}

// Null after the last. Threads that fill it at the same time write the same.
constexpr std::size_t kMostRuntimes = 4;
std::atomic<const link_map*> runtimes[kMostRuntimes];
std::atomic<const link_map*> executable;
std::atomic<bool> knows_runtimes;

void FindRuntimes() {
  Dl_info ignored;
  void* own = nullptr;
  dladdr1(&knows_runtimes, &ignored, &own, RTLD_DL_LINKMAP);
  const auto* library = static_cast<const link_map*>(own);
  while (library != nullptr && library->l_prev != nullptr) library = library->l_prev;
  executable = library;
  for (std::size_t found = 0; library != nullptr && found < kMostRuntimes;
       library = library->l_next) {
    if (IsRuntime(library->l_name)) runtimes[found++] = library;
  }
  knows_runtimes = true;
}

// The dynamic section of an object follows its code.
bool HasCode(const link_map* object, const void* code) {
  const auto address = reinterpret_cast<std::uintptr_t>(code);
  return object != nullptr && object->l_addr <= address &&
         address < reinterpret_cast<std::uintptr_t>(object->l_ld);
}

}  // namespace

bool HasSanitizer() {
  return &__sanitizer_set_report_path != nullptr;
}

bool HasStaticThreadSanitizer() {
  if (&__tsan_init == nullptr) return false;
  if (!knows_runtimes) FindRuntimes();
  return runtimes[0] == nullptr;
}

bool IsOfASanitizer(const void* code) {
  if (!HasSanitizer()) return false;
  const auto address = reinterpret_cast<std::uintptr_t>(code);
  constexpr std::uintptr_t kUpToItsPipe = 160;  // bytes of that function
  const auto probe =
      reinterpret_cast<std::uintptr_t>(&_ZN11__sanitizer23IsAccessibleMemoryRangeEmm);
  if (probe != 0 && address - probe < kUpToItsPipe) return true;
  if (!knows_runtimes) FindRuntimes();
  for (const link_map* const runtime : runtimes) {
    if (HasCode(runtime, code)) return true;
  }
  return false;
}

bool MayBeOfASanitizer(const void* code) {
  return IsOfASanitizer(code) ||
         (HasSanitizer() && runtimes[0] == nullptr && HasCode(executable, code));
}

}  // namespace stampede::hosted::internal
