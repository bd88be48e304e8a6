// A transaction is several steps of its client: figure 6 of the paper, with all prewrites at once.
#include "percolator.h"

namespace {

using P = Percolator;
using stampede::harness::TxnStep;

struct Coordinator {
  const stampede::Context<P>& context;
  P::Client& self;
  stampede::Effects<P>& out;

  const std::string& primary() const { return self.appends.begin()->first; }

  // Sends all that has no answer yet.
  void Ask() const {
    if (self.phase == P::Phase::kStarts || self.phase == P::Phase::kTimesCommit)
      out.Send(stampede::NodeId::Replica(0), P::AskTime{self.question});
    if (self.phase == P::Phase::kCommits)
      out.Send(P::ShardOf(context, primary()), P::Finish{self.start, primary(), self.commit});
    for (const std::string& key : self.waits_for) {
      const stampede::NodeId shard = P::ShardOf(context, key);
      self.phase == P::Phase::kReads
          ? out.Send(shard, P::Get{self.start, key})
          : out.Send(shard, P::Prewrite{self.start, key, primary(), self.appends[key]});
    }
    out.SetTimer(P::Timer::kRetry, stampede::Milliseconds(20));
  }

  // Goes to the next phase that has something to wait for.
  void GoOn() const {
    self.phase = static_cast<P::Phase>(static_cast<int>(self.phase) + 1);
    for (const TxnStep& step : self.txn) {
      if (self.phase == (step.reads() ? P::Phase::kReads : P::Phase::kLocks))
        self.waits_for.insert(step.key);
    }
    if (self.phase == P::Phase::kReads && self.waits_for.empty()) return GoOn();
    if (self.phase == P::Phase::kLocks && self.waits_for.empty()) return End(true);
    if (self.phase == P::Phase::kTimesCommit) ++self.question;
    Ask();
  }

  // If a Finish gets lost, whoever meets the lock has it resolved.
  void End(bool committed) const {
    for (const auto& [key, appends] : self.appends) {
      if (self.phase == P::Phase::kCommits && key == primary()) continue;
      out.Send(P::ShardOf(context, key), P::Finish{self.start, key, committed ? self.commit : 0});
    }
    out.CancelTimer(P::Timer::kRetry);
    out.Return(committed ? P::Result{.txn = self.txn}
                         : P::Result{stampede::harness::Outcome::kAbort});
    self = {};
  }

  void Begin(const stampede::Invoke<P>& invoke) const {
    self.question = 2 * invoke.number.value();
    self.txn = invoke.operation.txn.value_or(stampede::harness::Txn());
    for (TxnStep& step : self.txn) {
      if (!step.reads()) self.appends[step.key].push_back(step.value.value_or(0));
      if (step.reads() && self.appends.contains(step.key)) step.list = self.appends[step.key];
    }
    GoOn();
  }

  void operator()(const P::Time& time) const {
    const bool starts = self.phase == P::Phase::kStarts;
    if (time.question != self.question || (!starts && self.phase != P::Phase::kTimesCommit)) return;
    (starts ? self.start : self.commit) = time.now;
    GoOn();
  }
  void operator()(const P::Got& got) const {
    if (self.phase != P::Phase::kReads || got.start != self.start ||
        self.waits_for.erase(got.key) == 0)
      return;
    for (TxnStep& step : self.txn) {
      if (step.reads() && step.key == got.key)
        step.list.insert(step.list.begin(), got.list.begin(), got.list.end());
    }
    if (self.waits_for.empty()) GoOn();
  }
  void operator()(const P::Prewritten& answer) const {
    if (self.phase != P::Phase::kLocks || answer.start != self.start) return;
    if (!answer.ok) return End(false);
    self.waits_for.erase(answer.key);
    if (self.waits_for.empty()) GoOn();
  }
  void operator()(const P::Finished& answer) const {
    if (self.phase != P::Phase::kCommits || answer.start != self.start) return;
    End(answer.committed || context.config.defect == P::Defect::kCommitsAfterRollback);
  }
  void operator()(const auto& /*request for a server*/) const {}
};

}  // namespace

void P::Step(const stampede::Context<P>& context, Client& self, const stampede::Input<P>& input,
             stampede::Effects<P>& out) {
  const Coordinator coordinator{context, self, out};
  if (const auto* invoke = std::get_if<stampede::Invoke<P>>(&input.event))
    coordinator.Begin(*invoke);
  if (std::holds_alternative<stampede::Expire<P>>(input.event)) coordinator.Ask();
  if (const auto* receive = std::get_if<stampede::Receive<P>>(&input.event))
    std::visit(coordinator, receive->message);
}
