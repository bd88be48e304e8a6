// Effects: the ordered actions that a step requests, such as sends, timers and disk writes.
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

#include "stampede/core/contract/input.h"
#include "stampede/core/contract/timer.h"
#include "stampede/core/fields.h"
#include "stampede/core/text/log_line.h"
#include "stampede/core/text/unnamed.h"
#include "stampede/core/values/disk_edit.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"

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

namespace internal {
// Never defined. A static_assert cannot name a type, but the error about this one does.
template <class M>
struct ThisTypeIsNotInMessage;
}  // namespace internal

// The effects of one step, which leave the node in order. Sync is a barrier: later effects, of this
// step or a later one, leave only when all earlier writes are durable (persist before send). Timers
// and SendNow do not wait for a Sync. A crash can fall between any two effects.
//
// The object is reused from step to step. Clear() keeps its memory, so later steps rarely allocate.
template <class P>
class Effects {
 public:
  using Message = typename P::Message;
  using Timer = TimerOf<P>;
  using Durable = DurableOf<P>;
  using Result = ResultOf<P>;
  using Mark = MarkOf<P>;

  // One effect. Messages, records and answers are stored in separate arrays, at `index`.
  struct Item {
    EffectKind kind{};
    Timer timer{};  // for kSetTimer and kCancelTimer
    NodeId to;      // for kSend
    std::uint32_t index = 0;
    Duration delay;        // for kSetTimer, on the node's own clock
    SyncToken token;       // for kSync
    bool at_once = false;  // for kSend: the message does not wait for a sync
    STAMPEDE_FIELDS(Item, kind, timer, to, index, delay, token, at_once)
  };

  // The outcome of an operation. Only kReturn uses `result`.
  struct Answer {
    OperationNumber operation;
    Result result{};
    STAMPEDE_FIELDS(Answer, operation, result)
  };

