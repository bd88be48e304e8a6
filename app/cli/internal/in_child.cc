#include "stampede/cli/internal/in_child.h"

#include <algorithm>
#include <cmath>
#include <iostream>
#include <sstream>
#include <unistd.h>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "stampede/cli/internal/log.h"
#include "stampede/cli/internal/text.h"
#include "stampede/hunt/process/debuggers.h"
#include "stampede/hunt/process/usable_machine.h"

namespace stampede {

absl::StatusOr<std::uint64_t> ParseBytes(std::string_view text) {
  const std::size_t letters = std::min(text.size(), text.find_first_not_of("0123456789."));
  const std::string unit = absl::AsciiStrToLower(std::string(text.substr(letters)));
  const std::size_t power =
      unit.empty() ? std::string_view::npos : std::string_view("kmgt").find(unit[0]);
  double number = 0;
  const bool is_number = absl::SimpleAtod(std::string(text.substr(0, letters)), &number);
  if (is_number && number == 0 && unit.empty()) return 0;
  if (is_number && power != std::string_view::npos &&
      (unit.size() == 1 || unit.substr(1) == "b" || unit.substr(1) == "ib")) {
    const double bytes = std::ldexp(number, 10 * static_cast<int>(power + 1));
    if (bytes < 0x1p63) return static_cast<std::uint64_t>(bytes);
  }
  return absl::InvalidArgumentError("'" + std::string(text.substr(0, 64)) +
                                    "' is not an amount of memory such as 512MiB or 4GiB, or 0");
}

void ChildOptions::AddTo(Subcommand& command) {
  command.Group("Step limits");
  command.Add("--step-timeout", step_timeout_,
              "A step that computes or waits longer than this is a violation, `hang`");
  command.Add(
      "--memory", memory_,
      std::string("Extra memory that a run may use, such as 512MiB. Exceeding it is a violation: "
                  "`memory` in a step, `internal-error` between steps. Capped at half of the "
                  "machine's memory. 0: no limit") +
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
  limits_.step_timeout = errors.Take(ParseSpan(step_timeout_), "--step-timeout");
  limits_.memory = errors.Take(ParseBytes(memory_), "--memory");
  // Cap the default limit at half the usable memory. Otherwise, on a small machine, the kernel
  // would kill a run before it reaches the limit.
  if (limits_.memory == ChildLimits().memory) {
    limits_.memory = std::min(limits_.memory, UsableMemory().bytes / 2);
  }
  return errors.first();
}

std::string ChildOptions::Arguments() const {
  const ChildOptions usual;
  return (step_timeout_ == usual.step_timeout_ ? ""
                                               : " --step-timeout " + ShellWord(step_timeout_)) +
         (memory_ == usual.memory_ ? "" : " --memory " + ShellWord(memory_));
}

std::string CallPrinting(const std::function<int()>& body) {
  std::ostringstream printed;
  std::streambuf* const before = std::cout.rdbuf(printed.rdbuf());
  const int exit_code = body();
  std::cout.rdbuf(before);
  return std::to_string(exit_code) + "\n" + printed.str();
}

int PrintCalled(const std::string& text) {
  const std::size_t line = text.find('\n');
  std::cout << text.substr(line + 1);
  return std::stoi(text.substr(0, line));
}

int ChildOptions::Call(const std::function<int()>& body) const {
  const Executor runs = executor();
  if (runs.in_process()) return body();  // prints directly
  const auto called = runs.Call([&] { return CallPrinting(body); });
  if (!called.ok()) return ReportFailure(called.status());
  std::cerr << Printable(called->said, IsTerminal(STDERR_FILENO));
  if (!called->death.has_value()) return PrintCalled(called->value);
  LogError("the run could not be repeated: " + called->death->AsFatalStep(1).summary);
  return kNondeterminism;
}

}  // namespace stampede
