// A second process that answers lines of text with lines of text: the one that repeats runs to
// check determinism, or a baseline.
#ifndef STAMPEDE_REPLAY_PROCESS_LINE_PROCESS_H_
#define STAMPEDE_REPLAY_PROCESS_LINE_PROCESS_H_

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unistd.h>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "stampede/core/process/system_call.h"

namespace stampede::internal {

// The asking side. It is not thread-safe, and a fork of this process must start its own.
class LineProcess {
 public:
  struct Program {
    std::string path;
    std::vector<std::string> arguments;       // the first is its name
    std::vector<std::string> variables = {};  // NAME=VALUE, before those of this process
    bool keeps_errors = false;                // for Said(); else it shares our standard error
  };
  // The lines go through the program's standard input and output.
  static absl::StatusOr<std::unique_ptr<LineProcess>> Spawn(Program program);
  // The child calls `serve`, and exits. REQUIRES: this process runs no other thread.
  static absl::StatusOr<std::unique_ptr<LineProcess>> Fork(
      absl::FunctionRef<void(int channel)> serve);
  LineProcess(const LineProcess&) = delete;
  LineProcess& operator=(const LineProcess&) = delete;
  ~LineProcess();

  // If the process is gone, Receive() says so.
  void Send(std::string line);
  // Each error ends the process. It is an AbortedError if that has happened by itself, a
  // DeadlineExceededError after `limit`, and a CancelledError once `stop` returns true.
  absl::StatusOr<std::string> Receive(std::optional<std::chrono::milliseconds> limit,
                                      const std::function<bool()>& stop = {});

  // Closes the channel, and kills the process unless it exits soon. Returns its wait status.
  int End();
  // The end of its standard error.
  std::string Said() const;
  bool is_of_this_process() const { return owner_ == getpid(); }

 private:
  // `start` gets the other end of the channel. It returns the new process, or else -1.
  static absl::StatusOr<std::unique_ptr<LineProcess>> Start(
      const std::string& failure, absl::FunctionRef<pid_t(LineProcess&, int)> start);
  LineProcess() = default;

  const pid_t owner_ = getpid();
  pid_t id_ = -1;
  int status_ = 0;
  FileDescriptor channel_;
  FileDescriptor said_;
  std::string buffer_;
};

// The answering side. It dies with its parent, and discards what the protocol prints.
class LineServer {
 public:
  LineServer(int in, int out);

  // Nothing at the end of the input.
  std::optional<std::string> Receive();
  bool Send(std::string line) const { return WriteAll(out_.get(), line += '\n'); }

 private:
  const int in_;
  FileDescriptor out_;
  std::string buffer_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_LINE_PROCESS_H_
