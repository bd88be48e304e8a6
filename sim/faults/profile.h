// A profile fixes parts of the environment for all runs of a hunt: faults, latency and link order.
#ifndef STAMPEDE_SIM_FAULTS_PROFILE_H_
#define STAMPEDE_SIM_FAULTS_PROFILE_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/faults/fault_choice.h"

namespace stampede {

struct RunSettings;

struct LatencyRange {
  Duration min;
  Duration max;
  STAMPEDE_FIELDS(LatencyRange, min, max)
};

struct Profile {
  FaultChoice faults;
  std::optional<LatencyRange> latency;  // of messages; without one, each run draws its own
  bool ordered = false;                 // links are ordered, whatever the protocol declares
  friend bool operator==(const Profile&, const Profile&) = default;

  // Overrides the drawn settings with the profile's values.
  void ApplyTo(RunSettings& settings) const;
};

// Parses "1ms..50ms", or "5ms" for a constant latency.
absl::StatusOr<LatencyRange> ParseLatency(std::string_view text);
std::string ShowLatency(const LatencyRange& latency);

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_PROFILE_H_
