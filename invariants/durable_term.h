#ifndef STAMPEDE_INVARIANTS_DURABLE_TERM_H_
#define STAMPEDE_INVARIANTS_DURABLE_TERM_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/progress.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/visit.h"
#include "stampede/invariants/durable_max.h"
#include "stampede/invariants/invariant.h"

namespace stampede {

// For protocols that make a term durable before they send a message in it. No restart takes a
// replica back to a term below one in which it has sent to another. Under kMonotonicTerms no step
// does either; otherwise a proposer may give up its ballot. The restarts of replicas that may be
// wiped are left out. A protocol whose sync tokens grow may instead say when this holds, with
// static bool KeepsTerm(const Cluster<P>&); its messages to clients then count too.
//
// A step may send in one term, and then enter the next. A message counts for the term in which it
// was sent. An adapter tells that with TermWhenSent(replica, index of the message), and a message
// of pure steps with a field `term` or `view`. Otherwise the term at the end of the step counts.
//
// A message sent with SendNow does not promise an epoch that is still being written. A Raft leader
// may know that the others' disks have committed a group change before its own disk holds it.
//
// A reported vote is sent with the next message to its candidate, or to any replica if it is for
// the voter itself. From then on no restart forgets it, and no other candidate gets it in that
// term, unless the voter's disk is lost. Libraries clear the vote, or set it to the leader, once
// they know that leader. Only kStableVotes forbids that.
//
// A protocol that does not list it has it with `kIsListed` false, as the guarantee kDurableTerm.
template <class P, bool kIsListed = true>
class DurableTerm {
 public:
  static constexpr InvariantInfo kInfo = {
      "durable-term", "a replica never takes back a term or a vote that it has sent"};
  static constexpr Scope kScope = Scope::kReplicas;
  static constexpr bool kIsShipped = true;
  static constexpr std::string_view kUnit = "restarts";
  static constexpr bool kAsks = kIsListed;

  DurableTerm() { SetDemand({}); }
  void SetDemand(const LivenessDemand& demand) {
    guarantees_ = demand.WatchOf<P>();
    if (kIsListed) guarantees_.Declare(Guarantee::kDurableTerm);
  }
  void Start(const Cluster<P>& cluster) {
    using enum Guarantee;
    on_ = IsOn(kDurableTerm) || IsOn(kMonotonicTerms) || IsOn(kStableVotes);
    if constexpr (kDeclares) on_ = on_ && P::KeepsTerm(cluster);
    named_.assign(cluster.replicas, {});
    assumed_.assign(cluster.replicas, {});
    votes_.clear();
    stable_votes_.clear();
    cleared_.clear();
    led_.clear();
  }
  // Stored scenarios expect a falling term under that name.
  void LeaveStepsToMonotoneNumbers() { checks_steps_ = false; }

  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    if (!on_) return false;
    const Named& named = named_[seen.node.index()];
    return Named::ConcernsDisk(seen) || named.left() < TermOf(seen) || !votes_.empty() ||
           SummaryOf(seen).vote.has_value() || (ChecksSteps() && TermOf(seen) < named.latest());
  }

