#include "stampede/posix/internal/loader.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <sys/mman.h>
#include <unistd.h>
#include <utility>

#include "stampede/core/process/caveats.h"
#include "stampede/core/process/check.h"
#include "stampede/hosted/real_world.h"

namespace stampede::posix::internal {
namespace {

using Objects = std::vector<const link_map*>;
using Initializer = void (*)(int, char**, char**);

// NOLINTBEGIN(performance-no-int-to-ptr): ELF gives addresses as numbers.
ElfW(Dyn) * EntryOf(const link_map* object, ElfW(Sxword) tag) {
  for (ElfW(Dyn)* entry = object->l_ld; entry->d_tag != DT_NULL; ++entry) {
    if (entry->d_tag == tag) return entry;
  }
  return nullptr;
}

std::string_view StringsOf(const link_map* object) {
  return {reinterpret_cast<const char*>(EntryOf(object, DT_STRTAB)->d_un.d_ptr),
          EntryOf(object, DT_STRSZ)->d_un.d_val};
}

std::string_view FileOf(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

Objects LoadedBeside(const link_map* object) {
  while (object->l_prev != nullptr) object = object->l_prev;
  Objects all;
  for (; object != nullptr; object = object->l_next) {
    if (!IsOfTheSystem(object->l_name)) all.push_back(object);
  }
  return all;
}

// Takes the object and what it needs out of `left`, and adds them to `found`.
void TakeWithNeeds(const link_map* object, Objects& left, Objects& found) {
  if (std::erase(left, object) == 0) return;
  for (const ElfW(Dyn)* entry = object->l_ld; entry->d_tag != DT_NULL; ++entry) {
    if (entry->d_tag != DT_NEEDED) continue;
    const std::string_view file = FileOf(StringsOf(object).data() + entry->d_un.d_val);
    const auto needed = std::ranges::find_if(left, [file](const link_map* one) {
      const ElfW(Dyn)* const name = EntryOf(one, DT_SONAME);
      return FileOf(one->l_name) == file ||
             (name != nullptr && StringsOf(one).data() + name->d_un.d_val == file);
    });
    if (needed != left.end()) TakeWithNeeds(*needed, left, found);
  }
  found.push_back(object);
}

// No symbol can be looked up before the constructors have run.
bool IsProgram(const link_map* object) {
  return StringsOf(object).find("stampede_constructors_begin") != std::string_view::npos;
}

// Other libraries may call what they need from their own constructors, so that must not wait.
Objects ObjectsOfProgramsAlone(const Objects& all) {
  Objects others = all;
  Objects of_programs;
  for (const link_map* const object : all) {
    if (IsProgram(object)) TakeWithNeeds(object, others, of_programs);
  }
  Objects libraries = all;
  std::erase_if(libraries, IsProgram);
  Objects of_others;
  for (const link_map* const object : others) TakeWithNeeds(object, libraries, of_others);
  std::erase_if(of_programs,
                [&](const link_map* one) { return std::ranges::count(of_others, one) > 0; });
  return of_programs;
}

// Changes what the dynamic linker will read, and returns the old value: 0 if there is none.
ElfW(Addr) ExchangeEntry(const link_map* object, ElfW(Sxword) tag, ElfW(Addr) value) {
  ElfW(Dyn)* const entry = EntryOf(object, tag);
  if (entry == nullptr) return 0;
  const auto page = static_cast<std::uintptr_t>(getpagesize());
  const std::uintptr_t first = reinterpret_cast<std::uintptr_t>(&entry->d_un) / page * page;
  STAMPEDE_CHECK(mprotect(reinterpret_cast<void*>(first), page, PROT_READ | PROT_WRITE) == 0,
                 "the constructors of a program's library can be held back");
  return std::exchange(entry->d_un.d_ptr, value);
}

void DoNothing() {}

struct HeldBack {
  int count = 0;  // the arguments of the executable
  char** arguments = nullptr;
  std::vector<std::pair<std::string_view, Initializer>> constructors;  // with their files
  std::vector<stampede::internal::ProcessCaveat> caveats;
};
HeldBack* held_back = nullptr;

void HoldBack(const link_map* object) {
  const ElfW(Addr) nothing = reinterpret_cast<ElfW(Addr)>(&DoNothing) - object->l_addr;
  ExchangeEntry(object, DT_FINI, nothing);
  ExchangeEntry(object, DT_FINI_ARRAYSZ, 0);
  const std::string_view file = FileOf(object->l_name);
  if (const ElfW(Addr) first = ExchangeEntry(object, DT_INIT, nothing); first != 0)
    held_back->constructors.emplace_back(file,
                                         reinterpret_cast<Initializer>(object->l_addr + first));
  const std::size_t count = ExchangeEntry(object, DT_INIT_ARRAYSZ, 0) / sizeof(Initializer);
  if (count == 0) return;
  const auto* const list = reinterpret_cast<const Initializer*>(
      object->l_addr + EntryOf(object, DT_INIT_ARRAY)->d_un.d_ptr);
  for (const Initializer each : std::span(list, count))
    held_back->constructors.emplace_back(file, each);
}
// NOLINTEND(performance-no-int-to-ptr)

// No library has been set up yet, not even those of C and C++.
void HoldBackLibraries(int count, char** arguments, char**) {
  held_back = new HeldBack{count, arguments, {}, {}};
  for (const link_map* const object : ObjectsOfProgramsAlone(LoadedBeside(_r_debug.r_map)))
    HoldBack(object);
}
[[gnu::used, gnu::section(".preinit_array")]] Initializer holds_back_libraries = HoldBackLibraries;

}  // namespace

bool IsNamed(std::string_view path, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(
      beginnings, [path](std::string_view one) { return FileOf(path).starts_with(one); });
}

bool IsOfTheSystem(std::string_view path) {
  return path.empty() ||
         IsNamed(path, {"libc.so", "ld-linux", "linux-vdso", "libm.so", "libmvec.", "libpthread.",
                        "libdl.", "librt.", "libresolv.", "libstdc++.", "libc++", "libgcc_s.",
                        "libunwind.", "libasan.", "libubsan.", "libtsan.", "liblsan.",
                        "libclang_rt.", "vgpreload"});
}

std::vector<const link_map*> ObjectsOf(const link_map* object) {
  Objects left = LoadedBeside(object);
  Objects found;
  TakeWithNeeds(object, left, found);
  return found;
}

void RunConstructorsOfLibraries() {
  using hosted::internal::RealCallWatch;
  const bool trapped = RealCallWatch::TrapSystemCalls();
  std::string_view told;
  for (const auto& [file, construct] : held_back->constructors) {
    const RealCallWatch watch;
    construct(held_back->count, held_back->arguments, environ);
    if (watch.failed_claim().empty() || std::exchange(told, file) == file) continue;
    held_back->caveats.push_back(
        {"A constructor of " + std::string(file) +
             " ran before the hunt, outside of any node. Its call was refused: " +
             std::string(watch.failed_claim()) + ".",
         "a call of a library's constructor was refused"});
  }
  RealCallWatch::TrapSystemCalls(trapped);
  stampede::internal::AddSourceOfCaveats(
      [](std::vector<stampede::internal::ProcessCaveat>& caveats) {
        caveats.insert(caveats.end(), held_back->caveats.begin(), held_back->caveats.end());
      });
}

}  // namespace stampede::posix::internal
