#include "stampede/histories/models/unique_containers.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <iterator>
#include <span>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"

namespace stampede::linearizability {
namespace {

// --- Queues --------------------------------------------------------------------------------------

// The event numbers of one value's operations. The end of an unanswered operation is kNever.
struct Value {
  std::uint32_t enqueue_called = kNever;  // kNever: it was not enqueued
  std::uint32_t enqueue_ended = kNever;
  std::uint32_t dequeue_called = kNever;  // kNever: it was not dequeued
  std::uint32_t dequeue_ended = kNever;
};

// Whether no value is overtaken (see IsUniqueQueue). `takers` holds the invocation times of the
// unanswered dequeues. Each of these may take one value that no answered dequeue returned.
bool NoneIsOvertaken(std::vector<Value> values, std::vector<std::uint32_t> takers) {
  // Ignore a value that was never dequeued if its enqueue is unanswered: it may never have entered.
  std::erase_if(values, [](const Value& value) {
    return value.enqueue_ended == kNever && value.dequeue_called == kNever;
  });
  // first_end[i] is the earliest end of a dequeue among values[i...], sorted by enqueue invocation.
  std::sort(values.begin(), values.end(),
            [](const Value& a, const Value& b) { return a.enqueue_called < b.enqueue_called; });
  std::vector<std::uint32_t> first_end(values.size() + 1, kNever);
  for (std::size_t i = values.size(); i-- > 0;) {
    const bool dequeued = values[i].dequeue_called != kNever;
    first_end[i] = std::min(first_end[i + 1], dequeued ? values[i].dequeue_ended : kNever);
  }
  std::vector<std::uint32_t> deadlines;  // times by which takers must remove values
  for (const Value& value : values) {
    const auto behind = std::upper_bound(
        values.begin(), values.end(), value.enqueue_ended,
        [](std::uint32_t time, const Value& other) { return time < other.enqueue_called; });
    const std::uint32_t deadline = first_end[static_cast<std::size_t>(behind - values.begin())];
    if (deadline == kNever) continue;
    if (value.dequeue_called == kNever) {
      deadlines.push_back(deadline);
    } else if (value.dequeue_called > deadline) {
      return false;
    }
  }
  std::sort(deadlines.begin(), deadlines.end());
  std::sort(takers.begin(), takers.end());
  for (std::size_t i = 0; i < deadlines.size(); ++i) {
    if (i >= takers.size() || takers[i] > deadlines[i]) return false;
  }
  return true;
}

// Whether the queue can be empty at some moment of each of the `empty` dequeues. A value is
// certainly inside between the end of its enqueue and the invocation of its dequeue. The `takers`
// remove the values that no answered dequeue returns, the earliest first.
bool CanBeEmpty(const std::vector<Value>& values, std::vector<std::uint32_t> takers,
                const std::vector<const ObjectCall*>& empty) {
  using Span = std::pair<std::uint32_t, std::uint32_t>;
  std::vector<Span> inside;
  for (const Value& value : values) {
    if (value.enqueue_ended < value.dequeue_called)
      inside.emplace_back(value.enqueue_ended, value.dequeue_called);
  }
  std::sort(inside.begin(), inside.end());
  std::sort(takers.begin(), takers.end(), std::greater<>());
  std::vector<Span> filled;  // the union of `inside`
  for (auto [from, to] : inside) {
    if (to == kNever && !takers.empty()) {
      to = takers.back();
      takers.pop_back();
    }
    if (to < from) continue;
    if (filled.empty() || filled.back().second < from) filled.emplace_back(from, to);
    filled.back().second = std::max(filled.back().second, to);
  }
  return std::none_of(empty.begin(), empty.end(), [&](const ObjectCall* call) {
    const auto later = std::lower_bound(filled.begin(), filled.end(), Span(call->invoked, 0));
    return later != filled.begin() && std::prev(later)->second > call->returned;
  });
}

// Whether the answers before event number `end` fit a FIFO queue or, if not `ordered`, an unordered
// one. Returns nullopt if nil or a duplicate is enqueued.
//
// A history of a queue in which all values differ is linearizable if
// and only if every value is dequeued at most once, none before its enqueue was invoked, no dequeue
// finds it empty while it certainly is not, and no
// value is overtaken: enqueued wholly before another, and dequeued wholly after it or never
// (Henzinger, Sezgin and Vafeiadis 2013; Bouajjani, Emmi, Enea and Hamza 2015). A dequeue without
// an answer may take a value that would be overtaken otherwise. O(n log n).
std::optional<bool> IsUniqueQueue(const std::vector<ObjectCall>& calls, bool ordered,
                                  std::uint32_t end) {
  std::vector<Value> values;
  std::vector<std::uint32_t> takers;
  // It is never iterated.
  absl::flat_hash_map<ValueId, std::size_t> numbers;
  for (const ObjectCall& call : calls) {
    if (call.invoked >= end) break;
    if (call.function != Function::kEnqueue) continue;
    if (call.a == ValueTable::kNil) return std::nullopt;
    if (!numbers.emplace(call.a, values.size()).second) return std::nullopt;
    Value& value = values.emplace_back();
    value.enqueue_called = call.invoked;
    if (call.returned < end) value.enqueue_ended = call.returned;
  }
  bool fits = true;
  std::vector<const ObjectCall*> empty;
  for (const ObjectCall& call : calls) {
    if (call.invoked >= end) break;
    if (call.function != Function::kDequeue) continue;
    if (call.returned >= end) {
      takers.push_back(call.invoked);
      continue;
    }
    if (call.seen == ValueTable::kNil) {
      empty.push_back(&call);
      continue;
    }
    const auto known = numbers.find(call.seen);
    if (known == numbers.end()) {
      fits = false;
      continue;
    }
    Value& value = values[known->second];
    fits = fits && value.dequeue_called == kNever && value.enqueue_called < call.returned;
    value.dequeue_called = call.invoked;
    value.dequeue_ended = call.returned;
  }
  fits = fits && (empty.empty() || CanBeEmpty(values, takers, empty));
  if (!fits || !ordered) return fits;
  return NoneIsOvertaken(std::move(values), std::move(takers));
}

// --- Sets that grow ------------------------------------------------------------------------------

struct Addition {
  std::uint32_t called = 0;
  std::uint32_t ended = kNever;
  bool seen = false;  // an earlier read saw it
};
struct Read {
  std::vector<ValueId> elements;  // sorted
  std::uint32_t called = 0;
  std::uint32_t ended = 0;
};

// Whether the answers before event number `end` fit a grow-only set. Returns nullopt if an element
// is added twice, or there is any operation other than add and read.
//
// Sorted by size, each read must contain the previous one. In that order, each read takes effect as
// early as possible: after the previous read, its own invocation, and the invocations of the
// additions that it is first to see. An addition takes effect after the last read that misses it.
// An order exists if and only if none of these times is after the operation's answer. O(n log n) in
// the total size of the reads.
std::optional<bool> IsGrowingSet(const History& history, const std::vector<ObjectCall>& calls,
                                 std::uint32_t end) {
  // It is never iterated.
  absl::flat_hash_map<ValueId, std::size_t> numbers;
  std::vector<Addition> additions;
  std::vector<Read> reads;
  for (const ObjectCall& call : calls) {
    if (call.invoked >= end) break;
    const bool known = call.returned < end;
    if (call.function == Function::kAdd) {
      if (!numbers.emplace(call.a, additions.size()).second) return std::nullopt;
      additions.push_back({call.invoked, known ? call.returned : kNever, false});
    } else if (call.function != Function::kRead) {
      return std::nullopt;
    } else if (known) {
      std::vector<ValueId> elements = history.lists[call.seen];
      std::sort(elements.begin(), elements.end());
      elements.erase(std::unique(elements.begin(), elements.end()), elements.end());
      reads.push_back({std::move(elements), call.invoked, call.returned});
    }
  }
  std::sort(reads.begin(), reads.end(), [](const Read& a, const Read& b) {
    return std::pair(a.elements.size(), a.called) < std::pair(b.elements.size(), b.called);
  });
  std::vector<ValueId> before;  // the elements of the previous read
  std::uint32_t now = 0;        // the event after which the previous read took effect
  for (const Read& read : reads) {
    std::vector<ValueId> fresh;
    std::set_difference(read.elements.begin(), read.elements.end(), before.begin(), before.end(),
                        std::back_inserter(fresh));
    if (read.elements.size() - fresh.size() != before.size()) return false;
    std::uint32_t earliest = std::max(now, read.called);
    for (const ValueId element : fresh) {
      const auto known = numbers.find(element);
      if (known == numbers.end()) return false;
      Addition& addition = additions[known->second];
      addition.seen = true;
      if (addition.ended < now) return false;
      earliest = std::max(earliest, addition.called);
    }
    if (read.ended < earliest) return false;
    now = earliest;
    before = read.elements;
  }
  return std::all_of(additions.begin(), additions.end(), [now](const Addition& addition) {
    return addition.seen || addition.ended > now;
  });
}

// --- Lists ---------------------------------------------------------------------------------------

// Whether the answers before event number `end` fit a list. Returns nullopt if a value is appended
// twice.
//
// The longest read gives the order of the appends that any read sees, and each read has its place
// among them. In that order each operation takes effect as early as possible. The other appends
// come last. Linear in the total size of the reads.
std::optional<bool> IsUniqueList(const History& history, const std::vector<ObjectCall>& calls,
                                 std::uint32_t end) {
  absl::flat_hash_map<ValueId, const ObjectCall*> unseen;  // its order does not matter
  std::vector<const ObjectCall*> reads;
  for (const ObjectCall& call : calls) {
    if (call.invoked >= end) break;
    if (call.function == Function::kAppend && !unseen.emplace(call.a, &call).second)
      return std::nullopt;
    if (call.function == Function::kRead && call.returned < end) reads.push_back(&call);
  }
  std::stable_sort(reads.begin(), reads.end(), [&](const ObjectCall* a, const ObjectCall* b) {
    return history.lists[a->seen].size() < history.lists[b->seen].size();
  });
  std::uint32_t now = 0;
  const auto takes_effect = [&now](const ObjectCall& call) {
    now = std::max(now, call.invoked);
    return now < call.returned;
  };
  std::span<const ValueId> before;
  for (const ObjectCall* read : reads) {
    const std::vector<ValueId>& list = history.lists[read->seen];
    if (!std::equal(before.begin(), before.end(), list.begin())) return false;
    for (std::size_t i = before.size(); i < list.size(); ++i) {
      const auto append = unseen.extract(list[i]);
      if (append.empty() || !takes_effect(*append.mapped())) return false;
    }
    if (!takes_effect(*read)) return false;
    before = list;
  }
  return std::all_of(unseen.begin(), unseen.end(),
                     [now](const auto& append) { return now < append.second->returned; });
}

// --- Stacks --------------------------------------------------------------------------------------

// An inclusive range of gaps; empty if `last` < `first`. A gap is the time between two events.
struct Gaps {
  std::int64_t first = 0;
  std::int64_t last = -1;
};

// A segment tree of minima that counts the spans covering each gap. Each change costs O(log n).
class GapCover {
 public:
  explicit GapCover(std::int64_t gaps) : nodes_(4 * static_cast<std::size_t>(gaps)), gaps_(gaps) {}

