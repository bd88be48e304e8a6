#include "stampede/kernel/tasks/marshal.h"

#include <algorithm>
#include <atomic>
#include <climits>
#include <cstring>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include "stampede/core/check.h"
#include "stampede/hosted/file_system.h"
#include "stampede/hosted/internal/system_calls.h"
#include "stampede/kernel/calls/call_table.h"

namespace stampede::kernel {
namespace {

// No file and no buffer of a socket holds more.
constexpr std::uint64_t kMostCopied = hosted::FileSystem::kLargestFile;

// The copies of one call. They lie in the thread's buffers.
class Copies {
 public:
  Copies(Machine& machine, const SharedCall& call) : machine_(machine), call_(call) {
    std::ranges::copy(given(), passed.begin());
    for (std::size_t i = 0; i < given().size(); ++i) {
      const Argument& argument = call.arguments[i];
      if (argument.kind == Argument::Kind::kValue || IsLeftOut(i)) continue;
      local_[i] = TakeIn(i, argument);
      passed[i] = reinterpret_cast<std::int64_t>(local_[i].data());
    }
  }

  void GiveBack(Result result) {
    using enum Argument::Kind;
    for (std::size_t i = 0; i < given().size() && result >= 0; ++i) {
      if (local_[i].empty()) continue;
      const Argument& argument = call_.arguments[i];
      if (argument.kind == kSet && machine_.thread().was_interrupted) continue;
      const auto count = static_cast<std::uint64_t>(result);
      if (argument.kind == kInOut || argument.kind == kSet || argument.kind == kArrayInOut)
        Out(AddressAt(i), local_[i], local_[i].size());
      if (argument.kind == kArrayOut) Out(AddressAt(i), local_[i], count * argument.size);
      if (argument.kind == kPartsOut || argument.kind == kMessageOut) Scatter(count);
      if (argument.kind == kSizedOut) {
        Out(AddressAt(i), local_[i], size_);
        Pointer<socklen_t>{&machine_.guest(), AddressAt(i + 1)}.Set(size_);
      } else if (argument.kind == kMessageOut) {
        Out(Number(theirs_.msg_name), name_, message_.msg_namelen);
        theirs_.msg_namelen = message_.msg_namelen;
        theirs_.msg_controllen = 0;
        theirs_.msg_flags = message_.msg_flags;
        Pointer<msghdr>{&machine_.guest(), AddressAt(i)}.Set(theirs_);
      }
    }
  }

  hosted::internal::Arguments passed{};

 private:
  const std::array<std::int64_t, 6>& given() const { return machine_.thread().arguments; }
  Address AddressAt(std::size_t i) const { return static_cast<Address>(given()[i]); }
  static Address Number(const void* pointer) { return reinterpret_cast<Address>(pointer); }
  template <class T>
  static std::span<char> BytesOf(T& value) {
    return {reinterpret_cast<char*>(&value), sizeof(value)};
  }

  // A null array must be empty. Only sendto ignores the size of a null address.
  bool IsLeftOut(std::size_t i) const {
    using enum Argument::Kind;
    const Argument& argument = call_.arguments[i];
    if (given()[i] != 0 || !argument.may_be_null) return false;
    return (argument.kind != kArrayIn && argument.kind != kArrayInOut) || given()[i + 1] == 0 ||
           call_.number == SYS_sendto;
  }

  std::span<char> In(Address from, std::uint64_t size) {
    const std::span<char> bytes = BufferFor(machine_.thread(), size);
    CopyIn(machine_.guest(), from, bytes);
    return bytes;
  }
  void Out(Address to, std::span<char> bytes, std::uint64_t most) {
    CopyOut(machine_.guest(), to, {bytes.data(), std::min<std::uint64_t>(bytes.size(), most)});
  }

