#include "stampede/harness/workload.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>

#include "stampede/core/keyed_random.h"
#include "stampede/harness/internal/examiner.h"
#include "stampede/harness/internal/value_choice.h"

namespace stampede::harness {
namespace {

// Which of an operation's optional fields are set, as bits.
std::uint32_t PresentFields(const Operation& operation) {
  return operation.CallWithFields([](OperationType, const auto&... field) {
    std::uint32_t bits = 0;
    ((bits = bits << 1 | std::uint32_t{field.has_value()}), ...);
    return bits;
  });
}

void Remember(std::vector<std::int64_t>& recent, std::int64_t number) {
  constexpr std::size_t kMost = 4;
  std::erase(recent, number);
  if (recent.size() == kMost) recent.erase(recent.begin());
  recent.push_back(number);
}

// Mostly the latest. REQUIRES: there is one.
std::int64_t PickRecent(std::uint64_t draw, const std::vector<std::int64_t>& recent) {
  if (Chance(SubKey(draw, "latest"), kMillion * 3 / 4)) return recent.back();
  return recent[Below(SubKey(draw, "recent"), recent.size())];
}

// The last digits name the client: 42 is of the fourth operation of c2.
std::int64_t UniqueValue(std::uint16_t clients, std::uint16_t client, std::uint64_t number) {
  return static_cast<std::int64_t>(number * (clients <= 10 ? 10 : 1000) + client);
}

TxnStep::Type WriteOf(WorkloadKind workload) {
  return workload == WorkloadKind::kTxnListAppend ? TxnStep::Type::kAppend : TxnStep::Type::kWrite;
}

// Up to four steps. Each run has its own share of reads, and two or three keys.
Txn DrawTxn(WorkloadKind workload, std::uint64_t salt, std::uint64_t draw) {
  const std::uint64_t keys = 2 + Below(SubKey(salt, "keys"), kDrawnKeys.size() - 1);
  const std::uint64_t reads_in_six = 2 + Below(SubKey(salt, "reads"), 3);
  Txn txn(1 + Below(draw, 4));
  for (TxnStep& step : txn) {
    draw = Draw(draw, 1);
    step.key = kDrawnKeys[Below(SubKey(draw, "key"), keys)];
    if (Below(SubKey(draw, "type"), 6) >= reads_in_six) step.type = WriteOf(workload);
  }
  return txn;
}

// Whether the answer repeats the steps, and its reads have what the workload holds.
bool Answers(WorkloadKind workload, const Txn& asked, const Txn& answer) {
  return std::ranges::equal(asked, answer, [workload](const TxnStep& step, const TxnStep& done) {
    if (!step.reads()) return step == done;
    return done.reads() && done.key == step.key &&
           (workload == WorkloadKind::kTxnListAppend ? !done.value.has_value() : done.list.empty());
  });
}

}  // namespace

bool Supports(WorkloadKind workload, Promise promise) {
  if (promise == Promise::kLinearizable || promise == Promise::kUnchecked) return true;
  if (HasTransactions(workload) && promise == Promise::kCausal) return true;
  if (HasTransactions(workload) != (promise > Promise::kUnchecked)) return false;
  if (HasCells(workload) || HasTransactions(workload) || workload == WorkloadKind::kNone)
    return true;
  return promise == Promise::kEventual && workload != WorkloadKind::kLock &&
         workload != WorkloadKind::kOwn && workload != WorkloadKind::kEcho;
}

bool AllowsSabotage(const WorkloadSpec& workload, Sabotage sabotage) {
  using enum WorkloadKind;
  using enum Promise;
  const auto is = [](auto value, auto... among) { return ((value == among) || ...); };
  const WorkloadKind kind = workload.kind;
  const Promise promise = workload.promise;
  // Only invariants of the user's own can notice anything.
  if (promise == kUnchecked) return false;
  const bool allows_any_written_value = kind == kTxnRwRegister && promise == kReadUncommitted;
  switch (sabotage) {
    case Sabotage::kStale:
      // An id or an element of a queue that comes again is no old state, but a wrong one.
      if (promise == kEventual) return !is(kind, kUniqueIds, kQueue);
      return kind == kEcho || is(promise, kReadUncommitted, kReadCommitted, kReadAtomic,
                                 kRepeatableRead, kSnapshotIsolation, kSerializable);
    case Sabotage::kTwice:
      return is(kind, kSet, kBroadcast, kUniqueIds, kLock, kEcho) || allows_any_written_value ||
             (HasCells(kind) && promise == kEventual) ||
             (kind == kRegister && promise == kReadYourWrites);
    case Sabotage::kForgets: return kind == kRegister && promise == kMonotonic;
    case Sabotage::kWrongOperation: return kind == kUniqueIds;  // there is no other
    case Sabotage::kSplits: return allows_any_written_value;
    default: return false;
  }
}

absl::StatusOr<WorkloadSpec> ParseWorkload(std::string_view name) {
  if (const auto kind = ParseEnum<WorkloadKind>(name)) return WorkloadSpec{*kind};
  if (name == "lin-kv") return WorkloadSpec{WorkloadKind::kKv};
  if (name == "g-counter") return WorkloadSpec{WorkloadKind::kCounter, Promise::kEventual};
  if (name == "g-set") return WorkloadSpec{WorkloadKind::kSet, Promise::kEventual};
  std::string names;
  for (const std::string_view known : EnumNames(WorkloadKind{})) names.append(known).append(", ");
  return absl::InvalidArgumentError("expected one of " + names +
                                    "lin-kv, g-counter, g-set, found \"" + std::string(name) + '"');
}

absl::Status Validate(const WorkloadSpec& workload) {
  const std::string name = "the workload " + std::string(EnumName(workload.kind));
  if (workload.lease < Duration()) return absl::InvalidArgumentError("a lease cannot be negative");
  if (workload.lease > Duration() && workload.kind != WorkloadKind::kLock)
    return absl::InvalidArgumentError(name + " has no lease: only the workload lock has one");
  if (workload.at_most_once && workload.repeats)
    return absl::InvalidArgumentError("clients that repeat requests cannot promise at_most_once");
  const bool may_repeat = workload.promise == Promise::kLinearizable ||
                          workload.promise == Promise::kEventual ||
                          workload.promise == Promise::kUnchecked;
  if (workload.repeats_values && (!HasCells(workload.kind) || !may_repeat)) {
    return absl::InvalidArgumentError(
        "values can repeat only in the workloads register and kv, if they are linearizable or "
        "eventual");
  }
  if (Supports(workload.kind, workload.promise)) return absl::OkStatus();
  std::string promises;
  for (std::size_t i = 0; i < EnumCount<Promise>(); ++i) {
    if (!Supports(workload.kind, static_cast<Promise>(i))) continue;
    promises.append(promises.empty() ? "" : ", ").append(EnumName(static_cast<Promise>(i)));
  }
  return absl::InvalidArgumentError(
      name + " has no promise " + std::string(EnumName(workload.promise)) + "; it has " + promises);
}

// --- Operations and answers ----------------------------------------------------------------------

Operation DrawOperationOf(WorkloadKind workload, OperationType type, std::uint64_t salt,
                          std::uint16_t clients, std::uint16_t client, std::uint64_t index) {
  using enum OperationType;
  const std::uint64_t own = Draw(SubKey(salt, "operation"), client);
  const auto value_of = [&](std::uint64_t number) { return UniqueValue(clients, client, number); };
  const auto key_of = [&](std::uint64_t number) {
    const std::uint64_t keys = 1 + Below(SubKey(salt, "keys"), kDrawnKeys.size());
    return std::string(kDrawnKeys[Below(Draw(SubKey(own, "key"), number), keys)]);
  };
  // One key, and sometimes a second.
  const auto logs = [&] {
    Offsets offsets = {{key_of(2 * index), 0}};
    if (Chance(Draw(own, index), kMillion / 3)) offsets.emplace(key_of(2 * index + 1), 0);
    return offsets;
  };
  Operation operation{type};
  // A client stays with a key for a while, so that its cas often names the value that is there.
  if (workload == WorkloadKind::kKv) operation.key = key_of(index / 8);
  switch (type) {
    case kWrite:
    case kRelease:
      workload == WorkloadKind::kLock ? operation.token = 0 : operation.value = value_of(index);
      break;
    case kCas:
      operation.from = value_of(index - std::min(index, 1 + Below(Draw(own, index), 2)));
      operation.to = value_of(index);
      break;
    case kAdd:
      if (workload == WorkloadKind::kSet) operation.element = value_of(index);
      if (workload == WorkloadKind::kCounter) operation.delta = Between(Draw(own, index), 1, 3);
      break;
    case kBroadcast: operation.message = value_of(index); break;
    case kEcho:
    case kEnqueue: operation.value = value_of(index); break;
    case kSend:
      operation.key = key_of(2 * index);
      operation.msg = value_of(index);
      break;
    case kPoll:
    case kCommitOffsets: operation.offsets = logs(); break;
    case kListCommittedOffsets:
      operation.keys.emplace();
      for (const auto& [key, offset] : logs()) operation.keys->push_back(key);
      break;
    case kTxn: {
      std::uint64_t number = 10 * index;
      for (TxnStep& step : operation.txn.emplace(DrawTxn(workload, salt, Draw(own, index)))) {
        if (!step.reads()) step.value = value_of(++number);
      }
      break;
    }
    default: break;
  }
  return operation;
}

Operation DrawOperationOf(WorkloadKind workload, std::uint64_t salt, std::uint16_t clients,
                          std::uint16_t client, std::uint64_t index) {
  const std::span<const OperationType> types = TypesOf(workload);
  if (types.empty()) return {};
  const std::uint64_t draw = Draw(Draw(SubKey(salt, "type"), client), index);
  return DrawOperationOf(workload, types[Below(draw, types.size())], salt, clients, client, index);
}

Operation WithValuesOf(Operation operation, std::uint16_t clients, std::uint16_t client,
                       std::uint64_t index) {
  for (auto* const written :
       {&operation.value, &operation.to, &operation.element, &operation.message, &operation.msg}) {
    if (written->has_value()) *written = UniqueValue(clients, client, index);
  }
  if (!operation.txn.has_value()) return operation;
  std::uint64_t number = 100 * index;
  for (TxnStep& step : *operation.txn) {
    if (!step.reads()) step.value = UniqueValue(clients, client, ++number);
  }
  return operation;
}

absl::Status CheckFields(WorkloadKind workload, const Operation& operation) {
  const std::string name(EnumName(workload));
  const bool is_own = workload == WorkloadKind::kOwn && operation.type == OperationType::kOwn;
  if (!is_own && std::ranges::count(TypesOf(workload), operation.type) == 0) {
    return absl::InvalidArgumentError("the workload " + name + " has no operation " +
                                      std::string(EnumName(operation.type)));
  }
  const Operation usual = is_own ? Operation{.type = operation.type, .name = "push", .json = "{}"}
                                 : DrawOperationOf(workload, operation.type, 0, 1, 0, 1);
  for (const TxnStep& step : operation.txn.value_or(Txn())) {
    const bool fits = step.reads() ? !step.value.has_value()
                                   : step.value.has_value() && step.type == WriteOf(workload);
    if (fits) continue;
    return absl::InvalidArgumentError(
        "in the workload " + name + R"( a step is ["r", KEY, null] or [")" +
        std::string(EnumName(WriteOf(workload))) + R"(", KEY, NUMBER])");
  }
  if (PresentFields(operation) == PresentFields(usual)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "in the workload " + name + " this operation has the keys of " +
      internal::WrittenAsText([&](internal::ValueWriter& out) { usual.WriteData(out); }));
}

