#include "stampede/binaries/ready_cluster.h"

#include <deque>
#include <map>
#include <tuple>

#include "stampede/binaries/node.h"
#include "stampede/core/process/run_position.h"
#include "stampede/kernel/tasks/snapshot.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/sim/typed/protocol_options.h"

namespace stampede::binaries {

class ReadyCluster {
 public:
  // All that a start follows from.
  using Key =
      std::tuple<std::uint16_t, hosted::FileSystemKind, std::uint8_t, bool, std::uint32_t, bool>;
  static Key KeyOf(const Binaries::Config& config, std::uint32_t version) {
    return {config.start,      config.file_system,
            config.processors, config.varies_threads,
            version,           StallLog::OfThisThread().names_random_stalls};
  }

  ReadyCluster(const Binaries::Config& config, std::uint32_t version)
      : key_(SubKey(config.start, "start")), version_(version) {
    cluster_.config = config;
    cluster_.config.keeps_alive_as_linux = cluster_.config.renames_fail = false;
    cluster_.replicas = static_cast<std::uint16_t>(ThePlan().servers.size());
    cluster_.clients = kMostClientPrograms;
    startup().is_of_shared_start = true;
    for (const NodeId id : ReplicaSet::First(cluster_.replicas)) Add(id);
    if (!ThePlan().drivers.empty()) Add(NodeId::Client(0));
    while (!startup().is_set_up && !failed_.has_value()) TakeStep();
    std::vector<kernel::Machine*> machines;
    for (auto& [id, member] : members_) {
      if (member.node() == nullptr) continue;
      calls_ += member.node()->CountCalls();
      for (kernel::Machine* const machine : member.node()->machines()) machines.push_back(machine);
    }
    if (is_dear()) snapshot_.Take(machines);
  }

