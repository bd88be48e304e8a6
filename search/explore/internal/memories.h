// Stores what the invariants remember about a run, in parts that many situations share.
#ifndef STAMPEDE_EXPLORE_INTERNAL_MEMORIES_H_
#define STAMPEDE_EXPLORE_INTERNAL_MEMORIES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/fingerprint.h"
#include "stampede/core/hash.h"
#include "stampede/core/observation.h"
#include "stampede/explore/internal/nodes.h"
#include "stampede/explore/internal/tables.h"
#include "stampede/invariants/invariant_set.h"

namespace stampede::internal {

// Hashes the ghost state as far as invariants can distinguish it. Consecutive invocations hash the
// same in any order, and so do consecutive answers: swapping them keeps the real-time order.
template <class P>
struct GhostDigest {
  const GhostState<P>& ghost;

  void AddTo(Hasher& hasher) const {
    if constexpr (kHasLog<P>) {
      const std::uint64_t size = ghost.decided.size();
      hasher.Add(size << 1 | std::uint64_t{ghost.decided.incomplete()});
      if (size > 0) hasher.Add(ghost.decided.ChainAt(size));
    }
    std::uint64_t in_a_row = 0;
    bool asked = true;
    for (const auto& event : ghost.history.events()) {
      const bool asks = std::holds_alternative<typename ClientHistory<P>::Invocation>(event.what);
      if (asks != asked) {
        hasher.Add(std::exchange(in_a_row, 0));
        asked = asks;
      }
      Hasher one;
      one.Add(std::uint64_t{event.client.code()});
      one.Add(event.operation.value());
      AddFingerprint(one, event.what);
      in_a_row += one.value();
    }
    hasher.Add(in_a_row);
  }
};

template <class P, class Checks>
class Memories;

template <class P, class... Is>
class Memories<P, InvariantSet<P, Is...>> {
 public:
  using Checks = InvariantSet<P, Is...>;
  // For each invariant the number of its stored state. The last entry is for the ghost state.
  using Parts = std::array<std::uint32_t, sizeof...(Is) + 1>;

  static Parts NoParts() {
    Parts parts;
    parts.fill(~std::uint32_t{0});
    return parts;
  }

  // Notes the invariants that are checked, and what a search may miss of them. `prefix` goes
  // before their names.
  void Inspect(const Checks& checks, const std::string& prefix, Nodes::Findings& findings) {
    is_checked_ = {checks.IsChecked(Is::kInfo.name)...};
    [[maybe_unused]] const auto inspect = [&]<class I>(const I*) {
      if (!checks.IsChecked(I::kInfo.name)) return;
      // One that has undecided() says so while it puts something off.
      if constexpr (invariant_rows::has::AtEnd<I, P> && !invariant_rows::has::undecided<I>) {
        findings.at_end.insert(prefix + std::string(I::kInfo.name));
      }
      if constexpr (kHashesItself<I>)
        findings.hand_written.insert(prefix + std::string(I::kInfo.name));
    };
    (inspect(static_cast<const Is*>(nullptr)), ...);
  }

  // Stores the state of `checks` at the start of a run, and puts its numbers in `held`.
  void Begin(Checks& checks, Parts& held) {
    held.fill(0);
    auto memory = checks.memory();
    SaveGhost(memory.ghost, held);
    SaveAll(Scope::kState, true, Print(), memory.invariants, held, kEach);
  }

  // Loads `parts` into `checks`. `held` names the parts already loaded, and is updated.
  void Load(const Parts& parts, Checks& checks, Parts& held) const {
    auto memory = checks.memory();
    if (held[kGhostState] != parts[kGhostState]) memory.ghost = ghosts_[parts[kGhostState]];
    LoadAll(parts, held, memory.invariants, kEach);
    held = parts;
  }

  // Sets the state that the invariants last observed of a replica. It is null before the first
  // start.
  static void Observe([[maybe_unused]] const Cluster<P>& cluster, [[maybe_unused]] NodeId replica,
                      [[maybe_unused]] const typename P::Replica* state,
                      [[maybe_unused]] Checks& checks) {
    if constexpr (kObserves) {
      auto& observed = checks.memory().observed;
      observed.resize(cluster.replicas);
      observed[replica.index()].reset();
      if (state != nullptr) observed[replica.index()] = P::Observe(*state);
    }
  }

