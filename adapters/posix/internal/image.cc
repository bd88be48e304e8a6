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
#include "stampede/posix/internal/kernel_names.h"
#include "stampede/posix/internal/loader.h"

namespace stampede::posix::internal {
namespace {

thread_local char thread_anchor = 0;

// A sanitizer's memcpy would stop at the red zones between the variables.
void* (*copy_bytes)(void*, const void*, std::size_t) = nullptr;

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
  }
  if (IsOfTheSystem(name)) return 0;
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
  RunConstructorsOfLibraries();
  before_main = new AllLoaded();
  dl_iterate_phdr(NoteObject, before_main);
}

// Adds the variables of the program, and of all that it needs.
void AddObjects(const link_map* program, Image& image) {
  for (const link_map* const object : ObjectsOf(program)) {
    const Loaded& loaded = before_main->at(object->l_name);
    for (const Image::Segment& segment : loaded.segments)
      (object == program ? image.own : image.of_libraries).push_back(segment);
    for (const Image::ThreadLocals& block : loaded.thread_locals)
      image.thread_locals.push_back(block);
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
  const auto list = [handle]<class Function>(const std::string& name,
                                             std::span<const Function>& functions) {
    const auto* const begin = static_cast<Function*>(dlsym(handle, (name + "_begin").c_str()));
    const auto* const end = static_cast<Function*>(dlsym(handle, (name + "_end").c_str()));
    if (begin != nullptr && end != nullptr) functions = {begin, end};
    return begin != nullptr && end != nullptr;
  };
  auto image = std::make_unique<Image>();
  const link_map* program = nullptr;
  if (!list("stampede_constructors", image->constructors) ||
      !list("stampede_destructors", image->destructors) ||
      dlinfo(handle, RTLD_DI_LINKMAP, &program) != 0)
    return nullptr;
  AddObjects(program, *image);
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

// The hunt may call a function of the program, which must find no pointer into an arena.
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

}  // namespace stampede::posix::internal
