// Host connects the World to an Env: it delivers one input to the node and collects the effects.
#ifndef STAMPEDE_HOSTED_INTERNAL_HOST_H_
#define STAMPEDE_HOSTED_INTERNAL_HOST_H_

#include <any>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/effects.h"
#include "stampede/core/values/time.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/heap.h"
#include "stampede/hosted/internal/disk.h"

namespace stampede::hosted::internal {

// Receives the effects of a step.
class Outlet {
 public:
  // `at_once`: the message does not wait for a pending sync.
  virtual void Send(std::uint16_t to, std::size_t type, Bytes bytes, bool at_once) = 0;
  virtual void SendSegment(Transport::Outgoing segment, bool at_once) = 0;
  virtual void Answer(const Request& request, const std::any& result, bool at_once) = 0;
  virtual void SetTimer(std::size_t kind, Duration after) = 0;
  virtual void CancelTimer(std::size_t kind) = 0;
  virtual void Write(Disk disk) = 0;
  virtual void Sync(std::uint64_t number) = 0;
  virtual void Note(std::size_t mark) = 0;
  virtual bool Logs() const = 0;
  virtual void Log(const std::string& line) = 0;
  // A line that tells of the next Write or Sync. A crash that cuts that off takes the line too.
  virtual void LogOf(EffectKind next, const std::string& line) = 0;
  virtual void LogSynced(const std::string& line) { Log(line); }
  virtual void LogCrash(const std::string& line) { Log(line); }

 protected:
  ~Outlet() = default;
};

// The values that are fixed for one incarnation of a node.
struct Start {
  std::uint16_t self = 0;
  bool is_client = false;  // only binaries run on a client
  std::uint16_t nodes = 0;
  std::uint32_t incarnation = 0;
  std::uint32_t version = 1;
  std::uint64_t knobs = 0;
  std::uint64_t defect = 0;
  std::span<const std::string_view> message_names;
  std::span<const std::string_view> timer_names;
  Disk disk;
  FileSystemKind file_system = FileSystemKind::kPosix;
  bool has_sockets = false;
  std::uint16_t socket_clients = 0;  // how many clients have sockets too
};

// The Env and the heap of one incarnation of a node. It does not own the node object.
class Host {
 public:
  // The most syncs that may be pending at the disk. Further requests are merged into one sync.
  static constexpr std::uint64_t kMostSyncs = 4;

  explicit Host(const Start& start);

  Env& env() { return env_; }
  NodeId node() const { return node_; }
  std::uint16_t socket_clients() const { return socket_clients_; }
  void set_socket_clients(std::uint16_t clients) { socket_clients_ = clients; }
  // Whether only the process has ended since the node ran last. Call it before any change of a
  // file.
  bool was_killed() const { return written_.was_killed(); }
  std::optional<Duration>& uptime_origin() { return written_.uptime_origin; }
  FileSystemKind file_system() const { return kind_; }
  Volume& volume() { return env_.volume_; }
  Transport& transport() { return env_.transport_; }
  // The kind of the transport's timer. It follows the node's timers and the client's.
  std::size_t resend_timer() const { return env_.timer_names_.size() + 1; }

  // Begins a step. Effects go to `outlet` until End().
  void Begin(Outlet& outlet, LocalTime now, std::uint64_t entropy, FileFaults faults);
  // Deliver an expired timer or a finished sync. Other inputs are direct calls of the node object.
  void Expire(std::size_t timer_kind);
  void Synced(std::uint64_t number);
  // Runs the posted callbacks, tells of connections that have changed, and ends the step.
  void End(absl::FunctionRef<void(Transport::Id)> on_news);
  // Gives the World what has changed on the disk.
  void WriteChanges();
  // Starts a sync of all writes so far.
  void IssueSync();

  // Whether the node has run past an unfinished blocking sync. Its state must then stay hidden.
  bool blocked() const { return env_.barrier_ > env_.synced_; }
  // Returns the commands executed since the last call.
  std::vector<Execution> TakeExecuted() { return std::exchange(env_.executed_, {}); }
  // The first failed claim of this step; "" if none failed.
  const std::string& failed_claim() const { return env_.failed_claim_; }

  // Call before and after destroying the node, because callbacks may own parts of the node.
  void DropCallbacks();

 private:
  void RunPosted();
  void IssueWantedSync();
  void TellTimers();

  Heap heap_;
  Env env_;
  FileSystemKind kind_;
  NodeId node_;
  std::uint16_t socket_clients_;
  bool has_begun_ = false;
  std::optional<LocalTime> resend_at_;  // the deadline that was last given to the World
  Disk written_;                        // the latest disk content that was given to the World
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_HOST_H_
