// Failures that are not blamed on the programs. Their runs end undecided.
#ifndef STAMPEDE_BINARIES_EXCUSES_H_
#define STAMPEDE_BINARIES_EXCUSES_H_

#include <memory>
#include <optional>

#include "stampede/binaries/protocol.h"

namespace stampede::binaries {

// `sound` is as for OpenPair().
std::optional<internal::Excuse> FindExcuse(const Violation& violation, const Startup& run,
                                           ReplicaSet sound);

// Whether a run without a violation may still have shown a bug.
bool IsUndecided(const Startup& run);

// Adds to the details what is wrong with the setup of the run, and may have caused the violation.
void AddHints(const Startup& run, Violation& violation);

// The checks `Set`, with the notes and excuses of the run, and the details of a failed claim.
template <class Set>
class WithExcuses : public Set {
 public:
  void Start(const auto& cluster, const LivenessDemand& demand) {
    run_.reset();
    failure_ = {};
    Set::Start(cluster, demand);
  }
  bool CheckAfterStep(const auto& seen) {
    if (run_ == nullptr) run_ = seen.cluster.config.startup.get();
    sound_ = seen.up;
    if (const Connectivity* links = seen.connectivity; links != nullptr) {
      sound_ = {};
      for (const NodeId id : links->running()) {
        if (links->InTouchWith(id) == links->running()) sound_.Add(id);
      }
    }
    if (Set::CheckAfterStep(seen)) return true;
    failure_ = Set::violation();
    if (failure_.details.empty() && failure_.invariant == run_->failure.claim)
      failure_.details = run_->failure.details;
    AddHints(*run_, failure_);
    return false;
  }
  const Violation& violation() const {
    return failure_.invariant.empty() ? Set::violation() : failure_;
  }
  std::optional<internal::Excuse> ExcuseFor(const Violation& failed) const {
    return run_ == nullptr ? std::nullopt : FindExcuse(failed, *run_, sound_);
  }
  bool undecided() const { return Set::undecided() || (run_ != nullptr && IsUndecided(*run_)); }
  void AddNotes(internal::RunNotes& notes) const {
    if (run_ != nullptr) notes.Add(run_->notes);
  }

 private:
  std::shared_ptr<const Startup> run_;  // null before the first step
  Violation failure_;
  ReplicaSet sound_;
};

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_EXCUSES_H_
