// expect: no OnMessage handler for this type
// expect: NoNodeHasOnMessageFor<stampede::Forgotten>
#include "tests/contract/parts.h"

namespace stampede {

struct Forgotten {
  STAMPEDE_NO_FIELDS(Forgotten)
};
struct Broken {
  using Message = std::variant<Ping, Forgotten>;
  using Replica = State;
  static void OnMessage(const StepContext<Broken>&, State&, NodeId, const Ping&, Effects<Broken>&) {
  }
};

const int kResult = Run<Broken>();

}  // namespace stampede
