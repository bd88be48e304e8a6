// How the clients of an unchanged program speak its wire protocol over simulated TCP.
#ifndef STAMPEDE_POSIX_CLIENT_H_
#define STAMPEDE_POSIX_CLIENT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/harness/operation.h"

namespace stampede::posix {

// An operation that a client asks of a program without a kWorkload.
struct Request {
  std::uint16_t client = 0;
  std::uint64_t number = 0;    // grows with each operation of the client, also across its restarts
  std::string_view operation;  // such as "put x c0n3"
  // Its words. Those that it lacks are empty. `cas` has the expected value first.
  std::string verb;
  std::string key;
  std::string value;
  std::string new_value;
};

// What the bytes that a client has received mean.
struct Reply {
  enum class Kind : std::uint8_t { kIncomplete, kResult, kRefused, kUnknown };

  // More bytes must come.
  static Reply Incomplete() { return {}; }
  // Without a kWorkload: "ok" for a put or an append; the value for a get, "" if there is none;
  // "ok" or "no" for a cas.
  static Reply Result(std::string result) { return {Kind::kResult, std::move(result), {}}; }
  // With a kWorkload. An outcome that is no answer counts as Refused() or Unknown().
  static Reply Answer(harness::Result answer = {});
  // The operation has had no effect, and will have none. The client asks that replica, or the next.
  static Reply Refused(std::optional<std::uint16_t> ask = std::nullopt) {
    return {Kind::kRefused, "", ask};
  }
  // The operation may have had its effect, or may have it later. The client acts as after a
  // timeout.
  static Reply Unknown() { return {Kind::kUnknown, "", {}}; }

  Kind kind = Kind::kIncomplete;
  std::string result;
  std::optional<std::uint16_t> replica;
  std::optional<harness::Result> answer = {};
};

// A new connection, before its first request.
struct Handshake {
  std::uint16_t client = 0;
  std::uint16_t replica = 0;
  int sent = 0;  // how often Greet has returned Send() on this connection
};

// What a client does next in a handshake.
struct Greeting {
  enum class Kind : std::uint8_t { kIncomplete, kSend, kDone, kRefused };

  // More bytes must come.
  static Greeting Incomplete() { return {}; }
  // The client sends the bytes, and calls Greet again.
  static Greeting Send(std::string bytes) { return {Kind::kSend, std::move(bytes)}; }
  // The client sends its request.
  static Greeting Done() { return {Kind::kDone, ""}; }
  // The client asks the next replica.
  static Greeting Refused() { return {Kind::kRefused, ""}; }

  Kind kind = Kind::kIncomplete;
  std::string bytes;
};

// Removes the first line from `received`, and returns it without its \n or \r\n.
std::optional<std::string> TakeLine(std::string& received);

}  // namespace stampede::posix

#endif  // STAMPEDE_POSIX_CLIENT_H_
