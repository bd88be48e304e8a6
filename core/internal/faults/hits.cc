#include "stampede/core/internal/faults/hits.h"

#include "stampede/core/run_position.h"

namespace stampede::internal {

thread_local constinit FaultHitListener* fault_hit_listener = nullptr;

void ReportHitInStep(FaultHit::Kind kind, std::string_view site) {
  if (fault_hit_listener == nullptr) return;
  fault_hit_listener->OnHit({kind, NodeId::FromCode(CurrentRunPosition().node), {}, site});
}

}  // namespace stampede::internal
