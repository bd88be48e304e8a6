#include "stampede/kernel/disk/devices.h"

#include <algorithm>
#include <cstring>

#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

class OpenDevice final : public Description {
 public:
  OpenDevice(Process& process, Device device, int initial_flags)
      : Description(process, initial_flags), device_(device) {}

  Result Read(std::span<char> bytes) override {
    if (device_ == Device::kZero) std::ranges::fill(bytes, 0);
    if (device_ == Device::kRandom) FillRandomly(process_, bytes);
    return device_ == Device::kNull ? 0 : std::ssize(bytes);
  }
  Result Write(std::string_view bytes) override {
    if (device_ == Device::kConsole) process_.Print(bytes);
    return std::ssize(bytes);
  }
  bool can_be_polled() const override { return false; }

 private:
  Device device_;
};

}  // namespace

std::shared_ptr<Description> NewDevice(Process& process, Device device, int flags) {
  return std::make_shared<OpenDevice>(process, device, flags);
}

void FillRandomly(Process& process, std::span<char> bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += sizeof(std::uint64_t)) {
    const std::uint64_t bits = process.env().Random();
    std::memcpy(bytes.data() + at, &bits, std::min(sizeof(bits), bytes.size() - at));
  }
}

}  // namespace stampede::kernel