  void Add(Gaps span, std::int64_t times) {
    if (span.first <= span.last) Add(0, {0, gaps_ - 1}, span, times);
  }
  // Appends the gaps that no span covers. Each gap is reported only once.
  void TakeFree(std::vector<std::int64_t>& free) { TakeFree(0, {0, gaps_ - 1}, 0, free); }

 private:
  static constexpr std::int64_t kTaken = std::int64_t{1} << 40;  // more than there are spans
  struct Node {
    std::int64_t least = 0;  // the minimum in the subtree, including `added`
    std::int64_t added = 0;  // the amount added to the whole subtree
  };

  void Add(std::size_t node, Gaps its, Gaps span, std::int64_t times) {
    if (span.last < its.first || its.last < span.first) return;
    if (span.first <= its.first && its.last <= span.last) {
      nodes_[node].least += times;
      nodes_[node].added += times;
      return;
    }
    const std::int64_t middle = (its.first + its.last) / 2;
    Add(2 * node + 1, {its.first, middle}, span, times);
    Add(2 * node + 2, {middle + 1, its.last}, span, times);
    Update(node);
  }
  void TakeFree(std::size_t node, Gaps its, std::int64_t above, std::vector<std::int64_t>& free) {
    if (nodes_[node].least + above > 0) return;
    if (its.first == its.last) {
      free.push_back(its.first);
      nodes_[node].least += kTaken;
      return;
    }
    const std::int64_t middle = (its.first + its.last) / 2;
    TakeFree(2 * node + 1, {its.first, middle}, above + nodes_[node].added, free);
    TakeFree(2 * node + 2, {middle + 1, its.last}, above + nodes_[node].added, free);
    Update(node);
  }
  void Update(std::size_t node) {
    nodes_[node].least =
        nodes_[node].added + std::min(nodes_[2 * node + 1].least, nodes_[2 * node + 2].least);
  }

