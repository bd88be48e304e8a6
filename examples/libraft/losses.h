// Distinguishes the two ways in which the library loses a committed entry, so that a hunt puts them
// into separate groups.
#ifndef STAMPEDE_EXAMPLES_LIBRAFT_LOSSES_H_
#define STAMPEDE_EXAMPLES_LIBRAFT_LOSSES_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_map.h"
#include "libraft.h"

namespace libraft {

// Reports the violations of `same-commands` in which a majority had stored every executed command.
// In these the leader counted correctly, but counting is not enough: figure 8 of the Raft paper.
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
    if (execution.index < log.first()) return true;  // the entry is in the snapshot
    raft_term term = 0;
    int type = 0;
    std::string_view command;
    Unpack(log.At(execution.index), term, type, command);
    return command == execution.command.view();
  }

  absl::flat_hash_map<std::uint64_t, Bytes> judged_;  // the first command executed at each index
  bool by_minority_ = false;
};

}  // namespace libraft

template <>
struct stampede::InvariantsOf<Libraft> {
  using Type = InvariantSet<Libraft, libraft::MajorityCommands, hosted::SameCommands<Libraft>,
                            ElectionSafety<Libraft>, Linearizability<Libraft>>;
};

#endif  // STAMPEDE_EXAMPLES_LIBRAFT_LOSSES_H_
