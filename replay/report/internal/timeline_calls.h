// Calls in a timeline (core/calls/calls.h). A message with a field `call`, and the message with the
// same `call` that its receiver sends back, share one row.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_CALLS_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_CALLS_H_

#include <string_view>

#include "stampede/replay/report/internal/run_events.h"

namespace stampede::report {

// Fills in the event's `call` and `call_fields` from the JSON of its message.
void ReadCall(std::string_view message, RunEvent& event);

// Fills in the `call` and `key` of a request, or the `call` and `outcome` of a reply.
void ReadCall(std::string_view message, Output& output);

// Gives each request its `outcome` and `reply`, and each CallTimer the request that it is for.
// REQUIRES: the run has ended.
void DescribeCalls(RunEvents& run);

// Whether the field only keeps track of a node's calls, which have rows of their own.
bool IsOfCalls(const Change& change);

// Moves each request into the row of its reply, unless that would misplace it among the other
// steps of its receiver. REQUIRES: only routine steps are omitted.
void MergeCalls(RunEvents& run);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_TIMELINE_CALLS_H_
