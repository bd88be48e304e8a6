// The defects of bench/hard-defects.txt take hunts minutes or longer. Scenarios prove them, and
// tests that hunt each defect leave them out.
#ifndef STAMPEDE_TESTS_HARD_DEFECTS_H_
#define STAMPEDE_TESTS_HARD_DEFECTS_H_

#include <filesystem>
#include <fstream>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "stampede/core/contract/defect.h"
#include "tests/paths.h"

namespace stampede {

inline std::vector<DefectInfo> WithoutHardDefects(std::span<const DefectInfo> defects) {
  std::ifstream list(std::filesystem::path(InTree()) / "tools/bench/hard-defects.txt");
  std::set<std::string> hard;
  for (std::string half, protocol, name; list >> half >> protocol >> name;) hard.insert(name);
  std::vector<DefectInfo> others;
  for (const DefectInfo& defect : defects) {
    if (!hard.contains(std::string(defect.name))) others.push_back(defect);
  }
  return others;
}

}  // namespace stampede

#endif  // STAMPEDE_TESTS_HARD_DEFECTS_H_
