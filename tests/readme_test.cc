// Documents show what the command prints, and name targets that CI or nightly run.
#include <algorithm>
#include <filesystem>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <iterator>
#include <map>
#include <regex>
#include <set>
#include <sstream>
#include <string>

#include "tests/command.h"
#include "tests/paths.h"

namespace stampede {
namespace {

TEST(Documents, TheFindingIsWhatTheHuntPrints) {
  const std::string page = TextOf(InTree("/docs/findings.md"));
  const std::string command = "\nstampede hunt ";
  const std::size_t options = page.find(command) + command.size();
  const std::size_t finding = page.find("VIOLATION", options);
  const std::size_t end = page.find("\n```", finding);
  ASSERT_NE(end, std::string::npos);

  const Result hunt = Stampede("hunt " + page.substr(options, page.find('\n', options) - options));
  EXPECT_EQ(hunt.code, 1) << hunt.err;
  EXPECT_THAT(hunt.out, testing::HasSubstr(page.substr(finding, end - finding)));
}

TEST(Documents, ThePictureIsThatOfTheFinding) {
  const std::string page = TextOf(InTree("/docs/findings.md"));
  const std::size_t command = page.find("\nstampede hunt ") + sizeof("\nstampede");
  const std::string whole =
      Stampede(page.substr(command, page.find('\n', command) - command) + " --whole").out;
  const std::size_t begin = whole.find("\n    {\"version\"");
  const std::string file = NewFolder() + "/finding.json";
  std::ofstream(file) << whole.substr(begin, whole.find("\n\n", begin) - begin);
  EXPECT_EQ(Stampede("report " + file + " --why --format svg").out,
            TextOf(InTree("/docs/images/finding.svg")));
}

TEST(Readme, ItsTableNamesEveryPage) {
  const std::string root = InTree();
  const std::string index = TextOf(root + "/docs/README.md");
  for (const auto& page : std::filesystem::directory_iterator(root + "/docs")) {
    const std::string name = page.path().filename().string();
    if (page.path().extension() != ".md" || name == "README.md") continue;
    EXPECT_THAT(index, testing::HasSubstr("](" + name + ")"));
  }
  EXPECT_THAT(TextOf(root + "/README.md"), testing::HasSubstr("](docs/README.md)"));
}

// Targets of make, and those that each needs: before it, or called by it.
std::map<std::string, std::set<std::string>> TargetsOf(const std::string& makefile) {
  std::istringstream joined(std::regex_replace(makefile, std::regex(R"(\\\n)"), " "));
  const std::regex rule(R"(([a-z][a-z -]*):([^=]*))");
  const std::regex called(R"(\$\(MAKE\) (?:--[a-z-]+ )?([a-z-]+).*)");
  std::map<std::string, std::set<std::string>> targets;
  std::set<std::string> current;
  const auto words_of = [](const std::string& text) {
    std::istringstream words(text);
    return std::set<std::string>(std::istream_iterator<std::string>(words), {});
  };
  std::smatch found;
  for (std::string line; std::getline(joined, line);) {
    if (std::regex_match(line, found, rule)) {
      current = words_of(found[1]);
      for (const std::string& target : current) targets[target].merge(words_of(found[2]));
    } else if (std::regex_search(line, found, called)) {
      for (const std::string& target : current) targets[target].insert(found[1]);
    }
  }
  return targets;
}

std::set<std::string> AllThatMatch(const std::string& text, const std::regex& pattern) {
  std::set<std::string> all;
  for (std::sregex_iterator match(text.begin(), text.end(), pattern), end; match != end; ++match) {
    all.insert((*match)[1]);
  }
  return all;
}

TEST(Documents, NameTargetsThatCiOrNightlyRun) {
  const std::string tree = InTree("/");
  const std::string makefile = TextOf(tree + "Makefile");
  auto targets = TargetsOf(makefile);
  ASSERT_THAT(targets["debug"], testing::Contains("test-all"));

  // The workflows name every part of the night and of CI.
  const std::string ci = TextOf(tree + ".ci/run");
  const auto words = [](const std::string& text, const char* list) {
    std::set<std::string> all;
    for (const std::string& one : AllThatMatch(text, std::regex(list)))
      all.merge(AllThatMatch(one, std::regex("([a-z-]+)")));
    return all;
  };
  const char* const matrix = R"((?:part: \[|run: \.ci/run )([a-z, -]+))";
  EXPECT_EQ(words(TextOf(tree + ".github/workflows/ci.yml"), matrix),
            words(ci, R"(\[([a-z]+)\]=)"));
  EXPECT_EQ(words(ci, "set -- ([a-z ]+)"), words(ci, R"(\[([a-z]+)\]=)"));
  const std::string night = TextOf(tree + ".github/workflows/nightly.yml");
  EXPECT_THAT(night, testing::HasSubstr("cron:"));
  std::set<std::string> run = words(night, matrix);
  ASSERT_THAT(run, testing::Contains("fuzz"));
  EXPECT_EQ(run, words(makefile, "\nNIGHT = (.*)"));

  // CI has every test of `make test-all`, and that has every test of CI.
  const std::set<std::string> of_ci = words(ci, R"re(\]="(.*)")re");
  const std::set<std::string> of_all = words(makefile, "\ntest-all: (test[a-z -]*)");
  ASSERT_THAT(of_all, testing::IsSupersetOf({"test", "test-nodes"}));
  EXPECT_THAT(of_ci, testing::IsSupersetOf(of_all));
  for (const std::string& target : of_ci) {
    if (target.starts_with("test")) {
      EXPECT_THAT(of_all, testing::Contains(target));
    }
  }
  run.insert(of_ci.begin(), of_ci.end());
  run.insert("nightly");
  for (std::size_t before = 0; before != run.size();) {
    before = run.size();
    for (const std::string& target : std::set(run)) {
      run.insert(targets[target].begin(), targets[target].end());
    }
  }

  std::set<std::string> named;
  for (const std::string& line : AllThatMatch(makefile, std::regex("\t@echo '(make [^\n]+)"))) {
    named.merge(AllThatMatch(line, std::regex(R"((?:make | \| )([a-z][a-z-]+))")));
  }
  ASSERT_THAT(named, testing::IsSupersetOf({"asan", "clang-debug", "tidy"}));
  for (const char* document :
       {"README.md", "CONTRIBUTING.md", "docs/installing.md", "docs/use-in-your-project.md",
        "docs/checking.md", "docs/hunting.md", "docs/hunt-folder.md"}) {
    named.merge(AllThatMatch(TextOf(tree + document), std::regex("(?:`|\n)make ([a-z-]+)")));
  }
  // They write into the tree, or clear it; CI makes what two of them make.
  for (const char* target : {"clean", "format", "report-page", "help"}) named.erase(target);
  EXPECT_THAT(run, testing::IsSupersetOf(named));
}

}  // namespace
}  // namespace stampede
