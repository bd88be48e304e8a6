// A bare echo between nine nodes, for echo.sh: five servers return 16 bytes to four clients. The
// environment variable IN_FLIGHT says how many messages each client keeps in flight.
#include <cstdint>
#include <cstdlib>
#include <variant>

#include "absl/strings/numbers.h"
#include "stampede/core/protocol.h"
#include "stampede/testing/main.h"

namespace stampede {
namespace {

constexpr int kServers = 5;

int InFlight() {
  const char* text = std::getenv("IN_FLIGHT");
  int count = 0;
  return text != nullptr && absl::SimpleAtoi(text, &count) ? count : 1;
}

}  // namespace

struct BareEcho {
  struct Ping {
    std::uint64_t first = 0;
    std::uint64_t second = 0;
    STAMPEDE_FIELDS(Ping, first, second)
  };
  struct Pong {
    std::uint64_t first = 0;
    std::uint64_t second = 0;
    STAMPEDE_FIELDS(Pong, first, second)
  };
  using Message = std::variant<Ping, Pong>;
  struct Replica {
    int sent = 0;
    STAMPEDE_FIELDS(Replica, sent)
  };
  using Context = StepContext<BareEcho>;
  using Out = Effects<BareEcho>;

  static void OnStart(const Context& context, Replica& self, const Boot<BareEcho>&, Out& out) {
    if (context.self.index() < kServers) return;
    for (int i = InFlight(); i > 0; --i) SendPing(self, out);
  }
  static void OnMessage(const Context&, Replica&, NodeId from, const Ping& ping, Out& out) {
    out.Send(from, Pong{ping.first, ping.second});
  }
  static void OnMessage(const Context&, Replica& self, NodeId, const Pong&, Out& out) {
    SendPing(self, out);
  }

  static void SendPing(Replica& self, Out& out) {
    constexpr int kPings = 200'000;
    if (self.sent < kPings)
      out.Send(NodeId::Replica(static_cast<std::uint16_t>(self.sent++ % kServers)), Ping{});
  }
};

}  // namespace stampede

int main(int argc, char** argv) {
  return stampede::Main<stampede::BareEcho>(argc, argv);
}
