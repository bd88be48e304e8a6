// Tells the two ways apart in which the library loses a committed entry, so that a hunt groups
// them.
#ifndef STAMPEDE_EXAMPLES_LIBRAFT_LOSSES_H_
#define STAMPEDE_EXAMPLES_LIBRAFT_LOSSES_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_map.h"
#include "libraft.h"

namespace libraft {

// The part of `same-commands` in which a majority had stored every command that was executed. Then
// the leader has counted rightly, and counting was not enough: figure 8 of the Raft paper.
class MajorityCommands : public SameCommands<Libraft> {
 public:
  static constexpr stampede::InvariantInfo kInfo = {
      "majority-commands",
      "no command replaces one that a majority had stored and a node has executed"};
  using Seen = stampede::Observation<Libraft>;

  void Start(const stampede::Cluster<Libraft>& cluster) {
    SameCommands::Start(cluster);
    judged_.clear();
    by_minority_ = false;
  }
  std::optional<stampede::Violation> After(const Seen& seen,
                                           const stampede::GhostState<Libraft>& ghost) {
    for (const Execution& execution : seen.replica().executed) {
      const auto [first, is_new] = judged_.try_emplace(execution.index, execution.command);
      if (is_new || first->second != execution.command)
        by_minority_ |= !IsOnMajority(seen, execution);
    }
    auto violation = SameCommands::After(seen, ghost);
    if (!violation.has_value() || by_minority_) return std::nullopt;
    violation->invariant = kInfo.name;
    violation->summary += ", though a majority had stored each";
    return violation;
  }

 private:
  static bool IsOnMajority(const Seen& seen, const Execution& execution) {
    std::size_t copies = 0;
    for (const auto& durable : seen.disks) {
      for (const auto& [name, file] : durable.disk.files()) {
        if (name == "log" && Holds(file, execution)) ++copies;
      }
    }
    return 2 * copies > seen.disks.size();
  }
  static bool Holds(const File& log, const Execution& execution) {
    if (execution.index > log.last()) return false;
    if (execution.index < log.first()) return true;  // its snapshot does
    raft_term term = 0;
    int type = 0;
    std::string_view command;
    Unpack(log.At(execution.index), term, type, command);
    return command == execution.command.view();
  }

  absl::flat_hash_map<std::uint64_t, Bytes> judged_;  // by place: the first command
  bool by_minority_ = false;
};

}  // namespace libraft

template <>
struct stampede::InvariantsOf<Libraft> {
  using Type = InvariantSet<Libraft, libraft::MajorityCommands, hosted::SameCommands<Libraft>,
                            ElectionSafety<Libraft>, Linearizability<Libraft>>;
};

#endif  // STAMPEDE_EXAMPLES_LIBRAFT_LOSSES_H_
