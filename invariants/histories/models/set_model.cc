// The model of a set, for the search.
#include <algorithm>
#include <bit>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/hash.h"
#include "stampede/histories/models/object_models.h"
#include "stampede/invariants/linearizability/internal/hash_slots.h"

namespace stampede::linearizability {
namespace {

// Sets of values as big-endian Patricia trees (Okasaki and Gill 1998) that share their nodes. Equal
// sets have equal numbers, and a change costs the logarithm of the size.
class SharedSets {
 public:
  static constexpr StateId kEmptySet = 0;

  SharedSets() { nodes_.NumberOf({}); }

  // REQUIRES: `values` are sorted, and differ.
  StateId Of(std::span<const ValueId> values) {
    if (values.size() <= 1)
      return values.empty() ? kEmptySet : nodes_.NumberOf({values[0], 0, kEmptySet, kEmptySet, 1});
    const ValueId bit = std::bit_floor(values.front() ^ values.back());
    const auto low = static_cast<std::size_t>(
        std::partition_point(values.begin(), values.end(),
                             [bit](ValueId value) { return (value & bit) == 0; }) -
        values.begin());
    const StateId left = Of(values.first(low));
    return Join(left, Of(values.subspan(low)));
  }
  bool Contains(StateId set, ValueId value) const {
    while (nodes_[set].bit != 0) set = nodes_[set].SideOf(value);
    return set != kEmptySet && nodes_[set].least == value;
  }
  // REQUIRES: !Contains(set, value).
  StateId With(StateId set, ValueId value) {
    const Node node = nodes_[set];
    if (node.bit == 0 || std::bit_floor(node.least ^ value) > node.bit)
      return Join(set, Of({&value, 1}));
    return (value & node.bit) == 0 ? Join(With(node.left, value), node.right)
                                   : Join(node.left, With(node.right, value));
  }
  // REQUIRES: Contains(set, value).
  StateId Without(StateId set, ValueId value) {
    const Node node = nodes_[set];
    if (node.bit == 0) return kEmptySet;
    return (value & node.bit) == 0 ? Join(Without(node.left, value), node.right)
                                   : Join(node.left, Without(node.right, value));
  }
  bool Includes(StateId whole, StateId part) const {
    if (whole == part || part == kEmptySet) return true;
    const Node& all = nodes_[whole];
    const Node& some = nodes_[part];
    if (all.size <= some.size || all.bit < some.bit) return false;
    if (all.bit > some.bit) return Includes(all.SideOf(some.least), part);
    return Includes(all.left, some.left) && Includes(all.right, some.right);
  }
  void List(StateId set, std::vector<ValueId>& values) const {
    if (nodes_[set].size == 1) values.push_back(nodes_[set].least);
    if (nodes_[set].size <= 1) return;
    List(nodes_[set].left, values);
    List(nodes_[set].right, values);
  }
  std::uint32_t SizeOf(StateId set) const { return nodes_[set].size; }
  std::size_t bytes() const { return nodes_.bytes(); }

 private:
  struct Node {
    ValueId least = 0;
    ValueId bit = 0;  // the highest one in which its values differ; 0 for a single value
    StateId left = kEmptySet;
    StateId right = kEmptySet;
    std::uint32_t size = 0;

    StateId SideOf(ValueId value) const { return (value & bit) == 0 ? left : right; }
    friend bool operator==(const Node&, const Node&) = default;
  };
  struct HashOfSet {
    std::uint64_t operator()(const Node& node) const {
      return Mix(std::uint64_t{node.left} << 32 | node.right, node.least);
    }
  };

  // REQUIRES: the sets differ in a higher bit than the values of either do.
  StateId Join(StateId a, StateId b) {
    if (a == kEmptySet || b == kEmptySet) return a == kEmptySet ? b : a;
    if (nodes_[b].least < nodes_[a].least) std::swap(a, b);
    return nodes_.NumberOf({nodes_[a].least, std::bit_floor(nodes_[a].least ^ nodes_[b].least), a,
                            b, nodes_[a].size + nodes_[b].size});
  }

  StateTable<Node, HashOfSet> nodes_;
};

// Without removals the set only grows, so the search can look ahead.
class SetModel final : public OfflineModel {
 public:
  SetModel(const History& history, const std::vector<ObjectCall>& calls)
      : history_(history), calls_(calls) {
    for (const ObjectCall& call : calls) {
      removes_ = removes_ || call.function == Function::kRemove;
      std::vector<ValueId> read;
      if (call.function == Function::kRead && call.returned != kNever)
        read = history.lists[call.seen];
      std::sort(read.begin(), read.end());
      read.erase(std::unique(read.begin(), read.end()), read.end());
      read_.push_back(call.function == Function::kRead ? sets_.Of(read) : kNoState);
    }
  }

  void Prepare(const std::vector<bool>& known, bool) override {
    finds_.assign(calls_.size(), Finds::kEither);
    is_ordered_.assign(calls_.size(), false);
    if (removes_) DecideRaces(known);
  }

  StateId Initial() override { return SharedSets::kEmptySet; }

