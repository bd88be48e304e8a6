// Host connects the World to an Env: it delivers one input to the node and collects the effects.
#ifndef STAMPEDE_HOSTED_INTERNAL_HOST_H_
#define STAMPEDE_HOSTED_INTERNAL_HOST_H_

#include <any>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/ref.h"
#include "stampede/core/time.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/heap.h"

namespace stampede::hosted::internal {

// All files of a node, as a value that is copied in constant time.
class Disk {
 public:
  using Files = std::vector<std::pair<std::string, File>>;

  Disk() = default;
  Disk(const std::map<std::string, File>& files, Journal journal);

  const Files& files() const;
  const Journal& journal() const { return journal_; }
  // Applies a crash to the journal; see kHasFiles in core/disk_faults.h.
  void KeepParts(const Disk& synced, const Disk& latest, DiskLoss loss, std::uint64_t key);
  // Whether the disk holds exactly these files, with the same contents.
  bool Holds(const std::map<std::string, File>& files) const;

  friend bool operator==(const Disk& a, const Disk& b) { return a.digest() == b.digest(); }
  void AddTo(Hasher& hasher) const { hasher.Add(digest()); }
  std::string ToString() const;

 private:
  struct Body {
    mutable std::uint32_t references = 0;
    Files files;
    std::uint64_t digest = 0;
  };
  std::uint64_t digest() const { return (body_ ? body_->digest : 0) + journal_.chain(); }

  Ref<const Body> body_;
  Journal journal_;  // the changes of the FileSystem
};

// Receives the effects of a step.
class Outlet {
 public:
  // `at_once`: the message does not wait for a pending sync.
  virtual void Send(std::uint16_t to, std::size_t type, Bytes bytes, bool at_once) = 0;
  virtual void Answer(const Request& request, const std::any& result, bool at_once) = 0;
  virtual void SetTimer(std::size_t kind, Duration after) = 0;
  virtual void CancelTimer(std::size_t kind) = 0;
  virtual void Write(Disk disk) = 0;
  virtual void Sync(std::uint64_t number) = 0;
  virtual void Note(std::size_t mark) = 0;
  virtual bool Logs() const = 0;
  virtual void Log(const std::string& line) = 0;

 protected:
  ~Outlet() = default;
};

// The values that are fixed for one incarnation of a node.
struct Start {
  std::uint16_t self = 0;
  std::uint16_t nodes = 0;
  std::uint32_t incarnation = 0;
  std::uint64_t knobs = 0;
  std::uint64_t defect = 0;
  std::span<const std::string_view> message_names;
  std::span<const std::string_view> timer_names;
  Disk disk;
};

// The Env and the heap of one incarnation of a node. It does not own the node object.
class Host {
 public:
  explicit Host(const Start& start);

  Env& env() { return env_; }

  // Begins a step. Effects go to `outlet` until End().
  void Begin(Outlet& outlet, LocalTime now, std::uint64_t entropy, FileFaults faults);
  // Deliver an expired timer or a finished sync. Other inputs are direct calls of the node object.
  void Expire(std::size_t timer_kind);
  void Synced(std::uint64_t number);
  // Runs the posted callbacks and ends the step.
  void End();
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
  void WriteChanges();
  void IssueWantedSync();
  void TellTimers();

  Heap heap_;
  Env env_;
  Disk written_;  // the latest disk content that was given to the World
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_HOST_H_
