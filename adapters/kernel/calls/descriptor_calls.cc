// The calls that work on any descriptor.
#include <algorithm>
#include <bit>
#include <climits>
#include <cstring>
#include <sys/ioctl.h>
#include <sys/uio.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "stampede/kernel/calls/buffers.h"
#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/net/pipe.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

Result Read(Process& process, int number, char* bytes, std::size_t size) {
  Description* const description = process.Find(number);
  if (description == nullptr || !description->may_read()) return -EBADF;
  return description->Read({bytes, size});
}
Result Write(Process& process, int number, const char* bytes, std::size_t size) {
  Description* const description = process.Find(number);
  if (description == nullptr || !description->may_write()) return -EBADF;
  if (bytes == nullptr && size > 0) return -EFAULT;
  return description->Write({bytes, size});
}

Result ReadAt(Process& process, int number, char* bytes, std::size_t size, std::int64_t offset) {
  if (offset < 0) return -EINVAL;
  Description* const file = process.Find(number);
  if (file == nullptr) return -EBADF;
  return file->may_read() || file->can_be_polled() ? file->ReadAt(offset, {bytes, size}) : -EBADF;
}
Result WriteAt(Process& process, int number, const char* bytes, std::size_t size,
               std::int64_t offset) {
  if (offset < 0) return -EINVAL;
  Description* const file = process.Find(number);
  if (file == nullptr) return -EBADF;
  if (bytes == nullptr && size > 0) return -EFAULT;
  return file->may_write() || file->can_be_polled() ? file->WriteAt(offset, {bytes, size}) : -EBADF;
}

Result ReadChecked(Process& process, int number, char* bytes, std::size_t size, std::size_t room) {
  process.CheckBuffer(size, room);
  return Read(process, number, bytes, size);
}
Result ReadAtChecked(Process& process, int number, char* bytes, std::size_t size,
                     std::int64_t offset, std::size_t room) {
  process.CheckBuffer(size, room);
  return ReadAt(process, number, bytes, size, offset);
}

bool IsCount(int count) {
  return 0 <= count && count <= IOV_MAX;
}
Result ReadParts(Process& process, int number, const iovec* parts, int count) {
  if (!IsCount(count)) return -EINVAL;
  return Scatter(process, {parts, static_cast<std::size_t>(count)}, [&](std::span<char> bytes) {
    return Read(process, number, bytes.data(), bytes.size());
  });
}
Result WriteParts(Process& process, int number, const iovec* parts, int count) {
  if (!IsCount(count)) return -EINVAL;
  const std::string_view bytes = Gather(process, {parts, static_cast<std::size_t>(count)});
  return Write(process, number, bytes.data(), bytes.size());
}
Result ReadPartsAt(Process& process, int number, const iovec* parts, int count,
                   std::int64_t offset) {
  if (!IsCount(count)) return -EINVAL;
  return Scatter(process, {parts, static_cast<std::size_t>(count)}, [&](std::span<char> bytes) {
    return ReadAt(process, number, bytes.data(), bytes.size(), offset);
  });
}
Result WritePartsAt(Process& process, int number, const iovec* parts, int count,
                    std::int64_t offset) {
  if (!IsCount(count)) return -EINVAL;
  const std::string_view bytes = Gather(process, {parts, static_cast<std::size_t>(count)});
  return WriteAt(process, number, bytes.data(), bytes.size(), offset);
}

Result Seek(Process& process, int number, std::int64_t offset, int whence) {
  return process.IsOpen(number) ? process.Find(number)->Seek(offset, whence) : -EBADF;
}

