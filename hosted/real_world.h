// A step of hosted code that reads the real clock or real random numbers, or starts a thread, is a
// finding that names the call. internal/real_calls.h lists the calls.
#ifndef STAMPEDE_HOSTED_REAL_WORLD_H_
#define STAMPEDE_HOSTED_REAL_WORLD_H_

#include <string_view>

namespace stampede::hosted {

namespace internal {

// Watches this thread for such calls while it exists.
class RealCallWatch {
 public:
  RealCallWatch() : outer_(current_) { current_ = this; }
  RealCallWatch(const RealCallWatch&) = delete;
  RealCallWatch& operator=(const RealCallWatch&) = delete;
  ~RealCallWatch() { current_ = outer_; }

  // Whether a call must not be made, because it breaks `claim`, a string literal.
  static bool Refuses(const char* claim) {
    if (current_ == nullptr || current_->allows_) return false;
    if (current_->failed_claim_.empty()) current_->failed_claim_ = claim;
    return true;
  }
  // That of the first refused call; empty if there was none.
  std::string_view failed_claim() const { return failed_claim_; }
  void Allow() { allows_ = true; }

 private:
  static inline thread_local RealCallWatch* current_ = nullptr;
  RealCallWatch* outer_;
  bool allows_ = false;
  std::string_view failed_claim_;
};

}  // namespace internal

// Allows those calls while it exists: for code that has no effect on the run, such as a logger.
class AllowRealWorld {
 public:
  AllowRealWorld() { watch_.Allow(); }

 private:
  internal::RealCallWatch watch_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_REAL_WORLD_H_
