#include "stampede/posix/tests/random_calls.h"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <cstring>
#include <dirent.h>
#include <fcntl.h>
#include <initializer_list>
#include <netinet/tcp.h>
#include <poll.h>
#include <random>
#include <set>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace stampede::posix {
namespace {

// Descriptors have other numbers in the test's process, so lines name them by their place in
// `open_`. Sockets are bound to loopback at once, and reach only ports that an open one holds.
class Caller {
 public:
  Caller(std::uint64_t seed, std::string folder, unsigned pause)
      : random_(seed), folder_(std::move(folder)), pause_(pause) {}
  Caller(const Caller&) = delete;
  Caller& operator=(const Caller&) = delete;
  ~Caller() {
    for (const Open& each : open_) close(each.number);
  }

  std::string Play(std::uint64_t seed) {
    using Call = void (Caller::*)();
    const std::vector<std::vector<Call>> themes = {
        {&Caller::OnPath, &Caller::OnPath, &Caller::OpenFile, &Caller::OnFile, &Caller::OnAny},
        {&Caller::OpenEvents, &Caller::OnAny, &Caller::OnAny, &Caller::OnEpoll, &Caller::OnSocket},
        {&Caller::OpenSocket, &Caller::OnSocket, &Caller::OnSocket, &Caller::OnAny,
         &Caller::OnEpoll},
        {&Caller::OpenFile, &Caller::OpenEvents, &Caller::OpenSocket, &Caller::OnFile,
         &Caller::OnSocket, &Caller::OnAny, &Caller::OnAny, &Caller::OnEpoll}};
    Keep("epoll_create1", epoll_create1(0), Kind::kEpoll);
    const std::vector<Call>& calls = themes[seed % themes.size()];
    for (int i = 0; i < 120; ++i) (this->*calls[Below(calls.size())])();
    return lines_;
  }

 private:
  enum class Kind : std::uint8_t { kClosed, kFile, kFolder, kEpoll, kTimer, kEvents, kTcp, kUdp };
  struct Open {
    int number = -1;
    Kind kind = Kind::kClosed;
    bool is_fresh = false;  // a TCP socket that has never tried to connect
    bool is_pipe = false;
  };
  static constexpr std::size_t kMostOpen = 7;

  std::size_t Below(std::size_t bound) { return random_() % bound; }
  template <class T>
  T OneOf(std::initializer_list<T> choices) {
    return choices.begin()[Below(choices.size())];
  }
  // Mostly one that is open.
  std::size_t Pick() {
    std::size_t place = Below(open_.size());
    for (int i = 0; i < 30 && open_[place].kind == Kind::kClosed; ++i) place = Below(open_.size());
    return place;
  }
  bool HasRoom() const {
    return static_cast<std::size_t>(std::ranges::count_if(
               open_, [](const Open& each) { return each.kind != Kind::kClosed; })) < kMostOpen;
  }
  // It leaves errno alone, since it may run after the call that it names.
  static std::string Of(std::string call, auto... arguments) {
    const int error = errno;
    (call.append(" ").append(std::to_string(arguments)), ...);
    errno = error;
    return call;
  }
  bool Tell(const std::string& call, std::int64_t result, const std::string& more = "") {
    const int error = errno;
    lines_ += call + " -> " +
              (result < 0 ? strerrorname_np(error) : std::to_string(result) + " " + more) + "\n";
    return result >= 0;
  }
  void Keep(const std::string& call, int number, Kind kind) {
    if (Tell(call, number < 0 ? -1 : std::ssize(open_))) open_.push_back({number, kind});
  }
  void TellRead(const std::string& call, std::int64_t size) {
    std::string bytes;
    const int error = errno;
    for (std::int64_t i = 0; i < std::min<std::int64_t>(size, kBuffer); ++i)
      bytes +=
          buffer_[static_cast<std::size_t>(i)] < ' ' ? '.' : buffer_[static_cast<std::size_t>(i)];
    errno = error;
    Tell(call, size, bytes);
    buffer_ = {};
  }
  void TellStatus(const std::string& call, int result, const struct stat& status) {
    Tell(call, result, S_ISREG(status.st_mode) ? Of("file", status.st_size) : "");
  }
  std::string Bytes() {
    std::string bytes(OneOf<std::size_t>({0, 1, 3, 8, 8, 20}), 'a');
    for (char& byte : bytes) byte = static_cast<char>('a' + Below(26));
    return bytes;
  }
  std::string Name() {
    return OneOf({"a", "a", "a", "b", "b", "d", "d", "d/", "d/a", "d/a", "d/e", "d/e/a", "a/",
                  "a/b", "d/../a", "./b", "d//a"});
  }
  void Settle() const {
    if (pause_ > 0) usleep(pause_);
  }