// It may send less than it was asked to: sendfile(2).
Result SendFile(Process& process, int to, int from, std::int64_t* offset, std::size_t size) {
  constexpr std::size_t kMost = 1 << 20;
  if (!process.IsOpen(from) || !process.IsOpen(to)) return -EBADF;
  if (process.Find(from)->can_be_polled() || (process.Find(to)->flags & O_APPEND) != 0)
    return -EINVAL;
  const std::int64_t at = offset != nullptr ? *offset : Seek(process, from, 0, SEEK_CUR);
  if (const auto* const end = process.Find<PipeEnd>(to))  // it waits only while the pipe is full
    size = std::min(size, std::max<std::size_t>(end->pipe->capacity - end->pipe->bytes.size(), 1));
  process.gathered().resize(std::min(size, kMost));
  Result moved = ReadAt(process, from, process.gathered().data(), process.gathered().size(), at);
  if (moved > 0)
    moved = Write(process, to, process.gathered().data(), static_cast<std::size_t>(moved));
  if (moved > 0 && offset != nullptr) *offset += moved;
  if (moved > 0 && offset == nullptr) Seek(process, from, moved, SEEK_CUR);
  return moved;
}

// Go copies between sockets and files so, and has no other way.
Result Splice(Process& process, int from, std::int64_t* from_offset, int to,
              std::int64_t* to_offset, std::size_t size, unsigned flags) {
  if (!process.IsOpen(from) || !process.IsOpen(to)) return -EBADF;
  const auto pipe_of = [&process](int number) {  // after a wait, another thread may have closed it
    const auto* const end = process.Find<PipeEnd>(number);
    return end == nullptr ? nullptr : end->pipe.get();
  };
  if (size == 0) return 0;
  if (pipe_of(from) == pipe_of(to) || (process.Find(to)->flags & O_APPEND) != 0) return -EINVAL;
  const bool drains = pipe_of(from) != nullptr;
  const int number = drains ? from : to;
  const auto can_move = [&] {
    const Pipe* const pipe = pipe_of(number);
    return pipe == nullptr || (drains ? !pipe->bytes.empty() || pipe->writers == 0
                                      : pipe->bytes.size() < pipe->capacity || pipe->readers == 0);
  };
  if (!process.Await(can_move, process.Find(number)->blocks() && (flags & SPLICE_F_NONBLOCK) == 0))
    return -EAGAIN;
  if (pipe_of(number) == nullptr) return -EBADF;
  std::string& bytes = process.gathered();
  std::int64_t* const offset = drains ? to_offset : from_offset;
  Result moved = 0;
  if (drains) {
    bytes = pipe_of(from)->bytes.substr(0, size);
    moved = offset != nullptr ? WriteAt(process, to, bytes.data(), bytes.size(), *offset)
                              : Write(process, to, bytes.data(), bytes.size());
    if (moved > 0) Read(process, from, bytes.data(), static_cast<std::size_t>(moved));
  } else {
    bytes.resize(
        std::clamp<std::size_t>(pipe_of(to)->capacity - pipe_of(to)->bytes.size(), 1, size));
    moved = offset != nullptr ? ReadAt(process, from, bytes.data(), bytes.size(), *offset)
                              : Read(process, from, bytes.data(), bytes.size());
    if (moved > 0) moved = Write(process, to, bytes.data(), static_cast<std::size_t>(moved));
  }
  if (moved > 0 && offset != nullptr) *offset += moved;
  return moved;
}

Result Close(Process& process, int number) {
  if (!process.IsOpen(number)) return -EBADF;
  process.BeforeClose(*process.Find(number));
  const Process::Descriptor closed = std::exchange(process.descriptor(number), {});
  return 0;
}

Result CloseRange(Process& process, unsigned first, unsigned last, unsigned flags) {
  if (first > last) return -EINVAL;
  for (int number = 0; number < process.descriptors(); ++number) {
    if (static_cast<unsigned>(number) < first || static_cast<unsigned>(number) > last) continue;
    process.descriptor(number).closes_on_exec = true;
    if ((flags & CLOSE_RANGE_CLOEXEC) == 0) Close(process, number);
  }
  return 0;
}
Result CloseFrom(Process& process, int first) {
  return CloseRange(process, static_cast<unsigned>(std::max(first, 0)), UINT_MAX, 0);
}

