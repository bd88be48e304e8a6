// Splits the findings of one invariant and kind by their sites and causes, so that each can be
// matched with a corpus. See same_site.h.
#ifndef STAMPEDE_HUNT_KNOWN_GROUPS_BY_SITE_H_
#define STAMPEDE_HUNT_KNOWN_GROUPS_BY_SITE_H_

#include <atomic>
#include <string>
#include <vector>

#include "stampede/hunt/finding_groups.h"

namespace stampede::internal {

// REQUIRES: findings are shrunk with NewSameSiteRules(), or not at all.
class GroupsBySite final : public FindingGroups {
 public:
  using FindingGroups::FindingGroups;

 private:
  absl::Status AssignToGroups(const std::vector<const Finding*>& alike,
                              const std::atomic<bool>& stop, Members& members,
                              Groups& finished) override;
  std::string SignatureOfGroup(const FindingReport& report) const override;
  // The group of each of these findings, which have one handler. REQUIRES: the first is reported.
  std::vector<std::string> Sort(const std::vector<const Finding*>& alike,
                                const std::atomic<bool>& stop);
};

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_KNOWN_GROUPS_BY_SITE_H_
