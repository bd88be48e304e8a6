#include "stampede/hunt/baseline/baseline_hunt.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/hunt/baseline/failure_rates.h"
#include "stampede/hunt/baseline/old_failures.h"

namespace stampede::internal {
namespace {

using RowStatus = FailureRow::Status;

// Reducing a run costs as much as hundreds of runs. Examining suspects ends once it has cost this
// many times the events of the hunt, which the rows share. So that a sample means something, each
// row gets a few suspects in any case.
constexpr std::uint64_t kCostOfExamining = 2;
constexpr std::uint64_t kMinExaminedPerRow = 3;
constexpr std::uint64_t kMaxExaminedPerRow = 50;
constexpr std::size_t kMaxExaminedRows = 10;
constexpr std::size_t kMaxRepeatedOld = 20;  // of a row, after a resume
// The hunt pauses after this many suspects, then after ten times as many, and so on.
constexpr std::size_t kSuspectsOfFirstRound = 10;
constexpr std::size_t kMaxSuspects = 1'000;  // of a round, and in memory for a row

// Keeps the failures of a hunt, and makes the experiments that decide the status of their rows.
class RowJudge {
 public:
  RowJudge(OldFailures& baseline, const BaselineHuntSetup& setup)
      : baseline_(baseline), setup_(setup), rows_(setup.rows) {}

  // Repeats the stored suspects from before a resume.
  absl::Status Restore() {
    for (FailureRow& row : rows_) {
      // The build that stored the row may have named its failure differently.
      if (row.example.violation.has_value()) row.name = RowOf(*row.example.violation);
      // A killed hunt may have heard of runs that it had not counted yet, and now makes again.
      std::erase_if(row.stored, [&](const FailureRow::Run& run) {
        if (setup_.plan.made.Contains(run.run)) return false;
        --row.failures;
        row.old_by_seed -= run.is_old ? 1 : 0;
        return true;
      });
      for (const FailureRow::Run& run : row.stored) {
        if (run.is_old && old_to_repeat_.count(row.name) < kMaxRepeatedOld)
          old_to_repeat_.emplace(row.name, run);
        if (run.is_old || baseline_.is_stopped()) continue;
        auto made = baseline_.runner().MakeRun(setup_.runs, run.run_seed);
        if (!made.ok()) return made.status();
        if (made->outcome.violation.has_value())
          kept_[row.name].suspects[run.run] = std::move(made->outcome);
      }
    }
    std::erase_if(rows_, [](const FailureRow& row) { return row.failures == 0; });
    return absl::OkStatus();
  }

  void Add(const Finding& finding, bool is_old) {
    const std::string name = RowOf(*finding.outcome.violation);
    auto row = std::ranges::find(rows_, name, &FailureRow::name);
    if (row == rows_.end())
      row =
          rows_.insert(row, {.name = name, .status = RowStatus::kOld, .example = finding.outcome});
    ++row->failures;
    row->old_by_seed += is_old ? 1 : 0;
    if (!is_old && row->status == RowStatus::kOld) row->status = RowStatus::kNotCompared;

    std::vector<FailureRow::Run>& stored = row->stored;
    const auto place = std::ranges::upper_bound(stored, finding.run, {}, &FailureRow::Run::run);
    if (place == stored.begin()) row->example = finding.outcome;
    stored.insert(place, {finding.run, finding.outcome.seed, is_old});
    std::size_t alike = 0;
    std::erase_if(stored, [&](const FailureRow::Run& run) {
      return run.is_old == is_old && ++alike > FailureRow::kMaxStored;
    });
    Outcomes& kept = is_old ? kept_[name].old : kept_[name].suspects;
    kept[finding.run] = finding.outcome;
    if (kept.size() > kMaxSuspects) kept.erase(std::prev(kept.end()));
  }

  struct Judgment {
    std::vector<Finding> of_new_rows;
    std::vector<Finding> in_doubt;  // one of each such row
  };
  // Decides the rows after `runs` runs. Without keep_going, no row is decided after a new one, and
  // the result has at most one finding.
  Judgment Judge(std::uint64_t runs) {
    const auto known = own_rows_;
    Judgment judgment = JudgeInTurn(runs);
    // A row in doubt may have counted crashes that a later row has shown to be its own.
    return judgment.in_doubt.empty() || own_rows_ == known ? judgment : JudgeInTurn(runs);
  }

