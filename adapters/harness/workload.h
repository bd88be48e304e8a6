// The workloads: which operations clients draw, what they aim them at, and what the system promises
// about the answers. docs/workloads.md describes each.
#ifndef STAMPEDE_HARNESS_WORKLOAD_H_
#define STAMPEDE_HARNESS_WORKLOAD_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/core/contract/aim.h"
#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/effects.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/process/sabotage.h"
#include "stampede/core/values/time.h"
#include "stampede/harness/operation.h"

namespace stampede::harness {

enum class WorkloadKind : std::uint8_t {
  kNone,
  kRegister,
  kKv,
  kCounter,
  kSet,
  kBroadcast,
  kUniqueIds,
  kQueue,
  kKafka,
  kLock,
  kOwn,  // the user draws the operations, and judges the answers
  kTxnListAppend,
  kTxnRwRegister,
  kEcho,
};
constexpr auto EnumNames(WorkloadKind) {
  return Names("none", "register", "kv", "counter", "set", "broadcast", "unique-ids", "queue",
               "kafka", "lock", "own", "txn-list-append", "txn-rw-register", "echo");
}
constexpr bool HasTransactions(WorkloadKind workload) {
  return workload == WorkloadKind::kTxnListAppend || workload == WorkloadKind::kTxnRwRegister;
}
constexpr bool HasCells(WorkloadKind workload) {
  return workload == WorkloadKind::kRegister || workload == WorkloadKind::kKv;
}

// The first five are the levels of `check` (histories/consistency.h).
enum class Promise : std::uint8_t {
  kLinearizable,
  kSequential,
  kCausal,
  kReadYourWrites,
  kMonotonic,
  // Nothing acknowledged is lost, nothing is invented, and after healing all readers agree.
  kEventual,
  kUnchecked,
  // The levels of isolation/levels.h, for transactions. For them kLinearizable means strict
  // serializability, and kCausal is a level too.
  kReadUncommitted,
  kReadCommitted,
  kRepeatableRead,
  kSnapshotIsolation,
  kSerializable,
  kSessionSnapshotIsolation,
  kSessionSerializable,
  kStrongSnapshotIsolation,
  kStrictSerializable,
  kReadAtomic,
};
constexpr auto EnumNames(Promise) {
  return Names("linearizable", "sequential", "causal", "read-your-writes", "monotonic", "eventual",
               "unchecked", "read-uncommitted", "read-committed", "repeatable-read",
               "snapshot-isolation", "serializable", "strong-session-snapshot-isolation",
               "strong-session-serializable", "strong-snapshot-isolation", "strict-serializable",
               "read-atomic");
}
constexpr Promise DefaultPromise(WorkloadKind workload) {
  return workload == WorkloadKind::kBroadcast || workload == WorkloadKind::kKafka
             ? Promise::kEventual
             : Promise::kLinearizable;
}
bool Supports(WorkloadKind workload, Promise promise);

// A protocol P names its workload with `static constexpr WorkloadSpec Harness()`. The function need
// not be constexpr if the workload is known only at run time.
struct WorkloadSpec {
  WorkloadKind kind = WorkloadKind::kNone;
  Promise promise = DefaultPromise(kind);
  // Clients send a request again although a node may have executed it, so none fails for certain.
  bool repeats = false;
  // Of a lock: for how long in true time a grant excludes others, counted from the invocation of
  // its acquire. With 0 a lease may end at any moment, and only the tokens are judged.
  Duration lease = {};
  // Of kafka: a committed offset only tells a consumer where it can begin without missing a
  // message. So any lower offset will do, and nodes need not agree on it.
  bool lists_lower_offsets = false;
  bool all_serve_reads = false;  // declares the guarantee all-serve-reads
  // Of register and kv, if linearizable or eventual: in some runs clients write only 0 to 4.
  bool repeats_values = false;
  // Of pure steps: the network never duplicates a Request. Other adapters always have that.
  bool at_most_once = false;
};
// Reads a name of WorkloadKind, or Maelstrom's lin-kv, g-counter or g-set. The last two promise
// eventual consistency. An error lists the names.
absl::StatusOr<WorkloadSpec> ParseWorkload(std::string_view name);
// An error says which promises the workload has.
absl::Status Validate(const WorkloadSpec& workload);

// Whether a system may do what the saboteur does, and keep its promise.
bool AllowsSabotage(const WorkloadSpec& workload, Sabotage sabotage);

// With transactions, a setting `Promise isolation` in the protocol's Config replaces the promise of
// the workload, so that a hunt can ask for another level.
WorkloadSpec WithSettings(WorkloadSpec workload, [[maybe_unused]] const auto& config) {
  if constexpr (requires { workload.promise = config.isolation; }) {
    if (HasTransactions(workload.kind)) workload.promise = config.isolation;
  }
  return workload;
}

// --- Operations and answers ----------------------------------------------------------------------

struct TypesOfWorkloads {
  using enum OperationType;
  static constexpr std::array kOfCells = {kRead, kWrite, kCas};
  static constexpr std::array kOfSums = {kRead, kAdd};
  static constexpr std::array kOfBroadcast = {kRead, kBroadcast};
  static constexpr std::array kOfIds = {kGenerate};
  static constexpr std::array kOfQueue = {kEnqueue, kDequeue};
  static constexpr std::array kOfKafka = {kSend, kPoll, kCommitOffsets, kListCommittedOffsets};
  static constexpr std::array kOfLock = {kAcquire, kRelease, kWrite};
  static constexpr std::array kOfTransactions = {kTxn};
  static constexpr std::array kOfEcho = {kEcho};
};
// The types that a workload draws; none for kOwn.
constexpr std::span<const OperationType> TypesOf(WorkloadKind workload) {
  using Types = TypesOfWorkloads;
  switch (workload) {
    case WorkloadKind::kNone:
    case WorkloadKind::kOwn: break;
    case WorkloadKind::kRegister: return std::span(Types::kOfCells).first(2);
    case WorkloadKind::kKv: return Types::kOfCells;
    case WorkloadKind::kCounter:
    case WorkloadKind::kSet: return Types::kOfSums;
    case WorkloadKind::kBroadcast: return Types::kOfBroadcast;
    case WorkloadKind::kUniqueIds: return Types::kOfIds;
    case WorkloadKind::kQueue: return Types::kOfQueue;
    case WorkloadKind::kKafka: return Types::kOfKafka;
    case WorkloadKind::kLock: return Types::kOfLock;
    case WorkloadKind::kTxnListAppend:
    case WorkloadKind::kTxnRwRegister: return Types::kOfTransactions;
    case WorkloadKind::kEcho: return Types::kOfEcho;
  }
  return {};
}

// The index-th operation of a client. No two drawn operations of a run write the same value.
Operation DrawOperationOf(WorkloadKind workload, OperationType type, std::uint64_t salt,
                          std::uint16_t clients, std::uint16_t client, std::uint64_t index);
// Draws the type too.
Operation DrawOperationOf(WorkloadKind workload, std::uint64_t salt, std::uint16_t clients,
                          std::uint16_t client, std::uint64_t index);
// The keys that drawn operations may have.
inline constexpr auto kDrawnKeys = Names("k0", "k1", "k2");

// Returns an error unless the operation has exactly the fields of its type in this workload.
absl::Status CheckFields(WorkloadKind workload, const Operation& operation);

// What the answers to a type of operation look like.
struct AnswerForm {
  // The field of Result that goes with kOk.
  enum class Holds : std::uint8_t {
    kNothing,
    kValue,
    kElements,
    kMsgs,
    kOffsets,
    kValueOrJson,
    kTxn
  };
  Holds holds = Holds::kNothing;
  std::optional<Outcome> if_absent = {};  // the answer if there is no such key or element
  bool may_be_refused = false;            // whether kPreconditionFailed is an answer
};
AnswerForm FormOfAnswer(WorkloadKind workload, OperationType type);
// Whether the result has that form. Any result fits an own operation.
bool HasItsForm(WorkloadKind workload, const Operation& operation, const Result& result);

// --- Aiming --------------------------------------------------------------------------------------

// The operation, but with the values that the client's index-th would write.
Operation WithValuesOf(Operation operation, std::uint16_t clients, std::uint16_t client,
                       std::uint64_t index);

// Makes operations conflict. It points them at the keys, values, offsets and tokens that any client
// has lately read or written. It also chooses the values that they write, and makes the operations
// of the exam.
class Aim {
 public:
  Aim();
  Aim(const Aim&);
  Aim& operator=(const Aim&);
  ~Aim();

