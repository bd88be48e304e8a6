// A shrunk finding tells the story of its run, and a hunt reports each bug once. The tests read the
// scenario files themselves, and share no code with the shrinker's guard.
#include <filesystem>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <map>
#include <set>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "stampede/core/text/json.h"
#include "stampede/hosted/hosted.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/command.h"

namespace stampede {

// Writes a page, and then a note that the page is finished. Both its bugs lose the page.
class Diary {
 public:
  static constexpr auto kName = "diary";
  static constexpr auto kMessages = Names("Unused");
  enum class Defect { kNone, kNoSync, kIgnoresErrors, kThrows, kCounts };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "no-sync", "ignores-errors", "throws", "counts");
  }

  explicit Diary(hosted::Env& env) : env_(env), files_(env.file_system()) {
    Tick();
    if (!files_.Exists("finished")) {
      env.SetTimer(Milliseconds(5), [this] { WritePage(); });
      return;
    }
    const auto page = files_.Read("page");
    if (!page.ok() && files_.Exists("page") && !Has(Defect::kIgnoresErrors)) return;
    if (page.value_or("") != "text") env.Fail("a finished page stays");
  }
  void OnMessage(const hosted::Message&) {}

 private:
  bool Has(Defect bug) const { return env_.IsPlanted(bug); }
  void Tick() {
    env_.SetTimer(Milliseconds(10), [this] { Tick(); });
  }
  void WritePage() {
    if (env_.IsPlanted(Defect::kThrows)) {
      std::string key;
      while (key.size() < 6) key += static_cast<char>('a' + env_.Random() % 26);
      throw std::out_of_range("no page '" + key + "' among " + std::to_string(env_.Random() % 99));
    }
    if (env_.IsPlanted(Defect::kCounts))
      return env_.Fail("page " + std::to_string(env_.Random() % 99) + " is the first");
    if (files_.Write("page", 0, "text").value_or(0) != 4) return;
    const auto finish = [this] {
      if (files_.Write("finished", 0, "!").ok()) files_.SyncFolder("", [] {});
    };
    if (Has(Defect::kNoSync)) return finish();
    files_.SyncFile("page", [this, finish] { files_.SyncFolder("", finish); }).IgnoreError();
  }

  hosted::Env& env_;
  hosted::FileSystem& files_;
};

struct Diaries : Hosted<Diary, Diaries> {
  static FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = true}; }
};

namespace {

const ProtocolRegistry& ShippedAndDiary() {
  static const ProtocolRegistry& protocols = *[] {
    auto* all = new ProtocolRegistry(ShippedProtocols());
    all->Add(NewProtocolDriver<Diaries>());
    return all;
  }();
  return protocols;
}

std::vector<Json> FindingsOf(const std::string& hunt) {
  const Result result = Stampede("hunt " + hunt + " --jobs 1 --format json", ShippedAndDiary());
  std::vector<Json> findings;
  std::istringstream lines(result.out);
  for (std::string line; std::getline(lines, line);) {
    if (const Json json = *ParseJson(line); json.contains("finding"))
      findings.push_back(json["finding"]);
  }
  EXPECT_EQ(result.code, 1) << hunt << "\n" << result.err;
  return findings;
}

double MicrosecondsIn(const std::string& text) {
  return std::stod(text) * (text.ends_with("us") ? 1 : text.ends_with("ms") ? 1e3 : 1e6);
}

// By the key that names a fault in the file: its largest amount, or 1. Of crashes: how many there
// are with at least that loss.
std::map<std::string, double> FaultsInFile(const Json& scenario) {
  const std::set<std::string> no_faults = {
      "at",      "after",   "for",  "by",   "in",    "effects", "loss",    "tear",    "which",
      "client",  "to",      "rate", "run",  "heal",  "fire",    "invoke",  "plus",    "settle",
      "deliver", "release", "note", "name", "crash", "resume",  "restart", "entropy", "one_in"};
  const std::map<std::string, std::string> weaker = {{"unsynced", "nothing"},
                                                     {"torn", "unsynced"},
                                                     {"everything", "unsynced"},
                                                     {"garbled", "torn"}};
  std::map<std::string, double> faults;
  for (const Json& step : scenario["steps"]) {
    for (const auto& [key, value] : step.items()) {
      // A schedule orders the ends of syncs as it orders messages.
      const bool is_of_sync =
          key == "sync" || (key == "hold" && value.dump().starts_with("\"sync"));
      if (no_faults.contains(key) || is_of_sync) continue;
      const bool has_amount = step.contains("by") && key != "duplicate";
      double amount = has_amount ? MicrosecondsIn(step["by"]) : 1;
      if (key == "clock-drift") amount = std::abs(step["rate"].get<double>() - 1e6);
      faults[key] = std::max(faults[key], amount);
    }
    if (step.contains("restart") && step["restart"].get<std::string>()[0] == 'r')
      --faults["crash for good"];
    if (!step.contains("crash")) continue;
    if (step["crash"].get<std::string>()[0] == 'c') {
      ++faults["crash of a client"];
      continue;
    }
    if (!step.contains("for")) ++faults["crash for good"];
    for (std::string loss = step.value("loss", "unsynced"); !loss.empty();) {
      ++faults["crash that loses " + loss];
      loss = weaker.contains(loss) ? weaker.at(loss) : "";
    }
  }
  return faults;
}

struct Story {
  const char* name;
  std::string options;             // of the runs
  std::vector<std::string> fixed;  // JSON pointers to what the options fix in a scenario
  bool may_be_schedule = true;

