#include "stampede/binaries/node.h"

#include <algorithm>
#include <climits>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/values/visit.h"
#include "stampede/kernel/tasks/stacks.h"

namespace stampede::binaries {
namespace {

using hosted::internal::Transport;

constexpr auto kKernelTimers = kernel::Kernel::kTimers;

thread_local std::weak_ptr<const Startup> latest_startup;

// Turns what a host puts out into the effects of a step. A client has no disk that the World knows.
class ToEffects final : public hosted::internal::Outlet {
 public:
  ToEffects(NodeId node, Startup& startup, const hosted::internal::Disk& synced_before,
            Effects<Binaries>& out)
      : node_(node), startup_(startup), synced_before_(synced_before), out_(out) {}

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
    if (!node_.is_client())
      out_.Write({{startup_.disks[node_.index()] = std::move(disk), synced_before_}});
  }
  void Sync(std::uint64_t number) override { out_.Sync(SyncToken(number)); }
  void Note(std::size_t mark) override {
    out_.Note(Binaries::Mark::kTells);
    if (mark > 0) out_.Note(static_cast<Binaries::Mark>(mark));
  }
  bool Logs() const override { return out_.logs(); }
  void Log(const std::string& line) override { out_.Log("{}", line); }
  void LogOf(EffectKind next, const std::string& line) override {
    const LineKind kind = next == EffectKind::kWrite ? LineKind::kDiskWrite : LineKind::kDetail;
    if (!node_.is_client()) out_.LogOf(next, Tagged(kind, "  " + line));
  }
  void LogSynced(const std::string& line) override { Log(Tagged(LineKind::kDetail, "  " + line)); }
  void LogCrash(const std::string& line) override {
    Log(Tagged(
        hosted::internal::TellsOfLoss(line) ? LineKind::kLostInCrash : LineKind::kKeptInCrash,
        line));
  }

