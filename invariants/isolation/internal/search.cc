// Searches for an order of events that explains every read. It keeps one order that fits all arcs,
// and looks only at writes that are neighbours in it. Where two do not fit, it guesses their order
// and adds its arcs. A cycle takes back the latest guess on which it rests, and no other: dynamic
// backtracking, Ginsberg 1993. So the work is linear where little has to move.
#include <algorithm>
#include <functional>
#include <limits>
#include <queue>
#include <set>
#include <tuple>

#include "absl/container/btree_set.h"
#include "stampede/isolation/internal/polygraph.h"

namespace stampede::isolation {
namespace {

using Label = EventOrder::Label;

class Search {
 public:
  Search(Polygraph& graph, std::uint64_t most_work)
      : graph_(graph),
        events_(graph.events),
        most_work_(most_work),
        known_arcs_(events_.arcs()),
        places_(graph.history.steps.size()),
        is_due_(places_.size()) {}
  Search(const Search&) = delete;
  Search& operator=(const Search&) = delete;
  ~Search() { events_.Truncate(known_arcs_); }

  Decision Run() {
    const std::vector<Index> all = graph_.WritesInOrder();
    for (const Index write : all) {
      places_[write] = events_.label(graph_.CommitOf(write));
      writes_.insert(writes_.end(), PlaceOf(write));
    }
    for (auto at = writes_.begin(); at != writes_.end(); ++at) {
      if (Misfit(at).has_value()) Recheck(std::get<2>(*at));
    }
    while (!due_.empty()) {
      const Index write = due_.top().second;
      due_.pop();
      is_due_[write] = false;
      const std::optional<Pair> pair = Misfit(writes_.find(PlaceOf(write)));
      if (!pair.has_value()) continue;
      Recheck(write);
      const Pair other = {pair->second, pair->first};
      const Verdict verdict = Guess(DistanceTo(other) < DistanceTo(*pair) ? other : *pair);
      if (verdict != Verdict::kOk)
        return {.verdict = verdict, .open_pairs = due_.size(), .pairs = std::move(refuted_)};
    }
    return {Verdict::kOk};
  }

 private:
  using Place = std::tuple<Index, Label, Index>;  // a key, a label and a write
  using Places = absl::btree_set<Place>;
  // All numbers but those of arcs are places in `choices_`.
  struct Choice {
    Pair pair;
    std::vector<Index> guesses;     // on which it rests, in ascending order; of a guess, itself
    std::vector<Index> refutation;  // the choices with which the other order has closed a cycle
    std::vector<Index> dependents = {};
    std::vector<Index> arcs = {};
    bool is_taken_back = false;
  };

  Place PlaceOf(Index write) const { return {graph_.KeyOf(write), places_[write], write}; }

  // How far events must move for this order; below 0 if it holds.
  Label DistanceTo(Pair pair) {
    Label most = std::numeric_limits<Label>::min();
    graph_.ForEachEdgeOf(pair, [&](const Edge&, Index from, Index to) {
      most = std::max(most, events_.label(from) - events_.label(to));
      ++events_.work;
    });
    return most;
  }
  // The write and the next one of its key, unless their order holds.
  std::optional<Pair> Misfit(Places::const_iterator at) {
    const auto next = std::next(at);
    if (next == writes_.end() || std::get<0>(*next) != std::get<0>(*at)) return std::nullopt;
    const Pair pair = {std::get<2>(*at), std::get<2>(*next)};
    return DistanceTo(pair) < 0 ? std::nullopt : std::optional(pair);
  }

  void Recheck(Index write) {
    if (write == kNone || is_due_[write]) return;
    is_due_[write] = true;
    due_.emplace(places_[write], write);
  }
  void RecheckBefore(Places::const_iterator at) {
    if (at != writes_.begin()) Recheck(std::get<2>(*std::prev(at)));
  }
  void OnMove(Index node) {
    constexpr std::uint64_t kWorkOfTree = 8;
    if (graph_.TransactionOf(node) == kNone) return;
    const Transaction& moved = graph_.history.transactions[graph_.TransactionOf(node)];
    for (Index step = moved.first_step; step < moved.first_step + moved.steps; ++step) {
      if (!graph_.known.counts[step]) continue;
      events_.work += kWorkOfTree;
      if (!graph_.history.steps[step].writes) {
        Recheck(graph_.known.versions[step]);
        continue;
      }
      const auto at = writes_.find(PlaceOf(step));
      RecheckBefore(at);
      if (node != graph_.CommitOf(step)) continue;
      writes_.erase(at);
      places_[step] = events_.label(node);
      RecheckBefore(writes_.insert(PlaceOf(step)).first);
      Recheck(step);
    }
  }

