#include "stampede/kernel/kernel.h"

#include <algorithm>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/net/datagram_socket.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

Kernel::Kernel(hosted::internal::Host& host, Service program)
    : host_(host),
      program_(std::move(program)),
      system_(new System{host, program_.command.hazards, program_.traits, {program_.traits.date}}) {
  system_->resume = [this] { Resume(); };
  if (host_.was_killed()) {
    TakePorts();
  } else if (host_.env().incarnation() > 0 && system_->hazards.uptime_restarts) {
    const auto booting = static_cast<std::int64_t>(Mix(host_.env().incarnation(), 1) % 30);
    host_.uptime_origin() = Seconds(5 + booting) - (host_.env().Now() - LocalTime());
  }
  system_->clocks.uptime = host_.uptime_origin().value_or(system_->clocks.uptime);
  host_.transport().SetAddress(HostOf(host_.node()));
  if (!host_.was_killed()) EmptySharedMemory(host_.volume());
  if (host_.volume().journal().empty()) GiveFiles(host_.volume(), program_.command);
  Start();
}

Kernel::~Kernel() = default;

// Linux keeps closed connections in TIME_WAIT for a minute. Runs are shorter, so this is too.
void Kernel::TakePorts() {
  if (system_->hazards.ports_linger) system_->ports_taken_until = host_.env().Now() + Seconds(1);
}

void Kernel::Start() {
  process_.reset();
  process_ = program_.start(*system_, program_.command);
  Resume();
}

void Kernel::TakeDatagram(NodeId from, const hosted::internal::Segment& datagram) {
  if (process_ == nullptr) return;
  DatagramSocket::Deliver(*process_, {HostOf(from), datagram.caller_port},
                          {HostOf(host_.node()), datagram.port}, datagram.bytes.view());
  Resume();
}

// To stop when the disk fails is what careful programs do. A supervisor then starts them again.
void Kernel::Resume() {
  if (process_ == nullptr) return;
  if (host_.volume().faults().stopped)
    return stampede::internal::ReportHitInStep(stampede::internal::FaultHit::kStop);
  if (system_->hazards.clock_set_back > Duration())
    system_->clocks.set_back = host_.volume().faults().clock_set_back;
  const Duration date = host_.env().Now() - LocalTime() + *system_->clocks.OriginOf(CLOCK_REALTIME);
  host_.volume().SetTime(static_cast<std::uint64_t>(date.microseconds()) * 1'000);
  process_->Resume();
  if (!process_->end().has_value()) return WakeAt(process_->wake_at());
  hosted::Env& env = host_.env();
  const Process::End& end = *process_->end();
  if (end.is_finding) return env.Fail(end.how);
  if (!process_->allowed_exits.AllowAt(env.Now()) && !program_.may_exit)
    return env.Fail("the program keeps running: " + end.how);
  env.Log("{}, and will be started again", end.how);
  WakeAt(std::nullopt);
  process_.reset();
  TakePorts();
  env.SetTimer(program_.until_restart, [this] { Start(); });
}

void Kernel::WakeAt(std::optional<LocalTime> at) {
  if (timer_.number != 0 && at == timer_.at) return;
  hosted::Env& env = host_.env();
  env.CancelTimer(std::exchange(timer_, {}));
  if (!at.has_value()) return;
  timer_ = env.SetTimer(*at - env.Now(), [this] {
    // The node was paused, or its clock has jumped. A time daemon may then correct the wall clock.
    const Duration late = host_.env().Now() - std::exchange(timer_, {}).at;
    Clocks& clocks = system_->clocks;
    const auto now = static_cast<std::uint64_t>((host_.env().Now() - LocalTime()).microseconds());
    if (late >= kLeastStall && Chance(Draw(1, now), kMillion / 4))
      clocks.SetBack(std::min(late * 2, system_->hazards.clock_set_back),
                     system_->hazards.clock_set_back);
    Resume();
  });
}

std::string Kernel::View::ToString() const {
  if (kernel_ == nullptr) return "not started";
  const Process* const process = kernel_->process_.get();
  std::string text = process == nullptr || process->end().has_value()
                         ? "has ended"
                         : "waits in " + std::string(process->latest_call());
  const hosted::internal::Image& image = kernel_->host_.volume().image();
  for (const auto& [name, inode] : image.inodes) {
    if (hosted::internal::IsFolder(inode)) continue;
    text += "; " + image.Show(inode) + " has " + std::to_string(image.contents.at(inode).size()) +
            " bytes";
  }
  return text + "; " + kernel_->host_.transport().ToString();
}

}  // namespace stampede::kernel