 private:
  using Outcomes = std::map<std::uint64_t, RunOutcome>;  // by run
  struct Kept {
    Outcomes old;
    Outcomes suspects;
  };
  struct BaselineFailure {
    std::uint64_t index = 0;  // among the baseline's runs
    std::string row;
    std::string without_line;  // see FailureInAnyBuild()
    std::string without_location;
    Time end;
  };

  // A directory does not keep when its old failures ended their runs, which RatesOf() needs.
  void RepeatOldFailures() {
    for (const auto& [row, run] : std::exchange(old_to_repeat_, {})) {
      if (baseline_.is_stopped()) return;
      setup_.on_judging();
      auto made = baseline_.runner().MakeRun(setup_.runs, run.run_seed);
      if (made.ok() && made->outcome.violation.has_value())
        kept_[row].old[run.run] = std::move(made->outcome);
    }
  }

  Judgment JudgeInTurn(std::uint64_t runs) {
    std::vector<FailureRow*> open;
    for (FailureRow& row : rows_) {
      row.runs = runs;
      if (row.failures > row.old_by_seed && !row.stored.empty()) open.push_back(&row);
    }
    if (!open.empty()) RepeatOldFailures();
    // The rows that the baseline is least known to have come first.
    std::ranges::sort(open, {}, [](const FailureRow* row) {
      return std::pair(row->old_by_seed > 0, row->stored.front().run);
    });
    const bool keeps_going = setup_.plan.keep_going;
    Judgment judgment;
    for (std::size_t i = 0; i < open.size(); ++i) {
      FailureRow& row = *open[i];
      const std::optional<std::uint64_t> shown = Decide(row, i < kMaxExaminedRows, open.size());
      if (!shown.has_value()) continue;
      const Outcomes& suspects = kept_[row.name].suspects;
      row.example = suspects.at(*shown);
      if (row.status != RowStatus::kNew) {
        if (keeps_going || judgment.in_doubt.empty())
          judgment.in_doubt.push_back({*shown, row.example});
        continue;
      }
      if (!keeps_going) return {{{*shown, row.example}}, {}};
      for (auto next = suspects.find(*shown); next != suspects.end(); ++next) {
        if (!IsExcused(next->first)) judgment.of_new_rows.push_back({next->first, next->second});
      }
    }
    return judgment;
  }

  // Sets the row's status and its evidence. Unless it is old, returns a run to show.
  std::optional<std::uint64_t> Decide(FailureRow& row, bool may_examine, std::size_t open_rows) {
    // A new row stays new, since its findings are reported already.
    for (const auto& [run, outcome] : kept_[row.name].suspects) {
      if (row.status == RowStatus::kNew && outcome.seed == row.example.seed) return run;
    }
    row.status = RowStatus::kNotCompared;
    if (kept_[row.name].suspects.empty()) return std::nullopt;  // another build had found them
    // About this many failures give a rate exactly enough.
    constexpr std::uint64_t kEnough = 100;
    const std::uint64_t step =
        std::max<std::uint64_t>(1, row.runs * std::min(row.failures, kEnough) / row.failures);
    Count(row, step);
    const std::uint64_t events_of_run =
        step < events_before_.size() ? events_before_[step] / step : 0;
    const Sample sample =
        may_examine ? ExamineSample(row, kCostOfExamining * row.runs * events_of_run / open_rows)
                    : Sample{kept_[row.name].suspects.begin()->first};
    CountsSay said = CountsSay::kCannotTell;
    for (std::uint64_t runs = step; sample.has_failed && Count(row, runs); runs += step) {
      said = WhatCountsSay(RatesOf(row), WhatBaselineFails(row));
      if (said != CountsSay::kCountMore) break;
    }
    if (baseline_.is_stopped()) return std::nullopt;
    if (!baseline_.error().ok()) {  // it excuses nothing more
      row.status = sample.next.has_value() ? RowStatus::kNew : RowStatus::kOld;
    } else if (sample.has_failed) {
      row.status = said == CountsSay::kNew ? RowStatus::kNew : RowStatus::kCannotTell;
    } else {
      // The sample speaks for the other failures only if there are no more than before.
      Count(row, step);
      const bool is_old = !sample.next.has_value() || (may_examine && !RatesOf(row).HasRisen());
      row.status = is_old ? RowStatus::kOld : RowStatus::kCannotTell;
      for (std::uint64_t runs = step; !is_old && Count(row, runs); runs += step) {
        said = WhatCountsSayDespiteSample(RatesOf(row));
        if (said != CountsSay::kCountMore) break;
      }
      if (baseline_.is_stopped()) return std::nullopt;
      if (said == CountsSay::kNew) row.status = RowStatus::kNew;
    }
    if (row.status == RowStatus::kNew) row.doubtful.clear();
    return row.status == RowStatus::kOld ? std::nullopt : sample.next;
  }

