// A timer for code that was written with asio's steady_timer.
#ifndef STAMPEDE_HOSTED_TIMER_H_
#define STAMPEDE_HOSTED_TIMER_H_

#include <algorithm>
#include <functional>
#include <list>
#include <memory>
#include <system_error>
#include <utility>

#include "stampede/core/values/time.h"
#include "stampede/hosted/env.h"

namespace stampede::hosted {

// As in asio, each handler is called exactly once, and never from inside a call of the timer. It
// gets no error if the timer expired, else std::errc::operation_canceled. Cancel() comes too late
// for a timer whose time has passed while it waited: asio has then queued the handler with success.
class SteadyTimer {
 public:
  using Handler = std::function<void(std::error_code)>;

  explicit SteadyTimer(Env& env) : env_(env), expiry_(env.Now()) {}
  SteadyTimer(const SteadyTimer&) = delete;
  SteadyTimer& operator=(const SteadyTimer&) = delete;
  ~SteadyTimer() { Cancel(); }

  // Cancels pending waits.
  void ExpiresAfter(Duration time) {
    Cancel();
    expiry_ = env_.Now() + std::min(time, internal::kLongestWait);
  }
  // The Env owns the handlers. Otherwise a handler that owns its timer would outlive a crash.
  void AsyncWait(Handler handler) {
    std::shared_ptr<Handlers> handlers = handlers_.lock();
    if (handlers == nullptr) {
      handlers_ = handlers = std::make_shared<Handlers>();
      since_ = env_.Now();
      timer_ = env_.SetTimer(expiry_ - env_.Now(), [this, handlers] { Finish({}); });
    }
    handlers->push_back(std::move(handler));
  }
  void Cancel() {
    const bool is_queued = since_ < env_.Now() && expiry_ <= env_.Now();
    Finish(is_queued ? std::error_code() : std::make_error_code(std::errc::operation_canceled));
    env_.CancelTimer(timer_);
  }

 private:
  using Handlers = std::list<Handler>;

  void Finish(std::error_code error) {
    const std::shared_ptr<Handlers> handlers = std::exchange(handlers_, {}).lock();
    if (handlers == nullptr) return;
    for (Handler& handler : *handlers) {
      env_.Post([call = std::move(handler), error] { call(error); });
    }
  }

  Env& env_;
  LocalTime expiry_;
  LocalTime since_;  // when the wait began
  Env::TimerId timer_;
  std::weak_ptr<Handlers> handlers_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_TIMER_H_
