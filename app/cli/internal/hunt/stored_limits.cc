#include "stampede/cli/internal/hunt/stored_limits.h"

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "stampede/cli/internal/text.h"
#include "stampede/core/run_position.h"

namespace stampede {
namespace {

constexpr const char* kMemoryFlag = "--memory";
constexpr const char* kStepTimeoutFlag = "--step-timeout";

// "" if `words` lack the flag.
std::string ValueOfFlag(std::vector<std::string> words, const std::string& flag) {
  return TakeNodeOption(words, flag);
}

}  // namespace

std::string LimitsOfHunt(const ChildOptions& children) {
  return std::string(absl::StripLeadingAsciiWhitespace(children.Arguments()));
}

std::string LimitsOfFinding(const ChildOptions& children, const Violation& violation) {
  std::string limits = LimitsOfHunt(children);
  // A small machine lowers the default, and a larger one must use the same value to fail too.
  const std::uint64_t memory = children.limits().memory;
  if (LimitBehind(violation) == kMemoryFlag && memory != ChildLimits().memory &&
      ValueOfFlag(SplitShellWords(limits), kMemoryFlag).empty()) {
    if (!limits.empty()) limits += " ";
    limits += std::string(kMemoryFlag) + " " + std::to_string(memory / 1024) + "KiB";
  }
  return limits;
}

std::string QuotedLimits(const std::optional<std::string>& stored) {
  return stored.has_value() && !stored->empty() ? " " + ShellWords(*stored) : "";
}

void AddLimitsToCommands(HuntSummary& summary) {
  std::map<std::uint64_t, std::string> of_run;
  for (RecordedFinding& finding : summary.findings) {
    const std::string limits = QuotedLimits(finding.limits);
    finding.replay_command += limits;
    if (!limits.empty()) of_run[finding.run] = limits;
  }
  for (HuntGroup& each : summary.groups) {
    const std::string& limits = of_run[each.group.run];
    each.group.replay_command += limits;
    if (!each.report.has_value()) continue;
    FindingReport& report = *each.report;
    for (std::string* command :
         {&report.replay_command, &report.shrunk_command, &report.save_command}) {
      if (!command->empty()) *command += limits;
    }
  }
}

std::string LimitBehind(const Violation& violation) {
  if (violation.invariant == kHangName) return kStepTimeoutFlag;
  // A run that exceeds --memory between steps is an internal error.
  const bool is_of_memory =
      violation.invariant == kMemoryName || violation.invariant == kInternalErrorName;
  return is_of_memory ? kMemoryFlag : "";
}

std::string UnknownLimitOf(const RecordedFinding& finding, const CommandContext& context) {
  if (finding.limits.has_value() || !finding.outcome.has_value()) return "";
  const std::string flag = LimitBehind(*finding.outcome->violation);
  return !flag.empty() && ValueOfFlag(context.typed, flag).empty() ? flag : "";
}

absl::StatusOr<RestoredLimits> RestoreLimits(const std::string& stored, const ChildOptions& own,
                                             const CommandContext& context) {
  RestoredLimits restored;
  std::vector<std::string> words = {context.program.typed()};
  if (own.in_process()) words.emplace_back("--in-process");
  for (const std::string flag : {kStepTimeoutFlag, kMemoryFlag}) {
    const std::string of_hunt = ValueOfFlag(SplitShellWords(stored), flag);
    const std::string typed = ValueOfFlag(context.typed, flag);
    if (typed.empty() && of_hunt.empty()) continue;
    words.push_back(flag + "=" + (typed.empty() ? of_hunt : typed));
    if (own.in_process() || typed == of_hunt) continue;
    restored.notes.push_back(typed.empty() ? "using the hunt's " + flag + " " + OneLine(of_hunt)
                                           : flag + " " + typed + " replaces the hunt's " +
                                                 (of_hunt.empty() ? "default" : OneLine(of_hunt)));
  }
  Arguments arguments(context.program, "", "");
  arguments.HasNoCommands();
  Subcommand command = arguments.shared();
  restored.children.AddTo(command);
  std::vector<const char*> pointers(words.size());
  std::ranges::transform(words, pointers.begin(), &std::string::c_str);
  absl::Status status =
      arguments.Parse(static_cast<int>(pointers.size()), pointers.data()).status();
  if (status.ok()) status = restored.children.Parse();
  if (status.ok()) return restored;
  return absl::InvalidArgumentError(
      "the hunt's directory has an invalid limit: " + std::string(status.message()) +
      ". Give that option on the command line");
}

}  // namespace stampede
