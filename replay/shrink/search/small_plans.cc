#include "stampede/replay/shrink/search/small_plans.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

// Finds when the cluster is ready, and the times in which links lose or hold back their messages.
class LinkWatcher final : public WholeRunObserver {
 public:
  struct Outage {
    std::vector<LinkPattern> links;
    bool drops = false;
    Time first;
    Time last;
  };

  explicit LinkWatcher(Duration timeout) : timeout_(timeout) {}

  void OnBegin(const ProtocolDriver&, const RunSpec&) override {}
  void OnRun(const CheckedRun& run) override { run_ = &run; }
  void OnEnd(const RunOutcome&) override {}
  void OnStep(const StepView& step) override {
    if (!ready.has_value() && step.step >= run_->slots().replicas &&
        std::ranges::all_of(run_->summaries(), &ReplicaSummary::serving)) {
      ready = step.at;
    }
  }
  void OnSent(const MessageName& name, const MessageFault& fault, Time) override {
    if (!fault.drop && !fault.hold && fault.delay < timeout_) return;
    const Time now = run_->now();
    std::vector<Outage>& of_link = by_link_[{name.from, name.to}];
    if (of_link.empty() || now - of_link.back().last > timeout_)
      of_link.push_back({{{name.from, name.to, false}}, false, now, now});
    of_link.back().drops |= fault.drop;
    of_link.back().last = now;
  }

  // Links that fail at about the same time share an outage.
  std::vector<Outage> Outages() const {
    std::vector<Outage> outages;
    const auto is_near = [this](Time a, Time b) {
      return std::max(a, b) - std::min(a, b) < timeout_;
    };
    for (const auto& [link, of_link] : by_link_) {
      for (const Outage& one : of_link) {
        const auto same = std::ranges::find_if(outages, [&](const Outage& other) {
          return other.drops == one.drops && is_near(other.first, one.first) &&
                 is_near(other.last, one.last);
        });
        same == outages.end() ? outages.push_back(one) : same->links.push_back(one.links[0]);
      }
    }
    return outages;
  }

  std::optional<Time> ready;

 private:
  const Duration timeout_;
  const CheckedRun* run_ = nullptr;
  std::map<std::pair<NodeId, NodeId>, std::vector<Outage>> by_link_;
};

// For each link from a server that lost messages, a fault that loses only the data of its streams.
// Connections still open, so a request is executed and its reply is lost. A cut would stop the
// handshake. Links between servers come first.
std::vector<scenario::Action> LostReplies(const std::vector<LinkWatcher::Outage>& outages,
                                          const Vocabulary& vocabulary) {
  std::set<std::pair<NodeId, NodeId>> links;  // the receiver first
  for (const LinkWatcher::Outage& outage : outages) {
    for (const LinkPattern& link : outage.links) {
      if (outage.drops && !link.from->is_client()) links.emplace(*link.to, *link.from);
    }
  }
  std::vector<scenario::Action> faults;
  for (const auto& [to, from] : links) {
    scenario::OnMessages drop;
    drop.which = scenario::OnMessages::Which::kEvery;
    drop.span = Duration();
    for (std::size_t type = 0; type < vocabulary.messages.size(); ++type) {
      if (vocabulary.messages[type] == "Data" || vocabulary.messages[type] == "Close")
        drop.messages.push_back({static_cast<std::uint8_t>(type), from, to, {}});
    }
    if (!drop.messages.empty()) faults.emplace_back(std::move(drop));
  }
  return faults;
}

}  // namespace

