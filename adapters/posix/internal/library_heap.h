// The blocks that the C library allocates. They lie on the real heap, because any of them may end
// up in the library's own variables, which outlive a process: a time zone, a locale. Others go to
// the program, as from asprintf or regcomp. When a process ends, a search for pointers tells them
// apart.
#ifndef STAMPEDE_POSIX_INTERNAL_LIBRARY_HEAP_H_
#define STAMPEDE_POSIX_INTERNAL_LIBRARY_HEAP_H_

#include <cstddef>

#include "stampede/posix/internal/arena.h"

namespace stampede::posix::internal {

// REQUIRES for all but the first: current_arena is null.

// Whether this is the address of code of the C library or of the dynamic linker.
bool IsInTheCLibrary(const void* code);
// `caller` has allocated the block while the process of `owner` ran, or none if that is null.
void NoteLibraryBlock(void* block, std::size_t size, const void* caller, const Arena* owner);
// Call it before any block of the real heap is freed. It takes a few instructions for other blocks.
void ForgetLibraryBlock(void* block);
// Whether the address lies among the constants or variables of a loaded object.
bool IsStaticMemory(const void* address);
bool IsLibraryBlock(void* block);
bool IsLibraryBlockOf(void* block, const Arena& owner);
// Frees those to which the library has no pointer. A later call frees the rest once it has none.
void FreeLibraryBlocksOf(const Arena& owner);

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_LIBRARY_HEAP_H_
