// For tests: a protocol with an object store, whose nodes are stepped by hand.
#ifndef STAMPEDE_CORE_CALLS_TEST_CALLER_H_
#define STAMPEDE_CORE_CALLS_TEST_CALLER_H_

#include <variant>

#include "stampede/core/calls/object_store.h"

namespace stampede {

struct TestCaller {
  using Store = ObjectStore<int>;
  static constexpr LayoutRole kLayout[] = {{.name = "caller"}, ObjectStoreRole()};
  static constexpr NodeId kCaller = NodeId::Replica(0);
  static constexpr NodeId kStore = NodeId::Replica(1);
  using Message = Store::MessagesWith<>;
  using Timer = std::variant<CallTimer>;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CALLS_TEST_CALLER_H_
