// The store of the table test as an unchanged program: how store.c starts, and how it speaks.
#ifndef STAMPEDE_TESTS_WAYS_UNCHANGED_STORE_H_
#define STAMPEDE_TESTS_WAYS_UNCHANGED_STORE_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "stampede/posix/posix.h"
#include "tests/ways/store.h"

STAMPEDE_DECLARE_PROGRAM(ways_store);

namespace stampede::ways {

struct StoreProgram {
  static constexpr std::string_view kName = "unchanged";
  static constexpr harness::WorkloadSpec kWorkload = kStoreWorkload;
  static constexpr auto kMain = stampede_main_ways_store;
  static constexpr std::uint16_t kPort = 7000;
  using Defect = ways::Defect;

  static posix::Command CommandOf(const auto& context) {
    return {{std::to_string(context.self.index()), std::to_string(context.replicas),
             std::string(EnumName(context.config.defect))}};
  }

  static posix::Greeting Greet(const posix::Handshake& handshake, std::string& received) {
    if (!posix::TakeLine(received).has_value()) return posix::Greeting::Incomplete();
    if (handshake.sent > 0) return posix::Greeting::Done();
    return posix::Greeting::Send(absl::StrCat("hello ", handshake.client, "\n"));
  }

  static std::string Encode(const harness::Request& request) {
    return absl::StrCat(request.number, " ", request.operation.ToString(), "\n");
  }

  static posix::Reply Decode(const harness::Request&, std::string& received) {
    using posix::Reply;
    const std::optional<std::string> line = posix::TakeLine(received);
    if (!line.has_value()) return Reply::Incomplete();
    if (*line == "refused") return Reply::Refused();
    if (*line == "missing") return Reply::Answer({harness::Outcome::kKeyDoesNotExist});
    if (*line == "differs") return Reply::Answer({harness::Outcome::kPreconditionFailed});
    if (*line == "ok") return Reply::Answer();
    return Reply::Answer({.value = std::stoll(line->substr(sizeof("value")))});
  }
};

struct UnchangedStore : Posix<StoreProgram, UnchangedStore>, NeedsAll {};

}  // namespace stampede::ways

#endif  // STAMPEDE_TESTS_WAYS_UNCHANGED_STORE_H_
