// Last words: a message outlives its sender's recovery. A replica that has lost its memory may have
// made a promise that is still in flight, as in the recovery protocol of "Viewstamped Replication
// Revisited" (Michael et al., Recovering Shared Objects Without Stable Storage, 2017).
//
//   1. A node restarts just after it has sent, and its latest messages are withheld.
//   2. It recovers, with all replicas in the circle.
//   3. Some phases later, one receiver gets its share of those messages.
//   4. When that receiver next sends, it is likely to restart in turn.
#include <algorithm>
#include <iterator>
#include <utility>

#include "stampede/sim/adversaries/walks/walk.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// Chooses whether the replica's latest step, with these roles, is followed by a restart.
void Walk::NoticeLastWords(const AnyWorld& world, const ReplicaSummary& before,
                           const ReplicaSummary& after) {
  const NodeId node = world.latest_node();
  if (world.input() == InputKind::kBoot) {
    for (const MessageName& echo : std::exchange(words_.echoes_due, {}))
      ready_.push_back({echo, ~std::uint64_t{0}});
  } else if (!before.recovering && (before.term != after.term || before.serving != after.serving ||
                                    before.leading != after.leading)) {
    words_.has_new_role.Add(node);
  }
  for (MessageName copy : words_.sent) {
    copy.copy = 1;
    if (style_.echoes && move_ == Move::kRestart && copy.to == words_.restarted)
      words_.echoes.push_back(copy);
  }
  if (words_.sent.empty()) return;
  const std::uint32_t chance = words_.has_heard.Contains(node)      ? kMillion / 4 * 3
                               : words_.has_new_role.Contains(node) ? kMillion / 3
                                                                    : kMillion / 16;
  words_.has_heard.Remove(node);
  words_.has_new_role.Remove(node);
  if (words_.restarts == style_.last_words || !Flip(chance)) return;
  words_.victim = Flip(kMillion / 4) ? words_.sent[Below(Next(), words_.sent.size())].to : node;
}

// Steps 1 and 2. Returns false if no restart is due or possible.
bool Walk::RestartAfterWords(const SwarmShape& shape, CheckedRun& run) {
  const std::optional<NodeId> victim = std::exchange(words_.victim, std::nullopt);
  if (!victim.has_value() || !Restart(*victim, shape, run)) return false;
  ++words_.restarts;
  words_.restarted = victim;
  // A recovery must tell the answers to its own question from those of an earlier recovery.
  if (Flip(kMillion / 2)) {
    std::ranges::copy_if(words_.echoes, std::back_inserter(words_.echoes_due),
                         [&](const MessageName& echo) { return echo.to == *victim; });
  }
  const auto concerns_victim = [&](const MessageName& message) {
    return message.from == *victim || message.to == *victim;
  };
  words_.withheld.clear();
  run.world().network().ForEachInFlight([&](const MessageName& message, bool, std::uint64_t step) {
    if (concerns_victim(message) && step + roles_.size() > seen_steps_)
      words_.withheld.push_back(message);
  });
  std::erase_if(ready_, [&](const Ready& ready) { return concerns_victim(ready.name); });
  words_.phases_to_wait = internal::OneOf(Next(), {0, 0, 0, 1, 2, 3});
  BeginPhaseOfAll(Move::kRestart);
  return true;
}

// Step 3. Returns false if it is not due.
bool Walk::BeginLateWords() {
  if (words_.withheld.empty() || words_.phases_to_wait-- > 0) return false;
  const NodeId to = words_.withheld[Below(Next(), words_.withheld.size())].to;
  ready_.clear();
  for (const MessageName& word : words_.withheld) {
    if (word.to == to) MakeReady(word, seen_steps_ << 8);
  }
  std::erase_if(words_.withheld, [to](const MessageName& word) { return word.to == to; });
  if (!to.is_client()) words_.has_heard.Add(to);
  words_.phases_to_wait = static_cast<int>(Below(Next(), 4));
  BeginPhaseOfAll(Move::kRevive);
  return true;
}

}  // namespace stampede
