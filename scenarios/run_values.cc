#include "stampede/scenarios/run_values.h"

#include "stampede/core/process/check.h"
#include "stampede/core/values/value_writer.h"

namespace stampede {

std::string StateOf(const CheckedRun& run, NodeId node) {
  return internal::WrittenAsText(
      [&](internal::ValueWriter& out) { run.values().WriteState(run.world().nodes(), node, out); });
}

std::string DiskOf(const CheckedRun& run, NodeId node) {
  return internal::WrittenAsText(
      [&](internal::ValueWriter& out) { run.values().WriteDisk(run.world().nodes(), node, out); });
}

void WriteMessage(const CheckedRun& run, std::optional<MessageName> name,
                  internal::ValueWriter& out) {
  MessagePlace place = run.world().sending();
  if (name.has_value()) {
    const auto index = run.world().network().Find(*name);
    STAMPEDE_CHECK(index.has_value(), "the message is in flight");
    place = {MessagePlace::Among::kBodies, run.world().network()[*index].body};
  }
  run.values().WriteMessage(run.world().nodes(), place, out);
}

void ForEachTimer(const CheckedRun& run,
                  absl::FunctionRef<void(NodeId, std::uint64_t, Time)> visit) {
  const Timers& timers = run.world().timers();
  for (std::size_t slot = 0; slot < run.slots().nodes(); ++slot) {
    for (std::size_t kind = 0; kind < run.world().nodes().facts().vocabulary.timers.size();
         ++kind) {
      for (const std::uint32_t place : timers.AllSet(slot, kind))
        visit(run.slots().IdOf(slot), timers.PackedNameOf(place), timers.at(place).deadline);
    }
  }
}

std::string TimerValue(const CheckedRun& run, std::uint64_t packed_name) {
  const Timers& timers = run.world().timers();
  for (const std::uint32_t place :
       timers.AllSet(run.slots().SlotOf(TakerOf(packed_name)), TimerOfName(packed_name))) {
    if (timers.PackedNameOf(place) == packed_name) return run.world().nodes().ShowTimerValue(place);
  }
  return "";
}

std::vector<std::uint8_t> LatestMarks(const CheckedRun& run) {
  std::vector<std::uint8_t> marks;
  run.values().ListMarks(run.world().nodes(), marks);
  return marks;
}

std::optional<AnsweredOperation> NextAnswer(const CheckedRun& run, std::size_t place) {
  for (const std::size_t end = run.checks().CountEvents().value_or(0); place < end; ++place) {
    const AnyChecks::Event event = run.checks().EventAt(place);
    if (event.kind == AnyChecks::Event::Kind::kAnswer)
      return AnsweredOperation{event.client.index(), event.operation.value(), place};
  }
  return std::nullopt;
}

std::string AnswerAsJson(const CheckedRun& run, const AnsweredOperation& operation) {
  return internal::WrittenAsText(
      [&](internal::ValueWriter& out) { run.checks().WriteAnswer(operation.place, out); });
}

}  // namespace stampede
