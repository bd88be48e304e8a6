// Searches the history of a run for an order that explains it, while the history grows.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_RUN_SEARCH_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_RUN_SEARCH_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede::linearizability {

// Where one answer takes a long search, the search puts off that answer and all later ones. It
// decides them with the offline search of `check`, which looks ahead, each time that the history
// has doubled and at the end of the run.
//
// The search forgets the past of an object that is only read and written, with no value written
// twice. That changes no verdict, and keeps memory constant however long the run is. The past of
// any other object stays, so a very long run of it ends as kUnknown.
class RunSearch {
 public:
  // A client and the number of its operation.
  using Name = std::pair<std::uint64_t, std::uint64_t>;

  // Forgets nothing before the history has `forget_at` events. REQUIRES: IsCheckedOnline(model).
  // Puts off an answer that takes more than `patience` configurations; with 0, every answer.
  explicit RunSearch(ModelKind model, std::size_t forget_at = 1 << 15,
                     std::uint64_t patience = 20'000);
  // The checker of a copy would look at the original's history.
  RunSearch(const RunSearch&) = delete;
  RunSearch& operator=(const RunSearch&) = delete;
  ~RunSearch();

  // Resets to an empty history, and keeps the memory.
  void Start();

  ModelKind model() const { return model_; }
  // The tables that events refer to. Each Answer() may renumber values and operations.
  History& history() { return history_; }

  Verdict Invoke(const Name& name, Event invocation, std::size_t origin);
  // Takes an operation off the open ones and returns its invocation, or nullopt if it is not open.
  // Unless Answer() follows at once, the operation is abandoned.
  std::optional<Event> Close(const Name& name);
  // `origin` is the caller's number for the event.
  Verdict Answer(const Event& answer, std::size_t origin);

  // Whether kOk has meant "not decided yet" since some answer.
  bool has_put_off() const { return put_off_; }
  // Decides the answers that were put off.
  Verdict Decide();

  // The origin of the answer that no order explains. REQUIRES: the last verdict was kViolation.
  std::size_t violation() const { return origins_[violation_]; }
  // The origins of a few answers that no order explains together. Empty if the history is too long
  // to tell. REQUIRES: the last verdict was kViolation.
  std::vector<std::size_t> Conflict() const;
  // See ExpectedValues(). REQUIRES: the last verdict was kViolation.
  std::string Expected() const;

 private:
  struct Open {
    Name name;
    std::size_t invocation;  // an index into the events
  };

  Verdict Check(const Event& event, std::size_t origin);
  Verdict CheckOnline();
  Verdict Note(const Finding& finding);
  std::vector<bool> SettledOperations() const;
  Verdict Forget();

  const ModelKind model_;
  const std::size_t first_forget_at_;
  const std::uint64_t patience_;
  History history_;
  HistoryChecker checker_;
  std::vector<std::size_t> origins_;  // by event
  std::vector<Open> open_;
  std::uint32_t operations_ = 0;
  std::size_t forget_at_ = 0;
  bool forgot_ = false;
  bool put_off_ = false;
  bool is_hard_ = false;  // checker_ is stuck at some answer
  bool gave_up_ = false;
  std::size_t decide_at_ = 0;  // events
  std::uint32_t violation_ = 0;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_RUN_SEARCH_H_
