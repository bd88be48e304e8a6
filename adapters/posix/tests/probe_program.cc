// The program under test: `probe WHAT NODE NOTES SEED` does one of many things, and then waits.
#include <arpa/inet.h>
#include <array>
#include <cerrno>
#include <chrono>
#include <clocale>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <dirent.h>
#include <err.h>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <getopt.h>
#include <iostream>
#include <locale>
#include <map>
#include <memory_resource>
#include <netdb.h>
#include <poll.h>
#include <random>
#include <regex.h>
#include <search.h>
#include <stdexcept>
#include <string>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <syslog.h>
#include <thread>
#include <unistd.h>
#include <utility>
#include <vector>

#include "stampede/posix/tests/folder_changes.h"
#include "stampede/posix/tests/notes.h"
#include "stampede/posix/tests/random_calls.h"

extern "C" int ConstructionsOfProbeLibrary();
// What read() becomes under _FORTIFY_SOURCE.
ssize_t FortifiedRead(int file, void* bytes, std::size_t size, std::size_t room) asm("__read_chk");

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
  const char* const level = std::getenv("LEVEL");
  Note(std::string(level == nullptr ? "" : level) +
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

// It greets with a number, and demands its successor. With seed 1 it drops some elements. With seed
// 2 it is busy for every second connection.
void ServesAQueue() {
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  const sockaddr_in address = {AF_INET, htons(7000), {}, {}};
  if (bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) return;
  listen(listener, 16);
  struct Peer {
    std::string password;  // empty once it has come
    std::string received;
  };
  std::vector<pollfd> sockets = {{listener, POLLIN, 0}};
  std::map<int, Peer> peers;
  std::deque<std::string> queue;
  const auto say = [](int peer, const std::string& line) {
    send(peer, (line + "\n").data(), line.size() + 1, MSG_NOSIGNAL);
  };
  const auto answer = [&](Peer& peer, const std::string& line) -> std::string {
    if (!peer.password.empty()) {
      if (std::exchange(peer.password, "") != line) std::abort();
    } else if (line.starts_with("enqueue ")) {
      if (seed != 1 || line[8] != '2') queue.push_back(line.substr(8));
    } else {
      if (queue.empty()) return "empty";
      const std::string first = queue.front();
      queue.pop_front();
      return first;
    }
    return "ok";
  };
  for (int accepted = 0; poll(sockets.data(), sockets.size(), -1) > 0;) {
    std::erase_if(sockets, [&](const pollfd& one) {
      if (one.fd == listener || one.revents == 0) return false;
      char letter = 0;
      if (read(one.fd, &letter, 1) != 1) return close(one.fd) == 0;
      Peer& peer = peers[one.fd];
      letter == '\n' ? say(one.fd, answer(peer, std::exchange(peer.received, "")))
                     : peer.received.push_back(letter);
      return false;
    });
    const int peer = sockets[0].revents == 0 ? -1 : accept(listener, nullptr, nullptr);
    if (peer < 0) continue;
    sockets.push_back({peer, POLLIN, 0});
    const bool is_busy = ++accepted % 2 == 1 && seed == 2;
    peers[peer] = {is_busy ? "none" : std::to_string(accepted + 1), ""};
    say(peer, is_busy ? "busy" : std::to_string(accepted));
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

// NOLINTBEGIN(concurrency-mt-unsafe)
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
void SurvivesBrokenPipes() {
  const std::array<void (*)(), 6> ways = {
      [] { __sysv_signal(SIGPIPE, SIG_IGN); },  // what strict C calls signal
      [] { ssignal(SIGPIPE, SIG_IGN); },       [] { sigignore(SIGPIPE); },
      [] { sigset(SIGPIPE, SIG_HOLD); },       [] { sighold(SIGPIPE); },
      [] { sigblock(1 << (SIGPIPE - 1)); }};
  for (const auto survive : ways) {
    survive();
    BreaksAPipe();
    sigset(SIGPIPE, SIG_DFL);
  }
  sysv_signal(SIGPIPE, [](int) { Note("handled once"); });
  BreaksAPipe();
  BreaksAPipe();
}
#pragma GCC diagnostic pop

bool tells_of_its_end = false;
[[gnu::destructor]] void TellOfDestructor() {
  if (tells_of_its_end) notes->Add("destructor ");
}

void Ends(void (*end)(int)) {
  struct OfThread {
    ~OfThread() { notes->Add("thread "); }
  };
  thread_local const OfThread of_thread;
  tells_of_its_end = true;
  on_exit([](int status, void*) { notes->Add("on_exit" + std::to_string(status) + " "); }, nullptr);
  std::atexit([] { notes->Add("atexit "); });
  std::at_quick_exit([] { notes->Add("quick "); });
  cookie_io_functions_t functions{};
  functions.write = [](void*, const char* bytes, std::size_t size) {
    notes->Add({bytes, size});
    return static_cast<ssize_t>(size);
  };
  std::fputs("flushed", fopencookie(nullptr, "w", functions));
  end(7);
}

struct Separated : std::numpunct<char> {
  char do_decimal_point() const override { return node.back(); }
};

// What the process has set in the libraries.
std::string Settings() {
  const auto point = [](const std::locale& locale) {
    return std::use_facet<std::numpunct<char>>(locale).decimal_point();
  };
  const bool is_usual = std::get_new_handler() == nullptr && std::get_terminate() != std::abort &&
                        std::pmr::get_default_resource() == std::pmr::new_delete_resource();
  return std::string{point(std::cout.getloc()), point(std::wcerr.getloc()), point(std::locale()),
                     ' '} +
         std::setlocale(LC_CTYPE, nullptr) + " " + std::to_string(std::cin.width()) +
         std::to_string(std::clog.iword(1)) + (is_usual ? " usual" : " own");
}

// Other nodes run while it sleeps, and do the same with other values.
void KeepsStateInTheLibraries() {
  const int number = node.back() - '0';
  std::string seen = Settings() + " " + std::to_string(std::ios::xalloc()) + " |";
  const std::locale own(std::locale(), new Separated());
  std::cout.imbue(own);
  std::wcerr.imbue(own);
  std::locale::global(own);
  std::cin.width(number + 1);
  std::clog.iword(1) = number + 1;
  if (number == 0) std::setlocale(LC_CTYPE, "C.UTF-8");
  if (number == 0) std::set_new_handler(std::abort);
  if (number == 0) std::set_terminate(std::abort);
  if (number == 0) std::pmr::set_default_resource(std::pmr::null_memory_resource());
  std::string words = "first " + node;
  std::strtok(words.data(), " ");
  std::array<std::string, 3> texts = {"probe", "file", number == 0 ? "-ab" : "-bca"};
  std::array<char*, 4> arguments = {texts[0].data(), texts[1].data(), texts[2].data()};
  static_cast<void>(getopt(3, arguments.data(), "abc"));
  const char* const address = inet_ntoa({htonl(static_cast<std::uint32_t>(number))});
  const time_t time = number;
  const char* const date = std::ctime(&time);
  hcreate(1);
  hsearch({texts[0].data(), words.data()}, ENTER);
  usleep(1'000);
  seen += " " + Settings() + " " + std::strtok(nullptr, " ") + " ";
  for (int letter = 0; (letter = getopt(3, arguments.data(), "abc")) != -1;)
    seen += static_cast<char>(letter);
  const bool finds = hsearch({texts[0].data(), nullptr}, FIND)->data == words.data();
  Note(seen + " " + arguments.at(static_cast<std::size_t>(optind)) + " " + address + " " +
       std::string(date + 11, 8) + (finds ? " found" : " lost"));
}

void StartsAsADaemon() {
  closefrom(STDERR_FILENO);
  Note("file " + Said(creat("/data/log", 0600)));
  syslog(LOG_INFO, "started");
  Note("holds '" + Content("/data/log") + "'");
  Note("old process " + Said(kill(getpid() + 1, 0)));
  Note("root " + Said(setuid(0)));
  std::signal(SIGHUP, [](int) { Note("reloads"); });
  std::array<std::int32_t, 16> words = {};
  char* const state = reinterpret_cast<char*>(words.data());
  for (const bool works : {kill(getpid(), SIGHUP) == 0, setsid() == getpid(), setgid(getgid()) == 0,
                           mlockall(MCL_CURRENT) == 0, pathconf("/data", _PC_NAME_MAX) == 255,
                           std::tmpfile() != nullptr, gethostbyname2("r0", AF_INET) != nullptr,
                           setstate(initstate(1, state, sizeof(words))) == state})
    notes->Add(works ? "+" : "-");
}

void MeasuresItsProcessorTime() {
  tms used = {};
  const clock_t ticks = times(&used);
  const clock_t before = clock();
  usleep(100'000);
  Note("used " + Said((clock() - before) / 1'000) + " ms");
  while (clock() - before < 5'000) {
  }
  Note(times(&used) - ticks >= 10 ? "has slept and spun" : "too early");
}

// The C library allocates 4 MB for it, and a time zone and a locale for itself.
void LetsTheLibraryAllocate() {
  constexpr int kMuch = 1'000'000;
  char* text = nullptr;
  if (asprintf(&text, "%*s", kMuch, "") != kMuch) std::abort();
  char* line = nullptr;
  std::size_t size = 0;
  if (getline(&line, &size, fmemopen(text, kMuch, "r")) != kMuch) std::abort();
  std::fputs(text, open_memstream(&line, &size));
  regex_t pattern{};
  regcomp(&pattern, "[a-z]{100}", REG_EXTENDED);
  const std::string zone = "<Z" + std::to_string(getpid() + 100) + ">3";
  setenv("TZ", zone.c_str(), 1);
  static_cast<void>(newlocale(LC_ALL_MASK, "C.UTF-8", nullptr));
  std::array<char, 16> name = {};
  const tm date = {};
  std::strftime(name.data(), name.size(), "%Z", &date);
  notes->Add(zone == std::string("<") + name.data() + ">3" ? "." : name.data());
}
// NOLINTEND(concurrency-mt-unsafe)

// --- Files

// It aborts some time after a short write, of which it has written the rest or not.
void AbortsAfterAShortWrite(bool writes_the_rest, unsigned pause) {
  usleep(1'000);
  const int file = open("/data/log", O_WRONLY | O_CREAT, 0600);
  std::string_view bytes = "eight by";
  do {
    bytes.remove_prefix(static_cast<std::size_t>(write(file, bytes.data(), bytes.size())));
    notes->Add(bytes.empty() ? "" : "short ");
  } while (writes_the_rest && !bytes.empty());
  if (bytes.empty() && !writes_the_rest) return;
  usleep(pause);
  std::abort();
}

void LeavesAFullDisk(bool waits_for_room) {
  usleep(1'000);
  struct statvfs disk = {};
  if (statvfs("/data", &disk) != 0 || disk.f_bavail > 0) return;
  notes->Add("full ");
  while (waits_for_room && statvfs("/data", &disk) == 0 && disk.f_bavail == 0) usleep(1'000);
  _exit(1);
}

void UpdatesAFileInPlace() {
  FILE* const file = std::fopen("/etc/probe.conf", "r+");
  std::fseek(file, 1, SEEK_SET);
  for (const char letter : {'X', 'Y'}) {
    std::fputc(letter, file);
    std::fseek(file, 1, SEEK_CUR);
  }
  std::fclose(file);
  Note(Content("/etc/probe.conf"));
}

void FlushesAllFiles() {
  std::fputs("x", std::fopen("/etc/probe.conf", "a"));
  usleep(1'000);
  Note(Said(std::fflush(nullptr)));
}

void WritesThreeFiles() {
  usleep(1'000);
  for (const char* const path : {"/data/one", "/data/two", "/data/three"})
    Put(open(path, O_WRONLY | O_CREAT, 0600), "x");
}

void KeepsAnOddFolder() {
  Note("finds " + Content("/?/file"));
  mkdir("/?", 0700);
  std::ofstream("/?/file") << "kept";
  sync();
}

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

// --- Sockets of one node

sockaddr_in AddressAt(const char* host, std::uint16_t port) {
  return {AF_INET, htons(port), {inet_addr(host)}, {}};
}
// -1 if the address is in use.
int BoundTo(int type, const char* host, std::uint16_t port) {
  const sockaddr_in address = AddressAt(host, port);
  const int number = socket(AF_INET, type | SOCK_NONBLOCK, 0);
  if (bind(number, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0) return -1;
  if (type == SOCK_STREAM) listen(number, 8);
  return number;
}

// Tells which of the receivers gets what is sent from one host to another, and from where.
std::string Reached(int type, const char* from, const char* to, std::uint16_t port,
                    std::initializer_list<int> receivers) {
  const int sender = socket(AF_INET, type, 0);
  sockaddr_in address = AddressAt(from, 0);
  auto* const untyped = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof(address);
  if (bind(sender, untyped, size) != 0) std::abort();
  address = AddressAt(to, port);
  if (type == SOCK_STREAM ? connect(sender, untyped, size) != 0
                          : sendto(sender, "x", 1, 0, untyped, size) != 1)
    return " " + Said(-1);
  char place = 'a';
  for (const int receiver : receivers) {
    if (char byte = 0; (type == SOCK_STREAM ? accept(receiver, untyped, &size)
                                            : recvfrom(receiver, &byte, 1, 0, untyped, &size)) >= 0)
      return std::string{' ', place, ':'} +
             inet_ntoa(address.sin_addr);  // NOLINT(concurrency-mt-unsafe)
    ++place;
  }
  return " lost";
}

void CallsItself() {
  for (const int type : {SOCK_STREAM, SOCK_DGRAM}) {
    const int any = BoundTo(type, "0.0.0.0", 7001);
    std::string seen = "any";
    for (const char* const to : {"10.0.0.1", "127.0.0.1", "127.0.0.5", "0.0.0.0"})
      seen += Reached(type, "0.0.0.0", to, 7001, {any});
    Note(seen + Reached(type, "10.0.0.1", "127.0.0.1", 7001, {any}) +
         Reached(type, "127.0.0.7", "10.0.0.1", 7001, {any}));
    const int own = BoundTo(type, "10.0.0.1", 7002);
    const int loopback = BoundTo(type, "127.0.0.1", 7002);
    seen = "two " + Said(BoundTo(type, "0.0.0.0", 7002));
    for (const char* const to : {"10.0.0.1", "127.0.0.1", "127.0.0.5"})
      seen += Reached(type, "0.0.0.0", to, 7002, {own, loopback});
    Note(seen);
  }
}

void RunsOutOfDescriptors() {
  const int listener = BoundTo(SOCK_STREAM, "127.0.0.1", 7001);
  Reached(SOCK_STREAM, "0.0.0.0", "127.0.0.1", 7001, {});
  while (dup(0) >= 0) {
  }
  Note(Said(creat("/etc/probe.conf", 0600)));
  Note(Said(accept(listener, nullptr, nullptr)));
  close(99);
  Note(Content("/etc/probe.conf"));
  Note(Said(accept(listener, nullptr, nullptr)));
}

void BindsWithAndWithoutReusingThePort() {
  const sockaddr_in address = {AF_UNSPEC, htons(7000), {}, {}};
  for (const int reuses : {0, 1}) {
    const int number = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(number, SOL_SOCKET, SO_REUSEPORT, &reuses, sizeof(reuses));
    notes->Add(Said(bind(number, reinterpret_cast<const sockaddr*>(&address), sizeof(address))) +
               " ");
    close(number);
  }
}

// --- Sockets: r1 calls r0

int Connection() {
  addrinfo hints = {};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo("r0", "7000", &hints, &found) != 0) std::abort();
  const int number = socket(AF_INET, SOCK_STREAM, 0);
  if (node == "r0") {
    const int yes = 1;
    setsockopt(number, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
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
      {"queue", ServesAQueue},
      {"errx", [] { errx(4, "by errx"); }},
      {"frees-twice",
       [] {
         void* volatile block = std::malloc(1);
         std::free(block);
         std::free(block);  // NOLINT
       }},
      {"frees-a-global",
       [] {
         void* volatile block = &counted;
         std::free(block);  // NOLINT
       }},
      {"frees-a-string-twice",
       [] {
         char* text = nullptr;
         if (asprintf(&text, "%d", counted) < 0) return;
         void* volatile block = text;
         std::free(block);
         std::free(block);  // NOLINT
       }},
      {"reads-too-much", [] { FortifiedRead(0, &counted, 8, sizeof(counted)); }},
      {"starts-as-daemon", StartsAsADaemon},
      {"processor-time", MeasuresItsProcessorTime},
      {"updates-in-place", UpdatesAFileInPlace},
      {"flushes-all", FlushesAllFiles},
      {"no-descriptors", RunsOutOfDescriptors},
      {"reuses-port", BindsWithAndWithoutReusingThePort},
      {"changes-folder",
       [] {
         stampede::posix::ChangeFolder(seed);
         if (seed != 0) _exit(0);  // or the hunt would wait long for an answer
       }},
      {"library-constructed", [] { Note(Said(ConstructionsOfProbeLibrary())); }},
      {"ignores-sigpipe", SurvivesBrokenPipes},
      {"exits", [] { Ends(std::exit); }},
      {"exits-quickly", [] { Ends(std::quick_exit); }},
      {"exits-at-once", [] { Ends(_exit); }},
      {"library-state", KeepsStateInTheLibraries},
      {"library-memory", LetsTheLibraryAllocate},
      {"stops-at-short-write", [] { AbortsAfterAShortWrite(false, 1'000); }},
      {"ignores-short-write", [] { AbortsAfterAShortWrite(false, 2'000'000); }},
      {"completes-short-write", [] { AbortsAfterAShortWrite(true, 1'000); }},
      {"stops-at-full-disk", [] { LeavesAFullDisk(false); }},
      {"outlasts-full-disk", [] { LeavesAFullDisk(true); }},
      {"three-files", WritesThreeFiles},
      {"odd-folder", KeepsAnOddFolder},
      {"calls-itself", CallsItself},
      {"protocols",
       [] { Note(getprotobynumber(getprotobyname("udp")->p_proto)->p_name); }},  // NOLINT
      {"services", [] { Note(getservbyname("ssh", "tcp")->s_name); }},           // NOLINT
      {"crashes-after-refusal",
       [] {
         if (getsid(0) < 0) __builtin_trap();
       }},
      {"catches-all",
       [] {
         try {
           link("/etc/probe.conf", "/data/link") == 0 ? Note("links") : Note("fails");
         } catch (...) {
           Note("caught");
         }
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
      {"raw", [] { Note(Said(syscall(SYS_acct, nullptr))); }}};
  node = argv[2];
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  notes = reinterpret_cast<stampede::posix::Notes*>(std::stoull(argv[3]));
  seed = std::stoull(argv[4]);
  deeds.at(argv[1])();
  while (true) pause();
}
