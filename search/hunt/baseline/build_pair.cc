#include "stampede/hunt/baseline/build_pair.h"

#include <algorithm>
#include <utility>

#include "stampede/hunt/files/json_text.h"
#include "stampede/replay/same_finding.h"

namespace stampede::internal {
namespace {

// Bounds the memory for the lines of one run.
constexpr std::uint64_t kMaxComparedSteps = 50'000;

// What differs between two runs that act alike as long as both last; "" if nothing.
std::string DifferenceOfEnds(const RunOutcome& before, const RunOutcome& after, bool are_as_long) {
  const bool is_cut = before.ending == Ending::kInterrupted || after.ending == Ending::kInterrupted;
  if (FailureInAnyBuild(before.violation) == FailureInAnyBuild(after.violation))
    return are_as_long || is_cut ? "" : "the run ends at another step";
  const bool is_new =
      after.violation.has_value() && (!before.violation.has_value() || after.steps <= before.steps);
  return is_new ? "the same steps now violate `" + NameOfKind(*after.violation) + "`"
                : "the same steps no longer violate `" + NameOfKind(*before.violation) + "`";
}

}  // namespace

absl::StatusOr<BuildPair> BuildPair::Start(const BuildSetup& setup, const ProtocolDriver& protocol,
                                           std::vector<std::string> ignored) {
  BuildPair pair;
  pair.protocol_ = &protocol;
  pair.options_ = setup.options;
  pair.ignored_ = std::move(ignored);
  auto baseline = BuildProcess::Start(setup.baseline);
  if (!baseline.ok()) return InFile("--baseline", baseline.status());
  pair.baseline_ = *std::move(baseline);
  // Fails if the baseline lacks the protocol, or cannot be compared.
  const auto answer =
      pair.baseline_->Ask({.protocol = std::string(protocol.name()), .options = setup.options});
  if (!answer.ok()) return InFile("--baseline", answer.status());
  auto own = BuildProcess::Fork(setup.own, setup.baseline.stop);
  if (!own.ok()) return own.status();
  pair.own_ = *std::move(own);
  return pair;
}

absl::StatusOr<std::array<BuildAnswer, 2>> BuildPair::AskBoth(BuildRequest request) {
  request.protocol = std::string(protocol_->name());
  request.options = options_;
  baseline_->Send(request);
  auto after = own_->Ask(std::move(request));
  auto before = baseline_->Receive();
  if (!before.ok()) return InFile("--baseline", before.status());
  if (!after.ok()) return InFile("this build", after.status());
  return std::array{*std::move(before), *std::move(after)};
}

absl::StatusOr<BuildAnswer> BuildPair::Record(std::uint64_t seed, std::uint64_t until_step) {
  return own_->Ask({.protocol = std::string(protocol_->name()),
                    .options = options_,
                    .seed_to_record = seed,
                    .until_step = until_step});
}

absl::StatusOr<std::string> BuildPair::PlaceOfDivergence(std::uint64_t seed) {
  BuildRequest request{.protocol = "", .seed_to_record = seed, .wants_fingerprints = true};
  std::uint64_t equal = 0;
  for (request.until_step = 32;; request.until_step *= 8) {
    const auto probed = AskBoth(request);
    if (!probed.ok()) return probed.status();
    const auto& [before, after] = *probed;
    const auto unequal = std::ranges::mismatch(before.fingerprints, after.fingerprints).in2;
    equal = static_cast<std::uint64_t>(unequal - after.fingerprints.begin());
    if (equal < request.until_step) break;
  }
  const auto answer = own_->Ask({.protocol = std::string(protocol_->name()),
                                 .options = options_,
                                 .seed_to_record = seed,
                                 .until_step = equal + 1,
                                 .lines_from = equal + 1});
  if (!answer.ok()) return answer.status();
  if (answer->lines.empty()) return "the end";
  return Headline(DifferenceAt(ParseJson(answer->lines[0]).value_or(Json::object()), ""));
}

absl::StatusOr<ComparedRun> BuildPair::Compare(const std::string& scenario,
                                               std::uint64_t until_step, bool expects_noise) {
  BuildRequest request = BuildRequest::ToRun(*protocol_, scenario);
  request.until_step = until_step;
  // Lines cost far more than a run, and the first unequal fingerprint is often the difference.
  constexpr std::uint64_t kShortRun = 100;
  if (until_step > kShortRun && !expects_noise) {
    BuildRequest probe = request;
    probe.wants_fingerprints = true;
    const auto probed = AskBoth(probe);
    if (!probed.ok()) return probed.status();
    const auto& [before, after] = *probed;
    const auto unequal = std::ranges::mismatch(before.fingerprints, after.fingerprints).in2;
    probe = request;
    probe.lines_from = static_cast<std::uint64_t>(unequal - after.fingerprints.begin()) + 1;
    if (before.misfit.empty() && before.fingerprints == after.fingerprints &&
        FailureInAnyBuild(before.result.run.violation) ==
            FailureInAnyBuild(after.result.run.violation))
      return ComparedRun{.own = after.result};
    probe.until_step = std::min(until_step, probe.lines_from + 1);
    bool needs_whole_run = false;
    auto compared = CompareLines(probe, false, needs_whole_run);
    if (!compared.ok() || !needs_whole_run) return compared;
  }
  request.lines_from = 1;
  request.until_step = std::min(until_step, kMaxComparedSteps);
  bool unused = false;
  return CompareLines(request, true, unused);
}

absl::StatusOr<ComparedRun> BuildPair::CompareLines(const BuildRequest& request, bool is_whole_run,
                                                    bool& needs_whole_run) {
  auto answers = AskBoth(request);
  if (!answers.ok()) return answers.status();
  auto& [before, after] = *answers;
  ComparedRun compared{.own = after.result};
  if (!after.misfit.empty()) return absl::InvalidArgumentError(after.misfit);
  if (!before.misfit.empty()) {
    compared.difference.emplace().what = "the baseline cannot make this run";
    compared.difference->effects = {before.misfit};
    return compared;
  }
  StepComparer comparer(ignored_);
  std::array<std::vector<Json>, 2> steps;
  for (const StepComparer::Side side : {StepComparer::kBefore, StepComparer::kAfter}) {
    for (const std::string& line : (*answers)[side].lines) {
      auto step = ParseJson(line);
      if (!step.ok()) return step.status();
      step->erase("input");
      DecodeEffects(*step, ignored_);
      if (is_whole_run) comparer.Learn(side, *step);
      if (!comparer.Skips(*step)) steps[side].push_back(*std::move(step));
    }
  }
  const auto& [old, now] = steps;
  const std::size_t shared = std::min(old.size(), now.size());
  for (std::size_t i = 0; i < shared && !compared.difference.has_value(); ++i) {
    compared.difference = comparer.Compare(old[i], now[i]);
    FromJson(now[i]["at"], compared.at).IgnoreError();
  }
  needs_whole_run = !compared.difference.has_value() || comparer.has_met_lone_key();
  // Ignored steps count towards the length of a run.
  const bool ends_alike = old.size() == now.size() || !comparer.used().empty();
  if (std::string what = DifferenceOfEnds(before.result.run, after.result.run, ends_alike);
      !compared.difference.has_value() && !what.empty()) {
    compared.difference =
        shared == 0 ? BehaviorDifference() : DifferenceAt(now[shared - 1], std::string());
    compared.difference->what = std::move(what);
    compared.at = std::min(before.result.run.end, after.result.run.end);
  }
  if (const Vocabulary words = protocol_->vocabulary();
      compared.difference.has_value() && !words.roles.empty()) {
    if (const auto run = ParseScenario(request.scenario, words); run.ok())
      compared.difference->layout = ClusterLayout(words.roles, run->groups, run->replicas);
  }
  compared.has_noise = !compared.difference.has_value();
  compared.is_whole = after.result.run.steps < kMaxComparedSteps;
  compared.only = {comparer.only(StepComparer::kBefore), comparer.only(StepComparer::kAfter)};
  compared.used = comparer.used();
  return compared;
}

}  // namespace stampede::internal
