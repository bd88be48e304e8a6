#include "stampede/scenarios/scenario_result.h"

namespace stampede {

std::string Disagreement(const scenario::Expectation& expect, const ScenarioResult& result) {
  if (expect.progress && result.run.halted()) {
    return "expected progress, but the run halted: the scenario disables the invariant that waits "
           "for it";
  }
  const bool expects = !expect.violation.empty();
  const std::string expected =
      expects ? "expected a violation of " + expect.violation : "expected no violation";
  if (!result.stuck.empty()) {
    return (result.stuck_at == ScenarioResult::kNoStep
                ? "the scenario cannot continue: "
                : ShowPlaceOfStep(result.stuck_at, result.stuck_line) + " failed: ") +
           result.stuck;
  }
  if (!result.run.violation.has_value()) {
    if (result.run.undecided) return expected + ", but a check gave up before it could decide";
    return expects
               ? expected +
                     R"(, but the scenario ended without one; if the bug is fixed, expect "pass")"
               : "";
  }
  const Violation& violation = *result.run.violation;
  const std::string came = violation.invariant + " was violated: " + violation.summary;
  if (!expects || violation.invariant != expect.violation) return expected + ", but " + came;
  if (expect.node.has_value() && *expect.node != violation.node) {
    return expected + " by a step of " + expect.node->ToString() + ", but it was one of " +
           violation.node.ToString() + ": " + violation.summary;
  }
  const auto says_it = [&](const std::string& line) { return line.find(expect.says) != line.npos; };
  if (!says_it(violation.summary) && std::ranges::none_of(violation.details, says_it)) {
    return expected + " that says \"" + expect.says + "\", but it says: " + violation.summary;
  }
  return "";
}

}  // namespace stampede
