// Draws a run's options from the settings of a hunt and a run seed.
#ifndef STAMPEDE_SIM_ENGINE_DRAW_OPTIONS_H_
#define STAMPEDE_SIM_ENGINE_DRAW_OPTIONS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/adversaries/swarm_plan.h"
#include "stampede/sim/engine/any_options.h"
#include "stampede/sim/faults/profile.h"

namespace stampede {

// The settings of a hunt. The same settings and the same seed give the same run.
struct AnyHuntSettings {
  std::shared_ptr<const AnyOptions> base;  // holds the configuration that a seed varies
  // The user's fixed settings, applied after the seed has varied the configuration.
  std::vector<std::function<void(AnyOptions&)>> overrides;
  std::vector<std::uint16_t> replicas;  // one is drawn per run
  std::vector<std::uint16_t> clients;
  std::uint64_t fault_events = 0;
  bool beyond_fault_model = false;
  Profile profile;
  std::optional<Strategy> strategy;  // for all runs; none: the run seed names it
  std::uint64_t knobs_on = 0;        // bit n: knob number n
  std::uint64_t knobs_off = 0;
  WorkloadChoice workload;
  bool exact_events = false;  // no run is shorter than `fault_events`
  Sabotage sabotage = Sabotage::kNone;
  FixedSettings fixed;          // for P::Vary
  bool checks_liveness = true;  // so a run needs timers with which P promises it
  // With a layout: the sizes that are not drawn. `replicas` counts only if `fixed.replicas`.
  GroupSizes groups = {};
  bool guess_roles = false;     // even if the protocol has Summarize
  bool has_conditions = false;  // an Eventually, which only the post-recovery check sees stay true
  bool has_liars = false;       // the Budget of some cluster size has `byzantine`
  std::vector<Guarantee> guarantees = {};  // for both see RunSettings
  std::vector<Guarantee> waives = {};
};

// The strategy that makes the run of `seed`. If the settings rule out the one that the seed names,
// it is kSprints.
Strategy StrategyOfRun(std::uint64_t seed, const AnyHuntSettings& settings);

// The sizes of the groups of a run with about so many replicas, or with any number.
AnyOptions::Shape DrawSizesOfGroups(std::uint64_t key, const AnyHuntSettings& settings,
                                    std::optional<std::uint16_t> replicas);

// Each knob is drawn under its name, so adding a knob changes no other draw.
std::uint64_t DrawKnobsOf(std::uint64_t key, ProtocolFacts::Names knobs, std::uint64_t on,
                          std::uint64_t off);

// Draws the knobs and the configuration of a cluster whose sizes are set. It draws again until the
// user's fixed settings and the drawn ones fit together. The last tries do not depend on `key`. So
// if they succeed without a key, as a hunt checks first, every key succeeds.
absl::Status DrawCluster(std::optional<std::uint64_t> key, const AnyHuntSettings& settings,
                         AnyOptions& options);

// Sets `options` to those of the run of `seed`.
void DrawOptions(std::uint64_t seed, const AnyHuntSettings& settings, AnyOptions& options);

// The facts about a run that a random adversary needs.
SwarmShape ShapeOf(const AnyOptions& options, bool beyond_fault_model = false);
// The same for a run of a hunt.
SwarmShape ShapeOf(const AnyOptions& options, const AnyHuntSettings& settings);

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_DRAW_OPTIONS_H_
