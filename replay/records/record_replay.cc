// The World decides nothing here. Each recorded step becomes a command, and a message waits until
// its command comes, or is dropped if no record has it arrive.
//
// Of the processes whose next step can be taken, the one with the earliest time goes first. Where
// clocks agree, that is the order of the real run. A clock that is behind would have a message
// arrive before it was sent: the process's times are then shifted, and its nodes' clocks are set.
//
// A record does not say when its process ended. The replica stays up after its last step until one
// of its timers is due, which it would have taken had it still run. So does a replica whose
// next step can never be taken, because a record is missing.
#include "stampede/replay/records/record_replay.h"

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/replay/driver/driver_history.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/records/record_reader.h"
#include "stampede/replay/run_recorder.h"
#include "stampede/scenarios/run_values.h"

namespace stampede::internal {
namespace {

class RecordJoiner {
 public:
  RecordJoiner(const ProtocolDriver& protocol, const ClusterRecords& records, const RunSpec& spec,
               ReplayedRecords& result)
      : protocol_(protocol), spec_(spec), result_(result) {
    for (const auto& link : records.arrived) links_[link.first].arrived = &link.second;
    LocalTime origin(std::int64_t{1} << 62);
    for (const auto& files : records.processes) origin = std::min(origin, files[0].head.start);
    processes_.reserve(records.processes.size());
    for (const auto& files : records.processes) {
      Process& process = processes_.emplace_back();
      process.files = &files;
      process.offset = origin - LocalTime();
      ReadStep(process);
    }
  }

  DriverAct Next(CheckedRun& run) {
    if (!std::exchange(has_begun_, true)) ExpectFirstBoots(run);
    if (run.steps() < run.slots().nodes())
      return run.AdvanceBefore(Time(1)) ? DriverAct::kActed : DriverAct::kStuck;
    Process* first = nullptr;
    for (Process& process : processes_) {
      if (IsReady(process) && (first == nullptr || process.due() < first->due())) first = &process;
    }
    if (first == nullptr) return DriverAct::kDone;
    for (Process& process : processes_) CrashIfOverdue(process, first->due(), run);
    GoToTimeOf(*first, run);
    if (!run.ended()) TakeStep(*first, run);
    return DriverAct::kActed;
  }

  MessageFault OnSend(const MessageName& name) {
    MessageFault fault;
    const Node& sender = nodes_[name.from];
    const auto link = links_.find({name.from, sender.incarnation, name.to});
    fault.hold = sender.is_recorded && link != links_.end() && link->second.NextArrives();
    fault.drop = !fault.hold;
    if (fault.hold) link->second.held.push_back(name);
    return fault;
  }
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) {
    const Node& node = nodes_[TakerOf(input)];
    return node.digest.has_value() ? node.entropy : drawn;
  }

  // Returns whether the step is as recorded.
  bool Compare(const StepView& step) {
    Node& node = nodes_[step.node];
    for (const EffectView& effect : step.effects) node.writes += effect.kind == EffectKind::kWrite;
    // The World also boots the nodes that have no record. Nobody hears of them.
    if (!node.is_recorded) return true;
    if (node.crashes) {
      crashed_ = "The real process crashed in this step:\n" + StepText(step).Show();
      return false;
    }
    if (std::exchange(node.digest, std::nullopt) ==
        static_cast<std::uint32_t>(StepText(step).Digest())) {
      ++result_.same_steps;
      return true;
    }
    result_.difference = "This step had a different input or different effects in the real run:\n" +
                         StepText(step).Show();
    if (step.input == InputKind::kBoot && node.incarnation > 0)
      result_.difference += "\nThe real disk may have lost or changed what it had synced.";
    return false;
  }

  // Not empty if the run has ended with the step that crashed a process.
  const std::string& crashed() const { return crashed_; }

  // Says why processes have steps left.
  void NameBlocked() {
    for (const Process& process : processes_) {
      if (!process.step.has_value()) continue;
      const auto* message = std::get_if<RecordedMessage>(&process.step->input);
      if (message == nullptr) continue;
      SayWhyNot(process, absl::StrCat("it receives a message that no replayed step of ",
                                      message->from.ToString(), ", incarnation ",
                                      message->incarnation, ", sends"));
    }
  }

