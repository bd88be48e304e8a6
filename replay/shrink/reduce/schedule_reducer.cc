// Reduces a failing scenario to the shortest schedule with the same violation. A schedule is only a
// sequence of events: invocations, timer firings, deliveries, crashes and restarts.
//
// A schedule ignores time and keeps only causes. A delivery is identified by the event that sent
// the message, not by the message's number. So removing an event removes its consequences and
// leaves all other events intact (Scott et al., "Minimizing Faulty Executions of Distributed
// Systems", NSDI 2016).
//
// Code that reads its clock at each timer tick needs many ticks for one timeout. To replace the
// ticks, a node's clock may leap ahead before an event. Under a guard, time passes instead if that
// does as well: a leap is a clock jump, which the run may not have had.
//
// Syncs end at once. If the violation needs one to be under way, the schedule holds it, and its end
// is an event.
//
// For a liveness violation, the schedule ends at healing. Then the messages in flight are dropped,
// the lasting faults begin, and the run continues on its own.
#include "stampede/replay/shrink/reduce/schedule_reducer.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/keyed_random.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/reduce/schedule_events.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"
#include "stampede/replay/shrink/reduce/subsets.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/names.h"

namespace stampede {
namespace {

using internal::CountKept;
using internal::EventObserver;
using internal::ScheduleEvent;
using internal::SentMessage;

// Records the messages that each event sends.
class SendObserver final : public RunObserver {
 public:
  struct Send {
    SentMessage sent;
    MessageName name;
  };

  void Begin(std::size_t event) { event_ = event; }
  void OnStep(const StepView& step) override {
    effects_ = step.effects.size();
    origins.Produced(step, origins.EventOf(step, event_));
  }
  void OnSent(const MessageName& name, const MessageFault&, Time) override {
    if (const auto origin = origins.Take(name.from))
      sends[origin->event].push_back({origin->sent, name});
  }
  // The number of effects of the latest step.
  std::size_t effects() const { return effects_; }

  internal::SendOrigins origins;
  absl::flat_hash_map<std::size_t, std::vector<Send>> sends;  // by event

 private:
  std::size_t event_ = ScheduleEvent::kBoot;
  std::size_t effects_ = 0;
};

// Holds every message, duplicates those that `copies` selects, and takes each step's random bits
// from `entropy`.
class HoldingAdversary final : public Adversary {
 public:
  using Copies = std::function<bool(const MessageName&)>;
  using EntropyOf = std::function<std::uint64_t(std::uint64_t input, std::uint64_t drawn)>;
  HoldingAdversary(Copies copies, EntropyOf entropy)
      : copies_(std::move(copies)), entropy_(std::move(entropy)) {}

  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<HoldingAdversary>(*this);
  }
  MessageFault OnSend(const MessageName& name) override {
    MessageFault fault;
    fault.hold = true;
    fault.duplicate = copies_(name);
    return fault;
  }

  void OnWindow(const WindowStart&, FaultState&) override {}
  bool NextCrash(const WindowStart&, CrashPoint&) override { return false; }
  bool Releases(const MessageName&, const ReleasePoint&) override { return false; }
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override {
    return entropy_(input, drawn);
  }

 private:
  Copies copies_;
  EntropyOf entropy_;
};

// Finds the shortest schedule of one scenario's failure.
class ScheduleReducer {
 public:
  // REQUIRES: `scenario` violates an invariant; `spec` is its spec; the references and the guard,
  // which may be null, outlive this.
  ScheduleReducer(const ProtocolDriver& protocol, const scenario::Scenario& scenario, RunSpec spec,
                  const ShrinkGuard* guard, const ScheduleOptions& options)
      : protocol_(protocol),
        scenario_(scenario),
        spec_(std::move(spec)),
        guard_(guard),
        options_(options) {}

