#include "stampede/cli/internal/in_child.h"

#include <iostream>
#include <sstream>
#include <unistd.h>

#include "stampede/cli/internal/log.h"
#include "stampede/cli/internal/text.h"
#include "stampede/replay/process/debuggers.h"
#include "stampede/replay/process/limits.h"

namespace stampede {

void ChildOptions::AddTo(Subcommand& command) {
  command.Group("Step limits");
  command.Add("--step-timeout", step_timeout_,
              "A step that computes or waits longer than this is a violation, `hang`. Default: "
              "what a stored finding has, or 5s");
  command.Add(
      "--memory", memory_,
      std::string("Extra memory that a run may use, such as 512MiB. Exceeding it is a violation: "
                  "`memory` in a step, `internal-error` between steps. 0: no limit. Default: what "
                  "a stored finding has, or 4GiB, "
                  "but at most half of the machine's memory") +
          (HoldsMemoryLimit() ? ""
                              : ". No effect in this build: a sanitizer owns the address space"));
  command.AddFlag("--in-process", in_process_,
                  "Execute runs in this process, for a debugger. A step that crashes then ends the "
                  "whole command");
  command.OnlyIf(
      {"--step-timeout", "--memory"}, [this] { return !in_process_; }, "with --in-process");
}

absl::Status ChildOptions::Parse() {
  // A debugger is started once, so one process makes all runs.
  if (internal::NodeIsDebugger()) in_process_ = true;
  OptionErrors errors;
  limits_ = internal::UsualLimits();
  limits_.is_step_timeout_given = !step_timeout_.empty();
  limits_.is_memory_given = !memory_.empty();
  if (limits_.is_step_timeout_given)
    limits_.step_timeout = errors.Take(ParseSpan(step_timeout_), "--step-timeout");
  if (limits_.is_memory_given) limits_.memory = errors.Take(ParseBytes(memory_), "--memory");
  return errors.first();
}

ChildOptions ChildOptions::For(const std::optional<StoredLimits>& stored) const {
  ChildOptions own = *this;
  own.limits_ = internal::LimitsFor(stored, limits_);
  return own;
}

std::optional<internal::ProcessLimits> ChildOptions::enforced() const {
  if (runner().in_process()) return std::nullopt;
  return internal::ProcessLimitsOf(limits_);
}

std::string ChildOptions::Arguments() const {
  return internal::AsArguments(internal::ProcessLimitsOf(limits_).chosen);
}

int ChildOptions::Call(const std::function<int()>& body) const {
  const Runner runs = runner();
  if (runs.in_process()) return body();  // prints directly
  const auto called = runs.Call([&] {
    std::ostringstream printed;
    std::streambuf* const before = std::cout.rdbuf(printed.rdbuf());
    const int exit_code = body();
    std::cout.rdbuf(before);
    return std::to_string(exit_code) + "\n" + printed.str();
  });
  if (!called.ok()) return ReportFailure(called.status());
  std::cerr << Printable(called->said, IsTerminal(STDERR_FILENO));
  if (!called->death.has_value()) {
    std::cout << called->value.substr(called->value.find('\n') + 1);
    return std::stoi(called->value);
  }
  return ReportFailure("the run could not be repeated: " + called->death->AsFatalStep(1).summary);
}

}  // namespace stampede
