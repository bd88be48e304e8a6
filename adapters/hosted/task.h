// Task<T>: the return type of coroutines in hosted nodes. See coroutines.h.
#ifndef STAMPEDE_HOSTED_TASK_H_
#define STAMPEDE_HOSTED_TASK_H_

#include <coroutine>
#include <exception>
#include <optional>
#include <utility>

namespace stampede::hosted {

namespace internal {

template <class T>
struct TaskResult {
  void return_value(T returned) { value.emplace(std::move(returned)); }  // NOLINT
  T Take() { return *std::move(value); }
  std::optional<T> value;
};
template <>
struct TaskResult<void> {
  void return_void() {}  // NOLINT
  void Take() {}
};

}  // namespace internal

// A task starts when it is called, and runs until it must wait. `co_await` yields its result or
// exception, once. Destroying a task cancels it. Only the coroutine that owns a task may await it.
// NOLINTBEGIN(readability-identifier-naming): the language has chosen these names.
template <class T = void>
class [[nodiscard]] Task {
 public:
  static constexpr bool kIsCancelledIfDropped = true;  // so Hosted looks at a handler's task

  struct promise_type : internal::TaskResult<T> {
    struct ResumeCaller : std::suspend_always {
      std::coroutine_handle<> await_suspend(std::coroutine_handle<promise_type> self) noexcept {
        return self.promise().caller;
      }
    };
    Task get_return_object() { return Task(Handle::from_promise(*this)); }
    std::suspend_never initial_suspend() { return {}; }
    ResumeCaller final_suspend() noexcept { return {}; }
    void unhandled_exception() { exception = std::current_exception(); }

    std::coroutine_handle<> caller = std::noop_coroutine();
    std::exception_ptr exception;
  };

  Task(Task&& other) noexcept : handle_(std::exchange(other.handle_, nullptr)) {}
  Task& operator=(Task&& other) noexcept {
    const Task cancelled(std::exchange(handle_, std::exchange(other.handle_, nullptr)));
    return *this;
  }
  ~Task() {
    if (handle_) handle_.destroy();
  }

  bool done() const { return handle_.done(); }

  auto operator co_await() const {
    struct Awaiter {
      bool await_ready() const { return task.done(); }
      void await_suspend(std::coroutine_handle<> caller) { task.promise().caller = caller; }
      T await_resume() {
        if (task.promise().exception) std::rethrow_exception(task.promise().exception);
        return task.promise().Take();
      }
      Handle task;
    };
    return Awaiter{handle_};
  }

 private:
  using Handle = std::coroutine_handle<promise_type>;
  explicit Task(Handle handle) : handle_(handle) {}

  Handle handle_;
};
// NOLINTEND(readability-identifier-naming)

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_TASK_H_
