#include "stampede/core/internal/faults/hits.h"

#include <array>

#include "stampede/core/run_position.h"

namespace stampede::internal {
namespace {

thread_local constinit std::array<std::uint64_t, FaultHit::kStep> hits_in_steps{};

}  // namespace

thread_local constinit FaultHitListener* fault_hit_listener = nullptr;

std::uint64_t CountHitsInSteps(FaultHit::Kind kind) {
  return hits_in_steps[kind];
}

void ReportHitInStep(FaultHit::Kind kind, std::string_view site) {
  ++hits_in_steps[kind];
  if (fault_hit_listener == nullptr) return;
  fault_hit_listener->OnHit({kind, NodeId::FromCode(CurrentRunPosition().node), {}, site});
}

}  // namespace stampede::internal