  // --- Files

  void OpenFile() {
    if (!HasRoom()) return;
    const std::string name = Name();
    int flags = OneOf({O_RDONLY, O_WRONLY, O_RDWR, O_RDWR});
    flags |= OneOf({0, 0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_DIRECTORY});
    if ((flags & O_ACCMODE) != O_RDONLY) flags |= OneOf({0, 0, 0, O_TRUNC, O_APPEND});
    const int number = open((folder_ + name).c_str(), flags, 0600);
    struct stat status = {};
    if (number >= 0) fstat(number, &status);
    Keep(Of("open " + name, flags), number, S_ISDIR(status.st_mode) ? Kind::kFolder : Kind::kFile);
  }

  void OnPath() {
    const std::string name = Name();
    const std::string other = Name();
    const std::string path = folder_ + name;
    struct stat status = {};
    switch (Below(9)) {
      case 0:
      case 1: Tell("mkdir " + name, mkdir(path.c_str(), 0700)); break;
      case 2: Tell("rmdir " + name, rmdir(path.c_str())); break;
      case 3: Tell("unlink " + name, unlink(path.c_str())); break;
      case 4:
        if (other.ends_with('/')) break;  // kernels differ in which of two errors they name
        Tell("rename " + name + " " + other, rename(path.c_str(), (folder_ + other).c_str()));
        break;
      case 5: TellStatus("stat " + name, stat(path.c_str(), &status), status); break;
      case 6: Tell("access " + name, access(path.c_str(), R_OK)); break;
      case 7: Tell("truncate " + name, truncate(path.c_str(), 5)); break;
      default: List(name);
    }
  }

  void List(const std::string& name) {
    DIR* const folder = opendir((folder_ + name).c_str());
    if (!Tell("opendir " + name, folder == nullptr ? -1 : 0)) return;
    std::set<std::string> names;
    while (const dirent* entry = readdir(folder)) names.insert(entry->d_name);  // NOLINT
    for (const std::string& each : names) Tell("readdir", 0, each);
    closedir(folder);
  }

  // File systems differ in how they seek in a folder, and kernels in what else can seek.
  void OnFile() {
    const std::size_t place = Pick();
    const auto [number, kind, is_fresh, is_pipe] = open_[place];
    if (kind == Kind::kEpoll || kind == Kind::kTimer || kind == Kind::kEvents) return;
    const std::string bytes = Bytes();
    const std::int64_t offset = OneOf({-1, 0, 0, 2, 9, 30});
    const int whence = OneOf({SEEK_SET, SEEK_CUR, SEEK_END});
    const int lock = OneOf({LOCK_SH, LOCK_EX, LOCK_UN}) | LOCK_NB;
    struct stat status = {};
    switch (Below(8)) {
      case 0:
        TellRead(Of("pread", place, offset), pread(number, buffer_.data(), kBuffer, offset));
        break;
      case 1:
        Tell(Of("pwrite " + bytes, place, offset),
             pwrite(number, bytes.data(), bytes.size(), offset));
        break;
      case 2:
        if (kind != Kind::kFolder)
          Tell(Of("lseek", place, offset, whence), lseek(number, offset, whence));
        break;
      case 3: Tell(Of("ftruncate", place, offset), ftruncate(number, offset)); break;
      case 4: TellStatus(Of("fstat", place), fstat(number, &status), status); break;
      case 5:
        if (Below(8) == 0) Tell(Of("fsync", place), fsync(number));
        break;
      case 6:
        if (kind == Kind::kFile) Tell(Of("flock", place, lock), flock(number, lock));
        break;
      default:
        Tell(Of("getfl", place),
             std::min(fcntl(number, F_GETFL), 0) |
                 (fcntl(number, F_GETFL) & (O_ACCMODE | O_APPEND | O_NONBLOCK)));
    }
  }

