// Changes what drawn operations write: the value 0, values that repeat, or nothing at all while the
// checker has too many writes in doubt.
#ifndef STAMPEDE_HARNESS_INTERNAL_VALUE_CHOICE_H_
#define STAMPEDE_HARNESS_INTERNAL_VALUE_CHOICE_H_

#include <cstdint>
#include <map>
#include <string>

#include "stampede/harness/workload.h"

namespace stampede::harness {

class ValueChoice {
 public:
  ValueChoice(const WorkloadSpec& workload, const AimOptions& options, std::uint64_t key);

  // Before and after the operation is aimed.
  void ChooseValue(std::uint64_t draw, Operation& operation) const;
  void SpareChecker(Operation& operation) const;

  void Invoked(std::uint16_t client, const Operation& operation);
  void Answered(std::uint16_t client);

 private:
  struct Writes {
    std::int64_t invoked = 0;
    std::int64_t answered = 0;
  };

  bool repeats_ = false;
  bool owes_zero_ = false;
  bool owes_large_delta_ = false;  // a counter has no values that could repeat
  std::int64_t writes_before_zero_ = 0;
  std::int64_t most_in_doubt_ = 0;                // for each key; 0: any number
  std::map<std::string, Writes> writes_;          // by key
  std::map<std::uint16_t, std::string> writing_;  // by client: the key of its open write
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_VALUE_CHOICE_H_
