#include "stampede/hunt/runs/determinism.h"

#include <algorithm>

#include "stampede/core/fingerprint.h"
#include "stampede/hunt/runs/hunt_job.h"
#include "stampede/hunt/runs/second_opinion.h"

namespace stampede {
namespace {

std::optional<RunDifference> DifferenceBetween(std::uint64_t run_seed, const SeededRuns& runs,
                                               DeterminismPeer& peer) {
  // An address may be the same by chance.
  constexpr int kTries = 5;
  for (int i = 0; i < kTries; ++i) {
    const auto there = peer.StepFingerprints(run_seed);
    if (!there.ok()) return std::nullopt;
    const std::vector<std::string> here = runs.StepTexts(run_seed);
    for (std::size_t step = 0; step < std::max(here.size(), there->size()); ++step) {
      const bool both = step < here.size() && step < there->size();
      if (both && Fingerprint(here[step]) == (*there)[step]) continue;
      const auto text = step < there->size() ? peer.StepText(step + 1) : std::string();
      if (!text.ok()) return std::nullopt;
      auto difference = DifferenceOfStep(step + 1, step < here.size() ? here[step] : "", *text);
      if (difference.has_value()) return difference;
    }
  }
  return std::nullopt;
}

}  // namespace

RunDigest DigestOf(const RunOutcome& outcome, const RunWorker& worker) {
  return {outcome.steps, Fingerprint(outcome), worker.StateFingerprint()};
}

std::optional<RunDifference> Locate(std::uint64_t run_seed, RepeatedIn where,
                                    const SeededRuns& runs, DeterminismPeer* peer) {
  if (where == RepeatedIn::kSecondOpinion) return std::nullopt;  // the run itself repeats
  // Try the other process as a fallback: a run that differs in one usually differs in both.
  const auto here = [&] { return runs.Diagnose(run_seed); };
  const auto there = [&]() -> std::optional<RunDifference> {
    if (peer == nullptr) return std::nullopt;
    return DifferenceBetween(run_seed, runs, *peer);
  };
  if (where == RepeatedIn::kSameProcess) {
    auto difference = here();
    return difference.has_value() ? difference : there();
  }
  auto difference = there();
  return difference.has_value() ? difference : here();
}

namespace internal {

void HuntJob::Repeat(const Made& made) {
  const auto start = std::chrono::steady_clock::now();
  progress_.repeated_run = made.run;
  progress_.same_process.fetch_add(1, std::memory_order_relaxed);
  const std::unique_ptr<RunWorker> second = new_worker_();
  const RunOutcome outcome = second->Run(made.run_seed);
  if (DigestOf(outcome, *second) != made.digest) {
    Differs(made, RepeatedIn::kSameProcess);
  } else {
    // A generous limit, because the machine may be busy with other work.
    const auto limit = std::chrono::seconds(60) + 100 * made.time;
    if (!peer_.ComesTo(made.digest, made.run_seed,
                       std::chrono::duration_cast<std::chrono::milliseconds>(limit))) {
      Differs(made, RepeatedIn::kSecondProcess);
    } else if (!outcome.violation.has_value()) {  // a finding has had one
      Consult(made.run, outcome, *second);
    }
  }
  repeating_ += std::chrono::steady_clock::now() - start;
  progress_.repeating_time = static_cast<std::uint64_t>(
      std::chrono::duration_cast<std::chrono::nanoseconds>(repeating_).count());
  listener_.OnRepeated();
}

void HuntJob::Consult(std::uint64_t run, const RunOutcome& outcome, const RunWorker& worker) {
  const SecondOpinion opinion = AskSecondOpinion(outcome, worker);
  if (opinion.given) progress_.second_opinions.fetch_add(1, std::memory_order_relaxed);
  if (opinion.disagreement.empty()) return;
  listener_.OnNondeterminism({run, outcome.seed, RepeatedIn::kSecondOpinion, opinion.disagreement});
  shared_.Found(run);
}

void HuntJob::Differs(const Made& made, RepeatedIn where) {
  listener_.OnNondeterminism({made.run, made.run_seed, where});
  shared_.Found(made.run);
}

}  // namespace internal

}  // namespace stampede
