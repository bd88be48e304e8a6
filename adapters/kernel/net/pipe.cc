#include "stampede/kernel/net/pipe.h"

#include <algorithm>
#include <climits>

#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/process.h"

namespace stampede::kernel {

PipeEnd::PipeEnd(Process& process, int initial_flags, std::shared_ptr<Pipe> of)
    : Description(process, initial_flags),
      pipe(std::move(of)),
      earlier_writers_(pipe->is_named && pipe->writers == 0 ? pipe->all_writers : -1) {
  if (pipe->inode == 0) pipe->inode = ++process.inodes;
  for (int* const count : {&pipe->readers, &pipe->all_readers}) *count += may_read() ? 1 : 0;
  for (int* const count : {&pipe->writers, &pipe->all_writers}) *count += may_write() ? 1 : 0;
}

PipeEnd::~PipeEnd() {
  if (may_read() && --pipe->readers == 0) ++pipe->edges.out;
  if (may_write() && --pipe->writers == 0) ++pipe->edges.in;
}

Result PipeEnd::Read(std::span<char> bytes) {
  if (bytes.empty()) return 0;
  if (!process_.Await([this] { return !pipe->bytes.empty() || pipe->writers == 0; }, blocks()))
    return -EAGAIN;
  if (pipe->capacity - pipe->bytes.size() < PIPE_BUF) ++pipe->edges.out;
  const std::size_t size = pipe->bytes.copy(bytes.data(), bytes.size());
  pipe->bytes.erase(0, size);
  return static_cast<Result>(size);
}

// A write of up to PIPE_BUF bytes is whole or nothing.
Result PipeEnd::Write(std::string_view bytes) {
  const std::size_t least = bytes.size() <= PIPE_BUF ? bytes.size() : 1;
  const auto can_go_on = [&] {
    return pipe->capacity - pipe->bytes.size() >= least || pipe->readers == 0;
  };
  std::size_t done = 0;
  while (done < bytes.size() && process_.Await(can_go_on, blocks())) {
    if (pipe->readers == 0) return process_.BrokenPipe();
    const std::string_view part = bytes.substr(done, pipe->capacity - pipe->bytes.size());
    pipe->bytes += part;
    ++pipe->edges.in;
    done += part.size();
  }
  return done == 0 && !bytes.empty() ? -EAGAIN : static_cast<Result>(done);
}

std::uint32_t PipeEnd::Events(std::uint32_t) {
  std::uint32_t events = 0;
  if (may_read() && !pipe->bytes.empty()) events |= POLLIN;
  if (may_read() && pipe->writers == 0 && pipe->all_writers != earlier_writers_) events |= POLLHUP;
  if (may_write() && pipe->capacity - pipe->bytes.size() >= PIPE_BUF) events |= POLLOUT;
  return events | (may_write() && pipe->readers == 0 ? POLLERR : 0u);
}

void PipeEnd::Stat(struct stat& status) const {
  status.st_mode = S_IFIFO | 0600;
  status.st_ino = pipe->inode;
  status.st_nlink = 1;
  if (pipe->is_named) StatOf(process_, {.name = {}, .inode = pipe->inode}, status);
}

Result OpenNamedPipe(Process& process, std::uint64_t inode, int flags, bool closes_on_exec) {
  const auto* const other = process.FindAny<PipeEnd>(
      [inode](const PipeEnd& one) { return one.pipe->is_named && one.pipe->inode == inode; });
  const bool writes = (flags & O_ACCMODE) == O_WRONLY;
  if (writes && (flags & O_NONBLOCK) != 0 && (other == nullptr || other->pipe->readers == 0))
    return -ENXIO;
  const auto number = static_cast<int>(
      process.Open(std::make_shared<PipeEnd>(
                       process, flags,
                       other != nullptr ? other->pipe : std::make_shared<Pipe>(Pipe{inode, true})),
                   closes_on_exec));
  if (number < 0 || (flags & O_NONBLOCK) != 0) return number;
  const auto peers = [&](bool ever) {
    const auto* const own = process.Find<PipeEnd>(number);  // another thread may have closed it
    if (own == nullptr) return -1;
    const Pipe& pipe = *own->pipe;
    return writes ? (ever ? pipe.all_readers : pipe.readers)
           : ever ? pipe.all_writers
                  : pipe.writers;
  };
  const int before = peers(true);
  if (process.WaitUntil([&] { return peers(false) != 0 || peers(true) != before; }, std::nullopt))
    return number;
  process.descriptor(number) = {};
  return -EAGAIN;  // a signal has come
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
