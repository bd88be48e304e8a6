// The store of the table test, as a hosted object.
#ifndef STAMPEDE_TESTS_WAYS_HOSTED_STORE_H_
#define STAMPEDE_TESTS_WAYS_HOSTED_STORE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/hosted/hosted.h"
#include "stampede/hosted/text.h"
#include "tests/ways/store.h"

namespace stampede::ways {

class StoreObject {
 public:
  static constexpr std::string_view kName = "hosted";
  static constexpr harness::WorkloadSpec kWorkload = kStoreWorkload;
  static constexpr auto kMessages = Names("Forward", "Ack");
  using Defect = ways::Defect;

  explicit StoreObject(hosted::Env& env) : env_(env) {
    for (const std::string& record : log_.Records()) Apply(record);
  }

  void OnRequest(const hosted::Request& request, const harness::Operation& operation) {
    const bool reads = operation.ReadsOnly();
    if (env_.self() != 0 && !(reads && env_.IsPlanted(Defect::kBackupsServeReads)))
      return env_.Answer(request, harness::Result{Outcome::kTemporarilyUnavailable});
    if (reads) return env_.Answer(request, Read(*operation.key));
    if (env_.IsPlanted(Defect::kKeyStuck) && env_.incarnation() > 0 && operation.key == "k2")
      return;
    for (const Change& one : queue_) {
      if (one.request.client == request.client && one.request.number == request.number) return;
    }
    Change change{request, operation};
    if (env_.IsPlanted(Defect::kCasRaces) && !queue_.empty() && queue_[0].operation.from)
      change.has_compared = !Differs(change);
    queue_.push_back(std::move(change));
    GoOn();
  }

  void OnMessage(const hosted::Message& message) {
    std::uint64_t version = 0;
    hosted::Unpack(message.bytes, version);
    if (message.name == "Forward") {
      if (version >= version_ && (log_.empty() || log_.At(log_.last()) != message.bytes)) {
        Store(std::string(message.bytes));
        env_.SyncNow();
      }
      env_.Send(0, "Ack", hosted::Pack(version));
    } else if (version == version_ + 1 && missing_.erase(message.from) > 0 && missing_.empty()) {
      env_.CancelTimer(resend_);
      Finish(Outcome::kOk);
      GoOn();
    }
  }

 private:
  using Outcome = harness::Outcome;
  struct Change {
    hosted::Request request;
    harness::Operation operation;
    bool has_compared = false;
  };
  struct Latest {
    std::uint64_t number = 0;
    Outcome outcome = Outcome::kOk;
  };

  harness::Result Read(const std::string& key) const {
    if (env_.IsPlanted(Defect::kReadsUncommitted) && !queue_.empty() &&
        queue_[0].operation.key == key)
      return {.value = queue_[0].operation.Written()};
    if (!data_.contains(key) || (env_.IsPlanted(Defect::kLosesZero) && data_.at(key) == 0) ||
        (env_.IsPlanted(Defect::kExpires) && env_.Now() > changed_at_ + kExpiresAfter))
      return {Outcome::kKeyDoesNotExist};
    return {.value = data_.at(key)};
  }

  bool Differs(const Change& change) const {
    const harness::Operation& cas = change.operation;
    return cas.from.has_value() && !change.has_compared &&
           !env_.IsPlanted(Defect::kCasSkipsCompare) &&
           (!data_.contains(*cas.key) || data_.at(*cas.key) != *cas.from);
  }

  // Of the change that is under way.
  std::string RecordOf(Outcome outcome) const {
    const auto& [request, operation, has_compared] = queue_[0];
    const bool forgets = env_.IsPlanted(Defect::kForgetsClients);
    return hosted::Pack(version_ + 1, *operation.key, *operation.Written(), request.client,
                        forgets ? 0 : request.number, outcome);
  }
  void Apply(std::string_view record) {
    std::string key;
    std::int64_t value = 0;
    std::uint16_t client = 0;
    Latest latest;
    hosted::Unpack(record, version_, key, value, client, latest.number, latest.outcome);
    if (latest.outcome == Outcome::kOk) data_[key] = value;
    latest_[client] = latest;
  }
  void Store(std::string record) {
    Apply(record);
    log_.Append(std::move(record));
  }

  void Forward() {
    if (env_.IsPlanted(Defect::kGivesUp) && ++resends_ > kMostResends) return;
    for (const std::uint16_t backup : missing_)
      env_.Send(backup, "Forward", RecordOf(Outcome::kOk));
    if (!env_.IsPlanted(Defect::kNeverResends))
      resend_ = env_.SetTimer(kResendAfter, [this] { Forward(); });
  }

  // Works off the queue until a change must wait for the backups.
  void GoOn() {
    while (!queue_.empty() && missing_.empty()) {
      const hosted::Request request = queue_[0].request;
      const Latest latest = latest_[request.client];
      if (request.number <= latest.number && !env_.IsPlanted(Defect::kExecutesRepeats)) {
        env_.Answer({request.client, latest.number}, harness::Result{latest.outcome});
        queue_.pop_front();
      } else if (Differs(queue_[0])) {
        Finish(Outcome::kPreconditionFailed);
      } else {
        for (std::uint16_t backup = 1; backup < env_.nodes(); ++backup) missing_.insert(backup);
        missing_.empty() ? Finish(Outcome::kOk) : Forward();
      }
    }
  }

  void Finish(Outcome outcome) {
    const hosted::Request request = queue_[0].request;
    const bool is_lost = env_.IsPlanted(Defect::kWraps) && ++changes_ > kMostChanges;
    Store(RecordOf(is_lost ? Outcome::kPreconditionFailed : outcome));
    changed_at_ = env_.Now();
    resends_ = 0;
    latest_[request.client].number = request.number;
    queue_.pop_front();
    const bool is_early = env_.IsPlanted(Defect::kAnswersBeforeSync);
    if (!is_early) env_.SyncNow();
    env_.Answer(request, harness::Result{outcome});
    if (is_early) env_.SyncNow();
  }

  hosted::Env& env_;
  hosted::File& log_ = env_.OpenFile("log");
  std::uint64_t version_ = 0;
  std::map<std::string, std::int64_t> data_;
  std::map<std::uint16_t, Latest> latest_;  // by client
  std::deque<Change> queue_;                // the first is under way
  std::set<std::uint16_t> missing_;         // the backups that have yet to acknowledge it
  hosted::Env::TimerId resend_;
  LocalTime changed_at_ = env_.Now();
  int changes_ = 0;
  int resends_ = 0;
};

struct HostedStore : Hosted<StoreObject, HostedStore>, NeedsAll {};

}  // namespace stampede::ways

#endif  // STAMPEDE_TESTS_WAYS_HOSTED_STORE_H_
