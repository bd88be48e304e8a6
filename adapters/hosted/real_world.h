// Detects hosted code that reaches the real world: its clocks, random numbers, files, network,
// threads or processes. Such a step is a violation that names the call, and the call is not made.
// internal/call_list.h lists the calls of the C library. The kernel reports all others.
#ifndef STAMPEDE_HOSTED_REAL_WORLD_H_
#define STAMPEDE_HOSTED_REAL_WORLD_H_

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

  // Lets later watches see system calls too, where the kernel can report them. Returns true.
  static bool TrapSystemCalls();
  // Whether a watch on this thread sees them.
  static bool SeesSystemCalls();

  static bool Forbids() { return current_ != nullptr && !current_->allows_; }
  // Returns true if the call is forbidden, and then records `claim`, which must outlive the run.
  static bool Refuses(const char* claim) {
    if (!Forbids()) return false;
    if (current_->failed_claim_.empty()) current_->failed_claim_ = claim;
    return true;
  }
  static bool HasRefused() { return current_ != nullptr && !current_->failed_claim_.empty(); }
  // The claim of the first refused call; empty if there was none.
  std::string_view failed_claim() const { return failed_claim_; }
  void Allow();

 private:
  static inline thread_local RealCallWatch* current_ = nullptr;
  RealCallWatch* outer_;
  bool allows_ = false;
  std::string_view failed_claim_;
};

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
