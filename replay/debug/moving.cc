// The debugger's commands that move through the run.
#include <algorithm>
#include <optional>
#include <utility>

#include "stampede/core/text/number_text.h"
#include "stampede/replay/debug/debugger.h"

namespace stampede {

void StepWatcher::OnStep(const StepView& step) {
  causes_.resize(step.step - 1);  // forget the steps that are being taken again
  nodes_.resize(step.step - 1);
  causes_.push_back(step.cause.step);
  nodes_.push_back(step.node);
  if (story_ != nullptr) story_->OnStep(step);
}

void StepWatcher::OnLost(const MessageName& name, Loss why) {
  if (story_ != nullptr) story_->OnLost(name, why);
}
void StepWatcher::OnCommand(const Command& command, Time now) {
  if (story_ != nullptr) story_->OnCommand(command, now);
}

void Debugger::StandAt(RunTimeline::Point point) {
  here_ = std::move(point);
  here_.run->Observe(&watcher_);
}

void Debugger::GoTo(std::uint64_t step) {
  if (step < position()) StandAt(timeline_.At(step));
  while (position() < step && !stop_() && timeline_.Step(here_)) {
  }
}

Debugger::Answer Debugger::DoStep(const std::string& arguments) {
  const auto count = ParseCount(arguments, 1);
  if (!count.ok()) return count.status();
  const std::uint64_t first = position() + 1;
  GoTo(position() + std::min(*count, ~std::uint64_t{0} - position()));
  constexpr std::uint64_t kMost = 20;
  const std::uint64_t from = std::max(first, position() > kMost ? position() - kMost + 1 : first);
  std::string text = from > first ? "...\n" : "";
  if (from <= position()) text += Story(from, position());
  return text + ShowEnd();
}

Debugger::Answer Debugger::DoBack(const std::string& arguments) {
  if (arguments.starts_with("until ")) {
    auto condition = StopCondition::Parse(std::string_view(arguments).substr(6), protocol_);
    if (!condition.ok()) return condition.status();
    return BackUntil(*std::move(condition));
  }
  const auto count = ParseCount(arguments, 1);
  if (!count.ok()) return count.status();
  if (position() == 0) return absl::FailedPreconditionError("this is the start of the run");
  GoTo(position() > *count ? position() - *count : 0);
  return ShowLastStep();
}

Debugger::Answer Debugger::DoGoto(const std::string& arguments) {
  const auto step = internal::ParseNumber<std::uint64_t>(arguments);
  if (!step.has_value()) {
    return absl::InvalidArgumentError("'" + arguments + "' is not a step number");
  }
  GoTo(*step);
  return ShowLastStep() + ShowEnd();
}

Debugger::Answer Debugger::DoNext(const std::string& arguments) {
  const auto node = ParseNode(arguments);
  if (!node.ok()) return node.status();
  return GoUntil(StopCondition::StepOf(*node));
}

Debugger::Answer Debugger::DoUntil(const std::string& arguments) {
  auto condition = StopCondition::Parse(arguments, protocol_);
  if (!condition.ok()) return condition.status();
  return GoUntil(*std::move(condition));
}

Debugger::Answer Debugger::GoUntil(StopCondition condition) {
  if (const auto status = condition.Begin(*here_.run); !status.ok()) return status;
  if (condition.holds()) return "the condition already holds\n";
  const std::uint64_t from = position();
  while (!stop_() && timeline_.Step(here_)) {
    if (condition.IsMetByLatestStep(*here_.run)) return ShowLastStep() + ShowEnd();
  }
  const std::uint64_t end = position();
  const bool ended = here_.run->ended();
  GoTo(from);
  return absl::NotFoundError("the condition is not met up to " +
                             std::string(ended ? "the end of the run, step " : "step ") +
                             std::to_string(end) + "; still after step " + std::to_string(from));
}

// Finds the latest step before the current one that meets the condition. Replays one interval
// between checkpoints at a time, the latest first, until an interval has a match.
Debugger::Answer Debugger::BackUntil(StopCondition condition) {
  const std::uint64_t from = position();
  auto status = condition.Begin(*here_.run);
  std::optional<std::uint64_t> found;
  for (std::uint64_t end = from == 0 ? 0 : from - 1; status.ok() && end > 0 && !stop_();) {
    const std::uint64_t begin = timeline_.CheckpointBefore(end);
    StandAt(timeline_.At(begin));
    status = condition.Begin(*here_.run);
    while (status.ok() && position() < end && !stop_() && timeline_.Step(here_)) {
      if (condition.IsMetByLatestStep(*here_.run)) found = position();
    }
    if (found.has_value()) break;
    end = begin;
  }
  // After an interrupt, a match may not be the latest one, and GoTo() would not move forward.
  if (stop_()) {
    StandAt(timeline_.At(from));
    return absl::CancelledError("interrupted; still after step " + std::to_string(from));
  }
  GoTo(found.value_or(from));
  if (!status.ok()) return status;
  if (found.has_value()) return ShowLastStep();
  return absl::NotFoundError("the condition is not met before step " + std::to_string(from));
}

Debugger::Answer Debugger::DoRun(const std::string&) {
  if (here_.run->ended()) return ShowEnd();
  const std::uint64_t before = position();
  GoTo(~std::uint64_t{0});
  return (position() > before ? ShowLastStep() : "") + ShowEnd();
}

}  // namespace stampede
