// The server is held against the World: each step of a real run must be the same in its replay.
#include "stampede/replay/records/record_replay.h"

#include <ctime>
#include <sstream>
#include <sys/syscall.h>

#include "gmock/gmock.h"
#include "stampede/core/wire/frame.h"
#include "stampede/node/serve.h"
#include "stampede/node/test_cluster.h"
#include "stampede/node/test_scribbler.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/replay/records/record_reader.h"
#include "stampede/sim/engine/checked_run.h"

namespace {
std::time_t calendar_skew = 0;  // in seconds
}  // namespace

// Takes the place of the C library's, so that a test can start a process with a wrong clock.
// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int clock_gettime(clockid_t clock, timespec* time) noexcept {
  const auto result = static_cast<int>(syscall(SYS_clock_gettime, clock, time));
  if (clock == CLOCK_REALTIME) time->tv_sec += calendar_skew;
  return result;
}

namespace stampede::internal {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;

struct Judged {
  int code = kBadInput;
  std::string text;  // the gaps, or the error
  std::uint64_t steps = 0;
  ReplayedRecords replayed = {};
};

const ProtocolDriver& ScribblerDriver() {
  static const ProtocolDriver* const driver = NewProtocolDriver<Scribbler>().release();
  return *driver;
}

Judged ReplayScribbles(const std::vector<std::string>& folders, const RunOutputs& outputs = {}) {
  const auto records = SurveyRecords(folders);
  if (!records.ok()) return {kBadInput, records.status().ToString()};
  const auto replayed = ReplayRecords(ScribblerDriver(), *records, outputs);
  if (!replayed.ok()) return {kBadInput, replayed.status().ToString()};
  return {Decide(EvidenceOf(*replayed)).code, ShowCaveats(replayed->gaps) + replayed->difference,
          records->steps, *replayed};
}

void ScribbleAmongKills(TestCluster<Scribbler>& cluster, std::uint64_t kills) {
  cluster.options.compact_after = 500;
  for (std::uint64_t i = 0; i < kills; ++i) {
    cluster.StartAll();
    for (int operation = 0; operation < 4; ++operation) {
      EXPECT_TRUE(cluster.client().Invoke("a", [](auto) {}).ok());
      EXPECT_TRUE(cluster[0].Invoke("b", [](auto) {}).ok());
    }
    cluster.RunRounds(Below(Draw(1, i), 100));
    cluster.Kill(i % 4);
  }
  cluster.KillAll();
}

TEST(RecordReplay, RandomEffectsAmongKillsAreThoseOfTheWorld) {
  TestCluster<Scribbler> cluster(3);
  cluster.options.settings = {{"pace", "10ms"}};  // a slow build must keep up with the timers
  ScribbleAmongKills(cluster, 60);
  std::ostringstream trace;
  RunOutputs outputs;
  outputs.trace = &trace;
  std::map<InputKind, int> inputs;
  outputs.on_step = [&](const StepView& step, const CheckedRun&) { ++inputs[step.input]; };
  const Judged judged = ReplayScribbles({cluster.options.record}, outputs);
  EXPECT_EQ(judged.code, kNothingFound) << judged.text;
  EXPECT_EQ(judged.replayed.same_steps, judged.steps);
  EXPECT_EQ(inputs.size(), 5);
  for (const auto& count : inputs) EXPECT_GT(count.second, 50);

  const auto again = ScribblerDriver().Replay(trace.str(), {}, {});
  ASSERT_EQ(again.status(), absl::OkStatus());
  EXPECT_EQ(again->difference, "");
  EXPECT_EQ(again->outcome.fingerprint, judged.replayed.outcome.fingerprint);
}

TEST(RecordReplay, SaysThatNothingWasAnswered) {
  TestCluster<Scribbler> cluster(3);
  cluster.StartAll();
  cluster.KillAll();
  EXPECT_THAT(ReplayScribbles({cluster.options.record}).text,
              HasSubstr("No operation got a response"));
}

TEST(RecordReplay, AFailedAssertionOfTheServerIsAViolation) {
  TestCluster<Scribbler> cluster(3);
  cluster.StartAll();
  EXPECT_FALSE(cluster.client().Call("fail", Seconds(20)).ok());
  const Judged judged = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(judged.code, kViolationFound) << judged.text;
}

TEST(RecordReplay, AStepThatCrashedTheServerIsTakenAgain) {
  TestCluster<Scribbler> cluster(3);
  const auto serve = [&cluster] {
    Scribbler::is_fragile = true;
    cluster.StartAll();
    cluster.client().StopOnSignals();
    cluster.RunRounds(20);
    cluster.Call("abort").IgnoreError();
  };
  ASSERT_DEATH(serve(), "");
  EXPECT_DEATH((Scribbler::is_fragile = true, ReplayScribbles({cluster.options.record})), "");
  const Judged mended = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(mended.code, kNondeterminism);
  EXPECT_THAT(mended.text, testing::ContainsRegex("crashed in this step:.*abort"));
}

TEST(RecordReplay, SoIsOneThatExitsOrOverflowsTheStack) {
  for (const char* const operation : {"exit", "overflow"}) {
    TestCluster<Scribbler> cluster(3);
    const auto serve = [&] {
      Scribbler::is_fragile = true;
      cluster.StartAll();
      cluster.client().StopOnSignals();
      cluster.RunRounds(20);
      cluster.Call(operation).IgnoreError();
    };
    ASSERT_DEATH(serve(), "");
    EXPECT_THAT(ReplayScribbles({cluster.options.record}).text, HasSubstr("crashed in this step"));
  }
}

TEST(RecordReplay, SoIsABootThoughTheNextStartGetsItsIncarnation) {
  TestCluster<Scribbler> cluster(3);
  ScribbleAmongKills(cluster, 1);
  ASSERT_DEATH((Scribbler::aborts_at_once = true, cluster.Start(1).IgnoreError()), "");
  EXPECT_THAT(ReplayScribbles({cluster.options.record}).text, HasSubstr("crashed in this step"));
  ScribbleAmongKills(cluster, 1);
  EXPECT_THAT(ReplayScribbles({cluster.options.record}).text, HasSubstr("crashed in this step"));
}

TEST(RecordReplay, SoIsAStepOfAProcessThatOnlyInvokes) {
  const ScratchFolder folder;
  const std::string port = UnusedPort(), path = folder / "";
  const std::array words = {"server", "--id=r0,c0", "--invoke=abort", "--peers",   port.c_str(),
                            "--data", path.c_str(), "--record",       path.c_str()};
  ASSERT_DEATH((Scribbler::is_fragile = true, Serve<Scribbler>(words.size(), words.data())), "");
  EXPECT_THAT(ReplayScribbles({path}).text, HasSubstr("crashed in this step"));
}

TEST(RecordReplay, AKilledReplicaIsDownOnceItHasMissedATimer) {
  for (const std::string pace : {"10ms", "1000s"}) {
    TestCluster<Scribbler> cluster(3);
    cluster.options.settings = {{"pace", pace}};
    cluster.StartAll();
    cluster.KillAll();
    calendar_skew = 60;
    EXPECT_TRUE(cluster.Start(2).ok());
    calendar_skew = 0;
    bool is_up = false;
    RunOutputs outputs;
    outputs.on_step = [&](const StepView&, const CheckedRun& run) {
      is_up = run.IsUp(NodeId::Replica(1));
    };
    const Judged judged = ReplayScribbles({cluster.options.record}, outputs);
    EXPECT_EQ(judged.code, kNothingFound) << judged.text;
    EXPECT_EQ(is_up, pace == "1000s");
    EXPECT_GE(judged.replayed.outcome.end, Time() + Seconds(60));
  }
}

TEST(RecordReplay, ANewFolderMayPassOverIncarnations) {
  TestCluster<Scribbler> cluster(3);
  ScribbleAmongKills(cluster, 1);
  fs::remove_all(cluster.folder / "r1");
  cluster.options.first_incarnation = 10;
  ASSERT_TRUE(cluster.Start(1).ok());
  const Judged judged = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(judged.code, kNothingFound) << judged.text;
}

TEST(RecordReplay, ARestoredFolderOverwritesNoRecord) {
  TestCluster<Scribbler> cluster(3);
  ScribbleAmongKills(cluster, 1);
  fs::copy(cluster.folder / "r0", cluster.folder / "backup");
  ScribbleAmongKills(cluster, 2);
  fs::remove_all(cluster.folder / "r0");
  fs::rename(cluster.folder / "backup", cluster.folder / "r0");
  ASSERT_TRUE(cluster.Start(0).ok());
  cluster.RunRounds(5);
  const Judged alone = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(alone.code, kNothingFound) << alone.text;
  EXPECT_THAT(alone.text, HasSubstr("has the incarnation of another"));

  ASSERT_TRUE(cluster[0].Invoke("of a user", [](auto) {}).ok());
  cluster.RunRounds(5);
  EXPECT_THAT(ReplayScribbles({cluster.options.record}).text,
              HasSubstr("both are incarnation 1 of r0"));
}

TEST(RecordReplay, AFailedAssertionInTheBootOfARestoredFolderIsNotLeftOut) {
  TestCluster<Scribbler> cluster(3);
  ScribbleAmongKills(cluster, 1);
  fs::copy(cluster.folder / "r1", cluster.folder / "backup");
  ScribbleAmongKills(cluster, 1);
  fs::remove_all(cluster.folder / "r1");
  fs::rename(cluster.folder / "backup", cluster.folder / "r1");
  Scribbler::fails_at_once = true;
  EXPECT_FALSE(cluster.Start(1).ok());
  Scribbler::fails_at_once = false;
  const Judged judged = ReplayScribbles({cluster.options.record});
  EXPECT_NE(judged.code, kNothingFound);
  EXPECT_THAT(judged.text, HasSubstr("r1 has failed the assertion that steps work"));
}

TEST(RecordReplay, AClientMaySkipIncarnationsThatNobodyHasHeardFrom) {
  TestCluster<Scribbler> cluster(3);
  for (const std::size_t replica : {0U, 1U, 2U}) ASSERT_TRUE(cluster.Start(replica).ok());
  for (const std::uint64_t first : {2U, 6U}) {
    cluster.options.first_incarnation = first;
    cluster.StartAll();
    cluster.RunRounds(200);
    cluster.Kill(3);
  }
  cluster.KillAll();
  const Judged judged = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(judged.code, kNothingFound) << judged.text;
  EXPECT_EQ(judged.replayed.same_steps, judged.steps);
}

TEST(RecordReplay, ClocksMayBeWrongByYears) {
  constexpr std::time_t kYears = 100'000'000;
  constexpr std::array<std::time_t, 7> kSkews = {0, 1, -kYears, kYears, -1, 20, 3 * kYears};
  TestCluster<Scribbler> cluster(3);
  for (std::size_t start = 0; start < 24; ++start) {
    cluster.Kill(start % 4);
    calendar_skew = kSkews[start % kSkews.size()];
    ASSERT_TRUE(cluster.Start(start % 4).ok());
    calendar_skew = 0;
    cluster.RunRounds(40);
  }
  cluster.KillAll();
  const Judged judged = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(judged.code, kNothingFound) << judged.text;
  EXPECT_GT(judged.replayed.same_steps, 200);
  EXPECT_LT(judged.replayed.outcome.end, Time() + Seconds(3600));
}

TEST(RecordReplay, SaysWhereARecordHasEndedBeforeItsProcess) {
  TestCluster<Scribbler> cluster(3);
  cluster.StartAll();
  ASSERT_TRUE(cluster.client().Invoke("\xFF", [](auto) {}).ok());
  cluster.RunRounds(20);
  cluster.KillAll();
  const Judged binary = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(binary.code, kUndecided);
  EXPECT_THAT(binary.text, HasSubstr("not UTF-8"));

  TestCluster<Scribbler> limited(3);
  limited.options.record_limit = 1000;
  ScribbleAmongKills(limited, 8);
  const Judged judged = ReplayScribbles({limited.options.record});
  EXPECT_EQ(judged.code, kUndecided);
  EXPECT_THAT(judged.text, HasSubstr("--record-limit"));
  for (const auto& file : fs::directory_iterator(limited.options.record))
    EXPECT_LT(file.file_size(), 1100);
}

TEST(RecordReplay, ADiskThatHasLostSyncedWritesIsADifference) {
  TestCluster<Scribbler> cluster(3);
  cluster.StartAll();
  const std::string log = cluster.folder / "r1/log";
  const std::string early = BytesOfFile(log);
  cluster.RunUntil([&] { return fs::file_size(log) > early.size() + 2000; });
  cluster.Kill(1);
  OverwriteFile(log, early);
  cluster.StartAll();
  const Judged judged = ReplayScribbles({cluster.options.record});
  EXPECT_EQ(judged.code, kNondeterminism);
  EXPECT_THAT(judged.text, HasSubstr("The real disk may have lost"));
}

// A copy of the stored records, which tests spoil.
class StoredRecords : public testing::Test {
 protected:
  StoredRecords() { fs::copy(StoredSample("records"), records_); }

