#include "stampede/hunt/runs/process_hunt.h"

#include <algorithm>
#include <cstddef>
#include <poll.h>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "stampede/core/text/node_language.h"
#include "stampede/hunt/runs/hunt_job.h"
#include "stampede/replay/process/line_counts.h"
#include "stampede/replay/process/processor_time.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/process/shared_memory.h"

namespace stampede {
namespace {

using Clock = std::chrono::steady_clock;

// A message from a child to its parent, in addition to JobProgress. Each message has one item.
struct JobNews {
  std::vector<Finding> findings = {};
  std::vector<Finding> old_failures = {};
  std::vector<Nondeterminism> nondeterministic = {};
  // Repetitions::unseen and no_second_process.
  std::optional<std::pair<std::vector<std::string>, std::string>> peer = {};
  STAMPEDE_FIELDS(JobNews, findings, old_failures, nondeterministic, peer)
};

// Makes each run in a fork that already has the run's start.
class ForkingWorker final : public RunWorker {
 public:
  explicit ForkingWorker(const SeededRuns& runs) : runs_(runs) {}

  RunOutcome Run(std::uint64_t seed) override {
    const auto make = [&] {
      const auto worker = runs_.NewWorker();
      const RunOutcome outcome = worker->Run(seed);
      return Made{outcome, worker->totals(), worker->StateFingerprint()};
    };
    const auto text = runs_.protocol().CallFromStart(runs_.SpecOf(seed), seed, [&] {
      return internal::ResultText(absl::StatusOr<Made>(make()));
    });
    const Made made = text.has_value() ? internal::ReadResult<Made>(*text).value() : make();
    totals_.Add(made.totals);
    states_ = made.states;
    return made.outcome;
  }
  const RunTotals& totals() const override { return totals_; }
  std::uint64_t StateFingerprint() const override { return states_; }

 private:
  struct Made {
    RunOutcome outcome;
    RunTotals totals;
    std::uint64_t states = 0;
    STAMPEDE_FIELDS(Made, outcome, totals, states)
  };

  const SeededRuns& runs_;
  RunTotals totals_ = runs_.NewWorker()->totals();
  std::uint64_t states_ = 0;
};

// The child's side.
class ChildJob final : public internal::HuntJob::Listener {
 public:
  ChildJob(internal::JobProgress& progress, internal::SharedPeer& peer, int out,
           const ChildLimits& limits)
      : progress_(progress), peer_(peer), out_(out), limits_(limits) {}

  void OnRun() override {
    BoundKeptStandardError();
    LimitMemoryGrowth(limits_.memory);
  }
  void OnFinding(Finding finding) override { Write({.findings = {std::move(finding)}}); }
  void OnOldFailure(Finding finding) override { Write({.old_failures = {std::move(finding)}}); }
  void OnNondeterminism(const Nondeterminism& found) override {
    Write({.nondeterministic = {found}});
  }
  void OnRepeated() override {
    const Repetitions by_peer = peer_.repetitions();
    progress_.second_process = by_peer.second_process;
    std::pair now(by_peer.unseen, by_peer.no_second_process);
    if (now == known_) return;
    known_ = std::move(now);
    Write({.peer = known_});
  }

 private:
  void Write(const JobNews& news) const { WriteToPipe(out_, JsonLine(ToJson(news)) + "\n"); }

  internal::JobProgress& progress_;
  internal::SharedPeer& peer_;
  const int out_;
  const ChildLimits& limits_;
  std::pair<std::vector<std::string>, std::string> known_;  // the peer's state as last sent
};

// The parent's side of the whole hunt.
class ProcessHunt {
 public:
  ProcessHunt(const HuntPlan& plan, const ChildLimits& limits,
              const std::function<std::unique_ptr<RunWorker>()>& new_worker,
              const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer,
              const std::atomic<bool>& stop)
      : plan_(plan),
        limits_(limits),
        new_worker_(new_worker),
        new_peer_(new_peer),
        stop_(stop),
        none_(new_worker()->totals()),
        dealer_(plan, shared_->dealt) {
    if (plan.time.has_value()) deadline_ = Clock::now() + *plan.time;
  }

