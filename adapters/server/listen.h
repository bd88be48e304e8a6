// Addresses and listening sockets, for a server and for a front end on its event loop.
#ifndef STAMPEDE_NODE_LISTEN_H_
#define STAMPEDE_NODE_LISTEN_H_

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace stampede {

// `address` as for ParseAddress(). Blocks while it looks a name up, and prefers IPv4.
absl::StatusOr<asio::ip::tcp::endpoint> Resolve(asio::io_context& loop, const std::string& address);

absl::Status ListenAt(asio::io_context& loop, const std::string& address,
                      asio::ip::tcp::acceptor& acceptor);

}  // namespace stampede

#endif  // STAMPEDE_NODE_LISTEN_H_