  // Returns nullopt if no schedule reproduces the violation, because it depends on time or does not
  // repeat. With `holds`, the schedule may hold syncs.
  std::optional<scenario::Scenario> Reduce(bool holds) {
    const std::function<bool()>& stop = options_.stop;
    if (!Record(holds)) return std::nullopt;
    const std::uint16_t whole = spec_.replicas;
    std::optional<Schedule> best = Shortest(stop);
    if (!best.has_value() || Ticks(best->keep)) {
      spec_.replicas = whole;
      keeps_clocks_ = true;
      std::optional<Schedule> timed = Shortest(stop);
      if (!best.has_value() && !timed.has_value()) {
        first_stand_in_ = StandIn::kOldest;
        timed = Shortest(stop);
      }
      keeps_clocks_ = false;
      if (timed.has_value()) RemoveLeaps(*timed, stop);
      if (timed.has_value() && (!best.has_value() || timed->length() < best->length())) {
        best = std::move(timed);
      }
    }
    if (!best.has_value()) return std::nullopt;
    spec_.replicas = best->replicas;
    leaps_ = best->leaps;
    stand_in_ = best->stand_in;
    RemoveCopies(best->keep);
    return Concrete(best->keep);
  }

 private:
  // The step, at the end of a sync, in which a node crashes: its input and its number of effects.
  // Input 0 means that the node crashes between two events.
  struct CrashIn {
    std::uint64_t input = 0;
    std::size_t effects = 0;
  };
  // What a delivery takes if its event no longer sends the message: another one of that type on
  // that link. So the first of several attempts can stand in for a later one. And in code that
  // continues while it writes, the sending event depends on when the sync completed.
  enum class StandIn : std::uint8_t { kNone, kOldest, kNewest };
  // A candidate: the kept events, the number of replicas, and the clock leap before each event.
  struct Schedule {
    std::vector<bool> keep;
    std::uint16_t replicas = 0;
    std::vector<Duration> leaps;
    StandIn stand_in{};

    std::size_t length() const {
      return CountKept(keep) + leaps.size() -
             static_cast<std::size_t>(std::count(leaps.begin(), leaps.end(), Duration()));
    }
  };
  // How a scenario says a leap: as a clock jump, or as time that passes for all nodes. That is the
  // time until the leaping clock would be right, or else the whole leap.
  enum class Leaps : std::uint8_t { kJump, kCatchUp, kWait };
  struct Done {
    std::size_t event = 0;
    MessageName name = {};  // of the message delivered
    CrashIn crash_in = {};
  };

  void Inspect(const std::function<void()>& make_run) const {
    guard_ == nullptr ? make_run() : static_cast<void>(guard_->Inspect(make_run));
  }

  // Runs the scenario and records its events.
  bool Record(bool holds) {
    // Files have unsynced changes of earlier steps, which a power failure would lose.
    EventObserver observer(spec_.settings.network.ordered,
                           guard_ != nullptr && (protocol_.has_files() || !guard_->Has("unsynced")),
                           holds);
    RunOutcome outcome;
    Inspect([&] {
      const auto run = BeginScenario(
          protocol_, spec_, std::make_shared<scenario::Scenario>(scenario_), false, &observer);
      if (run.ok()) outcome = (*run)->Finish();
    });
    if (!outcome.violation.has_value() || !observer.schedulable) return false;
    for (const ScheduleEvent& event : observer.events) {  // an operation may not parse back
      const bool invokes = event.kind == ScheduleEvent::Kind::kInvoke;
      if (invokes && !protocol_.CheckOperation(spec_, event.operation, "").ok()) return false;
    }
    observer.Finish();
    if (holds && std::ranges::none_of(observer.events, [](const ScheduleEvent& event) {
          return event.kind == ScheduleEvent::Kind::kHold && !event.is_needless;
        })) {
      return false;
    }
    violation_ = *outcome.violation;
    events_ = std::move(observer.events);
    boot_entropy_ = std::move(observer.boot_entropy);
    upgraded_before_boot_ = std::move(observer.upgraded_before_boot);
    if (!holds) MoveCrashes(observer.crashes);
    if (IsOfLiveness(outcome.violation->invariant) && observer.healed_after.has_value()) {
      EndAtHealing(*observer.healed_after, observer.lasting);
    }
    return true;
  }

