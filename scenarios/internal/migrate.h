// Converts the JSON of version 1 scenarios and traces to version 2. Readers migrate first, so no
// other code needs to know version 1.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_MIGRATE_H_
#define STAMPEDE_SCENARIOS_INTERNAL_MIGRATE_H_

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "stampede/core/json.h"

namespace stampede {

// Returns an error unless `version` is from 1 to `latest`. `where` is its place in the file. `what`
// is "scenario" or "trace".
absl::Status CheckVersion(const Json& version, int latest, const std::string& where,
                          const std::string& what);

// Migrates a scenario. Keys of version 1 are accepted in any version: they have no other meaning.
void MigrateScenario(Json& scenario);

// Migrates one line of a version 1 trace, including the header line.
void MigrateTraceLine(Json& line);

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_MIGRATE_H_
