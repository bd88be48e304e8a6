// The promises of a hosted node's file system. docs/files.md lists them.
#ifndef STAMPEDE_HOSTED_FILE_SYSTEM_KIND_H_
#define STAMPEDE_HOSTED_FILE_SYSTEM_KIND_H_

#include <cstdint>

#include "stampede/core/enum_names.h"

namespace stampede::hosted {

enum class FileSystemKind : std::uint8_t {
  kPosix,  // the weakest that POSIX allows
  kExt4,   // ext4 as it is mounted by default: data=ordered, auto_da_alloc
};
constexpr auto EnumNames(FileSystemKind) {
  return Names("posix", "ext4");
}

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_FILE_SYSTEM_KIND_H_
