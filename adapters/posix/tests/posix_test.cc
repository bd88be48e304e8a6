// Programs on the simulated libc, held against the real kernel and against the manual pages.
#include "stampede/posix/posix.h"

#include <algorithm>
#include <csignal>
#include <dlfcn.h>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <malloc.h>
#include <set>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/cli/command_line.h"
#include "stampede/hosted/internal/calls.h"
#include "stampede/posix/tests/folder_changes.h"
#include "stampede/posix/tests/notes.h"
#include "stampede/posix/tests/random_calls.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/driver/typed_protocol_driver.h"

STAMPEDE_DECLARE_PROGRAM(probe);

namespace stampede::posix {

// Shared, since a run may be made in a child process.
Notes& TheNotes() {
  static auto& notes =
      *new (mmap(nullptr, sizeof(Notes), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0))
          Notes();
  return notes;
}

// The real folder that the probe tries to change; "" in all but one test.
std::string ProbeFolder() {
  const char* const folder = std::getenv("PROBE_FOLDER");  // NOLINT(concurrency-mt-unsafe)
  return folder == nullptr ? "" : folder;
}

struct Probe {
  static constexpr auto kMain = stampede_main_probe;
  static constexpr std::uint16_t kPort = 7000;
  struct Config {
    std::string does;
    std::uint64_t seed = 0;
    STAMPEDE_FIELDS(Config, does, seed)
  };
  static Command CommandOf(const auto& context) {
    Command command{.arguments = {context.config.does, context.self.ToString(),
                                  std::to_string(reinterpret_cast<std::uintptr_t>(&TheNotes())),
                                  std::to_string(context.config.seed)},
                    .environment = {"LEVEL=debug"},
                    .folders = {"/data"},
                    .files = {{"/etc/probe.conf", "given"}}};
    if (const std::string folder = ProbeFolder(); !folder.empty()) {
      command.environment.push_back("PROBE_FOLDER=" + folder);
      command.files[folder + "/old"] = "simulated";
    }
    return command;
  }
  static std::string Encode(const Request& request) { return std::string(request.operation); }
  static Reply Decode(const Request&, std::string& received) {
    const auto line = TakeLine(received);
    return line.has_value() ? Reply::Result(*line) : Reply::Incomplete();
  }
};

struct ProbeThatMayExit : Probe {
  static constexpr std::string_view kName = "probe";
  static constexpr bool kMayExit = true;
};

namespace {

using testing::AllOf;
using testing::HasSubstr;

struct Played {
  int code = 0;
  std::string out;
  std::string notes;
};

std::string Folder() {
  return absl::StrCat(testing::TempDir(), "/stampede_posix_",
                      testing::UnitTest::GetInstance()->current_test_info()->name());
}

template <class Program = Probe>
Played RunProbe(const std::vector<const char*>& words) {
  static const auto& protocols = *[] {
    auto* registry = new ProtocolRegistry();
    registry->Add(std::make_unique<TypedProtocolDriver<Posix<Program>>>());
    return registry;
  }();
  TheNotes().size = 0;
  testing::internal::CaptureStdout();
  const int code = RunCommandLine(static_cast<int>(words.size()), words.data(), protocols);
  return {code, testing::internal::GetCapturedStdout(), std::string(TheNotes().text())};
}

// Without "stops_midway", a second run would try the file's ending, and write its notes too.
template <class Program = Probe>
Played Play(const std::string& does, const std::string& steps = R"({"run": "1s"})",
            int replicas = 1, std::uint64_t seed = 0, bool in_process = false) {
  const std::string file = Folder() + ".json";
  std::ofstream(file) << absl::StrCat(
      R"({"protocol": "probe", "entropy": )", seed, R"(, "cluster": {"clients": 0, "replicas": )",
      replicas, R"(}, "options": {"does": ")", does, R"(", "seed": )", seed,
      R"(}, "expect": "pass", "stops_midway": true, "steps": [)", steps, "]}");
  if (in_process) return RunProbe<Program>({"probe", "run", file.c_str(), "--in-process"});
  return RunProbe<Program>({"probe", "run", file.c_str()});
}

// A failing scenario is run once more, to explain it.
std::string Twice(const std::string& notes) {
  return notes + notes;
}

std::string RealCalls(std::uint64_t seed, unsigned pause) {
  std::filesystem::remove_all(Folder());
  std::filesystem::create_directories(Folder());
  return MakeRandomCalls(seed, Folder(), pause);
}

// Loopback delivers within the call that sends, unless the machine is busy.
TEST(SimulatedLibc, AgreesWithTheKernelOnRandomCalls) {
  std::signal(SIGPIPE, SIG_IGN);
  const char* const wanted = std::getenv("STAMPEDE_RANDOM_CALLS");  // NOLINT(concurrency-mt-unsafe)
  const std::uint64_t seeds = wanted == nullptr ? 400 : std::stoull(wanted);
  std::set<std::string> outcomes;
  int differences = 0;
  for (std::uint64_t seed = 0; seed < seeds && differences < 3; ++seed) {
    const Played simulated = Play("random-calls", R"({"run": "5s"})", 1, seed);
    ASSERT_EQ(simulated.code, 0) << simulated.out;
    std::string real = RealCalls(seed, 0);
    if (real != simulated.notes) real = RealCalls(seed, 3'000);
    const std::vector<std::string> ours = absl::StrSplit(simulated.notes, '\n');
    const std::vector<std::string> theirs = absl::StrSplit(real, '\n');
    for (const std::string& line : theirs) {
      if (const std::size_t error = line.find("-> E"); error != std::string::npos)
        outcomes.insert(line.substr(error + 3));
    }
    if (real == simulated.notes) continue;
    ++differences;
    const auto [one, other] = std::ranges::mismatch(ours, theirs);
    ADD_FAILURE() << "seed " << seed << " after\n"
                  << absl::StrJoin(ours.begin(), one, "; ")
                  << "\nsimulated: " << (one == ours.end() ? "" : *one)
                  << "\nreal: " << (other == theirs.end() ? "" : *other);
  }
  EXPECT_THAT(outcomes,
              testing::IsSupersetOf({"EAGAIN", "EBADF", "ECONNREFUSED", "ECONNRESET", "EEXIST",
                                     "EINPROGRESS", "EISDIR", "ENOENT", "ENOTCONN", "ENOTDIR",
                                     "ENOTEMPTY", "ENOTSOCK", "EPIPE", "ESPIPE"}));
}

TEST(Program, HasItsOwnGlobalsOnEachNodeAndAfterEachStart) {
  const Played run =
      Play("globals", R"({"run": "5ms"}, {"crash": "r1"}, {"restart": "r1"}, {"run": "5ms"})", 2);
  EXPECT_EQ(run.notes, "r1: 561cr1r1\nr0: 561cr0r0\nr1: 561cr1r1\n") << run.out;
}

TEST(Program, ReachesFilesAndClocksThroughTheStandardLibraries) {
  const Played run = Play("library");
  EXPECT_EQ(run.notes,
            "r0: /data/a/b\nr0: /data/a/two\nr0: first 1.5 then 2, given, no file\n"
            "r0: removed 3\nr0: slept 30\nr0: debug alone\n")
      << run.out;
}

TEST(Program, PrintsThroughItsDescriptors) {
  const Played run = Play("daemon", R"({"run": "1ms"})");
  EXPECT_EQ(run.notes, "r0: newer older \nr0: fputs\nr0: printf cout dprintf -1\n") << run.out;
  EXPECT_EQ(Play("daemon").notes, run.notes);
}

TEST(Program, ThatAnswersOnlyReadsMakesNoProgress) {
  const Played hunt = RunProbe({"probe", "hunt", "--runs=300", "--seed=1", "--replicas=1",
                                "--clients=1", "--no-shrink", "--set=does=ignores-writes",
                                "--no-faults=full-buffers,fragments,client-crash"});
  EXPECT_THAT(hunt.out, HasSubstr("VIOLATION progress"));
}

TEST(Program, DrawsWhatTheSeedSays) {
  const auto drawn = [](std::uint64_t seed) {
    return Play("numbers", R"({"run": "1ms"})", 1, seed).notes;
  };
  EXPECT_EQ(drawn(1), drawn(1));
  EXPECT_NE(drawn(1), drawn(2));
}

TEST(Program, RunsOnTheSameMachineEverywhere) {
  EXPECT_EQ(Play("machine").notes,
            "r0: r0 6.1.0 user 1000\nr0: processors 111\nr0: MiB 1024 1024 up 0\n");
}

TEST(Program, HearsOfEachEdgeOnce) {
  EXPECT_EQ(Play("edges").notes, "r0: 01010\n");
}

TEST(Program, ThatWatchesTheClockSeesItMove) {
  EXPECT_EQ(Play("spins").notes, "r0: done\n");
}

TEST(Program, UsesNoProcessorTimeWhileItSleeps) {
  EXPECT_EQ(Play("processor-time").notes, "r0: used 0 ms\nr0: has slept and spun\n");
}

TEST(Program, MayStartAsDaemonsDo) {
  const Played run = Play("starts-as-daemon");
  EXPECT_EQ(run.code, 0) << run.out;
  EXPECT_EQ(
      run.notes,
      "r0: file 2\nr0: holds ''\nr0: old process ESRCH\nr0: root EPERM\nr0: reloads\n++++++++");
}

TEST(Program, LosesNothingByACallThatGetsNoDescriptor) {
  EXPECT_EQ(Play("no-descriptors").notes, "r0: EMFILE\nr0: EMFILE\nr0: given\nr0: 99\n");
}

TEST(Program, ThatMayExitMayNotAbortOrThrow) {
  EXPECT_EQ(Play<ProbeThatMayExit>("errx").code, 0);
  EXPECT_EQ(Play<ProbeThatMayExit>("aborts").code, 1);
  EXPECT_EQ(Play<ProbeThatMayExit>("throws").code, 1);
}

TEST(Program, ThatEndsOrLeavesTheSimulationIsAFinding) {
  for (const auto& [does, says] :
       std::map<std::string, std::string>{{"prints", "status 3"},
                                          {"errx", "status 4"},
                                          {"frees-twice", "frees only"},
                                          {"frees-a-global", "frees only"},
                                          {"frees-a-string-twice", "frees only"},
                                          {"reads-too-much", "more bytes than its buffer holds"},
                                          {"aborts", "abort"},
                                          {"throws", "no more"},
                                          {"sigpipe", "SIGPIPE"},
                                          {"thread", "pthread_create"},
                                          {"fork", "fork"},
                                          {"symlink", "symlink"},
                                          {"catches-all", "link()"},
                                          {"services", "getservbyname()"},
                                          {"mmap", "mmap"},
                                          {"raw", "syscall"}}) {
    const Played run = Play(does);
    EXPECT_EQ(run.code, 1) << does;
    EXPECT_THAT(run.out, HasSubstr(says));
    EXPECT_EQ(run.notes, "") << does;
  }
  EXPECT_THAT(Play("prints").out,
              AllOf(HasSubstr("prints: by printf 1"), HasSubstr("prints: by cerr")));
}

bool SeesSystemCalls() {
  return hosted::internal::RealCallWatch::SeesSystemCalls();
}

TEST(Program, ThatCrashesAfterARefusalIsBlamedForTheCall) {
  if (!SeesSystemCalls()) GTEST_SKIP() << "this kernel does not report system calls";
  const Played run = Play("crashes-after-refusal");
  EXPECT_EQ(run.code, 1);
  EXPECT_THAT(run.out, AllOf(HasSubstr("outside: getsid"), testing::Not(HasSubstr("SIGILL"))));
}

TEST(Program, FindsTheProtocolsOfTheInternet) {
  EXPECT_EQ(Play("protocols").notes, "r0: udp\n");
}

TEST(Program, RunsItsHandlersAsItEnds) {
  EXPECT_EQ(Play("exits").notes, Twice("thread atexit on_exit7 destructor flushed"));
  EXPECT_EQ(Play("exits-quickly").notes, Twice("quick "));
  EXPECT_EQ(Play("exits-at-once").notes, "");
}

TEST(Program, FindsItsLibrariesConstructedOnce) {
  EXPECT_EQ(Play("library-constructed").notes, "r0: 1\n");
}

TEST(Program, HandlesSigpipeByAnyOfTheCalls) {
  std::string survived;
  for (int i = 0; i < 6; ++i) survived += "r0: write: EPIPE\n";
  const Played run = Play("ignores-sigpipe");
  EXPECT_EQ(run.notes, Twice(survived + "r0: handled once\nr0: write: EPIPE\n"));
  EXPECT_THAT(run.out, HasSubstr("SIGPIPE ends it"));
}

TEST(Program, HasItsOwnStateOfTheStandardLibraries) {
  const locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  const std::string first =
      absl::StrCat("r0: ... C 00 usual 64 | 000 ", utf8 != nullptr ? "C.UTF-8" : "C",
                   " 11 own r0 b file 0.0.0.0 00:00:00 found\n");
  const std::string second =
      "r1: ... C 00 usual 64 | 111 C 22 usual r1 ca file 0.0.0.1 00:00:01 found\n";
  if (utf8 != nullptr) freelocale(utf8);
  const Played run =
      Play("library-state", R"({"run": "5ms"}, {"crash": "r1"}, {"restart": "r1"}, {"run": "5ms"})",
           2, 0, /*in_process=*/true);
  EXPECT_THAT(run.notes, testing::AnyOf(first + second + second, second + first + second))
      << run.out;
  EXPECT_TRUE(std::cout.getloc() == std::locale::classic() &&
              std::locale() == std::locale::classic());
  EXPECT_EQ(MB_CUR_MAX, 1u);
}

TEST(Program, LeavesNoMemoryOfTheCLibraryBehind) {
  const auto used_after = [](std::size_t starts) {
    std::string steps = R"({"run": "1ms"})";
    for (std::size_t i = 1; i < starts; ++i)
      steps += R"(, {"crash": "r0"}, {"restart": "r0"}, {"run": "1ms"})";
    const Played run = Play("library-memory", steps, 1, 0, /*in_process=*/true);
    EXPECT_EQ(run.notes, std::string(starts, '.')) << run.out;
    return mallinfo2().uordblks + mallinfo2().hblkhd;
  };
  const std::size_t before = used_after(2);
  EXPECT_LT(used_after(30), before + 8'000'000);  // a stale pointer may hold a block for a while
}

// The headers of the C library choose such names under _FILE_OFFSET_BITS, _FORTIFY_SOURCE and
// strict C.
TEST(SimulatedLibc, OverridesEachCallUnderAllItsNames) {
  void* const library = dlopen("libc.so.6", RTLD_LAZY | RTLD_NOLOAD);
  std::vector<std::string> names = {"dprintf", "vdprintf", "syslog", "vsyslog", "scandir"};
  for (std::size_t i = 0; i < hosted::internal::kCallCount; ++i)
    names.emplace_back(NameOf(static_cast<hosted::internal::Call>(i)));
  int found = 0;
  for (const std::string& name : names) {
    for (const std::string& other : {name + "64", "__" + name + "_chk", "__" + name + "64_chk",
                                     "__" + name + "_2", "__" + name + "64_2", "__sysv_" + name,
                                     "__posix_" + name, "__xpg_" + name, "bsd_" + name}) {
      const void* const real = dlsym(library, other.c_str());
      if (real == nullptr) continue;
      ++found;
      EXPECT_NE(dlsym(RTLD_DEFAULT, other.c_str()), real) << other;
    }
  }
  EXPECT_GT(found, 40);
}

// The names in the folder, and when each has last changed in any way.
std::string Listed(const std::string& folder) {
  std::set<std::string> lines;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    struct stat status {};
    lstat(entry.path().c_str(), &status);
    lines.insert(absl::StrCat(entry.path().filename().string(), " ", status.st_size, " ",
                              status.st_mode, " ", status.st_ctim.tv_sec, ".",
                              status.st_ctim.tv_nsec));
  }
  return absl::StrJoin(lines, "\n");
}

constexpr int kCannotBeTraced = 77;

// Runs the current test in a new process, from its loading to its end. Returns its exit code.
int RunThisTestWith(const std::string& folder, bool as_debugger) {
  const testing::TestInfo& test = *testing::UnitTest::GetInstance()->current_test_info();
  const std::string filter =
      absl::StrCat("--gtest_filter=", test.test_suite_name(), ".", test.name());
  const std::string program = std::filesystem::read_symlink("/proc/self/exe");
  const pid_t child = fork();
  if (child == 0) {
    // NOLINTBEGIN(concurrency-mt-unsafe)
    setenv("PROBE_FOLDER", folder.c_str(), 1);
    if (as_debugger) setenv("LSAN_OPTIONS", "detect_leaks=0", 1);  // that would trace it too
    // NOLINTEND(concurrency-mt-unsafe)
    if (as_debugger && ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) _exit(kCannotBeTraced);
    _exit(execl(program.c_str(), program.c_str(), filter.c_str(), "--gtest_brief=1", nullptr));
  }
  int status = 0;
  while (waitpid(child, &status, 0) == child && WIFSTOPPED(status))
    ptrace(PTRACE_CONT, child, nullptr,
           std::intptr_t{WSTOPSIG(status) == SIGTRAP ? 0 : WSTOPSIG(status)});
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

// The probe answers no client, so each hunt has a finding.
void HuntAllWaysToChangeAFolder() {
  for (std::uint64_t way = 0; way < kWaysToChangeAFolder; ++way) {
    if (1 <= way && way <= kLastRawWay && !SeesSystemCalls()) continue;
    const std::string which = absl::StrCat("--set=seed=", way);
    const Played hunt = RunProbe({"probe", "hunt", "--runs=1", "--seed=1", "--jobs=1",
                                  "--replicas=1", "--clients=1", "--no-shrink", "--in-process",
                                  "--set=does=changes-folder", which.c_str()});
    EXPECT_EQ(hunt.code, 1) << way << hunt.out;
    EXPECT_THAT(hunt.out, HasSubstr("A constructor of libprobe_library.so"));
    const std::size_t warning = hunt.out.find("A guard is off: the kernel reports no system calls");
    EXPECT_EQ(warning < hunt.out.find("A constructor"), !SeesSystemCalls()) << hunt.out;
  }
  EXPECT_EQ(Play("edges").code, 0);  // it forks
}

TEST(ARealFolder, StaysUntouchedWithAndWithoutADebugger) {
  if (!ProbeFolder().empty()) return HuntAllWaysToChangeAFolder();
  for (const bool as_debugger : {false, true}) {
    std::filesystem::remove_all(Folder());
    std::filesystem::create_directories(Folder());
    std::ofstream(Folder() + "/old") << "real";
    const std::string before = Listed(Folder());
    const int code = RunThisTestWith(Folder(), as_debugger);
    if (code == kCannotBeTraced) GTEST_SKIP() << "this system allows no debugger";
    EXPECT_EQ(code, 0) << as_debugger;
    EXPECT_EQ(Listed(Folder()), before) << as_debugger;
  }
}

TEST(Files, AShortWriteExcusesOnlyTheProgramThatStopsAtIt) {
  const auto after = [](const char* does) {
    const Played run = Play(does, R"({"short-writes": "r0", "for": "10ms"}, {"run": "3s"})");
    EXPECT_THAT(run.notes, HasSubstr("short"));
    return run.code;
  };
  EXPECT_EQ(after("stops-at-short-write"), 0);
  EXPECT_EQ(after("completes-short-write"), 1);
  EXPECT_EQ(after("ignores-short-write"), 1);
}

TEST(Files, AFullDiskExcusesTheProgramThatSeesIt) {
  const auto after = [](const char* does) {
    const Played run = Play(does, R"({"full-disk": "r0", "for": "10ms"}, {"run": "1s"})");
    EXPECT_EQ(run.notes, run.code == 1 ? Twice("full ") : "full ");
    return run.code;
  };
  EXPECT_EQ(after("stops-at-full-disk"), 0);
  EXPECT_EQ(after("outlasts-full-disk"), 1);
}

TEST(Files, ARelativeSeekStartsBehindTheBufferedWrite) {
  EXPECT_EQ(Play("updates-in-place").notes, "r0: gXvYn\n");
}

TEST(Files, AFlushOfAllReportsAFullDisk) {
  EXPECT_EQ(Play("flushes-all").notes, "r0: 0\n");
  EXPECT_EQ(Play("flushes-all", R"({"full-disk": "r0", "for": "10ms"}, {"run": "1s"})").notes,
            "r0: ENOSPC\n");
}

TEST(Files, InAFolderNamedByAQuestionMarkSurviveACrash) {
  EXPECT_EQ(
      Play("odd-folder", R"({"run": "20ms"}, {"crash": "r0"}, {"restart": "r0"}, {"run": "1ms"})")
          .notes,
      "r0: finds no file\nr0: finds kept\n");
}

TEST(Files, AStoryListsNoWriteThatAKillHasPrevented) {
  const std::string file = Folder() + ".json";
  std::ofstream(file) << R"({"protocol": "probe", "cluster": {"clients": 0, "replicas": 1},
      "options": {"does": "three-files"}, "expect": "pass", "steps": [
      {"crash": "r0", "in": "wake#1 r0", "effects": 3, "loss": "killed"}, {"run": "5ms"}]})";
  const std::string trace = Folder() + ".trace.jsonl";
  EXPECT_EQ(RunProbe({"probe", "run", file.c_str(), "--trace", trace.c_str()}).code, 0);
  std::ifstream lines(trace);
  const std::string story(std::istreambuf_iterator<char>(lines), {});
  EXPECT_THAT(story, AllOf(HasSubstr(R"(to \"data/one)"), HasSubstr(R"(creation of \"data/two)")));
  EXPECT_THAT(story, testing::Not(testing::AnyOf(HasSubstr(R"(to \"data/two)"),
                                                 HasSubstr(R"(creation of \"data/three)"))));
}

TEST(Files, AKillKeepsUnsyncedBytesAndALaterCrashLosesThem) {
  const Played run = Play("unsynced", R"({"run": "20ms"}, {"crash": "r0", "loss": "killed"},
      {"restart": "r0"}, {"run": "20ms"}, {"crash": "r0"}, {"restart": "r0"}, {"run": "20ms"})");
  EXPECT_EQ(run.notes, "r0: finds no file\nr0: finds oldnew\nr0: finds old\n") << run.out;
}

// Rebello et al. 2020, section 3.3: ext4 marks the pages clean, and keeps them in memory.
TEST(Files, ASecondSyncDoesNotWriteWhatTheFirstHasDropped) {
  const Played run = Play("failed-sync", R"({"sync-errors": "r0", "for": "15ms"}, {"run": "50ms"},
      {"crash": "r0"}, {"restart": "r0"}, {"run": "1ms"})");
  EXPECT_EQ(run.notes, "r0: finds given\nr0: synced XYven\nr0: finds given\n") << run.out;
}

// Linux gives these notes on a host whose address is 10.0.0.1.
TEST(Sockets, OfOneNodeTellItsAddressesApart) {
  const std::string any =
      "r0: any a:10.0.0.1 a:127.0.0.1 a:127.0.0.1 a:127.0.0.1 a:10.0.0.1 a:127.0.0.7\n";
  const std::string two = "r0: two EADDRINUSE a:10.0.0.1 b:127.0.0.1 ";
  EXPECT_EQ(Play("calls-itself").notes, any + two + "ECONNREFUSED\n" + any + two + "lost\n");
}

TEST(Sockets, GetTheirPortAfterAKillWithSoReuseport) {
  const Played run = Play("reuses-port", R"({"run": "1ms"}, {"crash": "r0", "loss": "killed"},
      {"restart": "r0"}, {"run": "1ms"})");
  EXPECT_EQ(run.notes, "0 0 EADDRINUSE 0 ");
}

TEST(Sockets, CarryAMegabyteThroughFullBuffersFragmentsAndACut) {
  const Played run = Play("streams", R"({"full-buffers": "r1", "for": "10ms"},
      {"fragments": "r0", "for": "10ms"}, {"run": "12ms"}, {"cut": "r1->r0", "for": "30ms"},
      {"run": "5s"})",
                          2);
  EXPECT_EQ(run.notes, "r0: has all\n") << run.out;
}

// A server listens in its first step, so without this fault no hunt would meet the error.
TEST(Sockets, AreRefusedByANodeThatResets) {
  const Played run = Play("outlives", R"({"resets": "r0", "for": "10ms"}, {"run": "20ms"})", 2);
  EXPECT_EQ(run.notes, "r1: connect: ECONNREFUSED\n") << run.out;
}

TEST(Sockets, EndWhenThePeerIsKilledAndStayHalfOpenWhenItLosesPower) {
  const auto after = [](const char* crash, const char* then) {
    return Play("outlives", absl::StrCat(R"({"run": "20ms"}, )", crash, then, R"(, {"run": "5s"})"),
                2)
        .notes;
  };
  EXPECT_EQ(after(R"({"crash": "r0", "loss": "killed"})", R"(, {"restart": "r0"})"),
            "r1: first 0\nr1: then 0\n");
  EXPECT_EQ(after(R"({"crash": "r0"})", ""), "r1: first EAGAIN\nr1: then ETIMEDOUT\n");
  EXPECT_EQ(after(R"({"crash": "r0"})", R"(, {"restart": "r0"})"),
            "r1: first EAGAIN\nr1: then ECONNRESET\n");
}

}  // namespace
}  // namespace stampede::posix