  // `message` is a Message or one of its alternatives.
  template <class M>
  void Send(NodeId to, M&& message) {
    if constexpr (std::constructible_from<Message, M&&>) {
      Add(EffectKind::kSend, messages_.size()).to = to;
      sent_types_ |= BitOf(messages_.emplace_back(std::forward<M>(message)).index());
      std::uint16_t& end = receivers_end_[to.is_client()];
      end = std::max(end, static_cast<std::uint16_t>(to.index() + 1));
    } else {
      using Error = internal::ThisTypeIsNotInMessage<std::remove_cvref_t<M>>;
      static_assert(sizeof(Error) > 0, "add this type to the variant Message");
    }
  }
  // Like Send, but the message leaves at once, even during a sync. It must not reveal unsynced
  // data. A leader sends heartbeats this way, so that a slow disk does not depose it.
  template <class M>
  void SendNow(NodeId to, M&& message) {
    Send(to, std::forward<M>(message));
    items_.back().at_once = true;
  }
  // Sets the timer to expire after `delay`, without waiting for a sync. Replaces an earlier
  // deadline of the same timer: the same enumerator, or an equal value (core/contract/timer.h).
  void SetTimer(Timer timer, Duration delay) {
    if (!AssertNamedTimer(timer)) return;
    Item& item = Add(EffectKind::kSetTimer, 0);
    item.timer = std::move(timer);
    item.delay = delay < Duration() ? Duration() : delay;  // a deadline that has passed
  }
  void CancelTimer(Timer timer) {
    if (AssertNamedTimer(timer)) Add(EffectKind::kCancelTimer, 0).timer = std::move(timer);
  }
  // Replaces all that the node's disk holds. It survives a crash only once a later Sync is done.
  void Write(Durable record) {
    Add(EffectKind::kWrite, writes_.size());
    writes_.push_back(std::move(record));
    has_more_ = true;
  }
  // These write a part of the disk. They need core/disk.h, which describes them.
  template <class Table, std::same_as<Durable> D>
  void Put(Table D::*table, typename Table::key_type key, typename Table::mapped_type value) {
    Edit(PutEdit(internal::FromDiskHeader(), table, std::move(key), std::move(value)));
  }
  template <class Table, std::same_as<Durable> D>
  void Erase(Table D::*table, typename Table::key_type key) {
    Edit(EraseEdit(internal::FromDiskHeader(), table, std::move(key)));
  }
  template <class Field, std::same_as<Durable> D>
  void Set(Field D::*field, std::type_identity_t<Field> value) {
    Edit(SetEdit(internal::FromDiskHeader(), field, std::move(value)));
  }
  template <class Log, std::same_as<Durable> D>
  void Append(Log D::*log, typename Log::value_type entry) {
    Edit(AppendEdit(internal::FromDiskHeader(), log, std::move(entry)));
  }
  template <class Log, std::same_as<Durable> D>
  void Truncate(Log D::*log, std::uint64_t size) {
    Edit(TruncateEdit(internal::FromDiskHeader(), log, size));
  }
  template <class Log, std::same_as<Durable> D>
  void DropFirst(Log D::*log, std::uint64_t count) {
    Edit(DropEdit(internal::FromDiskHeader(), log, count));
  }
  // Makes one write of all edits that `write()` adds.
  template <std::invocable Function>
  void Batch(const Function& write) {
    const std::size_t first = items_.size();
    write();
    std::vector<DiskEdit<Durable>> all;
    for (std::size_t i = first; i < items_.size(); ++i) {
      if (items_[i].kind != EffectKind::kWrite || edit(items_[i]) == nullptr)
        return Assert(false, "a batch holds only Put, Erase, Set, Append, Truncate and DropFirst");
      all.push_back(*edit(items_[i]));
    }
    if (all.size() < 2) return;
    items_.resize(first);
    writes_.resize(writes_.size() - all.size());
    Edit(BatchOf(internal::FromDiskHeader(), std::move(all)));
  }
  void Edit(DiskEdit<Durable> edit) {
    edits_.resize(writes_.size());
    edits_.push_back(std::move(edit));
    Write(Durable());
  }
  void Sync(SyncToken token) {
    Add(EffectKind::kSync, 0).token = token;
    syncs_ = has_more_ = true;
  }
  // Inserts Write(record) and Sync(token) before all effects so far, so that the messages of this
  // step leave only when the record is durable.
  void PersistFirst(Durable record, SyncToken token) {
    Write(std::move(record));
    Sync(token);
    const Item write = items_.end()[-2];
    const Item sync = items_.back();
    std::move_backward(items_.begin(), items_.end() - 2, items_.end());
    items_[0] = write;
    items_[1] = sync;
  }
  // Clients only: completes the operation `number`. Without a number, completes the only
  // outstanding operation.
  void Return(Result result) { Return(OperationNumber(), std::move(result)); }
  void Return(OperationNumber number, Result result) {
    Add(EffectKind::kReturn, answers_.size());
    answers_.push_back({number, std::move(result)});
    has_more_ = true;
  }

  // Clients only: the operation will never be answered. It may have taken effect already, may take
  // effect later, or never.
  void GiveUp(OperationNumber number = {}) {
    Add(EffectKind::kGiveUp, answers_.size());
    answers_.push_back({number, {}});
    has_more_ = true;
  }

  // Records that this point of the protocol was reached, for coverage counts and stories. A note is
  // not an effect and never influences the run.
  void Note(Mark mark) {
    if (AssertNamed(mark)) marks_.push_back(mark);
  }
  // Notes the mark if `value` is at least `least`. Call it for smaller values too: a hunt then also
  // reports how close its runs came.
  //   out.Note(Mark::kSnapshotToLaggard, last - follower.last, 100);
  template <std::integral N>
  void Note(Mark mark, N value, std::type_identity_t<N> least) {
    if (!AssertNamed(mark)) return;
    if (value >= least) Note(mark);
    const auto number = [](N n) { return static_cast<std::uint64_t>(std::max(n, N{0})); };
    measures_.push_back({mark, number(value), number(least)});
  }

