// The C++ subject of test_failure_matrix.py. node.py is its twin.
//
// Each node sends five numbered beats, and hands out unique ids. Every bug needs a lost beat, so a
// command that drops the faults of a stored run does not find it again by chance.
//
//   BEATS_BUG    what a node does wrong when it notices a lost beat, or "none"
//   BEATS_EDIT   "timer" delays each beat by 1 us, and "undeclared" removes the guarantee
//   BEATS_RUNS   a file that gets a byte for each run
//   BEATS_STOP   the run that begins with Ctrl-C
#include "stampede/testing/main.h"

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <string>
#include <string_view>
#include <unistd.h>
#include <variant>

#include "stampede/harness/protocol.h"
#include "stampede/invariants/durable_term.h"
#include "stampede/invariants/election_safety.h"

namespace stampede {
namespace {

struct Beats;

bool IsSet(const char* variable, std::string_view value) {
  const char* found = std::getenv(variable);
  return found != nullptr && found == value;
}

// Exceeds the hunt's limit but not the default one, so it passes if a command forgets the limit.
// Such a command may go on for thousands of runs, so a process that survives this does it once.
void ExceedLimit() {
  static bool survived = false;
  if (survived) return;
  if (IsSet("BEATS_BUG", "hang")) {
    usleep(500'000);
  } else {
    std::string large(std::size_t{128} << 20U, 'x');
    [[maybe_unused]] const char* volatile used = large.data();  // or the compiler removes it
  }
  survived = true;
}

void CountRun() {
  const char* path = std::getenv("BEATS_RUNS");
  if (path == nullptr) return;
  std::ofstream file(path, std::ios::app);
  file << '.' << std::flush;
  // The test gives the command a process group of its own.
  if (IsSet("BEATS_STOP", std::to_string(file.tellp()))) kill(0, SIGINT);
}

}  // namespace

// A variable, so that one build runs with and without the guarantee.
template <>
StatedGuarantees kGuaranteesOf<Beats> = {};  // NOLINT(readability-identifier-naming)

namespace {

struct Beats : harness::WithWorkload<Beats> {
  static constexpr std::string_view kName = "beats";
  static constexpr harness::WorkloadSpec kWorkload = {.kind = harness::WorkloadKind::kUniqueIds};
  static constexpr bool kConverges = true;
  static constexpr std::uint64_t kBeats = 5;
  using Now = StepContext<Beats>;
  using Out = Effects<Beats>;

  struct Beat {
    std::uint64_t number = 0;
    STAMPEDE_FIELDS(Beat, number)
  };
  using Message = std::variant<harness::Request, harness::Reply, Beat>;
  enum class Timer : std::uint8_t { kTick, kAskAgain };
  friend constexpr auto EnumNames(Timer) { return Names("tick", "ask-again"); }
  struct Replica {
    std::uint64_t term = 2;
    bool leading = false;
    std::uint64_t sent = 0;
    std::uint64_t heard = 0;
    std::uint64_t skew = 0;
    STAMPEDE_FIELDS(Replica, term, leading, sent, heard, skew)
  };
  using Invariants = harness::Checks<Beats, ElectionSafety<Beats>, DurableTerm<Beats>>;

  static Duration Period() { return Microseconds(IsSet("BEATS_EDIT", "timer") ? 10'001 : 10'000); }

  static void OnStart(const Now& now, Replica& self, const Boot<Beats>&, Out& out) {
    self.leading = now.self.index() == 0;
    if (self.leading) CountRun();
    out.SetTimer(Timer::kTick, Period());
  }

  static void OnTimer(const Now& now, Replica& self, Timer, Out& out) {
    ++self.sent;
    for (const NodeId to : now.all_replicas()) {
      if (to != now.self) out.Send(to, Beat{self.sent});
    }
    if (self.sent < kBeats) out.SetTimer(Timer::kTick, Period());
  }

  static void OnMessage(const Now&, Replica& self, NodeId, const Beat& beat, Out& out) {
    if (beat.number > self.heard + 1) OnLostBeat(self, out);
    self.heard = std::max(self.heard, beat.number);
  }

  static void OnMessage(const Now&, Replica& self, NodeId from, const harness::Request& request,
                        Out& out) {
    const std::uint64_t id = 1000 * request.number + request.client + 100 * self.skew;
    out.Send(from, harness::Reply{request.number, {.value = static_cast<std::int64_t>(id)}});
  }

  static void OnLostBeat(Replica& self, Out& out) {
    const auto has_bug = [](std::string_view name) { return IsSet("BEATS_BUG", name); };
    out.Assert(!has_bug("assertion"), "no-beat-is-lost");
    if (has_bug("safety")) self.leading = true;
    if (has_bug("liveness")) out.CancelTimer(Timer::kTick);
    if (has_bug("guarantee")) self.term = 1;
    if (has_bug("death")) std::_Exit(7);
    if (has_bug("hang") || has_bug("memory")) ExceedLimit();
    if (has_bug("skew")) self.skew = 1;
  }

  static ReplicaSummary Summarize(const Context<Beats>&, const Replica& self) {
    return {.term = self.term,
            .serving = true,
            .leading = self.leading,
            .last = self.skew,
            .committed = self.sent};
  }
  static FaultBudget Budget(const Cluster<Beats>&) { return {.crashes = 0, .restarts = false}; }
  static ReplicaSet CanProgress(const Cluster<Beats>&, ReplicaSet members,
                                const Connectivity& links) {
    return links.whole() ? members : ReplicaSet();
  }
};

}  // namespace
}  // namespace stampede

int main(int argc, char** argv) {
  if (!stampede::IsSet("BEATS_EDIT", "undeclared"))
    stampede::kGuaranteesOf<stampede::Beats> = {{stampede::Guarantee::kMonotonicTerms}};
  return stampede::Main<stampede::Beats>(argc, argv);
}
