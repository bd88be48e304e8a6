#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <cstdint>
#include <iostream>
#include <string>
#include <vector>

#include "server.h"

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  if (arguments.size() < 3 || std::stoul(arguments[1]) + 2 >= arguments.size()) {
    std::cerr << "usage: store FOLDER PLACE_IN_CHAIN ADDRESS:PORT...\n";
    return 2;
  }
  std::vector<asio::ip::tcp::endpoint> chain;
  for (auto each = arguments.begin() + 2; each != arguments.end(); ++each) {
    const std::size_t colon = each->rfind(':');
    chain.emplace_back(asio::ip::make_address(each->substr(0, colon)),
                       static_cast<std::uint16_t>(std::stoul(each->substr(colon + 1))));
  }
  asio::io_context io;
  store::Server server(io, chain, std::stoul(arguments[1]), arguments[0]);
  io.run();
  return 0;
}
