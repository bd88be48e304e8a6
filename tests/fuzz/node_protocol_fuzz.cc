// Fuzzes what a node's program writes. The first line is its hello, and each later one is read as
// the answer to every kind of input: whatever the bytes, a message or values that can be shown.
#include <cstdint>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/process/check.h"
#include "stampede/external/reader.h"
#include "tests/fuzz/fuzz_input.h"

namespace stampede::external {
namespace {

bool IsAccepted(const absl::Status& status) {
  STAMPEDE_CHECK(status.ok() || !status.message().empty(), "an error says what is wrong");
  return status.ok();
}

bool ReadAsAnyAnswer(const std::string& line, const Cluster<External>& cluster,
                     External::Replica& replica) {
  bool read = false;
  const WorkloadKind workload = External::Harness().kind;
  std::uint64_t id = 0;  // client 0 has asked for one operation of each type
  for (const OperationType type : TypesOf(workload)) {
    cluster.config.session.get().requests[{0, id}].type = type;
    read |= IsAccepted(ReadAnswer(line, workload, type, id++).status());
  }
  Effects<External> effects;
  read |= IsAccepted(ReadEffects(line, {cluster, NodeId::Replica(0)}, replica, effects));
  std::vector<Failure> failures;
  read |= IsAccepted(ReadVerdicts(line, failures));
  Returned returned;
  read |= IsAccepted(ReadReturned(line, "the model", returned));
  if (!read) return false;
  const Value value(line.substr(line.find_first_of("[{")));
  STAMPEDE_CHECK(!value.ToString().empty(), "a value can be shown");
  Value stored;
  stored.Assign(line);
  STAMPEDE_CHECK(stored.DigestOfContent() == value.DigestOfContent(),
                 "a scenario keeps the content");
  return true;
}

}  // namespace
}  // namespace stampede::external

bool stampede::ReadFuzzInput(std::string_view text) {
  std::istringstream lines{std::string(text)};
  std::string line;
  std::getline(lines, line);
  const auto hello = external::ParseHello(line);
  if (!external::IsAccepted(hello.status())) return false;
  external::Declare("", line, *hello);
  const Cluster<external::External> cluster{};
  external::External::Replica replica;
  while (std::getline(lines, line)) {
    if (!external::ReadAsAnyAnswer(line, cluster, replica)) return false;
  }
  return true;
}
