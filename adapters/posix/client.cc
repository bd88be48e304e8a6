#include "stampede/posix/client.h"

#include <algorithm>

#include "stampede/core/keyed_random.h"
#include "stampede/core/kv/operation.h"

namespace stampede::posix {

std::optional<std::string> TakeLine(std::string& received) {
  const std::size_t end = received.find('\n');
  if (end == std::string::npos) return std::nullopt;
  std::string line = received.substr(0, end);
  received.erase(0, end + 1);
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

namespace internal {

void Client::Boot(const Dialect& dialect, std::uint32_t incarnation) {
  number_ = std::uint64_t{incarnation} << 32;
  replica_ = static_cast<std::uint16_t>(dialect.self % dialect.replicas);
  transport_ = hosted::internal::Transport(NodeId::Client(dialect.self), incarnation);
}

Request Client::RequestOf(const Dialect& dialect) const {
  Request request{dialect.self, number_, operation_->bytes(), {}, {}, {}, {}};
  const auto words = kv::Words::Split(request.operation);
  std::size_t place = 0;
  for (std::string* const word :
       {&request.verb, &request.key, &request.value, &request.new_value}) {
    if (words.has_value() && place < words->size()) *word = (*words)[place++];
  }
  return request;
}

Client::Done Client::Invoke(const Dialect& dialect, Payload operation) {
  ++number_;
  operation_ = std::move(operation);
  was_sent_ = false;
  return Ask(dialect);
}

Client::Done Client::Ask(const Dialect& dialect) {
  if (stream_ == 0) stream_ = transport_.Connect(NodeId::Replica(replica_), dialect.port);
  unsent_ = dialect.encode(RequestOf(dialect));
  Write();
  // A cluster that is slow for good still makes progress, if its clients wait long enough.
  constexpr int kMostDoublings = 4;
  return {
      .result = {},
      .ask_again = dialect.patience * (std::int64_t{1} << std::min(silences_ / 2, kMostDoublings))};
}

void Client::Write() {
  if (unsent_.empty() || transport_.Find(stream_)->state != hosted::StreamState::kOpen) return;
  unsent_.erase(0, transport_.Write(stream_, unsent_));
  was_sent_ = true;
}

void Client::Disconnect() {
  transport_.Close(std::exchange(stream_, 0));
  unsent_.clear();
  received_.clear();
}

// The pause keeps a client that is refused everywhere from filling the run with its attempts.
Client::Done Client::MoveOn(const Dialect& dialect, std::optional<std::uint16_t> replica,
                            bool is_in_doubt) {
  constexpr Duration kPause = Milliseconds(5);
  Disconnect();
  const std::uint16_t before = replica_;
  replica_ = static_cast<std::uint16_t>(replica.value_or(replica_ + 1) % dialect.replicas);
  if (is_in_doubt && !dialect.repeats && !ReadsOnly(*operation_)) {
    operation_.reset();
    return {.result = {}, .gives_up = true, .ask_again = {}};
  }
  was_sent_ = false;
  if (replica.has_value() && replica_ != before) return Ask(dialect);
  return {.result = {}, .ask_again = kPause};
}

Client::Done Client::AskAgain(const Dialect& dialect) {
  if (!operation_.has_value()) return {};
  if (stream_ == 0) return Ask(dialect);
  ++silences_;
  const Done done = MoveOn(dialect, std::nullopt, was_sent_);
  return done.gives_up || stream_ != 0 ? done : Ask(dialect);
}

// Bytes that nobody has asked for stay, and are taken for the next answer, as most clients would.
Client::Done Client::Look(const Dialect& dialect) {
  while (transport_.TakeNews() != 0) {
  }
  const hosted::internal::Transport::Connection* const connection = transport_.Find(stream_);
  if (connection == nullptr) return {};
  received_ += connection->inbox;
  transport_.Consume(stream_, connection->inbox.size());
  const bool is_over = connection->failed() || connection->ended();
  Write();
  const bool awaits = operation_.has_value() && was_sent_ && !received_.empty();
  Reply reply = awaits ? dialect.decode(RequestOf(dialect), received_) : Reply::Incomplete();
  if (reply.kind == Reply::Kind::kResult) {
    silences_ = 0;
    operation_.reset();
  }
  if (!operation_.has_value()) {
    if (is_over || !unsent_.empty()) Disconnect();
    if (reply.kind != Reply::Kind::kResult) return {};
    return {.result = std::move(reply.result), .ask_again = {}};
  }
  if (reply.kind == Reply::Kind::kIncomplete && !is_over) return {};
  return MoveOn(dialect, reply.replica, was_sent_ && reply.kind != Reply::Kind::kRefused);
}

Payload DrawOperation(std::span<const std::string_view> verbs, std::uint64_t key,
                      std::uint16_t client, std::uint64_t index) {
  const auto value_of = [](std::uint64_t writer, std::uint64_t number) {
    return std::string(1, 'c')
        .append(std::to_string(writer))
        .append(1, 'n')
        .append(std::to_string(number));
  };
  const std::uint64_t draw = Draw(key, std::uint64_t{client} << 48 | index);
  const std::string_view verb = verbs[Below(draw, verbs.size())];
  std::string text = std::string(verb) + (Chance(Mix(draw, 1), kMillion / 4) ? " y" : " x");
  if (verb == "cas") text.append(1, ' ').append(value_of(client, index - 1));
  if (verb != "get") text.append(1, ' ').append(value_of(client, index));
  return Payload(std::move(text));
}

}  // namespace internal

}  // namespace stampede::posix
