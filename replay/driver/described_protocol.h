// The ProtocolDriver of a ProtocolTable, and its seeded runs. They are compiled once.
#ifndef STAMPEDE_REPLAY_DRIVER_DESCRIBED_PROTOCOL_H_
#define STAMPEDE_REPLAY_DRIVER_DESCRIBED_PROTOCOL_H_

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/driver/protocol_table.h"
#include "stampede/sim/engine/draw_options.h"

namespace stampede::internal {

class DescribedProtocol : public ProtocolDriver {
 public:
  explicit DescribedProtocol(ProtocolTable table);
  ~DescribedProtocol() override;

  const std::shared_ptr<const ProtocolTable>& table() const { return table_; }
  // Returns an error if `spec` is invalid; see Begin().
  absl::StatusOr<std::unique_ptr<AnyOptions>> OptionsOf(const RunSpec& spec,
                                                        const std::string& where_config) const;

  std::string_view name() const override { return table_->name; }
  std::string_view title() const override { return table_->title; }
  std::span<const DefectInfo> defects() const override { return table_->defects; }
  std::vector<InvariantInfo> invariants() const override;
  std::vector<std::string_view> marks() const override;
  std::vector<std::string_view> statuses() const override;
  std::vector<std::pair<std::size_t, std::string_view>> highlights() const override;
  std::vector<SettingInfo> settings() const override;
  Vocabulary vocabulary() const override { return facts().vocabulary; }
  std::vector<std::string_view> knobs() const override;
  Network network() const override { return facts().network; }
  bool has_files() const override { return facts().has_files; }
  bool has_sockets() const override { return facts().has_sockets; }
  std::vector<std::uint16_t> byzantine_sizes() const override {
    return ByzantineSizes(*table_->options);
  }
  bool has_lie_hook() const override { return facts().has_lie_hook; }
  bool has_wall_clock() const override { return facts().has_wall_clock; }
  bool has_load() const override { return facts().load != nullptr; }
  bool has_clients() const override { return facts().has_clients; }
  bool draws_operations() const override { return facts().draws_operations || facts().draws_kinds; }
  bool has_transactions() const override {
    return facts().operation_kinds.size() == 1 && facts().operation_kinds[0] == "txn";
  }
  bool has_disks() const override { return table_->has_disks; }
  bool is_optimized() const override { return table_->nodes.optimized; }
  std::vector<std::string_view> judges() const override;
  StatedGuarantees guarantees() const override;
  bool Allows(Sabotage sabotage, const RunSpec& spec) const override;
  std::vector<std::string> slips() const override;
  std::vector<ListedClass> members() const override;
  absl::Status CheckHuntable() const override;
  Duration LivenessBoundOf(const RunSpec& spec) const override;
  std::uint32_t behaviour() const override { return table_->behaviour; }
  std::string usual_config() const override;

  absl::StatusOr<std::unique_ptr<SeededRuns>> Open(const RunChoices& choices) const override;
  absl::StatusOr<std::unique_ptr<CheckedRun>> Begin(const RunSpec& spec, RunStart start,
                                                    const std::string& where_config) const override;
  absl::Status CheckOperation(const RunSpec& spec, const std::string& operation,
                              const std::string& where) const override;
  SwarmShape ShapeOf(const RunSpec& spec) const override;
  bool shares_starts() const override { return table_->call_from_start != nullptr; }
  std::optional<std::string> CallFromStart(const RunSpec& spec, std::uint64_t seed,
                                           const std::function<std::string()>& call) const override;

 private:
  const ProtocolFacts& facts() const { return table_->options->facts(); }

  std::shared_ptr<const ProtocolTable> table_;  // runs and workers may outlive their driver
};

class DescribedRuns : public SeededRuns {
 public:
  // `table` describes `protocol`.
  DescribedRuns(const ProtocolDriver& protocol, std::shared_ptr<const ProtocolTable> table,
                AnyHuntSettings settings, std::unique_ptr<const AnyDriverChecks> checks,
                std::string why_no_liveness);
  ~DescribedRuns() override;

  std::unique_ptr<RunWorker> NewWorker() const override;
  RunSpec SpecOf(std::uint64_t seed) const override;
  std::unique_ptr<Adversary> AdversaryOf(std::uint64_t seed) const override;
  Strategy StrategyOf(std::uint64_t seed) const override { return StrategyOfRun(seed, settings_); }
  bool is_portfolio() const override { return !settings_.strategy.has_value(); }
  const ProtocolDriver& protocol() const override { return protocol_; }
  std::vector<std::string> disabled() const override;
  std::string why_no_liveness() const override { return why_no_liveness_; }
  bool mix_matters() const override;

 private:
  std::unique_ptr<AnyOptions> OptionsOf(std::uint64_t seed) const;

  const ProtocolDriver& protocol_;
  const std::shared_ptr<const ProtocolTable> table_;
  const AnyHuntSettings settings_;
  const std::unique_ptr<const AnyDriverChecks> checks_;
  const std::string why_no_liveness_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_DESCRIBED_PROTOCOL_H_
