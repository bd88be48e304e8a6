// The file that a hunt starts from.
#ifndef STAMPEDE_CLI_INTERNAL_START_FILE_H_
#define STAMPEDE_CLI_INTERNAL_START_FILE_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/internal/caveat_table.h"
#include "stampede/replay/regression/stored_check.h"

namespace stampede {

struct StartFile {
  std::unique_ptr<SeededRuns> runs;  // that go on from it
  std::string defect;
  std::string digest;              // of the scenario
  std::vector<std::string> notes;  // on how it differs now, and on steps that would outlast it
  internal::StoredCheck check;
  std::vector<internal::Caveat> caveats;
};

// `paths` are one scenario or trace, or the folders with the records of a cluster.
// REQUIRES: this process runs no other thread.
absl::StatusOr<StartFile> ReadStartFile(const std::vector<std::string>& paths,
                                        const ProtocolRegistry& protocols,
                                        const RunChoices& choices);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_START_FILE_H_