  struct Sample {
    std::optional<std::uint64_t> next;  // the first suspect that is not known to be old
    bool has_failed = false;            // it was examined
  };
  Sample ExamineSample(FailureRow& row, std::uint64_t max_events) {
    row.examined = row.excused = 0;
    std::uint64_t events = 0;
    for (const auto& [run, outcome] : InOrderOfSample(kept_[row.name].suspects)) {
      const bool is_enough =
          row.examined >= (events < max_events ? kMaxExaminedPerRow : kMinExaminedPerRow);
      if (is_enough || baseline_.is_stopped()) return {run};
      setup_.on_judging();
      if (!examined_.contains(run)) examined_[run] = baseline_.Examine(setup_.runs, *outcome);
      const OldFailures::Examination& result = examined_[run];
      ++row.examined;
      if (!result.on_baseline.has_value()) return {run, true};
      ++row.excused;
      events += result.events;
      own_rows_[RowOf(*result.on_baseline)].insert(row.name);
    }
    return {};
  }

  // Another bug often fails in another handler, so the handlers take turns.
  static std::vector<std::pair<std::uint64_t, const RunOutcome*>> InOrderOfSample(
      const Outcomes& suspects) {
    std::map<std::string, std::size_t> seen;
    std::multimap<std::size_t, std::pair<std::uint64_t, const RunOutcome*>> by_turn;
    for (const auto& [run, outcome] : suspects)
      by_turn.emplace(seen[outcome.violation->handler]++, std::pair(run, &outcome));
    std::vector<std::pair<std::uint64_t, const RunOutcome*>> ordered;
    for (const auto& [turn, suspect] : by_turn) ordered.push_back(suspect);
    return ordered;
  }

  bool IsExcused(std::uint64_t run) const {
    const auto result = examined_.find(run);
    return result != examined_.end() && result->second.on_baseline.has_value();
  }

  // Sets the row's counts to those of the baseline's first `runs` runs, which have the seeds of the
  // hunt's runs and of those that would follow. Returns false if they cannot be made.
  bool Count(FailureRow& row, std::uint64_t runs) {
    constexpr std::uint64_t kMaxBatch = 2'000;
    while (counted() < runs) {
      setup_.on_judging();
      std::vector<std::uint64_t> seeds;
      for (std::uint64_t i = counted(); i < std::min(runs, counted() + kMaxBatch); ++i)
        seeds.push_back(setup_.plan.SeedOf(setup_.plan.first + i));
      const auto outcomes = baseline_.RunSeeds(setup_.runs.protocol(), seeds, setup_.plan.jobs);
      if (!outcomes.ok()) return false;
      for (const RunOutcome& outcome : *outcomes) NoteBaselineRun(outcome);
    }
    row.baseline_runs = runs;
    row.baseline_failures = static_cast<std::uint64_t>(
        std::ranges::count_if(baseline_failures_, [&](const BaselineFailure& failure) {
          return failure.index < runs && IsOfRow(failure, row);
        }));
    return true;
  }

