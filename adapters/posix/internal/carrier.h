// Carries the requests of the harness's client to a program, and the replies back.
#ifndef STAMPEDE_POSIX_INTERNAL_CARRIER_H_
#define STAMPEDE_POSIX_INTERNAL_CARRIER_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "stampede/core/fields.h"
#include "stampede/harness/client.h"
#include "stampede/harness/final_reads.h"
#include "stampede/hosted/internal/transport.h"
#include "stampede/posix/client.h"

namespace stampede::posix::internal {

// The client, and what it knows of the program, for one step.
struct Caller {
  harness::ClientState& state;
  harness::ClientSettings settings;
  std::uint16_t index = 0;
  std::uint16_t port = 0;
  // Of the client's latest request.
  absl::FunctionRef<std::string()> encode;
  absl::FunctionRef<Reply(std::string& received)> decode;
  Greeting (*greet)(const Handshake&, std::string& received) = nullptr;
  // Null unless the client makes final reads of `workload`.
  harness::WorkloadClient* reader = nullptr;
  harness::WorkloadKind workload = harness::WorkloadKind::kNone;
};

// It keeps its connection from one request to the next.
class Carrier {
 public:
  // What a step does besides sending transport().outgoing().
  struct Done {
    std::optional<Reply> answer = {};
    bool gives_up = false;
    std::optional<Duration> ask_again = {};  // the timer to set
  };

  hosted::internal::Transport& transport() { return transport_; }

  Done Invoke(const Caller& caller, bool reads_only);
  Done AskAgain(const Caller& caller);
  // Call it after the transport has taken a segment or its timer.
  Done Look(const Caller& caller);

  STAMPEDE_FIELDS(Carrier, peer_, greetings_, is_greeted_, was_sent_, unsent_, received_, stream_,
                  transport_)

 private:
  Done Follow(const Caller& caller, const harness::Move& move);
  Done ReadOn(const Caller& caller, const harness::Result& result);
  void Ask(const Caller& caller, NodeId node);
  Reply Hear(const Caller& caller, bool awaits);
  bool Greet(const Caller& caller);
  void Write();
  void Disconnect();

  NodeId peer_;
  int greetings_ = 0;
  bool is_greeted_ = false;
  bool was_sent_ = false;  // the peer may execute the request
  std::string unsent_;
  std::string received_;
  hosted::internal::Transport::Id stream_ = 0;
  hosted::internal::Transport transport_;
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_CARRIER_H_
