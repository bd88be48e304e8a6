// The driver without the nodes and the checks, and helpers that the driver no longer needs.
#ifndef STAMPEDE_REPLAY_SPLIT_PROTOCOL_DRIVER_H_
#define STAMPEDE_REPLAY_SPLIT_PROTOCOL_DRIVER_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/json.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/replay/driver/swarm_runs.h"

namespace stampede {

// Disables the named invariants. Returns an error for an unknown name.
template <class Checks>
absl::Status DisableInvariants(const std::vector<std::string>& names, Checks& checks) {
  for (const std::string& name : names) {
    if (checks.Disable(name)) continue;
    std::vector<std::string_view> all;
    for (const InvariantInfo& info : Checks::List()) all.push_back(info.name);
    return absl::InvalidArgumentError("there is no invariant '" + name + "' to disable" +
                                      Suggestion(name, all));
  }
  return absl::OkStatus();
}

// Switches the named knob on. Returns an error for an unknown name.
template <class P>
absl::Status SwitchOn(const std::string& name, KnobSet<P>& knobs) {
  const auto knob = ParseEnum<KnobOf<P>>(name);
  if (knob.has_value()) {
    knobs.Set(*knob, true);
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError("there is no knob '" + name.substr(0, 64) + "'" +
                                    (EnumCount<KnobOf<P>>() == 0
                                         ? "; the protocol declares none"
                                         : Suggestion(name, EnumNames(KnobOf<P>{}))));
}

// The names of the knobs that are on.
template <class P>
std::vector<std::string> NamesOf(const KnobSet<P>& knobs) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < EnumCount<KnobOf<P>>(); ++i) {
    const auto knob = static_cast<KnobOf<P>>(i);
    if (knobs.IsOn(knob)) names.emplace_back(EnumName(knob));
  }
  return names;
}

// Sets the knobs that are forced on, or off, in every run.
template <class P>
absl::Status ChooseKnobs(const RunChoices& choices, HuntSettings<P>& settings) {
  const auto read = [](const std::vector<std::string>& names, KnobSet<P>& knobs, bool& all) {
    for (const std::string& name : names) {
      if (name == "all") {
        all = true;
      } else if (auto status = SwitchOn<P>(name, knobs); !status.ok()) {
        return status;
      }
    }
    return absl::OkStatus();
  };
  bool all_on = false;
  bool all_off = false;
  if (auto status = read(choices.knobs, settings.knobs_on, all_on); !status.ok()) return status;
  if (auto status = read(choices.no_knobs, settings.knobs_off, all_off); !status.ok()) {
    return status;
  }
  if (all_on && all_off) {
    return absl::InvalidArgumentError("all knobs cannot be both on and off");
  }
  for (std::size_t i = 0; i < EnumCount<KnobOf<P>>(); ++i) {
    const auto knob = static_cast<KnobOf<P>>(i);
    const bool on = settings.knobs_on.IsOn(knob);
    const bool off = settings.knobs_off.IsOn(knob);
    if (on && off) {
      return absl::InvalidArgumentError("the knob '" + std::string(EnumName(knob)) +
                                        "' cannot be both on and off");
    }
    settings.knobs_on.Set(knob, on || (all_on && !off));
    settings.knobs_off.Set(knob, off || (all_off && !on));
  }
  return absl::OkStatus();
}

// The options of a run from its specification.
template <class P>
absl::StatusOr<RunOptions<P>> OptionsOf(const RunSpec& spec, const std::string& where_config) {
  RunOptions<P> options;
  static_cast<RunSettings&>(options) = spec.settings;
  options.cluster.replicas = spec.replicas;
  options.cluster.clients = spec.clients;
  const auto json = ParseJson(spec.config);
  if (!json.ok()) return json.status();
  if (auto status = FromJson(*json, options.cluster.config, where_config); !status.ok()) {
    return status;
  }
  for (const std::string& name : spec.knobs) {
    if (auto status = SwitchOn<P>(name, options.cluster.knobs); !status.ok()) return status;
  }
  if (auto status = Validate(options); !status.ok()) return status;
  return options;
}

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SPLIT_PROTOCOL_DRIVER_H_
