// A system whose nodes only ask and answer each other, and report what the chosen case says. The
// first word of a case is its topic, and that word alone is the correct twin.
#ifndef STAMPEDE_TESTS_REPORTS_SYSTEM_H_
#define STAMPEDE_TESTS_REPORTS_SYSTEM_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "stampede/core/protocol.h"

namespace stampede::reporting {

enum class Case : std::uint8_t { kNone };
constexpr auto EnumNames(Case) {
  return Names("none", "recovery", "recovery-hangs", "disk", "disk-needs-a-peer", "log",
               "log-asks-once", "voters", "voters-must-all-answer", "voters-are-not-reported",
               "term", "term-falls", "vote", "vote-is-not-saved", "vote-changes", "busy",
               "busy-has-a-stuck-node", "busy-has-two-leaders", "busy-loses-state");
}

// The cases about `busy` commit forever. They take a shape, and make only some reports.
struct Variant {
  enum class Shape : std::uint8_t { kRaft, kPaxos, kPrimaryAndBackup, kLeaderless };
  enum Report : std::uint8_t { kRecovering = 1, kData = 2, kEpoch = 4, kVote = 8, kVoters = 16 };
  Shape shape = Shape::kRaft;
  unsigned reports = 0;

  bool Has(Report report) const { return (reports & report) != 0; }
};
inline Variant variant;

// `io` is the adapter.
struct System {
  Case which{};
  NodeId self;
  ReplicaSummary summary;
  ReplicaSet heard;
  STAMPEDE_FIELDS(System, which, self, summary, heard)

  // Only the first three entries change it.
  std::uint64_t Digest() const {
    if (!IsAbout("busy") || !variant.Has(Variant::kData)) return 0;
    const bool loses = Is("busy-loses-state") && self.index() == 2 && summary.committed == 5;
    return loses ? 0 : std::min<std::uint64_t>(summary.committed, 3);
  }

  static constexpr ReplicaSet kVoters = ReplicaSet::OfBits(0b00111);
  static constexpr ReplicaSet kPending = ReplicaSet::OfBits(0b11001);

  bool Is(std::string_view name) const { return EnumName(which) == name; }
  bool IsAbout(std::string_view topic) const {
    return EnumName(which).substr(0, EnumName(which).find('-')) == topic;
  }
  void SetRecovering(bool recovering) {
    summary.recovering = recovering;
    summary.serving = !recovering;
  }

  void Start(bool restarts, std::optional<NodeId> vote, auto io) {
    summary = {.term = 5, .leading = self.index() == 0, .vote = vote};
    summary.committed = summary.leading || !(IsAbout("log") || IsAbout("voters")) ? 1 : 0;
    SetRecovering(restarts && (IsAbout("recovery") || IsAbout("disk")));
    if (IsAbout("voters") && !Is("voters-are-not-reported")) {
      summary.voters = kVoters;
      summary.pending_voters = kPending;
    }
    if (IsAbout("busy")) StartBusy(restarts);
    io.AskAll(summary);
    if (!Is("log-asks-once")) io.SetTimer();
  }

  void OnTimer(auto io) {
    if (IsAbout("disk") || IsAbout("busy")) SetRecovering(false);
    if (IsAbout("busy") && (self.index() == 0 || variant.shape == Variant::Shape::kLeaderless))
      Commit(summary.committed + 1);
    io.AskAll(summary);
    io.SetTimer();
  }

  void StartBusy(bool restarts) {
    using enum Variant::Shape;
    summary = {.term = variant.shape == kPaxos  ? TermOfBallot(3, self.index())
                       : variant.shape == kRaft ? 5U
                                                : 0U};
    SetRecovering(restarts && variant.Has(Variant::kRecovering));
    if (variant.Has(Variant::kVoters)) summary.voters = kVoters;
    if (variant.Has(Variant::kVote)) summary.vote = self;
    Commit(0);
  }

  void Commit(std::uint64_t index) {
    if (Is("busy-has-a-stuck-node") && self.index() == 2) index = std::min<std::uint64_t>(index, 3);
    summary.committed = std::max(summary.committed, index);
    const bool is_late = summary.committed >= 4;
    if (variant.Has(Variant::kEpoch)) summary.epoch = is_late ? 1 : 0;
    summary.leading = variant.shape != Variant::Shape::kLeaderless &&
                      self.index() == (is_late && Is("busy-has-two-leaders") ? 1 : 0);
  }

  // A proposer gives up its own ballot, and a library sets the vote to the leader that it hears.
  void Follow(NodeId from, std::uint64_t committed) {
    if (from.index() == 0 && variant.shape == Variant::Shape::kPaxos)
      summary.term = TermOfBallot(3, 0);
    if (from.index() == 0 && summary.vote.has_value()) summary.vote = from;
    if (from.index() == 0 && variant.shape == Variant::Shape::kLeaderless) summary.vote.reset();
    Commit(committed);
  }

  void OnAsk(NodeId from, bool is_recovering, std::uint64_t committed, auto io) {
    if (IsAbout("busy")) return Follow(from, committed);
    if (Is("disk-needs-a-peer") && summary.recovering && is_recovering) {
      heard.Add(from);
      if (heard.size() == 2) io.Fail("some node stays up");
    }
    if (IsAbout("vote") && (!summary.vote.has_value() || Is("vote-changes"))) {
      summary.vote = from;
      if (!Is("vote-is-not-saved")) io.Save(from);
    }
    if (!summary.recovering) io.AnswerTo(from);
  }

  void OnAnswer(NodeId from) {
    if (IsAbout("disk")) return;
    heard.Add(from);
    heard.Add(self);
    if (Is("term-falls")) summary.term = 2;
    if (Is("recovery") && heard.size() == 3) SetRecovering(false);
    const int needed = Is("voters-must-all-answer") ? 3 : 2;
    if (IsAbout("log") ||
        ((heard & kVoters).size() >= needed && (heard & kPending).size() >= needed))
      summary.committed = 1;
  }
};

}  // namespace stampede::reporting

#endif  // STAMPEDE_TESTS_REPORTS_SYSTEM_H_
