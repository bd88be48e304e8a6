// Connection: a TCP connection that carries lines.
#ifndef STAMPEDE_EXAMPLES_ASIO_STORE_CONNECTION_H_
#define STAMPEDE_EXAMPLES_ASIO_STORE_CONNECTION_H_

#include <array>
#include <asio/ip/tcp.hpp>
#include <asio/write.hpp>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "defect.h"

namespace store {

// Its pending reads and writes keep it alive.
class Connection : public std::enable_shared_from_this<Connection> {
 public:
  using OnLine = std::function<void(Connection&, std::string_view)>;

  Connection(asio::ip::tcp::socket socket, OnLine on_line)
      : socket_(std::move(socket)), on_line_(std::move(on_line)) {}

  asio::ip::tcp::socket& socket() { return socket_; }
  bool is_open() const { return socket_.is_open(); }

  void Read() {
    socket_.async_read_some(asio::buffer(piece_),
                            [self = shared_from_this()](asio::error_code error, std::size_t size) {
                              error ? self->Close() : self->Take({self->piece_.data(), size});
                            });
  }
  void Send(std::string_view line) {
    queued_.append(line).append(1, '\n');
    if (writing_.empty()) Write();
  }
  void Close() {
    asio::error_code ignored;
    socket_.close(ignored);
  }

 private:
  static constexpr std::size_t kLongestLine = 1 << 16;

  void Take(std::string_view piece) {
    received_ += piece;
    if (HasDefect("one-read-one-frame") && !received_.ends_with('\n')) received_ += '\n';
    std::size_t begin = 0;
    for (std::size_t end = 0; is_open() && (end = received_.find('\n', begin)) != std::string::npos;
         begin = end + 1)
      on_line_(*this, std::string_view(received_).substr(begin, end - begin));
    received_.erase(0, begin);
    received_.size() > kLongestLine ? Close() : Read();
  }
  void Write() {
    if (queued_.empty()) return;
    writing_.swap(queued_);
    asio::async_write(socket_, asio::buffer(writing_),
                      [self = shared_from_this()](asio::error_code error, std::size_t) {
                        self->writing_.clear();
                        error ? self->Close() : self->Write();
                      });
  }

  asio::ip::tcp::socket socket_;
  const OnLine on_line_;
  std::array<char, 1024> piece_{};
  std::string received_;
  std::string queued_;
  std::string writing_;
};

}  // namespace store

#endif  // STAMPEDE_EXAMPLES_ASIO_STORE_CONNECTION_H_