  // Cuts the events at healing and builds ending_. Of the later events, only restarts and
  // invocations are kept, because the others recur on their own.
  void EndAtHealing(std::size_t healed_after, const std::vector<TimedFault>& lasting) {
    using scenario::OnMessages;
    if (guard_ == nullptr || guard_->AdmitsDrops()) {
      ending_.emplace_back(
          OnMessages{OnMessages::Verb::kDrop, {MessagePattern()}, OnMessages::Which::kAll, {}});
    }
    for (std::size_t i = healed_after; i < events_.size(); ++i) {
      const ScheduleEvent& event = events_[i];
      if (event.version != 0) ending_.emplace_back(scenario::Upgrade{event.node, event.version});
      if (event.kind == ScheduleEvent::Kind::kRestart)
        ending_.emplace_back(scenario::Restart{event.node});
      if (event.kind != ScheduleEvent::Kind::kInvoke) continue;
      ending_.emplace_back(scenario::Invoke{event.node, event.operation});
    }
    for (const TimedFault& fault : lasting) ending_.emplace_back(scenario::Inject{fault, {}, true});
    ending_.emplace_back(scenario::Settle{});
    events_.resize(healed_after);
    keeps_entropy_ = false;
  }

  // Where syncs complete at once, a crash in a step, or with unsynced writes, moves to
  // right after the node's first event that is not durable. No later effect had left the node.
  void MoveCrashes(const std::vector<std::pair<std::size_t, std::size_t>>& crashes) {
    std::vector<std::pair<std::size_t, std::size_t>> order;  // (event to follow, own index)
    for (std::size_t i = 0; i < events_.size(); ++i) order.emplace_back(i, i);
    for (const auto& [after, crash] : crashes) order[crash].first = after;
    std::sort(order.begin(), order.end());
    std::vector<std::size_t> place(events_.size());
    for (std::size_t i = 0; i < order.size(); ++i) place[order[i].second] = i;
    std::vector<ScheduleEvent> moved(events_.size());
    for (std::size_t i = 0; i < events_.size(); ++i) {
      ScheduleEvent& event = events_[i];
      if (event.producer != ScheduleEvent::kBoot) event.producer = place[event.producer];
      moved[place[i]] = std::move(event);
    }
    events_ = std::move(moved);
  }

  // The shortest schedule found; nullopt if even the full list of events does not fail.
  std::optional<Schedule> Shortest(const std::function<bool()>& stop) {
    std::vector<bool> all;
    for (const ScheduleEvent& event : events_) all.push_back(!event.is_needless);
    leaps_.assign(events_.size(), Duration());
    stand_in_ = first_stand_in_;
    if (!Fails(all)) return std::nullopt;
    const std::uint16_t whole = spec_.replicas;
    for (std::uint16_t replicas = 3; replicas < whole && ending_.empty() && spec_.groups[0] == 0 &&
                                     scenario_.byzantine.replicas.empty();
         ++replicas) {
      scenario::Scenario smaller = scenario_;
      smaller.replicas = spec_.replicas = replicas;
      if ((guard_ == nullptr || guard_->AdmitsSetup(smaller)) && Fails(all)) break;
      spec_.replicas = whole;
    }
    const internal::SubsetSearch search{[this](std::vector<bool>& keep) { return Restrict(keep); },
                                        stop};
    // The result depends on the order in which events are removed, so try several orders.
    constexpr std::uint64_t kOrders = 6;
    constexpr std::size_t kShort = 12;
    const bool is_thorough = options_.is_thorough && ending_.empty();
    Restrict(all);
    Schedule best{all, spec_.replicas, {}, stand_in_};
    for (std::uint64_t order = 0; order < kOrders && !stop(); ++order) {
      if (order > 0 && (CountKept(best.keep) <= kShort || !is_thorough)) break;
      std::vector<bool> keep = all;
      for (const StandIn stand_in : {first_stand_in_, StandIn::kNewest, StandIn::kOldest}) {
        stand_in_ = stand_in;
        if (!Restrict(keep)) continue;
        search.RemoveChunks(keep, order);
        if (CountKept(keep) < CountKept(best.keep)) best = {keep, spec_.replicas, {}, stand_in};
      }
    }
    stand_in_ = best.stand_in;
    while (is_thorough && search.RemovePair(best.keep)) search.RemoveChunks(best.keep, 0);
    if (!Fails(best.keep)) return std::nullopt;
    best.leaps = leaps_;  // Fails() has set them
    return best;
  }

