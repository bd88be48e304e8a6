#include "stampede/hunt/runs/hunt.h"

#include <algorithm>
#include <future>
#include <mutex>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/hunt/runs/hunt_job.h"
#include "stampede/replay/process/processor_time.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

using Clock = std::chrono::steady_clock;

// What a thread needs for its job.
struct ThreadJob {
  explicit ThreadJob(const std::function<std::unique_ptr<RunWorker>()>& new_worker)
      : worker(new_worker()), watch(progress, worker->totals()) {}

  const std::unique_ptr<RunWorker> worker;
  internal::JobProgress progress;
  internal::JobWatch watch;
};

// Collects the findings of all jobs for the calling thread.
class FoundByThreads final : public internal::HuntJob::Listener {
 public:
  void OnFinding(Finding finding) override {
    const std::lock_guard lock(mutex_);
    findings_.push_back(std::move(finding));
  }
  void OnOldFailure(Finding finding) override {
    const std::lock_guard lock(mutex_);
    old_failures_.push_back(std::move(finding));
  }
  void OnNondeterminism(const Nondeterminism& found) override {
    const std::lock_guard lock(mutex_);
    nondeterministic_.push_back(found);
  }
  void MoveTo(const HuntPlan& plan, HuntResult& result) {
    const std::lock_guard lock(mutex_);
    for (Finding& finding : findings_) internal::Keep(plan, std::move(finding), result);
    for (const Nondeterminism& found : nondeterministic_) internal::Keep(plan, found, result);
    for (const Finding& old : old_failures_) plan.on_old_failure(old);
    findings_.clear();
    old_failures_.clear();
    nondeterministic_.clear();
  }

 private:
  std::mutex mutex_;
  std::vector<Finding> findings_;
  std::vector<Finding> old_failures_;
  std::vector<Nondeterminism> nondeterministic_;
};

}  // namespace

bool IsRepeated(const HuntPlan& plan, std::uint64_t run) {
  if (plan.repeat_every == 0) return false;
  // A load is too dear to make three times.
  if (run < plan.repeat_every)
    return run == (plan.begins_with_load && plan.repeat_every > 1 ? 1 : 0);
  // One run of each block, at a varying position, because jobs take runs in turns.
  const std::uint64_t block = run / plan.repeat_every;
  // Most nondeterminism shows in the first repetitions, and a long hunt still makes thousands.
  if (plan.repeat_rate_falls && block % std::clamp<std::uint64_t>(block / 10, 1, 10) != 0)
    return false;
  return run % plan.repeat_every ==
         Below(Draw(SubKey(plan.seed, "repeated runs"), block), plan.repeat_every);
}

std::uint64_t HuntPlan::SeedOf(std::uint64_t run) const {
  const Strategy only = branches ? Strategy::kBranches : Strategy::kSwarm;
  std::uint64_t of_run = portfolio ? RunSeedInPortfolio(seed, run) : RunSeed(seed, run, only);
  if (portfolio && begins_with_load && run == 0)
    of_run = SeedNaming(Strategy::kMarathons, RunSeed(seed, run));
  if (!shares_starts) return of_run;
  // Each job pays for each start, so later starts get more runs: 32, 96, 160 and so on.
  std::uint64_t start = 0;
  while ((start + 1) * (start + 1) <= run / 32) ++start;
  return (of_run & ~kStartBits) | (Draw(SubKey(seed, "start"), start) & kStartBits);
}

RunRanges HuntPlan::ToMake() const {
  const std::uint64_t beyond = ~std::uint64_t{0} - first;
  return RunRanges(RunRange{first, first + std::min(runs, beyond)}).Without(made);
}

HuntResult Hunt(const HuntPlan& plan, const std::function<std::unique_ptr<RunWorker>()>& new_worker,
                const std::atomic<bool>& stop,
                const std::function<void(const HuntProgress&)>& progress,
                std::chrono::milliseconds interval, DeterminismPeer* peer) {
  std::vector<std::unique_ptr<ThreadJob>> jobs;
  for (unsigned i = 0; i < plan.jobs; ++i) {
    jobs.push_back(std::make_unique<ThreadJob>(new_worker));
  }
  std::optional<Clock::time_point> deadline;
  if (plan.time.has_value()) deadline = Clock::now() + *plan.time;
  const auto time_before = internal::ProcessorTime(RUSAGE_SELF);
  internal::HuntShared shared;
  shared.stop = stop.load();
  internal::RunDealer dealer(plan, shared.dealt);
  internal::SharedPeer shared_peer(peer);
  FoundByThreads found;
  HuntResult result;
  // Read the progress first, so that the findings of all counted runs are collected.
  const auto collect = [&] {
    for (const auto& job : jobs) job->watch.Read(result.made);
    found.MoveTo(plan, result);
  };

  std::mutex mutex;
  const auto new_worker_in_turn = [&] {
    const std::lock_guard lock(mutex);
    return new_worker();
  };
  std::vector<std::future<void>> threads;
  for (const auto& job : jobs) {
    // An exception ends the process where it is thrown, so that a debugger sees the step.
    threads.push_back(std::async(std::launch::async, [&, &own = *job]() noexcept {
      internal::HuntJob(plan, shared, dealer, own.progress, shared_peer, *own.worker,
                        new_worker_in_turn, found)
          .Work({}, deadline);
    }));
  }
  auto next_progress = Clock::now() + interval;
  for (const std::future<void>& thread : threads) {
    constexpr std::chrono::milliseconds kWakeUp{20};  // the delay until `stop` is noticed
    while (thread.wait_for(kWakeUp) == std::future_status::timeout) {
      if (stop.load(std::memory_order_relaxed)) shared.stop = true;
      collect();
      if (plan.on_tick) plan.on_tick();
      if (!progress || Clock::now() < next_progress) continue;
      next_progress = Clock::now() + interval;
      HuntProgress now{{},
                       result.made,
                       result.findings.size(),
                       shared_peer.repetitions(),
                       internal::ProcessorTime(RUSAGE_SELF) - time_before};
      for (const auto& job : jobs) job->watch.AddTo(now.totals, now.made, now.repetitions);
      progress(now);
    }
  }

  result.core_time = internal::ProcessorTime(RUSAGE_SELF) - time_before;
  result.interrupted = stop.load();
  result.repetitions = shared_peer.repetitions();
  collect();
  for (const auto& job : jobs) job->watch.AddTo(result.totals, result.made, result.repetitions);
  internal::Settle(plan, shared.first_finding.load(), result);
  return result;
}

}  // namespace stampede
