// Makes the operations of the post-recovery check (sim/post_recovery/post_recovery_check.h): each
// type on each key. They follow from what clients have done in the run, so a scenario has the exam
// of the run that it was made from.
#ifndef STAMPEDE_HARNESS_INTERNAL_EXAMINER_H_
#define STAMPEDE_HARNESS_INTERNAL_EXAMINER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/harness/workload.h"

namespace stampede::harness {

class Examiner {
 public:
  Examiner(const WorkloadSpec& workload, std::vector<std::string> kinds, std::size_t min_tasks)
      : workload_(workload), kinds_(std::move(kinds)), min_tasks_(min_tasks) {}

  // These get all operations of the run.
  void Invoked(std::uint16_t client, const Operation& operation);
  void Answered(std::uint16_t client, const Result& result);

  // REQUIRES: the previous question has ended, and no other operation was answered since.
  Question Next(bool has_copies, Operation& question);

 private:
  struct Task {
    OperationType type{};
    std::string key = {};
    bool writes = false;  // of a transaction
  };

  void Plan();
  void Add(OperationType type, const std::string& key = "", bool writes = false);
  // What the answer to the present task lacks; "" if it will do.
  std::string Unmet(const Result& answer, bool has_copies);
  std::string UnmetOfHolder(const Result& answer);
  Operation OperationOf(const Task& task) const;
  std::int64_t NewValue() const;

  WorkloadSpec workload_;
  std::vector<std::string> kinds_;
  std::size_t min_tasks_;
  std::set<std::string> keys_;
  std::int64_t highest_value_ = 0;
  std::map<std::uint16_t, Operation> of_lock_;  // by client: its latest operation
  std::int64_t acquires_in_doubt_ = 0;
  std::int64_t token_ = 0;    // the highest that was granted
  bool is_free_ = true;       // that grant was released
  std::uint16_t holder_ = 0;  // its client
  std::uint16_t asker_ = 0;   // of the latest operation
  bool is_refused_ = false;   // the exam waits for a grant that is due
  bool holds_lock_ = false;   // the exam's latest acquire was granted
  // Of write and release: those that have succeeded in the run, but not yet after a grant to the
  // exam.
  std::set<OperationType> unproven_;
  bool was_granted_ = false;  // since the exam last went back to its acquire
  bool repeats_grants_ = false;
  int grants_ = 0;  // to the exam, that have proven nothing
  int writes_ = 0;  // that were refused since the latest grant

  std::optional<std::vector<Task>> tasks_;
  std::size_t task_ = 0;
  Operation asked_;
  std::optional<Result> answer_;              // to that
  std::map<std::string, std::int64_t> seen_;  // by key: a value or offset that the exam has got
  std::set<std::int64_t> drained_;
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_EXAMINER_H_
