// Besides the linearizability of the workload.
#ifndef STAMPEDE_EXAMPLES_OBJECT_STORE_INVARIANTS_H_
#define STAMPEDE_EXAMPLES_OBJECT_STORE_INVARIANTS_H_

#include "lsm.h"

// A missing table would otherwise show much later, as a writer that cannot open.
struct TablesExist {
  static constexpr stampede::InvariantInfo kInfo = {"tables-exist",
                                                    "the manifest lists only tables that exist"};
  static constexpr stampede::Scope kScope = stampede::Scope::kReplicas;

  void Start(const stampede::Cluster<Lsm>&) {}
  std::optional<stampede::Violation> After(const stampede::Observation<Lsm>& seen,
                                           const stampede::GhostState<Lsm>&) const {
    const auto* store = std::get_if<Store::Server>(&seen.replica());
    const auto* manifest = store == nullptr ? nullptr : store->objects.Find("manifest");
    if (manifest == nullptr) return std::nullopt;
    for (const std::string& table : std::get<Manifest>(*manifest).tables) {
      if (!store->objects.contains(table)) return Violated(kInfo, seen, table + " is missing", {});
    }
    return std::nullopt;
  }
};

template <>
struct stampede::InvariantsOf<Lsm> {
  using Type = harness::Checks<Lsm, TablesExist>;
};

#endif  // STAMPEDE_EXAMPLES_OBJECT_STORE_INVARIANTS_H_
