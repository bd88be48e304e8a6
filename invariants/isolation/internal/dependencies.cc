// What the reads of each key tell: who wrote before whom, who saw a write, and who missed one. A
// transaction with an unknown end counts as committed if a committed one has seen its write. Else
// it counts as aborted, which can only remove anomalies.
#include <algorithm>
#include <numeric>
#include <span>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "stampede/isolation/internal/graph.h"

namespace stampede::isolation {
namespace {

// An anomaly that is no cycle.
struct Direct {
  const char* name;
  Strength breaks;
  const char* what;
};
constexpr Direct kGarbage = {"garbage-read", Strength::kWrites, "a value that nobody wrote"};
constexpr Direct kDuplicate = {"duplicate-elements", Strength::kWrites,
                               "a list has an element twice"};
constexpr Direct kAbortedRead = {"G1a", Strength::kReads, "a read of an aborted write"};
constexpr Direct kIntermediateRead = {"G1b", Strength::kReads, "a read of half a transaction"};
constexpr Direct kIncompatible = {"incompatible-order", Strength::kReads,
                                  "no order of appends gives the lists that were read"};
constexpr Direct kOwnWrites = {"internal", Strength::kReads,
                               "a read contradicts the writes of its own transaction"};
constexpr Direct kUnrepeatable = {"internal", Strength::kAtomic,
                                  "two reads of one transaction differ"};
constexpr Direct kLostUpdate = {"lost-update", Strength::kSnapshot,
                                "two transactions have changed a key that they read alike"};

// All steps are places in History::steps.
using Steps = std::span<const Index>;

class Inference {
 public:
  Inference(const History& history, const AssumedWrites& assumed, Report& report)
      : history_(history), assumed_(assumed), report_(report) {}

  Dependencies Run() {
    graph_.nodes = static_cast<Index>(history_.transactions.size());
    SortStepsByKey();
    if (!history_.has_lists) FindChains();
    for (const Transaction& one : history_.transactions)
      has_committed_.push_back(one.end == Transaction::End::kCommitted);
    for (Index key = 0; key < keys_.size(); ++key) FindOrigins(key);
    for (const Key& key : keys_) history_.has_lists ? InferFromList(key) : InferFromRegister(key);
    AddOrders();
    TellLimits();
    return std::move(found_);
  }

 private:
  struct Key {
    std::span<Index>
        steps;  // writes, and reads with an answer. Those of a transaction stand together
    Index longest = kNone;      // read of a list
    std::vector<Index> strays;  // reads that are no prefix of it
  };
  // Of a write. Its transaction's other writes are those to the same key.
  struct Write {
    Index previous = kNone;
    Index place = kNone;    // in the longest read
    Index seen_by = kNone;  // the step that was examined last and has it
    bool is_last = true;
  };

  const Step& step(Index index) const { return history_.steps[index]; }
  Index owner(Index index) const { return step(index).transaction; }
  const Transaction& transaction(Index index) const { return history_.transactions[owner(index)]; }
  bool IsCommitted(Index write) const { return write != kNone && has_committed_[owner(write)]; }
  bool IsAcknowledged(Index write) const {
    return write != kNone && transaction(write).end == Transaction::End::kCommitted;
  }
  // The write of each value of the read, or kNone. REQUIRES: it is no prefix of a longer read.
  Steps OriginsOf(Index read) const {
    return std::span(origins_).subspan(step(read).begin, step(read).size);
  }
  // Calls `visit` with the steps of each transaction.
  void ForEachTransaction(Steps steps, const auto& visit) const {
    for (std::size_t size = 0; !steps.empty(); steps = steps.subspan(std::exchange(size, 0))) {
      while (size < steps.size() && owner(steps[size]) == owner(steps[0])) ++size;
      visit(steps.first(size));
    }
  }