  // A copy that arrives in place of its original needs no fault.
  void RemoveCopies(const std::vector<bool>& keep) {
    for (std::size_t i = 0; i < keep.size(); ++i) {
      if (!keep[i] || events_[i].copy == 0) continue;
      const std::uint8_t copy = std::exchange(events_[i].copy, 0);
      if (!Fails(keep)) events_[i].copy = copy;
    }
  }

  // Whether the kept events fire one timer of a node repeatedly.
  bool Ticks(const std::vector<bool>& keep) const {
    constexpr int kOften = 3;
    absl::flat_hash_map<std::pair<std::uint16_t, std::uint8_t>, int> fired;
    for (std::size_t i = 0; i < keep.size(); ++i) {
      const ScheduleEvent& event = events_[i];
      if (!keep[i] || event.kind != ScheduleEvent::Kind::kFire) continue;
      if (++fired[{event.node.code(), event.timer}] >= kOften) return true;
    }
    return false;
  }

  // Removes needless leaps. Tries to drop each leap, or else to merge it into the next leap of the
  // same clock.
  void RemoveLeaps(Schedule& schedule, const std::function<bool()>& stop) {
    for (std::size_t i = 0; i < schedule.leaps.size(); ++i) {
      if (schedule.leaps[i] == Duration()) continue;
      leaps_ = schedule.leaps;
      leaps_[i] = Duration();
      std::size_t next = i + 1;
      while (next < leaps_.size() &&
             (leaps_[next] == Duration() || events_[next].taker() != events_[i].taker())) {
        ++next;
      }
      if (stop()) return;
      bool fails = Fails(schedule.keep);
      if (!fails && next < leaps_.size()) {
        leaps_[next] = leaps_[next] + schedule.leaps[i];
        fails = Fails(schedule.keep);
      }
      if (fails) schedule.leaps = leaps_;
    }
  }

  void LeapBefore(std::size_t event, CheckedRun& run) {
    const NodeId node = events_[event].taker();
    if (!run.slots().Exists(node)) return;  // the schedule is being tried with fewer replicas
    Duration& ahead = ahead_[node.code()];
    if (keeps_clocks_) {
      const Duration leap = events_[event].elapsed - (run.now() - Time()) - ahead;
      leaps_[event] = std::max(leap, Duration());
    }
    if (leaps_[event] == Duration()) return;
    ahead = ahead + leaps_[event];
    FaultState faults;
    faults.Reset(run.slots());
    faults.node(run.slots().SlotOf(node)).clock_jump = leaps_[event];
    run.Do(ChangeFaults{std::move(faults)});
  }

