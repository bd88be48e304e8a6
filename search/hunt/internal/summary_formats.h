// A hunt's summary as JSON, and as the cases of a JUnit suite.
#ifndef STAMPEDE_HUNT_INTERNAL_SUMMARY_FORMATS_H_
#define STAMPEDE_HUNT_INTERNAL_SUMMARY_FORMATS_H_

#include <string>
#include <vector>

#include "stampede/core/text/json.h"
#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/folder/summary.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

// The value of the key "hunt" in --format json.
Json SummaryToJson(const HuntSummary& summary, const Verdict& verdict);

// A case for each failing entry, each group, each run that did not repeat, and each caveat such as
// undecided runs. An entry that is excused is skipped. If no case fails, adds one that passes.
std::vector<JunitCase> CasesOf(const HuntSummary& summary, const Verdict& verdict);

// The texts of the caveats about marks, faults and checks that had to be reached, and were not.
std::vector<std::string> UnmetDemands(const Verdict& verdict, bool has_stopped_at_finding);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_SUMMARY_FORMATS_H_
