// What a library gets instead of the real world while it runs: its node's random numbers, clock,
// log and thread-local variables.
#ifndef STAMPEDE_HOSTED_LIBRARY_REDIRECTS_H_
#define STAMPEDE_HOSTED_LIBRARY_REDIRECTS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/hosted/env.h"
#include "stampede/hosted/internal/calls.h"

namespace stampede::hosted::internal {

// Rust keeps the keys of HashMap and the generator of `rand` in thread-local variables, and seeds
// them once. If nodes shared those, a run would depend on the runs before it. So each node has its
// own, as a process would. The linker puts Rust's variables first: `data` and `zeros` are the
// addresses of an initialized and a zeroed variable behind them, and before those of C++.
//
// Returns false if the linker has done otherwise. Random numbers are then refused.
bool GiveNodesThreadLocalsBefore(const void* data, const void* zeros);

class Redirects {
 public:
  explicit Redirects(Env& env);

  // The calls of this thread are redirected from Enter() to Leave().
  void Enter();
  void Leave();
  // Logs a last line that has no newline.
  void Flush();
  // Calls the destructors of the node's thread-local variables. REQUIRES: it is entered.
  void DestroyThreadLocals();

 private:
  static std::int64_t Simulate(Call call, const Arguments& arguments);
  static ssize_t WriteStream(void* real, const char* data, std::size_t size);
  std::int64_t Answer(Call call, const Arguments& arguments);
  std::int64_t FillRandom(std::int64_t buffer, std::int64_t size);
  void Print(std::string_view text);
  void SwapThreadLocals();

  Env& env_;
  std::string line_;
  std::string thread_locals_;  // the node's, or while it runs those of the thread
  std::vector<std::pair<void (*)(void*), void*>> destructors_;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_LIBRARY_REDIRECTS_H_