  std::string PathOf(const std::string& node, int incarnation) const {
    for (const auto& file : fs::directory_iterator(records_)) {
      const std::string name = file.path().stem();
      if (name.starts_with(node) && name.ends_with("-" + std::to_string(incarnation)))
        return file.path();
    }
    return "";
  }
  // Writes a record again with valid checksums, after `change` has seen its head and its entries.
  void Change(const std::string& path,
              const std::function<void(RecordHead&, std::vector<RecordEntry>&)>& change) {
    RecordReader reader = RecordReader::Open(path).value();
    RecordHead head = reader.head();
    std::vector<RecordEntry> entries;
    while (auto entry = reader.Next()) entries.push_back(*entry);
    change(head, entries);
    std::string bytes(kRecordMagic);
    const auto add = [&bytes](const std::string& content) {
      const std::size_t place = BeginFrame(bytes);
      EndFrame(bytes += content, place, /*salt=*/place);
    };
    add(Encoded(head));
    for (const RecordEntry& entry : entries) add(Encoded(entry));
    OverwriteFile(path, bytes);
  }

  ScratchFolder folder_;
  std::string records_ = folder_ / "records";
};

TEST_F(StoredRecords, OfVersion1Replay) {
  const Judged judged = ReplayScribbles({StoredSample("records-1")});
  EXPECT_EQ(judged.code, kNothingFound) << judged.text;
  EXPECT_EQ(judged.replayed.same_steps, 665);
}

TEST_F(StoredRecords, OfVersion2Replay) {
  const Judged judged = ReplayScribbles({records_, records_});
  EXPECT_EQ(judged.code, kNothingFound) << judged.text;
  EXPECT_EQ(judged.replayed.same_steps, 665);
  EXPECT_THAT(judged.text, HasSubstr("Liveness is not checked: records"));
}

TEST_F(StoredRecords, EveryChangedDigestIsADifference) {
  const std::string path = PathOf("r0", 0);
  const std::string original = BytesOfFile(path);
  int changed = 0;
  for (std::size_t place = 0; place < 40; ++place) {
    bool is_step = false;
    Change(path, [&](RecordHead&, std::vector<RecordEntry>& entries) {
      auto* step = std::get_if<RecordedStep>(&entries.at(place));
      is_step = step != nullptr;
      if (is_step) ++step->digest;
    });
    changed += is_step ? 1 : 0;
    EXPECT_EQ(ReplayScribbles({records_}).code, is_step ? kNondeterminism : kNothingFound) << place;
    OverwriteFile(path, original);
  }
  EXPECT_GT(changed, 30);
}

TEST_F(StoredRecords, AMissingRecordIsNeverAPlainSuccess) {
  for (const char* node : {"r0", "r2", "c0"}) {
    for (const int incarnation : {0, 1}) {
      const std::string path = PathOf(node, incarnation);
      fs::rename(path, folder_ / "aside");
      const Judged judged = ReplayScribbles({records_});
      EXPECT_EQ(judged.code, kUndecided) << path << judged.text;
      EXPECT_THAT(judged.text, HasSubstr("Not checked: "));
      fs::rename(folder_ / "aside", path);
    }
  }
}

TEST_F(StoredRecords, AReplicaThatWaitsForAMissingRecordIsDownOnceItHasMissedATimer) {
  TestCluster<Scribbler> cluster(3);
  records_ = cluster.options.record;
  cluster.StartAll();
  cluster.KillAll();
  calendar_skew = 60;
  EXPECT_TRUE(cluster.Start(2).ok());
  calendar_skew = 0;
  const NodeId r0 = NodeId::Replica(0), r1 = NodeId::Replica(1);
  const auto append = [this](NodeId node, const RecordedMessage& unsent) {
    Change(PathOf(node.ToString(), 0), [&](RecordHead&, std::vector<RecordEntry>& entries) {
      entries.back() = RecordedStep{node, 0, 0, unsent};
    });
  };
  append(r0, {NodeId::Client(0), 1, 1});
  append(r1, {r0, 0, 1'000'000});
  bool is_up = true;
  RunOutputs outputs;
  outputs.on_step = [&](const StepView&, const CheckedRun& run) {
    is_up = run.IsUp(r0) || run.IsUp(r1);
  };
  EXPECT_EQ(ReplayScribbles({records_}, outputs).code, kUndecided);
  EXPECT_FALSE(is_up);
}

TEST_F(StoredRecords, ACutOrDamagedRecordReplaysAsFarAsItReaches) {
  const std::string path = PathOf("r1", 0);
  const std::string bytes = BytesOfFile(path);
  for (std::size_t place = 0; place < bytes.size(); place += 7) {
    OverwriteFile(path, bytes.substr(0, place));
    const Judged cut = ReplayScribbles({records_});
    EXPECT_EQ(cut.code, cut.replayed.same_steps == cut.steps ? kNothingFound : kUndecided)
        << place << cut.text;
    EXPECT_THAT(cut.text, testing::ContainsRegex("cut off|contains no steps"));
    std::string garbled = bytes;
    garbled[place] = static_cast<char>(~garbled[place]);
    OverwriteFile(path, garbled);
    EXPECT_THAT(ReplayScribbles({records_}).code, testing::AnyOf(kUndecided, kBadInput)) << place;
  }
}

TEST_F(StoredRecords, AFrameThatIsMissingOrRepeatedIsDamage) {
  const std::string path = PathOf("r1", 1);
  const std::string bytes = BytesOfFile(path);
  int frames = 0;
  for (std::size_t begin = kRecordMagic.size(), end = 0;; begin = end, ++frames) {
    end = begin + ReadFrame(bytes.substr(begin), /*salt=*/begin, kLongestRecordFrame).size;
    if (end >= bytes.size()) break;  // without its last frame, a record is one that was cut off
    for (const std::string& spoiled :
         {bytes.substr(0, begin) + bytes.substr(end), bytes.substr(0, end) + bytes.substr(begin)}) {
      OverwriteFile(path, spoiled);
      const Judged judged = ReplayScribbles({records_});
      EXPECT_THAT(judged.code, testing::AnyOf(kUndecided, kBadInput)) << begin;
      EXPECT_THAT(judged.text, HasSubstr("is damaged")) << begin;
    }
  }
  EXPECT_GT(frames, 5);
}

TEST_F(StoredRecords, OfAVersionThatTheProgramLacksAreNotChecked) {
  Change(PathOf("r1", 0), [](RecordHead& head, auto&) { head.version = {2, 2}; });
  const Judged judged = ReplayScribbles({records_});
  EXPECT_EQ(judged.code, kUndecided);
  EXPECT_THAT(judged.text, HasSubstr("cannot act as the version"));
}

TEST_F(StoredRecords, OfTwoClustersAreRefused) {
  Change(PathOf("r1", 0), [](RecordHead& head, auto&) { ++head.process.disk; });
  EXPECT_THAT(ReplayScribbles({records_}).text, HasSubstr("it has met another r1"));
  EXPECT_THAT(ReplayScribbles({records_, StoredSample("records")}).text,
              HasSubstr("both are incarnation 0 of r1"));
}

}  // namespace
}  // namespace stampede::internal
