// The kind of network that a protocol assumes.
#ifndef STAMPEDE_CORE_CONTRACT_NETWORK_H_
#define STAMPEDE_CORE_CONTRACT_NETWORK_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <type_traits>
#include <variant>

#include "stampede/core/fields.h"

namespace stampede {

enum class Network : std::uint8_t {
  kUnordered,  // datagrams: messages may be lost, duplicated or reordered
  kOrdered,    // connections as in TCP: no loss or reordering until the connection breaks
};
constexpr auto EnumNames(Network) {
  return std::to_array<std::string_view>({"unordered", "ordered"});
}

// A protocol that has this type in its Message is told when a connection of an ordered network
// breaks, or its peer crashes. Each end receives it from the other, before all that the next
// connection carries. Several breaks in a row may be told once.
struct ConnectionBroke {
  STAMPEDE_NO_FIELDS(ConnectionBroke)
};
template <class Message>
inline constexpr bool kHearsOfBreaks = requires(Message& message) {
  message.template emplace<ConnectionBroke>();
};

namespace internal {

// The notice as a message, if the protocol asks for it. An adapter may specialize it.
template <class Message>
std::optional<Message> NoticeOfBreak() {
  if constexpr (kHearsOfBreaks<Message>) return Message(ConnectionBroke());
  return std::nullopt;
}

template <class P, class Type>
constexpr bool ArrivesOnce() {
  if constexpr (requires { Type::kIsHarnessRequest; }) {
    // False, and not an error, if the protocol chooses its workload at run time.
    return requires {
      requires std::bool_constant<P::Harness().at_most_once>::value;
    };
  } else {
    return requires {
      Type::kIsStoreRequest;
    };
  }
}

// By the index of a message's type: whether the network never duplicates it.
template <class P, class Message = typename P::Message>
inline constexpr std::array<bool, 0> kArrivesOnce = {};
template <class P, class... Types>
inline constexpr std::array<bool, sizeof...(Types)> kArrivesOnce<P, std::variant<Types...>> = {
    ArrivesOnce<P, Types>()...};

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_NETWORK_H_
