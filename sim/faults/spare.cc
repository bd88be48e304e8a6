#include "stampede/sim/faults/spare.h"

#include <utility>

namespace stampede::internal {
namespace {

bool SparesLink(const SparedFaults* spared, NodeId from, NodeId to, FaultKind kind) {
  const auto spares = [&](NodeId node) {
    return node.is_client() || spared[node.index()].Has(kind);
  };
  return spares(from) && spares(to);
}

void SpareNode(const SparedFaults& spared, bool are_lasting, NodeFaults& node) {
  const auto reset = [&](auto field) {
    if (field != nullptr) node.*field = NodeFaults().*field;
  };
  for (const FaultRow& row : kFaultTable) {
    if (!spared.Has(row.kind) || IsLasting(row.kind) != are_lasting) continue;
    reset(row.field.flag);
    reset(row.field.amount);
    reset(row.field.rate);
  }
}

}  // namespace

void Spare(const SparedFaults* spared, bool are_lasting, FaultState& faults) {
  if (spared == nullptr) return;
  const NodeSlots slots = faults.slots();
  FaultState left;
  left.Reset(slots);
  for (std::size_t a = 0; a < slots.nodes(); ++a) {
    left.node(a) = faults.node(a);
    if (a < slots.replicas) SpareNode(spared[a], are_lasting, left.node(a));
    for (std::size_t b = 0; b < slots.nodes(); ++b) {
      const auto gets = [&](FaultKind kind) {
        return !SparesLink(spared, slots.IdOf(a), slots.IdOf(b), kind);
      };
      // A cut does not say which kind has made it. No spared replica may be cut off permanently.
      const auto may_be_lost = [&](std::size_t end) {
        return end >= slots.replicas || !spared[end].Has(FaultKind::kLastingCuts);
      };
      if (faults.IsCut(a, b) &&
          (are_lasting ? may_be_lost(a) && may_be_lost(b) : gets(FaultKind::kPartition)))
        left.Cut(a, b);
      if (gets(FaultKind::kSlowLink)) left.SlowLink(a, b, faults.SlownessOf(a, b));
      if (faults.LossOf(a, b) > 0 && gets(FaultKind::kLastingLoss))
        left.LossyLink(a, b, faults.LossOf(a, b));
    }
  }
  for (const NodeStall& stall : faults.stalls()) {
    if (!spared[stall.node.index()].Has(FaultKind::kStall)) left.Stall(stall);
  }
  faults = std::move(left);
}

void Spare(const SparedFaults* spared, const MessageName& message, MessageFault& fault) {
  if (spared == nullptr) return;
  const auto gets = [&](FaultKind kind) {
    return !SparesLink(spared, message.from, message.to, kind);
  };
  fault.drop &= gets(FaultKind::kDrop);
  fault.hold &= gets(FaultKind::kHold);
  fault.duplicate &= gets(FaultKind::kDuplicate);
  if (!fault.duplicate) fault.copy_delay = Duration();
  if (!gets(FaultKind::kDelay)) fault.delay = Duration();
}

}  // namespace stampede::internal