  // Whether the kept events cause the same violation. Leaves the executed events in done_.
  bool Fails(const std::vector<bool>& keep) {
    std::optional<RunOutcome> outcome;
    Inspect([&] { outcome = Execute(keep); });
    if (!outcome.has_value()) return false;
    if (!ending_.empty() && outcome->ending == Ending::kNone)
      return FailsAsWritten(Written(Leaps::kJump));
    return FailsAlike(*outcome, violation_) &&
           !(options_.refuses && options_.refuses(Written(Leaps::kJump), *outcome->violation));
  }
  // Returns nullopt if the run cannot begin.
  std::optional<RunOutcome> Execute(const std::vector<bool>& keep) {
    RunSpec spec = spec_;
    spec.settings.manual_timers = true;
    spec.settings.served = false;
    spec.settings.fault_events = std::numeric_limits<std::uint64_t>::max();
    spec.settings.workload.scripted.assign(spec.clients, std::numeric_limits<std::uint64_t>::max());
    // By sending event: the sender and identity of each message whose duplicate is delivered.
    absl::flat_hash_map<std::size_t, std::vector<std::pair<NodeId, SentMessage>>> copied;
    for (std::size_t i = 0; i < events_.size(); ++i) {
      const ScheduleEvent& event = events_[i];
      if (keep[i] && event.copy != 0) copied[event.producer].emplace_back(event.node, event.sent);
    }
    SendObserver sends;
    const auto is_copied = [&](const MessageName& name) {
      const auto origin = sends.origins.Peek(name.from);
      return origin.has_value() &&
             std::ranges::count(copied[origin->event], std::pair(name.from, origin->sent)) > 0;
    };
    auto holding = std::make_unique<HoldingAdversary>(
        is_copied,
        [this](std::uint64_t input, std::uint64_t drawn) { return EntropyOf(input, drawn); });
    done_.clear();
    if (keeps_clocks_) leaps_.assign(events_.size(), Duration());
    ahead_.clear();
    crash_in_ = {};
    entropy_.clear();
    current_ = ScheduleEvent::kBoot;
    steps_in_current_.clear();
    const auto begun = protocol_.Begin(spec, {0, std::move(holding), nullptr, &sends}, "");
    if (!begun.ok()) return std::nullopt;
    CheckedRun& run = **begun;
    for (const UpgradeNode& upgrade : upgraded_before_boot_) run.Do(upgrade);
    while (!run.ended() && run.AdvanceBefore(Time(1))) {
    }
    run.DrainDisks();
    for (std::size_t i = 0; i < events_.size() && !run.ended(); ++i) {
      if (!keep[i]) continue;
      LeapBefore(i, run);
      sends.Begin(i);
      current_ = i;
      steps_in_current_.clear();
      Done done{i};
      if (!DoEvent(i, run, sends, done)) continue;
      DrainDisks(CrashesNext(keep, i), i, run, sends);
      done_.push_back(done);
    }
    return run.outcome();
  }
  bool FailsAsWritten(const scenario::Scenario& schedule) const {
    ScenarioResult result;
    Inspect([&] { result = protocol_.RunScenario(schedule, false, {}).value_or(result); });
    return FailsAlike(result.run, violation_) &&
           !(options_.refuses && options_.refuses(schedule, *result.run.violation));
  }

  // Executes one event. Returns false if the event is not possible.
  bool DoEvent(std::size_t index, CheckedRun& run, SendObserver& sends, Done& done) {
    const ScheduleEvent& event = events_[index];
    switch (event.kind) {
      case ScheduleEvent::Kind::kDrop:
      case ScheduleEvent::Kind::kDeliver: {
        const auto message = MessageOf(event, sends.sends[event.producer], run);
        if (!message.has_value()) return false;
        done.name = *message;
        return event.kind == ScheduleEvent::Kind::kDrop ? run.Do(DropMessage{done.name})
                                                        : run.Do(DeliverMessage{done.name});
      }
      case ScheduleEvent::Kind::kFire:
        return run.Do(FireTimer{event.node, event.timer, event.timer_value});
      case ScheduleEvent::Kind::kHold: return run.Do(HoldSync{event.node, 0});
      case ScheduleEvent::Kind::kSync: return run.Do(FinishSync{event.node});
      case ScheduleEvent::Kind::kCrash:
        if (guard_ != nullptr && !guard_->AdmitsCrash(run, event.node, lost_)) return false;
        done.crash_in = crash_in_;
        return run.Do(CrashNode{event.node, event.loss, {}, event.tear});
      case ScheduleEvent::Kind::kRestart:
        if (!run.slots().Exists(event.node)) return false;  // the cluster has been made smaller
        if (event.version != 0 && !run.IsUp(event.node))
          run.Do(UpgradeNode{event.node, event.version});
        return run.Do(RestartNode{event.node});
      case ScheduleEvent::Kind::kInvoke:
        if (!run.world().HasRoom(event.node.index()) || !run.IsUp(event.node)) return false;
        run.Do(InvokeOperation{event.node, event.operation});
        run.AdvanceBefore(run.now() + Microseconds(1));
        return true;
    }
    return false;
  }

  std::optional<MessageName> MessageOf(const ScheduleEvent& event,
                                       const std::vector<SendObserver::Send>& sends,
                                       const CheckedRun& run) const {
    const auto send =
        std::find_if(sends.begin(), sends.end(), [&](const SendObserver::Send& candidate) {
          return candidate.sent == event.sent && candidate.name.from == event.node;
        });
    if (send != sends.end()) {
      MessageName name = send->name;
      name.copy = event.copy;
      return name;
    }
    std::optional<MessageName> other;
    if (stand_in_ == StandIn::kNone || event.copy != 0) return other;
    run.world().network().ForEachInFlight([&](const MessageName& name, bool, std::uint64_t) {
      if (name.type != event.sent.type || name.from != event.node || name.to != event.sent.to) {
        return;
      }
      if (!other.has_value() ||
          (name.Packed() < other->Packed()) == (stand_in_ == StandIn::kOldest))
        other = name;
    });
    return other;
  }

