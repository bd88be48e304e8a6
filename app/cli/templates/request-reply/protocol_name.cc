#include "protocol_name.h"

#include "stampede/core/keyed_random.h"

using stampede::NodeId;

// --- A server ------------------------------------------------------------------------------------

void ProtocolName::OnStart(const Context&, Replica& self, const Boot& boot, Effects&) {
  self.data = boot.disk;
}

void ProtocolName::OnMessage(const Context& context, Replica& self, NodeId client,
                             const Request& request, Effects& out) {
  Reply& latest = self.data.latest[client];
  const bool executes_twice = context.config.defect == Defect::kExecutesTwice;
  if (request.number > latest.number || executes_twice) {
    latest = {request.number, self.data.sums[request.key] += request.amount};
    out.Write(self.data);
    out.Sync(++self.syncs);
  }
  // An older request gets no reply, because the client no longer waits for it.
  if (request.number == latest.number) out.Send(client, latest);  // sent after the sync
}

// --- A client ------------------------------------------------------------------------------------

// Sends the request and sets the timer to retry it.
static void Ask(const ProtocolName::Context& context, const ProtocolName::Client& self,
                ProtocolName::Effects& out) {
  const int server = self.request.key % context.replicas;
  out.Send(NodeId::Replica(static_cast<std::uint16_t>(server)), self.request);
  out.SetTimer(ProtocolName::Timer::kRetry, context.config.retry_every);
}

// A restarted client has forgotten its request numbers, so it continues with larger ones.
void ProtocolName::OnStart(const Context&, Client& self, const Boot& boot, Effects&) {
  self.request.number = std::uint64_t{boot.incarnation} << 32;
}

void ProtocolName::OnInvoke(const Context& context, Client& self,
                            const stampede::Invoke<ProtocolName>& invoke, Effects& out) {
  self.waiting = true;
  self.request = {self.request.number + 1, invoke.operation.key, invoke.operation.amount};
  Ask(context, self, out);
}

void ProtocolName::OnMessage(const Context&, Client& self, NodeId, const Reply& reply,
                             Effects& out) {
  if (!self.waiting || reply.number != self.request.number) return;
  self.waiting = false;
  out.CancelTimer(Timer::kRetry);
  out.Return(reply.sum);
}

void ProtocolName::OnTimer(const Context& context, Client& self, Timer, Effects& out) {
  Ask(context, self, out);
}

// -------------------------------------------------------------------------------------------------

ProtocolName::Operation ProtocolName::DrawOperation(const stampede::Cluster<ProtocolName>&,
                                                    std::uint64_t key, std::uint16_t client,
                                                    std::uint64_t index) {
  const std::uint64_t draw = stampede::Draw(key, (std::uint64_t{client} << 48) | index);
  return {static_cast<std::uint16_t>(stampede::Below(draw, 10)),
          stampede::Between(stampede::Draw(draw, 1), 1, 9)};
}