  static bool Counts(const Observation<P>& seen, const GhostState<P>&) {
    const auto* boot = std::get_if<Boot<P>>(&seen.input.event);
    return boot != nullptr && boot->incarnation > 0;
  }

  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    if (!on_) return std::nullopt;
    Named& named = named_[seen.node.index()];
    if (votes_.empty() && SummaryOf(seen).vote.has_value()) {
      for (const Named& one : named_) votes_.push_back(one.template ForValuesOf<Vote>());
      stable_votes_ = votes_;
      cleared_.resize(votes_.size());
      for (const NodeId id : seen.honest()) NoteLeader(id, seen.summary(id));
    }
    named.Begin(seen);
    const Term now = TermOf(seen);
    if (now < named.latest()) {
      if (auto violation = CheckLowerTerm(seen, named)) return violation;
    }
    for (const auto& item : seen.effects.items()) {
      named.Pass(item);
      if (item.kind != EffectKind::kSend) continue;
      if (!kDeclares && (item.to.is_client() || item.to == seen.node)) continue;
      if (item.at_once || named.latest() < now) NoteMessage(seen, item, named);
    }
    return votes_.empty() ? std::nullopt : CheckVotes(seen);
  }

  void AddGuaranteeUse(internal::GuaranteeUse& use) const {
    using enum Guarantee;
    guarantees_.AddTo(use);
    if (std::ranges::any_of(named_, [](const Named& one) { return one.latest() != Term(); }))
      use.checked = use.checked | Guarantees{kDurableTerm, kMonotonicTerms};
    if (!votes_.empty()) use.checked.Add(kStableVotes);
  }

 private:
  using Term = std::pair<std::uint64_t, std::uint64_t>;  // epoch and term
  static constexpr bool kDeclares = internal::has::KeepsTerm<P>;
  using Named = DurableMax<Term, /*kCountsSyncs=*/!kDeclares>;

  using Vote = std::pair<Term, std::optional<NodeId>>;
  using Votes = DurableMax<Vote, /*kCountsSyncs=*/!kDeclares>;

  bool IsOn(Guarantee guarantee) const { return guarantees_.IsOn(guarantee); }
  bool ChecksSteps() const { return checks_steps_ && IsOn(Guarantee::kMonotonicTerms); }
  void NoteLeader(NodeId id, const ReplicaSummary& summary) {
    if (summary.leading) led_.insert({summary.term, id});
  }

  using Item = typename Effects<P>::Item;

  // The term that the message has in a field.
  static std::optional<std::uint64_t> TermIn(const typename P::Message& message) {
    const auto number = []<class T>([[maybe_unused]] const T& field) {
      std::optional<std::uint64_t> value;
      if constexpr (std::is_integral_v<T>) value = static_cast<std::uint64_t>(field);
      if constexpr (kIsNumber<T>) value = static_cast<std::uint64_t>(field.value());
      return value;
    };
    const auto term_in = [&]([[maybe_unused]] const auto& one) -> std::optional<std::uint64_t> {
      if constexpr (requires { one.term; }) {
        return number(one.term);
      } else if constexpr (requires { one.view; }) {
        return number(one.view);
      } else {
        return std::nullopt;
      }
    };
    return internal::Visit(term_in, message);
  }

  // Never more than the term at the end of the step. Null if it is not known.
  std::optional<Term> TermWhenSent(const Observation<P>& seen, const Item& item) const {
    const Term now = TermOf(seen);
    if constexpr (static_cast<bool>(internal::kAdapterOf<P>.term_when_sent)) {
      const std::optional<Term> told =
          internal::kAdapterOf<P>.term_when_sent(seen.replica(), item.index);
      if (!told.has_value()) return std::nullopt;
      return std::min(now, TermOf(ReplicaSummary{.epoch = told->first, .term = told->second}));
    } else {
      const Term before = TermOf(seen.before);
      if (now <= before || std::holds_alternative<Boot<P>>(seen.input.event)) return now;
      const std::optional<std::uint64_t> term = TermIn(seen.effects.message(item));
      // Any other number is not the sender's term, but that of an entry, or the round of a ballot.
      if ((term != before.second && term != now.second) || before.first != now.first)
        return std::nullopt;
      return Term(now.first, term.value_or(0));
    }
  }

  void NoteMessage(const Observation<P>& seen, const Item& item, Named& named) {
    const bool is_new = named.latest() < TermOf(seen);
    const std::optional<Term> known = is_new ? TermWhenSent(seen, item) : TermOf(seen);
    const Term term = known.value_or(TermOf(seen));
    if (!known.has_value() && TermOf(seen.before) < term) assumed_[seen.node.index()] = term;
    if (item.at_once) {
      named.Raise({std::min(term.first, named.left().first), term.second}, true);
    } else if (named.latest() < term) {
      named.Raise(term);
    }
  }

  std::vector<std::string> DoubtsAbout(NodeId node, const Term& sent) const {
    if (assumed_[node.index()] != sent) return {};
    return {node.ToString() + " entered " + Show(sent) +
                " in the step of that message, and its status was read only after the step.",
            "If the message is of the earlier term, see docs/node-reports.md#terms-and-votes."};
  }

  [[gnu::cold]] std::optional<Violation> CheckLowerTerm(const Observation<P>& seen, Named& named) {
    const Term now = TermOf(seen);
    const Term sent = named.latest();
    using enum Guarantee;
    if (!std::holds_alternative<Boot<P>>(seen.input.event)) {
      if (!ChecksSteps() || now.first != sent.first || !guarantees_.Fails(kMonotonicTerms))
        return std::nullopt;
      return Violated(
          kInfo, seen,
          seen.node.ToString() + " goes back to " + Show(now) + " after it had sent " + Show(sent),
          DoubtsAbout(seen.node, sent), {"falling-term", {seen.node}});
    }
    const bool may_be_wiped = !kDeclares && BudgetAt<P>(seen.cluster, seen.node).wipes;
    // Raft keeps its term on disk, but not which configuration was committed.
    const bool keeps_epoch = kDeclares && SummaryOf(seen).voters.empty();
    const Guarantee broken =
        now.second < sent.second || keeps_epoch ? kDurableTerm : kTermsRestartWithEpochs;
    if (may_be_wiped || !IsOn(kDurableTerm) || !guarantees_.Fails(broken)) {
      // A term that a restart has rightly lost must not count against the node's later steps.
      if (may_be_wiped || !IsOn(kDurableTerm)) named = {};
      return std::nullopt;
    }
    return Violated(kInfo, seen,
                    seen.node.ToString() + " starts again in " + Show(now) +
                        " after it had named " + Show(sent),
                    DoubtsAbout(seen.node, sent), {"lower-term", {seen.node}});
  }

  [[gnu::noinline]] std::optional<Violation> CheckVotes(const Observation<P>& seen) {
    using enum Guarantee;
    NoteLeader(seen.node, SummaryOf(seen));
    for (const Guarantee one : {kDurableTerm, kStableVotes}) {
      // The strict rule finds all that the other does.
      if (!IsOn(one) || (one == kDurableTerm && guarantees_.Declares(kStableVotes))) continue;
      auto violation = CheckVote(seen, /*is_strict=*/one == kStableVotes);
      if (violation.has_value() && guarantees_.Fails(one)) return violation;
    }
    return std::nullopt;
  }

  std::optional<Violation> CheckVote(const Observation<P>& seen, bool is_strict) {
    Votes& votes = (is_strict ? stable_votes_ : votes_)[seen.node.index()];
    const bool boots = std::holds_alternative<Boot<P>>(seen.input.event);
    if (boots && (seen.world == nullptr ? BudgetAt<P>(seen.cluster, seen.node).wipes
                                        : seen.world->HasLostDisk(seen.InWorld(seen.node))))
      votes = {};
    votes.Begin(seen);
    const std::optional<NodeId> vote = SummaryOf(seen).vote;
    const auto [term, sent] = votes.latest();
    const bool names_leader =
        !is_strict && vote.has_value() && led_.contains({SummaryOf(seen).term, *vote});
    const bool differs = sent.has_value() && term == TermOf(seen) && vote != sent;
    std::optional<Term>& cleared = cleared_[seen.node.index()];
    if (differs && !is_strict && !boots && (names_leader || !vote.has_value())) cleared = term;
    const bool may_lack_it = SummaryOf(seen).recovering || (!is_strict && cleared == term);
    if (differs && (vote.has_value() ? !names_leader : !may_lack_it)) {
      return Violated(kInfo, seen,
                      seen.node.ToString() + " has sent its vote for " + sent->ToString() + " in " +
                          Show(term) +
                          (vote.has_value() ? ", and now votes for " + vote->ToString()
                                            : ", and has forgotten it"),
                      {}, {vote.has_value() ? "changed-vote" : "forgotten-vote", {seen.node}});
    }
    // The summary is that of the step's end, and an earlier message may precede the vote.
    const Item* last = nullptr;
    for (const auto& item : seen.effects.items()) {
      if (item.kind == EffectKind::kSend && !item.to.is_client() && item.to != seen.node &&
          (vote == item.to || vote == seen.node))
        last = &item;
    }
    if (last != nullptr && TermWhenSent(seen, *last).value_or(TermOf(seen)) < TermOf(seen))
      last = nullptr;
    for (const auto& item : seen.effects.items()) {
      votes.Pass(item);
      if (&item == last && !seen.crashed && !names_leader)
        votes.Raise({TermOf(seen), vote}, item.at_once);
    }
    return std::nullopt;
  }

  // The summary of a hosted or external node lags behind while it syncs, but its messages do not.
  static const ReplicaSummary& SummaryOf(const Observation<P>& seen) {
    const auto latest = internal::kAdapterOf<P>.latest_summary;
    return latest ? latest(seen.replica()) : seen.summary();
  }
  Term TermOf(const ReplicaSummary& summary) const {
    return {guarantees_.Declares(Guarantee::kTermsSpanEpochs) ? 0 : summary.epoch, summary.term};
  }
  Term TermOf(const Observation<P>& seen) const { return TermOf(SummaryOf(seen)); }

  static std::string Show(const Term& term) {
    return "term " + std::to_string(term.second) +
           (term.first == 0 ? "" : " of epoch " + std::to_string(term.first));
  }

  internal::GuaranteeWatch guarantees_;
  bool on_ = false;
  bool checks_steps_ = true;
  std::vector<Named> named_;   // by replica
  std::vector<Term> assumed_;  // likewise: the latest term that only the end of a step has shown
  std::vector<Votes> votes_;   // likewise; empty until a replica reports a vote
  std::vector<Votes> stable_votes_;           // the same, with votes that only name the leader
  std::vector<std::optional<Term>> cleared_;  // likewise: where it last dropped a vote in a step
  std::set<std::pair<std::uint64_t, NodeId>> led_;  // terms and their leaders, since that report

 public:
  STAMPEDE_FIELDS(DurableTerm, on_, checks_steps_, named_, votes_, stable_votes_, cleared_, led_)
  STAMPEDE_LEFT_OUT(guarantees_, assumed_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_DURABLE_TERM_H_