  friend void PrintTo(const Story& story, std::ostream* out) { *out << story.options; }
};

void ExpectSameStory(const Json& shrunk, const Json& run, const Story& story) {
  SCOPED_TRACE(shrunk.dump());
  std::map<std::string, double> had = FaultsInFile(run);
  // A cut loses messages too, so one drop may stand for it unless the options choose the faults.
  if (story.may_be_schedule || story.options.find("faults") == std::string::npos)
    had["drop"] += had["cut"];
  for (const auto& [fault, strength] : FaultsInFile(shrunk))
    EXPECT_LE(strength, had[fault]) << fault;
  for (const std::string& place : story.fixed) {
    const Json::json_pointer pointer(place);
    ASSERT_TRUE(run.contains(pointer)) << place;
    EXPECT_EQ(shrunk.value(pointer, Json()), run[pointer]) << place;
  }
  EXPECT_TRUE(story.may_be_schedule || !shrunk.contains("timers"));
  EXPECT_LT(shrunk["steps"].size(), run["steps"].size());
}

class SameStory : public testing::TestWithParam<Story> {
 protected:
  // The scenario of the finding's run.
  Json RunOf(const Json& finding) const {
    const Result replay = Stampede("replay " + finding["run_seed"].get<std::string>() +
                                       " --protocol " + GetParam().options + " --scenario " + run_,
                                   ShippedAndDiary());
    EXPECT_EQ(replay.code, 1) << replay.err;
    return *ParseJson(TextOf(run_));
  }

  const std::string run_ = NewFolder() + "/run.json";
};

TEST_P(SameStory, AHuntAddsNoFaultAndKeepsItsOptions) {
  const auto findings =
      FindingsOf(GetParam().options + " --seed 1 --runs 20000 --shrink-runs 1500");
  ASSERT_EQ(findings.size(), 1u);
  ExpectSameStory(findings[0]["scenario"], RunOf(findings[0]), GetParam());
}

const Story kStories[] = {
    {"replicas",
     "vsr --defect reply-before-commit --replicas 5 --set members=5",
     {"/cluster/replicas", "/options/members"}},
    {"setting", "vsr --defect appends-over-gap --set heartbeat=7ms", {"/options/heartbeat"}},
    {"clients", "vsr --defect commit-without-quorum --clients 3", {"/cluster/clients"}},
    {"disabled", "vsr --defect commit-without-quorum --disable quorum-durability", {"/disable"}},
    {"latency",
     "vsr --defect appends-over-gap --latency 2ms..3ms",
     {"/network/latency", "/network/latency_max"},
     false},
    {"only_drops", "vsr --defect small-view-change-quorum --faults drop", {}, false},
    {"no_drops", "vsr --defect never-catches-up --no-faults drop,hold", {}, false},
    {"only_restarts", "abd --defect restarts-empty --faults restart", {}, false},
    {"profile", "abd --defect small-write-quorum --profile lan", {"/network/latency"}, false},
    {"write_back", "abd --defect no-write-back", {}},
    {"recovery", "vsr --defect restarts-empty", {}},
    {"vote", "raft --defect vote-not-durable --set batch=3", {"/options/batch"}},
    {"knobs", "raft --defect acknowledges-before-write --knobs all", {"/knobs"}},
    {"logs", "raft --defect votes-without-comparing-logs --no-faults clock-jump", {}, false},
    {"kills", "diary --defect ignores-errors --replicas 1 --fault-rate kill=1", {}},
    {"power", "diary --defect no-sync --replicas 2", {"/cluster/replicas"}},
};
INSTANTIATE_TEST_SUITE_P(Defects, SameStory, testing::ValuesIn(kStories),
                         [](const auto& test) { return test.param.name; });

TEST(ShrinkCommand, KeepsTheSetupOfAFileUnlessToldOtherwise) {
  const std::string file = NewFolder() + "/wide.json";
  std::ofstream(file) << R"({"protocol": "vsr", "defect": "reply-before-commit",
      "options": {"heartbeat": "7ms"}, "cluster": {"replicas": 5, "clients": 2},
      "steps": [{"invoke": "put a 1", "client": "c0"}, {"invoke": "get a", "client": "c1"},
                {"run": "50ms"}], "expect": "pass"})";
  const Result kept = Stampede("shrink " + file);
  ASSERT_EQ(kept.code, 1) << kept.err;
  ExpectSameStory(*ParseJson(kept.out), *ParseJson(TextOf(file)),
                  {"file", "", {"/options/heartbeat", "/cluster"}, false});
  const Result plain = Stampede("shrink --any-setup " + file);
  ASSERT_EQ(plain.code, 1) << plain.err;
  EXPECT_FALSE(ParseJson(plain.out)->contains("options"));
  EXPECT_EQ((*ParseJson(plain.out))["cluster"]["replicas"], 3);
}