  // Completes the event's syncs. Before a crash, completes only as many as in the recorded run.
  void DrainDisks(bool crashes, std::size_t event, CheckedRun& run, const SendObserver& steps) {
    crash_in_ = {};
    if (!crashes) return run.DrainDisks();
    const Duration enough = spec_.settings.disk_latency + Microseconds(1);
    for (std::size_t i = 0; i < events_[event].synced() && !run.ended(); ++i) {
      if (!run.AdvanceBefore(run.now() + enough)) return;
      crash_in_ = {run.world().cause().packed_name, steps.effects()};
    }
  }

  // Whether the node restarts after the event, by an event that is kept or in the ending.
  bool RestartsAfter(std::size_t event, NodeId node) const {
    const auto restarts = [&](const Done& done) {
      const ScheduleEvent& later = events_[done.event];
      return done.event > event && later.kind == ScheduleEvent::Kind::kRestart &&
             later.node == node;
    };
    return std::ranges::any_of(done_, restarts) ||
           std::ranges::count(ending_, scenario::Action(scenario::Restart{node})) > 0;
  }

  scenario::Crash CrashOf(const Done& done, const ScheduleEvent& event) const {
    scenario::Crash crash{event.node, std::nullopt, 0, event.loss, {}, event.tear};
    // The violation may not need the restart, but a crash for good is another kind of fault.
    if (guard_ != nullptr && !event.node.is_client() && !lost_.Contains(event.node) &&
        !RestartsAfter(done.event, event.node)) {
      crash.span = Seconds(10);
    }
    if (done.crash_in.input != 0) {
      crash.input = done.crash_in.input;
      crash.effects = static_cast<std::uint32_t>(done.crash_in.effects);
    }
    return crash;
  }

  // Whether the events fail. If so, drops those that were not executed, including those after the
  // violation, unless the violation disappears without them.
  bool Restrict(std::vector<bool>& keep) {
    if (!Fails(keep)) return false;
    if (options_.on_shorter && done_.size() < fewest_events_) {
      fewest_events_ = done_.size();
      options_.on_shorter(Written(Leaps::kJump));
    }
    std::vector<bool> done(keep.size(), false);
    for (const Done& what : done_) done[what.event] = true;
    if (done != keep && Fails(done)) keep = std::move(done);
    return true;
  }
  // Whether the next kept event is a crash, with unsynced writes, of the node that takes `event`.
  bool CrashesNext(const std::vector<bool>& keep, std::size_t event) const {
    const NodeId taker = events_[event].taker();
    do {
      ++event;
    } while (event < keep.size() && !keep[event]);
    return event < keep.size() && events_[event].unsynced && events_[event].node == taker;
  }

  // The step's random bits from the recorded run, so that removing other events does not change it.
  // Returns `drawn` if the recorded event had no such step.
  std::uint64_t EntropyOf(std::uint64_t input, std::uint64_t drawn) {
    if (!keeps_entropy_) return drawn;
    const NodeId node = TakerOf(input);
    const std::vector<std::uint64_t>* known = nullptr;
    if (current_ == ScheduleEvent::kBoot) {
      known = &boot_entropy_[node.code()];
    } else if (events_[current_].taker() == node) {
      known = &events_[current_].entropy;
    }
    const std::size_t number = steps_in_current_[node.code()]++;
    if (known == nullptr || number >= known->size() || (*known)[number] == drawn) return drawn;
    entropy_.push_back({input, (*known)[number]});
    return (*known)[number];
  }

