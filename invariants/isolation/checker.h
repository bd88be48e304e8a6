// Finds anomalies of isolation in a history of transactions. It infers their dependencies from what
// they read, as Kingsbury and Alvaro describe in "Elle" (2020), and looks for cycles. Then it
// decides the orders of writes that the reads leave open: internal/polygraph.h.
#ifndef STAMPEDE_ISOLATION_CHECKER_H_
#define STAMPEDE_ISOLATION_CHECKER_H_

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/invariants/linearizability/history_checker.h"
#include "stampede/isolation/history.h"
#include "stampede/isolation/levels.h"

namespace stampede::isolation {

using linearizability::Verdict;

struct Anomaly {
  // Text and pictures show only so many transactions of a cycle.
  std::size_t shown() const { return std::min<std::size_t>(transactions.size(), 40); }
  std::string name;  // "G-single", "G1c-realtime"
  std::string what;  // what the name means
  Demand breaks;
  std::vector<Index> transactions;
  // Of a cycle: how each transaction precedes the next, "ww", "wr", "rw", "session" or "realtime".
  // It then has one sentence for each of these.
  std::vector<std::string_view> cycle;
  std::vector<std::string> why;
  // Why writes have the order that the cycle rests on, and the other transactions that this names.
  // A line that begins with a space belongs to the one above.
  std::vector<std::string> orders = {};
  std::vector<Index> witnesses = {};
};

struct Report {
  // The anomaly that best shows why the history lacks the level, or null.
  const Anomaly* Against(Level level) const;
  // kOk says that no anomaly was found. `limits` says what may then be hidden.
  Verdict VerdictFor(Level level) const;
  // Some execution at this level gives all answers.
  bool HasOrderFor(Level level) const;

  std::vector<Anomaly> anomalies;  // at most one of each name
  std::vector<std::string> limits;
  bool has_observed = false;       // some committed transaction has read a value
  std::size_t doubtful_reads = 0;  // of a value that their key got twice
  std::vector<Demand> met;         // by the other reads
  std::vector<Demand> met_by_all;  // also by the doubtful reads, with some choice of their writers
  std::uint64_t open_pairs = 0;    // of writes, if the search gave up at the level that was asked
  bool has_real_time = true;
};

// Takes time and memory nearly linear in the size of the history. In a large history a cycle is the
// shortest that was found in that time. The search for an order is longest at the level that is
// `asked`. With `alone`, other levels get none.
Report Check(const History& history, Level asked = Level::kStrictSerializable, bool alone = false);
// The same, but the search also gives up once `must_stop` returns true.
Report Check(const History& history, Level asked, bool alone,
             const std::function<bool()>& must_stop);

// The sentences of an anomaly, and then its transactions, as ShowTransaction() has them.
std::vector<std::string> ShowAnomaly(const History& history, const Anomaly& anomaly,
                                     const std::string& place);
// "T3 (c1, lines 4 to 9): append x 3, read y [1 2]". `place` is "line" or "step".
std::string ShowTransaction(const History& history, Index transaction, const std::string& place);

}  // namespace stampede::isolation

#endif  // STAMPEDE_ISOLATION_CHECKER_H_
