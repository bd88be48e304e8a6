// AnyOptions for a protocol in C++.
#ifndef STAMPEDE_SIM_TYPED_PROTOCOL_OPTIONS_H_
#define STAMPEDE_SIM_TYPED_PROTOCOL_OPTIONS_H_

#include <cstdint>
#include <memory>
#include <string>

#include "stampede/core/show.h"
#include "stampede/sim/engine/any_options.h"

namespace stampede {

template <class P>
class ProtocolOptions final : public AnyOptions {
 public:
  // REQUIRES: these are options of P.
  static RunOptions<P>& Of(AnyOptions& any) { return static_cast<ProtocolOptions&>(any).options_; }
  static const RunOptions<P>& Of(const AnyOptions& any) {
    return static_cast<const ProtocolOptions&>(any).options_;
  }

  std::unique_ptr<AnyOptions> NewDefaults() const override {
    return std::unique_ptr<AnyOptions>(new ProtocolOptions());
  }
  const ProtocolFacts& facts() const override { return kFactsOf<P>; }

  RunSettings& settings() override { return options_; }
  const RunSettings& settings() const override { return options_; }
  Shape shape() const override {
    return {options_.cluster.replicas, options_.cluster.clients, options_.cluster.knobs.bits(),
            options_.cluster.groups};
  }
  void SetShape(const Shape& shape) override {
    options_.cluster.replicas = shape.replicas;
    options_.cluster.clients = shape.clients;
    options_.cluster.knobs.SetBits(shape.knobs);
    options_.cluster.groups = shape.groups;
  }
  void TakeConfigOf(const AnyOptions& other) override {
    options_.cluster.config = Of(other).cluster.config;
  }

  void Vary(std::uint64_t key, const FixedSettings& fixed) override {
    VaryCluster<P>(key, options_.cluster, fixed);
  }
  void ChooseStart(std::uint16_t start) override {
    if (const auto choose = internal::kAdapterOf<P>.choose_start) choose(start, options_);
  }
  void TakeLoad() override {
    if (const auto take = internal::kAdapterOf<P>.take_load) take(options_.cluster);
  }
  absl::Status ValidateCluster() const override {
    return stampede::ValidateCluster<P>(options_.cluster);
  }
  absl::StatusOr<Duration> LivenessBound(Duration latency) const override {
    return LivenessBoundOf<P>(options_.cluster, latency);
  }
  bool Allows([[maybe_unused]] Sabotage sabotage) const override {
    if constexpr (requires { P::Harness(); })
      return AllowsSabotage(WithSettings(P::Harness(), options_.cluster.config), sabotage);
    return false;
  }
  FaultBudget Budget() const override { return BudgetOf<P>(options_.cluster); }
  FaultBudget GroupBudget([[maybe_unused]] const ReplicaGroup& group) const override {
    if constexpr (kHasLayout<P>) return GroupBudgetOf<P>(options_.cluster, group);
    return Budget();
  }
  Duration Timeout() const override { return TimeoutOf<P>(options_.cluster); }
  std::string ShowDrawnOperation([[maybe_unused]] std::uint64_t salt,
                                 [[maybe_unused]] std::uint16_t client,
                                 [[maybe_unused]] std::uint64_t index) const override {
    if constexpr (kDrawsOperations<P>) {
      return Show(P::DrawOperation(options_.cluster, salt, client, index));
    } else if constexpr (kHasOperationKinds<P>) {
      return Show(P::DrawOperation(options_.cluster, salt, client, index, OperationKindOf<P>{}));
    }
    return "";
  }

 private:
  RunOptions<P> options_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_TYPED_PROTOCOL_OPTIONS_H_
