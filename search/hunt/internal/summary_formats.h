// A hunt's summary as JSON, and as the cases of a JUnit suite.
#ifndef STAMPEDE_HUNT_INTERNAL_SUMMARY_FORMATS_H_
#define STAMPEDE_HUNT_INTERNAL_SUMMARY_FORMATS_H_

#include <vector>

#include "stampede/core/json.h"
#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/folder/summary.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

// The value of the key "hunt" in --format json.
Json SummaryToJson(const HuntSummary& summary, const Verdict& verdict);

// A case for each failing entry, each group, each run that did not repeat, and each caveat such as
// undecided runs. What --allow-known accepts is skipped. If no case fails, adds one that passes.
std::vector<JunitCase> CasesOf(const HuntSummary& summary, const Verdict& verdict);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_INTERNAL_SUMMARY_FORMATS_H_
