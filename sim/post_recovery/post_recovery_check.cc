#include "stampede/sim/post_recovery/post_recovery_check.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/show.h"
#include "stampede/core/text/time_text.h"
#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/engine/any_checks.h"
#include "stampede/sim/engine/any_world.h"
#include "stampede/sim/post_recovery/lone_requests.h"
#include "stampede/sim/post_recovery/roll_call.h"

namespace stampede {
namespace {

// The invariants of invariants/liveness.h, whose names the post-recovery check's violations have.
constexpr std::string_view kProgress = "progress";
constexpr std::string_view kConvergence = "convergence";
constexpr std::string_view kStability = "stability";

std::string HowToDisable(std::string_view part) {
  return "if the system is right to do so, disable " + std::string(DisplayNameOfCheck(part));
}

// How long it takes until each running clock has passed what any clock shows now. After that, a
// new write has a later timestamp than all old ones, even one in whole seconds.
Duration UntilClocksHavePassed(const AnyWorld& world) {
  const NodeSlots& slots = world.slots();
  LocalTime highest = world.ClockOf(slots.IdOf(0));
  for (std::size_t slot = 1; slot < slots.nodes(); ++slot)
    highest = std::max(highest, world.ClockOf(slots.IdOf(slot)));
  Duration wait;
  for (std::size_t slot = 0; slot < slots.nodes(); ++slot) {
    const NodeId node = slots.IdOf(slot);
    if (world.IsUp(node))
      wait = std::max(wait, world.clock(node).Until(highest - world.ClockOf(node) + Seconds(1)));
  }
  return wait;
}

std::optional<std::uint16_t> ChooseClient(const AnyWorld& world) {
  for (std::uint16_t client = 0; client < world.slots().clients; ++client) {
    if (world.IsUp(NodeId::Client(client)) && !world.workload().IsExcused(client) &&
        !world.IsWaiting(client) && !world.workload().IsThinking(client))
      return client;
  }
  return std::nullopt;
}

}  // namespace

class PostRecoveryCheck::Sitting {
 public:
  // Returns false if there is nothing to examine.
  bool Begin(AnyWorld& world, AnyChecks& checks, const Agreement& agreement) {
    const RunSettings& settings = world.settings();
    const Time now = world.now();
    const bool anything_lasts = world.connectivity().anything_lasts();
    timeout_ = world.nodes().Timeout();
    bound_ = settings.liveness_bound * (anything_lasts ? 2 : 1);
    began_ = idle_until_ = now;
    constexpr std::int64_t kHops = 16;  // as for the bounds on leaders
    hops_ = (settings.network.latency_max + settings.disk_latency) * kHops;
    is_calm_ = !anything_lasts && hops_ <= timeout_;

    stage_.judges_rest = checks.Demands(kExamRestName);
    // Under lasting faults, `stability` has watched the terms before the run first recovered.
    watches_terms_ = stage_.judges_rest && checks.Demands(kStability) && !anything_lasts &&
                     NoteTerms(world, agreement.replicas);
    watches_digests_ = stage_.judges_rest && checks.Demands(kConvergence) && agreement.digest != 0;
    digests_ = {agreement.digest};
    terms_.Begin(now);
    agreement_.Begin(now);
    if (watches_terms_ || watches_digests_ || settings.exam.timeouts > kTimeoutsOfRest)
      idle_until_ = now + timeout_ * settings.exam.timeouts;
    span_ = timeout_ * std::min(settings.exam.timeouts, kTimeoutsOfRest);

    if (checks.Demands(kExamAnswersName) && checks.Demands(kProgress))
      client_ = ChooseClient(world);
    if (client_.has_value()) question_ = world.nodes().NextQuestion(world.LatestCopy() > 0);
    has_questions_ = question_.is != Question::Is::kNone;
    guarantees_ = checks.GuaranteesOfRun();
    if (has_questions_ && is_calm_) {
      roll_call_ = internal::RollCall(world.nodes().NewestMembers(world.up()) & world.up());
      // Only the kernel's nodes have no summary. Their clients send TCP segments, and not requests.
      const ProtocolFacts& facts = world.nodes().facts();
      if (!facts.has_sockets || facts.vocabulary.summarizes) lone_.emplace(*client_, patience());
    }
    has_writes_ =
        question_.owes_writes && checks.Demands(kExamWritesName) && checks.Demands(kConvergence);
    if (has_writes_) {
      const Duration wait = UntilClocksHavePassed(world);
      stage_.owes_writes = wait <= bound_;
      if (stage_.owes_writes) idle_until_ = std::max(idle_until_, now + wait);
    }
    // The checks of an external program may watch conditions of their own.
    const bool may_watch =
        (world.nodes().facts().has_harness || checks.has_conditions()) && stage_.judges_rest;
    if (idle_until_ == now && !has_questions_ && !may_watch) return false;
    stage_.has_begun = stage_.idles = true;
    world.SetExam(stage_);
    checks.Disturb(now);
    return true;
  }

