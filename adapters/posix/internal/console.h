// The standard streams of a process. They lead to its descriptors 0, 1 and 2, without a buffer. The
// lines that reach its console go into the story of the run.
#ifndef STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
#define STAMPEDE_POSIX_INTERNAL_CONSOLE_H_

#include <cstdio>
#include <memory>
#include <string>
#include <string_view>

#include "stampede/hosted/env.h"

namespace stampede::posix::internal {

class Console {
 public:
  explicit Console(hosted::Env& env);
  Console(const Console&) = delete;
  Console& operator=(const Console&) = delete;
  ~Console();

  // Between these, stdin, stdout, stderr and the streams of C++ are those of the process.
  void Enter();
  void Leave();

  // The descriptor of a standard stream; -1 for any other file.
  static int DescriptorOf(const std::FILE* file);

  void Print(std::string_view text);
  void EndLine();

 private:
  struct Streams;
  void Exchange();

  hosted::Env& env_;
  std::string line_;
  std::unique_ptr<Streams> streams_;  // those of the side that does not run
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
