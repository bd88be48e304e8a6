// The adversary of a scenario. It applies rules to messages by name or by pattern, and keeps the
// active faults of nodes and links that the scenario's steps have begun.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_SCENARIO_ADVERSARY_H_
#define STAMPEDE_SCENARIOS_INTERNAL_SCENARIO_ADVERSARY_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/scenarios/condition.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// An item of a step's list of nodes, links or messages. A step without a list has one item.
struct StepItem {
  std::size_t step = 0;
  std::size_t index = 0;
};

class ScenarioAdversary final : public Adversary {
 public:
  // The remaining effect of an active fault.
  struct BegunFault {
    std::uint64_t number = 0;
    StepItem item;
    bool lasts = false;
    FaultState effect;
  };

  // `beneath` decides whatever the scenario does not. With `hold_all` every message is held until a
  // step of the scenario delivers it.
  ScenarioAdversary(AnyAdversary beneath, bool hold_all)
      : beneath_(std::move(beneath)), hold_all_(hold_all) {}
  std::unique_ptr<Adversary> Clone() const override {
    return std::make_unique<ScenarioAdversary>(*this);
  }

  // Whether a rule applies to the message that the run is sending.
  using Filter = std::function<bool(const CheckedRun&)>;
  // Filters look at this run. A fork must set its own.
  void SetRun(const CheckedRun& run) { run_ = &run; }

  // Adds a rule that applies `fault` to the next matching message, or with `every` to all later
  // ones. Rules that name the same message are combined. Returns the rule's number.
  std::size_t Rule(const MessagePattern& pattern, const MessageFault& fault, bool every,
                   Filter filter, bool holds_copy) {
    const std::size_t number = rules_.size();
    rules_.push_back({pattern, fault, every, false, std::nullopt, std::move(filter), holds_copy});
    if (pattern.IsName() && !rules_.back().filter) {
      const auto [named, is_first] = by_name_.try_emplace(pattern.Name().Packed(), number);
      if (!is_first) rules_[number].with = std::exchange(named->second, number);
    } else {
      by_kind_.push_back(number);
    }
    return number;
  }

  // Whether the rule was ever applied to a message.
  bool Used(std::size_t rule) const { return rules_[rule].used; }
  // The rules that were first applied since the last call.
  std::vector<std::size_t> TakeNewlyUsed() { return std::exchange(newly_used_, {}); }
  // Whether that changed what happened to the message.
  bool HadEffect(std::size_t rule) const { return rules_[rule].had_effect; }
  bool IsOver(std::size_t rule) const { return rules_[rule].is_over; }
  void EndRule(std::size_t rule) { rules_[rule].is_over = true; }

  // The network holds a message together with its duplicate. This returns the messages that are
  // held only for the sake of theirs, once. The caller must release them.
  std::vector<MessageName> TakeOriginals() { return std::exchange(originals_, {}); }

  // Ends the random faults and manual delivery.
  void StopBackgroundFaults() {
    beneath_ = AnyAdversary();
    hold_all_ = false;
  }

  // Sets the random bits of the step that `input` will cause.
  void FixEntropy(std::uint64_t input, std::uint64_t bits) { entropy_[input] = {bits, false}; }
  // Whether the step of `input` was taken. REQUIRES: FixEntropy() was called for `input`.
  bool UsedEntropy(std::uint64_t input) const { return entropy_.at(input).used; }

  // Begins a fault, which takes effect at the next window or ChangeFaults. Healing ends it, unless
  // `lasts`. REQUIRES: it is not instant.
  void Begin(const TimedFault& fault, std::uint64_t number, StepItem item, bool lasts,
             const NodeSlots& slots) {
    BegunFault& begun = begun_faults_.emplace_back(BegunFault{number, item, lasts, {}});
    begun.effect.Reset(slots);
    Apply(fault, begun.effect);
    if (sum_.has_value()) sum_->Add(begun.effect);
  }
  const std::vector<BegunFault>& faults() const { return begun_faults_; }

  template <class Predicate>
  void MakeLasting(const Predicate& matches) {
    for (BegunFault& begun : begun_faults_) begun.lasts = begun.lasts || matches(begun.item);
  }

  // These four return whether they ended anything.
  template <class Predicate>
  bool EndFaults(const Predicate& matches) {
    sum_.reset();
    return std::erase_if(begun_faults_, matches) > 0;
  }
  bool EndAllButLasting() {
    return EndFaults([](const BegunFault& begun) { return !begun.lasts; });
  }
  // Ends cuts of these links.
  bool Mend(const LinkPattern& links) {
    bool was_cut = false;
    for (BegunFault& begun : begun_faults_) {
      ForEachLink(begun.effect.slots(), {links}, [&](std::size_t a, std::size_t b) {
        was_cut |= begun.effect.IsCut(a, b);
        begun.effect.Mend(a, b);
      });
    }
    EndFaults([](const BegunFault& begun) { return begun.effect.IsNone(); });
    return was_cut;
  }
  // Ends pauses of this node.
  bool Resume(NodeId node) {
    bool was_paused = false;
    for (BegunFault& begun : begun_faults_)
      was_paused |=
          std::exchange(begun.effect.node(begun.effect.slots().SlotOf(node)).paused, false);
    EndFaults([](const BegunFault& begun) { return begun.effect.IsNone(); });
    return was_paused;
  }

  // All active faults, without clock jumps, which have already been applied.
  FaultState Current(const WindowStart& start, const NodeSlots& slots) {
    FaultState faults;
    faults.Reset(slots);
    OnWindow(start, faults);
    faults.ClearJumps();
    return faults;
  }

