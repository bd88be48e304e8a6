// Hunts on a hosted node that has coroutines and files: each planted defect is found by what it
// should break, and the node as it is survives.
#include <chrono>
#include <csignal>
#include <dirent.h>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <random>
#include <sys/socket.h>
#include <sys/stat.h>
#include <thread>
#include <unistd.h>

#include "stampede/hosted/coroutines.h"
#include "stampede/hosted/hosted.h"
#include "stampede/hosted/register.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/testing/hunt.h"

namespace stampede {

const std::string& RealFile() {
  static const auto& path = *new std::string(testing::TempDir() + "/stampede_real_file");
  return path;
}

void MakeRealFile() {
  close(creat(RealFile().c_str(), 0600));
}

// r0 keeps a register in one file, which it replaces for each request. It tells r1 before it
// answers.
class Vault final : public hosted::Coroutines {
 public:
  static constexpr auto kMessages = Names("Saved", "Noted");
  enum class Defect {
    kNone,
    kNoFileSync,
    kNoFolderSync,
    kInPlace,
    kWritesOnce,
    kReadsOnce,
    kClock,
    kRand,
    kDevice,
    kThread,
    kFile,
    kStream,
    kSocket,
    kSleep,
    kArc4random,
    kTimespec,
    kSystemCall,
    kOwnHandler,
    kThrowsAfterIt,
    kCrashesAfterIt,
    kAtItsEnd,
    kSyncsOnce
  };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "no-file-sync", "no-folder-sync", "in-place", "writes-once", "reads-once",
                 "clock", "rand", "device", "thread", "file", "stream", "socket", "sleep",
                 "arc4random", "timespec", "system-call", "own-handler", "throws-after-it",
                 "crashes-after-it", "at-its-end", "syncs-once");
  }

  explicit Vault(hosted::Env& of_node) : Coroutines(of_node) {
    Spawn(env().self() == 0 ? Serve() : Witness());
    if (Has(Defect::kClock)) std::chrono::steady_clock::now();
    if (Has(Defect::kRand)) env().Log("{}", std::rand());  // NOLINT
    if (Has(Defect::kDevice)) std::random_device()();
    if (Has(Defect::kThread)) std::thread([] {}).join();
    if (Has(Defect::kFile)) MakeRealFile();
    if (Has(Defect::kStream)) std::ofstream(RealFile()) << "real";
    if (Has(Defect::kSocket)) close(socket(AF_INET, SOCK_STREAM, 0));
    if (Has(Defect::kSleep)) std::this_thread::sleep_for(std::chrono::milliseconds(1));
    if (Has(Defect::kArc4random)) env().Log("{}", arc4random());
    if (std::timespec now = {}; Has(Defect::kTimespec)) std::timespec_get(&now, TIME_UTC);
    if (Has(Defect::kOwnHandler)) std::signal(SIGSYS, [](int) {});
    if (Has(Defect::kSystemCall) || Has(Defect::kOwnHandler)) getsid(0);
    if (Has(Defect::kThrowsAfterIt) && mknod(RealFile().c_str(), S_IFREG | 0600, 0) != 0) throw 1;
    if (Has(Defect::kCrashesAfterIt) && opendir("/") == nullptr) std::abort();
    if (Has(Defect::kAtItsEnd)) std::atexit(MakeRealFile);
    const hosted::AllowRealWorld for_a_logger;
    if (std::time(nullptr) == 0) env().Fail("an allowed call is made");
  }
  ~Vault() {
    if (Has(Defect::kAtItsEnd)) MakeRealFile();
  }
  void OnRequest(const hosted::Request& request, const hosted::Operation& operation) {
    if (env().self() == 0) commands_.Push(hosted::Register::CommandOf(request, operation));
  }

 private:
  bool Has(Defect defect) const { return env().IsPlanted(defect); }

  hosted::Task<> Witness() {
    while (true) Reply(co_await Receive(), "Noted", "");
  }
  hosted::Task<> Serve() {
    co_await Load();
    while (true) {
      const std::string command = co_await commands_.Pop();
      const std::uint64_t result = register_.Apply(command);
      co_await Save();
      co_await Call(1, "Saved", command, Milliseconds(2));
      env().Answer(hosted::Register::RequestOf(command), result);
    }
  }
  // The file holds the register twice, in different sectors.
  hosted::Task<> Load() {
    auto text = files_.Read("state");
    while (absl::IsUnavailable(text.status()) && !Has(Defect::kReadsOnce)) {
      co_await Sleep(Milliseconds(5));
      text = files_.Read("state");
    }
    if (!text.ok()) co_return;
    if (text->size() != 2 * kHalf || text->substr(0, kHalf) != text->substr(kHalf) ||
        text->front() == 0) {
      co_return env().Fail("the file is whole");
    }
    std::string saved;
    hosted::Unpack(*text, saved);
    register_.Load(saved);
  }
  hosted::Task<> Save() {
    const char* const path = Has(Defect::kInPlace) && files_.Exists("state") ? "state" : "new";
    std::string text = hosted::Pack(register_.Save());
    text.resize(kHalf);
    text += text;
    // A failed sync loses what was written, so repeating only the sync would not do.
    while (true) {
      for (std::size_t at = 0; at < text.size();) {
        const auto written = files_.Write(path, at, text.substr(at));
        if (!written.ok()) co_await Sleep(Milliseconds(5));
        at += written.ok() && Has(Defect::kWritesOnce) ? text.size() : written.value_or(0);
      }
      if (Has(Defect::kNoFileSync)) break;
      const absl::Status synced = co_await SyncFile(path);
      if (synced.ok() || Has(Defect::kSyncsOnce)) break;
      co_await Sleep(Milliseconds(5));
    }
    files_.Rename(path, "state").IgnoreError();
    if (!Has(Defect::kNoFolderSync)) co_await SyncFolder("");
  }

  static constexpr std::size_t kHalf = 512;
  hosted::FileSystem& files_ = env().file_system();
  hosted::Channel<std::string> commands_{env()};
  hosted::Register register_;
};

