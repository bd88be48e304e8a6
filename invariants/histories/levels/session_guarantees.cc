// Checks read-your-writes and monotonic reads (see level_checks.h).
#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "stampede/histories/levels/level_checks.h"
#include "stampede/invariants/linearizability/internal/offline_search.h"

namespace stampede::consistency {
namespace {

class ReadYourWrites {
 public:
  ReadYourWrites(const Sessions& sessions, const Writers& writers)
      : sessions_(sessions), writers_(writers) {}

  LevelFinding Run() {
    for (const std::vector<OperationId>& session : sessions_.of_session) {
      own_.clear();
      for (const OperationId id : session) {
        const SessionOperation& its = sessions_[id];
        if ((its.reads || its.differs) && !Fits(id)) return std::move(finding_);
        if (its.writes) own_[its.key] = id;
      }
    }
    for (const OperationId id : needs_other_initial_) {
      const auto held = initials_.find(sessions_[id].key);
      if (held == initials_.end() || sessions_[held->second].read != sessions_[id].read) continue;
      Violate(Reason::kTwoInitials, {id, held->second});
      break;
    }
    return std::move(finding_);
  }

 private:
  void Violate(Reason reason, std::initializer_list<OperationId> operations) {
    finding_.verdict = Verdict::kViolation;
    finding_.reason = reason;
    for (const OperationId id : operations) finding_.operations.push_back(sessions_[id].call);
  }

  // Whether `writer` is a valid source other than the client's last write: another session's write,
  // or an earlier unanswered one.
  bool IsOther(OperationId reader, OperationId writer) const {
    const SessionOperation& one = sessions_[reader];
    const SessionOperation& other = sessions_[writer];
    return one.session != other.session || (!other.answered && other.position <= one.position);
  }
  bool HasOtherSource(OperationId reader, const Writers::Range& range) const {
    if (range.size() == 0) return false;
    if (IsOther(reader, *range.first) || IsOther(reader, *(range.last - 1))) return true;
    return std::any_of(range.begin(), range.end(),
                       [&](OperationId writer) { return IsOther(reader, writer); });
  }
  bool HasDifferingSource(OperationId reader) const {
    const SessionOperation& its = sessions_[reader];
    const Writers::Range range = writers_.OfKey(its.key);
    return std::any_of(range.begin(), range.end(), [&](OperationId writer) {
      return sessions_[writer].written != its.read && IsOther(reader, writer);
    });
  }

  bool Fits(OperationId reader) {
    const SessionOperation& its = sessions_[reader];
    const auto own = own_.find(its.key);
    const OperationId last = own == own_.end() ? kNoIndex : own->second;
    if (its.differs) return FitsDiffering(reader, last);
    if (last != kNoIndex && sessions_[last].written == its.read) return true;
    const Writers::Range range = writers_.Of(its.key, its.read);
    if (last == kNoIndex && !sessions_.any_initial && its.read == sessions_.initial) return true;
    if (HasOtherSource(reader, range)) return true;
    if (last == kNoIndex && sessions_.any_initial) {
      const auto [held, added] = initials_.try_emplace(its.key, reader);
      if (added || sessions_[held->second].read == its.read) return true;
      Violate(Reason::kTwoInitials, {reader, held->second});
      return false;
    }
    Explain(reader, last, range);
    return false;
  }

  bool FitsDiffering(OperationId reader, OperationId last) {
    const SessionOperation& its = sessions_[reader];
    if (last != kNoIndex && sessions_[last].written != its.read) return true;
    if (last == kNoIndex && !sessions_.any_initial && sessions_.initial != its.read) return true;
    if (HasDifferingSource(reader)) return true;
    if (last == kNoIndex && sessions_.any_initial) {
      needs_other_initial_.push_back(reader);
      return true;
    }
    if (last == kNoIndex) {
      Violate(Reason::kNoOrder, {reader});
    } else {
      Violate(Reason::kOwnOlderWrite, {reader, last});
    }
    return false;
  }

  void Explain(OperationId reader, OperationId last, const Writers::Range& range) {
    for (const OperationId writer : range) {
      if (!sessions_.Precedes(writer, reader)) continue;
      return Violate(Reason::kOwnOlderWrite, {reader, last});
    }
    const bool is_initial = !sessions_.any_initial && sessions_[reader].read == sessions_.initial;
    if (is_initial) return Violate(Reason::kOwnOlderWrite, {reader, last});
    const auto other = std::find_if(range.begin(), range.end(),
                                    [&](OperationId writer) { return writer != reader; });
    if (other == range.end()) return Violate(Reason::kThinAir, {reader});
    Violate(Reason::kOwnLaterWrite, {reader, *other});
  }

