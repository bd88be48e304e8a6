// Maelstrom's command line: the options that go with --maelstrom, and `stampede test`.
#ifndef STAMPEDE_CLI_INTERNAL_MAELSTROM_OPTIONS_H_
#define STAMPEDE_CLI_INTERNAL_MAELSTROM_OPTIONS_H_

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "stampede/cli/internal/arguments.h"

namespace stampede {

// The options of commands depend on the protocol, so these are read before all others.
struct MaelstromOptions {
  // Takes them out of `words`. --rate and --latency are Maelstrom's if they have no unit.
  static MaelstromOptions TakeFrom(std::vector<std::string>& words);
  // Takes --guarantees and --waive as the program's own, since it has no file that could say so.
  void TakeGuarantees(std::vector<std::string>& words);

  // Puts back what the parser knows, with --concurrency as a number.
  void GiveBack(std::vector<std::string>& words) const;

  std::string option;                         // --maelstrom or --bin
  std::string command;                        // its value
  std::map<std::string, std::string> values;  // by long name
  std::vector<std::string> notes;             // about options that mean nothing here
};

// Lets the parser accept them, and the help show them.
void AddMaelstromOptions(Subcommand& command);

// Rewrites the command `test`, which is word number `at`, as a `hunt` with Maelstrom's defaults.
// Leaves it to the parser if it names no program or asks for help. `program` has all options.
void SpellTestAsHunt(std::vector<std::string>& words, std::size_t at,
                     const ProgramDescription& program);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_MAELSTROM_OPTIONS_H_
