#include "stampede/hunt/process/helpers.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <unistd.h>

#include "stampede/hunt/process/child_process.h"
#include "stampede/hunt/process/system_process.h"

namespace stampede::internal {
namespace {

HelperTable first_helpers;
HelperTable* own_helpers = &first_helpers;

std::uint64_t ResidentBytes(pid_t process) {
  std::uint64_t size = 0;
  std::uint64_t resident = 0;
  std::ifstream("/proc/" + std::to_string(process) + "/statm") >> size >> resident;
  return resident * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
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
    place.resident = ResidentBytes(helper);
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

std::uint64_t HelperTable::MemoryGrowth() const {
  std::uint64_t sum = 0;
  for (const Helper& place : used()) {
    const pid_t id = place.id;
    const std::uint64_t first = place.resident;
    if (id > 0) sum += std::max(ResidentBytes(id), first) - first;
  }
  return sum;
}

bool HelperTable::AnyRuns() const {
  return std::ranges::any_of(used(), [](const Helper& place) {
    const pid_t id = place.id;
    return id > 0 && StatOf(id).starts_with('R');
  });
}

}  // namespace stampede::internal
