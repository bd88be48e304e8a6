#include "protocol_name.h"

#include <algorithm>
#include <cstddef>

using stampede::NodeId;

// Called at the first start and after each restart.
void ProtocolName::OnStart(const Context& context, Replica& self,
                           const stampede::Boot<ProtocolName>& boot, Effects& out) {
  self.known.assign(context.replicas, 0);
  self.known[context.self.index()] = boot.disk.own;
  out.SetTimer(Timer::kCount, context.config.count_every);
  out.SetTimer(Timer::kTell, context.config.tell_every);
}

// The larger of two counts is the newer one.
void ProtocolName::OnMessage(const Context&, Replica& self, NodeId, const Counts& counts,
                             Effects&) {
  for (std::size_t i = 0; i < self.known.size(); ++i) {
    self.known[i] = std::max(self.known[i], counts.known[i]);
  }
}

static void Count(const ProtocolName::Context& context, ProtocolName::Replica& self,
                  ProtocolName::Effects& out) {
  out.SetTimer(ProtocolName::Timer::kCount, context.config.count_every);
  std::uint64_t& own = self.known[context.self.index()];
  if (own == context.config.events) return;
  ++own;
  out.Write({own});
  // After Sync(), this node's messages are held back until the count is on disk.
  if (context.config.defect != ProtocolName::Defect::kTellsBeforeSync) out.Sync(++self.syncs);
}

static void Tell(const ProtocolName::Context& context, const ProtocolName::Replica& self,
                 ProtocolName::Effects& out) {
  out.SetTimer(ProtocolName::Timer::kTell, context.config.tell_every);
  if (context.replicas == 1) return;
  // Pick a random node other than this one.
  const std::uint64_t distance = 1 + context.entropy % (context.replicas - 1u);
  const std::uint64_t other = (context.self.index() + distance) % context.replicas;
  out.Send(NodeId::Replica(static_cast<std::uint16_t>(other)), ProtocolName::Counts{self.known});
}

void ProtocolName::OnTimer(const Context& context, Replica& self, Timer timer, Effects& out) {
  switch (timer) {
    case Timer::kCount: return Count(context, self, out);
    case Timer::kTell: return Tell(context, self, out);
  }
}
