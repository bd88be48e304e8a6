#include "stampede/sim/engine/calm.h"

#include <cstddef>

namespace stampede {

void Calm::Start(bool wanted, const RunSettings& settings, Duration timeout) {
  *this = Calm();
  // A network so slow that elections collide again and again is a fault, too.
  constexpr std::int64_t kHops = 16;
  watches_ = wanted && (settings.network.latency_max + settings.disk_latency) * kHops <= timeout;
  manual_timers_ = settings.manual_timers;
}

void Calm::Watch(const FaultState& faults, Time now, bool healed) {
  // A scenario begins its lasting faults just before it heals.
  if (struck_ && now > struck_at_) DisturbUntil(now + lingers_);
  struck_at_ = now;
  lingers_ = Duration();
  struck_ = healed ? !faults.slow_links().empty() || !faults.lossy_links().empty()
                   : manual_timers_ || !faults.IsNone();
  if (!healed && !struck_) return;
  for (std::size_t slot = 0; slot < faults.nodes(); ++slot) {
    if (faults.node(slot).IsNone()) continue;
    NodeFaults node = faults.node(slot);
    lingers_ = std::max({lingers_, node.slow * 2, node.disk_slow});
    if (node.clock_jump != Duration()) DisturbUntil(now);
    node.paused = false;
    struck_ = struck_ || !node.IsNone();
  }
  Duration slowest;
  for (const auto& link : faults.slow_links()) slowest = std::max(slowest, link.by);
  lingers_ = lingers_ + slowest;
}

}  // namespace stampede
