// Detects hosted code that reaches the real world: its clocks, random numbers, files, network,
// threads or processes. Such a step is a violation that names the call, and the call is not made.
// internal/call_list.h lists the calls of the C library. The kernel reports all others.
#ifndef STAMPEDE_HOSTED_REAL_WORLD_H_
#define STAMPEDE_HOSTED_REAL_WORLD_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace stampede::hosted {

namespace internal {

// Watches the current thread for such calls during its lifetime.
class RealCallWatch {
 public:
  RealCallWatch();
  RealCallWatch(const RealCallWatch&) = delete;
  RealCallWatch& operator=(const RealCallWatch&) = delete;
  ~RealCallWatch();

  // Says whether later watches see system calls too, where the kernel can report them. Returns what
  // held before.
  static bool TrapSystemCalls(bool on = true);
  // Whether a watch on this thread sees them.
  static bool SeesSystemCalls();

  static bool Forbids() { return current_ != nullptr && !current_->allows_; }
  static bool AllowsClosing() { return current_ != nullptr && current_->allows_closing_; }
  // Returns true if the call is forbidden, and then records `claim`, which must outlive the run.
  // If the code goes on to crash, exit or spin, the standard error gets the claim.
  static bool Refuses(const char* claim);
  // The return address of the call that is about to be refused. REQUIRES: Forbids().
  static void NoteCaller(const void* caller, bool is_random);
  // Names the function that made the first refused call, and the remedy; empty if it is not known.
  std::string DescribeCaller() const;
  static bool HasRefused() { return !FailedClaim().empty(); }
  // The claim of the first refused call; empty if there was none.
  std::string_view failed_claim() const { return failed_claim_; }
  static std::string_view FailedClaim() {
    return current_ == nullptr ? "" : current_->failed_claim_;
  }
  void Allow();
  // For destructors: a real descriptor, which an AllowRealWorld has opened, may be flushed and
  // closed.
  void AllowClosing() { allows_closing_ = true; }

 private:
  // NOLINTNEXTLINE(readability-identifier-naming): it takes a static member for a variable
  static inline thread_local RealCallWatch* current_ = nullptr;
  RealCallWatch* outer_;
  bool allows_ = false;
  bool allows_closing_ = false;
  std::uint64_t refusals_ = 0;
  std::string_view failed_claim_;
  const void* caller_ = nullptr;
  bool is_random_ = false;
};

// Makes hunts say which guards are off. A program without hosted nodes needs no guard.
bool TellOfGuards();

}  // namespace internal

// Allows such calls during its lifetime. For code that does not affect the run, such as a logger.
class AllowRealWorld {
 public:
  AllowRealWorld() { watch_.Allow(); }

 private:
  internal::RealCallWatch watch_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_REAL_WORLD_H_