 private:
  NodeId node_;
  Startup& startup_;
  const hosted::internal::Disk& synced_before_;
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

kernel::Traits TraitsOf(const Context<Binaries>& context, const NodePlan& plan) {
  return {context.self.is_client() || plan.has_pipes ? "" : plan.host,
          std::clamp<int>(context.config.processors, 1, kMostProcessors),
          ThePlan().date,
          /*checks_modes=*/true,
          context.config.keeps_alive_as_linux,
          context.config.renames_fail && plan.command.hazards.failing_calls};
}

// LeakSanitizer stops the threads with ptrace, which the kernel lacks.
kernel::Launch WithVariables(kernel::Launch launch) {
  constexpr char kOptions[] = "LSAN_OPTIONS=";
  std::vector<std::string>& all = launch.environment;
  const auto own =
      std::ranges::find_if(all, [&](const std::string& one) { return one.starts_with(kOptions); });
  (own == all.end() ? all.emplace_back(kOptions) : *own) += ":detect_leaks=0";
  all.push_back("ANTITHESIS_STOP_FAULTS=" + std::string(kStopFaultsProgram));
  return launch;
}

// Otherwise a panic is exit code 2, which a program may also choose.
void MakeGoPanicsAbort(std::vector<std::string>& environment) {
  std::erase_if(environment,
                [](const std::string& one) { return one.starts_with("GOTRACEBACK="); });
  environment.emplace_back("GOTRACEBACK=crash");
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
      host_(StartOf(context, boot)),
      startup_(context.config.startup.get()),
      traits_(TraitsOf(context, plan_)),
      varies_threads_(context.config.varies_threads),
      assertions_({[this](Failure failure) {
  Say("an assertion fails: " + failure.claim);
  Fail(std::move(failure));
                   },
                   [this](const std::string& message) {
  const std::vector<std::string>& marks = ThePlan().marks;
  if (const auto found = std::ranges::find(marks, message); found != marks.end())
    host_.env().Note(static_cast<Binaries::Mark>(1 + found - marks.begin()));
                   },
                   [this](const std::string& line) {
  OnLine(line); }, [this]() -> auto& { return startup_->notes;
}  // namespace stampede::binaries
, [this](Duration period) {
  startup_->quiet_period = std::max(startup_->quiet_period, period);
  return !startup_->is_set_up || startup_->is_calm;
}  // namespace stampede::binaries
}) {
  if (context.self == NodeId::Replica(0) && boot.incarnation == 0)
    StallLog::OfThisThread().entries.clear();
  host_.transport().SetPace(
      std::clamp<std::int64_t>(ThePlan().timeout.microseconds() / 100'000, 1, 50));
  if (!context.self.is_client()) startup_->disks[context.self.index()] = boot.disk.disk;
  host_.transport().SplitWrites();
  host_.transport().TellOfStops();
  if (boot.disk.disk.was_damaged()) startup_->damaged.Add(context.self);
}

Node::~Node() {
  host_.DropCallbacks();
  kernel_.reset();
  for_drivers_.reset();
}

void Node::Join(const Context<Binaries>& context, const hosted::internal::Disk& synced) {
  startup_ = context.config.startup.get();
  synced_before_ = synced;
  traits_ = TraitsOf(context, plan_);
  for (auto* kernel : {&kernel_, &for_drivers_}) {
    if (kernel->has_value()) (*kernel)->system().traits = traits_;
  }
  host_.set_socket_clients(context.clients);
}

kernel::Machine* Node::MachineOf(const std::optional<kernel::Kernel>& kernel) {
  return kernel.has_value() ? static_cast<kernel::Machine*>(kernel->process()) : nullptr;
}

std::vector<kernel::Machine*> Node::machines() const {
  std::vector<kernel::Machine*> all = {MachineOf(kernel_), MachineOf(for_drivers_)};
  std::erase(all, nullptr);
  return all;
}

std::uint64_t Node::calls() const {
  const auto digest = [](const kernel::Machine* one) { return one == nullptr ? 0 : one->digest(); };
  return digest(MachineOf(kernel_)) + digest(MachineOf(for_drivers_));
}

std::uint64_t Node::CountCalls() const {
  return (kernel_.has_value() ? kernel_->system().calls : 0) +
         (for_drivers_.has_value() ? for_drivers_->system().calls : 0);
}

void Node::Run(const Input<Binaries>& input, FileFaults faults, Effects<Binaries>& out,
               absl::FunctionRef<void()> act) {
  latest_startup = startup_;
  ToEffects outlet(host_.node(), *startup_, synced_before_, out);
  host_.Begin(outlet, input.now + startup_->ahead[host_.node()], Mix(input.entropy, ++runs_),
              faults);
  act();
  FollowStop(faults.stopped);
  host_.End([this](Transport::Id id) {
    if (kernel_.has_value()) kernel_->OnConnection(id);
    if (for_drivers_.has_value()) for_drivers_->OnConnection(id);
  });
  if (out.failed_claim().empty()) Report(out);
}

// The World tells a node of its faults only in a step, so a stopped one looks now and then.
void Node::FollowStop(bool is_stopped) {
  if (std::exchange(was_stopped_, is_stopped) && !is_stopped && kernel_.has_value())
    kernel_->Resume();
  if (is_stopped && kernel_.has_value()) ++kernel_->system().stops;
  if (!is_stopped || stalls_.is_healed || std::exchange(awaits_end_of_stop_, true)) return;
  host_.env().SetTimer(Duration(ThePlan().timeout.microseconds() / 20),
                       [this] { awaits_end_of_stop_ = false; });
}

bool Node::MayAbort() const {
  return plan_.may_abort || (!host_.node().is_client() && startup_->damaged.Contains(host_.node()));
}

// A shared start keeps its failures for the run, which knows whether they are disabled.
void Node::Report(Effects<Binaries>& out) {
  const bool has_stopped = !host_.failed_claim().empty();
  if (!failures_.empty() && !startup_->is_of_shared_start && !has_stopped) {
    startup_->failure = std::move(failures_.front());
    failures_.pop_front();
  } else if (has_stopped) {
    startup_->failure = {host_.failed_claim(), {}, Failure::Kind::kProgram};
    for (const kernel::Machine* const one : machines()) {
      if (!one->details().empty()) startup_->failure.details = one->details();
    }
    for (const Failure& one : failures_)
      startup_->failure.details.push_back("before that, this failed: " + one.claim);
  } else {
    return;
  }
  out.Assert(false, startup_->failure.claim);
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
    const auto timer = static_cast<std::size_t>(expire->timer);
    if (timer < Binaries::kFirstCommand) return host_.Expire(timer);
    offered_ &= ~(std::uint64_t{1} << (timer - Binaries::kFirstCommand));
    Begin(timer - Binaries::kFirstCommand);
  } else if (const auto* synced = std::get_if<Synced>(&input.event)) {
    host_.Synced(synced->token.value());
  } else if (const auto* receive = std::get_if<Receive<Binaries>>(&input.event)) {
    const auto take = [&](const auto& message) {
      if (message.kKind != hosted::internal::SegmentKind::kDatagram) {
        return host_.transport().Take(receive->from, message.kKind, message.segment);
      }
      if (kernel_.has_value()) kernel_->TakeDatagram(receive->from, message.segment);
      if (for_drivers_.has_value()) for_drivers_->TakeDatagram(receive->from, message.segment);
    };
    internal::Visit(take, receive->message);
  }
}

// --- The program ---------------------------------------------------------------------------------

void Node::Start(std::optional<kernel::Kernel>& kernel) {
  if (kernel.has_value()) return kernel->Start();
  const auto start = [this, is_for_drivers = &kernel == &for_drivers_](kernel::System& system,
                                                                       const kernel::Command&) {
    return NewMachine(system, is_for_drivers);
  };
  kernel.emplace(host_,
                 kernel::Kernel::Service{start, plan_.command, MayExit(),
                                         Duration(ThePlan().timeout.microseconds() / 2), traits_});
}

kernel::Launch Node::LaunchOfProgram() {
  return host_.env().version() == 2 && plan_.upgraded.has_value() ? *plan_.upgraded : plan_.launch;
}

std::unique_ptr<kernel::Process> Node::NewMachine(kernel::System& system, bool is_for_drivers) {
  kernel::Launch launch = is_for_drivers ? kernel::Launch() : WithVariables(LaunchOfProgram());
  if (plan_.may_exit && !plan_.may_abort) MakeGoPanicsAbort(launch.environment);
  const bool is_client = host_.node().is_client() && !is_for_drivers;
  if (is_client || plan_.has_pipes) {
    input_ = std::make_shared<kernel::Pipe>(kernel::Pipe{.writers = 1});
    output_ = std::make_shared<kernel::Pipe>(kernel::Pipe{.readers = 1});
    printed_.clear();
  }
  if (!launch.path.empty()) Say(plan_.host + " starts", LineKind::kStart);
  const Duration slack =
      std::min(Duration(ThePlan().timeout.microseconds() / 100), Milliseconds(10));
  const bool starts_alike = is_client && host_.env().incarnation() == 0 && starts_++ == 0;
  const auto on_lack = [this](const std::string& call) {
    const bool is_optional = std::ranges::count(ThePlan().optional_calls, call) > 0;
    if (!is_optional) host_.env().Note(Binaries::Mark::kTells);
    return is_optional;
  };
  const auto on_stall = [node = host_.node()](const kernel::StallRule& made) {
    StallLog::OfThisThread().entries.push_back({Time() + Duration(CurrentRunPosition().at),
                                                {node, made.salt, made.site, made.by, made.hit}});
  };
  return std::make_unique<kernel::Machine>(
      system,
      kernel::Machine::Settings{
          plan_.files, slack, ThePlan().timeout, stalls_,
          [this]() -> kernel::RunRecord& { return *startup_; }, on_stall,
          StallLog::OfThisThread().names_random_stalls, varies_threads_, input_, output_,
          starts_alike, [this](const std::string& line) { OnLine(kernel::WithoutColours(line)); },
          [this](const std::string& line, LineKind kind) { Say(line, kind); }, on_lack, MayExit(),
          MayAbort(), &assertions_, [this](const kernel::Machine& one) { return IsStarting(one); }},
      launch);
}

void Node::OnLine(const std::string& line) {
  hosted::Env& env = host_.env();
  env.Note(Binaries::Mark::kTells);
  if (!env.Logs()) return;
  Say(plan_.host + ": " + internal::AsAscii(line), LineKind::kOutput);
  if (!host_.node().is_client()) startup_->logs[env.self()].append(line).push_back('\n');
}

void Node::Say(const std::string& line, LineKind kind) {
  host_.env().Note(Binaries::Mark::kTells);
  host_.env().Log("{}", Tagged(kind, line));
}

void Node::Tell(Effects<Binaries>& out, const std::string& line, LineKind kind) {
  out.Note(Binaries::Mark::kTells);
  out.Log("{}", Tagged(kind, line));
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
  const bool was_full = output_->bytes.size() + PIPE_BUF > output_->capacity;
  printed_ += std::exchange(output_->bytes, {});
  ++output_->edges.out;
  return was_full;
}

void Node::Tick() {
  host_.env().SetTimer(Duration(ThePlan().timeout.microseconds() / 2), [this] { Tick(); });
}

// --- Commands beside the program -----------------------------------------------------------------

Node::Command Node::Spawn(std::optional<kernel::Kernel>& kernel, const kernel::Launch& launch) {
  Command command = MachineOf(kernel)->Spawn(WithVariables(launch));
  kernel->Resume();
  return command;
}

void Node::Offer(std::uint64_t places, Effects<Binaries>& out) {
  constexpr Duration kNever = Seconds(1'000'000);
  for (std::size_t place = 0; place < kMostCommands && places != offered_; ++place) {
    if (((places ^ offered_) >> place & 1) == 0) continue;
    const auto timer = static_cast<Binaries::Timer>(Binaries::kFirstCommand + place);
    (places >> place & 1) != 0 ? out.SetTimer(timer, kNever) : out.CancelTimer(timer);
  }
  offered_ = places;
}

void Node::EndSetup() {
  startup_->is_set_up = true;
  if (!startup_->is_of_shared_start) Say("the cluster is ready", LineKind::kReady);
}

}  // namespace stampede::binaries
