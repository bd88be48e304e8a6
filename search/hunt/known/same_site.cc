#include "stampede/hunt/known/same_site.h"

#include <algorithm>
#include <string>
#include <vector>

#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/findings/shrinker.h"
#include "stampede/hunt/folder/upgrade.h"
#include "stampede/replay/failure_site.h"
#include "stampede/replay/shrink/aimed_plans.h"
#include "stampede/replay/shrink/scenario_faults.h"

namespace stampede {
namespace internal {
namespace {

// SiteOf(), in a fork if that keeps a shared start for the next run.
FailureSite SiteKeepingStart(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  const auto text = [&] {
    return ResultText(absl::StatusOr<FailureSite>(SiteOf(protocol, scenario)));
  };
  return ReadResult<FailureSite>(CallKeepingStart(protocol, scenario, text))
      .value_or(FailureSite());
}

class SameSiteRules final : public ShrinkRules {
 public:
  explicit SameSiteRules(Shrinker& shrinker) : shrinker_(shrinker) {
    if (original().handler == "sync" && !IsKnownByPlace(original()))
      input_before_sync_ = InspectSite(shrinker.original()).input;
  }

  // A smaller run may fail in the handler itself, without waiting for its sync.
  std::string IdentityOf(const Violation& violation) const override {
    if (input_before_sync_.empty() || violation.handler != input_before_sync_)
      return FailureOf(violation);
    Violation after_sync = violation;
    after_sync.handler = original().handler;
    return FailureOf(after_sync);
  }

  bool Admits(const scenario::Scenario& variant, const Violation& violation) override {
    return input_before_sync_.empty() || violation.handler == input_before_sync_ ||
           InspectSite(variant).input == input_before_sync_;
  }

  // With two bugs in the code, another run easily shows the other one. So it must need no fault,
  // input or mark that the best scenario does without.
  bool AdmitsOtherRun(const scenario::Scenario& reduced) override {
    const scenario::Scenario& best = shrinker_.best().scenario;
    return shrinker_.guard().WithFaultsOf(best).Admits(reduced) &&
           IsWithin(InspectSite(reduced), InspectSite(best));
  }

  void Identify(ShrinkReport& report) override {
    constexpr std::size_t kMaxSteps = 40;
    const scenario::Scenario& best = report.shrunk.scenario;
    const ProtocolDriver& protocol = shrinker_.protocol();
    FailureSite site;
    if (!IsFatal(original().invariant)) site = SiteKeepingStart(protocol, best);
    report.story_signature = site.signature;
    if (IsKnownByPlace(original())) return;
    report.signature = site.signature;
    if (site.signature.empty() || shrinker_.budget().IsStopped() ||
        (best.steps.size() > kMaxSteps && !report.shrunk.finished))
      return;
    report.needs = NeededCauses(best, protocol, [this](const scenario::Scenario& other) {
      return shrinker_.FailsUnguarded(other);
    });
    report.signature = SignatureWithCauses(site.signature, *report.needs);
    report.path = site.path;
    report.outline = SignatureWithCauses(site.outline, *report.needs);
  }

 private:
  const Violation& original() const { return shrinker_.violation(); }

  FailureSite InspectSite(const scenario::Scenario& scenario) {
    FailureSite site;
    shrinker_.Inspect([&] { site = SiteOf(shrinker_.protocol(), scenario); });
    return site;
  }

  Shrinker& shrinker_;
  // The end of a sync reveals the bugs of all handlers, so the one that asked for it must stay.
  std::string input_before_sync_;
};

}  // namespace

std::unique_ptr<ShrinkRules> NewSameSiteRules(Shrinker& shrinker) {
  return std::make_unique<SameSiteRules>(shrinker);
}

// Signatures change with releases, and with the marks in the code. `violation` is that of the run
// of `failing`. If that fails in another handler than the entry did, it may be another bug.
void AddCurrentSignatures(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                          const Violation& violation, CorpusEntry& entry) {
  if (IsKnownByPlace(violation)) return;
  const FailureSite site = SiteKeepingStart(protocol, failing);
  if (site.head.empty() || !entry.signature.starts_with(site.head)) return;
  const auto fails = [&](const scenario::Scenario& other) {
    return SignatureOf(violation) == CallKeepingStart(protocol, other, [&] {
             const RunOutcome run =
                 protocol.RunScenario(other, false, {}).value_or(ScenarioResult()).run;
             return run.violation.has_value() ? SignatureOf(*run.violation) : "";
           });
  };
  const std::vector<std::string> needs = NeededCauses(failing, protocol, fails);
  entry.path = site.path;
  for (const std::string& one : {site.signature, site.outline})
    entry.signatures.push_back(SignatureWithCauses(one, needs));
}

}  // namespace internal

bool IsOfSameKind(const CorpusEntry& entry, const FindingReport& report) {
  const Violation& violation = *report.outcome.violation;
  // Without its causes, a finding looks like any other bug that breaks this invariant.
  if (entry.tells_causes && !report.needs.has_value() && !IsKnownByPlace(violation)) return false;
  if (!entry.signatures.empty() && report.needs.has_value()) {
    const std::string own = internal::SignatureWithCauses(report.story_signature, *report.needs);
    return !internal::AreFarApart(entry.path, report.path) &&
           std::ranges::any_of(entry.signatures, [&](const std::string& one) {
             return !one.empty() &&
                    (one == own || one == report.signature || one == report.outline);
           });
  }
  if (entry.signature == report.signature) return true;
  if (entry.invariant != violation.invariant) return false;
  const auto without_lines = [](std::string text) {
    std::erase_if(text, [](char letter) { return letter >= '0' && letter <= '9'; });
    return text;
  };
  if (IsKnownByPlace(violation) &&
      without_lines(entry.signature) == without_lines(report.signature))
    return true;
  return internal::MatchesOldEntry(entry, report);
}

}  // namespace stampede
