#include "stampede/maelstrom/availability.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "stampede/maelstrom/options.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::maelstrom {

void Availability::Start(const Cluster<Maelstrom>& cluster) {
  *this = {};
  is_total_ = cluster.config.availability == Maelstrom::Available::kTotal ||
              TheOptions().availability == 1.0;
  if (!cluster.config.has_load) return;
  share_ = TheOptions().availability.value_or(0);
  // Maelstrom's checker of `echo` wants an answer to each request.
  is_total_ |= Maelstrom::Harness().kind == harness::WorkloadKind::kEcho &&
               !TheOptions().availability.has_value();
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
    if (!seen.healed)
      ++(item.kind == EffectKind::kReturn ? until_healing_.successes : until_healing_.misses);
    if (item.kind == EffectKind::kReturn) {
      ++nodes_[request.node].successes;
    } else if (!request.is_excused) {
      ++nodes_[request.node].misses;
      if (!is_total_) continue;
      return Violated(kInfo, seen, request.node.ToString() + " has not served a request",
                      {seen.node.ToString() + " got an error, or no reply in time, for " +
                       operation.ToString()},
                      {"unserved-request", {request.node}});
    }
  }
  return std::nullopt;
}

std::optional<Violation> Availability::AtEnd(const Observation<Maelstrom>& seen,
                                             const GhostState<Maelstrom>&) const {
  const std::uint64_t all = until_healing_.successes + until_healing_.misses;
  if (is_total_ || all == 0 ||
      static_cast<double>(until_healing_.successes) / static_cast<double>(all) >= share_)
    return std::nullopt;
  return Violated(kInfo, seen, "the nodes have served too few requests",
                  {absl::StrCat(until_healing_.successes, " of ", all,
                                " were served; --availability asks for ", share_)},
                  {"too-few-served"});
}

void Availability::CountSuccesses(internal::JudgedSink sink) const {
  const harness::WorkloadKind workload = Maelstrom::Harness().kind;
  // A store may have backups that serve nobody.
  const bool all_must_serve =
      workload == harness::WorkloadKind::kEcho || workload == harness::WorkloadKind::kUniqueIds;
  for (const NodeId node : ReplicaSet::First(TheOptions().node_count)) {
    const harness::Successes tally = nodes_.contains(node) ? nodes_.at(node) : harness::Successes();
    sink(tally.AsJudged("answers-of-" + node.ToString(), all_must_serve));
  }
  if (const double share = TheOptions().availability.value_or(0); share > 0 && share < 1) {
    const std::uint64_t requests = until_healing_.successes + until_healing_.misses;
    sink({"share-of-availability", internal::kUnitOfLoad, share_ > 0 ? requests : 0, true, true});
  }
}

}  // namespace stampede::maelstrom