 private:
  static constexpr char kLacksVersion[] = "this program cannot act as the version that it ran as";

  struct Process {
    const std::vector<RecordFile>* files = nullptr;
    std::size_t file = 0;
    std::optional<RecordReader> reader;
    std::optional<RecordedStep> step;  // the next
    bool crashes = false;              // in that step
    Duration offset;                   // of its clock against virtual time
    std::optional<Time> ends;          // after the last step of a record: its replica's next timer

    NodeId first_node() const { return files->front().head.process.nodes.front(); }
    const RecordFile& record() const { return (*files)[file]; }
    Time due() const { return Time(reader->now().microseconds() - offset.microseconds()); }
  };
  struct Node {
    bool is_recorded = false;
    std::uint32_t incarnation = 0;
    std::uint64_t disk = 0;
    std::uint64_t writes = 0;
    Duration clock;                       // against virtual time
    std::optional<std::uint32_t> digest;  // of the step that it is about to take
    std::uint64_t entropy = 0;
    bool crashes = false;
  };
  struct Link {
    const NumberRanges* arrived = nullptr;
    std::size_t range = 0;  // the first that is not over
    std::uint64_t sent = 0;
    std::deque<MessageName> held;

    bool NextArrives() {
      ++sent;
      if (range < arrived->size() && (*arrived)[range].second < sent) ++range;
      return range < arrived->size() && (*arrived)[range].first <= sent;
    }
  };

  void SayWhyNot(const Process& process, const std::string& why) {
    const RecordFile& record = process.record();
    result_.gaps.push_back(
        {kUndecided, "steps left",
         absl::StrCat("Not checked: the rest of ", record.head.process.nodes.front().ToString(),
                      " from step ", process.reader ? process.reader->steps() : 1, " of ",
                      record.path, ", because ", why, ".")});
  }
  void GiveUp(Process& process, const std::string& why) {
    SayWhyNot(process, why);
    process.step.reset();
  }

  void ReadStep(Process& process) {
    process.step.reset();
    while (process.record().steps == (process.reader ? process.reader->steps() : 0)) {
      if (process.file + 1 == process.files->size()) return;
      ++process.file;
      process.reader.reset();
    }
    if (!process.reader.has_value()) {
      auto reader = RecordReader::Open(process.record().path);
      if (!reader.ok() || reader->head() != process.record().head)
        return GiveUp(process, "the file has changed");
      process.reader = *std::move(reader);
    }
    while (auto entry = process.reader->Next()) {
      if (const RecordedStep* step = StepIn(*entry)) {
        process.step = *step;
        process.crashes = std::holds_alternative<RecordedCrash>(*entry);
        return;
      }
    }
    GiveUp(process, "the file has changed");
  }

  // Gives the node the time and the random bits of the process's next step.
  Node& Expect(const Process& process, CheckedRun& run) {
    const RecordReader& reader = *process.reader;
    Node& node = nodes_[process.step->node];
    const Duration clock(reader.now().microseconds() - run.now().microseconds());
    if (std::exchange(node.clock, clock) != clock)
      run.Do(SetClock{process.step->node, reader.now()});
    node.digest = process.step->digest;
    node.crashes = process.crashes;
    node.entropy = EntropyOfStep(reader.head().seed, reader.steps());
    return node;
  }

  // For the node's next start. Returns false if this program lacks the record's version.
  bool ChooseVersion(const Process& process, CheckedRun& run) {
    const std::uint32_t running = process.record().head.version.running;
    const NodeId node = process.step->node;
    std::uint32_t& version =
        versions_.try_emplace(node, protocol_.vocabulary().versions.newest).first->second;
    return std::exchange(version, running) == running || run.Do(UpgradeNode{node, running});
  }

  // The World boots all nodes at time 0, in an order of its own.
  void ExpectFirstBoots(CheckedRun& run) {
    for (Process& process : processes_) {
      for (; process.step && process.record().head.process.number == 0 &&
             std::holds_alternative<RecordedBoot>(process.step->input);
           ReadStep(process)) {
        if (!ChooseVersion(process, run)) {
          GiveUp(process, kLacksVersion);
          break;
        }
        Node& node = Expect(process, run);
        node.is_recorded = true;
        node.disk = process.record().head.process.disk;
      }
    }
  }

