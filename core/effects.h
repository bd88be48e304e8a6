// What a step asks for, in order.
#ifndef STAMPEDE_CORE_EFFECTS_H_
#define STAMPEDE_CORE_EFFECTS_H_

#include <algorithm>
#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/input.h"
#include "stampede/core/internal/log_line.h"
#include "stampede/core/node_id.h"
#include "stampede/core/time.h"

namespace stampede {

enum class EffectKind : std::uint8_t {
  kSend,
  kSetTimer,
  kCancelTimer,
  kWrite,
  kSync,
  kReturn,
  kGiveUp,
};
constexpr auto EnumNames(EffectKind) {
  return std::to_array<std::string_view>(
      {"send", "set-timer", "cancel-timer", "write", "sync", "return", "give-up"});
}

// The ordered effects of one step. They leave the node in this order. Sync is a barrier: what
// follows it, in this step or in a later one, leaves only when everything written before it is
// durable (persist before send). Timers and SendNow do not wait for it. A crash can fall between
// any two effects.
//
// The object is reused from step to step: Clear() keeps its memory, so that a warm one allocates
// nothing.
template <class P>
class Effects {
 public:
  using Message = typename P::Message;
  using Timer = TimerOf<P>;
  using Durable = DurableOf<P>;
  using Result = ResultOf<P>;
  using Mark = MarkOf<P>;

  // One effect; the larger parts stand in arrays of their own, found by `index`.
  struct Item {
    EffectKind kind{};
    Timer timer{};  // of kSetTimer and kCancelTimer
    NodeId to;      // of kSend
    std::uint32_t index = 0;
    Duration delay;        // of kSetTimer, on the node's own clock
    SyncToken token;       // of kSync
    bool at_once = false;  // of kSend: passes a sync
    STAMPEDE_FIELDS(Item, kind, timer, to, index, delay, token, at_once)
  };

  // What becomes of an operation. `result` is that of a kReturn.
  struct Answer {
    OperationNumber operation;
    Result result{};
    STAMPEDE_FIELDS(Answer, operation, result)
  };

  // `message` is a Message, or one of the types that it may be.
  template <class M>
  void Send(NodeId to, M&& message) {
    Add(EffectKind::kSend, messages_.size()).to = to;
    sent_types_ |= BitOf(messages_.emplace_back(std::forward<M>(message)).index());
    std::uint16_t& end = receivers_end_[to.is_client()];
    end = std::max(end, static_cast<std::uint16_t>(to.index() + 1));
  }
  // The same for a message that says nothing of what is being written: it leaves at once, also
  // while a sync is under way. A leader's heartbeats do, so that a slow disk does not depose it.
  template <class M>
  void SendNow(NodeId to, M&& message) {
    Send(to, std::forward<M>(message));
    items_.back().at_once = true;
  }
  // Sets the timer to run out `delay` from now, whatever is being written; a timer already set is
  // moved.
  void SetTimer(Timer timer, Duration delay) {
    Item& item = Add(EffectKind::kSetTimer, 0);
    item.timer = timer;
    item.delay = delay;
  }
  void CancelTimer(Timer timer) { Add(EffectKind::kCancelTimer, 0).timer = timer; }
  // Replaces the node's durable record. It survives a crash only once a later Sync is done.
  void Write(Durable record) {
    Add(EffectKind::kWrite, writes_.size());
    writes_.push_back(std::move(record));
  }
  void Sync(SyncToken token) {
    Add(EffectKind::kSync, 0).token = token;
    syncs_ = true;
  }
  // Puts Write(record) and Sync(token) before all effects so far: whatever this step sends leaves
  // only when the record is durable.
  void PersistFirst(Durable record, SyncToken token) {
    Write(std::move(record));
    Sync(token);
    const Item write = items_.end()[-2];
    const Item sync = items_.back();
    std::move_backward(items_.begin(), items_.end() - 2, items_.end());
    items_[0] = write;
    items_[1] = sync;
  }
  // Clients only: the operation of that number is done. Without a number, the only one that is
  // outstanding.
  void Return(Result result) { Return(OperationNumber(), std::move(result)); }
  void Return(OperationNumber number, Result result) {
    Add(EffectKind::kReturn, answers_.size());
    answers_.push_back({number, std::move(result)});
  }

  // Clients only: the operation will never be answered. It may have taken effect, or may yet, or
  // not.
  void GiveUp(OperationNumber number = {}) {
    Add(EffectKind::kGiveUp, answers_.size());
    answers_.push_back({number, {}});
  }

  // Not an effect: says that this point of the protocol was reached, for coverage counts and for
  // the story of a run. Never influences one.
  void Note(Mark mark) { marks_.push_back(mark); }
  // The same where `value` is at least `least`. Call it where the value is less, too: then a hunt
  // also says how near its runs came.
  //   out.Note(Mark::kSnapshotToLaggard, last - follower.last, 100);
  template <std::integral N>
  void Note(Mark mark, N value, std::type_identity_t<N> least) {
    if (value >= least) Note(mark);
    const auto number = [](N n) { return static_cast<std::uint64_t>(std::max(n, N{0})); };
    measures_.push_back({mark, number(value), number(least)});
  }

  // Not an effect either: states what must hold at this point of a step. `claim`, a string literal,
  // names what holds: it is the name of the violation where it does not. The step runs on, what it
  // asks for does not leave the node, and the first failure of a step counts.
  void Assert(bool condition, std::string_view claim) {
    if (!condition && failed_claim_.empty()) [[unlikely]]
      failed_claim_ = claim;
  }
  // What failed first in this step; empty where nothing did.
  std::string_view failed_claim() const { return failed_claim_; }

