#include "stampede/core/process/folders.h"

#include <filesystem>
#include <fstream>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace stampede::internal {
namespace {

TEST(Folders, AreMadeWithTheirParentsAndListedInOrder) {
  const std::string top = *MakeTemporaryFolder();
  EXPECT_EQ(MakeFolder(top + "/b/inner/", 0700), absl::OkStatus());
  EXPECT_EQ(MakeFolder(top + "/b"), absl::OkStatus());
  EXPECT_EQ(std::filesystem::status(top + "/b").permissions(), std::filesystem::perms::owner_all);
  std::ofstream(top + "/a") << "a file";
  EXPECT_THAT(std::string(MakeFolder(top + "/a/inner").message()),
              testing::HasSubstr(top + "/a: "));
  EXPECT_THAT(NamesIn(top), testing::ElementsAre("a", "b"));
  EXPECT_THAT(NamesIn(top + "/absent"), testing::IsEmpty());
  EXPECT_EQ(SyncFoldersAbove(top + "/b/inner"), absl::OkStatus());
  std::filesystem::remove_all(top);
}

}  // namespace
}  // namespace stampede::internal
