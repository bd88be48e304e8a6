// How the world drives an Env: one input goes into the node, and what it brings about comes out.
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

// All files of a node, as a value that costs nothing to copy.
class Disk {
 public:
  using Files = std::vector<std::pair<std::string, File>>;

  Disk() = default;
  Disk(const std::map<std::string, File>& files, Journal journal);

  const Files& files() const;
  const Journal& journal() const { return journal_; }
  // After a crash: see kHasFiles.
  void KeepParts(const Disk& synced, const Disk& latest, DiskLoss loss, std::uint64_t key);
  // Whether these are the files, with what is in them.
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
  Journal journal_;  // of the file system
};

// Where the effects of a step go.
class Outlet {
 public:
  // `at_once`: past a sync that is under way.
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

// What is fixed for one start of a node.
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

// One start of a node, without the object itself: its Env, and its heap.
class Host {
 public:
  explicit Host(const Start& start);

  Env& env() { return env_; }

  // A step begins. Effects go to `outlet` until End().
  void Begin(Outlet& outlet, LocalTime now, std::uint64_t entropy, FileFaults faults);
  // An input of the step; others are calls of the node itself.
  void Expire(std::size_t timer_kind);
  void Synced(std::uint64_t number);
  // Calls what was posted. Then the step is over.
  void End();
  // Makes durable all that was written so far.
  void IssueSync();

  // Whether the node does what follows a blocking sync that is not done yet: nobody may see that.
  bool blocked() const { return env_.barrier_ > env_.synced_; }
  // What was executed and not taken yet.
  std::vector<Execution> TakeExecuted() { return std::exchange(env_.executed_, {}); }
  // Of this step; "" where none failed.
  const std::string& failed_claim() const { return env_.failed_claim_; }

  // Before the node is destroyed and after it. Callbacks may own what is the node's.
  void DropCallbacks();

 private:
  void WriteChanges();
  void IssueWantedSync();
  void TellTimers();

  Heap heap_;
  Env env_;
  Disk written_;  // the latest that was given to the world
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_HOST_H_
