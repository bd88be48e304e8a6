#include "stampede/kernel/disk/devices.h"

#include <algorithm>
#include <cstring>

#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

struct NamedDevice {
  std::string_view path;
  Device device;
};
constexpr NamedDevice kDevices[] = {
    {"/dev/null", Device::kNull},      {"/dev/zero", Device::kZero},
    {"/dev/urandom", Device::kRandom}, {"/dev/random", Device::kRandom},
    {"/dev/full", Device::kFull},      {"/dev/stdout", Device::kConsole},
    {"/dev/stderr", Device::kConsole}};

// grep prints nothing if its output has the inode of /dev/null.
void StatDevice(Device device, struct stat& status) {
  status.st_mode = S_IFCHR | 0666;
  status.st_dev = 4;
  status.st_ino = status.st_rdev = static_cast<std::uint64_t>(device) + 1;
  status.st_nlink = 1;
}

class OpenDevice final : public Description {
 public:
  OpenDevice(Process& process, Device device, int initial_flags)
      : Description(process, initial_flags), device_(device) {}

  Result Read(std::span<char> bytes) override {
    if (device_ == Device::kZero || device_ == Device::kFull) std::ranges::fill(bytes, 0);
    if (device_ == Device::kRandom) FillRandomly(process_, bytes);
    return device_ == Device::kNull ? 0 : std::ssize(bytes);
  }
  Result Write(std::string_view bytes) override {
    if (device_ == Device::kConsole) process_.Print(bytes);
    return device_ == Device::kFull ? -ENOSPC : std::ssize(bytes);
  }
  Result ReadAt(std::int64_t, std::span<char> bytes) override { return Read(bytes); }
  Result WriteAt(std::int64_t, std::string_view bytes) override { return Write(bytes); }
  Result Seek(std::int64_t, int) override { return device_ == Device::kConsole ? -ESPIPE : 0; }
  std::string Path() const override {
    return device_ == Device::kConsole
               ? ""
               : std::string(std::ranges::find(kDevices, device_, &NamedDevice::device)->path);
  }
  void Stat(struct stat& status) const override { StatDevice(device_, status); }
  bool can_be_polled() const override { return false; }

 private:
  Device device_;
};

class DeviceMount final : public Mount {
 public:
  bool Holds(const std::string& path) const override {
    return std::ranges::count(kDevices, path, &NamedDevice::path) > 0;
  }
  Result Look(File& file, bool) const override {
    StatDevice(std::ranges::find(kDevices, file.path, &NamedDevice::path)->device, file.status);
    return 0;
  }
  Result Open(Process& process, const std::string& path, int flags,
              std::shared_ptr<Description>& opened) const override {
    if ((flags & O_DIRECTORY) != 0) return -ENOTDIR;
    opened = NewDevice(process, std::ranges::find(kDevices, path, &NamedDevice::path)->device,
                       flags & (O_ACCMODE | O_APPEND | O_NONBLOCK));
    return 0;
  }
  void List(const std::string& folder, std::vector<FolderEntry>& entries) const override {
    for (const NamedDevice& one : kDevices) AddIfBelow(folder, one.path, entries);
  }
  bool IsSteady(const std::string&) const override { return false; }
};

}  // namespace

const Mount& Devices() {
  static const auto& devices = *new DeviceMount();
  return devices;
}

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
