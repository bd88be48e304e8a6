#include "stampede/kernel/disk/open_file.h"

#include <algorithm>
#include <unistd.h>

#include "stampede/core/process/fault_hits.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/net/pipe.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

using ::stampede::internal::FaultHit;
using ::stampede::internal::ReportHitInStep;

namespace {

constexpr std::int64_t kLargestFile = std::int64_t{1} << 44;  // as on ext4

Result Struck(Process& process, std::string_view call, std::uint64_t inode, int error) {
  process.volume().TellFailure(call, inode,
                               error == EIO ? "input/output error" : "the disk is full");
  process.allowed_exits.NoteFailedCall();
  process.NotePolling();  // a program may try until the fault is over
  return -error;
}

// A refused status file says nothing about how a server handles a refused write to its log.
void ReportNoSpace(const Process& process, bool is_of_log) {
  ReportHitInStep(FaultHit::kFullDisk);
  if (is_of_log ||
      process.FindAny<OpenFile>([](OpenFile& file) { return file.is_log(); }) == nullptr)
    stampede::internal::NoteSymptom(FaultHit::kNoSpace);
}

constexpr std::uint64_t kBlock = hosted::internal::Content::kBlockSize;

std::uint64_t RoundUp(std::uint64_t at, std::uint64_t unit) {
  return (at + unit - 1) / unit * unit;
}

// Where a write of this range stops on a full disk. ext4 fills the blocks that the file has.
std::uint64_t EndOfBlocks(const hosted::internal::Content& content, std::uint64_t begin,
                          std::uint64_t end) {
  while (begin < end) {
    const std::uint64_t block = begin / kBlock * kBlock;
    const std::uint64_t next = std::min(block + kBlock, end);
    if (!content.HasRoom(block, block + 1) && !content.HasRoom(begin, next)) break;
    begin = next;
  }
  return begin;
}

// POSIX lets it stop anywhere. A run's logs are often shorter than a block, so an append within one
// stops at its most aligned offset: that is where a block would end in a longer log.
std::uint64_t EndOfPosixRoom(const hosted::internal::Content& content, std::uint64_t begin,
                             std::uint64_t end) {
  if (const std::uint64_t stop = EndOfBlocks(content, begin, end); stop < end) return stop;
  begin = std::clamp(content.size(), begin, end - 1);
  std::uint64_t unit = kBlock;
  while (RoundUp(begin, unit) >= end) unit /= 2;
  return RoundUp(begin, unit);
}

bool IsAligned(int flags, std::int64_t offset, std::size_t size) {
  return (flags & O_DIRECT) == 0 ||
         (static_cast<std::uint64_t>(offset) | size) % hosted::internal::kSectorSize == 0;
}

}  // namespace

Result CheckRoomForName(Process& process, std::string_view call, std::string_view name) {
  if (IsForbidden(process, hosted::internal::ParentOf(name), S_IWUSR)) return -EACCES;
  if (!process.volume().faults().full || !process.system().hazards.failing_calls) return 0;
  ReportNoSpace(process, /*is_of_log=*/false);
  return Struck(process, call, hosted::internal::ParentOf(name), ENOSPC);
}

// On a full disk the temporary file fails first, so no rename would ever meet that.
Result CheckRename(Process& process, std::uint64_t folder) {
  const FileFaults& faults = process.volume().faults();
  if (!process.system().traits.renames_fail || !(faults.short_writes || faults.read_errors) ||
      PartitionOf(process, folder) == Partition::kSharedMemory)
    return 0;
  ReportHitInStep(faults.short_writes ? FaultHit::kShortWrite : FaultHit::kReadError);
  return Struck(process, "rename into a folder", folder, faults.short_writes ? ENOSPC : EIO);
}

