#include "stampede/replay/story_writer.h"

#include "absl/strings/str_format.h"
#include "stampede/core/text/time_text.h"
#include "stampede/replay/driver/step_text.h"

namespace stampede {

StoryWriter::StoryWriter(const Vocabulary& vocabulary, Duration window, const Line& line,
                         bool with_steps, bool tags_lines)
    : RunTracker(vocabulary, window), on_step_(with_steps ? line : nullptr) {
  on_event_ = [line, tags_lines](const Event& event) {
    const std::string text = absl::StrFormat(
        "%7s  %12s  %-3s %s", "", event.at.has_value() ? ShowMilliseconds(*event.at) : "",
        event.node.has_value() ? event.node->ToString() : "", event.text);
    line(tags_lines ? Tagged(event.kind, text) : text);
  };
}

void StoryWriter::AddStep(const StepView& view, const report::Arrival&) {
  if (on_step_) on_step_(StepText(view).Show());
}

void StoryWriter::AddIncident(const report::Incident& incident) {
  using internal::LineKind;
  using Kind = report::Incident::Kind;
  const auto timed = [&](LineKind kind) {
    on_event_({kind, incident.at, incident.node, incident.text});
  };
  // The time of these is known only to an observer of the whole run.
  const auto untimed = [&](LineKind kind) { on_event_({kind, {}, {}, incident.text}); };
  switch (incident.kind) {
    case Kind::kCrash: return timed(LineKind::kCrash);
    case Kind::kFaultsBegin:
    case Kind::kFaultsEnd:
    case Kind::kClockJump:
    case Kind::kUpgrade: return timed(LineKind::kFault);
    case Kind::kPostRecovery: return timed(LineKind::kOther);
    case Kind::kHeal: return untimed(LineKind::kHealing);
    case Kind::kHealWithFaults: return untimed(LineKind::kHealingWithFaults);
    case Kind::kDrop: return untimed(LineKind::kDroppedMessage);
    case Kind::kLoss: return untimed(LineKind::kLostMessage);
    case Kind::kRelease:
    case Kind::kDeliver:
    case Kind::kFire: return;  // the step that follows shows it
  }
}

}  // namespace stampede