  // "T2 read x = [1 2]", "T3 appended 4 to x"
  std::string Did(Index index) const {
    const std::string who = History::NameOf(owner(index));
    const std::string& key = history_.keys[step(index).key];
    const std::string values = history_.ShowValues(step(index));
    if (step(index).writes && history_.has_lists)
      return absl::StrCat(who, " appended ", values, " to ", key);
    return absl::StrCat(who, step(index).writes ? " wrote " : " read ", key, " = ", values);
  }
  // Keeps the first anomaly of each name, unless a later one breaks more levels.
  void Found(const Direct& kind, std::initializer_list<Index> steps, const auto& why) {
    auto known = std::ranges::find(report_.anomalies, kind.name, &Anomaly::name);
    if (known != report_.anomalies.end() && known->breaks.strength <= kind.breaks) return;
    Anomaly& anomaly = known != report_.anomalies.end() ? *known : report_.anomalies.emplace_back();
    anomaly = {kind.name, kind.what, {kind.breaks}, {}, {}, {why()}};
    for (const Index one : steps) {
      if (std::ranges::count(anomaly.transactions, owner(one)) == 0)
        anomaly.transactions.push_back(owner(one));
    }
  }
  void Add(Edge::Kind kind, Index from, Index to, Order needs = Order::kAny) {
    if (owner(from) == owner(to)) return;
    graph_.edges.push_back({owner(from), owner(to), kind, needs, false, false, from, to});
  }
  void NoteRead(Index read, Index version) {
    found_.counts[read] = true;
    found_.versions[read] = version;
  }
  void NoteWrite(Index write) {
    found_.counts[write] = true;
    found_.writes.push_back(write);
  }

  void SortStepsByKey() {
    const auto counts = [this](Index index) { return step(index).writes || IsAcknowledged(index); };
    std::vector<Index> begins(history_.keys.size() + 2);
    for (Index i = 0; i < history_.steps.size(); ++i) begins[step(i).key + 2] += counts(i) ? 1U : 0;
    std::partial_sum(begins.begin(), begins.end(), begins.begin());
    by_key_.resize(begins.back());
    for (Index i = 0; i < history_.steps.size(); ++i) {
      if (counts(i)) by_key_[begins[step(i).key + 1]++] = i;
    }
    keys_.resize(history_.keys.size());
    for (Index key = 0; key < keys_.size(); ++key)
      keys_[key].steps = std::span(by_key_).subspan(begins[key], begins[key + 1] - begins[key]);
    writes_.resize(history_.steps.size());
    found_.counts.resize(history_.steps.size());
    found_.versions.resize(history_.steps.size(), kNone);
    origins_.resize(history_.values.size(), kNone);
  }

  // An aborted write may be tried again with its value. Another value that comes twice has the
  // writer kNone, and the result is then false.
  bool FindWriters(const Key& key) {
    writers_.clear();
    bool are_unique = true;
    Index previous = kNone;
    for (const Index write : key.steps) {
      if (!step(write).writes) continue;
      if (previous != kNone && owner(previous) == owner(write)) {
        writes_[write].previous = previous;
        writes_[previous].is_last = false;
      }
      previous = write;
      const Value value = history_.values[step(write).begin];
      const auto [known, is_new] = writers_.try_emplace(value, write);
      if (transaction(write).end == Transaction::End::kAborted) continue;
      const bool repeats = value == history_.initial ||
                           (!is_new && (known->second == kNone || transaction(known->second).end !=
                                                                      Transaction::End::kAborted));
      known->second = repeats ? kNone : write;
      are_unique &= !repeats;
    }
    return are_unique;
  }

  Doubt DoubtOf(Index read, Index place) const {
    return {step(read).key, history_.has_lists ? place : read,
            history_.ValuesOf(step(read))[place]};
  }
  // Notes the values of the read that have several writers, and no assumed one.
  bool NoteDoubts(Index read) {
    bool has_doubts = false;
    for (Index place = 0; place < step(read).size; ++place) {
      const Doubt doubt = DoubtOf(read, place);
      if (!Repeats(doubt.value) || assumed_.contains(doubt)) continue;
      found_.doubts.try_emplace(doubt, read);
      has_doubts = true;
    }
    return has_doubts;
  }
  bool Repeats(Value value) const {
    const auto known = writers_.find(value);
    return known != writers_.end() && known->second == kNone;
  }