  bool IsReady(const Process& process) const {
    if (!process.step.has_value()) return false;
    const auto* message = std::get_if<RecordedMessage>(&process.step->input);
    if (message == nullptr) return true;
    const auto link = links_.find({message->from, message->incarnation, process.step->node});
    return link != links_.end() && !link->second.held.empty();
  }

  // Whether the process waits for a message that no step which can still be taken sends.
  bool IsStuck(const Process& process) const {
    const Process* waiting = &process;
    for (std::size_t hops = 0; hops < processes_.size(); ++hops) {
      if (IsReady(*waiting)) return false;
      const auto& message = std::get<RecordedMessage>(waiting->step->input);
      const auto sender = std::ranges::find_if(processes_, [&message](const Process& other) {
        const Incarnation& start = other.record().head.process;
        return other.step.has_value() && start.number <= message.incarnation &&
               std::binary_search(start.nodes.begin(), start.nodes.end(), message.from);
      });
      if (sender == processes_.end()) break;
      waiting = &*sender;
    }
    return true;
  }

  // The crash that leaves the disk which the process's next step, a boot, has found.
  CrashNode CrashBeforeBoot(const Process& process) {
    const NodeId id = process.step->node;
    const Node& node = nodes_[id];
    if (process.record().head.process.disk != node.disk)
      return {id, DiskLoss::kEverything, Duration(), 0};
    const std::uint64_t kept = std::get<RecordedBoot>(process.step->input).writes;
    return {id, DiskLoss::kKilled, Duration(), node.writes - std::min(kept, node.writes)};
  }

  void CrashIfOverdue(Process& process, Time next, CheckedRun& run) {
    const NodeId id = process.first_node();
    if (id.is_client() || !run.IsUp(id)) return;
    const bool boots = process.step.has_value() && process.reader->steps() == 1;
    if (process.step.has_value() && !boots && !IsStuck(process)) return;
    if (!process.ends.has_value()) {
      process.ends = Time(std::int64_t{1} << 62);
      ForEachTimer(run, [&](NodeId node, std::uint64_t, Time due) {
        if (node == id) process.ends = std::min(*process.ends, due);
      });
    }
    if (next <= *process.ends) return;
    run.Do(boots ? CrashBeforeBoot(process) : CrashNode{id, DiskLoss::kKilled, Duration(), 0});
  }

  // The clocks of idle replicas must pass the whole pause, or their leases would outlast it.
  void ShortenPause(Duration pause, CheckedRun& run) {
    constexpr Duration kShortened = Seconds(10);
    for (Process& each : processes_) {
      const Duration idle = each.step.has_value() ? std::min(pause, each.due() - run.now()) : pause;
      if (idle <= Duration()) continue;
      each.offset = each.offset + (idle - kShortened);
      const NodeId id = each.first_node();
      const LocalTime reads(run.now().microseconds() + each.offset.microseconds());
      if (!id.is_client() && run.Do(SetClock{id, reads})) nodes_[id].clock = each.offset;
    }
    if (std::exchange(has_shortened_, true)) return;
    result_.gaps.push_back({kNothingFound, "long pauses",
                            "Pauses of more than 10 minutes take 10 s of virtual time. The nodes' "
                            "clocks show their whole length."});
  }

  void GoToTimeOf(Process& process, CheckedRun& run) {
    // Virtual time costs by the window, and a cluster may have been down for years.
    constexpr Duration kLongestPause = Seconds(600);
    const Duration pause = process.due() - run.now();
    if (pause < Duration()) {
      process.offset = process.offset + pause;
    } else if (pause > kLongestPause) {
      ShortenPause(pause, run);
    }
    if (process.due() > run.now()) run.AdvanceBefore(process.due());
  }

  void TakeStep(Process& process, CheckedRun& run) {
    const RecordedStep& step = *process.step;
    if (const std::string why = Prepare(process, run); !why.empty()) return GiveUp(process, why);
    Expect(process, run);
    process.ends.reset();
    const std::uint64_t before = run.steps();
    Give(step, run);
    if (run.steps() > before) return ReadStep(process);
    result_.difference = absl::StrCat(step.node.ToString(), " cannot take step ",
                                      process.reader->steps(), " of ", process.record().path,
                                      ": it has no such timer, sync or room for an operation.");
    for (Process& each : processes_) each.step.reset();
  }

