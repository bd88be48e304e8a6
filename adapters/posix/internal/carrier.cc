#include "stampede/posix/internal/carrier.h"

#include <utility>

namespace stampede::posix::internal {
namespace {

bool MakesFinalRead(const Caller& caller) {
  return caller.reader != nullptr && caller.reader->makes_final_read();
}

}  // namespace

Carrier::Done Carrier::Invoke(const Caller& caller, bool reads_only) {
  if (MakesFinalRead(caller)) Disconnect();  // its reply must not pass for the next one
  if (caller.reader != nullptr) caller.reader->final_reads.Interrupt(caller.reader->operation);
  return Follow(caller, caller.state.Invoke(caller.settings, {}, reads_only, 0));
}

Carrier::Done Carrier::AskAgain(const Caller& caller) {
  if (caller.state.waits) {
    const bool was_sent = was_sent_;
    Disconnect();
    return Follow(caller, caller.state.Expire(caller.settings, was_sent));
  }
  if (caller.reader == nullptr) return {};
  if (MakesFinalRead(caller)) Disconnect();
  return ReadOn(caller, {harness::Outcome::kTimeout});
}

Carrier::Done Carrier::Look(const Caller& caller) {
  Reply reply = Hear(caller, caller.state.waits || MakesFinalRead(caller));
  if (reply.kind == Reply::Kind::kIncomplete) return {};
  Done done;
  if (MakesFinalRead(caller)) {
    const harness::Result none{reply.kind == Reply::Kind::kUnknown ? harness::Outcome::kTimeout
                                                                   : harness::Outcome::kAbort};
    return ReadOn(caller, reply.answer.value_or(none));
  }
  if (reply.kind == Reply::Kind::kResult) {
    done = Follow(caller, caller.state.Answered(peer_));
    done.answer = std::move(reply);
    return done;
  }
  std::optional<NodeId> hint;
  if (reply.replica.has_value())
    hint = NodeId::Replica(
        static_cast<std::uint16_t>(*reply.replica % caller.settings.servers.size()));
  return Follow(caller, caller.state.Missed(caller.settings, peer_,
                                            reply.kind == Reply::Kind::kUnknown, hint));
}

Carrier::Done Carrier::Follow(const Caller& caller, const harness::Move& move) {
  for (const NodeId node : move.asks) Ask(caller, node);
  Done done{.gives_up = move.end == harness::Move::End::kGivenUp};
  if (move.sets.has_value()) done.ask_again = move.delay;
  if (caller.reader != nullptr && !caller.state.waits && !move.sets.has_value())
    done.ask_again = caller.reader->ReadOn(caller.settings.patience).delay;
  return done;
}

Carrier::Done Carrier::ReadOn(const Caller& caller, const harness::Result& result) {
  return Follow(caller, caller.reader->ReadOn(caller.workload, caller.settings.servers,
                                              caller.settings.patience, result));
}

void Carrier::Ask(const Caller& caller, NodeId node) {
  if (node != peer_) Disconnect();
  if (stream_ == 0) {
    stream_ = transport_.Connect(peer_ = node, caller.port);
    greetings_ = 0;
    is_greeted_ = caller.greet == nullptr;
  }
  was_sent_ = false;
  if (is_greeted_) unsent_ = caller.encode();
  Write();
}

// The end of the connection counts as a reply. Bytes that nobody has asked for stay, and are taken
// for the next reply, as most clients would.
Reply Carrier::Hear(const Caller& caller, bool awaits) {
  while (transport_.TakeNews() != 0) {
  }
  const hosted::internal::Transport::Connection* const connection = transport_.Find(stream_);
  if (connection == nullptr) return Reply::Incomplete();
  received_ += connection->inbox;
  transport_.Consume(stream_, connection->inbox.size());
  bool is_over = connection->failed() || connection->ended();
  if (!is_greeted_ && connection->state == hosted::StreamState::kOpen && !is_over)
    is_over = !Greet(caller);
  Write();
  Reply reply =
      awaits && was_sent_ && !received_.empty() ? caller.decode(received_) : Reply::Incomplete();
  if (!awaits || reply.kind == Reply::Kind::kResult) {
    if (is_over || !unsent_.empty()) Disconnect();
    return reply;
  }
  if (reply.kind == Reply::Kind::kIncomplete && !is_over) return reply;
  if (reply.kind == Reply::Kind::kIncomplete)
    reply.kind = was_sent_ ? Reply::Kind::kUnknown : Reply::Kind::kRefused;
  Disconnect();
  return reply;
}

// Returns false if the server has refused.
bool Carrier::Greet(const Caller& caller) {
  for (;; ++greetings_) {
    const Greeting next = caller.greet({caller.index, peer_.index(), greetings_}, received_);
    switch (next.kind) {
      case Greeting::Kind::kIncomplete: return true;
      case Greeting::Kind::kRefused: return false;
      case Greeting::Kind::kSend: unsent_ += next.bytes; break;
      case Greeting::Kind::kDone:
        is_greeted_ = true;
        unsent_ += caller.encode();
        return true;
    }
  }
}

void Carrier::Write() {
  if (unsent_.empty() || transport_.Find(stream_)->state != hosted::StreamState::kOpen) return;
  unsent_.erase(0, transport_.Write(stream_, unsent_));
  was_sent_ = is_greeted_;
}

void Carrier::Disconnect() {
  if (stream_ != 0) transport_.Close(std::exchange(stream_, 0));
  unsent_.clear();
  received_.clear();
}

}  // namespace stampede::posix::internal
