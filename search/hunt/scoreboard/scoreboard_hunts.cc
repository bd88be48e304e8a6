#include "stampede/hunt/scoreboard/scoreboard_hunts.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <poll.h>
#include <utility>

#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/runs/process_hunt.h"
#include "stampede/replay/process/processor_time.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/process/shared_memory.h"

namespace stampede {
namespace {

using Clock = std::chrono::steady_clock;

// Hunts are dealt in order of their number, and within a number in order of their defect.
std::uint64_t HuntsIn(const ScoreboardPlan& plan) {
  return plan.defects.size() * plan.repeats;
}
std::size_t DefectOf(const ScoreboardPlan& plan, std::uint64_t dealt) {
  return static_cast<std::size_t>(dealt % plan.defects.size());
}

// The result of one hunt.
struct MadeHunt {
  std::uint64_t dealt = 0;
  HuntSample sample;
  std::string nondeterministic;  // why the sample does not count; empty if it counts
  std::string failed;            // why there is no sample; empty if there is one
  STAMPEDE_FIELDS(MadeHunt, dealt, sample, nondeterministic, failed)
};

MadeHunt MakeHunt(const ScoreboardPlan& plan, std::uint64_t dealt, const std::atomic<bool>& stop,
                  const std::function<void(std::uint64_t events)>& progress) {
  constexpr std::chrono::milliseconds kInterval{100};
  const auto& [defect, runs] = plan.defects[DefectOf(plan, dealt)];
  const Runner runner = plan.in_process ? Runner() : Runner(plan.limits);
  HuntPlan hunt;
  hunt.seed = ScoreboardHuntSeed(plan.seed, dealt / plan.defects.size());
  hunt.most_events = plan.cap;
  hunt.repeat_every = 0;  // repeats would cost time; the finding is repeated below
  const int makes_runs = runner.in_process() ? RUSAGE_SELF : RUSAGE_CHILDREN;
  const auto time_before = internal::ProcessorTime(makes_runs);
  const auto result = HuntWith(
      runner, hunt, *runs, stop, [&](const HuntProgress& now) { progress(now.totals.events); },
      kInterval);
  const auto time = internal::ProcessorTime(makes_runs) - time_before;
  MadeHunt made;
  made.dealt = dealt;
  if (!result.ok()) {
    made.failed = std::string(result.status().message());
    return made;
  }
  made.sample.hunt_seed = hunt.seed;
  made.sample.runs = result->totals.runs;
  made.sample.events = result->totals.events;
  made.sample.cpu_microseconds = static_cast<std::uint64_t>(time.count());
  const auto unsound = [&, &name = defect](std::uint64_t run_seed, const std::string& what) {
    made.nondeterministic = name + ", hunt seed " + std::to_string(hunt.seed) + ": run seed " +
                            std::to_string(run_seed) + " " + what;
  };
  if (!result->nondeterministic.empty()) {
    const Nondeterminism& first = result->nondeterministic.front();
    unsound(first.run_seed, "depends on more than its seed: " + first.what);
  } else if (!result->findings.empty()) {
    const RunOutcome& found = result->findings.front().outcome;
    made.sample.invariant = found.violation->invariant;
    made.sample.run_seed = found.seed;
    // If a step ended the process, the hunt has already repeated the run alone.
    if (IsFatal(found.violation->invariant)) return made;
    const auto again = runner.MakeRun(*runs, found.seed);
    if (!again.ok() || again->outcome != found) {
      unsound(found.seed, "gave a different result when repeated");
    }
  }
  return made;
}

// What the jobs share with their parent.
struct SharedByJobs {
  static constexpr std::size_t kMostJobs = 256;
  struct Job {
    std::atomic<std::uint64_t> dealt{~std::uint64_t{0}};  // the job's current hunt
    std::atomic<std::uint64_t> events{0};                 // that hunt's events so far
  };
  std::atomic<std::uint64_t> next{0};
  std::array<Job, kMostJobs> jobs{};
};

// Runs the hunts of a plan, in this process or in jobs. A job is a child process. It runs each hunt
// in a further child, because a defect may end its process.
class ScoreboardMaker {
 public:
  using Progress = std::function<void(const ScoreboardProgress&)>;

  explicit ScoreboardMaker(const ScoreboardPlan& plan) : plan_(plan), samples_(HuntsIn(plan)) {}

  absl::StatusOr<ScoreboardHunts> MakeHere(const std::atomic<bool>& stop,
                                           const Progress& progress) {
    for (std::uint64_t dealt = 0; dealt < samples_.size() && !stop.load(); ++dealt) {
      MadeHunt made = MakeHunt(plan_, dealt, stop, [&](std::uint64_t events) {
        if (progress) progress({done_, events_ + events, {DefectOf(plan_, dealt)}});
      });
      if (stop.load()) break;  // cut short
      if (auto status = Take(std::move(made)); !status.ok()) return status;
    }
    return Result();
  }

