// Splits a history into client sessions, and finds the writes that each read may return.
#ifndef STAMPEDE_HISTORIES_LEVELS_SESSIONS_H_
#define STAMPEDE_HISTORIES_LEVELS_SESSIONS_H_

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/histories/consistency.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede::consistency {

using linearizability::Function;
using linearizability::History;
using linearizability::ValueId;
using linearizability::ValueTable;

// The result of a check that hit a limit.
inline LevelFinding Unknown(HitLimit limit, std::uint64_t configurations = 0) {
  LevelFinding finding;
  finding.verdict = Verdict::kUnknown;
  finding.limit = limit;
  finding.configurations = configurations;
  return finding;
}

using OperationId = std::uint32_t;
inline constexpr std::uint32_t kNoIndex = std::numeric_limits<std::uint32_t>::max();
// The pseudo-write of a key's initial value.
inline constexpr OperationId kInitialWrite = kNoIndex;

struct SessionOperation {
  bool answered = true;
  // The operation saw the value `read`. True for a read and a successful compare-and-set, and for
  // an unanswered compare-and-set, which saw that value if it took effect.
  bool reads = false;
  bool differs = false;  // a failed compare-and-set, which saw another value than `read`
  bool writes = false;   // it sets the key to `written`
  bool appends = false;  // it appends the text `written`
  ValueId read = ValueTable::kNil;
  ValueId written = ValueTable::kNil;
  std::uint32_t key = 0;
  std::uint32_t session = 0;
  // The number of answered operations that precede it in its session. An unanswered operation
  // precedes nothing, because it may take effect at any later time.
  std::uint32_t position = 0;
  std::uint32_t call = 0;        // the event number of the invocation
  std::uint32_t end = kNoIndex;  // the event number of the answer
};

// A client whose answered operations do not overlap is one session. Otherwise each operation joins
// the client's idle session that ended last, or starts a new one if all are busy. Each session is
// thus in real-time order.
struct Sessions {
  Sessions(linearizability::ModelKind kind, const History& history);

  std::size_t size() const { return operations.size(); }
  const SessionOperation& operator[](OperationId id) const { return operations[id]; }
  // Whether the client made `first` before `second`.
  bool Precedes(OperationId first, OperationId second) const {
    const SessionOperation& one = operations[first];
    const SessionOperation& other = operations[second];
    return one.session == other.session && one.answered && one.position < other.position;
  }

  std::vector<SessionOperation> operations;          // by invocation; without unanswered reads
  std::vector<std::vector<OperationId>> of_session;  // each session's answered operations
  linearizability::ModelKind model;
  ValueId initial = ValueTable::kNil;
  bool any_initial = false;
  bool appends = false;  // some operation appends
};

// An index of the writes by key and value. For each value, the answered writes come first, by
// session and position, and then the unanswered ones.
class Writers {
 public:
  explicit Writers(const Sessions& sessions);

  struct Range {
    const OperationId* first = nullptr;
    const OperationId* last = nullptr;
    const OperationId* begin() const { return first; }
    const OperationId* end() const { return last; }
    std::size_t size() const { return static_cast<std::size_t>(last - first); }
  };
  Range Of(std::uint32_t key, ValueId value) const;
  // All writes to the key.
  Range OfKey(std::uint32_t key) const;

 private:
  static std::uint64_t Packed(std::uint32_t key, ValueId value) {
    return std::uint64_t{key} << 32 | value;
  }
  std::vector<OperationId> by_value_;  // by key, value, session
  // The range of by_value_ for each key and value. The map is never iterated.
  absl::flat_hash_map<std::uint64_t, Range> values_;
  // The range for each key. The map is never iterated.
  absl::flat_hash_map<std::uint32_t, Range> keys_;
};

// The possible sources of each reader. A source is a write of the value read (of another value, for
// a failed compare-and-set) that the reader's client does not make later. The likeliest source
// comes first: the write invoked last before the reader's answer.
class Sources {
 public:
  // Stops and sets are_too_many() if the lists need more than `most_bytes`.
  Sources(const Sessions& sessions, const Writers& writers, std::uint64_t most_bytes);

  // Whether some reader has several sources.
  bool IsChoice() const { return is_choice_; }
  bool are_too_many() const { return too_many_; }

  // Empty for operations that read nothing. kInitialWrite stands for the initial value.
  const std::vector<OperationId>& Of(OperationId reader) const { return sources_[reader]; }
  // Moves `source` to the front. REQUIRES: it is in Of(reader).
  void Prefer(OperationId reader, OperationId source);
  // Whether an answered reader has no source. If so, ExplainNone describes the violation.
  bool SomeAnswerHasNone() const { return hopeless_ != kNoIndex; }
  LevelFinding ExplainNone() const;

 private:
  std::vector<OperationId> Find(OperationId reader) const;

  const Sessions& sessions_;
  const Writers& writers_;
  std::vector<std::vector<OperationId>> sources_;  // by operation
  std::vector<bool> impossible_;  // by operation: an unanswered one that cannot have taken effect
  OperationId hopeless_ = kNoIndex;
  std::uint64_t bytes_ = 0;
  bool too_many_ = false;
  bool is_choice_ = false;
};

}  // namespace stampede::consistency

#endif  // STAMPEDE_HISTORIES_LEVELS_SESSIONS_H_