SmallPlans::SmallPlans(const ProtocolDriver& protocol, const scenario::Scenario& whole)
    : setup_(whole) {
  setup_.steps.clear();
  timeout_ = protocol.ShapeOf(SpecOfScenario(protocol, setup_).value()).timeout;
  LinkWatcher watcher(timeout_);
  RunOutputs outputs;
  outputs.observer = &watcher;
  protocol.RunScenario(whole, false, outputs).status().IgnoreError();
  // With another salt the cluster may take a little longer.
  ready_ = Time() +
           timeout_ * (watcher.ready.value_or(Time()).microseconds() / timeout_.microseconds() + 1);

  for (const scenario::Step& step : whole.steps) {
    const auto* fire = std::get_if<scenario::Fire>(&step.action);
    if (std::holds_alternative<scenario::Invoke>(step.action) ||
        (fire != nullptr && protocol.vocabulary().IsDriver(fire->timer))) {
      operations_.push_back(step.action);
    } else if (const auto* crash = std::get_if<scenario::Crash>(&step.action)) {
      AddFault(scenario::Crash{crash->node, std::nullopt, 0, crash->loss, crash->span, 0},
               timeout_);
    } else if (const auto* inject = std::get_if<scenario::Inject>(&step.action)) {
      AddFault(*inject, inject->span.value_or(timeout_));
    } else if (fire != nullptr || std::holds_alternative<scenario::Upgrade>(step.action)) {
      AddFault(step.action, timeout_);
    }
  }
  lost_replies_ = LostReplies(watcher.Outages(), protocol.vocabulary());
  for (const LinkWatcher::Outage& outage : watcher.Outages()) {
    const TimedFault fault = outage.drops ? TimedFault(fault::Cut{outage.links})
                                          : TimedFault(fault::SlowLink{outage.links, timeout_ * 2});
    AddFault(scenario::Inject{fault, timeout_, false}, outage.last - outage.first);
  }
}

void SmallPlans::AddFault(scenario::Action action, Duration length) {
  auto* inject = std::get_if<scenario::Inject>(&action);
  const bool stops = inject == nullptr || RowOf(inject->fault).impact == FaultImpact::kOutage;
  if (inject != nullptr && !inject->lasts && !IsInstant(inject->fault)) inject->span = timeout_;
  if (Duration* span = scenario::edits::LengthOf(action)) *span = timeout_;
  auto& faults = stops && length * 2 >= timeout_ ? hard_ : soft_;
  if (std::ranges::find(faults, action) == faults.end()) faults.push_back(std::move(action));
}

scenario::Scenario SmallPlans::Draw(std::uint64_t number) const {
  constexpr std::size_t kMostOperations = 24;
  std::uint64_t draws = 0;
  const auto below = [&](std::uint64_t bound) {
    return static_cast<std::int64_t>(Below(stampede::Draw(number, ++draws), bound));
  };
  const Duration tick(std::max<std::int64_t>(timeout_.microseconds() / 4, 1));
  std::vector<std::pair<std::int64_t, scenario::Action>> timed;  // by tick

  std::int64_t end = 4;
  const bool loses_reply = number % 5 == 4 && !lost_replies_.empty();
  for (std::uint64_t left = number == 0   ? 0
                            : loses_reply ? 1
                                          : 1 + (number - 1) % 3;
       left > 0; --left) {
    const auto& faults = loses_reply                                          ? lost_replies_
                         : hard_.empty() || (!soft_.empty() && below(5) == 0) ? soft_
                                                                              : hard_;
    if (faults.empty()) break;
    scenario::Action fault = faults[loses_reply ? number / 5 % faults.size()
                                                : static_cast<std::size_t>(below(faults.size()))];
    const std::int64_t at = 4 + below(8);
    // A crash does its harm at once. Other faults must outlast the timeouts of the nodes.
    const bool is_short = std::holds_alternative<scenario::Crash>(fault) && below(2) == 0;
    const std::int64_t length = is_short ? 1 : 8 + below(9);
    if (Duration* span = scenario::edits::LengthOf(fault)) *span = tick * length;
    timed.emplace_back(at, std::move(fault));
    end = std::max(end, at + length);
  }
  end += 4;

  // An operation is not used twice, since checks may count on its value being new. In some plans
  // all clients act at once.
  const std::size_t count = std::min(kMostOperations, operations_.size());
  const std::size_t first = number % 2 == 0 ? operations_.size() - count : 0;
  const std::size_t together = number % 4 == 0 ? setup_.clients : 1;
  for (std::size_t i = 0; i < count; ++i) {
    timed.emplace_back(
        static_cast<std::int64_t>(i - i % together) * end / static_cast<std::int64_t>(count),
        operations_[first + i]);
  }
  std::ranges::stable_sort(timed, {}, [](const auto& one) { return one.first; });

  // `entropy` alone changes nothing for a program that seeds itself from its clock.
  scenario::Scenario plan = setup_;
  plan.entropy_salt = plan.network_salt = number;
  for (auto& [at, action] : timed)
    plan.steps.push_back({"", "", scenario::AtTime{ready_ + tick * at}, std::move(action)});
  plan.steps.push_back({"", "", scenario::InOrder{}, scenario::Run{ready_ + tick * end - Time()}});
  plan.steps.push_back({"", "", scenario::InOrder{}, scenario::Settle{}});
  return plan;
}

}  // namespace stampede::internal
