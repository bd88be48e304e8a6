// What a user must know before trusting a run in this process, such as a guard that is off under a
// debugger. The adapters supply it, and verdicts show it.
#ifndef STAMPEDE_CORE_INTERNAL_CAVEATS_H_
#define STAMPEDE_CORE_INTERNAL_CAVEATS_H_

#include <string>
#include <vector>

namespace stampede::internal {

struct Caveat {
  std::string text;           // whole sentences
  std::string brief;          // completes "Nothing found, but"
  bool is_of_hosting = true;  // it concerns only hosted nodes
};
using SourceOfCaveats = void (*)(std::vector<Caveat>& caveats);

inline std::vector<SourceOfCaveats>& SourcesOfCaveats() {
  static auto& sources = *new std::vector<SourceOfCaveats>();
  return sources;
}

// Call it before main(). The source that is added last is shown first. Returns true.
inline bool AddSourceOfCaveats(SourceOfCaveats source) {
  SourcesOfCaveats().insert(SourcesOfCaveats().begin(), source);
  return true;
}

inline std::vector<Caveat> AllCaveats() {
  std::vector<Caveat> caveats;
  for (const SourceOfCaveats add : SourcesOfCaveats()) add(caveats);
  return caveats;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_INTERNAL_CAVEATS_H_
