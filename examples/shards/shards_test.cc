#include "shards.h"

#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>

#include "stampede/testing/gtest.h"

// The seed of a run that fails with the defect. A hunt finds the same run each time, so the slow
// ones first try what they found last time.
static std::uint64_t FailingSeed(const std::string& defect) {
  const std::map<std::string, std::uint64_t> known = {
      {"frozen-reads", 7583811963610770535U},
      {"copies-before-freeze", 6317345649731742563U},
      {"installs-again", 6317412302509681844U},
      {"old-drop", 17709946054204400524U},
      {"drops-before-install", 17009736703414733602U},
      {"table-stays-behind", 6316094471750607346U},
      {"retry-is-new", 6315065568540760034U},
      {"forgets-move", 6315411525000381246U},
  };
  stampede::HuntOptions options{.runs = 50'000, .choices = {.defect = defect}, .shrink_for = {}};
  if (known.contains(defect) && std::getenv("STAMPEDE_NIGHT") == nullptr) {
    options.only_run = known.at(defect);
    const auto hunt = stampede::Hunt<Shards>(options);
    if (hunt.ok() && !hunt->findings.empty()) return known.at(defect);
    options.only_run.reset();
  }
  const auto hunt = stampede::Hunt<Shards>(options);
  EXPECT_TRUE(hunt.ok() && hunt->exit_code == 1) << defect << ": " << stampede::ShowHunt(hunt);
  if (!hunt.ok() || hunt->findings.empty()) return 0;
  std::cout << defect << " fails with the seed " << hunt->findings[0].outcome.seed << "\n";
  return hunt->findings[0].outcome.seed;
}

TEST(Shards, NothingIsFound) {
  EXPECT_SURVIVES(Shards, {.runs = 1000});
}
TEST(Shards, EveryDefectOfTheStoreIsFound) {
  for (const stampede::DefectInfo& defect : Store::Defects()) {
    if (defect.name == "drops-whatever-is-frozen") continue;  // too rare; its scenario proves it
    const std::string name(defect.name);
    EXPECT_FINDS(Shards, name, {.only_run = FailingSeed(name)});
  }
}
TEST(Shards, DefectsOfRaftAreFoundInOneGroup) {
  for (const std::string defect : {"raft.acknowledges-whole-log", "raft.commits-beyond-match"})
    EXPECT_FINDS(Shards, defect,
                 {.runs = 5000, .choices = {.settings = {{"defect_in", "shard1"}}}});
}
TEST(Shards, SabotageIsNoticed) {
  EXPECT_NOTICES_SABOTAGE(Shards, {.runs = 1000});
}
STAMPEDE_SCENARIO_TESTS(Shards, "scenarios");
