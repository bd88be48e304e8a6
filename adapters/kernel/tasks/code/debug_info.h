// DebugInfo: the lines and the rules for unwinding that a file has in DWARF.
#ifndef STAMPEDE_KERNEL_TASKS_CODE_DEBUG_INFO_H_
#define STAMPEDE_KERNEL_TASKS_CODE_DEBUG_INFO_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/kernel/tasks/guest.h"

namespace stampede::kernel {

// In the terms of the program. Each part may be unknown, and is then empty.
struct SourcePlace {
  std::string function;
  std::string line;  // "bank.c:41"
};

// Where the caller's frame begins. The return address lies just below.
struct FrameRule {
  bool is_outermost = false;
  bool is_from_base = false;  // from rbp, or else from rsp
  std::int64_t offset = 0;
  std::optional<std::int64_t> base_at = {};  // the caller's rbp, from that frame
};

class DebugInfo {
 public:
  // `file` must outlive it.
  explicit DebugInfo(const RealFile& file);
  DebugInfo(const DebugInfo&) = delete;
  DebugInfo& operator=(const DebugInfo&) = delete;
  ~DebugInfo();

  // For code of the system's headers, it is the place of the program that has inlined it.
  SourcePlace PlaceAt(Address at);
  // Where this line begins, once for each function that holds it. `file` has no folder.
  std::vector<Address> AddressesOf(std::string_view file, int line);
  std::optional<FrameRule> RuleAt(Address at) const;

 private:
  struct Handles;
  const std::unique_ptr<Handles> handles_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_CODE_DEBUG_INFO_H_
