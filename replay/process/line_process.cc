#include "stampede/replay/process/line_process.h"

#include <algorithm>
#include <cstdio>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <utility>

#include "stampede/core/process/run_position.h"
#include "stampede/replay/process/system_process.h"

namespace stampede::internal {
namespace {

// Reads from `file` until `buffer` has a line, and takes that. Returns nothing at the end of the
// input, or once `wait`, which comes before each read, returns false.
std::optional<std::string> TakeLineFrom(int file, std::string& buffer,
                                        absl::FunctionRef<bool()> wait) {
  std::size_t end = buffer.find('\n');
  while (end == std::string::npos) {
    char part[1 << 16];
    const ssize_t count =
        wait() ? Uninterrupted([&] { return read(file, part, sizeof(part)); }) : 0;
    if (count <= 0) return std::nullopt;
    buffer.append(part, static_cast<std::size_t>(count));
    end = buffer.find('\n', buffer.size() - static_cast<std::size_t>(count));
  }
  std::string line = buffer.substr(0, end);
  buffer.erase(0, end + 1);
  return line;
}

}  // namespace

absl::StatusOr<std::unique_ptr<LineProcess>> LineProcess::Start(
    const std::string& failure, absl::FunctionRef<pid_t(LineProcess&, int)> start) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return ProcessError("no channel to a second process");
  std::unique_ptr<LineProcess> process(new LineProcess());
  process->channel_ = FileDescriptor(ends[0]);
  const FileDescriptor theirs(ends[1]);
  process->id_ = start(*process, theirs.get());
  if (process->id_ < 0) return ProcessError(failure);
  return process;
}

absl::StatusOr<std::unique_ptr<LineProcess>> LineProcess::Spawn(Program program) {
  return Start("cannot start " + program.path, [&](LineProcess& process, int channel) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, channel, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, channel, STDOUT_FILENO);
    if (program.keeps_errors) {
      process.said_ = FileDescriptor(memfd_create("stderr", MFD_CLOEXEC));
      posix_spawn_file_actions_adddup2(&actions, process.said_.get(), STDERR_FILENO);
    }
    for (char** each = environ; *each != nullptr; ++each) program.variables.emplace_back(*each);
    pid_t id = -1;
    const int error =
        posix_spawn(&id, program.path.c_str(), &actions, nullptr,
                    PointersTo(program.arguments).data(), PointersTo(program.variables).data());
    posix_spawn_file_actions_destroy(&actions);
    errno = error;
    return error == 0 ? id : -1;
  });
}

absl::StatusOr<std::unique_ptr<LineProcess>> LineProcess::Fork(
    absl::FunctionRef<void(int channel)> serve) {
  return Start("this process cannot be forked", [&](LineProcess& process, int channel) {
    std::fflush(nullptr);  // or the child would inherit the buffered output
    if (const pid_t id = fork(); id != 0) return id;
    process.channel_.Close();
    // An exception must end the child, not unwind into the parent's code.
    [&]() noexcept { serve(channel); }();
    _exit(0);  // the exit handlers belong to the parent
  });
}

LineProcess::~LineProcess() {
  if (is_of_this_process()) End();
}

void LineProcess::Send(std::string line) {
  line += '\n';
  for (std::string_view rest = line; !rest.empty();) {
    const ssize_t some =
        Uninterrupted([&] { return send(channel_.get(), rest.data(), rest.size(), MSG_NOSIGNAL); });
    if (some <= 0) return;
    rest.remove_prefix(static_cast<std::size_t>(some));
  }
}

absl::StatusOr<std::string> LineProcess::Receive(std::optional<std::chrono::milliseconds> limit,
                                                 const std::function<bool()>& stop) {
  const auto begin = std::chrono::steady_clock::now();
  absl::Status failure;
  const auto wait = [&] {
    for (pollfd readable{channel_.get(), POLLIN, 0}; failure.ok();) {
      NoteSearching();  // or the parent of this process would take it to hang
      const bool has_news = poll(&readable, 1, 50) > 0;
      if (stop && stop()) {
        if (id_ >= 0) kill(id_, SIGKILL);
        failure = absl::CancelledError("interrupted");
      } else if (has_news) {
        return true;
      } else if (limit.has_value() && std::chrono::steady_clock::now() - begin > *limit) {
        failure = absl::DeadlineExceededError("it did not respond within " +
                                              std::to_string(limit->count()) + " ms");
      }
    }
    return false;
  };
  if (auto line = TakeLineFrom(channel_.get(), buffer_, wait)) return *std::move(line);
  const int status = End();
  return failure.ok() ? absl::AbortedError("it " + HowItEnded(status)) : failure;
}

int LineProcess::End() {
  if (id_ < 0) return status_;
  shutdown(channel_.get(), SHUT_RDWR);  // forks of this process hold the channel open
  if (!EndsSoon(id_)) kill(id_, SIGKILL);
  ReapChild(std::exchange(id_, -1), status_);
  return status_;
}

std::string LineProcess::Said() const {
  constexpr off_t kMaxShown = 1'000;
  std::string said(kMaxShown, '\0');
  const off_t from = std::max<off_t>(0, lseek(said_.get(), 0, SEEK_END) - kMaxShown);
  said.resize(static_cast<std::size_t>(
      std::max<ssize_t>(0, pread(said_.get(), said.data(), said.size(), from))));
  return said;
}

LineServer::LineServer(int in, int out) : in_(in), out_(fcntl(out, F_DUPFD_CLOEXEC, 3)) {
  FollowParent();
  const FileDescriptor nowhere(open("/dev/null", O_WRONLY | O_CLOEXEC));
  dup2(nowhere.get(), STDOUT_FILENO);
}

std::optional<std::string> LineServer::Receive() {
  return TakeLineFrom(in_, buffer_, [] { return true; });
}

}  // namespace stampede::internal
