// The phases of a walk: their circles, moves and ends.
#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// The chances of what all walks draw alike. Those that differ between walks are in WalkStyle.
constexpr std::uint32_t kChangesStalls = kMillion / 3;  // other disks stall from a new phase on
constexpr std::uint32_t kVictimIsStalled = kMillion / 4 * 3;
constexpr std::uint32_t kVictimHasNewRole = kMillion / 3;
constexpr std::uint32_t kVictimIsInCircle = kMillion / 2;  // else it is the node of the latest step
constexpr std::uint32_t kAsksDeposed = kMillion / 5;
constexpr std::uint32_t kRestartsStalled = kMillion / 3;
constexpr std::uint32_t kElectsFirst = kMillion / 4 * 3;       // if the leader has stepped down
constexpr std::uint32_t kExcludesLeader = kMillion / 8 * 7;    // from the circle of an election
constexpr std::uint32_t kExcludesFormerLeader = kMillion / 2;  // the same, if it has stepped down
constexpr std::uint32_t kAskProbesDeposed = kMillion / 2;
constexpr std::uint32_t kLeadProbesDeposed = kMillion / 4;
constexpr std::uint32_t kProbeExcludesLeader = kMillion / 8 * 7;
constexpr std::uint32_t kKeepsCircle = kMillion / 3;
constexpr std::uint32_t kExcludesNonMember = kMillion / 2;
constexpr std::uint32_t kRestartWidensCircle = kMillion / 3 * 2;
constexpr std::uint32_t kElectionInMinority = kMillion / 16;
constexpr std::uint32_t kMoveInMinority = kMillion / 3;
constexpr std::uint32_t kRestartRunsOut = kMillion / 2;    // its phase is not cut short
constexpr std::uint32_t kCircleWaitsAlong = kMillion / 2;  // for a timer
constexpr std::uint32_t kTriesOneClient = kMillion / 4;
constexpr std::uint32_t kRestartsWaitingClient = kMillion / 2;
constexpr std::uint32_t kTrustsGuessedLeader = kMillion / 4;
constexpr std::uint32_t kRestartWipes = kMillion / 2;
constexpr std::uint32_t kFollowsPlan = kMillion / 8 * 7;

}  // namespace

NodeId Walk::SomeReplicaOf(ReplicaSet from, std::uint64_t draw) {
  auto at = from.begin();
  for (auto i = Below(draw, static_cast<std::uint64_t>(from.size())); i > 0; --i) ++at;
  return *at;
}

void Walk::BeginPhase(CheckedRun& run) {
  const AnyWorld& world = run.world();
  ++idle_;
  phase_key_ = Next();
  is_made_ = taken_up_ = probes_ = false;
  fired_.clear();
  favourite_.reset();
  kind_ = InvokeDrawn::Kind::kAny;
  bridge_.reset();
  if (shape_.clients > 0 && !style_.flows && BeginProbe(world)) return Revive(world);
  if (BeginLateWords() || (style_.bridges && BeginBridge(world))) return;
  if (style_.duel && sequels_.empty() && leader_.has_value()) PlanTurnOfDuel(world);
  if (style_.race && sequels_.empty()) PlanRace();
  if (style_.sweeps && sequels_.empty()) PlanSweep(world);
  if (!sequels_.empty() && Flip(kFollowsPlan)) {
    BeginSequel(world);
  } else {
    move_ = DrawMove();
    DrawCircle(world, move_);
    DrawEnd(move_);
  }
  if (!stalled_.empty() && move_ != Move::kRestart && Flip(kChangesStalls)) ChangeStalls({}, run);
  Revive(world);
}

// A phase in which all replicas exchange messages until they rest. Its move has been made.
void Walk::BeginPhaseOfAll(Move move) {
  circle_ = ReplicaSet::First(roles_.size());
  move_ = move;
  is_made_ = true;
  end_ = End::kDelivery;
  left_ = 16 * static_cast<std::int64_t>(roles_.size());
  timers_ = 0;
}

