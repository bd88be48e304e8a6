#include "stampede/hunt/folder/hunt_recorder.h"

#include <algorithm>
#include <map>
#include <utility>

#include "stampede/hunt/runs/hunt_job.h"

namespace stampede {

HuntRecorder::HuntRecorder(HuntFolder* folder, const ProtocolDriver& protocol,
                           std::function<std::string(std::uint64_t)> replay_command)
    : folder_(folder),
      protocol_(protocol),
      replay_command_(std::move(replay_command)),
      start_(std::chrono::steady_clock::now()) {
  if (folder != nullptr) before_ = folder->before().state;
  totals_before_ = TotalsOf(before_.counts, protocol);
  state_.growth = before_.growth;
}

void HuntRecorder::Note(const absl::Status& status) {
  if (unwritten_.ok()) unwritten_ = status;
}

void HuntRecorder::SetConditions(HuntConditions conditions) {
  conditions.was_interrupted |= state_.conditions.has_value() && state_.conditions->was_interrupted;
  if (state_.conditions == conditions) return;
  state_.conditions = std::move(conditions);
  if (state_.ended && folder_ != nullptr) Note(folder_->Update(state_));
}

void HuntRecorder::AddShrinking(std::chrono::duration<double> real_time,
                                std::chrono::duration<double> core_time) {
  state_.seconds += real_time.count();
  state_.shrink_seconds += real_time.count();
  state_.core_seconds += core_time.count();
  if (folder_ != nullptr) Note(folder_->Update(state_));
}

void HuntRecorder::OnFinding(const Finding& finding, std::string role,
                             std::optional<StoredLimits> limits) {
  if (folder_ == nullptr) return;
  RecordedFinding recorded = Record(finding, replay_command_(finding.outcome.seed));
  recorded.role = std::move(role);
  recorded.limits = limits;
  recorded.replay_command += internal::AsArguments(limits);
  Note(folder_->Add(recorded));
}

void HuntRecorder::OnNondeterminism(const Nondeterminism& found) {
  if (folder_ == nullptr) return;
  Note(folder_->Add(Record(found, replay_command_(found.run_seed))));
}

void HuntRecorder::Grow(std::uint64_t runs, std::uint64_t covered) {
  if (runs > 0 && (state_.growth.empty() || covered > state_.growth.back().second)) {
    state_.growth.emplace_back(runs, covered);
  }
}

HuntState HuntRecorder::StateAt(const RunTotals& totals, const RunRanges& made,
                                std::uint64_t findings, const Repetitions& repetitions,
                                std::chrono::duration<double> core_time) {
  RunTotals all = totals_before_;
  all.Add(totals);
  Grow(all.runs, CoveredBy(all));
  HuntState state = state_;
  state.time = UtcNow();
  state.seconds = before_.seconds +
                  std::chrono::duration<double>(std::chrono::steady_clock::now() - start_).count();
  state.core_seconds = before_.core_seconds + core_time.count();
  state.shrink_seconds = before_.shrink_seconds;
  state.made = before_.made;
  state.made.Add(made);
  state.counts = CountsOf(all, protocol_);
  state.findings = findings;
  state.repeated_runs = before_.repeated_runs + repetitions.same_process;
  state.repeated_in_second_process =
      before_.repeated_in_second_process + repetitions.second_process;
  state.repetition_seconds = before_.repetition_seconds + repetitions.time.count();
  state.second_opinions = before_.second_opinions + repetitions.second_opinions;
  // A resumed hunt may have nothing left to repeat.
  const bool has_repeated = repetitions.same_process > 0 || before_.repeated_runs == 0;
  state.no_second_process =
      has_repeated ? repetitions.no_second_process : before_.no_second_process;
  state.same_in_second_process = has_repeated ? repetitions.unseen : before_.same_in_second_process;
  state.unfinished = before_.unfinished;
  return state;
}

void HuntRecorder::OnProgress(const HuntProgress& now) {
  RunTotals all = totals_before_;
  all.Add(now.totals);
  Grow(all.runs, CoveredBy(all));
  if (folder_ == nullptr || !folder_->IsUpdateDue()) return;
  Note(folder_->Update(StateAt(now.totals, now.made, before_.findings + now.findings,
                               now.repetitions, now.core_time)));
}

void HuntRecorder::End(const HuntPlan& plan, HuntResult& result) {
  std::map<std::uint64_t, Finding> findings;
  std::map<std::uint64_t, Nondeterminism> nondeterministic;
  if (folder_ != nullptr) {
    for (const RecordedFinding& each : folder_->before().findings) {
      if (each.outcome.has_value()) findings[each.run] = {each.run, *each.outcome};
      if (each.nondeterminism.has_value()) nondeterministic[each.run] = *each.nondeterminism;
    }
  }
  // A run that was found again after a kill counts once.
  for (Finding& finding : result.findings) findings[finding.run] = std::move(finding);
  for (Nondeterminism& found : result.nondeterministic) {
    nondeterministic[found.run] = std::move(found);
  }
  result.findings.clear();
  result.nondeterministic.clear();
  for (auto& [run, finding] : findings) result.findings.push_back(std::move(finding));
  for (auto& [run, found] : nondeterministic) result.nondeterministic.push_back(std::move(found));
  std::uint64_t first = ~std::uint64_t{0};
  if (!findings.empty()) first = findings.begin()->first;
  if (!nondeterministic.empty()) first = std::min(first, nondeterministic.begin()->first);
  internal::Settle(plan, first, result);
  state_ =
      StateAt(result.totals, result.made, findings.size(), result.repetitions, result.core_time);
  state_.ended = true;
  if (state_.conditions.has_value()) state_.conditions->was_interrupted = result.interrupted;
  std::vector<UnfinishedRun>& unfinished = state_.unfinished;
  std::erase_if(unfinished, [&](const UnfinishedRun& before) {
    return state_.made.Contains(before.run) ||
           std::any_of(result.unfinished.begin(), result.unfinished.end(),
                       [&](const UnfinishedRun& now) { return now.run == before.run; });
  });
  unfinished.insert(unfinished.end(), result.unfinished.begin(), result.unfinished.end());
  result.unfinished = unfinished;
  result.totals.Add(totals_before_);
  result.made = state_.made;
  result.repetitions.same_process = state_.repeated_runs;
  result.repetitions.second_process = state_.repeated_in_second_process;
  result.repetitions.second_opinions = state_.second_opinions;
  result.repetitions.time = std::chrono::duration<double>(state_.repetition_seconds);
  if (folder_ != nullptr) Note(folder_->Update(state_));
}

}  // namespace stampede
