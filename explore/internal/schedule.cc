#include "stampede/explore/internal/schedule.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include "stampede/invariants/liveness.h"
#include "stampede/sim/patterns.h"

namespace stampede::internal {
namespace {

using Kind = Event::Kind;
using Verb = scenario::OnMessages::Verb;

class ScheduleWriter {
 public:
  ScheduleWriter(Nodes& nodes, scenario::Scenario& scenario)
      : nodes_(nodes), scenario_(scenario), stepper_(nodes.NewStepper()) {}

  Violation Write(const std::vector<Event>& events, bool stuck) {
    stepper_->Begin(outcome_);
    NameSent();
    FixEntropy(std::nullopt);
    for (const Event& event : events) {
      input_.reset();
      Add(event);
      if (event.kind == Kind::kLose) continue;
      stepper_->Do(outcome_.situation, event, outcome_);
      if (!outcome_.violated) NameSent();
      FixEntropy(input_);
      if (event.crashes && outcome_.syncs) Next(NameKind::kSync, outcome_.steps[0].node);
    }
    if (steps_.empty()) steps_.emplace_back(scenario::Run{Milliseconds(1)});  // starts the nodes
    // A message is duplicated when it is sent, so the duplicate steps come first.
    for (const MessageName& name : copied_) {
      AddStep(scenario::OnMessages{Verb::kDuplicate, {PatternOf(name)}, {}, {}});
    }
    for (scenario::Action& step : steps_) AddStep(std::move(step));
    if (!stuck) return stepper_->violation();
    AddStep(scenario::Settle{});
    return {std::string(kProgressName),
            "no schedule from here on answers all operations",
            {},
            0,
            {},
            {}};
  }

 private:
  struct InFlight {
    std::uint32_t message = 0;
    MessageName name;
  };

  void AddStep(scenario::Action action) {
    scenario_.steps.emplace_back().action = std::move(action);
  }

  // Gives the sent messages the names that the World would give them.
  void NameSent() {
    for (const std::uint32_t message : outcome_.sent) {
      MessageName name = nodes_.message(message).name;
      name.count = ++sent_[name.Packed()];
      in_flight_.push_back({message, name});
    }
  }

  std::uint64_t Next(NameKind kind, NodeId node) {
    const std::uint64_t name = PackedName(kind, node, 0, 0);
    return name + ++counts_[name];
  }

  // Adds Entropy steps with the latest event's random bits. Without `input` the event is a boot.
  void FixEntropy(std::optional<std::uint64_t> input) {
    std::optional<NodeId> last;
    for (const auto& [node, bits] : outcome_.steps) {
      const bool synced = std::exchange(last, node) == node;
      const NameKind kind = synced ? NameKind::kSync : NameKind::kBoot;
      AddStep(scenario::Entropy{synced || !input.has_value() ? Next(kind, node) : *input, bits});
    }
    for (const std::uint64_t timer : outcome_.timers_set) ++counts_[timer];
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

  void Add(const Event& event) {
    const NodeSlots& slots = nodes_.slots();
    std::optional<NodeId> taker;
    switch (event.kind) {
      case Kind::kLose:
        steps_.emplace_back(
            scenario::OnMessages{Verb::kDrop, {PatternOf(Take(event.what, false))}, {}, {}});
        return;
      case Kind::kDeliver:
      case Kind::kRepeat: {
        const MessageName name = Take(event.what, event.kind == Kind::kRepeat);
        steps_.emplace_back(scenario::OnMessages{Verb::kDeliver, {PatternOf(name)}, {}, {}});
        taker = name.to;
        input_ = name.Packed();
        break;
      }
      case Kind::kFire:
        taker = slots.IdOf(event.slot());
        steps_.emplace_back(scenario::Fire{*taker, static_cast<std::uint8_t>(event.timer())});
        input_ = PackedName(NameKind::kTimer, *taker, static_cast<std::uint8_t>(event.timer()), 0);
        *input_ += counts_[*input_];
        break;
      case Kind::kInvoke: {
        taker = slots.IdOf(event.slot());
        const std::uint16_t client = taker->index();
        steps_.emplace_back(scenario::Invoke{*taker, nodes_.Operation(client, ++invoked_[client])});
        input_ = PackedName(NameKind::kInvoke, *taker, 0, invoked_[client]);
        break;
      }
      case Kind::kCrash:
        // Let earlier syncs complete before the crash.
        steps_.emplace_back(scenario::Run{Milliseconds(1)});
        taker = slots.IdOf(event.slot());
        break;
      case Kind::kRestart:
        taker = slots.IdOf(event.slot());
        steps_.emplace_back(scenario::Restart{*taker});
        break;
    }
    if (event.kind == Kind::kCrash || event.crashes) {
      steps_.emplace_back(scenario::Crash{*taker, std::nullopt, 0, DiskLoss::kUnsynced, {}});
    }
  }

  Nodes& nodes_;
  scenario::Scenario& scenario_;
  const std::unique_ptr<Stepper> stepper_;
  Outcome outcome_;
  std::vector<scenario::Action> steps_;
  std::vector<InFlight> in_flight_;
  std::vector<MessageName> copied_;
  std::optional<std::uint64_t> input_;              // the current event's name; empty for a boot
  std::map<std::uint64_t, std::uint64_t> counts_;   // counts of timers, syncs and boots, by name
  std::map<std::uint64_t, std::uint32_t> sent_;     // messages sent, by type and link
  std::map<std::uint16_t, std::uint64_t> invoked_;  // operations invoked, by client
};

}  // namespace

Violation WriteSchedule(Nodes& nodes, const std::vector<Event>& events, bool stuck,
                        scenario::Scenario& scenario) {
  return ScheduleWriter(nodes, scenario).Write(events, stuck);
}

}  // namespace stampede::internal