void Walk::BeginSequel(const AnyWorld& world) {
  const Sequel sequel = sequels_.front();
  sequels_.erase(sequels_.begin());
  move_ = sequel.move;
  favourite_ = sequel.favourite;
  const ReplicaSet before = circle_;
  DrawCircle(world, move_);
  if (!style_.flows && (sequel.keeps_circle || !sequel.circle.empty()))
    circle_ = sequel.keeps_circle ? before : sequel.circle;
  if (elector_.has_value() && move_ == Move::kElect) circle_.Add(*elector_);
  if (move_ == Move::kRestart && favourite_.has_value()) mover_ = *favourite_;
  probes_ = false;
  end_ = End::kDelivery;
  left_ = 16 * static_cast<std::int64_t>(roles_.size()) + style_.longest_phase;
  timers_ = move_ == Move::kElect || move_ == Move::kAsk ? 2 * circle_.size() + 3 : 0;
  if (sequel.may_end_early && Flip(style_.cut_short))
    left_ = Between(Next(), 1, 2 * circle_.size() + 1);
  if (sequel.only_moves) left_ = 0;
  kind_ = sequel.kind;
  if (kind_ != InvokeDrawn::Kind::kAny)
    target_ = favourite_.value_or(asked_.empty() ? NodeId() : *asked_.begin());
}

// The replicas that still believe that they lead, though another one does.
ReplicaSet Walk::Deposed() const {
  ReplicaSet deposed;
  for (const NodeId id : ReplicaSet::First(roles_.size())) {
    if (roles_[id.index()].leading && id != leader_) deposed.Add(id);
  }
  return deposed;
}

// A node has most at stake if its write is under way, if it has just changed its role, or if it has
// taken the last step.
NodeId Walk::ChooseVictim(const AnyWorld& world) {
  if (!stalled_.empty() && Flip(kVictimIsStalled)) return SomeReplicaOf(stalled_, Next());
  if (changed_.has_value() && Flip(kVictimHasNewRole)) return *changed_;
  return Flip(kVictimIsInCircle) && !circle_.empty() ? SomeReplicaOf(circle_, Next())
                                                     : world.latest_node();
}

Move Walk::DrawMove() {
  // A leader that does not know that it is deposed is worth a question.
  const bool has_clients = style_.weights[static_cast<std::size_t>(Move::kAsk)] > 0;
  if (has_clients && !Deposed().empty() && Flip(kAsksDeposed)) return Move::kAsk;
  if (!stalled_.empty() && style_.most_restarts > 0 && Flip(kRestartsStalled))
    return Move::kRestart;
  const auto& weights = style_.weights;
  std::uint64_t pick = Below(Next(), std::accumulate(weights.begin(), weights.end(), 0u));
  std::size_t number = 0;
  while (pick >= weights[number]) pick -= weights[number++];
  const auto move = static_cast<Move>(number);
  if (move == Move::kRestart && style_.most_restarts == 0) return Move::kRevive;
  if (move == Move::kLead && !leader_.has_value()) return Move::kTimer;
  const bool is_for_leader = move == Move::kLead || move == Move::kAsk;
  if (is_for_leader && leader_.has_value() && !roles_[leader_->index()].leading &&
      Flip(kElectsFirst)) {
    return Move::kElect;
  }
  return idle_ > 8 ? Move::kTimer : move;
}