Result DuplicateFrom(Process& process, int number, int least, bool closes_on_exec) {
  if (!process.IsOpen(number)) return -EBADF;
  if (least < 0 || least >= process.own().most_descriptors) return -EINVAL;
  return process.Open(process.descriptor(number).description, closes_on_exec, least);
}
Result Duplicate(Process& process, int number) {
  return DuplicateFrom(process, number, 0, false);
}
Result DuplicateWith(Process& process, int number, int to, int flags) {
  if (number == to || (flags & ~O_CLOEXEC) != 0) return -EINVAL;
  if (!process.IsOpen(number) || to < 0 || to >= process.own().most_descriptors) return -EBADF;
  Close(process, to);
  return DuplicateFrom(process, number, to, flags != 0);
}
Result DuplicateTo(Process& process, int number, int to) {
  if (number == to) return process.IsOpen(number) ? to : -EBADF;
  return DuplicateWith(process, number, to, 0);
}

// Only files have direct I/O. On a pipe the flag asks for packets.
Result SetFlags(Process& process, Description& description, int flags) {
  constexpr int kChangeable = O_APPEND | O_NONBLOCK | O_ASYNC | O_DIRECT | O_NOATIME;
  struct stat status = {};
  description.Stat(status);
  if ((flags & O_DIRECT) != 0 && !S_ISREG(status.st_mode))
    return dynamic_cast<PipeEnd*>(&description) != nullptr
               ? process.Refuse("O_DIRECT on a pipe", EINVAL)
               : -EINVAL;
  description.flags = (description.flags & ~kChangeable) | (flags & kChangeable);
  return 0;
}

