#include "stampede/replay/shrink/reduce/fewer_stalls.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "stampede/replay/shrink/reduce/subsets.h"
#include "stampede/sim/faults/stalls.h"

namespace stampede::internal {
namespace {

using scenario::Inject;
using scenario::Scenario;
using scenario::Step;

template <class Fault>
const Fault* FaultOf(const Step& step) {
  const auto* inject = std::get_if<Inject>(&step.action);
  return inject == nullptr ? nullptr : std::get_if<Fault>(&inject->fault);
}

class StallRemover {
 public:
  StallRemover(const Scenario& named, const std::function<bool(const Scenario&)>& fails,
               const std::function<bool()>& stop)
      : rest_(WithoutStalls(named)), fails_(fails), stop_(stop) {
    std::ranges::copy_if(named.steps, std::back_inserter(stalls_), FaultOf<fault::Stall>);
    if (!stalls_.empty()) first_ = stalls_.front().trigger;
  }

  Scenario Work() && {
    constexpr std::size_t kLatest = 2;
    // A crash or a deadlock follows its stall at once.
    if (!TryEachAlone(kLatest) && !TryRepeatedSites()) {
      RemoveChunks();
      // After a deadlock other threads go on and stall, so the latest may all be harmless.
      if (!TryEachAlone(kMany) && !TryOtherSalts() && TryLasting(stalls_)) RemoveChunks();
    }
    return With(stalls_);
  }

 private:
  static constexpr std::size_t kFew = 8;
  static constexpr std::size_t kMany = 40;

  Scenario With(const std::vector<Step>& stalls) const {
    Scenario all = rest_;
    all.steps.insert(all.steps.begin(), stalls.begin(), stalls.end());
    return all;
  }

  void RemoveChunks() {
    const auto kept = [this](const std::vector<bool>& keep) {
      std::vector<Step> stalls;
      for (std::size_t i = 0; i < keep.size(); ++i) {
        if (keep[i]) stalls.push_back(stalls_[i]);
      }
      return stalls;
    };
    std::vector<bool> keep(stalls_.size(), true);
    SubsetSearch{[&](std::vector<bool>& fewer) { return fails_(With(kept(fewer))); }, stop_}
        .RemoveChunks(keep, 0);
    stalls_ = kept(keep);
  }

  bool TryEachAlone(std::size_t most) {
    for (std::size_t i = 1; i <= std::min(most, stalls_.size()); ++i) {
      if (TryLasting({stalls_[stalls_.size() - i]})) return true;
    }
    return false;
  }

  // If a few sites have stalled again and again, each stall has moved all later ones, so hardly any
  // can be removed. But one of the sites may do the damage alone.
  bool TryRepeatedSites() {
    constexpr std::uint64_t kSalts = 3;
    std::map<std::string, Step> by_site;
    Duration longest;
    for (const Step& step : stalls_) {
      by_site.emplace(FaultOf<fault::Stall>(step)->site, step);
      longest = std::max(longest, FaultOf<fault::Stall>(step)->by);
    }
    if (stalls_.size() < std::max(kMany, 2 * by_site.size())) return false;
    const std::uint64_t salt = rest_.entropy_salt;
    for (rest_.entropy_salt = 0; rest_.entropy_salt < kSalts; ++rest_.entropy_salt) {
      for (auto& [site, step] : by_site) {
        // A stall can be too long as well as too short.
        std::get<fault::Stall>(std::get<Inject>(step.action).fault).by =
            Duration((longest.microseconds() + 3) / 4);
        if (TryLasting({step})) return true;
      }
    }
    rest_.entropy_salt = salt;
    return false;
  }

  // The other stalls may only have moved the race to a moment with the right order of threads.
  bool TryOtherSalts() {
    constexpr std::uint64_t kSalts = 6;
    const std::uint64_t salt = rest_.entropy_salt;
    for (rest_.entropy_salt = 0; rest_.entropy_salt < kSalts && stalls_.size() > 3;
         ++rest_.entropy_salt) {
      if (TryEachAlone(kFew)) return true;
    }
    rest_.entropy_salt = salt;
    return false;
  }

  // Some races need two threads at the site, and others one that overtakes there.
  bool TryLasting(const std::vector<Step>& stalls) {
    for (const bool one_at_a_time : {false, true}) {
      std::vector<Step> lasting;
      for (const Step& step : stalls) {
        fault::Stall stall = *FaultOf<fault::Stall>(step);
        if (!one_at_a_time) stall.hit.reset();
        const Step wide = {"", "", first_, Inject{stall, std::nullopt, false}};
        if (std::ranges::find(lasting, wide) == lasting.end()) lasting.push_back(wide);
      }
      // The run has ended at its violation, which may now come later.
      Scenario longer = With(lasting);
      if (auto* run = std::get_if<scenario::Run>(&longer.steps.back().action))
        run->span = run->span * 2;
      if (stop_() || !fails_(longer)) continue;
      rest_.steps.back() = longer.steps.back();
      stalls_ = std::move(lasting);
      return true;
    }
    return false;
  }

  Scenario rest_;
  std::vector<Step> stalls_;
  scenario::Trigger first_;  // the cluster is ready by then
  const std::function<bool(const Scenario&)>& fails_;
  const std::function<bool()>& stop_;
};

}  // namespace

bool HasRandomStalls(const Scenario& scenario) {
  return std::ranges::any_of(scenario.steps, FaultOf<fault::RandomStalls>);
}

Scenario WithoutStalls(Scenario scenario) {
  std::erase_if(scenario.steps, FaultOf<fault::RandomStalls>);
  std::erase_if(scenario.steps, FaultOf<fault::Stall>);
  return scenario;
}

Scenario WithNamedStalls(const ProtocolDriver& protocol, Scenario scenario) {
  StallLog& log = StallLog::OfThisThread();
  log.names_random_stalls = true;
  protocol.RunScenario(scenario, false, {}).status().IgnoreError();
  log.names_random_stalls = false;
  std::erase_if(scenario.steps, FaultOf<fault::RandomStalls>);
  std::vector<Step> steps;
  for (const auto& [at, made] : log.entries) {
    if (made.salt == 0) continue;
    const fault::Stall stall = {{made.node}, made.site, made.by, made.hit};
    steps.push_back({"", "", scenario::AtTime{at}, Inject{stall, Microseconds(1), false}});
  }
  scenario.steps.insert(scenario.steps.begin(), steps.begin(), steps.end());
  return scenario;
}

Scenario WithFewerStalls(const Scenario& named, const std::function<bool(const Scenario&)>& fails,
                         const std::function<bool()>& stop) {
  return StallRemover(named, fails, stop).Work();
}

}  // namespace stampede::internal
