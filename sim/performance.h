// What the operations of one run have cost, in messages and in virtual time.
#ifndef STAMPEDE_SIM_PERFORMANCE_H_
#define STAMPEDE_SIM_PERFORMANCE_H_

#include <cstdint>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"

namespace stampede {

class CheckedRun;

// In microseconds.
struct Latencies {
  std::uint64_t count = 0;
  std::uint64_t median = 0;  // of an even number, the upper of the two, as in Jepsen
  std::uint64_t maximum = 0;
  STAMPEDE_FIELDS(Latencies, count, median, maximum)

  static Latencies Of(std::vector<Duration> spans);
};

// Runs differ too much for a sum to mean anything. So a hunt keeps the figures of one run: one with
// the user's load (adversaries/turns/load_adversary.h), or else the one with the most operations.
struct Performance {
  // A flood of messages ends a load early.
  static constexpr std::uint64_t kNoLoad = 0, kWholeLoad = 1, kLoadEndedEarly = 2;

  std::uint64_t has_load = kNoLoad;
  std::uint64_t operations = 0;
  std::uint64_t seed = 0;
  std::uint64_t messages = 0;  // that replicas have sent to replicas
  // What a load's messages are divided by: each request of a client, final reads too. Else 0.
  std::uint64_t requests = 0;
  Latencies answers;
  Latencies stable;  // see adapters/harness/internal/stable_latency.h
  STAMPEDE_FIELDS(Performance, has_load, operations, seed, messages, requests, answers, stable)

  std::uint64_t divisor() const { return requests > 0 ? requests : operations; }

  // The run so far, without `stable`.
  static Performance Of(const CheckedRun& run);
  bool Outranks(const Performance& other) const;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_PERFORMANCE_H_
