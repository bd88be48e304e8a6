// Objects whose answers name their own place in the order: ids, offsets and tokens. The system
// chooses those, so a model with a step cannot predict them, but no search is needed either.
//
// Each class takes the events of one object as they happen, in logarithmic time for each value.
// A function that takes an answer returns why no order explains it, or "" if one does.
#ifndef STAMPEDE_HISTORIES_MODELS_DIRECT_RULES_H_
#define STAMPEDE_HISTORIES_MODELS_DIRECT_RULES_H_

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>

namespace stampede::linearizability {

// Gives ids, of which no two are equal.
class UniqueIds {
 public:
  // `to` describes the operation that got the id.
  std::string Given(const std::string& id, std::string to = "");

 private:
  std::map<std::string, std::string> given_;
};

// A log like Kafka's. A send puts its message behind all others, at an offset that may leave a gap.
// A poll returns the first few messages from an offset on, and none only if there is none. The
// committed offset is the highest that has been committed.
class OffsetLog {
 public:
  using Entry = std::pair<std::int64_t, std::string>;  // an offset and its message
  // What answers had shown when an operation was invoked.
  struct Known {
    std::optional<std::int64_t> offset;  // the highest
    std::optional<std::int64_t> committed;
  };

  // Without `real_time` an answer may be stale, and a send may fill a gap that no poll has passed.
  explicit OffsetLog(bool real_time = true) : real_time_(real_time) {}

  Known known() const { return known_; }
  void Sending(const std::string& message);
  std::string Sent(const Known& before, const Entry& entry);
  std::string Polled(const Known& before, std::int64_t from, std::span<const Entry> entries);
  void Committing(std::int64_t offset);
  void Committed(std::int64_t offset);
  std::string Listed(const Known& before, std::optional<std::int64_t> offset);

  // The highest offset below `offset` that is known to hold a message.
  std::optional<std::int64_t> TakenBelow(std::int64_t offset) const {
    const auto next = places_.lower_bound(offset);
    return next == places_.begin() ? std::nullopt : std::optional(std::prev(next)->first);
  }

  // False once a message was sent twice. A violation may then be missed.
  bool is_exact() const { return is_exact_; }

 private:
  struct Place {
    std::string message;
    std::int64_t empty_from = 0;  // polls have shown that nothing lies from there up to this place
    bool is_acknowledged = false;
  };
  struct Sends {
    std::optional<std::int64_t> behind;  // known_.offset at the first
    int without_place = 0;
    std::int64_t place = 0;  // the latest
  };

  std::string Learn(const Entry& entry);

  bool real_time_;
  bool is_exact_ = true;
  Known known_;
  std::map<std::int64_t, Place> places_;
  std::map<std::string, Sends> sends_;
  // By offset: known_.committed when it was first to be committed.
  std::map<std::int64_t, std::optional<std::int64_t>> commits_;
};

// A lock whose leases may end at any moment, and a resource that its tokens protect. So any acquire
// may be granted or refused, and any write refused. Each grant has a higher token than those before
// it. The resource accepts no write with a lower token than one that it has accepted.
class FencedLock {
 public:
  // The highest tokens that answers had shown when an operation was invoked.
  struct Known {
    std::optional<std::int64_t> granted;
    std::optional<std::int64_t> accepted;
  };

  Known known() const { return known_; }
  std::string Granted(const Known& before, std::int64_t token);
  std::string Accepted(const Known& before, std::int64_t token);

 private:
  Known known_;
  std::set<std::int64_t> tokens_;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_MODELS_DIRECT_RULES_H_
