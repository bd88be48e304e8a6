// The operations of all workloads and their answers, with Maelstrom's names. docs/workloads.md says
// what each means.
#ifndef STAMPEDE_HARNESS_OPERATION_H_
#define STAMPEDE_HARNESS_OPERATION_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/value_writer.h"

namespace stampede::harness {

// Fingerprints in traces rest on the numbers of these, and of Outcome.
enum class OperationType : std::uint8_t {
  kRead,
  kWrite,
  kCas,
  kAdd,
  kBroadcast,
  kGenerate,
  kEnqueue,
  kDequeue,
  kSend,
  kPoll,
  kCommitOffsets,
  kListCommittedOffsets,
  kAcquire,
  kRelease,
  kOwn,  // the user's: see Operation::name
  kTxn,
  kEcho,
};
constexpr auto EnumNames(OperationType) {
  return Names("read", "write", "cas", "add", "broadcast", "generate", "enqueue", "dequeue", "send",
               "poll", "commit_offsets", "list_committed_offsets", "acquire", "release", "own",
               "txn", "echo");
}

using Offsets = std::map<std::string, std::int64_t>;  // by the key of a log
// Pairs of an offset and its message, by the key of a log.
using LogMessages = std::map<std::string, std::vector<std::pair<std::int64_t, std::int64_t>>>;

// One step of a transaction. In JSON it is ["append", "k0", 12] or ["r", "k0", [12, 31]].
struct TxnStep {
  enum class Type : std::uint8_t { kRead, kWrite, kAppend };
  friend constexpr auto EnumNames(Type) { return Names("r", "w", "append"); }

  Type type = Type::kRead;
  std::string key = {};
  // What is written or appended. In an answer, also what a read has found in a register.
  std::optional<std::int64_t> value = {};
  std::vector<std::int64_t> list = {};  // in an answer, what a read has found in a list
  STAMPEDE_FIELDS(TxnStep, type, key, value, list)

  bool reads() const { return type == Type::kRead; }
  // "append k0 12", "r k0 [12, 31]"
  std::string ToString() const;
  void WriteData(internal::ValueWriter& out) const;
  // Scenarios have only the steps of invocations.
  using ReadFrom = std::tuple<Type, std::string, std::optional<std::int64_t>>;
  void Assign(const ReadFrom& data) { std::tie(type, key, value) = data; }
};
using Txn = std::vector<TxnStep>;

struct Operation {
  OperationType type = OperationType::kRead;
  std::optional<std::string> key = {};
  std::optional<std::int64_t> value = {};
  std::optional<std::int64_t> from = {};
  std::optional<std::int64_t> to = {};
  std::optional<std::int64_t> delta = {};
  std::optional<std::int64_t> element = {};
  std::optional<std::int64_t> message = {};  // of broadcast
  std::optional<std::int64_t> msg = {};      // of send
  std::optional<std::int64_t> token = {};
  std::optional<Offsets> offsets = {};
  std::optional<std::vector<std::string>> keys = {};
  // Of an own operation: the name of its type, and all else as JSON text.
  std::optional<std::string> name = {};
  std::optional<std::string> json = {};
  std::optional<Txn> txn = {};
  STAMPEDE_FIELDS(Operation, type, key, value, from, to, delta, element, message, msg, token,
                  offsets, keys, name, json, txn)

  // What another operation can see of it, unless it adds to a counter.
  std::optional<std::int64_t> Written() const;
  // An own operation only reads if its name is "read".
  bool ReadsOnly() const;
  // Whether it is an own operation that was built from earlier answers. Its `value` and `token` are
  // then the keys of its draw, and no part of its text or fingerprint.
  bool KeepsItsDraw() const { return type == OperationType::kOwn && json && value && token; }
  // "write k0 12"
  std::string ToString() const;
  // An object without the fields that are absent. Scenarios read it back.
  void WriteData(internal::ValueWriter& out) const;
  void AddTo(Hasher& hasher) const;
};

enum class Outcome : std::uint8_t {
  kOk,
  kKeyDoesNotExist,
  kPreconditionFailed,
  kTemporarilyUnavailable,
  kAbort,
  kTxnConflict,
  kTimeout,
  kCrash,
  kEmpty,  // a dequeue has found nothing
};
constexpr auto EnumNames(Outcome) {
  return Names("ok", "key-does-not-exist", "precondition-failed", "temporarily-unavailable",
               "abort", "txn-conflict", "timeout", "crash", "empty");
}
// An answer tells what the object held. After an unknown outcome the operation may have had an
// effect. After any other outcome it certainly had none.
constexpr bool IsAnswer(Outcome outcome) {
  return outcome <= Outcome::kPreconditionFailed || outcome == Outcome::kEmpty;
}
constexpr bool IsUnknown(Outcome outcome) {
  return outcome == Outcome::kTimeout || outcome == Outcome::kCrash;
}

// At most one of the optional fields is set, and none unless the outcome is kOk.
struct Result {
  Outcome outcome = Outcome::kOk;
  std::optional<std::int64_t> value = {};  // what was read or dequeued; an offset, token or id
  std::optional<std::vector<std::int64_t>> elements = {};  // of a read of a set, in any order
  std::optional<LogMessages> msgs = {};                    // of a poll
  std::optional<Offsets> offsets = {};                     // of list_committed_offsets
  // JSON text: the answer to an own operation, or an id that is no integer. Equal values must have
  // equal text.
  std::optional<std::string> json = {};
  std::optional<Txn> txn = {};  // the steps of the operation, with what its reads have found
  STAMPEDE_FIELDS(Result, outcome, value, elements, msgs, offsets, json, txn)

  // "ok", "12", "[3, 5]", "precondition-failed"
  std::string ToString() const;
  // As a scenario's `answer` says it: the value, or else the name of the outcome.
  void WriteData(internal::ValueWriter& out) const;
  void AddTo(Hasher& hasher) const;
};

// The saboteur calls this instead of its own. The answer keeps its form, so that only a check of
// its content can notice the change. A bare acknowledgement stays as it is.
void Spoil(Result& result);

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_OPERATION_H_