AnswerForm FormOfAnswer(WorkloadKind workload, OperationType type) {
  using enum OperationType;
  using Holds = AnswerForm::Holds;
  switch (type) {
    case kRead:
      if (HasCells(workload)) return {Holds::kValue, Outcome::kKeyDoesNotExist};
      return {workload == WorkloadKind::kCounter ? Holds::kValue : Holds::kElements};
    case kCas: return {Holds::kNothing, Outcome::kKeyDoesNotExist, true};
    case kWrite:
    case kRelease: return {.may_be_refused = workload == WorkloadKind::kLock};
    case kAcquire: return {.holds = Holds::kValue, .may_be_refused = true};
    case kDequeue: return {Holds::kValue, Outcome::kEmpty};
    case kEcho:
    case kSend: return {Holds::kValue};
    case kPoll: return {Holds::kMsgs};
    case kListCommittedOffsets: return {Holds::kOffsets};
    case kTxn: return {Holds::kTxn};
    case kGenerate:
    case kOwn: return {Holds::kValueOrJson};
    default: return {};
  }
}

bool HasItsForm(WorkloadKind workload, const Operation& operation, const Result& result) {
  if (operation.type == OperationType::kOwn) return true;
  const AnswerForm form = FormOfAnswer(workload, operation.type);
  if (result.outcome != Outcome::kOk) {
    return result.outcome == form.if_absent ||
           (result.outcome == Outcome::kPreconditionFailed && form.may_be_refused);
  }
  switch (form.holds) {
    // Some nodes answer a write with its value.
    case AnswerForm::Holds::kNothing: return true;
    // Others leave the value out if there is none.
    case AnswerForm::Holds::kValue: return result.value.has_value() || form.if_absent.has_value();
    case AnswerForm::Holds::kElements: return result.elements.has_value();
    case AnswerForm::Holds::kMsgs: return result.msgs.has_value();
    case AnswerForm::Holds::kOffsets: return result.offsets.has_value();
    case AnswerForm::Holds::kTxn:
      return result.txn.has_value() &&
             Answers(workload, operation.txn.value_or(Txn()), *result.txn);
    case AnswerForm::Holds::kValueOrJson: break;
  }
  return result.value.has_value() || result.json.has_value();
}

