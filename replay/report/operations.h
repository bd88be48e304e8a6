// Writes the clients' operations and answers for a report's page.
#ifndef STAMPEDE_REPLAY_REPORT_OPERATIONS_H_
#define STAMPEDE_REPLAY_REPORT_OPERATIONS_H_

#include <string>

#include "stampede/replay/report/recorded_run.h"

namespace stampede::report {

// The JSON of a History (page/src/data.ts), or "null" if the run has no operations. For a violation
// of linearizability, `misfit` is the operation answered in the violating step. Only the last 400
// operations are included.
std::string OperationsOf(const RecordedRun& run);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_OPERATIONS_H_
