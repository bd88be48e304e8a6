// The devices of a process: /dev/null, /dev/urandom and the like, and its console.
#ifndef STAMPEDE_KERNEL_DISK_DEVICES_H_
#define STAMPEDE_KERNEL_DISK_DEVICES_H_

#include <cstdint>
#include <memory>
#include <span>

#include "stampede/kernel/disk/mount.h"

namespace stampede::kernel {

enum class Device : std::uint8_t { kNull, kZero, kRandom, kFull, kConsole };

// Their paths below /dev.
const Mount& Devices();
std::shared_ptr<Description> NewDevice(Process& process, Device device, int flags);
// Fills the bytes from the random bits of the step.
void FillRandomly(Process& process, std::span<char> bytes);

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_DISK_DEVICES_H_
