#include "stampede/replay/shrink/fewer_liars.h"

#include <algorithm>
#include <functional>
#include <map>
#include <string>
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
  for (auto size = std::ssize(byzantine.lies); size > 0; size /= 2) {
    for (auto end = std::ssize(byzantine.lies); end > 0; end -= size) {
      try_with([&](ByzantineOptions& fewer) {
        fewer.lies.erase(fewer.lies.begin() + (end - std::min(end, size)),
                         fewer.lies.begin() + end);
      });
    }
  }
  for (std::uint16_t twin = best.replicas; twin-- > byzantine.WithoutTwins(best.replicas);)
    better |= try_candidate(WithoutNodes(best, NodeId::Replica(twin), 1));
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
    try_with([i](ByzantineOptions& plain) { plain.lies[i].with.clear(); });
    for (const auto fields : {&MessageLie::with, &MessageLie::says}) {
      // A signature alone also identifies the lie, but tells a reader nothing.
      std::multimap<std::size_t, std::string, std::greater<>> longest_first;
      for (const auto& [path, value] : byzantine.lies[i].*fields)
        longest_first.emplace(value.size(), path);
      for (const auto& field : longest_first) {
        if ((byzantine.lies[i].*fields).size() > 1)
          try_with([&](ByzantineOptions& plain) { (plain.lies[i].*fields).erase(field.second); });
      }
    }
  }
  return better;
}

}  // namespace stampede::scenario::edits
