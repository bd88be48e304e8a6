#include "stampede/invariants/linearizability/internal/offline_models.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/flat_hash_set.h"
#include "stampede/core/hash.h"
#include "stampede/invariants/linearizability/internal/hash_slots.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"
#include "stampede/invariants/linearizability/value_table.h"

namespace stampede::linearizability {
namespace {

// --- Splitting texts that were read into appends -------------------------------------------------

// A text that is read consists of a written or initial text, followed by appended texts. If it can
// be split in only one way, each of its appends took effect when the value was the preceding
// prefix. Such an append is fixed. If all texts split in only one way, an append that occurs in
// none of them took effect on a value that was never read again. Such an append is unseen.
class TextPieces {
 public:
  enum class Role : std::uint8_t {
    kOpen,    // nothing is known
    kFixed,   // the append takes effect in one known state
    kUnseen,  // no needed text contains the append
  };

  // Finds the roles of the appends to one object whose initial value is `initial`.
  void Find(ValueTable& table, const std::vector<ObjectCall>& calls, const std::vector<bool>& known,
            ValueId initial);

  Role role(CallId call) const { return roles_[call]; }
  // REQUIRES: kFixed.
  StateId before(CallId call) const { return before_[call]; }
  StateId after(CallId call) const { return after_[call]; }
  // Whether no append has the role kOpen.
  bool complete() const { return complete_; }
  // Whether the value is a prefix of a needed text that ends at the boundary of an append.
  bool IsPart(ValueId value) const { return parts_.contains(value); }

 private:
  std::vector<Role> roles_;      // by call
  std::vector<StateId> before_;  // by call
  std::vector<StateId> after_;   // by call
  bool complete_ = true;
  // This set is never iterated.
  absl::flat_hash_set<ValueId> parts_;
};

// If the texts are longer than this in total, they are not split.
constexpr std::uint64_t kMostLetters = 50'000'000;

// A trie of the appended texts.
class Words {
 public:
  Words() : nodes_(1) {}

  void Add(std::string_view word, std::uint32_t id) {
    std::uint32_t node = 0;
    for (const char letter : word) {
      auto& children = nodes_[node].children;
      const auto child = std::find_if(children.begin(), children.end(),
                                      [letter](const auto& one) { return one.first == letter; });
      if (child != children.end()) {
        node = child->second;
        continue;
      }
      const auto added = static_cast<std::uint32_t>(nodes_.size());
      children.emplace_back(letter, added);
      nodes_.emplace_back();
      node = added;
    }
    nodes_[node].word = id;
  }

  // Calls visit(length, id) for every word that `text` begins with.
  template <class Visit>
  void ForEachAtStart(std::string_view text, Visit visit) const {
    std::uint32_t node = 0;
    for (std::size_t length = 1; length <= text.size(); ++length) {
      const char letter = text[length - 1];
      const auto& children = nodes_[node].children;
      const auto child = std::find_if(children.begin(), children.end(),
                                      [letter](const auto& one) { return one.first == letter; });
      if (child == children.end()) return;
      node = child->second;
      if (nodes_[node].word != kNever) visit(length, nodes_[node].word);
    }
  }

