// The replicated log and the parts of it that travel in messages.
#ifndef STAMPEDE_CORE_VSR_LOG_H_
#define STAMPEDE_CORE_VSR_LOG_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/vsr/group.h"
#include "stampede/core/vsr/types.h"

namespace stampede::internal {
class ValueWriter;
}  // namespace stampede::internal

namespace stampede::vsr {

struct Entry {
  // The epoch and the view in which a primary gave the entry its place. A view has one primary, so
  // two logs with such an entry in the same place also agree on all entries before it.
  Epoch epoch;
  View view;
  ClientId client;
  OpNumber session;  // the client's; 0 where clients do not register
  RequestNumber request;
  Payload operation;
  EntryKind kind = EntryKind::kOperation;
  Members members;  // of a reconfiguration: the next epoch's
  STAMPEDE_FIELDS(Entry, epoch, view, client, session, request, operation, kind, members)

  std::string ToString() const;  // c0#2 "put x 1" (view 3)
};

// A log, or a part of one, as files hold it.
struct LogData {
  OpNumber size;              // including the dropped entries
  std::uint64_t dropped = 0;  // how many of the first entries were dropped
  std::vector<Entry> entries;
  STAMPEDE_FIELDS(LogData, size, dropped, entries)
};

class Log : public SharedLog<Entry> {
 public:
  OpNumber last() const { return OpNumber(size()); }
  // The first entry that has not been dropped; last() + 1 where all have.
  OpNumber first() const { return OpNumber(dropped() + 1); }
  const Entry& operator[](OpNumber op) const { return At(op.value()); }
  void CutBehind(OpNumber op) { Truncate(op.value()); }

  LogData AsData() const { return Part(first()); }
  void WriteData(internal::ValueWriter& out) const;  // as AsData(), without a copy
  // The entries from `from` on. REQUIRES: first() <= from.
  LogData Part(OpNumber from) const;
  std::string ToString() const;  // 12 entries, the last c0#2 "put x 1" (view 3)
};

// Entries first() .. last() of a log; none where last() = first() - 1. Shares the log's memory.
class Entries {
 public:
  Entries() = default;
  // REQUIRES: log.first() <= first <= log.last() + 1.
  Entries(Log log, OpNumber first)
      : log_(std::move(log)), first_(first), dropped_(log_.dropped()) {}

  OpNumber first() const { return first_; }
  OpNumber last() const { return log_.last(); }
  const Log& log() const { return log_; }
  const Entry& operator[](OpNumber op) const { return log_[op]; }

  // Appends to `log` the entries that lie beyond its end, if there are any. REQUIRES: log.last() >=
  // first() - 1.
  void AppendTo(Log& log) const {
    if (log.last() < last()) log.ExtendFrom(log_, last().value());
  }

  friend bool operator==(const Entries& a, const Entries& b) {
    return a.first_ == b.first_ && a.last() == b.last() && a.dropped_ == b.dropped_ &&
           a.log_.chain() == b.log_.chain();
  }
  void AddTo(Hasher& hasher) const {
    hasher.Add(first_.value());
    hasher.Add(log_.size());
    hasher.Add(dropped_);
    hasher.Add(log_.chain());
  }
  LogData AsData() const { return log_.Part(first_); }
  void WriteData(internal::ValueWriter& out) const;
  std::string ToString() const;  // 3..4: c0#2 "put x 1" (view 3), c1#1 "get x" (view 3)
  // The entries before first() stay behind.
  std::pair<Log, std::uint64_t> ToWire() const {
    Log part = log_;
    part.DropFirst(first_.value() - 1);
    return {std::move(part), dropped_};
  }
  bool FromWire(std::pair<Log, std::uint64_t> data) {
    log_ = std::move(data.first);
    first_ = log_.first();
    dropped_ = data.second;
    return dropped_ <= log_.dropped();
  }

 private:
  Log log_;
  OpNumber first_{1};
  std::uint64_t dropped_ = 0;  // by the sender's log
};

}  // namespace stampede::vsr

#endif  // STAMPEDE_CORE_VSR_LOG_H_
