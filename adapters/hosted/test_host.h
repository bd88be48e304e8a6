// Runs one hosted node without a World, for tests. The test fires timers and finishes syncs.
#ifndef STAMPEDE_HOSTED_TEST_HOST_H_
#define STAMPEDE_HOSTED_TEST_HOST_H_

#include <memory>
#include <string>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/hosted/internal/host.h"

namespace stampede::hosted {

class TestHost final : internal::Outlet {
 public:
  static constexpr auto kMessages = Names("Ping", "Pong");
  static constexpr auto kTimers = Names("timer");

  explicit TestHost(FileSystemKind kind = FileSystemKind::kPosix) : kind_(kind) { Start(); }

  Env& env() { return host_->env(); }
  const std::string& failed_claim() const { return host_->failed_claim(); }
  FileSystem& files() { return env().file_system(); }

  // Ends the current step and begins the next.
  void NextStep(FileFaults faults = {}) {
    host_->End([](internal::Transport::Id) {});
    host_->Begin(*this, LocalTime(), 0, faults);
  }
  void FireTimer() {
    NextStep();
    host_->Expire(0);
    NextStep();
  }
  void FinishSyncs() {
    NextStep();
    synced_ = syncing_;
    host_->Synced(sync_);
    NextStep();
  }
  void CrashAndRestart(DiskLoss loss, std::uint64_t key = 0) {
    host_->End([](internal::Transport::Id) {});
    host_->DropCallbacks();
    internal::Disk left = synced_;
    left.KeepParts(synced_, latest_, loss, key);
    synced_ = syncing_ = latest_ = left;
    Start();
  }

  std::vector<std::string> sent;
  std::vector<std::string> story;
  std::vector<Duration> timers;  // that the World was asked to set

 private:
  void Start() {
    internal::Start start;
    start.nodes = 2;
    start.incarnation = starts_++;
    start.message_names = kMessages;
    start.timer_names = kTimers;
    start.disk = synced_;
    start.file_system = kind_;
    host_ = std::make_unique<internal::Host>(start);
    host_->Begin(*this, LocalTime(), 0, {});
  }
  void Send(std::uint16_t, std::size_t, Bytes bytes, bool) override {
    sent.emplace_back(bytes.view());
  }
  void SendSegment(internal::Transport::Outgoing, bool) override {}
  void Answer(const Request&, const std::any&, bool) override {}
  void SetTimer(std::size_t, Duration after) override { timers.push_back(after); }
  void CancelTimer(std::size_t) override {}
  void Write(internal::Disk disk) override { latest_ = disk; }
  void Sync(std::uint64_t number) override {
    sync_ = number;
    syncing_ = latest_;
  }
  void Note(std::size_t) override {}
  bool Logs() const override { return true; }
  void Log(const std::string& line) override { story.push_back(line); }
  void LogOf(EffectKind, const std::string& line) override { Log(line); }

  FileSystemKind kind_;
  std::unique_ptr<internal::Host> host_;
  std::uint32_t starts_ = 0;
  std::uint64_t sync_ = 0;
  internal::Disk latest_;
  internal::Disk syncing_;
  internal::Disk synced_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_TEST_HOST_H_
