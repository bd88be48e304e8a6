// The clients of an unchanged program. They speak its wire protocol over simulated TCP.
#ifndef STAMPEDE_POSIX_CLIENT_H_
#define STAMPEDE_POSIX_CLIENT_H_

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/fields.h"
#include "stampede/core/payload.h"
#include "stampede/hosted/internal/transport.h"

namespace stampede::posix {

// An operation that a client asks for.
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
  // "ok" for a put or an append; the value for a get, "" if there is none; "ok" or "no" for a cas.
  static Reply Result(std::string result) { return {Kind::kResult, std::move(result), {}}; }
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
};

// Removes the first line from `received`, and returns it without its \n or \r\n.
std::optional<std::string> TakeLine(std::string& received);

namespace internal {

// What a client knows of the program, and of its own place in the run.
struct Dialect {
  std::string (*encode)(const Request&) = nullptr;
  Reply (*decode)(const Request&, std::string& received) = nullptr;
  std::uint16_t port = 0;
  bool repeats = false;
  Duration patience;
  std::uint16_t self = 0;
  std::uint16_t replicas = 0;
};

inline bool ReadsOnly(const Payload& operation) {
  return operation.bytes().starts_with("get ");
}

// A client keeps its connection from one operation to the next.
class Client {
 public:
  // What a step does besides sending transport().outgoing().
  struct Done {
    std::optional<std::string> result;
    bool gives_up = false;
    std::optional<Duration> ask_again;  // the timer to set
  };

  hosted::internal::Transport& transport() { return transport_; }

  void Boot(const Dialect& dialect, std::uint32_t incarnation);
  Done Invoke(const Dialect& dialect, Payload operation);
  Done AskAgain(const Dialect& dialect);
  // Call it after the transport has taken a segment or its timer.
  Done Look(const Dialect& dialect);

  STAMPEDE_FIELDS(Client, number_, operation_, replica_, was_sent_, silences_, unsent_, received_,
                  stream_, transport_)

 private:
  Request RequestOf(const Dialect& dialect) const;
  Done Ask(const Dialect& dialect);
  Done MoveOn(const Dialect& dialect, std::optional<std::uint16_t> replica, bool is_in_doubt);
  void Disconnect();
  void Write();

  std::uint64_t number_ = 0;
  std::optional<Payload> operation_;  // that it waits for
  std::uint16_t replica_ = 0;
  bool was_sent_ = false;  // some replica may execute it
  int silences_ = 0;       // timeouts since its last answer
  std::string unsent_;
  std::string received_;
  hosted::internal::Transport::Id stream_ = 0;
  hosted::internal::Transport transport_;
};

// One of `verbs` on one of two keys. No value is written twice.
Payload DrawOperation(std::span<const std::string_view> verbs, std::uint64_t key,
                      std::uint16_t client, std::uint64_t index);

}  // namespace internal

}  // namespace stampede::posix

#endif  // STAMPEDE_POSIX_CLIENT_H_
