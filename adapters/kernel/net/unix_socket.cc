#include "stampede/kernel/net/unix_socket.h"

#include <utility>

#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

Result UnixSocket::BindTo(const std::string& path) {
  if (!name.empty() || path.empty()) return -EINVAL;
  if (path[0] == 0) {
    if (process_.FindAny<UnixSocket>([&](const UnixSocket& other) { return other.name == path; }))
      return -EADDRINUSE;
  } else {
    const Place place = Resolve(process_, AT_FDCWD, path.c_str());
    if (place.error != 0) return place.error;
    if (place.inode != 0) return -EADDRINUSE;
    inode_ = process_.volume().Create(place.name, false, S_IFSOCK | (0777 & ~process_.own().mask));
  }
  name = path;
  return 0;
}

Result UnixSocket::Listen() {
  listens_ = !name.empty() && in_ == nullptr;
  return listens_ ? 0 : -EINVAL;
}

Result UnixSocket::ConnectTo(const std::string& path) {
  if (in_ != nullptr) return -EISCONN;
  if (listens_ || path.empty()) return -EINVAL;
  const Place place = path[0] == 0 ? Place() : Resolve(process_, AT_FDCWD, path.c_str());
  if (path[0] != 0 && place.Missing() != 0) return place.Missing();
  auto* const listener = process_.FindAny<UnixSocket>([&](const UnixSocket& other) {
    return other.listens_ && (path[0] == 0 ? other.name == path : other.inode_ == place.inode);
  });
  if (listener == nullptr) return -ECONNREFUSED;
  in_ = std::make_shared<Pipe>();
  out_ = std::make_shared<Pipe>();
  listener->waiting_.push_back(std::make_shared<PipeEnd>(process_, O_RDWR, out_, in_));
  listener->waiting_.back()->name = listener->name;
  ++listener->arrivals_;
  return 0;
}

Result UnixSocket::Accept(int how) {
  if (!Await([this] { return !listens_ || !waiting_.empty(); }, 0, SO_RCVTIMEO)) return -EAGAIN;
  if (waiting_.empty()) return -EINVAL;
  waiting_.front()->flags |= how & SOCK_NONBLOCK;
  const Result number = process_.Open(waiting_.front(), (how & SOCK_CLOEXEC) != 0);
  if (number >= 0) waiting_.pop_front();
  return number;
}

Result UnixSocket::Receive(std::span<char> bytes, int how, Endpoint* from) {
  return in_ == nullptr ? -EINVAL : PipeEnd::Receive(bytes, how, from);
}
Result UnixSocket::Send(std::string_view bytes, int how, const Endpoint* to) {
  return out_ == nullptr ? -ENOTCONN : PipeEnd::Send(bytes, how, to);
}

Result UnixSocket::Shutdown(int how) {
  if (how != SHUT_WR) listens_ = false;
  return PipeEnd::Shutdown(how);
}

std::uint32_t UnixSocket::Events(std::uint32_t wanted) {
  if (listens_) return waiting_.empty() ? 0 : POLLIN;
  return in_ == nullptr ? POLLOUT | POLLHUP : PipeEnd::Events(wanted);
}

}  // namespace stampede::kernel
