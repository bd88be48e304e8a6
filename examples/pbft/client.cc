// The client of PBFT (section 4.1).
#include <algorithm>

#include "pbft.h"

namespace {

void Ask(const Pbft::Context& context, const Pbft::Client& self, Pbft::Effects& out) {
  for (const pbft::NodeId to : context.all_replicas()) out.Send(to, self.request);
  out.SetTimer(Pbft::Timer::kRetry, Pbft::kTimeout);
}

// Of f + 1 replicas with the same result, one is honest.
bool IsConfirmed(const Pbft::Context& context, const Pbft::Client& self, std::int64_t sum) {
  const auto agrees = [sum](const auto& reply) { return reply.second == sum; };
  return context.config.defect == Pbft::Defect::kClientBelievesOne ||
         std::ranges::count_if(self.sums, agrees) > Pbft::Tolerated(context.replicas);
}

}  // namespace

void Pbft::Step(const Context& context, Client& self, const Input& input, Effects& out) {
  if (const auto* boot = std::get_if<stampede::Boot<Pbft>>(&input.event)) {
    // The paper uses timestamps, so that numbers also grow across restarts.
    self.request.number = std::uint64_t{boot->incarnation} * 1'000'000;
  } else if (const auto* invoke = std::get_if<stampede::Invoke<Pbft>>(&input.event)) {
    self.request =
        Sign(pbft::Request{context.self, self.request.number + 1, invoke->operation.add});
    self.is_waiting = true;
    self.sums.clear();
    Ask(context, self, out);
  } else if (const auto* receive = std::get_if<stampede::Receive<Pbft>>(&input.event)) {
    const auto& reply = std::get<pbft::Reply>(receive->message);
    if (!self.is_waiting || reply.number != self.request.number) return;
    self.sums[receive->from] = reply.sum;
    if (!IsConfirmed(context, self, reply.sum)) return;
    self.is_waiting = false;
    out.CancelTimer(Timer::kRetry);
    out.Return(std::to_string(reply.sum));
  } else {
    Ask(context, self, out);
  }
}
