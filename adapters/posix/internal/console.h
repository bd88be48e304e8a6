// The standard streams of a process. They lead to its descriptors 0, 1 and 2, without a buffer.
#ifndef STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
#define STAMPEDE_POSIX_INTERNAL_CONSOLE_H_

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

namespace stampede::posix::internal {

class Console {
 public:
  Console();
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;
  ~Console();

  // Between these, stdin, stdout, stderr and the streams of C++ are those of the process.
  void Enter();
  void Leave();

  // The descriptor of a standard stream; -1 for any other file.
  static int DescriptorOf(const std::FILE* file);

 private:
  struct Streams;
  void Exchange();

  std::unique_ptr<Streams> streams_;  // those of the side that does not run
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
