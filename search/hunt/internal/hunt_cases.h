// A hunt as the cases of a JUnit suite.
#ifndef STAMPEDE_HUNT_INTERNAL_HUNT_CASES_H_
#define STAMPEDE_HUNT_INTERNAL_HUNT_CASES_H_

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

struct EndedHunt {
  std::string_view protocol;
  const HuntResult& result;
  const Verdict& verdict;
  std::span<const FindingReport> reports;  // one of each group
  const std::set<std::string>& allowed;    // the signatures of those that --allow-known accepts
  const CorpusResults& corpus;
  bool expects_finding = false;  // the cases of `reports` then pass
  double seconds = 0;
  // Where the run of a report first differs from a baseline, by its signature.
  std::map<std::string, std::vector<std::string>> first_differences = {};
};

// A case for each failing entry, each group, each run that did not repeat, and each caveat such as
// undecided runs. What --allow-known accepts is skipped. If no case fails, adds one that passes.
std::vector<JunitCase> CasesOf(const EndedHunt& hunt);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_HUNT_CASES_H_
