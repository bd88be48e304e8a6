// The global and thread-local variables of a program and of its shared libraries. Each process has
// its own values, which are copied to the variables' addresses while it runs.
#ifndef STAMPEDE_POSIX_INTERNAL_IMAGE_H_
#define STAMPEDE_POSIX_INTERNAL_IMAGE_H_

#include <cstddef>
#include <span>
#include <vector>

#include "stampede/posix/command.h"

namespace stampede::posix::internal {

// A program as it was loaded. stampede_add_program has kept its constructors from running.
struct Image {
  using Constructor = void (*)(int, char**, char**);
  using Destructor = void (*)(void*);
  struct Segment {
    char* begin = nullptr;
    std::vector<char> first;  // its bytes when a process starts
  };
  struct ThreadLocals {
    std::ptrdiff_t offset = 0;  // from a thread-local variable of ours: the same on all threads
    std::vector<char> first;
  };

  // Null if stampede_add_program has not made the object that holds this function.
  static const Image* Of(MainFunction main);

  std::span<const Constructor> constructors;
  std::span<const Destructor> destructors;  // the last runs first
  std::vector<Segment> own;
  std::vector<Segment> of_libraries;  // but for the C and C++ libraries, which all processes share
  std::vector<ThreadLocals> thread_locals;
};

class Globals {
 public:
  // `image` may be null: then there are no variables.
  explicit Globals(const Image* image);
  Globals(const Globals&) = delete;
  Globals& operator=(const Globals&) = delete;
  ~Globals();

  // Call these around the program's code. Only one thread is between them at a time.
  void Enter();
  void Leave();

 private:
  void ExchangeShared();

  const Image* image_;
  std::vector<std::vector<char>> own_;
  std::vector<std::vector<char>> shared_;  // hold the values of the code outside while it runs
};

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_IMAGE_H_