  absl::StatusOr<HuntResult> Run(const std::function<void(const HuntProgress&)>& progress,
                                 std::chrono::milliseconds interval) {
    jobs_.resize(plan_.jobs);
    for (Job& job : jobs_) {
      if (auto status = Start(job, {}); !status.ok()) return status;
    }
    auto next_progress = Clock::now() + interval;
    while (Attend()) {
      Wait(interval);
      if (plan_.on_tick) plan_.on_tick();
      if (!progress || Clock::now() < next_progress) continue;
      next_progress = Clock::now() + interval;
      progress(Progress());
    }
    if (!failure_.ok()) return failure_;
    result_.core_time = CoreTime();
    result_.interrupted = stop_.load();
    internal::Settle(plan_, shared_->first_finding.load(), result_);
    return std::move(result_);
  }

 private:
  struct Job {
    std::unique_ptr<SharedMemory<internal::JobProgress>> progress =
        std::make_unique<SharedMemory<internal::JobProgress>>();
    std::optional<internal::JobWatch> watch;
    std::unique_ptr<ChildProcess> child;
  };

  // Starts the job's child, which begins with the runs of `span`.
  absl::Status Start(Job& job, const RunRange& span) {
    internal::JobProgress& progress = **job.progress;
    job.watch.emplace(progress, none_);
    auto child = ChildProcess::Start(
        [&](int out) {
          const auto worker = new_worker_();
          const auto peer = new_peer_ ? new_peer_() : nullptr;
          internal::SharedPeer shared_peer(peer.get());
          ChildJob listener(progress, shared_peer, out, limits_);
          internal::HuntJob(plan_, *shared_, dealer_, progress, shared_peer, *worker, new_worker_,
                            listener)
              .Work(span, plan_.begins_with_load ? std::nullopt : deadline_);
        },
        limits_, ChildProcess::StandardError::kKept);
    if (!child.ok()) return child.status();
    job.child = *std::move(child);
    return absl::OkStatus();
  }

  bool IsToEnd() const {
    return stop_.load() || (deadline_.has_value() && Clock::now() >= *deadline_);
  }