// --- Aiming --------------------------------------------------------------------------------------

struct Aim::Configured {
  ValueChoice values;
  std::optional<Examiner> examiner;
};

Aim::Aim() = default;
Aim::Aim(const Aim&) = default;
Aim& Aim::operator=(const Aim&) = default;
Aim::~Aim() = default;

void Aim::Configure(const WorkloadSpec& workload, const AimOptions& options) {
  configured_ = {{ValueChoice(workload, options, key_), std::nullopt}};
  if (options.examines)
    configured_.front().examiner.emplace(workload, options.examined_kinds, options.min_questions);
}

Question Aim::Examine(bool has_copies, Operation& question) {
  for (Configured& configured : configured_) {
    if (configured.examiner.has_value()) return configured.examiner->Next(has_copies, question);
  }
  return {};
}

void Aim::Start(WorkloadKind workload, std::uint64_t key, bool aims) {
  *this = Aim();
  key_ = key;
  if (workload == WorkloadKind::kKafka || workload == WorkloadKind::kLock ||
      workload == WorkloadKind::kTxnListAppend || (workload == WorkloadKind::kKv && aims))
    workload_ = workload;
}

void Aim::Point(std::uint16_t client, std::uint64_t index, Operation& operation) const {
  const std::uint64_t draw = Draw(Draw(key_, client), index);
  for (const Configured& configured : configured_) configured.values.ChooseValue(draw, operation);
  if (workload_ == WorkloadKind::kKv) PointAtCell(draw, operation);
  for (const Configured& configured : configured_) configured.values.SpareChecker(operation);
  if (workload_ == WorkloadKind::kKafka) PointAtLog(draw, operation);
  if (workload_ == WorkloadKind::kLock) PointAtLock(draw, client, operation);
  if (workload_ != WorkloadKind::kTxnListAppend || !operation.txn.has_value()) return;
  constexpr std::uint64_t kInvocationsOfAKey = 40;
  for (TxnStep& step : *operation.txn) {
    const auto place = std::ranges::find(kDrawnKeys, step.key) - kDrawnKeys.begin();
    step.key = "k" + std::to_string(invocations_ / kInvocationsOfAKey * kDrawnKeys.size() +
                                    static_cast<std::uint64_t>(place));
  }
}

