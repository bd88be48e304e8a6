#include "stampede/sim/engine/checked_run.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/process/check.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/time_text.h"
#include "stampede/sim/engine/explain.h"
#include "stampede/sim/engine/fatal_kind.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {

// --- The loop ------------------------------------------------------------------------------------

void CheckedRun::RunUntil(std::uint64_t step) {
  checks_->Refresh();
  while (!ended() && steps() < step) {
    if (UpdatePhase() || ControllerActs()) continue;
    if (!Advance(AnyWorld::kForever, std::min(step, NextBoundary()))) OnNoEvents();
  }
}

// Takes one step, and then more up to number `until` while the phase cannot be over. Returns false
// if no event is left before `end`.
bool CheckedRun::Advance(Time end, std::uint64_t until) {
  do {
    const bool waits_for_restart = checks_->settled() && WaitsOnlyForRestart();
    if (!world_->NextStep(end)) return false;
    // The replica may restart after the deadline, and then needs time to catch up.
    if (waits_for_restart) checks_->Disturb(now());
    if (post_recovery_.is_under_way()) post_recovery_.BeforeChecks(*world_, *checks_);
    Check();
    world_->FinishStep();
    if (post_recovery_.is_under_way() && !ended()) AdvancePostRecovery(/*is_quiet=*/false);
    if (driver_ != nullptr) driver_->AfterStep(*this);
  } while (steps() < until && !ended() && !checks_->settled());
  return true;
}

// Begins the next phase if it is due. Returns true if that has taken the turn, by a step or by
// ending the run.
inline bool CheckedRun::UpdatePhase() {
  if (HasRecovered() && !IsDriverInCharge()) {
    if (post_recovery_.is_due() && WaitsOnlyForRestart()) {
      Wait(AnyWorld::kForever);
    } else if (!BeginPostRecovery()) {
      EndAsDone();
    }
    return true;
  }
  if (steps() >= settings().fault_events && phase() == Phase::kFaults) EndFaultsUnrecorded();
  if (healed() && steps() >= LastStep()) EndWith(Ending::kBrief);
  return ended();
}

// Gives the turn to whoever decides what happens next: first the driver of a scenario or a trace,
// then the idle check or an adversary such as a walk. Returns false if all leave it to the World.
inline bool CheckedRun::ControllerActs() {
  switch (driver_ == nullptr ? DriverAct::kPassed : driver_->Next(*this)) {
    case DriverAct::kPassed: break;
    case DriverAct::kActed: return true;
    case DriverAct::kDone: EndAsDone(); return true;
    case DriverAct::kStuck: EndWith(Ending::kStuck); return true;
  }
  if (healed()) return false;
  if (world_->idles()) {
    idle_.Advance(*this);
    return true;
  }
  const std::uint64_t before = steps();
  if (MayStartActions()) adversary().get().StartAction(*this);
  if (steps() != before) return true;
  if (before < adversary().get().directs_from()) return false;
  adversary().get().Direct(*this);
  return true;
}

// The step after which a phase may be over or a controller may act; 0: after any step.
std::uint64_t CheckedRun::NextBoundary() const {
  if (driver_ != nullptr) return 0;
  switch (phase()) {
    case Phase::kFaults:
      if (MayStartActions()) return 0;
      return std::min(settings().fault_events, world_->adversary().get().directs_from());
    case Phase::kRecovery: return LastStep();
    default: return 0;
  }
}

void CheckedRun::OnNoEvents() {
  if (!healed()) return EndFaultsUnrecorded();
  if (auto violation = post_recovery_.CheckSilence(*world_, *checks_))
    return Violate(*std::move(violation));
  if (post_recovery_.is_under_way() && AdvanceBefore(AnyWorld::kForever))
    return;  // a timer was released
  const bool had_recovered = HasRecovered();
  AnyChecks::Quiet quiet = checks_->CheckQuiet(*world_);
  if (quiet.violation.has_value()) return Violate(*std::move(quiet.violation));
  switch (quiet.is) {
    case AnyChecks::Quiet::Is::kAtRest: return EndWith(Ending::kDone);
    case AnyChecks::Quiet::Is::kStuck: return EndWith(Ending::kStuck);
    case AnyChecks::Quiet::Is::kSettled:
      if (post_recovery_.is_under_way()) return AdvancePostRecovery(/*is_quiet=*/true);
      // A driver that waited for the run to settle may have more to do.
      if (had_recovered || (!IsDriverInCharge() && !post_recovery_.is_due())) EndAsDone();
  }
}

bool CheckedRun::Step() {
  RunUntil(steps() + 1);
  return !ended();
}

