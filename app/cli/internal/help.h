// The text of --help and --help-all.
#ifndef STAMPEDE_CLI_INTERNAL_HELP_H_
#define STAMPEDE_CLI_INTERNAL_HELP_H_

#include <string>

#include "stampede/cli/internal/arguments.h"

namespace stampede {

// The help of `command`, or of the whole program if that is null. Unless `all`, it shows only the
// options that most users need.
std::string ShowHelp(const ProgramDescription& program, const CommandDescription* command,
                     bool all);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_HELP_H_