void Aim::PointAtCell(std::uint64_t draw, Operation& operation) const {
  if (hot_key_.has_value() && Chance(SubKey(draw, "key"), kMillion / 3)) operation.key = hot_key_;
  if (operation.type != OperationType::kCas) return;
  const std::string key = operation.key.value_or("");
  const auto under_way = under_way_.find(key);
  const auto seen = seen_.find(key);
  if (under_way != under_way_.end() &&
      (seen == seen_.end() || Chance(SubKey(draw, "under way"), kMillion / 8))) {
    operation.from = under_way->second;
  } else if (seen != seen_.end()) {
    operation.from = PickRecent(draw, seen->second);
  }
}

void Aim::PointAtLog(std::uint64_t draw, Operation& operation) const {
  if (!operation.offsets.has_value()) return;
  const bool commits = operation.type == OperationType::kCommitOffsets;
  Offsets aimed;
  for (const auto& [key, drawn] : *operation.offsets) {
    const auto seen = seen_.find(key);
    draw = Draw(draw, 1);
    if (seen == seen_.end()) {
      if (!commits) aimed[key] = drawn;
      continue;
    }
    std::int64_t& offset = aimed[key] = seen->second[Below(draw, seen->second.size())];
    if (commits) continue;
    // A consumer goes on behind what it has, or goes back for what a crash may have lost.
    const std::uint64_t where = Below(SubKey(draw, "where"), 8);
    if (where < 2 && offset < std::numeric_limits<std::int64_t>::max()) ++offset;
    if (where >= 6 && offset > 0) offset = Between(SubKey(draw, "back"), 0, offset);
  }
  // Only an offset that exists can be committed.
  if (aimed.empty()) {
    operation.type = OperationType::kPoll;
  } else {
    operation.offsets = std::move(aimed);
  }
}

