#include "stampede/invariants/linearizability/internal/run_search.h"

#include <algorithm>
#include <limits>

#include "absl/container/flat_hash_map.h"
#include "stampede/invariants/linearizability/internal/conflict_search.h"

namespace stampede::linearizability {
namespace {

constexpr Limits kLimits = {2'000'000, std::uint64_t{64} << 20};

// Finds the values of one object that no later answer can depend on. In every order, a write and
// the reads of its value are adjacent, and value v precedes w if an operation on v was answered
// before one on w was invoked (Gibbons and Korach 1997; see unique_register.h).
//
// Times are numbers of events, from 1. REQUIRES: the object's history is linearizable.
class SettledValues {
 public:
  explicit SettledValues(ValueId initial) : ranked_{initial} { zones_[initial] = {0, 0}; }

  void Invoked(const Event& event, std::size_t now) {
    if (event.function == Function::kRead) return;
    unique_ = unique_ && event.function == Function::kWrite &&
              zones_.try_emplace(event.a, Zone{kNever, now}).second;
  }
  void Answered(ValueId value, std::size_t invoked, std::size_t now) {
    if (!unique_) return;
    Zone& zone = zones_[value];
    if (zone.first_answer == kNever) ranked_.push_back(value);
    zone = {std::min(zone.first_answer, now), std::max(zone.last_invocation, invoked)};
  }
  void StaysOpen(std::size_t invoked) { first_open_ = std::min(first_open_, invoked); }

  // Call after all events. The barrier is a value that every open and every future operation must
  // follow, so no such operation may see a value that precedes the barrier.
  void Settle() {
    if (!unique_) return;
    std::size_t barrier = ranked_.size() - 1;
    while (barrier > 0 && ZoneAt(barrier).first_answer > first_open_) --barrier;
    std::size_t last_invocation = 0;
    for (std::size_t rank = 0; rank < barrier; ++rank) {
      if (ZoneAt(rank).first_answer > ZoneAt(barrier).last_invocation) break;
      // No value that stays may precede one that goes. Otherwise this violation would be lost:
      //   1. A write of w is invoked. Then v is written.
      //   2. The barrier's write is invoked, and the write of w is answered.
      //   3. A read sees v, so w precedes v. The barrier's write is answered.
      //   4. A read sees w.
      last_invocation = std::max(last_invocation, ZoneAt(rank).last_invocation);
      if (last_invocation < ZoneAt(rank + 1).first_answer) until_ = ZoneAt(rank + 1).first_answer;
    }
  }
  bool IsSettled(ValueId value) const {
    return until_ > 0 && zones_.at(value).first_answer < until_;
  }

 private:
  static constexpr std::size_t kNever = std::numeric_limits<std::size_t>::max();
  struct Zone {
    std::size_t first_answer = kNever;
    std::size_t last_invocation = 0;  // of its write or an answered read
  };
  const Zone& ZoneAt(std::size_t rank) const { return zones_.at(ranked_[rank]); }

