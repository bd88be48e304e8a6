// The calls about memory that is mapped from a file, or shared.
#include <sys/mman.h>
#include <sys/shm.h>
#include <unistd.h>

#include "stampede/kernel/disk/open_file.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {
namespace {

// memfd_create(2). It never reaches the disk.
class MemoryFile final : public Description {
 public:
  MemoryFile(Process& process, int initial_flags, std::shared_ptr<RealFile> file,
             std::uint64_t inode)
      : Description(process, initial_flags), real(std::move(file)), inode_(inode) {}

  Result Read(std::span<char> bytes) override { return Advance(ReadAt(offset_, bytes)); }
  Result Write(std::string_view bytes) override {
    if ((flags & O_APPEND) != 0) offset_ = size();
    return Advance(WriteAt(offset_, bytes));
  }
  Result ReadAt(std::int64_t offset, std::span<char> bytes) override {
    return Of(pread(real->number(), bytes.data(), bytes.size(), offset));
  }
  Result WriteAt(std::int64_t offset, std::string_view bytes) override {
    return Of(pwrite(real->number(), bytes.data(), bytes.size(), offset));
  }
  Result Seek(std::int64_t offset, int whence) override {
    return SeekIn(offset_, size(), offset, whence);
  }
  std::shared_ptr<Description> OpenAgain(int how) override {
    return std::make_shared<MemoryFile>(process_, how, real, inode_);
  }
  Result Truncate(std::int64_t to) override { return Of(ftruncate(real->number(), to)); }
  Result Reserve(std::int64_t, std::int64_t end, bool grows) override {
    return grows && end > size() ? Truncate(end) : 0;
  }
  bool can_be_polled() const override { return false; }
  void Stat(struct stat& status) const override {
    status.st_mode = S_IFREG | 0777;
    status.st_ino = inode_;
    status.st_size = size();
  }

  const std::shared_ptr<RealFile> real;

 private:
  static Result Of(ssize_t result) { return result < 0 ? -errno : result; }
  Result Advance(Result moved) {
    offset_ += std::max<Result>(moved, 0);
    return moved;
  }
  std::int64_t size() const {
    struct stat status = {};
    fstat(real->number(), &status);
    return status.st_size;
  }