  bool IsOfRow(const BaselineFailure& failure, const FailureRow& row) const {
    if (failure.row == row.name) return true;
    const auto own = own_rows_.find(failure.row);
    if (own != own_rows_.end()) return own->second.contains(row.name);
    // What follows is unproven. It may put a row in doubt, but must not help it to count as old.
    if (row.excused > 0 && row.excused == row.examined) return false;
    // A crash at another line may be this one. So may any of its type that this build never shows,
    // since its code may have been renamed or moved.
    return failure.without_line == FailureInAnyBuild(row.example.violation) ||
           (!failure.without_location.empty() &&
            failure.without_location == FailureWithoutLocation(*row.example.violation) &&
            std::ranges::count(rows_, failure.row, &FailureRow::name) == 0);
  }

  void NoteBaselineRun(const RunOutcome& outcome) {
    const std::uint64_t index = counted();
    events_before_.push_back(events_before_.back() + outcome.steps);
    if (!outcome.violation.has_value()) return;
    const std::string row = RowOf(*outcome.violation);
    baseline_failures_.push_back({index, row, FailureInAnyBuild(outcome.violation),
                                  FailureWithoutLocation(*outcome.violation), outcome.end});
    for (const auto& [name, kept] : kept_) {
      if (kept.old.contains(setup_.plan.first + index)) own_rows_[row].insert(name);
    }
  }

  std::uint64_t counted() const { return events_before_.size() - 1; }

  FailureRates RatesOf(const FailureRow& row) const {
    FailureRates rates = {row.failures, row.runs, row.baseline_failures, row.baseline_runs};
    // A run that has gone on for longer than any failure of this row has had its chance.
    Time latest = row.example.end;
    for (const auto& [run, outcome] : kept_.at(row.name).suspects)
      latest = std::max(latest, outcome.end);
    for (const FailureRow& other : rows_) {
      if (&other != &row) rates.masked += CountFailuresUntil(latest, other);
    }
    for (const BaselineFailure& failure : baseline_failures_) {
      rates.baseline_masked +=
          failure.index < row.baseline_runs && failure.end <= latest && !IsOfRow(failure, row) ? 1
                                                                                               : 0;
    }
    return rates;
  }

  // An estimate from the outcomes that are kept.
  std::uint64_t CountFailuresUntil(Time latest, const FailureRow& row) const {
    const auto kept = kept_.find(row.name);
    if (kept == kept_.end()) return 0;
    std::uint64_t all = 0;
    std::uint64_t early = 0;
    for (const Outcomes* outcomes : {&kept->second.old, &kept->second.suspects}) {
      all += outcomes->size();
      for (const auto& [run, outcome] : *outcomes) early += outcome.end <= latest ? 1U : 0U;
    }
    return all == 0 ? 0 : row.failures * early / all;
  }

  BaselineFails WhatBaselineFails(const FailureRow& row) const {
    const auto has_old = [](const FailureRow& one) { return one.old_by_seed + one.excused > 0; };
    if (row.baseline_failures > 0 || has_old(row)) return BaselineFails::kThisRow;
    const bool has_others =
        std::ranges::any_of(rows_, has_old) ||
        (!baseline_failures_.empty() && baseline_failures_.front().index < row.baseline_runs);
    return has_others ? BaselineFails::kOtherRows : BaselineFails::kNothing;
  }

