// The replica, the client, and what a liar may do.
#include "hotstuff.h"

#include <algorithm>
#include <tuple>

#include "stampede/core/fingerprint.h"
#include "stampede/core/lies/change_one_field.h"

namespace {

using stampede::NodeId;
using Block = HotStuff::Block;
using Certificate = HotStuff::Certificate;
using Defect = HotStuff::Defect;
using Hash = HotStuff::Hash;
using Timer = HotStuff::Timer;
using View = HotStuff::View;

constexpr stampede::Duration kTimeout = stampede::Milliseconds(100);
constexpr stampede::Duration kBlockInterval = stampede::Milliseconds(10);

Hash HashOf(const Block& block) {
  return stampede::Fingerprint(
      std::tuple(block.view, block.parent.block, block.requests, block.nonce));
}
Hash SignatureOf(View view, Hash block) {
  return view == 0 && block == 0 ? 0 : stampede::Fingerprint(std::tuple(view, block));
}

class ReplicaStep {
 public:
  ReplicaStep(const HotStuff::Context& context, HotStuff::Replica& self, HotStuff::Effects& out)
      : context_(context), self_(self), out_(out) {}

  void Take(const HotStuff::Input& input) {
    if (const auto* receive = std::get_if<stampede::Receive<HotStuff>>(&input.event)) {
      std::visit([&](const auto& message) { this->On(receive->from, message); }, receive->message);
    } else if (const auto* expire = std::get_if<stampede::Expire<HotStuff>>(&input.event)) {
      expire->timer == Timer::kView ? TimeOut() : Propose(input.entropy % 1000);
    } else {
      Enter(1);
    }
  }

 private:
  // --- Voting and committing ---------------------------------------------------------------------

  void On(NodeId client, const HotStuff::Request& request) {
    self_.requests[client] = std::max(self_.requests[client], request.number);
    Answer(client);
  }
  void On(NodeId, const HotStuff::Reply&) {}

  void Propose(std::uint64_t nonce) {
    HotStuff::Numbers requests = self_.blocks.at(self_.highest.block).requests;
    for (const auto& [client, number] : self_.requests)
      requests[client] = std::max(requests[client], number);
    const HotStuff::Proposal proposal{{self_.view, self_.highest, requests, nonce}};
    Broadcast(proposal);
    On(context_.self, proposal);
  }

  void On(NodeId from, const HotStuff::Proposal& proposal) {
    const Block& block = proposal.block;
    if (from != HotStuff::LeaderOf(context_, block.view)) return;
    if (!Store(block)) return FetchFrom(from);
    Learn(block.parent);
    if (block.view != self_.view) return;
    if (!MayVoteOnce(block) || !RespectsLock(block)) return;
    self_.voted = block.view;
    const HotStuff::Vote vote{block.view, HashOf(block)};
    const NodeId next = HotStuff::LeaderOf(context_, block.view + 1);
    next == context_.self ? On(next, vote) : out_.Send(next, vote);
  }
  bool MayVoteOnce(const Block& block) const {
    return block.view > self_.voted || Has(Defect::kVotesTwice);
  }
  // When a block commits, a quorum is locked on it. So no older block gets a child again.
  bool RespectsLock(const Block& block) const {
    return block.parent.view >= self_.locked || Has(Defect::kIgnoresLock);
  }

  void On(NodeId from, const HotStuff::Vote& vote) {
    if (vote.view < self_.votes[from].view) return;
    self_.votes[from] = vote;
    const auto block = self_.blocks.find(vote.block);
    if (block == self_.blocks.end() || block->second.view != vote.view) return;
    const auto count = std::ranges::count_if(self_.votes, [&](const auto& one) {
      return one.second.view == vote.view && one.second.block == vote.block;
    });
    if (count >= quorum()) Learn({vote.view, vote.block, SignatureOf(vote.view, vote.block)});
    if (count == quorum() - 1 && Has(Defect::kCommitsOneVoteEarly)) CommitBelow(block->second);
  }

  // REQUIRES: the certificate is valid.
  void Learn(const Certificate& certificate) {
    const Block& block = self_.blocks.at(certificate.block);
    if (block.view > self_.highest.view)
      self_.highest = {block.view, certificate.block, certificate.signature};
    self_.locked = std::max(self_.locked, block.parent.view);
    CommitBelow(block);
    Enter(block.view + 1);
  }

  // Three certified blocks commit the first. With a gap between their views, a rival could have a
  // certificate from that gap, which unlocks everybody.
  void CommitBelow(const Block& third) {
    const Block& second = self_.blocks.at(third.parent.block);
    const Block& first = self_.blocks.at(second.parent.block);
    if (third.view != first.view + 2 && !Has(Defect::kCommitsAcrossGap)) return;
    if (first.view <= committed().view) return;
    std::vector<Hash> added;
    Hash hash = second.parent.block;
    for (; self_.blocks.at(hash).view > committed().view; hash = self_.blocks.at(hash).parent.block)
      added.push_back(hash);
    out_.Assert(hash == self_.chain.back(), "a committed block extends the committed chain");
    const HotStuff::Numbers& before = committed().requests;
    self_.chain.insert(self_.chain.end(), added.rbegin(), added.rend());
    for (const auto& [client, number] : first.requests) {
      if (!before.contains(client) || before.at(client) < number) Answer(client);
    }
  }
  void Answer(NodeId client) {
    const auto done = committed().requests.find(client);
    if (done != committed().requests.end() && done->second >= self_.requests[client])
      out_.Send(client, HotStuff::Reply{done->second});
  }

  // --- Blocks that this replica has missed -------------------------------------------------------