  MessageFault OnSend(const MessageName& message) override {
    const std::optional<std::size_t> rule = FindRule(message);
    MessageFault fault = rule.has_value() ? MessageFault() : beneath_.OnSend(message);
    bool holds_copy = false;
    for (auto next = rule; next.has_value(); next = rules_[*next].with) {
      if (IsOver(*next)) continue;
      ApplyRule(rules_[*next], fault);
      holds_copy |= rules_[*next].holds_copy;
    }
    if (hold_all_ && !fault.drop) fault.hold = true;
    if (holds_copy && !std::exchange(fault.hold, true)) originals_.push_back(message);
    if (fault.hold && (rule.has_value() || hold_all_)) {
      held_here_[message.Packed()] = true;
      MessageName copy = message;
      copy.copy = 1;
      if (fault.duplicate) held_here_[copy.Packed()] = true;
    }
    return fault;
  }

  void OnWindow(const WindowStart& start, FaultState& faults) override {
    beneath_.OnWindow(start, faults);
    faults.Add(Sum(faults.slots()));
  }
  void AddStoreFaults(const AnyWorld& world, std::uint64_t window, FaultState& faults) override {
    beneath_.get().AddStoreFaults(world, window, faults);
  }
  void OnHeal(const Healing& healing, FaultState& faults) override {
    beneath_.OnHeal(healing, faults);
    EndAllButLasting();
    for (const BegunFault& begun : begun_faults_) faults.Add(begun.effect);
  }
  bool CrashAtRoleChange(const ReleasePoint& point, std::uint64_t node_step,
                         CrashPoint& crash) override {
    return beneath_.CrashAtRoleChange(point, node_step, crash);
  }
  void OnRestart(NodeId node) override { beneath_.OnRestart(node); }
  bool NextCrash(const WindowStart& start, CrashPoint& crash) override {
    return beneath_.NextCrash(start, crash);
  }
  bool Releases(const MessageName& message, const ReleasePoint& point) override {
    return !held_here_.contains(message.Packed()) && beneath_.Releases(message, point);
  }
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override {
    const auto fixed = entropy_.find(input);
    if (fixed == entropy_.end()) return beneath_.Entropy(input, drawn);
    fixed->second.used = true;
    return fixed->second.bits;
  }

 private:
  struct MessageRule {
    MessagePattern pattern;
    MessageFault fault;
    bool every = false;
    bool used = false;
    std::optional<std::size_t> with;  // an earlier rule for the same message, which applies too
    Filter filter;
    bool holds_copy = false;
    bool had_effect = false;
    bool is_over = false;
  };
  struct FixedEntropy {
    std::uint64_t bits = 0;
    bool used = false;
  };

  // The latest rule that names the message, or else the earliest that matches it.
  std::optional<std::size_t> FindRule(const MessageName& message) {
    if (const auto named = by_name_.find(message.Packed()); named != by_name_.end()) {
      for (std::optional next = named->second; next.has_value(); next = rules_[*next].with) {
        if (!IsOver(*next)) return next;
      }
    }
    // Most rules are used up in the order in which they were added.
    while (first_by_kind_ < by_kind_.size() && IsOver(by_kind_[first_by_kind_])) ++first_by_kind_;
    for (std::size_t i = first_by_kind_; i < by_kind_.size(); ++i) {
      const MessageRule& one = rules_[by_kind_[i]];
      if (!one.is_over && one.pattern.Matches(message) && (!one.filter || one.filter(*run_)))
        return by_kind_[i];
    }
    return std::nullopt;
  }

  // Adds the rule's fault to `fault`. If both have a delay, that of `fault` wins.
  void ApplyRule(MessageRule& rule, MessageFault& fault) {
    const MessageFault& added = rule.fault;
    if (!std::exchange(rule.used, true))
      newly_used_.push_back(static_cast<std::size_t>(&rule - rules_.data()));
    rule.is_over = !rule.every;
    rule.had_effect |= added.drop || added.duplicate || (!hold_all_ && !added.quiet());
    fault.drop |= added.drop;
    fault.hold |= added.hold;
    if (added.duplicate && !std::exchange(fault.duplicate, true))
      fault.copy_delay = added.copy_delay;
    if (fault.delay == Duration()) fault.delay = added.delay;
  }

  // The union of the active faults. Cached; linear in their number after one has ended.
  const FaultState& Sum(const NodeSlots& slots) {
    if (!sum_.has_value()) {
      sum_.emplace();
      sum_->Reset(slots);
      for (const BegunFault& begun : begun_faults_) sum_->Add(begun.effect);
    }
    return *sum_;
  }

  AnyAdversary beneath_;
  const CheckedRun* run_ = nullptr;
  bool hold_all_ = false;
  std::vector<MessageRule> rules_;
  absl::flat_hash_map<std::uint64_t, std::size_t> by_name_;  // rules about one named message
  std::vector<std::size_t> by_kind_;                         // the other rules
  std::vector<std::size_t> newly_used_;
  std::size_t first_by_kind_ = 0;                       // earlier entries of by_kind_ are used up
  absl::flat_hash_map<std::uint64_t, bool> held_here_;  // messages held here, not by beneath_
  absl::flat_hash_map<std::uint64_t, FixedEntropy> entropy_;  // by input
  std::vector<MessageName> originals_;
  std::vector<BegunFault> begun_faults_;  // by number
  std::optional<FaultState> sum_;         // the cache of Sum(); empty if it must be recomputed
};

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_INTERNAL_SCENARIO_ADVERSARY_H_
