// expect: ThisTypeIsNotInMessage<stampede::Stranger>
#include "tests/contract/parts.h"

namespace stampede {

struct Stranger {
  STAMPEDE_NO_FIELDS(Stranger)
};
struct Broken {
  using Message = std::variant<Ping>;
  using Replica = State;
};

void Reply(NodeId to, Effects<Broken>& out) {
  out.Send(to, Stranger());
}

}  // namespace stampede