 private:
  struct Node {
    std::vector<std::pair<char, std::uint32_t>> children;
    std::uint32_t word = kNever;
  };
  std::vector<Node> nodes_;
};

struct Word {
  ValueId value = ValueTable::kEmpty;
  CallId call = kNever;
  std::uint32_t uses = 0;  // number of appends of this text
};

// One way to split a text, and whether there are others.
struct Parse {
  std::size_t ways = 0;  // 2 means two or more
  std::size_t head = 0;  // length of the written or initial text
  std::vector<std::uint32_t> words;
};

Parse TakeApart(std::string_view text, const Words& words,
                const std::set<std::string, std::less<>>& heads) {
  struct Rest {
    std::uint8_t ways = 0;
    std::uint32_t word = kNever;
    std::size_t length = 0;
  };
  std::vector<Rest> rests(text.size() + 1);  // by the offset at which the suffix begins
  rests[text.size()].ways = 1;
  for (std::size_t at = text.size(); at-- > 0;) {
    words.ForEachAtStart(text.substr(at), [&](std::size_t length, std::uint32_t word) {
      const std::uint8_t behind = rests[at + length].ways;
      if (behind == 0) return;
      rests[at].ways = static_cast<std::uint8_t>(std::min(2, rests[at].ways + behind));
      rests[at].word = word;
      rests[at].length = length;
    });
  }
  Parse parse;
  for (std::size_t length = 0; length <= text.size(); ++length) {
    if (rests[length].ways == 0 || !heads.contains(text.substr(0, length))) continue;
    parse.ways = std::min<std::size_t>(2, parse.ways + rests[length].ways);
    parse.head = length;
  }
  if (parse.ways != 1) return parse;
  for (std::size_t at = parse.head; at < text.size(); at += rests[at].length) {
    parse.words.push_back(rests[at].word);
  }
  return parse;
}

void TextPieces::Find(ValueTable& table, const std::vector<ObjectCall>& calls,
                      const std::vector<bool>& known, ValueId initial) {
  roles_.assign(calls.size(), Role::kUnseen);
  before_.assign(calls.size(), kNoState);
  after_.assign(calls.size(), kNoState);
  parts_.clear();
  complete_ = true;
  Words tree;
  std::vector<Word> words;
  std::map<ValueId, std::uint32_t> numbers;
  std::set<std::string, std::less<>> heads = {table.Bytes(initial)};
  std::map<ValueId, bool> texts;  // true if the object must hold the text at some time
  const auto give_up = [this] {
    std::fill(roles_.begin(), roles_.end(), Role::kOpen);
    complete_ = false;
  };
  // A number differs from the text of its digits until something is appended to it.
  if (!table.IsText(initial)) return give_up();
  for (CallId id = 0; id < known.size(); ++id) {
    const ObjectCall& call = calls[id];
    const bool puts = call.function == Function::kWrite || call.function == Function::kCas;
    if (puts && !table.IsText(call.function == Function::kCas ? call.b : call.a)) {
      return give_up();
    }
    switch (call.function) {
      case Function::kAppend: {
        if (table.LengthOf(call.a) == 0) return give_up();
        const auto [number, added] =
            numbers.try_emplace(call.a, static_cast<std::uint32_t>(words.size()));
        if (added) {
          words.push_back({call.a, id, 0});
          tree.Add(table.Bytes(call.a), number->second);
        }
        ++words[number->second].uses;
        break;
      }
      case Function::kWrite: heads.insert(table.Bytes(call.a)); break;
      case Function::kDelete: heads.insert(""); break;
      case Function::kCas:
        heads.insert(table.Bytes(call.b));
        texts[call.a] = texts[call.a] || (known[id] && call.done);
        break;
      case Function::kRead:
        if (known[id]) texts[call.seen] = true;
        break;
      default: break;
    }
  }
  std::uint64_t letters = 0;
  for (const auto& [text, must] : texts) letters += table.LengthOf(text);
  if (letters > kMostLetters) return give_up();
  for (const auto& [text, must] : texts) {
    const std::string bytes = table.Bytes(text);
    const Parse parse = TakeApart(bytes, tree, heads);
    if (parse.ways == 0) continue;  // the object can never hold this text
    if (parse.ways > 1) return give_up();
    if (parse.words.empty()) continue;
    ValueId part = table.Text(std::string_view(bytes).substr(0, parse.head));
    parts_.insert(part);
    for (const std::uint32_t number : parse.words) {
      const Word& word = words[number];
      const ValueId longer = table.Concat(part, word.value);
      parts_.insert(longer);
      const bool fixes = must && word.uses == 1;
      if (!fixes || (roles_[word.call] == Role::kFixed && before_[word.call] != part)) {
        return give_up();
      }
      roles_[word.call] = Role::kFixed;
      before_[word.call] = part;
      after_[word.call] = longer;
      part = longer;
    }
  }
}

// --- Registers and keys of a store ---------------------------------------------------------------

// The model of a register or a key. A StateId is a ValueId.
class Cell : public OfflineModel {
 public:
  Cell(const ValueTable& values, const std::vector<ObjectCall>& calls, ValueId initial)
      : shown_(values), calls_(calls), initial_(initial) {}

  void Prepare(const std::vector<bool>& known, bool forget) override {
    forget_ = forget;
    needed_.clear();
    for (CallId id = 0; id < known.size(); ++id) {
      const ObjectCall& call = calls_[id];
      if (call.function == Function::kRead && known[id]) needed_.insert(call.seen);
      if (call.function == Function::kCas) needed_.insert(call.a);
    }
  }

  void StopForgetting() override { forget_ = false; }

