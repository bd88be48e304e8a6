#include "stampede/hunt/baseline/comparison.h"

#include <algorithm>
#include <chrono>
#include <future>
#include <map>
#include <mutex>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/node_language.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"
#include "stampede/scenarios/condition.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// The first for protocols in C++, the second for external nodes, the third for binaries.
std::uint64_t BySpeed(const ProtocolDriver& protocol, std::array<std::uint64_t, 3> values) {
  if (RunsAreSlow(protocol.vocabulary())) return values[2];
  return values[NodesAreExternal() ? 1 : 0];
}

bool AreEqualRuns(const RunOutcome& a, const RunOutcome& b) {
  return a.fingerprint == b.fingerprint && a.steps == b.steps &&
         FailureInAnyBuild(a.violation) == FailureInAnyBuild(b.violation);
}

class Comparer {
 public:
  Comparer(const HuntPlan& plan, const std::function<void(const Comparison&)>& progress)
      : plan_(plan), progress_(progress) {}

  void Work(BuildPair& pair) {
    const std::uint64_t batch = BySpeed(pair.protocol(), {25, 4, 1});
    bool has_noise = false;
    for (std::vector<std::uint64_t> seeds; !(seeds = Deal(batch)).empty();) {
      const auto answers = pair.AskBoth({.protocol = "", .seeds = seeds});
      absl::Status status = answers.status();
      for (std::size_t i = 0; i < seeds.size() && status.ok(); ++i)
        status = Add(pair, seeds[i], (*answers)[0].outcomes.at(i), (*answers)[1].outcomes.at(i),
                     has_noise);
      const std::lock_guard lock(mutex_);
      failure_.Update(status);
      progress_(result_);
    }
  }

  absl::StatusOr<Comparison> Finish() && {
    result_.interrupted = absl::IsCancelled(failure_);
    if (!failure_.ok() && !result_.interrupted) return failure_;
    for (auto& [headline, group] : groups_) result_.groups.push_back(std::move(group));
    std::ranges::stable_sort(result_.groups, std::greater(), &DifferenceGroup::runs);
    std::ranges::sort(result_.not_compared);
    std::ranges::sort(result_.nondeterministic);
    return std::move(result_);
  }

 private:
  std::vector<std::uint64_t> Deal(std::uint64_t most) {
    const std::lock_guard lock(mutex_);
    std::vector<std::uint64_t> seeds;
    const bool is_late =
        plan_.time.has_value() && std::chrono::steady_clock::now() - start_ > *plan_.time;
    while (failure_.ok() && !is_late && seeds.size() < most && dealt_ < plan_.runs)
      seeds.push_back(plan_.SeedOf(plan_.first + dealt_++));
    return seeds;
  }

  absl::Status Add(BuildPair& pair, std::uint64_t seed, const RunOutcome& before,
                   const RunOutcome& after, bool& has_noise) {
    absl::StatusOr<ComparedRun> compared = ComparedRun();
    bool repeats = true;
    // The seed may mean another run on the baseline, so that follows this build's decisions.
    std::string place;
    if (!AreEqualRuns(before, after)) {
      // Where fingerprints differ without a reason, every run has to be examined.
      if (!has_noise) {
        const auto found = pair.PlaceOfDivergence(seed);
        if (!found.ok()) return found.status();
        place = *found;
        if (AddWithoutExamining(place)) return absl::OkStatus();
      }
      const auto recorded = pair.Record(seed);
      if (!recorded.ok()) return recorded.status();
      repeats = AreEqualRuns(recorded->result.run, after);
      constexpr std::uint64_t kSlack = 1'000;
      if (repeats) compared = pair.Compare(recorded->scenario, after.steps + kSlack, has_noise);
      if (!compared.ok()) return compared.status();
      has_noise = compared->has_noise;
      compared->is_whole &= compared->own.run.steps >= after.steps;
    }
    const std::lock_guard lock(mutex_);
    ++result_.runs;
    for (std::size_t side = 0; side < result_.only.size(); ++side)
      result_.only[side].merge(compared->only[side]);
    result_.used.merge(compared->used);
    if (!place.empty() && compared->difference.has_value()) {
      places_[place].headlines.push_back(Headline(*compared->difference));
    } else if (!place.empty()) {
      places_[place].always_differs = false;
    }
    if (!repeats) {
      result_.nondeterministic.push_back(seed);
    } else if (const auto& difference = compared->difference; difference.has_value()) {
      DifferenceGroup& group = groups_[Headline(*difference)];
      ++group.runs;
      if (++group.examined == 1 ||
          std::tie(difference->step, seed) < std::tie(group.example.step, group.run_seed))
        group = {group.runs, group.examined, seed, *difference};
    } else if (!compared->is_whole) {
      result_.not_compared.push_back(seed);
    } else {
      ++result_.identical;
      result_.failing += after.violation.has_value() ? 1 : 0;
    }
    return absl::OkStatus();
  }

