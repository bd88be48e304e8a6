// The messages of the protocol. Sender and receiver are known from the input that carries one.
#ifndef STAMPEDE_CORE_RAFT_MESSAGES_H_
#define STAMPEDE_CORE_RAFT_MESSAGES_H_

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/raft/log.h"
#include "stampede/core/raft/types.h"
#include "stampede/core/values/payload.h"

namespace stampede::raft {

// A candidate asks for a vote. With `pre`, it asks whether it would get one.
struct RequestVote {
  Term election;  // the term that it wants to lead
  Place last;     // the last entry of its log
  bool pre = false;
  bool by_order = false;     // the leader has told it to stand
  bool to_outsider = false;  // the receiver has no vote in the group that the candidate knows
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(RequestVote, election, last, pre, by_order, to_outsider)
};

// The answer, yes or no.
struct Vote {
  Term term;      // the sender's
  Term election;  // the term named in the request
  bool pre = false;
  bool granted = false;
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(Vote, term, election, pre, granted)
};

// Leader to all others: the entries after `previous`. Without entries it is a heartbeat.
struct AppendEntries {
  Term term;
  Round round;
  Place previous;
  std::vector<Entry> entries;
  Index commit;
  STAMPEDE_FIELDS(AppendEntries, term, round, previous, entries, commit)
};

// The answer to AppendEntries, and to the last part of a snapshot.
struct Appended {
  Term term;
  Round round;
  bool equal = false;      // the sender's disk holds the leader's log up to `index`
  Index index;             // if !equal: the logs may be equal up to here
  Index commit;            // the last entry that the sender knows as committed
  bool lost_vote = false;  // the sender lost its disk and counts for no majority
  Term index_term = {};    // if !equal: the term of the sender's entry at `index`
  STAMPEDE_FIELDS(Appended, term, round, equal, index, commit, lost_vote, index_term)
};

// Leader to a replica that needs entries which the leader's log has dropped. The parts are only
// simulated: each message carries the whole snapshot, and the receiver uses it after the last part.
struct InstallSnapshot {
  Term term;
  Round round;
  Snapshot snapshot;
  std::uint16_t part = 0;
  STAMPEDE_FIELDS(InstallSnapshot, term, round, snapshot, part)
};

// The sender has received `parts` parts of the snapshot that ends at `index`.
struct PartTaken {
  Term term;
  Round round;
  Index index;
  std::uint16_t parts = 0;
  bool lost_vote = false;  // as in Appended
  STAMPEDE_FIELDS(PartTaken, term, round, index, parts, lost_vote)
};

// Leader to its successor: start an election now.
struct TimeoutNow {
  Term term;
  STAMPEDE_FIELDS(TimeoutNow, term)
};

// Client to the leader, or to all replicas if no answer came.
struct Request {
  std::uint64_t client = 0;  // as in an Entry
  std::uint64_t request = 0;
  Payload operation;
  bool reads = false;  // the request may be answered without a log entry
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(Request, client, request, operation, reads)
};

struct Reply {
  std::uint64_t client = 0;
  std::uint64_t request = 0;
  std::string result;
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(Reply, client, request, result)
};

using Message = std::variant<RequestVote, Vote, AppendEntries, Appended, InstallSnapshot, PartTaken,
                             TimeoutNow, Request, Reply>;

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_MESSAGES_H_