  // Work that recurs in an idle cluster gets time whenever it begins.
  void BeforeChecks(const AnyWorld& world, AnyChecks& checks) const {
    if (stage_.idles && (world.now() <= idle_until_ + bound_ || checks.settled()))
      checks.Disturb(world.now());
  }

  std::optional<Violation> GoOn(AnyWorld& world, AnyChecks& checks, bool is_quiet) {
    if (auto violation = WatchRequests(world, checks, is_quiet)) return violation;
    if (checks.halted()) {
      is_over_ = true;
      world.ReleaseTimers();
    } else if (stage_.idles) {
      return Idle(world, checks, is_quiet);
    } else if (question_.is != Question::Is::kNone) {
      return AskOn(world, checks);
    } else {
      is_over_ = checks.settled();
    }
    return std::nullopt;
  }
  bool is_over() const { return is_over_; }
  const internal::GuaranteeWatch& guarantees() const { return guarantees_; }

  std::optional<Violation> WatchRequests(AnyWorld& world, AnyChecks& checks, bool is_quiet) {
    if (!lone_.has_value() || stage_.idles) return std::nullopt;
    if (NoteTerms(world, world.up())) lone_->Excuse(world);
    const auto silence = lone_->Advance(world, guarantees_, is_quiet);
    if (!silence.has_value()) return std::nullopt;
    if (!silence->fails.has_value()) {
      Postpone(checks, world.now());
      return std::nullopt;
    }
    return Silence(world, silence->node, *silence->fails,
                   std::string(" has not replied to a request that was sent once, ") +
                       (is_quiet ? "and no message or timer is pending"
                                 : "although its client waited for it"));
  }

  void Count(internal::JudgedSink sink) const {
    const bool watches = watches_terms_ || watches_digests_;
    sink({kExamRestName, "runs in which the replicas came to rest",
          watches && !stage_.idles && digests_.size() == 1 ? 1U : 0U, watches});
    sink({kExamAnswersName, "answers", answers_, has_questions_});
    sink({kExamWritesName, "runs in which clocks could explain no loss",
          stage_.owes_writes ? 1U : 0U, has_writes_});
  }

 private:
  // Something that must come to rest, and stay so.
  class Rest {
   public:
    void Begin(Time now) { since_ = now; }
    void Stir(Time now, Duration span, Time deadline) {
      const bool had_rested = HasRested(now, span);
      has_ever_rested_ = has_ever_rested_ || had_rested;
      late_stirs_ += had_rested && now > deadline ? 1 : 0;
      since_ = now;
    }
    bool HasRested(Time now, Duration span) const { return now >= since_ + span; }
    // A slow network or a fast clock may cost a term now and then, so only a calm run counts those.
    bool NeverStays(Time deadline, bool is_calm) const {
      constexpr int kMostLateStirs = 2;
      return has_ever_rested_ ? is_calm && late_stirs_ > kMostLateStirs : since_ > deadline;
    }
    bool has_ever_rested() const { return has_ever_rested_; }

   private:
    Time since_;
    bool has_ever_rested_ = false;
    int late_stirs_ = 0;  // after the deadline, each of which ended a rest
  };

  std::optional<Violation> Idle(AnyWorld& world, AnyChecks& checks, bool is_quiet) {
    const Time now = world.now();
    if (!is_quiet && !world.latest_node().is_client() && (watches_terms_ || watches_digests_)) {
      if (auto violation = Watch(world, checks.AgreementIn(world))) return violation;
    }
    const auto has_stayed = [&](bool is_watched, const Rest& rest) {
      return !is_watched || rest.HasRested(now, span_) || rest.has_ever_rested();
    };
    const bool is_time = now >= idle_until_ && has_stayed(watches_terms_, terms_) &&
                         has_stayed(watches_digests_, agreement_);
    if (!checks.settled() || !(is_time || is_quiet)) return std::nullopt;
    stage_.idles = false;
    world.SetExam(stage_);
    if (!has_questions_ || world.workload().IsExcused(*client_)) {
      is_over_ = true;
      return std::nullopt;
    }
    asked_at_ = std::max(now, idle_until_);
    // Liveness grants half of its bound from the time that it is told.
    checks.Disturb(asked_at_ + Duration(bound_.microseconds() / 2));
    return Ask(world, checks, asked_at_, 0);
  }