  const Sessions& sessions_;
  const Writers& writers_;
  LevelFinding finding_;
  // Both maps are by key. own_ is never iterated.
  absl::flat_hash_map<std::uint32_t, OperationId> own_;  // the session's last write
  // initials_ is never iterated.
  absl::flat_hash_map<std::uint32_t, OperationId> initials_;  // a read of the initial value
  std::vector<OperationId> needs_other_initial_;
};

using linearizability::SearchEnd;

// The reads of one client and key, in their order.
using Reads = std::vector<OperationId>;

// Chooses the write that each read returns. Two greedy rules lose no solution: keep the previous
// read's write if it fits, and otherwise try only the earliest write of each session.
class SourceWalk {
 public:
  SourceWalk(const Sessions& sessions, const Writers& writers)
      : sessions_(sessions),
        writers_(writers),
        next_(sessions.of_session.size(), 0),
        taken_(sessions.size(), false) {}

  // An `initial` of nullopt stands for a value that no read returns.
  SearchEnd Walk(const Reads& reads, std::optional<ValueId> initial, std::uint64_t& configurations,
                 const Limits& limits) {
    Start(initial);
    std::size_t at = 0;
    while (true) {
      while (at < reads.size() && Fits(reads[at])) ++at;
      if (at == reads.size()) return SearchEnd::kFound;
      if (at >= farthest_) farthest_ = at;
      Gather(reads[at]);
      ambiguous_ = ambiguous_ || candidates_.size() > 1;
      std::size_t tried = 0;
      if (ambiguous_ && dead_.contains(Key(at))) candidates_.clear();
      while (tried == candidates_.size()) {
        if (ambiguous_) dead_.insert(Key(at));
        if (frames_.empty()) return SearchEnd::kNothing;
        tried = frames_.back().tried;
        at = frames_.back().at;
        GoBack();
        Gather(reads[at]);
      }
      // The limits apply only once some read has had several candidates.
      if (ambiguous_ && configurations >= limits.configurations) return SearchEnd::kConfigurations;
      if (ambiguous_ && ++configurations % 1024 == 0) {
        if (bytes() > limits.bytes) return SearchEnd::kMemory;
        if (limits.must_stop && limits.must_stop()) return SearchEnd::kTime;
      }
      GoOn(at, tried);
    }
  }

  std::size_t farthest() const { return farthest_; }
  bool ambiguous() const { return ambiguous_; }
  std::size_t bytes() const {
    return dead_.size() * (next_.size() * 4 + 64) + frames_.size() * sizeof(Frame);
  }

 private:
  struct Frame {
    std::size_t at = 0;
    std::size_t tried = 0;
    OperationId before = kInitialWrite;  // the previous value of current_
    std::uint32_t next = 0;              // the previous next_ of the write's session
    OperationId taken = kNoIndex;
  };

  void Start(std::optional<ValueId> initial) {
    while (!frames_.empty()) GoBack();
    initial_ = initial;
    current_ = kInitialWrite;
    farthest_ = 0;
    ambiguous_ = false;
    dead_.clear();
  }

  bool Fits(OperationId reader) const {
    const SessionOperation& its = sessions_[reader];
    if (current_ == kInitialWrite && !initial_.has_value()) return its.differs;
    const ValueId held = current_ == kInitialWrite ? *initial_ : sessions_[current_].written;
    return its.differs ? held != its.read : held == its.read;
  }

  bool MayReturn(OperationId reader, OperationId writer) const {
    const SessionOperation& its = sessions_[reader];
    const SessionOperation& write = sessions_[writer];
    if (write.answered) {
      if (write.position < next_[write.session]) return false;
      return write.session != its.session || write.position < its.position;
    }
    if (write.session == its.session && write.position > its.position) return false;
    return !taken_[writer];
  }

