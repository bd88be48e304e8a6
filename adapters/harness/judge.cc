#include "stampede/harness/judge.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/harness/internal/convergence.h"
#include "stampede/harness/internal/rule.h"
#include "stampede/invariants/internal/response_text.h"

namespace stampede::harness {
namespace {

// A count only views its name, and the checks of a part keep it while they add up their groups.
std::string_view Lasting(std::string name) {
  thread_local std::set<std::string> names;
  return *names.insert(std::move(name)).first;
}

std::unique_ptr<Rule> NewLinearizableRule(const WorkloadSpec& workload) {
  switch (workload.kind) {
    case WorkloadKind::kCounter: return NewCounterRule();
    case WorkloadKind::kSet:
    case WorkloadKind::kBroadcast: return NewSetRule();
    case WorkloadKind::kQueue: return NewQueueRule();
    case WorkloadKind::kKafka: return NewLogRule(workload);
    case WorkloadKind::kLock: return NewLockRule(workload.lease);
    case WorkloadKind::kEcho: return NewEchoRule();
    default: return NewCellsRule();
  }
}

std::unique_ptr<Rule> NewRule(const WorkloadSpec& workload, Check check,
                              const StatedGuarantees& guarantees) {
  switch (check) {
    case Check::kFailedOperations: return NewFailuresRule(workload.kind);
    case Check::kLinearizability: return NewLinearizableRule(workload);
    case Check::kConsistency:
      return HasTransactions(workload.kind) ? NewIsolationRule(workload)
                                            : NewLevelRule(workload.promise);
    case Check::kUniqueIds: return NewIdsRule();
    case Check::kEventualConsistency:
      return workload.kind == WorkloadKind::kKafka ? NewLogRule(workload)
                                                   : NewInventionsRule(workload);
    case Check::kConvergence: break;
  }
  return std::make_unique<Convergence>(workload, guarantees);
}

// Whether the answer depends on what the system holds.
bool TellsOfState(WorkloadKind workload, const Operation& operation, const Result& result) {
  if (workload == WorkloadKind::kLock) return result.value.has_value();
  if (operation.txn.has_value()) return std::ranges::any_of(*operation.txn, &TxnStep::reads);
  return FormOfAnswer(workload, operation.type).holds != AnswerForm::Holds::kNothing ||
         operation.type == OperationType::kCas;
}

// Whether a healthy system would usually let the operation succeed. `latest` is the value or token
// that was last acknowledged for its key. A cas from any other value is expected to fail.
bool IsLikelyToSucceed(const Operation& operation, std::optional<std::int64_t> latest) {
  if (operation.from.has_value()) return operation.from == latest;
  if (operation.token.has_value()) return operation.token == latest;
  return operation.type == OperationType::kAcquire || latest.has_value();
}

// Only these can show a lost update, and a store could abort them all.
constexpr std::string_view kMixedTxn = "read-write-txn";

std::string_view CountedKindOf(const Operation& operation) {
  const bool is_mixed = operation.txn.has_value() && !operation.ReadsOnly() &&
                        std::ranges::any_of(*operation.txn, &TxnStep::reads);
  return is_mixed ? kMixedTxn : EnumName(operation.type);
}

}  // namespace

bool Applies(const WorkloadSpec& workload, Check check) {
  using enum WorkloadKind;
  const WorkloadKind kind = workload.kind;
  const Promise promise = workload.promise;
  if (kind == kNone || kind == kOwn || promise == Promise::kUnchecked) return false;
  if (kind == kUniqueIds) return check == Check::kUniqueIds;
  if (HasTransactions(kind)) return check == Check::kConsistency;
  switch (check) {
    case Check::kFailedOperations: return !workload.repeats && kind != kLock && kind != kEcho;
    case Check::kLinearizability: return promise == Promise::kLinearizable;
    case Check::kConsistency:
      return HasCells(kind) && promise != Promise::kLinearizable && promise != Promise::kEventual;
    case Check::kUniqueIds: return false;
    case Check::kEventualConsistency:
    case Check::kConvergence: break;
  }
  return HasFinalReads(workload);
}

Violation WrongAnswerTo(const Asked& asked, const Moment& at, const Result& answer, Flaw flaw,
                        std::string why) {
  const std::string response = stampede::internal::ShowResponse(
      asked.call.client.ToString(), asked.operation.ToString(), answer.ToString());
  Violation violation = Finding(
      response + ", which " + flaw.what,
      {absl::StrCat(
           "it was invoked in step ", asked.at.step, " and answered in step ", at.step,
           asked.node_read.has_value() ? ", a final read of " + asked.node_read->ToString() : ""),
       std::move(why)},
      flaw.kind);
  violation.steps = {asked.at.step};
  return violation;
}

class Judge::State {
 public:
  State(const WorkloadSpec& workload, Check check, const StatedGuarantees& guarantees)
      : workload_(workload.kind), check_(check), rule_{NewRule(workload, check, guarantees)} {}