  absl::flat_hash_map<ValueId, Zone> zones_;  // never iterated
  std::vector<ValueId> ranked_;               // in the order of their first answers
  bool unique_ = true;
  std::size_t first_open_ = kNever;
  std::size_t until_ = 0;  // values that were first answered before this time are settled
};

}  // namespace

RunSearch::RunSearch(ModelKind model, std::size_t forget_at, std::uint64_t patience)
    : model_(model),
      first_forget_at_(forget_at),
      patience_(patience),
      checker_(model, history_, kLimits),
      forget_at_(forget_at) {}

RunSearch::~RunSearch() = default;

void RunSearch::Start() {
  history_.events.clear();
  history_.keys.clear();
  history_.values.Truncate(ValueTable::kEmpty + 1);
  checker_.Start();
  origins_.clear();
  open_.clear();
  operations_ = 0;
  forget_at_ = first_forget_at_;
  forgot_ = put_off_ = is_hard_ = gave_up_ = false;
}

Verdict RunSearch::Invoke(const Name& name, Event invocation, std::size_t origin) {
  invocation.operation = operations_++;
  open_.push_back({name, history_.events.size()});
  return Check(invocation, origin);
}

std::optional<Event> RunSearch::Close(const Name& name) {
  const auto open = std::ranges::find(open_, name, &Open::name);
  if (open == open_.end()) return std::nullopt;
  const std::size_t invocation = open->invocation;
  *open = open_.back();
  open_.pop_back();
  return history_.events[invocation];
}

Verdict RunSearch::Answer(const Event& answer, std::size_t origin) {
  const Verdict verdict = Check(answer, origin);
  const bool is_decided = verdict == Verdict::kOk && !put_off_;
  return is_decided && history_.events.size() >= forget_at_ ? Forget() : verdict;
}

Verdict RunSearch::Check(const Event& event, std::size_t origin) {
  history_.events.push_back(event);
  origins_.push_back(origin);
  if (gave_up_) return Verdict::kUnknown;
  if (is_hard_) {
    put_off_ = true;
    return event.kind == Event::Kind::kReturn && history_.events.size() >= decide_at_
               ? Decide()
               : Verdict::kOk;
  }
  return patience_ > 0 && checker_.Next() == Verdict::kOk ? Verdict::kOk : CheckOnline();
}

Verdict RunSearch::CheckOnline() {
  const Finding finding =
      patience_ > 0 ? checker_.Finish(patience_) : Finding{Verdict::kUnknown, {}};
  if (finding.verdict != Verdict::kUnknown) return Note(finding);
  is_hard_ = put_off_ = true;
  decide_at_ = 2 * history_.events.size();
  return Verdict::kOk;
}

// Each search is quick on some histories that are hard for the other.
Verdict RunSearch::Decide() {
  if (!std::exchange(put_off_, false)) return Verdict::kOk;
  decide_at_ = 2 * history_.events.size();
  OfflineLimits limits;
  limits.configurations = kLimits.configurations + 4 * history_.events.size();
  limits.bytes = kLimits.bytes;
  Finding finding = DecideOffline(model_, history_, limits);
  if (finding.verdict == Verdict::kUnknown) finding = checker_.Finish();
  gave_up_ = finding.verdict == Verdict::kUnknown;
  return Note(finding);
}

Verdict RunSearch::Note(const Finding& finding) {
  violation_ = finding.violation.value_or(0);
  return finding.verdict;
}

std::vector<std::size_t> RunSearch::Conflict() const {
  std::vector<std::size_t> origins;
  if (forgot_) return origins;  // a stale value would look as if it had never been written
  for (const std::uint32_t number : OnlineConflict(model_, history_, violation_)) {
    origins.push_back(origins_[number]);
  }
  return origins;
}

std::string RunSearch::Expected() const {
  return forgot_ ? "" : ExpectedValues(model_, history_, violation_);
}

// By operation, whether the history gives the same verdicts without it, whatever comes.
std::vector<bool> RunSearch::SettledOperations() const {
  struct Operation {
    std::size_t invoked = 0;
    std::uint32_t key = 0;
    std::optional<ValueId> value;  // that it wrote or saw; none for a read without an answer
  };
  std::vector<Operation> operations(operations_);
  std::vector<SettledValues> objects;
  for (std::size_t now = 1; now <= history_.events.size(); ++now) {
    const Event& event = history_.events[now - 1];
    while (event.key >= objects.size()) objects.emplace_back(InitialOf(model_, history_));
    Operation& operation = operations[event.operation];
    const bool reads = event.function == Function::kRead;
    if (event.kind == Event::Kind::kInvoke) {
      operation = {now, event.key, reads ? std::nullopt : std::optional(event.a)};
      objects[event.key].Invoked(event, now);
    } else {
      operation.value = operation.value.value_or(event.a);
      objects[event.key].Answered(*operation.value, operation.invoked, now);
    }
  }
  for (const Open& open : open_) {
    objects[history_.events[open.invocation].key].StaysOpen(open.invocation + 1);
  }
  for (SettledValues& object : objects) object.Settle();

  std::vector<bool> settled;
  settled.reserve(operations.size());
  for (const Operation& operation : operations) {
    settled.push_back(!operation.value || objects[operation.key].IsSettled(*operation.value));
  }
  for (const Open& open : open_) settled[history_.events[open.invocation].operation] = false;
  return settled;
}

// Removes the settled operations, and checks the rest again. Amortized constant time per event,
// because the history must double before the next try.
Verdict RunSearch::Forget() {
  std::vector<Event>& events = history_.events;
  const std::vector<bool> settled = SettledOperations();
  forget_at_ = 2 * events.size();
  if (4 * static_cast<std::size_t>(std::ranges::count(settled, true)) < settled.size()) {
    return Verdict::kOk;
  }
  forgot_ = true;
  std::vector<std::uint32_t> numbers(std::exchange(operations_, 0));  // new ones, by old ones
  std::vector<std::size_t> places(events.size());                     // likewise, of events
  std::size_t kept = 0;
  for (std::size_t place = 0; place < events.size(); ++place) {
    Event event = events[place];
    if (settled[event.operation]) continue;
    if (event.kind == Event::Kind::kInvoke) numbers[event.operation] = operations_++;
    event.operation = numbers[event.operation];
    places[place] = kept;
    origins_[kept] = origins_[place];
    events[kept++] = event;
  }
  events.resize(kept);
  origins_.resize(kept);
  for (Open& open : open_) open.invocation = places[open.invocation];

  if (history_.values.crowded()) {
    std::vector<ValueId*> in_use;
    for (Event& event : events) in_use.insert(in_use.end(), {&event.a, &event.b});
    history_.values.KeepOnly(in_use);
  }
  forget_at_ = std::max(first_forget_at_, 2 * kept);
  checker_.Start();
  is_hard_ = false;
  return CheckOnline();
}

}  // namespace stampede::linearizability
