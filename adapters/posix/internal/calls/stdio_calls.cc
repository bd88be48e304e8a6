// FILE and DIR on simulated descriptors. The C library's own would make its system calls directly.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdio>
#include <cstring>
#include <dirent.h>
#include <stdio_ext.h>
#include <string_view>
#include <unistd.h>

#include "stampede/core/keyed_random.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/posix/internal/linked_process.h"

// Takes a FILE from the list that fflush(NULL) and exit() go through.
extern "C" void _IO_un_link(std::FILE* file);  // NOLINT

namespace stampede::posix::internal {
namespace {

// The C library may call functions of the program's own FILE, and allocate for it.
template <class Returned = int>
Returned CallAsProgram(LinkedProcess& process, Call call,
                       const hosted::internal::Arguments& arguments) {
  Result result = 0;
  process.CallBack([&] { result = hosted::internal::CallLibrary(call, arguments); });
  return static_cast<Returned>(result);
}

// Its functions make the same calls as the program would.
class StdioFile final : public Resource {
 public:
  StdioFile(LinkedProcess& process, int number, const char* mode)
      : process_(process),
        number_(number),
        file_(fopencookie(this, mode, {Read, Write, Seek, Close})) {
    if (file_ == nullptr) return;
    file_->_fileno = number;
    _IO_un_link(file_);
    std::setvbuf(file_, buffer_.data(), _IOFBF, buffer_.size());
  }
  StdioFile(const StdioFile&) = delete;
  StdioFile& operator=(const StdioFile&) = delete;
  // What a process that ends has not flushed is lost.
  ~StdioFile() override {
    if (file_ == nullptr) return;
    number_ = -1;
    __fpurge(file_);
    std::fclose(file_);
  }
  Result Flush() override { return __fpending(file_) == 0 || std::fflush(file_) == 0 ? 0 : -errno; }
  std::FILE* file() const { return file_; }

 private:
  template <class Function>
  static auto AsProgram(void* cookie, const Function& call) {
    auto& self = *static_cast<StdioFile*>(cookie);
    decltype(call(0)) result = -1;
    if (self.number_ >= 0) self.process_.CallBack([&] { result = call(self.number_); });
    return result;
  }
  static ssize_t Read(void* cookie, char* bytes, std::size_t size) {
    return AsProgram(cookie, [&](int number) { return read(number, bytes, size); });
  }
  static ssize_t Write(void* cookie, const char* bytes, std::size_t size) {
    std::size_t done = 0;
    for (ssize_t more = 1; done < size && more > 0;
         done += static_cast<std::size_t>(std::max<ssize_t>(more, 0)))
      more =
          AsProgram(cookie, [&](int number) { return write(number, bytes + done, size - done); });
    // glibc advances its cached position only for a real file. A relative fseek starts from it.
    auto& position = static_cast<StdioFile*>(cookie)->file_->_offset;
    if (position >= 0) position += static_cast<off64_t>(done);
    return static_cast<ssize_t>(done);
  }
  static int Seek(void* cookie, off64_t* offset, int whence) {
    *offset = AsProgram(cookie, [&](int number) { return lseek(number, *offset, whence); });
    return *offset < 0 ? -1 : 0;
  }
  static int Close(void* cookie) {
    auto& self = *static_cast<StdioFile*>(cookie);
    if (self.number_ < 0) return 0;
    self.file_ = nullptr;
    return AsProgram(cookie, [](int number) { return close(number); });
  }

  LinkedProcess& process_;
  int number_;
  std::FILE* file_;
  std::array<char, 4'096> buffer_{};  // as glibc chooses for a file of ext4
};

// A FILE without a descriptor. It is never closed for the program, because that would run its code.
class OwnFile final : public Resource {
 public:
  OwnFile(LinkedProcess& process, std::FILE* file) : process_(process), file_(file) {}
  Result Flush() override {
    return __fpending(file_) == 0 || CallAsProgram(process_, Call::k_fflush, {AsResult(file_)}) == 0
               ? 0
               : -EIO;
  }

