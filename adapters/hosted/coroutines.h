// Hosted nodes as C++20 coroutines.
//
//   class Pinger : public stampede::hosted::Coroutines {
//    public:
//     static constexpr auto kMessages = stampede::Names("Ping", "Pong");
//     explicit Pinger(Env& env) : Coroutines(env) {
//       Spawn(Serve());
//       Spawn(Watch());
//     }
//
//    private:
//     Task<> Serve() {
//       while (true) Reply(co_await Receive(), "Pong", "");
//     }
//     Task<> Watch() {
//       while (co_await Call(0, "Ping", "", Milliseconds(50))) co_await Sleep(Milliseconds(10));
//     }
//   };
#ifndef STAMPEDE_HOSTED_COROUTINES_H_
#define STAMPEDE_HOSTED_COROUTINES_H_

#include <algorithm>
#include <coroutine>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/values/time.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/task.h"

namespace stampede::hosted {

// Lets coroutines wait for a callback:
//   Signal synced(env);
//   env.Sync(synced.Setter());
//   co_await synced.Wait();
class Signal {
 public:
  explicit Signal(Env& env) : env_(env) {}
  Signal(const Signal&) = delete;
  Signal& operator=(const Signal&) = delete;
  ~Signal();

  // Resumes the waiting coroutines after the current callback has returned.
  void Set() { Setter()(); }
  // Returns a callback that calls Set() if the signal still exists.
  Env::Callback Setter();
  void SetAfter(Duration time);
  // A signal stays set, so later waits end at once.
  auto Wait() {
    // NOLINTBEGIN(readability-identifier-naming)
    struct Awaiter : std::suspend_always {
      explicit Awaiter(std::shared_ptr<State> of) : state(std::move(of)) {}
      Awaiter(const Awaiter&) = default;
      Awaiter& operator=(const Awaiter&) = delete;
      ~Awaiter() { std::erase(state->waiters, waiter); }  // its task may have been cancelled
      bool await_ready() const { return state->set; }
      void await_suspend(std::coroutine_handle<> task) { state->waiters.push_back(waiter = task); }
      std::shared_ptr<State> state;
      std::coroutine_handle<> waiter;
    };
    // NOLINTEND(readability-identifier-naming)
    return Awaiter(state_);
  }

 private:
  struct State {
    bool set = false;
    std::vector<std::coroutine_handle<>> waiters;
  };
  Env& env_;
  std::shared_ptr<State> state_ = std::make_shared<State>();
  Env::TimerId timer_;
};

// A queue between the coroutines of one node. Each value goes to one waiting coroutine.
template <class T>
class Channel {
 public:
  explicit Channel(Env& env) : env_(env) {}

  void Push(T value) {
    values_.push_back(std::move(value));
    // Wakes all waiters, because the first one may be cancelled before it runs.
    for (const Env::Callback& wake : std::exchange(waiting_, {})) wake();
  }
  Task<T> Pop() { co_return *co_await Pop(std::nullopt); }
  // Returns nullopt if no value arrives in time.
  Task<std::optional<T>> Pop(std::optional<Duration> timeout) {
    const LocalTime deadline =
        env_.Now() + std::min(timeout.value_or(Duration()), internal::kLongestWait);
    while (values_.empty()) {
      if (timeout.has_value() && env_.Now() >= deadline) co_return std::nullopt;
      Signal signal(env_);
      if (timeout.has_value()) signal.SetAfter(deadline - env_.Now());
      waiting_.push_back(signal.Setter());
      co_await signal.Wait();
    }
    std::optional<T> value(std::in_place, std::move(values_.front()));
    values_.pop_front();
    co_return value;
  }

 private:
  Env& env_;
  std::list<T> values_;
  std::list<Env::Callback> waiting_;
};

// A message that owns its bytes.
struct Received {
  std::uint16_t from = 0;
  std::string_view name;
  std::string bytes;
  std::uint64_t call = 0;  // identifies the Call() that sent the message; 0 for a Send()
};

// The base class of a coroutine node. The node must send through these functions, not through its
// Env, because its messages begin with a call number.
class Coroutines {
 public:
  explicit Coroutines(Env& env) : env_(env), inbox_(env) {}
  Coroutines(const Coroutines&) = delete;
  Coroutines& operator=(const Coroutines&) = delete;

  Env& env() const { return env_; }

  // Keeps the task until it is done or the node crashes. An uncaught exception is a finding.
  void Spawn(Task<> task);

  Task<> Sleep(Duration time);

  void Send(std::uint16_t to, std::string_view name, std::string_view bytes);
  // Returns the next message that is not a reply, or nullopt after the timeout.
  Task<Received> Receive() { return inbox_.Pop(); }
  Task<std::optional<Received>> Receive(Duration timeout) { return inbox_.Pop(timeout); }
  // Sends a message once. Returns the first reply, or nullopt after the timeout.
  Task<std::optional<Received>> Call(std::uint16_t to, std::string_view name,
                                     std::string_view bytes, Duration timeout);
  void Reply(const Received& request, std::string_view name, std::string_view bytes);

  // Appends the record, and completes when it is durable.
  Task<> Write(File& file, std::string record);
  // Each task completes when the corresponding sync of Env or FileSystem is done.
  Task<> Sync();
  Task<absl::Status> SyncFile(std::string_view path);
  Task<> SyncFolder(std::string_view folder);

  // Called by Hosted.
  void OnMessage(const Message& message);
  void EndTasks();

 protected:
  ~Coroutines() { EndTasks(); }

 private:
  Task<> Supervise(Task<> task, std::uint64_t number);

  Env& env_;
  Channel<Received> inbox_;
  // Starts at the incarnation, so that a reply to a call before a crash matches no later call.
  std::uint64_t calls_made_ = std::uint64_t{env_.incarnation()} << 32;
  std::map<std::uint64_t, Channel<Received>*> calls_;  // the calls that are waiting for a reply
  std::uint64_t spawned_ = 0;
  std::map<std::uint64_t, Task<>> tasks_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_COROUTINES_H_
