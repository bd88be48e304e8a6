// The rules of set, broadcast, unique-ids, echo, kafka and lock, which decide each answer without a
// search.
#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/time_text.h"
#include "stampede/harness/internal/growing_set.h"
#include "stampede/harness/internal/rule.h"
#include "stampede/histories/models/direct_rules.h"

namespace stampede::harness {
namespace {

using linearizability::FencedLock;
using linearizability::OffsetLog;

Found WrongIfAny(const Asked& asked, const Moment& at, const Result& result, std::string why,
                 Flaw flaw = kNotLinearizable) {
  if (why.empty()) return std::nullopt;
  return WrongAnswerTo(asked, at, result, flaw, std::move(why));
}

class SetRule final : public Cloneable<SetRule> {
 public:
  Found Invoke(const Asked& asked) override {
    if (const auto element = asked.operation.Written()) set_.Adding(*element, asked.at.step);
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    if (const auto element = asked.operation.Written()) {
      set_.Added(*element, at.step);
      return std::nullopt;
    }
    GrowingSet::Elements seen = result.elements.value_or(GrowingSet::Elements());
    std::ranges::sort(seen);
    return WrongIfAny(asked, at, result, set_.Read(seen, asked.at.step, at.step));
  }

 private:
  GrowingSet set_;
};

class IdsRule final : public Cloneable<IdsRule> {
 public:
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    const std::string to = absl::StrCat(asked.call.client.ToString(), " in step ", at.step);
    return WrongIfAny(asked, at, result, ids_.Given(result.ToString(), to),
                      {"repeated-id", "repeats an id"});
  }

 private:
  linearizability::UniqueIds ids_;
};

class EchoRule final : public Cloneable<EchoRule> {
 public:
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    if (result.value == asked.operation.value) return std::nullopt;
    return WrongAnswerTo(asked, at, result, {"wrong-echo", "does not echo the request"},
                         "an echo has the value of its request");
  }
};

// Each key is a log of its own. An operation on several keys need not be atomic.
class LogRule final : public Cloneable<LogRule> {
 public:
  explicit LogRule(const WorkloadSpec& workload)
      : real_time_(workload.promise == Promise::kLinearizable),
        lists_lower_offsets_(workload.lists_lower_offsets) {}

  Found Invoke(const Asked& asked) override {
    const Operation& operation = asked.operation;
    auto& before = before_[asked.serial];
    for (const auto& [key, offset] : KeysOf(operation)) {
      OffsetLog& log = logs_.try_emplace(key, real_time_).first->second;
      before[key] = log.known();
      if (operation.msg.has_value()) log.Sending(std::to_string(*operation.msg));
      if (operation.type != OperationType::kCommitOffsets) continue;
      log.Committing(offset);
      std::int64_t& highest = highest_commits_.try_emplace(key, offset).first->second;
      highest = std::max(highest, offset);
    }
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    const auto before = std::move(before_.extract(asked.serial).mapped());
    for (const auto& [key, offset] : KeysOf(asked.operation)) {
      const std::string why = AnswerOfLog(key, offset, before.at(key), asked.operation, result);
      if (why.empty()) continue;
      return WrongAnswerTo(asked, at, result,
                           real_time_
                               ? kNotLinearizable
                               : Flaw{"inconsistent-log", "is inconsistent with a single log"},
                           "in the log " + key + ", " + why);
    }
    return std::nullopt;
  }
  Found Abandon(const Asked& asked, const Moment&, bool) override {
    before_.erase(asked.serial);
    return std::nullopt;
  }

 private:
  static Offsets KeysOf(const Operation& operation) {
    Offsets keys = operation.offsets.value_or(Offsets());
    if (operation.key.has_value()) keys[*operation.key] = 0;
    for (const std::string& key : operation.keys.value_or(std::vector<std::string>()))
      keys[key] = 0;
    return keys;
  }

  std::string AnswerOfLog(const std::string& key, std::int64_t offset,
                          const OffsetLog::Known& before, const Operation& operation,
                          const Result& result) {
    OffsetLog& log = logs_.at(key);
    if (operation.msg.has_value())
      return log.Sent(before, {result.value.value_or(0), std::to_string(*operation.msg)});
    if (operation.type == OperationType::kCommitOffsets) {
      log.Committed(offset);
      return "";
    }
    if (operation.type == OperationType::kListCommittedOffsets) {
      const bool has_key = result.offsets.has_value() && result.offsets->contains(key);
      if (lists_lower_offsets_) return has_key ? SkippedFrom(key, result.offsets->at(key)) : "";
      return log.Listed(before, has_key ? std::optional(result.offsets->at(key)) : std::nullopt);
    }
    std::vector<OffsetLog::Entry> entries;
    if (result.msgs.has_value() && result.msgs->contains(key)) {
      for (const auto& [place, msg] : result.msgs->at(key))
        entries.emplace_back(place, std::to_string(msg));
    }
    return log.Polled(before, offset, entries);
  }