 private:
  LinkedProcess& process_;
  std::FILE* const file_;
};

Result OpenMemory(LinkedProcess& process, void* bytes, std::int64_t size, const char* mode) {
  const auto file =
      CallAsProgram<Result>(process, Call::k_fmemopen, {AsResult(bytes), size, AsResult(mode)});
  if (file == 0) return -errno;
  KeepOwnFile(process, reinterpret_cast<std::FILE*>(file));  // NOLINT(performance-no-int-to-ptr)
  return file;
}

Result OpenStdioOn(LinkedProcess& process, int number, const char* mode) {
  if (!process.IsOpen(number)) return -EBADF;
  // fopencookie looks for the + only in the second and third place.
  const char plain[] = {mode[0], std::strchr(mode, '+') != nullptr ? '+' : '\0', '\0'};
  auto made = std::make_unique<StdioFile>(process, number, plain);
  std::FILE* const file = made->file();
  if (file == nullptr) return -EINVAL;
  if (auto* const open = process.Find<OpenFile>(number); open != nullptr && mode[0] == 'a') {
    open->flags |= O_APPEND;
    if (plain[1] != '+') open->Seek(0, SEEK_END);
  }
  process.Keep(file, std::move(made));
  return AsResult(file);
}

Result OpenInMode(LinkedProcess& process, const char* path, const char* mode) {
  if (mode[0] != 'r' && mode[0] != 'w' && mode[0] != 'a') return -EINVAL;
  const auto has = [mode](char letter) { return std::strchr(mode, letter) != nullptr; };
  int flags = has('+') ? O_RDWR : mode[0] == 'r' ? O_RDONLY : O_WRONLY;
  if (mode[0] != 'r') flags |= O_CREAT | (mode[0] == 'w' ? O_TRUNC : O_APPEND);
  flags |= (has('x') ? O_EXCL : 0) | (has('e') ? O_CLOEXEC : 0);
  return OpenAt(process, AT_FDCWD, path, flags);
}
Result OpenStdio(LinkedProcess& process, const char* path, const char* mode) {
  const Result number = OpenInMode(process, path, mode);
  return number < 0 ? number : OpenStdioOn(process, static_cast<int>(number), mode);
}
Result OpenNamelessStdio(LinkedProcess& process) {
  int number = -1;
  process.CallBack([&] {
    char path[] = "/tmp/tmpfXXXXXX";
    number = mkstemp(path);
    if (number >= 0) unlink(path);
  });
  return number < 0 ? -errno : OpenStdioOn(process, number, "w+");
}

Result Reopen(LinkedProcess& process, const char* path, const char* mode, std::FILE* file) {
  const int own = Console::DescriptorOf(file);
  if (own < 0 || path == nullptr)
    return process.Lacks("of another file than stdin, stdout and stderr");
  const Result number = OpenInMode(process, path, mode);
  if (number < 0) return number;
  LinkedProcess::Descriptor opened =
      std::exchange(process.descriptor(static_cast<int>(number)), {});
  process.descriptor(own) = std::move(opened);
  return AsResult(file);
}

Result CloseStdio(LinkedProcess& process, std::FILE* file) {
  if (const int own = Console::DescriptorOf(file); own >= 0) {
    process.descriptor(own) = {};
    return 0;
  }
  const int result = CallAsProgram(process, Call::k_fclose, {AsResult(file)});
  const int error = errno;
  process.resources.erase(file);
  return result == 0 ? 0 : -error;
}

template <Call kCall>
Result SetBuffer(LinkedProcess& process, std::FILE* file, std::int64_t a, std::int64_t b,
                 std::int64_t c) {
  return Console::DescriptorOf(file) >= 0
             ? 0
             : CallAsProgram(process, kCall, {AsResult(file), a, b, c});
}

Result FlushStdio(LinkedProcess& process, std::FILE* file) {
  if (file == nullptr) return process.FlushResources();
  return CallAsProgram(process, Call::k_fflush, {AsResult(file)}) == 0 ? 0 : -errno;
}
Result FlushAll(LinkedProcess& process) {
  return FlushStdio(process, nullptr);
}

// POSIX promises no order of the names, so they come in none that a program could rely on.
class Listing final : public Resource {
 public:
  Listing(LinkedProcess& process, int descriptor) : number(descriptor), process_(process) {
    Rewind();
  }

