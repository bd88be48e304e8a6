// The check `same-commands`, for protocols whose nodes report what they execute.
#ifndef STAMPEDE_HARNESS_SAME_COMMANDS_H_
#define STAMPEDE_HARNESS_SAME_COMMANDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/show.h"
#include "stampede/invariants/invariant.h"

namespace stampede::harness {

// No two nodes of a group execute different commands at the same place, even if one has since
// crashed. P::Replica has a vector `executed` with the `index` and the `command` of what the latest
// step has executed. Commands are compared by HasContentOf() if they have it, else by ==.
template <class P>
class SameCommands {
 public:
  static constexpr InvariantInfo kInfo = {
      "same-commands", "no two nodes execute different commands at one log index"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;

  void Start(const Cluster<P>&) {
    first_.clear();
    compared_ = 0;
  }
  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return !seen.replica().executed.empty();
  }
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    for (const auto& now : seen.replica().executed) {
      const Place place(NumberOfGroup(seen, seen.node), now.index);
      const auto& [node, command] = first_.try_emplace(place, seen.node, now.command).first->second;
      if (node != seen.node) ++compared_;
      if (AreSame(command, now.command)) continue;
      const bool is_alone = node == seen.node;
      return Violated(kInfo, seen,
                      (is_alone ? node.ToString() + " executed two"
                                : NowAndEarlier(seen.node, node) + " executed") +
                          " different commands at log index " + std::to_string(now.index),
                      {node.ToString() + (is_alone ? ", earlier: " : ": ") + Show(command),
                       seen.node.ToString() + (is_alone ? ", now: " : ": ") + Show(now.command)},
                      {"different-commands", {seen.node, node}});
    }
    return std::nullopt;
  }
  std::string Describe(const GhostState<P>&) const {
    return std::to_string(first_.size()) + " commands were executed";
  }
  // How often in this run a command was held against that of another node.
  std::uint64_t compared() const { return compared_; }

 private:
  using Command = decltype(std::declval<typename P::Replica>().executed.front().command);
  using Place = std::pair<std::size_t, std::uint64_t>;  // the group, and the index

  static bool AreSame(const Command& one, const Command& other) {
    if constexpr (requires { one.HasContentOf(other); }) {
      return one.HasContentOf(other);
    } else {
      return one == other;
    }
  }

  // The first node and command that were seen at each place. Never iterated.
  absl::flat_hash_map<Place, std::pair<NodeId, Command>> first_;
  std::uint64_t compared_ = 0;
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_SAME_COMMANDS_H_