// --- Kinds of findings ---------------------------------------------------------------------------

const std::string kDiaryHunt = "diary --replicas 1 --seed 1 --runs 150 --keep-going --defect ";

TEST(Kinds, OneBugIsOneKindWhateverCrashShowsIt) {
  for (const char* defect : {"no-sync", "ignores-errors"}) {
    const auto findings = FindingsOf(kDiaryHunt + defect);
    ASSERT_EQ(findings.size(), 1u) << defect;
    EXPECT_GT(findings[0]["count"], 1) << defect;
  }
}

TEST(Kinds, KeysInAMessageMakeNoKinds) {
  const auto findings = FindingsOf(
      "diary --replicas 1 --seed 1 --runs 12 --keep-going --defect throws --faults none "
      "--no-shrink");
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0]["count"], 12);
}

TEST(Kinds, NumbersInAClaimMakeNoKinds) {
  const auto findings = FindingsOf(
      "diary --replicas 1 --seed 1 --runs 12 --keep-going --defect counts --faults none");
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings[0]["count"], 12);
  const Json& scenario = findings[0]["scenario"];
  const std::string title = scenario["title"];
  EXPECT_EQ(title.find("is the first"), title.rfind("is the first"));
  const std::string file = NewFolder() + "/counts.json";
  std::ofstream(file) << scenario;
  EXPECT_EQ(Stampede("run " + file, ShippedAndDiary()).code, 0);
}

// The page's name, its text, the note's name and its text are the four writes.
TEST(Tear, KeepsTheWritesThatItNames) {
  const std::string file = NewFolder() + "/tear.json";
  const auto run = [&](const std::string& kept) {
    std::ofstream(file) << R"({"protocol": "diary", "defect": "no-sync", "disk_latency": "2ms",
        "cluster": {"replicas": 1, "clients": 0}, "expect": "pass",
        "steps": [{"at": "6ms", "crash": "r0", "for": "1ms", "tear": )"
                        << kept << R"(}, {"run": "9ms"}]})";
    return Stampede("run " + file, ShippedAndDiary()).code;
  };
  for (const char* harmless : {"[]", "[1, 2]", "[1, 2, 3]", "[1, 4]"})
    EXPECT_EQ(run(harmless), 0) << harmless;
  for (const char* harmful : {"[3]", "[1, 3, 4]"}) EXPECT_EQ(run(harmful), 1) << harmful;
  for (const char* wrong : {"[0]", "[33]", R"(["1"])", R"([1], "loss": "nothing")"})
    EXPECT_EQ(run(wrong), 2) << wrong;
}

// Earlier releases had finer signatures, whose hash names the entry, and more keys.
TEST(Kinds, AnEntryOfAnEarlierCorpusStillStandsForItsGroup) {
  const std::string corpus = NewFolder();
  const std::string hunt = "diary --replicas 1 --seed 1 --defect no-sync --corpus " + corpus;
  const std::string id = FindingsOf(hunt).at(0)["group"];
  const std::string earlier = corpus + "/diary/0123456789ab";
  std::filesystem::rename(corpus + "/diary/" + id, earlier);
  Json entry = *ParseJson(TextOf(earlier + "/entry.json"));
  entry["signature"] = entry["invariant"].get<std::string>() + " at a replica with unsynced";
  entry["tells_causes"] = true;
  entry["signatures"] = entry["path"] = Json::array({"boot"});
  std::ofstream(earlier + "/entry.json") << entry;
  const Result again = Stampede("hunt " + hunt + " --jobs 1 --allow-known", ShippedAndDiary());
  EXPECT_EQ(again.code, 1) << again.err;
  EXPECT_THAT(again.out, testing::HasSubstr("still fails (allowed by --allow-known)"));
  EXPECT_FALSE(std::filesystem::exists(corpus + "/diary/" + id));
}

}  // namespace
}  // namespace stampede