  std::optional<Violation> Watch(const AnyWorld& world, const Agreement& agreement) {
    const Time now = world.now();
    const Time deadline = began_ + bound_;
    if (watches_terms_ && NoteTerms(world, agreement.replicas)) {
      terms_.Stir(now, span_, deadline);
      if (terms_.NeverStays(deadline, is_calm_)) {
        return Violated(world, kStability,
                        "terms or leaders still change, although no fault is being injected",
                        kExamRestName);
      }
    }
    if (!watches_digests_) return std::nullopt;
    // Replicas that write by themselves differ until they agree on a state that is new.
    const bool agrees_again = std::exchange(differs_, agreement.differs) && !agreement.differs;
    if (agreement.differs || digests_.insert(agreement.digest).second || !agrees_again)
      return std::nullopt;
    agreement_.Stir(now, span_, deadline);
    if (!agreement_.NeverStays(deadline, is_calm_)) return std::nullopt;
    if (!guarantees_.Fails(Guarantee::kConvergence)) {
      watches_digests_ = false;
      return std::nullopt;
    }
    return Violated(world, kConvergence,
                    Show(agreement.replicas) + " agree only for a while, and then differ again",
                    kExamRestName);
  }

  // Returns whether a term has begun, or a replica leads anew.
  bool NoteTerms(const AnyWorld& world, ReplicaSet replicas) {
    bool changes = false;
    ReplicaSet leaders;
    for (const NodeId id : replicas) {
      const ReplicaSummary& summary = world.summaries()[id.index()];
      if (summary.leading) leaders.Add(id);
      Era& era = eras_[id.index()];
      changes = changes || era < Era(summary.epoch, summary.term);
      era = std::max(era, Era(summary.epoch, summary.term));
    }
    return !(leaders - std::exchange(leaders_, leaders)).empty() || changes;
  }

  std::optional<Violation> AskOn(AnyWorld& world, AnyChecks& checks) {
    const Time now = world.now();
    if (world.workload().IsExcused(*client_)) question_ = {};
    if (question_.is == Question::Is::kNone || world.IsWaiting(*client_) ||
        world.workload().IsThinking(*client_))
      return std::nullopt;
    question_ = world.nodes().NextQuestion(world.LatestCopy() > 0);
    if (question_.is == Question::Is::kFailed) {
      const Question failed = std::exchange(question_, {});
      if (!is_calm_ || (failed.lease > Duration() && hops_ > failed.lease)) return std::nullopt;
      return Violated(world, kProgress, failed.unmet, kExamAnswersName);
    }
    if (question_.is != Question::Is::kAgain) {
      ++answers_;
      attempts_ = 0;
      asked_at_ = now;
    } else if (now > asked_at_ + bound_ + question_.lease) {
      return Violated(world, kProgress, question_.unmet, kExamAnswersName);
    }
    // The pause grows, so that a system that is stuck takes few steps until the bound.
    const Duration pause = std::min(Duration(timeout_.microseconds() / 4 * attempts_),
                                    Duration(bound_.microseconds() / 16));
    if (question_.is == Question::Is::kNone) return std::nullopt;
    return Ask(world, checks, now + pause, attempts_++);
  }

  std::optional<Violation> Ask(AnyWorld& world, AnyChecks& checks, Time at, std::int64_t attempts) {
    constexpr Guarantee kResponds = Guarantee::kEveryNodeResponds;
    if (std::optional<NodeId>* const awaited = world.nodes().AwaitedBy(*client_)) {
      // LoneRequests has judged the previous request, if it can see requests.
      if (lone_.has_value()) awaited->reset();
      const std::optional<NodeId> silent = roll_call_.Next(*awaited);
      if (awaited->has_value()) guarantees_.NoteChecked(kResponds);
      if (silent.has_value() && guarantees_.Fails(kResponds)) {
        return Silence(world, *silent, kResponds,
                       " has not responded to several requests in a row");
      }
      const bool judges_lone = lone_.has_value() && guarantees_.IsOn(Guarantee::kLoneRequests);
      if (!guarantees_.IsOn(kResponds) && !judges_lone) awaited->reset();
      if (roll_call_.repeats()) {
        at = at + Duration(patience().microseconds() / 2);
        Postpone(checks, at);
      }
    }
    world.Ask(*client_, at, attempts);
    return std::nullopt;
  }

