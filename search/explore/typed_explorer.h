// The exhaustive search of protocol P with the invariants Checks. This header compiles the steps
// and checks, but no JSON. Instantiate it once per protocol (explorer.h).
#ifndef STAMPEDE_EXPLORE_TYPED_EXPLORER_H_
#define STAMPEDE_EXPLORE_TYPED_EXPLORER_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/values/value_reader.h"
#include "stampede/explore/explorer.h"
#include "stampede/explore/internal/node_stepper.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/sim/run_options.h"

namespace stampede {

namespace internal {
template <class P>
concept Defined = requires {
  sizeof(P);
};
}  // namespace internal

template <class P, class Checks = typename internal::ChecksOf<P>::Type>
class TypedExplorer final : public Explorer {
  static_assert(internal::Defined<P>,
                "A search needs the definition of the protocol: include the header of its "
                "invariants in this source.");

 public:
  std::string_view protocol() const override { return ProtocolName<P>(); }

  std::vector<std::string_view> invariants() const override {
    std::vector<std::string_view> names;
    for (const InvariantInfo& info : Checks::List()) names.push_back(info.name);
    return names;
  }

  absl::StatusOr<std::unique_ptr<internal::Nodes>> Open(
      const RunSettings& options, const std::vector<std::string>& disabled,
      const Operations& operations) const override {
    const std::string name(ProtocolName<P>());
    if constexpr (!Forkable<P>) {
      return absl::InvalidArgumentError(name + " cannot be explored: its nodes cannot be copied");
    } else {
      const Cluster<P>& cluster = static_cast<const RunOptions<P>&>(options).cluster;
      std::string_view needs = NeedsDurations<P>(cluster);
      internal::ForEachGroupOfPart(cluster, [&]<class>(const ReplicaGroup&, const auto& inner) {
        if (needs.empty()) needs = NeedsDurations(inner);
      });
      if (!needs.empty()) {
        return absl::InvalidArgumentError(
            name + " cannot be explored with " + std::string(needs) +
            ": they rely on clocks, and an exhaustive search has no time");
      }
      if (BudgetOf<P>(cluster).byzantine > 0) {
        return absl::InvalidArgumentError(name +
                                          " cannot be explored: its Budget has `byzantine`, and an "
                                          "exhaustive search has neither twins nor lies. Use hunt");
      }
      if (options.network.ordered) {
        return absl::InvalidArgumentError(
            name + " cannot be explored: its network keeps the order of messages");
      }
      Checks checks;
      for (const std::string& invariant : disabled) checks.Disable(invariant);
      typename internal::TypedNodes<P, Checks>::Operations asked(cluster.clients);
      for (std::size_t client = 0; client < operations.size(); ++client) {
        for (const std::string& json : operations[client]) {
          if (json.empty() && internal::kLacksOperations<P>)
            return absl::InvalidArgumentError(
                name + " has no DrawOperation: give each operation with --invoke");
          const std::size_t index = asked[client].size() + 1;
          asked[client].push_back(
              json.empty() ? Draw(cluster, static_cast<std::uint16_t>(client), index) : Read(json));
        }
      }
      return std::make_unique<internal::TypedNodes<P, Checks>>(cluster, std::move(checks),
                                                               std::move(asked));
    }
  }

 private:
  static OperationOf<P> Read(const std::string& json) {
    OperationOf<P> operation{};
    const absl::Status status = internal::ReadFromText(
        json, "", [&](internal::ValueReader& in) { internal::ReadValue(in, operation); });
    STAMPEDE_CHECK(status.ok(), "CheckOperation() has read it");
    return operation;
  }

  // Draws a client's operation. The kinds of operations are used round robin.
  static OperationOf<P> Draw(const Cluster<P>& cluster, std::uint16_t client, std::uint64_t index) {
    constexpr std::uint64_t kKey = 0;
    if constexpr (kHasOperationKinds<P>) {
      const std::uint64_t turn = (index - 1) * cluster.clients + client;
      return P::DrawOperation(
          cluster, kKey, client, index,
          static_cast<OperationKindOf<P>>(turn % EnumCount<OperationKindOf<P>>()));
    } else if constexpr (kDrawsOperations<P>) {
      return P::DrawOperation(cluster, kKey, client, index);
    } else {
      return {};
    }
  }
};

template <class P>
std::unique_ptr<Explorer> NewExplorer() {
  return std::make_unique<TypedExplorer<P>>();
}

}  // namespace stampede

// Instantiates the search for P in this file. Use at global scope.
#define STAMPEDE_DEFINE_EXPLORER(P) \
  template std::unique_ptr<stampede::Explorer> stampede::NewExplorer<P>()

#endif  // STAMPEDE_EXPLORE_TYPED_EXPLORER_H_