  std::vector<Node> nodes_;
  std::int64_t gaps_;
};

// The gaps in which a value's push and pop can take effect.
struct Inside {
  Gaps push;
  Gaps pop;
  // The gaps in which the value is certainly on the stack.
  Gaps surely() const { return {push.last + 1, pop.first - 1}; }
};

// The push and pop ranges that are waiting for a free gap. Take returns each range only once.
class Waiting {
 public:
  explicit Waiting(const std::vector<Inside>& values) {
    for (std::size_t i = 0; i < values.size(); ++i) {
      windows_.push_back({values[i].push, i});
      windows_.push_back({values[i].pop, i});
    }
    std::sort(windows_.begin(), windows_.end(),
              [](const Window& a, const Window& b) { return a.gaps.first < b.gaps.first; });
    while (leaves_ < windows_.size()) leaves_ *= 2;
    latest_.assign(2 * leaves_, -1);
    for (std::size_t i = 0; i < windows_.size(); ++i) latest_[leaves_ + i] = windows_[i].gaps.last;
    for (std::size_t node = leaves_; node-- > 1;) Update(node);
  }

  // Appends the value of each range that contains `gap`; twice if both its push and its pop do.
  void Take(std::int64_t gap, std::vector<std::size_t>& values) {
    const auto behind = std::partition_point(windows_.begin(), windows_.end(),
                                             [&](const Window& w) { return w.gaps.first <= gap; });
    Take(1, 0, leaves_, static_cast<std::size_t>(behind - windows_.begin()), gap, values);
  }

