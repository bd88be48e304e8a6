// The descriptors with which a process wakes itself: pipes, eventfd and timerfd.
#include <algorithm>
#include <climits>
#include <cstring>
#include <memory>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/clocks.h"
#include "stampede/kernel/net/pipe.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

Result OpenPipeWith(Process& process, int* numbers, int flags) {
  if ((flags & ~(O_CLOEXEC | O_NONBLOCK)) != 0) return -EINVAL;
  const auto pipe = std::make_shared<Pipe>();
  const int kept = flags & O_NONBLOCK;
  return OpenBoth(process, std::make_shared<PipeEnd>(process, kept | O_RDONLY, pipe),
                  std::make_shared<PipeEnd>(process, kept | O_WRONLY, pipe),
                  (flags & O_CLOEXEC) != 0, numbers);
}
Result OpenPipe(Process& process, int* numbers) {
  return OpenPipeWith(process, numbers, 0);
}

// eventfd(2)
class Counter final : public Description {
 public:
  Counter(Process& process, std::uint64_t count, int given)
      : Description(process, O_RDWR | (given & O_NONBLOCK)),
        count_(count),
        is_semaphore_((given & EFD_SEMAPHORE) != 0) {}

  Result Read(std::span<char> bytes) override {
    if (bytes.size() < sizeof(count_)) return -EINVAL;
    if (!process_.Await([this] { return count_ > 0; }, blocks())) return -EAGAIN;
    const std::uint64_t taken = is_semaphore_ ? 1 : count_;
    std::memcpy(bytes.data(), &taken, sizeof(taken));
    count_ -= taken;
    ++edges_.out;
    return sizeof(taken);
  }
  Result Write(std::string_view bytes) override {
    std::uint64_t added = UINT64_MAX;
    if (bytes.size() >= sizeof(added)) std::memcpy(&added, bytes.data(), sizeof(added));
    if (added == UINT64_MAX) return -EINVAL;
    if (!process_.Await([&] { return added < UINT64_MAX - count_; }, blocks())) return -EAGAIN;
    count_ += added;
    ++edges_.in;
    return sizeof(added);
  }
  std::uint32_t Events(std::uint32_t) override {
    return (count_ > 0 ? POLLIN : 0u) | (count_ < UINT64_MAX - 1 ? POLLOUT : 0u);
  }
  Edges edges() override { return edges_; }

 private:
  std::uint64_t count_;
  bool is_semaphore_;
  Edges edges_;
};

Result OpenCounter(Process& process, unsigned count, int flags) {
  if ((flags & ~(EFD_CLOEXEC | EFD_NONBLOCK | EFD_SEMAPHORE)) != 0) return -EINVAL;
  return process.Open(std::make_shared<Counter>(process, count, flags), (flags & EFD_CLOEXEC) != 0);
}
Result ReadCounter(Process& process, int number, char* value) {
  return process.IsOpen(number)
             ? std::min<Result>(process.Find(number)->Read({value, sizeof(eventfd_t)}), 0)
             : -EBADF;
}
Result WriteCounter(Process& process, int number, eventfd_t value) {
  const std::string_view bytes(reinterpret_cast<const char*>(&value), sizeof(value));
  return process.IsOpen(number) ? std::min<Result>(process.Find(number)->Write(bytes), 0) : -EBADF;
}

// timerfd_create(2)
class Ticker final : public Description {
 public:
  Ticker(Process& process, clockid_t clock, int given)
      : Description(process, O_RDWR | (given & O_NONBLOCK)), clock_(clock) {}

  Result Read(std::span<char> bytes) override {
    if (bytes.size() < sizeof(std::int64_t)) return -EINVAL;
    if (!process_.Await([this] { return HasExpired(); }, blocks())) return -EAGAIN;
    const std::int64_t ticks = Ticks();
    std::memcpy(bytes.data(), &ticks, sizeof(ticks));
    at_ = interval_ == Duration() ? std::nullopt : std::optional(*at_ + interval_ * ticks);
    ++rounds_;
    return sizeof(ticks);
  }
  std::uint32_t Events(std::uint32_t) override { return HasExpired() ? POLLIN : 0u; }
  Edges edges() override { return {2 * rounds_ + (HasExpired() ? 1 : 0), 0}; }
  std::optional<LocalTime> deadline() const override { return HasExpired() ? std::nullopt : at_; }

