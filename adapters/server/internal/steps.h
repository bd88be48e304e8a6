// Takes the steps of a process's nodes, and lets their effects leave by the rules of the World
// (core/contract/step_rules.h). It waits for nothing: the server calls it when something is due.
#ifndef STAMPEDE_NODE_INTERNAL_STEPS_H_
#define STAMPEDE_NODE_INTERNAL_STEPS_H_

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/node/internal/any_host.h"
#include "stampede/node/internal/disks.h"
#include "stampede/node/internal/hello.h"
#include "stampede/node/internal/recorder.h"

namespace stampede::internal {

// The calendar's time at the start, and steady from there. So it does not jump while the process
// runs, and the records of different machines can be set side by side.
class ProcessClock {
 public:
  LocalTime start() const { return LocalTime(InMicroseconds(calendar_.time_since_epoch())); }
  LocalTime Now() const {
    return start() + Duration(InMicroseconds(std::chrono::steady_clock::now() - steady_));
  }

 private:
  static std::int64_t InMicroseconds(std::chrono::nanoseconds span) {
    return std::chrono::duration_cast<std::chrono::microseconds>(span).count();
  }
  std::chrono::system_clock::time_point calendar_ = std::chrono::system_clock::now();
  std::chrono::steady_clock::time_point steady_ = std::chrono::steady_clock::now();
};

// The way to other processes.
class Outbox {
 public:
  // Whether a message would be taken now. Otherwise it need not be encoded.
  virtual bool Takes(NodeId to) const = 0;
  // Queues the message, or loses it. Empty bytes stand for one that was not encoded.
  virtual void Send(const MessageHead& head, std::string_view bytes) = 0;

 protected:
  ~Outbox() = default;
};

class Steps {
 public:
  using Done = std::function<void(const absl::StatusOr<std::string>& result)>;

  struct Parts {
    const ServerOptions& options;
    const HostFacts& facts;
    const ProcessClock& clock;
    AnyHost& host;
    Disks& disks;
    Recorder& recorder;
    Outbox& outbox;
  };
  Steps(const Parts& parts, std::uint64_t seed);

  // Why no further step is taken: one has failed an assertion.
  const absl::Status& status() const { return status_; }

  void Boot();
  // False if the node is not here, or the bytes are no message of that version.
  bool Receive(const MessageHead& head, std::uint32_t incarnation, std::string_view bytes,
               std::uint32_t version);
  // The operation waits for a client that has room for it.
  absl::Status Invoke(std::string operation, Done done);
  void ExpireTimers();
  // Takes steps for waiting operations, and for messages between the nodes of this process.
  void TakeLocalSteps();
  // Ends the syncs that were asked for so far. REQUIRES: all writes so far are durable.
  void FinishSyncs();
  // Calls `done` of the operations that have ended.
  void Answer();

  bool has_syncs() const { return !syncing_.empty(); }
  bool has_work() const;
  std::optional<LocalTime> next_deadline() const;

 private:
  using Deadline = std::pair<LocalTime, std::uint64_t>;  // equal times in the order of setting

  struct Waiting {
    HostedEffect effect;
    std::uint64_t step = 0;
    std::string bytes;
  };
  struct Outstanding {
    OperationNumber number;
    bool answered = false;  // the answer waits for a sync
    Done done;
  };
  struct Node {
    NodeId id;
    std::optional<SyncToken> sync;  // that is under way
    std::uint64_t sync_in_step = 0;
    std::deque<Waiting> waiting;
    std::map<std::string, Deadline> timers;
    std::vector<std::uint64_t> sent;  // by receiver: replicas, then clients
    OperationNumber numbered;
    std::vector<Outstanding> outstanding;
  };

  std::optional<std::size_t> SlotOf(NodeId id) const;
  // The host has the input. `name` gives its name for the record.
  template <class Name>
  void TakeStep(std::size_t slot, const Name& name);
  std::string_view MarkAnswered(Node& node, std::size_t place, OperationNumber number);
  void EmitTimer(std::size_t slot, const HostedEffect& effect, LocalTime now);
  void Emit(std::size_t slot, const HostedEffect& effect, std::uint64_t step,
            std::string_view bytes);
  void Send(Node& node, NodeId to, std::string_view bytes);
  void InvokeNext();

  Parts parts_;
  std::uint64_t seed_;
  std::uint64_t steps_ = 0;
  absl::Status status_;
  std::vector<Node> nodes_;
  std::vector<std::size_t> syncing_;
  std::map<Deadline, std::pair<std::size_t, std::string>> deadlines_;  // slot and timer
  std::uint64_t timers_set_ = 0;
  std::deque<std::pair<MessageHead, std::string>> local_;
  std::uint64_t local_bytes_ = 0;
  std::deque<std::pair<std::string, Done>> operations_;
  std::uint64_t operation_bytes_ = 0;
  std::vector<std::size_t> room_;  // a slot for each operation that its client could take
  std::vector<std::pair<Done, absl::StatusOr<std::string>>> answers_;
  std::string bytes_;  // of one effect
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_STEPS_H_
