// The invariant `applies-once` of library projects.
#ifndef STAMPEDE_HOSTED_LIBRARY_APPLIES_ONCE_H_
#define STAMPEDE_HOSTED_LIBRARY_APPLIES_ONCE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/container/flat_hash_map.h"
#include "stampede/core/contract/progress.h"
#include "stampede/invariants/invariant.h"

namespace stampede::hosted::internal {

// A client repeats a request only after a node has refused it, and each command names its request.
// So a command at two indexes is the library's doing. It is the guarantee kAppliesOnce,
// because the network may duplicate a proposal that a follower forwards.
template <class P>
class AppliesOnce {
 public:
  static constexpr InvariantInfo kInfo = {
      "applies-once", "a command that was proposed once is applied at one log index"};
  static constexpr Scope kScope = Scope::kState;
  static constexpr bool kIsShipped = true;
  static constexpr bool kAsks = !P::kWaives.Has(Guarantee::kAppliesOnce);

  void SetDemand(const LivenessDemand& demand) { guarantees_ = demand.WatchOf<P>(); }
  void Start(const Cluster<P>&) { indexes_.clear(); }
  bool Concerns(const Observation<P>& seen, const GhostState<P>&) const {
    return !seen.replica().executed.empty() && guarantees_.IsOn(Guarantee::kAppliesOnce);
  }
  std::optional<Violation> After(const Observation<P>& seen, const GhostState<P>&) {
    for (const auto& [index, command] : seen.replica().executed) {
      if (command.view().empty()) continue;
      const std::uint64_t first =
          indexes_.try_emplace(std::string(command.view()), index).first->second;
      if (first != index && guarantees_.Fails(Guarantee::kAppliesOnce)) {
        return Violated(kInfo, seen,
                        seen.node.ToString() + " applied " + Show(command) + " at log index " +
                            std::to_string(index) + ", but it is also at " + std::to_string(first),
                        {}, {"applied-twice", {seen.node}});
      }
    }
    return std::nullopt;
  }
  void AddGuaranteeUse(stampede::internal::GuaranteeUse& use) const {
    guarantees_.AddTo(use);
    if (!indexes_.empty()) use.checked.Add(Guarantee::kAppliesOnce);
  }
  std::string Describe(const GhostState<P>&) const {
    return std::to_string(indexes_.size()) + " different commands were applied";
  }

 private:
  stampede::internal::GuaranteeWatch guarantees_;
  absl::flat_hash_map<std::string, std::uint64_t> indexes_;  // by command. Never iterated
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_LIBRARY_APPLIES_ONCE_H_