  // Converts the schedule to a scenario. Messages get the names that they have in that run.
  std::optional<scenario::Scenario> Concrete(std::vector<bool>& keep) {
    keeps_entropy_ = false;  // prefer a schedule without fixed random bits
    if (!Fails(keep)) {
      keeps_entropy_ = true;
      if (!Fails(keep)) return std::nullopt;
    }
    const auto has_leap = [this](const Done& done) { return leaps_[done.event] != Duration(); };
    if (guard_ != nullptr && std::ranges::any_of(done_, has_leap)) {
      for (const Leaps how : {Leaps::kCatchUp, Leaps::kWait}) {
        if (scenario::Scenario schedule = Written(how); FailsAsWritten(schedule)) return schedule;
      }
    }
    scenario::Scenario schedule = Written(Leaps::kJump);
    if (!spec_.settings.network.ordered || FailsAsWritten(schedule)) return schedule;
    // A drop of a whole name strikes when the message is sent, and breaks its connection too early.
    for (scenario::Step& step : schedule.steps) {
      auto* on = std::get_if<scenario::OnMessages>(&step.action);
      if (on != nullptr && on->verb == scenario::OnMessages::Verb::kDrop)
        on->messages[0].count.reset();
    }
    return schedule;
  }

  // The scenario of the schedule that Fails() ran last.
  scenario::Scenario Written(Leaps leaps) const {
    // It keeps the setup, whichever keys that has, and drops what the exact steps replace.
    const scenario::Scenario empty = scenario::EmptyRecording();
    scenario::Scenario schedule = scenario_;
    const auto reset = [&](auto... fields) { ((schedule.*fields = empty.*fields), ...); };
    using S = scenario::Scenario;
    reset(&S::steps, &S::workload, &S::random, &S::latency_min, &S::latency_max, &S::disk_latency,
          &S::connection_per_call, &S::bounds_on_leaders, &S::served);
    reset(&S::expect, &S::passes_without_defect, &S::text, &S::remark, &S::flexible, &S::finding,
          &S::stops_midway, &S::ends_exactly, &S::tries_ending, &S::is_strict);
    if (ending_.empty()) reset(&S::liveness_bound, &S::exam);
    if (spec_.settings.network.ordered && HasObjectStore(protocol_.vocabulary().roles))
      schedule.connection_per_call = spec_.settings.network.connection_per_call;
    schedule.replicas = spec_.replicas;
    schedule.manual_delivery = true;
    schedule.manual_timers = true;
    schedule.expect.violation = scenario_.expect.violation;
    using Verb = scenario::OnMessages::Verb;
    const auto add = [&](scenario::Action action) {
      scenario::Step& step = schedule.steps.emplace_back();
      step.action = std::move(action);
    };
    for (const scenario::Entropy& entropy : entropy_) add(entropy);
    for (const auto& [node, version] : upgraded_before_boot_) {
      add(scenario::Upgrade{node, version});
      schedule.steps.back().trigger = scenario::AtTime{};
    }
    for (const Done& done : done_) {
      if (done.name.copy == 0) continue;
      MessageName original = done.name;
      original.copy = 0;
      add(scenario::OnMessages{Verb::kDuplicate, {PatternOf(original)}, {}, {}});
    }
    std::optional<NodeId> last_taker;
    absl::flat_hash_map<std::uint16_t, Duration> ahead;  // by node
    Duration passed;
    for (const Done& done : done_) {
      const ScheduleEvent& event = events_[done.event];
      const Duration leap = leaps_[done.event];
      Duration& own = ahead[event.taker().code()];
      own = own + leap;
      const Duration wait = leaps == Leaps::kWait ? leap : own - passed;
      if (leaps == Leaps::kJump && leap != Duration()) {
        add(scenario::Inject{fault::ClockJump{{event.taker()}, leap}, {}, false});
      } else if (leaps != Leaps::kJump && wait > Duration()) {
        const Duration rounded = Milliseconds((wait.microseconds() + 999) / 1000);
        add(scenario::Run{rounded});
        passed = passed + rounded;
      }
      switch (event.kind) {
        case ScheduleEvent::Kind::kInvoke:
          add(scenario::Invoke{event.node, event.operation});
          break;
        case ScheduleEvent::Kind::kFire:
          add(scenario::Fire{event.node, event.timer, event.timer_value});
          break;
        case ScheduleEvent::Kind::kHold: add(scenario::Hold{event.node, 0}); break;
        case ScheduleEvent::Kind::kSync: add(scenario::Sync{event.node}); break;
        case ScheduleEvent::Kind::kCrash:
          // Let pending syncs complete, unless the crash must interrupt the node's own last event.
          if (!event.unsynced || last_taker != event.node) add(scenario::Run{Milliseconds(1)});
          add(CrashOf(done, event));
          break;
        case ScheduleEvent::Kind::kRestart:
          if (event.version != 0) add(scenario::Upgrade{event.node, event.version});
          add(scenario::Restart{event.node});
          break;
        case ScheduleEvent::Kind::kDrop:
          add(scenario::OnMessages{Verb::kDrop, {PatternOf(done.name)}, {}, {}});
          break;
        case ScheduleEvent::Kind::kDeliver:
          add(scenario::OnMessages{Verb::kDeliver, {PatternOf(done.name)}, {}, {}});
          break;
      }
      last_taker = event.taker();
    }
    for (const scenario::Action& action : ending_) add(action);
    if (done_.empty() && ending_.empty()) add(scenario::Run{Milliseconds(1)});  // boot the nodes
    return schedule;
  }

