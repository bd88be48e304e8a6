// How long a cluster may take to recover after healing: see LivenessBound in
// docs/contract.md.
#ifndef STAMPEDE_CORE_CONTRACT_LIVENESS_BOUND_H_
#define STAMPEDE_CORE_CONTRACT_LIVENESS_BOUND_H_

#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/core/values/time.h"

namespace stampede {

inline constexpr Duration kLeastLivenessBound = Seconds(30);
inline constexpr Duration kMostLivenessBound = Seconds(3'650 * 86'400);  // NOLINT(*-widening-*)

// Returns an error that names `what` unless `timeout` leaves room for two round trips.
absl::Status OutlastsLatency(std::string_view what, Duration timeout, Duration latency);

// Returns an error that names `what` if a timer with this period takes too many steps to wait for.
absl::Status IsNotTooFrequent(std::string_view what, Duration period);

// 128 timeouts: terms and leaders must stay the same for up to 32, and protocols back off.
absl::StatusOr<Duration> UsualLivenessBound(Duration timeout, Duration latency);

namespace internal {
// At least kLeastLivenessBound; OutOfRange beyond kMostLivenessBound.
absl::StatusOr<Duration> LimitedBound(const absl::StatusOr<Duration>& bound);
}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_LIVENESS_BOUND_H_
