#include "stampede/hunt/runs/second_process.h"

#include <array>
#include <chrono>
#include <csignal>
#include <functional>
#include <optional>
#include <random>
#include <string_view>
#include <sys/wait.h>
#include <utility>

#include "absl/hash/hash.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/node_language.h"
#include "stampede/replay/process/line_counts.h"
#include "stampede/replay/process/line_process.h"

namespace stampede {
namespace {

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

using StartProcess = std::function<absl::StatusOr<std::unique_ptr<internal::LineProcess>>()>;

// Starts the second process on the first request and ends it in the destructor.
class ProcessPeer final : public DeterminismPeer {
 public:
  ProcessPeer(StartProcess start, bool restartable)
      : start_(std::move(start)), restartable_(restartable) {}

  absl::Status Start() {
    if (started_) return failure_;
    started_ = true;
    auto process = start_();
    if (!process.ok()) return Fail(std::string(process.status().message()));
    process_ = *std::move(process);
    const auto line = process_->Receive(kTimeToStart);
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
    process_->Send(JsonLine(ToJson(request)));
    auto line = process_->Receive(limit);
    if (line.ok()) return line;
    if (!absl::IsAborted(line.status())) return Fail(std::string(line.status().message()));
    killed_ = WIFSIGNALED(process_->End()) && WTERMSIG(process_->End()) == SIGKILL;
    return failure_ = line.status();
  }

  // Ends the process. All later requests fail with `why`.
  absl::Status Fail(const std::string& why) {
    process_ = nullptr;
    return failure_ = absl::UnavailableError(why);
  }

  const StartProcess start_;
  const bool restartable_;
  bool started_ = false;
  bool killed_ = false;
  absl::Status failure_;
  std::unique_ptr<internal::LineProcess> process_;
  std::vector<std::string> unseen_;
};

// Gives each of the first repetitions a process of its own, and all later ones to the last of them.
// A static that is initialized once, such as a majority, keeps the value of a process's first run.
// A single peer would begin with the same run as the job, and so agree with it for ever.
class RotatingPeer final : public DeterminismPeer {
 public:
  ProcessPeer& Add(StartProcess start, bool restartable) {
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

}  // namespace

std::unique_ptr<DeterminismPeer> StartPeer(std::vector<std::string> arguments) {
  internal::LineProcess::Program program = {"/proc/self/exe", std::move(arguments)};
  // A program that counts for llvm-cov truncates its profile when it starts.
  if (internal::CountsLines()) program.variables = {"LLVM_PROFILE_FILE=/dev/null"};
  const auto start = [program] { return internal::LineProcess::Spawn(program); };
  auto peer = std::make_unique<RotatingPeer>();
  for (int left = PeerProcessCount(); left > 0; --left) peer->Add(start, true);
  return peer;
}

absl::StatusOr<std::unique_ptr<DeterminismPeer>> ForkPeer(const SeededRuns& runs) {
  const auto start = [&runs] {
    return internal::LineProcess::Fork(
        [&](int channel) { ServeRepetitions(runs, channel, channel); });
  };
  auto peer = std::make_unique<RotatingPeer>();
  for (int left = PeerProcessCount(); left > 0; --left) {
    if (auto status = peer->Add(start, false).Start(); !status.ok()) return status;
  }
  return peer;
}

void ServeRepetitions(const SeededRuns& runs, int in, int out) {
  internal::LineServer lines(in, out);
  HeapDisplacement heap;
  heap.Shift();
  if (!lines.Send(JsonLine(ToJson(ThisPlace())))) return;
  RepetitionServer server(runs);
  while (const auto request = lines.Receive()) {
    heap.Shift();
    const auto answer = server.Answer(*request);
    if (!answer.has_value() || !lines.Send(*answer)) return;
  }
}

}  // namespace stampede
