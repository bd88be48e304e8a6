// How a kernel starts a program that is linked in.
#ifndef STAMPEDE_POSIX_INTERNAL_LINKED_SERVICE_H_
#define STAMPEDE_POSIX_INTERNAL_LINKED_SERVICE_H_

#include <string_view>

#include "stampede/kernel/kernel.h"
#include "stampede/posix/command.h"

namespace stampede::posix::internal {

// Whether stampede_add_program has made the program of this function.
bool IsLinkedProgram(MainFunction main);
kernel::Kernel::Service LinkedService(MainFunction main, std::string_view name, Command command,
                                      bool may_exit);

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_LINKED_SERVICE_H_
