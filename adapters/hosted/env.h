// Env: a hosted node's interface to the simulated network, clock and disk.
//
// A hosted node is a live object with callbacks, such as a server's class or a C library.
// hosted/hosted.h describes such a class and turns it into a protocol.
#ifndef STAMPEDE_HOSTED_ENV_H_
#define STAMPEDE_HOSTED_ENV_H_

#include <any>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/text/log_line.h"
#include "stampede/core/values/time.h"
#include "stampede/hosted/bytes.h"
#include "stampede/hosted/file.h"
#include "stampede/hosted/file_system.h"
#include "stampede/hosted/sockets.h"

namespace stampede::hosted {

namespace internal {
class Host;
class Outlet;

// Longer waits are cut to this, so that their deadlines do not overflow.
inline constexpr Duration kLongestWait(std::int64_t{1} << 62);
// A timer with more time left, some 73,000 years, never expires.
inline constexpr Duration kLongestTimer(std::int64_t{1} << 61);
}  // namespace internal

struct Message {
  std::uint16_t from = 0;
  std::size_t type = 0;   // index of the message's name in Node::kMessages
  std::string_view name;  // Node::kMessages[type]
  std::string_view bytes;
};

// The default client operation, for nodes that define none: write this number, or read if it is
// empty. The answer is the register's value after the operation.
using Operation = std::optional<std::uint64_t>;

// Identifies a client's request, for Env::Answer. A client repeats a request until it is answered,
// unless the node has a kWorkload without `repeats`. Its next request has a greater number.
struct Request {
  std::uint16_t client = 0;
  std::uint64_t number = 0;
};

// A command that a node has executed at position `index` of the replicated log.
struct Execution {
  std::uint64_t index = 0;
  Bytes command;
  STAMPEDE_FIELDS(Execution, index, command)
};

// The environment of one incarnation of a node. After a crash, a new object with a new Env starts
// from the surviving disk contents. Calls made while the object is being destroyed have no effect.
class Env {
 public:
  using Callback = std::function<void()>;

  Env(const Env&) = delete;
  Env& operator=(const Env&) = delete;

  std::uint16_t self() const { return self_; }                // this node's index, from 0
  std::uint16_t nodes() const { return nodes_; }              // the number of nodes
  std::uint32_t incarnation() const { return incarnation_; }  // the number of earlier starts
  std::uint32_t version() const { return version_; }          // of this start: see docs/upgrades.md
  // The node's own clock. It starts at any value and may be wrong, but never goes back. If a
  // scenario fires a timer early, the clock jumps to that timer's deadline.
  LocalTime Now() const { return now_; }
  std::uint64_t Random();
  std::int64_t Random(std::int64_t low, std::int64_t high);  // both included
  // Whether a knob of Node::Knob is on in this run, and whether a defect of Node::Defect is
  // planted.
  template <class Knob>
  bool IsOn(Knob knob) const {
    return (knobs_ >> static_cast<unsigned>(knob) & 1) != 0;
  }
  template <class Defect>
  bool IsPlanted(Defect defect) const {
    return defect_ == static_cast<std::uint64_t>(defect);
  }

  // ------------------------------------------------------------------------------- Messages ---

  // Sends to any node, including this one. `name` is in Node::kMessages; `type` is an index there.
  void Send(std::uint16_t to, std::string_view name, std::string bytes);
  void Send(std::uint16_t to, std::size_t type, std::string bytes);
  // Findings show the description, which is text or a JSON object, in place of the bytes.
  void Send(std::uint16_t to, std::size_t type, std::string bytes, std::string description);
  // Sends the result of an operation to the client.
  template <class Result>
  void Answer(const Request& request, Result result) {
    if constexpr (std::integral<Result>) {
      AnswerWith(request, static_cast<std::uint64_t>(result));
    } else {
      AnswerWith(request, std::move(result));
    }
  }

  // Streams and datagrams, for a node that has OnStream or OnDatagram.
  Sockets& sockets();

  // ------------------------------------------------------------------------------ Callbacks ---

  // Runs the callback after the current call returns, before the node's next input.
  void Post(Callback callback);

  // Identifies a timer. A default-constructed id identifies none.
  struct TimerId {
    std::size_t kind = 0;
    LocalTime at;
    std::uint64_t number = 0;
  };
  // Runs the callback once, when `after` has passed. Any number of timers may be set. `name` is one
  // of Node::kTimers, and identifies the timer in scenarios and reports.
  TimerId SetTimer(std::string_view name, Duration after, Callback callback);
  // Uses the first name in Node::kTimers.
  TimerId SetTimer(Duration after, Callback callback);
  // Does nothing if the timer has expired or was cancelled.
  void CancelTimer(const TimerId& timer);

