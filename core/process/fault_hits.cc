#include "stampede/core/process/fault_hits.h"

#include <algorithm>
#include <array>
#include <utility>

#include "stampede/core/process/run_position.h"

namespace stampede::internal {
namespace {

thread_local constinit std::array<std::uint64_t, FaultHit::kStep> hits_in_steps{};
thread_local constinit Symptoms recent_symptoms = 0;
thread_local constinit std::uint32_t recent_backlog = 0;

}  // namespace

thread_local constinit FaultHitListener* fault_hit_listener = nullptr;

std::uint64_t CountHitsInSteps(FaultHit::Kind kind) {
  return hits_in_steps[kind];
}

void NoteSymptom(FaultHit::Kind kind) {
  recent_symptoms |= SymptomOf(kind);
}

Symptoms TakeSymptoms() {
  return std::exchange(recent_symptoms, 0);
}

void NoteBacklog(std::uint32_t fullness) {
  recent_backlog = std::max(recent_backlog, fullness);
}

std::uint32_t TakeBacklog() {
  return std::exchange(recent_backlog, 0);
}

void ReportHitInStep(FaultHit::Kind kind, std::string_view site) {
  ++hits_in_steps[kind];
  NoteSymptom(kind);
  if (fault_hit_listener == nullptr) return;
  fault_hit_listener->OnHit({kind, NodeId::FromCode(CurrentRunPosition().node), {}, site});
}

}  // namespace stampede::internal
