#include "stampede/hosted/library/replicated_map.h"

#include <cstdint>
#include <map>
#include <random>
#include <string>

#include "gtest/gtest.h"

namespace stampede::hosted::internal {
namespace {

using harness::Outcome;

// The model is a std::map. Now and then the state moves to a new map through a snapshot.
TEST(ReplicatedMap, AgreesWithAModelAcrossSnapshots) {
  std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
  const std::string keys[] = {"k0", "", "a b", "line\nbreak", "c0#1"};
  std::map<std::string, std::int64_t> model;
  ReplicatedMap map;
  for (std::uint64_t number = 1; number <= 2'000; ++number) {
    const auto draw = [&] { return static_cast<std::int64_t>(random() % 3) - 1; };
    const std::string& key = keys[random() % std::size(keys)];
    harness::Operation operation;
    operation.key = key;
    harness::Result expected;
    const std::int64_t kind = draw();
    if (kind < 0) {
      operation.type = harness::OperationType::kWrite;
      operation.value = model[key] = draw();
    } else if (kind == 0) {
      operation.type = harness::OperationType::kRead;
      if (model.contains(key)) expected.value = model[key];
    } else {
      operation.type = harness::OperationType::kCas;
      operation.from = draw();
      operation.to = draw();
      if (model.contains(key) && model[key] != operation.from)
        expected.outcome = Outcome::kPreconditionFailed;
      if (model.contains(key) && model[key] == operation.from) model[key] = *operation.to;
    }
    if (!model.contains(key)) expected.outcome = Outcome::kKeyDoesNotExist;

    Request request;
    request.client = static_cast<std::uint16_t>(random() % 3);
    request.number = number;
    const std::string command = ReplicatedMap::CommandOf(request, operation);
    const auto executed = map.Execute(command);
    ASSERT_TRUE(executed.has_value()) << command;
    ASSERT_EQ(executed->result, expected) << command;
    if (random() % 5 == 0) {
      ReplicatedMap restored;
      ASSERT_EQ(restored.Load(map.Save(number)), number);
      ASSERT_EQ(restored.rows().digest(), map.rows().digest());
      map = restored;
    }
    const auto again = map.Execute(command);
    ASSERT_TRUE(again.has_value() && !again->result.has_value()) << command << " ran twice";
  }
}

TEST(ReplicatedMap, RefusesWhatItHasNotMade) {
  ReplicatedMap map;
  for (const char* command :
       {"", "c0#1", "c0#1 write k0", "c0#1 cas 1 k0", "c0#1 drop k0", "x y z"})
    EXPECT_FALSE(map.Execute(command).has_value()) << command;
  for (const char* snapshot : {"", "snapshot", "snapshot 1\nrow"})
    EXPECT_FALSE(map.Load(snapshot).has_value()) << snapshot;
}

}  // namespace
}  // namespace stampede::hosted::internal
