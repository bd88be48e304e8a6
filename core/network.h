// The kind of network that a protocol assumes.
#ifndef STAMPEDE_CORE_NETWORK_H_
#define STAMPEDE_CORE_NETWORK_H_

#include <array>
#include <cstdint>
#include <string_view>

namespace stampede {

enum class Network : std::uint8_t {
  kUnordered,  // datagrams: messages may be lost, duplicated or reordered
  kOrdered,    // connections as in TCP: no loss or reordering until the connection breaks
};
constexpr auto EnumNames(Network) {
  return std::to_array<std::string_view>({"unordered", "ordered"});
}

}  // namespace stampede

#endif  // STAMPEDE_CORE_NETWORK_H_
