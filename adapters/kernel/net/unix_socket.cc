#include "stampede/kernel/net/unix_socket.h"

#include <algorithm>
#include <climits>
#include <sys/un.h>
#include <utility>

#include "absl/strings/str_format.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

// The defaults of net.core.wmem_default and, under systemd, of net.unix.max_dgram_qlen.
constexpr std::size_t kUnixBuffer = 212'992;
constexpr std::size_t kMostPackets = 512;
constexpr std::size_t kMostRights = 253;  // SCM_MAX_FD

SocketName NameWith(std::string_view path) {
  sockaddr_storage whole = {};
  whole.ss_family = AF_UNIX;
  path.copy(reinterpret_cast<char*>(&whole) + sizeof(sa_family_t), sizeof(sockaddr_un::sun_path));
  return {&whole, sizeof(sa_family_t) + path.size() + (path.empty() || path[0] == 0 ? 0 : 1)};
}
// Nothing if it is no name of this family.
std::optional<std::string> PathIn(const SocketName& name) {
  if (name.size < sizeof(sa_family_t) || name.size > sizeof(sockaddr_un) ||
      name.bytes.ss_family != AF_UNIX)
    return std::nullopt;
  const auto address = name.As<sockaddr_un>();
  const std::string path(address.sun_path, name.size - sizeof(sa_family_t));
  return path.starts_with('\0') ? path : path.substr(0, path.find('\0'));
}

Result TakeRights(Process& process, std::span<const char> control,
                  std::vector<std::shared_ptr<Description>>& rights) {
  while (control.size() >= sizeof(cmsghdr)) {
    cmsghdr head{};
    std::memcpy(&head, control.data(), sizeof(head));
    if (head.cmsg_len < sizeof(head) || head.cmsg_len > control.size()) return -EINVAL;
    const bool is_ours = head.cmsg_level == SOL_SOCKET;
    if (is_ours && head.cmsg_type != SCM_RIGHTS && head.cmsg_type != SCM_CREDENTIALS)
      return -EINVAL;
    for (std::size_t at = sizeof(head);
         is_ours && head.cmsg_type == SCM_RIGHTS && at + sizeof(int) <= head.cmsg_len;
         at += sizeof(int)) {
      int number = 0;
      std::memcpy(&number, &control[at], sizeof(number));
      if (!process.IsOpen(number)) return -EBADF;
      rights.push_back(process.descriptor(number).description);
    }
    control = control.subspan(std::min<std::size_t>(CMSG_ALIGN(head.cmsg_len), control.size()));
  }
  return rights.size() > kMostRights ? -EINVAL : 0;
}

}  // namespace

UnixSocket::UnixSocket(Process& process, int initial_flags, int of_type)
    : Socket(process, initial_flags, of_type), process_id_(process.own_id()) {}

UnixSocket::~UnixSocket() {
  if (const auto peer = peer_.lock(); peer != nullptr && type != SOCK_DGRAM)
    peer->was_reset_ = !queue_.empty();
  UnixSocket::Shutdown(SHUT_RDWR);
}

// --- Names and connections -----------------------------------------------------------------------

void UnixSocket::Join(UnixSocket& one, UnixSocket& other) {
  for (const auto& [own, peer] : {std::pair(&one, &other), {&other, &one}}) {
    own->is_connected_ = true;
    own->peer_ = peer->weak_from_this();
    own->peer_path_ = peer->path_;
    own->peer_process_ = peer->process_id_;
  }
}

SocketName UnixSocket::OwnName() const {
  return NameWith(path_);
}
std::optional<SocketName> UnixSocket::PeerName() const {
  return is_connected_ ? std::optional(NameWith(peer_path_)) : std::nullopt;
}

Result UnixSocket::BindTo(const SocketName& name) {
  std::optional<std::string> path = PathIn(name);
  if (!path.has_value() || !path_.empty()) return -EINVAL;
  if (path->empty()) path = '\0' + absl::StrFormat("%05x", inode);  // autobind
  if (path->starts_with('\0')) {
    if (process_.FindAny<UnixSocket>([&](const UnixSocket& other) {
          return other.type == type && other.path_ == path && !other.is_accepted_;
        }))
      return -EADDRINUSE;
  } else {
    const Place place = Resolve(process_, AT_FDCWD, path->c_str(), /*follows=*/false);
    if (const Result taken = place.Taken()) return taken == -EEXIST ? -EADDRINUSE : taken;
    file_ = process_.volume().Create(place.name, false, S_IFSOCK | (0777 & ~process_.own().mask));
  }
  path_ = *path;
  return 0;
}