  // Leaves out the reads that do not tell their writers. That can only remove anomalies.
  void DropDoubtfulReads(Key& key) {
    std::size_t kept = 0;
    Index own = kNone;  // the latest write
    for (const Index one : key.steps) {
      const auto seen = history_.ValuesOf(step(one));
      if (step(one).writes) own = one;
      const bool reads_own = !history_.has_lists && own != kNone && owner(own) == owner(one);
      if (!step(one).writes && reads_own && !seen.empty() && Repeats(seen[0])) {
        if (seen[0] != history_.ValuesOf(step(own))[0]) FoundOwn(own, one);
      } else if (step(one).writes || !NoteDoubts(one)) {
        key.steps[kept++] = one;
      } else {
        ++report_.doubtful_reads;
      }
    }
    key.steps = key.steps.first(kept);
  }

  void FindOrigins(Index number) {
    Key& key = keys_[number];
    for (const Index one : key.steps)
      report_.has_observed |= !step(one).writes && step(one).size > 0;
    if (!FindWriters(key)) DropDoubtfulReads(key);
    for (const Index read : key.steps) {
      if (step(read).writes) continue;
      if (key.longest == kNone || step(read).size > step(key.longest).size) key.longest = read;
    }
    for (const Index read : key.steps) {
      if (step(read).writes) continue;
      const auto seen = history_.ValuesOf(step(read));
      if (seen.empty() && history_.initial.has_value()) {
        Found(kGarbage, {read}, [&] { return Did(read) + ", but the register is never empty."; });
      }
      if (history_.has_lists && read != key.longest) {
        if (std::ranges::equal(seen, history_.ValuesOf(step(key.longest)).first(seen.size())))
          continue;
        key.strays.push_back(read);
      }
      for (Index i = 0; i < seen.size(); ++i) origins_[step(read).begin + i] = OriginOf(read, i);
    }
  }

  Index OriginOf(Index read, Index place) {
    const Value value = history_.ValuesOf(step(read))[place];
    const auto known = writers_.find(value);
    const bool repeats = known != writers_.end() && known->second == kNone;
    if (value == history_.initial && !repeats) return kNone;
    if (known == writers_.end()) {
      Found(kGarbage, {read}, [&] {
        return Did(read) + ", but no transaction wrote " + history_.ShowValue(value) + " there.";
      });
      return kNone;
    }
    const Index write = repeats ? assumed_.at(DoubtOf(read, place)) : known->second;
    if (write == kNone) return kNone;
    if (transaction(write).end == Transaction::End::kAborted) {
      Found(kAbortedRead, {write, read},
            [&] { return Did(write) + " and aborted, but " + Did(read) + "."; });
    } else {
      has_committed_[owner(write)] = true;
    }
    return write;
  }

  // `write` is the latest that the read has seen of other transactions.
  void AddReadOf(Index write, Index read) {
    if (!IsCommitted(write)) return;
    Add(Edge::Kind::kWr, write, read);
    if (writes_[write].is_last || owner(write) == owner(read)) return;
    Found(kIntermediateRead, {write, read},
          [&] { return Did(write) + " and changed the key again, but " + Did(read) + "."; });
  }
  void FoundOwn(Index write, Index read) {
    Found(kOwnWrites, {read}, [&] {
      return write < read ? Did(write) + ", and then " + Did(read) + "."
                          : Did(read) + ", and only then " + Did(write) + ".";
    });
  }
  void FoundUnrepeatable(Index first, Index second) {
    Found(kUnrepeatable, {first}, [&] { return Did(first) + ", and then " + Did(second) + "."; });
  }
  // The transaction of `read` goes on to write the key. `other` is such a read of the same version.
  void NoteUpdate(Index read, Index& other) {
    if (other != kNone && owner(other) != owner(read)) {
      Found(kLostUpdate, {other, read}, [&] {
        return Did(other) + ", " + Did(read) + ", and both then changed the key and committed.";
      });
    }
    other = read;
  }

