// Habits of walks. Each brings about a situation that a kind of bug needs, and that the phases
// reach too seldom by chance. They know only what every protocol shows: inputs, effects and roles.
#include <algorithm>
#include <utility>

#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {
namespace {

// What the latest step has sent to replicas.
struct SendsOfStep {
  explicit SendsOfStep(const AnyWorld& world) {
    const std::uint64_t input = world.cause().packed_name;
    for (const Effect& effect : world.nodes().turn().effects()) {
      if (effect.kind != EffectKind::kSend || effect.to.is_client()) continue;
      ++count;
      type = effect.which % 64;
      is_answer =
          count == 1 && IsNameOfMessage(input) && effect.to == MessageName::Unpack(input).from;
    }
  }

  int count = 0;
  std::size_t type = 0;    // of the last one
  bool is_answer = false;  // one message, to the sender of the input
};

}  // namespace

// A replica that has just broadcast gathers answers. It first gets copies of earlier answers to
// that type of message, one from each sender, also from senders outside the circle. A quorum that
// counts an answer of another round shows then. The walk learns which type answers which.
void Walk::GiveOldAnswers(const AnyWorld& world) {
  const SendsOfStep sends(world);
  if (sends.is_answer)
    answers_[(world.cause().packed_name >> 56) % 64] |= std::uint64_t{1} << sends.type;
  if (sends.count < 2 || answers_[sends.type] == 0 || !Flip(style_.old_answers)) return;
  const std::uint64_t key = Next();
  const NodeId node = world.latest_node();
  const bool takes_newest = Flip(kMillion / 2);
  std::vector<Ready> old;  // one for each sender
  world.network().ForEachHeldTo(node, [&](const MessageName& message, std::uint64_t step) {
    if (message.from.is_client() || (answers_[sends.type] >> message.type % 64 & 1) == 0 ||
        (style_.old_from_outside && circle_.Contains(message.from))) {
      return;
    }
    const Ready one = {message, takes_newest ? step : Draw(key, message.Packed())};
    const auto rival =
        std::ranges::find(old, message.from, [](const Ready& it) { return it.name.from; });
    if (rival == old.end()) {
      old.push_back(one);
    } else if (rival->priority < one.priority) {
      *rival = one;
    }
  });
  for (const Ready& one : old) ready_.push_back({one.name, ~std::uint64_t{0}});
}

// Some replicas restart whenever they have answered another and their disks are at rest. The phase
// goes on, so a promise that is not durable needs no luck beyond the schedule that shows it.
bool Walk::Flickers(const SwarmShape& shape, CheckedRun& run) {
  const AnyWorld& world = run.world();
  const NodeId node = world.latest_node();
  if (world.input() != InputKind::kSynced) answered_.Remove(node);
  if (SendsOfStep(world).is_answer) answered_.Add(node);
  if (!answered_.Contains(node) || world.disk(node).syncing || !world.IsUp(node)) return false;
  answered_.Remove(node);
  CrashPoint crash = {.node = node, .down = kMoment, .within_fault_model = true};
  if ((style_.flickering >> node.index() & 1) == 0 || !internal::BudgetOf(node, shape).restarts ||
      IsRacing(node) || !Flip(style_.flicker) || !world.IsWithinFaultModel(crash)) {
    return false;
  }
  run.world().ChooseLossOfFiles(crash);
  run.Do(CrashNode{node, crash.loss, crash.down});
  Count(FaultKind::kTargetedCrash);
  until_ = world.now() + crash.down + kMoment;
  if (last_step_ != Adversary::kNever) ++last_step_;
  if (Flip(kMillion / 8)) PlanWitness(node, world);
  return true;
}

// An operation has taken effect, and its answer is lost. The client asks again only after other
// clients have written, and after the replica that answered has restarted or has been replaced. A
// last operation may then see that the first took effect twice.
bool Walk::LosesAnswer(const MessageName& message) {
  if (!message.to.is_client() || message.from.is_client()) return false;
  if (unanswered_.has_value()) return message.to == *unanswered_;
  if (!taken_up_ || !sequels_.empty() || !Flip(style_.lost_answers)) return false;
  unanswered_ = message.to;
  for (std::int64_t others = LogBetween(Next(), 1, 7) - 1; others > 0; --others)
    sequels_.push_back({.move = Move::kAsk, .keeps_circle = true});
  const bool restarts = style_.most_restarts > 0 && Flip(kMillion / 3);
  if (restarts) sequels_.push_back({.move = Move::kRestart, .favourite = message.from});
  if (restarts || Flip(kMillion / 4 * 3)) sequels_.push_back({.move = Move::kElect});
  sequels_.push_back({.move = Move::kAsk, .favourite = message.to, .keeps_circle = true});
  sequels_.push_back({.move = Move::kAsk, .keeps_circle = true});
  return true;
}

std::optional<CrashPoint> Walk::CrashInStep(const AnyWorld& world, const SwarmShape& shape) {
  const std::optional<CrashPoint> crash = crash_points_.In(world, shape);
  if (!crash.has_value()) return crash;
  Count(FaultKind::kTargetedCrash);
  if (Flip(kMillion / 4 * 3)) PlanWitness(crash->node, world);
  return crash;
}

