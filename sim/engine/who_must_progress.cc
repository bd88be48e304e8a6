#include "stampede/sim/engine/who_must_progress.h"

#include <cstddef>
#include <cstdint>

#include "stampede/core/contract/progress.h"
#include "stampede/sim/caveat_kind.h"

namespace stampede {
namespace {

bool IsOutOfService(const NodeFaults& node) {
  return node.paused || node.stopped || node.disk_hung || node.lost_replies;
}

// The fault model keeps slow replicas to a minority of all, which may not be a minority of the
// voters. With the voters r0 and r1, a slow r0 delays each commit and each check of the quorum.
bool VotersNeedSlowNode(const WhoMustProgress::Scene& scene) {
  ReplicaSet fast;
  for (const NodeId id : scene.up) {
    if (scene.faults.node(id.index()).slow == Duration()) fast.Add(id);
  }
  const auto summaries = scene.nodes.summaries();
  const ReplicaSet all = ReplicaSet::First(summaries.size());
  const auto lacks_majority = [fast, all](ReplicaSet some) {
    return !some.empty() && some != all && 2 * (some & fast).size() <= some.size();
  };
  const ReplicaSet voters = internal::NewestVoters(summaries, scene.up);
  // Nobody tells a removed replica what has become of its pending change.
  return lacks_majority(voters) || std::any_of(voters.begin(), voters.end(), [&](NodeId id) {
           return lacks_majority(summaries[id.index()].pending_voters);
         });
}

// Computes which nodes reach each other if the scene's faults last.
void FindConnectivity(const WhoMustProgress::Scene& scene, Connectivity& connectivity) {
  const NodeSlots& slots = scene.nodes.slots();
  const FaultState& faults = scene.faults;
  connectivity.Reset(slots.replicas, slots.clients);
  connectivity.AssumeLedMajority(scene.settings.assumes_led_majority);
  if (faults.IsNone()) return;
  connectivity.SetLasting();
  if (!faults.lossy_links().empty()) connectivity.SetLosing();
  // A link counts as slow unless a round trip takes less than half a timeout.
  const Duration late(scene.nodes.Timeout().microseconds() / 4);
  const bool needs_slow_node = VotersNeedSlowNode(scene);
  for (std::size_t a = 0; a < slots.nodes(); ++a) {
    if (a < slots.replicas && faults.node(a).disk_full) connectivity.SetDiskFull(slots.IdOf(a));
    const std::size_t others = a < slots.replicas ? slots.nodes() : slots.replicas;
    for (std::size_t b = 0; b < others; ++b) {
      if (a == b) continue;
      const NodeFaults& from = faults.node(a);
      const NodeFaults& to = faults.node(b);
      if (faults.IsCut(a, b)) {
        connectivity.Cut(slots.IdOf(a), slots.IdOf(b));
        if (scene.settings.network.ordered) connectivity.Lossy(slots.IdOf(b), slots.IdOf(a));
      }
      if (from.slow + to.slow + faults.SlownessOf(a, b) >= late || from.disk_slow >= late ||
          from.disk_full || IsOutOfService(from) ||
          (needs_slow_node && from.slow + to.slow > Duration())) {
        connectivity.Slow(slots.IdOf(a), slots.IdOf(b));
      }
    }
  }
}

ReplicaSet NotPaused(ReplicaSet among, const FaultState& faults) {
  ReplicaSet running;
  for (const NodeId id : among) {
    if (!IsOutOfService(faults.node(id.index()))) running.Add(id);
  }
  return running;
}

ReplicaSet Progressing(const AnyNodes& nodes, ReplicaSet members, ReplicaSet recovering,
                       const Connectivity& connectivity) {
  return ProgressingAmong(members, recovering, connectivity, [&](const Connectivity& links) {
    return nodes.CanProgress(members, links);
  });
}

// Example with three replicas: r2->r0 and c0->r0 are cut permanently. r0 correctly keeps leading
// with r1 and never hears c0, although c0 reaches r1.
ReplicaSet ReplicasThatClientsNeed(const WhoMustProgress::Scene& scene,
                                   const Connectivity& connectivity) {
  const AnyNodes& nodes = scene.nodes;
  const ReplicaSet members = nodes.NewestMembers(scene.up);
  const ReplicaSet core =
      Progressing(nodes, members, Recovering(nodes.summaries(), scene.up), connectivity);
  return nodes.NeededByClients(
      core, nodes.layout().is_declared()
                ? internal::LeadersOfAllGroups(nodes.layout(), core, members, connectivity,
                                               nodes.summaries())
                : LastingLeaders(core, members, connectivity, nodes.summaries()));
}

}  // namespace

ReplicaSet WhoMustProgress::OutOfReach(const Scene& scene, NodeId client) {
  WhoMustProgress healed;
  healed.Heal(scene);
  const Connectivity& links = healed.connectivity();
  return links.whole() ? ReplicaSet()
                       : ReplicasThatClientsNeed(scene, links) - links.InTouchWith(client);
}

bool WhoMustProgress::IsPromised(const Scene& scene, ReplicaSet returning) {
  const AnyNodes& nodes = scene.nodes;
  const std::size_t replicas = nodes.slots().replicas;
  Connectivity connectivity;
  FindConnectivity(scene, connectivity);
  connectivity.SetRunning(NotPaused(scene.up | returning, scene.faults) - nodes.faulty());
  const ReplicaSet recovering =
      Recovering(nodes.summaries(), scene.up) | (ReplicaSet::First(replicas) - scene.up);
  const ReplicaSet core =
      Progressing(nodes, nodes.NewestMembers(scene.up), recovering, connectivity);
  return (connectivity.whole() || !core.empty()) &&
         nodes.AllowsFault(LossesBesides(core, replicas, recovering, connectivity));
}

void WhoMustProgress::NoteExcuse(const AnyNodes& nodes, ReplicaSet up,
                                 const Connectivity& connectivity, internal::RunNotes& notes) {
  const ReplicaSet recovering = Recovering(nodes.summaries(), up);
  const ReplicaSet core = Progressing(nodes, nodes.NewestMembers(up), recovering, connectivity);
  const ReplicaLosses losses =
      LossesBesides(core, nodes.slots().replicas, recovering, connectivity);
  internal::Reports without_restarts = nodes.reports();
  without_restarts.restarted.Clear();
  if (!internal::KeepsVoterMajorities(nodes.layout(), nodes.summaries(), losses)) {
    notes.Note(internal::CaveatKind::kNoVoterMajority);
  } else if (!nodes.WithinFaultModel(losses) && nodes.WithinFaultModel(losses, without_restarts)) {
    notes.Note(internal::CaveatKind::kTooManyRecovering);
  }
}

void WhoMustProgress::Heal(const Scene& scene) {
  FindConnectivity(scene, connectivity_);
  NoteRunning(scene);
}

void WhoMustProgress::NoteRunning(const Scene& scene) {
  connectivity_.SetRunning(NotPaused(scene.up, scene.faults) - scene.nodes.faulty());
}

void WhoMustProgress::ExcuseClients(const Scene& scene, AnyWorkload& workload) {
  if (connectivity_.whole() || scene.settings.demand_progress) return;
  const AnyNodes& nodes = scene.nodes;
  excused_for_ = nodes.NewestMembers(scene.up);
  const ReplicaSet needed = ReplicasThatClientsNeed(scene, connectivity_);
  for (std::uint16_t c = 0; c < nodes.slots().clients; ++c) {
    const bool paused = scene.faults.node(nodes.slots().SlotOf(NodeId::Client(c))).paused;
    workload.Excuse(c, paused || !(needed - connectivity_.InTouchWith(NodeId::Client(c))).empty());
  }
}

}  // namespace stampede
