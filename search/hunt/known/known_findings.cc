#include "stampede/hunt/known/known_findings.h"

#include <algorithm>

#include "stampede/hunt/known/groups_by_site.h"
#include "stampede/hunt/known/same_site.h"
#include "stampede/replay/regression/regression.h"

namespace stampede {
namespace {

// Gives a report that was not shrunk the scenario of its whole run.
absl::Status AddWholeScenario(FindingReport& report, const SeededRuns& runs,
                              const RunExecutor& executor) {
  const Violation& violation = *report.outcome.violation;
  const Vocabulary vocabulary = runs.protocol().vocabulary();
  const auto record = [&] {
    scenario::Scenario whole;
    RunOutputs outputs;
    outputs.scenario = &whole;
    runs.Record(report.outcome.seed, outputs);
    return WriteScenario(internal::AsRegressionTest(runs.protocol(), whole, violation), vocabulary,
                         "");
  };
  CallOptions call;
  call.known_violation = violation.invariant;
  const auto called = executor.Call(record, call);
  if (!called.ok()) return called.status();
  const auto whole = ParseScenario(called->value, vocabulary);
  if (!whole.ok())
    return absl::UnavailableError("the corpus cannot store this run: " + report.replay_command);
  const auto replayed = executor.RunScenario(runs.protocol(), *whole, {});
  if (const std::string mismatch =
          ReplayMismatch(report.outcome, replayed.value_or(ScenarioResult()).run);
      !mismatch.empty())
    return absl::InternalError("the corpus cannot store this run: " + mismatch + " of `" +
                               report.replay_command + "`");
  report.scenario = called->value;
  report.scenario_steps.resize(whole->steps.size());
  return absl::OkStatus();
}

}  // namespace

absl::Status KnownFindings::Run(const ChildLimits& limits, const std::atomic<bool>& stop,
                                const std::function<void(const CorpusVerdict&)>& on_verdict) {
  if (setup_.corpus.empty()) return absl::OkStatus();
  const auto entries = ReadCorpus(setup_.corpus, std::string(setup_.protocol->name()));
  if (!entries.ok()) return entries.status();
  for (const CorpusEntry& entry : *entries) {
    earlier_.insert(entry.id);
    if (entry.defect != setup_.defect || stop) continue;
    CorpusVerdict verdict =
        RunEntry(setup_.corpus, entry, *setup_.protocol, limits,
                 /*searches=*/true, internal::AddCurrentSignatures, setup_.is_old);
    ++results_.entries_run;
    // Another bug often breaks the same invariant, also in the long run of the entry's trace.
    const bool is_back = verdict.fails && !verdict.is_of_trace && !entry.fixed.empty();
    verdict.is_old &= !is_back;
    if (verdict.fails && verdict.decisions == 0 && !is_back && !verdict.is_old)
      known_[entry.id] = verdict.entry;
    if (StillFails(verdict)) {
      const bool is_allowed = setup_.allow_known && verdict.fails && !is_back;
      results_.failing.push_back(
          {entry.id, ShowVerdict(verdict), is_allowed || verdict.is_old, verdict.is_old});
    }
    if ((verdict.is_of_trace || !StillFails(verdict)) && verdict.is_conclusive() &&
        entry.fixed.empty())
      unwritten_.Update(MarkAsFixed(setup_.corpus, entry));
    on_verdict(verdict);
  }
  return absl::OkStatus();
}

bool KnownFindings::Stop(HuntPlan& plan) const {
  if (setup_.allow_known && !known_.empty()) {
    plan.keep_going = true;
    plan.most_findings = ~std::size_t{0};
  }
  if (known_.empty() || plan.keep_going || setup_.allow_known) return false;
  plan.runs = 0;
  return true;
}

std::unique_ptr<FindingGroups> KnownFindings::NewGroups(FindingGroups::Setup setup) const {
  if (setup_.corpus.empty()) return std::make_unique<FindingGroups>(std::move(setup));
  return std::make_unique<internal::GroupsBySite>(std::move(setup));
}

void KnownFindings::PutNewFirst(std::vector<FindingGroups::Group>& groups) {
  for (FindingGroups::Group& group : groups) {
    for (const auto& [id, entry] : known_) {
      if (!IsOfSameKind(entry, group.report)) continue;
      group.id = *matched_.insert(id).first;
      break;
    }
  }
  std::stable_partition(groups.begin(), groups.end(),
                        [this](const FindingGroups::Group& group) { return !Knows(group.id); });
}

absl::Status KnownFindings::Add(const FindingGroups::Group& group, const SeededRuns& runs,
                                const RunExecutor& executor) {
  if (Knows(group.id)) {
    if (setup_.allow_known) results_.allowed_runs.insert(group.runs.begin(), group.runs.end());
    return absl::OkStatus();
  }
  const auto is_kept = [&group](const auto& known) {
    return known.second.run_seed == group.report.outcome.seed &&
           known.second.signature == group.report.signature;
  };
  // The entry's own run is known even if it was not shrunk. Others of its group may be other bugs.
  const bool is_same_run = std::ranges::any_of(known_, is_kept);
  if (is_same_run && setup_.allow_known) results_.allowed_runs.insert(group.report.run.value_or(0));
  if (setup_.corpus.empty() || is_same_run) return absl::OkStatus();
  FindingReport report = group.report;
  if (report.scenario.empty()) {
    if (auto status = AddWholeScenario(report, runs, executor); !status.ok()) return status;
  }
  CorpusEntry entry;
  entry.protocol = std::string(setup_.protocol->name());
  entry.defect = setup_.defect;
  // An earlier entry of this kind guards a bug that was fixed, and must stay.
  entry.id = GroupId(report.signature);
  while (earlier_.contains(entry.id)) entry.id = GroupId(entry.id);
  return AddToCorpus(setup_.corpus, std::move(entry), report).status();
}

bool KnownFindings::Allows(const FindingGroups::Group& group) const {
  return std::ranges::all_of(
      group.runs, [this](std::uint64_t run) { return results_.allowed_runs.contains(run); });
}

}  // namespace stampede