  // Not an effect either: a line for whoever follows this step in a story, a trace or a report.
  // Each {} stands for one value, written as Show() does (core/show.h), a text without quotes:
  //   out.Log("suspects {}, asks for view {}", primary, view);
  // Where nobody follows the run, as in a hunt, the values are not even looked at.
  template <class... Values>
  void Log(internal::LogFormat<std::type_identity_t<Values>...> format, const Values&... values) {
    if (log_ == nullptr) [[likely]]
      return;
    log_->push_back(internal::LogLine(format.text(), {internal::LogValue(values)...}));
  }
  // From now on, lines go there; nullptr: nowhere. A copy of the effects logs nowhere.
  void LogTo(std::vector<std::string>* lines) { log_ = internal::LogTarget(lines); }
  // Whether anybody follows the run, so that a line is looked at.
  bool logs() const { return log_ != nullptr; }
  std::span<const std::string> log() const {
    return log_ == nullptr ? std::span<const std::string>() : *log_;
  }

  // These take constant time, so that an invariant's Concerns() can ask them. All but Syncs() also
  // count effects that a crash has cut off.
  bool Sends() const { return !messages_.empty(); }
  bool SendsToClient() const { return receivers_end_[1] > 0; }
  bool SendsOnlyWithin(std::uint16_t replicas, std::uint16_t clients) const {
    return receivers_end_[0] <= replicas && receivers_end_[1] <= clients;
  }
  bool Answers() const { return !answers_.empty(); }  // by Return or GiveUp
  template <class... Types>
  bool SendsAnyOf() const {
    constexpr std::uint64_t kTypes = (BitsOf<Types>(static_cast<Message*>(nullptr)) | ...);
    return (sent_types_ & kTypes) != 0;
  }
  // Whether this step begins to make something durable.
  bool Syncs() const { return syncs_; }

  const std::vector<Item>& items() const { return items_; }
  const std::vector<Mark>& marks() const { return marks_; }
  // A mark that was noted with a number.
  struct Measured {
    Mark mark{};
    std::uint64_t value = 0;
    std::uint64_t least = 0;
  };
  const std::vector<Measured>& measures() const { return measures_; }
  const Message& message(const Item& item) const { return messages_[item.index]; }
  Message& message(const Item& item) { return messages_[item.index]; }
  const Durable& record(const Item& item) const { return writes_[item.index]; }
  const Result& result(const Item& item) const { return answers_[item.index].result; }
  // Of kReturn and kGiveUp. What the World carries out and shows always names it.
  OperationNumber operation(const Item& item) const { return answers_[item.index].operation; }
  void NameOperation(const Item& item, OperationNumber number) {
    answers_[item.index].operation = number;
  }

  void Clear() {
    items_.clear();
    messages_.clear();
    writes_.clear();
    answers_.clear();
    marks_.clear();
    measures_.clear();
    failed_claim_ = {};
    sent_types_ = 0;
    receivers_end_ = {};
    syncs_ = false;
  }
  // Keeps the first `count` effects: the node crashed behind them.
  void CutAfter(std::size_t count) {
    if (count < items_.size()) items_.resize(count);
    syncs_ = std::any_of(items_.begin(), items_.end(),
                         [](const Item& item) { return item.kind == EffectKind::kSync; });
  }

  STAMPEDE_FIELDS(Effects, items_, messages_, writes_, answers_)

 private:
  // A std::vector<bool> has no bools that one could refer to.
  template <class T>
  using ListOf = std::conditional_t<std::same_as<T, bool>, std::deque<T>, std::vector<T>>;

  static constexpr std::uint64_t BitOf(std::size_t type) { return std::uint64_t{1} << type % 64; }
  template <class Type, class... All>
  static constexpr std::uint64_t BitsOf(const std::variant<All...>*) {
    static_assert((std::same_as<Type, All> || ...), "this type is no message of the protocol");
    std::uint64_t bits = 0;
    std::size_t type = 0;
    ((bits |= std::same_as<Type, All> ? BitOf(type) : 0, ++type), ...);
    return bits;
  }

  // Growing stands apart, so that the rest is a few instructions.
  [[gnu::noinline, gnu::cold]] Item& Grow() { return items_.emplace_back(); }
  [[gnu::flatten]] Item& Add(EffectKind kind, std::size_t index) {
    Item& item = items_.size() == items_.capacity() ? Grow() : items_.emplace_back();
    item.kind = kind;
    item.index = static_cast<std::uint32_t>(index);
    return item;
  }

  std::vector<Item> items_;
  std::vector<Message> messages_;
  ListOf<Durable> writes_;
  std::vector<Answer> answers_;
  std::vector<Mark> marks_;
  std::vector<Measured> measures_;
  std::uint64_t sent_types_ = 0;
  std::array<std::uint16_t, 2> receivers_end_{};  // above the indices of replicas, and of clients
  bool syncs_ = false;
  std::string_view failed_claim_;
  internal::LogTarget log_;
};

}  // namespace stampede

// Assert, with the expression as the claim: STAMPEDE_ASSERT(out, self.executed <= self.last).
#define STAMPEDE_ASSERT(effects, ...) (effects).Assert(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__)

#endif  // STAMPEDE_CORE_EFFECTS_H_