  absl::StatusOr<ScoreboardHunts> MakeInJobs(const std::atomic<bool>& stop,
                                             const Progress& progress,
                                             std::chrono::milliseconds interval) {
    const std::size_t jobs =
        std::min<std::uint64_t>({plan_.jobs, SharedByJobs::kMostJobs, samples_.size()});
    for (std::size_t i = 0; i < jobs; ++i) {
      if (auto status = Start(i); !status.ok()) return status;
    }
    auto next_progress = Clock::now() + interval;
    while (!jobs_.empty()) {
      Wait();
      // An unfinished hunt is discarded anyway, so kill the jobs at once.
      if (stop.load()) {
        for (const Job& job : jobs_) job.child->Kill();
      }
      if (auto status = Attend(); !status.ok()) return status;
      if (!progress || Clock::now() < next_progress) continue;
      next_progress = Clock::now() + interval;
      progress(ProgressOfJobs());
    }
    return Result();
  }

 private:
  struct Job {
    std::size_t index = 0;
    std::unique_ptr<ChildProcess> child;
  };

  absl::Status Start(std::size_t index) {
    // A job takes no steps itself, so it needs no step timeout.
    ChildLimits patient = plan_.limits;
    patient.step_timeout = std::chrono::hours(24 * 365);
    auto child = ChildProcess::Start([this, index](int out) { Work(shared_->jobs[index], out); },
                                     patient, ChildProcess::StandardError::kKept);
    if (!child.ok()) return child.status();
    jobs_.push_back({index, *std::move(child)});
    return absl::OkStatus();
  }

  // In the child.
  void Work(SharedByJobs::Job& job, int out) {
    for (std::uint64_t dealt; (dealt = shared_->next.fetch_add(1)) < samples_.size();) {
      job.events = 0;
      job.dealt = dealt;
      const MadeHunt made =
          MakeHunt(plan_, dealt, ChildStop(), [&](std::uint64_t events) { job.events = events; });
      job.events = 0;
      WriteToPipe(out, JsonLine(ToJson(made)) + "\n");
    }
  }

  void Wait() const {
    constexpr int kMilliseconds = 20;
    std::vector<pollfd> readable;
    for (const Job& job : jobs_) readable.push_back({job.child->out(), POLLIN, 0});
    poll(readable.data(), static_cast<nfds_t>(readable.size()), kMilliseconds);
  }

  absl::Status Attend() {
    for (Job& job : jobs_) {
      const bool goes_on = job.child->Watch();
      for (const std::string& line : job.child->TakeLines()) {
        const auto json = ParseJson(line);
        MadeHunt made;
        if (!json.ok() || !FromJson(*json, made).ok()) {
          return absl::InternalError("a worker process wrote unexpected output");
        }
        if (auto status = Take(std::move(made)); !status.ok()) return status;
      }
      if (goes_on) continue;
      if (const auto& death = job.child->death(); death.has_value()) {
        return absl::InternalError("a worker process ended: " + death->AsFatalStep(0).summary);
      }
      job.child = nullptr;
    }
    std::erase_if(jobs_, [](const Job& job) { return job.child == nullptr; });
    return absl::OkStatus();
  }

  absl::Status Take(MadeHunt made) {
    if (!made.failed.empty()) return absl::InternalError(made.failed);
    ++done_;
    events_ += made.sample.events;
    if (made.nondeterministic.empty()) {
      samples_[made.dealt] = std::move(made.sample);
    } else {
      unsound_.emplace(made.dealt, std::move(made.nondeterministic));
    }
    return absl::OkStatus();
  }

  ScoreboardProgress ProgressOfJobs() const {
    ScoreboardProgress now{done_, events_, {}};
    for (const Job& job : jobs_) {
      const SharedByJobs::Job& shared = shared_->jobs[job.index];
      const std::uint64_t dealt = shared.dealt;
      if (dealt < samples_.size()) now.under_way.push_back(DefectOf(plan_, dealt));
      now.events += shared.events;
    }
    return now;
  }

  ScoreboardHunts Result() {
    ScoreboardHunts result;
    result.interrupted = done_ < samples_.size();
    for (const auto& defect : plan_.defects) result.defects.push_back({defect.name, {}});
    for (std::uint64_t dealt = 0; dealt < samples_.size(); ++dealt) {
      if (!samples_[dealt].has_value()) continue;
      result.defects[DefectOf(plan_, dealt)].hunts.push_back(*std::move(samples_[dealt]));
    }
    for (auto& [dealt, what] : unsound_) result.nondeterministic.push_back(std::move(what));
    return result;
  }

  const ScoreboardPlan& plan_;
  // Indexed in the order of dealing.
  std::vector<std::optional<HuntSample>> samples_;
  std::map<std::uint64_t, std::string> unsound_;
  std::uint64_t done_ = 0;
  std::uint64_t events_ = 0;  // in hunts that are done
  SharedMemory<SharedByJobs> shared_;
  std::vector<Job> jobs_;
};

}  // namespace

absl::StatusOr<ScoreboardHunts> MakeScoreboardHunts(
    const ScoreboardPlan& plan, const std::atomic<bool>& stop,
    const std::function<void(const ScoreboardProgress&)>& progress,
    std::chrono::milliseconds interval) {
  ScoreboardMaker maker(plan);
  return plan.in_process ? maker.MakeHere(stop, progress)
                         : maker.MakeInJobs(stop, progress, interval);
}

}  // namespace stampede
