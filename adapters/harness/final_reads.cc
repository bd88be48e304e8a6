#include "stampede/harness/final_reads.h"

#include <algorithm>
#include <cstddef>
#include <limits>
#include <utility>

namespace stampede::harness {
namespace {

// A queue that gives the same element for ever must not hold up the round.
constexpr std::uint32_t kMostDequeuesInARow = 64;

Operation PollFrom(const std::string& key, std::int64_t offset) {
  return {.type = OperationType::kPoll, .offsets = Offsets{{key, offset}}};
}

Operation FirstReadOf(WorkloadKind workload, const std::string& key) {
  if (workload == WorkloadKind::kKafka) return PollFrom(key, 0);
  if (workload == WorkloadKind::kKv) return {.type = OperationType::kRead, .key = key};
  return {workload == WorkloadKind::kQueue ? OperationType::kDequeue : OperationType::kRead};
}

// The next request to the same node. A log is polled to its end, and then asked what is committed.
std::optional<Operation> ReadAfter(WorkloadKind workload, const FinalReads& reads,
                                   const Operation& done) {
  if (!IsAnswer(reads.latest.outcome)) return std::nullopt;
  if (done.type == OperationType::kDequeue) {
    if (!reads.latest.value.has_value() || reads.dequeues >= kMostDequeuesInARow)
      return std::nullopt;
    return done;
  }
  if (done.offsets.has_value()) {
    const auto& [key, from] = *done.offsets->begin();
    if (reads.latest.msgs.has_value() && reads.latest.msgs->contains(key)) {
      const auto& log = reads.latest.msgs->at(key);
      if (!log.empty() && log.back().first >= from &&
          log.back().first < std::numeric_limits<std::int64_t>::max())
        return PollFrom(key, log.back().first + 1);
    }
    return Operation{.type = OperationType::kListCommittedOffsets, .keys = std::vector{key}};
  }
  const auto key = done.keys.has_value() ? done.keys->front() : done.key;
  const auto next = key.has_value() ? reads.keys.upper_bound(*key) : reads.keys.end();
  if (next == reads.keys.end()) return std::nullopt;
  return FirstReadOf(workload, *next);
}

void TurnToNode(WorkloadKind workload, ReplicaSet left, FinalReads& reads) {
  reads.dequeues = 0;
  reads.open.reset();
  if (left.empty()) return;
  reads.open = {*left.begin(), FirstReadOf(workload, *reads.keys.begin())};
  ++reads.asked;
}

}  // namespace

void FinalReads::Interrupt(const Operation& invoked) {
  if (open.has_value()) latest = {Outcome::kTimeout};
  open.reset();
  rounds = 0;
  if (invoked.key.has_value()) keys.insert(*invoked.key);
  for (const auto& [key, offset] : invoked.offsets.value_or(Offsets())) keys.insert(key);
}

void FinalReads::Begin(WorkloadKind workload, ReplicaSet servers) {
  ++rounds;
  for (const std::string_view key : kDrawnKeys) keys.emplace(key);
  TurnToNode(workload, servers, *this);
}

void FinalReads::End(WorkloadKind workload, ReplicaSet servers, const Result& result) {
  if (!open.has_value()) return;
  latest = result;
  ++dequeues;
  if (std::optional<Operation> next = ReadAfter(workload, *this, open->operation)) {
    open->operation = *std::move(next);
    ++asked;
    return;
  }
  TurnToNode(workload, servers - ReplicaSet::First(std::size_t{open->node.index()} + 1), *this);
}

// Rounds are rare where convergence takes long, and a slow node gets more time to answer.
Duration FinalReads::Patience(Duration usual) const {
  constexpr std::uint32_t kMostDoublings = 3;
  return usual * (std::int64_t{1} << std::min(rounds / 2, kMostDoublings));
}

Move WorkloadClient::ReadOn(Duration usual) {
  Move move{.sets = Wait::kPause, .delay = final_reads.Patience(usual)};
  if (!final_reads.open.has_value()) return move;
  ++number;
  operation = final_reads.open->operation;
  move.asks.Add(final_reads.open->node);
  move.sets = Wait::kReply;
  return move;
}

Move WorkloadClient::ReadOn(WorkloadKind workload, ReplicaSet servers, Duration usual,
                            const Result& result, FinalReads::IsServed is_served) {
  makes_final_read() ? final_reads.End(workload, servers, result)
                     : final_reads.Begin(workload, servers);
  // The judge sees nothing of a request that is skipped.
  while (final_reads.open.has_value() && !is_served(*final_reads.open)) {
    FinalReads after = final_reads;
    after.End(workload, servers, Result());
    final_reads.open = std::move(after.open);
    final_reads.asked = after.asked - 1;
  }
  return ReadOn(usual);
}

}  // namespace stampede::harness
