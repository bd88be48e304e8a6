#include "stampede/explore/internal/search.h"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <thread>
#include <utility>

#include "stampede/core/hash.h"
#include "stampede/explore/internal/limits.h"
#include "stampede/explore/internal/progress_check.h"
#include "stampede/explore/internal/transitions.h"

namespace stampede::internal {
namespace {

using Kind = Event::Kind;

// The remaining budgets are packed into one number, six bits each.
using Left = std::uint64_t;

Left Pack(const Budgets& budgets) {
  Left left = 0;
  for (std::size_t i = 0; i < Budgets::kCount; ++i) left |= Left{budgets[i]} << (6 * i);
  return left;
}
constexpr Left LeftOf(Left left, std::size_t budget) {
  return left >> (6 * budget) & 63;
}

// The edge by which a state was first reached. Among paths of equal length the smallest key wins,
// so the result does not depend on thread timing.
struct Origin {
  std::uint64_t key;
  std::uint32_t parent;
  std::uint32_t event;
};

class Searcher {
 public:
  Searcher(Nodes& nodes, const ExploreOptions& options, const Budgets& budgets,
           const std::function<bool(const ExploreCounts&)>& go_on)
      : nodes_(nodes), options_(options), budgets_(budgets), limits_(options, go_on) {}

  Found Run();

 private:
  class Worker;

  std::vector<Event> PathTo(std::uint32_t state) const {
    std::vector<Event> path;
    for (; state != 0; state = origins_[state].parent) {
      path.push_back(Event::Unpack(origins_[state].event));
    }
    std::reverse(path.begin(), path.end());
    return path;
  }

  // The first worker calls this periodically.
  void LookAtLimits(std::uint64_t edges);
  ExploreCounts Count(std::uint64_t edges) const;

  Nodes& nodes_;
  const ExploreOptions& options_;
  const Budgets budgets_;
  SearchLimits limits_;
  Transitions transitions_{nodes_};
  std::optional<ProgressCheck> progress_;
  Numbering states_;
  StableList<Origin> origins_;

  // The states to expand, encoded by Worker::Write(), in pieces that workers take one at a time.
  std::vector<std::vector<std::uint32_t>> frontier_;
  std::atomic<std::size_t> next_piece_{0};
  std::uint32_t level_begin_ = 0;  // the first state that was found in this level
  std::uint32_t level_size_ = 0;   // number of states that this level expands
  std::uint64_t depth_ = 0;
  std::uint64_t edges_ = 0;  // edges that the other workers tried before this level
  std::atomic<bool> stopped_{false};
  std::atomic<bool> is_out_of_memory_{false};
  std::string why_;
  std::optional<std::uint32_t> stuck_;  // a state from which no progress is possible
};

// One thread.
class Searcher::Worker {
 public:
  struct Violation {
    std::uint64_t key = ~std::uint64_t{0};
    std::uint32_t state = 0;
    Event event;
  };

  Worker(Searcher& search, bool leads)
      : search_(search),
        nodes_(search.nodes_),
        every_edge_(search.options_.every_edge || search.options_.progress),
        leads_(leads) {}

  // Adds the initial state. Returns false if the nodes violate an invariant when they start.
  bool Begin() {
    const Transition& first = search_.transitions_.first();
    if (first.violated) return false;
    const Left budgets = Pack(search_.budgets_);
    const auto& sent = search_.transitions_.sent(first);
    const Print print = PrintOfState(first.situation, budgets, sent.print);
    search_.states_.Find(print, [&](std::uint32_t number, bool) {
      search_.origins_.Make(number) = {0, 0, 0};
    });
    Write(0, {print, {}, first.situation, budgets, {}, kNone, sent.entries});
    pieces.push_back(std::exchange(piece_, {}));
    return true;
  }