  // Counts a run that diverges at this place, if enough such runs were examined and all differed.
  // It goes to their groups in turn.
  bool AddWithoutExamining(const std::string& name) {
    constexpr std::size_t kEnough = 20;
    const std::lock_guard lock(mutex_);
    Place& place = places_[name];
    if (!place.always_differs || place.headlines.size() < kEnough) return false;
    ++groups_[place.headlines[place.not_examined++ % place.headlines.size()]].runs;
    ++result_.runs;
    return true;
  }

  // See BuildPair::PlaceOfDivergence().
  struct Place {
    std::vector<std::string> headlines;  // of the examined runs that differ
    bool always_differs = true;
    std::size_t not_examined = 0;
  };

  const HuntPlan& plan_;
  const std::function<void(const Comparison&)>& progress_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  std::mutex mutex_;  // guards all below
  std::uint64_t dealt_ = 0;
  absl::Status failure_;
  Comparison result_;
  std::map<std::string, DifferenceGroup> groups_;  // by headline
  std::map<std::string, Place> places_;
};

// Conditions that may hold at the end of one of these runs only: that a node has had an input, and
// that a message had a value.
std::vector<std::string> ConditionsThatMayDiffer(const std::array<BuildAnswer, 2>& runs,
                                                 const BehaviorDifference& difference) {
  std::vector<std::string> conditions;
  for (const FieldDifference& field : difference.fields) {
    const std::size_t dot = field.field.find('.');
    if (dot == std::string::npos) continue;
    const std::string received = absl::StrCat("received ", field.field.substr(0, dot),
                                              " *->* with ", field.field.substr(dot + 1), " == ");
    conditions.push_back(received + field.second);
    conditions.push_back("not " + received + field.first);
  }
  std::array<std::vector<std::string>, 2> inputs;
  for (std::size_t side = 0; side < runs.size(); ++side) {
    for (const std::string& line : runs[side].lines)
      inputs[side].push_back(ParseJson(line).value_or(Json::object()).value("name", ""));
  }
  for (const std::size_t side : {std::size_t{1}, std::size_t{0}}) {
    const std::set<std::string> others(inputs[1 - side].begin(), inputs[1 - side].end());
    const auto lone = std::ranges::find_if(
        inputs[side], [&others](const std::string& input) { return !others.contains(input); });
    if (lone != inputs[side].end())
      conditions.push_back((side == 0 ? "not input " : "input ") + *lone);
  }
  return conditions;
}

