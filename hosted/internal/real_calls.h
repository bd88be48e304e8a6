// Overrides the C library calls that real_world.h watches. The dynamic linker prefers these
// definitions to the C library's, even for calls from shared libraries. They are in a header so
// that only programs with hosted nodes contain them.
//
// A refused call returns a constant, so that the run with the violation is reproducible.
#ifndef STAMPEDE_HOSTED_INTERNAL_REAL_CALLS_H_
#define STAMPEDE_HOSTED_INTERNAL_REAL_CALLS_H_

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include "stampede/hosted/real_world.h"

// A statically linked program must define the macro below: it has no definition to forward to.
#if defined(__GLIBC__) && !defined(STAMPEDE_NO_REAL_CALL_WATCH)

#include <dlfcn.h>
#include <pthread.h>
#include <random>
#include <sys/random.h>
#include <sys/time.h>

namespace stampede::hosted::internal {

// Finds the definition that the override hides: a sanitizer's, or else the C library's.
inline void* HiddenDefinition(const char* of_sanitizer, const char* name) {
  void* const found = dlsym(RTLD_DEFAULT, of_sanitizer);
  return found != nullptr ? found : dlsym(RTLD_NEXT, name);
}

}  // namespace stampede::hosted::internal

// NOLINTBEGIN: the C library has chosen these names and types.
#define STAMPEDE_FORWARD_UNLESS_WATCHED(name, claim, arguments)                                    \
  if (!stampede::hosted::internal::RealCallWatch::Refuses("hosted code " claim ": " #name "()")) { \
    static void* const hidden =                                                                    \
        stampede::hosted::internal::HiddenDefinition("__interceptor_" #name, #name);               \
    return reinterpret_cast<decltype(&name)>(hidden) arguments;                                    \
  }

extern "C" {

// The clocks of std::chrono call clock_gettime.
[[gnu::weak]] int clock_gettime(clockid_t which, timespec* now) noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(clock_gettime, "reads no real clock", (which, now));
  *now = {};
  return 0;
}
[[gnu::weak]] int gettimeofday(timeval* now, void* zone) noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(gettimeofday, "reads no real clock", (now, zone));
  *now = {};
  return 0;
}
[[gnu::weak]] time_t time(time_t* now) noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(time, "reads no real clock", (now));
  if (now != nullptr) *now = 0;
  return 0;
}
[[gnu::weak]] clock_t clock() noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(clock, "reads no real clock", ());
  return 0;
}
[[gnu::weak]] int rand() noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(rand, "reads no real random numbers", ());
  return 1;
}
[[gnu::weak]] long random() noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(random, "reads no real random numbers", ());
  return 1;
}
[[gnu::weak]] long lrand48() noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(lrand48, "reads no real random numbers", ());
  return 1;
}
[[gnu::weak]] double drand48() noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(drand48, "reads no real random numbers", ());
  return 0.5;
}
[[gnu::weak]] ssize_t getrandom(void* bytes, size_t size, unsigned flags) {
  STAMPEDE_FORWARD_UNLESS_WATCHED(getrandom, "reads no real random numbers", (bytes, size, flags));
  std::memset(bytes, 1, size);
  return static_cast<ssize_t>(size);
}
[[gnu::weak]] int getentropy(void* bytes, size_t size) {
  STAMPEDE_FORWARD_UNLESS_WATCHED(getentropy, "reads no real random numbers", (bytes, size));
  std::memset(bytes, 1, size);
  return 0;
}
[[gnu::weak]] int pthread_create(pthread_t* thread, const pthread_attr_t* attributes,
                                 void* (*body)(void*), void* argument) noexcept {
  STAMPEDE_FORWARD_UNLESS_WATCHED(pthread_create, "starts no thread",
                                  (thread, attributes, body, argument));
  return EAGAIN;
}

}  // extern "C"
#undef STAMPEDE_FORWARD_UNLESS_WATCHED

#ifdef __GLIBCXX__
// std::random_device reads from the processor directly, and calls none of the functions above.
[[gnu::weak]] unsigned std::random_device::_M_getval() {
  using stampede::hosted::internal::RealCallWatch;
  if (RealCallWatch::Refuses("hosted code reads no real random numbers: std::random_device")) {
    return 0x55555555;
  }
  static void* const hidden = dlsym(RTLD_NEXT, "_ZNSt13random_device9_M_getvalEv");
  return reinterpret_cast<unsigned (*)(std::random_device*)>(hidden)(this);
}
#endif
// NOLINTEND

#endif

#endif  // STAMPEDE_HOSTED_INTERNAL_REAL_CALLS_H_