  // Expands states until the frontier is empty.
  void Work() {
    try {
      ExpandPieces();
    } catch (const std::bad_alloc&) {
      search_.is_out_of_memory_ = search_.stopped_ = true;
    }
  }
  void ExpandPieces() {
    auto& frontier = search_.frontier_;
    while (!search_.stopped_) {
      const std::size_t next = search_.next_piece_.fetch_add(1);
      if (next >= frontier.size()) break;
      const std::vector<std::uint32_t> piece = std::move(frontier[next]);
      for (std::size_t at = 0; at < piece.size() && !search_.stopped_;) {
        at += Leave(&piece[at]);
        constexpr std::uint64_t kSeldom = 128;
        if (leads_ && ++left_ % kSeldom == 0) search_.LookAtLimits(edges);
      }
      AddSuccessors();  // pending successors point into the piece
    }
    if (!piece_.empty()) pieces.push_back(std::exchange(piece_, {}));
  }

  std::vector<std::vector<std::uint32_t>> pieces;  // pieces of the next frontier
  std::uint64_t edges = 0;
  Violation violation;

 private:
  static constexpr std::size_t kNone = ~std::size_t{0};
  static constexpr std::size_t kPieceSize = 1 << 14;
  static constexpr std::size_t kHead = 5;  // words of an encoded state before its messages
  static constexpr std::size_t kBatch = 32;

  // The target state of an edge. Its messages are `before` without the entry at index `gone`, plus
  // `sent`.
  struct Successor {
    Print print;
    Origin origin;
    std::uint32_t situation;
    Left budgets;
    std::span<const Entry> before;
    std::size_t gone;
    std::span<const Entry> sent;
  };

  // --- Encoded states: number, situation, budgets, message count, sorted messages ----------------

  std::size_t Leave(const std::uint32_t* record) {
    state_ = record[0];
    situation_ = record[1];
    budgets_ = Left{record[2]} << 32 | record[3];
    entries_ = {record + kHead, record[4]};
    network_ = {};
    for (const Entry entry : entries_) network_ += PrintOfEntry(entry);
    print_ = PrintOfState(situation_, budgets_, network_);
    if (search_.progress_.has_value() && search_.progress_->IsStuck(situation_, entries_)) {
      search_.stuck_ = state_;
      search_.stopped_ = true;
    }
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      if (i > 0 && entries_[i] == entries_[i - 1]) continue;
      if (every_edge_) Lose(i);
      for (std::uint8_t draw = 0; draw < nodes_.draws(); ++draw) Deliver(i, draw);
    }
    for (const std::uint32_t event : nodes_.events(nodes_.situation(situation_).events)) {
      Take(Event::Unpack(event), kNone);
    }
    return kHead + entries_.size();
  }

  void Write(std::uint32_t state, const Successor& next) {
    if (piece_.size() >= kPieceSize) pieces.push_back(std::exchange(piece_, {}));
    const std::size_t count = next.before.size() + next.sent.size() - (next.gone == kNone ? 0 : 1);
    piece_.insert(piece_.end(),
                  {state, next.situation, static_cast<std::uint32_t>(next.budgets >> 32),
                   static_cast<std::uint32_t>(next.budgets), static_cast<std::uint32_t>(count)});
    auto sent = next.sent.begin();
    for (std::size_t i = 0; i < next.before.size(); ++i) {
      if (i == next.gone) continue;
      while (sent != next.sent.end() && *sent < next.before[i]) piece_.push_back(*sent++);
      piece_.push_back(next.before[i]);
    }
    piece_.insert(piece_.end(), sent, next.sent.end());
  }

  Print PrintOfEntry(Entry entry) const { return nodes_.message(entry >> 1).in_flight[entry & 1]; }
  Print PrintOfState(std::uint32_t situation, Left budgets, Print network) const {
    return Part(2, nodes_.situation(situation).print) + Part(3, Print{budgets} << 64 | budgets) +
           network;
  }

  // --- Edges -------------------------------------------------------------------------------------

