// Fuzzes the lines of a program for Maelstrom: whatever the bytes, a message, or a line that
// arrives as it was sent. Each line is also a reply to every operation, and a request to its
// service.
#include <cstddef>
#include <sstream>
#include <string>
#include <string_view>

#include "stampede/core/process/check.h"
#include "stampede/maelstrom/services.h"
#include "stampede/maelstrom/wire.h"
#include "tests/fuzz/fuzz_input.h"

namespace stampede::maelstrom {
namespace {

void CheckArrives(const Line& line) {
  const auto again = ReadLine(TextOf(line, 1));
  STAMPEDE_CHECK(again.ok() && again->body == line.body, "a body arrives as it was sent");
}

void ReadAsReplies(std::string_view body) {
  using enum harness::WorkloadKind;
  for (const auto workload : {kKv, kCounter, kSet, kBroadcast, kUniqueIds, kKafka, kTxnListAppend,
                              kTxnRwRegister, kEcho}) {
    for (const harness::OperationType type : TypesOf(workload)) {
      const auto reply = ReadReply(body, workload, type);
      STAMPEDE_CHECK(reply.ok() || !reply.status().message().empty(),
                     "an error says what is wrong");
    }
  }
}

}  // namespace
}  // namespace stampede::maelstrom

bool stampede::ReadFuzzInput(std::string_view text) {
  maelstrom::Services services;
  std::istringstream lines{std::string(text)};
  for (std::string next; std::getline(lines, next);) {
    const auto line = maelstrom::ReadLine(next);
    if (!line.ok()) return false;
    if (!maelstrom::NodeCalled(line->src).has_value()) return false;
    maelstrom::CheckArrives({line->src, "n0", line->body});
    if (maelstrom::InReplyTo(line->body).has_value()) maelstrom::ReadAsReplies(line->body);
    const auto service = ParseEnum<maelstrom::Service>(line->dest);
    if (!service.has_value()) continue;
    const auto answer =
        services.Answer({*service, line->src, line->body, LocalTime(), Seconds(1), next.size()});
    if (answer.has_value()) maelstrom::CheckArrives({line->dest, line->src, answer->body});
  }
  return true;
}
