// A saved test of binaries as a small aimed hunt. A heartbeat renumbers all TCP segments, and a log
// line moves all instructions, so the place of a fault is the first thing that an edit breaks. The
// operations, the fault and its victim stay, and the fault is tried at each place of today's code.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "stampede/core/text/time_text.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/regression/search.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/replay/shrink/search/aimed_plans.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/sim/faults/stalls.h"

namespace stampede::internal {
namespace {

fault::Stall* StallOfStep(scenario::Step& step) {
  auto* inject = std::get_if<scenario::Inject>(&step.action);
  return inject == nullptr ? nullptr : std::get_if<fault::Stall>(&inject->fault);
}

bool IsSettleStep(const scenario::Step& step) {
  return std::holds_alternative<scenario::Settle>(step.action);
}

bool CanBeAimed(const scenario::Step& step, const Vocabulary& vocabulary) {
  if (const auto* on = std::get_if<scenario::OnMessages>(&step.action)) {
    if (on->messages.empty()) return false;
  } else if (const auto* inject = std::get_if<scenario::Inject>(&step.action)) {
    if (std::holds_alternative<fault::RandomStalls>(inject->fault)) return false;
  }
  return step.with_roles.empty() && scenario::edits::IsFault(step.action, vocabulary);
}

// The step `fault` at the step `target` of a node; nullopt if that does not concern its victim.
std::optional<scenario::Step> MovedTo(scenario::Step fault, const SeenStep& target) {
  auto* on = std::get_if<scenario::OnMessages>(&fault.action);
  if (on != nullptr && on->messages[0].IsName()) {
    if (!IsNameOfMessage(target.input)) return std::nullopt;
    const MessageName name = MessageName::Unpack(target.input);
    const MessageName first = on->messages[0].Name();
    if (name.type != first.type || name.from != first.from || name.to != first.to)
      return std::nullopt;
    // Later messages are mostly retransmissions, which keep their distance.
    for (MessagePattern& message : on->messages) {
      if (message.count >= first.count) message.count = *message.count - first.count + name.count;
    }
    fault.trigger = scenario::InOrder{};
    return fault;
  }
  bool is_victim = false;
  bool sends_to_victim = false;
  VisitNodes(fault.action, [&](NodeId node) {
    is_victim |= node.code() == target.node;
    sends_to_victim |= node.code() == target.receiver;
  });
  if (auto* crash = std::get_if<scenario::Crash>(&fault.action); crash && crash->input) {
    if (!is_victim || !target.does_work) return std::nullopt;
    crash->input = target.input;
    return fault;
  }
  if (!sends_to_victim && !(is_victim && target.does_work)) return std::nullopt;
  fault.trigger = scenario::AfterInput{target.input, {}};
  return fault;
}

class FaultAimer {
 public:
  FaultAimer(const ProtocolDriver& protocol, const scenario::Scenario& saved)
      : protocol_(protocol), plan_(saved) {
    // Each fault costs a run before its first try. The latest are the nearest to the failure.
    constexpr std::size_t kMaxFaults = 4;
    const Duration timeout = protocol.ShapeOf(SpecOfScenario(protocol, saved).value()).timeout;
    // The saved run ends at its violation, which may now come later.
    std::vector<scenario::Step>& steps = plan_.steps;
    Duration until_last;
    Duration waited;
    for (const scenario::Step& step : steps) {
      if (const auto* at = std::get_if<scenario::AtTime>(&step.trigger))
        until_last = std::max(until_last, at->at - Time());
      if (const auto* wait = std::get_if<scenario::Run>(&step.action)) waited = waited + wait->span;
    }
    const scenario::Run more{std::max(until_last - waited, Duration()) + timeout * 2};
    steps.insert(std::ranges::find_if(steps, IsSettleStep), {"", "", scenario::InOrder{}, more});
    for (std::size_t i = steps.size(); i-- > 0 && faults_.size() < kMaxFaults;) {
      if (CanBeAimed(steps[i], protocol.vocabulary())) faults_.push_back(i);
    }
  }

  bool has_faults() const { return !faults_.empty(); }

  // The faults take turns. One that has been at all its places starts again, with other lengths.
  scenario::Scenario operator()(std::uint64_t number) {
    const std::size_t index = faults_[(number - 1) % faults_.size()];
    const std::uint64_t rank = (number - 1) / faults_.size();
    scenario::Scenario plan = plan_;
    scenario::Step& fault = plan.steps[index];
    const bool is_stall = StallOfStep(fault) != nullptr;
    const auto [entry, is_new] = places_.try_emplace(index);
    if (is_new) entry->second = is_stall ? AtEachSite(index) : AtEachMessage(index);
    const std::vector<scenario::Step>& places = entry->second;
    const std::uint64_t round = places.empty() ? rank + 1 : rank / places.size();
    if (!places.empty()) fault = places[rank % places.size()];
    if (round == 0) return plan;
    plan.entropy_salt = number;
    if (Duration* length = scenario::edits::LengthOf(fault.action); length && round % 2 == 1)
      *length = std::min(*length * 2, kMaxDuration);
    if (auto* crash = std::get_if<scenario::Crash>(&fault.action); crash && crash->input)
      crash->effects = static_cast<std::uint32_t>((round - 1) % 4);
    // The race may have moved to another function.
    if (is_stall && (places.empty() || round % 3 == 2)) {
      const fault::RandomStalls anywhere{StallOfStep(fault)->nodes,
                                         static_cast<std::int64_t>(number)};
      fault = {"", "", scenario::AtTime{}, scenario::Inject{anywhere, std::nullopt}};
      fault.is_optional = true;  // it is not the fault of the file
    }
    return plan;
  }

