#include "stampede/replay/story_writer.h"

#include <cstdio>
#include <utility>
#include <vector>

#include "stampede/core/internal/time_text.h"
#include "stampede/core/json.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

using internal::LineKind;

// Formats `{"pause": ["r1", "r2"]}` as `pause r1, r2`.
std::string ShowFault(const Json& fault) {
  std::string text;
  for (const auto& [key, value] : fault.items()) {
    text += (text.empty() ? "" : " ") + key;
    std::string separator = " ";
    const auto add = [&](const Json& word) {
      text += separator + (word.is_string() ? word.get<std::string>() : JsonLine(word));
      separator = ", ";
    };
    if (value.is_array()) {
      for (const Json& word : value) add(word);
    } else {
      add(value);
    }
  }
  return text;
}

// Shows faults of one kind together, because a partition consists of many cut links.
std::string ShowFaults(const std::vector<TimedFault>& faults, const NodeSlots& slots) {
  std::string text;
  for (const TimedFault& fault : Unite(faults)) {
    FaultState alone;
    alone.Reset(slots);
    Apply(fault, alone);
    std::string together;
    for (const Json& json : FaultsToJson(alone)) {
      together += (together.empty() ? "" : "; ") + ShowFault(json);
    }
    text += (text.empty() ? "" : "; ") + together;
  }
  return text;
}

std::string ShowCrash(DiskLoss loss, Duration down) {
  std::string text = "crashes" + internal::ShowDiskLoss(loss);
  if (down == Duration()) return text;
  return text + (loss == DiskLoss::kUnsynced ? "," : ";") + " restarts after " + ShowDuration(down);
}

}  // namespace

void StoryWriter::Between(Event event) const {
  if (on_event_) return on_event_(std::move(event));
  char head[64];
  std::snprintf(head, sizeof(head), "%7s  %12s  %-3s ", "",
                event.at.has_value() ? ShowMilliseconds(*event.at).c_str() : "",
                event.node.has_value() ? event.node->ToString().c_str() : "");
  line_(tags_lines_ ? Tagged(event.kind, head + event.text) : head + event.text);
}

void StoryWriter::OnStep(const StepView& step) {
  if (with_steps_) line_(step.Show());
  unsynced_.OnStep(step);
  if (!step.crashed) return;
  const std::string text = ShowCrash(crash_in_step_.loss, crash_in_step_.down) +
                           unsynced_.TellCrash(step.node, crash_in_step_.loss);
  Between({LineKind::kCrash, step.at, step.node, text});
}

void StoryWriter::OnLost(const MessageName& name, Loss why) {
  Between({why == Loss::kDropped ? LineKind::kDroppedMessage : LineKind::kLostMessage,
           {},
           {},
           ShowName(name, vocabulary_) + " is lost: " + std::string(EnumName(why))});
}

void StoryWriter::OnWindow(std::uint64_t window, const FaultState& faults) {
  NoteFaults(Time() + window_ * static_cast<std::int64_t>(window), faults);
}

void StoryWriter::OnHeal(const FaultState& lasting) {
  const std::string rest = ShowFaults(FaultsIn(lasting), lasting.slots());
  Between({rest.empty() ? LineKind::kHealing : LineKind::kHealingWithFaults,
           {},
           {},
           "all faults end" + (rest.empty() ? "" : " but these permanent ones: " + rest)});
  faults_.Clear();
  faults_.Set(Time(), lasting);
}

void StoryWriter::OnCommand(const Command& command, Time now) {
  if (const auto* crash = std::get_if<CrashNode>(&command)) {
    const std::string text =
        ShowCrash(crash->loss, crash->down) + unsynced_.TellCrash(crash->node, crash->loss);
    Between({LineKind::kCrash, now, crash->node, text});
  } else if (const auto* upgrade = std::get_if<UpgradeNode>(&command)) {
    Between({LineKind::kFault, now, upgrade->node,
             "will next start in version " + std::to_string(upgrade->version)});
  } else if (const auto* drop = std::get_if<DropMessage>(&command)) {
    OnLost(drop->message, Loss::kDropped);
  } else if (const auto* change = std::get_if<ChangeFaults>(&command)) {
    // A reader of tags shows the jumps at the steps that they affect.
    FaultState faults = change->faults;
    if (tags_lines_ && !StepsAreOpaque(vocabulary_)) faults.ClearJumps();
    NoteFaults(now, faults);
  } else if (std::holds_alternative<BeginExam>(command)) {
    Between({LineKind::kOther,
             now,
             {},
             "the cluster has recovered, and the post-recovery check begins"});
  }  // other commands show up as the steps that they cause, or as lost messages
}

void StoryWriter::NoteFaults(Time at, const FaultState& faults) {
  FaultSpans::Change change = faults_.Set(at, faults);
  std::vector<TimedFault> over;
  for (FaultSpans::Span& span : change.ended) over.push_back(std::move(span.fault));
  change.begun.insert(change.begun.end(), change.instants.begin(), change.instants.end());
  const std::string ended = ShowFaults(over, faults.slots());
  const std::string begun = ShowFaults(change.begun, faults.slots());
  if (!ended.empty()) Between({LineKind::kFault, at, {}, "ends: " + ended});
  if (!begun.empty()) Between({LineKind::kFault, at, {}, "begins: " + begun});
}

}  // namespace stampede
