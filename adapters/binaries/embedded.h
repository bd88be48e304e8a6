// The programs that stub/ builds, as the bytes of their ELF files.
#ifndef STAMPEDE_BINARIES_EMBEDDED_H_
#define STAMPEDE_BINARIES_EMBEDDED_H_

#include <string_view>

namespace stampede::binaries {

std::string_view StubImage();
std::string_view VdsoImage();

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_EMBEDDED_H_
