// The user's choice of faults: which kinds a swarm may draw, and which are on in every run.
#ifndef STAMPEDE_SIM_FAULTS_FAULT_CHOICE_H_
#define STAMPEDE_SIM_FAULTS_FAULT_CHOICE_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/contract/clock_bounds.h"
#include "stampede/core/fields.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {

struct FaultRate {
  FaultKind kind{};
  std::uint32_t per_million = 0;
  STAMPEDE_FIELDS(FaultRate, kind, per_million)
};

// A kind is drawn for each run (the default), is off, or has a rate. A kind with a rate is on in
// every run at that rate; rate 0 turns it off. A rate is a probability per unit that the swarm
// draws. Message faults: per message. Cuts: per era. Pauses, slowness, disks and clocks: per node
// or link and era. Restarts and client crashes: per node and window. Targeted crashes: per window
// and per role change. Permanent crashes: per crash that the protocol promises to survive. Lasting
// faults, stalls and actions: per run. Kills, garbage and rot: per crash.
struct FaultChoice {
  std::vector<FaultKind> off;    // ascending
  std::vector<FaultRate> rates;  // ascending; never for a kind in `off`
  // The largest clock errors. The protocol's own bounds apply too.
  ClockBounds clocks;
  STAMPEDE_FIELDS(FaultChoice, off, rates, clocks)

  std::optional<std::uint32_t> RateOf(FaultKind kind) const {
    for (const FaultRate& rate : rates) {
      if (rate.kind == kind) return rate.per_million;
    }
    return std::nullopt;
  }
  // Whether the kind may occur at all, alone or as part of another kind.
  bool Allows(FaultKind kind) const {
    if (const auto rate = RateOf(kind)) return *rate > 0;
    return std::find(off.begin(), off.end(), kind) == off.end();
  }

  // Turns off every kind that is not in `kinds` and has no rate.
  void DrawOnly(const std::vector<FaultKind>& kinds);
  // Turns `kinds` off and removes their rates.
  void SwitchOff(const std::vector<FaultKind>& kinds);
  // Gives the kind this rate in every run.
  void SetRate(const FaultRate& rate);
};

// Fails if a rate or clock bound is out of range, if the rates of mutually exclusive kinds add up
// to more than 1, or if pauses or full disks would stall the run.
absl::Status Validate(const FaultChoice& choice);

// The names that each stand for several kinds.
inline constexpr auto kFaultFamilies = Names("lasting", "disk", "clock", "store");

// Parses a list of kinds and families such as "drop,lasting", or "none". An error suggests valid
// names.
absl::StatusOr<std::vector<FaultKind>> ParseFaultKinds(std::string_view text);
std::string ShowFaultKinds(const std::vector<FaultKind>& kinds);
// The kinds that are not among `kinds`, ascending.
std::vector<FaultKind> OtherFaultKinds(const std::vector<FaultKind>& kinds);

// Parses "drop=0.02,crash=0.5". Each rate is between 0 and 1, with up to six decimals.
absl::StatusOr<std::vector<FaultRate>> ParseFaultRates(std::string_view text);
std::string ShowFaultRates(const std::vector<FaultRate>& rates);
// Parses one rate without its kind, such as "0.02".
absl::StatusOr<std::uint32_t> ParseRate(std::string_view text);
std::string ShowRate(std::uint32_t per_million);

// Parses a clock drift such as "1%" or "0.02%" into parts per million. 100% is twice as fast.
absl::StatusOr<std::uint32_t> ParseDrift(std::string_view text);
std::string ShowDrift(std::uint32_t per_million);

}  // namespace stampede

#endif  // STAMPEDE_SIM_FAULTS_FAULT_CHOICE_H_