  std::span<char> TakeIn(std::size_t i, const Argument& argument) {
    using enum Argument::Kind;
    const Address at = AddressAt(i);
    switch (argument.kind) {
      case kValue: break;
      case kPath: return Path(AT_FDCWD, at);
      case kPathAt: return Path(static_cast<int>(given()[i - 1]), at);
      case kIn:
      case kInOut: return In(at, argument.size);
      case kSet: {
        const auto bits =
            static_cast<std::uint64_t>(std::clamp(static_cast<int>(given()[0]), 0, FD_SETSIZE));
        return In(at, (bits + 63) / 64 * 8);
      }
      case kArrayIn:
      case kArrayInOut:
      case kArrayOut: {
        if (argument.size > 1 && static_cast<int>(given()[i + 1]) < 0) throw BadCall{EINVAL};
        const std::uint64_t count = std::min<std::uint64_t>(
            static_cast<std::uint32_t>(given()[i + 1]), kMostCopied / argument.size);
        passed[i + 1] = static_cast<std::int64_t>(count);
        const std::uint64_t size = count * argument.size;
        return argument.kind == kArrayOut ? BufferFor(machine_.thread(), size) : In(at, size);
      }
      case kPartsIn:
      case kPartsOut:
        Join(at, static_cast<std::uint32_t>(given()[i + 1]), argument.kind == kPartsIn);
        passed[i + 1] = 1;
        return BytesOf(whole_);
      case kSizedOut:
        size_ = std::min<socklen_t>(Pointer<socklen_t>{&machine_.guest(), AddressAt(i + 1)}.Get(),
                                    PATH_MAX);
        passed[i + 1] = reinterpret_cast<std::int64_t>(&size_);
        return BufferFor(machine_.thread(), std::max(size_, 1U)).first(size_);
      case kMessageIn:
      case kMessageOut:
        message_ = theirs_ = Pointer<msghdr>{&machine_.guest(), at}.Get();
        Join(Number(theirs_.msg_iov), theirs_.msg_iovlen, argument.kind == kMessageIn);
        message_.msg_iov = &whole_;
        message_.msg_iovlen = 1;
        message_.msg_namelen = std::min<socklen_t>(message_.msg_namelen, sizeof(sockaddr_storage));
        if (theirs_.msg_name != nullptr) name_ = In(Number(theirs_.msg_name), message_.msg_namelen);
        message_.msg_name = name_.data();
        return BytesOf(message_);
    }
    return {};
  }

  // The handlers know only the disk. Calls that may read files of the host have handlers of their
  // own.
  std::span<char> Path(int folder, Address at) {
    std::string path = TextAt(machine_.guest(), at);
    const std::string absolute = path.empty() ? "" : machine_.AbsolutePath(folder, path);
    if (const auto place = machine_.FindOnHost(absolute)) {
      struct stat status = {};
      const bool makes = call_.number == SYS_mkdir || call_.number == SYS_mkdirat;
      throw BadCall{makes && StatOf(*place, false, status) == 0 ? EEXIST : EROFS};
    }
    const bool is_from_host = folder == AT_FDCWD ? !machine_.task().host_folder.empty()
                                                 : machine_.Find<HostFile>(folder) != nullptr;
    if (is_from_host && !absolute.empty()) path = absolute;
    const std::span<char> bytes = BufferFor(machine_.thread(), path.size() + 1);
    std::memcpy(bytes.data(), path.c_str(), bytes.size());
    return bytes;
  }

  // Several buffers of the program become one.
  void Join(Address at, std::uint64_t count, bool copies) {
    if (count > IOV_MAX) throw BadCall{EINVAL};
    parts_ = {reinterpret_cast<iovec*>(In(at, count * sizeof(iovec)).data()), count};
    std::uint64_t size = 0;
    for (iovec& part : parts_) size += part.iov_len = std::min(part.iov_len, kMostCopied - size);
    std::span<char> left = BufferFor(machine_.thread(), size);
    whole_ = {left.data(), size};
    for (const iovec& part : copies ? parts_ : parts_.first(0)) {
      CopyIn(machine_.guest(), Number(part.iov_base), left.first(part.iov_len));
      left = left.subspan(part.iov_len);
    }
  }
  void Scatter(std::uint64_t size) {
    std::span<char> left(static_cast<char*>(whole_.iov_base), std::min(size, whole_.iov_len));
    for (const iovec& part : parts_) {
      Out(Number(part.iov_base), left, part.iov_len);
      left = left.subspan(std::min(part.iov_len, left.size()));
    }
  }

