#include "stampede/hunt/runs/idle_choices.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"
#include "stampede/replay/driver/applicable_faults.h"
#include "stampede/sim/adversaries/paced_adversary.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

std::string BudgetAllows(const std::string& what) {
  return internal::Hint("the protocol's Budget", "{faults}") + " allows " + what;
}

std::string WhyNot(FaultKind kind, const SwarmShape& shape, const ProtocolDriver& protocol) {
  const auto unless = [](bool possible, std::string_view why) {
    return std::string(possible ? "" : why);
  };
  const auto store_has_it = [&] {
    return shape.faults.RateOf(kind).has_value() ||
           std::ranges::any_of(protocol.vocabulary().roles, [kind](const LayoutRole& role) {
             return StoreHasFault(role.store, kind);
           });
  };
  const ClockBounds clocks = Narrower(shape.faults.clocks, shape.budget.clocks);
  if (!shape.faults.Allows(kind)) return "it is switched off";
  if (IsCut(kind)) return unless(shape.replicas + shape.clients > 1, "there is only one node");
  if (std::string lack = internal::WhatIsLacking(internal::RowOf(kind).needs, protocol);
      !lack.empty())
    return lack;
  if (shape.spared != nullptr &&
      std::all_of(shape.spared, shape.spared + shape.replicas,
                  [kind](const SparedFaults& one) { return one.Has(kind); }))
    return "every role is exempt from it";
  switch (kind) {
    case FaultKind::kDuplicate: return unless(!shape.ordered, "the network is ordered");
    case FaultKind::kReorder:
      return unless(!shape.ordered || HasObjectStore(protocol.vocabulary().roles),
                    "the network is ordered");
    case FaultKind::kClockDrift:
    case FaultKind::kLastingDrift:
      return unless(clocks.drift_per_million > 0, "the maximum clock drift is 0");
    case FaultKind::kClockJump:
    case FaultKind::kClockSetBack:
      return unless(clocks.jump > Duration(), "the maximum clock jump is 0");
    case FaultKind::kUpgrade:
    case FaultKind::kRestart:
    case FaultKind::kTargetedCrash:
      return unless(shape.budget.restarts, BudgetAllows("no restart"));
    case FaultKind::kClientCrash:
      if (shape.clients == 0) return "there are no clients";
      return unless(shape.budget.client_crashes,
                    internal::Hint("the protocol's Budget allows no client crashes",
                                   "the clients of this protocol do not crash"));
    case FaultKind::kSlowLink: return unless(shape.replicas > 1, "there is only one replica");
    case FaultKind::kSlowDisk:
    case FaultKind::kFullDisk:
      return unless(protocol.has_disks(), "the protocol does not write to disk");
    case FaultKind::kKill:
    case FaultKind::kGarbage:
    case FaultKind::kRot:
      if (!shape.budget.restarts) return BudgetAllows("no restart");
      return unless(kind != FaultKind::kRot || shape.budget.rots > 0, BudgetAllows("no rot"));
    case FaultKind::kStoreStaleLists:
      return unless(store_has_it(), "the store's role does not have StoreKind::kStaleLists");
    case FaultKind::kStoreShortPages:
    case FaultKind::kStoreEmptyPages:
    case FaultKind::kStoreConflicts:
      return unless(store_has_it(), "the store's role does not have StoreKind::kS3");
    case FaultKind::kSyncErrors:
      return unless(shape.syncs_fail,
                    internal::Hint("the nodes have no files, or have kSyncsFail = false",
                                   "the nodes have no files"));
    default:
      return unless((kind != FaultKind::kCrash && !IsLasting(kind)) || shape.budget.crashes > 0,
                    BudgetAllows("the loss of no replica"));
  }
}

// A choice keeps only the kinds that are off. If these are the most, the others were listed.
std::vector<FaultKind> NamedIn(const FaultChoice& choice, std::span<const FaultKind> listed) {
  std::vector<FaultKind> named = OtherFaultKinds(choice.off);
  if (named.size() >= choice.off.size()) named.assign(listed.begin(), listed.end());
  for (const FaultRate& rate : choice.rates) {
    if (std::ranges::find(named, rate.kind) == named.end()) named.push_back(rate.kind);
  }
  std::erase_if(named, [&](FaultKind kind) { return !choice.Allows(kind); });
  return named;
}

