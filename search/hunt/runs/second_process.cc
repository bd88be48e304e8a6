#include "stampede/hunt/runs/second_process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <fcntl.h>
#include <functional>
#include <optional>
#include <poll.h>
#include <random>
#include <spawn.h>
#include <string_view>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

#include "absl/hash/hash.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/node_language.h"
#include "stampede/replay/process/line_counts.h"
#include "stampede/replay/process/system_process.h"

namespace stampede {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::seconds kTimeToStart{60};
constexpr std::chrono::minutes kTimeForSteps{10};

// --- Messages between the two processes: one line of JSON for each request and each answer. The
// second process begins by sending its ProcessPlace.

struct RepetitionRequest {
  std::optional<std::uint64_t> repeat = {};  // a run seed; the answer is a RunDigest
  std::optional<std::uint64_t> steps = {};   // a run seed; answer: the steps' fingerprints
  std::optional<std::uint64_t> step = {};    // a step of that run, from 1; answer: its JSON text
  STAMPEDE_FIELDS(RepetitionRequest, repeat, steps, step)
};

// Values that may differ between processes and that a run must not depend on.
struct ProcessPlace {
  std::string greeting = "stampede repeats runs";
  std::uint64_t binary = 0;  // an address in the binary
  std::uint64_t salt = 0;    // Abseil's hash of a fixed value
  STAMPEDE_FIELDS(ProcessPlace, greeting, binary, salt)
};
ProcessPlace ThisPlace() {
  static const char in_binary = 0;
  ProcessPlace place;
  place.binary = reinterpret_cast<std::uintptr_t>(&in_binary);
  place.salt = absl::Hash<std::uint64_t>()(1);
  return place;
}

// --- The first process ---------------------------------------------------------------------------

struct SecondProcess {
  pid_t id = -1;
  internal::FileDescriptor channel;
};

// `start` gets both ends of a new channel, its own first. It returns the new process, or else -1.
absl::StatusOr<SecondProcess> StartSecond(const char* failure,
                                          absl::FunctionRef<pid_t(int, int)> start) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return internal::ProcessError("no channel to a second process");
  const internal::FileDescriptor theirs(ends[1]);
  SecondProcess process{start(ends[1], ends[0]), internal::FileDescriptor(ends[0])};
  if (process.id < 0) return internal::ProcessError(failure);
  return process;
}

absl::StatusOr<SecondProcess> StartBinary(std::vector<std::string> arguments) {
  return StartSecond("this program cannot be restarted", [&](int channel, int) {
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, channel, STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, channel, STDOUT_FILENO);
    // A program that counts for llvm-cov truncates its profile when it starts.
    std::vector<std::string> variables;
    if (internal::CountsLines()) variables.emplace_back("LLVM_PROFILE_FILE=/dev/null");
    for (char** each = environ; *each != nullptr; ++each) variables.emplace_back(*each);
    pid_t id = -1;
    const int error =
        posix_spawn(&id, "/proc/self/exe", &actions, nullptr,
                    internal::PointersTo(arguments).data(), internal::PointersTo(variables).data());
    posix_spawn_file_actions_destroy(&actions);
    errno = error;
    return error == 0 ? id : -1;
  });
}

absl::StatusOr<SecondProcess> ForkHere(const SeededRuns& runs) {
  return StartSecond("this process cannot be forked", [&](int channel, int of_parent) {
    if (const pid_t id = fork(); id != 0) return id;
    close(of_parent);
    // An exception must end the child, not unwind into the parent's code.
    [&]() noexcept { ServeRepetitions(runs, channel, channel); }();
    _exit(0);  // the exit handlers belong to the parent
  });
}

// Starts the second process on the first request and ends it in the destructor.
class ProcessPeer final : public DeterminismPeer {
 public:
  ProcessPeer(std::function<absl::StatusOr<SecondProcess>()> start, bool restartable)
      : start_(std::move(start)), restartable_(restartable) {}
  ProcessPeer(const ProcessPeer&) = delete;
  ProcessPeer& operator=(const ProcessPeer&) = delete;
  ~ProcessPeer() override { End(); }

  absl::Status Start() {
    if (started_) return failure_;
    started_ = true;
    auto process = start_();
    if (!process.ok()) return Fail(std::string(process.status().message()));
    process_ = *std::move(process);
    const auto line = ReadLine(kTimeToStart);
    if (!line.ok()) return Fail(std::string(line.status().message()));
    const auto json = ParseJson(*line);
    const ProcessPlace here = ThisPlace();
    ProcessPlace there;
    if (!json.ok() || !FromJson(*json, there).ok() || there.greeting != here.greeting) {
      return Fail("the restarted program does not repeat runs");
    }
    unseen_.clear();
    if (there.binary == here.binary) unseen_.emplace_back("the binary's addresses");
    if (there.salt == here.salt) unseen_.emplace_back("the salt of Abseil's hashes");
    return absl::OkStatus();
  }

