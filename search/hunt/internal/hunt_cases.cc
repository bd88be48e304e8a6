#include "stampede/hunt/internal/hunt_cases.h"

#include <algorithm>
#include <string>
#include <utility>

#include "stampede/hunt/internal/evidence.h"
#include "stampede/replay/same_finding.h"

namespace stampede::internal {

std::vector<JunitCase> CasesOf(const EndedHunt& hunt) {
  const std::string group = "hunt " + std::string(hunt.protocol);
  std::vector<JunitCase> cases;
  for (const CorpusResults::FailingEntry& entry : hunt.corpus.failing) {
    JunitCase& test = cases.emplace_back(JunitCase{group, "known " + entry.id});
    (entry.is_allowed ? test.skipped : test.failure) = entry.text;
  }
  for (const FindingReport& report : hunt.reports) {
    const Violation& violation = report.shown_violation();
    // The name is stable, so the same finding has the same name in the next CI pipeline.
    JunitCase test{group, violation.invariant + " " + GroupId(report.signature), 0,
                   hunt.expects_finding ? "" : violation.summary, violation.details};
    for (const std::string& line : ScenarioToPaste(report)) test.details.push_back(line);
    for (const std::string& line : CommandsOf(report)) test.details.push_back(line);
    if (const auto first = hunt.first_differences.find(report.signature);
        first != hunt.first_differences.end())
      test.details.insert(test.details.end(), first->second.begin(), first->second.end());
    if (!report.mismatch.empty()) test.details.push_back("Warning: " + report.mismatch);
    if (hunt.allowed.contains(report.signature)) {
      test.failure.clear();
      test.skipped = "Known to the corpus: " + violation.summary;
    }
    cases.push_back(std::move(test));
  }
  for (const Nondeterminism& found : hunt.result.nondeterministic) {
    const std::string run = "run seed " + std::to_string(found.run_seed);
    const bool repeats = found.where == RepeatedIn::kSecondOpinion;
    cases.push_back({group,
                     (repeats ? "second opinion " : "determinism ") + run,
                     0,
                     run + (repeats ? ": " + found.what : " gave a different result on replay"),
                     {}});
  }
  AddCases(hunt.verdict, group, cases);
  const bool failed = std::any_of(cases.begin(), cases.end(),
                                  [](const JunitCase& test) { return !test.failure.empty(); });
  if (!failed) {
    cases.push_back(
        {group, std::to_string(hunt.result.totals.runs) + " runs", hunt.seconds, "", {}});
  }
  return cases;
}

}  // namespace stampede::internal
