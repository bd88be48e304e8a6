// Checks the invariants of a protocol's parts in a search, and stores what they remember.
//
// In a run, invariants/internal/part_checks.h follows each group from step to step. A search jumps
// between situations, so it takes a group's states from the situation, and stores only the rest.
#ifndef STAMPEDE_EXPLORE_INTERNAL_PART_MEMORIES_H_
#define STAMPEDE_EXPLORE_INTERNAL_PART_MEMORIES_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/step_rules.h"
#include "stampede/core/parts/part_names.h"
#include "stampede/explore/internal/memories.h"
#include "stampede/invariants/invariants_of.h"

namespace stampede::internal {

// Calls visit<ThePart>(group, the part's cluster) for each part of P and each group that runs it.
template <class P, class Visitor>
void ForEachGroupOfPart([[maybe_unused]] const Cluster<P>& cluster,
                        [[maybe_unused]] const Visitor& visit) {
  if constexpr (kHasParts<P>) {
    const auto of_part = [&]<class ThePart>() {
      for (const ReplicaGroup group : cluster.layout()) {
        if (!P::template RunsPart<ThePart>(cluster, group)) continue;
        visit.template operator()<ThePart>(
            group, P::TypesOfParts::template ClusterOf<ThePart>(cluster, group));
      }
    };
    [&]<class... All>(TypeList<All...>) {
      (of_part.template operator()<All>(), ...);
    }(typename P::PartList());
  }
}

// The invariants of one part in one group. It holds one of their stored memories at a time.
template <class P>
class GroupMemories {
 public:
  using Replica = typename P::Replica;

  virtual ~GroupMemories() = default;
  virtual void Begin() = 0;
  virtual void Load(std::uint32_t memory) = 0;
  // Makes the next Load() copy everything.
  virtual void Forget() = 0;
  // Call before an event of a replica. `state` is null before its first start.
  virtual void Observe(NodeId replica, const Replica* state) = 0;
  // Checks the steps that the part took within this one. See Memories::Check() for `step`.
  virtual std::optional<Violation> Check(const Observation<P>& seen, ReplicaSet started,
                                         Print step) = 0;
  virtual bool undecided() const = 0;
  virtual void AddGuaranteeUse(GuaranteeUse& use) const = 0;
  // The number of the memory that it holds. Stores the memory if it is new.
  virtual std::uint32_t Find() = 0;
  virtual Print print(std::uint32_t memory) const = 0;
  virtual std::int32_t Score(std::span<const Replica> replicas) = 0;
};

template <class P, class ThePart>
class TypedGroupMemories final : public GroupMemories<P> {
 public:
  using Inner = typename ThePart::Protocol;
  using Replica = typename P::Replica;

  TypedGroupMemories(const ReplicaGroup& group, const Cluster<Inner>& cluster,
                     const std::vector<std::string>& disabled, Nodes::Findings& findings)
      : group_(group), cluster_(cluster) {
    checks_.MakeItOfPart();
    for (const std::string& name : disabled) {
      if (name.starts_with(prefix_)) checks_.Disable(name.substr(prefix_.size()));
    }
    memories_.Inspect(checks_, prefix_, findings);
    connectivity_.Reset(cluster_.replicas, cluster_.clients);
  }

  void Begin() override {
    checks_.Start(cluster_, {.bound = {}, .guarantees = kGuaranteesOf<P>});
    memories_.Begin(checks_, held_);
    sessions_.assign(cluster_.clients, {});
    SaveSessions();
  }
  void Load(std::uint32_t memory) override {
    const Whole& whole = wholes_[memory];
    memories_.Load(memories_[whole.checks], checks_, held_);
    if (std::exchange(sessions_held_, whole.sessions) != whole.sessions)
      sessions_ = stored_sessions_[whole.sessions];
  }
  void Forget() override {
    held_ = Memory::NoParts();
    sessions_held_ = ~std::uint32_t{0};
  }

  void Observe(NodeId replica, const Replica* state) override {
    if (!group_.Contains(replica)) return;
    const NodeId place = NodeId::Replica(group_.PlaceOf(replica));
    const auto* member = state == nullptr ? nullptr : &MemberOf(*state);
    Memory::Observe(cluster_, place, member, checks_);
    if (member != nullptr) before_ = Summarize<Inner>({cluster_, place}, *member);
  }

  std::optional<Violation> Check(const Observation<P>& seen, ReplicaSet started,
                                 Print step) override {
    const auto& steps = P::TypesOfParts::template StepsOf<ThePart>(seen.effects.part_steps());
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (steps[i].group != group_.number) continue;
      LookAt(seen, group_.Inward(started));
      if (Holds(seen, steps[i], step + Part(7, Print{i}))) continue;
      Violation violation = checks_.violation();
      const PartNames names{group_, seen.cluster.clients};
      violation.invariant.insert(0, prefix_);
      violation.summary = names.Outward(violation.summary);
      for (std::string& line : violation.details) line = names.Outward(line);
      for (NodeId& node : violation.nodes) node = names.Outward(node);
      violation.node = seen.node;
      return violation;
    }
    return std::nullopt;
  }
  bool undecided() const override { return checks_.undecided(); }
  void AddGuaranteeUse(GuaranteeUse& use) const override { checks_.AddGuaranteeUse(use); }

  std::uint32_t Find() override {
    const Whole whole{memories_.Find(held_), sessions_held_};
    return wholes_.Find(
        Part(0, memories_.print(whole.checks)) + Part(1, stored_sessions_.print(whole.sessions)),
        [&](std::uint32_t) { return whole; });
  }
  Print print(std::uint32_t memory) const override { return wholes_.print(memory); }

