// Unchanged binaries, as a protocol for all tools. docs/your-application.md is the guide.
#ifndef STAMPEDE_BINARIES_DRIVER_H_
#define STAMPEDE_BINARIES_DRIVER_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::binaries {

// Reads the cluster file, and tries whether this machine can run binaries. REQUIRES: no earlier
// driver of this function is still in use.
absl::StatusOr<std::unique_ptr<ProtocolDriver>> NewDriver(const std::string& cluster_file);

// The part of that which other protocols of binaries need too.
absl::Status PrepareToRunPrograms();

// Writes the files of each replica of the current run into FOLDER/HOST/, and what it has printed
// into FOLDER/HOST.log.
absl::Status WriteDisks(const std::string& folder);

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_DRIVER_H_
