// The states of a connection of a hosted node.
#ifndef STAMPEDE_HOSTED_STREAM_STATE_H_
#define STAMPEDE_HOSTED_STREAM_STATE_H_

#include <cstdint>

#include "stampede/core/enum_names.h"

namespace stampede::hosted {

enum class StreamState : std::uint8_t {
  kConnecting,
  kOpen,
  kRefused,   // nobody listens there
  kReset,     // by the peer, by its restart, or by the fault `resets`
  kTimedOut,  // the peer has not answered for long
};
constexpr auto EnumNames(StreamState) {
  return Names("connecting", "open", "refused", "reset", "timed out");
}

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_STREAM_STATE_H_
