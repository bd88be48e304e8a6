// The store of the table test, as pure steps.
#ifndef STAMPEDE_TESTS_WAYS_PURE_STORE_H_
#define STAMPEDE_TESTS_WAYS_PURE_STORE_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/harness/protocol.h"
#include "tests/ways/store.h"

namespace stampede::ways {

struct PureStore : harness::WithWorkload<PureStore>, NeedsAll {
  static constexpr std::string_view kName = "pure";
  static constexpr harness::WorkloadSpec kWorkload = kStoreWorkload;
  using Defect = ways::Defect;
  using Request = harness::Request;
  using Reply = harness::Reply;
  using Outcome = harness::Outcome;
  using Now = StepContext<PureStore>;
  using Out = Effects<PureStore>;

  struct Forward {
    std::uint64_t version = 0;
    std::string key;
    std::int64_t value = 0;
    STAMPEDE_FIELDS(Forward, version, key, value)
  };
  struct Ack {
    std::uint64_t version = 0;
    STAMPEDE_FIELDS(Ack, version)
  };
  using Message = std::variant<Request, Reply, Forward, Ack>;
  enum class Timer : std::uint8_t { kResend, kAskAgain };
  friend constexpr auto EnumNames(Timer) { return Names("resend", "ask-again"); }

  struct Durable {
    std::uint64_t version = 0;
    std::map<std::string, std::int64_t> data;
    std::map<std::uint16_t, Reply> latest;  // by client
    STAMPEDE_FIELDS(Durable, version, data, latest)
  };
  struct Change {
    Request request;
    bool has_compared = false;
    STAMPEDE_FIELDS(Change, request, has_compared)
  };
  struct Replica {
    Durable stored;
    std::vector<Change> queue;  // the first is under way
    ReplicaSet missing;         // the backups that have yet to acknowledge it
    bool has_restarted = false;
    LocalTime changed_at;
    int changes = 0;
    int resends = 0;
    STAMPEDE_FIELDS(Replica, stored, queue, missing, has_restarted, changed_at, changes, resends)
  };

  static void OnStart(const Now& now, Replica& self, const Boot<PureStore>& boot, Out&) {
    self.has_restarted = boot.incarnation > 0;
    self.changed_at = now.now;
    self.stored = boot.disk;
  }

  static void OnMessage(const Now& now, Replica& self, NodeId from, const Request& request,
                        Out& out) {
    const bool reads = request.operation.ReadsOnly();
    if (now.self.index() != 0 && !(reads && now.config.defect == Defect::kBackupsServeReads))
      return out.Send(from, Reply{request.number, {Outcome::kTemporarilyUnavailable}});
    if (reads) return out.Send(from, Reply{request.number, Read(now, self, request.operation)});
    if (now.config.defect == Defect::kKeyStuck && self.has_restarted &&
        request.operation.key == "k2")
      return;
    for (const Change& change : self.queue) {
      if (change.request == request) return;
    }
    Change change{request};
    if (now.config.defect == Defect::kCasRaces && !self.queue.empty() &&
        self.queue[0].request.operation.from.has_value())
      change.has_compared = !Differs(now, self, change);
    self.queue.push_back(std::move(change));
    GoOn(now, self, out);
  }

  static void OnMessage(const Now& now, Replica& self, NodeId from, const Forward& forward,
                        Out& out) {
    const Durable before = self.stored;
    if (forward.version >= self.stored.version) Apply(self, forward);
    if (self.stored != before) {
      Write(now, self, out);
      out.Sync({});
    }
    out.Send(from, Ack{forward.version});
  }

  static void OnMessage(const Now& now, Replica& self, NodeId from, const Ack& ack, Out& out) {
    if (self.missing.empty() || ack.version != self.stored.version + 1) return;
    self.missing.Remove(from);
    if (self.missing.empty()) Finish(now, self, Outcome::kOk, out);
    GoOn(now, self, out);
  }

  static void OnTimer(const Now& now, Replica& self, Timer, Out& out) {
    if (self.missing.empty()) return;
    if (now.config.defect == Defect::kGivesUp && ++self.resends > kMostResends) return;
    for (const NodeId backup : self.missing) out.Send(backup, ForwardOf(self));
    out.SetTimer(Timer::kResend, kResendAfter);
  }

 private:
  static harness::Result Read(const Now& now, const Replica& self, const Operation& read) {
    if (now.config.defect == Defect::kReadsUncommitted && !self.queue.empty() &&
        ForwardOf(self).key == read.key)
      return {.value = ForwardOf(self).value};
    const auto found = self.stored.data.find(*read.key);
    if (found == self.stored.data.end() ||
        (now.config.defect == Defect::kLosesZero && found->second == 0) ||
        (now.config.defect == Defect::kExpires && now.now > self.changed_at + kExpiresAfter))
      return {Outcome::kKeyDoesNotExist};
    return {.value = found->second};
  }

  static bool Differs(const Now& now, const Replica& self, const Change& change) {
    const Operation& cas = change.request.operation;
    if (!cas.from.has_value() || change.has_compared ||
        now.config.defect == Defect::kCasSkipsCompare)
      return false;
    const auto found = self.stored.data.find(*cas.key);
    return found == self.stored.data.end() || found->second != *cas.from;
  }

  static Forward ForwardOf(const Replica& self) {
    const Operation& operation = self.queue[0].request.operation;
    return {self.stored.version + 1, *operation.key, *operation.Written()};
  }

  static void Apply(Replica& self, const Forward& forward) {
    self.stored.version = forward.version;
    self.stored.data[forward.key] = forward.value;
  }

  static void Write(const Now& now, const Replica& self, Out& out) {
    Durable kept = self.stored;
    if (now.config.defect == Defect::kForgetsClients) kept.latest.clear();
    out.Write(std::move(kept));
  }

  // Works off the queue until a change must wait for the backups.
  static void GoOn(const Now& now, Replica& self, Out& out) {
    while (!self.queue.empty() && self.missing.empty()) {
      const Request& request = self.queue[0].request;
      const Reply& latest = self.stored.latest[request.client];
      if (request.number <= latest.number && now.config.defect != Defect::kExecutesRepeats) {
        out.Send(NodeId::Client(request.client), latest);
        self.queue.erase(self.queue.begin());
      } else if (Differs(now, self, self.queue[0])) {
        Finish(now, self, Outcome::kPreconditionFailed, out);
      } else if (now.replicas == 1) {
        Finish(now, self, Outcome::kOk, out);
      } else {
        self.missing = now.all_replicas() - ReplicaSet::First(1);
        OnTimer(now, self, Timer::kResend, out);
        if (now.config.defect == Defect::kNeverResends) out.CancelTimer(Timer::kResend);
      }
    }
  }

  static void Finish(const Now& now, Replica& self, Outcome outcome, Out& out) {
    const bool is_lost = now.config.defect == Defect::kWraps && ++self.changes > kMostChanges;
    if (outcome == Outcome::kOk && !is_lost) Apply(self, ForwardOf(self));
    self.changed_at = now.now;
    self.resends = 0;
    const Request request = self.queue[0].request;
    self.queue.erase(self.queue.begin());
    const Reply& reply = self.stored.latest[request.client] = {request.number, {outcome}};
    const bool is_early = now.config.defect == Defect::kAnswersBeforeSync;
    Write(now, self, out);
    if (!is_early) out.Sync({});
    out.Send(NodeId::Client(request.client), reply);
    if (is_early) out.Sync({});
  }
};

}  // namespace stampede::ways

#endif  // STAMPEDE_TESTS_WAYS_PURE_STORE_H_