  // Each read has missed each write. A transaction does not precede itself, so one that is among
  // both avoids the hub. A second such transaction is a lost update, which needs no cycle.
  void AddMisses(Steps reads, Steps writes) {
    if (reads.empty() || writes.empty()) return;
    const Index hub = graph_.NewHub();
    for (const Index write : writes)
      graph_.edges.push_back({.from = hub, .to = owner(write), .to_step = write});
    bool has_update = false;
    for (const Index read : reads) {
      if (!std::ranges::binary_search(writes, owner(read), {}, [&](Index i) { return owner(i); })) {
        graph_.edges.push_back(
            {owner(read), hub, Edge::Kind::kRw, Order::kAny, false, false, read});
      } else if (!std::exchange(has_update, true)) {
        for (const Index write : writes) Add(Edge::Kind::kRw, read, write);
      }
    }
  }

  // --- Lists. Each read tells the order of all appends that it has.

  // The last appends of some part of a list.
  struct Last {
    Index committed = kNone;
    Index acknowledged = kNone;
  };

  void AddAppendAfter(const Last& last, Index write) {
    const bool is_sure = last.acknowledged != kNone && IsAcknowledged(write);
    if (is_sure && owner(last.acknowledged) != owner(write)) {
      Add(Edge::Kind::kWw, last.acknowledged, write);
      graph_.edges.back().is_sure = true;
    }
    if (last.committed != kNone && !(is_sure && last.committed == last.acknowledged))
      Add(Edge::Kind::kWw, last.committed, write);
  }

  Last AddOrderOfAppends(Index read) {
    Last last;
    for (const Index write : OriginsOf(read)) {
      if (write == kNone) continue;
      if (std::exchange(writes_[write].seen_by, read) == read) {
        Found(kDuplicate, {write, read},
              [&] { return Did(write) + " once, but " + Did(read) + ", which has it twice."; });
        continue;
      }
      if (const Index own = writes_[write].previous; own != kNone && writes_[own].seen_by != read) {
        Found(kIncompatible, {write, read},
              [&] { return Did(own) + ", and then " + Did(write) + ", but " + Did(read) + "."; });
      }
      if (!IsCommitted(write)) continue;
      AddAppendAfter(last, write);
      last.committed = write;
      if (IsAcknowledged(write)) last.acknowledged = write;
    }
    return last;
  }

  void InferFromList(const Key& key) {
    const Steps order = key.longest == kNone ? Steps() : OriginsOf(key.longest);
    const Last last = order.empty() ? Last() : AddOrderOfAppends(key.longest);
    for (const Index stray : key.strays) {
      AddOrderOfAppends(stray);
      Found(kIncompatible, {key.longest, stray}, [&] {
        return Did(key.longest) + " and " + Did(stray) + ". Neither list begins with the other.";
      });
    }
    if (!key.strays.empty()) return;
    for (Index place = 0; place < order.size(); ++place) {
      if (order[place] == kNone) continue;
      writes_[order[place]].place = place;
      if (place > 0) found_.versions[order[place]] = order[place - 1];
    }
    std::vector<Index> unseen;       // the first such append of each committed transaction
    std::vector<Index> whole_reads;  // that have all of `order`
    updates_.assign(order.size() + 1, kNone);
    ForEachTransaction(key.steps, [&](Steps steps) {
      InferFromListReads(steps, order, whole_reads);
      const auto hidden = std::ranges::find_if(
          steps, [&](Index one) { return step(one).writes && writes_[one].place == kNone; });
      if (hidden != steps.end() && IsCommitted(*hidden)) unseen.push_back(*hidden);
      for (const Index one : steps) {
        if (step(one).writes && writes_[one].is_last && IsCommitted(one)) NoteWrite(one);
      }
    });
    unseen_appends_ += unseen.size();
    found_.has_open_orders |= unseen.size() > 1;
    for (const Index write : unseen) AddAppendAfter(last, write);
    AddMisses(whole_reads, unseen);
  }