  // The budgets after the event, or nothing if they do not allow it.
  std::optional<Left> Pay(Event event) const {
    Left left = budgets_;
    for (const std::size_t budget : search_.budgets_.SpentBy(event, nodes_)) {
      if (LeftOf(left, budget) == 0) return std::nullopt;
      left -= Left{1} << (6 * budget);
    }
    return left;
  }

  // Follows the event and its variants.
  void Take(Event event, std::size_t gone) {
    const std::optional<Left> left = Pay(event);
    if (!left.has_value()) return;
    const Transition after = After(event);
    if (!after.possible) return;
    Go(event, after, *left, gone);
    if (!after.varies || event.varies) return;
    search_.transitions_.ForEachVariant(
        situation_, event, [this](Event variant) { return Pay(variant).has_value(); },
        [&](Event variant) { Take(variant, gone); });
  }

  void Deliver(std::size_t i, std::uint8_t draw) {
    const Event event{Kind::kDeliver, false, entries_[i] >> 1, draw};
    const Transition after = After(event);
    if (!after.possible || (after.IsIdleIn(situation_) && !every_edge_)) return;
    Take(event, i);
    if (LeftOf(budgets_, Budgets::kRepeat) > 0 && (entries_[i] & 1) == 0 &&
        !nodes_.message(event.what).arrives_once)
      Repeat(i, draw);
  }

  void Lose(std::size_t i) {
    const Event event{Kind::kLose, false, entries_[i] >> 1};
    const Transition same{0, situation_, 0, true, true, false, false};
    if (const std::optional<Left> left = Pay(event)) Go(event, same, *left, i);
  }

  // Delivers the message, and keeps a copy of it in flight.
  void Repeat(std::size_t i, std::uint8_t draw) {
    std::vector<Entry> entries(entries_.begin(), entries_.end());
    entries[i] |= 1;
    if (LeftOf(budgets_, Budgets::kRepeat) == 1) {
      for (Entry& entry : entries) entry &= ~Entry{1};
    }
    std::sort(entries.begin(), entries.end());
    Print network{};
    for (const Entry entry : entries) network += PrintOfEntry(entry);
    const auto before = std::exchange(entries_, std::span<const Entry>(entries));
    const Print network_before = std::exchange(network_, network);
    Take({Kind::kRepeat, false, before[i] >> 1, draw}, kNone);
    AddSuccessors();  // a pending successor points into `entries`
    entries_ = before;
    network_ = network_before;
  }

  Transition After(Event event) {
    const std::uint64_t key = Transition::KeyOf(situation_, event);
    Transition& recent = recent_[Transition::Hash(key) & (recent_.size() - 1)];
    if (!recent.used || recent.key != key) recent = search_.transitions_.After(situation_, event);
    return recent;
  }

  // Follows an edge. The message at index `gone` is no longer in flight afterwards.
  void Go(Event event, const Transition& after, Left budgets, std::size_t gone) {
    ++edges;
    const bool about_message = event.kind <= Kind::kLose;
    const std::uint64_t what =
        about_message ? LowOf(nodes_.message(event.what).print) : std::uint64_t{event.what};
    const std::uint64_t key =
        Mix(LowOf(print_), Mix(what + event.variant, event.Packed() >> Event::kWhatBits));
    if (after.violated) {
      if (key < violation.key) violation = {key, state_, event};
      return;
    }
    const auto& sent = search_.transitions_.sent(after);
    Print network = network_ + sent.print;
    if (gone != kNone) network -= PrintOfEntry(entries_[gone]);
    const Print print = PrintOfState(after.situation, budgets, network);
    search_.states_.Prefetch(print);
    successors_.push_back({print,
                           {key, state_, event.Packed()},
                           after.situation,
                           budgets,
                           entries_,
                           gone,
                           sent.entries});
    if (successors_.size() == kBatch) AddSuccessors();
  }

