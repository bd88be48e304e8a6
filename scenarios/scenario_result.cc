#include "stampede/scenarios/scenario_result.h"

#include <algorithm>

#include "absl/strings/strip.h"

namespace stampede {
namespace {

// The summary of a failed assertion repeats its name, so only the node is taken from it.
std::string DescribeViolation(const Violation& violation) {
  absl::string_view node = violation.summary;
  const bool is_assertion = absl::ConsumePrefix(&node, internal::kClaimPrefix) &&
                            absl::ConsumeSuffix(&node, ": " + violation.invariant);
  return violation.invariant + " was violated" +
         (is_assertion ? " at " + std::string(node) : ": " + violation.summary);
}

std::string NoteOnEnding(const ScenarioResult& result) {
  if (!result.ran_on) return "";
  return ". The run went on after the steps, because " + result.open_at_end +
         R"(. If the file means to stop there, add "stops_midway": true)";
}

}  // namespace

bool Fits(const scenario::Quotation& quotation, const Violation& violation) {
  const auto has_parts = [&](const std::string& line) {
    std::size_t next = 0;
    for (const std::string& part : quotation.parts) {
      next = line.find(part, next);
      if (next == std::string::npos) return false;
      next += part.size();
    }
    return true;
  };
  return violation.kind.starts_with(quotation.kind) &&
         (has_parts(violation.summary) ||
          (!quotation.is_of_summary && std::ranges::any_of(violation.details, has_parts)));
}

std::string Disagreement(const scenario::Expectation& expect, const ScenarioResult& result) {
  if (expect.progress && result.run.halted()) {
    return "expected progress, but the run ended with work unfinished: the scenario disables the "
           "invariant that waits "
           "for it";
  }
  const bool expects = !expect.violation.empty();
  const std::string expected =
      expects ? "expected a violation of " + expect.violation : "expected no violation";
  if (!result.stuck.empty()) {
    const std::string place = result.stuck_place.empty()
                                  ? ShowPlaceOfStep(result.stuck_at, result.stuck_line)
                                  : result.stuck_place;
    return (result.stuck_at == ScenarioResult::kNoStep ? "the scenario cannot continue: "
                                                       : place + " failed: ") +
           result.stuck;
  }
  if (!result.run.violation.has_value()) {
    if (result.run.undecided) return expected + ", but a check gave up before it could decide";
    if (!expects) return "";
    return expected +
           R"(, but the scenario ended without one; if the bug is fixed, expect "pass")" +
           (result.open_at_end.empty() || result.ran_on
                ? ""
                : ". When it ended, " + result.open_at_end +
                      R"(; with "stops_midway": false it would go on)");
  }
  const Violation& violation = *result.run.violation;
  if (!expects || violation.invariant != expect.violation)
    return expected + ", but " + DescribeViolation(violation) + NoteOnEnding(result);
  if (expect.node.has_value() && *expect.node != violation.node) {
    return expected + " by a step of " + expect.node->ToString() + ", but it was one of " +
           violation.node.ToString() + ": " + violation.summary;
  }
  if (!expect.kind.empty() && expect.kind != violation.kind) {
    return expected + " of the kind \"" + expect.kind + "\", but its kind is \"" + violation.kind +
           "\": " + violation.summary;
  }
  const auto fits = [&](const scenario::Quotation& quotation) {
    return Fits(quotation, violation);
  };
  if (!fits({"", {expect.says}}) && std::ranges::none_of(expect.says_today.value, fits)) {
    return expected + " that says \"" + expect.says + "\", but it says: " + violation.summary +
           (violation.kind.empty() ? "" : R"( (its "kind" is ")" + violation.kind + "\")");
  }
  return "";
}

}  // namespace stampede