  // A consumer that begins at the listed offset must skip no message behind the highest commit.
  std::string SkippedFrom(const std::string& key, std::int64_t listed) const {
    const std::optional<std::int64_t> skipped = logs_.at(key).TakenBelow(listed);
    const auto highest = highest_commits_.find(key);
    if (!skipped.has_value() || (highest != highest_commits_.end() && *skipped <= highest->second))
      return "";
    return absl::StrCat("a consumer would begin at offset ", listed,
                        ", but nobody has committed offset ", *skipped, " or a later one");
  }

  bool real_time_;
  bool lists_lower_offsets_;
  Offsets highest_commits_;  // with or without an answer
  std::map<std::string, OffsetLog> logs_;
  std::map<std::uint32_t, std::map<std::string, OffsetLog::Known>> before_;  // by serial and key
};

// A client cannot tell when its lease began, only that it was after it asked. So a grant excludes
// others until a lease after its invocation, unless its client asks again or somebody releases it.
class Leases {
 public:
  explicit Leases(Duration lease) : lease_(lease) {}

  void Invoke(const Asked& asked) {
    if (asked.operation.type == OperationType::kAcquire)
      latest_[asked.call.client] = {asked.serial};
    // A later grant to the same client may have replaced the one that it knows of.
    if (asked.operation.type == OperationType::kRelease)
      released_ = std::max(released_, asked.operation.token);
  }
  // Returns how the grant overlaps another, or "". Answers may overtake each other.
  std::string Granted(const Asked& asked, const Moment& at, std::int64_t token) {
    if (lease_ == Duration() || !at.time_passes) return "";
    const auto grant = grants_.insert({token, {asked.call.client, asked.at.now, at.now}}).first;
    for (const auto& [client, latest] : latest_) {
      if (!latest.token.has_value() || *latest.token > token) continue;
      if (std::string why = Overlap(*grants_.find(*latest.token), *grant); !why.empty()) return why;
    }
    Latest& own = latest_[asked.call.client];
    if (own.serial != asked.serial) return "";
    own.token = token;
    for (auto later = std::next(grant); later != grants_.end(); ++later) {
      if (std::string why = Overlap(*grant, *later); !why.empty()) return why;
    }
    return "";
  }

 private:
  struct Grant {
    NodeId client;
    Time asked;
    Time answered;
  };
  using Grants = std::map<std::int64_t, Grant>;  // by token
  struct Latest {
    std::uint32_t serial = 0;
    std::optional<std::int64_t> token = {};
  };

  std::string Overlap(const Grants::value_type& earlier, const Grants::value_type& later) const {
    const auto& [token, held] = earlier;
    const Grant& next = later.second;
    if (held.client == next.client || released_ >= token || next.answered >= held.asked + lease_)
      return "";
    return absl::StrCat(next.client.ToString(), " had the token ", later.first, " at ",
                        ShowMilliseconds(next.answered), ", but the lease of ",
                        held.client.ToString(), " with the token ", token, " lasts at least until ",
                        ShowMilliseconds(held.asked + lease_));
  }

  Duration lease_;
  Grants grants_;
  std::map<NodeId, Latest> latest_;       // by client: its latest acquire
  std::optional<std::int64_t> released_;  // the highest token that anybody has tried to release
};

class LockRule final : public Cloneable<LockRule> {
 public:
  explicit LockRule(Duration lease) : leases_(lease) {}

  Found Invoke(const Asked& asked) override {
    before_[asked.serial] = lock_.known();
    leases_.Invoke(asked);
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    const FencedLock::Known before = before_.extract(asked.serial).mapped();
    const Operation& operation = asked.operation;
    if (result.outcome != Outcome::kOk || operation.type == OperationType::kRelease)
      return std::nullopt;
    if (operation.token.has_value()) {
      return WrongIfAny(asked, at, result, lock_.Accepted(before, *operation.token),
                        {"stale-write", "accepts a stale write"});
    }
    const std::int64_t token = result.value.value_or(0);
    if (Found found = WrongIfAny(asked, at, result, lock_.Granted(before, token))) return found;
    return WrongIfAny(asked, at, result, leases_.Granted(asked, at, token),
                      {"two-holders", "makes two clients hold the lock"});
  }
  Found Abandon(const Asked& asked, const Moment&, bool) override {
    before_.erase(asked.serial);
    return std::nullopt;
  }

 private:
  FencedLock lock_;
  Leases leases_;
  std::map<std::uint32_t, FencedLock::Known> before_;  // by serial
};

}  // namespace

std::unique_ptr<Rule> NewSetRule() {
  return std::make_unique<SetRule>();
}
std::unique_ptr<Rule> NewIdsRule() {
  return std::make_unique<IdsRule>();
}
std::unique_ptr<Rule> NewEchoRule() {
  return std::make_unique<EchoRule>();
}
std::unique_ptr<Rule> NewLogRule(const WorkloadSpec& workload) {
  return std::make_unique<LogRule>(workload);
}
std::unique_ptr<Rule> NewLockRule(Duration lease) {
  return std::make_unique<LockRule>(lease);
}

}  // namespace stampede::harness