  // Crashes a node that is to boot. Returns why the step cannot be taken.
  std::string Prepare(const Process& process, CheckedRun& run) {
    const RecordedStep& step = *process.step;
    if (const auto* timer = std::get_if<RecordedTimer>(&step.input))
      return timer->kind < protocol_.vocabulary().timers.size() ? "" : "there is no such timer";
    if (const auto* operation = std::get_if<RecordedOperation>(&step.input))
      return std::string(
          protocol_.CheckOperation(spec_, operation->json, "its operation").message());
    const auto* boot = std::get_if<RecordedBoot>(&step.input);
    if (boot == nullptr) return "";
    Node& node = nodes_[step.node];
    const Incarnation& next = process.record().head.process;
    // The survey has judged the incarnations between two records.
    const bool follows =
        process.file == 0 || process.first_node().is_client() ||
        (node.is_recorded &&
         (*process.files)[process.file - 1].head.process.number == node.incarnation);
    if (!follows || next.number <= node.incarnation) return "an earlier boot is missing";
    if (next.disk != node.disk && boot->writes > 0)
      return "its disk holds writes of steps that no record has";
    if (boot->writes > node.writes)
      return "its disk holds writes of steps that the record before has lost";
    run.Do(CrashBeforeBoot(process));  // unless it is down already
    if (!ChooseVersion(process, run)) return kLacksVersion;
    node.is_recorded = false;
    while (++node.incarnation < next.number && !run.ended()) {
      node.writes = 0;
      run.Do(RestartNode{step.node});
      run.Do(CrashNode{step.node, DiskLoss::kKilled, Duration(), node.writes});
    }
    node.is_recorded = true;
    node.disk = next.disk;
    node.writes = boot->writes;
    return "";
  }

  void Give(const RecordedStep& step, CheckedRun& run) {
    if (const auto* message = std::get_if<RecordedMessage>(&step.input)) {
      std::deque<MessageName>& held = links_[{message->from, message->incarnation, step.node}].held;
      const MessageName name = held.front();
      held.pop_front();
      run.Do(DeliverMessage{name});
    } else if (const auto* timer = std::get_if<RecordedTimer>(&step.input)) {
      const std::string_view kind = protocol_.vocabulary().timers[timer->kind];
      run.Do(FireTimer{step.node, timer->kind, TimerValueText(kind, timer->text)});
    } else if (const auto* operation = std::get_if<RecordedOperation>(&step.input)) {
      if (run.world().HasRoom(step.node.index()) &&
          run.Do(InvokeOperation{step.node, operation->json}))
        run.AdvanceBefore(run.now() + Microseconds(1));
    } else if (std::holds_alternative<RecordedSync>(step.input)) {
      run.Do(FinishSync{step.node});
    } else {
      run.Do(RestartNode{step.node});
    }
  }

  const ProtocolDriver& protocol_;
  const RunSpec& spec_;
  ReplayedRecords& result_;
  std::vector<Process> processes_;
  std::map<NodeId, Node> nodes_;
  std::map<NodeId, std::uint32_t> versions_;
  std::map<RecordedLink, Link> links_;
  bool has_begun_ = false;
  bool has_shortened_ = false;
  std::string crashed_;
};

// The two faces of the joiner. It reads files, so its run cannot be forked.
class JoinedDriver final : public RunDriver {
 public:
  explicit JoinedDriver(RecordJoiner& joiner) : joiner_(joiner) {}
  std::unique_ptr<RunDriver> Clone() const override { return nullptr; }
  DriverAct Next(CheckedRun& run) override { return joiner_.Next(run); }
  bool in_charge() const override { return true; }

 private:
  RecordJoiner& joiner_;
};
class JoinedAdversary final : public Adversary {
 public:
  explicit JoinedAdversary(RecordJoiner& joiner) : joiner_(joiner) {}
  std::unique_ptr<Adversary> Clone() const override { return nullptr; }
  MessageFault OnSend(const MessageName& message) override { return joiner_.OnSend(message); }
  void OnWindow(const WindowStart&, FaultState&) override {}
  bool NextCrash(const WindowStart&, CrashPoint&) override { return false; }
  bool Releases(const MessageName&, const ReleasePoint&) override { return false; }
  std::uint64_t Entropy(std::uint64_t input, std::uint64_t drawn) override {
    return joiner_.Entropy(input, drawn);
  }

