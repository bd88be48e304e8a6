// The client of all adapters: whom it asks, how long it waits, and when it repeats a request or
// gives up. An adapter only carries the request to a node, and the reply back.
#ifndef STAMPEDE_HARNESS_CLIENT_H_
#define STAMPEDE_HARNESS_CLIENT_H_

#include <cstdint>
#include <optional>
#include <variant>

#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/effects.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

namespace stampede::harness {

struct ClientSettings {
  enum class Asks : std::uint8_t {
    // The node that answered last; all nodes if there is none, or it is silent.
    kLastOrAll,
    // One node at a time: mostly the one that answered last, sometimes another, which may be a
    // deposed leader. The client pauses when all have refused.
    kInRounds,
    // The node that answered last, until it fails. The client pauses after each failure.
    kOneByOne,
  };
  // Which requests the client sends again although a node may have executed them.
  enum class Repeats : std::uint8_t { kNone, kReads, kAll };

  // Stored scenarios rest on the numbers of these three.
  static ClientSettings LastOrAll(ReplicaSet servers);
  // `timeout` is that of the nodes.
  static ClientSettings InRounds(ReplicaSet servers, Duration timeout, bool repeats);
  static ClientSettings OneByOne(ReplicaSet servers, Duration patience, bool repeats);

  ReplicaSet servers;  // not empty
  Asks asks = Asks::kInRounds;
  Repeats repeats = Repeats::kAll;
  Duration patience;  // how long the client waits for a reply at first
  // A cluster that is slow for good still makes progress, if its clients wait long enough.
  std::uint8_t timeouts_per_doubling = 1;
  std::uint8_t most_doublings = 0;
  // Without a pause, a client that is refused everywhere would fill the run with its attempts.
  Duration pause;
  // Whether a request's number is the count of the client's restarts, shifted by 32 bits, plus the
  // count of its operations since. Otherwise it is the number of the operation.
  bool numbers_restarts = false;
};

// What a client's timer waits for. An adapter may use one timer for both.
enum class Wait : std::uint8_t { kReply, kPause };

// What a client does next, in the order of the fields.
struct Move {
  enum class End : std::uint8_t { kNone, kAnswered, kGivenUp };

  ReplicaSet asks = {};
  std::optional<Wait> cancels = {};
  std::optional<Wait> sets = {};
  Duration delay = {};  // of `sets`
  End end = End::kNone;
};

// The state machine. It knows an operation only by its number.
struct ClientState {
  // The client begins with the replica `first`, if that is a server.
  void Boot(const ClientSettings& settings, NodeId first, std::uint32_t incarnation);
  // `reads_only` matters only with Repeats::kReads.
  Move Invoke(const ClientSettings& settings, OperationNumber operation, bool reads_only,
              std::uint64_t entropy);
  // REQUIRES for these three: `waits`.
  Move Answered(NodeId from);
  // The node has given no answer. If `is_in_doubt`, the request may have an effect all the same.
  // `hint` is the node that it has named instead.
  Move Missed(const ClientSettings& settings, NodeId from, bool is_in_doubt,
              std::optional<NodeId> hint = {});
  // The timer has expired. `was_sent` is false if the request has not left the client.
  Move Expire(const ClientSettings& settings, bool was_sent = true);

  std::uint64_t number = 0;  // of the latest request; it grows, also across restarts
  bool waits = false;
  bool reads = false;
  bool pauses = false;
  // In its latest step the client gave up an operation that every node has refused.
  bool failed = false;
  std::uint8_t timeouts = 0;  // since the last answer
  NodeId asked;
  ReplicaSet refused;              // in this round
  std::optional<NodeId> answered;  // last, unless a timeout has followed
  // A finding leaves out the changes of a client's state that has this field.
  bool built_in = true;
  // The post-recovery check sets it. Operations begin with this node, until it has responded.
  std::optional<NodeId> awaited;
  STAMPEDE_LEFT_OUT(awaited)
  STAMPEDE_FIELDS(ClientState, number, waits, reads, pauses, failed, timeouts, asked, refused,
                  answered, built_in)
};

// A protocol's Client.
template <class Operation>
struct Client : ClientState {
  Operation operation{};  // the latest
  STAMPEDE_FIELDS(Client, number, waits, operation, reads, pauses, failed, timeouts, asked, refused,
                  answered, built_in)
};

// Clients begin with different replicas.
template <class P>
NodeId FirstToAsk(const Context<P>& context) {
  return NodeId::Replica(static_cast<std::uint16_t>(context.self.index() % context.replicas));
}

// What an adapter finds in a message to a client.
template <class Result>
struct Heard {
  std::uint64_t number = 0;        // of the request
  const Result* answer = nullptr;  // null if the node has refused, or does not know the outcome
  bool is_in_doubt = false;
};

// The step of a client whose requests and replies are messages. `carrier` has these members:
//
//   Message RequestOf(const Client<Operation>&)      or one of Message's alternatives
//   std::optional<Heard<Result>> ReplyIn(const Message&)
//   Timer TimerOf(Wait)
template <class P, class Carrier>
void StepClient(const ClientSettings& settings, const Carrier& carrier, const Context<P>& context,
                Client<OperationOf<P>>& self, const Input<P>& input, Effects<P>& out) {
  self.failed = false;
  Move move;
  const ResultOf<P>* answer = nullptr;
  if (const auto* boot = std::get_if<Boot<P>>(&input.event)) {
    self.Boot(settings, FirstToAsk(context), boot->incarnation);
  } else if (const auto* invoke = std::get_if<Invoke<P>>(&input.event)) {
    self.operation = invoke->operation;
    move = self.Invoke(settings, invoke->number, /*reads_only=*/false, input.entropy);
  } else if (const auto* receive = std::get_if<Receive<P>>(&input.event)) {
    const std::optional<Heard<ResultOf<P>>> heard = carrier.ReplyIn(receive->message);
    if (!heard.has_value() || !self.waits || heard->number != self.number) return;
    answer = heard->answer;
    move = answer != nullptr ? self.Answered(receive->from)
                             : self.Missed(settings, receive->from, heard->is_in_doubt);
  } else if (std::holds_alternative<Expire<P>>(input.event) && self.waits) {
    move = self.Expire(settings);
  }
  for (const NodeId node : move.asks) out.Send(node, carrier.RequestOf(self));
  if (move.cancels.has_value()) out.CancelTimer(carrier.TimerOf(*move.cancels));
  if (move.sets.has_value()) out.SetTimer(carrier.TimerOf(*move.sets), move.delay);
  if (answer != nullptr) out.Return(*answer);
  if (move.end == Move::End::kGivenUp) out.GiveUp();
}

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_CLIENT_H_