  // ----------------------------------------------------------------------------------- Disk ---

  // Opens the file, creating it if necessary. The reference stays valid. Changes are visible at
  // once. A crash loses all unsynced changes, only the latest of them, or none. It keeps or loses
  // the changes of one step together, unless SyncNow() separates them.
  File& OpenFile(const std::string& name) { return files_[name]; }
  // Files of bytes, which a crash can tear. They are separate from the record files above.
  FileSystem& file_system() { return file_system_; }
  // Calls `done` when all writes so far are durable. The node keeps running meanwhile.
  void Sync(Callback done);
  // A blocking sync of all writes so far. The call returns at once, but the node's later messages
  // and answers are held until the writes are durable.
  void SyncNow();

  // -------------------------------------------------------------------------------- Findings ---

  // Reports that the node executes this command at position `index` of a replicated log. No two
  // nodes may execute different commands at the same position.
  void Execute(std::uint64_t index, std::string_view command);
  // Reports a violation: `claim` should hold but does not.
  void Fail(std::string_view claim);
  // Like Effects::Log: adds a line to the story. Costs nothing if the run is not observed.
  template <class... Values>
  void Log(stampede::internal::LogFormat<std::type_identity_t<Values>...> format,
           const Values&... values) {
    if (Logs())
      AddLine(
          stampede::internal::LogLine(format.text(), {stampede::internal::LogValue(values)...}));
  }
  // Whether log lines are collected.
  bool Logs() const;
  // Records that a point of Node::Mark was reached; see docs/your-own-protocol.md.
  template <class Mark>
  void Note(Mark mark) {
    NoteMark(static_cast<std::size_t>(mark));
  }

 private:
  friend class internal::Host;
  friend class internal::Volume;

  // A message or an answer that waits for a blocking sync.
  struct Held {
    std::uint16_t to = 0;
    std::size_t type = 0;
    Bytes bytes;
    Request request;
    std::any result;  // set only for an answer
    std::optional<internal::Transport::Outgoing> segment = {};
  };
  // Timers of one name.
  struct Timers {
    std::map<std::pair<LocalTime, std::uint64_t>, Callback> set;
    std::optional<LocalTime> next;  // the deadline that was last given to the World
  };

  Env() = default;
  ~Env() = default;

  void AnswerWith(const Request& request, std::any result);
  void AddLine(const std::string& line);
  void NoteMark(std::size_t mark);
  void Leave(Held held);
  void AfterDisk(Callback done);
  void WaitForDisk();
  void FlushSockets();
  void BeforeChangeOfFile();
  void AfterChangeOfFile();

  internal::Host* host_ = nullptr;
  internal::Outlet* outlet_ = nullptr;  // null while the object is destroyed
  std::uint16_t self_ = 0;
  std::uint16_t nodes_ = 0;
  std::uint32_t incarnation_ = 0;
  std::uint32_t version_ = 1;
  std::uint64_t knobs_ = 0;
  std::uint64_t defect_ = 0;
  std::span<const std::string_view> message_names_;
  std::span<const std::string_view> timer_names_;

  LocalTime now_;
  Duration ahead_;  // how far Now() is ahead of the clock that the World gives the node
  std::uint64_t entropy_ = 0;
  std::uint64_t draws_ = 0;  // Random() calls in this step

  std::vector<Timers> timers_;  // by name
  std::uint64_t timers_set_ = 0;
  std::deque<Callback> posted_;

  bool has_sockets_ = false;
  internal::Transport transport_;
  Sockets sockets_{*this, transport_};

  std::map<std::string, File> files_;
  internal::Volume volume_{*this};
  FileSystem file_system_{volume_};
  std::uint64_t synced_ = 0;   // number of the last sync that is done
  std::uint64_t issued_ = 0;   // number of the last sync that was given to the World
  std::uint64_t barrier_ = 0;  // outgoing messages and answers wait for the sync with this number
  bool sync_wanted_ = false;   // a further sync is requested but not yet issued
  std::deque<std::pair<std::uint64_t, Callback>> syncs_;
  std::vector<Held> held_;  // held until the sync `barrier_` is issued
  std::vector<Execution> executed_;
  std::string failed_claim_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_ENV_H_