 private:
  RecordJoiner& joiner_;
};

}  // namespace

// The network is unordered even for a protocol that needs order: the records have the order.
RunSpec SpecOfRecords(const ClusterRecords& records) {
  RunSpec spec;
  spec.replicas = records.cluster.replicas;
  spec.clients = records.cluster.clients;
  spec.config = records.cluster.config;
  spec.knobs = records.cluster.knobs;
  spec.groups = records.cluster.groups;
  spec.settings.served = spec.settings.manual_timers = true;
  spec.settings.workload.scripted = records.operations;
  spec.settings.fault_events =
      records.steps + records.skipped_boots + spec.replicas + spec.clients + 1;
  return spec;
}

absl::StatusOr<ReplayedRecords> ReplayRecords(const ProtocolDriver& protocol,
                                              const ClusterRecords& records,
                                              const RunOutputs& outputs) {
  const RunSpec spec = SpecOfRecords(records);
  // Outputs begin with the spec, which must be valid by then.
  if (const auto probe = protocol.Begin(
          spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "the settings");
      !probe.ok())
    return probe.status();
  ReplayedRecords result;
  result.gaps = records.gaps;
  RecordJoiner joiner(protocol, records, spec, result);
  bool has_requests = false;
  bool has_answers = false;
  RunRecorder recorder(
      protocol, spec, outputs, {std::string(protocol.name()), 0, "recorded", outputs.command},
      [&](const StepView& step) {
        has_requests |= step.input == InputKind::kInvoke;
        has_answers |= std::ranges::count(step.effects, EffectKind::kReturn, &EffectView::kind) > 0;
        return joiner.Compare(step);
      });
  const auto run = protocol.Begin(spec,
                                  {0, std::make_unique<JoinedAdversary>(joiner),
                                   std::make_unique<JoinedDriver>(joiner), &recorder},
                                  "");
  if (!run.ok()) return run.status();
  recorder.Attach(run->get());
  result.outcome = (*run)->Finish();
  recorder.End(result.outcome);
  if (outputs.history != nullptr) *outputs.history = internal::HistoryText(**run);

  if (!joiner.crashed().empty()) {
    if (result.outcome.violation.has_value()) {
      ++result.same_steps;
    } else {
      result.difference = joiner.crashed();
    }
  }
  if (!result.difference.empty() && records.cluster.behaviour != protocol.behaviour())
    result.difference += "\nThe records are from another version of the protocol.";
  if (result.outcome.violation.has_value() || !result.difference.empty()) return result;
  if (result.same_steps < records.steps) {
    const bool was_asked = result.outcome.steps >= outputs.until_step;
    if (!was_asked) joiner.NameBlocked();
    result.gaps.push_back({was_asked ? kNothingFound : kUndecided, "steps left",
                           absl::StrCat("Not checked: ", records.steps - result.same_steps, " of ",
                                        records.steps, " recorded steps.")});
  }
  if (protocol.has_clients() && !has_answers && result.same_steps == records.steps) {
    result.gaps.push_back(MakeCaveat(CaveatKind::kNoAnswers));
    if (!has_requests) result.gaps.back().code = kNothingFound;
  }
  for (Caveat& caveat : CaveatsOf(protocol)) result.gaps.push_back(std::move(caveat));
  result.gaps.push_back({kNothingFound, "liveness",
                         "Liveness is not checked: records do not say when the faults ended."});
  return result;
}

Evidence EvidenceOf(const ReplayedRecords& replayed) {
  Evidence evidence = EvidenceOf(replayed.outcome);
  if (replayed.same_steps == 0) evidence.checked = 0;
  if (!replayed.difference.empty()) ++evidence.contradictions;
  evidence.caveats.insert(evidence.caveats.begin(), replayed.gaps.begin(), replayed.gaps.end());
  return evidence;
}

}  // namespace stampede::internal
