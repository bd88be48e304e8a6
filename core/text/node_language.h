// The language in which this process's nodes are written, so that hints can speak it.
#ifndef STAMPEDE_CORE_TEXT_NODE_LANGUAGE_H_
#define STAMPEDE_CORE_TEXT_NODE_LANGUAGE_H_

#include <cstdint>
#include <string>
#include <string_view>

namespace stampede::internal {

// Hunt directories store these numbers. The libraries are those of `stampede new --library`.
enum class NodeLanguage : std::uint8_t {
  kCpp,
  kPython,
  kGo,
  kOther,
  kCLibrary,
  kRustLibrary,
  kMaelstrom
};

NodeLanguage LanguageOfNodes();
// Whether they are a program that --node or a cluster file names.
bool NodesAreExternal();
bool NodesAreLibrary();
// Call it before any run.
void SetLanguageOfNodes(NodeLanguage language);
// `build` is that of the program's hello.
NodeLanguage LanguageOfBuild(std::string_view build);

// Returns `for_cpp`, or else `for_programs`. There a key of the hello in braces becomes the place
// that declares it: {faults} is serve(faults=...) in Python, and Protocol.Faults in Go.
std::string Hint(std::string_view for_cpp, std::string_view for_programs);

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_TEXT_NODE_LANGUAGE_H_