  // --- Any descriptor

  void OnAny() {
    const std::size_t place = Pick();
    Open& chosen = open_[place];
    const int number = chosen.number;
    const bool is_event = chosen.kind == Kind::kEvents && !chosen.is_pipe;
    const std::string bytes =
        is_event ? std::string("\2\0\0\0\0\0\0\0", OneOf({4U, 8U, 8U})) : Bytes();
    const std::size_t size = OneOf<std::size_t>({1, 5, 8, kBuffer, kBuffer});
    std::array<iovec, 2> parts = {{{buffer_.data(), 2}, {buffer_.data() + 2, 9}}};
    pollfd entry = {number, POLLIN | POLLOUT | POLLRDHUP, 0};
    int readable = 0;
    switch (Below(12)) {
      case 0:
      case 1:
      case 2: TellRead(Of("read", place, size), read(number, buffer_.data(), size)); break;
      case 3:
      case 4:
      case 5:
        Tell(Of("write", place, bytes.size()), write(number, bytes.data(), bytes.size()));
        return Settle();
      case 6: TellRead(Of("readv", place), readv(number, parts.data(), 2)); break;
      case 7:
      case 8: Tell(Of("poll", place), poll(&entry, 1, 0) < 0 ? -1 : entry.revents); break;
      case 9:
        if (chosen.kind == Kind::kTcp || chosen.kind == Kind::kUdp || chosen.is_pipe)
          Tell(Of("fionread", place), ioctl(number, FIONREAD, &readable) < 0 ? -1 : readable);
        break;
      case 10:
        if (chosen.kind == Kind::kEpoll) break;
        Tell(Of("close", place), close(number));
        chosen = {};
        return Settle();
      default:
        if (chosen.kind == Kind::kFile && HasRoom())
          Keep(Of("dup", place), dup(number), Kind::kFile);
    }
  }

  // --- Events

