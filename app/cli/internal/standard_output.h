// Lets `-` stand for standard output wherever a command writes a file.
#ifndef STAMPEDE_CLI_INTERNAL_STANDARD_OUTPUT_H_
#define STAMPEDE_CLI_INTERNAL_STANDARD_OUTPUT_H_

#include <functional>
#include <string>

namespace stampede {

// Calls `work`, with `path` set to a temporary file, and then prints that file. What `work` prints
// goes to standard error instead, so that a pipe gets the file alone. Returns the exit code.
int WithFileAsOutput(std::string& path, const std::function<int()>& work);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_STANDARD_OUTPUT_H_