Result OpenAt(Process& process, int folder, const char* path, int flags, mode_t mode) {
  if ((flags & O_TMPFILE) == O_TMPFILE)
    return process.Refuse("O_TMPFILE", EOPNOTSUPP);  // as on NFS: open(2)
  if (!process.HasFreeDescriptor()) return -EMFILE;
  if ((flags & O_PATH) != 0) flags &= O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
  const int kept = flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_CLOEXEC | O_NOCTTY);
  const bool closes_on_exec = (flags & O_CLOEXEC) != 0;
  const bool creates = (flags & O_CREAT) != 0;
  const bool must_create = creates && (flags & O_EXCL) != 0;
  std::uint64_t inode = 0;
  {  // A named pipe may wait, and nothing may own memory then.
    const Place place = Resolve(process, folder, path, (flags & O_NOFOLLOW) == 0 && !must_create);
    if (std::shared_ptr<Description> opened; place.mount != nullptr) {
      const Result error = place.mount->Open(
          process, place.path, flags | (place.wants_folder ? O_DIRECTORY : 0), opened);
      return error != 0 ? error : process.Open(std::move(opened), closes_on_exec);
    }
    if (place.error != 0) return place.error;
    if (creates && place.wants_folder && !place.name.empty()) return -EISDIR;
    if (must_create && place.inode != 0) return -EEXIST;
    if (creates && place.inode == 0) {
      if (const Result full = CheckRoomForName(process, "creation in a folder", place.name))
        return full;
      inode = process.volume().Create(place.name, false,
                                      S_IFREG | (mode & 07777 & ~process.own().mask));
      return process.Open(std::make_shared<OpenFile>(process, kept, inode), closes_on_exec);
    }
    if (const Result missing = place.Missing()) return missing;
    inode = place.inode;
  }
  const mode_t type = ModeOf(process.volume().image(), inode) & S_IFMT;
  if (type == S_IFDIR && (creates || (flags & (O_ACCMODE | O_TRUNC)) != O_RDONLY)) return -EISDIR;
  if (type != S_IFDIR && (flags & O_DIRECTORY) != 0) return -ENOTDIR;
  if ((flags & O_PATH) == 0) {
    const int access = flags & O_ACCMODE;
    if (IsForbidden(process, inode,
                    (access != O_WRONLY ? S_IRUSR : 0U) | (access != O_RDONLY ? S_IWUSR : 0U)))
      return -EACCES;
    if (type == S_IFLNK || type == S_IFSOCK) return type == S_IFLNK ? -ELOOP : -ENXIO;
    if (type == S_IFIFO) return OpenNamedPipe(process, inode, kept, closes_on_exec);
  }
  auto file = std::make_shared<OpenFile>(process, kept, inode);
  if ((flags & O_TRUNC) != 0) {
    file->replaces = file->size() > 0;
    file->Truncate(0);
  }
  return process.Open(std::move(file), closes_on_exec);
}

OpenFile::OpenFile(Process& process, int initial_flags, std::uint64_t inode)
    : Description(process, initial_flags),
      known_failures(std::make_shared<KnownFailures>(
          KnownFailures{process.volume().failed_syncs(inode), process.volume().failed_syncs()})),
      inode_(inode) {}

OpenFile::~OpenFile() {
  if (replaces && process_.system().host.file_system() == hosted::FileSystemKind::kExt4)
    process_.volume().Note({hosted::internal::Change::Kind::kReplaced, inode_});
}

std::int64_t OpenFile::size() const {
  return is_folder() ? 0 : std::ssize(process_.volume().image().contents.at(inode_));
}

Result OpenFile::ReadAt(std::int64_t offset, std::span<char> bytes) {
  if (is_folder()) return -EISDIR;
  if (offset >= size() || bytes.empty()) return 0;
  if (!IsAligned(flags, offset, bytes.size())) return -EINVAL;
  if (process_.volume().faults().read_errors && partition_ != Partition::kSharedMemory) {
    ReportHitInStep(FaultHit::kReadError);
    return Struck(process_, "read", inode_, EIO);
  }
  process_.BeforeUseOf(inode_);
  const hosted::internal::Content& content = process_.volume().image().contents.at(inode_);
  return static_cast<Result>(content.Read(static_cast<std::uint64_t>(offset), bytes));
}

