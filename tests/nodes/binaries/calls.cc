// Prints what calls do, for a comparison of the simulated kernel with the real one. It works in the
// current folder. The arguments are the number of seeds of random calls, and their pause or the
// word `addresses`.
#include <arpa/inet.h>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <random>
#include <semaphore.h>
#include <string>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>
#include <vector>

#include "stampede/posix/tests/random_calls.h"

namespace {

void Tell(const char* call, std::int64_t result) {
  std::printf("%s -> %s\n", call,
              result < 0 ? strerrorname_np(errno) : std::to_string(result).c_str());
}
#define TELL(call) Tell(#call, call)

template <class Body>
int StatusOf(Body body) {
  const pid_t child = fork();
  if (child == 0) _exit(body());
  int status = 0;
  return waitpid(child, &status, 0) == child ? status & ~WCOREFLAG : -1;
}

void Processes() {
  TELL(StatusOf([] { return 3; }));
  TELL(StatusOf([] { return raise(SIGTERM); }));
  TELL(StatusOf([] { return execl("/bin/sh", "sh", "-c", "exit $(echo 7 | cat)", nullptr); }));
  TELL(execl("/usr/bin/missing", "missing", nullptr));
  TELL(execl("/usr/bin", "folder", nullptr));
  TELL(wait(nullptr));
  int ends[2];
  TELL(pipe(ends));
  TELL(StatusOf([&] { return write(ends[1], "abc", 3); }));
  char bytes[8];
  TELL(read(ends[0], bytes, sizeof(bytes)));
  TELL(close(ends[0]));
  TELL(StatusOf([&] { return write(ends[1], "abc", 3); }));
}

volatile std::sig_atomic_t caught = 0;
int to_wake = -1;

void Signals() {
  int ends[2];
  TELL(pipe(ends));
  to_wake = ends[1];
  struct sigaction action = {};
  action.sa_handler = [](int) { caught = caught + static_cast<int>(write(to_wake, "x", 1)); };
  char byte = 0;
  for (const int flags : {0, SA_RESTART}) {
    action.sa_flags = flags;
    TELL(sigaction(SIGALRM, &action, nullptr));
    TELL(ualarm(200'000, 0));
    const ssize_t size = read(ends[0], &byte, 1);
    TELL(size);
    if (size < 0) TELL(read(ends[0], &byte, 1));
  }
  TELL(ualarm(200'000, 0));
  TELL(usleep(900'000));
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGALRM);
  TELL(pthread_sigmask(SIG_BLOCK, &set, nullptr));
  TELL(raise(SIGALRM) + raise(SIGALRM) + caught);
  TELL(pthread_sigmask(SIG_UNBLOCK, &set, nullptr));
  TELL(caught);
  TELL(sigaction(SIGKILL, &action, nullptr));
}

void Files() {
  const int file = open("mapped", O_RDWR | O_CREAT, 0600);
  TELL(ftruncate(file, 64 << 20));
  auto* const page = static_cast<char*>(mmap(nullptr, 8'192, PROT_WRITE, MAP_SHARED, file, 0));
  page[5] = 'a';
  char byte = 0;
  TELL(pread(file, &byte, 1, 5) + byte);
  TELL(pwrite(file, "b", 1, 4'100));
  TELL(page[4'100]);
  TELL(StatusOf([page] { return page[7] = 'c'; }));
  TELL(page[7]);
  TELL(msync(page, 8'192, MS_SYNC));
  TELL(pread(file, &byte, 1, 60 << 20) + byte);
  TELL(lseek(file, 0, SEEK_END));
  TELL(fchmod(file, 0640));
  struct stat status = {};
  TELL(stat("mapped", &status));
  TELL(status.st_mode);
}

// A child looks at each byte after each random change of the parent's locks.
void Locks() {
  const int file = open("locked", O_RDWR | O_CREAT, 0600);
  std::minstd_rand random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp): both kernels get the same
  for (int i = 0; i < 40; ++i) {
    struct flock lock = {static_cast<std::int16_t>(random() % 3), SEEK_SET,
                         static_cast<off_t>(random() % 4), static_cast<off_t>(random() % 3), 0};
    TELL(fcntl(file, F_SETLK, &lock));
    TELL(StatusOf([file] {
      int refused = 0;
      for (int j = 0; j < 8; ++j) {
        struct flock own = {static_cast<std::int16_t>(j % 2), SEEK_SET, j / 2, 1, 0};
        refused = 2 * refused - fcntl(file, F_SETLK, &own);
      }
      return refused;
    }));
  }
  TELL(lockf(file, F_LOCK, 0));
  const int second = open("locked", O_RDONLY);
  TELL(lockf(second, F_TLOCK, 0));
  TELL(close(second));
  TELL(StatusOf([file] { return lockf(file, F_TLOCK, 0); }));
  TELL(lockf(file, F_LOCK, 0));
  TELL(close(file));
  TELL(StatusOf([] { return lockf(open("locked", O_RDWR), F_TLOCK, 0); }));
}

// Two processes see a semaphore and a mutex at different addresses.
void SharedLocks() {
  struct Shared {
    sem_t posted;
    pthread_mutex_t mutex;
  };
  const int file = open("shared", O_RDWR | O_CREAT, 0600);
  TELL(ftruncate(file, sizeof(Shared)));
  const auto map = [file] {
    return static_cast<Shared*>(
        mmap(nullptr, sizeof(Shared), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0));
  };
  Shared& shared = *map();
  pthread_mutexattr_t robust;
  pthread_mutexattr_init(&robust);
  pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED);
  TELL(pthread_mutex_init(&shared.mutex, &robust) + sem_init(&shared.posted, 1, 0));
  std::signal(SIGUSR1, [](int) {});  // with SA_RESTART
  if (fork() == 0) {
    pthread_mutex_lock(&map()->mutex);
    usleep(10'000);
    kill(getppid(), SIGUSR1);
    usleep(10'000);
    sem_post(&map()->posted);
    _exit(usleep(10'000));
  }
  TELL(sem_wait(&shared.posted));
  TELL(pthread_mutex_lock(&shared.mutex));
  wait(nullptr);
}

// Both processes write while the other one waits for its sync.
void SharedOffset() {
  const int file = open("synced", O_WRONLY | O_CREAT | O_DSYNC, 0600);
  const bool is_child = fork() == 0;
  const ssize_t written = write(file, "abcd", 4);
  if (is_child) _exit(0);
  wait(nullptr);
  TELL(written + lseek(file, 0, SEEK_END));
}

// Whichever process closes the cycle is refused.
void Deadlock() {
  const int files[] = {open("first", O_RDWR | O_CREAT, 0600),
                       open("second", O_RDWR | O_CREAT, 0600)};
  TELL(lockf(files[0], F_LOCK, 0));
  if (fork() == 0) _exit(lockf(files[1], F_LOCK, 0) == 0 && lockf(files[0], F_LOCK, 0) != 0);
  while (lockf(files[1], F_TEST, 0) == 0) usleep(1'000);
  const int refused = lockf(files[1], F_LOCK, 0) != 0 && errno == EDEADLK;
  TELL(close(files[0]));
  int status = 0;
  wait(&status);
  TELL(refused + WEXITSTATUS(status));
}

// The pipe ends when the grandchild does.
void DeathOfParent() {
  int ends[2];
  TELL(pipe(ends));
  char byte = 0;
  TELL(StatusOf([&] {
    if (fork() != 0) return read(ends[0], &byte, 1);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (write(ends[1], "a", 1) == 1) sleep(5);
    return write(ends[1], "b", 1);
  }));
  TELL(close(ends[1]));
  TELL(read(ends[0], &byte, 1));
}

void QueuedSignals() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGRTMIN);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  TELL(raise(SIGRTMIN) + raise(SIGRTMIN));
  const timespec at_once = {};
  for (int i = 0; i < 3; ++i) TELL(sigtimedwait(&set, nullptr, &at_once));
}

void DiscardedSignals() {
  TELL(StatusOf([] {
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &set, nullptr);
    raise(SIGTERM);
    kill(getpid(), SIGTERM);
    std::signal(SIGTERM, SIG_IGN);
    std::signal(SIGTERM, SIG_DFL);
    return pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
  }));
}

// signal() sets SA_RESTART. If that repeated the read, its timeout would never end.
void InterruptedTimeout() {
  TELL(StatusOf([] {
    int ends[2];
    socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
    const timeval timeout = {9, 0};
    setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    std::signal(SIGALRM, [](int) {});
    ualarm(50'000, 50'000);
    char byte = 0;
    return read(ends[0], &byte, 1) < 0 ? errno : 0;
  }));
}

void SignalEdges() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGUSR2);
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  const int reader = signalfd(-1, &set, 0);
  const int poller = epoll_create1(0);
  epoll_event event = {EPOLLIN | EPOLLET, {}};
  TELL(epoll_ctl(poller, EPOLL_CTL_ADD, reader, &event));
  for (int i = 0; i < 2; ++i) {
    TELL(raise(SIGUSR2));
    TELL(epoll_wait(poller, &event, 1, 0));
    signalfd_siginfo info;
    TELL(read(reader, &info, sizeof(info)));
  }
}

void UnixSockets() {
  const sockaddr_un name = {AF_UNIX, "socket"};
  const auto* const address = reinterpret_cast<const sockaddr*>(&name);
  const int server = socket(AF_UNIX, SOCK_STREAM, 0);
  const int client = socket(AF_UNIX, SOCK_STREAM, 0);
  TELL(connect(client, address, sizeof(name)));
  TELL(bind(server, address, sizeof(name)));
  TELL(connect(client, address, sizeof(name)));
  TELL(bind(client, address, sizeof(name)));
  TELL(listen(server, 1));
  const int off = 0;
  TELL(ioctl(server, FIOASYNC, &off));
  TELL(connect(client, address, sizeof(name)));
  TELL(write(client, "abc", 3));
  char bytes[8];
  TELL(read(accept(server, nullptr, nullptr), bytes, sizeof(bytes)));
  TELL(unlink("socket"));
}

int OnLoopback(int type) {
  const sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  const int bound = socket(AF_INET, type, 0);
  TELL(bind(bound, reinterpret_cast<const sockaddr*>(&address), sizeof(address)));
  return bound;
}

// A child shuts down the socket on which its parent waits.
void Shutdowns() {
  const auto shut_soon = [](int number) {
    if (fork() != 0) return number;
    usleep(20'000);
    _exit(shutdown(number, SHUT_RDWR));
  };
  const sockaddr name = {AF_UNIX, "shut"};
  const int local = socket(AF_UNIX, SOCK_STREAM, 0);
  TELL(bind(local, &name, sizeof(name)));
  for (const int listener : {local, OnLoopback(SOCK_STREAM)}) {
    TELL(listen(listener, 1));
    TELL(accept(shut_soon(listener), nullptr, nullptr));
  }
  std::vector<char> bytes(8 << 20);
  TELL(read(shut_soon(OnLoopback(SOCK_DGRAM)), bytes.data(), 1));
  int ends[2];
  TELL(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
  TELL(send(shut_soon(ends[0]), bytes.data(), bytes.size(), MSG_NOSIGNAL) < std::ssize(bytes));
  while (wait(nullptr) > 0) continue;
}

void ReceiveFlags() {
  std::vector<char> bytes(600'000);
  int ends[2];
  TELL(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
  if (fork() == 0) _exit(write(ends[1], bytes.data(), bytes.size()) < 0);
  TELL(recv(ends[0], bytes.data(), bytes.size(), MSG_WAITALL));
  wait(nullptr);
  const int listener = OnLoopback(SOCK_STREAM);
  const int client = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr address = {};
  socklen_t size = sizeof(address);
  TELL(listen(listener, 1) + getsockname(listener, &address, &size));
  TELL(connect(client, &address, size));
  TELL(write(accept(listener, nullptr, nullptr), "abc", 3));
  TELL(recv(client, nullptr, 1, MSG_TRUNC));
  for (const int how : {int{MSG_TRUNC}, 0}) {
    TELL(recv(client, bytes.data(), 1, how));
    TELL(bytes[0]);
  }
}

// After a signal, select goes on with the same set and the rest of its time.
void Selects() {
  int ends[2];
  TELL(pipe(ends));
  fd_set set = {};
  FD_SET(ends[0], &set);
  std::signal(SIGALRM, [](int) {});
  timeval left = {1, 0};
  TELL(ualarm(200'000, 0));
  for (int i = 0; i < 2; ++i) {
    TELL(select(ends[0] + 1, &set, nullptr, nullptr, &left));
    TELL(FD_ISSET(ends[0], &set));
    TELL(left.tv_sec);
  }
  TELL(left.tv_usec);
}

void NullBuffers() {
  pollfd* volatile null = nullptr;
  const int file = creat("null", 0600);
  for (const std::size_t size : {0U, 1U}) {
    TELL(write(file, null, size));
    TELL(poll(null, size, 0));
  }
}

// Sockets on a machine that has the address 10.0.0.1 beside loopback: which binds succeed, who gets
// what is sent to each address, and from where it seems to come.
void Addresses(unsigned seed) {
  std::mt19937 random(seed);
  const int type = seed % 2 == 0 ? SOCK_STREAM : SOCK_DGRAM;
  sockaddr_in address = {};
  auto* const untyped = reinterpret_cast<sockaddr*>(&address);
  // A port of TCP stays taken for a minute, so each seed has its own.
  const auto choose = [&](unsigned port) {
    constexpr const char* kHosts[] = {"0.0.0.0", "127.0.0.1", "127.0.0.5", "10.0.0.1", "10.0.0.1"};
    const char* const host = kHosts[random() % std::size(kHosts)];
    address = {AF_INET, htons(static_cast<std::uint16_t>(port)), {inet_addr(host)}, {}};
    std::printf("%s ", host);
  };
  std::vector<int> receivers;
  for (int i = 0; i < 3; ++i) {
    choose(7000 + seed);
    receivers.push_back(socket(AF_INET, type | SOCK_NONBLOCK, 0));
    const int bound = bind(receivers.back(), untyped, sizeof(address));
    TELL(bound == 0 && type == SOCK_STREAM ? listen(receivers.back(), 8) : bound);
  }
  for (int i = 0; i < 6; ++i) {
    const int sender = socket(AF_INET, type, 0);
    choose(0);
    TELL(bind(sender, untyped, sizeof(address)));
    choose(7000 + seed);
    TELL(connect(sender, untyped, sizeof(address)));
    if (type == SOCK_DGRAM) TELL(send(sender, "x", 1, 0));
    usleep(3'000);
    for (const int receiver : receivers) {
      socklen_t size = sizeof(address);
      char byte = 0;
      const auto got = type == SOCK_STREAM ? accept(receiver, untyped, &size)
                                           : recvfrom(receiver, &byte, 1, 0, untyped, &size);
      std::printf("%s\n",
                  got < 0 ? "nothing" : inet_ntoa(address.sin_addr));  // NOLINT(*-mt-unsafe)
      if (type == SOCK_STREAM && got >= 0) close(static_cast<int>(got));
    }
    close(sender);
  }
  for (const int receiver : receivers) close(receiver);
}

}  // namespace

int main(int, char** argv) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  if (std::strcmp(argv[2], "addresses") == 0) {
    for (unsigned seed = 0; seed < std::stoul(argv[1]); ++seed) Addresses(seed);
    std::printf("done\n");
    return 0;
  }
  for (const auto part : {Processes, Signals, Files, Locks, SharedLocks, SharedOffset, SignalEdges,
                          UnixSockets, Shutdowns, ReceiveFlags, Selects, NullBuffers, Deadlock,
                          DeathOfParent, QueuedSignals, DiscardedSignals, InterruptedTimeout})
    part();
  std::signal(SIGPIPE, SIG_IGN);
  for (std::uint64_t seed = 0; seed < std::stoul(argv[1]); ++seed) {
    const std::string folder = std::to_string(seed);
    mkdir(folder.c_str(), 0700);
    const auto pause = static_cast<unsigned>(std::stoul(argv[2]));
    std::printf("%s", stampede::posix::MakeRandomCalls(seed, folder, pause).c_str());
  }
  std::printf("done\n");
}
