// Judges the rounds of final reads (final_reads.h).
//
// A round counts if it lies wholly in a time when the run has healed and all operations are done.
// Once the system has had time to settle, the first such round in which the nodes agree and lack
// nothing ends the wait. A round in which they do not is a violation only after the deadline. The
// deadline moves whenever the nodes come closer than ever or a node shows a new value, so a system
// may be as slow as it likes while it makes progress.
#ifndef STAMPEDE_HARNESS_INTERNAL_CONVERGENCE_H_
#define STAMPEDE_HARNESS_INTERNAL_CONVERGENCE_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "absl/numeric/int128.h"
#include "stampede/harness/internal/rule.h"
#include "stampede/harness/internal/stable_latency.h"

namespace stampede::harness {

// What clients were promised, and so what every node must come to hold.
class Debts {
 public:
  // What one node holds under one key.
  struct Holding {
    std::optional<std::int64_t> value;  // of a cell or counter; the committed offset of a log
    std::set<std::int64_t> elements;    // of a set; the messages of a log
  };
  using Views = std::map<NodeId, std::map<std::string, Holding>>;  // by node and key
  using HeldValue = std::tuple<NodeId, std::string, std::int64_t>;
  struct Shortfall {
    absl::int128 size = 0;  // shrinks while the nodes converge
    // Values may move apart on their way to the last one. Only those that operations explain.
    std::set<HeldValue> values;
    bool has_lost = false;
    std::vector<std::string> details;
  };

  explicit Debts(const WorkloadSpec& workload)
      : workload_(workload.kind), owes_values_(!workload.lists_lower_offsets) {}

  void Invoke(const Operation& operation);
  void Answer(const Asked& asked, const Moment& at, const Result& result);
  void Fail(const Operation& operation);
  // The exam invokes this operation. No older write may win over it any more.
  void InvokeLate(const Operation& operation);
  // The nodes agree on this view.
  void Agree(const std::map<std::string, Holding>& view);

  // The keys that operations may have changed; "" if the workload has no keys.
  std::set<std::string> keys() const;
  // `unheard` of the dequeues without an answer excuse no missing element.
  // REQUIRES: there is a view, and all have the same keys.
  Shortfall Compare(const Views& views, std::uint64_t unheard) const;

 private:
  struct OfKey {
    std::map<std::int64_t, std::string> elements;  // acknowledged, and how
    std::optional<std::int64_t> value;             // a written one, or the highest committed offset
    std::string how;                               // of that value
    std::set<std::int64_t> written;                // or committed, with or without an answer
    std::set<std::int64_t> in_doubt;               // writes that may still take effect
    std::set<std::int64_t> late;                   // those of the exam
    bool owes_late = false;                        // one of them was acknowledged
  };

  void CompareValues(const std::string& key, const Views& views, Shortfall& shortfall) const;
  void CompareElements(const std::string& key, const Views& views, Shortfall& shortfall) const;
  void CompareLateWrites(const std::string& key, const Views& views, Shortfall& shortfall) const;
  Shortfall OfQueue(std::uint64_t excused) const;

  WorkloadKind workload_;
  bool owes_values_;
  std::map<std::string, OfKey> keys_;
  // Of a counter. An addition without an answer widens the range.
  absl::int128 least_ = 0;
  absl::int128 most_ = 0;
  // Of a queue. Each dequeue without an answer may have taken an element.
  std::set<std::int64_t> dequeued_;
  std::uint64_t unanswered_dequeues_ = 0;
};

class Convergence final : public Cloneable<Convergence> {
 public:
  Convergence(const WorkloadSpec& workload, const StatedGuarantees& guarantees)
      : debts_(workload), guarantees_(guarantees), drains_(workload.kind == WorkloadKind::kQueue) {
    if (workload.all_serve_reads) guarantees_.Declare(Guarantee::kAllServeReads);
  }

  // These get operations and final reads alike.
  Found Invoke(const Asked& asked) override;
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override;
  Found Abandon(const Asked& asked, const Moment& at, bool has_failed) override;

  void Heal(const Moment& at, const Healed& healed);
  void BeginRound(NodeId client, const Moment& at);
  Found EndRound(NodeId client, const Moment& at);

  bool waits() const { return waits_ && !unsettled_.empty(); }
  std::uint64_t Judged(std::uint64_t) const override { return judged_; }
  const stampede::internal::GuaranteeWatch& guarantees() const { return guarantees_; }
  const StableLatency& stable_latency() const { return stable_latency_; }

 private:
  struct Round {
    Time began;
    Debts::Views views = {};
    ReplicaSet missed = {};  // nodes that have refused a request, or not answered it
    std::uint64_t reads = 0;
    bool has_open_read = false;
  };
  struct Reader {
    std::optional<Round> round;  // under way, if it counts
    ReplicaSet missed;           // in its latest round
    int alike = 0;               // rounds in a row that missed just those
  };

  Round* RoundOf(const Asked& asked);
  void BeginAgain(Time now);
  // Whether the nodes have agreed, and the exam demands that they stay so.
  bool Watches() const {
    return has_agreed_ && healed_.has_value() && healed_->is_promised && healed_->exam.idles &&
           healed_->exam.judges_rest;
  }
  bool HasStayed(const Round& round, const Healed& healed);
  std::uint64_t UnheardReads() const;
  bool RelapsesAgain(const Round& round, const Debts::Shortfall& shortfall);
  Found LacksOverdue(const Round& round, NodeId client);

  Debts debts_;
  // What was acknowledged before a rest (Healed::rest). Later operations stay in doubt in it.
  std::optional<Debts> overdue_;
  Time last_invoked_;  // both before healing, and without final reads
  Time last_answered_;
  StableLatency stable_latency_;  // of what is added before healing; later reads are rare
  stampede::internal::GuaranteeWatch guarantees_;
  bool drains_;
  std::optional<Healed> healed_;
  std::map<NodeId, Reader> readers_;     // by client
  std::set<std::string> unsettled_;      // keys on which no round has agreed yet
  std::optional<absl::int128> closest_;  // the smallest shortfall
  std::set<Debts::HeldValue> values_;    // of all rounds
  // By node: the reads of rounds that have timed out since its latest reply.
  std::map<NodeId, std::uint64_t> ignored_;
  Time calm_since_;
  std::optional<Time> agreed_since_;  // the beginning of the first of the rounds that agree
  std::optional<Time>
      all_agreed_at_;        // the end of the latest round, if it had all nodes and agreed
  int relapses_ = 0;         // late rounds of the exam that lacked what such a one had
  Duration stay_;            // for which the nodes must agree after a relapse
  bool has_agreed_ = false;  // in some round since the last operation
  Time deadline_;
  Time latest_round_;
  bool waits_ = false;
  std::uint64_t judged_ = 0;
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_CONVERGENCE_H_
