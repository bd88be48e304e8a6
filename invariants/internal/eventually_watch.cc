#include "stampede/invariants/internal/eventually_watch.h"

#include <algorithm>
#include <string>
#include <utility>

#include "stampede/core/text/time_text.h"

namespace stampede::internal {

Judged EventuallyWatch::Count(bool is_on) const {
  return {name_, "runs in which it came true", has_held_ ? 1u : 0u, is_on, /*is_required=*/true};
}

std::optional<Violation> EventuallyWatch::Look(const std::optional<CalmMoment>& moment, Ask ask) {
  waits_ = false;
  if (!moment.has_value()) return std::nullopt;
  if (std::exchange(since_, moment->since) != moment->since) {
    has_held_ = is_foreseen_ = false;
    true_since_.reset();
  }
  // What holds of the nodes that are back may be trivial.
  if (!moment->all_run) {
    waits_ = !moment->is_final;
    return std::nullopt;
  }
  if (!has_held_) return Await(*moment, ask);
  return moment->exam.judges_rest && moment->exam.idles ? CheckThatItStays(*moment, ask)
                                                        : std::nullopt;
}

std::optional<Violation> EventuallyWatch::Await(const CalmMoment& moment, Ask ask) {
  const Time deadline = moment.since + moment.timeout * timeouts_;
  const bool is_over = moment.now > deadline;
  if (!is_over || !is_foreseen_) {
    at_deadline_ = ask(Duration());
    if (IsFalse(at_deadline_) && !is_over) {
      at_deadline_ = ask(deadline - moment.now);
      is_foreseen_ = true;
      waits_ = !moment.is_final && (!at_deadline_.has_value() || IsFalse(at_deadline_));
      if (waits_) return std::nullopt;
    }
  }
  has_held_ = !at_deadline_.has_value();
  std::optional<Violation> found = at_deadline_;
  if (!IsFalse(found)) return found;
  found->details.insert(found->details.begin(), found->summary);
  found->details.push_back("the last fault ended at " + ShowMilliseconds(moment.since));
  if (!is_over) found->details.emplace_back("nothing will ever happen any more");
  if (found->kind.empty()) found->kind = kDeadlineKind;
  found->summary = "the condition did not become true within " + std::to_string(timeouts_) +
                   " timeouts after healing";
  return found;
}

// The clients' last operations may have come after the condition first held. Their effects get
// the same time as those of faults.
std::optional<Violation> EventuallyWatch::CheckThatItStays(const CalmMoment& moment, Ask ask) {
  examined_since_ = examined_since_.value_or(moment.now);
  const Time deadline = *examined_since_ + moment.timeout * timeouts_;
  std::optional<Violation> found =
      ask(moment.is_final ? std::max(deadline - moment.now, Duration()) : Duration());
  if (!found.has_value()) {
    true_since_ = true_since_.value_or(moment.now);
    waits_ = !moment.is_final && moment.now < *true_since_ + moment.timeout * kTimeoutsOfRest;
    return std::nullopt;
  }
  if (!IsFalse(found)) return found;
  true_since_.reset();
  waits_ = true;
  if (!moment.is_final && moment.now <= deadline) return std::nullopt;
  found->details.insert(found->details.begin(), found->summary);
  found->details.push_back(
      "the post-recovery check found this; if the system is right to do so, disable " +
      std::string(DisplayNameOfCheck(kExamRestName)));
  found->summary = "the condition became true after healing, but does not stay true";
  if (found->kind.empty()) found->kind = kExamRestName;
  return found;
}

}  // namespace stampede::internal
