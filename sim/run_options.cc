#include "stampede/sim/run_options.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"

namespace stampede {

absl::Status ValidateSettings(const RunSettings& settings, std::uint16_t replicas,
                              std::uint16_t clients) {
  const auto error = [](const auto&... parts) {
    return absl::InvalidArgumentError(absl::StrCat(parts...));
  };
  if (replicas < 1 || replicas > kMostReplicas) {
    return error("a cluster has 1 to ", kMostReplicas, " replicas, not ", replicas);
  }
  if (clients > kMostClients) {
    return error("a cluster has at most ", kMostClients, " clients, not ", clients);
  }
  const WorkloadOptions& workload = settings.workload;
  if (!workload.scripted.empty() && workload.scripted.size() != clients) {
    return error("`scripted` has a number for each of ", clients, " clients");
  }
  const auto in_order = [](Duration low, Duration high) {
    return Duration() <= low && low <= high && high <= kMaxInterval;
  };
  if (!in_order(settings.network.latency_min, settings.network.latency_max)) {
    return error("latencies must satisfy 0 <= latency_min <= latency_max <= 365d");
  }
  if (!in_order(workload.think_min, workload.think_max)) {
    return error("think times must satisfy 0 <= think_min <= think_max <= 365d");
  }
  if (!in_order(workload.interval, kMaxInterval)) return error("an interval is between 0 and 365d");
  if (const LoadTimes load = workload.load.value_or(LoadTimes());
      !in_order(load.begins, load.ends) || !in_order(load.ends, load.heals))
    return error("a load must satisfy 0 <= begins <= ends <= heals <= 365d");
  if (settings.window < Microseconds(100) || settings.window > kMaxInterval) {
    return error("a window lasts between 100us and 365d");
  }
  if (!in_order(settings.disk_latency, kMaxInterval) ||
      !in_order(settings.idle_faults, kMaxInterval))
    return error("disk_latency and idle_faults are between 0 and 365d");
  if (!in_order(settings.clock_offset_max, Seconds(3600)))
    return error("clock_offset_max is between 0 and 1h");
  if (settings.liveness_bound < Duration() || settings.liveness_bound > kMostLivenessBound)
    return error("liveness_bound is between 0 and 10 years");
  if (settings.exam.timeouts > ExamOptions::kMostTimeouts)
    return error("the post-recovery check idles for at most ", ExamOptions::kMostTimeouts,
                 " timeouts");
  return Validate(settings.faults);
}

absl::Status ValidateMix(const std::vector<OperationWeight>& mix,
                         std::span<const std::string_view> kinds) {
  std::uint64_t sum = 0;
  for (const auto& [kind, weight] : mix) {
    sum += weight;
    if (std::find(kinds.begin(), kinds.end(), kind) != kinds.end()) continue;
    return absl::InvalidArgumentError(
        "there is no operation type '" + kind.substr(0, 64) + "'" +
        (kinds.empty() ? "; the protocol declares none" : Suggestion(kind, kinds)));
  }
  if (!mix.empty() && sum == 0) {
    return absl::InvalidArgumentError("at least one operation type must have a weight above 0");
  }
  return absl::OkStatus();
}

absl::Status ValidateVersion(std::uint32_t version, const Versions& versions) {
  if (versions.Has(version)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "there is no version " + std::to_string(version) + ": the protocol declares " +
      (versions.are_several() ? "the versions " + std::to_string(versions.oldest) + " to "
                              : "only version ") +
      std::to_string(versions.newest));
}

absl::Status ValidateOutstanding(std::uint16_t outstanding, std::uint16_t most) {
  if (1 <= outstanding && outstanding <= most) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "a client of this protocol has ",
      most == 1 ? "one operation" : absl::StrCat("1 to ", most, " operations"),
      " outstanding, not ", outstanding,
      most == 1 ? internal::Hint("; the protocol declares no kMostOutstanding", "") : ""));
}

}  // namespace stampede
