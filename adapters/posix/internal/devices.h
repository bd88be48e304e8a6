// The devices of a process: /dev/null, /dev/zero, /dev/urandom and its console.
#ifndef STAMPEDE_POSIX_INTERNAL_DEVICES_H_
#define STAMPEDE_POSIX_INTERNAL_DEVICES_H_

#include <cstdint>
#include <memory>
#include <span>

#include "stampede/posix/internal/description.h"

namespace stampede::posix::internal {

enum class Device : std::uint8_t { kNull, kZero, kRandom, kConsole };

std::shared_ptr<Description> NewDevice(Process& process, Device device, int flags);
// Fills the bytes from the random bits of the step.
void FillRandomly(Process& process, std::span<char> bytes);

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_DEVICES_H_
