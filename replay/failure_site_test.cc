#include "stampede/replay/failure_site.h"

#include <gtest/gtest.h>

namespace stampede::internal {
namespace {

FailureSite SiteIn(const std::string& input, const std::vector<std::string>& path) {
  FailureSite site;
  site.head = site.handler = "rule at a replica serving in " + input;
  site.input = input;
  site.path = path;
  return site;
}

TEST(FailureSite, IsWithinAnotherOnlyInItsHandlerAndWithoutFurtherInputs) {
  const FailureSite whole = SiteIn("Vote", {"Append", "Vote", "election"});
  EXPECT_TRUE(IsWithin(SiteIn("Vote", {"Vote", "election"}), whole));
  EXPECT_FALSE(IsWithin(SiteIn("Append", {"Append"}), whole));
  EXPECT_FALSE(IsWithin(SiteIn("Vote", {"Snapshot", "Vote"}), whole));
}

TEST(FailureSite, MayFailInTheHandlerBeforeASync) {
  FailureSite whole = SiteIn("sync", {"Append", "Vote"});
  whole.input = "Vote";
  EXPECT_TRUE(IsWithin(SiteIn("Vote", {"Vote"}), whole));
  EXPECT_FALSE(IsWithin(SiteIn("Append", {"Append"}), whole));
}

TEST(FailureSite, PathsAreFarApartIfTheyShareLessThanHalf) {
  EXPECT_FALSE(AreFarApart({"a", "b", "c"}, {"a", "b", "d"}));
  EXPECT_TRUE(AreFarApart({"a", "b", "c"}, {"a", "d", "e"}));
  EXPECT_FALSE(AreFarApart({}, {"a"}));
}

}  // namespace
}  // namespace stampede::internal
