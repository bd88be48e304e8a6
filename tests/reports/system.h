// A system whose nodes only ask and answer each other, and report what the chosen case says. The
// first word of a case is its topic, and that word alone is the correct twin.
#ifndef STAMPEDE_TESTS_REPORTS_SYSTEM_H_
#define STAMPEDE_TESTS_REPORTS_SYSTEM_H_

#include <cstdint>
#include <optional>
#include <string_view>

#include "stampede/core/protocol.h"

namespace stampede::reporting {

enum class Case : std::uint8_t { kNone };
constexpr auto EnumNames(Case) {
  return Names("none", "recovery", "recovery-hangs", "disk", "disk-needs-a-peer", "log",
               "log-asks-once", "voters", "voters-must-all-answer", "voters-are-not-reported",
               "term", "term-falls", "vote", "vote-is-not-saved", "vote-changes");
}

// `io` is the adapter.
struct System {
  Case which{};
  NodeId self;
  ReplicaSummary summary;
  ReplicaSet heard;
  STAMPEDE_FIELDS(System, which, self, summary, heard)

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
    io.AskAll(summary.recovering);
    if (!Is("log-asks-once")) io.SetTimer();
  }

  void OnTimer(auto io) {
    if (IsAbout("disk")) SetRecovering(false);
    io.AskAll(summary.recovering);
    io.SetTimer();
  }

  void OnAsk(NodeId from, bool is_recovering, auto io) {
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