  Found Invoke(const Call& call, const Moment& at, const Operation& operation,
               std::optional<NodeId> node_read = {}) {
    Asked& asked = open_[NameOf(call)] = {call, operation, at, invoked_++, node_read};
    return rule_->Invoke(asked);
  }
  Found Answer(const Call& call, const Moment& at, const Result& result) {
    if (!IsAnswer(result.outcome)) {
      is_beyond_history_ = true;  // the clients' history has it as an answer
      aborts_ += HasTransactions(workload_) && !IsUnknown(result.outcome) ? 1U : 0;
      return Abandon(call, at, !IsUnknown(result.outcome));
    }
    const auto open = open_.extract(NameOf(call));
    if (open.empty()) return std::nullopt;
    const Asked& asked = open.mapped();
    if (!HasItsForm(workload_, asked.operation, result)) {
      if (check_ == Check::kFailedOperations || check_ == Check::kConvergence)
        return rule_->Abandon(asked, at, false);
      is_beyond_history_ = true;
      return WrongAnswerTo(asked, at, result, {"wrong-type", "does not fit its operation"},
                           "no " + std::string(EnumName(asked.operation.type)) +
                               " of the workload " + std::string(EnumName(workload_)) +
                               " is answered so");
    }
    answers_ += asked.node_read.has_value() ? 0 : 1;
    CountAnswer(asked.operation, result);
    has_observed_ = has_observed_ || TellsOfState(workload_, asked.operation, result);
    return rule_->Answer(asked, at, result);
  }
  Found Abandon(const Call& call, const Moment& at, bool has_failed) {
    const auto open = open_.extract(NameOf(call));
    if (open.empty()) return std::nullopt;
    const Asked& asked = open.mapped();
    if (has_failed && !asked.node_read.has_value()) {
      has_failed = at.latest_copy == 0 || at.latest_copy < asked.at.step;
      if (!asked.operation.ReadsOnly()) ++(has_failed ? refusals_.successes : refusals_.misses);
    }
    if (!asked.node_read.has_value()) {
      ++kinds_[CountedKindOf(asked.operation)].misses;
      ++keys_[asked.operation.key.value_or("")].answers.misses;
    }
    return rule_->Abandon(asked, at, has_failed);
  }

  // Finds out from the client's state which final read has ended in this step, and which has begun.
  Found Follow(NodeId client, const Moment& at, const FinalReads& reads) {
    const Call call{client, OperationNumber(0)};  // no operation has that number
    const std::uint64_t now = reads.open.has_value() ? reads.asked : 0;
    const std::uint64_t before = std::exchange(reading_[client], now);
    if (now == before) return std::nullopt;
    if (before != 0) {
      const bool has_restarted = reads.asked < before;
      Found found = has_restarted ? Abandon(call, at, false) : Answer(call, at, reads.latest);
      if (found.has_value()) return found;
    }
    if (Convergence* rounds = convergence()) {
      if (before == 0) rounds->BeginRound(client, at);
      // A round that was interrupted leaves `rounds` at 0.
      if (now == 0 && reads.rounds > 0) return rounds->EndRound(client, at);
    }
    if (!reads.open.has_value()) return std::nullopt;
    return Invoke(call, at, reads.open->operation, reads.open->node);
  }

