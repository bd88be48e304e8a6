// A replica of PBFT: the normal case, view changes, and retransmission.
#include <algorithm>
#include <utility>

#include "pbft.h"

namespace pbft {
namespace {

using Defect = Pbft::Defect;
using Slot = Pbft::Slot;
using Timer = Pbft::Timer;

class ReplicaStep {
 public:
  ReplicaStep(const Pbft::Context& context, Pbft::Replica& self, Pbft::Effects& out)
      : context_(context), self_(self), out_(out) {}

  void Take(const Pbft::Input& input) {
    if (const auto* receive = std::get_if<stampede::Receive<Pbft>>(&input.event)) {
      std::visit([&](const auto& message) { this->On(receive->from, message); }, receive->message);
    } else if (const auto* expire = std::get_if<stampede::Expire<Pbft>>(&input.event)) {
      expire->timer == Timer::kView ? StartViewChange(self_.view + 1) : SendStatus();
    } else {
      out_.SetTimer(Timer::kStatus, kStatusInterval);
    }
    UpdateViewTimer();
  }

 private:
  static constexpr stampede::Duration kStatusInterval = stampede::Milliseconds(60);
  // A faulty primary must not use up the sequence numbers (section 4.3).
  static constexpr Seq kWindow = 64;
  static constexpr Seq kRecent = 2;

  // --- The normal case (section 4.2) -------------------------------------------------------------

  void On(NodeId, const Request& request) {
    if (!IsSigned(request)) return;
    const Reply& latest = self_.replies[request.client];
    if (request.number == latest.number) out_.Send(request.client, latest);
    if (request.number <= latest.number) return;
    Request& waiting = self_.waiting[request.client];
    if (request.number > waiting.number) waiting = request;
    Propose(waiting);
  }
  void On(NodeId, const Reply&) {}

  void Propose(Request request) {
    if (!self_.is_active || primary() != context_.self) return;
    Seq last = 0;
    for (const auto& [seq, slot] : self_.slots) {
      if (slot.request == request) return;
      if (slot.request.has_value()) last = seq;
    }
    Accept(last + 1, request);
  }

  void On(NodeId from, const PrePrepare& message) {
    const Prepare& vote = message.vote;
    if (from != primary() || !self_.is_active || !IsValidVote(from, vote) ||
        vote.digest != message.request.digest() || !IsAuthentic(message.request))
      return;
    if (MayAccept(self_.slots[vote.seq], message.request)) Accept(vote.seq, message.request);
    On(from, vote);
  }

  // Or a faulty primary could make up operations.
  bool IsAuthentic(const Request& request) const {
    return request == Request() || IsSigned(request) || Has(Defect::kUncheckedRequest);
  }
  // Two quorums share an honest replica. That helps only if it votes once for each place.
  bool MayAccept(const Slot& slot, const Request& request) const {
    return !slot.request.has_value() || (Has(Defect::kVotesTwice) && slot.request != request);
  }
  bool IsValidVote(NodeId from, const Prepare& vote) const {
    return vote.by == from && IsSigned(vote) && IsCurrent(vote.view, vote.seq);
  }
  bool IsCurrent(View view, Seq seq) const {
    return view == self_.view && seq > 0 && seq <= executed() + kWindow;
  }

  void Accept(Seq seq, const Request& request) {
    Slot& slot = self_.slots[seq];
    slot.request = request;
    slot.is_prepared = false;
    slot.prepares[context_.self] = Sign(Prepare{context_.self, self_.view, seq, request.digest()});
    // Voting again on the whole log in each view would take most of a run's events.
    if (seq + kRecent > executed()) Broadcast(VoteIn(slot, request));
    Advance(seq);
  }
  Pbft::Message VoteIn(const Slot& slot, const Request& request) const {
    const Prepare& vote = slot.prepares.at(context_.self);
    return primary() == context_.self ? Pbft::Message(PrePrepare{vote, request}) : vote;
  }

  void On(NodeId from, const Prepare& vote) {
    if (!IsValidVote(from, vote)) return;
    self_.slots[vote.seq].prepares[from] = vote;
    Advance(vote.seq);
  }
  void On(NodeId from, const Commit& commit) {
    if (!IsCurrent(commit.view, commit.seq)) return;
    self_.slots[commit.seq].commits[from] = commit;
    ExecuteCommitted();
  }

  template <class Vote>
  std::vector<Vote> VotesFor(const Request& request, const std::map<NodeId, Vote>& all) const {
    std::vector<Vote> votes;
    for (const auto& [by, vote] : all) {
      if (vote.digest == request.digest() || Has(Defect::kVotesIgnoreDigest)) votes.push_back(vote);
    }
    return votes;
  }

