// The user's choice of workload: which operations clients invoke, and when.
#ifndef STAMPEDE_SIM_WORKLOAD_CHOICE_H_
#define STAMPEDE_SIM_WORKLOAD_CHOICE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/time.h"

namespace stampede {

// The relative frequency of one kind of operation.
struct OperationWeight {
  std::string kind;  // an OperationKind of the protocol, by name
  std::uint32_t weight = 0;
  STAMPEDE_FIELDS(OperationWeight, kind, weight)
};

struct WorkloadChoice {
  enum class Mix : std::uint8_t {
    kAsDeclared,  // the protocol's own mix; kDrawn if the protocol only makes a given kind
    kDrawn,       // each run draws its kinds and their weights
    kFixed,       // `weights` in every run
  };
  Mix mix = Mix::kAsDeclared;
  std::vector<OperationWeight> weights;
  // Operations that arrive at each client per second, in an open loop. 0: a closed loop.
  std::uint64_t per_second = 0;
  // The limit of outstanding operations per client. 0: each run draws its own limit.
  std::uint16_t outstanding = 0;
  friend bool operator==(const WorkloadChoice&, const WorkloadChoice&) = default;

  // The time between two arrivals, on average; zero where the loop is closed.
  Duration interval() const {
    return per_second == 0 ? Duration()
                           : Microseconds(static_cast<std::int64_t>(1'000'000 / per_second));
  }
};

// Parses "drawn", or weights such as "get=3,put=1".
absl::StatusOr<WorkloadChoice> ParseMix(std::string_view text);
std::string ShowMix(const WorkloadChoice& choice);

// Parses a rate such as "100/s", from 1 to 1000000 per second.
absl::StatusOr<std::uint64_t> ParsePerSecond(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_SIM_WORKLOAD_CHOICE_H_
