#include "stampede/replay/regression/stored_check.h"

#include <algorithm>
#include <array>
#include <utility>

#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/internal/finding_json.h"

namespace stampede::internal {

StoredCheck CheckOf(const scenario::Scenario& scenario) {
  // The expectation of a hand-written file may be an assertion, and does not say so.
  const auto& finding = scenario.finding;
  return {.invariant = finding.has_value() ? finding->violation : scenario.expect.violation,
          .kind = scenario.expect.kind,
          .is_assertion = !finding.has_value() || finding->is_assertion,
          .guarantees = scenario.guarantees.declared,
          .limits = scenario.limits};
}

StoredCheck CheckOf(const Violation& violation,
                    const std::optional<std::vector<Guarantee>>& guarantees,
                    std::optional<StoredLimits> limits) {
  return {violation.invariant, violation.kind,
          violation.kind == kAssertionKind || violation.summary.starts_with(kClaimPrefix),
          Guarantees::Of(guarantees.value_or(std::vector<Guarantee>())), limits};
}

StoredCheck CheckOfFile(std::string_view text) {
  if (TraceProtocol(text).ok()) {
    const std::optional<TracedFailure> failure = FailureOfTrace(text);
    if (!failure.has_value()) return {};
    return CheckOf(failure->violation, failure->guarantees, failure->limits);
  }
  // The steps need a protocol's vocabulary, but these keys do not.
  const Json json = ParseJson(text, /*comments=*/true).value_or(Json());
  ObjectReader fields(json, "");
  scenario::Scenario scenario;
  ReadFinding(fields, scenario);
  return CheckOf(scenario);
}

bool HasLostInvariant(const ProtocolDriver& protocol, const StoredCheck& check) {
  // Any protocol can violate these.
  constexpr std::array<std::string_view, 7> kBuiltIn = {
      "", "exception", "exit", "wire-protocol", kLivelockName, kStormName, kScenarioName};
  const std::string& name = check.invariant;
  // Reports turn some on, and then they are not listed.
  if (!check.guarantees.empty() && ParseEnum<Guarantee>(name).has_value()) return false;
  return !check.is_assertion && !IsFatal(name) && std::ranges::count(kBuiltIn, name) == 0 &&
         std::ranges::count(protocol.invariants(), name, &InvariantInfo::name) == 0;
}

std::string WhyCheckIsOff(const ProtocolDriver& protocol, const StoredCheck& check,
                          const std::optional<ProcessLimits>& limits) {
  if (HasLostInvariant(protocol, check))
    return "It violated " + check.invariant + ", but the protocol no longer has that invariant.";
  if (const Guarantees denied = check.guarantees & protocol.guarantees().declared.Opposites();
      !denied.empty()) {
    return "It needs the guarantee " + std::string(EnumName(denied.List()[0])) +
           ", but the program now declares the opposite. If that is right, remove the file.";
  }
  // A file can turn a check on, but it cannot widen the fault model.
  if ((check.guarantees & protocol.guarantees().waived).Has(Guarantee::kSurvivesCrashes)) {
    return "It needs the guarantee survives-crashes, but the cluster file allows no crash. If that "
           "is right, remove the file.";
  }
  const std::string_view option = LimitBehind(check.invariant);
  if (option.empty() || !check.limits.has_value()) return "";
  StoredLimits exceeded = *check.limits;
  if (option == kMemoryOption) exceeded.step_timeout.reset();
  if (option == kStepTimeoutOption) exceeded.memory.reset();
  const std::string head = "It exceeded" + (exceeded == StoredLimits() ? " " + std::string(option)
                                                                       : AsArguments(exceeded));
  if (!limits.has_value()) {
    return head +
           ", but only a child process has limits. Run it without --in-process, from a program "
           "without other threads.";
  }
  if (option == kMemoryOption && limits->memory == 0)
    return head +
           ", but memory has no limit here, because of --memory 0 or a sanitizer. Run it without "
           "that.";
  if (limits->memory > exceeded.memory.value_or(limits->memory) ||
      limits->step_timeout > exceeded.step_timeout.value_or(limits->step_timeout))
    return head + ", but the command line raises that limit. Omit the option.";
  return "";
}

std::string DoubtAboutLimit(const StoredCheck& check, const std::optional<ProcessLimits>& limits) {
  const std::string_view option = LimitBehind(check.invariant);
  const StoredLimits chosen = limits.value_or(ProcessLimits()).chosen;
  if (option.empty() || check.limits.has_value() ||
      (option == kMemoryOption ? chosen.memory.has_value() : chosen.step_timeout.has_value()))
    return "";
  return "It exceeded " + std::string(option) +
         ", but does not store that limit. If its hunt had that option, pass it again.";
}

}  // namespace stampede::internal
