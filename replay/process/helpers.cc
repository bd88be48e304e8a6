#include "stampede/replay/process/helpers.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>

#include "stampede/replay/process/child_process.h"
#include "stampede/replay/process/system_process.h"

namespace stampede::internal {
namespace {

HelperTable first_helpers;
HelperTable* own_helpers = &first_helpers;

// A file of /proc/PID with lines such as "VmRSS: 12 kB".
class MemoryFile {
 public:
  MemoryFile(pid_t process, const char* name) {
    std::getline(std::ifstream("/proc/" + std::to_string(process) + "/" + name), text_, '\0');
  }
  std::optional<std::uint64_t> Bytes(const std::string& key) const {
    const std::size_t at = text_.find("\n" + key + ":");
    if (at == std::string::npos) return std::nullopt;
    return std::strtoull(&text_[at + key.size() + 2], nullptr, 10) << 10;
  }

 private:
  std::string text_;
};

std::uint64_t PeakBytes(pid_t process) {
  return MemoryFile(process, "status").Bytes("VmHWM").value_or(0);
}

// The process's share of its pages, and what it has freed since its peak. Pages of files are left
// out, since their shares depend on what else runs on the host. This walks the page tables.
std::uint64_t ShareOfPeak(pid_t process) {
  const MemoryFile status(process, "status");
  const MemoryFile shares(process, "smaps_rollup");
  const std::uint64_t resident = status.Bytes("VmRSS").value_or(0);
  const std::uint64_t own =
      shares.Bytes("Pss").value_or(resident) - shares.Bytes("Pss_File").value_or(0);
  return own + status.Bytes("VmHWM").value_or(0) - resident;
}

}  // namespace

HelperTable& OwnHelpers() {
  return *own_helpers;
}

std::chrono::milliseconds& OwnStepTimeout() {
  static std::chrono::milliseconds timeout = ChildLimits().step_timeout;
  return timeout;
}

std::uint64_t& StepThatHangs() {
  static std::uint64_t step = 0;
  return step;
}

void KeepHelpersIn(HelperTable& shared) {
  own_helpers = &shared;
}

std::string PackageFolder(std::string_view language) {
  std::error_code error;
  const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe", error);
  return program.parent_path().parent_path() / "share/stampede" / language;
}

std::string StatOf(pid_t process) {
  std::string stat;
  std::getline(std::ifstream("/proc/" + std::to_string(process) + "/stat"), stat, '\0');
  const std::size_t name_end = stat.rfind(") ");
  return name_end == std::string::npos ? "" : stat.substr(name_end + 2);
}

void HelperTable::Add(pid_t helper) {
  // A reader passes over a place that is taken, but not yet filled in.
  constexpr pid_t kTaken = -1;
  for (Helper& place : helpers_) {
    if (pid_t free = 0; !place.id.compare_exchange_strong(free, kTaken)) continue;
    place.time = 0;
    place.resident = PeakBytes(helper);
    place.id = helper;
    const auto count = static_cast<std::size_t>(&place - helpers_.data()) + 1;
    for (std::size_t before = used_;
         before < count && !used_.compare_exchange_weak(before, count);) {
    }
    return;
  }
}

void HelperTable::Remove(pid_t helper) {
  for (Helper& place : used()) {
    if (place.id != helper) continue;
    const std::int64_t time = std::max(place.time.load(), ProcessorTimeOf(helper).count());
    place.id = 0;
    removed_ += time;
  }
}

void HelperTable::Adopt(HelperTable& child) {
  unreported_ += (child.Time() + child.unreported()).count();
}

std::chrono::nanoseconds HelperTable::Time() {
  std::int64_t sum = removed_;
  for (Helper& place : used()) {
    const pid_t id = place.id;
    if (id <= 0) continue;
    if (const std::int64_t time = ProcessorTimeOf(id).count(); time > 0) place.time = time;
    sum += place.time;
  }
  return std::chrono::nanoseconds(sum);
}

bool HelperTable::ExceedMemory(std::uint64_t limit,
                               std::chrono::steady_clock::time_point& next_look) const {
  constexpr std::uint64_t kMaxBytesPerNanosecond = 32;  // no process gets new pages that fast
  if (limit == 0 || std::chrono::steady_clock::now() < next_look) return false;
  std::uint64_t sum = 0;
  for (const Helper& place : used()) {
    const std::uint64_t first = place.resident;
    if (const pid_t id = place.id; id > 0) sum += std::max(PeakBytes(id), first) - first;
  }
  if (sum > limit) {
    sum = 0;
    for (const Helper& place : used()) {
      if (const pid_t id = place.id; id > 0) sum += ShareOfPeak(id);
    }
  }
  if (sum > limit) return true;
  next_look = std::chrono::steady_clock::now() +
              std::chrono::nanoseconds((limit - sum) / kMaxBytesPerNanosecond);
  return false;
}

bool HelperTable::AnyRuns() const {
  return std::ranges::any_of(used(), [](const Helper& place) {
    const pid_t id = place.id;
    return id > 0 && StatOf(id).find_first_of("RDT") == 0;
  });
}

}  // namespace stampede::internal
