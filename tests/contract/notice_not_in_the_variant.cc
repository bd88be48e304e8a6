// expect: add that type to Message
#include "tests/contract/parts.h"

namespace stampede {

struct Broken {
  using Message = std::variant<Ping>;
  using Replica = State;
  static void OnMessage(const Context<Broken>&, State&, NodeId, const Ping&, Effects<Broken>&) {}
  static void OnMessage(const Context<Broken>&, State&, NodeId, ConnectionBroke, Effects<Broken>&) {
  }
};

const int kResult = Run<Broken>();

}  // namespace stampede
