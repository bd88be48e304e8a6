#include "stampede/kernel/tasks/host_files.h"

#include <algorithm>
#include <climits>
#include <dirent.h>
#include <linux/magic.h>
#include <sys/statfs.h>
#include <unistd.h>

#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"

namespace stampede::kernel {
namespace {

// A star stands for the rest of a name.
constexpr std::string_view kOfTheHost[] = {"/usr",
                                           "/lib",
                                           "/lib64",
                                           "/bin",
                                           "/sbin",
                                           "/etc/ld.so.cache",
                                           "/etc/alternatives",
                                           "/etc/ssl/certs",
                                           "/etc/ssl/openssl.cnf",
                                           "/etc/python*",
                                           "/etc/java*",
                                           "/etc/perl",
                                           "/etc/protocols",
                                           "/etc/services"};
// Nothing is there but what is made up.
constexpr std::string_view kHidden[] = {"/proc", "/sys", "/etc/ld.so.preload"};

constexpr std::pair<const char*, const char*> kMadeUp[] = {
    {"/etc/passwd", "root:x:0:0:root:/:/bin/sh\nuser:x:1000:1000:user:/:/bin/sh\n"},
    {"/etc/group", "root:x:0:\nuser:x:1000:\n"},
    {"/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n"},
    {"/etc/resolv.conf", ""},
    {"/proc/cpuinfo", "processor\t: 0\nmodel name\t: simulated\ncpu MHz\t\t: 1000.000\n\n"},
    {"/proc/loadavg", "0.00 0.00 0.00 1/1 1\n"},
    {"/proc/meminfo", "MemTotal: 1048576 kB\nMemFree: 1048576 kB\nMemAvailable: 1048576 kB\n"},
    {"/proc/stat", "cpu  0 0 0 0 0 0 0 0 0 0\ncpu0 0 0 0 0 0 0 0 0 0 0\nbtime 1699900000\n"},
    {"/proc/self/statm", "4096 4096 0 0 0 0 0\n"},
    {"/proc/sys/net/core/somaxconn", "4096\n"},
    {"/proc/sys/vm/overcommit_memory", "1\n"},
    {"/sys/devices/system/cpu/online", "0\n"},
    {"/sys/devices/system/cpu/possible", "0\n"},
};

bool IsAtOrBelow(std::string_view path, std::string_view top) {
  if (top.ends_with('*')) return path.starts_with(top.substr(0, top.size() - 1));
  return path.starts_with(top) && (path.size() == top.size() || path[top.size()] == '/');
}

// Python compares the time of a source with that in its cache. The other times vary with use.
void KeepWhatRepeats(struct stat& status) {
  status.st_atim = status.st_ctim = status.st_mtim;
  status.st_uid = status.st_gid = 0;
  status.st_nlink = 1;
  status.st_blksize = 4'096;
  if (S_ISDIR(status.st_mode)) status.st_size = status.st_blksize;
  status.st_blocks = (status.st_size + 511) / 512;
}

}  // namespace

std::string Normalized(std::string_view path) {
  std::vector<std::string> parts;
  for (const absl::string_view part : absl::StrSplit(std::string(path), '/', absl::SkipEmpty())) {
    if (part == ".." && !parts.empty()) parts.pop_back();
    if (part != ".." && part != ".") parts.emplace_back(part);
  }
  return "/" + absl::StrJoin(parts, "/");
}

std::optional<int> DescriptorNamedBy(std::string_view path) {
  if (path == "/dev/stdin") return STDIN_FILENO;
  if (path == "/dev/stdout") return STDOUT_FILENO;
  if (path == "/dev/stderr") return STDERR_FILENO;
  for (const std::string_view folder : {"/dev/fd/", "/proc/self/fd/"}) {
    if (int number = 0; path.starts_with(folder) &&
                        absl::SimpleAtoi(std::string(path.substr(folder.size())), &number))
      return number;
  }
  return std::nullopt;
}

HostFiles::HostFiles(std::string project, std::vector<std::string> paths, std::string hosts)
    : project_(std::move(project)),
      paths_(std::move(paths)),
      made_up_(std::begin(kMadeUp), std::end(kMadeUp)) {
  paths_.insert(paths_.end(), std::begin(kOfTheHost), std::end(kOfTheHost));
  made_up_["/etc/hosts"] = std::move(hosts);
}

std::optional<HostPlace> HostFiles::Find(const std::string& path) const {
  const auto holds = [&path](std::string_view top) { return IsAtOrBelow(path, top); };
  if (const auto found = made_up_.find(path); found != made_up_.end())
    return HostPlace{path, "", found->second};
  if (std::ranges::any_of(kHidden, holds)) return HostPlace{path};
  if (holds(kProjectFolder)) return HostPlace{path, project_ + path.substr(kProjectFolder.size())};
  if (std::ranges::any_of(paths_, holds)) return HostPlace{path, path};
  return std::nullopt;
}

Result StatOf(const HostPlace& place, bool follows_links, struct stat& status) {
  status = {};
  if (place.text.has_value() || place.path == "/proc" || place.path == "/proc/self") {
    status.st_mode = place.text.has_value() ? S_IFREG | 0444 : S_IFDIR | 0555;
    status.st_size = std::ssize(place.text.value_or(""));
  } else if (fstatat(AT_FDCWD, place.real.c_str(), &status,
                     follows_links ? 0 : AT_SYMLINK_NOFOLLOW) != 0) {
    return -errno;
  }
  KeepWhatRepeats(status);
  // A link may lead to a device or a socket of the host.
  return S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISLNK(status.st_mode) ? 0
                                                                                       : -ENOENT;
}

Result ReadLinkOf(const HostPlace& place, std::string& target) {
  if (struct stat status; place.real.empty())
    return StatOf(place, false, status) == 0 ? -EINVAL : -ENOENT;
  target.resize(PATH_MAX);
  const ssize_t size = readlink(place.real.c_str(), target.data(), target.size());
  if (size < 0) return -errno;
  target.resize(static_cast<std::size_t>(size));
  return 0;
}

Result HostFile::Open(const HostPlace& place, State& state) {
  state.place = place;
  if (const Result missing = StatOf(place, true, state.status); missing != 0 || place.real.empty())
    return missing;
  const int number = open(place.real.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
  if (number < 0) return -errno;
  state.real = std::make_shared<RealFile>(number);
  struct statfs system = {};
  fstatfs(number, &system);
  return system.f_type == PROC_SUPER_MAGIC || system.f_type == SYSFS_MAGIC ? -ENOENT : 0;
}

Result HostFile::ReadAt(std::int64_t offset, std::span<char> bytes) const {
  if (S_ISDIR(state.status.st_mode)) return -EISDIR;
  if (offset < 0) return -EINVAL;
  if (const auto& text = state.place.text) {
    const std::size_t from = std::min(static_cast<std::size_t>(offset), text->size());
    return static_cast<Result>(text->copy(bytes.data(), bytes.size(), from));
  }
  const ssize_t size = pread(state.real->number(), bytes.data(), bytes.size(), offset);
  return size < 0 ? -errno : size;
}

Result HostFile::Read(std::span<char> bytes) {
  const Result size = ReadAt(state.offset, bytes);
  state.offset += std::max<Result>(size, 0);
  return size;
}

Result HostFile::Seek(std::int64_t offset, int whence) {
  if (whence != SEEK_SET && whence != SEEK_CUR && whence != SEEK_END) return -EINVAL;
  const std::int64_t from = whence == SEEK_SET   ? 0
                            : whence == SEEK_CUR ? state.offset
                                                 : state.status.st_size;
  if (__builtin_add_overflow(from, offset, &offset) || offset < 0) return -EINVAL;
  return state.offset = offset;
}

std::vector<std::pair<std::string, unsigned char>> HostFile::List() const {
  std::vector<std::pair<std::string, unsigned char>> names;
  DIR* const folder = opendir(state.place.real.c_str());
  if (folder == nullptr) return names;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread has this listing
  while (const dirent* const entry = readdir(folder))
    names.emplace_back(entry->d_name, entry->d_type);
  closedir(folder);
  std::ranges::sort(names);
  return names;
}

}  // namespace stampede::kernel
