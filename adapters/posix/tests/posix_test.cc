// Programs on the simulated libc, held against the real kernel and against the manual pages.
#include "stampede/posix/posix.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>
#include <sys/mman.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/cli/command_line.h"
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

struct Probe {
  static constexpr auto kMain = stampede_main_probe;
  static constexpr std::uint16_t kPort = 7000;
  struct Config {
    std::string does;
    std::uint64_t seed = 0;
    STAMPEDE_FIELDS(Config, does, seed)
  };
  static Command CommandOf(const auto& context) {
    return {.arguments = {context.config.does, context.self.ToString(),
                          std::to_string(reinterpret_cast<std::uintptr_t>(&TheNotes())),
                          std::to_string(context.config.seed)},
            .environment = {"LEVEL=debug"},
            .folders = {"/data"},
            .files = {{"/etc/probe.conf", "given"}}};
  }
  static std::string Encode(const Request& request) { return std::string(request.operation); }
  static Reply Decode(const Request&, std::string& received) {
    const auto line = TakeLine(received);
    return line.has_value() ? Reply::Result(*line) : Reply::Incomplete();
  }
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

Played RunProbe(const std::vector<const char*>& words) {
  static const auto& protocols = *[] {
    auto* registry = new ProtocolRegistry();
    registry->Add(std::make_unique<TypedProtocolDriver<Posix<Probe>>>());
    return registry;
  }();
  TheNotes().size = 0;
  testing::internal::CaptureStdout();
  const int code = RunCommandLine(static_cast<int>(words.size()), words.data(), protocols);
  return {code, testing::internal::GetCapturedStdout(), std::string(TheNotes().text())};
}

Played Play(const std::string& does, const std::string& steps = R"({"run": "1s"})",
            int replicas = 1, std::uint64_t seed = 0) {
  const std::string file = Folder() + ".json";
  std::ofstream(file) << absl::StrCat(R"({"protocol": "probe", "entropy": )", seed,
                                      R"(, "cluster": {"clients": 0, "replicas": )", replicas,
                                      R"(}, "options": {"does": ")", does, R"(", "seed": )", seed,
                                      R"(}, "expect": "pass", "steps": [)", steps, "]}");
  return RunProbe({"probe", "run", file.c_str()});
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

TEST(Program, ThatEndsOrLeavesTheSimulationIsAFinding) {
  for (const auto& [does, says] : std::map<std::string, std::string>{{"prints", "status 3"},
                                                                     {"errx", "status 4"},
                                                                     {"frees-twice", "frees only"},
                                                                     {"aborts", "abort"},
                                                                     {"throws", "no more"},
                                                                     {"sigpipe", "SIGPIPE"},
                                                                     {"thread", "pthread_create"},
                                                                     {"fork", "fork"},
                                                                     {"symlink", "symlink"},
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