  void Advance(Seq seq) {
    Slot& slot = self_.slots[seq];
    if (!slot.request.has_value() || slot.is_prepared) return;
    std::vector<Prepare> votes = VotesFor(*slot.request, slot.prepares);
    if (std::ssize(votes) < quorum()) return;
    slot.is_prepared = true;
    self_.prepared[seq] = {self_.view, seq, *slot.request, std::move(votes)};
    Broadcast(slot.commits[context_.self] = {self_.view, seq, slot.request->digest()});
    ExecuteCommitted();
  }

  // A request that only this replica has prepared may be missing from the next view change.
  std::optional<Request> CommittedAt(Seq seq) const {
    const auto found = self_.slots.find(seq);
    if (found == self_.slots.end()) return std::nullopt;
    const Slot& slot = found->second;
    const bool is_committed = slot.request.has_value() && slot.is_prepared &&
                              (Has(Defect::kNoCommitPhase) ||
                               std::ssize(VotesFor(*slot.request, slot.commits)) >= quorum());
    return is_committed ? slot.request : std::nullopt;
  }

  void ExecuteCommitted() {
    while (const std::optional<Request> request = CommittedAt(executed() + 1)) Execute(*request);
  }

  // A faulty primary may order a request twice, and only the first counts.
  void Execute(const Request& request) {
    self_.log.push_back(request);
    self_.chain.push_back(stampede::Mix(self_.chain.back(), request.digest()));
    if (request.number == 0 || request.number <= self_.replies[request.client].number) return;
    self_.sum += request.add;
    out_.Send(request.client, self_.replies[request.client] = {request.number, self_.sum});
    if (self_.waiting[request.client].number <= request.number) self_.waiting.erase(request.client);
    if (!self_.is_active) return;
    self_.failed_views = 0;
    StopViewTimer();
  }

  // --- View changes (sections 4.4 and 4.5.2) -----------------------------------------------------

  // A replica that has left a view alone must wait there, or it would run ahead for ever.
  void UpdateViewTimer() {
    constexpr int kMaxDoublings = 3;
    const bool waits =
        self_.is_active ? !self_.waiting.empty() : CountViewChangesFrom(self_.view) >= quorum();
    if (!waits) return StopViewTimer();
    if (std::exchange(self_.is_timing, true)) return;
    out_.SetTimer(Timer::kView,
                  Pbft::kTimeout * (1 << std::min(self_.failed_views, kMaxDoublings)));
  }
  void StopViewTimer() {
    if (std::exchange(self_.is_timing, false)) out_.CancelTimer(Timer::kView);
  }
  std::ptrdiff_t CountViewChangesFrom(View view) const {
    return std::ranges::count_if(self_.view_changes,
                                 [view](const auto& one) { return one.second.view >= view; });
  }

  void Enter(View view) {
    self_.view = view;
    self_.is_active = false;
    self_.slots.clear();
    self_.new_view.reset();
    StopViewTimer();
  }

  void StartViewChange(View view) {
    Enter(view);
    ++self_.failed_views;
    ViewChange own{context_.self, view, {}};
    for (const auto& [seq, certificate] : self_.prepared) {
      // Only a stable checkpoint makes a certificate needless: others may not have executed it.
      if (seq > executed() || !Has(Defect::kForgetsExecutedCertificates))
        own.prepared.push_back(certificate);
    }
    Broadcast(self_.view_changes[context_.self] = Sign(std::move(own)));
    BeginViewAsPrimary();
  }

  void On(NodeId from, const ViewChange& message) {
    if (message.by != from || message.view <= self_.view_changes[from].view || !IsValid(message))
      return;
    self_.view_changes[from] = message;
    // Of f + 1 replicas, one is honest.
    View view = self_.view;
    while (CountViewChangesFrom(view + 1) > tolerated()) ++view;
    view > self_.view ? StartViewChange(view) : BeginViewAsPrimary();
  }

  bool IsValid(const ViewChange& message) const {
    return IsSigned(message) && std::ranges::all_of(message.prepared, [&](const Certificate& one) {
             return one.seq > 0 && (Has(Defect::kUncheckedCertificate) || IsProven(one));
           });
  }
  bool IsProven(const Certificate& claim) const {
    stampede::ReplicaSet voters;
    for (const Prepare& vote : claim.votes) {
      if (IsSigned(vote) && vote.view == claim.view && vote.seq == claim.seq &&
          vote.digest == claim.request.digest())
        voters.Add(vote.by);
    }
    return voters.size() >= quorum();
  }

  // For each place, the request of the newest certificate. One that has committed is among them.
  static std::vector<Request> RequestsToKeep(const std::vector<ViewChange>& proof) {
    std::map<Seq, const Certificate*> newest;
    for (const ViewChange& view_change : proof) {
      for (const Certificate& one : view_change.prepared) {
        const Certificate*& best = newest[one.seq];
        if (best == nullptr || one.view > best->view) best = &one;
      }
    }
    std::vector<Request> requests(newest.empty() ? 0 : newest.rbegin()->first);
    for (const auto& [seq, certificate] : newest) requests[seq - 1] = certificate->request;
    return requests;
  }

