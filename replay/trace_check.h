// Finds out, while a trace is written, whether a replay would refuse it.
#ifndef STAMPEDE_REPLAY_TRACE_CHECK_H_
#define STAMPEDE_REPLAY_TRACE_CHECK_H_

#include <cstddef>
#include <memory>
#include <ostream>
#include <string>

#include "absl/status/status.h"
#include "stampede/sim/names.h"

namespace stampede::internal {

class TraceCheck {
 public:
  // Passes the trace on to `out`, which outlives this. No file above `most_bytes` is read.
  TraceCheck(std::ostream& out, const Vocabulary& vocabulary,
             std::size_t most_bytes = std::size_t{1} << 30);
  ~TraceCheck();

  std::ostream* stream() { return &stream_; }
  // Call when the trace has been written to `file`. The error says why it cannot be replayed.
  absl::Status Finish(const std::string& file);

 private:
  class Buffer;

  const std::unique_ptr<Buffer> buffer_;
  std::ostream stream_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_TRACE_CHECK_H_