  Index Choose(Choice choice) {
    const auto number = static_cast<Index>(choices_.size());
    choices_.push_back(std::move(choice));
    for (const Index guess : choices_.back().guesses) choices_[guess].dependents.push_back(number);
    return number;
  }

  // Adds the arcs of a choice. If one would close a cycle, it returns the choices on that.
  std::vector<Index> Apply(Index choice) {
    std::vector<Index> conflict;
    const auto rests_on_guess = [this](Index arc) {
      return arc >= known_arcs_ && !choices_[events_.CauseOf(arc)].guesses.empty();
    };
    graph_.ForEachEdgeOf(choices_[choice].pair, [&](const Edge&, Index from, Index to) {
      if (!conflict.empty()) return;
      if (events_.Add(from, to, choice, [this](Index node) { OnMove(node); }))
        return choices_[choice].arcs.push_back(events_.arcs() - 1);
      conflict = {choice};
      for (const Index arc : events_.Path(to, from, kNone, rests_on_guess)) {
        if (arc >= known_arcs_) conflict.push_back(events_.CauseOf(arc));
      }
    });
    return conflict;
  }

  // Returns kOk when all choices that are left have their arcs.
  Verdict Guess(Pair pair) {
    std::vector<Index> todo = {Choose({pair, {static_cast<Index>(choices_.size())}, {}})};
    while (!todo.empty()) {
      if (graph_.IsSpent(most_work_)) return Verdict::kUnknown;
      std::vector<Index> conflict;
      if (!choices_[todo.back()].is_taken_back) conflict = Apply(todo.back());
      if (conflict.empty()) {
        todo.pop_back();
        continue;
      }
      std::vector<Index> guesses;
      for (const Index one : conflict)
        guesses.insert(guesses.end(), choices_[one].guesses.begin(), choices_[one].guesses.end());
      events_.work += 8 * guesses.size();
      std::ranges::sort(guesses);
      guesses.erase(std::unique(guesses.begin(), guesses.end()), guesses.end());
      if (guesses.empty()) return Refute(std::move(conflict));
      const Pair wrong = choices_[guesses.back()].pair;
      for (const Index one : std::exchange(choices_[guesses.back()].dependents, {})) {
        choices_[one].is_taken_back = true;
        choices_[one].guesses = std::vector<Index>();
        for (const Index arc : std::exchange(choices_[one].arcs, {})) events_.Remove(arc);
      }
      guesses.pop_back();
      todo.push_back(
          Choose({{wrong.second, wrong.first}, std::move(guesses), std::move(conflict)}));
    }
    return Verdict::kOk;
  }

  Verdict Refute(std::vector<Index> used) {
    std::set<Pair> pairs;
    while (!used.empty()) {
      Choice& choice = choices_[used.back()];
      used.pop_back();
      pairs.insert(std::minmax(choice.pair.first, choice.pair.second));
      for (const Index one : std::exchange(choice.refutation, {})) used.push_back(one);
    }
    refuted_.assign(pairs.begin(), pairs.end());
    return Verdict::kViolation;
  }

  Polygraph& graph_;
  EventOrder& events_;
  const std::uint64_t most_work_;
  const Index known_arcs_;
  std::vector<Label> places_;  // by write
  Places writes_;
  std::vector<bool> is_due_;  // by write
  std::priority_queue<std::pair<Label, Index>, std::vector<std::pair<Label, Index>>, std::greater<>>
      due_;
  std::vector<Choice> choices_;
  std::vector<Pair> refuted_;
};

}  // namespace

Decision SearchOrders(Polygraph& polygraph, std::uint64_t most_work) {
  return Search(polygraph, most_work).Run();
}

}  // namespace stampede::isolation