  void BeginViewAsPrimary() {
    if (self_.is_active || primary() != context_.self) return;
    NewView message{self_.view, {}, {}};
    for (const auto& [by, view_change] : self_.view_changes) {
      if (view_change.view == self_.view) message.proof.push_back(view_change);
    }
    if (std::ssize(message.proof) < quorum()) return;
    message.requests = RequestsToKeep(message.proof);
    Broadcast(message);
    BeginView(message);
    self_.new_view = std::move(message);
    for (const auto& [client, request] : std::map(self_.waiting)) Propose(request);
  }

  void On(NodeId from, const NewView& message) {
    if (from != Pbft::PrimaryOf(context_, message.view) ||
        message.view < self_.view + (self_.is_active ? 1 : 0) || !IsJustified(message))
      return;
    if (message.view > self_.view) Enter(message.view);
    BeginView(message);
  }

  // The new primary may be faulty too, so each backup repeats its computation.
  bool IsJustified(const NewView& message) const {
    stampede::ReplicaSet senders;
    for (const ViewChange& one : message.proof) {
      if (one.view != message.view || !IsValid(one)) return false;
      senders.Add(one.by);
    }
    return senders.size() >= quorum() &&
           (Has(Defect::kUncheckedNewView) || message.requests == RequestsToKeep(message.proof));
  }

  void BeginView(const NewView& message) {
    self_.is_active = true;
    Seq seq = 0;
    for (const Request& request : message.requests) Accept(++seq, request);
  }

  // --- Retransmission ----------------------------------------------------------------------------

  void SendStatus() {
    Broadcast(Status{self_.view, self_.is_active, executed()});
    // A client may have crashed after it reached only this replica.
    for (const auto& [client, request] : self_.waiting) Broadcast(request);
    out_.SetTimer(Timer::kStatus, kStatusInterval);
  }

  void On(NodeId from, const Status& status) {
    if (status.executed < executed()) {
      const auto first = self_.log.begin() + static_cast<std::ptrdiff_t>(status.executed);
      out_.Send(from, Executed{status.executed, {first, self_.log.end()}});
    }
    if (status.view > self_.view) return;
    if (status.view == self_.view && status.is_active) return ResendVotes(from, status.executed);
    if (self_.new_view.has_value()) out_.Send(from, *self_.new_view);
    if (self_.view_changes.contains(context_.self))
      out_.Send(from, self_.view_changes[context_.self]);
  }

  // A request that this replica has executed is committed in every later view.
  void ResendVotes(NodeId to, Seq its_executed) {
    for (const auto& [seq, slot] : self_.slots) {
      if (seq <= its_executed || !slot.request.has_value()) continue;
      out_.Send(to, VoteIn(slot, *slot.request));
      if (slot.is_prepared || (seq <= executed() && slot.request == self_.log[seq - 1]))
        out_.Send(to, Commit{self_.view, seq, slot.request->digest()});
    }
  }

  // Of f + 1 replicas that have executed the same request, one is honest.
  void On(NodeId from, const Executed& message) {
    self_.claims[from] = message;
    while (const std::optional<Request> next = NextIn(message)) {
      const auto agrees = [&](const auto& claim) { return NextIn(claim.second) == next; };
      if (std::ranges::count_if(self_.claims, agrees) <= tolerated()) break;
      Execute(*next);
    }
    ExecuteCommitted();
  }
  std::optional<Request> NextIn(const Executed& claim) const {
    if (claim.after > executed() || executed() - claim.after >= claim.requests.size())
      return std::nullopt;
    return claim.requests[executed() - claim.after];
  }

  void Broadcast(const Pbft::Message& message) {
    for (const NodeId to : context_.all_replicas()) {
      if (to != context_.self) out_.Send(to, message);
    }
  }

  bool Has(Defect defect) const { return context_.config.defect == defect; }
  int tolerated() const { return Pbft::Tolerated(context_.replicas); }
  int quorum() const {
    return context_.replicas - tolerated() - (Has(Defect::kSmallQuorum) ? 1 : 0);
  }
  NodeId primary() const { return Pbft::PrimaryOf(context_, self_.view); }
  Seq executed() const { return self_.log.size(); }

  const Pbft::Context& context_;
  Pbft::Replica& self_;
  Pbft::Effects& out_;
};

}  // namespace
}  // namespace pbft

void Pbft::Step(const Context& context, Replica& self, const Input& input, Effects& out) {
  pbft::ReplicaStep(context, self, out).Take(input);
}