  itimerspec Get() const {
    const Duration left =
        at_.has_value() ? *at_ + interval_ * Ticks() - process_.env().Now() : Duration();
    return {TimespecOf(interval_), TimespecOf(std::max(left, Duration()))};
  }
  void Set(const itimerspec& setting, bool is_absolute) {
    interval_ = SpanOf(setting.it_interval);
    at_ = is_absolute ? process_.system().clocks.TimeOn(clock_, setting.it_value)
                      : process_.env().Now() + SpanOf(setting.it_value);
    if (SpanOf(setting.it_value) == Duration()) at_.reset();
    ++rounds_;
  }

 private:
  bool HasExpired() const { return at_.has_value() && *at_ <= process_.env().Now(); }
  std::int64_t Ticks() const {
    if (!HasExpired()) return 0;
    return interval_ == Duration()
               ? 1
               : 1 + (process_.env().Now() - *at_).microseconds() / interval_.microseconds();
  }

  clockid_t clock_;
  std::optional<LocalTime> at_;  // the first expiry that was not read
  Duration interval_;
  std::uint64_t rounds_ = 0;
};

Result OpenTicker(Process& process, clockid_t clock, int flags) {
  const bool has_it =
      clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC || clock == CLOCK_BOOTTIME;
  if (!has_it || (flags & ~(TFD_CLOEXEC | TFD_NONBLOCK)) != 0) return -EINVAL;
  return process.Open(std::make_shared<Ticker>(process, clock, flags), (flags & TFD_CLOEXEC) != 0);
}
Result GetTicker(Process& process, int number, itimerspec* setting) {
  const auto* const ticker = process.Find<Ticker>(number);
  if (ticker == nullptr) return process.IsOpen(number) ? -EINVAL : -EBADF;
  if (setting != nullptr) *setting = ticker->Get();
  return 0;
}
Result SetTicker(Process& process, int number, int flags, const itimerspec* setting,
                 itimerspec* old) {
  const itimerspec given = *setting;
  if (!IsValid(given.it_value) || !IsValid(given.it_interval)) return -EINVAL;
  if (const Result error = GetTicker(process, number, old); error != 0) return error;
  process.Find<Ticker>(number)->Set(given, (flags & TFD_TIMER_ABSTIME) != 0);
  return 0;
}

// signalfd(2), where no signal ever comes.
class Signals final : public Description {
 public:
  using Description::Description;
  Result Read(std::span<char>) override {
    process_.Await([] { return false; }, blocks());
    return -EAGAIN;
  }
  std::uint32_t Events(std::uint32_t) override { return 0; }
};

Result OpenSignals(Process& process, int number, const void*, int flags) {
  if (number != -1) return process.Find<Signals>(number) != nullptr ? number : -EINVAL;
  return process.Open(std::make_shared<Signals>(process, O_RDWR | (flags & O_NONBLOCK)),
                      (flags & O_CLOEXEC) != 0);
}

}  // namespace

void AddEventCalls(CallTable& table) {
  using enum Call;
  table.Add<OpenPipe>(k_pipe).Is(STAMPEDE_OLD_CALL(pipe), {kOut<int[2]>});
  table.Add<OpenPipeWith>(k_pipe2).Is(STAMPEDE_CALL(pipe2), {kOut<int[2]>});
  table.Add<OpenCounter>(k_eventfd).Is(STAMPEDE_CALL(eventfd2));
  table.Add<ReadCounter>(k_eventfd_read);
  table.Add<WriteCounter>(k_eventfd_write);
  table.Add<OpenTicker>(k_timerfd_create).Is(STAMPEDE_CALL(timerfd_create));
  table.Add<GetTicker>(k_timerfd_gettime)
      .Is(STAMPEDE_CALL(timerfd_gettime), {kAny, kOut<itimerspec>});
  table.Add<SetTicker>(k_timerfd_settime)
      .Is(STAMPEDE_CALL(timerfd_settime), {kAny, kAny, kIn<itimerspec>, kOutOrNull<itimerspec>});
  table.Add<OpenSignals>(k_signalfd);
}

}  // namespace stampede::kernel