  // Collects the reader's candidates: each session's earliest usable write, and unanswered writes.
  void Gather(OperationId reader) {
    candidates_.clear();
    const SessionOperation& its = sessions_[reader];
    const Writers::Range all =
        its.differs ? writers_.OfKey(its.key) : writers_.Of(its.key, its.read);
    const OperationId* writer = all.begin();
    while (writer != all.end()) {
      if (its.differs || !sessions_[*writer].answered) {
        if (Wanted(reader, *writer)) Keep(*writer);
        ++writer;
        continue;
      }
      const std::uint32_t session = sessions_[*writer].session;
      const auto in_session = [&](OperationId id) {
        return sessions_[id].answered && sessions_[id].session == session;
      };
      writer = std::partition_point(writer, all.end(), [&](OperationId id) {
        return in_session(id) && sessions_[id].position < next_[session];
      });
      if (writer == all.end() || !in_session(*writer)) continue;
      if (MayReturn(reader, *writer)) Keep(*writer);
      writer = std::partition_point(writer, all.end(), in_session);
    }
  }
  bool Wanted(OperationId reader, OperationId writer) const {
    const SessionOperation& its = sessions_[reader];
    return (!its.differs || sessions_[writer].written != its.read) && MayReturn(reader, writer);
  }
  void Keep(OperationId writer) {
    const SessionOperation& write = sessions_[writer];
    if (write.answered) {
      for (OperationId& kept : candidates_) {
        const SessionOperation& other = sessions_[kept];
        if (!other.answered || other.session != write.session) continue;
        if (write.position < other.position) kept = writer;
        return;
      }
    }
    candidates_.push_back(writer);
  }
  void GoOn(std::size_t at, std::size_t tried) {
    const OperationId writer = candidates_[tried];
    const SessionOperation& write = sessions_[writer];
    std::uint32_t& next = next_[write.session];
    frames_.push_back({at, tried + 1, current_, next, writer});
    next = write.answered ? write.position + 1 : std::max(next, write.position);
    taken_[writer] = true;
    current_ = writer;
  }
  void GoBack() {
    const Frame frame = frames_.back();
    frames_.pop_back();
    next_[sessions_[frame.taken].session] = frame.next;
    taken_[frame.taken] = false;
    current_ = frame.before;
  }

  // Encodes all state that the remaining choices depend on.
  std::string Key(std::size_t at) const {
    std::string key;
    const auto add = [&key](std::uint64_t number) {
      key.append(reinterpret_cast<const char*>(&number), sizeof(number));
    };
    add(at);
    for (const std::uint32_t next : next_) add(next);
    std::vector<OperationId> open;
    for (const Frame& frame : frames_) {
      if (!sessions_[frame.taken].answered) open.push_back(frame.taken);
    }
    std::sort(open.begin(), open.end());
    for (const OperationId id : open) add(id);
    return key;
  }

  const Sessions& sessions_;
  const Writers& writers_;
  std::vector<std::uint32_t> next_;  // by session: writes before this position are used up
  std::vector<bool> taken_;          // by write
  std::optional<ValueId> initial_;
  OperationId current_ = kInitialWrite;
  std::vector<Frame> frames_;
  std::vector<OperationId> candidates_;
  absl::flat_hash_set<std::string> dead_;  // it is never iterated
  std::size_t farthest_ = 0;
  bool ambiguous_ = false;
};

class MonotonicReads {
 public:
  MonotonicReads(const Sessions& sessions, const Writers& writers, const Limits& limits)
      : sessions_(sessions), writers_(writers), limits_(limits), walk_(sessions, writers) {}

  LevelFinding Run() {
    std::vector<OperationId> readers;
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      const SessionOperation& its = sessions_[id];
      if (its.answered && (its.reads || its.differs)) readers.push_back(id);
    }
    const auto place = [&](OperationId id) {
      return std::tuple(sessions_[id].key, sessions_[id].session, id);
    };
    std::sort(readers.begin(), readers.end(),
              [&](OperationId a, OperationId b) { return place(a) < place(b); });
    std::vector<Reads> of_key;
    for (std::size_t i = 0; i < readers.size() && finding_.verdict != Verdict::kViolation; ++i) {
      const SessionOperation& its = sessions_[readers[i]];
      if (i == 0 || sessions_[readers[i - 1]].session != its.session ||
          sessions_[readers[i - 1]].key != its.key) {
        of_key.emplace_back();
      }
      of_key.back().push_back(readers[i]);
      if (i + 1 < readers.size() && sessions_[readers[i + 1]].key == its.key) continue;
      CheckKey(of_key);
      of_key.clear();
    }
    return std::move(finding_);
  }

