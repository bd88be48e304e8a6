#include "stampede/binaries/node.h"

#include <algorithm>
#include <climits>
#include <utility>

#include "absl/strings/str_join.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/core/internal/visit.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/run_position.h"
#include "stampede/kernel/net/socket.h"
#include "stampede/kernel/tasks/stacks.h"

namespace stampede::binaries {
namespace {

using hosted::internal::Transport;

constexpr auto kKernelTimers = kernel::Kernel::kTimers;
// A cluster must be ready and set up within so many timeouts.
constexpr int kTimeoutsToStart = 100;

thread_local std::weak_ptr<const Startup> latest_startup;

// Turns what a host puts out into the effects of a step. A client has no disk that the World knows.
class ToEffects final : public hosted::internal::Outlet {
 public:
  ToEffects(NodeId node, Startup& startup, Effects<Binaries>& out)
      : node_(node), startup_(startup), out_(out) {}

  void Send(std::uint16_t, std::size_t, hosted::Bytes, bool) override {}
  void Answer(const hosted::Request&, const std::any&, bool) override {}
  void SendSegment(Transport::Outgoing segment, bool at_once) override {
    hosted::internal::WithMessageOf(segment, [&](auto message) {
      at_once ? out_.SendNow(segment.to, std::move(message))
              : out_.Send(segment.to, std::move(message));
    });
  }
  void SetTimer(std::size_t kind, Duration after) override {
    out_.SetTimer(static_cast<Binaries::Timer>(kind), after);
  }
  void CancelTimer(std::size_t kind) override {
    out_.CancelTimer(static_cast<Binaries::Timer>(kind));
  }
  void Write(hosted::internal::Disk disk) override {
    if (!node_.is_client()) out_.Write({{startup_.disks[node_.index()] = std::move(disk)}});
  }
  void Sync(std::uint64_t number) override { out_.Sync(SyncToken(number)); }
  void Note(std::size_t) override { out_.Note(Binaries::Mark::kTells); }
  bool Logs() const override { return out_.logs(); }
  void Log(const std::string& line) override { out_.Log("{}", line); }
  // A finding leaves out lines that are indented.
  void LogOf(EffectKind next, const std::string& line) override {
    if (!node_.is_client()) out_.LogOf(next, "  " + line);
  }
  void LogSynced(const std::string& line) override { Log("  " + line); }