  // Returns whether all invariants hold after the step. If so, updates `held` to the new state of
  // `checks`. `step` is a fingerprint of everything that an invariant can observe in the step.
  bool Check(const Observation<P>& seen, Print step, Checks& checks, Parts& held) {
    auto memory = checks.memory();
    const std::size_t size = SizeOf(memory.ghost);
    const std::size_t node = seen.node.index();
    std::optional<typename ObservableStateOf<P>::Type> before;
    const bool observes = kObserves && !seen.node.is_client();
    if (observes && node < memory.observed.size()) before = memory.observed[node];
    if (!checks.CheckAfterStep(seen)) return false;

    Scope scope = seen.node.is_client() ? Scope::kAll : Scope::kState;
    if constexpr (kObserves) {
      if (observes && before.has_value() && *before == *memory.observed[node]) {
        scope = Scope::kReplicas;
      }
    }
    const bool changed = SizeOf(memory.ghost) != size;
    if (changed) SaveGhost(memory.ghost, held);
    SaveAll(scope, changed, step, memory.invariants, held, kEach);
    return true;
  }

  std::uint32_t Find(const Parts& parts) {
    Print print = Part(kGhostState, ghosts_.print(parts[kGhostState]));
    AddAll(parts, print, kEach);
    return whole_.Find(print, [&](std::uint32_t) { return parts; });
  }
  const Parts& operator[](std::uint32_t number) const { return whole_[number]; }
  Print print(std::uint32_t number) const { return whole_.print(number); }

 private:
  static constexpr std::size_t kGhostState = sizeof...(Is);
  static constexpr std::index_sequence_for<Is...> kEach{};
  static constexpr bool kObserves = has::ObservableState<P>;

  template <class I>
  static constexpr bool kFollowsGhost = invariant_rows::declared::kFollowsGhostState<I>;
  template <class I>
  static constexpr bool kHashesItself = invariant_rows::has::AddTo<I>;
  template <class I>
  static constexpr bool kSaysMore = kHashesItself<I> || HasFields<I>;

  // A number that grows whenever the ghost state changes.
  static std::size_t SizeOf(const GhostState<P>& ghost) {
    std::size_t size = ghost.history.events().size();
    if constexpr (kHasLog<P>) size += ghost.decided.size() + (ghost.decided.incomplete() ? 1 : 0);
    return size;
  }
  void SaveGhost(const GhostState<P>& ghost, Parts& held) {
    held[kGhostState] =
        ghosts_.Find(PrintOf(GhostDigest<P>{ghost}), [&](std::uint32_t) { return ghost; });
  }

  template <std::size_t... kIndex>
  void SaveAll([[maybe_unused]] Scope scope, [[maybe_unused]] bool ghost_changed,
               [[maybe_unused]] Print step, const std::tuple<Is...>& invariants, Parts& held,
               std::index_sequence<kIndex...>) {
    (Save<kIndex>(scope, ghost_changed, step, std::get<kIndex>(invariants), held), ...);
  }
  template <std::size_t kIndex, class I>
  void Save([[maybe_unused]] Scope scope, [[maybe_unused]] bool ghost_changed,
            [[maybe_unused]] Print step, const I& invariant, Parts& held) {
    if constexpr (!std::is_empty_v<I>) {
      const bool begins = step == Print();
      if (!is_checked_[kIndex] && !begins) return;
      const bool asked = invariant_rows::declared::kScope<I> >= scope;
      if (!asked && !(kFollowsGhost<I> && ghost_changed)) return;
      Print print{};
      if constexpr (kFollowsGhost<I>) print += Part(0, ghosts_.print(held[kGhostState]));
      if constexpr (kSaysMore<I>) print += Part(1, PrintOf(invariant));
      if constexpr (!kFollowsGhost<I> && !kSaysMore<I>) {
        if (!begins) print = Part(2, std::get<kIndex>(values_).print(held[kIndex])) + step;
      }
      held[kIndex] =
          std::get<kIndex>(values_).Find(print, [&](std::uint32_t) { return invariant; });
    }
  }

  template <std::size_t... kIndex>
  void LoadAll(const Parts& parts, const Parts& held, std::tuple<Is...>& invariants,
               std::index_sequence<kIndex...>) const {
    (LoadOne<kIndex>(parts[kIndex], held[kIndex], std::get<kIndex>(invariants)), ...);
  }
  template <std::size_t kIndex, class I>
  void LoadOne(std::uint32_t part, std::uint32_t held, I& invariant) const {
    if constexpr (!std::is_empty_v<I>) {
      if (part != held) invariant = std::get<kIndex>(values_)[part];
    }
  }

  template <std::size_t... kIndex>
  void AddAll(const Parts& parts, Print& print, std::index_sequence<kIndex...>) const {
    (AddOne<kIndex, Is>(parts[kIndex], print), ...);
  }
  template <std::size_t kIndex, class I>
  void AddOne(std::uint32_t part, Print& print) const {
    if constexpr (!std::is_empty_v<I>) {
      print += Part(kIndex, std::get<kIndex>(values_).print(part));
    }
  }

  std::array<bool, sizeof...(Is)> is_checked_{};
  Values<GhostState<P>> ghosts_;
  std::tuple<Values<Is>...> values_;
  Values<Parts> whole_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_MEMORIES_H_