 private:
  // The candidate initial values: each client's first read, and nullopt for any other value.
  std::vector<std::optional<ValueId>> Initials(const std::vector<Reads>& of_key) const {
    if (!sessions_.any_initial) return {sessions_.initial};
    std::vector<std::optional<ValueId>> initials = {std::nullopt};
    for (const Reads& reads : of_key) {
      // Skip failed compare-and-sets, which may also have seen the initial value.
      const auto first = std::find_if(reads.begin(), reads.end(),
                                      [&](OperationId id) { return !sessions_[id].differs; });
      if (first != reads.end()) initials.emplace_back(sessions_[*first].read);
    }
    std::sort(initials.begin(), initials.end());
    initials.erase(std::unique(initials.begin(), initials.end()), initials.end());
    return initials;
  }

  void CheckKey(const std::vector<Reads>& of_key) {
    LevelFinding best;
    bool decided = false;
    for (const std::optional<ValueId>& initial : Initials(of_key)) {
      LevelFinding found = CheckFrom(of_key, initial);
      finding_.configurations = configurations_;
      if (found.verdict == Verdict::kOk) return;
      if (!decided || found.verdict == Verdict::kUnknown) best = std::move(found);
      decided = true;
    }
    if (best.verdict == Verdict::kUnknown && finding_.verdict == Verdict::kUnknown) return;
    finding_ = std::move(best);
    finding_.configurations = configurations_;
  }

  LevelFinding CheckFrom(const std::vector<Reads>& of_key, std::optional<ValueId> initial) {
    LevelFinding finding;
    for (const Reads& reads : of_key) {
      const SearchEnd end = walk_.Walk(reads, initial, configurations_, limits_);
      if (end == SearchEnd::kNothing) {
        finding = LevelFinding();
        finding.verdict = Verdict::kViolation;
        Explain(reads, initial, finding);
        return finding;
      }
      if (end == SearchEnd::kFound) continue;
      finding.verdict = Verdict::kUnknown;
      finding.limit = LimitOf(end);
    }
    return finding;
  }

  void Explain(const Reads& reads, std::optional<ValueId> initial, LevelFinding& finding) {
    const std::size_t at = walk_.farthest();
    const OperationId reader = reads[at];
    const auto violate = [&](Reason reason, std::initializer_list<OperationId> operations) {
      finding.reason = reason;
      for (const OperationId id : operations) finding.operations.push_back(sessions_[id].call);
    };
    const SessionOperation& its = sessions_[reader];
    const Writers::Range range = writers_.Of(its.key, its.read);
    const bool simple = !walk_.ambiguous() && !its.differs && range.size() <= 1;
    if (simple && range.size() == 0 && its.read != initial && !sessions_.any_initial) {
      return violate(Reason::kThinAir, {reader});
    }
    if (simple && range.size() == 1 && its.read != initial) {
      const OperationId writer = *range.begin();
      if (writer == reader) return violate(Reason::kThinAir, {reader});
      if (sessions_.Precedes(reader, writer)) {
        return violate(Reason::kOwnLaterWrite, {reader, writer});
      }
    }
    if (simple && at > 0) {
      for (std::size_t i = 0; i < at; ++i) {
        if (sessions_[reads[i]].differs || sessions_[reads[i]].read != its.read) continue;
        return violate(Reason::kReturned, {reader, reads[i], reads[at - 1]});
      }
      if (its.read == initial) return violate(Reason::kInitialAgain, {reader, reads[at - 1]});
      for (std::size_t i = at; range.size() == 1 && i-- > 0;) {
        const SessionOperation& earlier = sessions_[reads[i]];
        const Writers::Range other = writers_.Of(earlier.key, earlier.read);
        if (earlier.differs || other.size() != 1) continue;
        if (!sessions_.Precedes(*range.begin(), *other.begin())) continue;
        return violate(Reason::kOlderOfWriter, {reader, reads[i], *range.begin(), *other.begin()});
      }
    }
    constexpr std::size_t kMost = 12;
    finding.reason = Reason::kNoOrder;
    finding.operations.push_back(its.call);
    for (std::size_t i = at; i-- > 0 && finding.operations.size() < kMost;) {
      finding.operations.push_back(sessions_[reads[i]].call);
    }
  }

  const Sessions& sessions_;
  const Writers& writers_;
  const Limits& limits_;
  SourceWalk walk_;
  LevelFinding finding_;
  std::uint64_t configurations_ = 0;
};

}  // namespace

LevelFinding CheckReadYourWrites(const Sessions& sessions, const Writers& writers) {
  return ReadYourWrites(sessions, writers).Run();
}

LevelFinding CheckMonotonicReads(const Sessions& sessions, const Writers& writers,
                                 const Limits& limits) {
  return MonotonicReads(sessions, writers, limits).Run();
}

}  // namespace stampede::consistency
