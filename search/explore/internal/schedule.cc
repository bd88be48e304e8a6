#include "stampede/explore/internal/schedule.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "stampede/invariants/liveness.h"
#include "stampede/sim/faults/patterns.h"

namespace stampede::internal {
namespace {

using Kind = Event::Kind;
using Verb = scenario::OnMessages::Verb;

class ScheduleWriter {
 public:
  ScheduleWriter(Nodes& nodes, scenario::Scenario& scenario)
      : nodes_(nodes), scenario_(scenario), stepper_(nodes.NewStepper()) {}

  std::optional<Violation> Write(const std::vector<Event>& events, bool stuck) {
    stepper_->Begin(outcome_);
    NameSent();
    Follow(0);
    for (const Event& event : events) {
      // If the search has merged states, its path may lead elsewhere.
      if (!outcome_.possible || outcome_.violated || !IsInFlight(event))
        return Finish(std::nullopt);
      if (event.kind != Kind::kLose) stepper_->Do(outcome_.situation, event, outcome_);
      Add(event);
    }
    if (outcome_.violated) return Finish(stepper_->violation());
    if (!stuck) return Finish(std::nullopt);
    AddInOrder(scenario::Settle{});
    return Finish(Violation{std::string(kProgressName),
                            "no schedule from here on answers all operations",
                            {},
                            0,
                            {},
                            {}});
  }

 private:
  using Happening = Outcome::Happening;
  struct InFlight {
    std::uint32_t message = 0;
    MessageName name;
  };
  // A scenario stalls a sync by a full disk, which ends by time. So each end of a stall lets kTick
  // pass, and the fault ends in the middle of that. All other steps take next to no time.
  static constexpr Duration kTick = Milliseconds(200);
  struct Stall {
    std::size_t step = 0;    // the fault, in steps_
    std::int64_t began = 0;  // in half ticks
  };

  std::optional<Violation> Finish(std::optional<Violation> violation) {
    if (!has_run_) AddInOrder(scenario::Run{Milliseconds(1)});  // starts the nodes
    // A message is duplicated when it is sent, so the duplicate steps come first.
    for (const MessageName& name : copied_) {
      AddAhead(scenario::OnMessages{Verb::kDuplicate, {PatternOf(name)}, {}, {}});
    }
    scenario_.steps.insert(scenario_.steps.end(), steps_.begin(), steps_.end());
    return violation;
  }

  void AddAhead(scenario::Action action) {
    scenario_.steps.emplace_back().action = std::move(action);
  }
  void AddInOrder(scenario::Action action) {
    steps_.emplace_back().action = std::move(action);
    has_run_ = true;
  }

  bool IsInFlight(const Event& event) const {
    return !event.is_of_message() || std::ranges::any_of(in_flight_, [&](const InFlight& one) {
      return one.message == event.what && (event.kind != Kind::kRepeat || one.name.copy == 0);
    });
  }

  // Gives the sent messages the names that the World would give them.
  void NameSent() {
    for (const std::uint32_t message : outcome_.sent) {
      MessageName name = nodes_.message(message).name;
      name.count = ++sent_[name.Packed()];
      in_flight_.push_back({message, name});
    }
  }

  std::uint64_t& CountOf(NameKind kind, NodeId node, std::uint64_t which = 0) {
    return counts_[PackedName(kind, node, static_cast<std::uint8_t>(which), 0)];
  }

  // Adds the steps that fix the latest event's random bits, crash and stall. `input` is the name of
  // the event; if it is 0, a first step is a boot.
  void Follow(std::uint64_t input) {
    std::uint64_t stepped = 0;  // the input of the latest step
    bool has_synced = false;
    for (const Happening& one : outcome_.happenings) {
      switch (one.kind) {
        case Happening::Kind::kStep:
          stepped = input != 0 ? input
                               : PackedName(NameKind::kBoot, one.node, 0,
                                            ++CountOf(NameKind::kBoot, one.node));
          input = 0;
          AddAhead(scenario::Entropy{stepped, one.number});
          break;
        case Happening::Kind::kTimerSet: {
          const Event fire{Kind::kFire, false, static_cast<std::uint32_t>(one.number)};
          const std::uint8_t kind = nodes_.KindOfTimerIn(fire);
          timers_[fire.what] = PackedName(NameKind::kTimer, one.node, kind,
                                          ++CountOf(NameKind::kTimer, one.node, kind));
          break;
        }
        case Happening::Kind::kSyncBegins: ++CountOf(NameKind::kSync, one.node); break;
        case Happening::Kind::kSyncEnds:
          input = PackedName(NameKind::kSync, one.node, 0, CountOf(NameKind::kSync, one.node));
          has_synced = true;
          break;
        case Happening::Kind::kCrash:
          if (stepped == 0) break;  // between steps: see Add()
          steps_.emplace_back().action = scenario::Crash{
              one.node, stepped, static_cast<std::uint32_t>(one.number), one.loss, {}};
          break;
        case Happening::Kind::kStall: stall_ = {one.node, stepped, has_synced}; break;
      }
    }
  }