// Appends a check that only this build passes, if it finds one. What a step does may show only
// after a message has arrived, or a timer has fired.
absl::Status AddCheck(BuildPair& pair, DifferenceGroup& group) {
  const Vocabulary vocabulary = pair.protocol().vocabulary();
  const auto run = [&](const scenario::Scenario& scenario, std::uint64_t lines_from) {
    constexpr std::uint64_t kMaxFurtherSteps = 2'000;
    BuildRequest request =
        BuildRequest::ToRun(pair.protocol(), WriteScenario(scenario, vocabulary, ""));
    request.lines_from = lines_from;
    request.until_step = group.example.step + kMaxFurtherSteps;
    return pair.AskBoth(std::move(request));
  };
  const auto passes = [](const BuildAnswer& answer) {
    return answer.misfit.empty() && answer.result.run.ending != Ending::kInterrupted &&
           Disagreement({}, answer.result).empty();
  };
  for (const Duration wait : {Milliseconds(10), Milliseconds(200), Milliseconds(2'000)}) {
    scenario::Scenario longer = *group.scenario;
    longer.steps.emplace_back().action = scenario::Run{wait};
    const auto plain = run(longer, std::max<std::uint64_t>(group.example.step, 1));
    if (!plain.ok()) return plain.status();
    if (!passes((*plain)[1])) break;
    for (const std::string& text : ConditionsThatMayDiffer(*plain, group.example)) {
      const auto condition = ParseCondition(text, vocabulary);
      if (!condition.ok()) continue;
      scenario::Scenario checked = longer;
      checked.steps.emplace_back().action = scenario::CheckThat{*condition};
      const auto ran = run(checked, 0);
      if (!ran.ok()) return ran.status();
      group.has_check = passes((*ran)[1]) && !passes((*ran)[0]);
      if (!group.has_check) continue;
      group.scenario = std::move(checked);
      return absl::OkStatus();
    }
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Comparison> CompareBuilds(std::span<BuildPair> pairs, const HuntPlan& plan,
                                         const std::function<void(const Comparison&)>& progress) {
  Comparer comparer(plan, progress);
  std::vector<std::future<void>> threads;
  for (BuildPair& pair : pairs)
    threads.push_back(std::async(std::launch::async, [&comparer, &pair] { comparer.Work(pair); }));
  for (std::future<void>& thread : threads) thread.get();
  return std::move(comparer).Finish();
}

absl::Status AddScenario(BuildPair& pair, DifferenceGroup& group) {
  if (group.example.step == 0) return absl::OkStatus();
  const Vocabulary vocabulary = pair.protocol().vocabulary();
  const auto recorded = pair.Record(group.run_seed, group.example.step + 1);
  if (!recorded.ok()) return recorded.status();
  auto start = ParseScenario(recorded->scenario, vocabulary);
  if (!start.ok()) return start.status();

  const std::string headline = Headline(group.example);
  const std::uint64_t until_step = group.example.step + 50;
  absl::Status status;
  BehaviorDifference latest;
  constexpr std::uint64_t kWorkOfStart = 20;
  std::uint64_t work = 0;  // in steps, so that a short run gets many tries, and a long one few
  // The shrinker keeps a violation, so the difference stands in for one.
  const auto judge = [&](scenario::Scenario variant) {
    variant.expect = {};
    work += variant.steps.size() + group.example.step + kWorkOfStart;
    auto compared = pair.Compare(WriteScenario(variant, vocabulary, ""), until_step);
    if (!absl::IsInvalidArgument(compared.status())) status.Update(compared.status());
    if (!compared.ok() || !compared->difference.has_value() ||
        Headline(*compared->difference) != headline)
      return ScenarioResult();
    latest = *std::move(compared->difference);
    compared->own.stuck.clear();
    compared->own.run.violation.emplace().invariant = "difference";
    compared->own.run.end = compared->at;
    return std::move(compared->own);
  };
  const auto shows = [&](const scenario::Scenario& variant) {
    return judge(variant).run.violation.has_value();
  };
  if (scenario::Scenario unsettled = *start;
      std::holds_alternative<scenario::Settle>(unsettled.steps.back().action)) {
    unsettled.steps.pop_back();
    unsettled.exam.reset();
    if (shows(unsettled)) start = std::move(unsettled);
  }
  ReduceOptions options;
  options.stop = [&] {
    return !status.ok() || work > BySpeed(pair.protocol(), {100'000, 10'000, 3'000});
  };
  scenario::Scenario shrunk = ReduceSteps(*start, judge, options).scenario;
  if (!shows(shrunk)) return status;
  group.example = latest;
  shrunk.expect = {};
  shrunk.title = headline;
  shrunk.why = "The first difference from a baseline, in step " + std::to_string(latest.step) + ".";
  group.scenario = std::move(shrunk);
  return AddCheck(pair, group);
}

}  // namespace stampede::internal
