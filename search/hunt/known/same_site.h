// Guesses whether two failures are one bug, for a corpus and --allow-known: they are if their
// shrunk runs fail at the same site and need the same faults. tools/bench/README.md says how
// often that errs.
#ifndef STAMPEDE_HUNT_KNOWN_SAME_SITE_H_
#define STAMPEDE_HUNT_KNOWN_SAME_SITE_H_

#include <memory>

#include "stampede/hunt/folder/corpus.h"

namespace stampede {

// Whether the entry is of the report's kind. Their ids differ if it is the second of its kind,
// an earlier version made it, or the line of its place has moved.
bool IsOfSameKind(const CorpusEntry& entry, const FindingReport& report);

namespace internal {

// For ShrinkLimits::rules: shrinking stays at the site of the original run, and identifies its
// result.
std::unique_ptr<ShrinkRules> NewSameSiteRules(Shrinker& shrinker);

// An EntryUpdate that adds the signatures that the entry has with this code and release.
void AddCurrentSignatures(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                          const Violation& violation, CorpusEntry& entry);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_HUNT_KNOWN_SAME_SITE_H_
