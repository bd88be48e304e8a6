// Tells findings with one violation apart by their causes and sites, without shrinking them.
#ifndef STAMPEDE_HUNT_FINDINGS_OTHER_CAUSES_H_
#define STAMPEDE_HUNT_FINDINGS_OTHER_CAUSES_H_

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "stampede/hunt/process/run_executor.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/failure_site.h"

namespace stampede::internal {

// SiteOf(), in a fork if that keeps a shared start for the next run.
FailureSite SiteKeepingStart(const ProtocolDriver& protocol, const scenario::Scenario& scenario);

// What is known about a group.
struct GroupTraits {
  std::vector<std::string> needs;  // see NeededCauses()
  std::set<std::string>
      sites;  // the signatures of its scenario, and of the runs that were shrunk to it
  std::vector<std::string> path;  // of its scenario
};

// What shows that a group explains a finding.
enum class Proof : std::uint8_t {
  kFailsWithThem,  // as kHasThem, and its run fails alike without all other causes
  kHasThem,        // its run has the group's causes, one of its sites, and much of its path
  kNone,           // the same, but the first group takes the findings that none explains
};

struct Explained {
  std::vector<std::uint64_t> groups;  // for each finding up to the first that none explains
  std::string next_site;              // of that one
  STAMPEDE_FIELDS(Explained, groups, next_site)
};
// Makes the runs again. Returns nullopt if that ends the process, or if `call` stops it.
std::optional<Explained> ExplainByGroups(std::span<const Finding* const> findings,
                                         const std::vector<GroupTraits>& groups, Proof proof,
                                         const SeededRuns& runs, const RunExecutor& executor,
                                         const CallOptions& call);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FINDINGS_OTHER_CAUSES_H_
