#include "stampede/replay/shrink/normalize/drops_as_cuts.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "stampede/replay/internal/scenario_run.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/event_queue.h"

namespace stampede {
namespace {

// Links that drop all messages from `first` to `last`, and deliver none that is sent between
// `before` and `after`.
struct Outage {
  std::vector<LinkPattern> links;
  std::vector<MessageName> dropped;
  Time before = Time(-1);
  Time first;
  Time last;
  Time after = Time(Scheduled::kMostTime);

  // Merges `other` into this outage. Returns false and changes nothing if no cut can cover both.
  bool Join(const Outage& other) {
    if (other.first > last || first > other.last) return false;
    if (std::min(first, other.first) <= std::max(before, other.before)) return false;
    if (std::max(last, other.last) >= std::min(after, other.after)) return false;
    links.insert(links.end(), other.links.begin(), other.links.end());
    dropped.insert(dropped.end(), other.dropped.begin(), other.dropped.end());
    before = std::max(before, other.before);
    first = std::min(first, other.first);
    last = std::max(last, other.last);
    after = std::min(after, other.after);
    return true;
  }
};

class OutageObserver final : public RunObserver {
 public:
  const CheckedRun* run = nullptr;

  void OnStep(const StepView&) override {}
  void OnSent(const MessageName& name, const MessageFault& fault, Time) override {
    const Time now = run->now();
    Outage& outage = open_[{name.from, name.to}];
    if (!fault.drop) {
      outage.after = now;
      End(std::exchange(outage, {}));
      outage.before = now;
    } else if (now > outage.before) {
      if (outage.dropped.empty()) outage.first = now;
      outage.last = now;
      outage.dropped.push_back(name);
    }
  }

  std::vector<Outage> Finish() {
    for (auto& [link, outage] : open_) End(std::move(outage));
    return std::move(ended_);
  }

 private:
  void End(Outage outage) {
    if (outage.dropped.empty() || outage.last >= outage.after) return;
    outage.links = {{outage.dropped[0].from, outage.dropped[0].to, false}};
    for (Outage& other : ended_) {
      if (other.Join(outage)) return;
    }
    ended_.push_back(std::move(outage));
  }

  std::map<std::pair<NodeId, NodeId>, Outage> open_;  // by link
  std::vector<Outage> ended_;
};

}  // namespace

scenario::Scenario WithDropsAsCuts(const ProtocolDriver& protocol, scenario::Scenario scenario) {
  const auto spec = SpecOfScenario(protocol, scenario);
  if (!spec.ok() || scenario.manual_delivery) return scenario;
  OutageObserver observer;
  const auto run = BeginScenario(protocol, *spec, std::make_shared<scenario::Scenario>(scenario),
                                 false, &observer);
  if (!run.ok()) return scenario;
  observer.run = run->get();
  (*run)->Finish();

  std::set<std::uint64_t> cut;
  for (const Outage& outage : observer.Finish()) {
    if (outage.dropped.size() < 2) continue;
    for (const MessageName& name : outage.dropped) cut.insert(name.Packed());
    const Duration span = outage.last + Microseconds(1) - outage.first;
    scenario.steps.insert(scenario.steps.begin(),
                          {"", "", scenario::AtTime{outage.first},
                           scenario::Inject{fault::Cut{outage.links}, span, false}});
  }
  std::erase_if(scenario.steps, [&](const scenario::Step& step) {
    const auto* on = std::get_if<scenario::OnMessages>(&step.action);
    return on != nullptr && on->messages.size() == 1 && on->messages[0].IsName() &&
           cut.contains(on->messages[0].Name().Packed());
  });
  return scenario;
}

}  // namespace stampede
