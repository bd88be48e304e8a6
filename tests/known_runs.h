// A hunt is deterministic, so a test that expects a finding would repeat the same clean runs each
// time. known_runs.txt names the run that failed last time.
#ifndef STAMPEDE_TESTS_KNOWN_RUNS_H_
#define STAMPEDE_TESTS_KNOWN_RUNS_H_

#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iostream>
#include <string>

#include "stampede/core/contract/defect.h"
#include "stampede/hunt/runs/hunt.h"
#include "tests/paths.h"

namespace stampede {

// Whether `hunt(seed, run)` of the defect's known run violates the defect's invariant.
template <class HuntOneRun>
bool KnownRunFinds(const std::string& protocol, const DefectInfo& defect, const HuntOneRun& hunt) {
  if (std::getenv("STAMPEDE_NIGHT") != nullptr) return false;
  std::ifstream lines(InTree("/tests/known_runs.txt"));
  const std::string wanted = protocol + "/" + std::string(defect.name);
  std::string name;
  for (std::uint64_t seed = 0, run = 0; lines >> name >> seed >> run;) {
    if (name != wanted) continue;
    const HuntResult result = hunt(seed, run);
    return !result.findings.empty() &&
           result.findings[0].outcome.violation->invariant == defect.invariant;
  }
  return false;
}

inline void PrintKnownRun(const std::string& protocol, const DefectInfo& defect, std::uint64_t seed,
                          const Finding& finding) {
  std::cout << "For tests/known_runs.txt: " << protocol << "/" << defect.name << " " << seed << " "
            << finding.run << "\n";
}

}  // namespace stampede

#endif  // STAMPEDE_TESTS_KNOWN_RUNS_H_
