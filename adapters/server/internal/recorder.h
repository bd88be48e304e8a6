// Writes the record of a process (core/wire/record.h).
#ifndef STAMPEDE_NODE_INTERNAL_RECORDER_H_
#define STAMPEDE_NODE_INTERNAL_RECORDER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "stampede/core/wire/record.h"
#include "stampede/node/internal/files.h"
#include "stampede/node/options.h"

namespace stampede::internal {

// A record that cannot go on ends, and the server does not.
class Recorder {
 public:
  explicit Recorder(std::function<void(const std::string&)> warn) : warn_(std::move(warn)) {}
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;
  ~Recorder() { StopWatching(); }

  absl::Status Open(const ServerOptions& options, const RecordHead& head);
  // Otherwise the functions below do nothing.
  bool is_on() const { return is_on_; }

  void Add(const RecordEntry& entry);
  // Around the protocol's code.
  void BeginStep(NodeId node, LocalTime now, RecordedStep::Input input);
  void EndStep(std::uint64_t digest);
  // From now on a step that aborts, faults or exits is recorded, too. For one recorder of a
  // process.
  void WatchForCrashes();
  void StopWatching();
  // Hands the entries to the kernel, where a kill does not lose them. The caller does this before
  // anything of their steps reaches a socket or the log.
  void Flush();
  // `why` as in RecordedEnd.
  void End(const std::string& why);

 private:
  static void RecordCrash();
  static void OnCrash(int signal);

  std::function<void(const std::string&)> warn_;
  bool is_on_ = false;
  PosixFile file_;
  std::uint64_t size_ = 0;
  std::uint64_t room_ = 0;  // for this file
  LocalTime latest_;
  std::string frame_;
  RecordEntry step_;   // that is under way
  std::string crash_;  // during a step: the frame that says it has crashed, without its checksums
  bool watches_ = false;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_RECORDER_H_
