// Where the source tree and the command are. Only paths.cc is compiled with these paths, so that a
// test compiles to the same object in every clone.
#ifndef STAMPEDE_TESTS_PATHS_H_
#define STAMPEDE_TESTS_PATHS_H_

#include <string>

namespace stampede {

// The absolute path of the tree, followed by `below`, which is empty or begins with a slash.
std::string InTree(const std::string& below = "");

// The absolute path of the command `stampede` of this build.
std::string CommandPath();

}  // namespace stampede

#endif  // STAMPEDE_TESTS_PATHS_H_
