// Fuzzes the reader of cluster files: whatever the bytes, a message or a plan that can be hunted.
// No program is started.
#include <string>
#include <string_view>

#include "stampede/binaries/cluster_file.h"
#include "stampede/core/process/check.h"
#include "tests/fuzz/fuzz_input.h"

bool stampede::ReadFuzzInput(std::string_view text) {
  const auto plan = binaries::PlanCluster(std::string(text), "/nonexistent");
  if (!plan.ok()) {
    STAMPEDE_CHECK(!plan.status().message().empty(), "an error says what is wrong");
    return false;
  }
  STAMPEDE_CHECK(!plan->servers.empty() && plan->servers.size() <= 64,
                 "a run can hold the servers");
  STAMPEDE_CHECK(plan->clients.empty() || !plan->serving_clients.empty(), "clients have a server");
  for (const binaries::NodePlan& node : plan->servers)
    STAMPEDE_CHECK(node.launch.path.starts_with('/') && !node.launch.arguments.empty(),
                   "each server has a program");
  return true;
}
