// The connections of a process. Two processes share one, if either runs a replica. A process dials
// the replicas before its own, or all if it has none, and dials again when a connection is lost.
//
// Messages may be lost, as in the World. On an ordered network a loss breaks the connection.
#ifndef STAMPEDE_NODE_INTERNAL_LINKS_H_
#define STAMPEDE_NODE_INTERNAL_LINKS_H_

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/node/internal/hello.h"
#include "stampede/node/internal/lookup.h"
#include "stampede/node/internal/steps.h"
#include "stampede/node/options.h"

namespace stampede::internal {

// The refusal of a process that is about to exit with an error. Its text is part of the wire.
inline constexpr const char* kPeerHasFailed = "its peer has failed";

class Links final : public Outbox {
 public:
  class Owner {
   public:
    virtual const Identity& self() const = 0;
    // A peer that is accepted must be remembered when this returns.
    virtual Admission Judge(const Identity& peer) = 0;
    // Each has accepted the other.
    virtual void OnAccepted(const Identity& peer) = 0;
    // Such a peer is seen to take steps. Once for each connection, after this process has booted.
    virtual void OnBooted(const Identity& peer) = 0;
    // A peer that this process accepts has refused its incarnation. `was_claim`: it had not booted
    // when it greeted.
    virtual void OnRefused(NodeId peer, const Admission& admission, bool was_claim) = 0;
    // Any other refusal, by either side.
    virtual void OnMisfit(NodeId peer, const std::string& why) = 0;
    // Now and then; first when every peer that runs has had the time to connect.
    virtual void OnLook() = 0;
    // False if the message is garbage.
    virtual bool OnMessage(const MessageHead& head, std::uint32_t incarnation,
                           std::string_view bytes, std::uint32_t version) = 0;
    // As AnyHost::InVersion().
    virtual std::string InVersion(std::string_view message, std::uint32_t version) const = 0;
    // Flush() should be called soon.
    virtual void Wake() = 0;
    virtual void Warn(const std::string& text) = 0;

   protected:
    ~Owner() = default;
  };

  // REQUIRES: the arguments outlive this, and `loop` does not run after its end.
  Links(asio::io_context& loop, const ServerOptions& options, const HostFacts& facts, Owner& owner);
  ~Links();

  // Takes the port, so that a process which cannot have it ends before it touches its disk.
  absl::Status Listen();
  // Begins to accept and to dial.
  void Start();
  // Closes all connections, and dials at once.
  void StartOver();
  // Messages wait until the process has booted, and calls this.
  void Resume();

  bool Takes(NodeId to) const override;
  void Send(const MessageHead& head, std::string_view bytes) override;
  // No message reaches a socket but in this call.
  void Flush();

 private:
  struct Connection;
  using Shared = std::shared_ptr<Connection>;
  struct Route {
    Connection* connection = nullptr;
    // Of the latest hello that named the node.
    Incarnation process = {};  // without its nodes
    std::uint64_t start = 0;
    std::uint64_t number = 0;  // Hello::connection
  };
  struct Target {
    asio::steady_timer pause;
    Lookup lookup;
    std::uint32_t behaviour = 0;  // what the next hello to it names
    std::optional<asio::ip::tcp::endpoint> endpoint = std::nullopt;
    bool is_stale = true;  // the endpoint should be looked up again
  };

  std::size_t PlaceOf(NodeId node) const;
  Shared Add(asio::ip::tcp::socket socket);
  void QueueHello(Connection& connection, std::uint32_t behaviour);
  void Accept();
  void Dial(std::uint16_t replica);
  void DialLater(std::uint16_t replica, Duration pause);
  void Begin(const Shared& connection);
  void Read(const Shared& connection);
  void TakeFrames(Connection& connection);
  void TakeFrame(Connection& connection, std::string_view content);
  void TakeHello(Connection& connection, std::string_view content);
  void TakeGreeting(Connection& connection, const Greeting& greeting);
  void TakeAdmission(Connection& connection, const Admission& admission);
  void Establish(Connection& connection);
  void SeeBooted(Connection& connection);
  void Say(Connection& connection, const std::string& content);
  void TakeMessage(Connection& connection, std::string_view content);
  void Append(Connection& connection, const MessageHead& head, std::string_view bytes);
  void Queued(Connection& connection);
  void Write(const Shared& connection);
  void Close(Connection& connection, const std::string& why);
  void Watch();

  asio::io_context& loop_;
  const ServerOptions& options_;
  const HostFacts& facts_;
  Owner& owner_;
  std::uint64_t connections_made_ = 0;
  // Once a caller of an earlier behaviour has come, callers must say hello first.
  bool awaits_callers_ = false;
  asio::ip::tcp::acceptor acceptor_;
  asio::steady_timer accept_pause_;
  asio::steady_timer watch_;
  std::vector<Target> targets_;  // by replica
  std::vector<Shared> connections_;
  std::vector<Shared> unflushed_;
  std::vector<Route> routes_;  // replicas, then clients
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_LINKS_H_
