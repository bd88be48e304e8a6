// Caveats that hold for all runs of this process, such as a guard that is off under a debugger. The
// adapters supply them, and a hunt stores them. What only runs can show belongs in sim/run_notes.h.
#ifndef STAMPEDE_CORE_PROCESS_CAVEATS_H_
#define STAMPEDE_CORE_PROCESS_CAVEATS_H_

#include <string>
#include <vector>

namespace stampede::internal {

struct ProcessCaveat {
  std::string text;           // whole sentences
  std::string brief;          // completes "Nothing found, but"
  bool is_of_hosting = true;  // it concerns only hosted nodes
};
using SourceOfCaveats = void (*)(std::vector<ProcessCaveat>& caveats);

inline std::vector<SourceOfCaveats>& SourcesOfCaveats() {
  static auto& sources = *new std::vector<SourceOfCaveats>();
  return sources;
}

// Call it before main(). The source that is added last is shown first. Returns true.
inline bool AddSourceOfCaveats(SourceOfCaveats source) {
  SourcesOfCaveats().insert(SourcesOfCaveats().begin(), source);
  return true;
}

inline std::vector<ProcessCaveat> AllCaveats() {
  std::vector<ProcessCaveat> caveats;
  for (const SourceOfCaveats add : SourcesOfCaveats()) add(caveats);
  return caveats;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PROCESS_CAVEATS_H_
