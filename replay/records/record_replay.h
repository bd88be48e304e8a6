// Joins the records of a real cluster into one run, and makes it with all invariants.
#ifndef STAMPEDE_REPLAY_RECORDS_RECORD_REPLAY_H_
#define STAMPEDE_REPLAY_RECORDS_RECORD_REPLAY_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/records/cluster_records.h"

namespace stampede::internal {

struct ReplayedRecords {
  RunOutcome outcome;
  std::uint64_t same_steps = 0;  // recorded steps that had the same input and effects again
  std::string difference;        // of the step at which the run ended; empty if none differed
  std::vector<Caveat> gaps;      // with those of the records
};

RunSpec SpecOfRecords(const ClusterRecords& records);

// The records are read as the run goes. Returns an error if their settings do not fit `protocol`.
absl::StatusOr<ReplayedRecords> ReplayRecords(const ProtocolDriver& protocol,
                                              const ClusterRecords& records,
                                              const RunOutputs& outputs);

Evidence EvidenceOf(const ReplayedRecords& replayed);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_RECORDS_RECORD_REPLAY_H_
