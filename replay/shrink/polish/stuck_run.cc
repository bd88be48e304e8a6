#include "stampede/replay/shrink/polish/stuck_run.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "stampede/replay/internal/scenario_run.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// The time after healing by which each step of the loop has been taken a few times.
Duration TimeToShowLoop(const ProtocolDriver& protocol, const scenario::Scenario& test) {
  constexpr std::uint64_t kRepetitions = 3;
  constexpr std::uint64_t kRarest = 200;  // the loop has no step that is rarer than one in so many
  struct Repeated {
    std::uint64_t times = 0;
    Duration evident_after;
  };
  const Vocabulary vocabulary = protocol.vocabulary();
  std::map<std::pair<NodeId, std::string>, Repeated> by_input;
  std::optional<Time> healed_at;
  std::uint64_t steps = 0;
  RunOutputs outputs;
  outputs.on_step = [&](const StepView& step, const CheckedRun& run) {
    if (!run.healed()) return;
    if (steps++ == 0) healed_at = step.at;
    Repeated& own = by_input[{step.node, TypeOfInput(step.cause.packed_name, vocabulary)}];
    if (++own.times <= kRepetitions) own.evident_after = step.at - *healed_at;
  };
  protocol.RunScenario(test, false, outputs).status().IgnoreError();
  Duration time;
  for (const auto& [input, repeated] : by_input) {
    if (repeated.times * kRarest >= steps) time = std::max(time, repeated.evident_after);
  }
  return time;
}

}  // namespace

scenario::Scenario WithStuckAfter(const ProtocolDriver& protocol, scenario::Scenario test) {
  test.finding->stuck_after.reset();
  auto spec = SpecOfScenario(protocol, test);
  if (!spec.ok() || RunsAreSlow(protocol.vocabulary())) return test;
  const Duration evident = TimeToShowLoop(protocol, test);
  // A timeline looks for the loop in the second half of the healed run. Under lasting faults the
  // run has twice its bound.
  const bool has_lasting_fault = std::ranges::any_of(test.steps, [](const scenario::Step& step) {
    const auto* inject = std::get_if<scenario::Inject>(&step.action);
    return inject != nullptr && inject->lasts;
  });
  for (Duration bound = std::max(protocol.ShapeOf(*spec).timeout, Milliseconds(1)) * 4;
       bound * 2 <= spec->settings.liveness_bound; bound = bound * 2) {
    if (bound < evident * (has_lasting_fault ? 1 : 2)) continue;
    const auto shorter = std::make_shared<scenario::Scenario>(test);
    shorter->finding->stuck_after = bound;
    if (!ShortenIfStuck(protocol, shorter, *spec).empty()) return *shorter;
  }
  return test;
}

}  // namespace stampede::internal
