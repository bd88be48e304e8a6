// Random calls of the C library, for the real kernel and for the simulated one.
#ifndef STAMPEDE_POSIX_TESTS_RANDOM_CALLS_H_
#define STAMPEDE_POSIX_TESTS_RANDOM_CALLS_H_

#include <cstdint>
#include <string>

namespace stampede::posix {

// Makes the calls of the seed below the empty `folder` and on loopback. Returns a line for each,
// with its result or errno. No call blocks. It sleeps `pause` microseconds after a call that may
// have sent something.
std::string MakeRandomCalls(std::uint64_t seed, const std::string& folder, unsigned pause);

}  // namespace stampede::posix

#endif  // STAMPEDE_POSIX_TESTS_RANDOM_CALLS_H_