 private:
  struct Window {
    Gaps gaps;
    std::size_t value;
  };

  // `node` covers `size` entries of windows_, starting at `from`. Only indexes below `count` match.
  void Take(std::size_t node, std::size_t from, std::size_t size, std::size_t count,
            std::int64_t gap, std::vector<std::size_t>& values) {
    if (from >= count || latest_[node] < gap) return;
    if (size == 1) {
      values.push_back(windows_[from].value);
      latest_[node] = -1;
      return;
    }
    Take(2 * node, from, size / 2, count, gap, values);
    Take(2 * node + 1, from + size / 2, size / 2, count, gap, values);
    Update(node);
  }
  void Update(std::size_t node) {
    latest_[node] = std::max(latest_[2 * node], latest_[2 * node + 1]);
  }

  std::vector<Window> windows_;       // sorted by first gap
  std::vector<std::int64_t> latest_;  // a segment tree: the maximum last gap of waiting ranges
  std::size_t leaves_ = 1;
};

// Whether `values`, and the pops that found the stack empty in the ranges `found_nothing`, fit a
// stack. `gaps` is the number of gaps; the last gap follows all events.
bool Fits(const std::vector<Inside>& values, const std::vector<Gaps>& found_nothing,
          std::int64_t gaps) {
  GapCover cover(gaps);
  for (const Inside& value : values) cover.Add(value.surely(), 1);
  std::vector<std::int64_t> free;
  cover.TakeFree(free);
  for (const Gaps& window : found_nothing) {
    const auto first = std::lower_bound(free.begin(), free.end(), window.first);
    if (first == free.end() || *first > window.last) return false;
  }
  Waiting waiting(values);
  std::vector<int> ready(values.size(), 0);  // by value: its operations with a free gap, 0 to 2
  std::vector<std::size_t> waiters;
  std::size_t left = values.size();
  while (!free.empty()) {
    const std::int64_t gap = free.back();
    free.pop_back();
    waiters.clear();
    waiting.Take(gap, waiters);
    for (const std::size_t value : waiters) {
      if (++ready[value] < 2) continue;
      --left;
      cover.Add(values[value].surely(), -1);
    }
    cover.TakeFree(free);
  }
  return left == 0;
}

// The stack operations before a given event, with their times converted to gaps.
class StackCalls {
 public:
  // Reads the calls before event `end`. Returns false if nil or a duplicate is pushed.
  bool Read(const std::vector<ObjectCall>& calls, std::uint32_t end) {
    for (const ObjectCall& call : calls) {
      if (call.invoked >= end) break;
      times_.push_back(call.invoked);
      if (call.returned < end) times_.push_back(call.returned);
    }
    std::sort(times_.begin(), times_.end());
    for (const ObjectCall& call : calls) {
      if (call.invoked >= end) break;
      if (call.function != Function::kPush) continue;
      if (call.a == ValueTable::kNil) return false;
      if (!numbers_.emplace(call.a, values_.size()).second) return false;
      Value& value = values_.emplace_back();
      value.where.push = Window(call, end);
      value.where.pop = {last_gap(), last_gap()};
    }
    for (const ObjectCall& call : calls) {
      if (call.invoked >= end) break;
      if (call.function == Function::kPop) ReadPop(call, end);
    }
    return true;
  }