  // Liveness grants each operation half of its bound.
  Duration patience() const { return Duration(bound_.microseconds() / 4); }
  // The time that the exam has made its client wait does not count against the cluster.
  void Postpone(AnyChecks& checks, Time until) {
    asked_at_ = until;
    checks.GrantTime(until + Duration(bound_.microseconds() / 2));
  }

  Violation Silence(const AnyWorld& world, NodeId node, Guarantee guarantee,
                    const std::string& what) const {
    Violation violation = Violated(world, kProgress, node.ToString() + what, kExamAnswersName);
    violation.kind = EnumName(guarantee);
    violation.details.back() = "if the system is right to do so, waive " + violation.kind;
    violation.nodes = {node};
    return violation;
  }

  Violation Violated(const AnyWorld& world, std::string_view invariant, std::string summary,
                     std::string_view part) const {
    return {std::string(invariant),
            std::move(summary),
            {"the cluster first recovered " + ShowDuration(world.now() - began_) +
                 " of virtual time ago",
             HowToDisable(part)},
            world.steps(),
            world.now(),
            world.latest_node(),
            // Which operation has failed is only in the summary.
            std::string(part == kExamRestName ? part : "")};
  }

  using Era = std::pair<std::uint64_t, std::uint64_t>;  // epoch and term

  internal::ExamStage stage_;
  Duration timeout_;
  Duration bound_;
  Duration span_;  // of a rest
  Duration hops_;  // the time for a few messages and syncs in a row
  Time began_;
  Time idle_until_;
  bool is_calm_ = false;
  bool is_over_ = false;

  bool watches_terms_ = false;
  std::array<Era, kMostReplicas> eras_{};  // by replica: its highest
  ReplicaSet leaders_;
  Rest terms_;

  bool watches_digests_ = false;
  bool differs_ = false;
  std::set<std::uint64_t> digests_;  // on which the replicas have agreed
  Rest agreement_;

  std::optional<std::uint16_t> client_;
  internal::GuaranteeWatch guarantees_;
  internal::RollCall roll_call_;
  std::optional<internal::LoneRequests> lone_;
  Question question_;
  bool has_questions_ = false;
  bool has_writes_ = false;
  Time asked_at_;  // the present question, for the first time
  std::int64_t attempts_ = 0;
  std::uint64_t answers_ = 0;
};

PostRecoveryCheck::PostRecoveryCheck() = default;
PostRecoveryCheck::PostRecoveryCheck(const PostRecoveryCheck&) = default;
PostRecoveryCheck& PostRecoveryCheck::operator=(const PostRecoveryCheck&) = default;
PostRecoveryCheck::~PostRecoveryCheck() = default;

void PostRecoveryCheck::Start(const ExamOptions& options) {
  stage_ = options.timeouts > 0 ? Stage::kDue : Stage::kNone;
  sitting_.clear();
  was_demanded_ = false;
}

bool PostRecoveryCheck::Begin(AnyWorld& world, AnyChecks& checks) {
  stage_ = Stage::kNone;
  was_demanded_ = checks.Demands(kExamName) && checks.demands_liveness();
  if (checks.halted() || !was_demanded_) return false;
  const Agreement agreement = checks.AgreementIn(world);
  if (!agreement.is_promised || !sitting_.emplace_back().Begin(world, checks, agreement))
    return false;
  stage_ = Stage::kUnderWay;
  return true;
}

void PostRecoveryCheck::BeforeChecks(const AnyWorld& world, AnyChecks& checks) const {
  sitting_.front().BeforeChecks(world, checks);
}

std::optional<Violation> PostRecoveryCheck::GoOn(AnyWorld& world, AnyChecks& checks,
                                                 bool is_quiet) {
  std::optional<Violation> violation = sitting_.front().GoOn(world, checks, is_quiet);
  if (sitting_.front().is_over()) stage_ = Stage::kNone;
  return violation;
}

std::optional<Violation> PostRecoveryCheck::CheckSilence(AnyWorld& world, AnyChecks& checks) {
  if (!is_under_way()) return std::nullopt;
  return sitting_.front().WatchRequests(world, checks, /*is_quiet=*/true);
}

void PostRecoveryCheck::AddGuaranteeUse(internal::GuaranteeUse& use) const {
  if (!sitting_.empty()) sitting_.front().guarantees().AddTo(use);
}

void PostRecoveryCheck::AddNotes(internal::RunNotes& notes) const {
  if (was_demanded_) notes.Note(internal::CaveatKind::kExam, "", !sitting_.empty());
}

void PostRecoveryCheck::Count(internal::JudgedSink sink) const {
  static const Sitting& none = *new Sitting();
  (sitting_.empty() ? none : sitting_.front()).Count(sink);
}

}  // namespace stampede
