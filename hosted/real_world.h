// Detects hosted code that reads the real clock or real random numbers, or starts a thread. Such a
// step is a violation that names the call. internal/real_calls.h lists the calls.
#ifndef STAMPEDE_HOSTED_REAL_WORLD_H_
#define STAMPEDE_HOSTED_REAL_WORLD_H_

#include <string_view>

namespace stampede::hosted {

namespace internal {

// Watches the current thread for such calls during its lifetime.
class RealCallWatch {
 public:
  RealCallWatch() : outer_(current_) { current_ = this; }
  RealCallWatch(const RealCallWatch&) = delete;
  RealCallWatch& operator=(const RealCallWatch&) = delete;
  ~RealCallWatch() { current_ = outer_; }

  // Returns true if the call is forbidden, and then records `claim`, a string literal.
  static bool Refuses(const char* claim) {
    if (current_ == nullptr || current_->allows_) return false;
    if (current_->failed_claim_.empty()) current_->failed_claim_ = claim;
    return true;
  }
  // The claim of the first refused call; empty if there was none.
  std::string_view failed_claim() const { return failed_claim_; }
  void Allow() { allows_ = true; }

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