struct Vaults : Hosted<Vault, Vaults> {
  static FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = true}; }
};

namespace {

HuntOptions OneRunWith(const std::string& defect) {
  HuntOptions options;
  options.runs = 1;
  options.shrink_for = std::chrono::milliseconds(0);
  options.choices.replicas = {2};
  options.choices.defect = defect;
  return options;
}

// What a hunt finds first; "" for nothing.
std::string FoundInVaults(const std::string& defect, std::uint64_t runs,
                          std::vector<FaultKind> off = {}) {
  HuntOptions options = OneRunWith(defect);
  options.runs = runs;
  options.choices.profile.faults.off = std::move(off);
  const auto hunt = Hunt<Vaults>(options);
  if (!hunt.ok()) return hunt.status().ToString();
  if (!hunt->nondeterministic.empty()) return ShowHunt(hunt);
  return hunt->findings.empty() ? "" : hunt->findings[0].outcome.violation->invariant;
}

TEST(HostedHunt, TheNodeAsItIsSurvives) {
  EXPECT_EQ(FoundInVaults("", 1'000), "");
}

TEST(HostedHunt, FindsMissingSyncsAndTornWrites) {
  EXPECT_EQ(FoundInVaults("no-file-sync", 20'000), "the file is whole");
  EXPECT_EQ(FoundInVaults("no-folder-sync", 20'000), "linearizability");
  EXPECT_EQ(FoundInVaults("in-place", 20'000), "the file is whole");
}

TEST(HostedHunt, FindsUnhandledErrorsByTheFaultsOfTheirNames) {
  EXPECT_EQ(FoundInVaults("writes-once", 20'000), "the file is whole");
  EXPECT_EQ(FoundInVaults("writes-once", 200, {FaultKind::kShortWrites}), "");
  EXPECT_EQ(FoundInVaults("reads-once", 20'000), "linearizability");
  EXPECT_EQ(FoundInVaults("reads-once", 200, {FaultKind::kReadErrors}), "");
}

TEST(HostedHunt, MakesSyncsFailByDefaultAndNamesTheLineThatStopsIt) {
  const auto hunt = Hunt<Vaults>({.runs = 20'000, .choices = {.defect = "syncs-once"}});
  ASSERT_TRUE(hunt.ok()) << hunt.status();
  EXPECT_EQ(hunt->exit_code, 1);
  EXPECT_THAT(ShowHunt(hunt), testing::HasSubstr("kSyncsFail = false;"));
  EXPECT_EQ(FoundInVaults("syncs-once", 200, {FaultKind::kSyncErrors}), "");
}

TEST(HostedHunt, NamesCallsIntoTheRealWorld) {
  EXPECT_EQ(FoundInVaults("clock", 1), "hosted code reads no real clock: clock_gettime()");
  EXPECT_EQ(FoundInVaults("rand", 1), "hosted code reads no real random numbers: rand()");
  EXPECT_EQ(FoundInVaults("device", 1),
            "hosted code reads no real random numbers: std::random_device");
  EXPECT_EQ(FoundInVaults("thread", 1), "hosted code starts no thread: pthread_create()");
}

TEST(HostedHunt, NamesTheCallerOfRandAndTheRemedy) {
  EXPECT_THAT(ShowHunt(Hunt<Vaults>(OneRunWith("rand"))),
              testing::ContainsRegex("the caller is .*Vault.*Env::Random"));
}

TEST(HostedHunt, RefusesFilesSocketsAndSleeps) {
  std::filesystem::remove(RealFile());
  for (const auto& [defect, call] : {std::pair("file", "creat"),
                                     {"stream", "fopen"},
                                     {"socket", "socket"},
                                     {"sleep", "nanosleep"},
                                     {"throws-after-it", "mknod"},
                                     {"arc4random", "arc4random"},
                                     {"timespec", "timespec_get"}})
    EXPECT_THAT(FoundInVaults(defect, 1), testing::HasSubstr(call));
  EXPECT_FALSE(std::filesystem::exists(RealFile()));
}

// No list names getsid.
TEST(HostedHunt, RefusesAnyOtherSystemCall) {
  if (!hosted::internal::RealCallWatch::SeesSystemCalls())
    GTEST_SKIP() << "this kernel does not report system calls";
  EXPECT_THAT(FoundInVaults("system-call", 1), testing::HasSubstr("getsid"));
  EXPECT_THAT(FoundInVaults("own-handler", 1), testing::HasSubstr("getsid"));
}

TEST(HostedHunt, ACrashAfterARefusalNamesTheCall) {
  const auto hunt = Hunt<Vaults>(OneRunWith("crashes-after-it"));
  ASSERT_TRUE(hunt.ok() && !hunt->findings.empty()) << ShowHunt(hunt);
  EXPECT_THAT(
      hunt->findings[0].outcome.violation->summary,
      testing::HasSubstr("after a refused call: hosted code touches no real file: opendir()"));
}

TEST(HostedHunt, ANodeChangesNothingAsItEndsOrAsTheHuntDoes) {
  std::filesystem::remove(RealFile());
  HuntOptions options = OneRunWith("at-its-end");
  options.in_process = true;
  EXPECT_EXIT(std::exit(Hunt<Vaults>(options).ok() ? 0 : 1), testing::ExitedWithCode(0),
              "");  // NOLINT(concurrency-mt-unsafe)
  EXPECT_FALSE(std::filesystem::exists(RealFile()));
}

TEST(SameCommands, CountsComparisonsOfDifferentNodes) {
  const Cluster<Vaults> cluster;
  const Input<Vaults> input;
  const Effects<Vaults> effects;
  const GhostState<Vaults> ghost;
  std::array<Vaults::Replica, 2> replicas;
  hosted::SameCommands<Vaults> check;
  const auto compared_after = [&](std::uint16_t node, std::uint64_t place) {
    replicas.at(node).executed = {{place, hosted::Bytes("put")}};
    check.After(
        {cluster, 1, Time(), NodeId::Replica(node), input, effects, replicas, {}, {}, {}, {}},
        ghost);
    return check.compared();
  };
  check.Start(cluster);
  EXPECT_EQ(compared_after(0, 1), 0u);
  EXPECT_EQ(compared_after(0, 1), 0u);
  EXPECT_EQ(compared_after(1, 2), 0u);
  EXPECT_EQ(compared_after(1, 1), 1u);
  check.Start(cluster);
  EXPECT_EQ(check.compared(), 0u);
}

}  // namespace
}  // namespace stampede
