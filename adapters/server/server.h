// Server<P> runs nodes of a protocol on real sockets and files. With a replica among its nodes it
// is a server of the cluster. With clients alone it is the client library:
//
//   stampede::ServerOptions options;
//   options.nodes = {stampede::NodeId::Client(0)};
//   auto client = stampede::Server<stampede::Raft>::Start(options);
//   if (!client.ok()) return client.status();
//   auto answer = (*client)->Call(stampede::Payload("put x 1"), stampede::Seconds(5));
//
// Link stampede::node. docs/serving.md has the rest.
#ifndef STAMPEDE_NODE_SERVER_H_
#define STAMPEDE_NODE_SERVER_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/protocol.h"
#include "stampede/node/any_server.h"  // IWYU pragma: export
#include "stampede/node/internal/protocol_host.h"
#include "stampede/node/options.h"  // IWYU pragma: export

namespace stampede {

template <Protocol P>
class Server final : public AnyServer {
  static_assert(!kHearsOfBreaks<typename P::Message>,
                "the server does not send ConnectionBroke, on which this protocol counts");

 public:
  // Reads the log, and listens. See has_booted().
  static absl::StatusOr<std::unique_ptr<Server>> Start(ServerOptions options) {
    std::unique_ptr<Server> server(new Server);
    if (auto status = server->Open(std::move(options)); !status.ok()) return status;
    return server;
  }

  // Gives the operation to the next client of this process that has room for it. An error means
  // that nothing happens. Otherwise `done` is called later, from the event loop, with the result or
  // with an UnknownError if the client gives up. Operations that are open together have no order.
  absl::Status Invoke(const OperationOf<P>& operation,
                      std::function<void(absl::StatusOr<ResultOf<P>>)> done) {
    if (auto status = ValidateOperation<P>(typed().cluster(), operation); !status.ok())
      return status;
    return InvokeBytes(Encoded(operation),
                       [this, done = std::move(done)](const absl::StatusOr<std::string>& bytes) {
                         done(ResultIn(bytes));
                       });
  }
  // Invokes, and runs until the answer is there. After a timeout the operation may still take
  // effect, and its client stays busy with it.
  absl::StatusOr<ResultOf<P>> Call(const OperationOf<P>& operation, Duration timeout) {
    if (auto status = ValidateOperation<P>(typed().cluster(), operation); !status.ok())
      return status;
    return ResultIn(CallBytes(Encoded(operation), timeout));
  }

  // REQUIRES: this process runs a replica. Its state may be ahead of its disk.
  const typename P::Replica& replica() const { return typed().replica(); }

 private:
  using Host = internal::ProtocolHost<P>;

  Server() : AnyServer(std::make_unique<Host>()) {}
  const Host& typed() const { return static_cast<const Host&>(host()); }
  absl::StatusOr<ResultOf<P>> ResultIn(const absl::StatusOr<std::string>& bytes) const {
    if (!bytes.ok()) return bytes.status();
    return typed().ResultIn(*bytes);
  }
};

}  // namespace stampede

#endif  // STAMPEDE_NODE_SERVER_H_