// A client keeps using its token after the release, as one does that has missed the end of its
// lease.
void Aim::PointAtLock(std::uint64_t draw, std::uint16_t client, Operation& operation) const {
  if (operation.type == OperationType::kAcquire) return;
  const auto own = tokens_.find(client);
  if (own == tokens_.end()) {
    operation = {OperationType::kAcquire};
  } else if (operation.type == OperationType::kWrite && Chance(draw, kMillion / 4)) {
    const Recent& recent = seen_.at("");
    operation.token = recent[Below(SubKey(draw, "older"), recent.size())];
  } else {
    operation.token = own->second;
  }
}

void Aim::Invoked(std::uint16_t client, const Operation& operation) {
  for (Configured& configured : configured_) {
    configured.values.Invoked(client, operation);
    if (configured.examiner.has_value()) configured.examiner->Invoked(client, operation);
  }
  if (workload_ == WorkloadKind::kNone) return;
  ++invocations_;
  latest_[client] = operation;
  hot_key_ = operation.key;
  if (const auto written = operation.Written()) under_way_[operation.key.value_or("")] = *written;
}

void Aim::Answered(std::uint16_t client, const Result& result) {
  for (Configured& configured : configured_) {
    if (IsAnswer(result.outcome)) configured.values.Answered(client);
    if (configured.examiner.has_value()) configured.examiner->Answered(client, result);
  }
  const auto latest = latest_.find(client);
  if (latest == latest_.end() || result.outcome != Outcome::kOk) return;
  const Operation& operation = latest->second;
  const std::optional<std::int64_t> written = operation.Written();
  const auto seen = workload_ == WorkloadKind::kKv && written.has_value() ? written : result.value;
  if (seen.has_value()) {
    Remember(seen_[operation.key.value_or("")], *seen);
    if (operation.type == OperationType::kAcquire) tokens_[client] = *seen;
  }
  if (!result.msgs.has_value()) return;
  for (const auto& [key, log] : *result.msgs) {
    if (!log.empty()) Remember(seen_[key], log.back().first);
  }
}

}  // namespace stampede::harness