  Found Dated(Found found, NodeId client, const Moment& at) const {
    if (!found.has_value()) return found;
    found->invariant = kInfoOfChecks[static_cast<std::size_t>(check_)].name;
    found->step = at.step;
    found->at = at.now;
    found->node = client;
    return found;
  }

  Rule& rule() { return *rule_.get; }
  Convergence* convergence() {
    return check_ == Check::kConvergence ? static_cast<Convergence*>(&rule()) : nullptr;
  }
  std::uint64_t judged() const {
    return rule_->Judged(answers_) + (rule_->undecided() ? 0 : aborts_);
  }
  Successes Of(std::string_view kind) const {
    return kinds_.contains(kind) ? kinds_.at(kind) : Successes();
  }
  Successes AnswersOf(const std::string& key) const {
    Successes tally = keys_.contains(key) ? keys_.at(key).answers : Successes();
    // If faults prevent nearly all answers, a key may have none by chance.
    constexpr std::uint64_t kFewAnswers = 20;
    std::uint64_t of_all_keys = 0;
    for (const auto& [name, each] : keys_) of_all_keys += name.empty() ? 0 : each.answers.successes;
    if (of_all_keys < kFewAnswers) tally.misses = 0;
    return tally;
  }
  Successes refusals() const { return refusals_; }
  bool has_observed() const { return has_observed_; }
  bool is_beyond_history() const { return is_beyond_history_ || rule_->is_beyond_history(); }

 private:
  using Name = std::pair<NodeId, OperationNumber>;
  static Name NameOf(const Call& call) { return {call.client, call.number}; }

  struct OfKey {
    Successes answers;
    std::optional<std::int64_t> latest;
  };

  void CountAnswer(const Operation& operation, const Result& result) {
    Successes& kind = kinds_[CountedKindOf(operation)];
    OfKey& key = keys_[operation.key.value_or("")];
    ++key.answers.successes;
    if (result.outcome != Outcome::kOk) {
      if (IsLikelyToSucceed(operation, key.latest)) ++kind.misses;
      return;
    }
    ++kind.successes;
    if (operation.type == OperationType::kAcquire) key.latest = result.value;
    if (HasCells(workload_) && !operation.ReadsOnly()) key.latest = operation.Written();
  }

  // Copies its rule when it is copied.
  struct OwnRule {
    explicit OwnRule(std::unique_ptr<Rule> rule) : get(std::move(rule)) {}
    OwnRule(const OwnRule& other) : get(other.get->Clone()) {}
    OwnRule& operator=(const OwnRule&) = delete;
    Rule* operator->() const { return get.get(); }
    std::unique_ptr<Rule> get;
  };

