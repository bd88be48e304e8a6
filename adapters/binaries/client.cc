// Carries the requests of the harness's client to a program, as lines of JSON, and its answers
// back. That program talks to the servers.
#include "absl/strings/str_cat.h"
#include "stampede/binaries/drivers.h"
#include "stampede/binaries/ready_cluster.h"
#include "stampede/external/own_operations.h"
#include "stampede/external/reader.h"

namespace stampede::binaries {
namespace {

// One step of a client.
class ClientStep {
 public:
  ClientStep(const Context<Binaries>& context, Binaries::Client& self, const Input<Binaries>& input,
             Effects<Binaries>& out)
      : context_(context), self_(self), input_(input), out_(out) {
    // The program's library has timeouts and retries of its own, and gets the time for them.
    const Duration timeout = ThePlan().timeout;
    settings_ = harness::ClientSettings::InRounds(ThePlan().serving_clients, timeout * 5, false);
    settings_.pause = timeout;
    settings_.numbers_restarts = true;
  }

  void Step() {
    self_.failed = false;
    const auto* const expire = std::get_if<Expire<Binaries>>(&input_.event);
    if (const auto* boot = std::get_if<Boot<Binaries>>(&input_.event)) {
      PowerOn(*boot);
    } else if (const auto* invoke = std::get_if<Invoke<Binaries>>(&input_.event)) {
      self_.operation = invoke->operation;
      if (external::IsUndrawn(self_.operation) &&
          !external::DrawLate(context_.config.session.get(), context_.self.index(),
                              self_.operation))
        return out_.GiveUp();
      self_.final_reads.Interrupt(self_.operation);
      Follow(self_.Invoke(settings_, invoke->number, /*reads_only=*/false, input_.entropy));
    } else if (expire != nullptr && expire->timer == Binaries::Timer::kAskAgain) {
      AskAgain();
    } else {
      Run([this] { self_.node->Take(input_); });
    }
    while (const std::optional<std::string> line = self_.node->TakeLine()) Hear(*line);
    self_.node->GoOn(input_, {}, out_);
    self_.calls = self_.node->calls();
  }

 private:
  void PowerOn(const Boot<Binaries>& boot) {
    if (!JoinReadyCluster(context_, input_, self_.node, out_)) {
      const bool has_drivers = context_.self.index() == 0 && !ThePlan().drivers.empty();
      self_.node.reset(has_drivers ? new Drivers(context_, boot) : new Node(context_, boot));
      if (has_drivers) Run([this] { static_cast<Drivers&>(*self_.node).PowerOn(); });
    }
    if (!ThePlan().model.empty() && !self_.node->startup().is_of_shared_start)
      external::NeedProgram(context_.config.session.get());
    self_.Boot(settings_, harness::FirstToAsk(context_), boot.incarnation);
  }

  void Run(absl::FunctionRef<void()> act) {
    Node& node = *self_.node;
    node.Run(input_, {}, out_, act);
    while (node.DrainOutput()) node.Run(input_, {}, out_, [&node] { node.Feed(""); });
  }
  void Wait(Duration span) { out_.SetTimer(Binaries::Timer::kAskAgain, span); }

  void Follow(const harness::Move& move) {
    move.sets.has_value() ? Wait(move.delay) : out_.CancelTimer(Binaries::Timer::kAskAgain);
    for (const NodeId node : move.asks) Ask(node);
    if (move.end == harness::Move::End::kGivenUp) out_.GiveUp();
    if (!self_.waits && HasFinalReads(Binaries::Harness())) Read(self_.ReadOn(ThePlan().timeout));
  }

  // A program that owes an answer is replaced, or that answer would pass for the next one.
  void Ask(NodeId server) {
    Node& node = *self_.node;
    self_.is_held = !node.startup().is_set_up;
    if (self_.is_held) return Wait(Duration(ThePlan().timeout.microseconds() / 4));
    std::string line = external::RequestText(context_.self.index(), self_.number, self_.operation);
    line.pop_back();
    absl::StrAppend(&line, R"(,"host":")", ThePlan().servers[server.index()].host, "\"}\n");
    Node::Tell(out_, "asks " + self_.operation.ToString(), LineKind::kRoutine);
    Run([&] {
      if (std::exchange(self_.is_busy, true) || !node.has_program()) node.StartProgram();
      node.Feed(line);
    });
  }

  void AskAgain() {
    if (self_.is_held) {
      Wait(settings_.patience);
      return Ask(self_.asked);
    }
    if (self_.is_busy) Node::Tell(out_, "its program has not answered in time");
    if (self_.waits) return Follow(self_.Expire(settings_));
    ReadOn({harness::Outcome::kTimeout});
  }

  void ReadOn(const harness::Result& result) {
    if (!HasFinalReads(Binaries::Harness())) return;
    Read(self_.ReadOn(Binaries::Harness().kind, settings_.servers, ThePlan().timeout, result));
  }
  // A final read gets as long as an operation. Only the pauses between rounds grow.
  void Read(const harness::Move& move) {
    Wait(move.asks.empty() ? move.delay : settings_.patience);
    for (const NodeId node : move.asks) Ask(node);
  }

  // Libraries print too.
  void Hear(const std::string& line) {
    if (!line.starts_with('{')) return Node::Tell(out_, "prints: " + external::Excerpt(line));
    const auto result = std::exchange(self_.is_busy, false)
                            ? external::ReadAnswer(line, Binaries::Harness().kind,
                                                   self_.operation.type, self_.number)
                            : absl::InvalidArgumentError("no request is open");
    if (!result.ok()) {
      Node::Tell(out_, external::Excerpt(line) +
                           " is no answer: " + std::string(result.status().message()));
      return out_.Assert(false, "the client prints one answer for each request");
    }
    const NodeId server =
        self_.final_reads.open.has_value() ? self_.final_reads.open->node : self_.asked;
    Node::Tell(out_, self_.operation.ToString() + ": " + result->ToString() + " (asked " +
                         ThePlan().servers[server.index()].host + ")");
    if (self_.makes_final_read()) {
      ReadOn(*result);
    } else if (self_.waits && IsAnswer(result->outcome)) {
      Follow(self_.Answered(self_.asked));
      out_.Return(*result);
    } else if (self_.waits) {
      Follow(self_.Missed(settings_, self_.asked, IsUnknown(result->outcome)));
    }
  }

  const Context<Binaries>& context_;
  Binaries::Client& self_;
  const Input<Binaries>& input_;
  Effects<Binaries>& out_;
  harness::ClientSettings settings_;
};

}  // namespace

void Binaries::Step(const Context<Binaries>& context, Client& self, const Input<Binaries>& input,
                    Effects<Binaries>& out) {
  // A scenario has a client by default, even if the cluster file has none.
  if (!ThePlan().clients.empty()) ClientStep(context, self, input, out).Step();
}

}  // namespace stampede::binaries