UnixSocket* UnixSocket::Named(const SocketName& name, Result& error) {
  const std::string path = PathIn(name).value_or("");
  const bool is_abstract = path.starts_with('\0');
  const Place place = is_abstract ? Place() : Resolve(process_, AT_FDCWD, path.c_str());
  error = path.empty() ? -EINVAL : is_abstract ? 0 : place.Missing();
  if (error != 0) return nullptr;
  auto* const found = process_.FindAny<UnixSocket>([&](const UnixSocket& other) {
    if (other.type != SOCK_DGRAM && !other.listens_) return false;
    return is_abstract ? other.type == type && other.path_ == path
                       : other.file_ != 0 && other.file_ == place.inode;
  });
  error = found == nullptr ? -ECONNREFUSED : found->type != type ? -EPROTOTYPE : 0;
  return error == 0 ? found : nullptr;
}

Result UnixSocket::Listen() {
  if (type == SOCK_DGRAM) return -EOPNOTSUPP;
  listens_ = !path_.empty() && !is_connected_;
  process_id_ = process_.own_id();
  return listens_ ? 0 : -EINVAL;
}

Result UnixSocket::ConnectTo(const SocketName& name) {
  if (type != SOCK_DGRAM && (is_connected_ || listens_)) return listens_ ? -EINVAL : -EISCONN;
  Result error = 0;
  UnixSocket* const called = Named(name, error);
  if (called == nullptr) return error;
  if (type == SOCK_DGRAM) {
    is_connected_ = true;
    peer_ = called->weak_from_this();
    peer_path_ = called->path_;
    return 0;
  }
  UnixSocket& accepted =
      *called->waiting_.emplace_back(std::make_shared<UnixSocket>(process_, O_RDWR, type));
  accepted.is_accepted_ = true;
  accepted.path_ = called->path_;
  accepted.process_id_ = called->process_id_;
  accepted.options = called->options;
  process_id_ = process_.own_id();
  Join(*this, accepted);
  ++called->edges_.in;
  return 0;
}

Result UnixSocket::Accept(int how, SocketName& from) {
  if (type == SOCK_DGRAM) return -EOPNOTSUPP;
  if (!Await([this] { return !listens_ || !waiting_.empty(); }, 0, SO_RCVTIMEO)) return -EAGAIN;
  if (waiting_.empty()) return -EINVAL;
  waiting_.front()->flags |= how & SOCK_NONBLOCK;
  from = NameWith(waiting_.front()->peer_path_);
  const Result number = process_.Open(waiting_.front(), (how & SOCK_CLOEXEC) != 0);
  if (number >= 0) waiting_.pop_front();
  return number;
}

Result UnixSocket::Shutdown(int how) {
  const auto peer = type == SOCK_DGRAM ? nullptr : peer_.lock();
  if (how != SHUT_WR) {
    listens_ = reads_ = false;
    TellSenders();
    if (peer != nullptr) peer->writes_ = false;
  }
  if (how != SHUT_RD) {
    writes_ = false;
    if (peer != nullptr) peer->reads_ = false;
    if (peer != nullptr) ++peer->edges_.in;
  }
  return 0;
}

// --- Bytes ---------------------------------------------------------------------------------------

bool UnixSocket::HasRoom(std::size_t size) const {
  return queued_ + size <= kUnixBuffer && (type == SOCK_STREAM || queue_.size() < kMostPackets);
}

// Any socket may have sent the datagrams.
void UnixSocket::TellSenders() {
  if (const auto peer = peer_.lock()) ++peer->edges_.out;
  if (type != SOCK_DGRAM) return;
  process_.FindAny<UnixSocket>([](UnixSocket& other) {
    other.edges_.out += other.type == SOCK_DGRAM ? 1 : 0;
    return false;
  });
}

UnixSocket* UnixSocket::Receiver(const Envelope& envelope, Result& error) {
  error = !writes_ ? -EPIPE : !is_connected_ ? -ENOTCONN : -ECONNREFUSED;
  if (!writes_) return nullptr;
  return type == SOCK_DGRAM && envelope.name.size > 0 ? Named(envelope.name, error)
                                                      : peer_.lock().get();
}

