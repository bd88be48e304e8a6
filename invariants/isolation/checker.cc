#include "stampede/isolation/checker.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/isolation/internal/polygraph.h"
#include "stampede/isolation/internal/repeated_values.h"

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
  if (edge.kind == Edge::Kind::kOverwritten && !edge.is_inferred)
    return ExplainOverwritten(history, edge);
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
    const char* const known_by = edge.needs == Order::kAny || edge.is_inferred ? "."
                                 : edge.needs == Order::kSession
                                     ? ", whose session had written that."
                                     : ", which began after that was written.";
    return absl::StrCat(first, " read ", key, " = ", earlier, " before ", second,
                        history.has_lists ? " appended " : " wrote ", later, known_by);
  }
  const std::string wrote = history.has_lists ? absl::StrCat(" appended ", earlier, " to ", key)
                                              : absl::StrCat(" wrote ", key, " = ", earlier);
  const char* const then = edge.kind == Edge::Kind::kWr ? " read "
                           : history.has_lists          ? " appended "
                                                        : " wrote ";
  return absl::StrCat(first, wrote, " before ", second, then, later, ".");
}

void AddOrderToName(Anomaly& anomaly) {
  if (anomaly.breaks.order == Order::kSession) anomaly.name += "-process";
  if (anomaly.breaks.order == Order::kRealTime) anomaly.name += "-realtime";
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
  AddOrderToName(anomaly);
  for (const Edge& edge : cycle) {
    anomaly.transactions.push_back(edge.from);
    anomaly.cycle.push_back(LabelOf(edge));
    anomaly.why.push_back(Explain(history, edge));
  }
  return anomaly;
}

void AddOrders(const History& history, const std::vector<InferredOrder>& orders, Anomaly& anomaly) {
  const bool has_snapshots = anomaly.breaks.strength == Strength::kSnapshot;
  constexpr std::size_t kLongestPath = 12;
  const auto name = [&](Index transaction) {
    if (std::ranges::count(anomaly.transactions, transaction) == 0 &&
        std::ranges::count(anomaly.witnesses, transaction) == 0)
      anomaly.witnesses.push_back(transaction);
    return History::NameOf(transaction);
  };
  for (const auto& [writes, read, whole] : orders) {
    const Step& first = history.steps[writes.first];
    const std::string earlier = name(first.transaction);
    const std::string later = name(history.steps[writes.second].transaction);
    const std::string& key = history.keys[first.key];
    if (const Edge& only = whole[0]; whole.size() == 1 && only.kind == Edge::Kind::kOverwritten &&
                                     !only.is_inferred &&
                                     history.steps[only.to_step].key == first.key) {
      name(history.steps[only.to_step].transaction);
      anomaly.orders.push_back(Explain(history, only));
      continue;
    }
    anomaly.orders.push_back(absl::StrCat(
        earlier, " wrote ", key, " before ", later, " did, since ",
        read == kNone
            ? has_snapshots ? absl::StrCat("one of them must see the other, and ", earlier,
                                           " cannot have seen ", later)
                            : absl::StrCat(earlier, " comes before ", later)
            : absl::StrCat(name(history.steps[read].transaction), " read ", key, " = ",
                           history.ShowValues(history.steps[read]), " and has seen ", earlier),
        ":"));
    const std::vector<Edge> path = Shortened(history, whole);
    for (const Edge& edge : std::span(path).first(std::min(path.size(), kLongestPath))) {
      name(edge.to);
      anomaly.orders.push_back("  " + Explain(history, edge));
    }
    if (path.size() > kLongestPath)
      anomaly.orders.push_back(
          absl::StrCat("  ", path.size() - kLongestPath, " more such steps follow."));
  }
}

