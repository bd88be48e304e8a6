// Optional members of a protocol: a replicated log.
//
// using LoggedOperation
//     The content of a log entry. If P defines it, the generic log invariants apply, and all these
//     members are required:
// using RequestId
//     Identifies a request: copies of a request have the same id. Compared with ==. An entry that
//     no client has requested has the id RequestId(), if that exists. If the id has integer fields
//     `client` and `request`, the requests of one client must grow from 1, and 0 marks such an
//     entry.
// static std::uint64_t ChainAt(const Replica&, std::uint64_t n)
//     A hash of entries 1..n, for n from FirstHeld - 1 on.
// static std::uint64_t FirstHeld(const Replica&)
//     The first entry that has not been dropped; one past the last if all were dropped. A step may
//     drop the entries that it executes. If no replica holds them then, the run is undecided.
// static std::uint64_t StateDigest(const Replica&)
//     A digest of the state that the executed entries produced.
// static LoggedOperation OperationAt(const Replica&, std::uint64_t n)
// static RequestId RequestAt(const Replica&, std::uint64_t n)
//     The operation and the request id of entry n.
// static RequestId RequestOf(const Client&)
//     The request id of the client's latest operation.
// static RequestId RequestOf(const Client&, OperationNumber)
//     Replaces the above if a client has several outstanding: the id of the operation just invoked.
// static bool ReadsOnly(const Operation&)
//     Whether the operation changes nothing, so that it may be answered without a log entry.
// Optional:
// static std::optional<Answer<P>> AnswerIn(const Message&)
//     Extracts the answer to a client from a message, so that every answer is checked when it is
//     sent. Default: answers are checked when clients accept them.
// static bool IsEntryOf(const LoggedOperation&, const Operation&)
//     Whether the entry holds what the client asked for. Without it, `commit-order` has to trust
//     the log, and only `linearizability` notices an operation that changed on its way there.
// Also required, beside P's invariants: a SpecificationOf<P> (invariants/decided_log.h).
#ifndef STAMPEDE_CORE_CONTRACT_LOG_H_
#define STAMPEDE_CORE_CONTRACT_LOG_H_

#include "stampede/core/internal/protocol_types.h"

namespace stampede {

// An answer on its way to a client.
template <class P>
struct Answer {
  typename P::RequestId request;
  const ResultOf<P>* result = nullptr;  // valid as long as the message
};

// Whether P has IsEntryOf.
template <class P>
inline constexpr bool kComparesEntries = requires(const typename P::LoggedOperation& entry,
                                                  const OperationOf<P>& operation) {
  P::IsEntryOf(entry, operation);
};

// Whether P has a replicated log.
template <class P>
inline constexpr bool kHasLog = requires {
  typename P::LoggedOperation;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_LOG_H_