  std::int32_t Score([[maybe_unused]] std::span<const Replica> replicas) override {
    if constexpr (has::Score<Inner>) {
      CopyMembers(replicas);
      return Inner::Score(members_);
    }
    return 0;
  }

 private:
  using Checks = typename ChecksOf<Inner>::Type;
  using Memory = Memories<Inner, Checks>;
  struct Whole {
    std::uint32_t checks = 0;
    std::uint32_t sessions = 0;
  };

  static const auto& MemberOf(const Replica& replica) {
    return P::template StateOfPart<ThePart>(replica);
  }
  void CopyMembers(std::span<const Replica> replicas) {
    members_.clear();
    for (const NodeId id : group_.members()) members_.push_back(MemberOf(replicas[id.index()]));
  }
  void LookAt(const Observation<P>& seen, ReplicaSet started) {
    CopyMembers(seen.replicas);
    summaries_.assign(group_.size, {});
    for (const NodeId id : started)
      summaries_[id.index()] = Summarize<Inner>({cluster_, id}, members_[id.index()]);
    disks_.clear();
    for (const NodeId id : group_.members()) {
      disks_.push_back(
          std::get<P::TypesOfParts::template kPlace<ThePart>>(seen.disks[id.index()].Fields()));
    }
  }
  void SaveSessions() {
    sessions_held_ =
        stored_sessions_.Find(PrintOf(sessions_), [&](std::uint32_t) { return sessions_; });
  }

  // The effects of the part's step, if a crash let only `left` effects of its node leave. An answer
  // is no effect of the node.
  static Effects<Inner> EffectsThatLeft(const auto& step, std::size_t left) {
    std::size_t own = 0;
    std::size_t of_node = step.first_effect;
    for (const auto& item : step.effects.items()) {
      of_node += IsAnswer(item.kind) ? 0u : 1u;
      if (of_node > left) break;
      ++own;
    }
    Effects<Inner> effects = step.effects;
    effects.CutAfter(own);
    return effects;
  }

  bool Holds(const Observation<P>& seen, const auto& step, Print print) {
    ReplicaSummary before;
    if (step.node.is_client()) {
      sessions_[step.node.index()] = step.client;
      SaveSessions();
    } else {
      if (!std::holds_alternative<Boot<Inner>>(step.input.event)) before = before_;
      before_ = summaries_[step.node.index()];
    }
    std::optional<Effects<Inner>> cut;
    if (seen.crashed) cut = EffectsThatLeft(step, seen.effects.items().size());
    const Observation<Inner> inside{.cluster = cluster_,
                                    .step = seen.step,
                                    .now = seen.now,
                                    .node = step.node,
                                    .input = step.input,
                                    .effects = cut.has_value() ? *cut : step.effects,
                                    .replicas = members_,
                                    .summaries = summaries_,
                                    .before = before,
                                    .up = group_.Inward(seen.up),
                                    .clients = sessions_,
                                    .crashed = seen.crashed,
                                    .disks = disks_,
                                    .connectivity = &connectivity_,
                                    .world = seen.world,
                                    .first_in_world = group_.first};
    return memories_.Check(inside, print, checks_, held_);
  }

  const ReplicaGroup group_;
  const Cluster<Inner> cluster_;
  const std::string prefix_ = std::string(ThePart::kName) + ".";
  Connectivity connectivity_;

  // Groups share no memories: their settings may differ, and an invariant need not list those.
  Memory memories_;
  Values<std::vector<ClientOf<Inner>>> stored_sessions_;
  Values<Whole> wholes_;

  // The memory that it holds. A restart ends a session, but invariants still see its last state.
  Checks checks_;
  typename Memory::Parts held_ = Memory::NoParts();
  std::vector<ClientOf<Inner>> sessions_;
  std::uint32_t sessions_held_ = ~std::uint32_t{0};

  // The group in the current step.
  std::vector<typename Inner::Replica> members_;
  std::vector<ReplicaSummary> summaries_;
  std::vector<DurableOf<Inner>> disks_;
  ReplicaSummary before_;  // of the member whose event it is
};

// All groups of all parts. It stores their memories together with the protocol's own.
template <class P>
class PartMemories {
 public:
  using Replica = typename P::Replica;

  PartMemories(const Cluster<P>& cluster, const std::vector<std::string>& disabled,
               Nodes::Findings& findings) {
    ForEachGroupOfPart(cluster, [&]<class ThePart>(const ReplicaGroup& group, const auto& inner) {
      groups_.push_back(
          std::make_unique<TypedGroupMemories<P, ThePart>>(group, inner, disabled, findings));
    });
  }

  const std::vector<std::unique_ptr<GroupMemories<P>>>& groups() const { return groups_; }

  // A memory of the protocol's own invariants, or of all.
  struct Numbered {
    std::uint32_t number = 0;
    Print print{};
  };
  // Adds what the groups hold to `own`.
  Numbered Find(Numbered own) {
    if (groups_.empty()) return own;
    std::vector<std::uint32_t> numbers;
    Print print = Part(groups_.size(), own.print);
    for (const auto& group : groups_) {
      numbers.push_back(group->Find());
      print += Part(numbers.size() - 1, group->print(numbers.back()));
    }
    numbers.push_back(own.number);
    return {wholes_.Find(print, [&](std::uint32_t) { return numbers; }), print};
  }
  // Loads the groups, and returns the number of the protocol's own memory.
  std::uint32_t Load(std::uint32_t number) {
    if (groups_.empty()) return number;
    const std::vector<std::uint32_t>& numbers = wholes_[number];
    for (std::size_t i = 0; i < groups_.size(); ++i) groups_[i]->Load(numbers[i]);
    return numbers.back();
  }

 private:
  std::vector<std::unique_ptr<GroupMemories<P>>> groups_;
  Values<std::vector<std::uint32_t>> wholes_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_PART_MEMORIES_H_
