// What a corpus means for one hunt.
#ifndef STAMPEDE_HUNT_KNOWN_KNOWN_FINDINGS_H_
#define STAMPEDE_HUNT_KNOWN_KNOWN_FINDINGS_H_

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "stampede/hunt/finding_groups.h"
#include "stampede/hunt/folder/corpus.h"
#include "stampede/hunt/folder/hunt_state.h"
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
    internal::IsOldFailure is_old = {};  // optional: entries that fail on a baseline do not count
  };
  explicit KnownFindings(Setup setup) : setup_(std::move(setup)) {}

  // Runs the entries in children, and calls `on_verdict` after each. Starts none after `stop`.
  absl::Status Run(const ChildLimits& limits, const std::atomic<bool>& stop,
                   const std::function<void(const CorpusVerdict&)>& on_verdict);
  // An entry that still fails stops a hunt as any other finding does. If so, takes all runs from
  // `plan` and returns true. With `allow_known`, makes the hunt continue after findings instead.
  bool Stop(HuntPlan& plan) const;

  // The groups of the hunt. With a corpus, they are split and shrunk so that they can be matched.
  std::unique_ptr<FindingGroups> NewGroups(FindingGroups::Setup setup) const;

  // Whether PutNewFirst() has matched this group with an entry whose scenario still fails.
  bool Knows(const std::string& group) const { return matched_.contains(group); }
  // Moves the groups that are not known to the front. The others get the ids of their entries.
  void PutNewFirst(std::vector<FindingGroups::Group>& groups);
  // Adds a group of the hunt to the corpus, or notes that it is known. `runs` are the
  // hunt's.
  absl::Status Add(const FindingGroups::Group& group, const SeededRuns& runs,
                   const RunExecutor& executor);

  // Whether --allow-known has accepted all findings of the group. Call after Add().
  bool Allows(const FindingGroups::Group& group) const;
  const CorpusResults& results() const { return results_; }
  // Why Run() could not store that an entry is fixed. A corpus may be read-only.
  const absl::Status& unwritten() const { return unwritten_; }

 private:
  const Setup setup_;
  std::map<std::string, CorpusEntry> known_;  // by id
  std::set<std::string> matched_;
  std::set<std::string> earlier_;  // the ids of all entries from before this hunt
  CorpusResults results_;
  absl::Status unwritten_;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_KNOWN_KNOWN_FINDINGS_H_
