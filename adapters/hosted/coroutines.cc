#include "stampede/hosted/coroutines.h"

#include <exception>

#include "absl/cleanup/cleanup.h"
#include "stampede/hosted/text.h"

namespace stampede::hosted {

Signal::~Signal() {
  state_->waiters.clear();
  env_.CancelTimer(timer_);
}

Env::Callback Signal::Setter() {
  return [&env = env_, state = state_] {
    if (std::exchange(state->set, true)) return;
    env.Post([state] {
      while (!state->waiters.empty()) {  // one waiter may cancel another
        const std::coroutine_handle<> waiter = state->waiters.front();
        state->waiters.erase(state->waiters.begin());
        waiter.resume();
      }
    });
  };
}

void Signal::SetAfter(Duration time) {
  env_.CancelTimer(timer_);
  timer_ = env_.SetTimer(time, Setter());
}

void Coroutines::Spawn(Task<> task) {
  const std::uint64_t number = ++spawned_;
  tasks_.emplace(number, Supervise(std::move(task), number));
}

// Posted callbacks rethrow the task's exception and destroy the task: a coroutine can do neither.
Task<> Coroutines::Supervise(Task<> task, std::uint64_t number) {
  try {
    co_await task;
  } catch (...) {
    env_.Post([exception = std::current_exception()] { std::rethrow_exception(exception); });
  }
  env_.Post([this, number] { tasks_.extract(number); });
}

// Destroys the newest task first, because it may use variables of the task that spawned it.
void Coroutines::EndTasks() {
  while (!tasks_.empty()) tasks_.extract(std::prev(tasks_.end()));
}

Task<> Coroutines::Sleep(Duration time) {
  Signal due(env_);
  due.SetAfter(time);
  co_await due.Wait();
}

// A message holds its call number, a flag that marks replies, and its bytes.
void Coroutines::Send(std::uint16_t to, std::string_view name, std::string_view bytes) {
  env_.Send(to, name, Pack(std::uint64_t{0}, false, bytes));
}

Task<std::optional<Received>> Coroutines::Call(std::uint16_t to, std::string_view name,
                                               std::string_view bytes, Duration timeout) {
  const std::uint64_t call = ++calls_made_;
  Channel<Received> replies(env_);
  calls_[call] = &replies;
  const absl::Cleanup forget = Env::Callback([this, call] { calls_.erase(call); });
  env_.Send(to, name, Pack(call, false, bytes));
  co_return co_await replies.Pop(timeout);
}

void Coroutines::Reply(const Received& request, std::string_view name, std::string_view bytes) {
  env_.Send(request.from, name, Pack(request.call, request.call != 0, bytes));
}

void Coroutines::OnMessage(const Message& message) {
  Received received{message.from, message.name, {}, 0};
  bool is_reply = false;
  Unpack(message.bytes, received.call, is_reply, received.bytes);
  if (!is_reply) return inbox_.Push(std::move(received));
  const auto call = calls_.find(received.call);
  if (call != calls_.end()) call->second->Push(std::move(received));
}

Task<> Coroutines::Write(File& file, std::string record) {
  file.Append(std::move(record));
  return Sync();
}

Task<> Coroutines::Sync() {
  Signal synced(env_);
  env_.Sync(synced.Setter());
  co_await synced.Wait();
}

Task<absl::Status> Coroutines::SyncFile(std::string_view path) {
  Signal synced(env_);
  absl::Status status = env_.file_system().SyncFile(path, synced.Setter());
  if (status.ok()) co_await synced.Wait();
  co_return status;
}

Task<> Coroutines::SyncFolder(std::string_view folder) {
  Signal synced(env_);
  env_.file_system().SyncFolder(folder, synced.Setter());
  co_await synced.Wait();
}

}  // namespace stampede::hosted
