// The program under test: `probe WHAT NODE NOTES SEED` does one of many things, and then waits.
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <dirent.h>
#include <err.h>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <map>
#include <netdb.h>
#include <random>
#include <stdexcept>
#include <string>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <thread>
#include <unistd.h>

#include "stampede/posix/tests/notes.h"
#include "stampede/posix/tests/random_calls.h"

namespace {

stampede::posix::Notes* notes = nullptr;
std::string node;
std::uint64_t seed = 0;

void Note(const std::string& text) {
  notes->Add(node + ": " + text + "\n");
}
std::string Said(std::int64_t result) {
  return result < 0 ? strerrorname_np(errno) : std::to_string(result);
}
std::string Content(const char* path) {
  std::ifstream in(path);
  return in.is_open() ? std::string(std::istreambuf_iterator<char>(in), {}) : "no file";
}
void Put(int file, std::string_view bytes) {
  if (write(file, bytes.data(), bytes.size()) < 0) Note("write: " + Said(-1));
}

// --- A process

int counted = 5;
thread_local int counted_by_thread = 50;
std::string constructed(40, 'c');

void CountsInGlobals() {
  static int in_function = 500;
  for (int i = 0; i < 2; ++i) {
    ++counted;
    ++counted_by_thread;
    ++in_function;
    constructed += node;
    usleep(1'000);
  }
  Note(std::to_string(counted + counted_by_thread + in_function) + constructed.substr(39));
}

void UsesTheStandardLibrary() {
  namespace fs = std::filesystem;
  fs::create_directories("/data/a/b");
  std::ofstream("/data/a/b/one") << "first " << 1.5;
  FILE* const file = std::fopen("/data/a/b/one", "a");
  std::fprintf(file, " then %d", 2);
  std::fclose(file);
  fs::rename("/data/a/b/one", "/data/a/two");
  for (const auto& entry : fs::recursive_directory_iterator("/data/a")) Note(entry.path());
  Note(Content("/data/a/two") + ", " + Content("/etc/probe.conf") + ", " + Content("/etc/passwd"));
  Note("removed " + std::to_string(fs::remove_all("/data/a")));
  const auto before = std::chrono::steady_clock::now();
  std::this_thread::sleep_for(std::chrono::milliseconds(30));
  Note("slept " + std::to_string((std::chrono::steady_clock::now() - before).count() / 1'000'000));
  Note(std::string(std::getenv("LEVEL")) +
       (std::getenv("PATH") == nullptr ? " alone" : ""));  // NOLINT
}

void DrawsNumbers() {
  timespec now = {};
  clock_gettime(CLOCK_REALTIME, &now);
  std::array<char, 4> bytes = {};
  std::ifstream("/dev/urandom").read(bytes.data(), bytes.size());
  Note(std::to_string(arc4random()) + " " + std::to_string(rand()) + " " +  // NOLINT
       std::to_string(bytes[0] + 256 * bytes[1]) + " " + std::to_string(now.tv_nsec));
}

void WaitsForEdges() {
  const int poller = epoll_create1(0);
  const int counter = eventfd(0, 0);
  epoll_event event = {EPOLLIN | EPOLLET, {}};
  epoll_ctl(poller, EPOLL_CTL_ADD, counter, &event);
  std::string seen;
  for (const bool writes : {false, true, false, true, false}) {
    if (writes) eventfd_write(counter, 1);
    seen += Said(epoll_wait(poller, &event, 1, 1));
  }
  Note(seen);
}

// As a daemon starts.
void MovesItsStandardStreams() {
  std::array<char, 64> buffer = {};
  std::setvbuf(stdout, buffer.data(), _IOFBF, buffer.size());
  std::fclose(stdin);
  if (std::freopen("/data/out", "a", stdout) == nullptr) std::abort();
  std::printf("printf ");
  std::cout << "cout " << std::flush;
  dprintf(STDOUT_FILENO, "dprintf %d", std::getchar());
  dup2(open("/data/err", O_WRONLY | O_CREAT, 0600), STDERR_FILENO);
  std::fputs("fputs", stderr);
  std::fclose(stdout);
  for (const char* const text : {"older ", "newer "})
    std::fputs(text, std::fopen("/data/both", "a"));
  std::fflush(nullptr);
  dirent** names = nullptr;
  const int count = scandir("/data", &names, nullptr, alphasort);
  for (int i = 2; i < count; ++i) Note(Content((std::string("/data/") + names[i]->d_name).c_str()));
}

// Answers reads, and no write.
void IgnoresWrites() {
  const int listener = socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address = {AF_INET, htons(7000), {}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) return;
  listen(listener, 1);
  while (true) {
    const int client = accept(listener, nullptr, nullptr);
    std::array<char, 64> request = {};
    while (read(client, request.data(), request.size()) > 0 && request[0] == 'g')
      send(client, "\n", 1, MSG_NOSIGNAL);
    close(client);
  }
}

void AsksAboutItsMachine() {
  utsname name = {};
  struct sysinfo info = {};
  cpu_set_t processors;
  if (uname(&name) != 0 || sysinfo(&info) != 0 ||
      sched_getaffinity(0, sizeof(processors), &processors) != 0)
    return;
  Note(std::string(name.nodename) + " " + name.release + " user " + Said(geteuid()));
  Note("processors " + Said(sysconf(_SC_NPROCESSORS_ONLN)) +
       Said(std::thread::hardware_concurrency()) + Said(CPU_COUNT(&processors)));
  Note("MiB " + Said((sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE)) >> 20) + " " +
       std::to_string(info.totalram * info.mem_unit >> 20) + " up " + Said(info.uptime));
}

void BreaksAPipe() {
  std::array<int, 2> ends = {};
  if (pipe(ends.data()) == 0) close(ends[0]);
  Put(ends[1], "x");
}

// --- Files

// Tells what it finds, and leaves "old" synced and "new" unsynced.
void LeavesUnsyncedBytes() {
  Note("finds " + Content("/data/log"));
  const int file = open("/data/log", O_WRONLY | O_CREAT | O_EXCL, 0600);
  if (file < 0) return;
  Put(file, "old");
  fsync(file);
  fsync(open("/data", O_RDONLY));
  Put(file, "new");
}

void RepeatsAFailedSync() {
  Note("finds " + Content("/etc/probe.conf"));
  const int file = open("/etc/probe.conf", O_WRONLY);
  usleep(10'000);
  Put(file, "XY");
  if (fsync(file) == 0) return;
  while (fsync(file) != 0) {
  }
  Note("synced " + Content("/etc/probe.conf"));
}

// --- Sockets: r1 calls r0

int Connection() {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo("r0", "7000", &hints, &found) != 0) std::abort();
  const int number = socket(AF_INET, SOCK_STREAM, 0);
  if (node == "r0") {
    if (bind(number, found->ai_addr, found->ai_addrlen) != 0 || listen(number, 1) != 0)
      std::abort();
    return accept(number, nullptr, nullptr);
  }
  usleep(1'000);
  if (connect(number, found->ai_addr, found->ai_addrlen) != 0) Note("connect: " + Said(-1));
  return number;
}

// r0 checks each byte of a megabyte, with blocking calls.
void Streams() {
  const int stream = Connection();
  std::mt19937 bytes(1);
  std::string data(1 << 20, '\0');
  for (char& byte : data) byte = static_cast<char>(bytes());
  if (node != "r0") {
    Put(stream, data);
    close(stream);
    return;
  }
  std::string received;
  std::array<char, 5'000> piece = {};
  for (ssize_t size = 0; (size = read(stream, piece.data(), piece.size())) > 0;)
    received.append(piece.data(), static_cast<std::size_t>(size));
  Note(received == data ? "has all" : "has " + std::to_string(received.size()));
}

// r1 reads after 50 ms, writes, and reads again.
void OutlivesItsPeer() {
  const int stream = Connection();
  if (node == "r0") return;
  char byte = 0;
  usleep(50'000);
  Note("first " + Said(recv(stream, &byte, 1, MSG_DONTWAIT)));
  send(stream, "x", 1, MSG_NOSIGNAL);
  Note("then " + Said(recv(stream, &byte, 1, 0)));
}

}  // namespace

int main(int, char** argv) {
  const std::map<std::string, void (*)()> deeds = {
      {"random-calls",
       [] {
         signal(SIGPIPE, SIG_IGN);
         if (node == "r0") notes->Add(stampede::posix::MakeRandomCalls(seed, "/data", 20'000));
       }},
      {"globals", CountsInGlobals},
      {"library", UsesTheStandardLibrary},
      {"numbers", DrawsNumbers},
      {"machine", AsksAboutItsMachine},
      {"edges", WaitsForEdges},
      {"unsynced", LeavesUnsyncedBytes},
      {"failed-sync", RepeatsAFailedSync},
      {"streams", Streams},
      {"outlives", OutlivesItsPeer},
      {"spins",
       [] {
         const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(5);
         while (std::chrono::steady_clock::now() < until) {
         }
         Note("done");
       }},
      {"prints",
       [] {
         std::printf("by printf %d\n", 1);
         std::cerr << "by cerr\n";
         std::exit(3);  // NOLINT(concurrency-mt-unsafe)
       }},
      {"daemon", MovesItsStandardStreams},
      {"ignores-writes", IgnoresWrites},
      {"errx", [] { errx(4, "by errx"); }},
      {"frees-twice",
       [] {
         void* volatile block = std::malloc(1);
         std::free(block);
         std::free(block);  // NOLINT
       }},
      {"aborts", [] { std::abort(); }},
      {"throws", [] { throw std::runtime_error("no more"); }},
      {"sigpipe", BreaksAPipe},
      {"thread", [] { std::thread([] {}).join(); }},
      {"fork", [] { Note(Said(fork())); }},
      {"symlink", [] { Note(Said(symlink("/etc/probe.conf", "/data/link"))); }},
      {"mmap",
       [] {
         const int file = open("/etc/probe.conf", O_RDONLY);
         Note(mmap(nullptr, 1, PROT_READ, MAP_SHARED, file, 0) == MAP_FAILED ? "fails" : "maps");
       }},
      {"raw", [] { Note(Said(syscall(SYS_fsync, -1))); }}};
  node = argv[2];
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  notes = reinterpret_cast<stampede::posix::Notes*>(std::stoull(argv[3]));
  seed = std::stoull(argv[4]);
  deeds.at(argv[1])();
  while (true) pause();
}
