// The messages of the protocol. Sender and receiver are known from the input that carries one.
#ifndef STAMPEDE_CORE_VSR_MESSAGES_H_
#define STAMPEDE_CORE_VSR_MESSAGES_H_

#include <string>
#include <variant>

#include "stampede/core/fields.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/vsr/checkpoint.h"
#include "stampede/core/vsr/crash_vector.h"
#include "stampede/core/vsr/group.h"
#include "stampede/core/vsr/log.h"
#include "stampede/core/vsr/types.h"

namespace stampede::vsr {

// Information about the sender, carried by each message between replicas.
struct Header {
  Epoch epoch;               // the epoch it is in
  CrashVector incarnations;  // the incarnations it knows of; in recovery mode crash-vector
  STAMPEDE_FIELDS(Header, epoch, incarnations)

  bool IsPlain() const { return *this == Header(); }  // then messages are printed without it
  std::string ToString() const {
    const CrashVector none;
    return "epoch " + std::to_string(epoch.value()) +
           (incarnations == none ? "" : " incarnations " + incarnations.ToString());
  }
};

// A whole log in a message: entries 1..last(). If the log has dropped the first of them, the
// checkpoint holds their result.
struct History {
  Checkpoint checkpoint;
  Log log;  // REQUIRES: log.dropped() <= checkpoint.op()
  STAMPEDE_FIELDS(History, checkpoint, log)

  OpNumber last() const { return log.last(); }
  std::string ToString() const {
    return log.ToString() + (checkpoint ? ", checkpoint " + checkpoint.ToString() : "");
  }
};

// Client to primary, or to all machines if no answer came.
struct Request {
  Epoch epoch;  // the latest epoch that the client knows of
  ClientId client;
  OpNumber session;  // 0 until the client has one, and where none is needed
  RequestNumber request;
  Payload operation;
  EntryKind kind = EntryKind::kOperation;
  Members members;  // of a reconfiguration: the next epoch's
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(Request, epoch, client, session, request, operation, kind, members)
};

// Primary to client: the operation was executed at position `op`.
struct Reply {
  Epoch epoch;
  View view;
  ClientId client;
  RequestNumber request;  // 0 answers a registration; `op` then names the client's session
  OpNumber op;
  std::string result;
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(Reply, epoch, view, client, request, op, result)
};

// Primary to client: its session is gone. The request may have been executed or not.
struct Evicted {
  ClientId client;
  OpNumber session;
  STAMPEDE_FIELDS(Evicted, client, session)
};

// Primary to backups: entry number `op`, and the last operation that the primary has committed.
struct Prepare {
  Header header;
  View view;
  OpNumber op;
  Entries entry;
  OpNumber commit;
  STAMPEDE_FIELDS(Prepare, header, view, op, entry, commit)
};

// Backup to primary: its log in `view` holds all entries up to `op`.
struct PrepareOk {
  Header header;
  View view;
  OpNumber op;
  STAMPEDE_FIELDS(PrepareOk, header, view, op)
};

// Primary to backups, as a heartbeat: the last operation that the primary has committed. If it
// `asks`, backups acknowledge what they hold.
struct Commit {
  Header header;
  View view;
  OpNumber commit;
  bool asks = false;
  static constexpr bool kShowsWhatDiffers = true;
  STAMPEDE_FIELDS(Commit, header, view, commit, asks)
};

// To all: the sender has left its view for this one.
struct StartViewChange {
  Header header;
  View view;
  STAMPEDE_FIELDS(StartViewChange, header, view)
};

// To the primary of the new view: the sender's log. The sender promises to acknowledge nothing more
// in lower views.
struct DoViewChange {
  Header header;
  View view;
  View last_normal;  // the latest view in which the sender's status was normal
  History log;
  OpNumber commit;
  STAMPEDE_FIELDS(DoViewChange, header, view, last_normal, log, commit)
};

// Primary of the new view to all: the log that the view starts with.
struct StartView {
  Header header;
  View view;
  History log;
  OpNumber commit;
  STAMPEDE_FIELDS(StartView, header, view, log, commit)
};

// State transfer: asks a normal replica of `view` for the entries after `after`.
struct GetState {
  Header header;
  View view;
  OpNumber after;
  Nonce nonce;
  STAMPEDE_FIELDS(GetState, header, view, after, nonce)
};

// Answers a GetState with the entries, or with a checkpoint and the entries after it if the log has
// dropped some of them.
struct NewState {
  Header header;
  View view;
  Nonce nonce;  // of the GetState that this answers
  Checkpoint checkpoint;
  Entries entries;
  OpNumber commit;
  STAMPEDE_FIELDS(NewState, header, view, nonce, checkpoint, entries, commit)
};

// To all: the sender has lost its memory in a crash.
struct Recovery {
  Header header;
  View view;  // the lowest view that the sender may come back in
  Nonce nonce;
  STAMPEDE_FIELDS(Recovery, header, view, nonce)
};

// A normal replica's answer; the primary's carries its log.
struct RecoveryResponse {
  Header header;
  View view;
  Nonce nonce;  // of the Recovery that this answers
  bool primary = false;
  History log;
  OpNumber commit;
  STAMPEDE_FIELDS(RecoveryResponse, header, view, nonce, primary, log, commit)
};

// To members of an epoch: the epoch has begun, with operation `group.start` + 1.
struct StartEpoch {
  Header header;
  Group group;
  STAMPEDE_FIELDS(StartEpoch, header, group)
};

// Tells a replica or a client of an earlier epoch which epoch the sender is in.
struct NewEpoch {
  Header header;
  Group group;
  STAMPEDE_FIELDS(NewEpoch, header, group)
};

// Asks whether there is a later epoch than the sender's. It goes to a replica that has sent a
// message of a later epoch. A replica that waits for members of its epoch also sends it to other
// machines.
struct EpochQuery {
  Header header;
  STAMPEDE_FIELDS(EpochQuery, header)
};

// To all members of this epoch and of the one before: the sender works in this epoch.
struct EpochStarted {
  Header header;
  STAMPEDE_FIELDS(EpochStarted, header)
};

// Asks for the operations after `after` that the sender needs to work in this epoch.
struct GetEpochState {
  Header header;
  OpNumber after;
  Nonce nonce;
  STAMPEDE_FIELDS(GetEpochState, header, after, nonce)
};

// A replica that works in the epoch sends its whole log and the view that it was last normal in.
// Any other replica sends the operations before the epoch, and no view.
struct NewEpochState {
  Header header;
  View view = kNoView;
  Nonce nonce;  // of the GetEpochState that this answers
  Checkpoint checkpoint;
  Entries entries;
  OpNumber commit;
  STAMPEDE_FIELDS(NewEpochState, header, view, nonce, checkpoint, entries, commit)
};

using Message =
    std::variant<Request, Reply, Prepare, PrepareOk, Commit, StartViewChange, DoViewChange,
                 StartView, GetState, NewState, Recovery, RecoveryResponse, Evicted, StartEpoch,
                 NewEpoch, EpochQuery, EpochStarted, GetEpochState, NewEpochState>;

}  // namespace stampede::vsr

#endif  // STAMPEDE_CORE_VSR_MESSAGES_H_
