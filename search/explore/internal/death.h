// Lets a search report a step that throws, aborts or faults, where a hunt would use a child
// process.
#ifndef STAMPEDE_EXPLORE_INTERNAL_DEATH_H_
#define STAMPEDE_EXPLORE_INTERNAL_DEATH_H_

#include <array>
#include <csignal>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"

namespace stampede::internal {

// Catches the signals of faults and of abort() while it exists. One that DeathIn() does not expect
// ends the process as before.
class CatchingFaults {
 public:
  CatchingFaults();
  CatchingFaults(const CatchingFaults&) = delete;
  CatchingFaults& operator=(const CatchingFaults&) = delete;
  ~CatchingFaults();

 private:
  static constexpr std::array<int, 5> kSignals = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT};
  std::array<struct sigaction, kSignals.size()> before_{};
  std::vector<char> stack_;  // for a step that has used up its own
  stack_t stack_before_{};
};

// Calls `call`. Returns how it died, if it did. What it held is then leaked. std::bad_alloc passes.
std::optional<std::string> DeathIn(absl::FunctionRef<void()> call);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_DEATH_H_