  OldFailures& baseline_;
  const BaselineHuntSetup& setup_;
  std::vector<FailureRow>& rows_;
  std::map<std::string, Kept> kept_;                            // by row
  std::multimap<std::string, FailureRow::Run> old_to_repeat_;   // likewise, from before a resume
  std::map<std::uint64_t, OldFailures::Examination> examined_;  // by run
  // For each run of the baseline, and at the end, the events of all earlier ones.
  std::vector<std::uint64_t> events_before_ = {0};
  std::vector<BaselineFailure> baseline_failures_;  // in those runs
  // For a row of the baseline, the rows in which this build fails the same runs alike. They have
  // other names after a rename, or if a line has moved.
  std::map<std::string, std::set<std::string>> own_rows_;
};

// For a HuntResult or a HuntProgress.
template <class Round>
void AddEarlierRounds(const HuntResult& earlier, Round& round) {
  if (earlier.made.empty()) return;
  round.totals.Add(earlier.totals);
  round.made.Add(earlier.made);
  round.core_time += earlier.core_time;
  Repetitions& sum = round.repetitions;
  if (sum.same_process == 0) {
    sum.no_second_process = earlier.repetitions.no_second_process;
    sum.unseen = earlier.repetitions.unseen;
  }
  sum.same_process += earlier.repetitions.same_process;
  sum.second_process += earlier.repetitions.second_process;
  sum.second_opinions += earlier.repetitions.second_opinions;
  sum.time += earlier.repetitions.time;
}

}  // namespace

absl::StatusOr<HuntResult> HuntWithBaseline(OldFailures& baseline, const BaselineHuntSetup& setup) {
  using Clock = std::chrono::steady_clock;
  RowJudge judge(baseline, setup);
  if (absl::Status status = judge.Restore(); !status.ok()) return status;
  const auto has_new_row = [&] {
    return std::ranges::count(setup.rows, RowStatus::kNew, &FailureRow::status) > 0;
  };
  HuntPlan rest = setup.plan;
  rest.keep_going = true;
  rest.is_old = [&](const RunOutcome& run) { return baseline.FailsSeed(setup.runs, run); };
  rest.on_finding = [&](const Finding& finding) { judge.Add(finding, /*is_old=*/false); };
  rest.on_old_failure = [&](const Finding& old) { judge.Add(old, /*is_old=*/true); };
  if (has_new_row() && !setup.plan.keep_going) rest.runs = 0;

  HuntResult all;
  const auto make_round = [&](std::uint64_t runs, std::size_t suspects) {
    HuntPlan round = rest;
    round.runs = runs;
    round.most_findings = suspects;
    const Clock::time_point start = Clock::now();
    auto made = setup.make_runs(round, [&](HuntProgress now) {
      AddEarlierRounds(all, now);
      now.findings = 0;
      setup.progress(now);
    });
    if (!made.ok()) return made.status();
    if (rest.time.has_value())
      *rest.time -= std::chrono::ceil<std::chrono::milliseconds>(Clock::now() - start);
    rest.made.Add(made->made);
    AddEarlierRounds(all, *made);
    made->nondeterministic.insert(made->nondeterministic.begin(), all.nondeterministic.begin(),
                                  all.nondeterministic.end());
    all = *std::move(made);
    return absl::OkStatus();
  };
  const auto can_continue = [&] {
    return !baseline.is_stopped() && all.unfinished.empty() && !rest.ToMake().empty() &&
           (!rest.time.has_value() || rest.time->count() > 0);
  };

  std::map<std::uint64_t, Finding> findings;  // by run
  const auto report = [&](Finding finding) {
    if (findings.contains(finding.run)) return;
    if (setup.plan.on_finding) setup.plan.on_finding(finding);
    findings[finding.run] = std::move(finding);
  };
  RowJudge::Judgment judgment;
  for (std::size_t suspects = kSuspectsOfFirstRound;;
       suspects = std::min(10 * suspects, kMaxSuspects)) {
    const std::uint64_t made_before = rest.made.size();
    absl::Status status = make_round(rest.runs, suspects);
    // Jobs pause at different runs. The first suspect must not depend on their number.
    if (status.ok() && can_continue() && !rest.made.empty()) {
      const std::uint64_t end = rest.made.ranges().back().to;
      if (rest.ToMake().ranges().front().from < end)
        status = make_round(end - rest.first, kMaxSuspects);
    }
    if (!status.ok()) return status;
    judgment = judge.Judge(std::max<std::uint64_t>(rest.made.size(), 1));
    for (Finding& finding : judgment.of_new_rows) {
      if (findings.size() < std::max<std::size_t>(setup.plan.most_findings, 1))
        report(std::move(finding));
    }
    const std::size_t found = all.nondeterministic.size();
    const bool has_enough = setup.plan.keep_going
                                ? findings.size() + found >= setup.plan.most_findings
                                : has_new_row() || found > 0;
    if (has_enough || !can_continue() || rest.made.size() == made_before) break;
  }
  for (Finding& finding : judgment.in_doubt) {
    std::ranges::find(setup.rows, RowOf(*finding.outcome.violation), &FailureRow::name)
        ->doubtful.insert(finding.run);
    report(std::move(finding));
  }
  all.interrupted = baseline.is_stopped();
  all.findings.clear();
  for (auto& [run, finding] : findings) all.findings.push_back(std::move(finding));
  return all;
}

}  // namespace stampede::internal