  // A read ends with the appends of its own transaction. What stands before them is its version.
  void InferFromListReads(Steps steps, Steps order, std::vector<Index>& whole_reads) {
    Index earliest = kNone;  // of the transaction's appends, in `order`
    Index last_write = kNone;
    for (const Index one : steps) {
      if (!step(one).writes) continue;
      last_write = one;
      if (earliest == kNone || writes_[one].place < writes_[earliest].place) earliest = one;
    }
    own_.clear();
    Index previous = kNone;  // read
    std::size_t previous_version = 0;
    for (const Index read : steps) {
      if (step(read).writes) {
        own_.push_back(read);
        continue;
      }
      const Steps seen = order.first(step(read).size);
      if (seen.size() < own_.size() || !std::ranges::equal(seen.last(own_.size()), own_)) {
        const bool has_last = !seen.empty() && seen.back() == own_.back();
        FoundOwn(has_last ? own_.front() : own_.back(), read);
        continue;
      }
      const std::size_t version = seen.size() - own_.size();
      if (earliest != kNone && writes_[earliest].place < version) FoundOwn(earliest, read);
      if (previous != kNone && version != previous_version) FoundUnrepeatable(previous, read);
      previous = read;
      previous_version = version;
      NoteRead(read, version > 0 ? order[version - 1] : kNone);
      if (version > 0) AddReadOf(order[version - 1], read);
      if (version == order.size()) {
        whole_reads.push_back(read);
      } else if (IsCommitted(order[version])) {
        Add(Edge::Kind::kRw, read, order[version]);
      }
      if (last_write != kNone && own_.empty()) NoteUpdate(read, updates_[version]);
    }
  }

  // --- Registers. A write follows the empty register, the writes of transactions that its own has
  // read from, and under the stronger levels the writes that were acknowledged before it began. It
  // also follows all other writes in the snapshot of a transaction that has read it.

  // Transactions of a session may overlap. In a chain, an acknowledged one precedes all later ones.
  void FindChains() {
    std::vector<bool> is_continued(history_.transactions.size());
    for (const Transaction& one : history_.transactions) {
      const bool continues = one.follows != kNone && !is_continued[one.follows];
      chains_.push_back(continues ? chains_[one.follows] : static_cast<Index>(chains_.size()));
      if (continues && one.end == Transaction::End::kCommitted) is_continued[one.follows] = true;
    }
  }

  struct RegisterRead {
    Index version;  // the write that it saw; kNone for the empty register
    Index read;
    Index update;  // the last write of its transaction, or kNone
  };

  void InferFromRegister(const Key& key) {
    std::vector<RegisterRead> reads;
    std::vector<Index> writes;  // the last of each committed transaction
    ForEachTransaction(key.steps, [&](Steps steps) {
      const auto last = std::ranges::find_if(
          steps, [&](Index one) { return step(one).writes && writes_[one].is_last; });
      const Index update = last == steps.end() ? kNone : *last;
      if (IsCommitted(update)) writes.push_back(update);
      InferFromRegisterReads(steps, update, reads);
    });
    for (const Index write : writes) NoteWrite(write);
    found_.has_open_orders |= writes.size() > 1;
    AddOverwritten(reads, writes);
    std::ranges::stable_sort(reads, {}, &RegisterRead::version);
    auto overwrites = OverwritesAmong(writes);
    for (std::size_t i = 0; i < reads.size();) {
      const Index version = reads[i].version;
      std::vector<Index> alike;
      std::vector<Index>& later = version == kNone ? writes : overwrites[version];
      for (Index other = kNone; i < reads.size() && reads[i].version == version; ++i) {
        alike.push_back(reads[i].read);
        if (reads[i].update != kNone) NoteUpdate(reads[i].read, other);
        if (reads[i].update != kNone && version != kNone) later.push_back(reads[i].update);
      }
      std::ranges::sort(later);
      AddMisses(alike, later);
    }
    AddStaleReads(reads, writes);
  }

  // A step of an acknowledged transaction which shows that a write has taken effect.
  struct Sighting {
    Index step;
    Index write;
  };

  // Visits those of `writes` from whose transactions `one` has read any key. Of a long transaction
  // only the first steps count, which keeps the time linear.
  void ForEachSource(const Transaction& one, Steps writes, const auto& visit) const {
    constexpr Index kMostSteps = 64;
    const Index end = one.first_step + std::min(one.steps, kMostSteps);
    for (Index read = one.first_step; read < end; ++read) {
      if (step(read).writes || step(read).size == 0 || OriginsOf(read)[0] == kNone) continue;
      const Index source = owner(OriginsOf(read)[0]);
      const auto write =
          std::ranges::lower_bound(writes, source, {}, [&](Index i) { return owner(i); });
      if (write != writes.end() && owner(*write) == source && source != owner(read))
        visit(Sighting{read, *write});
    }
  }

