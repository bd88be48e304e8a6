// Server: one link of a chain (van Renesse and Schneider, 2004) whose members do not change. A
// write enters at the head, and is done when the tail has it. The tail answers reads.
//
//   a client sends                          and gets
//   get KEY                                 value VALUE | ask SERVER
//   put | append CLIENT NUMBER KEY VALUE    ok | ask SERVER | timeout
//
//   a server sends its successor            and gets
//   follow                                  have LENGTH, and done LENGTH whenever that grows
//   entry PLACE WRITE
#ifndef STAMPEDE_EXAMPLES_ASIO_STORE_SERVER_H_
#define STAMPEDE_EXAMPLES_ASIO_STORE_SERVER_H_

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connection.h"
#include "log.h"

namespace store {

class Server {
 public:
  Server(asio::io_context& io, std::vector<asio::ip::tcp::endpoint> chain, std::size_t self,
         const std::string& folder);

 private:
  struct Waiter {
    std::size_t length = 0;  // that must be done
    std::shared_ptr<Connection> connection;
  };
  struct Session {
    explicit Session(asio::io_context& io) : timeout(io) {}
    std::uint64_t number = 0;  // of the client's latest write
    std::size_t length = 0;    // of the log with that write
    std::optional<Waiter> waiter;
    asio::steady_timer timeout;
  };

  bool is_tail() const { return self_ + 1 == chain_.size(); }
  void Accept();
  void WatchSuccessor();
  void TakeRequest(Connection& from, std::string_view line);
  void TakeWrite(Connection& from, std::string_view write);
  void TakeAnswer(std::string_view line);
  void Append(std::string_view write);
  void Apply(std::size_t place);
  void Forward();
  void Finish(std::size_t length);
  Session& SessionOf(std::string_view client);

  asio::io_context& io_;
  const std::vector<asio::ip::tcp::endpoint> chain_;
  const std::size_t self_;
  Log log_;
  asio::ip::tcp::acceptor acceptor_;
  asio::steady_timer watch_;

  std::map<std::string, std::string, std::less<>> values_;
  std::map<std::string, Session, std::less<>> sessions_;
  std::size_t done_ = 0;  // the tail has this many entries

  std::vector<std::shared_ptr<Connection>> predecessors_;  // an old one may be half open
  std::shared_ptr<Connection> successor_;
  std::optional<std::size_t> sent_;  // unknown until the successor has answered
  int silent_looks_ = 0;
};

}  // namespace store

#endif  // STAMPEDE_EXAMPLES_ASIO_STORE_SERVER_H_