// Each group of a layout gives its part of the circle. Machines that are no members are in it or
// not by chance.
void Walk::DrawCircle(const AnyWorld& world, Move move) {
  const ReplicaSet all = ReplicaSet::First(roles_.size());
  ReplicaSet inside;
  ReplicaSet outside;
  if (leader_.has_value() && move == Move::kElect && Flip(kExcludesLeader) &&
      (roles_[leader_->index()].leading || Flip(kExcludesFormerLeader))) {
    outside.Add(*leader_);
  }
  if (leader_.has_value() && (move == Move::kLead || move == Move::kAsk)) {
    const ReplicaSet deposed = Deposed();
    probes_ = !deposed.empty() && Flip(move == Move::kAsk ? kAskProbesDeposed : kLeadProbesDeposed);
    mover_ = probes_ ? SomeReplicaOf(deposed, Next()) : *leader_;
    inside.Add(mover_);
    if (probes_ && Flip(kProbeExcludesLeader)) outside.Add(*leader_);
  }
  if (elector_.has_value() && !probes_) inside.Add(*elector_);
  if (move == Move::kRestart) {
    mover_ = ChooseVictim(world);
    if (!mover_.is_client()) inside.Add(mover_);
  }
  if (style_.flows) return;
  const bool fits = (inside - circle_).empty() && (outside & circle_).empty();
  if (fits && move != Move::kRestart && Flip(kKeepsCircle)) return;
  circle_ = all - outside;
  if (!Flip(style_.split)) return;
  for (const ReplicaGroup group : world.nodes().layout()) {
    ReplicaSet members;
    for (const NodeId id : group.members()) {
      if (roles_[id.index()].member && id != elector_) {
        members.Add(id);
      } else if (!inside.Contains(id) && Flip(kExcludesNonMember)) {
        circle_.Remove(id);
      }
    }
    int size = shape_.Quorum(members.size());
    // A replica and its twin have one vote, so a quorum has only one of them.
    for (const NodeId identity : shape_.twins) {
      ReplicaSet pair;
      pair.Add(identity);
      pair = shape_.WithTwinsOf(pair) - inside;
      if (!pair.empty()) circle_.Remove(SomeReplicaOf(pair, Next()));
    }
    // A replica that has lost its memory needs a majority besides itself.
    if (move == Move::kRestart && Flip(kRestartWidensCircle)) {
      ++size;
    } else if (Flip(move == Move::kElect ? kElectionInMinority : kMoveInMinority))
      size = static_cast<int>(Between(Next(), 1, size));
    while ((members & circle_).size() > size && !((members & circle_) - inside).empty())
      circle_.Remove(SomeReplicaOf((members & circle_) - inside, Next()));
  }
}

void Walk::DrawEnd(Move move) {
  timers_ = 0;
  end_ = End::kDelivery;
  left_ = 16 * static_cast<std::int64_t>(roles_.size()) + style_.longest_phase;
  if (move == Move::kAsk) timers_ = 2;
  if (style_.flows) {
    left_ = LogBetween(Next(), 1, style_.longest_phase);
    return;
  }
  if (probes_ || (move == Move::kRestart && Flip(kRestartRunsOut))) return;
  if (move == Move::kElect)
    timers_ =
        leader_.has_value() ? 2 * circle_.size() + 3 : static_cast<int>(Between(Next(), 1, 4));
  if (!Flip(style_.cut_short)) return;
  end_ =
      move == Move::kElect
          ? internal::OneOf(Next(), {End::kLeader, End::kLeader, End::kRoleChange, End::kDelivery})
          : internal::OneOf(Next(), {End::kDelivery, End::kDelivery, End::kRoleChange, End::kAppend,
                                     End::kCommit});
  if (!leader_.has_value() && end_ != End::kRoleChange) end_ = End::kDelivery;
  left_ = end_ == End::kLeader
              ? 1
              : LogBetween(Next(), 1, end_ == End::kDelivery ? style_.longest_phase : 3);
}

void Walk::Reach(const ReplicaSummary& before, const ReplicaSummary& after, NodeId replica) {
  const bool ascends = after.leading && !before.leading;
  if (ascends) {
    leader_ = replica;
    led_.Add(replica);
    // A controller has no log and never leads. Without it in the circle, no election ends.
    if (last_timer_ != 0 && !elector_.has_value() && roles_[timer_node_.index()].last == 0)
      elector_ = timer_node_;
    if (move_ == Move::kElect) timers_ = 0;
  }
  if (elector_.has_value() && (led_.Contains(*elector_) || roles_[elector_->index()].last > 0))
    elector_.reset();
  const bool new_role =
      before.term != after.term || before.serving != after.serving || before.epoch != after.epoch;
  if (new_role) changed_ = replica;
  bool reached = false;
  switch (end_) {
    case End::kDelivery: break;
    case End::kRoleChange: reached = new_role; break;
    case End::kLeader: reached = ascends; break;
    case End::kAppend: reached = after.last > before.last; break;
    case End::kCommit: reached = after.committed > before.committed; break;
  }
  if (reached) --left_;
}

