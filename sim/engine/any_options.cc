#include "stampede/sim/engine/any_options.h"

#include <algorithm>
#include <memory>

#include "stampede/core/contract/liveness_bound.h"

namespace stampede {
namespace {

absl::Status ValidateByzantine(const AnyOptions& options) {
  const ByzantineOptions& byzantine = options.settings().byzantine;
  const std::uint16_t replicas = options.shape().replicas;
  const bool is_declared = options.Budget().byzantine > 0;
  if (is_declared && !options.facts().supports_byzantine) {
    return absl::InvalidArgumentError(
        "a Budget with `byzantine` needs pure C++ steps with their own client: no hosted class, "
        "layout, parts, built-in workload or BoundsOfLeaders");
  }
  if (!is_declared && byzantine != ByzantineOptions()) {
    return absl::InvalidArgumentError(
        "twins and lies need pure C++ steps whose Budget has `byzantine`, and this protocol "
        "declares none with " +
        std::to_string(replicas) + " replicas");
  }
  if (!byzantine.lies.empty() && !options.facts().has_lie_hook)
    return absl::InvalidArgumentError("lies need the hook Lie, which the protocol does not have");
  return byzantine.Validate(replicas);
}

}  // namespace

std::unique_ptr<AnyOptions> AnyOptions::Clone() const {
  std::unique_ptr<AnyOptions> copy = NewDefaults();
  copy->settings() = settings();
  copy->SetShape(shape());
  copy->TakeConfigOf(*this);
  return copy;
}

absl::Status Validate(const AnyOptions& options) {
  const RunSettings& settings = options.settings();
  absl::Status status =
      ValidateSettings(settings, options.shape().replicas, options.shape().clients);
  if (status.ok()) status = ValidateMix(settings.workload.mix, options.facts().operation_kinds);
  if (status.ok())
    status = ValidateOutstanding(settings.workload.outstanding, options.facts().most_outstanding);
  const Versions& versions = options.facts().vocabulary.versions;
  if (status.ok() && settings.version != 0) status = ValidateVersion(settings.version, versions);
  if (status.ok()) status = options.ValidateCluster();
  // Any other error says that the protocol promises no recovery, which is its right.
  if (status.ok()) {
    const absl::Status bound = options.LivenessBound(Duration()).status();
    if (absl::IsOutOfRange(bound)) return absl::InvalidArgumentError(bound.message());
  }
  return status.ok() ? ValidateByzantine(options) : status;
}

std::optional<Duration> BoundOnSlowNetwork(const AnyOptions& options, Duration latency) {
  if (!options.Budget().adaptive_timeouts || latency > options.Timeout() * kMaxLatencyInTimeouts ||
      OutlastsLatency("", options.Timeout(), latency).ok())
    return std::nullopt;
  // The usual bound allows for timeouts that outlast two round trips, so scale it as they scale.
  const absl::StatusOr<Duration> usual = options.LivenessBound(Duration());
  if (!usual.ok()) return std::nullopt;
  const Duration scaled = std::min(*usual * (4 * kMaxLatencyInTimeouts), kMostLivenessBound);
  return std::max(scaled, options.LivenessBound(latency).value_or(scaled));
}

std::vector<std::uint16_t> ByzantineSizes(const AnyOptions& options) {
  constexpr std::uint16_t kMinSize = 4;
  constexpr std::uint16_t kMaxUsualSize = 7;
  constexpr std::uint16_t kMaxSize = 11;  // 5f + 1, as in fast protocols
  std::vector<std::uint16_t> sizes;
  if (!options.facts().supports_byzantine) return sizes;
  const std::unique_ptr<AnyOptions> sized = options.Clone();
  int fewest = 0;
  for (std::uint16_t size = kMinSize; size <= (sizes.empty() ? kMaxUsualSize : kMaxSize); ++size) {
    sized->SetShape({size, options.facts().has_clients});
    const int tolerated = sized->ValidateCluster().ok() ? sized->Budget().byzantine : 0;
    if (tolerated == 0) continue;
    if (sizes.empty()) fewest = tolerated;
    sizes.push_back(size);
    if (tolerated > fewest) break;
  }
  return sizes;
}

}  // namespace stampede
