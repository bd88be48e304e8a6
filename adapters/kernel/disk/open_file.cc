#include "stampede/kernel/disk/open_file.h"

#include <algorithm>
#include <unistd.h>

#include "stampede/hosted/file_system.h"
#include "stampede/kernel/disk/devices.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

void CheckSize(Process& process, std::int64_t offset, std::size_t more) {
  constexpr std::uint64_t kLargest = hosted::FileSystem::kLargestFile;
  if (static_cast<std::uint64_t>(offset) > kLargest ||
      more > kLargest - static_cast<std::uint64_t>(offset))
    process.Fail("a simulated file holds at most 64 MiB");
}

Result Struck(Process& process, std::string_view call, std::uint64_t inode, int error) {
  process.volume().TellFailure(call, inode,
                               error == EIO ? "input/output error" : "the disk is full");
  process.excuses.NoteFailedCall();
  process.NotePolling();  // a program may try until the fault is over
  return -error;
}

bool IsAligned(int flags, std::int64_t offset, std::size_t size) {
  return (flags & O_DIRECT) == 0 ||
         (static_cast<std::uint64_t>(offset) | size) % hosted::internal::kSectorSize == 0;
}

std::optional<Device> DeviceOf(std::string_view path) {
  if (path == "/dev/null") return Device::kNull;
  if (path == "/dev/zero") return Device::kZero;
  if (path == "/dev/urandom" || path == "/dev/random") return Device::kRandom;
  if (path == "/dev/stdout" || path == "/dev/stderr") return Device::kConsole;
  return std::nullopt;
}

}  // namespace

bool IsDevice(const char* path) {
  return path != nullptr && DeviceOf(path).has_value();
}

Result CheckRoomForName(Process& process, std::string_view call, std::string_view name) {
  if (!process.volume().faults().full || !process.system().hazards.failing_calls) return 0;
  return Struck(process, call, hosted::internal::ParentOf(name), ENOSPC);
}

Result OpenAt(Process& process, int folder, const char* path, int flags, mode_t mode) {
  if ((flags & O_TMPFILE) == O_TMPFILE) return -EOPNOTSUPP;  // as on NFS: open(2)
  if (!process.HasFreeDescriptor()) return -EMFILE;
  const int kept = flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC | O_NOCTTY);
  const bool closes_on_exec = (flags & O_CLOEXEC) != 0;
  const bool creates = (flags & O_CREAT) != 0;
  if (const auto device = DeviceOf(path == nullptr ? "" : path))
    return process.Open(NewDevice(process, *device, kept), closes_on_exec);
  Place place = Resolve(process, folder, path);
  if (place.error != 0) return place.error;
  if (creates && place.wants_folder && !place.name.empty()) return -EISDIR;
  if (creates && (flags & O_EXCL) != 0 && place.inode != 0) return -EEXIST;
  bool replaces = false;
  if (creates && place.inode == 0) {
    if (const Result full = CheckRoomForName(process, "creation in a folder", place.name))
      return full;
    place.inode =
        process.volume().Create(place.name, false, S_IFREG | (mode & 07777 & ~process.own().mask));
  } else if (const Result missing = place.Missing(); missing != 0) {
    return missing;
  } else if (place.is_folder()) {
    if (creates || (flags & (O_ACCMODE | O_TRUNC)) != O_RDONLY) return -EISDIR;
  } else if ((flags & O_DIRECTORY) != 0) {
    return -ENOTDIR;
  } else if ((flags & O_TRUNC) != 0) {
    replaces = process.volume().image().contents.at(place.inode).size() > 0;
    OpenFile::Resize(process, place.inode, 0);
  }
  auto file = std::make_shared<OpenFile>(process, kept, place.inode);
  file->replaces = replaces;
  return process.Open(std::move(file), closes_on_exec);
}

OpenFile::~OpenFile() {
  if (replaces && process_.system().host.file_system() == hosted::FileSystemKind::kExt4)
    process_.volume().Note({hosted::internal::Change::Kind::kReplaced, inode_});
}

std::int64_t OpenFile::size() const {
  return is_folder() ? 0 : std::ssize(process_.volume().image().contents.at(inode_));
}

Result OpenFile::ReadAt(std::int64_t offset, std::span<char> bytes) {
  if (is_folder()) return -EISDIR;
  if (!IsAligned(flags, offset, bytes.size())) return -EINVAL;
  if (offset >= size() || bytes.empty()) return 0;
  if (process_.volume().faults().read_errors) return Struck(process_, "read", inode_, EIO);
  process_.BeforeUseOf(inode_);
  const hosted::internal::Content& content = process_.volume().image().contents.at(inode_);
  return static_cast<Result>(content.Read(static_cast<std::uint64_t>(offset), bytes));
}

