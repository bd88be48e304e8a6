// The source tree as data, for tests that hold it to rules.
#ifndef STAMPEDE_TESTS_SOURCE_TREE_H_
#define STAMPEDE_TESTS_SOURCE_TREE_H_

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "gtest/gtest.h"
#include "tests/paths.h"

namespace stampede {

struct File {
  std::string path;  // From its room, as includes write it: "hunt/runs/hunt.h".
  std::string text;
};

struct Complaint {
  std::string path;
  int line;
  std::string message;
};
using Complaints = std::vector<Complaint>;

inline std::filesystem::path Root() {
  return std::filesystem::canonical(InTree());
}

// The folder of each room, by the name that includes use. The links in include/stampede decide.
inline const std::map<std::string, std::filesystem::path>& Folders() {
  static const auto& folders = *[] {
    const std::filesystem::path root = Root();
    auto* all = new std::map<std::string, std::filesystem::path>{{"bench", root / "tools/bench"},
                                                                 {"examples", root / "examples"},
                                                                 {"tests", root / "tests"}};
    for (const auto& link : std::filesystem::directory_iterator(root / "include/stampede"))
      (*all)[link.path().filename()] = std::filesystem::canonical(link);
    return all;
  }();
  return folders;
}

// Prints file:line: message for each complaint, as compilers do, so that editors jump there.
inline void ExpectNone(const Complaints& complaints) {
  for (const Complaint& complaint : complaints) {
    const std::size_t slash = complaint.path.find('/');
    const auto room = Folders().find(complaint.path.substr(0, slash));
    const std::string path = room == Folders().end()
                                 ? complaint.path
                                 : room->second.string() + complaint.path.substr(slash);
    ADD_FAILURE_AT(path.c_str(), complaint.line) << complaint.message;
  }
}

inline bool IsRoom(const std::filesystem::path& folder) {
  return std::ranges::any_of(Folders(), [&](const auto& room) { return room.second == folder; });
}

inline bool IsHeader(std::string_view path) {
  return path.ends_with(".h");
}

inline std::vector<std::string> Lines(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

inline std::vector<File> ReadSourceTree() {
  std::vector<File> files;
  for (const auto& [room, folder] : Folders()) {
    std::filesystem::recursive_directory_iterator entries(folder);
    for (auto entry = begin(entries); entry != end(entries); ++entry) {
      const std::filesystem::path& path = entry->path();
      // An example may have been built where it stands; tests/package and cli/templates are
      // projects of users.
      const bool skipped = path.filename() == "build" || path.filename() == "package" ||
                           path.filename() == "templates" || IsRoom(path);
      if (entry->is_directory() && skipped) entry.disable_recursion_pending();
      if (!entry->is_regular_file() || (path.extension() != ".h" && path.extension() != ".cc")) {
        continue;
      }
      std::ostringstream text;
      text << std::ifstream(path).rdbuf();
      files.push_back({(room / path.lexically_relative(folder)).generic_string(), text.str()});
    }
  }
  std::ranges::sort(files, {}, &File::path);
  return files;
}

// Every file and folder from the top, but for what builds and hunts leave (.gitignore).
inline std::set<std::string> TreePaths() {
  static const auto& left = *new std::regex(
      R"([.]git|build|stampede-findings|node_modules|__pycache__|[.].*_cache|.*[.]egg-info)");
  const std::filesystem::path root = Root();
  std::set<std::string> paths;
  std::filesystem::recursive_directory_iterator entries(root);
  for (auto entry = begin(entries); entry != end(entries); ++entry) {
    const std::string path = entry->path().lexically_relative(root);
    const bool is_ours =
        path != "findings" && !std::regex_match(entry->path().filename().string(), left);
    if (is_ours && !std::filesystem::exists(root / path / "CMakeCache.txt")) {
      paths.insert(path);
    } else {
      entry.disable_recursion_pending();
    }
  }
  return paths;
}

// All headers and sources of this repository, by path.
inline const std::vector<File>& Files() {
  static const auto& files = *new std::vector<File>(ReadSourceTree());
  return files;
}

}  // namespace stampede

#endif  // STAMPEDE_TESTS_SOURCE_TREE_H_
