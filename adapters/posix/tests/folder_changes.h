// Many ways in which a program can change the folder $PROBE_FOLDER, which holds the file "old".
#ifndef STAMPEDE_POSIX_TESTS_FOLDER_CHANGES_H_
#define STAMPEDE_POSIX_TESTS_FOLDER_CHANGES_H_

#include <cstdint>

namespace stampede::posix {

// The ways from 1 to this one need the kernel to report system calls.
inline constexpr std::uint64_t kLastRawWay = 2;
inline constexpr std::uint64_t kWaysToChangeAFolder = 24;

void ChangeFolder(std::uint64_t way);

}  // namespace stampede::posix

#endif  // STAMPEDE_POSIX_TESTS_FOLDER_CHANGES_H_