// No single cycle shows it.
Anomaly AnomalyOfPairs(const History& history, const Dependencies& known,
                       const std::vector<Pair>& pairs, Demand level) {
  Anomaly anomaly = {"cyclic-versions", "no order of writes fits the reads", level, {}, {}, {}};
  anomaly.why = {"Whichever order each of these pairs of writes has, some cycle closes."};
  for (const auto& [first, second] :
       std::span(pairs).first(std::min<std::size_t>(pairs.size(), 20))) {
    const Step& one = history.steps[first];
    const Step& other = history.steps[second];
    anomaly.orders.push_back(absl::StrCat(History::NameOf(one.transaction), " wrote ",
                                          history.keys[one.key], " = ", history.ShowValues(one),
                                          ", and ", History::NameOf(other.transaction), " wrote ",
                                          history.ShowValues(other), "."));
  }
  if (anomaly.orders.size() < pairs.size())
    anomaly.orders.push_back(absl::StrCat("There are ", pairs.size(), " pairs in all."));
  std::set<Index> writes;
  for (const Pair& pair : pairs) writes.insert({pair.first, pair.second});
  std::set<Index> involved;  // their writers and readers
  for (Index step = 0; step < history.steps.size(); ++step) {
    if (writes.contains(history.steps[step].writes ? step : known.versions[step]))
      involved.insert(history.steps[step].transaction);
  }
  anomaly.transactions.assign(involved.begin(), involved.end());
  AddOrderToName(anomaly);
  return anomaly;
}

// The orders hold only under this level, so the anomaly rules out no weaker one.
Anomaly AnomalyOf(const History& history, const Dependencies& known, const Decision& decision,
                  Demand level) {
  if (decision.cycle.empty()) return AnomalyOfPairs(history, known, decision.pairs, level);
  Anomaly anomaly = AnomalyOf(history, Shortened(history, decision.cycle));
  if (level.strength == Strength::kSerial && anomaly.breaks.strength < Strength::kSerial) {
    anomaly.name = "G2-item";
    anomaly.what = "a cycle, if writes have the order that a serial execution needs";
    AddOrderToName(anomaly);
  }
  if (level.strength == Strength::kAtomic) anomaly.what += "; a transaction sees half of another";
  if (level.strength == Strength::kCausal) anomaly.what += "; an effect is seen without its cause";
  anomaly.breaks.strength = level.strength;
  AddOrders(history, decision.orders, anomaly);
  return anomaly;
}

bool IsBroken(const Report& report, Demand level) {
  return std::ranges::any_of(report.anomalies,
                             [&](const Anomaly& one) { return Forbids(level, one.breaks); });
}

