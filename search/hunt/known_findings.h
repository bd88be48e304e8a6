// What a corpus means for one hunt.
#ifndef STAMPEDE_HUNT_KNOWN_FINDINGS_H_
#define STAMPEDE_HUNT_KNOWN_FINDINGS_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/hunt/finding_groups.h"
#include "stampede/hunt/folder/corpus.h"
#include "stampede/hunt/runs/hunt.h"

namespace stampede {

// Whether the entry still violates an invariant, its own or another.
inline bool StillFails(const CorpusVerdict& verdict) {
  return verdict.fails || !verdict.violation.empty();
}

// A hunt runs the entries of its corpus first, and adds its own findings at the end.
class KnownFindings {
 public:
  struct Setup {
    std::string corpus;                        // its folder; empty: no finding is known or kept
    const ProtocolDriver* protocol = nullptr;  // must outlive this object
    std::string defect;                        // entries with another defect are passed over
    bool allow_known = false;                  // known findings do not count as violations
  };
  explicit KnownFindings(Setup setup) : setup_(std::move(setup)) {}

  // Runs the entries in children, and calls `on_verdict` after each. Starts none after `stop`.
  absl::Status Run(const ChildLimits& limits, const std::atomic<bool>& stop,
                   const std::function<void(const CorpusVerdict&)>& on_verdict);
  // An entry that still fails stops a hunt as any other finding does. If so, takes all runs from
  // `plan` and returns true.
  bool Stop(HuntPlan& plan) const;

  // Whether Run() has run an entry of this group.
  bool Knows(const std::string& group) const { return known_.contains(group); }
  // Moves the groups that are not known to the front. The others get the ids of their entries.
  void PutNewFirst(std::vector<FindingGroups::Group>& groups) const;
  // Counts a group of the hunt, and adds it to the corpus if it was shrunk completely.
  absl::Status Add(const FindingGroups::Group& group);

  // How many violations count, if the hunt's own runs had `found`. Call after Add().
  std::uint64_t Violations(std::uint64_t found) const;
  std::uint64_t entries_run() const { return known_.size(); }
  const std::vector<CorpusVerdict>& failing() const { return failing_; }

 private:
  const Setup setup_;
  std::map<std::string, CorpusEntry> known_;  // by id
  std::vector<CorpusVerdict> failing_;
  std::uint64_t new_findings_ = 0;  // findings in groups that are not known
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_KNOWN_FINDINGS_H_
