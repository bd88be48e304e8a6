#include "stampede/kernel/tasks/dispatch.h"

#include <algorithm>
#include <climits>
#include <cstring>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/uio.h>

namespace stampede::kernel {
namespace {

// A larger read or write is short.
constexpr std::uint64_t kMostCopied = 256 << 20;

// The copies of one call. They lie in the thread's buffers.
class Copies {
 public:
  Copies(Machine& machine, const CallTable::SystemCall& call) : machine_(machine), call_(call) {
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
      if (argument.kind == kBits && machine_.thread().was_interrupted) continue;
      const auto count = static_cast<std::uint64_t>(result);
      if (argument.kind == kFixedInOut || argument.kind == kBits || argument.kind == kArrayInOut)
        Out(AddressAt(i), local_[i], local_[i].size());
      if (argument.kind == kArrayOut) Out(AddressAt(i), local_[i], count * argument.size);
      if (argument.kind == kVectorsOut || argument.kind == kMessageOut) Scatter(count);
      if (argument.kind == kSizedOut) {
        Out(AddressAt(i), local_[i], size_);
        Pointer<socklen_t>{&machine_.guest(), AddressAt(i + 1)}.Set(size_);
      } else if (argument.kind == kMessageOut) {
        Out(Number(theirs_.msg_name), name_, message_.msg_namelen);
        theirs_.msg_namelen = message_.msg_namelen;
        Out(Number(theirs_.msg_control), control_, message_.msg_controllen);
        theirs_.msg_controllen = message_.msg_controllen;
        theirs_.msg_flags = message_.msg_flags;
        Pointer<msghdr>{&machine_.guest(), AddressAt(i)}.Set(theirs_);
      }
    }
  }

  // Whether the call moves bytes of a file with O_DIRECT through memory that is not aligned. The
  // handler cannot tell, because it gets copies.
  bool MisalignsDirectIo() const {
    using enum Argument::Kind;
    const Description* const file = machine_.thread().used.get();
    const Argument::Kind kind = call_.arguments[1].kind;
    if (file == nullptr || (file->flags & O_DIRECT) == 0 || call_.arguments[0].kind != kValue)
      return false;
    const auto is_misaligned = [](Address at, std::uint64_t size) {
      return size > 0 && at % hosted::internal::kSectorSize != 0;
    };
    if (kind == kArrayIn || kind == kArrayOut) return is_misaligned(AddressAt(1), local_[1].size());
    return std::ranges::any_of(parts_, [&](const iovec& part) {
      return is_misaligned(Number(part.iov_base), part.iov_len);
    });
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
      case kString: return Text(at);
      case kFixedIn:
      case kFixedInOut: return In(at, argument.size);
      case kBits: {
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
      case kVectorsIn:
      case kVectorsOut:
        Join(at, static_cast<std::uint32_t>(given()[i + 1]), argument.kind == kVectorsIn);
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
        if (theirs_.msg_control != nullptr)
          control_ = In(Number(theirs_.msg_control), theirs_.msg_controllen);
        message_.msg_name = name_.data();
        message_.msg_control = control_.data();
        message_.msg_controllen = control_.size();
        return BytesOf(message_);
    }
    return {};
  }

  std::span<char> Text(Address at) {
    const std::string text = TextAt(machine_.guest(), at);
    const std::span<char> bytes = BufferFor(machine_.thread(), text.size() + 1);
    std::memcpy(bytes.data(), text.c_str(), bytes.size());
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
  const CallTable::SystemCall& call_;
  std::array<std::span<char>, 6> local_;
  std::span<iovec> parts_;
  iovec whole_{};
  socklen_t size_ = 0;
  msghdr theirs_{};
  msghdr message_{};
  std::span<char> name_;
  std::span<char> control_;
};

const CallTable& CallsOfBinaries() {
  static const CallTable table = [] {
    CallTable all = CallTable::OfKernel();
    for (const auto add :
         {AddAbsentCalls, AddDescriptorCallsOfTasks, AddMemoryCalls, AddSemaphoreCalls,
          AddSignalCalls, AddTaskCalls, AddTimerCalls, AddWaitCalls, AddCallFlags})
      add(all);
    return all;
  }();
  return table;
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

Result CallWithCopies(Machine& machine, const CallTable::SystemCall& call) {
  Copies copies(machine, call);
  if (copies.MisalignsDirectIo()) return -EINVAL;
  const Result result = call.handler(machine, copies.passed);
  copies.GiveBack(result);
  return result;
}
Result CallShared(Machine& machine) {
  return CallWithCopies(machine, *CallTable::OfKernel().Find(machine.thread().number));
}

// The table has each call up to those of Linux 6.1.
Result Dispatch(Machine& machine) {
  const std::int64_t number = machine.thread().number;
  try {
    if (const auto* const call = CallsOfBinaries().Find(number)) {
      const Result refused = CheckFlags(machine, *call);
      return refused != 0 ? refused : CallWithCopies(machine, *call);
    }
  } catch (const BadCall& bad) {
    return -bad.error;
  }
  return machine.Refuse("the call with the number " + std::to_string(number), ENOSYS);
}

bool IsNameOfCall(std::string_view name) {
  for (std::int64_t number = 0; number < CallTable::kNumbers; ++number) {
    if (CallsOfBinaries().Find(number) != nullptr && name == NameOfCall(number)) return true;
  }
  return false;
}

const char* NameOfCall(std::int64_t number) {
  const auto* const call = CallsOfBinaries().Find(number);
  return call != nullptr ? call->name : "no call";
}

}  // namespace stampede::kernel
