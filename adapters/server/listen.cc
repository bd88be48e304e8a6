#include "stampede/node/listen.h"

#include "stampede/node/options.h"

namespace stampede {

absl::StatusOr<asio::ip::tcp::endpoint> Resolve(asio::io_context& loop,
                                                const std::string& address) {
  using asio::ip::tcp;
  const auto parsed = ParseAddress(address);
  if (!parsed.ok()) return parsed.status();
  asio::error_code error;
  const asio::ip::address number = asio::ip::make_address(parsed->host, error);
  if (!error) return tcp::endpoint(number, parsed->port);
  const auto all = tcp::resolver(loop).resolve(parsed->host, std::to_string(parsed->port),
                                               tcp::resolver::numeric_service, error);
  if (error || all.empty())
    return absl::NotFoundError("cannot find the host " + parsed->host + ": " + error.message());
  for (const auto& one : all) {
    if (one.endpoint().address().is_v4()) return one.endpoint();
  }
  return all.begin()->endpoint();
}

absl::Status ListenAt(asio::io_context& loop, const std::string& address,
                      asio::ip::tcp::acceptor& acceptor) {
  const auto endpoint = Resolve(loop, address);
  if (!endpoint.ok()) return endpoint.status();
  asio::error_code error;
  acceptor.open(endpoint->protocol(), error);
  if (!error) acceptor.set_option(asio::socket_base::reuse_address(true), error);
  if (!error) acceptor.bind(*endpoint, error);
  if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (!error) return absl::OkStatus();
  return absl::UnavailableError("cannot listen at " + address + ": " + error.message());
}

}  // namespace stampede