Result ResizePipe(Pipe& pipe, unsigned wanted) {
  constexpr unsigned kMaxSize = 1 << 20;  // the default of fs.pipe-max-size
  if (wanted > kMaxSize) return -EPERM;
  const std::size_t capacity = std::bit_ceil(std::max(wanted, 4'096U));
  if (capacity < pipe.bytes.size()) return -EBUSY;
  ++pipe.edges.out;
  return static_cast<Result>(pipe.capacity = capacity);
}

// The locks of fcntl are always granted: a node runs one server.
Result Control(Process& process, int number, int command, std::int64_t argument) {
  Description* const description = process.Find(number);
  if (description == nullptr) return -EBADF;
  const int value = static_cast<int>(argument);
  switch (command) {
    case F_DUPFD:
    case F_DUPFD_CLOEXEC: return DuplicateFrom(process, number, value, command != F_DUPFD);
    case F_GETFD: return process.descriptor(number).closes_on_exec ? FD_CLOEXEC : 0;
    case F_SETFD: process.descriptor(number).closes_on_exec = (value & FD_CLOEXEC) != 0; return 0;
    case F_GETFL: return description->flags;
    case F_SETFL: return SetFlags(process, *description, value);
    case F_GETLK:
    case F_OFD_GETLK:
      // NOLINTNEXTLINE(performance-no-int-to-ptr)
      reinterpret_cast<struct flock*>(argument)->l_type = F_UNLCK;
      return 0;
    case F_SETLK:
    case F_SETLKW:
    case F_OFD_SETLK:
    case F_OFD_SETLKW: return 0;
    case F_GETOWN: return std::max(description->owner, 0);
    case F_SETOWN: description->owner = value; return 0;
    case F_SETLEASE:
    case F_NOTIFY:
    case F_ADD_SEALS:
    case F_GET_SEALS:
    case F_SET_RW_HINT: return process.Refuse("fcntl " + std::to_string(command), EINVAL);
    case F_SETPIPE_SZ:
    case F_GETPIPE_SZ: {
      const auto* const end = process.Find<PipeEnd>(number);
      if (end == nullptr) return -EBADF;
      return command == F_GETPIPE_SZ ? static_cast<Result>(end->pipe->capacity)
                                     : ResizePipe(*end->pipe, static_cast<unsigned>(value));
    }
    default: return process.Lacks("with the command " + std::to_string(command));
  }
}

// <linux/fs.h> has these, but clashes with the headers of glibc.
constexpr unsigned kCloneFile = 0x4004'9409;
constexpr unsigned kCloneRange = 0x4020'940D;

Result ControlDevice(Process& process, int number, unsigned request, int* argument) {
  Description* const description = process.Find(number);
  if (description == nullptr) return -EBADF;
  switch (request) {
    case FIONBIO:
    case FIOASYNC: {
      const int flag = request == FIONBIO ? O_NONBLOCK : O_ASYNC;
      description->flags = (description->flags & ~flag) | (*argument != 0 ? flag : 0);
      return 0;
    }
    case FIONREAD:
    case TIOCOUTQ: {  // which is SIOCOUTQ
      const Result bytes = request == FIONREAD ? description->Readable() : description->Unsent();
      if (bytes >= 0) *argument = static_cast<int>(bytes);
      return std::min<Result>(bytes, 0);
    }
    case FIOCLEX:
    case FIONCLEX: process.descriptor(number).closes_on_exec = request == FIOCLEX; return 0;
    case kCloneFile:
    case kCloneRange: return -EOPNOTSUPP;  // as on ext4
    default: break;
  }
  // No descriptor is a terminal, and none is a block device, whose requests have the type 0x12.
  if ((_IOC_TYPE(request) == 'T' && request != FIOQSIZE) || _IOC_TYPE(request) == 0x12)
    return -ENOTTY;
  const std::string what = absl::StrCat("with the request 0x", absl::Hex(request));
  // File systems differ in their requests, so programs expect a refusal.
  return description->can_be_polled() || process.is_alone()
             ? process.Lacks(what, ENOTTY)
             : process.Refuse("ioctl " + what, ENOTTY);
}
Result IsTerminal(Process& process, int number) {
  return process.IsOpen(number) ? -ENOTTY : -EBADF;
}

}  // namespace

void AddDescriptorCalls(CallTable& table) {
  using enum Call;
  table.Add<Read>(k_read).Is(STAMPEDE_CALL(read), {kAny, kBytesOut});
  table.Add<ReadChecked>(k___read_chk);
  table.Add<Write>(k_write).Is(STAMPEDE_CALL(write), {kAny, kBytesIn});
  table.Add<ReadAt>(k_pread, k_pread64).Is(STAMPEDE_CALL(pread64), {kAny, kBytesOut});
  table.Add<ReadAtChecked>(k___pread_chk, k___pread64_chk);
  table.Add<WriteAt>(k_pwrite, k_pwrite64).Is(STAMPEDE_CALL(pwrite64), {kAny, kBytesIn});
  table.Add<ReadParts>(k_readv).Is(STAMPEDE_CALL(readv), {kAny, kPartsOut});
  table.Add<WriteParts>(k_writev).Is(STAMPEDE_CALL(writev), {kAny, kPartsIn});
  table.Add<ReadPartsAt>(k_preadv, k_preadv64).Is(STAMPEDE_CALL(preadv), {kAny, kPartsOut});
  table.Add<WritePartsAt>(k_pwritev, k_pwritev64).Is(STAMPEDE_CALL(pwritev), {kAny, kPartsIn});
  table.Add<Seek>(k_lseek, k_lseek64).Is(STAMPEDE_CALL(lseek));
  table.Add<SendFile>(k_sendfile, k_sendfile64)
      .Is(STAMPEDE_CALL(sendfile), {kAny, kAny, kOutOrNull<std::int64_t>});
  table.Add<Splice>().Is(STAMPEDE_CALL(splice),
                         {kAny, kOutOrNull<std::int64_t>, kAny, kOutOrNull<std::int64_t>});
  table.Add<Close>(k_close).Is(STAMPEDE_CALL(close));
  table.Add<CloseRange>(k_close_range).Is(STAMPEDE_CALL(close_range));
  table.Add<CloseFrom>(k_closefrom);
  table.Add<Duplicate>(k_dup).Is(STAMPEDE_CALL(dup));
  table.Add<DuplicateTo>(k_dup2).Is(STAMPEDE_OLD_CALL(dup2));
  table.Add<DuplicateWith>(k_dup3).Is(STAMPEDE_CALL(dup3));
  table.Add<Control>(k_fcntl, k_fcntl64).Is(STAMPEDE_CALL(fcntl));
  table.Add<ControlDevice>(k_ioctl).Is(STAMPEDE_CALL(ioctl));
  table.Add<IsTerminal, Fails::kWithNull>(k_isatty);
}

}  // namespace stampede::kernel