  StateId Initial() override { return initial_; }

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    switch (call.function) {
      case Function::kRead: return known && call.seen != state ? kNoState : state;
      case Function::kWrite: return Remembered(call.a);
      case Function::kDelete: return Remembered(ValueTable::kEmpty);
      case Function::kCas:
        if (known && call.done != (state == call.a)) return kNoState;
        return state == call.a ? Remembered(call.b) : state;
      default: return Appended(state, id);
    }
  }
  bool IsRead(CallId id, bool known) const override {
    const ObjectCall& call = calls_[id];
    return call.function == Function::kRead ||
           (call.function == Function::kCas && known && !call.done);
  }
  StateId Needs(CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    if (!known) return kAnyState;
    if (call.function == Function::kRead) return call.seen;
    return call.function == Function::kCas && call.done ? call.a : kAnyState;
  }
  StateId Leaves(CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    switch (call.function) {
      case Function::kRead: return kSameState;
      case Function::kWrite: return Remembered(call.a);
      case Function::kDelete: return Remembered(ValueTable::kEmpty);
      case Function::kCas: return known && !call.done ? kSameState : Remembered(call.b);
      default: return kLongerState;
    }
  }
  StateId ActsIn(CallId id) override {
    return calls_[id].function == Function::kCas ? calls_[id].a : kAnyState;
  }
  bool IsDelicate(CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    return call.function == Function::kCas && !(known && call.done);
  }
  std::string Show(StateId state) const override {
    if (state == kForgotten) return "a value that is not read";
    return state < shown_.size() ? shown_.Show(state) : "what it held at first";
  }
  std::size_t bytes() const override { return 0; }

 protected:
  // Stands for all values that no operation needs. No answer distinguishes them.
  static constexpr StateId kForgotten = kLongerState - 1;

  virtual StateId Appended(StateId state, CallId) { return state; }
  // Whether some operation may distinguish `value` from other values.
  virtual bool IsNeeded(ValueId value) const { return needed_.contains(value); }
  StateId Remembered(ValueId value) const {
    return !forget_ || IsNeeded(value) ? value : kForgotten;
  }
  bool forgets() const { return forget_; }
  const ObjectCall& call(CallId id) const { return calls_[id]; }

 private:
  const ValueTable& shown_;
  const std::vector<ObjectCall>& calls_;
  const ValueId initial_;
  bool forget_ = false;
  // This set is never iterated.
  absl::flat_hash_set<ValueId> needed_;
};

// A private value table for AppendCell. Appends add values, and others may use the history's table.
struct OwnValues {
  OwnValues(const ValueTable& values, const std::vector<ObjectCall>& from, ValueId initial)
      : calls(from) {
    for (ObjectCall& call : calls) {
      call.a = Own(values, call.a);
      call.b = Own(values, call.b);
      call.seen = Own(values, call.seen);
    }
    first = Own(values, initial);
  }

  ValueId Own(const ValueTable& values, ValueId value) {
    if (value <= ValueTable::kEmpty) return value;
    if (value >= values.size()) return table.Text("what it held at first");
    const auto [known, added] = numbers.try_emplace(value, ValueTable::kNil);
    if (added) {
      known->second = values.IsNumber(value) ? table.Number(values.AsNumber(value))
                                             : table.Text(values.Bytes(value));
    }
    return known->second;
  }

  ValueTable table;
  std::vector<ObjectCall> calls;
  ValueId first = ValueTable::kNil;
  // This map is never iterated.
  absl::flat_hash_map<ValueId, ValueId> numbers;
};

// A Cell with appends. If the appended texts are distinct, a text that is read splits in only one
// way (TextPieces), so each of its appends needs the preceding prefix. An append that occurs in no
// such text leaves a value that no operation needs.
class AppendCell final : private OwnValues, public Cell {
 public:
  AppendCell(const ValueTable& values, const std::vector<ObjectCall>& from, ValueId initial)
      : OwnValues(values, from, initial), Cell(table, calls, first) {}

  void Prepare(const std::vector<bool>& known, bool forget) override {
    Cell::Prepare(known, forget);
    pieces_.Find(table, calls, known, first);
  }