  absl::StatusOr<RunDigest> Repeat(std::uint64_t run_seed,
                                   std::chrono::milliseconds limit) override {
    auto digest = Ask<RunDigest>({.repeat = run_seed}, limit);
    if (absl::IsAborted(digest.status()) && restartable_) {
      // The process may have been killed from outside. Retry the run alone in a new process.
      started_ = false;
      failure_ = absl::OkStatus();
      digest = Ask<RunDigest>({.repeat = run_seed}, limit);
    }
    // A kill from outside says nothing about the run.
    if (absl::IsAborted(digest.status()) && (killed_ || !restartable_)) {
      return absl::UnavailableError(digest.status().message());
    }
    return digest;
  }
  absl::StatusOr<std::vector<std::uint64_t>> StepFingerprints(std::uint64_t run_seed) override {
    return Ask<std::vector<std::uint64_t>>({.steps = run_seed}, kTimeForSteps);
  }
  absl::StatusOr<std::string> StepText(std::uint64_t step) override {
    return AskForLine({.step = step}, kTimeForSteps);
  }
  std::vector<std::string> unseen() const override { return unseen_; }

 private:
  template <class Answer>
  absl::StatusOr<Answer> Ask(const RepetitionRequest& request, std::chrono::milliseconds limit) {
    const auto line = AskForLine(request, limit);
    if (!line.ok()) return line.status();
    const auto json = ParseJson(*line);
    Answer answer;
    if (!json.ok() || !FromJson(*json, answer).ok()) return Fail("it sent an invalid response");
    return answer;
  }

  absl::StatusOr<std::string> AskForLine(const RepetitionRequest& request,
                                         std::chrono::milliseconds limit) {
    if (auto status = Start(); !status.ok()) return status;
    const std::string line = JsonLine(ToJson(request)) + "\n";
    // A request is short, so a partial send means that the other end is gone.
    const ssize_t sent = send(process_.channel.get(), line.data(), line.size(), MSG_NOSIGNAL);
    if (sent != static_cast<ssize_t>(line.size())) return FailAsEnded();
    return ReadLine(limit);
  }

  absl::StatusOr<std::string> ReadLine(std::chrono::milliseconds limit) {
    const auto deadline = Clock::now() + limit;
    std::string line;
    while (true) {
      const auto left =
          std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now()).count();
      pollfd readable{process_.channel.get(), POLLIN, 0};
      const int ready = poll(&readable, 1, static_cast<int>(std::max<std::int64_t>(left, 0)));
      if (ready < 0 && errno == EINTR) continue;
      if (ready == 0) {
        return Fail("it did not respond within " + std::to_string(limit.count()) + " ms");
      }
      char part[1 << 16];
      const ssize_t count = recv(process_.channel.get(), part, sizeof(part), 0);
      if (count < 0 && errno == EINTR) continue;
      if (count <= 0) return FailAsEnded();
      line.append(part, static_cast<std::size_t>(count));
      if (line.back() != '\n') continue;
      line.pop_back();
      return line;
    }
  }

  // Ends the process. All later requests fail with `why`.
  absl::Status Fail(const std::string& why) {
    End();
    failure_ = absl::UnavailableError(why);
    return failure_;
  }

  // Records that the process has ended by itself.
  absl::Status FailAsEnded() {
    const int status = End();
    failure_ = absl::AbortedError("it " + internal::HowItEnded(status));
    killed_ = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
    return failure_;
  }

  // Closes the channel, kills the process if it has not exited after 2 s, and returns its status.
  int End() {
    if (process_.id < 0) return 0;
    process_.channel.Close();
    if (!internal::EndsSoon(process_.id)) kill(process_.id, SIGKILL);
    int status = 0;
    internal::ReapChild(std::exchange(process_.id, -1), status);
    return status;
  }

  const std::function<absl::StatusOr<SecondProcess>()> start_;
  const bool restartable_;
  bool started_ = false;
  bool killed_ = false;
  absl::Status failure_;
  SecondProcess process_;
  std::vector<std::string> unseen_;
};

// Gives each of the first repetitions a process of its own, and all later ones to the last of them.
// A static that is initialized once, such as a majority, keeps the value of a process's first run.
// A single peer would begin with the same run as the job, and so agree with it for ever.
class RotatingPeer final : public DeterminismPeer {
 public:
  // Newest first, because a fork holds the channels of earlier forks open.
  ~RotatingPeer() override {
    while (!peers_.empty()) peers_.pop_back();
  }

  ProcessPeer& Add(std::function<absl::StatusOr<SecondProcess>()> start, bool restartable) {
    return *peers_.emplace_back(std::make_unique<ProcessPeer>(std::move(start), restartable));
  }