RunOutcome CheckedRun::Finish() {
  RunUntil(RunPosition::kNoStep);
  if (const auto node = world_->End(); node.has_value() && !outcome_.violation.has_value()) {
    const FatalStep& fatal = CurrentFatalStep();
    Violate({fatal.invariant, fatal.summary, fatal.details, fatal.step, now(), *node,
             internal::KindOfFatalStep(fatal)});
  }
  return outcome();
}

// --- Phases --------------------------------------------------------------------------------------

CheckedRun::Phase CheckedRun::phase() const {
  if (ended()) return Phase::kEnded;
  if (healed()) return post_recovery_.is_under_way() ? Phase::kPostRecovery : Phase::kRecovery;
  return world_->idles() ? Phase::kIdle : Phase::kFaults;
}

// An operator's actions, such as a change of members.
bool CheckedRun::MayStartActions() const {
  const Vocabulary& words = world_->nodes().facts().vocabulary;
  return words.actions > 0 && !StepsAreOpaque(words);
}

bool CheckedRun::IsIdleCheckDue() const {
  return settings().idle_faults > Duration() && !world_->idles() &&
         checks_->GuaranteesOfRun().IsOn(Guarantee::kConvergesWhenIdle) &&
         checks_->ComparesReplicas(*world_);
}

void CheckedRun::EndFaults() {
  Do(HealAll{IsIdleCheckDue() ? HealAll::How::kAfterIdling : HealAll::How::kNow});
}

// For the moments at which a replay heals by itself too, and so needs no command for that.
void CheckedRun::EndFaultsUnrecorded() {
  IsIdleCheckDue() ? EndFaults() : world_->Heal();
}

// REQUIRES: the run has healed.
std::uint64_t CheckedRun::LastStep() const {
  const std::uint64_t calm = settings().calm_events;
  return calm == 0 ? RunPosition::kNoStep : world_->healed_after() + calm;
}

bool CheckedRun::WaitsOnlyForRestart() const {
  if (!checks_->settled() || checks_->halted()) return false;
  for (const NodeId id : ReplicaSet::First(slots().replicas)) {
    if (world_->WillRestart(id)) return true;
  }
  return false;
}

bool CheckedRun::BeginPostRecovery() {
  return post_recovery_.is_due() && healed() && post_recovery_.Begin(*world_, *checks_) &&
         world_->Do(BeginExam{}, [] {});
}

void CheckedRun::AdvancePostRecovery(bool is_quiet) {
  if (auto violation = post_recovery_.GoOn(*world_, *checks_, is_quiet))
    Violate(*std::move(violation));
}

// --- Checking a step -----------------------------------------------------------------------------

inline void CheckedRun::Check() {
  const bool holds = !world_->is_fatal_step() && checks_->CheckAfterStep(*world_);
  if (!holds || steps() >= next_look_ || observer_ != nullptr) [[unlikely]]
    CheckClosely(holds);
}

void CheckedRun::CheckClosely(bool holds) {
  if (world_->is_fatal_step()) {
    const FatalStep& fatal = CurrentFatalStep();
    Violate({fatal.invariant, fatal.summary, fatal.details, steps(), now(), world_->latest_node(),
             internal::KindOfFatalStep(fatal)});
  } else if (!holds) {
    Violate(checks_->violation());
  }
  if (observer_ != nullptr) ShowStep();
  if (holds && steps() >= next_look_) CheckThatItEnds();
  // The effects of a step that failed an assertion are meaningless.
  if (!holds && world_->nodes().has_failed()) world_->DiscardEffects();
}

void CheckedRun::CheckThatItEnds() {
  constexpr std::uint64_t kEvery = 256;
  const std::uint64_t step = steps();
  const std::uint64_t since = step % kEvery;
  next_look_ = step + kEvery - since;
  if (since == 0) CheckThatTimePasses();
  if (!healed() || ended()) return;
  if (checks_->settled()) storm_.Rest(world_->network().in_flight());
  if (world_->nodes().facts().rotates_leaders) storm_.ExpectTraffic(world_->network().in_flight());
  switch (storm_.Watch(step, world_->cause().packed_name)) {
    case internal::StormWatch::Sees::kNothing: return;
    case internal::StormWatch::Sees::kItComing: next_look_ = step + 1; return;
    case internal::StormWatch::Sees::kIt:
      if (!checks_->demands_liveness()) return EndWith(Ending::kHalted);
      return ViolateNow(kStormName,
                        "the run never ends: messages and timers keep triggering each other",
                        storm_.Describe(world_->nodes().facts().vocabulary));
  }
}