void FindCycles(const History& history, const Graph& graph, Report& report) {
  if (graph.edges.empty()) return;
  for (const Order order : {Order::kAny, Order::kSession, Order::kRealTime}) {
    for (const Strength strength :
         {Strength::kWrites, Strength::kReads, Strength::kSnapshot, Strength::kSerial}) {
      const Demand level = {strength, order};
      const bool is_broken = IsBroken(report, level);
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
}

bool IsMet(const std::vector<Demand>& met, Demand level) {
  return std::ranges::any_of(met, [&](Demand one) { return Forbids(one, level); });
}

// An order settles all weaker levels, and a violation all stronger ones. So it tries the strongest
// first, and after a violation the weakest.
void DecideLevels(const History& history, const Dependencies& known, Demand asked, bool alone,
                  const std::function<bool()>& must_stop, Report& report) {
  constexpr std::uint64_t kPatience = 100'000'000;
  std::vector<Demand> levels = {{Strength::kReads}, {Strength::kAtomic}, DemandOf(Level::kCausal)};
  for (const Order order : {Order::kAny, Order::kSession, Order::kRealTime}) {
    if (order == Order::kRealTime && !history.has_real_time)
      asked.order = std::min(asked.order, Order::kSession);
    else
      levels.insert(levels.end(), {{Strength::kSnapshot, order}, {Strength::kSerial, order}});
  }
  levels.insert(levels.begin(), Demand());
  if (alone) levels = {asked};
  std::size_t plain = report.anomalies.size();  // those that come first need no inferred order
  for (bool takes_weakest = false; !levels.empty();) {
    const Demand level = takes_weakest ? levels.front() : levels.back();
    std::erase(levels, level);
    if (IsBroken(report, level) || IsMet(report.met, level)) continue;
    // The known edges have no cycle. Appends that nobody has read can follow any serial order.
    const bool is_settled = level.strength <= Strength::kReads ||
                            (level.strength >= Strength::kSnapshot && !known.has_open_orders) ||
                            (level.strength == Strength::kSerial && history.has_lists);
    const Decision decision =
        is_settled
            ? Decision{Verdict::kOk}
            : Decide(history, known, level, level == asked ? kPatience : kPatience / 32, must_stop);
    takes_weakest = decision.verdict == Verdict::kViolation;
    if (decision.verdict == Verdict::kOk) report.met.push_back(level);
    if (decision.verdict == Verdict::kUnknown && level == asked)
      report.open_pairs = decision.open_pairs;
    if (!takes_weakest) continue;
    const Anomaly found = AnomalyOf(history, known, decision, level);
    for (std::size_t i = report.anomalies.size(); i-- > 0;) {
      const Anomaly& old = report.anomalies[i];
      if (!Forbids(old.breaks, found.breaks) || (i < plain && old.name != found.name)) continue;
      plain -= i < plain ? 1 : 0;
      report.anomalies.erase(report.anomalies.begin() + static_cast<std::ptrdiff_t>(i));
    }
    report.anomalies.push_back(found);
  }
}

// `doubts` gets those that `assumed` leaves open.
Report CheckAssuming(const History& history, const AssumedWrites& assumed, Level asked, bool alone,
                     const std::function<bool()>& must_stop, std::map<Doubt, Index>& doubts) {
  Report report;
  Dependencies known = InferDependencies(history, assumed, report);
  report.has_real_time = history.has_real_time;
  if (!history.has_real_time)
    report.limits.emplace_back("The history has no invocations, so real time is not checked.");
  FindCycles(history, known.graph.OfCycles(), report);
  DecideLevels(history, known, DemandOf(asked), alone, must_stop, report);
  doubts = std::move(known.doubts);
  return report;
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
  const bool skips_reads = doubtful_reads > 0 && !IsMet(met_by_all, DemandOf(level));
  return skips_reads || lacks_times ? Verdict::kUnknown : Verdict::kOk;
}

bool Report::HasOrderFor(Level level) const {
  return VerdictFor(level) == Verdict::kOk &&
         (IsMet(met, DemandOf(level)) || IsMet(met_by_all, DemandOf(level)));
}

Report Check(const History& history, Level asked, bool alone) {
  return Check(history, asked, alone, nullptr);
}

Report Check(const History& history, Level asked, bool alone,
             const std::function<bool()>& must_stop) {
  std::map<Doubt, Index> doubts;
  Report report = CheckAssuming(history, {}, asked, alone, must_stop, doubts);
  if (doubts.empty()) return report;
  TryEachWriter(
      history, doubts, asked, alone, must_stop,
      [&](const AssumedWrites& assumed, Level level) {
        std::map<Doubt, Index> others;
        return CheckAssuming(history, assumed, level, /*alone=*/true, must_stop, others);
      },
      report);
  return report;
}

std::vector<std::string> ShowAnomaly(const History& history, const Anomaly& anomaly,
                                     const std::string& place) {
  std::vector<std::string> lines = anomaly.why;
  lines.resize(std::min(lines.size(), anomaly.shown()));
  if (!anomaly.cycle.empty() && !anomaly.orders.empty())
    lines.emplace_back("That rests on these orders of writes:");
  for (const std::string& order : anomaly.orders) lines.push_back("  " + order);
  for (std::string& line : lines) line.insert(0, "  ");
  for (const Index one : std::span(anomaly.transactions).first(anomaly.shown()))
    lines.push_back(ShowTransaction(history, one, place));
  for (const Index one : anomaly.witnesses) lines.push_back(ShowTransaction(history, one, place));
  return lines;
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
