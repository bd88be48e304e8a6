// The programs that stub/ builds, as the bytes of their ELF files.
#ifndef STAMPEDE_KERNEL_TASKS_EMBEDDED_H_
#define STAMPEDE_KERNEL_TASKS_EMBEDDED_H_

#include <string_view>

namespace stampede::kernel {

std::string_view StubImage();
std::string_view VdsoImage();

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_EMBEDDED_H_
