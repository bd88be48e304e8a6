// Every header that users were offered is there, in its room or in include/compat/.

#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>
#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/paths.h"

namespace stampede {
namespace {

std::set<std::string> HeadersNamedIn(const std::string& document) {
  std::ostringstream stream;
  stream << std::ifstream(InTree("/" + document)).rdbuf();
  const std::string text = stream.str();
  const std::regex header(R"(stampede/[a-z_/]+\.h)");
  return {std::sregex_token_iterator(text.begin(), text.end(), header), {}};
}

TEST(PublicHeaders, OfTheGuideAreNoFormerPaths) {
  const std::set<std::string> named = HeadersNamedIn("docs/API.md");
  EXPECT_THAT(named, testing::SizeIs(testing::AllOf(testing::Ge(30), testing::Le(55))));
  for (const std::string& header : named) {
    EXPECT_TRUE(std::filesystem::exists(InTree("/include/" + header))) << header;
  }
}

TEST(PublicHeaders, IncludeEveryHeaderThatTheManualOffers) {
  std::set<std::string> promised = HeadersNamedIn("docs/API.md");
  promised.merge(HeadersNamedIn("include/compat/headers.txt"));
  std::set<std::string> offered;
  for (const auto& page : std::filesystem::directory_iterator(InTree("/docs"))) {
    if (page.path().extension() == ".md" && page.path().stem() != "ARCHITECTURE")
      offered.merge(HeadersNamedIn("docs/" + page.path().filename().string()));
  }
  ASSERT_THAT(offered, testing::Contains("stampede/core/calls/calls.h"));
  for (const std::string& header : offered)
    EXPECT_TRUE(promised.contains(header)) << header << ": give it a row in docs/API.md";
}

TEST(PublicHeaders, OfEarlierReleasesAreInExactlyOnePlace) {
  const std::set<std::string> offered = HeadersNamedIn("include/compat/headers.txt");
  EXPECT_GE(offered.size(), 276u);
  for (const std::string& header : offered) {
    EXPECT_NE(std::filesystem::exists(InTree("/include/" + header)),
              std::filesystem::exists(InTree("/include/compat/include/" + header)))
        << header
        << ": users include it, so leave a header in include/compat/ that includes the new one";
  }
}

}  // namespace
}  // namespace stampede