class IdleFinder {
 public:
  IdleFinder(const RunChoices& choices, const SeededRuns& runs)
      : choices_(choices), runs_(runs), protocol_(runs.protocol()), name_(protocol_.name()) {}

  IdleChoices Find(std::span<const FaultKind> named) && {
    LookAtFaults(NamedIn(choices_.profile.faults, named));
    for (const FaultKind kind : named) {
      if (choices_.profile.faults.Allows(kind)) continue;
      Note("--faults " + std::string(EnumName(kind)), "another option switches it off");
    }
    LookAtClocks();
    LookAtClients();
    LookAtNames();
    return std::move(idle_);
  }

 private:
  const std::vector<SwarmShape>& shapes() {
    if (shapes_.empty()) shapes_ = SampleShapes(runs_);
    return shapes_;
  }
  void Note(const std::string& option, const std::string& why) {
    idle_.notes.push_back(option + " has no effect: " + why);
  }

  void LookAtFaults(const std::vector<FaultKind>& named) {
    std::vector<std::string> reasons;
    for (const FaultKind kind : named) {
      const std::string why = WhyImpossible(kind, shapes(), protocol_);
      if (!why.empty())
        reasons.push_back("the fault " + std::string(EnumName(kind)) + " cannot occur: " + why);
    }
    const auto occurs = [this](FaultKind kind) {
      return WhyImpossible(kind, shapes(), protocol_).empty();
    };
    if (!reasons.empty() && std::ranges::none_of(OtherFaultKinds({}), occurs)) {
      idle_.refusal =
          absl::InvalidArgumentError("no run would have a fault; " + absl::StrJoin(reasons, "; "));
    }
    idle_.notes.insert(idle_.notes.end(), reasons.begin(), reasons.end());
    if (choices_.beyond_fault_model && !occurs(FaultKind::kRestart) &&
        !occurs(FaultKind::kTargetedCrash)) {
      Note("--beyond-fault-model", "disks fail when a replica restarts, and none does");
    }
  }

  void LookAtClocks() {
    const FaultChoice& faults = choices_.profile.faults;
    const ClockBounds usual;
    const auto look = [&](const std::string& option, auto field, const auto& show, bool is_on) {
      const auto asked = faults.clocks.*field;
      if (asked == usual.*field) return;
      auto most = shapes().front().budget.clocks.*field;
      for (const SwarmShape& shape : shapes()) most = std::max(most, shape.budget.clocks.*field);
      if (!is_on) {
        Note(option, "that fault is switched off");
      } else if (asked > most) {
        idle_.notes.push_back(option + " has no effect beyond " + show(most) + ": " + name_ +
                              " does not claim to tolerate more" +
                              internal::Hint(" (`clocks` in its Budget)", ": see {clocks}"));
      }
    };
    look("--clock-drift", &ClockBounds::drift_per_million, ShowDrift,
         faults.Allows(FaultKind::kClockDrift) || faults.Allows(FaultKind::kLastingDrift));
    look("--clock-jump", &ClockBounds::jump, ShowDuration, faults.Allows(FaultKind::kClockJump));
    look("--clock-offset", &ClockBounds::offset, ShowDuration, true);
  }

  void LookAtClients() {
    if (choices_.workload.mix != WorkloadChoice::Mix::kAsDeclared && !runs_.mix_matters()) {
      Note("--mix", "with these settings all operation types are equivalent");
    }
    if (protocol_.has_clients()) return;
    const std::string why = name_ + " has no clients";
    if (choices_.clients != RunChoices().clients &&
        choices_.clients != std::vector<std::uint16_t>{0})
      Note("--clients", why);
    if (choices_.workload.per_second != 0) Note("--rate", why);
    if (choices_.workload.outstanding != 0) Note("--outstanding", why);
  }

