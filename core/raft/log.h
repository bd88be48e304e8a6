// The replicated log, client sessions and snapshots.
#ifndef STAMPEDE_CORE_RAFT_LOG_H_
#define STAMPEDE_CORE_RAFT_LOG_H_

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/hash.h"
#include "stampede/core/kv/service.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/core/raft/group.h"
#include "stampede/core/raft/types.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/values/ref.h"
#include "stampede/core/values/shared_rows.h"

namespace stampede::raft {

// Identifies an entry by term and index. Two logs that hold the same place are equal up to it (log
// matching: the paper, section 5.3). The log with the greater last place is newer (section 5.4.1).
struct Place {
  Term term;
  Index index;
  STAMPEDE_FIELDS(Place, term, index)
  friend constexpr auto operator<=>(const Place&, const Place&) = default;
};

enum class EntryKind : std::uint8_t {
  kNothing,    // the first entry of a leader, or a change of the group that it refuses
  kOperation,  // for the state machine
  kGroup,      // changes the group as soon as a log holds the entry
  kLead,       // asks the leader to transfer leadership
};
constexpr auto EnumNames(EntryKind) {
  return std::to_array<std::string_view>({"nothing", "operation", "group", "lead"});
}

// Identifies a client's request. Duplicates have the same id.
struct RequestId {
  std::uint64_t client = 0;   // one incarnation of a client
  std::uint64_t request = 0;  // counts from 1; 0: an entry that no client asked for
  STAMPEDE_FIELDS(RequestId, client, request)
  std::string Name() const;  // c0#4
};

struct Entry {
  Term term;
  EntryKind kind = EntryKind::kNothing;
  std::uint16_t node = 0;  // the client's index
  std::uint64_t client = 0;
  std::uint64_t request = 0;
  Payload operation;
  Group group;  // for kGroup: the new group
  STAMPEDE_FIELDS(Entry, term, kind, node, client, request, operation, group)

  std::string Name() const { return RequestId{client, request}.Name(); }
  std::string ToString() const;  // c0#4 "put x 1" (term 2)
};

// A log, as files hold it.
struct LogData {
  Index size;                 // including the dropped entries
  std::uint64_t dropped = 0;  // how many of the first entries were dropped
  std::vector<Entry> entries;
  STAMPEDE_FIELDS(LogData, size, dropped, entries)
};

class Log : public SharedLog<Entry> {
 public:
  Index last() const { return Index(size()); }
  // The first entry that has not been dropped; last() + 1 where all have.
  Index first() const { return Index(dropped() + 1); }
  const Entry& operator[](Index index) const { return At(index.value()); }
  void CutBehind(Index index) { Truncate(index.value()); }

  LogData AsData() const;
  void WriteData(internal::ValueWriter& out) const;  // as AsData(), without a copy
  std::string ToString() const;                      // 12 entries, the last c0#4 "put x 1" (term 2)
};

// The latest request of a client that was executed, and its answer (the thesis, section 6.3). There
// is one for each incarnation of a client.
struct ClientSession {
  std::uint64_t request = 0;
  std::string result;
  STAMPEDE_FIELDS(ClientSession, request, result)
};

// The session of each client. It is read, shown and stored like a std::map, but a copy and a
// fingerprint take constant time.
class Sessions {
 public:
  using key_type = std::uint64_t;
  using key_compare = std::less<>;
  using mapped_type = ClientSession;
  using value_type = std::pair<key_type, ClientSession>;

  void Set(key_type client, ClientSession session);

  auto begin() const { return rows_.begin(); }
  auto end() const { return rows_.end(); }
  auto find(key_type client) const { return rows_.find(client); }
  bool contains(key_type client) const { return find(client) != end(); }
  std::size_t count(key_type client) const { return contains(client) ? 1 : 0; }
  const ClientSession& at(key_type client) const;
  std::size_t size() const { return rows_.size(); }
  bool empty() const { return rows_.empty(); }
  void AddTo(Hasher& hasher) const { hasher.Add(digest_); }
  friend bool operator==(const Sessions&, const Sessions&) = default;
  std::vector<value_type> ToWire() const { return {begin(), end()}; }
  bool FromWire(std::vector<value_type> rows);

 private:
  struct ByClient {
    key_type operator()(const value_type& row) const { return row.first; }
  };

  std::uint64_t digest_ = 0;  // the sum of the rows' fingerprints
  internal::SharedRows<value_type, ByClient> rows_;
};

// An immutable snapshot that all copies share, or none: the state before the first entry.
class Snapshot {
 public:
  struct State {
    Place last;  // the last entry that the snapshot covers
    Log log;     // the log up to `last`, with all entries dropped
    ServiceHandle machine;
    Sessions sessions;
    Group group;
    Index group_at;  // the entry that created `group`
    STAMPEDE_FIELDS(State, last, log, machine, sessions, group, group_at)
  };

  Snapshot() = default;
  explicit Snapshot(State state) : body_(new Body(std::move(state))) {}

  explicit operator bool() const { return static_cast<bool>(body_); }
  // REQUIRES: the snapshot is not empty.
  const State* operator->() const { return &body_->state; }
  Place last() const { return body_ ? body_->state.last : Place(); }
  Index index() const { return last().index; }

  friend bool operator==(const Snapshot& a, const Snapshot& b) { return a.Digest() == b.Digest(); }
  void AddTo(Hasher& hasher) const { hasher.Add(Digest()); }
  bool IsPlain() const { return !body_; }  // then messages are printed without it
  Place AsData() const { return last(); }
  std::string ToString() const;  // up to entry 12
  std::optional<State> ToWire() const { return body_ ? std::optional(body_->state) : std::nullopt; }
  bool FromWire(std::optional<State> state);

 private:
  struct Body {
    explicit Body(State all);
    mutable std::uint32_t references = 0;
    State state;
    std::uint64_t digest;
  };
  std::uint64_t Digest() const { return body_ ? body_->digest : 0; }

  Ref<const Body> body_;
};

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_LOG_H_
