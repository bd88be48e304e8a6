// The runtime of a sanitizer calls the C library in the middle of a step, and before main(). Those
// calls are not the node's. For example, -fsanitize=vptr learns whether an object is readable by
// writing it to a pipe, and AddressSanitizer makes the folder of its log_path as it sets itself up.
#ifndef STAMPEDE_HOSTED_INTERNAL_SANITIZERS_H_
#define STAMPEDE_HOSTED_INTERNAL_SANITIZERS_H_

namespace stampede::hosted::internal {

bool HasSanitizer();
// To report, that runtime starts a process through the C library, and nothing tells those calls
// from a node's. It hangs if they are refused.
bool HasStaticThreadSanitizer();
// Whether this address of code is in such a runtime. It calls nothing that a sanitizer intercepts.
bool IsOfASanitizer(const void* code);
// The same for code that makes a system call itself. A runtime that is linked statically cannot be
// told from the rest of the executable, so all of that counts then.
bool MayBeOfASanitizer(const void* code);

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_SANITIZERS_H_