  const ProtocolDriver& protocol_;
  const scenario::Scenario& scenario_;
  RunSpec spec_;
  const ShrinkGuard* const guard_;
  const ScheduleOptions& options_;
  const ReplicaSet lost_ = internal::LostForGood(scenario_);
  Violation violation_;
  std::vector<ScheduleEvent> events_;
  std::vector<UpgradeNode> upgraded_before_boot_;
  absl::flat_hash_map<std::uint16_t, std::vector<std::uint64_t>> boot_entropy_;
  StandIn stand_in_ = StandIn::kNone;
  StandIn first_stand_in_ = StandIn::kNone;  // with which all events fail
  // Before each event, the clock of its taker leaps to its value in the recorded run.
  bool keeps_clocks_ = false;
  std::vector<Duration> leaps_;  // by event; computed if keeps_clocks_, else applied as given
  absl::flat_hash_map<std::uint16_t, Duration> ahead_;  // by node: the sum of its leaps
  bool keeps_entropy_ = true;  // steps get their recorded random bits; else those from the salt
  std::vector<scenario::Action> ending_;  // for liveness: the actions after the events
  std::vector<Done> done_;
  std::size_t fewest_events_ = std::numeric_limits<std::size_t>::max();  // see on_shorter
  CrashIn crash_in_;                            // the crash point, if the next event is a crash
  std::size_t current_ = ScheduleEvent::kBoot;  // the event being executed
  absl::flat_hash_map<std::uint16_t, std::size_t> steps_in_current_;  // its steps so far, by node
  std::vector<scenario::Entropy> entropy_;  // the random bits that differ from the salt's
};

std::optional<scenario::Scenario> ReduceToSchedule(const ProtocolDriver& protocol,
                                                   const scenario::Scenario& scenario,
                                                   const RunSpec& spec, const ShrinkGuard* guard,
                                                   const ScheduleOptions& options) {
  auto schedule = ScheduleReducer(protocol, scenario, spec, guard, options).Reduce(/*holds=*/false);
  if (schedule.has_value()) return schedule;
  return ScheduleReducer(protocol, scenario, spec, guard, options).Reduce(/*holds=*/true);
}

}  // namespace

std::optional<scenario::Scenario> ProtocolDriver::Schedule(
    const scenario::Scenario& scenario, const std::function<bool()>& stop) const {
  auto spec = SpecOfScenario(*this, scenario);
  if (!spec.ok()) return std::nullopt;
  return ReduceToSchedule(*this, scenario, *spec, nullptr, {stop});
}

std::optional<scenario::Scenario> GuardedSchedule(const ProtocolDriver& protocol,
                                                  const scenario::Scenario& scenario,
                                                  const ShrinkGuard& guard,
                                                  const ScheduleOptions& options) {
  auto spec = SpecOfScenario(protocol, scenario);
  if (!spec.ok() || !guard.AdmitsScheduleOf(scenario)) return std::nullopt;
  return ReduceToSchedule(protocol, scenario, *spec, &guard, options);
}

}  // namespace stampede