  // A race at the start of a small program shows only if each run makes its own.
  bool is_dear() const { return calls_ >= 10'000; }

  void GiveTo(Startup& run) {
    snapshot_.Restore();
    run = startup();
    run.is_of_shared_start = false;
    for (std::uint16_t i = 0; i < kMostClientPrograms; ++i)
      run.ahead[NodeId::Client(i)] = now_ - Time();
    StallLog::OfThisThread().entries.clear();
  }

  bool Join(const Context<Binaries>& context, LocalTime now, std::unique_ptr<Node, EndNode>& node,
            Effects<Binaries>& out);

  // Loads the programs of so many clients into this process, so that its forks need not.
  void LoadClients(std::uint16_t clients) {
    if (ThePlan().clients.empty()) return;
    for (; loaded_ < clients && !ThePlan().clients[0].launch.path.empty(); ++loaded_) {
      const Cluster<Binaries> apart = cluster_;
      Node node(Context<Binaries>(apart, NodeId::Client(loaded_)), {});
      Effects<Binaries> unused;
      node.Run({}, {}, unused, [&node] { node.StartProgram(); });
      NoteSearching();
    }
  }
  bool was_forked = false;

 private:
  struct Member {
    std::unique_ptr<Node, EndNode>& node() {
      return client.node != nullptr ? client.node : replica.node;
    }

    Binaries::Replica replica;
    Binaries::Client client;
    Duration offset;                                                   // of its clock
    std::map<Binaries::Timer, std::pair<Time, std::uint64_t>> timers;  // their keys in `events_`
    hosted::internal::Disk latest;
    hosted::internal::Disk synced;
    std::deque<hosted::internal::Disk> syncing;
    std::deque<std::string> lines;
  };
  struct Event {
    NodeId to;
    Input<Binaries>::Event what;
  };

  Startup& startup() const { return *cluster_.config.startup.get(); }
  std::pair<Time, std::uint64_t> Schedule(Duration after, NodeId to, Input<Binaries>::Event what) {
    return events_.emplace(std::pair(now_ + after, ++scheduled_), Event{to, std::move(what)})
        .first->first;
  }
  void Add(NodeId id) {
    const std::int64_t most = ThePlan().budget.clocks.offset.microseconds();
    members_[id].offset = Duration(Between(Draw(~key_, id.code()), -most, most));
    Schedule({}, id, Boot<Binaries>());
  }
  void TakeStep();
  void Emit(NodeId id, const Effects<Binaries>& out);

  const std::uint64_t key_;
  const std::uint32_t version_;
  kernel::Snapshot snapshot_;
  Cluster<Binaries> cluster_;
  std::map<NodeId, Member> members_;
  std::map<std::pair<Time, std::uint64_t>, Event> events_;
  std::uint64_t scheduled_ = 0;
  Time now_;
  std::optional<NodeId> failed_;
  std::uint64_t calls_ = 0;
  std::uint16_t loaded_ = 0;
};

// To the watchdog all this is one step, in which something goes on.
void ReadyCluster::TakeStep() {
  auto event = events_.extract(events_.begin());
  now_ = event.key().first;
  const NodeId id = event.mapped().to;
  Member& member = members_.at(id);
  const Input<Binaries> input = {LocalTime() + (now_ - Time()) + member.offset,
                                 Draw(key_, event.key().second), std::move(event.mapped().what)};
  if (const auto* expire = std::get_if<Expire<Binaries>>(&input.event))
    member.timers.erase(expire->timer);
  if (std::holds_alternative<Synced>(input.event)) {
    member.synced = std::move(member.syncing.front());
    member.syncing.pop_front();
  }
  NoteSearching();
  const std::uint16_t of_run = CurrentRunPosition().node.exchange(id.code());
  Context<Binaries> context(cluster_, id);
  context.version = version_;
  Effects<Binaries> out;
  std::vector<std::string> lines;
  out.LogTo(&lines);
  id.is_client() ? Binaries::Step(context, member.client, input, out)
                 : Binaries::Step(context, member.replica, input, out);
  CurrentRunPosition().node = of_run;
  Emit(id, out);
  constexpr std::size_t kMostLines = 5'000;
  for (std::string& line : lines) {
    const LineKind kind = internal::KindOfLine(line);
    if (kind != LineKind::kDetail && kind != LineKind::kDiskWrite)
      member.lines.push_back(std::move(line));
    if (member.lines.size() > kMostLines) member.lines.pop_front();
  }
  if (!out.failed_claim().empty()) {
    failed_ = id;
    startup().failure.claim = out.failed_claim();
  }
}

void ReadyCluster::Emit(NodeId id, const Effects<Binaries>& out) {
  constexpr Duration kLatency = Microseconds(500);
  constexpr Duration kSync = Microseconds(100);
  Member& member = members_.at(id);
  for (const auto& item : out.items()) {
    if (item.kind == EffectKind::kSend && members_.contains(item.to))
      Schedule(kLatency, item.to, Receive<Binaries>{id, out.message(item)});
    if (item.kind == EffectKind::kWrite) member.latest = out.record(item).disk;
    if (item.kind == EffectKind::kSync) {
      member.syncing.push_back(member.latest);
      Schedule(kSync, id, Synced{item.token});
    }
    if (item.kind != EffectKind::kSetTimer && item.kind != EffectKind::kCancelTimer) continue;
    if (const auto set = member.timers.extract(item.timer)) events_.erase(set.mapped());
    if (item.kind == EffectKind::kSetTimer)
      member.timers[item.timer] = Schedule(item.delay, id, Expire<Binaries>{item.timer});
  }
}

bool ReadyCluster::Join(const Context<Binaries>& context, LocalTime now,
                        std::unique_ptr<Node, EndNode>& node, Effects<Binaries>& out) {
  auto found = members_.extract(context.self);
  if (found.empty() || found.mapped().node() == nullptr) return false;
  Member& member = found.mapped();
  Startup& run = *context.config.startup.get();
  run.ahead[context.self] = LocalTime() + (now_ - Time()) + member.offset - now;
  node = std::move(member.node());
  node->Join(context, member.synced);
  for (const std::string& line : member.lines)
    Node::Tell(out, internal::Untagged(line), internal::KindOfLine(line));
  if (members_.empty() && run.is_set_up) Node::Tell(out, "the cluster is ready", LineKind::kReady);
  if (!context.self.is_client()) out.Write({{member.latest, member.synced}});
  for (const auto& [due, event] : events_) {
    if (const auto* receive = std::get_if<Receive<Binaries>>(&event.what)) {
      if (receive->from == context.self) out.SendNow(event.to, receive->message);
    } else if (event.to == context.self) {
      if (const auto* expire = std::get_if<Expire<Binaries>>(&event.what))
        out.SetTimer(expire->timer, due.first - now_);
      if (const auto* synced = std::get_if<Synced>(&event.what)) out.Sync(synced->token);
    }
  }
  if (failed_ == context.self) {
    run.failure = startup().failure;
    out.Assert(false, run.failure.claim);
  }
  return true;
}

namespace {

// Null stands for a start that is too cheap to be shared. A child of the hunt leaves those of its
// parent alone.
using Starts = std::map<ReadyCluster::Key, std::shared_ptr<ReadyCluster>>;
Starts& KeptStarts() {
  thread_local auto& all = *new std::map<const void*, Starts>();
  return all[kernel::Guest::Family()];
}

// It keeps only starts of the latest number, since each has its processes.
std::shared_ptr<ReadyCluster>& StartFor(const Binaries::Config& config, std::uint32_t version) {
  Starts& kept = KeptStarts();
  std::erase_if(kept, [&](const auto& one) { return std::get<0>(one.first) != config.start; });
  const ReadyCluster::Key key = ReadyCluster::KeyOf(config, version);
  if (kept.contains(key)) return kept[key];
  auto made = std::make_shared<ReadyCluster>(config, version);
  return kept[key] = made->is_dear() ? std::move(made) : nullptr;
}

}  // namespace

bool JoinReadyCluster(const Context<Binaries>& context, const Input<Binaries>& input,
                      std::unique_ptr<Node, EndNode>& node, Effects<Binaries>& out) {
  Startup& run = *context.config.startup.get();
  if (context.config.start == 0 || run.is_of_shared_start) return false;
  if (!run.start.has_value()) {
    const std::shared_ptr<ReadyCluster> start =
        std::move(StartFor(context.config, context.version));
    if (start != nullptr) {
      KeptStarts().erase(ReadyCluster::KeyOf(context.config, context.version));
      start->GiveTo(run);
    }
    run.start = start;
  }
  return *run.start != nullptr && (*run.start)->Join(context, input.now, node, out);
}

// A run without a fork makes its start in its first step. So that step is to blame here too, if the
// start hangs.
std::optional<std::string> CallFromStart(const AnyOptions& options, std::uint64_t seed,
                                         const std::function<std::string()>& call) {
  const auto& run = ProtocolOptions<Binaries>::Of(options);
  if (run.cluster.config.start == 0 || !IsWatchedChild() || RunsOtherThreads()) return std::nullopt;
  RunPosition& position = CurrentRunPosition();
  position.BeginRun(seed);
  std::shared_ptr<ReadyCluster> start;
  if (position.fatal_step == RunPosition::kNoStep) {
    position.BeginStep(1, Time(), NodeId::Replica(0));
    position.EnterStep();
    start =
        StartFor(run.cluster.config, run.version == 0 ? ThePlan().versions.newest : run.version);
    // The first fork shows that the client's program can be loaded.
    if (start != nullptr && std::exchange(start->was_forked, true))
      start->LoadClients(run.cluster.clients);
    position.LeaveStep();
  }
  --position.runs;
  return start == nullptr ? std::nullopt : kernel::Guest::CallInFork(call);
}

}  // namespace stampede::binaries
