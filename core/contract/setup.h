// Optional members of a protocol: its name, settings, timers, disks and planted defects.
//
// static constexpr std::string_view kName
//     The name in files and on the command line. Default: the type's name in lower case.
// using Config
//     Fixed options of a run, with defaults. Default: a field `defect` if P has a Defect.
// enum class Timer, with EnumNames, or using Timer = std::variant<...>
//     A variant of structs gives a timer for each value (core/internal/timer.h). Default: no
//     timers.
// using Durable
//     The content of one node's disk: one record, or tables and logs (core/disk.h). Default:
//     nothing.
// struct GivenDisk, and static absl::StatusOr<std::vector<Durable>> MakeDisks(const Cluster<P>&,
//                                                          const std::map<NodeId, GivenDisk>&)
//     How a scenario describes the disks that replicas start from, and the disks of all replicas
//     that follow from it. Default: a scenario gives a Durable, field by field.
// static Replica NewReplica(const Context<P>&)
//     Creates a replica before its first Boot, and picks a variant's kind. Default: Replica().
// static absl::Status Validate(const Cluster<P>&)
//     Returns an error if the cluster cannot be run. Default: every cluster is valid.
// static void Vary(std::uint64_t key, Cluster<P>& [, const FixedSettings&])
//     Randomizes the settings that a hunt should vary between runs. The user's fixed settings win
//     over it, and a hunt draws again until Validate accepts the cluster. With the third parameter
//     it can draw the rest to fit them. Default: does nothing.
// enum class Knob, with EnumNames; up to 64
//     Unusual settings under which the protocol must still be correct: small batches, an always
//     empty cache, an eager timeout. A hunt draws by name which knobs are on in each run. Validate,
//     Vary and steps can query them: context.IsOn(Knob::kSmallBatches). Default: none.
// static constexpr std::uint32_t kBehaviour: raised when steps change (replay/trace.h). Default: 0.
// static constexpr Versions kVersions: hunts then upgrade nodes (core/versions.h). Default: one.
//
// Planted defects
//
// enum class Defect, with EnumNames; its first name is "none"
//     If P also defines Config, it needs a field `defect` of this type, or of DefectSet<Defect> to
//     plant several at once (core/defect.h).
// static std::span<const DefectInfo> Defects()
//     Describes each defect. Default: only their names.
//
// Exhaustive search
//
// static int Score(std::span<const Replica>): `explore --order best` prefers higher scores.
// static std::string_view NeedsDurations(const Cluster<P>&)
//     Names a feature that is correct only if clocks measure real time ("leases"), or is empty. An
//     exhaustive search does not model time, and refuses such clusters. Default: empty.
//
// Live objects
//
// static constexpr bool kForkable = false
//     For states that are copyable, but whose copies would share data that steps change (through a
//     shared_ptr, an index into a pool). Runs are then repeated from the start instead of forked.
// static void End(Replica&)
//     Destroys a replica's live objects before its node restarts and when the run ends. The call
//     counts as a step of the node: a crash in it is blamed on the protocol. Default: does nothing.
#ifndef STAMPEDE_CORE_CONTRACT_SETUP_H_
#define STAMPEDE_CORE_CONTRACT_SETUP_H_

#include <concepts>

#include "stampede/core/internal/protocol_types.h"

namespace stampede {

// P's node states can be copied. Required only for forking a run.
template <class P>
concept Forkable = std::copyable<typename P::Replica> && std::copyable<ClientOf<P>> && !requires {
  requires !P::kForkable;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_SETUP_H_
