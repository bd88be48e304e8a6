#include "stampede/node/internal/recorder.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>

#include "absl/strings/str_cat.h"
#include "stampede/core/process/folders.h"
#include "stampede/core/wire/frame.h"
#include "stampede/core/wire/wire.h"

namespace stampede::internal {
namespace {

constexpr std::array kCrashSignals = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};

struct {
  std::atomic<Recorder*> recorder = nullptr;  // servers may boot on several threads
  std::array<struct sigaction, kCrashSignals.size()> before = {};
} crash_watch;

void EndCrashWatch() {
  for (std::size_t i = 0; i < kCrashSignals.size(); ++i)
    ::sigaction(kCrashSignals[i], &crash_watch.before[i], nullptr);
  crash_watch.recorder = nullptr;
}

// r0-1f3a9c00-7.record. The id of the disk keeps another cluster from overwriting it.
std::string PathOfRecord(const std::string& folder, const Incarnation& process,
                         std::uint32_t number) {
  return absl::StrCat(folder, "/", process.nodes.front().ToString(), "-",
                      absl::Hex(process.disk >> 32, absl::kZeroPad8), "-", number,
                      std::string(kRecordEnding));
}

}  // namespace

absl::Status Recorder::Open(const ServerOptions& options, const RecordHead& head) {
  if (auto status = MakeFolder(options.record); !status.ok()) return status;
  room_ = options.record_limit;
  for (std::uint32_t number = head.process.number; number-- > 0;) {
    const std::uint64_t size = SizeOfFile(PathOfRecord(options.record, head.process, number));
    if (size == 0) break;
    room_ -= std::min(room_, size);
  }
  // A client without a folder does not know the names of its earlier records.
  if (!head.process.nodes.front().is_client() && head.process.number > options.first_incarnation &&
      room_ == options.record_limit)
    warn_("this record cannot be replayed without those of the earlier starts");
  // After a data folder was restored, this incarnation has a record already. It is evidence.
  std::string path = PathOfRecord(options.record, head.process, head.process.number);
  if (SizeOfFile(path) > 0)
    path.insert(path.size() - kRecordEnding.size(), absl::StrCat("-", absl::Hex(head.seed)));
  auto file = PosixFile::Open(path, O_WRONLY | O_CREAT | O_TRUNC);
  if (!file.ok()) return file.status();
  file_ = *std::move(file);
  std::string bytes(kRecordMagic);
  const std::size_t place = BeginFrame(bytes);
  bytes += Encoded(head);
  EndFrame(bytes, place, /*salt=*/place);
  size_ = bytes.size();
  latest_ = head.start;
  is_on_ = true;
  return file_.WriteAt(0, bytes);
}

void Recorder::Add(const RecordEntry& entry) {
  if (!is_on_) return;
  if (frame_.empty()) BeginFrame(frame_);
  const std::size_t before = frame_.size();
  WireWriter out(frame_);
  Encode(out, entry);
  if (std::holds_alternative<RecordedEnd>(entry)) return;
  const bool is_long = frame_.size() > kLongestRecordFrame - 1000;
  if (is_long || size_ + frame_.size() > room_) {
    frame_.resize(before);
    return End(is_long ? "an operation is too long" : "it has reached --record-limit");
  }
  if (frame_.size() > (1 << 20)) Flush();
}

void Recorder::BeginStep(NodeId node, LocalTime now, RecordedStep::Input input) {
  const auto after = static_cast<std::uint64_t>((now - std::exchange(latest_, now)).microseconds());
  step_ = RecordedCrash{{node, 0, after, std::move(input)}};
  if (!watches_) return;
  BeginFrame(crash_);
  WireWriter out(crash_);
  Encode(out, step_);
}

void Recorder::EndStep(std::uint64_t digest) {
  crash_.clear();
  RecordedStep& step = std::get<RecordedCrash>(step_).step;
  step.digest = static_cast<std::uint32_t>(digest);
  Add(std::move(step));
}

void Recorder::WatchForCrashes() {
  Recorder* none = nullptr;
  if (!is_on_ || !crash_watch.recorder.compare_exchange_strong(none, this)) return;
  watches_ = true;
  // A step that has overflowed the stack leaves no room for the handler.
  static std::array<char, 64 << 10> spare_stack;
  if (stack_t stack = {}; ::sigaltstack(nullptr, &stack) == 0 && stack.ss_flags == SS_DISABLE) {
    stack = {spare_stack.data(), 0, spare_stack.size()};
    ::sigaltstack(&stack, nullptr);
  }
  [[maybe_unused]] static const int once = std::atexit(&RecordCrash);
  struct sigaction action = {};
  action.sa_handler = &OnCrash;
  action.sa_flags = SA_ONSTACK;
  for (std::size_t i = 0; i < kCrashSignals.size(); ++i)
    ::sigaction(kCrashSignals[i], &action, &crash_watch.before[i]);
}

void Recorder::StopWatching() {
  if (std::exchange(watches_, false)) EndCrashWatch();
}

// The heap may be broken, so this allocates nothing. Outside a step the frames may be half made.
void Recorder::RecordCrash() {
  if (crash_watch.recorder == nullptr) return;
  Recorder& self = *crash_watch.recorder;
  EndCrashWatch();
  for (std::string* frame : {&self.frame_, &self.crash_}) {
    if (frame->empty() || self.crash_.empty()) continue;
    EndFrame(*frame, 0, /*salt=*/self.size_);
    self.file_.WriteAt(self.size_, *frame).IgnoreError();
    self.size_ += frame->size();
  }
}

void Recorder::OnCrash(int signal) {
  RecordCrash();
  std::raise(signal);
}

void Recorder::Flush() {
  if (frame_.empty()) return;
  EndFrame(frame_, 0, /*salt=*/size_);
  if (const absl::Status status = file_.WriteAt(size_, frame_); !status.ok()) {
    is_on_ = false;
    warn_("the record ends here: " + std::string(status.message()));
  }
  size_ += frame_.size();
  frame_.clear();
}

void Recorder::End(const std::string& why) {
  if (!is_on_) return;
  Add(RecordedEnd{why});
  Flush();
  is_on_ = false;
  if (!why.empty()) warn_("the record ends here: " + why);
}

}  // namespace stampede::internal
