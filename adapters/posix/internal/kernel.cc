#include "stampede/posix/internal/kernel.h"

#include <utility>

#include "stampede/posix/internal/datagram_socket.h"
#include "stampede/posix/internal/paths.h"
#include "stampede/posix/internal/process.h"

namespace stampede::posix::internal {

Kernel::Kernel(hosted::internal::Host& host, Service program)
    : host_(host), program_(std::move(program)) {
  host_.transport().SetAddress(HostOf(NodeId::Replica(host_.env().self())));
  if (host_.volume().journal().empty()) GiveFiles(host_.volume(), program_.command);
  Start();
}

Kernel::~Kernel() = default;

bool Kernel::CanRun(MainFunction main) {
  return Image::Of(main) != nullptr;
}

void Kernel::Start() {
  process_ = std::make_unique<Process>(host_, program_.main, program_.name, program_.command,
                                       [this] { Resume(); });
  Resume();
}

void Kernel::TakeDatagram(NodeId from, const hosted::internal::Segment& datagram) {
  if (process_ == nullptr) return;
  DatagramSocket::Deliver(*process_, {HostOf(from), datagram.caller_port},
                          {HostOf(NodeId::Replica(host_.env().self())), datagram.port},
                          datagram.bytes.view());
  Resume();
}

// To stop when the disk fails is what careful programs do. A supervisor then starts them again.
void Kernel::Resume() {
  constexpr Duration kUntilRestart = Milliseconds(10);
  if (process_ == nullptr) return;
  process_->Resume();
  if (!process_->end().has_value()) return WakeAt(process_->wake_at());
  hosted::Env& env = host_.env();
  const Process::End& end = *process_->end();
  if (end.is_finding) return env.Fail(end.how);
  if (!process_->excuses.HoldAt(env.Now()) && !program_.may_exit)
    return env.Fail("the program keeps running: " + end.how);
  env.Log("{}, and will be started again", end.how);
  WakeAt(std::nullopt);
  process_.reset();
  env.SetTimer(kUntilRestart, [this] { Start(); });
}

void Kernel::WakeAt(std::optional<LocalTime> at) {
  if (timer_.number != 0 && at == timer_.at) return;
  hosted::Env& env = host_.env();
  env.CancelTimer(std::exchange(timer_, {}));
  if (!at.has_value()) return;
  timer_ = env.SetTimer(*at - env.Now(), [this] {
    timer_ = {};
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

}  // namespace stampede::posix::internal