  void OpenEvents() {
    std::array<int, 2> ends = {};
    const std::size_t place = Pick();
    if (open_[place].kind == Kind::kTimer) {  // in the past, in an hour, or never
      const itimerspec when = {{}, {OneOf({0, 3'600}), OneOf({0, 1})}};
      Tell(Of("timerfd_settime", place, when.it_value.tv_sec, when.it_value.tv_nsec),
           timerfd_settime(open_[place].number, 0, &when, nullptr));
      usleep(std::max(pause_, 500U));
    }
    if (!HasRoom()) return;
    const std::size_t choice = Below(4);
    if (choice == 0) {
      const int flags = EFD_NONBLOCK | OneOf<int>({0, EFD_SEMAPHORE});
      return Keep(Of("eventfd", flags), eventfd(0, flags), Kind::kEvents);
    }
    if (choice == 1)
      return Keep("timerfd", timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK), Kind::kTimer);
    if ((choice == 2 ? pipe2(ends.data(), O_NONBLOCK)
                     : socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends.data())) != 0)
      return;
    for (const int end : ends) {
      Keep(choice == 2 ? "pipe" : "socketpair", end, Kind::kEvents);
      open_.back().is_pipe = true;
    }
  }

  // Linux may report an edge for which nothing has changed, so edges are left to posix_test.cc.
  void OnEpoll() {
    const std::size_t place = Pick();
    if (Below(2) == 0) {
      epoll_event event = {OneOf<std::uint32_t>({EPOLLIN, EPOLLOUT, EPOLLIN | EPOLLOUT | EPOLLRDHUP,
                                                 EPOLLIN | EPOLLONESHOT}),
                           {.u64 = place}};
      const int operation = OneOf({EPOLL_CTL_ADD, EPOLL_CTL_ADD, EPOLL_CTL_MOD, EPOLL_CTL_DEL});
      Tell(Of("epoll_ctl", operation, place, event.events),
           epoll_ctl(open_[0].number, operation, open_[place].number, &event));
      return;
    }
    std::array<epoll_event, 32> events = {};
    const int count = epoll_wait(open_[0].number, events.data(), events.size(), 0);
    std::set<std::string> ready;
    for (std::size_t i = 0; std::cmp_less(i, count); ++i)
      ready.insert(Of("", events[i].data.u64, events[i].events));
    std::string all;
    for (const std::string& each : ready) all += each + ",";
    Tell("epoll_wait", count, all);
  }

  // --- Sockets

  static sockaddr_in AddressOf(int number) {
    sockaddr_in address = {};
    socklen_t size = sizeof(address);
    getsockname(number, reinterpret_cast<sockaddr*>(&address), &size);
    return address;
  }

  void NewSocket(bool is_tcp) {
    const int number = socket(AF_INET, (is_tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_NONBLOCK, 0);
    const sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    const int yes = 1;
    if (is_tcp) setsockopt(number, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof(yes));
    const int bound = bind(number, reinterpret_cast<const sockaddr*>(&address), sizeof(address));
    Keep(is_tcp ? "tcp" : "udp", bound == 0 ? number : -1, is_tcp ? Kind::kTcp : Kind::kUdp);
    open_.back().is_fresh = is_tcp;
  }

  void OpenSocket() {
    if (!HasRoom()) return;
    const std::size_t place = Pick();
    const Open other = open_[place];
    if (!other.is_fresh) {
      NewSocket(Below(4) != 0);
      if (open_.back().is_fresh && Below(4) != 0) Tell("listen", listen(open_.back().number, 64));
      return;
    }
    NewSocket(true);
    open_.back().is_fresh = false;
    const sockaddr_in to = AddressOf(other.number);
    Tell(Of("connect", place),
         connect(open_.back().number, reinterpret_cast<const sockaddr*>(&to), sizeof(to)));
    Settle();
    if (Below(4) != 0) Accept(place);
  }

  void Accept(std::size_t place) {
    Keep(Of("accept", place), accept4(open_[place].number, nullptr, nullptr, SOCK_NONBLOCK),
         Kind::kTcp);
  }

  void OnSocket() {
    const std::size_t place = Pick();
    const Open chosen = open_[place];
    const int number = chosen.number;
    const std::string bytes = Bytes();
    const int how = OneOf({SHUT_WR, SHUT_WR, SHUT_RDWR});
    const int peeks = OneOf<int>({0, 0, MSG_PEEK});
    const linger at_once = {1, 0};
    sockaddr_in address = {};
    socklen_t size = sizeof(address);
    int error = 0;
    switch (Below(11)) {
      case 0:
      case 1:
        Tell(Of("send", place, bytes.size()),
             send(number, bytes.data(), bytes.size(), MSG_NOSIGNAL));
        break;
      case 2:
      case 3: TellRead(Of("recv", place, peeks), recv(number, buffer_.data(), 6, peeks)); break;
      case 4:
        if (chosen.kind != Kind::kUdp && !chosen.is_fresh)
          Tell(Of("shutdown", place, how), shutdown(number, how));
        break;
      case 5: Accept(place); break;
      case 6:
        size = sizeof(error);
        Tell(Of("so_error", place),
             getsockopt(number, SOL_SOCKET, SO_ERROR, &error, &size) < 0 ? -1 : error);
        break;
      case 7:
        Tell(Of("getpeername", place),
             getpeername(number, reinterpret_cast<sockaddr*>(&address), &size));
        break;
      case 8:
        if (chosen.is_fresh) break;  // connections inherit it a moment later than on Linux
        Tell(Of("so_linger", place),
             setsockopt(number, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once)));
        break;
      default: SendDatagram(place, bytes);
    }
    Settle();
  }

  void SendDatagram(std::size_t from, const std::string& bytes) {
    const std::size_t to = Pick();
    if (open_[from].kind != Kind::kUdp || open_[to].kind != Kind::kUdp) return;
    const sockaddr_in address = AddressOf(open_[to].number);
    Tell(Of("sendto " + bytes, from, to),
         sendto(open_[from].number, bytes.data(), bytes.size(), 0,
                reinterpret_cast<const sockaddr*>(&address), sizeof(address)));
  }

  static constexpr std::size_t kBuffer = 64;

  std::mt19937_64 random_;
  const std::string folder_;
  const unsigned pause_;
  std::vector<Open> open_;
  std::array<char, kBuffer> buffer_ = {};
  std::string lines_;
};

}  // namespace

std::string MakeRandomCalls(std::uint64_t seed, const std::string& folder, unsigned pause) {
  return Caller(seed, folder + "/", pause).Play(seed);
}

}  // namespace stampede::posix
