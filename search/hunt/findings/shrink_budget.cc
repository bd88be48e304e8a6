#include "stampede/hunt/findings/shrink_budget.h"

#include <utility>

#include "stampede/core/internal/node_language.h"
#include "stampede/core/run_position.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

// About 20 s of a processor, and for binaries two minutes.
std::uint64_t UsualEventsOf(const ProtocolDriver& protocol) {
  if (RunsAreSlow(protocol.vocabulary())) return 650'000;
  if (LanguageOfNodes() != NodeLanguage::kCpp) return 600'000;
  return protocol.has_files() ? 4'000'000 : 16'000'000;
}

}  // namespace

ShrinkBudget::ShrinkBudget(const ShrinkLimits& limits, const ProtocolDriver& protocol)
    : limits_(limits),
      usual_events_(UsualEventsOf(protocol)),
      events_of_start_(RunsAreSlow(protocol.vocabulary()) ? 1'000 : 100),
      counts_events_(!limits.time.has_value() && limits.runs == ShrinkLimits().runs),
      seen_runs_(CurrentRunPosition().runs) {}

// A fork is dear, and a hang takes a part of the --step-timeout.
void ShrinkBudget::NoteRunInChild(const RunOutcome& outcome) {
  const bool hangs = outcome.violation.has_value() && outcome.violation->invariant == kHangName;
  events_ += outcome.steps + events_of_start_ + usual_events_ / (hangs ? 64 : 4'096);
}

// Where several runs were made since the last call, the last one stands for all.
std::uint64_t ShrinkBudget::Spent() {
  const RunPosition& position = CurrentRunPosition();
  const std::uint64_t runs = position.runs;
  events_ += (runs - std::exchange(seen_runs_, runs)) * (position.step + events_of_start_);
  return events_;
}

bool ShrinkBudget::IsStopped() {
  const bool is_late = limits_.time.has_value() && elapsed() > *limits_.time;
  if (is_late) cut_short = reached_limit = true;
  return is_late || ChildStop().load() || (limits_.stop != nullptr && limits_.stop->load());
}

bool ShrinkBudget::IsOver() {
  if (IsStopped() || (limits_.time.has_value() && elapsed() > share * *limits_.time))
    return cut_short = reached_limit = true;
  const auto exceeds = [this](std::uint64_t used, std::uint64_t most) {
    return static_cast<double>(used) > share * static_cast<double>(most);
  };
  const std::uint64_t spent = Spent();
  const bool is_over =
      exceeds(++tried_, limits_.runs) || (counts_events_ && exceeds(spent, usual_events_));
  reached_limit |= is_over;
  return is_over;
}

}  // namespace stampede::internal