  StateId Step(StateId state, CallId id, bool known) override {
    const ObjectCall& call = calls_[id];
    if (call.function == Function::kRead) return known && read_[id] != state ? kNoState : state;
    const bool has = sets_.Contains(state, call.a);
    if (call.function == Function::kContains)
      return known && has != SaysYes(call) ? kNoState : state;
    if (known && finds_[id] == (has ? Finds::kAbsent : Finds::kPresent)) return kNoState;
    if (is_ordered_[id] && call.function == Function::kAdd) {
      state = sets_.With(state, call.a | kAdded);
    } else if (is_ordered_[id]) {
      if (!sets_.Contains(state, call.a | kAdded)) return kNoState;
      state = sets_.Without(state, call.a | kAdded);
    }
    if (has == (call.function == Function::kAdd)) return state;
    return has ? sets_.Without(state, call.a) : sets_.With(state, call.a);
  }
  bool IsRead(CallId id, bool) const override {
    return calls_[id].function == Function::kRead || calls_[id].function == Function::kContains;
  }
  StateId Needs(CallId id, bool known) override {
    return known && calls_[id].function == Function::kRead ? read_[id] : kAnyState;
  }
  StateId Leaves(CallId id, bool) override {
    if (IsRead(id, true)) return kSameState;
    return removes_ ? kAnyState : kLongerState;
  }
  bool LeadsTo(StateId from, StateId to) const override { return sets_.Includes(to, from); }
  std::uint64_t LengthOf(StateId state) const override { return sets_.SizeOf(state); }
  bool IsDelicate(CallId, bool) override { return true; }
  std::string Show(StateId state) const override {
    std::vector<ValueId> values;
    sets_.List(state, values);
    std::erase_if(values, [](ValueId value) { return value >= kAdded; });
    std::string shown;
    for (const ValueId value : values)
      shown += (shown.empty() ? "" : " ") + history_.values.Show(value);
    return "{" + shown + "}";
  }
  std::size_t bytes() const override { return sets_.bytes(); }

 private:
  // With this bit, a state notes that the value was added. See OrderRace().
  static constexpr ValueId kAdded = ValueId{1} << 31;
  // Whether a removal must find its element.
  enum class Finds : std::uint8_t { kEither, kPresent, kAbsent };
  struct Element {
    std::vector<CallId> adds;
    std::vector<CallId> removes;
    std::vector<CallId> questions;
  };

  bool SaysYes(const ObjectCall& call) const { return history_.values.AsNumber(call.seen) != 0; }

  // An addition and a removal that overlap may come in either order, and only a much later answer
  // may tell. The search would then undo every other such choice in between, in all combinations.
  void DecideRaces(const std::vector<bool>& known) {
    absl::flat_hash_map<ValueId, Element> elements;  // its order does not matter
    std::vector<CallId> reads;
    for (CallId id = 0; id < known.size(); ++id) {
      const ObjectCall& call = calls_[id];
      if (call.function == Function::kAdd) elements[call.a].adds.push_back(id);
      if (call.function == Function::kRemove) elements[call.a].removes.push_back(id);
      if (call.function == Function::kContains && known[id])
        elements[call.a].questions.push_back(id);
      if (call.function == Function::kRead && known[id]) reads.push_back(id);
    }
    for (const auto& [value, element] : elements) {
      if (element.adds.size() != 1 || !known[element.adds[0]]) continue;
      for (const CallId remove : element.removes) {
        if (known[remove]) DecideRace(element, remove, reads, known);
      }
    }
  }
  void DecideRace(const Element& element, CallId remove, const std::vector<CallId>& reads,
                  const std::vector<bool>& known) {
    const std::uint32_t over = std::max(calls_[element.adds[0]].returned, calls_[remove].returned);
    const auto is_before = [&](CallId id) { return calls_[id].invoked < over; };
    const auto read = std::partition_point(reads.begin(), reads.end(), is_before);
    const auto question =
        std::partition_point(element.questions.begin(), element.questions.end(), is_before);
    const bool asks =
        question != element.questions.end() && (read == reads.end() || *question < *read);
    if (!asks && read == reads.end()) return;
    const ObjectCall& witness = calls_[asks ? *question : *read];
    const bool is_there = asks ? SaysYes(witness) : sets_.Contains(read_[*read], calls_[remove].a);
    const auto could_remove = [&](CallId other) {
      return other != remove && calls_[other].invoked < witness.returned &&
             calls_[other].returned > calls_[element.adds[0]].invoked;
    };
    if (is_there) {
      finds_[remove] = Finds::kAbsent;
    } else if (std::none_of(element.removes.begin(), element.removes.end(), could_remove)) {
      finds_[remove] = Finds::kPresent;
    } else if (std::none_of(element.removes.begin(), element.removes.end(), [&](CallId other) {
                 return could_remove(other) &&
                        (!known[other] || calls_[other].returned > calls_[remove].returned);
               })) {
      OrderRace(element.adds[0], remove, reads);
    }
  }
  // One of several removals comes after the addition. The one that returns last can then come after
  // it too: right behind the other, where it changes nothing. A read must not see the note.
  void OrderRace(CallId add, CallId remove, const std::vector<CallId>& reads) {
    if (calls_[remove].invoked > calls_[add].returned) return;
    const auto could_see = [&](CallId read) {
      return calls_[read].invoked < calls_[remove].returned &&
             calls_[read].returned > calls_[add].invoked;
    };
    if (is_ordered_[add] || std::any_of(reads.begin(), reads.end(), could_see)) return;
    is_ordered_[add] = is_ordered_[remove] = true;
  }

  const History& history_;
  const std::vector<ObjectCall>& calls_;
  SharedSets sets_;
  bool removes_ = false;
  std::vector<StateId> read_;     // by call
  std::vector<Finds> finds_;      // by call
  std::vector<bool> is_ordered_;  // by call: see OrderRace()
};

}  // namespace

std::unique_ptr<OfflineModel> NewSetModel(const History& history,
                                          const std::vector<ObjectCall>& calls) {
  return std::make_unique<SetModel>(history, calls);
}

}  // namespace stampede::linearizability
