#include "stampede/explore/internal/networks.h"

#include <array>
#include <gtest/gtest.h>
#include <set>

#include "stampede/core/keyed_random.h"

namespace stampede::internal {
namespace {

using Plain = std::set<std::multiset<Networks::Item>>;

TEST(Networks, AgreeWithPlainSetsAlsoAfterOthersWereForgotten) {
  Networks networks;
  std::vector<Networks::Set> sets(8, Networks::kOnlyEmpty);
  std::vector<Plain> plain(8, Plain{std::multiset<Networks::Item>()});
  for (std::uint64_t turn = 0; turn < 2'000; ++turn) {
    const std::size_t a = Below(Draw(turn, 1), 8);
    const std::size_t b = Below(Draw(turn, 2), 8);
    const Networks::Item item = 1 + Below(Draw(turn, 3), 5);
    const Plain before = plain[a];
    if (before.size() > 100) {
      sets[a] = networks.Take(sets[a], item);
      plain[a].clear();
      for (auto network : before) {
        if (network.extract(item)) plain[a].insert(network);
      }
    } else if (turn % 3 == 0) {
      sets[a] = networks.Union(sets[a], sets[b]);
      plain[a].merge(Plain(plain[b]));
    } else {
      sets[a] = networks.Add(sets[a], item);
      for (auto network : before) {
        network.insert(item);
        plain[a].insert(network);
      }
    }
    if (turn % 100 == 0) networks.KeepOnly(std::array{&sets});
    ASSERT_EQ(networks.Count({&sets[a], 1}), static_cast<double>(plain[a].size()));
    ASSERT_EQ(sets[a] == sets[b], plain[a] == plain[b]);
    for (const auto& network : plain[b]) {
      ASSERT_EQ(networks.Contains(sets[a], {network.begin(), network.end()}),
                plain[a].contains(network));
    }
  }
}

}  // namespace
}  // namespace stampede::internal