  void Rewind() {
    const std::uint64_t folder = process_.Find<OpenFile>(number)->inode();
    names_ = List(process_.volume().image(), folder);
    names_.emplace_back(".", folder);
    names_.emplace_back("..", hosted::internal::ParentOf(process_.volume().image().NameOf(folder)));
    std::ranges::sort(names_, {}, [this](const auto& named) {
      return SubKey(static_cast<std::uint64_t>(process_.id), named.first);
    });
  }
  const dirent* Next() {
    if (names_.empty()) return nullptr;
    entry_ = {};
    entry_.d_ino = names_.back().second;
    entry_.d_reclen = sizeof(entry_);
    entry_.d_type = hosted::internal::IsFolder(entry_.d_ino) ? DT_DIR : DT_REG;
    names_.back().first.copy(entry_.d_name, sizeof(entry_.d_name) - 1);
    names_.pop_back();
    return &entry_;
  }

  const int number;

 private:
  LinkedProcess& process_;
  std::vector<std::pair<std::string, std::uint64_t>> names_;
  dirent entry_{};
};

Result OpenListingOn(LinkedProcess& process, int number) {
  const auto* const folder = process.Find<OpenFile>(number);
  if (folder == nullptr || !folder->is_folder()) return process.IsOpen(number) ? -ENOTDIR : -EBADF;
  auto listing = std::make_unique<Listing>(process, number);
  const Listing* const held = listing.get();
  process.Keep(held, std::move(listing));
  return AsResult(held);
}
Result OpenListing(LinkedProcess& process, const char* path) {
  const Result number = OpenAt(process, AT_FDCWD, path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  return number < 0 ? number : OpenListingOn(process, static_cast<int>(number));
}
Result ReadListing(LinkedProcess&, Listing* listing) {
  return AsResult(listing->Next());
}
Result ReadListingInto(LinkedProcess&, Listing* listing, dirent* entry, dirent** found) {
  const dirent* const next = listing->Next();
  if (next != nullptr)
    std::memcpy(entry, next, offsetof(dirent, d_name) + std::strlen(next->d_name) + 1);
  *found = next == nullptr ? nullptr : entry;
  return 0;
}
Result RewindListing(LinkedProcess&, Listing* listing) {
  listing->Rewind();
  return 0;
}
Result DescriptorOfListing(LinkedProcess&, Listing* listing) {
  return listing->number;
}
Result CloseListing(LinkedProcess& process, Listing* listing) {
  if (!process.resources.contains(listing)) return -EINVAL;
  process.descriptor(listing->number) = {};
  process.resources.erase(listing);
  return 0;
}

Result KeepInStep(LinkedProcess&) {
  return 1;
}

}  // namespace

void KeepOwnFile(LinkedProcess& process, std::FILE* file) {
  _IO_un_link(file);
  process.Keep(file, std::make_unique<OwnFile>(process, file));
}

void AddStdioCalls(CallTable& table) {
  using enum Call;
  table.Add<OpenStdio, Fails::kWithNull>(k_fopen, k_fopen64);
  table.Add<OpenStdioOn, Fails::kWithNull>(k_fdopen);
  table.Add<OpenNamelessStdio, Fails::kWithNull>(k_tmpfile, k_tmpfile64);
  table.Add<Reopen, Fails::kWithNull>(k_freopen, k_freopen64);
  table.Add<OpenMemory, Fails::kWithNull>(k_fmemopen);
  table.Add<CloseStdio>(k_fclose);
  table.Add<FlushStdio>(k_fflush, k_fflush_unlocked);
  table.Add<FlushAll>(k_fcloseall);
  table.Add<SetBuffer<k_setvbuf>, Fails::kNever>(k_setvbuf);
  table.Add<SetBuffer<k_setbuf>, Fails::kNever>(k_setbuf);
  table.Add<SetBuffer<k_setbuffer>, Fails::kNever>(k_setbuffer);
  table.Add<SetBuffer<k_setlinebuf>, Fails::kNever>(k_setlinebuf);
  table.Add<OpenListing, Fails::kWithNull>(k_opendir);
  table.Add<OpenListingOn, Fails::kWithNull>(k_fdopendir);
  table.Add<ReadListing>(k_readdir, k_readdir64);
  table.Add<ReadListingInto>(k_readdir_r, k_readdir64_r);
  table.Add<RewindListing>(k_rewinddir);
  table.Add<DescriptorOfListing>(k_dirfd);
  table.Add<CloseListing>(k_closedir);
  // std::ios::sync_with_stdio(false) would give the streams of all processes buffers of this one.
  table.Add<KeepInStep>(k__ZNSt8ios_base15sync_with_stdioEb);
}

}  // namespace stampede::posix::internal
