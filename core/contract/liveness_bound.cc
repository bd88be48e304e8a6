#include "stampede/core/contract/liveness_bound.h"

#include <algorithm>
#include <string>

#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"

namespace stampede {

absl::Status OutlastsLatency(std::string_view what, Duration timeout, Duration latency) {
  if (timeout >= latency * 4) return absl::OkStatus();
  return absl::FailedPreconditionError(std::string(what) + " is " + ShowDuration(timeout) +
                                       ", less than two round trips of messages that take up to " +
                                       ShowDuration(latency));
}

absl::Status IsNotTooFrequent(std::string_view what, Duration period) {
  if (period >= Microseconds(100)) return absl::OkStatus();
  return absl::FailedPreconditionError(std::string(what) + " is " + ShowDuration(period) +
                                       ", so waiting for recovery takes too many steps");
}

absl::StatusOr<Duration> UsualLivenessBound(Duration timeout, Duration latency) {
  const std::string what = internal::Hint("the protocol's Timeout", "{timeout}");
  if (auto status = OutlastsLatency(what, timeout, latency); !status.ok()) return status;
  return std::min(timeout, kMostLivenessBound) * 128;
}

absl::StatusOr<Duration> internal::LimitedBound(const absl::StatusOr<Duration>& bound) {
  if (!bound.ok()) return bound;
  if (*bound <= kMostLivenessBound) return std::max(*bound, kLeastLivenessBound);
  return absl::OutOfRangeError(
      "with these timers the protocol may take more than 10 years to recover, which is the most "
      "that a run waits: declare a timeout of at most 28 days");
}

}  // namespace stampede
