// What an invariant sees of a run besides states: answers, all clocks, and who waits for its disk.
// It sees the same inside a part that does not begin at r0.
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "tests/desk.h"
#include "tests/paths.h"

namespace stampede::desk {
namespace {

template <class P>
class WholeRunTest : public testing::Test {
 protected:
  // The first invariant that a hunt violates, or "". Without `faults` it has all kinds.
  static std::string Violated(const std::vector<std::pair<std::string, std::string>>& settings,
                              const std::vector<FaultKind>& faults = {}) {
    RunChoices choices{.replicas = {kReplicasOf<P>}};
    for (const auto& [name, value] : settings)
      choices.settings.emplace_back(NameIn<P>(name), value);
    if (!faults.empty()) choices.profile.faults.DrawOnly(faults);
    const auto protocol = NewProtocolDriver<P>();
    const auto runs = protocol->Open(choices).value();
    const auto worker = runs->NewWorker();
    for (std::uint64_t run = 0; run < 50; ++run) {
      if (const auto violation = worker->Run(Mix(run, 1)).violation) return violation->invariant;
    }
    return "";
  }
};
using AloneAndAsAPart = testing::Types<Desk, Office>;
TYPED_TEST_SUITE(WholeRunTest, AloneAndAsAPart, );

TYPED_TEST(WholeRunTest, ClocksAndDisksAreThoseOfTheRun) {
  TrueClocks::have_differed = false;
  EXPECT_EQ(this->Violated({}), "");
  EXPECT_TRUE(TrueClocks::have_differed);
}

TYPED_TEST(WholeRunTest, AnInvariantReadsAnswers) {
  EXPECT_EQ(this->Violated({{"hurries", "true"}}), NameIn<TypeParam>("fresh-ids"));
}

TYPED_TEST(WholeRunTest, LeasesOverlapOnlyWhereClocksErr) {
  EXPECT_EQ(this->Violated({{"leases", "true"}}, {FaultKind::kDelay}), "");
  EXPECT_EQ(this->Violated({{"leases", "true"}}, {FaultKind::kClockJump, FaultKind::kClockDrift}),
            NameIn<TypeParam>("one-holder"));
}

TYPED_TEST(WholeRunTest, NobodyWaitsForAWriteWithoutASync) {
  EXPECT_EQ(this->Violated({{"syncs", "false"}}), NameIn<TypeParam>("count-on-disk"));
}

std::string TextOfSource(const std::string& path) {
  std::ifstream file(InTree("/") + path);
  return {std::istreambuf_iterator<char>(file), {}};
}

TEST(WholeRun, TheManualShowsTheseInvariants) {
  std::string section = TextOfSource("docs/your-own-protocol.md");
  section.erase(0, section.find("\n## What an invariant sees"));
  section = section.substr(0, section.find("\n## ", 1));
  const std::string source = TextOfSource("tests/desk.h");
  int lines = 0;
  for (const absl::string_view line : absl::StrSplit(section, '\n')) {
    if (!absl::StartsWith(line, "    ")) continue;
    ++lines;
    EXPECT_TRUE(absl::StrContains(source, line.substr(4))) << line;
  }
  EXPECT_GT(lines, 20);
}

}  // namespace
}  // namespace stampede::desk
