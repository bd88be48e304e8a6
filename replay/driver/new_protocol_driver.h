// Creates the ProtocolDriver of a protocol type, through which the tools use the protocol.
#ifndef STAMPEDE_REPLAY_DRIVER_NEW_PROTOCOL_DRIVER_H_
#define STAMPEDE_REPLAY_DRIVER_NEW_PROTOCOL_DRIVER_H_

#include <memory>

namespace stampede {

// Only declared, because main.cc and the tests of a protocol include this header, and pass the
// driver on. protocol_driver.h defines it.
class ProtocolDriver;

// Creates the driver of P with its invariants (InvariantsOf). Either include the definition from
// typed_protocol_driver.h, or compile it in a separate file and use STAMPEDE_DECLARE_DRIVER.
template <class P>
std::unique_ptr<ProtocolDriver> NewProtocolDriver();

namespace internal {
using DriverMaker = std::unique_ptr<ProtocolDriver> (*)();
}  // namespace internal

}  // namespace stampede

// Declares that another file has STAMPEDE_DEFINE_DRIVER(P); see define_driver.h. Use it at
// global scope. P may be incomplete.
#define STAMPEDE_DECLARE_DRIVER(P) \
  extern template std::unique_ptr<stampede::ProtocolDriver> stampede::NewProtocolDriver<P>()

#endif  // STAMPEDE_REPLAY_DRIVER_NEW_PROTOCOL_DRIVER_H_
