// Caveats: the text, the JSON name and the exit code of each thing that was not checked.
#ifndef STAMPEDE_REPLAY_INTERNAL_CAVEAT_TABLE_H_
#define STAMPEDE_REPLAY_INTERNAL_CAVEAT_TABLE_H_

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/replay/exit_codes.h"
#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/run_notes.h"

namespace stampede::internal {

struct Caveat {
  int code = kUndecided;  // kNothingFound if it was not asked for, or the user accepts it
  std::string name;       // stable, for JUnit and JSON: "undecided runs"
  std::string text;       // whole sentences
  std::vector<std::string> advice = {};
  std::string brief = {};  // completes "Nothing found, but"; empty if the user knows
  CaveatKind kind = CaveatKind::kOther;
  STAMPEDE_FIELDS(Caveat, code, name, text, advice, brief, kind)

  bool is_harmless() const { return code == kNothingFound; }  // work with it may still pass
};

// `values` replace $0, $1 and so on in the row of that kind.
Caveat MakeCaveat(CaveatKind kind, const std::vector<std::string>& values = {},
                  std::vector<std::string> advice = {});

// Caveats without a row: one that lets the work pass, and one about an input or output that failed.
inline Caveat HarmlessCaveat(std::string name, std::string text) {
  return {kNothingFound, std::move(name), std::move(text)};
}
inline Caveat ErrorCaveat(std::string name, std::string text) {
  return {kBadInput, std::move(name), std::move(text)};
}

// The command that replays a run. The function may be empty.
using CommandOfSeed = std::function<std::string(std::uint64_t run_seed)>;
std::vector<Caveat> CaveatsOf(const RunNotes& notes, const CommandOfSeed& replay_command = {});
// Those of them that are about violations of undeclared guarantees.
std::vector<Caveat> CaveatsOfUndeclared(const RunNotes& notes,
                                        const CommandOfSeed& replay_command = {});
// Whether the notes have evidence of a bug that could not be judged. Their run is then undecided.
bool ShowsPossibleBug(const RunNotes& notes);
// Whether the notes say why a run is undecided.
bool ExplainsUndecided(const RunNotes& notes);

// Whether it only restates a declaration, or lists checks that do not apply. --coverage shows it.
bool IsRemark(const Caveat& caveat);

bool HasCaveat(std::span<const Caveat> caveats, CaveatKind kind);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_CAVEAT_TABLE_H_
