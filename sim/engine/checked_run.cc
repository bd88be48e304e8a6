#include "stampede/sim/engine/checked_run.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_replace.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/time_text.h"
#include "stampede/sim/adversaries/turns/load_adversary.h"
#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/engine/fatal_kind.h"
#include "stampede/sim/engine/waits.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// Whether the node has a timer of this kind, and none is due yet.
bool IsEarly(const FireTimer& fire, const AnyWorld& world) {
  if (!world.slots().Exists(fire.node)) return false;
  const auto set = world.timers().AllSet(world.slots().SlotOf(fire.node), fire.timer);
  return !set.empty() && world.timers().at(set.front()).deadline > world.now();
}

}  // namespace

void CheckedRun::Start(const RunSettings& options, const NodeSlots& size, std::uint64_t seed) {
  outcome_ = RunOutcome();
  outcome_.seed = seed;
  fault_events_ = options.fault_events;
  calm_events_ = options.calm_events;
  latest_ = Time();
  latest_step_ = 0;
  // More steps than a correct run takes at one virtual time. Even with constant latency, each node
  // only receives from every replica at once.
  most_steps_at_once_ = 1'000 + 4 * size.nodes() * size.replicas;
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

// --- Checking a step -----------------------------------------------------------------------------

void CheckedRun::Check() {
  const bool holds = !world_->is_fatal_step() && checks_->CheckAfterStep(*world_);
  if (!holds || world_->steps() >= next_look_ || world_->observer().observes()) [[unlikely]]
    CheckClosely(holds);
}

void CheckedRun::CheckClosely(bool holds) {
  if (world_->is_fatal_step()) {
    const FatalStep& fatal = CurrentFatalStep();
    Violate({fatal.invariant, fatal.summary, fatal.details, world_->steps(), world_->now(),
             world_->latest_node(), internal::KindOfFatalStep(fatal)});
  } else if (!holds) {
    Violate(checks_->violation());
  }
  if (world_->observer().observes()) ShowStep();
  if (holds && world_->steps() >= next_look_) CheckThatItEnds();
  // The effects of a step that failed an assertion are meaningless.
  if (!holds && world_->nodes().has_failed()) world_->DiscardEffects();
}

void CheckedRun::CheckThatItEnds() {
  constexpr std::uint64_t kEvery = 256;
  const std::uint64_t step = world_->steps();
  const std::uint64_t since = step % kEvery;
  next_look_ = step + kEvery - since;
  if (since == 0) CheckThatTimePasses();
  if (!world_->healed() || ended()) return;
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
  if (world_->now() != latest_) {
    latest_ = world_->now();
    latest_step_ = world_->steps();
    return;
  }
  const std::uint64_t steps = world_->steps() - latest_step_;
  if (steps < most_steps_at_once_ || ended()) return;
  // Events deferred during a pause all arrive at once. They were caused earlier: no livelock.
  if (world_->cause().step < latest_step_) return;
  ViolateNow(
      kLivelockName,
      "virtual time stands still: messages and timers keep triggering each other with no delay",
      {std::to_string(steps) + " steps at " + ShowMilliseconds(latest_)});
}

// --- Going on ------------------------------------------------------------------------------------

// REQUIRES: the run has healed.
std::uint64_t CheckedRun::LastStep() const {
  return calm_events_ == 0 ? RunPosition::kNoStep : world_->healed_after() + calm_events_;
}

// Takes steps up to number `until`, or until one needs more than its checks.
void CheckedRun::Hurry(std::uint64_t until) {
  const std::uint64_t limit =
      world_->healed() ? LastStep() : std::min(fault_events_, adversary().get().directs_from());
  until = std::min({until, next_look_, limit});
  switch (world_->Advance(AnyWorld::kForever, checks_, world_->observer().observes() ? 0 : until)) {
    case AnyWorld::Stop::kNoStep: return HealOrEnd();
    case AnyWorld::Stop::kUnchecked: Check(); break;
    case AnyWorld::Stop::kViolated: CheckClosely(false); break;
    case AnyWorld::Stop::kSettled: break;
  }
  world_->FinishStep();
}

// A run without a driver may go on up to step number `until`.
void CheckedRun::GoOn(bool driven, std::uint64_t until) {
  if (settled() && !driver_.in_charge()) {
    if (post_recovery_.is_due() && internal::WaitsOnlyForRestart(*this))
      return Wait(AnyWorld::kForever);
    if (!Do(BeginExam{})) EndAsDone();
    return;
  }
  if (!world_->healed() && !world_->idles() && world_->steps() >= fault_events_)
    EndFaultsUnrecorded();
  if (world_->healed() && world_->steps() >= LastStep()) return EndWith(Ending::kBrief);
  const auto is_directed = [this] {
    return world_->idles() ||
           (!world_->healed() && world_->steps() >= adversary().get().directs_from());
  };
  const auto direct = [this] {
    world_->idles() ? idle_.Advance(*this) : adversary().get().Direct(*this);
  };
  if (!driven && post_recovery_.is_under_way()) return Wait(AnyWorld::kForever);
  const Vocabulary& words = world_->nodes().facts().vocabulary;
  const bool may_act =
      words.actions > 0 && !StepsAreOpaque(words) && !world_->healed() && !world_->idles();
  const auto acts = [this, steps = world_->steps()] {
    adversary().get().StartAction(*this);
    return world_->steps() != steps;
  };
  if (!driven) {
    if (may_act && acts()) return;
    return is_directed() ? direct() : Hurry(may_act ? world_->steps() + 1 : until);
  }
  switch (driver_.Next()) {
    case DriverAct::kPassed:
      if (may_act && acts()) return;
      return is_directed() ? direct() : Wait(AnyWorld::kForever);
    case DriverAct::kActed: return;
    case DriverAct::kDone: return EndAsDone();
    case DriverAct::kStuck: return EndWith(Ending::kStuck);
  }
}

bool CheckedRun::Step() {
  const std::uint64_t before = world_->steps();
  checks_->Refresh();
  while (!ended() && world_->steps() == before) GoOn(driver_.get() != nullptr, 0);
  return !ended();
}

RunOutcome CheckedRun::Finish() {
  checks_->Refresh();
  const bool driven = driver_.get() != nullptr;
  while (!ended()) GoOn(driven, RunPosition::kNoStep);
  if (const auto node = world_->End(); node.has_value() && !outcome_.violation.has_value()) {
    const FatalStep& fatal = CurrentFatalStep();
    Violate({fatal.invariant, fatal.summary, fatal.details, fatal.step, world_->now(), *node,
             internal::KindOfFatalStep(fatal)});
  }
  return outcome();
}

bool CheckedRun::AdvanceBefore(Time end) {
  const bool waits_for_restart = internal::WaitsOnlyForRestart(*this);
  const bool has_stepped = world_->NextStep(end);
  world_->EndMissedRetries();
  if (!has_stepped) return false;
  // The replica may restart after the deadline, and then needs time to catch up.
  if (waits_for_restart) checks_->Disturb(world_->now());
  if (post_recovery_.is_under_way()) post_recovery_.BeforeChecks(*world_, *checks_);
  Check();
  world_->FinishStep();
  if (post_recovery_.is_under_way() && !ended()) Examine(/*is_quiet=*/false);
  driver_.AfterStep();
  return true;
}

void CheckedRun::Wait(Time end) {
  const Time begin = world_->now();
  if (AdvanceBefore(end)) return;
  if (end == AnyWorld::kForever) return HealOrEnd();
  // The checks see a client's answer only in the next step. If none comes, and the driver gives an
  // operation long after healing, that would get no time to be answered.
  if (world_->healed() && !checks_->settled() && world_->latest_node().is_client() &&
      world_->workload().AllDone() && (end - begin) * 4 > world_->settings().liveness_bound) {
    checks_->CheckQuiet(*world_);
    checks_->Disturb(end);
  }
}

// A command may end the rest that the run had come to.
bool CheckedRun::Do(const Command& command) {
  if (std::holds_alternative<BeginExam>(command)) return BeginItsExam();
  if (!std::holds_alternative<HealAll>(command)) checks_->Disturb(world_->now());
  // An exact schedule fires timers early in place of letting time pass, which is no livelock.
  if (const auto* fire = std::get_if<FireTimer>(&command); fire && IsEarly(*fire, *world_))
    latest_step_ = world_->steps();
  const bool did = world_->Do(command, [this] { Check(); });
  driver_.AfterStep();
  return did;
}

bool CheckedRun::Invoke(const InvokeOperation& command, absl::FunctionRef<void()> enqueue) {
  // A recorded run lists each attempt of a client that gives up. They share one deadline.
  checks_->Disturb(world_->workload().KeepsGivingUp(command.client.index()) ? Time()
                                                                            : world_->now());
  return world_->Invoke(command, enqueue);
}

void CheckedRun::DrainDisks() {
  world_->DrainDisks([this] { Check(); },
                     [this] {
                       driver_.AfterStep();
                       return ended();
                     });
}

// --- Ending --------------------------------------------------------------------------------------

bool CheckedRun::BeginItsExam() {
  return post_recovery_.is_due() && world_->healed() && post_recovery_.Begin(*world_, *checks_) &&
         world_->Do(BeginExam{}, [] {});
}

void CheckedRun::Examine(bool is_quiet) {
  if (auto violation = post_recovery_.GoOn(*world_, *checks_, is_quiet))
    Violate(*std::move(violation));
}

bool CheckedRun::IsIdleCheckDue() const {
  return world_->settings().idle_faults > Duration() && !world_->idles() &&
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

// Called when no event is left.
void CheckedRun::HealOrEnd() {
  if (!world_->healed()) return EndFaultsUnrecorded();
  if (auto violation = post_recovery_.CheckSilence(*world_, *checks_))
    return Violate(*std::move(violation));
  if (post_recovery_.is_under_way() && AdvanceBefore(AnyWorld::kForever))
    return;  // a timer was released
  const bool was_settled = settled();
  AnyChecks::Quiet quiet = checks_->CheckQuiet(*world_);
  if (quiet.violation.has_value()) return Violate(*std::move(quiet.violation));
  switch (quiet.is) {
    case AnyChecks::Quiet::Is::kAtRest: return EndWith(Ending::kDone);
    case AnyChecks::Quiet::Is::kStuck: return EndWith(Ending::kStuck);
    case AnyChecks::Quiet::Is::kSettled:
      if (post_recovery_.is_under_way()) return Examine(/*is_quiet=*/true);
      // A driver that waited for the run to settle may have more to do.
      if (was_settled || (!driver_.in_charge() && !post_recovery_.is_due())) EndAsDone();
  }
}

void CheckedRun::EndWith(Ending ending) {
  if (ended()) return;
  outcome_.ending = ending;
  if (auto violation = checks_->Conclude(*world_)) Violate(*std::move(violation));
}

void CheckedRun::ViolateNow(std::string_view invariant, std::string summary,
                            std::vector<std::string> details) {
  Violate({std::string(invariant), std::move(summary), std::move(details), world_->steps(),
           world_->now(), world_->latest_node()});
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
  if (checks_->IsOfLiveness(violation.invariant)) {
    SayWhatWaits(violation);
  } else if (violation.invariant == kStormName || violation.invariant == kLivelockName) {
    violation.kind = "endless";
  } else if (!ended() && !StepsAreOpaque(words) && violation.step == world_->steps() &&
             violation.kind != internal::kDeadlineKind) {
    violation.handler = internal::TypeOfInput(world_->cause().packed_name, words);
  }
  const ClusterLayout& layout = world_->nodes().layout();
  const ByzantineOptions& byzantine = world_->settings().byzantine;
  for (std::string& line : byzantine.Describe(byzantine.WithoutTwins(layout.replicas())))
    violation.details.push_back(std::move(line));
  world_->nodes().liar().Explain(violation);
  NoteGuarantees(violation);
  violation.summary = layout.WithNames(violation.summary);
  for (std::string& detail : violation.details) detail = layout.WithNames(detail);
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

void CheckedRun::NoteGuarantees(Violation& violation) {
  const Guarantees failed = UseOfGuarantees().failed;
  const Guarantees of_program = failed & checks_->guarantees().declared;
  const Guarantees of_run = failed & world_->settings().stated_guarantees().declared;
  if (!(of_program | of_run).empty()) outcome_.guarantees = (of_program | of_run).List();
  for (const Guarantee one : (of_run - of_program).List()) {
    violation.details.push_back("this run checks the guarantee " + std::string(EnumName(one)) +
                                ", which the program does not declare");
  }
}

// Adds to a violation of liveness what only the World knows.
void CheckedRun::SayWhatWaits(Violation& violation) const {
  const std::string promise =
      internal::Hint(world_->nodes().layout().is_declared() ? "its CanProgress or GroupCanProgress"
                                                            : "its CanProgress",
                     "{progress}");
  for (std::string& detail : violation.details) {
    absl::StrReplaceAll({{"its CanProgress", promise}}, &detail);
    // A binary has no terms, and its summary only says whether it has started.
    if (!world_->nodes().facts().vocabulary.is_of_binaries()) continue;
    absl::StrReplaceAll({{": term 0, serving", ": its server has started"},
                         {": term 0, not serving", ": its server has not started"}},
                        &detail);
  }
  constexpr std::size_t kMostWaits = 3;
  std::vector<std::string> lines;
  for (std::uint16_t c = 0; c < world_->slots().clients && lines.size() < kMostWaits; ++c) {
    std::string wait = world_->nodes().DescribeWait(c);
    if (!wait.empty()) lines.push_back(std::move(wait));
  }
  const bool waits = !lines.empty() || violation.invariant != "convergence";
  // Each replica gets its share of the lines, and tells the likeliest cause first.
  constexpr std::size_t kMostThreadLines = 6;
  const std::size_t each = std::max<std::size_t>(kMostThreadLines / world_->slots().replicas, 1);
  for (const NodeId id : ReplicaSet::First(world_->slots().replicas)) {
    if (!world_->IsUp(id)) continue;
    const std::vector<std::string> threads = world_->nodes().DescribeThreads(id.index());
    for (const std::string& line : std::span(threads).first(std::min(threads.size(), each)))
      lines.push_back(id.ToString() + ": " + line);
  }
  const Vocabulary& words = world_->nodes().facts().vocabulary;
  if (IsFloodControl(world_->faults(), words)) {
    absl::StrReplaceAll({{", with permanent faults", ""}}, &violation.summary);
    lines.insert(lines.begin(), std::string(kFloodControlText));
  } else if (const std::string faults = internal::DescribeFaults(world_->faults());
             !faults.empty()) {
    lines.push_back("faults still active: " + faults);
  } else if (waits) {
    lines.emplace_back("no node or link fault is active");
  }
  // Where runs are fast, a finding tells by experiment whether it needs these faults.
  if (RunsAreSlow(words) && world_->healed()) {
    if (const std::string off = internal::HowToTurnOffPermanentFaults(*world_); !off.empty())
      lines.push_back(off);
  }
  if (const Duration latency = world_->settings().network.latency_min;
      latency > world_->nodes().Timeout()) {
    lines.push_back("each message takes at least " + ShowDuration(latency) +
                    ", so timeouts must grow from " + ShowDuration(world_->nodes().Timeout()) +
                    " until they outlast a round trip");
  }
  if (violation.invariant == "convergence" && world_->workload().is_idle_since_healing())
    lines.emplace_back("no client has sent a new request since healing");
  if (post_recovery_.is_under_way()) {
    lines.push_back(
        "the post-recovery check found this: the cluster had recovered, and was left idle for up "
        "to " +
        std::to_string(world_->settings().exam.timeouts) + " timeouts");
  }
  violation.details.insert(violation.details.begin(), lines.begin(), lines.end());
}

// What the nodes' reports and guarantees, or the lack of one, have taken from the run.
void CheckedRun::AddNotesOnReports(bool is_complete, internal::RunNotes& notes) const {
  using internal::CaveatKind;
  const AnyNodes& nodes = world_->nodes();
  nodes.NoteForbiddenFaults(notes);
  if (!nodes.growing_field().empty()) notes.Note(CaveatKind::kGrowingRecord, nodes.growing_field());
  const ReplicaSet running = world_->up() - nodes.faulty();
  if (is_complete && world_->healed() &&
      !internal::NewestVoters(nodes.summaries(), running).empty() &&
      !(running - nodes.NewestMembers(running)).empty())
    notes.Note(CaveatKind::kNonVoters);

  // That one mostly says what not to check.
  const Guarantees declared =
      checks_->guarantees().With(world_->settings().stated_guarantees()).declared -
      Guarantees{Guarantee::kTermsRestartWithEpochs};
  const Guarantees checked = UseOfGuarantees().checked;
  for (const Guarantee one : declared.List())
    notes.Note(CaveatKind::kUncheckedGuarantee, EnumName(one), checked.Has(one));
}

RunOutcome CheckedRun::outcome() const {
  RunOutcome outcome = outcome_;
  outcome.steps = world_->steps();
  outcome.fingerprint = world_->fingerprint();
  outcome.end = world_->now();
  outcome.lies = world_->nodes().liar().told();
  outcome.unknown_fields = world_->nodes().liar().unknown_fields();
  outcome.undecided = !outcome.violation.has_value() &&
                      (outcome.ending == Ending::kExcused || checks_->undecided());
  checks_->AddNotes(outcome.notes);
  if (outcome.ending == Ending::kDone || outcome.halted()) post_recovery_.AddNotes(outcome.notes);
  if (outcome.halted() && world_->healed())
    WhoMustProgress::NoteExcuse(world_->nodes(), world_->up(), world_->connectivity(),
                                outcome.notes);
  const Guarantees undeclared = UseOfGuarantees().undeclared;
  for (const Guarantee one : undeclared.List()) {
    // Whoever waives a guarantee has waived its stricter forms too.
    if (!(undeclared - Guarantees{one}).WithStricter().Has(one))
      outcome.notes.Note(internal::CaveatKind::kUndeclaredViolation, EnumName(one));
  }
  if (!outcome.violation.has_value())
    AddNotesOnReports(outcome.ending == Ending::kDone, outcome.notes);
  for (internal::RunNote& note : outcome.notes.all)
    note.run_seed = note.met == 0 ? outcome.seed : 0;
  return outcome;
}

}  // namespace stampede
