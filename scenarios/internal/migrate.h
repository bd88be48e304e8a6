// Converts the JSON of older scenarios and traces. What a version implies becomes explicit keys, so
// no other code sees a version. docs/compatibility.md has the rules.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_MIGRATE_H_
#define STAMPEDE_SCENARIOS_INTERNAL_MIGRATE_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "stampede/core/text/json.h"
#include "stampede/sim/names.h"

namespace stampede {

// Returns an error unless `version` is from 1 to `latest`. `where` is its place in the file. `what`
// is "scenario" or "trace".
absl::Status CheckVersion(const Json& version, int latest, const std::string& where,
                          const std::string& what);

// Returns sentences for the user if the file may no longer test what it did, and otherwise "".
std::string MigrateScenario(Json& scenario, const Vocabulary& vocabulary);

// Gives the settings of a stored run of binaries the defaults of their time, and moves them to the
// current kernel. Returns whether they had an older kernel.
bool MigrateSettingsOfTrace(Json& settings, const Vocabulary& vocabulary);

// Migrates one line of a version 1 trace, including the header line.
void MigrateTraceLine(Json& line);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_MIGRATE_H_