  // Unless `aims`, operations of kv stay as they were drawn. Those of kafka and lock are always
  // aimed, because they mean nothing without an offset or token that the system has given. So are
  // transactions on lists, which move on to new keys before the lists grow long.
  void Start(WorkloadKind workload, std::uint64_t key, bool aims);
  // Follows Start(). Without it, written values stay as they were drawn, and there is no exam.
  void Configure(const WorkloadSpec& workload, const AimOptions& options);
  void Point(std::uint16_t client, std::uint64_t index, Operation& operation) const;
  Question Examine(bool has_copies, Operation& question);
  void Invoked(std::uint16_t client, const Operation& operation);
  // The client's latest invocation is answered.
  void Answered(std::uint16_t client, const Result& result);

 private:
  using Recent = std::vector<std::int64_t>;  // a few; the latest is last
  struct Configured;

  void PointAtCell(std::uint64_t draw, Operation& operation) const;
  void PointAtLog(std::uint64_t draw, Operation& operation) const;
  void PointAtLock(std::uint64_t draw, std::uint16_t client, Operation& operation) const;

  WorkloadKind workload_ = WorkloadKind::kNone;  // kNone if it does not aim
  std::uint64_t key_ = 0;
  std::map<std::uint16_t, Operation> latest_;      // by client
  std::optional<std::string> hot_key_;             // of the latest invocation
  std::map<std::string, Recent> seen_;             // by key: values, offsets or tokens in answers
  std::map<std::string, std::int64_t> under_way_;  // by key: the value of the latest invocation
  std::map<std::uint16_t, std::int64_t> tokens_;   // by client: its latest
  std::uint64_t invocations_ = 0;
  std::vector<Configured> configured_;  // at most one. A vector copies it without showing its type
};

// P::Aim (docs/contract.md) for a protocol whose Operation and Result are the harness's. A
// protocol with parts inherits it from P, so it takes the inputs of any protocol.
template <class P>
class AimOf {
 public:
  void Start(const auto& cluster, std::uint64_t key, bool aims) {
    aim_.Start(P::Harness().kind, key, aims);
    clients_ = cluster.clients;
    aims_ = aims;
  }
  void Configure(const AimOptions& options) { aim_.Configure(P::Harness(), options); }
  Question Examine(bool has_copies, Operation& question) {
    return aim_.Examine(has_copies, question);
  }
  bool AreAlike(const Operation& a, const Operation& b) const { return !aims_ || a.type == b.type; }
  void Point(std::uint16_t client, std::uint64_t index, Operation& operation) {
    aim_.Point(client, index, operation);
  }
  Operation Renew(const Operation& given_up, std::uint16_t client, std::uint64_t index,
                  std::uint64_t /*candidate*/) const {
    return WithValuesOf(given_up, clients_, client, index);
  }
  template <class Whole>
  void Learn(std::uint16_t client, const Input<Whole>& input, const Effects<Whole>& effects) {
    if (const auto* invoke = std::get_if<Invoke<Whole>>(&input.event))
      aim_.Invoked(client, invoke->operation);
    for (const auto& item : effects.items()) {
      if (item.kind == EffectKind::kReturn) aim_.Answered(client, effects.result(item));
    }
  }

 protected:
  std::uint16_t clients() const { return clients_; }

 private:
  Aim aim_;
  bool aims_ = false;
  std::uint16_t clients_ = 0;
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_WORKLOAD_H_
