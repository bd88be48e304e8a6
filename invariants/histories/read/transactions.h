// Parses transactions, the operations that access several keys of a store at once.
#ifndef STAMPEDE_HISTORIES_READ_TRANSACTIONS_H_
#define STAMPEDE_HISTORIES_READ_TRANSACTIONS_H_

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/histories/read/record.h"
#include "stampede/invariants/linearizability/history.h"

namespace stampede {

class HistoryBuilder;

// Whether `value` is [[F KEY VALUE] ...], where each F is read, write, append or delete.
bool IsSteps(const Datum& value);

// What stands before each key of the object. No two objects then share a key.
std::string PrefixOfObject(const std::string& object);

// Normalizes a record whose value is a list of steps, [[F, KEY, VALUE], ...], or [OBJECT, STEPS] as
// in jepsen.independent. Its function may be txn, read or write. A single step becomes an operation
// on its key; several steps become a `txn`, whose key names an object too. Returns nullopt if no
// change is needed.
std::optional<Record> WithoutSteps(const Record& record);

absl::Status AnswerWritesOther();

// The error for Elle's list-append transactions, which isolation/reader.h reads. Only
// it has the code kUnimplemented.
absl::Status NoListTransactions();

// Whether the record accesses several keys: it is a `txn`, or a read or write without a key whose
// value is {KEY: VALUE, ...}.
bool IsTransaction(const Record& record, linearizability::Function function);

// Parses the record's steps; those of a map are sorted by key. As in a store, null becomes "".
absl::StatusOr<std::vector<linearizability::TxnStep>> StepsOf(const Record& record,
                                                              linearizability::Function function,
                                                              HistoryBuilder& builder);

bool OnlyReads(const std::vector<linearizability::TxnStep>& steps);

// Returns `invoked` with the read results from `answered`. Fails if their steps differ.
absl::StatusOr<std::vector<linearizability::TxnStep>> Answered(
    std::vector<linearizability::TxnStep> invoked,
    const std::vector<linearizability::TxnStep>& answered);

// Merges keys that share a transaction into one object, and turns all operations on that object
// into transactions. Does nothing if the history has no transactions.
void JoinKeys(linearizability::History& history);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_TRANSACTIONS_H_
