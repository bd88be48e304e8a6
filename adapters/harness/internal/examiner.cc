#include "stampede/harness/internal/examiner.h"

#include <algorithm>
#include <utility>

#include "stampede/harness/final_reads.h"

namespace stampede::harness {

using enum OperationType;

void Examiner::Invoked(std::uint16_t client, const Operation& operation) {
  constexpr std::size_t kMostKeys = 64;
  const auto note = [this](const std::string& key) {
    if (keys_.size() < kMostKeys) keys_.insert(key);
  };
  if (operation.type == kOwn) return;
  asker_ = client;
  if (operation.key.has_value()) note(*operation.key);
  highest_value_ = std::max(highest_value_, operation.Written().value_or(0));
  if (workload_.kind == WorkloadKind::kLock) of_lock_[client] = operation;
  if (operation.type == kAcquire) ++acquires_in_doubt_;
  if (!operation.txn.has_value()) return;
  for (const TxnStep& step : *operation.txn) {
    note(step.key);
    highest_value_ = std::max(highest_value_, step.value.value_or(0));
  }
}

void Examiner::Answered(std::uint16_t client, const Result& result) {
  if (tasks_.has_value()) answer_ = result;
  const auto latest = of_lock_.find(client);
  if (latest == of_lock_.end() || !IsAnswer(result.outcome)) return;
  const Operation& operation = latest->second;
  if (operation.type == kAcquire) --acquires_in_doubt_;
  if (result.outcome != Outcome::kOk) return;
  if (operation.type != kAcquire && !tasks_.has_value()) unproven_.insert(operation.type);
  if (operation.type == kRelease && operation.token == token_) is_free_ = true;
  if (operation.type != kAcquire || result.value < token_) return;
  token_ = result.value.value_or(0);
  holder_ = client;
  is_free_ = false;
}

void Examiner::Add(OperationType type, const std::string& key, bool writes) {
  if (kinds_.empty() || std::ranges::count(kinds_, EnumName(type)) > 0)
    tasks_->push_back({type, key, writes});
}

// A first read shows what the idle time has done, and a last one what the write has. Under the
// promise `eventual` the final reads follow.
void Examiner::Plan() {
  tasks_.emplace();
  // A system with keys of its own may not know the drawn ones.
  if (keys_.empty() || std::ranges::count(kDrawnKeys, *keys_.begin()) > 0)
    keys_.insert(kDrawnKeys.begin(), kDrawnKeys.end());
  const WorkloadKind kind = workload_.kind;
  if (kind != WorkloadKind::kKv && kind != WorkloadKind::kKafka && !HasTransactions(kind))
    keys_ = {""};
  for (const std::string& key : keys_) {
    if (HasTransactions(kind)) {
      for (const bool writes : {true, false}) Add(kTxn, key, writes);
    } else if (kind == WorkloadKind::kLock) {
      if (!is_free_) Add(kRelease);
      for (const OperationType type : {kAcquire, kWrite, kRelease}) Add(type);
    } else if (kind == WorkloadKind::kKv) {
      for (const OperationType type : {kRead, kCas, kWrite}) Add(type, key);
    } else {
      for (const OperationType type : TypesOf(kind)) Add(type, key);
    }
    if (!TypesOf(kind).empty() && TypesOf(kind).front() == kRead && !HasFinalReads(workload_))
      Add(kRead, key);
  }
  const std::vector<Task> round = *tasks_;
  while (!round.empty() && tasks_->size() < min_tasks_)
    tasks_->insert(tasks_->end(), round.begin(), round.end());
  std::erase_if(unproven_, [this](OperationType type) {
    return std::ranges::count(*tasks_, type, &Task::type) == 0;
  });
}

Question Examiner::Next(bool has_copies, Operation& question) {
  // The declared lease is the least: that on the fastest clock. The slowest takes four times as
  // long, and a server adds a margin.
  constexpr std::int64_t kLeases = 5;
  Question next{.is = Question::Is::kNew};
  if (!tasks_.has_value()) {
    Plan();
  } else if (const std::optional<Result> answer = std::exchange(answer_, std::nullopt);
             !answer.has_value() || !IsAnswer(answer->outcome)) {
    next = {.is = Question::Is::kAgain,
            .lease = workload_.lease * kLeases,
            .unmet = asked_.ToString() + " gets no answer"};
  } else if (std::string unmet = Unmet(*answer, has_copies); !unmet.empty()) {
    next = {
        .is = Question::Is::kAgain, .lease = workload_.lease * kLeases, .unmet = std::move(unmet)};
    // A release may be refused for a while too, so the two take turns.
    if (asked_.type == kRelease) {
      ++task_;
    } else if (asked_.type == kAcquire && !is_free_ && task_ > 0) {
      --task_;
    }
  } else if (asked_.type != kDequeue || !answer->value.has_value()) {
    ++task_;
  }
  // Only an offset that exists can be committed, and only a token that was granted be used.
  const auto is_pointless = [this](const Task& task) {
    if (task.type == kCommitOffsets) return !seen_.contains(task.key);
    if (workload_.kind != WorkloadKind::kLock) return false;
    // A lease may end during a slow write, and a write may unlock. So the release comes first.
    if (task.type == kWrite && repeats_grants_ && !unproven_.contains(kWrite)) return true;
    return task.type != kAcquire && is_free_;
  };
  while (task_ < tasks_->size() && is_pointless((*tasks_)[task_])) ++task_;
  // A lease may end early by chance, or a copy of an old request take the lock, but not each time.
  if (task_ == tasks_->size() && std::exchange(was_granted_, false) && !unproven_.empty()) {
    constexpr int kMostGrants = 8;
    if (++grants_ == kMostGrants) {
      return {
          .is = Question::Is::kFailed,
          .lease = workload_.lease,
          .unmet =
              std::string(unproven_.contains(kWrite) ? "each write" : "each release") +
              " is refused, although the lock has just been granted and earlier ones succeeded"};
    }
    repeats_grants_ = true;
    task_ = static_cast<std::size_t>(std::ranges::find(*tasks_, kAcquire, &Task::type) -
                                     tasks_->begin());
  }
  if (task_ == tasks_->size()) return {};
  question = asked_ = OperationOf((*tasks_)[task_]);
  next.owes_writes = HasCells(workload_.kind) && HasFinalReads(workload_);
  return next;
}

std::string Examiner::Unmet(const Result& answer, bool has_copies) {
  if (answer.value.has_value() && (asked_.type == kRead || asked_.type == kSend))
    seen_[(*tasks_)[task_].key] = *answer.value;
  if (asked_.type == kDequeue && answer.value.has_value() && !drained_.insert(*answer.value).second)
    return "the queue never drains: it still gives " + std::to_string(*answer.value);
  if (holds_lock_ && asked_.type != kAcquire) return UnmetOfHolder(answer);
  if (asked_.type == kAcquire) {
    holds_lock_ = answer.outcome == Outcome::kOk;
    was_granted_ = was_granted_ || holds_lock_;
    writes_ = 0;
    // Without a lease, a grant holds for ever if nobody knows of it, or only its holder may
    // release.
    const bool has_released = is_free_ || (holder_ == asker_ && task_ > 0);
    const bool may_be_held =
        !has_released || acquires_in_doubt_ > 0 || has_copies || workload_.repeats;
    is_refused_ = answer.outcome != Outcome::kOk && (workload_.lease > Duration() || !may_be_held);
  }
  if (!is_refused_) return "";
  return workload_.lease > Duration()
             ? "the lock is never granted again, although each lease has ended long ago"
             : "the lock is never granted again, although its last holder has released it";
}

// The resource may hear of a grant later than the client, so each grant gets one more write.
std::string Examiner::UnmetOfHolder(const Result& answer) {
  holds_lock_ = asked_.type != kRelease;
  if (answer.outcome == Outcome::kOk && unproven_.erase(asked_.type) > 0) grants_ = 0;
  const bool asks_again =
      asked_.type == kWrite && unproven_.contains(kWrite) && writes_++ < grants_;
  return asks_again ? asked_.ToString() + " is refused, although the lock was granted" : "";
}

// Higher than all before, so that a register that keeps its highest value takes it.
std::int64_t Examiner::NewValue() const {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(highest_value_) + 1);
}

Operation Examiner::OperationOf(const Task& task) const {
  const auto seen = seen_.find(task.key);
  const std::int64_t known = seen == seen_.end() ? 0 : seen->second;
  Operation operation = DrawOperationOf(workload_.kind, task.type, 0, 1, 0, 1);
  if (operation.key.has_value()) operation.key = task.key;
  for (auto* written :
       {&operation.value, &operation.to, &operation.element, &operation.message, &operation.msg}) {
    if (written->has_value()) *written = NewValue();
  }
  if (operation.from.has_value()) operation.from = known;
  if (operation.token.has_value()) operation.token = token_;
  if (operation.keys.has_value()) operation.keys = {task.key};
  if (operation.offsets.has_value())
    operation.offsets = Offsets{{task.key, task.type == kPoll ? 0 : known}};
  if (!operation.txn.has_value()) return operation;
  operation.txn = {{.key = task.key}};
  const bool appends = workload_.kind == WorkloadKind::kTxnListAppend;
  if (task.writes) {
    operation.txn->push_back(
        {appends ? TxnStep::Type::kAppend : TxnStep::Type::kWrite, task.key, NewValue()});
  }
  return operation;
}

}  // namespace stampede::harness