  // Each look-up misses the cache. In a batch these misses overlap.
  void AddSuccessors() {
    for (const Successor& next : successors_) {
      bool is_first = false;
      const std::uint32_t number =
          search_.states_.Find(next.print, [&](std::uint32_t state, bool is_new) {
            is_first = is_new;
            if (state < search_.level_begin_) return;
            Origin& origin = is_new ? search_.origins_.Make(state) : search_.origins_[state];
            if (is_new || next.origin.key < origin.key) origin = next.origin;
          });
      if (is_first) Write(number, next);
    }
    successors_.clear();
  }

  Searcher& search_;
  Nodes& nodes_;
  const bool every_edge_;
  const bool leads_;
  std::uint64_t left_ = 0;  // states expanded so far

  // The state that is being expanded.
  std::uint32_t state_ = 0;
  std::uint32_t situation_ = 0;
  Left budgets_ = 0;
  std::span<const Entry> entries_;
  Print network_{};
  Print print_{};

  std::vector<std::uint32_t> piece_;
  std::vector<Successor> successors_;
  // A lock-free cache of transitions. Neighbours in the frontier often share their situation.
  std::vector<Transition> recent_ = std::vector<Transition>(1 << 14);
};

ExploreCounts Searcher::Count(std::uint64_t edges) const {
  ExploreCounts counts;
  counts.states = states_.size();
  counts.edges = edges;
  counts.depth = depth_;
  counts.frontier = level_size_;
  counts.situations = nodes_.situations();
  counts.node_states = nodes_.node_states();
  counts.seconds = limits_.elapsed();
  return counts;
}

void Searcher::LookAtLimits(std::uint64_t edges) {
  why_ = limits_.Reached(Count(edges_ + edges));
  if (!why_.empty()) stopped_ = true;
}

Found Searcher::Run() {
  if (options_.progress) progress_.emplace(nodes_, transitions_);
  const unsigned jobs = options_.progress ? 1 : std::max(options_.jobs, 1u);
  std::vector<std::unique_ptr<Worker>> workers;
  for (unsigned i = 0; i < jobs; ++i) {
    workers.push_back(std::make_unique<Worker>(*this, i == 0));
  }
  Found found;
  if (!workers[0]->Begin()) found.violation.emplace();
  Worker::Violation first;
  while (!found.violation.has_value() && !stopped_) {
    frontier_.clear();
    edges_ = 0;
    for (const auto& worker : workers) {
      if (worker != workers[0]) edges_ += worker->edges;
      for (auto& piece : worker->pieces) frontier_.push_back(std::move(piece));
      worker->pieces.clear();
    }
    level_size_ = states_.size() - level_begin_;
    if (frontier_.empty()) break;
    level_begin_ = states_.size();
    next_piece_ = 0;
    std::vector<std::thread> threads;
    for (std::size_t i = 1; i < std::min(workers.size(), frontier_.size()); ++i) {
      threads.emplace_back([&workers, i] { workers[i]->Work(); });
    }
    workers[0]->Work();
    for (std::thread& thread : threads) thread.join();
    for (const auto& worker : workers) {
      if (worker->violation.key < first.key) first = worker->violation;
    }
    if (first.key != Worker::Violation().key) {
      found.violation = PathTo(first.state);
      found.violation->push_back(first.event);
    } else if (stuck_.has_value()) {
      found.violation = PathTo(*stuck_);
      found.stuck = true;
    }
    if (states_.size() > level_begin_) ++depth_;
  }
  std::uint64_t edges = 0;
  found.marks = transitions_.marks();
  found.undecided = transitions_.undecided() || (progress_.has_value() && progress_->undecided());
  for (const auto& worker : workers) edges += worker->edges;
  found.counts = Count(edges);
  found.counts.nodes_print = LowOf(nodes_.NodeStates());
  if (!found.violation.has_value()) found.cut_off = is_out_of_memory_ ? kOutOfMemory : why_;
  return found;
}

}  // namespace

Found SearchOneByOne(Nodes& nodes, const ExploreOptions& options, const Budgets& budgets,
                     const std::function<bool(const ExploreCounts&)>& go_on) {
  return Searcher(nodes, options, budgets, go_on).Run();
}

}  // namespace stampede::internal