  bool IsValid(const Certificate& certificate) const {
    const auto block = self_.blocks.find(certificate.block);
    if (block == self_.blocks.end()) return false;
    const View view = Has(Defect::kBelievesClaimedView) ? block->second.view : certificate.view;
    return certificate.signature == SignatureOf(view, certificate.block);
  }
  bool Store(const Block& block) {
    if (!IsValid(block.parent) || block.view <= self_.blocks.at(block.parent.block).view)
      return false;
    self_.blocks.emplace(HashOf(block), block);
    return true;
  }
  void FetchFrom(NodeId peer) { out_.Send(peer, HotStuff::Fetch{committed().view}); }
  void On(NodeId from, const HotStuff::Fetch& fetch) {
    HotStuff::Blocks answer{{}, self_.highest};
    for (const Block* block = &self_.blocks.at(self_.highest.block); block->view > fetch.after;
         block = &self_.blocks.at(block->parent.block))
      answer.blocks.push_back(*block);
    out_.Send(from, answer);
  }
  void On(NodeId, const HotStuff::Blocks& answer) {
    if (Has(Defect::kNeverCatchesUp)) return;
    for (auto block = answer.blocks.rbegin(); block != answer.blocks.rend(); ++block) {
      if (Store(*block)) Learn(block->parent);
    }
    if (IsValid(answer.highest)) Learn(answer.highest);
  }

  // --- The pacemaker -----------------------------------------------------------------------------

  void Enter(View view) {
    if (view <= self_.view) return;
    self_.view = view;
    SetViewTimer();
    if (HotStuff::LeaderOf(context_, view) != context_.self)
      return out_.CancelTimer(Timer::kPropose);
    out_.SetTimer(Timer::kPropose, kBlockInterval);
  }
  // The timeout grows with each view that commits nothing, until it outlasts the network.
  void SetViewTimer() {
    const View fruitless = std::max<View>(self_.view - committed().view, 4) - 4;
    out_.SetTimer(Timer::kView, kTimeout * static_cast<std::int64_t>(
                                               Has(Defect::kNoBackoff) ? 1 : 1 + fruitless));
  }

  // A replica that times out twice in a view may be the only one that is still there.
  void TimeOut() {
    SetViewTimer();
    if (self_.given_up[context_.self] >= self_.view) Broadcast(HotStuff::Fetch{committed().view});
    GiveUp(std::max(self_.view, self_.given_up[context_.self]));
  }
  void GiveUp(View view) {
    self_.voted = std::max(self_.voted, view);
    Broadcast(HotStuff::GiveUp{view});
    On(context_.self, HotStuff::GiveUp{view});
  }
  void On(NodeId from, const HotStuff::GiveUp& message) {
    self_.given_up[from] = std::max(self_.given_up[from], message.view);
    // Of f + 1 replicas, one is honest.
    const View joined = GivenUpBy(HotStuff::Tolerated(context_.replicas) + 1);
    if (joined > self_.given_up[context_.self]) return GiveUp(joined);
    Enter(GivenUpBy(quorum()) + 1);
  }
  // The latest view that so many replicas have given up.
  View GivenUpBy(int count) const {
    std::vector<View> views(context_.replicas);
    for (const auto& [id, view] : self_.given_up) views[id.index()] = view;
    std::ranges::sort(views);
    return *(views.end() - count);
  }

  void Broadcast(const HotStuff::Message& message) {
    for (const NodeId to : context_.all_replicas()) {
      if (to != context_.self) out_.Send(to, message);
    }
  }
  bool Has(Defect defect) const { return context_.config.defect == defect; }
  const Block& committed() const { return self_.blocks.at(self_.chain.back()); }
  // Two quorums share an honest replica.
  int quorum() const {
    const int f = HotStuff::Tolerated(context_.replicas);
    return Has(Defect::kQuorumOf2fPlus1) ? 2 * f + 1 : context_.replicas - f;
  }

  const HotStuff::Context& context_;
  HotStuff::Replica& self_;
  HotStuff::Effects& out_;
};

}  // namespace

void HotStuff::Step(const Context& context, Replica& self, const Input& input, Effects& out) {
  ReplicaStep(context, self, out).Take(input);
}

// The client waits for f + 1 replies, of which one is honest.
void HotStuff::Step(const Context& context, Client& self, const Input& input, Effects& out) {
  if (const auto* boot = std::get_if<stampede::Boot<HotStuff>>(&input.event)) {
    self = {std::uint64_t{boot->incarnation} * 1'000'000, context.all_replicas()};
    return;
  }
  if (const auto* receive = std::get_if<stampede::Receive<HotStuff>>(&input.event)) {
    if (std::get<Reply>(receive->message).number != self.number ||
        self.replied.size() > Tolerated(context.replicas))
      return;
    self.replied.Add(receive->from);
    if (self.replied.size() <= Tolerated(context.replicas)) return;
    out.CancelTimer(Timer::kRetry);
    return out.Return(true);
  }
  if (std::holds_alternative<stampede::Invoke<HotStuff>>(input.event)) self = {self.number + 1, {}};
  for (const NodeId to : context.all_replicas()) out.Send(to, Request{self.number});
  out.SetTimer(Timer::kRetry, kTimeout * 4);
}

// A liar cannot sign a certificate, so a change to its view leaves the signature wrong.
void HotStuff::Lie(const Context&, const Replica&, NodeId, std::uint64_t bits, Message& message) {
  if (auto* proposal = std::get_if<Proposal>(&message)) {
    Block& block = proposal->block;
    stampede::ChangeOneField(std::tie(block.view, block.parent.view, block.nonce), bits);
  } else if (auto* give_up = std::get_if<GiveUp>(&message)) {
    stampede::ChangeOneField(*give_up, bits);
  }
}