  WorkloadKind workload_;
  Check check_;
  OwnRule rule_;
  std::map<Name, Asked> open_;
  std::map<NodeId, std::uint64_t> reading_;  // by client: the number of its open final read, or 0
  std::map<std::string_view, Successes> kinds_;
  std::map<std::string, OfKey> keys_;  // "" for operations without a key
  std::uint32_t invoked_ = 0;
  std::uint64_t answers_ = 0;
  std::uint64_t aborts_ = 0;  // that clients have returned. Nobody may see their writes
  Successes refusals_;
  bool has_observed_ = false;
  bool is_beyond_history_ = false;
};

Judge::Judge() = default;
Judge::Judge(const Judge& other) {
  *this = other;
}
Judge& Judge::operator=(const Judge& other) {
  if (this != &other)
    state_ = other.state_ == nullptr ? nullptr : std::make_unique<State>(*other.state_);
  return *this;
}
Judge::~Judge() = default;

void Judge::Start(const WorkloadSpec& workload, Check check, const StatedGuarantees& guarantees) {
  state_ =
      Applies(workload, check) ? std::make_unique<State>(workload, check, guarantees) : nullptr;
}

Found Judge::Invoke(const Call& call, const Moment& at, const Operation& operation) {
  if (state_ == nullptr) return std::nullopt;
  return state_->Dated(state_->Invoke(call, at, operation), call.client, at);
}

Found Judge::Answer(const Call& call, const Moment& at, const Result& result) {
  if (state_ == nullptr) return std::nullopt;
  return state_->Dated(state_->Answer(call, at, result), call.client, at);
}

Found Judge::Abandon(const Call& call, const Moment& at) {
  if (state_ == nullptr) return std::nullopt;
  return state_->Dated(state_->Abandon(call, at, /*has_failed=*/false), call.client, at);
}

Found Judge::Fail(const Call& call, const Moment& at) {
  if (state_ == nullptr) return std::nullopt;
  return state_->Dated(state_->Abandon(call, at, /*has_failed=*/true), call.client, at);
}

void Judge::Heal(const Moment& at, const Healed& healed) {
  if (state_ != nullptr && state_->convergence() != nullptr)
    state_->convergence()->Heal(at, healed);
}

Found Judge::Follow(NodeId client, const Moment& at, const FinalReads& reads) {
  if (state_ == nullptr) return std::nullopt;
  return state_->Dated(state_->Follow(client, at, reads), client, at);
}

Found Judge::Conclude(const Moment& at) {
  if (state_ == nullptr) return std::nullopt;
  return state_->Dated(state_->rule().Conclude(at), NodeId(), at);
}

void Judge::AddGuaranteeUse(stampede::internal::GuaranteeUse& use) const {
  if (state_ != nullptr && state_->convergence() != nullptr)
    state_->convergence()->guarantees().AddTo(use);
}

bool Judge::waits() const {
  return state_ != nullptr && state_->convergence() != nullptr && state_->convergence()->waits();
}
bool Judge::undecided() const {
  return state_ != nullptr && state_->rule().undecided();
}
std::uint64_t Judge::judged() const {
  return state_ == nullptr ? 0 : state_->judged();
}
Successes Judge::refusals() const {
  return state_ == nullptr ? Successes() : state_->refusals();
}
bool Judge::has_observed() const {
  return state_ != nullptr && state_->has_observed();
}
bool Judge::is_beyond_history() const {
  return state_ != nullptr && state_->is_beyond_history();
}

std::vector<Duration> Judge::StableLatencies() const {
  if (state_ == nullptr || state_->convergence() == nullptr) return {};
  return state_->convergence()->stable_latency().latencies();
}

void Judge::CountSuccesses(WorkloadKind workload, stampede::internal::JudgedSink sink) const {
  const auto report = [&](std::string_view kind) {
    const Successes tally = state_ == nullptr ? Successes() : state_->Of(kind);
    sink(tally.AsJudged(Lasting("successful-" + std::string(kind)), /*is_required=*/true));
  };
  for (const OperationType type : TypesOf(workload)) report(EnumName(type));
  if (HasTransactions(workload)) report(kMixedTxn);

  // `progress` is content with an answer for any key, so it misses a shard that never serves.
  if (workload != WorkloadKind::kKv && workload != WorkloadKind::kKafka) return;
  for (const std::string_view drawn : kDrawnKeys) {
    const std::string key(drawn);
    const Successes tally = state_ == nullptr ? Successes() : state_->AnswersOf(key);
    sink(tally.AsJudged(Lasting("answers-for-" + key), /*is_required=*/true));
  }
}

bool AskedOfCell(const Operation& operation, linearizability::History& history,
                 linearizability::Event& asked) {
  using linearizability::Function;
  if (operation.key.has_value()) asked.key = linearizability::KeyNumber(history, *operation.key);
  if (operation.value.has_value()) {
    asked.function = Function::kWrite;
    asked.a = history.values.Number(*operation.value);
  } else if (operation.from.has_value() && operation.to.has_value()) {
    asked.function = Function::kCas;
    asked.a = history.values.Number(*operation.from);
    asked.b = history.values.Number(*operation.to);
  }
  return true;
}

void AnsweredOfCell(const Result& result, linearizability::History& history,
                    linearizability::Event& answered) {
  const bool ok = result.outcome == Outcome::kOk;
  if (answered.function == linearizability::Function::kCas) answered.done = ok;
  if (answered.function == linearizability::Function::kRead && ok && result.value.has_value())
    answered.a = history.values.Number(*result.value);
}

}  // namespace stampede::harness