  // Asserts a condition at this point of a step; not an effect. `claim` is a string literal that
  // states the condition and names the violation. After a failure the step continues, but its
  // effects do not leave the node. Only the first failure of a step is kept.
  void Assert(bool condition, std::string_view claim) {
    if (!condition && failed_claim_.empty()) [[unlikely]] {
      failed_claim_ = claim;
      has_more_ = true;
    }
  }
  // Asserts that EnumNames has a name for `value`, and returns whether it has. The tables of a run
  // have one row for each name.
  template <class E>
  bool AssertNamed(E value) {
    if constexpr (NamedEnum<E>) {
      if (!IsNamed(value)) [[unlikely]] {
        Assert(false, internal::ClaimOfName(value));
        return false;
      }
    }
    return true;
  }
  // The claim of the first failed Assert in this step; empty if none failed.
  std::string_view failed_claim() const { return failed_claim_; }

  // Adds a line to this step in stories, traces and reports; not an effect. Each {} is replaced by
  // one value, formatted by Show() (core/show.h), except that strings have no quotes:
  //   out.Log("suspects {}, asks for view {}", primary, view);
  // If the run is not observed, as in a hunt, the values are not formatted.
  template <class... Values>
  void Log(internal::LogFormat<std::type_identity_t<Values>...> format, const Values&... values) {
    if (log_ == nullptr) [[likely]]
      return;
    log_->push_back(internal::LogLine(format.text(), {internal::LogValue(values)...}));
  }
  // Like Log, for a line that tells of the next effect of this kind. If a crash cuts that effect
  // off, the line goes too.
  void LogOf(EffectKind next, std::string line) {
    if (log_ == nullptr) return;
    lines_of_effects_.push_back({log_->size(), items_.size(), next});
    log_->push_back(std::move(line));
    has_more_ = true;
  }
  // Sends later log lines to `lines`; nullptr disables logging. A copy of Effects does not log.
  void LogTo(std::vector<std::string>* lines) { log_ = internal::LogTarget(lines); }
  // Whether log lines are collected.
  bool logs() const { return log_ != nullptr; }
  std::span<const std::string> log() const {
    return log_ == nullptr ? std::span<const std::string>() : *log_;
  }

  // These queries take constant time, so that an invariant's Concerns() can call them. All but
  // Syncs() also count effects that a crash has cut off.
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
  // Whether this step starts a sync.
  bool Syncs() const { return syncs_; }

  const std::vector<Item>& items() const { return items_; }
  const std::vector<Mark>& marks() const { return marks_; }
  // A mark that was noted with a number.
  struct Measured {
    Mark mark{};
    std::uint64_t value = 0;
    std::uint64_t least = 0;
  };
  // Takes over the number alone. Note() has noted the mark, if it was reached.
  void AddMeasure(const Measured& measure) { measures_.push_back(measure); }
  const std::vector<Measured>& measures() const { return measures_; }
  const Message& message(const Item& item) const { return messages_[item.index]; }
  Message& message(const Item& item) { return messages_[item.index]; }
  // The write's edit; null if it replaces the whole disk. Only then does record() mean anything.
  const DiskEdit<Durable>* edit(const Item& item) const {
    return item.index < edits_.size() && edits_[item.index] ? &edits_[item.index] : nullptr;
  }
  const Durable& record(const Item& item) const { return writes_[item.index]; }
  Durable& record(const Item& item) { return writes_[item.index]; }
  const Result& result(const Item& item) const { return answers_[item.index].result; }
  Result& result(const Item& item) { return answers_[item.index].result; }
  // For kReturn and kGiveUp. The World fills in a missing number before it uses the effect.
  OperationNumber operation(const Item& item) const { return answers_[item.index].operation; }
  void NameOperation(const Item& item, OperationNumber number) {
    answers_[item.index].operation = number;
  }

  // What the parts of a protocol did in this step, for their invariants (core/parts/composed.h).
  PartStepsOf<P>& part_steps() { return part_steps_; }
  const PartStepsOf<P>& part_steps() const { return part_steps_; }

