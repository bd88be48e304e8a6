// Makes a server of any protocol of pure steps:
//
//   int main(int argc, char** argv) { return stampede::Serve<MyProtocol>(argc, argv); }
//
// With --invoke the same program is a client. Link stampede::node. See docs/serving.md.
#ifndef STAMPEDE_NODE_SERVE_H_
#define STAMPEDE_NODE_SERVE_H_

#include <memory>

#include "stampede/core/protocol.h"
#include "stampede/node/internal/protocol_host.h"

namespace stampede {
namespace internal {

int ServeHost(int argc, const char* const* argv, std::unique_ptr<AnyHost> host);

}  // namespace internal

// Returns 0 after SIGINT or SIGTERM, 2 for a wrong command line, and 1 for any other error.
template <Protocol P>
int Serve(int argc, const char* const* argv) {
  static_assert(!kHearsOfBreaks<typename P::Message>,
                "the server does not send ConnectionBroke, on which this protocol counts");
  return internal::ServeHost(argc, argv, std::make_unique<internal::ProtocolHost<P>>());
}

}  // namespace stampede

#endif  // STAMPEDE_NODE_SERVE_H_
