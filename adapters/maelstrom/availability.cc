#include "stampede/maelstrom/availability.h"

#include <algorithm>

#include "stampede/maelstrom/options.h"

namespace stampede::maelstrom {
namespace {

// Only these can show a lost update, and a store could abort them all.
constexpr char kMixedTxn[] = "read-write-txn";

std::string KindOf(const harness::Operation& operation) {
  const bool is_mixed = operation.txn.has_value() && !operation.ReadsOnly() &&
                        std::ranges::any_of(*operation.txn, &harness::TxnStep::reads);
  return is_mixed ? kMixedTxn : std::string(EnumName(operation.type));
}

}  // namespace

void Availability::Start(const Cluster<Maelstrom>& cluster) {
  *this = {};
  is_total_ = cluster.config.availability == Maelstrom::Available::kTotal;
}

std::optional<Violation> Availability::After(const Observation<Maelstrom>& seen,
                                             const GhostState<Maelstrom>&) {
  const bool all_serve = seen.up == seen.all_replicas() &&
                         std::ranges::all_of(seen.summaries, &ReplicaSummary::serving);
  for (auto& [client, request] : open_) request.is_excused |= !all_serve;
  if (!seen.node.is_client()) return std::nullopt;
  if (std::holds_alternative<Boot<Maelstrom>>(seen.input.event)) open_.erase(seen.node);

  const harness::Operation& operation = seen.client().operation;
  for (const auto& item : seen.effects.items()) {
    // Final reads are left to `convergence`.
    const bool asks = item.kind == EffectKind::kSend && seen.client().waits;
    if (!asks && item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) continue;
    const auto ended = open_.extract(seen.node);
    if (asks) open_[seen.node] = {item.to, !all_serve};
    if (ended.empty()) continue;
    const Request& request = ended.mapped();
    if (item.kind == EffectKind::kReturn) {
      ++nodes_[request.node].successes;
      if (seen.effects.result(item).outcome == harness::Outcome::kOk)
        ++kinds_[KindOf(operation)].successes;
    } else if (!request.is_excused) {
      ++nodes_[request.node].misses;
      if (!asks) ++kinds_[KindOf(operation)].misses;
      if (!is_total_) continue;
      return Violated(kInfo, seen, request.node.ToString() + " has not served a request",
                      {seen.node.ToString() + " got an error, or no reply in time, for " +
                       operation.ToString()});
    }
  }
  return std::nullopt;
}

void Availability::CountSuccesses(internal::JudgedSink sink) const {
  const auto report = [sink](const std::string& name, const auto& tallies, const auto& key,
                             bool is_required) {
    // A short hunt may lack a success by chance.
    constexpr std::uint64_t kFewMisses = 5;
    const Tally tally = tallies.contains(key) ? tallies.at(key) : Tally();
    sink({name, "successes", tally.successes, tally.successes > 0 || tally.misses >= kFewMisses,
          is_required});
  };
  const auto report_kind = [&](const std::string& kind) {
    report("successful-" + kind, kinds_, kind, /*is_required=*/true);
  };
  const harness::WorkloadKind workload = Maelstrom::Harness().kind;
  for (const harness::OperationType type : TypesOf(workload))
    report_kind(std::string(EnumName(type)));
  if (HasTransactions(workload)) report_kind(kMixedTxn);
  // A store may have backups that serve nobody.
  const bool all_must_serve =
      workload == harness::WorkloadKind::kEcho || workload == harness::WorkloadKind::kUniqueIds;
  for (const NodeId node : ReplicaSet::First(TheOptions().node_count))
    report("answers-of-" + node.ToString(), nodes_, node, all_must_serve);
}

}  // namespace stampede::maelstrom