  Fit Decide() const {
    if (impossible_) return Fit::kNo;
    if (FitsWith([](Value) { return std::optional<Gaps>(); })) return Fit::kYes;
    if (!first_open_.has_value()) return Fit::kNo;
    // Try letting each open pop take the value that it returns after `end`.
    if (FitsWith([](Value value) { return value.pop_later; })) return Fit::kYes;
    // The best case: one open pop for every value, each invoked as early as the first open pop.
    const Gaps any = {*first_open_, last_gap()};
    return FitsWith([&](Value) { return std::optional(any); }) ? Fit::kMaybe : Fit::kNo;
  }

 private:
  struct Value {
    Inside where;
    bool popped = false;
    std::optional<Gaps> pop_later;  // the range of a pop that returns the value after `end`
  };

  std::int64_t last_gap() const { return static_cast<std::int64_t>(times_.size()) - 1; }
  std::int64_t GapBehind(std::uint32_t time) const {
    return std::lower_bound(times_.begin(), times_.end(), time) - times_.begin();
  }
  Gaps Window(const ObjectCall& call, std::uint32_t end) const {
    return {GapBehind(call.invoked),
            call.returned < end ? GapBehind(call.returned) - 1 : last_gap()};
  }

  void ReadPop(const ObjectCall& call, std::uint32_t end) {
    const bool open = call.returned >= end;
    const Gaps window = Window(call, end);
    if (open && !first_open_.has_value()) first_open_ = window.first;
    if (call.returned == kNever) return;
    if (call.seen == ValueTable::kNil) {
      if (!open) found_nothing_.push_back(window);
      return;
    }
    const auto known = numbers_.find(call.seen);
    if (open) {
      if (known != numbers_.end()) values_[known->second].pop_later = window;
      return;
    }
    if (known == numbers_.end() || values_[known->second].popped) {
      impossible_ = true;
      return;
    }
    Value& value = values_[known->second];
    value.popped = true;
    value.where.pop = window;
    // The push must precede the pop.
    value.where.push.last = std::min(value.where.push.last, window.last);
    impossible_ = impossible_ || value.where.push.first > value.where.push.last;
  }

