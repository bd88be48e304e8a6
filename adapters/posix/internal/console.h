// The standard streams of a process. They lead to its descriptors 0, 1 and 2, without a buffer. The
// lines that reach its console go into the story of the run.
#ifndef STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
#define STAMPEDE_POSIX_INTERNAL_CONSOLE_H_

#include <array>
#include <cstdio>
#include <ios>
#include <string>
#include <string_view>

#include "stampede/hosted/env.h"

namespace stampede::posix::internal {

class Console {
 public:
  explicit Console(hosted::Env& env) : env_(env) {}

  // Between these, stdin, stdout, stderr and the output streams of C++ are those of the process.
  void Enter();
  void Leave();

  // The descriptor of a standard stream; -1 for any other file.
  static int DescriptorOf(const std::FILE* file);

  void Print(std::string_view text);
  void EndLine();

 private:
  // What the side that does not run has made of a stream of C++.
  struct Stream {
    std::streambuf* buffer = nullptr;
    std::ios::iostate state = std::ios::goodbit;
    std::ios::fmtflags flags = std::ios::dec | std::ios::skipws;
    std::streamsize precision = 6;
    char fill = ' ';
  };
  void Exchange();

  hosted::Env& env_;
  std::string line_;
  std::array<std::FILE*, 3> files_{};
  std::array<Stream, 3> streams_;
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