  [[gnu::always_inline]] void Clear() {
    items_.clear();
    if (sent_types_ != 0) {
      messages_.clear();
      sent_types_ = 0;
      receivers_end_ = {};
    }
    if constexpr (!std::same_as<Mark, NoMark>) {
      marks_.clear();
      measures_.clear();
    }
    if constexpr (kHasParts<P>) part_steps_.Clear();
    if (has_more_) ClearMore();
  }
  // Takes back effect number `place`. REQUIRES: it is no sync.
  void Erase(std::size_t place) {
    items_.erase(items_.begin() + static_cast<std::ptrdiff_t>(place));
  }
  // Gives the message of effect number `place` another receiver, which is a replica.
  void Readdress(std::size_t place, NodeId to) {
    items_[place].to = to;
    receivers_end_[0] = std::max(receivers_end_[0], static_cast<std::uint16_t>(to.index() + 1));
  }
  // Sends the message of effect number `place` to `to` as well, as the next effect.
  void SendCopy(std::size_t place, NodeId to) {
    Send(to, Message(message(items_[place])));
    items_.back().at_once = items_[place].at_once;
    for (std::size_t i = items_.size() - 1; i > place + 1; --i) std::swap(items_[i], items_[i - 1]);
  }
  // Keeps only the first `count` effects, because the node crashed after them.
  void CutAfter(std::size_t count) {
    if (!lines_of_effects_.empty()) DropLinesOfEffectsAfter(count);
    if (count < items_.size()) items_.resize(count);
    syncs_ = std::any_of(items_.begin(), items_.end(),
                         [](const Item& item) { return item.kind == EffectKind::kSync; });
  }

  STAMPEDE_FIELDS(Effects, items_, messages_, writes_, answers_, edits_)

 private:
  // std::vector<bool> cannot return references to its elements.
  template <class T>
  using ListOf = std::conditional_t<std::same_as<T, bool>, std::deque<T>, std::vector<T>>;

  static constexpr std::uint64_t BitOf(std::size_t type) { return std::uint64_t{1} << type % 64; }
  template <class Type, class... All>
  static constexpr std::uint64_t BitsOf(const std::variant<All...>*) {
    static_assert((std::same_as<Type, All> || ...),
                  "this type is not in the protocol's Message variant");
    std::uint64_t bits = 0;
    std::size_t type = 0;
    ((bits |= std::same_as<Type, All> ? BitOf(type) : 0, ++type), ...);
    return bits;
  }

  bool AssertNamedTimer(const Timer& timer) {
    if constexpr (kHasTimerValues<P>) {
      const bool named = KindOfTimer(timer) < kTimerNames<P>.size();
      Assert(named, "EnumNames has a name for each timer");
      return named;
    } else {
      return AssertNamed(timer);
    }
  }

  struct LineOfEffect {
    std::size_t line = 0;
    std::size_t effects_before = 0;
    EffectKind kind{};
  };
  [[gnu::cold]] void DropLinesOfEffectsAfter(std::size_t count) {
    for (; !lines_of_effects_.empty(); lines_of_effects_.pop_back()) {
      const LineOfEffect& told = lines_of_effects_.back();
      std::size_t place = told.effects_before;
      while (place < items_.size() && items_[place].kind != told.kind) ++place;
      if (count <= place && place < items_.size() && told.line < log().size())
        log_->erase(log_->begin() + static_cast<std::ptrdiff_t>(told.line));
    }
  }

  [[gnu::noinline]] void ClearMore() {
    lines_of_effects_.clear();
    writes_.clear();
    edits_.clear();
    answers_.clear();
    failed_claim_ = {};
    syncs_ = has_more_ = false;
  }
  // Growth is a separate function, so that the common path of Add() is a few instructions.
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
  std::vector<DiskEdit<Durable>> edits_;  // by write, up to the last that is an edit
  std::vector<Answer> answers_;
  std::vector<Mark> marks_;
  std::vector<Measured> measures_;
  std::uint64_t sent_types_ = 0;
  std::array<std::uint16_t, 2> receivers_end_{};  // highest receiver index + 1: replicas, clients
  bool syncs_ = false;
  bool has_more_ = false;  // than sends, timers and marks
  std::string_view failed_claim_;
  internal::LogTarget log_;
  PartStepsOf<P> part_steps_;
  std::vector<LineOfEffect> lines_of_effects_;
};

}  // namespace stampede

// Assert, with the expression as the claim: STAMPEDE_ASSERT(out, self.executed <= self.last).
#define STAMPEDE_ASSERT(effects, ...) (effects).Assert(static_cast<bool>(__VA_ARGS__), #__VA_ARGS__)

#endif  // STAMPEDE_CORE_EFFECTS_H_