// --- Moves ---------------------------------------------------------------------------------------

void Walk::Make(Move move, const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  switch (move) {
    case Move::kElect:
      if (style_.flows) FireNext(std::nullopt, run);
      break;
    case Move::kRevive: break;
    case Move::kLead: FireNext(mover_, run); break;
    case Move::kAsk: Ask(shape, run); break;
    case Move::kTimer: {
      // Both draw, and compilers differ in the order in which they evaluate arguments.
      const ReplicaSet along = Flip(kCircleWaitsAlong) ? circle_ : ReplicaSet();
      Fire(ChooseTimer(world), along, run);
      break;
    }
    case Move::kRestart: Restart(mover_, shape, run); break;
  }
}

// A new operation is preferred to an old one that is asked again. A client that waits gets rid of
// its operation by a restart.
void Walk::Ask(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  if (kind_ != InvokeDrawn::Kind::kAny && InvokeProbe(run)) return;
  if (favourite_.has_value() && favourite_ == unanswered_) {
    mover_ = *std::exchange(unanswered_, std::nullopt);
    if (world.IsWaiting(mover_.index())) return static_cast<void>(FireNext(mover_, run));
  }
  const std::uint64_t first = Below(Next(), shape.clients);
  const std::uint64_t tries = Flip(kTriesOneClient) && !probes_ ? 1 : shape.clients;
  for (std::uint64_t i = 0; i < tries; ++i) {
    mover_ = NodeId::Client(static_cast<std::uint16_t>((first + i) % shape.clients));
    if (Invoke(run)) return;
  }
  if (style_.sweeps) return;  // leases would run out
  if (tries > 1 && world.IsWaiting(mover_.index()) && Flip(kRestartsWaitingClient) &&
      Restart(mover_, shape, run)) {
    is_made_ = false;
    return;
  }
  FireNext(mover_, run);
}

// Where no leader is sure, any replica may serve a client. One that it asks joins the circle, in
// place of another one of its group.
bool Walk::Invoke(CheckedRun& run) {
  const AnyWorld& world = run.world();
  asked_.Clear();
  asking_ = true;
  const bool invoked = run.Do(InvokeDrawn{mover_, kind_});
  asking_ = false;
  if (style_.race && asked_.size() == 1 && racing_.size() < 2) racing_ = racing_ | asked_;
  const bool is_sure =
      leader_.has_value() && (!world.settings().guess_roles || Flip(kTrustsGuessedLeader));
  if (is_sure || asked_.empty() || !(asked_ & circle_).empty()) return invoked;
  const NodeId joins = SomeReplicaOf(asked_, Next());
  const ReplicaSet peers = circle_ & world.nodes().layout().GroupOf(joins).members();
  if (!peers.empty()) circle_.Remove(SomeReplicaOf(peers, Next()));
  circle_.Add(joins);
  world.network().ForEachInFlight([&](const MessageName& message, bool, std::uint64_t step) {
    if (step == world.steps() && message.to == joins) MakeReady(message, step << 8);
  });
  return true;
}

// No message is ready. Returns whether a timer keeps the phase going.
bool Walk::GoOn(CheckedRun& run) {
  if (timers_-- <= 0 || style_.sweeps) return false;
  if (move_ == Move::kElect) return FireNext(std::nullopt, run);
  return !taken_up_ && run.world().IsWaiting(mover_.index()) && FireNext(mover_, run);
}

