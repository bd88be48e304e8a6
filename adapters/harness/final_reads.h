// Final reads show whether an eventually consistent system has converged.
//
// A client does not know that the run has healed, but it notices that no more operations come. An
// idle client therefore reads all that each server holds, round after round, with growing pauses.
// The judge ends the run after the first round that is complete and agrees. These reads are no
// operations of the workload, so a scenario needs no step for them.
#ifndef STAMPEDE_HARNESS_FINAL_READS_H_
#define STAMPEDE_HARNESS_FINAL_READS_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <variant>

#include "absl/functional/function_ref.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/harness/client.h"
#include "stampede/harness/operation.h"
#include "stampede/harness/workload.h"

namespace stampede::harness {

constexpr bool HasFinalReads(const WorkloadSpec& workload) {
  return workload.promise == Promise::kEventual && workload.kind != WorkloadKind::kNone &&
         workload.kind != WorkloadKind::kUniqueIds && workload.kind != WorkloadKind::kOwn;
}

// A part of a client's state. It says which request is next; the client sends it. At most one
// request ends in a step, and at most one begins.
struct FinalReads {
  struct Request {
    NodeId node;
    Operation operation;
    STAMPEDE_FIELDS(Request, node, operation)
  };

  // Whether the node is among the servers of the operation.
  using IsServed = absl::FunctionRef<bool(const Request&)>;
  static bool AllAreServed(const Request&) { return true; }

  // The client is invoked. That ends a round that is under way.
  void Interrupt(const Operation& invoked);
  // The client has been idle for Patience(). Opens the first request of a round.
  void Begin(WorkloadKind workload, ReplicaSet servers);
  // Closes the open request with the node's reply, or with kTimeout. Opens the next one, unless the
  // round is over.
  void End(WorkloadKind workload, ReplicaSet servers, const Result& result);
  // How long the client waits for a reply, or before a round. `usual` is that for an operation.
  Duration Patience(Duration usual) const;

  std::optional<Request> open;
  std::uint64_t asked = 0;     // requests so far, with the open one
  Result latest;               // of the request that was closed last
  std::uint32_t rounds = 0;    // begun since the client's latest operation
  std::uint32_t dequeues = 0;  // at this node in this round
  std::set<std::string> keys;  // the drawn ones, and those of the client's operations
  STAMPEDE_FIELDS(FinalReads, open, asked, latest, rounds, dequeues, keys)
};

// The Client of a protocol that has a workload of the harness.
struct WorkloadClient : Client<Operation> {
  bool makes_final_read() const { return final_reads.open.has_value(); }
  // Both ask for the next final read, or else wait for the next round. `usual` is the patience for
  // an operation. REQUIRES: !waits.
  Move ReadOn(Duration usual);
  // The open final read has ended with `result`. If none is open, the pause has ended.
  Move ReadOn(WorkloadKind workload, ReplicaSet servers, Duration usual,
              const Result& result = {Outcome::kTimeout},
              FinalReads::IsServed is_served = FinalReads::AllAreServed);

  FinalReads final_reads;
  STAMPEDE_FIELDS(WorkloadClient, number, waits, operation, reads, pauses, failed, timeouts, asked,
                  refused, answered, built_in, final_reads)
};

// StepClient of client.h, with final reads if the workload has them.
template <class P, class Carrier>
void StepClient(const WorkloadSpec& workload, const ClientSettings& settings,
                const Carrier& carrier, const Context<P>& context, WorkloadClient& self,
                const Input<P>& input, Effects<P>& out,
                FinalReads::IsServed is_served = FinalReads::AllAreServed) {
  if (!HasFinalReads(workload)) return StepClient(settings, carrier, context, self, input, out);
  const auto follow = [&](const Move& move) {
    for (const NodeId node : move.asks) out.Send(node, carrier.RequestOf(self));
    out.SetTimer(carrier.TimerOf(*move.sets), move.delay);
  };
  const auto* invoke = std::get_if<Invoke<P>>(&input.event);
  if (invoke != nullptr) {
    out.CancelTimer(carrier.TimerOf(self.makes_final_read() ? Wait::kReply : Wait::kPause));
    self.final_reads.Interrupt(invoke->operation);
  }
  if (invoke != nullptr || self.waits || std::holds_alternative<Boot<P>>(input.event)) {
    // Final reads use up numbers of requests, so those of operations will not do.
    ClientSettings counting = settings;
    counting.numbers_restarts = true;
    const bool waited = self.waits;
    StepClient(counting, carrier, context, self, input, out);
    if (waited && !self.waits) follow(self.ReadOn(settings.patience));
    return;
  }

  self.failed = false;
  if (const auto* receive = std::get_if<Receive<P>>(&input.event)) {
    const std::optional<Heard<Result>> heard = carrier.ReplyIn(receive->message);
    if (!heard.has_value() || !self.makes_final_read() || heard->number != self.number) return;
    const Result refusal{heard->is_in_doubt ? Outcome::kTimeout : Outcome::kAbort};
    const Move move = self.ReadOn(workload.kind, settings.servers, settings.patience,
                                  heard->answer != nullptr ? *heard->answer : refusal, is_served);
    if (move.asks.empty()) out.CancelTimer(carrier.TimerOf(Wait::kReply));
    follow(move);
  } else if (std::holds_alternative<Expire<P>>(input.event)) {
    follow(self.ReadOn(workload.kind, settings.servers, settings.patience, {Outcome::kTimeout},
                       is_served));
  }
}

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_FINAL_READS_H_