// What a restarted replica has forgotten shows if it is the only one of a quorum that knew. So it
// holds an election with those that the phase has left out, and then a client asks.
void Walk::PlanWitness(NodeId restarted, const AnyWorld& world) {
  if (!sequels_.empty()) return;
  const ReplicaSet group = world.nodes().layout().GroupOf(restarted).members();
  ReplicaSet quorum = group - circle_;
  quorum.Add(restarted);
  for (const bool takes_leader : {false, true}) {
    for (const NodeId other : group - quorum) {
      if (2 * quorum.size() <= group.size() && (takes_leader || other != leader_))
        quorum.Add(other);
    }
  }
  const ReplicaSet circle = ReplicaSet::First(roles_.size()) - (group - quorum);
  sequels_.push_back(
      {Move::kElect, circle, Flip(kMillion / 2) ? std::optional(restarted) : std::nullopt});
  if (style_.weights[static_cast<std::size_t>(Move::kAsk)] > 0)
    sequels_.push_back({Move::kAsk, circle});
}

// Most bugs of leaders need one that leads twice, or that is asked after another has led. So in
// each turn the leader serves some requests, and a deposed rival is asked. Then one of the two
// stands for election, after a restart if it believes that it leads. The other one hears nothing of
// that.
void Walk::PlanTurnOfDuel(const AnyWorld& world) {
  const NodeId leader = *leader_;
  ReplicaSet group = world.nodes().layout().GroupOf(leader).members();
  if (elector_.has_value()) group.Remove(*elector_);
  if (group.size() < 2) return;
  const ReplicaSet others = ReplicaSet::First(roles_.size()) - group;

  const auto alone = [&](NodeId replica) {
    return others | ReplicaSet::OfBits(std::uint64_t{1} << replica.index());
  };
  const auto majority = [&](NodeId with, NodeId without) {
    ReplicaSet circle = alone(with);
    std::vector<std::pair<std::uint64_t, NodeId>> order;
    for (const NodeId id : group - circle)
      order.emplace_back(id == without ? ~std::uint64_t{0} : Next(), id);
    std::ranges::sort(order);
    for (std::size_t i = 0; i < static_cast<std::size_t>(group.size() / 2); ++i)
      circle.Add(order[i].second);
    return circle;
  };
  const auto ask = [&](ReplicaSet circle, bool may_end_early) {
    for (std::int64_t left = Between(Next(), 1, 4); left > 0; --left)
      sequels_.push_back(
          {.move = Move::kAsk, .circle = circle, .may_end_early = may_end_early && left == 1});
  };
  if (!rival_.has_value() || !group.Contains(*rival_) || rival_ == leader)
    rival_ = *(majority(leader, leader) - alone(leader)).begin();
  ask(majority(leader, *rival_), true);

  if (roles_[rival_->index()].leading && Flip(kMillion / 4 * 3)) ask(alone(*rival_), false);
  const bool stays = Flip(kMillion / 3);
  const NodeId stands = stays ? leader : std::exchange(*rival_, leader);
  if (roles_[stands.index()].leading)
    sequels_.push_back({.move = Move::kRestart, .circle = alone(stands), .favourite = stands});
  const bool by_old_answers = style_.old_answers > 0 && Flip(kMillion / 4);
  sequels_.push_back(
      {Move::kElect, by_old_answers ? alone(stands) : majority(stands, *rival_), stands});
}

// Without a leader, two clients ask two replicas at once. Those do not hear each other, and the
// rest get their rounds in turn: Prepare 1, Prepare 2, Accept 1, Accept 2. Both operations succeed
// if the rest forget a promise or do not keep it, and later operations see that one is lost.
void Walk::PlanRace() {
  racing_.Clear();
  sequels_.push_back({.move = Move::kAsk, .only_moves = true});
  sequels_.push_back({.move = Move::kAsk});
  if (Flip(kMillion / 2)) sequels_.push_back({.move = Move::kElect});
}

// Where replicas answer reads from their own state, a stale read shows only if a client reads from
// one that is ahead, and then from one that is behind. So two writes overlap, some of their
// messages are late, and clients read from every replica before those arrive. Such replicas often
// need a lease, so the cluster first runs undisturbed, and from then on no timer fires.
void Walk::PlanSweep(const AnyWorld& world) {
  using enum InvokeDrawn::Kind;
  sequels_.push_back({.move = Move::kAsk, .only_moves = true, .kind = kWrite});
  sequels_.push_back({.move = Move::kAsk, .kind = kWrite});
  if (style_.most_restarts > 0 && Flip(kMillion / 4)) sequels_.push_back({.move = Move::kRestart});
  for (int round = 0; round < 2; ++round) {
    for (const NodeId replica : world.up())
      sequels_.push_back({.move = Move::kAsk, .favourite = replica, .kind = kRead});
  }
  sequels_.push_back({.move = Move::kRevive});
}

}  // namespace stampede