bool Walk::Restart(NodeId node, const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  CrashPoint crash;
  crash.node = node;
  crash.down = kMoment;
  crash.within_fault_model = true;
  const FaultBudget& budget = node.is_client() ? shape.budget : internal::BudgetOf(node, shape);
  if (crash.node.is_client()) {
    if (!budget.client_crashes || !shape.faults.Allows(FaultKind::kClientCrash)) return false;
  } else {
    if (!budget.restarts) return false;
    crash.loss = internal::OneOf(
        Next(), {DiskLoss::kUnsynced, DiskLoss::kUnsynced, DiskLoss::kNothing, DiskLoss::kTorn});
    if (budget.wipes && Flip(kRestartWipes)) crash.loss = DiskLoss::kEverything;
  }
  if (!world.IsUp(crash.node) || !world.IsWithinFaultModel(crash)) return false;
  run.world().ChooseLossOfFiles(crash);
  run.Do(CrashNode{crash.node, crash.loss, crash.down});
  Count(crash.node.is_client() ? FaultKind::kClientCrash : FaultKind::kTargetedCrash);
  if (!node.is_client() && style_.most_restarts > 0) --style_.most_restarts;
  until_ = world.now() + crash.down + kMoment;
  return true;
}

// A timer of a replica in the circle. Each kind has a random weight, which falls while it
// changes nothing.
std::optional<Walk::SetTimer> Walk::ChooseTimer(const AnyWorld& world) {
  std::optional<SetTimer> chosen;
  std::uint64_t total = 0;
  for (const NodeId node : circle_) {
    world.timers().ForEachSet(node.index(), [&](std::uint32_t place) {
      const auto kind = world.timers().at(place).kind;
      const auto weight =
          std::uint64_t{8} << Below(Draw(~key_, kind), 4) >> (futile_[kind % 64] / 2);
      total += weight;
      if (Below(Next(), total) < weight) chosen = {node, place};
    });
  }
  return chosen;
}

// Time passes for the node `of`, or else for the whole circle, until a timer fires.
bool Walk::FireNext(std::optional<NodeId> of, CheckedRun& run) {
  const AnyWorld& world = run.world();
  const Timers& timers = world.timers();
  std::optional<SetTimer> next;
  // A heartbeat would take up all turns.
  const auto rank = [&](std::uint32_t place) {
    const bool is_other = world.slots().IdOf(timers.at(place).slot) != favourite_;
    // A favourite may have to learn from a refusal which term it must beat.
    return std::tuple(std::ranges::count(fired_, place) / (is_other ? 1 : 2), is_other,
                      timers.at(place).deadline);
  };
  std::tuple<std::ptrdiff_t, bool, Time> best;
  const auto consider = [&](NodeId node) {
    timers.ForEachSet(world.slots().SlotOf(node), [&](std::uint32_t place) {
      const auto own = rank(place);
      if (next.has_value() && own >= best) return;
      next = {node, place};
      best = own;
    });
  };
  if (of.has_value()) {
    consider(*of);
    return Fire(next, {}, run);
  }
  for (const NodeId node : circle_) consider(node);
  if (next.has_value()) fired_.push_back(next->place);
  return Fire(next, circle_, run);
}

// The replicas `along` wait as long, but stop short of their own timers of that kind. So they too
// have stopped to believe in what they heard last.
bool Walk::Fire(std::optional<SetTimer> timer, ReplicaSet along, CheckedRun& run) {
  if (!timer.has_value()) return false;
  const AnyWorld& world = run.world();
  const TimerState& state = world.timers().at(timer->place);
  const Duration left = state.deadline - world.now();
  if (left <= Duration()) return true;
  if (left > longest_jump_ * most_jumps_) {
    until_ = state.deadline + kMoment;
    return true;
  }
  if (left > longest_jump_) {
    leap_ = {*timer, state.count, along};
    until_ = world.now() + world.settings().window;
  }
  FaultState& faults = ResetChange(world);
  for (const NodeId id : along& world.up()) {
    Duration jump = std::min(left, longest_jump_);
    world.timers().ForEachSet(id.index(), [&](std::uint32_t place) {
      constexpr Duration kAhead = Microseconds(200);  // a phase takes less
      const TimerState& own = world.timers().at(place);
      if (own.kind == state.kind) jump = std::min(jump, own.deadline - world.now() - kAhead);
    });
    faults.node(id.index()).clock_jump = std::max(jump, Duration());
  }
  faults.node(state.slot).clock_jump = std::min(left, longest_jump_);
  Count(FaultKind::kClockJump);
  return run.Do(change_);
}

}  // namespace stampede
