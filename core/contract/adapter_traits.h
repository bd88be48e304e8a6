// What adapters and composed protocols tell the engine beyond the contract of users. Such a
// protocol has `template <class P> static constexpr AdapterTraits<P> StampedeTraits()`.
#ifndef STAMPEDE_CORE_CONTRACT_ADAPTER_TRAITS_H_
#define STAMPEDE_CORE_CONTRACT_ADAPTER_TRAITS_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/contract/cluster.h"
#include "stampede/core/contract/disk_faults.h"
#include "stampede/core/contract/protocol_types.h"
#include "stampede/core/contract/table.h"
#include "stampede/core/replica_summary.h"

namespace stampede {

struct Agreement;
struct NodeStall;
template <class P>
struct RunOptions;

namespace internal {

using EpochAndTerm = std::pair<std::uint64_t, std::uint64_t>;

// A function that may be absent. Under sanitizers, gcc cannot compare a plain pointer to a function
// with null at compile time.
template <class Signature>
class Hook;
template <class Result, class... Params>
class Hook<Result(Params...)> {
  using Signature = Result(Params...);

 public:
  Hook() = default;
  template <std::convertible_to<Signature*> Function>
  // NOLINTNEXTLINE(google-explicit-constructor)
  constexpr Hook(Function function) : function_(function), is_set_(true) {}
  constexpr explicit operator bool() const { return is_set_; }
  Result operator()(Params... params) const { return function_(params...); }

 private:
  Signature* function_ = nullptr;
  bool is_set_ = false;
};

template <class P>
struct AdapterTraits {
  using Replica = typename ReplicaOr<P>::Type;
  using Replicas = std::span<const Replica>;

  // --- Faults of hosted nodes and programs ---

  bool syncs_fail = false;
  bool has_sockets = false;
  bool has_wall_clock = false;
  std::uint8_t actions = 0;         // of an operator; they are the last timers
  std::uint16_t only_replicas = 0;  // the size of all clusters, if it is fixed
  // Called before each step.
  Hook<void(Replica&, FileFaults)> set_faults = {};
  Hook<void(Replica&, const std::vector<NodeStall>&, bool is_healed)> set_stalls = {};
  // Only for nodes with files. `left` holds the whole records that survive a crash. Adds the parts
  // of writes.
  Hook<void(const DurableOf<P>& synced, const DurableOf<P>& latest, DiskLoss, std::uint64_t key,
            DurableOf<P>& left)>
      keep_parts = {};
  Hook<bool(Replica&)> kill_processes = {};
  Hook<std::vector<std::string>(const Replica&)> describe_threads = {};

  // --- Runs and clients ---

  Hook<void(std::uint16_t start, RunOptions<P>&)> choose_start = {};
  Hook<void(Cluster<P>&)> take_load = {};
  Hook<std::optional<Duration>(const Cluster<P>&)> rest_after_load = {};
  bool sees_copies_of_requests = false;  // no connection or adapter holds them back

  // --- Reports ---

  bool has_own_summary = true;      // if it has Summarize: the user has written that
  bool reports_only_start = false;  // its summary has only `serving`, once its server has started
  // The summary that checks see lags behind while a node syncs. This one does not.
  Hook<const ReplicaSummary&(const Replica&)> latest_summary = {};
  Hook<bool(const Replica&)> reports_term = {};
  Hook<std::optional<EpochAndTerm>(const Replica&, std::size_t message)> term_when_sent = {};
  // Unlike StateDigest, it does not turn `convergence` on.
  Hook<std::optional<std::uint64_t>(const Replica&)> reported_digest = {};
  Hook<bool()> declares_convergence = {};  // if that is known only at run time

  // --- Parts (core/parts/composed.h) ---

  bool has_two_summaries = false;  // the run follows that of a part
  bool parts_bound_leaders = false;
  bool parts_converge = false;
  Hook<ReplicaSummary(const Context<P>&, const Replica&)> summarize_own = {};
  Hook<Duration(const Cluster<P>&)> shortest_timeout = {};
  // A number for each operation that a session of the replica has under way.
  Hook<std::vector<std::uint64_t>(const Replica&)> open_questions = {};
  Hook<ReplicaSet(const Cluster<P>&, const ReplicaGroup&, Replicas, ReplicaSet up)> newest_members =
      {};
  Hook<bool(const Cluster<P>&, const ReplicaGroup&, Replicas, ReplicaSet among)> parts_converged =
      {};
  Hook<void(const Cluster<P>&, const ReplicaGroup&, Replicas, ReplicaSet among, Agreement&)>
      add_digests = {};

  // --- The user's classes ---

  bool meets_contract = true;  // if not, there has been a compile error
  // Adds the classes that the user has written to the list, which starts with P.
  Hook<void(std::vector<ListedClass>&)> list_members = {};
};

template <class P>
inline constexpr AdapterTraits<P> kAdapterOf = [] {
  if constexpr (requires { P::template StampedeTraits<P>(); }) {
    return P::template StampedeTraits<P>();
  } else {
    return AdapterTraits<P>();
  }
}();

}  // namespace internal

template <class P>
inline constexpr bool kHasFiles = static_cast<bool>(internal::kAdapterOf<P>.keep_parts);

}  // namespace stampede

#endif  // STAMPEDE_CORE_CONTRACT_ADAPTER_TRAITS_H_