void CheckedRun::CheckThatTimePasses() {
  if (now() != latest_) {
    latest_ = now();
    latest_step_ = steps();
    return;
  }
  // More steps than a correct run takes at one virtual time. Even with constant latency, each node
  // only receives from every replica at once.
  const std::uint64_t at_once = steps() - latest_step_;
  if (at_once < 1'000 + 4 * slots().nodes() * slots().replicas || ended()) return;
  // Events deferred during a pause all arrive at once. They were caused earlier: no livelock.
  if (world_->cause().step < latest_step_) return;
  ViolateNow(
      kLivelockName,
      "virtual time stands still: messages and timers keep triggering each other with no delay",
      {std::to_string(at_once) + " steps at " + ShowMilliseconds(latest_)});
}

void CheckedRun::ShowStep() {
  const AnyNodes& nodes = world_->nodes();
  const Turn& turn = nodes.turn();
  StepView step;
  step.step = steps();
  step.at = now();
  step.node = turn.node;
  step.cause = world_->cause();
  step.fingerprint = world_->fingerprint();
  step.input = world_->input();
  step.local = turn.now;
  step.entropy = turn.entropy;
  if (step.input == InputKind::kExpire) step.timer = TimerOfName(step.cause.packed_name);
  if (step.input == InputKind::kSynced) step.synced = values_->SyncedToken(nodes);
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
  values_->ListMarks(nodes, marks_);
  step.marks = marks_;
  step.crashed = !world_->is_latest_node_up();
  step.log = log_;
  step.run = this;
  observer_->OnStep(step);
  log_.clear();
}

// --- Commands ------------------------------------------------------------------------------------

void CheckedRun::Wait(Time end) {
  const Time begin = now();
  if (AdvanceBefore(end)) return;
  if (end == AnyWorld::kForever) return OnNoEvents();
  // The checks see a client's answer only in the next step. If none comes, and the driver gives an
  // operation long after healing, that would get no time to be answered.
  if (healed() && !checks_->settled() && world_->latest_node().is_client() &&
      world_->workload().AllDone() && (end - begin) * 4 > settings().liveness_bound) {
    checks_->CheckQuiet(*world_);
    checks_->Disturb(end);
  }
}

// A command may end the rest that the run had come to.
bool CheckedRun::Do(const Command& command) {
  if (std::holds_alternative<BeginExam>(command)) return BeginPostRecovery();
  if (const auto* invoke = std::get_if<InvokeOperation>(&command)) {
    STAMPEDE_CHECK(values_ != nullptr, "a Run gets its operations through Invoke()");
    return Invoke(*invoke, [&] {
      const bool is_read =
          values_->Enqueue(invoke->operation, invoke->client.index(), world_->nodes()).ok();
      STAMPEDE_CHECK(is_read, "CheckOperation() has read it");
    });
  }
  if (!std::holds_alternative<HealAll>(command)) checks_->Disturb(now());
  // An exact schedule fires timers early in place of letting time pass, which is no livelock.
  if (const auto* fire = std::get_if<FireTimer>(&command); fire && slots().Exists(fire->node)) {
    const auto set = world_->timers().AllSet(slots().SlotOf(fire->node), fire->timer);
    if (!set.empty() && world_->timers().at(set.front()).deadline > now()) latest_step_ = steps();
  }
  const bool did = world_->Do(command, [this] { Check(); });
  if (driver_ != nullptr) driver_->AfterStep(*this);
  return did;
}

bool CheckedRun::Invoke(const InvokeOperation& command, absl::FunctionRef<void()> enqueue) {
  // A recorded run lists each attempt of a client that gives up. They share one deadline.
  checks_->Disturb(world_->workload().KeepsGivingUp(command.client.index()) ? Time() : now());
  return world_->Invoke(command, enqueue);
}

void CheckedRun::DrainDisks() {
  // A node may write again after every sync.
  constexpr std::uint64_t kMaxSteps = 1'000;
  const auto goes_on = [this, last = steps() + kMaxSteps] { return !ended() && steps() < last; };
  for (std::optional<Time> synced; goes_on() && (synced = world_->EndOfSomeSync());) {
    while (goes_on() && AdvanceBefore(*synced + Microseconds(1))) {
    }
  }
}

// --- Beginning and ending ------------------------------------------------------------------------

CheckedRun::CheckedRun(std::unique_ptr<AnyWorld> world, std::unique_ptr<AnyChecks> checks,
                       std::shared_ptr<const internal::AnyValues> values, CopyNodes copy_nodes)
    : values_(std::move(values)),
      copy_nodes_(copy_nodes),
      world_(std::move(world)),
      checks_(std::move(checks)) {}

CheckedRun::CheckedRun(const CheckedRun& other, std::unique_ptr<AnyWorld> world,
                       std::unique_ptr<AnyChecks> checks)
    : values_(other.values_),
      copy_nodes_(other.copy_nodes_),
      world_(std::move(world)),
      checks_(std::move(checks)),
      driver_(other.driver_ == nullptr ? nullptr : other.driver_->Clone()),
      outcome_(other.outcome_),
      idle_(other.idle_),
      post_recovery_(other.post_recovery_),
      storm_(other.storm_),
      latest_(other.latest_),
      latest_step_(other.latest_step_),
      next_look_(other.next_look_) {}

CheckedRun::~CheckedRun() = default;

std::unique_ptr<CheckedRun> CheckedRun::Fork() const {
  if (!can_fork()) return nullptr;
  auto world = std::make_unique<AnyWorld>(*world_, copy_nodes_(world_->nodes()));
  return std::unique_ptr<CheckedRun>(new CheckedRun(*this, std::move(world), checks_->Fork()));
}

void CheckedRun::Observe(RunObserver* observer) {
  observer_ = observer;
  world_->observer().Set(observer);
  world_->LogTo(observer == nullptr ? nullptr : &log_);
}

void CheckedRun::Start(const RunSettings& options, const NodeSlots& size, std::uint64_t seed) {
  outcome_ = RunOutcome();
  outcome_.seed = seed;
  latest_ = Time();
  latest_step_ = 0;
  next_look_ = 0;
  storm_ = internal::StormWatch(size.replicas, size.clients, options.liveness_bound);
  if (!checks_->demands_liveness()) storm_.GrantLittle();
  idle_ = {};
  post_recovery_.Start(options.exam);
  checks_->Start(options);
  world_->Start(options, seed, checks_->has_conditions());
}

void CheckedRun::GoOnAs(std::uint64_t seed) {
  outcome_.seed = seed;
  world_->nodes().turn().position->BeginRun(seed);
}

void CheckedRun::EndWith(Ending ending) {
  if (ended()) return;
  outcome_.ending = ending;
  if (auto violation = checks_->Conclude(*world_)) Violate(*std::move(violation));
}

void CheckedRun::ViolateNow(std::string_view invariant, std::string summary,
                            std::vector<std::string> details) {
  Violate({std::string(invariant), std::move(summary), std::move(details), steps(), now(),
           world_->latest_node()});
}

void CheckedRun::Violate(Violation violation) {
  // The parent of a process expects a step that has ended it to be reported.
  if (!ended() && !IsFatal(violation.invariant) && checks_->HaltsInstead(violation))
    return EndWith(Ending::kHalted);
  if (const auto excuse = checks_->ExcuseFor(violation);
      excuse.has_value() && !IsFatal(violation.invariant)) {
    outcome_.notes.Note(excuse->kind, excuse->subject);
    outcome_.ending = Ending::kExcused;
    return;
  }
  const Vocabulary& words = world_->nodes().facts().vocabulary;
  if (violation.invariant == kStormName || violation.invariant == kLivelockName) {
    violation.kind = "endless";
  } else if (!ended() && !StepsAreOpaque(words) && violation.step == steps() &&
             !checks_->IsOfLiveness(violation.invariant) &&
             violation.kind != internal::kDeadlineKind) {
    violation.handler = internal::TypeOfInput(world_->cause().packed_name, words);
  }
  const Guarantees failed = UseOfGuarantees().failed;
  const Guarantees of_program = failed & checks_->guarantees().declared;
  const Guarantees of_run = failed & settings().stated_guarantees().declared;
  if (!(of_program | of_run).empty()) outcome_.guarantees = (of_program | of_run).List();
  internal::Explain(*this, of_run - of_program, violation);
  outcome_.violation = std::move(violation);
  outcome_.ending = Ending::kViolation;
}

internal::GuaranteeUse CheckedRun::UseOfGuarantees() const {
  internal::GuaranteeUse use;
  checks_->AddGuaranteeUse(use);
  idle_.AddGuaranteeUse(use);
  post_recovery_.AddGuaranteeUse(use);
  return use;
}

RunOutcome CheckedRun::outcome() const {
  RunOutcome outcome = outcome_;
  outcome.steps = steps();
  outcome.fingerprint = world_->fingerprint();
  outcome.end = now();
  outcome.lies = world_->nodes().liar().told();
  outcome.unknown_fields = world_->nodes().liar().unknown_fields();
  outcome.undecided = !outcome.violation.has_value() &&
                      (outcome.ending == Ending::kExcused || checks_->undecided());
  internal::AddNotes(*this, UseOfGuarantees(), outcome);
  return outcome;
}

}  // namespace stampede