 private:
  // The time of the operation that the fault interrupts: the latest one before it, or the first.
  Time OperationOf(std::size_t index) const {
    std::optional<Time> time;
    for (std::size_t i = 0; i < plan_.steps.size() && (i < index || !time.has_value()); ++i) {
      const auto* at = std::get_if<scenario::AtTime>(&plan_.steps[i].trigger);
      if (at != nullptr && std::holds_alternative<scenario::Invoke>(plan_.steps[i].action))
        time = at->at;
    }
    return time.value_or(Time());
  }

  // A permanent fault that came any earlier might keep the cluster from starting.
  Time EarliestFor(const scenario::Step& fault) const {
    const auto* inject = std::get_if<scenario::Inject>(&fault.action);
    const auto* crash = std::get_if<scenario::Crash>(&fault.action);
    const auto* at = std::get_if<scenario::AtTime>(&fault.trigger);
    const bool is_permanent = inject != nullptr ? inject->lasts : crash != nullptr && !crash->span;
    const Time first = OperationOf(0);
    return first == Time() && is_permanent && at != nullptr ? at->at : first;
  }

  std::vector<scenario::Step> AtEachMessage(std::size_t index) const {
    scenario::Scenario without = plan_;
    scenario::edits::EraseStep(index, without);
    // No fault can begin after healing.
    std::erase_if(without.steps, IsSettleStep);
    without.exam = ExamOptions();
    const Time first = EarliestFor(plan_.steps[index]);
    const Time own = OperationOf(index);
    // Polls and heartbeats repeat, so the first step of each text comes before all second ones.
    constexpr int kMaxRepeats = 3;
    std::map<std::pair<bool, std::string>, int> repeats;
    std::multimap<std::tuple<int, bool>, scenario::Step> ranked;
    for (const SeenStep& target : SeeSteps(protocol_, without)) {
      auto moved = target.at < first ? std::nullopt : MovedTo(plan_.steps[index], target);
      if (!moved.has_value()) continue;
      const bool is_earlier = target.at < own;
      if (const int repeat = repeats[{is_earlier, target.text}]++; repeat < kMaxRepeats)
        ranked.emplace(std::tuple(repeat, is_earlier), *std::move(moved));
    }
    std::vector<scenario::Step> places;
    for (auto& [rank, step] : ranked) places.push_back(std::move(step));
    return places;
  }

  std::vector<scenario::Step> AtEachSite(std::size_t index) const {
    scenario::Scenario probe = plan_;
    const fault::Stall saved = *StallOfStep(probe.steps[index]);
    const auto lasting = [](const fault::Stall& stall) {
      return scenario::Step{"", "", scenario::AtTime{}, scenario::Inject{stall, std::nullopt}};
    };
    const std::size_t offset = saved.site.rfind("+0x");
    if (offset == std::string::npos) return {lasting(saved)};
    const std::string function = saved.site.substr(0, offset);
    probe.steps[index] = lasting({saved.nodes, function + "+*", Microseconds(1), std::nullopt});
    const std::string sites = Runner().KeepingStart(protocol_, probe, [&] {
      protocol_.RunScenario(probe, false, {}).status().IgnoreError();
      std::string lines;
      for (const StallLog::Entry& entry : StallLog::OfThisThread().entries) {
        if (!entry.stall.site.ends_with("+*") && entry.stall.by == Microseconds(1))
          absl::StrAppend(&lines, entry.stall.site, "\n");
      }
      return lines;
    });
    // Some races need two threads at the site, and others one that overtakes there.
    using Hit = std::optional<std::int64_t>;
    std::vector<scenario::Step> places;
    for (const Hit hit : {saved.hit, saved.hit.has_value() ? Hit() : Hit(1)}) {
      std::set<std::string> seen;
      for (const auto site : absl::StrSplit(sites, '\n', absl::SkipEmpty())) {
        if (seen.emplace(site).second)
          places.push_back(lasting({saved.nodes, std::string(site), saved.by, hit}));
      }
    }
    return places;
  }

  const ProtocolDriver& protocol_;
  scenario::Scenario plan_;
  std::vector<std::size_t> faults_;                            // steps of plan_
  std::map<std::size_t, std::vector<scenario::Step>> places_;  // by step, the most likely first
};

}  // namespace

absl::StatusOr<NumberedScenarios> AimedFaults(const ProtocolDriver& protocol,
                                              const scenario::Scenario& saved) {
  FaultAimer aimer(protocol, saved);
  if (!aimer.has_faults()) return absl::UnavailableError("the file has no fault to move");
  return NumberedScenarios(std::move(aimer));
}

}  // namespace stampede::internal
