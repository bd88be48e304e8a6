// The benchmark's client, on the client library. Each client of --id writes as fast as it is
// answered. etcd_load.go does the same for etcd.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>
#include <vector>

#include "stampede/node/server.h"
#include "store.h"

namespace {

using Clock = std::chrono::steady_clock;

class Load {
 public:
  explicit Load(stampede::Server<ReplicatedStore>& client) : client_(client) {}

  // Returns the latency of each write in milliseconds, sorted.
  absl::StatusOr<std::vector<double>> Run(std::size_t clients, std::uint64_t writes) {
    left_ = writes;
    latencies_.clear();
    for (std::size_t i = 0; i < clients; ++i) Write();
    status_.Update(client_.RunUntil([&] { return !status_.ok() || latencies_.size() == writes; },
                                    stampede::Seconds(1800)));
    if (!status_.ok()) return status_;
    std::sort(latencies_.begin(), latencies_.end());
    return latencies_;
  }

 private:
  static constexpr std::uint64_t kKeys = 1000;
  static constexpr std::size_t kValueSize = 64;

  void Write() {
    if (left_ == 0) return;
    std::string value = std::to_string(--left_);
    value.resize(kValueSize, 'v');
    const stampede::Payload operation("set key" + std::to_string(left_ % kKeys) + " " + value);
    status_.Update(client_.Invoke(operation, [this, start = Clock::now()](
                                                 const absl::StatusOr<std::string>& answer) {
      if (answer.value_or("") != "ok") status_.Update(absl::InternalError("a write has failed"));
      latencies_.push_back(std::chrono::duration<double, std::milli>(Clock::now() - start).count());
      Write();
    }));
  }

  stampede::Server<ReplicatedStore>& client_;
  std::uint64_t left_ = 0;
  std::vector<double> latencies_;
  absl::Status status_;
};

absl::Status Measure(const stampede::ServerOptions& options, std::uint64_t writes) {
  if (writes == 0) return absl::InvalidArgumentError("--writes: 1 at least");
  const auto client = stampede::Server<ReplicatedStore>::Start(options);
  if (!client.ok()) return client.status();
  Load load(**client);
  const std::size_t clients = options.nodes.size();
  // So that each client knows the leader.
  if (const auto warm = load.Run(clients, 10 * clients); !warm.ok()) return warm.status();
  const Clock::time_point start = Clock::now();
  const auto latencies = load.Run(clients, writes);
  if (!latencies.ok()) return latencies.status();
  const double seconds = std::chrono::duration<double>(Clock::now() - start).count();
  std::printf("{\"per_second\": %.0f, \"p50\": %.3f, \"p99\": %.3f}\n",
              static_cast<double>(writes) / seconds, (*latencies)[writes / 2],
              (*latencies)[writes * 99 / 100]);
  return absl::OkStatus();
}

}  // namespace

int main(int argc, char** argv) {
  stampede::ServerOptions options;
  std::uint64_t writes = 10'000;
  std::vector<stampede::Flag> flags = stampede::FlagsOf(options);
  flags.push_back(stampede::NumberFlag("--writes", "N", "How many to time (10000)", writes));
  absl::Status status = stampede::ParseFlags(argc, argv, flags);
  if (absl::IsCancelled(status)) {
    std::printf("Usage: cluster_load --id CLIENTS [FLAG...]\n\n%s",
                stampede::ShowFlags(flags).c_str());
    return 0;
  }
  if (status.ok()) status = Measure(options, writes);
  if (!status.ok())
    std::fprintf(stderr, "cluster_load: %s\n", std::string(status.message()).c_str());
  return status.ok() ? 0 : 1;
}
