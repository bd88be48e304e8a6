#ifndef STAMPEDE_EXAMPLES_HOTSTUFF_INVARIANTS_H_
#define STAMPEDE_EXAMPLES_HOTSTUFF_INVARIANTS_H_

#include <algorithm>
#include <optional>
#include <string>

#include "hotstuff.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"

struct OneChain {
  static constexpr stampede::InvariantInfo kInfo = {"one-chain",
                                                    "honest replicas commit the same blocks"};
  static constexpr stampede::Scope kScope = stampede::Scope::kState;
  static void Start(const HotStuff::Cluster&) {}
  // A block's hash covers its ancestors, so one comparison is enough.
  static std::optional<stampede::Violation> After(const stampede::Observation<HotStuff>& seen,
                                                  const stampede::GhostState<HotStuff>&) {
    const auto& own = seen.replica().chain;
    for (const stampede::NodeId id : seen.honest()) {
      const auto& other = seen.replica(id).chain;
      const std::size_t height = std::min(own.size(), other.size()) - 1;
      if (own[height] == other[height]) continue;
      return Violated(kInfo, seen,
                      seen.node.ToString() + " and " + id.ToString() +
                          " have committed different blocks at height " + std::to_string(height),
                      {}, {.kind = "fork", .nodes = {seen.node, id}});
    }
    return std::nullopt;
  }
};

struct AnswersAreCommitted {
  static constexpr stampede::InvariantInfo kInfo = {
      "answers-are-committed", "an honest replica has committed each request that is answered"};
  static constexpr stampede::Scope kScope = stampede::Scope::kAll;
  static constexpr bool kJudgesAnswers = true;
  static void Start(const HotStuff::Cluster&) {}
  static bool Concerns(const stampede::Observation<HotStuff>& seen,
                       const stampede::GhostState<HotStuff>&) {
    return seen.node.is_client() && seen.effects.Answers();
  }
  static std::optional<stampede::Violation> After(const stampede::Observation<HotStuff>& seen,
                                                  const stampede::GhostState<HotStuff>&) {
    for (const stampede::NodeId id : seen.honest()) {
      const HotStuff::Replica& replica = seen.replica(id);
      const HotStuff::Numbers& done = replica.blocks.at(replica.chain.back()).requests;
      if (done.contains(seen.node) && done.at(seen.node) >= seen.client().number)
        return std::nullopt;
    }
    return Violated(kInfo, seen, seen.node.ToString() + " has an answer too early", {});
  }
};

template <>
struct stampede::InvariantsOf<HotStuff> {
  using Type = InvariantSet<HotStuff, OneChain, AnswersAreCommitted>;
};

#endif  // STAMPEDE_EXAMPLES_HOTSTUFF_INVARIANTS_H_
