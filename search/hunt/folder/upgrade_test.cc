#include "stampede/hunt/folder/upgrade.h"

#include <string>

#include "gtest/gtest.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/same_finding.h"

namespace stampede::internal {
namespace {

HuntFolderContents FolderWithViolation(const std::string& invariant, const std::string& summary) {
  Finding finding{};
  finding.outcome.violation = {invariant, summary, {}, 0, {}, {}};
  HuntFolderContents contents;
  contents.findings = {Record(finding, "")};
  return contents;
}

TEST(FolderUpgrade, RecomputesTheSignaturesOfFindingsAndGroups) {
  HuntFolderContents contents = FolderWithViolation("echo", "c0 does not echo the request");
  const std::string signature = contents.findings[0].signature;
  contents.findings[0].signature = "echo: c# is no echo";
  contents.groups.emplace_back().kinds = {"echo: c# is no echo"};
  Upgrade(contents);
  EXPECT_EQ(contents.findings[0].signature, signature);
  EXPECT_EQ(contents.groups[0].kinds, std::vector{signature});
}

TEST(FolderUpgrade, KeepsTheLocationOfAnExceptionWithoutAKind) {
  HuntFolderContents contents = FolderWithViolation("exception", "r0 threw KeyError: 'k0'");
  const std::string signature = "exception: KeyError: at node.py:12 in on_timer";
  contents.findings[0].signature = signature;
  Upgrade(contents);
  EXPECT_EQ(contents.findings[0].signature, signature);
}

TEST(FolderUpgrade, TakesLimitsFromTheCommandButNotFromThatOfANode) {
  HuntFolderContents contents = FolderWithViolation("echo", "no echo");
  contents.hunt.command = R"(stampede hunt --node 'node '\''a'\'' --memory 1G' --step-timeout=2s)";
  Upgrade(contents);
  EXPECT_EQ(contents.findings[0].limits, StoredLimits{.step_timeout = Seconds(2)});
}

TEST(FolderUpgrade, TurnsNotesOfOldFailuresIntoRows) {
  HuntFolderContents contents;
  contents.state.counts.notes.all = {{"old-failure", "echo: no echo", 3, 0, 7}};
  Upgrade(contents);
  EXPECT_TRUE(contents.state.counts.notes.all.empty());
  const FailureRow row = contents.state.conditions.value().rows.at(0);
  EXPECT_EQ(row.name, "echo: no echo");
  EXPECT_EQ(row.status, FailureRow::Status::kOld);
  EXPECT_EQ(row.failures, 3);
  EXPECT_EQ(row.example.seed, 7);
}

TEST(FolderUpgrade, DropsTheSettingOfAnOlderKernel) {
  HuntFolderContents contents;
  contents.hunt.options = " --set kernel=3 --set processors=1";
  Upgrade(contents);
  EXPECT_EQ(contents.hunt.options, " --set processors=1");
}

TEST(FolderUpgrade, DropsTheUnusedKeysOfAReport) {
  Json json = *ParseJson(R"({"count": 2, "asides": [1], "worths": [], "needs": null,
                            "story_signature": "", "path": [], "outline": ""})");
  UpgradeReport(json);
  FindingReport report;
  EXPECT_TRUE(FromJson(json, report).ok());
  EXPECT_EQ(report.count, 2);
}

TEST(FolderUpgrade, ReadsTheTimelineOfCommit41c90fad) {
  Json json = *ParseJson(R"({"timeline": {"rows": [
    {"kind": "step", "omitted": "no", "step": 1, "node": "r0", "type": "boot"},
    {"kind": "step", "omitted": "unrelated", "step": 2, "node": "r1", "type": "Prepare"},
    {"kind": "step", "omitted": "repeated", "step": 3, "node": "r1", "type": "Prepare"}]}})");
  UpgradeReport(json);
  FindingReport report;
  ASSERT_EQ(FromJson(json, report), absl::OkStatus());
  EXPECT_EQ(report.timeline.rows.size(), 3U);
  EXPECT_EQ(report::BriefRows(report.timeline).size(), 1U);
}

TEST(FolderUpgrade, DropsTheRunsThatACorpusExcused) {
  HuntState state;
  state.conditions.emplace().corpus.entries_run = 2;
  Json json = StateToJson(state);
  json["conditions"]["corpus"]["allowed_runs"] = {1, 5};
  EXPECT_EQ(StateFromJson(json).value().conditions.value().corpus.entries_run, 2);
}

}  // namespace
}  // namespace stampede::internal
