#include "stampede/core/contract/slips.h"

#include "absl/strings/ascii.h"

namespace stampede::internal {

bool IsSentinel(const std::string& enumerator) {
  std::string name = absl::AsciiStrToLower(enumerator);
  std::erase(name, '_');
  if (name.starts_with('k')) name.erase(0, 1);
  return name.ends_with("count") || name.starts_with("num") || name == "max" || name == "size" ||
         name == "end" || name == "last";
}

}  // namespace stampede::internal