// With O_APPEND, Linux appends even in pwrite.
Result OpenFile::Put(std::int64_t offset, std::string_view bytes, bool advances) {
  if (bytes.empty()) return 0;
  if ((flags & O_APPEND) != 0) offset = size();
  if (!IsAligned(flags, offset, bytes.size())) return -EINVAL;
  if (offset > kLargestFile - std::ssize(bytes)) return -EFBIG;
  hosted::internal::Volume& volume = process_.volume();
  const auto begin = static_cast<std::uint64_t>(offset);
  std::size_t room = bytes.size();
  if (const auto& content = volume.image().contents.at(inode_);
      volume.faults().full && !content.HasRoom(begin, begin + room)) {
    if ((flags & O_DIRECT) != 0) {
      room = 0;
    } else if (process_.system().host.file_system() == hosted::FileSystemKind::kExt4) {
      room = EndOfBlocks(content, begin, begin + room) - begin;
    } else {
      room = begin == end_of_room_ ? 0 : EndOfPosixRoom(content, begin, begin + room) - begin;
    }
  }
  if (room < bytes.size()) {
    ReportNoSpace(process_, is_log());
    end_of_room_ = begin + room;
    if (room == 0) return Struck(process_, "write", inode_, ENOSPC);
    volume.TellFailure("write", inode_,
                       "the disk is full after " + std::to_string(room) + " of " +
                           std::to_string(bytes.size()) + " bytes");
  }
  const std::size_t taken = volume.SizeOfWrite(inode_, begin, room, (flags & O_DIRECT) != 0);
  process_.allowed_exits.NoteWrite(process_.env().Now(), inode_, offset, bytes, taken);
  bytes = bytes.substr(0, taken);
  process_.BeforeUseOf(inode_);
  volume.Write(inode_, begin, bytes);
  has_written_ = true;
  process_.AfterChangeOf(inode_, offset, bytes);
  // Another thread may write through this descriptor while the sync is under way.
  if (advances) offset_ = offset + std::ssize(bytes);
  const Result synced = (flags & O_DSYNC) == 0 ? 0 : SyncRange(begin, begin + taken);
  if (synced != 0 && advances && offset_ == offset + std::ssize(bytes)) offset_ = offset;
  return synced != 0 ? synced : std::ssize(bytes);
}

Result OpenFile::Read(std::span<char> bytes) {
  const Result read = ReadAt(offset_, bytes);
  offset_ += std::max<Result>(read, 0);
  return read;
}

Result OpenFile::Write(std::string_view bytes) {
  return Put(offset_, bytes, /*advances=*/true);
}

Result OpenFile::SyncRange(std::uint64_t begin, std::uint64_t end) {
  if (partition_ == Partition::kSharedMemory) return 0;
  has_synced_ = true;
  process_.BeforeUseOf(inode_);
  const bool synced = process_.WaitForDisk([&](std::function<void()> done) {
    if (!is_folder()) return process_.volume().SyncFile(inode_, std::move(done), begin, end);
    process_.volume().SyncFolder(hosted::internal::FolderOf(hosted::internal::PrefixOf(inode_)),
                                 std::move(done));
    return true;
  });
  const std::uint64_t failures = process_.volume().failed_syncs(inode_);
  const bool has_news = std::exchange(known_failures->of_file, failures) != failures;
  if (synced && !has_news) return 0;
  if (synced)
    process_.volume().TellFailure("sync", inode_, "a sync through another descriptor has failed");
  process_.allowed_exits.NoteFailedCall();
  process_.WaitUntil([] { return false; }, process_.env().Now() + Milliseconds(1));
  return -EIO;
}

void OpenFile::Resize(std::int64_t size, bool reserves) {
  process_.BeforeUseOf(inode_);
  process_.volume().Resize(inode_, static_cast<std::uint64_t>(size), reserves);
  process_.AfterChangeOf(inode_, 0, {});
}

Result OpenFile::Truncate(std::int64_t new_size) {
  if (new_size > kLargestFile) return -EFBIG;
  if (new_size != size()) {
    Resize(new_size, /*reserves=*/false);
  } else if (hosted::internal::Volume& volume = process_.volume(); !process_.is_alone()) {
    // A script shows that it lives with `: >file`.
    volume.Note({.kind = hosted::internal::Change::Kind::kTimes,
                 .inode = inode_,
                 .offset = volume.time(),
                 .end = volume.time()});
  }
  return 0;
}

Result OpenFile::Reserve(std::int64_t begin, std::int64_t end, bool grows) {
  if (end > kLargestFile) return -EFBIG;
  const auto has_room = [&] {
    return process_.volume().image().contents.at(inode_).HasRoom(static_cast<std::uint64_t>(begin),
                                                                 static_cast<std::uint64_t>(end));
  };
  if (process_.volume().faults().full && !has_room()) {
    ReportNoSpace(process_, is_log());
    return Struck(process_, "fallocate", inode_, ENOSPC);
  }
  if (grows && end > size()) Resize(end, /*reserves=*/begin <= size());
  if (!has_room())
    process_.volume().Note({.kind = hosted::internal::Change::Kind::kReserve,
                            .inode = inode_,
                            .offset = static_cast<std::uint64_t>(begin),
                            .end = static_cast<std::uint64_t>(end)});
  return 0;
}

void OpenFile::Stat(struct stat& status) const {
  StatOf(process_, {.name = {}, .inode = inode_}, status);
  status.st_dev = static_cast<dev_t>(partition_);
}

std::string OpenFile::Path() const {
  return AbsolutePathOf(process_.volume().image(), inode_);
}

}  // namespace stampede::kernel