  // For each write, those whose transactions have read any key from its own.
  absl::flat_hash_map<Index, std::vector<Index>> OverwritesAmong(Steps writes) const {
    absl::flat_hash_map<Index, std::vector<Index>> overwrites;
    for (const Index write : writes) {
      ForEachSource(transaction(write), writes,
                    [&](Sighting source) { overwrites[source.write].push_back(write); });
    }
    return overwrites;
  }

  // A read returns the last write of its snapshot. That snapshot has what its transaction has read
  // from, and under the stronger levels what its session, or anybody, had seen before it began.
  void AddOverwritten(const std::vector<RegisterRead>& reads, Steps writes) {
    std::vector<Sighting> all;
    for (const RegisterRead& one : reads) {
      if (one.version != kNone) all.push_back({one.read, one.version});
    }
    for (const Index write : writes) {
      if (IsAcknowledged(write)) all.push_back({write, write});
    }
    std::ranges::sort(all, {}, &Sighting::step);
    const auto commit_of = [&](Sighting one) { return transaction(one.step).commit; };
    std::vector<Sighting> firsts = all;  // of each write, in real time
    std::ranges::stable_sort(firsts, {}, commit_of);
    std::erase_if(firsts, [&](Sighting one) {
      return std::exchange(writes_[one.write].seen_by, one.step) != kNone;
    });
    absl::flat_hash_map<Index, Sighting> latest;  // by chain
    for (const Sighting now : all) {
      const Sighting previous =
          std::exchange(latest.try_emplace(chains_[owner(now.step)], now).first->second, now);
      if (step(now.step).writes) continue;
      const auto add = [&](Sighting earlier, Order needs) {
        if (owner(earlier.write) == owner(now.write)) return;
        graph_.edges.push_back({owner(earlier.write), owner(now.write), Edge::Kind::kOverwritten,
                                needs, false, false, earlier.step, now.step});
      };
      const Transaction& reader = transaction(now.step);
      ForEachSource(reader, writes, [&](Sighting source) { add(source, Order::kAny); });
      add(previous, Order::kSession);
      // Real time already orders the writes that were seen before this one began.
      constexpr int kMostRivals = 8;
      auto rival = std::ranges::lower_bound(firsts, reader.commits_before, {}, commit_of);
      for (int i = 0; i < kMostRivals && rival != firsts.begin(); ++i) {
        if (commit_of(*--rival) < transaction(now.write).commits_before) break;
        add(*rival, Order::kRealTime);
      }
    }
  }

  void InferFromRegisterReads(Steps steps, Index update, std::vector<RegisterRead>& reads) {
    Index own = kNone;       // write
    Index previous = kNone;  // read
    for (const Index read : steps) {
      if (step(read).writes) {
        own = read;
        continue;
      }
      const auto seen = history_.ValuesOf(step(read));
      const Index version = seen.empty() ? kNone : OriginsOf(read)[0];
      if (own != kNone) {
        if (version != own) FoundOwn(own, read);
      } else if (version != kNone && owner(version) == owner(read)) {
        FoundOwn(version, read);
      } else if (IsCommitted(version) || seen.empty() || seen[0] == history_.initial) {
        if (previous != kNone && reads.back().version != version) FoundUnrepeatable(previous, read);
        previous = read;
        NoteRead(read, version);
        AddReadOf(version, read);
        reads.push_back({version, read, update});
      }
    }
  }