  // Runs Fits. For a value that was not popped, `pop_of` may supply the range of a pop.
  template <class PopOf>
  bool FitsWith(PopOf pop_of) const {
    std::vector<Inside> inside;
    for (const Value& value : values_) {
      Inside where = value.where;
      if (!value.popped) where.pop = pop_of(value).value_or(where.pop);
      // Skip a value that can be pushed and popped at the same moment, since it always fits. That
      // includes an unpopped value with an unanswered push, which can take effect after `end`.
      if (where.pop.first <= where.push.last) continue;
      inside.push_back(where);
    }
    return Fits(inside, found_nothing_, last_gap() + 1);
  }

  std::vector<std::uint32_t> times_;  // sorted event numbers; a gap follows each
  std::vector<Value> values_;
  absl::flat_hash_map<ValueId, std::size_t> numbers_;  // indexes into values_; never iterated
  std::vector<Gaps> found_nothing_;
  std::optional<std::int64_t> first_open_;  // the first gap of the first pop without an answer
  bool impossible_ = false;
};

}  // namespace

// A value is certainly on the stack between the end of its push and the invocation of its pop. A
// gap between two events is free if no value is certainly on the stack there. The stack can be
// empty in a free gap: operations can move to it from both sides without changing their order. So a
// value can lie below all values that share the stack with it if and only if its push and its pop
// can each happen in a free gap. If the history fits a stack, such a value always exists.
//
// The algorithm removes that value, which frees more gaps, and repeats. If values remain and none
// can be removed, no order fits. A pop that found the stack empty needs a gap that is free from the
// start. O(n log n). This is decrease and conquer as in Lee and Mathur 2025; for unique values see
// Bouajjani, Emmi, Enea and Hamza 2015 and Emmi and Enea 2018.
std::optional<Fit> FitsUniqueStack(const std::vector<ObjectCall>& calls, std::uint32_t end) {
  StackCalls stack;
  if (!stack.Read(calls, end)) return std::nullopt;
  return stack.Decide();
}

std::optional<Fit> FitsWithoutSearch(ModelKind model, const History& history,
                                     const std::vector<ObjectCall>& calls, std::uint32_t end) {
  const auto known = [](std::optional<bool> fits) {
    return fits.has_value() ? std::optional(*fits ? Fit::kYes : Fit::kNo) : std::nullopt;
  };
  switch (model) {
    case ModelKind::kQueue: return known(IsUniqueQueue(calls, /*ordered=*/true, end));
    case ModelKind::kUnorderedQueue: return known(IsUniqueQueue(calls, /*ordered=*/false, end));
    case ModelKind::kSet: return known(IsGrowingSet(history, calls, end));
    case ModelKind::kList: return known(IsUniqueList(history, calls, end));
    case ModelKind::kStack: return FitsUniqueStack(calls, end);
    default: return std::nullopt;
  }
}

}  // namespace stampede::linearizability
