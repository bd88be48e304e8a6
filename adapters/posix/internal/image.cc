#include "stampede/posix/internal/image.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <dlfcn.h>
#include <link.h>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "stampede/hosted/real_world.h"
#include "stampede/posix/internal/sanitizer.h"

namespace stampede::posix::internal {
namespace {

thread_local char thread_anchor = 0;

// A sanitizer's memcpy would stop at the red zones between the variables.
void* (*copy_bytes)(void*, const void*, std::size_t) = nullptr;

bool IsNamed(std::string_view path, std::initializer_list<std::string_view> beginnings) {
  path.remove_prefix(path.rfind('/') + 1);
  return std::ranges::any_of(beginnings,
                             [path](std::string_view one) { return path.starts_with(one); });
}

// LeakSanitizer spares what the loader allocates, but not if that goes through our malloc.
void* HandleOf(const char* loaded) {
  if (&__lsan_disable != nullptr) __lsan_disable();
  void* const handle = dlopen(loaded, RTLD_LAZY | RTLD_NOLOAD);
  if (&__lsan_enable != nullptr) __lsan_enable();
  return handle;
}

struct Range {
  std::uintptr_t begin = 0;
  std::uintptr_t end = 0;
};
std::array<Range, 2> c_library;  // and the dynamic linker

// A shared object, as it was before main().
struct Loaded {
  std::vector<Image::Segment> segments;
  std::vector<Image::ThreadLocals> thread_locals;
};
using AllLoaded = std::map<std::string, Loaded>;

// NOLINTBEGIN(performance-no-int-to-ptr): ELF gives addresses as numbers.
int NoteObject(dl_phdr_info* object, std::size_t, void* all) {
  const std::span headers(object->dlpi_phdr, object->dlpi_phnum);
  const std::string_view name = object->dlpi_name;
  const auto range_of = [object](const ElfW(Phdr) & header) {
    return Range{object->dlpi_addr + header.p_vaddr,
                 object->dlpi_addr + header.p_vaddr + header.p_memsz};
  };
  std::uintptr_t read_only_end = 0;
  for (const ElfW(Phdr) & header : headers) {
    if (header.p_type == PT_GNU_RELRO) read_only_end = range_of(header).end;
    if (header.p_type == PT_LOAD && (header.p_flags & PF_X) != 0 &&
        IsNamed(name, {"libc.so", "ld-linux"}))
      c_library[IsNamed(name, {"libc.so"}) ? 0 : 1] = range_of(header);
  }
  if (name.empty() || IsNamed(name, {"libc.so", "ld-linux", "linux-vdso", "libm.so", "libmvec.",
                                     "libpthread.", "libdl.", "librt.", "libresolv.", "libstdc++.",
                                     "libc++", "libgcc_s.", "libunwind.", "libasan.", "libubsan.",
                                     "libtsan.", "liblsan.", "libclang_rt.", "vgpreload"})) {
    return 0;
  }
  Loaded& loaded = (*static_cast<AllLoaded*>(all))[std::string(name)];
  for (const ElfW(Phdr) & header : headers) {
    const auto [begin, end] = range_of(header);
    if (header.p_type == PT_LOAD && (header.p_flags & PF_W) != 0 && end > read_only_end) {
      char* const first = reinterpret_cast<char*>(std::max(begin, read_only_end));
      std::vector<char> bytes(end - std::max(begin, read_only_end));
      copy_bytes(bytes.data(), first, bytes.size());
      loaded.segments.push_back({first, std::move(bytes)});
    } else if (header.p_type == PT_TLS && object->dlpi_tls_data != nullptr) {
      std::vector<char> bytes(header.p_memsz);
      copy_bytes(bytes.data(), reinterpret_cast<const char*>(begin), header.p_filesz);
      const std::uintptr_t offset = reinterpret_cast<std::uintptr_t>(object->dlpi_tls_data) -
                                    reinterpret_cast<std::uintptr_t>(&thread_anchor);
      loaded.thread_locals.push_back({static_cast<std::ptrdiff_t>(offset), std::move(bytes)});
    }
  }
  return 0;
}

// The hunt may use the same libraries. What it makes of them must not be where a process starts.
AllLoaded* before_main = nullptr;
[[gnu::constructor(101)]] void NoteAllLoaded() {
  copy_bytes = reinterpret_cast<decltype(copy_bytes)>(dlsym(HandleOf("libc.so.6"), "memcpy"));
  before_main = new AllLoaded();
  dl_iterate_phdr(NoteObject, before_main);
}

// Adds the object of this name, and all that it needs.
void AddObject(const char* name, std::vector<std::string>& seen, Image& image) {
  void* const handle = HandleOf(name);
  const link_map* map = nullptr;
  if (handle == nullptr || dlinfo(handle, RTLD_DI_LINKMAP, &map) != 0) return;
  const auto loaded = before_main->find(map->l_name);
  if (loaded == before_main->end() || std::ranges::count(seen, loaded->first) > 0) return;
  for (const Image::Segment& segment : loaded->second.segments)
    (seen.empty() ? image.own : image.of_libraries).push_back(segment);
  for (const Image::ThreadLocals& block : loaded->second.thread_locals)
    image.thread_locals.push_back(block);
  seen.push_back(loaded->first);
  const char* strings = nullptr;
  for (const ElfW(Dyn)* entry = map->l_ld; entry->d_tag != DT_NULL; ++entry) {
    if (entry->d_tag == DT_STRTAB) strings = reinterpret_cast<const char*>(entry->d_un.d_ptr);
  }
  for (const ElfW(Dyn)* entry = map->l_ld; entry->d_tag != DT_NULL; ++entry) {
    if (entry->d_tag == DT_NEEDED) AddObject(strings + entry->d_un.d_val, seen, image);
  }
}

char* AddressOf(const Image::ThreadLocals& block) {
  return reinterpret_cast<char*>(reinterpret_cast<std::uintptr_t>(&thread_anchor) +
                                 static_cast<std::uintptr_t>(block.offset));
}
// NOLINTEND(performance-no-int-to-ptr)

std::unique_ptr<Image> NewImage(MainFunction main) {
  const hosted::AllowRealWorld for_the_dynamic_linker;
  Dl_info info{};
  if (dladdr(reinterpret_cast<void*>(main), &info) == 0 || !before_main->contains(info.dli_fname))
    return nullptr;
  void* const handle = HandleOf(info.dli_fname);
  const auto* const begin =
      static_cast<Image::Constructor*>(dlsym(handle, "stampede_constructors_begin"));
  const auto* const end =
      static_cast<Image::Constructor*>(dlsym(handle, "stampede_constructors_end"));
  if (begin == nullptr || end == nullptr) return nullptr;
  auto image = std::make_unique<Image>();
  image->constructors = {begin, end};
  std::vector<std::string> seen;
  AddObject(info.dli_fname, seen, *image);
  return image;
}

void Exchange(char* live, std::vector<char>& stored) {
  std::array<char, 2'048> between;
  for (std::size_t at = 0; at < stored.size(); at += between.size()) {
    const std::size_t size = std::min(between.size(), stored.size() - at);
    copy_bytes(between.data(), live + at, size);
    copy_bytes(live + at, stored.data() + at, size);
    copy_bytes(stored.data() + at, between.data(), size);
  }
}

std::mutex running;
// Whose values the variables of a program hold. They stay until another process runs.
Globals* resident = nullptr;

}  // namespace

const Image* Image::Of(MainFunction main) {
  static auto& images = *new std::map<MainFunction, std::unique_ptr<Image>>();
  const std::lock_guard lock(running);
  const auto [found, is_new] = images.try_emplace(main);
  if (is_new) found->second = NewImage(main);
  return found->second.get();
}

Globals::Globals(const Image* image) : image_(image) {
  if (image == nullptr) return;
  for (const Image::Segment& segment : image->own) own_.push_back(segment.first);
  for (const Image::Segment& segment : image->of_libraries) shared_.push_back(segment.first);
  for (const Image::ThreadLocals& block : image->thread_locals) shared_.push_back(block.first);
}

// The program's destructors run when the hunt ends, and must find no pointer into an arena.
Globals::~Globals() {
  const std::lock_guard lock(running);
  if (resident != this) return;
  resident = nullptr;
  for (const Image::Segment& segment : image_->own)
    copy_bytes(segment.begin, segment.first.data(), segment.first.size());
}

void Globals::ExchangeShared() {
  auto stored = shared_.begin();
  for (const Image::Segment& segment : image_->of_libraries) Exchange(segment.begin, *stored++);
  for (const Image::ThreadLocals& block : image_->thread_locals)
    Exchange(AddressOf(block), *stored++);
}

void Globals::Enter() {
  running.lock();
  if (image_ == nullptr) return;
  ExchangeShared();
  if (resident == this) return;
  for (std::size_t i = 0; resident != nullptr && i < resident->own_.size(); ++i)
    copy_bytes(resident->own_[i].data(), resident->image_->own[i].begin, resident->own_[i].size());
  for (std::size_t i = 0; i < own_.size(); ++i)
    copy_bytes(image_->own[i].begin, own_[i].data(), own_[i].size());
  resident = this;
}

void Globals::Leave() {
  if (image_ != nullptr) ExchangeShared();
  running.unlock();
}

bool IsInTheCLibrary(const void* code) {
  const auto address = reinterpret_cast<std::uintptr_t>(code);
  return std::ranges::any_of(
      c_library, [address](Range range) { return range.begin <= address && address < range.end; });
}

}  // namespace stampede::posix::internal
