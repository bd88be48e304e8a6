#include "stampede/hosted/file_system.h"

#include <bit>
#include <gmock/gmock.h>
#include <set>

#include "stampede/hosted/test_host.h"

namespace stampede::hosted {
namespace {

using testing::Contains;
using testing::Each;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;
using testing::UnorderedElementsAre;

void Put(TestHost& host, std::string_view path, std::string_view bytes, std::uint64_t at = 0) {
  ASSERT_EQ(host.files().Write(path, at, bytes).value_or(0), bytes.size());
}

// All that "d/f" can hold when a crash follows `work`. Before, it durably holds `old`.
std::set<std::string> Outcomes(const std::string& old, const std::function<void(TestHost&)>& work,
                               DiskLoss loss = DiskLoss::kTorn,
                               FileSystemKind kind = FileSystemKind::kPosix) {
  std::set<std::string> outcomes;
  for (std::uint64_t key = 0; key < 200; ++key) {
    TestHost host(kind);
    Put(host, "d/f", old);
    host.env().SyncNow();
    host.FinishSyncs();
    work(host);
    host.CrashAndRestart(loss, key);
    const std::string found = host.files().Read("d/f").value_or("missing");
    host.CrashAndRestart(DiskLoss::kTorn, key + 1);
    EXPECT_EQ(host.files().Read("d/f").value_or("missing"), found) << "a second crash changes it";
    outcomes.insert(found);
  }
  return outcomes;
}

TEST(FileSystem, ReadsWhatWasWritten) {
  TestHost host;
  FileSystem& files = host.files();
  Put(host, "d/a", "xy", 2);
  EXPECT_EQ(*files.Append("d/a", "z"), 1u);
  EXPECT_EQ(*files.Read("d/a"), std::string("\0\0xyz", 5));
  EXPECT_TRUE(files.Truncate("d/a", 4).ok());
  EXPECT_TRUE(files.Rename("d/a", "d/b").ok());
  EXPECT_EQ(*files.Read("d/b", 3, 9), "y");
  Put(host, "top", "");
  EXPECT_THAT(files.List("d"), ElementsAre("d/b"));
  EXPECT_TRUE(files.Remove("d/b").ok());
  EXPECT_TRUE(absl::IsNotFound(files.Read("d/b").status()));
  EXPECT_TRUE(absl::IsOutOfRange(files.Write("top", ~std::uint64_t{0}, "x").status()));
  EXPECT_TRUE(absl::IsInvalidArgument(files.Rename("top", "")));
}

TEST(FileSystem, SpellingsOfAPathNameOneFile) {
  TestHost host;
  Put(host, "./d//a", "x");
  EXPECT_TRUE(host.files().Exists("d/./a"));
  EXPECT_THAT(host.files().List("d"), ElementsAre("d/a"));
  EXPECT_THAT(host.files().List("./d/"), ElementsAre("./d/a"));
  EXPECT_TRUE(host.files().Rename("d//a", "d/../top").ok());
  EXPECT_TRUE(host.files().SyncFile("./top").ok());
  host.files().SyncFolder(".");
  host.FinishSyncs();
  host.CrashAndRestart(DiskLoss::kUnsynced);
  EXPECT_EQ(host.files().Read("top").value_or("missing"), "x");
  EXPECT_TRUE(absl::IsInvalidArgument(host.files().Rename("top", ".")));
}

TEST(FileSystem, FaultsFailCalls) {
  TestHost host;
  Put(host, "f", "abcd");
  host.NextStep({.full = true});
  EXPECT_TRUE(absl::IsResourceExhausted(host.files().Append("f", "e").status()));
  Put(host, "f", "A");
  host.NextStep({.read_errors = true});
  EXPECT_TRUE(absl::IsUnavailable(host.files().Read("f").status()));
  host.NextStep({.short_writes = true});
  EXPECT_EQ(*host.files().Append("f", "efgh"), 2u);
  EXPECT_EQ(*host.files().Read("f"), "Abcdef");
}

TEST(FileSystem, ACrashLosesKeepsOrTearsAWriteSectorBySector) {
  const std::string o(512, 'o');
  const std::string n(512, 'n');
  const auto overwrite = [&](TestHost& host) { Put(host, "d/f", n + n); };
  EXPECT_THAT(Outcomes(o + o, overwrite, DiskLoss::kUnsynced), ElementsAre(o + o));
  EXPECT_THAT(Outcomes(o + o, overwrite, DiskLoss::kNothing), ElementsAre(n + n));
  EXPECT_THAT(Outcomes(o + o, overwrite), UnorderedElementsAre(o + o, o + n, n + o, n + n));
}

TEST(FileSystem, WritesToOneSectorKeepTheirOrder) {
  const auto twice = [](TestHost& host) {
    Put(host, "d/f", "A", 0);
    Put(host, "d/f", "B", 1);
  };
  EXPECT_THAT(Outcomes("ab", twice), UnorderedElementsAre("ab", "Ab", "AB"));
}

TEST(FileSystem, ARenameCanOvertakeTheDataUnlessItWaitsForTheirSync) {
  const auto replace = [](bool waits) {
    return [waits](TestHost& host) {
      Put(host, "d/new", "n");
      ASSERT_TRUE(host.files().SyncFile("d/new", waits ? nullptr : Env::Callback([] {})).ok());
      ASSERT_TRUE(host.files().Rename("d/new", "d/f").ok());
    };
  };
  EXPECT_THAT(Outcomes("o", replace(false)),
              UnorderedElementsAre("o", "n", "", std::string(1, '\0')));
  EXPECT_THAT(Outcomes("o", replace(true)), ElementsAre("o"));
}

TEST(FileSystem, ARenameIsDurableOnlyAfterASyncOfItsFolder) {
  const auto replace = [](const char* folder) {
    return [folder](TestHost& host) {
      Put(host, "d/new", "n");
      ASSERT_TRUE(host.files().Rename("d/new", "d/f").ok());
      ASSERT_TRUE(host.files().SyncFile("d/f").ok());
      host.files().SyncFolder(folder);
      host.FinishSyncs();
    };
  };
  EXPECT_THAT(Outcomes("o", replace("other")), UnorderedElementsAre("o", "n"));
  EXPECT_THAT(Outcomes("o", replace("d")), ElementsAre("n"));
}

TEST(FileSystem, AfterAKillUnsyncedBytesAreReadableUntilThePowerFails) {
  const auto killed = [](bool syncs) {
    return [syncs](TestHost& host) {
      Put(host, "d/f", "n", 1);
      host.CrashAndRestart(DiskLoss::kKilled);
      EXPECT_EQ(*host.files().Read("d/f"), "on");
      EXPECT_THAT(host.story, Contains(HasSubstr("readable, but not durable")));
      EXPECT_TRUE(!syncs || host.files().SyncFile("d/f").ok());
      host.FinishSyncs();
    };
  };
  EXPECT_THAT(Outcomes("o", killed(false), DiskLoss::kUnsynced), ElementsAre("o"));
  EXPECT_THAT(Outcomes("o", killed(true)), ElementsAre("on"));
}

TEST(FileSystem, OnlyANewWriteMendsAFailedSync) {
  const auto fails = [](bool writes_again) {
    return [writes_again](TestHost& host) {
      Put(host, "d/f", "n");
      host.NextStep({.sync_errors = true});
      EXPECT_TRUE(absl::IsDataLoss(host.files().SyncFile("d/f")));
      host.NextStep();
      EXPECT_EQ(*host.files().Read("d/f"), "n");
      if (writes_again) Put(host, "d/f", "n");
      EXPECT_TRUE(host.files().SyncFile("d/f").ok());
      host.FinishSyncs();
    };
  };
  EXPECT_THAT(Outcomes("o", fails(false)), ElementsAre("o"));
  EXPECT_THAT(Outcomes("o", fails(true)), ElementsAre("n"));
}

TEST(FileSystem, GarbageStaysBehindTheSyncedBytes) {
  const auto outcomes = Outcomes(
      "old", [](TestHost& host) { Put(host, "d/f", "new", 3); }, DiskLoss::kGarbled);
  EXPECT_THAT(outcomes, Each(StartsWith("old")));
  EXPECT_GT(outcomes.size(), 20u);
}

TEST(FileSystem, SyncedBytesRotOrGoAstray) {
  const auto nothing = [](TestHost&) {};
  for (const std::string& left : Outcomes("ab", nothing, DiskLoss::kRotten))
    EXPECT_EQ(std::popcount(static_cast<std::uint8_t>(left[0] ^ 'a' ^ left[1] ^ 'b')), 1);
  const std::string a(512, 'a');
  const std::string b(512, 'b');
  EXPECT_THAT(Outcomes(a + b, nothing, DiskLoss::kMisdirected), ElementsAre(a + a, b + b));
}

// Table 1 of Pillai et al., column ext4-ordered.
TEST(FileSystem, Ext4KeepsAppendsAndReplacementsWholeAndInOrder) {
  const auto on_ext4 = [](const std::string& old, const std::function<void(TestHost&)>& work) {
    return Outcomes(old, work, DiskLoss::kGarbled, FileSystemKind::kExt4);
  };
  const std::string o(512, 'o');
  const std::string n(512, 'n');
  EXPECT_THAT(on_ext4(o, [&](TestHost& host) { Put(host, "d/f", n + n, 512); }),
              UnorderedElementsAre(o, o + n, o + n + n));
  EXPECT_THAT(on_ext4(o + o, [&](TestHost& host) { Put(host, "d/f", n + n); }),
              UnorderedElementsAre(o + o, o + n, n + o, n + n));
  const auto replaces = [](TestHost& host) {
    Put(host, "d/new", "n");
    ASSERT_TRUE(host.files().Rename("d/new", "d/f").ok());
  };
  EXPECT_THAT(on_ext4("o", replaces), UnorderedElementsAre("o", "n"));
}

TEST(FileSystem, TheStoryNamesTheFileAndWhatACrashLost) {
  TestHost host;
  Put(host, "d/f", "old");
  host.env().SyncNow();
  host.FinishSyncs();
  Put(host, "d/f", "new", 3);
  host.CrashAndRestart(DiskLoss::kUnsynced);
  EXPECT_THAT(host.story,
              testing::IsSupersetOf({R"(write of 3 bytes at 3 to "d/f")",
                                     R"(the crash lost the write of 3 bytes at 3 to "d/f")"}));
}

}  // namespace
}  // namespace stampede::hosted
