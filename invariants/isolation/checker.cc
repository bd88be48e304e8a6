#include "stampede/isolation/checker.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/isolation/internal/graph.h"

namespace stampede::isolation {
namespace {

// Joins edges that one fact explains: who has missed an append has missed all later ones. The cycle
// keeps its anti-dependencies, and whether they are adjacent.
std::vector<Edge> Shortened(const History& history, const std::vector<Edge>& cycle) {
  std::vector<Edge> joined;
  for (std::size_t i = 0; i < cycle.size(); ++i) {
    const Edge& edge = cycle[i];
    Edge* const last = joined.empty() || joined.back().from == edge.to ? nullptr : &joined.back();
    const auto is_of_key = [&](Edge::Kind kind) {
      return last->kind == kind &&
             history.steps[last->to_step].key == history.steps[edge.from_step].key;
    };
    bool joins = false;
    if (last != nullptr && edge.kind == Edge::Kind::kOrder) {
      joins = last->kind == edge.kind && last->needs == edge.needs;
    } else if (last != nullptr && edge.kind == Edge::Kind::kWw) {
      const bool precedes_rw = cycle[(i + 1) % cycle.size()].kind == Edge::Kind::kRw;
      joins = (is_of_key(Edge::Kind::kWw) || (is_of_key(Edge::Kind::kRw) && !precedes_rw)) &&
              last->to_step <= edge.from_step;
    }
    if (!joins) joined.push_back(edge);
    joined.back().to = edge.to;
    joined.back().to_step = edge.to_step;
    joined.back().is_sure &= edge.is_sure;
  }
  return joined;
}

std::string_view LabelOf(const Edge& edge) {
  if (edge.kind == Edge::Kind::kOrder)
    return edge.needs == Order::kSession ? "session" : "realtime";
  if (edge.kind == Edge::Kind::kWw || edge.kind == Edge::Kind::kOverwritten) return "ww";
  return edge.kind == Edge::Kind::kWr ? "wr" : "rw";
}

std::string ExplainOverwritten(const History& history, const Edge& edge) {
  const auto did = [&](const Step& step) {
    return absl::StrCat(History::NameOf(step.transaction), step.writes ? " wrote " : " read ",
                        history.keys[step.key], " = ", history.ShowValues(step));
  };
  const Step& read = history.steps[edge.to_step];
  const char* const then = edge.needs == Order::kAny       ? ", and "
                           : edge.needs == Order::kSession ? ", and later in that session "
                                                           : ", and later ";
  return absl::StrCat(History::NameOf(edge.from), " wrote ", history.keys[read.key], " before ",
                      History::NameOf(edge.to), " did, since ", did(history.steps[edge.from_step]),
                      then, did(read), ".");
}

std::string Explain(const History& history, const Edge& edge) {
  if (edge.kind == Edge::Kind::kOverwritten) return ExplainOverwritten(history, edge);
  const std::string first = History::NameOf(edge.from);
  const std::string second = History::NameOf(edge.to);
  if (edge.kind == Edge::Kind::kOrder) {
    return absl::StrCat(first, " was acknowledged before ", second, " began",
                        edge.needs == Order::kSession ? ", in the same session." : ".");
  }
  const Step& from = history.steps[edge.from_step];
  const std::string& key = history.keys[from.key];
  const std::string earlier = history.ShowValues(from);
  const std::string later = history.ShowValues(history.steps[edge.to_step]);
  if (edge.kind == Edge::Kind::kRw) {
    const char* const known_by = edge.needs == Order::kAny ? "."
                                 : edge.needs == Order::kSession
                                     ? ", whose session had written that."
                                     : ", which began after that was written.";
    return absl::StrCat(first, " read ", key, " = ", earlier, " before ", second,
                        history.has_lists ? " appended " : " wrote ", later, known_by);
  }
  const std::string wrote = history.has_lists ? absl::StrCat(" appended ", earlier, " to ", key)
                                              : absl::StrCat(" wrote ", key, " = ", earlier);
  return absl::StrCat(first, wrote, " before ", second,
                      edge.kind == Edge::Kind::kWw ? " appended " : " read ", later, ".");
}

Anomaly AnomalyOf(const History& history, std::vector<Edge> cycle) {
  std::rotate(cycle.begin(), std::ranges::min_element(cycle, {}, &Edge::from), cycle.end());
  const auto rw = std::ranges::count(cycle, Edge::Kind::kRw, &Edge::kind);
  const bool is_of_writes = std::ranges::all_of(
      cycle, [](const Edge& edge) { return edge.is_sure || edge.kind == Edge::Kind::kOrder; });
  const auto named = [](const char* name, Strength strength, const char* what) {
    return Anomaly{name, what, {strength}, {}, {}, {}};
  };
  Anomaly anomaly =
      is_of_writes ? named("G0", Strength::kWrites, "a cycle of writes")
      : rw == 0    ? named("G1c", Strength::kReads, "a cycle of writes and reads")
      : rw == 1    ? named("G-single", Strength::kSnapshot, "a cycle with one missed write")
      : HasAdjacentRw(cycle) ? named("G2-item", Strength::kSerial,
                                     "a cycle with two missed writes in a row: write skew")
                             : named("G-nonadjacent", Strength::kSnapshot,
                                     "a cycle with missed writes, none in a row");
  if (!is_of_writes && rw == 0 && std::ranges::count(cycle, Edge::Kind::kWr, &Edge::kind) == 0)
    anomaly.what = "a cycle of writes that were read, though not all were acknowledged";
  if (rw == 0 && std::ranges::count(cycle, Edge::Kind::kOverwritten, &Edge::kind) > 0)
    anomaly = named("cyclic-versions", Strength::kSnapshot, "no order of writes fits the reads");
  anomaly.breaks.order = std::ranges::max(cycle, {}, &Edge::needs).needs;
  if (anomaly.breaks.order == Order::kSession) anomaly.name += "-process";
  if (anomaly.breaks.order == Order::kRealTime) anomaly.name += "-realtime";
  for (const Edge& edge : cycle) {
    anomaly.transactions.push_back(edge.from);
    anomaly.cycle.push_back(LabelOf(edge));
    anomaly.why.push_back(Explain(history, edge));
  }
  return anomaly;
}

}  // namespace

const Anomaly* Report::Against(Level level) const {
  const Anomaly* best = nullptr;
  const auto rank = [](const Anomaly& one) {
    return std::tuple(one.breaks.order, one.breaks.strength, one.transactions.size());
  };
  for (const Anomaly& one : anomalies) {
    if (Forbids(DemandOf(level), one.breaks) && (best == nullptr || rank(one) < rank(*best)))
      best = &one;
  }
  return best;
}

Verdict Report::VerdictFor(Level level) const {
  if (Against(level) != nullptr) return Verdict::kViolation;
  const bool lacks_times = !has_real_time && DemandOf(level).order == Order::kRealTime;
  return skips_keys || lacks_times ? Verdict::kUnknown : Verdict::kOk;
}

Report Check(const History& history) {
  Report report;
  Graph graph = InferDependencies(history, report);
  report.has_real_time = history.has_real_time;
  if (!history.has_real_time)
    report.limits.emplace_back("The history has no invocations, so real time is not checked.");
  graph.KeepCycles();
  if (graph.edges.empty()) return report;
  for (const Order order : {Order::kAny, Order::kSession, Order::kRealTime}) {
    for (const Strength strength :
         {Strength::kWrites, Strength::kReads, Strength::kSnapshot, Strength::kSerial}) {
      const Demand level = {strength, order};
      const auto breaks_it = [&](const Anomaly& known) { return Forbids(level, known.breaks); };
      const bool is_broken = std::ranges::any_of(report.anomalies, breaks_it);
      if (order != Order::kAny && is_broken) continue;
      // A cycle without deduced orders of writes is easier to follow.
      std::vector<Edge> cycle = graph.FindCycle(level, /*with_overwritten=*/false);
      if (cycle.empty() && !is_broken && !history.has_lists && strength >= Strength::kSnapshot)
        cycle = graph.FindCycle(level, /*with_overwritten=*/true);
      if (cycle.empty()) continue;
      Anomaly found = AnomalyOf(history, Shortened(history, cycle));
      if (std::ranges::count(report.anomalies, found.name, &Anomaly::name) == 0)
        report.anomalies.push_back(std::move(found));
    }
  }
  return report;
}

std::string ShowTransaction(const History& history, Index transaction, const std::string& place) {
  const Transaction& one = history.transactions[transaction];
  const bool spans = one.end_line != 0 && one.end_line != one.begin_line;
  const char* const end = one.end == Transaction::End::kCommitted ? ""
                          : one.end == Transaction::End::kAborted ? ", aborted"
                                                                  : ", end unknown";
  return absl::StrCat(History::NameOf(transaction), " (", history.sessions[one.session], ", ",
                      place, spans ? "s " : " ", one.begin_line,
                      spans ? absl::StrCat(" and ", one.end_line) : "", end,
                      "): ", history.ShowSteps(transaction));
}

}  // namespace stampede::isolation