// As in a pipe, a short write to a stream is whole or nothing. The rights go with the first byte.
Result UnixSocket::Send(std::string_view bytes, int how, const Envelope& envelope) {
  const bool streams = type == SOCK_STREAM;
  if (streams && envelope.name.size > 0) return is_connected_ ? -EISCONN : -EOPNOTSUPP;
  if (!streams && bytes.size() > kUnixBuffer) return -EMSGSIZE;
  const std::size_t least = !streams || bytes.size() <= PIPE_BUF ? bytes.size() : 1;
  std::size_t done = 0;
  do {
    Result error = 0;
    UnixSocket* to = nullptr;
    const bool can =
        Await([&] { return (to = Receiver(envelope, error)) == nullptr || to->HasRoom(least); },
              how, SO_SNDTIMEO);
    if (done > 0 && (!can || to == nullptr)) break;
    if (!can) return -EAGAIN;
    if (to != nullptr && !to->reads_) return -EPIPE;
    if (to == nullptr) return error == -EPIPE && streams ? Broken(how) : error;
    Packet packet = {
        std::string(bytes.substr(done, kUnixBuffer - to->queued_)), {}, path_, process_.own_id()};
    if (const Result bad = done == 0 ? TakeRights(process_, envelope.control, packet.rights) : 0)
      return bad;
    if (streams && bytes.empty()) break;
    done += packet.bytes.size();
    to->queued_ += packet.bytes.size();
    to->queue_.push_back(std::move(packet));
    ++to->edges_.in;
  } while (done < bytes.size());
  return static_cast<Result>(done);
}

// The rights that find no room are closed.
void UnixSocket::Unwrap(Packet& packet, int how, Envelope& envelope) {
  if (!packet.from.empty()) envelope.name = NameWith(packet.from);
  const ucred sender = {packet.process, Process::kUser, Process::kUser};
  if (Option<int>(SOL_SOCKET, SO_PASSCRED) != 0 && envelope.control_size == 0)
    envelope.AddControl(SOL_SOCKET, SCM_CREDENTIALS, &sender, sizeof(sender));
  std::vector<int> numbers;
  for (const auto& right : packet.rights) {
    const bool fits = envelope.control_size + CMSG_LEN((numbers.size() + 1) * sizeof(int)) <=
                      envelope.control.size();
    const Result number = fits ? process_.Open(right, (how & MSG_CMSG_CLOEXEC) != 0) : -1;
    if (number < 0) break;
    numbers.push_back(static_cast<int>(number));
  }
  if (numbers.size() < packet.rights.size()) envelope.flags |= MSG_CTRUNC;
  if (!numbers.empty())
    envelope.AddControl(SOL_SOCKET, SCM_RIGHTS, numbers.data(), numbers.size() * sizeof(int));
  if ((how & MSG_PEEK) == 0) packet.rights.clear();
}

// A read of a stream ends with the first packet that has rights.
Result UnixSocket::Receive(std::span<char> bytes, int how, Envelope& envelope) {
  if (type != SOCK_DGRAM && !is_connected_) return type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
  const bool peeks = (how & MSG_PEEK) != 0;
  std::size_t done = 0;
  bool ends = false;
  do {
    const bool can = Await([this] { return !queue_.empty() || !reads_; }, how, SO_RCVTIMEO);
    if (done > 0 && queue_.empty()) break;
    if (queue_.empty()) return can ? -TakeError() : -EAGAIN;
    if (!HasRoom(PIPE_BUF) || type != SOCK_STREAM) TellSenders();
    for (auto packet = queue_.begin(); packet != queue_.end() && !ends;) {
      ends = !packet->rights.empty() || type != SOCK_STREAM;
      Unwrap(*packet, how, envelope);
      std::size_t taken = packet->bytes.size();
      if (type == SOCK_STREAM) {
        done += taken = packet->bytes.copy(bytes.data() + done, bytes.size() - done);
      } else {
        done = static_cast<std::size_t>(CopyMessage(packet->bytes, bytes, how, envelope));
      }
      ends |= done == bytes.size();
      queued_ -= peeks ? 0 : taken;
      packet = !peeks && packet->bytes.erase(0, taken).empty() ? queue_.erase(packet) : packet + 1;
    }
  } while (!ends && !peeks && (how & MSG_WAITALL) != 0);
  return static_cast<Result>(done);
}

std::uint32_t UnixSocket::Events(std::uint32_t) {
  if (listens_) return waiting_.empty() ? 0 : POLLIN;
  if (type != SOCK_DGRAM && !is_connected_) return POLLOUT | POLLHUP;
  const auto peer = peer_.lock();
  return (queue_.empty() ? 0u : POLLIN) |
         (peer == nullptr || peer->HasRoom(PIPE_BUF) ? POLLOUT : 0u) | (was_reset_ ? POLLERR : 0u) |
         (reads_ ? 0u : POLLIN | POLLRDHUP) | (reads_ || writes_ ? 0u : POLLHUP);
}

Result UnixSocket::Readable() {
  if (listens_) return -EINVAL;
  return type == SOCK_DGRAM && !queue_.empty() ? std::ssize(queue_.front().bytes)
                                               : static_cast<Result>(queued_);
}

}  // namespace stampede::kernel
