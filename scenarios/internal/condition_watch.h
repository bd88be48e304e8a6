// Follows one condition through a run.
#ifndef STAMPEDE_SCENARIOS_INTERNAL_CONDITION_WATCH_H_
#define STAMPEDE_SCENARIOS_INTERNAL_CONDITION_WATCH_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/scenarios/condition.h"
#include "stampede/scenarios/internal/field_value.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

class ConditionWatch {
 public:
  // Which events count, such as `sent` and `reached`. With `again`, only those after Begin() do.
  enum class Counts : std::uint8_t { kWholeRun, kFromBegin };

  ConditionWatch(Condition condition, const Vocabulary& vocabulary, Counts counts);

  // Whether a watch must be shown the steps before Begin(), too.
  static bool CountsSteps(const Condition& condition);

  const Condition& condition() const { return *condition_; }
  // Call once after each step.
  void NoticeStep(const CheckedRun& run);
  // `changes` and `again` refer to this moment. Call it before Holds().
  void Begin(const CheckedRun& run);
  bool Holds(const CheckedRun& run);

  // Why the condition makes no sense, such as a field that does not exist; "" if it does.
  const std::string& error() const { return error_; }
  // A field that has not existed at any call of Holds(); "" if all have. With `after_not`, only one
  // whose term has held for that reason.
  std::string Unseen(bool after_not = false) const;
  // What the condition's terms are now: "r1.log.size is 2, r1 is follower".
  std::string Describe(const CheckedRun& run) const;

 private:
  using Values = std::vector<std::optional<FieldValue>>;  // by subject
  struct Memory {
    std::uint64_t events = 0;
    std::uint64_t events_before = 0;  // that do not count
    std::vector<std::uint64_t> sent;  // of `sent`: its events by sender; empty before Begin()
    Values values;                    // at Begin(), for `changes`
    bool existed = false;
  };

  std::size_t size() const { return condition_->rest.size() + 1; }
  const Condition& TermAt(std::size_t i) const {
    return i == 0 ? *condition_ : condition_->rest[i - 1];
  }
  bool TermHolds(const Condition& term, Memory& memory, const CheckedRun& run);
  bool FieldFits(const Condition& term, Memory& memory, const CheckedRun& run);
  // Tests the latest input, or a message of the type with its default values.
  bool MessageFits(const Condition& term, const CheckedRun& run, bool of_example);
  // Fails if the types lack a field of the term, or can never have its value.
  void CheckTypes(const Condition& term, const CheckedRun& run);
  void CheckReplica(const std::string& word, const CheckedRun& run);
  bool HasChanged(const Condition& term, Memory& memory, const CheckedRun& run);
  Values ValuesOf(const Condition& term, Memory& memory, const CheckedRun& run);
  void CountSentBy(NodeId sender, const Condition& term, Memory& memory,
                   const CheckedRun& run) const;
  std::string DescribeTerm(const Condition& term, const Memory& memory,
                           const CheckedRun& run) const;
  void Fail(const std::string& error);

  std::shared_ptr<const Condition> condition_;
  Vocabulary vocabulary_;
  Counts counts_;
  std::vector<Memory> memories_;  // by term
  bool has_begun_ = false;
  bool awaits_boots_ = false;
  std::string error_;
};

// Whether the fields of a message pass all tests. See CheckedRun::WriteMessage() for `name`.
bool PassesTests(const std::vector<Condition::Test>& tests, std::string_view type,
                 std::optional<MessageName> name, const CheckedRun& run);

// "r0: leader, term 1, last 3, committed 2; r1: down"
std::string DescribeReplicas(const CheckedRun& run, const Vocabulary& vocabulary);

}  // namespace stampede::internal

#endif  // STAMPEDE_SCENARIOS_INTERNAL_CONDITION_WATCH_H_
