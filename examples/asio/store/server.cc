#include "server.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <utility>

namespace store {
namespace {

using asio::ip::tcp;

constexpr std::chrono::milliseconds kTimeout(30);
constexpr std::chrono::milliseconds kBetweenLooks(40);
constexpr int kMostSilentLooks = 5;

std::string_view TakeWord(std::string_view& line) {
  const std::string_view word = line.substr(0, line.find(' '));
  line.remove_prefix(std::min(line.size(), word.size() + 1));
  return word;
}

std::uint64_t TakeNumber(std::string_view& line) {
  const std::string_view word = TakeWord(line);
  std::uint64_t number = 0;
  std::from_chars(word.data(), word.data() + word.size(), number);
  return number;
}

std::string With(std::string word, std::uint64_t number) {
  return word.append(1, ' ').append(std::to_string(number));
}

}  // namespace

Server::Server(asio::io_context& io, std::vector<tcp::endpoint> chain, std::size_t self,
               const std::string& folder)
    : io_(io),
      chain_(std::move(chain)),
      self_(self),
      log_(folder),
      acceptor_(io, chain_[self]),
      watch_(io) {
  for (std::size_t place = 0; place < log_.size(); ++place) Apply(place);
  is_tail() ? Finish(log_.size()) : WatchSuccessor();
  Accept();
}

void Server::Accept() {
  acceptor_.async_accept([this](asio::error_code error, tcp::socket socket) {
    if (!error) {
      socket.set_option(tcp::no_delay(true), error);
      std::make_shared<Connection>(std::move(socket), std::bind_front(&Server::TakeRequest, this))
          ->Read();
    }
    Accept();
  });
}

// The connection to a machine that has lost its power stays open, and is silent.
void Server::WatchSuccessor() {
  watch_.expires_after(kBetweenLooks);
  watch_.async_wait([this](asio::error_code) { WatchSuccessor(); });
  silent_looks_ = sent_.has_value() && done_ >= log_.size() ? 0 : silent_looks_ + 1;
  if (successor_ != nullptr && successor_->is_open() && silent_looks_ <= kMostSilentLooks) return;
  if (successor_ != nullptr) successor_->Close();
  sent_.reset();
  silent_looks_ = 0;
  successor_ = std::make_shared<Connection>(
      tcp::socket(io_), [this](Connection&, std::string_view line) { TakeAnswer(line); });
  successor_->socket().async_connect(chain_[self_ + 1], [to = successor_](asio::error_code error) {
    if (!error) to->socket().set_option(tcp::no_delay(true), error);
    if (error) return to->Close();
    to->Send("follow");
    to->Read();
  });
}

void Server::TakeRequest(Connection& from, std::string_view line) {
  std::string_view rest = line;
  const std::string_view verb = TakeWord(rest);
  if (verb == "get") {
    if (!is_tail()) return from.Send(With("ask", chain_.size() - 1));
    const auto value = values_.find(rest);
    from.Send(value == values_.end() ? "value " : "value " + value->second);
  } else if (verb == "put" || verb == "append") {
    self_ == 0 ? TakeWrite(from, line) : from.Send("ask 0");
  } else if (verb == "follow") {
    std::erase_if(predecessors_, [](const auto& each) { return !each->is_open(); });
    predecessors_.push_back(from.shared_from_this());
    from.Send(With("have", log_.size()));
    from.Send(With("done", done_));
  } else if (verb == "entry") {
    const std::uint64_t place = TakeNumber(rest);
    if (place > log_.size()) from.Close();
    if (place == log_.size()) Append(rest);
  } else {
    from.Close();
  }
}

void Server::TakeWrite(Connection& from, std::string_view write) {
  std::string_view rest = write;
  TakeWord(rest);
  Session& session = SessionOf(TakeWord(rest));
  const std::uint64_t number = TakeNumber(rest);
  if (number < session.number) return from.Close();
  session.waiter.reset();
  if (number > session.number || HasDefect("retry-executes-twice")) Append(write);
  if (session.length <= done_) return from.Send("ok");
  session.waiter = Waiter{session.length, from.shared_from_this()};
  session.timeout.expires_after(kTimeout);
  session.timeout.async_wait([&session](asio::error_code error) {
    // cancel() does not reach a handler that is already queued: that one gets success.
    if (error || (!session.waiter.has_value() && !HasDefect("stale-timer"))) return;
    session.waiter.value().connection->Send("timeout");
    session.waiter.reset();
  });
}

void Server::TakeAnswer(std::string_view line) {
  const std::string_view verb = TakeWord(line);
  const std::uint64_t length = TakeNumber(line);
  silent_looks_ = 0;
  if (verb == "done") Finish(length);
  if (verb == "have") sent_ = length;
  Forward();
}

void Server::Append(std::string_view write) {
  log_.Append(std::string(write));
  Apply(log_.size() - 1);
  is_tail() ? Finish(log_.size()) : Forward();
}

void Server::Apply(std::size_t place) {
  std::string_view rest = log_[place];
  const std::string_view verb = TakeWord(rest);
  Session& session = SessionOf(TakeWord(rest));
  session.number = TakeNumber(rest);
  session.length = place + 1;
  std::string& value = values_[std::string(TakeWord(rest))];
  if (verb == "put") value.clear();
  value += rest;
}

void Server::Forward() {
  for (; sent_.has_value() && *sent_ < log_.size(); ++*sent_)
    successor_->Send(With("entry", *sent_).append(1, ' ').append(log_[*sent_]));
}

void Server::Finish(std::size_t length) {
  if (length <= done_) return;
  done_ = length;
  for (const auto& predecessor : predecessors_) {
    if (predecessor->is_open()) predecessor->Send(With("done", done_));
  }
  for (auto& [client, session] : sessions_) {
    if (!session.waiter.has_value() || session.waiter->length > done_) continue;
    session.waiter->connection->Send("ok");
    session.waiter.reset();
    session.timeout.cancel();
  }
}

Server::Session& Server::SessionOf(std::string_view client) {
  return sessions_.try_emplace(std::string(client), io_).first->second;
}

}  // namespace store
