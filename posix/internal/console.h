// The standard output and error of a process. Their lines go into the story of the run.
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

  // Between these, stdout, stderr and the streams of C++ lead here.
  void Enter();
  void Leave();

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
  std::array<std::FILE*, 2> files_{};
  std::array<Stream, 3> streams_;
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_CONSOLE_H_
