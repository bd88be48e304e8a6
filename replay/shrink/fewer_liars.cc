#include "stampede/replay/shrink/fewer_liars.h"

#include <algorithm>
#include <utility>

#include "stampede/replay/shrink/scenario_edits.h"

namespace stampede::scenario::edits {

bool RemoveByzantineFaults(const Scenario& best, absl::FunctionRef<bool(Scenario)> try_candidate) {
  bool better = false;
  const auto try_with = [&](const auto& change) {
    Scenario candidate = best;
    change(candidate.byzantine);
    better |= try_candidate(std::move(candidate));
  };
  const ByzantineOptions& byzantine = best.byzantine;
  if (byzantine.replicas.empty()) return false;
  // A liar often needs no other fault, and all later tries are then much cheaper.
  Scenario quiet = best;
  const auto is_of_schedule = [](const Step& step) {
    return !std::holds_alternative<Invoke>(step.action) &&
           !std::holds_alternative<Run>(step.action) &&
           !std::holds_alternative<Settle>(step.action);
  };
  if (!best.manual_delivery && std::erase_if(quiet.steps, is_of_schedule) > 0)
    better = try_candidate(std::move(quiet));
  for (auto size = std::ssize(byzantine.lies); size > 0; size /= 2) {
    for (auto end = std::ssize(byzantine.lies); end > 0; end -= size) {
      try_with([&](ByzantineOptions& fewer) {
        fewer.lies.erase(fewer.lies.begin() + (end - std::min(end, size)),
                         fewer.lies.begin() + end);
      });
    }
  }
  const std::uint16_t identities = byzantine.WithoutTwins(best.replicas);
  for (std::uint16_t index = best.replicas; index-- > identities;) {
    const NodeId twin = NodeId::Replica(index);
    Scenario alone = best;  // the replica itself takes over the lies of its twin
    for (MessageLie& lie : alone.byzantine.lies) {
      if (lie.from == twin) lie.from = byzantine.IdentityOf(twin, identities);
    }
    better |= try_candidate(WithoutNodes(alone, twin, 1));
  }
  for (const NodeId id : ReplicaSet(byzantine.replicas)) {
    if (std::ranges::count(byzantine.twins, id) +
            std::ranges::count(byzantine.lies, id, &MessageLie::from) ==
        0)
      try_with([id](ByzantineOptions& fewer) { fewer.replicas.Remove(id); });
  }
  // One lie to all replaces the same lie to several.
  for (std::size_t i = 0; i < byzantine.lies.size(); ++i) {
    MessageLie to_all = byzantine.lies[i];
    to_all.to.reset();
    const auto is_covered = [&to_all](MessageLie lie) {
      lie.to.reset();
      return lie == to_all;
    };
    if (std::ranges::count_if(byzantine.lies, is_covered) < 2) continue;
    try_with([&](ByzantineOptions& fewer) {
      std::erase_if(fewer.lies, is_covered);
      fewer.lies.insert(fewer.lies.begin(), to_all);
    });
  }
  // A lie that states fewer fields survives the removal of operations, and later edits of the code.
  constexpr std::size_t kFewLies = 8;
  for (std::size_t i = 0; i < byzantine.lies.size() && byzantine.lies.size() <= kFewLies; ++i) {
    // A long value is probably a digest or a signature, which the hook derives from the short ones.
    constexpr std::size_t kMaxPlainSize = 6;
    const auto is_long = [](const auto& field) { return field.second.size() > kMaxPlainSize; };
    if (!std::ranges::all_of(byzantine.lies[i].says, is_long))
      try_with([&](ByzantineOptions& plain) { std::erase_if(plain.lies[i].says, is_long); });
    try_with([&](ByzantineOptions& plain) { plain.lies[i].with.clear(); });
    try_with([&](ByzantineOptions& plain) { std::erase_if(plain.lies[i].with, is_long); });
    for (const auto& field : FlatFields(byzantine.lies[i].with))
      try_with([&](ByzantineOptions& plain) { plain.lies[i].with.erase(field.first); });
  }
  return better;
}

}  // namespace stampede::scenario::edits