  StateId Needs(CallId id, bool known) override {
    if (call(id).function != Function::kAppend) return Cell::Needs(id, known);
    return pieces_.role(id) == TextPieces::Role::kFixed ? pieces_.before(id) : kAnyState;
  }
  StateId Leaves(CallId id, bool known) override {
    if (call(id).function != Function::kAppend) return Cell::Leaves(id, known);
    switch (pieces_.role(id)) {
      case TextPieces::Role::kFixed: return pieces_.after(id);
      case TextPieces::Role::kUnseen: return kForgotten;
      case TextPieces::Role::kOpen: break;
    }
    return kLongerState;
  }
  bool LeadsTo(StateId from, StateId to) const override {
    if (from == to) return true;
    if (from == kForgotten || !table.IsText(to)) return false;
    // Appending turns nil and numbers into texts.
    if (from == ValueTable::kNil) return true;
    if (table.IsNumber(from)) return table.Bytes(to).starts_with(table.Bytes(from));
    return table.IsPrefix(from, to);
  }
  std::uint64_t LengthOf(StateId state) const override {
    return state == kForgotten ? 0 : table.LengthOf(state);
  }
  std::size_t bytes() const override { return table.bytes(); }

 protected:
  StateId Appended(StateId state, CallId id) override {
    if (state == kForgotten) return state;
    if (forgets() && pieces_.role(id) == TextPieces::Role::kUnseen) return kForgotten;
    return table.Concat(state, call(id).a);
  }
  bool IsNeeded(ValueId value) const override {
    return Cell::IsNeeded(value) || !pieces_.complete() || pieces_.IsPart(value);
  }

 private:
  TextPieces pieces_;
};

// --- Accumulators and counters -------------------------------------------------------------------

struct HashOfSum {
  std::uint64_t operator()(std::int64_t sum) const {
    return Mix(static_cast<std::uint64_t>(sum), 0);
  }
};

class SumModel final : public OfflineModel {
 public:
  SumModel(const ValueTable& values, const std::vector<ObjectCall>& calls, std::int64_t initial)
      : calls_(SumCallsOf(values, calls)), initial_(sums_.NumberOf(initial)) {}

  StateId Initial() override { return initial_; }

  StateId Step(StateId state, CallId id, bool known) override {
    const SumCall& call = calls_[id];
    const std::int64_t sum = Plus(sums_[state], call.amount);
    if (known && call.tells && sum != call.sum) return kNoState;
    return sums_.NumberOf(sum);
  }
  bool IsRead(CallId id, bool) const override { return calls_[id].amount == 0; }
  // An answer determines the sums before and after the operation.
  StateId Needs(CallId id, bool known) override {
    const SumCall& call = calls_[id];
    return known && call.tells ? sums_.NumberOf(Minus(call.sum, call.amount)) : kAnyState;
  }
  StateId Leaves(CallId id, bool known) override {
    const SumCall& call = calls_[id];
    if (call.amount == 0) return kSameState;
    return known && call.tells ? sums_.NumberOf(call.sum) : kAnyState;
  }
  bool IsDelicate(CallId, bool) override { return false; }
  std::string Show(StateId state) const override { return std::to_string(sums_[state]); }
  std::size_t bytes() const override { return sums_.bytes() + calls_.capacity() * sizeof(SumCall); }

 private:
  const std::vector<SumCall> calls_;
  StateTable<std::int64_t, HashOfSum> sums_;
  const StateId initial_;
};

}  // namespace

std::unique_ptr<OfflineModel> NewCellModel(const History& history,
                                           const std::vector<ObjectCall>& calls, ValueId initial) {
  const bool appends = std::any_of(calls.begin(), calls.end(), [](const ObjectCall& call) {
    return call.function == Function::kAppend;
  });
  if (appends) return std::make_unique<AppendCell>(history.values, calls, initial);
  return std::make_unique<Cell>(history.values, calls, initial);
}

std::vector<SumCall> SumCallsOf(const ValueTable& values, const std::vector<ObjectCall>& calls) {
  std::vector<SumCall> sums;
  for (const ObjectCall& call : calls) {
    SumCall& own = sums.emplace_back();
    const bool reads = call.function == Function::kRead;
    if (!reads) own.amount = values.NumberOrZero(call.a);
    own.tells = reads || call.seen != ValueTable::kNil;
    if (own.tells) own.sum = values.NumberOrZero(call.seen);
  }
  return sums;
}

std::unique_ptr<OfflineModel> NewSumModel(const History& history,
                                          const std::vector<ObjectCall>& calls,
                                          std::int64_t initial) {
  return std::make_unique<SumModel>(history.values, calls, initial);
}

}  // namespace stampede::linearizability
