#include "stampede/replay/driver/protocol_run.h"

#include <optional>
#include <variant>

#include "stampede/core/process/check.h"
#include "stampede/replay/driver/driver_history.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/sim/engine/any_swarm_worker.h"

namespace stampede::internal {
namespace {

class HuntWorker final : public AnySwarmWorker, public HistorySource {
 public:
  HuntWorker(const ProtocolTable& table, const AnyHuntSettings& settings,
             std::unique_ptr<AnyDriverChecks> checks)
      : AnySwarmWorker(settings), nodes_(table.nodes), run_(table, std::move(checks)) {
    Attach(run_);
  }

  std::optional<ModelledHistory> LatestHistory() const override {
    const auto& run = static_cast<const OwnedRun&>(latest());
    return HistoryForChecker(run.checks(), run.any_world().nodes());
  }

 private:
  std::unique_ptr<CheckedRun> Fork(const CheckedRun& run) const override {
    if (nodes_.copy == nullptr) return nullptr;
    return std::make_unique<OwnedRun>(nodes_, static_cast<const OwnedRun&>(run));
  }

  const NodesTable nodes_;
  OwnedRun run_;
};

}  // namespace

OwnedRun::OwnedRun(const ProtocolTable& table, std::unique_ptr<AnyDriverChecks> checks)
    : world_(table.nodes.make()), checks_(std::move(checks)) {
  Attach(world_, *checks_);
}

OwnedRun::OwnedRun(const NodesTable& nodes, const OwnedRun& other)
    : CheckedRun(other),
      world_(other.world_, nodes.copy(other.world_.nodes())),
      checks_(other.checks_->Clone()) {
  Attach(world_, *checks_);
}

std::unique_ptr<RunWorker> NewHuntWorker(const ProtocolTable& table,
                                         const AnyHuntSettings& settings,
                                         std::unique_ptr<AnyDriverChecks> checks) {
  return std::make_unique<HuntWorker>(table, settings, std::move(checks));
}

ProtocolRun::ProtocolRun(std::shared_ptr<const ProtocolTable> table, const AnyOptions& options,
                         std::unique_ptr<AnyDriverChecks> checks, RunStart start)
    : table_(std::move(table)), run_(*this, std::move(checks)) {
  run_.adversary() = AnyAdversary(std::move(start.adversary));
  Observe(start.observer);
  run_.driver() = AnyRunDriver(std::move(start.driver), this);
  run_.Start(options.settings(), {options.shape().replicas, options.shape().clients}, start.seed);
}

ProtocolRun::ProtocolRun(const ProtocolRun& other)
    : AnyRun(other),
      table_(other.table_),
      run_(*this, other.run_),
      answered_(other.answered_),
      noted_(other.noted_) {
  run_.driver().SetRun(this);
}

ProtocolRun::~ProtocolRun() = default;

std::unique_ptr<AnyRun> ProtocolRun::Fork() const {
  if (table_->nodes.copy == nullptr) return nullptr;
  return std::unique_ptr<AnyRun>(new ProtocolRun(*this));
}

void ProtocolRun::Observe(RunObserver* observer) {
  observer_ = observer;
  run_.any_world().observer().Set(observer);
  run_.any_world().LogTo(observer == nullptr ? nullptr : &log_);
}

bool ProtocolRun::Do(const Command& command) {
  const auto* invoke = std::get_if<InvokeOperation>(&command);
  if (invoke == nullptr) return run_.Do(command);
  return run_.Invoke(*invoke, [&] {
    const absl::Status status = ReadFromText(invoke->operation, "", [&](ValueReader& in) {
      table_->values->Enqueue(in, invoke->client.index(), run_.any_world().nodes());
    });
    STAMPEDE_CHECK(status.ok(), "CheckOperation() has read it");
  });
}

absl::Status ProtocolRun::GiveDisks(const std::string& disks) {
  // The protocol may judge only disks that were read whole.
  absl::Status valid;
  for (AnyNodes* nodes : {static_cast<AnyNodes*>(nullptr), &run_.any_world().nodes()}) {
    auto status = ReadFromText(
        disks, "/disks", [&](ValueReader& in) { valid = table_->values->GiveDisks(in, nodes); });
    if (!status.ok()) return status;
  }
  return valid.ok() ? valid : absl::InvalidArgumentError("/disks: " + std::string(valid.message()));
}

std::string ProtocolRun::StateOf(NodeId node) const {
  return WrittenAsText([&](ValueWriter& out) { WriteState(node, out); });
}

std::string ProtocolRun::DiskOf(NodeId node) const {
  return WrittenAsText(
      [&](ValueWriter& out) { table_->values->WriteDisk(world().nodes(), node, out); });
}

void ProtocolRun::WriteMessage(std::optional<MessageName> name, ValueWriter& out) const {
  MessagePlace place = world().sending();
  if (name.has_value()) {
    const auto index = world().network().Find(*name);
    STAMPEDE_CHECK(index.has_value(), "the message is in flight");
    place = {MessagePlace::Among::kBodies, world().network()[*index].body};
  }
  table_->values->WriteMessage(world().nodes(), place, out);
}

std::span<const std::uint8_t> ProtocolRun::latest_marks() const {
  table_->values->ListMarks(world().nodes(), marks_);
  return marks_;
}

std::vector<std::pair<std::string, std::string>> ProtocolRun::GhostFacts() const {
  return run_.checks().Describe();
}

std::span<const RunControl::Answered> ProtocolRun::answered() const {
  if (!ListAnswers(run_.checks(), noted_, answered_)) return {};
  return answered_;
}

std::string ProtocolRun::Answer(const Answered& operation) const {
  return WrittenAsText([&](ValueWriter& out) { run_.checks().WriteAnswer(operation.place, out); });
}

void ProtocolRun::ForEachTimer(const VisitTimer& visit) const {
  const Timers& timers = world().timers();
  for (std::size_t slot = 0; slot < slots().nodes(); ++slot) {
    for (std::size_t kind = 0; kind < world().nodes().facts().vocabulary.timers.size(); ++kind) {
      for (const std::uint32_t place : timers.AllSet(slot, kind))
        visit(slots().IdOf(slot), timers.PackedNameOf(place), timers.at(place).deadline);
    }
  }
}

std::string ProtocolRun::TimerValue(std::uint64_t packed_name) const {
  const Timers& timers = world().timers();
  for (const std::uint32_t place :
       timers.AllSet(slots().SlotOf(TakerOf(packed_name)), TimerOfName(packed_name))) {
    if (timers.PackedNameOf(place) == packed_name) return world().nodes().ShowTimerValue(place);
  }
  return "";
}

std::string ProtocolRun::History() const {
  return HistoryText(run_.checks(), world().nodes());
}

// Passes the step to the observer as a StepView.
void ProtocolRun::ShowStep() {
  const AnyNodes& nodes = world().nodes();
  const Turn& turn = nodes.turn();
  const StepText text(*table_->values, nodes, log_);
  StepView step;
  step.step = steps();
  step.at = now();
  step.node = turn.node;
  step.cause = cause();
  step.fingerprint = fingerprint();
  step.input = world().input();
  step.local = turn.now;
  step.entropy = turn.entropy;
  if (step.input == InputKind::kExpire) step.timer = TimerOfName(step.cause.packed_name);
  if (step.input == InputKind::kSynced) step.synced = table_->values->SyncedToken(nodes);
  effects_.clear();
  for (const Effect& effect : turn.effects()) {
    EffectView& view = effects_.emplace_back();
    view.kind = effect.kind;
    if (effect.kind == EffectKind::kSend)
      view = {effect.kind, effect.to, effect.which, {}, effect.at_once};
    if (effect.kind == EffectKind::kSync) view.token = effect.token();
    if (effect.kind == EffectKind::kReturn || effect.kind == EffectKind::kGiveUp)
      view.operation = effect.operation();
  }
  step.effects = effects_;
  step.marks = latest_marks();
  step.crashed = !world().is_latest_node_up();
  step.text = &text;
  observer_->OnStep(step);
  log_.clear();
}

}  // namespace stampede::internal
