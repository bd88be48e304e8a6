// What a hosted node has of the world.
//
// A hosted node is a live object with callbacks: a class as servers have them, or a library in C.
// hosted/hosted.h says what such a class looks like, and makes a protocol of it.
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
#include "stampede/core/internal/log_line.h"
#include "stampede/core/time.h"
#include "stampede/hosted/bytes.h"
#include "stampede/hosted/file.h"
#include "stampede/hosted/file_system.h"

namespace stampede::hosted {

namespace internal {
class Host;
class Outlet;
}  // namespace internal

struct Message {
  std::uint16_t from = 0;
  std::size_t type = 0;   // place of its name in Node::kMessages
  std::string_view name;  // that one
  std::string_view bytes;
};

// What a client asks where a node names no operations of its own: to write this number, or to read
// the one that was written last. The answer is the number that is there then.
using Operation = std::optional<std::uint64_t>;

// Where the answer to an operation goes. A client repeats a request until it has the answer. Then
// it goes on to a request with a greater number.
struct Request {
  std::uint16_t client = 0;
  std::uint64_t number = 0;
};

// A command that a node has executed as the `index`-th of all.
struct Execution {
  std::uint64_t index = 0;
  Bytes command;
  STAMPEDE_FIELDS(Execution, index, command)
};

// Of one start of one node: after a crash, another object with another Env goes on with what was on
// the disk. What an object does to it while it is destroyed has no effect.
class Env {
 public:
  using Callback = std::function<void()>;

  Env(const Env&) = delete;
  Env& operator=(const Env&) = delete;

  std::uint16_t self() const { return self_; }                // from 0
  std::uint16_t nodes() const { return nodes_; }              // so many there are
  std::uint32_t incarnation() const { return incarnation_; }  // how often it has started before
  // The node's own clock: it begins anywhere and may be wrong, but does not go back. A timer that
  // a scenario fires before its time is due all the same: the clock leaps to that time.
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

  // To another node, or to itself. `name` is one of Node::kMessages, or its place there.
  void Send(std::uint16_t to, std::string_view name, std::string bytes);
  void Send(std::uint16_t to, std::size_t type, std::string bytes);
  // To the client, which takes it for the result of its operation.
  template <class Result>
  void Answer(const Request& request, Result result) {
    if constexpr (std::integral<Result>) {
      AnswerWith(request, static_cast<std::uint64_t>(result));
    } else {
      AnswerWith(request, std::move(result));
    }
  }

  // ------------------------------------------------------------------------------ Callbacks ---

  // Calls it when the call at hand has returned, before anything else happens to the node.
  void Post(Callback callback);

  // Names one timer; a default one names none.
  struct TimerId {
    std::size_t kind = 0;
    LocalTime at;
    std::uint64_t number = 0;
  };
  // Calls it `after` so long, once. Any number of timers may be set. `name` is one of
  // Node::kTimers; scenarios and reports know the timers by it.
  TimerId SetTimer(std::string_view name, Duration after, Callback callback);
  // A timer of the first name.
  TimerId SetTimer(Duration after, Callback callback);
  // Nothing happens where it has run out or was cancelled.
  void CancelTimer(const TimerId& timer);

  // ----------------------------------------------------------------------------------- Disk ---

  // The file of that name, new where there is none. The reference stays valid. Changes are seen at
  // once; a crash loses those that were not synced, or some of the latest of them, or none.
  File& OpenFile(const std::string& name) { return files_[name]; }
  // Files of bytes, which a crash can tear. They are apart from the files of records above.
  FileSystem& file_system() { return file_system_; }
  // Calls `done` when all that was written until now is durable. The node goes on meanwhile.
  void Sync(Callback done);
  // Returns when all that was written until now is durable. (So the node seems to do what follows
  // at once, but nobody hears of it before that time.)
  void SyncNow();

  // -------------------------------------------------------------------------------- Findings ---

  // Says that the node executes this command of a replicated log, as the `index`-th of all. No two
  // nodes may execute different ones at one place.
  void Execute(std::uint64_t index, std::string_view command);
  // A finding: `claim`, which should hold, does not.
  void Fail(std::string_view claim);
  // As Effects::Log: a line for whoever follows the run, free where nobody does.
  template <class... Values>
  void Log(stampede::internal::LogFormat<std::type_identity_t<Values>...> format,
           const Values&... values) {
    if (Logs())
      AddLine(
          stampede::internal::LogLine(format.text(), {stampede::internal::LogValue(values)...}));
  }
  // Whether anybody follows the run.
  bool Logs() const;
  // A point of Node::Mark was reached; see docs/your-own-protocol.md.
  template <class Mark>
  void Note(Mark mark) {
    NoteMark(static_cast<std::size_t>(mark));
  }

 private:
  friend class FileSystem;
  friend class internal::Host;

  // A message or an answer that waits for a blocking sync.
  struct Held {
    std::uint16_t to = 0;
    std::size_t type = 0;
    Bytes bytes;
    Request request;
    std::any result;  // of an answer
  };
  // Timers of one name.
  struct Timers {
    std::map<std::pair<LocalTime, std::uint64_t>, Callback> set;
    std::optional<LocalTime> next;  // what the world knows
  };

  Env() = default;
  ~Env() = default;

  void AnswerWith(const Request& request, std::any result);
  void AddLine(const std::string& line);
  void NoteMark(std::size_t mark);
  void Leave(Held held);
  void AfterDisk(Callback done);
  void WaitForDisk();

  internal::Host* host_ = nullptr;
  internal::Outlet* outlet_ = nullptr;  // null while the object is destroyed
  std::uint16_t self_ = 0;
  std::uint16_t nodes_ = 0;
  std::uint32_t incarnation_ = 0;
  std::uint64_t knobs_ = 0;
  std::uint64_t defect_ = 0;
  std::span<const std::string_view> message_names_;
  std::span<const std::string_view> timer_names_;

  LocalTime now_;
  Duration ahead_;  // of the clock that the world gives the node
  std::uint64_t entropy_ = 0;
  std::uint64_t draws_ = 0;  // in this step

  std::vector<Timers> timers_;  // by name
  std::uint64_t timers_set_ = 0;
  std::deque<Callback> posted_;

  std::map<std::string, File> files_;
  FileSystem file_system_{*this};
  std::uint64_t synced_ = 0;   // number of the last sync that is done
  std::uint64_t issued_ = 0;   // of the last one that the world knows
  std::uint64_t barrier_ = 0;  // what leaves waits for this one
  bool sync_wanted_ = false;   // one more, for what was written since
  std::deque<std::pair<std::uint64_t, Callback>> syncs_;
  std::vector<Held> held_;  // behind a barrier that is not issued yet
  std::vector<Execution> executed_;
  std::string failed_claim_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_ENV_H_
