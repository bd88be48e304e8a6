#include "stampede/kernel/net/pipe.h"

#include <algorithm>
#include <climits>

#include "stampede/kernel/process.h"

namespace stampede::kernel {

PipeEnd::~PipeEnd() {
  if (PipeEnd::is_socket()) out_->was_reset = !std::exchange(in_->bytes, {}).empty();
  PipeEnd::Shutdown(SHUT_RDWR);
}

int PipeEnd::TakeError() {
  return in_ != nullptr && std::exchange(in_->was_reset, false) ? ECONNRESET : 0;
}

Result PipeEnd::Receive(std::span<char> bytes, int how, Endpoint*) {
  std::size_t done = 0;
  do {
    const bool can =
        Await([this] { return !in_->bytes.empty() || !in_->is_written || !in_->is_read; }, how,
              SO_RCVTIMEO);
    if (done > 0 && (!can || in_->bytes.empty())) break;
    if (!can) return -EAGAIN;
    if (in_->bytes.empty()) return -TakeError();
    const std::size_t size = in_->bytes.copy(bytes.data() + done, bytes.size() - done);
    done += size;
    if ((how & MSG_PEEK) != 0) break;
    if (Pipe::kCapacity - in_->bytes.size() < PIPE_BUF) ++in_->edges.out;
    in_->bytes.erase(0, size);
  } while ((how & MSG_WAITALL) != 0 && done < bytes.size());
  return static_cast<Result>(done);
}

// A write of up to PIPE_BUF bytes is whole or nothing: pipe(7).
Result PipeEnd::Send(std::string_view bytes, int how, const Endpoint*) {
  const std::size_t least = bytes.size() <= PIPE_BUF ? bytes.size() : 1;
  std::size_t done = 0;
  if (is_socket() && (!out_->is_read || !out_->is_written)) return Broken(how);
  while (done < bytes.size()) {
    if (!out_->is_read || !out_->is_written)
      return is_socket() && done > 0 ? static_cast<Result>(done) : Broken(how);
    const auto has_room = [&] { return Pipe::kCapacity - out_->bytes.size() >= least; };
    if (!Await([&] { return has_room() || !out_->is_read || !out_->is_written; }, how, SO_SNDTIMEO))
      break;
    if (!out_->is_read || !out_->is_written) continue;
    const std::string_view part = bytes.substr(done, Pipe::kCapacity - out_->bytes.size());
    out_->bytes += part;
    ++out_->edges.in;
    done += part.size();
  }
  return done == 0 && !bytes.empty() ? -EAGAIN : static_cast<Result>(done);
}

Result PipeEnd::Shutdown(int how) {
  if (in_ != nullptr && how != SHUT_WR) {
    in_->is_read = false;
    ++in_->edges.out;
  }
  if (out_ != nullptr && how != SHUT_RD) {
    out_->is_written = false;
    ++out_->edges.in;
  }
  return 0;
}

std::uint32_t PipeEnd::Events(std::uint32_t) {
  const bool in_ended = in_ != nullptr && !(in_->is_written && in_->is_read);
  const bool out_ended = out_ != nullptr && !(out_->is_written && out_->is_read);
  std::uint32_t events = in_ != nullptr && !in_->bytes.empty() ? POLLIN : 0;
  if (out_ != nullptr && Pipe::kCapacity - out_->bytes.size() >= PIPE_BUF) events |= POLLOUT;
  if (!is_socket()) return events | (in_ended ? POLLHUP : 0u) | (out_ended ? POLLERR : 0u);
  if (in_->was_reset) events |= POLLERR;
  return events | (in_ended ? POLLIN | POLLRDHUP : 0u) | (in_ended && out_ended ? POLLHUP : 0u);
}

Result OpenBoth(Process& process, std::shared_ptr<Description> first,
                std::shared_ptr<Description> second, bool closes_on_exec, int* numbers) {
  const Result one = process.Open(std::move(first), closes_on_exec);
  const Result other = process.Open(std::move(second), closes_on_exec);
  if (one >= 0 && other < 0) process.descriptor(static_cast<int>(one)) = {};
  if (other < 0) return other;
  numbers[0] = static_cast<int>(one);
  numbers[1] = static_cast<int>(other);
  return 0;
}

}  // namespace stampede::kernel