 private:
  NodeId node_;
  Startup& startup_;
  Effects<Binaries>& out_;
};

hosted::internal::Start StartOf(const Context<Binaries>& context, const Boot<Binaries>& boot) {
  hosted::internal::Start start;
  start.self = context.self.index();
  start.is_client = context.self.is_client();
  start.nodes = context.replicas;
  start.incarnation = boot.incarnation;
  start.version = context.version;
  start.timer_names = kKernelTimers;
  start.disk = boot.disk.disk;
  start.file_system = context.config.file_system;
  start.has_sockets = true;
  start.socket_clients = context.clients;
  return start;
}

}  // namespace

ClusterPlan& ThePlan() {
  static auto& plan = *new ClusterPlan();
  return plan;
}

std::shared_ptr<const Startup> LatestStartup() {
  return latest_startup.lock();
}

std::string LargeDisk::ToString() const {
  constexpr std::uint64_t kMostChanges = 2'000;
  constexpr std::uint64_t kMostBytes = 1 << 20;
  std::uint64_t bytes = journal().size() > kMostChanges ? kMostBytes : 0;
  for (std::uint64_t place = 1; place <= journal().size() && bytes < kMostBytes; ++place)
    bytes += journal().At(place).data.view().size();
  return bytes < kMostBytes ? Disk::ToString()
                            : "files after " + std::to_string(journal().size()) +
                                  " changes; `replay --disks` writes them";
}

void EndNode::operator()(Node* node) const {
  delete node;
}

// TCP on Linux first waits 200 ms, which is what a timeout of a second gives.
Node::Node(const Context<Binaries>& context, const Boot<Binaries>& boot)
    : plan_(
          (context.self.is_client() ? ThePlan().clients : ThePlan().servers)[context.self.index()]),
      startup_(context.config.startup.get()),
      traits_{context.self.is_client() || plan_.has_pipes ? "" : plan_.host,
              std::clamp<int>(context.config.processors, 1, kMostProcessors),
              ThePlan().date,
              /*checks_modes=*/true,
              context.config.keeps_alive_as_linux,
              context.config.renames_fail && plan_.command.hazards.failing_calls},
      varies_threads_(context.config.varies_threads),
      host_(StartOf(context, boot)) {
  if (context.self == NodeId::Replica(0) && boot.incarnation == 0)
    StallLog::OfThisThread().entries.clear();
  host_.transport().SetPace(
      std::clamp<std::int64_t>(ThePlan().timeout.microseconds() / 100'000, 1, 50));
  if (!context.self.is_client()) startup_->disks[context.self.index()] = boot.disk.disk;
}

Node::~Node() {
  host_.DropCallbacks();
  kernel_.reset();
}

kernel::Machine* Node::machine() const {
  return kernel_.has_value() ? static_cast<kernel::Machine*>(kernel_->process()) : nullptr;
}

void Node::Run(const Input<Binaries>& input, FileFaults faults, Effects<Binaries>& out,
               absl::FunctionRef<void()> act) {
  latest_startup = startup_;
  ToEffects outlet(host_.node(), *startup_, out);
  host_.Begin(outlet, input.now, Mix(input.entropy, ++runs_), faults);
  act();
  host_.End([this](Transport::Id id) {
    if (kernel_.has_value()) kernel_->OnConnection(id);
  });
  if (host_.failed_claim().empty()) return;
  out.Assert(false, host_.failed_claim());
  startup_->details = machine() == nullptr ? std::vector<std::string>() : machine()->details();
}

void Node::SetStalls(const StallsOfRun& stalls, bool is_ready) {
  stalls_ = {{}, stalls.is_healed};
  for (const NodeStall& one : stalls.of_all_nodes) {
    if (one.node == host_.node() && (is_ready || !one.site.empty()))
      stalls_.rules.push_back({one.salt, one.site, one.by, one.hit});
  }
}

std::vector<std::string> WaitsIn(const Node* node) {
  if (node == nullptr || node->machine() == nullptr) return {};
  return kernel::DescribeWaits(node->machine()->threads());
}

void Node::Take(const Input<Binaries>& input) {
  if (const auto* expire = std::get_if<Expire<Binaries>>(&input.event)) {
    host_.Expire(static_cast<std::size_t>(expire->timer));
  } else if (const auto* synced = std::get_if<Synced>(&input.event)) {
    host_.Synced(synced->token.value());
  } else if (const auto* receive = std::get_if<Receive<Binaries>>(&input.event)) {
    const auto take = [&](const auto& message) {
      if (message.kKind != hosted::internal::SegmentKind::kDatagram) {
        host_.transport().Take(receive->from, message.kKind, message.segment);
      } else if (kernel_.has_value()) {
        kernel_->TakeDatagram(receive->from, message.segment);
      }
    };
    internal::Visit(take, receive->message);
  }
}

// --- The program ---------------------------------------------------------------------------------

void Node::StartProgram() {
  if (kernel_.has_value()) return kernel_->Start();
  const auto start = [this](kernel::System& system, const kernel::Command&) {
    return NewMachine(system);
  };
  kernel_.emplace(host_,
                  kernel::Kernel::Service{start, plan_.command, plan_.may_exit,
                                          Duration(ThePlan().timeout.microseconds() / 2), traits_});
}

std::unique_ptr<kernel::Process> Node::NewMachine(kernel::System& system) {
  const bool is_client = host_.node().is_client();
  if (is_client || plan_.has_pipes) {
    input_ = std::make_shared<kernel::Pipe>(kernel::Pipe{.writers = 1});
    output_ = std::make_shared<kernel::Pipe>(kernel::Pipe{.readers = 1});
    printed_.clear();
  }
  command_.reset();
  host_.env().Note(Binaries::Mark::kTells);
  host_.env().Log("{} starts", plan_.host);
  const Duration slack =
      std::min(Duration(ThePlan().timeout.microseconds() / 100), Milliseconds(10));
  const bool starts_alike = is_client && host_.env().incarnation() == 0 && starts_++ == 0;
  const auto on_lack = [this](const std::string& call) {
    const bool is_optional = std::ranges::count(ThePlan().optional_calls, call) > 0;
    startup_->lacks_a_call |= !is_optional;
    if (!is_optional) host_.env().Note(Binaries::Mark::kTells);
    return is_optional;
  };
  const auto on_stall = [node = host_.node()](const kernel::StallRule& made) {
    StallLog::OfThisThread().entries.push_back({Time() + Duration(CurrentRunPosition().at),
                                                {node, made.salt, made.site, made.by, made.hit}});
  };
  const auto on_note = [this](const std::string& line) {
    host_.env().Note(Binaries::Mark::kTells);
    host_.env().Log("{}", line);
  };
  return std::make_unique<kernel::Machine>(
      system,
      kernel::Machine::Settings{
          plan_.files, slack, ThePlan().timeout, stalls_, on_stall,
          StallLog::OfThisThread().names_random_stalls, varies_threads_, input_, output_,
          starts_alike, [this](const std::string& line) { OnLine(kernel::WithoutColours(line)); },
          on_note, on_lack, plan_.may_exit},
      host_.env().version() == 2 && plan_.upgraded.has_value() ? *plan_.upgraded : plan_.launch);
}

void Node::OnLine(const std::string& line) {
  has_printed_ready_ |= line.find(plan_.ready.line) != std::string::npos;
  hosted::Env& env = host_.env();
  env.Note(Binaries::Mark::kTells);
  if (!env.Logs()) return;
  env.Log("{}: {}", plan_.host, internal::AsAscii(line));
  if (!host_.node().is_client()) startup_->logs[env.self()].append(line).push_back('\n');
}

void Node::Tell(Effects<Binaries>& out, const std::string& line) {
  out.Note(Binaries::Mark::kTells);
  out.Log("{}", line);
}

void Node::Feed(const std::string& bytes) {
  input_->bytes += bytes;
  ++input_->edges.in;
  kernel_->Resume();
}

std::optional<std::string> Node::TakeLine() {
  const std::size_t end = printed_.find('\n');
  if (end == std::string::npos) return std::nullopt;
  std::string line = printed_.substr(0, end);
  printed_.erase(0, end + 1);
  return line;
}

bool Node::DrainOutput() {
  if (output_ == nullptr || output_->bytes.empty()) return false;
  const bool was_full = output_->bytes.size() + PIPE_BUF > kernel::Pipe::kCapacity;
  printed_ += std::exchange(output_->bytes, {});
  ++output_->edges.out;
  return was_full;
}

// --- The start of the cluster --------------------------------------------------------------------

void Node::Tick() {
  host_.env().SetTimer(Duration(ThePlan().timeout.microseconds() / 2), [this] { Tick(); });
}

void Node::Prepare() {
  hosted::Env& env = host_.env();
  if (startup_->is_set_up || will_prepare_) return;
  const auto listens = [this](const kernel::Socket& one) {
    return (one.is_listening() || one.type == SOCK_DGRAM) && one.own.port == plan_.ready.port;
  };
  if (machine() != nullptr && (plan_.ready.line.empty() || has_printed_ready_) &&
      (plan_.ready.port == 0 || machine()->FindAny<kernel::Socket>(listens) != nullptr))
    startup_->ready.Add(host_.node());
  const bool is_ready = startup_->ready.Contains(host_.node());
  if (is_ready && env.self() != 0) return;
  const bool are_ready = startup_->ready == ReplicaSet::First(env.nodes());
  if (are_ready && machine() != nullptr) SetUp();
  if (startup_->is_set_up) return;

  if (!began_.has_value()) began_ = env.Now();
  if (env.Now() - *began_ > ThePlan().timeout * kTimeoutsToStart) {
    if (!is_ready) {
      return env.Fail("each node becomes ready within 100 timeouts: " + plan_.host +
                      (plan_.ready.line.empty() || has_printed_ready_
                           ? " does not listen on port " + std::to_string(plan_.ready.port)
                           : " prints no line that has the text of `ready`"));
    }
    if (are_ready)
      return env.Fail("the setup ends within 100 timeouts: its command " +
                      std::to_string(commands_done_ + 1) + " does not succeed");
  }
  will_prepare_ = true;
  env.SetTimer(Duration(ThePlan().timeout.microseconds() / 4), [this] {
    will_prepare_ = false;
    Prepare();
  });
}

// Each command is repeated until it succeeds, so it can also wait for something.
void Node::SetUp() {
  const std::vector<kernel::Launch>& setup = ThePlan().setup;
  if (command_ != nullptr && !command_->has_ended()) return;
  if (command_ != nullptr && std::exchange(command_, nullptr)->status == 0) ++commands_done_;
  startup_->is_set_up = commands_done_ == setup.size();
  host_.env().Note(Binaries::Mark::kTells);
  if (startup_->is_set_up) return host_.env().Log("the cluster is ready");
  host_.env().Log("setup: {}", absl::StrJoin(setup[commands_done_].arguments, " "));
  command_ = machine()->Spawn(setup[commands_done_]);
  kernel_->Resume();
}

void Binaries::Step(const Context<Binaries>& context, Replica& self, const Input<Binaries>& input,
                    Effects<Binaries>& out) {
  const auto* const boot = std::get_if<Boot<Binaries>>(&input.event);
  if (boot != nullptr) self.node.reset(new Node(context, *boot));
  Node& node = *self.node;
  node.SetStalls(self.stalls, node.startup().is_set_up);
  node.Run(input, self.faults, out, [&] {
    if (boot == nullptr) return node.Take(input);
    node.StartProgram();
    node.Prepare();
    node.Tick();
  });
  self.calls = node.calls();
  self.has_started = context.self.index() == 0 ? node.startup().is_set_up
                                               : node.startup().ready.Contains(context.self);
}

}  // namespace stampede::binaries
