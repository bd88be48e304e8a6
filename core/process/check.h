// STAMPEDE_CHECK: an internal assertion. A failure names the current run and aborts the process.
#ifndef STAMPEDE_CORE_PROCESS_CHECK_H_
#define STAMPEDE_CORE_PROCESS_CHECK_H_

namespace stampede {

// Prints the failed check with the run seed and step (core/process/run_position.h), and aborts.
[[noreturn]] void CheckFailed(const char* file, int line, const char* condition,
                              const char* message);

}  // namespace stampede

// Always on, in every build. `message` is a string literal that says what should have held.
#define STAMPEDE_CHECK(condition, message)                              \
  do {                                                                  \
    if (!(condition)) [[unlikely]]                                      \
      ::stampede::CheckFailed(__FILE__, __LINE__, #condition, message); \
  } while (false)

#endif  // STAMPEDE_CORE_PROCESS_CHECK_H_
