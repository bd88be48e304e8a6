// The records of all processes of a cluster, as a first reading finds them: which belong together,
// how far they reach, and which messages arrived.
#ifndef STAMPEDE_REPLAY_RECORDS_CLUSTER_RECORDS_H_
#define STAMPEDE_REPLAY_RECORDS_CLUSTER_RECORDS_H_

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/wire/record.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

// The messages that one incarnation of a node sent to another node.
using RecordedLink = std::tuple<NodeId, std::uint32_t, NodeId>;
// Ranges of numbers of messages, first and last, ascending. A connection loses few.
using NumberRanges = std::vector<std::pair<std::uint64_t, std::uint64_t>>;

struct RecordFile {
  std::string path;
  RecordHead head;
  std::uint64_t steps = 0;  // when it was read: its process may still be running
};

struct ClusterRecords {
  ClusterSettings cluster;   // of the newest program
  std::uint32_t newest = 1;  // version of that program
  // For each process the records that follow each other from its first boot on. Clients may skip
  // incarnations that they have claimed and not used.
  std::vector<std::vector<RecordFile>> processes;
  std::map<RecordedLink, NumberRanges> arrived;
  std::vector<std::uint64_t> operations;  // by client
  std::uint64_t steps = 0;                // of all records, also of those that follow no other
  std::uint64_t skipped_boots = 0;
  std::uint64_t files = 0;
  std::vector<Caveat> gaps;
};

// Whether it is a folder with a record in it.
bool HoldsRecords(const std::string& folder);

// Returns an error if a file is no record, or if the records are not of one cluster.
absl::StatusOr<ClusterRecords> SurveyRecords(const std::vector<std::string>& folders);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_RECORDS_CLUSTER_RECORDS_H_