  // A reader has missed the next write in the session of its version, and of the writes that began
  // after that version was acknowledged, the one that was acknowledged first.
  void AddStaleReads(const std::vector<RegisterRead>& reads, const std::vector<Index>& writes) {
    std::vector<Index> first_to_end = writes;  // from each place on
    std::vector<Index> next_of_session(writes.size(), kNone);
    absl::flat_hash_map<Index, Index> later;  // by chain
    for (std::size_t i = writes.size(); i-- > 0;) {
      if (i + 1 < writes.size() &&
          transaction(first_to_end[i + 1]).commit < transaction(writes[i]).commit)
        first_to_end[i] = first_to_end[i + 1];
      Index& next = later.try_emplace(chains_[owner(writes[i])], kNone).first->second;
      next_of_session[i] = std::exchange(next, writes[i]);
    }
    for (const auto& [version, read, update] : reads) {
      if (!IsAcknowledged(version) || !writes_[version].is_last) continue;
      const Index next =
          next_of_session.begin()[std::ranges::lower_bound(writes, version) - writes.begin()];
      if (next != kNone) Add(Edge::Kind::kRw, read, next, Order::kSession);
      const auto after =
          std::ranges::upper_bound(writes, transaction(version).commit, {},
                                   [&](Index write) { return transaction(write).commits_before; });
      if (after != writes.end())
        Add(Edge::Kind::kRw, read, first_to_end.begin()[after - writes.begin()], Order::kRealTime);
    }
  }

  // --- Sessions and real time. A chain of hubs has one for each acknowledgement.

  void AddOrders() {
    const Index first_hub = graph_.nodes;
    for (const Index committed : history_.commits) {
      const Index hub = graph_.NewHub();
      graph_.edges.push_back({committed, hub, Edge::Kind::kOrder, Order::kRealTime});
      if (hub > first_hub) graph_.edges.push_back({hub - 1, hub});
    }
    for (Index i = 0; i < history_.transactions.size(); ++i) {
      const Transaction& one = history_.transactions[i];
      if (!has_committed_[i]) continue;
      if (one.commits_before > 0) graph_.edges.push_back({first_hub + one.commits_before - 1, i});
      if (one.follows != kNone)
        graph_.edges.push_back({one.follows, i, Edge::Kind::kOrder, Order::kSession});
    }
    AddOverlappingSessions();
  }

  // If the latest commit of a session overlapped earlier ones, `follows` does not lead to those.
  void AddOverlappingSessions() {
    const auto& all = history_.transactions;
    std::vector<Index> latest(history_.latest_commits.size(), kNone);
    // By session: the place of each such commit, and a hub that follows it and the earlier ones.
    std::vector<std::vector<std::pair<Index, Index>>> hubs(latest.size());
    for (const Index committed : history_.commits) {
      const Index last = std::exchange(latest[all[committed].session], committed);
      if (last == kNone || last == all[committed].follows) continue;
      auto& own = hubs[all[last].session];
      const Index hub = graph_.NewHub();
      graph_.edges.push_back({last, hub, Edge::Kind::kOrder, Order::kSession});
      if (!own.empty()) graph_.edges.push_back({own.back().second, hub});
      own.emplace_back(all[last].commit, hub);
    }
    for (Index i = 0; i < all.size(); ++i) {
      const auto& own = hubs[all[i].session];
      const auto later = std::ranges::lower_bound(own, std::pair(all[i].commits_before, Index{0}));
      if (has_committed_[i] && later != own.begin())
        graph_.edges.push_back({std::prev(later)->second, i});
    }
  }

  void TellLimits() {
    if (unseen_appends_ > 0) {
      report_.limits.push_back(absl::StrCat("No read has seen ", unseen_appends_,
                                            " of the committed appends, so they may have been "
                                            "lost. A final read of each list tells it."));
    }
  }

  const History& history_;
  const AssumedWrites& assumed_;
  Report& report_;
  Dependencies found_;
  Graph& graph_ = found_.graph;
  std::vector<Index> by_key_;
  std::vector<Key> keys_;
  std::vector<Write> writes_;        // by step
  std::vector<Index> origins_;       // beside History::values
  std::vector<bool> has_committed_;  // by transaction
  std::vector<Index> chains_;        // by transaction: the first of its chain

  std::size_t unseen_appends_ = 0;

  // Of the current key or transaction.
  absl::flat_hash_map<Value, Index> writers_;
  std::vector<Index> updates_;  // by the length of a list: for NoteUpdate()
  std::vector<Index> own_;
};

}  // namespace

Dependencies InferDependencies(const History& history, const AssumedWrites& assumed,
                               Report& report) {
  return Inference(history, assumed, report).Run();
}

}  // namespace stampede::isolation