  absl::StatusOr<RunDigest> Repeat(std::uint64_t run_seed,
                                   std::chrono::milliseconds limit) override {
    if (std::exchange(has_repeated_, true) && peers_.size() > 1) peers_.pop_back();
    return peers_.back()->Repeat(run_seed, limit);
  }
  absl::StatusOr<std::vector<std::uint64_t>> StepFingerprints(std::uint64_t run_seed) override {
    return peers_.back()->StepFingerprints(run_seed);
  }
  absl::StatusOr<std::string> StepText(std::uint64_t step) override {
    return peers_.back()->StepText(step);
  }
  std::vector<std::string> unseen() const override { return peers_.back()->unseen(); }

 private:
  std::vector<std::unique_ptr<ProcessPeer>> peers_;
  bool has_repeated_ = false;
};

// Several only for a protocol that is compiled into this program. A later process would load any
// other program again, which the user may have edited since the hunt began.
int PeerProcessCount() {
  return internal::NodesAreExternal() ? 1 : 8;
}

// --- The second process --------------------------------------------------------------------------

// Holds blocks of random sizes and replaces some in each Shift(). Objects allocated between the
// blocks then get other addresses, in another order, than in any other process.
class HeapDisplacement {
 public:
  void Shift() {
    for (std::size_t i = 0; i < blocks_.size(); ++i) {
      const std::uint64_t draw = Next() % 3;
      if (draw == 0) blocks_[i].reset();
      if (draw != 1) continue;
      // One block in 200 may have up to 4 MiB, enough to shift the addresses that mmap returns.
      const unsigned largest = i % 200 == 0 ? 1u << 22 : 1u << (4 + i % 9);
      blocks_[i] = std::make_unique_for_overwrite<char[]>(8 + Next() % largest);
    }
  }

 private:
  std::uint64_t Next() { return Draw(key_, ++drawn_); }

  const std::uint64_t key_ = std::random_device()();
  std::uint64_t drawn_ = 0;
  std::array<std::unique_ptr<char[]>, 2000> blocks_;
};

class RepetitionServer {
 public:
  explicit RepetitionServer(const SeededRuns& runs) : runs_(runs), worker_(runs.NewWorker()) {}

  // Returns nullopt if the line is not a valid request.
  std::optional<std::string> Answer(std::string_view line) {
    const auto json = ParseJson(line);
    RepetitionRequest request;
    if (!json.ok() || !FromJson(*json, request).ok()) return std::nullopt;
    if (request.repeat.has_value()) {
      return JsonLine(ToJson(DigestOf(worker_->Run(*request.repeat), *worker_)));
    }
    if (request.steps.has_value()) {
      steps_ = runs_.StepTexts(*request.steps);
      std::vector<std::uint64_t> fingerprints;
      for (const std::string& step : steps_) fingerprints.push_back(Fingerprint(step));
      return JsonLine(ToJson(fingerprints));
    }
    const std::uint64_t step = request.step.value_or(0);
    if (step == 0 || step > steps_.size()) return std::nullopt;
    return steps_[step - 1];
  }

 private:
  const SeededRuns& runs_;
  std::unique_ptr<RunWorker> worker_;
  std::vector<std::string> steps_;
};

bool SendLine(int file, std::string text) {
  text += '\n';
  return internal::WriteAll(file, text);
}

}  // namespace

std::unique_ptr<DeterminismPeer> StartPeer(std::vector<std::string> arguments) {
  const auto start = [arguments = std::move(arguments)] { return StartBinary(arguments); };
  auto peer = std::make_unique<RotatingPeer>();
  for (int left = PeerProcessCount(); left > 0; --left) peer->Add(start, true);
  return peer;
}

absl::StatusOr<std::unique_ptr<DeterminismPeer>> ForkPeer(const SeededRuns& runs) {
  auto peer = std::make_unique<RotatingPeer>();
  for (int left = PeerProcessCount(); left > 0; --left) {
    if (auto status = peer->Add([&runs] { return ForkHere(runs); }, false).Start(); !status.ok())
      return status;
  }
  return peer;
}

void ServeRepetitions(const SeededRuns& runs, int in, int out) {
  internal::FollowParent();
  const int answers = dup(out);
  const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (answers < 0 || nowhere < 0 || dup2(nowhere, STDOUT_FILENO) < 0) return;
  HeapDisplacement heap;
  heap.Shift();
  if (!SendLine(answers, JsonLine(ToJson(ThisPlace())))) return;
  RepetitionServer server(runs);
  std::string buffer;
  while (true) {
    char part[256];
    const ssize_t count = internal::Uninterrupted([&] { return read(in, part, sizeof(part)); });
    if (count <= 0) return;
    buffer.append(part, static_cast<std::size_t>(count));
    for (std::size_t end; (end = buffer.find('\n')) != std::string::npos;) {
      heap.Shift();
      const auto answer = server.Answer(std::string_view(buffer).substr(0, end));
      if (!answer.has_value() || !SendLine(answers, *answer)) return;
      buffer.erase(0, end + 1);
    }
  }
}

}  // namespace stampede
