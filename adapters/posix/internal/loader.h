// The shared objects of programs, and the code that they run when they are loaded and unloaded.
//
// stampede_add_program gives a program's own constructors and destructors to its processes. All
// others, such as those of its shared libraries, are taken from the dynamic linker before it runs
// any: the constructors run once under a RealCallWatch, and the destructors never.
#ifndef STAMPEDE_POSIX_INTERNAL_LOADER_H_
#define STAMPEDE_POSIX_INTERNAL_LOADER_H_

#include <initializer_list>
#include <link.h>
#include <string_view>
#include <vector>

namespace stampede::posix::internal {

// Whether the name of the file begins with one of these.
bool IsNamed(std::string_view path, std::initializer_list<std::string_view> beginnings);
// Whether the object is the executable, or a library of the languages or of a sanitizer.
bool IsOfTheSystem(std::string_view path);
// The object and all that it needs, but for those of the system. Each follows what it needs.
std::vector<const link_map*> ObjectsOf(const link_map* object);

// Call it once, before the constructors of the executable. A refused call becomes a caveat.
void RunConstructorsOfLibraries();

}  // namespace stampede::posix::internal

#endif  // STAMPEDE_POSIX_INTERNAL_LOADER_H_