  // Takes the oldest such message in flight. Prefers copies, because only originals can be copied.
  MessageName Take(std::uint32_t message, bool is_copied) {
    const auto oldest = [&](std::uint8_t copy) {
      return std::find_if(in_flight_.begin(), in_flight_.end(), [&](const InFlight& candidate) {
        return candidate.message == message && candidate.name.copy == copy;
      });
    };
    const auto found = is_copied || oldest(1) == in_flight_.end() ? oldest(0) : oldest(1);
    const MessageName name = found->name;
    if (is_copied) {
      copied_.push_back(name);
      found->name.copy = 1;
    } else {
      in_flight_.erase(found);
    }
    return name;
  }

  // REQUIRES: outcome_ is that of the event.
  void Add(const Event& event) {
    const NodeId node = nodes_.slots().IdOf(nodes_.TakerOf(event));
    if (event.kind == Kind::kLose) {
      return AddInOrder(
          scenario::OnMessages{Verb::kDrop, {PatternOf(Take(event.what, false))}, {}, {}});
    }
    const bool is_first_start = event.kind == Kind::kRestart && CountOf(NameKind::kBoot, node) == 0;
    std::uint64_t input = 0;
    const std::optional<scenario::Action> action =
        is_first_start ? std::nullopt : ActionOf(event, node, input);
    if (!outcome_.violated) NameSent();
    stall_.reset();
    Follow(input);
    // The sync that stalls must not end with the others, which a scenario ends before its next
    // step.
    if (stall_.has_value() && event.kind != Kind::kSync) {
      AddFullDisk(node, stall_->follows_sync ? std::optional(Milliseconds(10)) : std::nullopt);
      if (is_first_start) steps_.back().trigger = scenario::AtTime{};
      if (!stall_->follows_sync) stalls_[node] = {steps_.size() - 1, 2 * ticks_};
    }
    if (action.has_value()) AddInOrder(*action);
    if (event.kind == Kind::kSync || (event.crashes() && stalls_.contains(node))) EndStall(node);
    if (!stall_.has_value() || !stall_->follows_sync) return;
    AddFullDisk(node, std::nullopt);
    steps_.back().trigger = scenario::AfterInput{stall_->after, {}};
    stalls_[node] = {steps_.size() - 1, 2 * ticks_ - (event.kind == Kind::kSync ? 1 : 0)};
    if (event.kind != Kind::kSync) AddInOrder(scenario::Run{Milliseconds(11)});
  }

  std::optional<scenario::Action> ActionOf(const Event& event, NodeId node, std::uint64_t& input) {
    switch (event.kind) {
      case Kind::kDeliver:
      case Kind::kRepeat: {
        const MessageName name = Take(event.what, event.kind == Kind::kRepeat);
        input = name.Packed();
        return scenario::OnMessages{Verb::kDeliver, {PatternOf(name)}, {}, {}};
      }
      case Kind::kFire:
        input = timers_[event.what];
        return scenario::Fire{node, nodes_.KindOfTimerIn(event), nodes_.ValueOfTimerIn(event)};
      case Kind::kInvoke: {
        const std::uint64_t number = ++CountOf(NameKind::kInvoke, node);
        input = PackedName(NameKind::kInvoke, node, 0, number);
        return scenario::Invoke{node, nodes_.Operation(node.index(), number)};
      }
      case Kind::kCrash:
        AddInOrder(scenario::Run{Milliseconds(1)});  // lets earlier syncs end
        return scenario::Crash{
            node,
            std::nullopt,
            0,
            outcome_.happenings.empty() ? DiskLoss() : outcome_.happenings.back().loss,
            {}};
      case Kind::kRestart: return scenario::Restart{node};
      case Kind::kLose:
      case Kind::kSync: break;
    }
    return std::nullopt;
  }

  void AddFullDisk(NodeId node, std::optional<Duration> span) {
    steps_.emplace_back().action = scenario::Inject{fault::FullDisk{{node}}, span, false};
  }

  void EndStall(NodeId node) {
    const Stall stall = stalls_[node];
    stalls_.erase(node);
    std::get<scenario::Inject>(steps_[stall.step].action).span =
        Duration(kTick.microseconds() / 2) * (2 * ++ticks_ - 1 - stall.began);
    AddInOrder(scenario::Run{kTick});
  }

  Nodes& nodes_;
  scenario::Scenario& scenario_;
  const std::unique_ptr<Stepper> stepper_;
  Outcome outcome_;
  std::vector<scenario::Step> steps_;
  bool has_run_ = false;  // some step makes the nodes start
  std::vector<InFlight> in_flight_;
  std::vector<MessageName> copied_;
  std::map<std::uint64_t, std::uint64_t>
      counts_;                                   // of timers, syncs, boots and operations, by name
  std::map<std::uint64_t, std::uint32_t> sent_;  // messages sent, by type and link
  std::map<std::uint32_t, std::uint64_t> timers_;  // the name of each timer's latest setting
  struct NewStall {
    NodeId node;
    std::uint64_t after = 0;    // the input of the node's latest step
    bool follows_sync = false;  // another sync of the event has ended
  };
  std::optional<NewStall> stall_;  // of the latest event
  std::map<NodeId, Stall> stalls_;
  std::int64_t ticks_ = 0;
};

}  // namespace

std::optional<Violation> WriteSchedule(Nodes& nodes, const std::vector<Event>& events, bool stuck,
                                       scenario::Scenario& scenario) {
  return ScheduleWriter(nodes, scenario).Write(events, stuck);
}

}  // namespace stampede::internal