  // Checks on all children. Returns false when all have ended and none was replaced.
  bool Attend() {
    if (!stopped_at_.has_value() && IsToEnd()) {
      shared_->stop = true;
      stopped_at_ = Clock::now();
    }
    // Give runs that are nearly done a moment to finish. The program of a node dies with its job,
    // and a tool that measures it would write nothing.
    const bool has_programs = internal::NodesAreExternal();
    const bool is_measured = internal::CountsLines() || (has_programs && !stop_.load());
    const std::chrono::milliseconds patience(is_measured ? 10'000 : stop_.load() ? 50 : 100);
    const bool out_of_patience = stopped_at_.has_value() && Clock::now() - *stopped_at_ > patience;
    bool some = false;
    for (Job& job : jobs_) {
      if (job.child == nullptr) continue;
      // Read the progress before the output, so that the findings of all counted runs are read.
      job.watch->Read(result_.made);
      const bool goes_on = job.child->Watch();
      for (const std::string& line : job.child->TakeLines()) Hear(line);
      if (goes_on) {
        some = true;
        // The user has asked for that load, however long it takes. The hunt's time begins after it.
        const bool has_load = plan_.begins_with_load && (*job.progress)->in_run() &&
                              (*job.progress)->run() == 0 && !stop_.load();
        if (has_load && plan_.time.has_value()) deadline_ = Clock::now() + *plan_.time;
        if (out_of_patience && !has_load) job.child->Kill();
        continue;
      }
      some |= HasNewChild(job);
    }
    return some;
  }

  void Wait(std::chrono::milliseconds interval) const {
    std::vector<pollfd> readable;
    for (const Job& job : jobs_) {
      if (job.child != nullptr) readable.push_back({job.child->out(), POLLIN, 0});
    }
    constexpr std::chrono::milliseconds kMost{25};
    poll(readable.data(), static_cast<nfds_t>(readable.size()),
         static_cast<int>(std::min(interval, kMost).count()));
  }

  void Hear(const std::string& line) {
    const auto json = ParseJson(line);
    JobNews news;
    if (!json.ok() || !FromJson(*json, news).ok()) return;
    for (Finding& finding : news.findings) internal::Keep(plan_, std::move(finding), result_);
    for (const Finding& old : news.old_failures) plan_.on_old_failure(old);
    for (const Nondeterminism& found : news.nondeterministic) internal::Keep(plan_, found, result_);
    if (news.peer.has_value()) {
      std::tie(result_.repetitions.unseen, result_.repetitions.no_second_process) = *news.peer;
    }
  }

  // Handles the end of the job's child. If the child died and the hunt continues, starts a new
  // child and returns true.
  bool HasNewChild(Job& job) {
    const auto child = std::move(job.child);
    job.watch->Read(result_.made);
    job.watch->AddTo(result_.totals, result_.made, result_.repetitions);
    const internal::JobProgress& progress = **job.progress;
    if (!child->death().has_value()) {
      const std::uint64_t run = progress.run();
      if (progress.in_run()) {
        AddUnfinished({run, plan_.SeedOf(run), child->step(), child->at()});
      }
      return false;
    }
    AccountFor(*child->death(), progress);
    if (shared_->stop.load()) return false;
    failure_ = Start(job, job.watch->Left());
    if (!failure_.ok()) shared_->stop = true;
    return failure_.ok();
  }

  // Finds out why a child died by repeating its run alone in a new process.
  void AccountFor(const Death& death, const internal::JobProgress& progress) {
    const bool in_run = progress.in_run();  // false: the child was repeating a run
    const bool repeats = !in_run && plan_.SeedOf(progress.repeated_run) == death.seed;
    const std::uint64_t run = repeats ? progress.repeated_run.load() : progress.run();
    const std::uint64_t seed = in_run ? plan_.SeedOf(run) : death.seed;
    // The run was made, and only its repetition is missing.
    if (!in_run && death.from_outside) return;
    const auto alone = MakeAlone(seed);
    if (!alone.ok() || alone->stopped) {
      if (death.from_outside) return AddUnfinished({run, seed, death.step, death.at});
      // The run does not count as made, so a resumed hunt makes it again.
      Death unconfirmed = death;
      unconfirmed.said +=
          "\nthe hunt ended before this run was repeated alone: earlier runs may be the cause";
      return AddFinding(run, seed, unconfirmed.AsOutcome());
    }
    const std::optional<Death>& again = alone->death;
    if (again.has_value() && again->from_outside) {
      return AddUnfinished({run, seed, death.step, death.at, again->how});
    }
    if (death.from_outside && !again.has_value()) {
      const auto made = internal::ReadResult<Runner::OneRun>(alone->value);
      if (!made.ok()) return AddUnfinished({run, seed, death.step, death.at, death.how});
      result_.made.Add({run, run + 1});
      result_.totals.Add(made->totals);
      if (made->outcome.violation.has_value()) AddFinding(run, seed, made->outcome);
      return;
    }
    if (in_run) {
      result_.made.Add({run, run + 1});
      ++result_.totals.runs;
      result_.totals.events += death.step;
    }
    // The memory of helpers is looked at now and then, so the step of such a death varies.
    const bool is_same = in_run && again.has_value() && again->seed == seed &&
                         again->kind == death.kind &&
                         (again->step == death.step || death.kind == Death::Kind::kMemory);
    if (is_same || death.from_outside) {
      RunOutcome outcome = OutcomeWithout(*again, seed);
      result_.totals.notes.Add(outcome.notes);
      return AddFinding(run, seed, std::move(outcome));
    }
    internal::Keep(plan_, {run, seed, RepeatedIn::kAlone, HowItDiffers(death, again, progress)},
                   result_);
    shared_->Found(run);
  }

  void AddFinding(std::uint64_t run, std::uint64_t seed, RunOutcome outcome) {
    outcome.seed = seed;
    if (plan_.is_old && plan_.is_old(outcome)) return plan_.on_old_failure({run, outcome});
    internal::Keep(plan_, Finding{run, std::move(outcome)}, result_);
    shared_->Found(run);
  }

  // A run that was killed twice ends the hunt as a finding does.
  void AddUnfinished(const UnfinishedRun& unfinished) {
    result_.unfinished.push_back(unfinished);
    if (!unfinished.killed.empty()) shared_->Found(unfinished.run);
  }

  // Calls `call` in a child, which is stopped when the hunt must end.
  absl::StatusOr<CallResult> Call(const std::function<std::string()>& call,
                                  std::vector<FatalStep> fatal_steps = {}) const {
    CallOptions options;
    options.limits = limits_;
    options.stop = [this] { return IsToEnd(); };
    options.fatal_steps = std::move(fatal_steps);
    return CallInChild(call, options);
  }

  absl::StatusOr<CallResult> MakeAlone(std::uint64_t seed,
                                       std::vector<FatalStep> fatal_steps = {}) const {
    const auto make_run = [&] {
      const auto worker = new_worker_();
      const RunOutcome outcome = worker->Run(seed);
      const Runner::OneRun made{outcome, worker->totals()};
      return internal::ResultText(absl::StatusOr<Runner::OneRun>(made));
    };
    return Call(make_run, std::move(fatal_steps));
  }

  // The outcome of the run that died, repeated without its fatal step.
  RunOutcome OutcomeWithout(const Death& death, std::uint64_t seed) const {
    const auto again = MakeAlone(seed, {death.AsFatalStep(1)});
    if (again.ok() && !again->stopped && !again->death.has_value()) {
      auto made = internal::ReadResult<Runner::OneRun>(again->value);
      if (made.ok() && made->outcome.violation.has_value()) return std::move(made->outcome);
    }
    return death.AsOutcome();
  }

  // Describes a death that did not repeat. `alone` is the run's death when made alone, if any.
  std::string HowItDiffers(const Death& death, const std::optional<Death>& alone,
                           const internal::JobProgress& progress) const {
    const std::string ended = death.kind == Death::Kind::kHang ? "did not return" : death.how;
    if (!progress.in_run()) return "on replay, it ended its process (" + ended + ")";
    if (alone.has_value()) {
      return "it ended its process twice, in different ways: " + ended + " at step " +
             std::to_string(death.step) + ", and " + alone->how + " at step " +
             std::to_string(alone->step);
    }
    return "it ended its process (" + ended + ", step " + std::to_string(death.step) +
           "), but not when run alone in a new process; after the " + RunsBefore(progress);
  }

  // Says whether the death recurs when the job's latest runs are repeated in order.
  std::string RunsBefore(const internal::JobProgress& progress) const {
    constexpr std::size_t kMost = 1'024;
    const std::vector<std::uint64_t> latest_runs = progress.LatestRuns(kMost);
    const auto again = Call([&] {
      const auto worker = new_worker_();
      for (const std::uint64_t run : latest_runs) worker->Run(plan_.SeedOf(run));
      return std::string();
    });
    const std::string runs = std::to_string(latest_runs.size() - 1) + " runs that preceded it ";
    if (!again.ok() || again->stopped) return runs + "the run was not repeated";
    return runs + (again->death.has_value() ? "the failure recurs" : "the failure does not recur");
  }

  // Processor time used by this process and its ended children since the hunt began.
  std::chrono::duration<double> CoreTime() const {
    return internal::ProcessorTime(RUSAGE_SELF) + internal::ProcessorTime(RUSAGE_CHILDREN) -
           time_before_;
  }

  HuntProgress Progress() const {
    HuntProgress now{result_.totals, result_.made, result_.findings.size(), result_.repetitions,
                     CoreTime()};
    for (const Job& job : jobs_) {
      if (job.child == nullptr) continue;
      job.watch->AddTo(now.totals, now.made, now.repetitions);
      now.core_time += job.child->ProcessorTime();
      const bool is_repeating = job.child->runs() > 0 && !(*job.progress)->in_run();
      ++(is_repeating ? now.repeating : job.child->step() <= 1 ? now.starting : now.running);
    }
    return now;
  }

  const HuntPlan& plan_;
  const ChildLimits& limits_;
  const std::function<std::unique_ptr<RunWorker>()>& new_worker_;
  const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer_;
  const std::atomic<bool>& stop_;
  const RunTotals none_;  // the totals of zero runs
  const std::chrono::microseconds time_before_ =
      internal::ProcessorTime(RUSAGE_SELF) + internal::ProcessorTime(RUSAGE_CHILDREN);
  std::optional<Clock::time_point> deadline_;
  std::optional<Clock::time_point> stopped_at_;
  SharedMemory<internal::HuntShared> shared_;
  internal::RunDealer dealer_;
  std::vector<Job> jobs_;
  HuntResult result_;
  absl::Status failure_;
};

}  // namespace

absl::StatusOr<HuntResult> HuntInProcesses(
    const HuntPlan& plan, const ChildLimits& limits,
    const std::function<std::unique_ptr<RunWorker>()>& new_worker, const std::atomic<bool>& stop,
    const std::function<void(const HuntProgress&)>& progress, std::chrono::milliseconds interval,
    const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer) {
  return ProcessHunt(plan, limits, new_worker, new_peer, stop).Run(progress, interval);
}

void FitPlanTo(const SeededRuns& runs, HuntPlan& plan) {
  plan.portfolio = runs.is_portfolio();
  plan.branches = runs.StrategyOf(0) == Strategy::kBranches;
  // A run names its start in its configuration.
  plan.shares_starts = runs.SpecOf(0).config != RunSpec().config && runs.protocol().shares_starts();
}

absl::StatusOr<HuntResult> HuntWith(
    const Runner& runner, HuntPlan plan, const SeededRuns& runs, const std::atomic<bool>& stop,
    const std::function<void(const HuntProgress&)>& progress, std::chrono::milliseconds interval,
    const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer) {
  FitPlanTo(runs, plan);
  const auto new_worker = [&runs, forks = plan.shares_starts && !runner.in_process()] {
    return forks ? std::make_unique<ForkingWorker>(runs) : runs.NewWorker();
  };
  if (!runner.in_process()) {
    return HuntInProcesses(plan, *runner.children(), new_worker, stop, progress, interval,
                           new_peer);
  }
  const auto peer = new_peer ? new_peer() : nullptr;
  return Hunt(plan, new_worker, stop, progress, interval, peer.get());
}

std::optional<RunDifference> LocateWith(
    const Runner& runner, const Nondeterminism& found, const SeededRuns& runs,
    const std::function<std::unique_ptr<DeterminismPeer>()>& new_peer,
    const std::function<bool()>& stop) {
  using Difference = std::optional<RunDifference>;
  const auto locate = [&](const Runner&) {
    const auto peer = new_peer ? new_peer() : nullptr;
    return absl::StatusOr<Difference>(Locate(found.run_seed, found.where, runs, peer.get()));
  };
  CallOptions options;
  options.stop = stop;
  return runner.Supervise<Difference>(locate, options).value_or(std::nullopt);
}

}  // namespace stampede