  const std::uint64_t inode_;
  std::int64_t offset_ = 0;
};

Result OpenMemoryFile(Machine& machine, Address, unsigned flags) {
  auto file =
      std::make_shared<MemoryFile>(machine, O_RDWR, RealFile::InMemory(""), ++machine.inodes);
  if (file->real->number() < 0) return machine.HostLacks("descriptors", ENFILE);
  return machine.Open(std::move(file), (flags & MFD_CLOEXEC) != 0);
}

// --- Mapped files --------------------------------------------------------------------------------

// A snapshot finds shared memory by its file.
Result MapZeros(Machine& machine, Address at, std::uint64_t size, int protection, int flags) {
  if (RealFile::Noted() == nullptr || (flags & MAP_TYPE) == MAP_PRIVATE ||
      (flags & MAP_HUGETLB) != 0)
    return machine.guest().Map(at, size, protection, flags);
  const std::shared_ptr<RealFile> file = RealFile::InMemory("");
  if (file->number() < 0) return machine.HostLacks("descriptors", ENOMEM);
  if (ftruncate(file->number(), static_cast<off_t>((size + kPageBytes - 1) & -kPageBytes)) != 0)
    return -ENOMEM;
  return machine.guest().Map(at, size, protection, flags & ~MAP_ANONYMOUS, file.get());
}

// The stub maps private anonymous memory by itself.
Result MapFile(Machine& machine, Address at, std::uint64_t size, int protection, int flags,
               int number, std::uint64_t offset) {
  Guest& guest = machine.guest();
  if ((flags & MAP_ANONYMOUS) != 0) return MapZeros(machine, at, size, protection, flags);
  if (!machine.IsOpen(number)) return -EBADF;
  const bool is_shared = (flags & MAP_TYPE) != MAP_PRIVATE;
  const bool writes = is_shared && (protection & PROT_WRITE) != 0;
  if (!machine.Find(number)->may_read() || (writes && !machine.Find(number)->may_write()))
    return -EACCES;
  const auto note = [&](Result mapped, const Executable& file) {
    if (mapped < 0) return;
    const auto begin = static_cast<Address>(mapped);
    Task::Program& program = machine.task().program;
    Mapping& added = program.mappings.emplace_back(
        Mapping{begin, begin + size, offset, (protection & PROT_EXEC) != 0, file.path});
    if (!added.is_code || is_shared) return;
    const std::shared_ptr<CodeFile> code = CodeFile::Of(file);
    PrepareCode(code, guest, added);
    program.has_sanitizer |= code->HasSanitizer();
  };
  if (const auto* const file = machine.Find<MemoryFile>(number))
    return guest.Map(at, size, protection, flags, file->real.get(), offset);
  if (const auto* const file = machine.Find<OpenFile>(number);
      file != nullptr && !file->is_folder()) {
    const std::shared_ptr<RealFile> real = machine.shared_mappings().Of(file->inode(), writes);
    if (real == nullptr) return machine.HostLacks("descriptors", ENOMEM);
    const Result mapped = guest.Map(at, size, protection, flags, real.get(), offset);
    const auto begin = static_cast<Address>(mapped);
    if (mapped >= 0 && is_shared)
      machine.task().program.mapped_files.push_back(
          {begin, begin + size, file->inode(), file->known_failures});
    if ((protection & PROT_EXEC) != 0) note(mapped, {real, file->Path()});
    return mapped;
  }
  const std::string path = machine.Find(number)->Path();
  if (path == "/dev/zero") return MapZeros(machine, at, size, protection, flags);
  const std::shared_ptr<RealFile> real = machine.host_files().OpenReal(path);
  if (real == nullptr) return -ENODEV;
  const Result mapped = guest.Map(at, size, protection, flags, real.get(), offset);
  note(mapped, {real, path, /*is_of_host=*/true});
  return mapped;
}

// The first page above `at` where a mapped file begins or has ended; else the highest address.
Address NextBoundary(const Task& task, Address at) {
  Address next = UINT64_MAX;
  for (const MappedFile& one : task.program.mapped_files) {
    for (const Address boundary : {one.begin, (one.end + kPageBytes - 1) & -kPageBytes}) {
      if (boundary > at) next = std::min(next, boundary);
    }
  }
  return next;
}

// It syncs each file in the range as a whole, since the disk has no sync of a range.
Result SyncMapped(Machine& machine, Address at, std::uint64_t size, int flags) {
  if (at % kPageBytes != 0 || (flags & (MS_SYNC | MS_ASYNC)) == (MS_SYNC | MS_ASYNC))
    return -EINVAL;
  if ((flags & MS_SYNC) == 0) return 0;
  std::uint64_t latest = 0;
  for (Address page = at; page < at + size; page = NextBoundary(machine.task(), page)) {
    const std::uint64_t inode = machine.task().FileAt(page);
    if (inode == 0 || std::exchange(latest, inode) == inode) continue;
    auto file = std::make_shared<OpenFile>(machine, O_RDWR, inode);
    file->known_failures = machine.task().MappedFileAt(page)->known_failures;
    OpenFile& kept = *file;
    machine.thread().used = std::move(file);
    if (const Result error = kept.Sync()) return error;
  }
  return 0;
}

// The stub takes all other advice.
Result Advise(Machine& machine, std::int64_t at, std::int64_t size) {
  if (machine.task().FileAt(static_cast<Address>(at)) != 0)
    return machine.Refuse("madvise with MADV_REMOVE on a file", EOPNOTSUPP);
  return machine.guest().Remap({SYS_madvise, at, size, MADV_REMOVE});
}

// --- Shared memory of System V: sysvipc(7) -------------------------------------------------------

std::size_t CountAttachments(Machine& machine, int id) {
  std::size_t count = 0;
  for (const auto& task : machine.tasks()) {
    for (const auto& [at, segment] : task->program.segments)
      count += segment == id && !task->has_ended() ? 1U : 0U;
  }
  return count;
}

// One that was removed lasts while it is attached.
SharedSegment& SegmentOf(Machine& machine, int id) {
  auto& all = machine.system_v().segments;
  std::erase_if(all, [&](const auto& one) {
    return one.second.is_removed && CountAttachments(machine, one.first) == 0;
  });
  if (!all.contains(id)) throw BadCall{EINVAL};
  return all.at(id);
}

Result GetSegment(Machine& machine, key_t key, std::uint64_t size, int flags) {
  if ((flags & SHM_HUGETLB) != 0) return -ENOMEM;
  return machine.system_v().Get(
      machine.system_v().segments, key, size, flags, [&](SharedSegment& made) -> Result {
        made.creator = machine.task().id;
        made.memory = RealFile::InMemory("");
        if (made.memory->number() < 0) return machine.HostLacks("descriptors", ENFILE);
        return ftruncate(made.memory->number(), static_cast<off_t>(size)) == 0 ? 0 : -EINVAL;
      });
}

Result AttachSegment(Machine& machine, int id, Address at, int flags) {
  const SharedSegment& segment = SegmentOf(machine, id);
  if ((flags & SHM_RND) != 0) at &= -kPageBytes;
  const int protection = PROT_READ | ((flags & SHM_RDONLY) != 0 ? 0 : PROT_WRITE) |
                         ((flags & SHM_EXEC) != 0 ? PROT_EXEC : 0);
  const int place = at == 0 ? 0 : (flags & SHM_REMAP) != 0 ? MAP_FIXED : MAP_FIXED_NOREPLACE;
  const Result mapped =
      machine.guest().Map(at, segment.size, protection, MAP_SHARED | place, segment.memory.get());
  if (mapped >= 0) machine.task().program.segments[static_cast<Address>(mapped)] = id;
  return mapped == -EEXIST ? -EINVAL : mapped;
}

Result DetachSegment(Machine& machine, Address at) {
  auto& attached = machine.task().program.segments;
  if (!attached.contains(at)) return -EINVAL;
  const auto size = static_cast<std::int64_t>(SegmentOf(machine, attached.at(at)).size);
  attached.erase(at);
  return machine.guest().Remap({SYS_munmap, static_cast<std::int64_t>(at), size});
}

Result ControlSegment(Machine& machine, int id, int command, Pointer<shmid_ds> told) {
  if (command != IPC_RMID && command != IPC_STAT && command != IPC_SET && command != SHM_LOCK &&
      command != SHM_UNLOCK)
    return machine.Lacks("with the command " + std::to_string(command));
  SharedSegment& segment = SegmentOf(machine, id);
  if (command == IPC_SET) segment.mode = told.Get().shm_perm.mode & 0777;
  if (command == IPC_RMID) segment.key = IPC_PRIVATE;
  segment.is_removed |= command == IPC_RMID;
  if (command != IPC_STAT) return 0;
  shmid_ds status{};
  status.shm_perm = segment.Permissions();
  status.shm_perm.mode |= segment.is_removed ? SHM_DEST : 0;
  status.shm_segsz = segment.size;
  status.shm_cpid = segment.creator;
  status.shm_nattch = CountAttachments(machine, id);
  told.Set(status);
  return 0;
}

}  // namespace

void AddMemoryCalls(CallTable& calls) {
  STAMPEDE_OWN_CALL(memfd_create, OpenMemoryFile);
  STAMPEDE_OWN_CALL(mmap, MapFile);
  STAMPEDE_OWN_CALL(msync, SyncMapped);
  STAMPEDE_OWN_CALL(madvise, Advise);
  STAMPEDE_OWN_CALL(shmget, GetSegment);
  STAMPEDE_OWN_CALL(shmat, AttachSegment);
  STAMPEDE_OWN_CALL(shmdt, DetachSegment);
  STAMPEDE_OWN_CALL(shmctl, ControlSegment);
}

}  // namespace stampede::kernel
