#include "stampede/harness/internal/convergence.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "stampede/core/contract/liveness_bound.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/show.h"
#include "stampede/core/text/time_text.h"

namespace stampede::harness {
namespace {

void Complain(Debts::Shortfall& shortfall, absl::int128 size, bool is_loss, std::string detail) {
  constexpr std::size_t kMostDetails = 6;
  shortfall.size += size;
  shortfall.has_lost = shortfall.has_lost || is_loss;
  if (shortfall.details.size() < kMostDetails) shortfall.details.push_back(std::move(detail));
}

std::string AndMore(std::size_t all) {
  return all > 1 ? absl::StrCat("; and ", all - 1, " more") : "";
}

// "r1", or "k0 of r1"
std::string PlaceOf(const std::string& key, NodeId node) {
  return (key.empty() ? "" : key + " of ") + node.ToString();
}

// A node is only asked for the keys that it serves.
auto ViewsWith(const std::string& key, const Debts::Views& views) {
  std::vector<std::pair<NodeId, const Debts::Holding&>> holders;
  for (const auto& [node, view] : views) {
    if (const auto held = view.find(key); held != view.end())
      holders.emplace_back(node, held->second);
  }
  return holders;
}

}  // namespace

// --- Debts ---------------------------------------------------------------------------------------

void Debts::Invoke(const Operation& operation) {
  const std::int64_t delta = operation.delta.value_or(0);
  (delta < 0 ? least_ : most_) += delta;
  if (operation.type == OperationType::kDequeue) {
    ++unanswered_dequeues_;
  } else if (operation.type == OperationType::kCommitOffsets) {
    for (const auto& [key, offset] : operation.offsets.value_or(Offsets()))
      keys_[key].written.insert(offset);
  } else if (!operation.ReadsOnly()) {
    OfKey& owed = keys_[operation.key.value_or("")];
    if (!HasCells(workload_)) return;
    owed.written.insert(operation.Written().value_or(0));
    owed.in_doubt.insert(operation.Written().value_or(0));
  }
}

void Debts::InvokeLate(const Operation& operation) {
  if (const auto written = operation.Written(); written.has_value() && HasCells(workload_))
    keys_[operation.key.value_or("")].late.insert(*written);
}

void Debts::Agree(const std::map<std::string, Holding>& view) {
  for (auto& [key, owed] : keys_) {
    const auto held = view.find(key);
    if (held != view.end() && held->second.value.has_value())
      owed.in_doubt.erase(*held->second.value);
  }
}

void Debts::Answer(const Asked& asked, const Moment& at, const Result& result) {
  const Operation& operation = asked.operation;
  if (operation.type == OperationType::kDequeue) {
    --unanswered_dequeues_;
    if (result.value.has_value()) dequeued_.insert(*result.value);
    return;
  }
  if (result.outcome != Outcome::kOk || operation.ReadsOnly()) return;
  const std::int64_t delta = operation.delta.value_or(0);
  (delta < 0 ? most_ : least_) += delta;
  const std::string how = absl::StrCat(asked.Name(), " was acknowledged in step ", at.step);
  for (const auto& [key, offset] : operation.offsets.value_or(Offsets())) {
    if (keys_[key].value >= offset) continue;
    keys_[key].value = offset;
    keys_[key].how = how;
  }
  const std::optional<std::int64_t> written = operation.Written();
  if (!written.has_value()) return;
  OfKey& owed = keys_[operation.key.value_or("")];
  if (HasCells(workload_)) {
    owed.in_doubt.erase(*written);
    owed.owes_late = owed.owes_late || owed.late.contains(*written);
    owed.value = written;
    owed.how = how;
  } else {
    owed.elements.try_emplace(*written, how);
  }
}

void Debts::Fail(const Operation& operation) {
  if (operation.type == OperationType::kDequeue) --unanswered_dequeues_;
}

std::set<std::string> Debts::keys() const {
  std::set<std::string> all;
  for (const auto& [key, owed] : keys_) all.insert(key);
  return all;
}

Debts::Shortfall Debts::Compare(const Views& views, std::uint64_t unheard) const {
  if (workload_ == WorkloadKind::kQueue) return OfQueue(unanswered_dequeues_ - unheard);
  Shortfall shortfall;
  for (const auto& [key, owed] : keys_) {
    if (ViewsWith(key, views).empty()) continue;
    CompareElements(key, views, shortfall);
    if (owes_values_) CompareValues(key, views, shortfall);
    CompareLateWrites(key, views, shortfall);
  }
  return shortfall;
}

void Debts::CompareLateWrites(const std::string& key, const Views& views,
                              Shortfall& shortfall) const {
  const OfKey& owed = keys_.at(key);
  if (!owed.owes_late) return;
  for (const auto& [node, holding] : ViewsWith(key, views)) {
    const std::optional<std::int64_t> value = holding.value;
    if (!value.has_value() || owed.late.contains(*value) || owed.in_doubt.contains(*value))
      continue;
    if (shortfall.details.empty()) {
      shortfall.details.push_back(
          absl::StrCat("the post-recovery check wrote after all nodes had agreed, and all clocks "
                       "had passed that time; if an "
                       "older write may still win, disable ",
                       std::string(DisplayNameOfCheck(kExamWritesName))));
    }
    Complain(shortfall, 1, true,
             absl::StrCat(PlaceOf(key, node), " still has ", *value, ": ", owed.how));
  }
}

// Any write to a cell may win, since clocks can order writes otherwise than true time does.
void Debts::CompareValues(const std::string& key, const Views& views, Shortfall& shortfall) const {
  const OfKey& owed = keys_.at(key);
  const bool is_log = workload_ == WorkloadKind::kKafka;
  const auto describe = [&](NodeId node) {
    const std::optional<std::int64_t> value = views.at(node).at(key).value;
    if (!value.has_value())
      return PlaceOf(key, node) + (is_log ? " has no committed offset" : " has no value");
    return absl::StrCat(PlaceOf(key, node), is_log ? " has the committed offset " : " has ",
                        *value);
  };
  const auto distance = [&](absl::int128 a, absl::int128 b) {
    return HasCells(workload_) ? 1 : 1 + std::max(a, b) - std::min(a, b);
  };
  const NodeId first = ViewsWith(key, views).front().first;
  const std::optional<std::int64_t> first_value = views.at(first).at(key).value;
  for (const auto& [node, holding] : ViewsWith(key, views)) {
    const std::optional<std::int64_t> value = holding.value;
    const absl::int128 number = value.value_or(0);
    const bool is_part_of_sum =
        workload_ == WorkloadKind::kCounter && number >= 0 && number <= most_;
    if (value.has_value() && (is_part_of_sum || owed.written.contains(*value)))
      shortfall.values.emplace(node, key, *value);
    if (workload_ == WorkloadKind::kCounter && (number < least_ || number > most_)) {
      Complain(shortfall, distance(number, std::clamp(number, least_, most_)), true,
               absl::StrCat(describe(node), ", but the additions give a sum from ",
                            static_cast<std::int64_t>(least_), " to ",
                            static_cast<std::int64_t>(most_)));
    } else if (owed.value.has_value() && (is_log ? value < owed.value : !value.has_value())) {
      Complain(shortfall, distance(number, *owed.value), true, describe(node) + ": " + owed.how);
    }
    if (value == first_value) continue;
    Complain(shortfall, distance(number, first_value.value_or(0)), false,
             describe(node) + ", but " + describe(first));
  }
}

void Debts::CompareElements(const std::string& key, const Views& views,
                            Shortfall& shortfall) const {
  const auto& owed = keys_.at(key).elements;
  std::map<std::int64_t, NodeId> others;  // never acknowledged, and a node that has it
  for (const auto& [node, holding] : ViewsWith(key, views)) {
    for (const std::int64_t element : holding.elements) {
      if (!owed.contains(element)) others.try_emplace(element, node);
    }
  }
  for (const auto& [node, holding] : ViewsWith(key, views)) {
    const auto lacks = [&held = holding.elements](const auto& one) {
      return !held.contains(one.first);
    };
    if (const auto lost = std::ranges::find_if(owed, lacks); lost != owed.end()) {
      const auto all = static_cast<std::size_t>(std::ranges::count_if(owed, lacks));
      Complain(shortfall, all, true,
               absl::StrCat(PlaceOf(key, node), " lacks ", lost->first, ": ", lost->second,
                            AndMore(all)));
    }
    if (const auto other = std::ranges::find_if(others, lacks); other != others.end()) {
      const auto all = static_cast<std::size_t>(std::ranges::count_if(others, lacks));
      Complain(shortfall, all, false,
               absl::StrCat(PlaceOf(key, node), " lacks ", other->first, ", which ",
                            other->second.ToString(), " has", AndMore(all)));
    }
  }
}

// The rounds drain the queue, so each acknowledged element must have come out.
Debts::Shortfall Debts::OfQueue(std::uint64_t excused) const {
  std::vector<std::string> missing;
  for (const auto& [key, owed] : keys_) {
    for (const auto& [element, how] : owed.elements) {
      if (!dequeued_.contains(element))
        missing.push_back(absl::StrCat("nobody has dequeued ", element, ": ", how));
    }
  }
  Shortfall shortfall;
  if (missing.size() <= excused) return shortfall;
  Complain(shortfall, missing.size(), true, missing.front() + AndMore(missing.size()));
  if (excused > 0) {
    shortfall.details.push_back(
        absl::StrCat("dequeues without an answer can have taken only ", excused, " of them"));
  }
  return shortfall;
}

// --- Rounds --------------------------------------------------------------------------------------

Convergence::Round* Convergence::RoundOf(const Asked& asked) {
  if (!asked.node_read.has_value()) return nullptr;
  std::optional<Round>& round = readers_[asked.call.client].round;
  return round.has_value() ? &*round : nullptr;
}

void Convergence::BeginAgain(Time now) {
  readers_.clear();
  closest_.reset();
  values_.clear();
  ignored_.clear();
  agreed_since_.reset();
  all_agreed_at_.reset();
  stay_ = {};
  has_agreed_ = false;
  unsettled_ = debts_.keys();
  calm_since_ = latest_round_ = now;
  if (healed_.has_value()) deadline_ = now + healed_->bound;
}

// Rounds lose no messages, so a node that serves dequeues replies sooner or later. Until it does,
// its dequeues excuse nothing. Otherwise each round would excuse one more lost element, as long as
// one node is down or ignores clients.
std::uint64_t Convergence::UnheardReads() const {
  std::uint64_t unheard = 0;
  for (const auto& [node, reads] : ignored_) unheard += reads;
  for (const auto& [client, reader] : readers_) {
    if (reader.round.has_value() && reader.round->has_open_read) ++unheard;
  }
  return unheard;
}

Found Convergence::Invoke(const Asked& asked) {
  if (Round* round = RoundOf(asked)) round->has_open_read = true;
  debts_.Invoke(asked.operation);
  if (!asked.at.is_healed) stable_latency_.Invoke(asked.operation);
  if (asked.node_read.has_value()) return std::nullopt;
  if (!asked.at.is_healed) last_invoked_ = asked.at.now;
  if (overdue_.has_value()) overdue_->Invoke(asked.operation);
  if (healed_.has_value() && healed_->exam.owes_writes) debts_.InvokeLate(asked.operation);
  BeginAgain(asked.at.now);
  return std::nullopt;
}

Found Convergence::Answer(const Asked& asked, const Moment& at, const Result& result) {
  debts_.Answer(asked, at, result);
  if (!at.is_healed && !asked.node_read.has_value()) last_answered_ = at.now;
  if (!has_agreed_) stable_latency_.Answer(asked, at, result);
  Round* round = RoundOf(asked);
  if (round == nullptr) return std::nullopt;
  round->has_open_read = false;
  ignored_.erase(*asked.node_read);
  if ((round->missed | healed_.value_or(Healed()).lost).Contains(*asked.node_read))
    return std::nullopt;
  ++round->reads;
  const Operation& read = asked.operation;
  const std::string key = read.offsets.has_value() ? read.offsets->begin()->first
                          : read.keys.has_value()  ? read.keys->front()
                                                   : read.key.value_or("");
  Debts::Holding& holding = round->views[*asked.node_read][key];
  holding.value = result.value;
  if (result.offsets.has_value() && result.offsets->contains(key))
    holding.value = result.offsets->at(key);
  if (result.elements.has_value())
    holding.elements.insert(result.elements->begin(), result.elements->end());
  if (result.msgs.has_value() && result.msgs->contains(key)) {
    for (const auto& [offset, msg] : result.msgs->at(key)) holding.elements.insert(msg);
  }
  return std::nullopt;
}

Found Convergence::Abandon(const Asked& asked, const Moment&, bool has_failed) {
  if (has_failed) debts_.Fail(asked.operation);
  if (Round* round = RoundOf(asked)) {
    round->has_open_read = false;
    std::uint64_t& ignored = ignored_[*asked.node_read];
    ignored = has_failed ? 0 : ignored + 1;
    round->missed.Add(*asked.node_read);
    round->views.erase(*asked.node_read);
  }
  return std::nullopt;
}

void Convergence::Heal(const Moment& at, const Healed& healed) {
  const bool begins = !healed_.has_value() || healed_->is_calm != healed.is_calm;
  if (!healed_.has_value() && healed.rest.has_value() && at.now >= last_invoked_ + *healed.rest)
    overdue_ = debts_;
  healed_ = healed;
  if (begins) BeginAgain(at.now);
  // No round may ever end: the clients that read may have crashed.
  const Duration patience = std::max(healed.bound, kLeastLivenessBound);
  waits_ = healed.is_promised && at.now <= std::max(deadline_, latest_round_) + patience;
}

void Convergence::BeginRound(NodeId client, const Moment& at) {
  std::optional<Round>& round = readers_[client].round;
  round.reset();
  if ((waits() || Watches()) && healed_.has_value() && healed_->is_calm) round = {at.now};
}

// The round agrees. Returns whether the nodes have done so for long enough.
bool Convergence::HasStayed(const Round& round, const Healed& healed) {
  // Nodes may agree and lose something later. A deposed primary of Redis answers for ten more
  // timeouts, and only then drops the writes that its successor lacks.
  constexpr int kTimeoutsToSettle = 12;
  has_agreed_ = true;
  const Time since = agreed_since_.emplace(agreed_since_.value_or(round.began));
  if (stay_ > Duration()) latest_round_ = round.began;
  if (healed.exam.judges_rest &&
      round.began < since + std::max(healed.timeout * kTimeoutsOfRest, stay_))
    return false;
  return round.began >= std::min(deadline_, calm_since_ + healed.timeout * kTimeoutsToSettle);
}

// Until the bound, a node may lack what it had: it may reload, or forward reads to a stale peer.
// But a node that does so at intervals for ever would agree often enough to pass. So a relapse
// makes the watch outlast the bound, and only relapses after that count.
bool Convergence::RelapsesAgain(const Round& round, const Debts::Shortfall& shortfall) {
  constexpr int kMostRelapses = 2;
  constexpr int kTimeoutsOfLongWatch = 128;
  if (!all_agreed_at_.has_value() || round.began < *all_agreed_at_) return false;
  all_agreed_at_.reset();
  if (!shortfall.has_lost || !healed_.has_value() || !healed_->exam.judges_rest) return false;
  stay_ = std::max(healed_->bound, healed_->timeout * kTimeoutsOfLongWatch);
  deadline_ = std::max(deadline_, round.began + healed_->bound);
  return round.began > calm_since_ + healed_->bound && ++relapses_ > kMostRelapses;
}

// Only the first round after the rest counts, as Maelstrom makes only one.
Found Convergence::LacksOverdue(const Round& round, NodeId client) {
  const Duration rest = healed_.value_or(Healed()).rest.value_or(Duration());
  if (!overdue_.has_value() || round.began < last_answered_ + rest) return std::nullopt;
  Debts::Shortfall shortfall = overdue_->Compare(round.views, 0);
  overdue_.reset();
  if (!shortfall.has_lost) return std::nullopt;
  judged_ += round.reads;
  shortfall.details.push_back(absl::StrCat(
      client.ToString(), " made this final read ", ShowDuration(round.began - last_invoked_),
      " of virtual time after the load's last operation; the nodes had ", ShowDuration(rest),
      " to converge"));
  return Finding("an acknowledged write was lost", std::move(shortfall.details), "lost-write");
}

Found Convergence::EndRound(NodeId client, const Moment& at) {
  Reader& reader = readers_[client];
  const std::optional<Round> round = std::exchange(reader.round, std::nullopt);
  if (!round.has_value() || !healed_.has_value()) return std::nullopt;
  if (!waits() && Watches() && !round->views.empty() &&
      debts_.Compare(round->views, UnheardReads()).size > 0) {
    // The exam's writes would hide that a value has expired.
    unsettled_ = debts_.keys();
    deadline_ = at.now + healed_->bound;
    closest_.reset();
    waits_ = true;
  }
  if (!waits()) return std::nullopt;
  const bool is_late = round->began >= deadline_;
  const ReplicaSet missed = round->missed - healed_->lost - healed_->unreachable;
  guarantees_.NoteChecked(Guarantee::kAllServeReads);
  if (guarantees_.IsOn(Guarantee::kAllServeReads) && !missed.empty()) {
    if (!is_late) return std::nullopt;
    if (!guarantees_.Fails(Guarantee::kAllServeReads)) {
      deadline_ = at.now + healed_->bound;  // the other nodes have not been compared meanwhile
      return std::nullopt;
    }
    return Finding("a running node does not respond to final reads",
                   {absl::StrCat(client.ToString(), " asked ", Show(missed), " without success, ",
                                 ShowDuration(round->began - calm_since_),
                                 " of virtual time after healing and the last operation")},
                   "no-final-read");
  }
  if (round->views.empty()) {
    if (is_late) unsettled_.clear();  // no node serves reads, so there is nothing to judge
    return std::nullopt;
  }

  if (Found found = LacksOverdue(*round, client)) return found;
  reader.alike = std::exchange(reader.missed, missed) == missed ? reader.alike + 1 : 1;

  Debts::Shortfall shortfall = debts_.Compare(round->views, UnheardReads());
  for (const auto& [node, view] : round->views) {
    // The round gave up on this node's dequeues, and the last of them still had a value.
    const auto last = view.find("");
    if (!drains_ || !healed_->exam.has_begun || last == view.end() || !last->second.value) continue;
    shortfall.values.emplace(node, "", *last->second.value);
    Complain(shortfall, 1, false,
             absl::StrCat(node.ToString(), " never drains: it still gives ", *last->second.value));
  }
  if (shortfall.size == 0) {
    // A backup may never serve reads, but a node that has just restarted will.
    constexpr int kRoundsUntilNoReader = 4;
    if (!missed.empty() && reader.alike < kRoundsUntilNoReader && !is_late) return std::nullopt;
    if (missed.empty()) all_agreed_at_ = at.now;
    if (!HasStayed(*round, *healed_)) return std::nullopt;
    std::size_t settled = 0;
    for (const auto& [node, view] : round->views) {
      debts_.Agree(view);
      for (const auto& [key, holding] : view) settled += unsettled_.erase(key);
    }
    if (settled > 0) judged_ += round->reads;
    return std::nullopt;
  }
  if (RelapsesAgain(*round, shortfall)) {
    judged_ += round->reads;
    shortfall.details.push_back("if the system is right to do so, disable " +
                                std::string(DisplayNameOfCheck(kExamRestName)));
    return Finding("final reads agree for a while, and then lose a write again",
                   std::move(shortfall.details), "diverged-again");
  }
  latest_round_ = at.now;
  agreed_since_.reset();
  const std::size_t known = values_.size();
  values_.merge(shortfall.values);
  if (closest_.has_value() && (shortfall.size < *closest_ || values_.size() > known))
    deadline_ = std::max(deadline_, at.now + healed_->bound);
  closest_ = std::min(shortfall.size, closest_.value_or(shortfall.size));
  if (round->began < deadline_) return std::nullopt;

  judged_ += round->reads;
  shortfall.details.push_back(absl::StrCat(
      client.ToString(), " made this final read ", ShowDuration(round->began - calm_since_),
      " of virtual time after healing and the last operation"));
  if (has_agreed_) shortfall.details.emplace_back("an earlier round of final reads had agreed");
  if (shortfall.has_lost && !healed_->lost.empty()) {
    shortfall.details.push_back(
        Show(healed_->lost) +
        " will never run again, or is cut off. The fault model says that the system survives this");
  }
  return Finding(shortfall.has_lost ? "an acknowledged write was lost"
                                    : "final reads of different nodes still disagree",
                 std::move(shortfall.details),
                 shortfall.has_lost ? "lost-write" : "different-reads");
}

}  // namespace stampede::harness