// With O_APPEND, Linux appends even in pwrite.
Result OpenFile::WriteAt(std::int64_t offset, std::string_view bytes, bool advances) {
  if (bytes.empty()) return 0;
  if ((flags & O_APPEND) != 0) offset = size();
  if (!IsAligned(flags, offset, bytes.size())) return -EINVAL;
  CheckSize(process_, offset, bytes.size());
  hosted::internal::Volume& volume = process_.volume();
  if (volume.faults().full && offset + std::ssize(bytes) > size())
    return Struck(process_, "write", inode_, ENOSPC);
  const std::size_t taken = bytes.size() - (volume.faults().short_writes ? bytes.size() / 2 : 0);
  process_.excuses.NoteWrite(process_.env().Now(), inode_, offset, bytes, taken);
  bytes = bytes.substr(0, taken);
  process_.BeforeUseOf(inode_);
  volume.Write(inode_, static_cast<std::uint64_t>(offset), bytes);
  process_.AfterChangeOf(inode_, offset, bytes);
  // Another thread may write through this descriptor while the sync is under way.
  if (advances) offset_ = offset + std::ssize(bytes);
  const Result synced = (flags & O_DSYNC) != 0 ? Sync() : 0;
  if (synced != 0 && advances && offset_ == offset + std::ssize(bytes)) offset_ = offset;
  return synced != 0 ? synced : std::ssize(bytes);
}

Result OpenFile::Read(std::span<char> bytes) {
  const Result read = ReadAt(offset_, bytes);
  offset_ += std::max<Result>(read, 0);
  return read;
}

Result OpenFile::Write(std::string_view bytes) {
  return WriteAt(offset_, bytes, /*advances=*/true);
}

Result OpenFile::Seek(std::int64_t offset, int whence) {
  if (whence == SEEK_DATA || whence == SEEK_HOLE) {  // as on a file system that knows no holes
    if (offset < 0 || offset >= size()) return -ENXIO;
    return offset_ = whence == SEEK_DATA ? offset : size();
  }
  if (whence != SEEK_SET && whence != SEEK_CUR && whence != SEEK_END) return -EINVAL;
  const std::int64_t from = whence == SEEK_SET ? 0 : whence == SEEK_CUR ? offset_ : size();
  if (__builtin_add_overflow(from, offset, &offset) || offset < 0) return -EINVAL;
  return offset_ = offset;
}

Result OpenFile::Sync() {
  process_.BeforeUseOf(inode_);
  const bool synced = process_.WaitForDisk([this](std::function<void()> done) {
    if (!is_folder()) return process_.volume().SyncFile(inode_, std::move(done));
    process_.volume().SyncFolder(hosted::internal::FolderOf(hosted::internal::PrefixOf(inode_)),
                                 std::move(done));
    return true;
  });
  if (synced) return 0;
  process_.excuses.NoteFailedCall();
  process_.WaitUntil([] { return false; }, process_.env().Now() + Milliseconds(1));
  return -EIO;
}

Result OpenFile::Resize(Process& process, std::uint64_t inode, std::int64_t size, bool allocates) {
  constexpr std::int64_t kLargestWithHole = std::int64_t{1} << 44;  // as on ext4
  if (size > kLargestWithHole) return -EFBIG;
  hosted::internal::Volume& volume = process.volume();
  if (size == std::ssize(volume.image().contents.at(inode))) return 0;
  if (allocates && volume.faults().full) return Struck(process, "fallocate", inode, ENOSPC);
  process.BeforeUseOf(inode);
  volume.Resize(inode, static_cast<std::uint64_t>(size));
  process.AfterChangeOf(inode, 0, {});
  return 0;
}

void OpenFile::StatInode(Process& process, std::uint64_t inode, struct stat& status) {
  const hosted::internal::Image& image = process.volume().image();
  const bool is_folder = hosted::internal::IsFolder(inode);
  status.st_dev = 1;
  status.st_ino = inode;
  const auto mode = image.modes.find(inode);
  status.st_mode = mode != image.modes.end() ? mode->second
                   : is_folder               ? S_IFDIR | 0755
                                             : S_IFREG | 0644;
  status.st_uid = status.st_gid = Process::kUser;
  status.st_nlink = inode != hosted::internal::kRootFolder && image.NameOf(inode).empty() ? 0
                    : is_folder                                                           ? 2
                                                                                          : 1;
  status.st_blksize = 4'096;
  status.st_size = is_folder ? status.st_blksize : std::ssize(image.contents.at(inode));
  status.st_blocks = (status.st_size + 511) / 512;
}

}  // namespace stampede::kernel
