// The calls that wait for several descriptors.
#include <algorithm>
#include <memory>
#include <sys/epoll.h>
#include <sys/select.h>
#include <vector>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/clocks.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {
namespace {

constexpr std::uint32_t kAlways = POLLERR | POLLHUP;

// A negative timeout is none.
bool AwaitFor(Process& process, absl::FunctionRef<bool()> holds, Duration timeout) {
  return process.Await(
      holds, timeout != Duration(),
      timeout < Duration() ? std::nullopt : std::optional(process.env().Now() + timeout));
}

// POLLRDNORM and POLLWRNORM are other names of POLLIN and POLLOUT.
std::uint32_t EventsOf(Description& description, std::uint32_t wanted) {
  const std::uint32_t events =
      description.Events(wanted | ((wanted & POLLWRNORM) != 0 ? POLLOUT : 0u));
  return (events | ((events & POLLIN) != 0 ? POLLRDNORM : 0u) |
          ((events & POLLOUT) != 0 ? POLLWRNORM : 0u)) &
         (wanted | kAlways);
}

// --- poll and select -----------------------------------------------------------------------------

// To select, a descriptor that is hung up is only readable.
Result PollFor(Process& process, std::span<pollfd> entries, Duration timeout,
               bool selects = false) {
  Result ready = 0;
  const auto look = [&] {
    ready = 0;
    for (pollfd& entry : entries) {
      Description* const description = process.Find(entry.fd);
      const std::uint32_t events =
          description != nullptr ? EventsOf(*description, static_cast<std::uint16_t>(entry.events))
          : entry.fd < 0         ? 0
                                 : POLLNVAL;
      entry.revents = static_cast<std::int16_t>(events);
      ready +=
          events != 0 && (!selects || events != POLLHUP || (entry.events & POLLIN) != 0) ? 1 : 0;
    }
    return ready > 0;
  };
  process.NotePolling();
  AwaitFor(process, look, timeout);
  return ready;
}
Result Poll(Process& process, pollfd* entries, nfds_t count, int milliseconds) {
  if (count > static_cast<nfds_t>(process.own().most_descriptors)) return -EINVAL;
  return PollFor(process, {entries, count}, Milliseconds(milliseconds));
}
Result PollPrecisely(Process& process, pollfd* entries, nfds_t count, const timespec* timeout) {
  if (timeout != nullptr && !IsValid(*timeout)) return -EINVAL;
  return PollFor(process, {entries, count}, timeout == nullptr ? Seconds(-1) : SpanOf(*timeout));
}

Result SelectPrecisely(Process& process, int count, fd_set* to_read, fd_set* to_write,
                       fd_set* urgent, const timespec* timeout) {
  if (count < 0 || (timeout != nullptr && !IsValid(*timeout))) return -EINVAL;
  const auto has = [](const fd_set* set, int number) {
    return set != nullptr && FD_ISSET(number, set);
  };
  pollfd entries[FD_SETSIZE];
  std::size_t size = 0;
  for (int number = 0; number < std::min(count, FD_SETSIZE); ++number) {
    const int events = (has(to_read, number) ? POLLIN : 0) | (has(to_write, number) ? POLLOUT : 0);
    if ((events != 0 || has(urgent, number)) && !process.IsOpen(number)) return -EBADF;
    if (events != 0) entries[size++] = {number, static_cast<std::int16_t>(events), 0};
  }
  PollFor(process, {entries, size}, timeout == nullptr ? Seconds(-1) : SpanOf(*timeout), true);
  for (int number = 0; urgent != nullptr && number < std::min(count, FD_SETSIZE); ++number)
    FD_CLR(number, urgent);
  Result ready = 0;
  for (const pollfd& entry : std::span(entries, size)) {
    for (const auto& [set, events] :
         {std::pair(to_read, POLLIN | POLLHUP | POLLERR), {to_write, POLLOUT | POLLERR}}) {
      if (!has(set, entry.fd)) continue;
      if ((entry.revents & events) == 0) FD_CLR(entry.fd, set);
      ready += has(set, entry.fd) ? 1 : 0;
    }
  }
  return ready;
}
// Linux leaves the rest of the time in `timeout`.
Result Select(Process& process, int count, fd_set* to_read, fd_set* to_write, fd_set* urgent,
              timeval* timeout) {
  if (timeout == nullptr)
    return SelectPrecisely(process, count, to_read, to_write, urgent, nullptr);
  const timespec span{timeout->tv_sec + timeout->tv_usec / 1'000'000,
                      timeout->tv_usec % 1'000'000 * 1'000};
  const LocalTime deadline = process.env().Now() + SpanOf(span);
  const Result ready = SelectPrecisely(process, count, to_read, to_write, urgent, &span);
  const timespec left = TimespecOf(std::max(deadline - process.env().Now(), Duration()));
  *timeout = {left.tv_sec, left.tv_nsec / 1'000};
  return ready;
}

// --- epoll(7) ------------------------------------------------------------------------------------

class Epoll final : public Description {
 public:
  explicit Epoll(Process& process) : Description(process, O_RDWR) {}

  Result Control(int operation, int number, const epoll_event* event) {
    const std::shared_ptr<Description>& description = process_.descriptor(number).description;
    const auto item = std::ranges::find_if(items_, [&](const Item& one) {
      return one.number == number && one.description.lock() == description;
    });
    if (operation != EPOLL_CTL_ADD && operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL)
      return -EINVAL;
    if (operation == EPOLL_CTL_ADD && item != items_.end()) return -EEXIST;
    if (operation != EPOLL_CTL_ADD && item == items_.end()) return -ENOENT;
    if (operation == EPOLL_CTL_DEL) {
      items_.erase(item);
    } else {
      (operation == EPOLL_CTL_ADD ? items_.emplace_back() : *item) = {
          number, description, event->events, event->data.u64};
    }
    return 0;
  }

  // Those that were reported go last, so that a small `events` starves none.
  Result Take(std::span<epoll_event> events) {
    std::erase_if(items_, [](const Item& item) { return item.description.expired(); });
    std::size_t count = 0;
    std::size_t looked = 0;
    for (; looked < items_.size() && count < events.size(); ++looked) {
      Item& item = items_[looked];
      const std::uint32_t ready = Ready(item);
      if (ready == 0) continue;
      events[count].events = ready;
      events[count++].data.u64 = item.data;
      item.is_armed = (item.events & EPOLLONESHOT) == 0;
      item.is_news = false;
    }
    std::rotate(items_.begin(), items_.begin() + static_cast<std::ptrdiff_t>(looked), items_.end());
    return static_cast<Result>(count);
  }

  bool Watches(const Description& other) const {
    return &other == this || std::ranges::any_of(items_, [&](const Item& item) {
      const auto inner = std::dynamic_pointer_cast<Epoll>(item.description.lock());
      return inner != nullptr && inner->Watches(other);
    });
  }
  Edges edges() override {
    Edges sum;
    for (const Item& item : items_) {
      if (const auto one = item.description.lock())
        sum.in += one->edges().in + one->edges().out + 1;
    }
    return sum;
  }
  std::uint32_t Events(std::uint32_t) override {
    return std::ranges::any_of(items_, [](Item& item) { return Ready(item) != 0; }) ? POLLIN : 0u;
  }

 private:
  struct Item {
    int number = 0;
    std::weak_ptr<Description> description;
    std::uint32_t events = 0;
    std::uint64_t data = 0;
    bool is_armed = true;
    bool is_news = true;  // an edge has come since it was reported
    Edges seen = {};
  };

  static std::uint32_t Ready(Item& item) {
    const std::shared_ptr<Description> description = item.description.lock();
    if (description == nullptr || !item.is_armed) return 0;
    if ((item.events & EPOLLET) == 0) return EventsOf(*description, item.events);
    const Edges now = description->edges();
    const Edges before = std::exchange(item.seen, now);
    if (!item.is_news && now.in == before.in && now.out == before.out) return 0;
    const std::uint32_t events = EventsOf(*description, item.events);
    item.is_news |= (events & (kAlways | POLLRDHUP)) != 0 ||
                    (now.in != before.in && (item.events & EPOLLIN) != 0) ||
                    (now.out != before.out && (item.events & EPOLLOUT) != 0);
    item.is_news &= events != 0;
    return item.is_news ? events : 0;
  }

  std::vector<Item> items_;
};

Result OpenEpollWith(Process& process, int flags) {
  return (flags & ~EPOLL_CLOEXEC) != 0 ? -EINVAL
                                       : process.Open(std::make_shared<Epoll>(process), flags != 0);
}
Result OpenEpoll(Process& process, int size) {
  return size <= 0 ? -EINVAL : OpenEpollWith(process, 0);
}
Result ControlEpoll(Process& process, int poller, int operation, int number,
                    const epoll_event* event) {
  if (event == nullptr && operation != EPOLL_CTL_DEL) return -EFAULT;
  if (!process.IsOpen(poller) || !process.IsOpen(number)) return -EBADF;
  if (!process.Find(number)->can_be_polled()) return -EPERM;
  auto* const epoll = process.Find<Epoll>(poller);
  if (epoll == nullptr || epoll == process.Find(number)) return -EINVAL;
  if (const auto* const inner = process.Find<Epoll>(number);
      inner != nullptr && inner->Watches(*epoll))
    return -ELOOP;
  return epoll->Control(operation, number, event);
}
Result WaitOnEpoll(Process& process, int poller, epoll_event* events, int most, int milliseconds) {
  if (!process.IsOpen(poller)) return -EBADF;
  auto* const epoll = process.Find<Epoll>(poller);
  if (epoll == nullptr || most <= 0) return -EINVAL;
  Result ready = 0;
  process.NotePolling();  // a descriptor that is always ready makes a busy loop too
  const LocalTime stalled = process.env().Now() + Milliseconds(milliseconds) + kLeastStall;
  AwaitFor(
      process,
      [&] {
        return (ready = epoll->Take({events, static_cast<std::size_t>(most)})) > 0;
      },
      Milliseconds(milliseconds));
  const bool was_paused = ready == 0 && milliseconds > 0 && process.env().Now() >= stalled;
  return was_paused && process.system().hazards.interrupts ? -EINTR : ready;
}

}  // namespace

std::shared_ptr<Description> NewEpoll(Process& process) {
  return std::make_shared<Epoll>(process);
}

void AddPollCalls(CallTable& table) {
  constexpr Argument kSet = {Argument::Kind::kBits, 0, true};
  constexpr Argument kPolled = {Argument::Kind::kArrayInOut, sizeof(pollfd), true};
  constexpr Argument kEvents = {Argument::Kind::kArrayOut, sizeof(epoll_event)};
  using enum Call;
  table.Add<Poll>(k_poll, k___poll_chk).Is(STAMPEDE_OLD_CALL(poll), {kPolled});
  table.Add<PollPrecisely>(k_ppoll, k___ppoll_chk)
      .Is(STAMPEDE_CALL(ppoll), {kPolled, kAny, kInOrNull<timespec>});
  table.Add<Select>(k_select).Is(STAMPEDE_OLD_CALL(select),
                                 {kAny, kSet, kSet, kSet, kOutOrNull<timeval>});
  table.Add<SelectPrecisely>(k_pselect).Is(STAMPEDE_CALL(pselect6),
                                           {kAny, kSet, kSet, kSet, kInOrNull<timespec>});
  table.Add<OpenEpoll>(k_epoll_create).Is(STAMPEDE_OLD_CALL(epoll_create));
  table.Add<OpenEpollWith>(k_epoll_create1).Is(STAMPEDE_CALL(epoll_create1));
  table.Add<ControlEpoll>(k_epoll_ctl)
      .Is(STAMPEDE_CALL(epoll_ctl), {kAny, kAny, kAny, kInOrNull<epoll_event>});
  table.Add<WaitOnEpoll>(k_epoll_wait, k_epoll_pwait)
      .Is(STAMPEDE_CALL(epoll_pwait), {kAny, kEvents})
      .Is(STAMPEDE_OLD_CALL(epoll_wait), {kAny, kEvents});
}

}  // namespace stampede::kernel
