// Assertions: the folder into which programs report, in the format of Antithesis' SDKs. Each file
// in it is a device that takes lines of JSON. docs/drivers.md has the format.
#ifndef STAMPEDE_BINARIES_ASSERTIONS_H_
#define STAMPEDE_BINARIES_ASSERTIONS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/values/time.h"
#include "stampede/kernel/disk/mount.h"
#include "stampede/kernel/tasks/run_record.h"

namespace stampede::binaries {

using kernel::CaveatKind;
using kernel::LineKind;

inline constexpr std::string_view kFolderOfAssertions = "/dev/assertions";
inline constexpr std::string_view kStopFaultsProgram = "/dev/assertions/stop-faults";

// A claim that does not hold.
struct Failure {
  enum class Kind : std::uint8_t { kAssertion, kDriver, kProgram };

  std::string claim;
  std::vector<std::string> details = {};
  Kind kind = Kind::kAssertion;
};

class Assertions final : public kernel::Mount {
 public:
  struct Listener {
    std::function<void(Failure)> on_failure;
    std::function<void(const std::string& message)> on_hit;  // of `sometimes` or `reachable`
    std::function<void(const std::string& line)> on_line;    // for the story
    std::function<stampede::internal::RunNotes&()> notes;
    std::function<bool(Duration period)> have_faults_stopped;
  };
  explicit Assertions(Listener listener) : listener_(std::move(listener)) {}

  // Returns false if the line is no whole JSON.
  bool Hear(std::string_view line) const;
  const Listener& listener() const { return listener_; }

  bool Holds(const std::string& path) const override {
    return kernel::IsAtOrBelow(path, kFolderOfAssertions);
  }
  kernel::Result Look(File& file, bool follows) const override;
  kernel::Result Open(kernel::Process& process, const std::string& path, int flags,
                      std::shared_ptr<kernel::Description>& opened) const override;
  bool IsSteady(const std::string&) const override { return false; }

 private:
  Listener listener_;
};

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_ASSERTIONS_H_
