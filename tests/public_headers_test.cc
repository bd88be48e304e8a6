// docs/API.md lists every header that templates, examples and the manual offer to users.

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/paths.h"

namespace stampede {
namespace {

using HeaderSet = std::set<std::string>;

std::string TextOfFile(const std::filesystem::path& file) {
  std::ostringstream stream;
  stream << std::ifstream(file).rdbuf();
  return stream.str();
}

// The words that end in ".h". The manual may point into our sources with "`a.h` in the source
// tree", which does not offer the header.
HeaderSet HeaderPathsIn(std::string_view text) {
  const auto is_in_name = [](char c) {
    return c == '_' || absl::ascii_isalnum(static_cast<unsigned char>(c));
  };
  HeaderSet paths;
  for (auto dot = text.find(".h"); dot != std::string_view::npos; dot = text.find(".h", dot + 1)) {
    const std::string_view rest = text.substr(dot + 2);
    if ((!rest.empty() && is_in_name(rest[0])) || rest.starts_with("` in the source tree"))
      continue;
    auto begin = dot;
    while (begin > 0 && (is_in_name(text[begin - 1]) || text[begin - 1] == '/')) --begin;
    if (text[begin] == '/') ++begin;  // of "../"
    paths.emplace(text.substr(begin, dot + 2 - begin));
  }
  return paths;
}

// The headers that `text` names as an #include does.
HeaderSet IncludePathsIn(std::string_view text) {
  HeaderSet headers = HeaderPathsIn(text);
  std::erase_if(headers, [](const std::string& path) { return !path.starts_with("stampede/"); });
  return headers;
}

// The headers of our modules that `text` names by their path in the tree, as include paths.
HeaderSet TreePathsIn(std::string_view text) {
  const auto root = std::filesystem::canonical(InTree());
  HeaderSet headers;
  for (const std::string& path : HeaderPathsIn(text)) {
    if (!std::filesystem::exists(root / path)) continue;
    std::string shortest;  // a module may lie within another
    for (const auto& link : std::filesystem::directory_iterator(root / "include/stampede")) {
      const std::string folder = std::filesystem::relative(link.path(), root).string() + "/";
      if (!path.starts_with(folder)) continue;
      const std::string header =
          "stampede/" + link.path().filename().string() + "/" + path.substr(folder.size());
      if (shortest.empty() || header.size() < shortest.size()) shortest = header;
    }
    if (!shortest.empty()) headers.insert(shortest);
  }
  return headers;
}

// The file at `path` of the tree, or the files below it, without those that a build has left there.
std::set<std::filesystem::path> FilesAt(const std::string& path) {
  const std::filesystem::path top = InTree("/" + path);
  if (std::filesystem::is_regular_file(top)) return {top};
  std::set<std::filesystem::path> files;
  for (std::filesystem::recursive_directory_iterator entry(top), end; entry != end; ++entry) {
    const auto name = entry->path().filename();
    if (name == "build" || name == "target") entry.disable_recursion_pending();
    if (entry->is_regular_file()) files.insert(entry->path());
  }
  return files;
}

HeaderSet ListedHeaders() {
  return IncludePathsIn(TextOfFile(InTree("/docs/API.md")));
}

// Expects that `find` finds some headers at `path`, and only those of API.md.
void ExpectOnlyListedHeaders(const std::string& path, HeaderSet (*find)(std::string_view)) {
  const HeaderSet listed = ListedHeaders();
  bool has_headers = false;
  for (const std::filesystem::path& file : FilesAt(path)) {
    if (file.filename() == "ARCHITECTURE.md") continue;  // for contributors
    for (const std::string& header : find(TextOfFile(file))) {
      has_headers = true;
      EXPECT_TRUE(listed.contains(header))
          << file.string() << " uses " << header << ", which docs/API.md does not list";
    }
  }
  EXPECT_TRUE(has_headers) << path;
}

TEST(PublicHeaders, ExistAndAreFew) {
  const HeaderSet listed = ListedHeaders();
  EXPECT_THAT(listed, testing::SizeIs(testing::AllOf(testing::Ge(30), testing::Le(89))));
  for (const std::string& header : listed) {
    EXPECT_TRUE(std::filesystem::exists(InTree("/include/" + header))) << header;
  }
}

TEST(PublicHeaders, SufficeForTemplatesAndGeneratedSources) {
  ExpectOnlyListedHeaders("app/cli/templates", IncludePathsIn);
  ExpectOnlyListedHeaders("tools/cmake/StampedeProtocol.cmake", IncludePathsIn);
}

TEST(PublicHeaders, SufficeForExamples) {
  // The manual links to those in tests/, and they are installed with it.
  for (const char* path : {"examples", "tests/ways", "tests/desk.h"}) {
    ExpectOnlyListedHeaders(path, IncludePathsIn);
  }
}

TEST(PublicHeaders, SufficeForTheManual) {
  ExpectOnlyListedHeaders("docs", IncludePathsIn);
  ExpectOnlyListedHeaders("docs", TreePathsIn);
  const std::string readme = TextOfFile(InTree("/README.md"));
  EXPECT_THAT(IncludePathsIn(readme), testing::IsSubsetOf(ListedHeaders()));
  EXPECT_THAT(TreePathsIn(readme), testing::IsSubsetOf(ListedHeaders()));
}

TEST(PublicHeaders, AreRecognizedInCodeAndProse) {
  EXPECT_THAT(IncludePathsIn("#include <stampede/sim/b2.h>\n`stampede/a.h`, stampede/a.html, b.h"),
              testing::ElementsAre("stampede/a.h", "stampede/sim/b2.h"));
  EXPECT_THAT(TreePathsIn("[a](../adapters/server/serve.h), `invariants/histories/own_model.h`, "
                          "`tests/desk.h`, `sim/world.h` in the source tree"),
              testing::ElementsAre("stampede/histories/own_model.h", "stampede/node/serve.h"));
}

}  // namespace
}  // namespace stampede
