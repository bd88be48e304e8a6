// expect nothing
#include "tests/contract/parts.h"

namespace stampede {

struct Pong {
  STAMPEDE_NO_FIELDS(Pong)
};

// Replicas and clients with handlers; each message is taken by one of them.
struct Handled {
  using Message = std::variant<Ping, Pong>;
  using Replica = State;
  using Client = User;
  using Operation = int;
  using Result = std::string;
  static void OnMessage(const StepContext<Handled>&, State&, NodeId, const Ping&,
                        Effects<Handled>&) {}
  static void OnMessage(const Context<Handled>&, User&, NodeId, const Pong&, Effects<Handled>&) {}
  static void OnInvoke(const Context<Handled>&, User&, const Invoke<Handled>&, Effects<Handled>&) {}
  static int DrawOperation(const Cluster<Handled>&, std::uint64_t, std::uint16_t, std::uint64_t) {
    return 1;
  }
};

// A Step is the Step, whatever else is called OnTimer.
struct Helped : Least<Helped> {
  static void OnTimer(State&) {}
};

// A message may have the name of a function of the contract.
struct Streamed : Least<Streamed> {
  struct End {
    STAMPEDE_NO_FIELDS(End)
  };
  using Message = std::variant<End>;
};

const int kResult = Run<Streamed>() + Run<Helped>() + Run<Handled>();

}  // namespace stampede