  Machine& machine_;
  const SharedCall& call_;
  std::array<std::span<char>, 6> local_;
  std::span<iovec> parts_;
  iovec whole_{};
  socklen_t size_ = 0;
  msghdr theirs_{};
  msghdr message_{};
  std::span<char> name_;
};

// In memory that the children of the hunt share with it.
std::span<std::atomic<bool>> Refusals() {
  static void* const shared =
      mmap(nullptr, OwnCalls::kNumbers, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  STAMPEDE_CHECK(shared != MAP_FAILED, "there is a page of memory");
  return {static_cast<std::atomic<bool>*>(shared), OwnCalls::kNumbers};
}

Result Refuse(Machine& machine) {
  Refusals()[static_cast<std::size_t>(machine.thread().number)] = true;
  return -ENOSYS;
}

// Older kernels and containers lack these too, so programs have another way.
void AddRefusedCalls(OwnCalls& calls) {
  // glibc tries them in every program.
  STAMPEDE_OWN_CALL(rseq, Answer<-ENOSYS>);
  STAMPEDE_OWN_CALL(clone3, Answer<-ENOSYS>);
  // clang-format off
#define STAMPEDE_REFUSED_CALLS(X) \
  X(statx) X(faccessat2) X(openat2) X(epoll_pwait2) X(preadv2) X(pwritev2) X(copy_file_range) X(splice) X(sendmmsg) \
  X(recvmmsg) X(io_uring_setup) X(io_setup) X(pidfd_open) X(memfd_create) X(inotify_init) X(inotify_init1) \
  X(timer_create) X(membarrier) X(pkey_alloc) X(mincore) X(capget) X(seccomp) X(perf_event_open) X(get_mempolicy) \
  X(set_mempolicy) X(mbind) X(ioprio_get) X(ioprio_set) X(sched_getattr) X(sched_setattr) X(readahead) \
  X(name_to_handle_at) X(mlock2)
  // clang-format on
#define STAMPEDE_REFUSE(name) calls.Add<Refuse>(SYS_##name, #name);
  STAMPEDE_REFUSED_CALLS(STAMPEDE_REFUSE)
#undef STAMPEDE_REFUSE
#undef STAMPEDE_REFUSED_CALLS
}

OwnCalls::Entry OwnCallOf(std::int64_t number) {
  static const OwnCalls all = [] {
    OwnCalls calls;
    for (const auto add :
         {AddFileCalls, AddSignalCalls, AddTaskCalls, AddWaitCalls, AddRefusedCalls})
      add(calls);
    return calls;
  }();
  return 0 <= number && number < OwnCalls::kNumbers ? all.entries[static_cast<std::size_t>(number)]
                                                    : OwnCalls::Entry();
}

}  // namespace

void CopyIn(const Guest& guest, Address from, std::span<char> bytes) {
  if (guest.Read(from, bytes) != bytes.size()) throw BadCall();
}
void CopyOut(const Guest& guest, Address to, std::string_view bytes) {
  if (guest.Write(to, bytes) != bytes.size()) throw BadCall();
}

// The page after a string may be unmapped.
std::string TextAt(const Guest& guest, Address from) {
  constexpr std::size_t kLongest = 128 << 10;  // of an argument: execve(2)
  std::array<char, 256> room;
  for (std::string text; text.size() < kLongest;) {
    const Address at = from + text.size();
    const std::span<char> piece = std::span(room).first(room.size() - at % room.size());
    CopyIn(guest, at, piece);
    const auto end = std::ranges::find(piece, 0);
    text.append(piece.begin(), end);
    if (end != piece.end()) return text;
  }
  throw BadCall{ENAMETOOLONG};
}

std::span<char> BufferFor(Thread& thread, std::uint64_t size) {
  size = std::min(size, kMostCopied);
  return {thread.buffers.emplace_back(std::make_unique_for_overwrite<char[]>(size)).get(), size};
}

Result CallShared(Machine& machine, const SharedCall& call) {
  Copies copies(machine, call);
  const Result result = CallTable::OfKernel().HandlerOf(call.call)(machine, copies.passed);
  copies.GiveBack(result);
  return result;
}
Result CallShared(Machine& machine) {
  return CallShared(machine, *FindSharedCall(machine.thread().number));
}

Result Dispatch(Machine& machine) {
  const std::int64_t number = machine.thread().number;
  try {
    if (const OwnCalls::Handler handler = OwnCallOf(number).handler) return handler(machine);
    if (FindSharedCall(number) != nullptr) return CallShared(machine);
  } catch (const BadCall& bad) {
    return -bad.error;
  }
  machine.Fail("the program makes only calls that are simulated: " +
               hosted::internal::NameOfSystemCall(number));
}

const char* NameOfCall(std::int64_t number) {
  if (const char* const name = OwnCallOf(number).name) return name;
  const SharedCall* const shared = FindSharedCall(number);
  return shared != nullptr ? shared->name : "no call";
}

std::vector<std::string> RefusedCalls() {
  std::vector<std::string> names;
  for (std::size_t number = 0; number < Refusals().size(); ++number) {
    if (Refusals()[number]) names.emplace_back(NameOfCall(static_cast<std::int64_t>(number)));
  }
  return names;
}

}  // namespace stampede::kernel
