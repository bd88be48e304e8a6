#include "stampede/explore/internal/death.h"

#include <csetjmp>
#include <cstring>
#include <exception>
#include <new>
#include <utility>

namespace stampede::internal {
namespace {

thread_local sigjmp_buf* landing = nullptr;

void OnFault(int signal) {
  if (landing != nullptr) siglongjmp(*landing, signal);
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

}  // namespace

CatchingFaults::CatchingFaults() : stack_(std::size_t{1} << 17) {
  const stack_t stack{.ss_sp = stack_.data(), .ss_flags = 0, .ss_size = stack_.size()};
  sigaltstack(&stack, &stack_before_);
  struct sigaction action {};
  action.sa_handler = OnFault;
  action.sa_flags = SA_NODEFER | SA_ONSTACK;  // so no mask has to be saved for each step
  for (std::size_t i = 0; i < kSignals.size(); ++i) sigaction(kSignals[i], &action, &before_[i]);
}

CatchingFaults::~CatchingFaults() {
  for (std::size_t i = 0; i < kSignals.size(); ++i) sigaction(kSignals[i], &before_[i], nullptr);
  sigaltstack(&stack_before_, nullptr);
}

std::optional<std::string> DeathIn(absl::FunctionRef<void()> call) {
  sigjmp_buf here;
  struct Restore {
    sigjmp_buf* const outer;
    ~Restore() { landing = outer; }
  } const restore{std::exchange(landing, &here)};
  switch (sigsetjmp(here, 0)) {
    case 0: break;
    case SIGABRT: return "it called abort()";
    case SIGFPE: return "it divided by zero (SIGFPE)";
    case SIGILL: return "it came to an illegal instruction (SIGILL)";
    default: return "it accessed invalid memory";
  }
  try {
    call();
    return std::nullopt;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (const std::exception& error) {
    return std::string("it threw: ") + error.what();
  } catch (...) {
    return "it threw an exception";
  }
}

}  // namespace stampede::internal
