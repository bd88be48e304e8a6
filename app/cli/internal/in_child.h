// Makes runs in a child process, so that a protocol that crashes or hangs cannot end the command.
#ifndef STAMPEDE_CLI_INTERNAL_IN_CHILD_H_
#define STAMPEDE_CLI_INTERNAL_IN_CHILD_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/arguments.h"
#include "stampede/replay/process/runner.h"
#include "stampede/scenarios/stored_limits.h"

namespace stampede {

// The options that limit a run's time and memory, and --in-process.
class ChildOptions {
 public:
  void AddTo(Subcommand& command);
  // An error names the invalid option.
  absl::Status Parse();
  // Valid after Parse().
  const ChildLimits& limits() const { return limits_; }
  bool in_process() const { return in_process_; }
  // These options, with stored limits in place of those that the command line does not choose.
  ChildOptions For(const std::optional<StoredLimits>& stored) const;
  // What runs get; nothing in this process.
  std::optional<internal::ProcessLimits> enforced() const;
  // The limits that are not the defaults, each after a space, for a command that repeats a run.
  std::string Arguments() const;
  // A runner with these limits, in this process or in children.
  Runner runner() const { return Runner::For(limits_, in_process_); }
  // Calls `body` and returns its exit code. It runs in this process, or in a child whose output is
  // printed when it finishes. If a step ends the child, `body` is called again without that step,
  // so it must make the same runs each time.
  int Call(const std::function<int()>& body) const;

 private:
  bool in_process_ = false;
  std::string step_timeout_;
  std::string memory_;
  ChildLimits limits_;
};

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_IN_CHILD_H_