  void LookAtNames() {
    if (const auto chosen = choices_.strategy; chosen.has_value() &&
                                               RunsAreSlow(protocol_.vocabulary()) &&
                                               !PacedAdversary::Supports(*chosen))
      Note("--strategy " + std::string(DisplayName(*chosen)),
           "binaries run short-swarm in its place");
    if (protocol_.knobs().empty() && !(choices_.knobs.empty() && choices_.no_knobs.empty())) {
      Note(choices_.knobs.empty() ? "--no-knobs" : "--knobs", name_ + " has no knobs");
    }
    const std::vector<InvariantInfo> invariants = protocol_.invariants();
    for (const std::string& name : choices_.disable) {
      const bool is_claim = name.find(' ') != std::string::npos;
      if (is_claim || IsOfExam(name) || ParseEnum<Guarantee>(name).has_value() ||
          std::ranges::find(invariants, name, &InvariantInfo::name) != invariants.end())
        continue;
      Note("--disable " + name, "that invariant does not apply to " + name_);
    }
    auto settings = choices_.settings;
    if (!choices_.defect.empty()) settings.emplace_back("defect", choices_.defect);
    for (auto one = settings.begin(); one != settings.end(); ++one) {
      const auto overrides = [&](const auto& later) {
        return later.first == one->first && later.second != one->second;
      };
      if (std::any_of(one + 1, settings.end(), overrides)) {
        Note("--set " + one->first + "=" + one->second, "a later option gives another value");
      }
    }
  }

  const RunChoices& choices_;
  const SeededRuns& runs_;
  const ProtocolDriver& protocol_;
  const std::string name_;
  std::vector<SwarmShape> shapes_;
  IdleChoices idle_;
};

}  // namespace

IdleChoices FindIdleChoices(const RunChoices& choices, const SeededRuns& runs,
                            std::span<const FaultKind> named) {
  IdleChoices idle = IdleFinder(choices, runs).Find(named);
  idle.refusal.Update(runs.protocol().CheckHuntable());
  return idle;
}

std::vector<SwarmShape> SampleShapes(const SeededRuns& runs) {
  constexpr std::uint64_t kSeeds = 32;
  std::vector<SwarmShape> shapes;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    shapes.push_back(runs.protocol().ShapeOf(runs.SpecOf(seed)));
  }
  return shapes;
}

std::vector<std::string> FaultsThatAreOff(const SeededRuns& runs, const FaultChoice& chosen) {
  using enum FaultKind;
  const ProtocolDriver& protocol = runs.protocol();
  const std::vector<SwarmShape> shapes = SampleShapes(runs);
  const auto in_some_budget = [&shapes](const auto& test) {
    return std::ranges::any_of(shapes, test, &SwarmShape::budget);
  };
  std::vector<std::string> off;
  for (const FaultRow& row : kFaultTable) {
    const FaultKind kind = row.kind;
    // These follow from others, or from the kind of network and the size of the cluster.
    const bool is_of_network =
        IsCut(kind) || kind == kDuplicate || kind == kReorder || kind == kSlowLink;
    const bool follows = IsLasting(kind) || kind == kTargetedCrash || kind == kLie ||
                         kind == kTwin || kind == kUpgrade ||
                         (is_of_network && shapes[0].faults.Allows(kind));
    const bool applies =
        WhatIsLacking(row.needs, protocol).empty() && !(NodesAreLibrary() && IsOfFiles(kind)) &&
        (protocol.has_disks() || (kind != kSlowDisk && kind != kFullDisk)) &&
        (kind != kClientCrash || (protocol.has_clients() && !RunsAreSlow(protocol.vocabulary())));
    if (!follows && applies && chosen.Allows(kind) &&
        !WhyImpossible(kind, shapes, protocol).empty())
      off.emplace_back(kind == kCrash ? "permanent crashes" : EnumName(kind));
  }
  if (protocol.has_disks() && !in_some_budget(&FaultBudget::wipes)) off.emplace_back("wiped disks");
  if (!in_some_budget([](const FaultBudget& budget) { return budget.byzantine > 0; }))
    off.emplace_back("Byzantine nodes");
  const auto is_left_out = [&chosen](const FaultRow& row) { return !chosen.Allows(row.kind); };
  if (std::ranges::any_of(kFaultTable, is_left_out))
    off.emplace_back("those that the options leave out");
  return off;
}

std::string WhyImpossible(FaultKind kind, std::span<const SwarmShape> shapes,
                          const ProtocolDriver& protocol) {
  std::string why;
  for (const SwarmShape& shape : shapes) {
    why = WhyNot(kind, shape, protocol);
    if (why.empty()) break;
  }
  return why;
}

}  // namespace stampede::internal
