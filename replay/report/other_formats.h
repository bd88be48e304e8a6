// Exports a run in the formats of other viewers.
#ifndef STAMPEDE_REPLAY_REPORT_OTHER_FORMATS_H_
#define STAMPEDE_REPLAY_REPORT_OTHER_FORMATS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "stampede/replay/report/recorded_run.h"

namespace stampede::report {

// Chrome's trace event format (JSON), for Perfetto and chrome://tracing. Each node is a track, each
// step a slice and each message a flow. Faults are slices on separate tracks. Times are
// microseconds of virtual time.
std::string PerfettoTrace(const RecordedRun& run);

// For ShiViz (Beschastnikh et al., 2016): events with vector clocks. The first line is the regular
// expression that parses the other lines.
std::string ShivizLog(const RecordedRun& run);

// A Mermaid sequence diagram of `steps`, in order. An empty list means all steps.
std::string MermaidDiagram(const RecordedRun& run, const std::vector<std::uint64_t>& steps);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_OTHER_FORMATS_H_
