// AnyServer: a running process of a cluster, of any protocol. server.h adds the types.
#ifndef STAMPEDE_NODE_ANY_SERVER_H_
#define STAMPEDE_NODE_ANY_SERVER_H_

#include <functional>
#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/values/time.h"
#include "stampede/node/internal/any_host.h"
#include "stampede/node/options.h"

namespace asio {
class io_context;
}  // namespace asio

namespace stampede {

// It has no thread: its nodes take steps only during Run() and RunUntil(). All calls come from one
// thread, and none of these two from a callback.
class AnyServer {
 public:
  AnyServer(const AnyServer&) = delete;
  AnyServer& operator=(const AnyServer&) = delete;
  ~AnyServer();

  // Returns after Stop(), or with an error: a failed assertion, write or sync, or a refusal by
  // peers. After an error the server does nothing more.
  absl::Status Run();
  // Also returns when `done` is true, or with a DeadlineExceededError after `timeout`.
  absl::Status RunUntil(absl::FunctionRef<bool()> done, Duration timeout);
  void Stop();
  // The record also gets a step that aborts, faults or exits. This installs signal handlers, for
  // one server of a process. Without it, a server that records has them only while it boots.
  void RecordCrashes();
  // SIGINT and SIGTERM call Stop(). Includes RecordCrashes().
  void StopOnSignals();
  // A client, and a replica with a new folder, boot when a majority of the replicas has accepted
  // them. Operations wait until then.
  bool has_booted() const;

  // For sockets and timers of your own, which must not outlive the server.
  asio::io_context& loop();

 protected:
  // Operations and results are bytes here.
  using Done = std::function<void(const absl::StatusOr<std::string>& result)>;

  explicit AnyServer(std::unique_ptr<internal::AnyHost> host);
  absl::Status Open(ServerOptions options);
  absl::Status InvokeBytes(std::string operation, Done done);
  absl::StatusOr<std::string> CallBytes(std::string operation, Duration timeout);
  const internal::AnyHost& host() const { return *host_; }

 private:
  class Process;

  std::unique_ptr<internal::AnyHost> host_;
  std::unique_ptr<Process> process_;
};

}  // namespace stampede

#endif  // STAMPEDE_NODE_ANY_SERVER_H_
