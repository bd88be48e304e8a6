// The post-recovery check: what a run must show after it has first recovered. docs/liveness.md
// describes it.
//
//   1. The cluster idles. Its terms must rest, and replicas that agree must go on agreeing.
//   2. One client asks for each type of operation on each key, until it has all answers. It asks
//      every node (roll_call.h), and each request is alone in a quiet cluster (lone_requests.h).
//   3. The cluster recovers once more.
#ifndef STAMPEDE_SIM_POST_RECOVERY_POST_RECOVERY_CHECK_H_
#define STAMPEDE_SIM_POST_RECOVERY_POST_RECOVERY_CHECK_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "stampede/core/contract/guarantees.h"
#include "stampede/core/contract/judged.h"
#include "stampede/core/contract/violation.h"
#include "stampede/sim/run_notes.h"
#include "stampede/sim/run_options.h"

namespace stampede {

class AnyChecks;
class AnyWorld;

class PostRecoveryCheck {
 public:
  PostRecoveryCheck();
  PostRecoveryCheck(const PostRecoveryCheck&);
  PostRecoveryCheck& operator=(const PostRecoveryCheck&);
  ~PostRecoveryCheck();

  void Start(const ExamOptions& options);
  bool is_due() const { return stage_ == Stage::kDue; }
  bool is_under_way() const { return stage_ == Stage::kUnderWay; }

  // Returns false if the protocol promises nothing under the faults that last, or there is nothing
  // to examine. REQUIRES: is_due(), and the run has healed.
  bool Begin(AnyWorld& world, AnyChecks& checks);
  // REQUIRES for these two: is_under_way(). The first comes between a step and its checks. The
  // second comes after the step's effects have left or, with `is_quiet`, when no event is left.
  void BeforeChecks(const AnyWorld& world, AnyChecks& checks) const;
  std::optional<Violation> GoOn(AnyWorld& world, AnyChecks& checks, bool is_quiet);

  // No event is left. Returns a violation if that is because a request has got no reply.
  std::optional<Violation> CheckSilence(AnyWorld& world, AnyChecks& checks);

  void Count(internal::JudgedSink sink) const;
  void AddGuaranteeUse(internal::GuaranteeUse& use) const;
  // Whether it was held.
  void AddNotes(internal::RunNotes& notes) const;

 private:
  enum class Stage : std::uint8_t { kNone, kDue, kUnderWay };
  class Sitting;

  Stage stage_ = Stage::kNone;
  bool was_demanded_ = false;
  std::vector<Sitting> sitting_;  // at most one. A vector copies it without showing its type here
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_POST_RECOVERY_POST_RECOVERY_CHECK_H_
