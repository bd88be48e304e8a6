#include "stampede/hosted/file_system.h"

#include <gmock/gmock.h>
#include <set>

#include "stampede/hosted/test_host.h"

namespace stampede::hosted {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

void Put(TestHost& host, std::string_view path, std::string_view bytes, std::uint64_t at = 0) {
  ASSERT_EQ(host.files().Write(path, at, bytes).value_or(0), bytes.size());
}

// All that "d/f" can hold when a crash follows `work`. Before, it durably holds `old`.
std::set<std::string> Outcomes(const std::string& old, const std::function<void(TestHost&)>& work,
                               DiskLoss loss = DiskLoss::kTorn) {
  std::set<std::string> outcomes;
  for (std::uint64_t key = 0; key < 200; ++key) {
    TestHost host;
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

}  // namespace
}  // namespace stampede::hosted
