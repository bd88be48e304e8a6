#include "stampede/posix/internal/library_state.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <netdb.h>
#include <unistd.h>

namespace stampede::posix::internal {
namespace {

// The usual handler remembers that it has run, and then tells each later process of a recursion.
[[noreturn]] void TellAndAbort() {
  try {
    if (std::current_exception()) throw;
    std::fputs("terminate called without an exception\n", stderr);
  } catch (const std::exception& exception) {
    std::fprintf(stderr, "terminate called after an exception: %s\n", exception.what());
  } catch (...) {
    std::fputs("terminate called after an exception\n", stderr);
  }
  std::abort();
}

// Locales of one name count as equal, though one of them may lie in an arena.
bool AreOneObject(const std::locale& a, const std::locale& b) {
  return std::memcmp(static_cast<const void*>(&a), static_cast<const void*>(&b), sizeof(a)) == 0;
}

void ExchangeGlobalLocale(std::locale& stored) {
  if (AreOneObject(stored, std::locale())) return;
  // std::locale::global calls setlocale, whose part is exchanged already.
  const hosted::internal::Simulator outer = std::exchange(
      hosted::internal::current_simulator,
      [](hosted::internal::Call, const hosted::internal::Arguments&) { return std::int64_t{0}; });
  stored = std::locale::global(stored);
  hosted::internal::current_simulator = outer;
}

}  // namespace

LibraryState::LibraryState()
    : locale(newlocale(LC_ALL_MASK, "C", nullptr)),
      locale_of_thread_(locale),
      terminate_handler_(TellAndAbort) {}

LibraryState::~LibraryState() {
  freelocale(locale);
}

void LibraryState::Start(char* program_name, char** environment) {
  name_ = short_name_ = program_name;
  environment_ = environment;
}

void LibraryState::Exchange() {
  std::swap(environ, environment_);
  std::swap(program_invocation_name, name_);
  std::swap(program_invocation_short_name, short_name_);
  std::swap(optarg, option_argument_);
  std::swap(optind, option_index_);
  std::swap(opterr, option_errors_);
  std::swap(optopt, option_letter_);
  std::swap(h_errno, host_error_);
  locale_of_thread_ = uselocale(locale_of_thread_);
  ExchangeGlobalLocale(global_locale_.value);
  terminate_handler_ = std::set_terminate(terminate_handler_);
  memory_resource_ = std::pmr::set_default_resource(memory_resource_);
}

}  // namespace stampede::posix::internal
