#include "stampede/kernel/process.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "stampede/kernel/disk/devices.h"

namespace stampede::kernel {

Description::Description(Process& process, int initial_flags)
    : flags(initial_flags), process_(process) {
  process_.descriptions_.push_back(this);
}
Description::~Description() {
  std::erase(process_.descriptions_, this);
}

Result Description::SeekIn(std::int64_t& at, std::int64_t size, std::int64_t offset, int whence) {
  if (whence == SEEK_DATA || whence == SEEK_HOLE) {
    if (offset < 0 || offset >= size) return -ENXIO;
    return at = whence == SEEK_DATA ? offset : size;
  }
  if (whence != SEEK_SET && whence != SEEK_CUR && whence != SEEK_END) return -EINVAL;
  const std::int64_t from = whence == SEEK_SET ? 0 : whence == SEEK_CUR ? at : size;
  if (__builtin_add_overflow(from, offset, &offset) || offset < 0) return -EINVAL;
  return at = offset;
}

Process::Process(System& system) : mounts{&Devices()}, system_(system) {}

const Mount* Process::MountOf(const std::string& path) const {
  const auto found =
      std::ranges::find_if(mounts, [&](const Mount* one) { return one->Holds(path); });
  return found == mounts.end() ? nullptr : *found;
}

// --- Waiting and ending --------------------------------------------------------------------------

bool Process::Await(absl::FunctionRef<bool()> holds, bool waits,
                    std::optional<LocalTime> deadline) {
  if (waits) return WaitUntil(holds, deadline);
  if (holds()) return true;
  NotePolling();
  return false;
}

std::optional<LocalTime> Process::EarliestOf(std::optional<LocalTime> deadline) const {
  for (const Description* const each : descriptions_) {
    if (const auto at = each->deadline()) deadline = std::min(deadline.value_or(*at), *at);
  }
  return deadline;
}

void Process::Stop(End end) {
  if (!line_.empty()) OnLine(std::exchange(line_, {}));
  end_ = std::move(end);
  wake_at_.reset();
  Abandon();
  std::abort();
}

Result Process::OnLack(std::string_view what, int) {
  Fail("the program makes only calls that are simulated: " + std::string(latest_call()) + "() " +
       std::string(what));
}

void Process::Ignore(std::string_view what) {
  env().Log("the simulated kernel lacks {} {}", std::string(latest_call()), std::string(what));
}

void Process::CheckBuffer(std::size_t size, std::size_t room) {
  if (size > room)
    Fail("the program asked for more bytes than its buffer holds: " + std::string(latest_call()) +
         "()");
}

// --- The console ---------------------------------------------------------------------------------

void Process::Print(std::string_view text) {
  constexpr std::size_t kLongestLine = 1 << 16;
  for (const char letter : text) {
    if (letter != '\n') {
      if (line_.size() < kLongestLine) line_ += letter;
    } else if (!line_.empty()) {
      OnLine(std::exchange(line_, {}));
    }
  }
}

void Process::OnLine(const std::string& line) {
  if (env().Logs()) env().Log("prints: {}", hosted::Bytes(line).AsData());
}

// --- Descriptors ---------------------------------------------------------------------------------

void Process::OpenStandardStreams(std::shared_ptr<Description> input) {
  own_->most_descriptors = system_.hazards.descriptors;
  Open(input != nullptr ? std::move(input) : NewDevice(*this, Device::kNull, O_RDONLY), false);
  for (int i = 0; i < 2; ++i) Open(NewDevice(*this, Device::kConsole, O_WRONLY), false);
}

Process::Descriptor& Process::descriptor(int number) {
  if (number >= descriptors()) own_->descriptors.resize(static_cast<std::size_t>(number) + 1);
  return own_->descriptors[static_cast<std::size_t>(number)];
}

bool Process::HasFreeDescriptor() {
  for (int number = own_->most_descriptors - 1; number >= 0; --number) {
    if (!IsOpen(number)) return true;
  }
  return false;
}

Result Process::Open(std::shared_ptr<Description> description, bool closes_on_exec, int least) {
  int number = least;
  while (IsOpen(number)) ++number;
  if (number >= own_->most_descriptors) return -EMFILE;
  descriptor(number) = {std::move(description), closes_on_exec};
  return number;
}

}  // namespace stampede::kernel
