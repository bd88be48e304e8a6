// Everything that the tools know of a protocol: data, and tables of functions. The define_*.h
// headers fill it in for a protocol in C++, and DescribedProtocol makes a ProtocolDriver of it.
#ifndef STAMPEDE_REPLAY_DRIVER_PROTOCOL_TABLE_H_
#define STAMPEDE_REPLAY_DRIVER_PROTOCOL_TABLE_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/contract/defect.h"
#include "stampede/core/text/setting_text.h"
#include "stampede/core/values/value_reader.h"
#include "stampede/invariants/invariant.h"
#include "stampede/replay/driver/history_source.h"
#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/sim/engine/any_checks.h"
#include "stampede/sim/engine/any_nodes.h"
#include "stampede/sim/engine/any_options.h"
#include "stampede/sim/engine/any_values.h"

namespace stampede::internal {

// AnyChecks, and what the tools ask of invariants besides.
class AnyDriverChecks : public AnyChecks {
 public:
  virtual std::unique_ptr<AnyDriverChecks> Clone() const = 0;
  std::unique_ptr<AnyChecks> Fork() const final { return Clone(); }

  // Like the functions of InvariantSet.
  virtual std::vector<InvariantInfo> List() const = 0;
  virtual std::vector<std::string_view> Judges() const = 0;
  virtual bool Disable(std::string_view name) = 0;
  virtual std::vector<std::string> disabled() const = 0;

  virtual bool IsChecked(std::string_view name) const = 0;
  virtual void ListMembers(std::vector<ListedClass>& classes) const = 0;

  // The functions of HistoryOf. There is no model if the protocol has no HistoryOf.
  virtual std::optional<linearizability::ModelKind> Model(const AnyNodes& nodes) const = 0;
  // Without a model: the history of a workload of the harness, as a file; or "".
  virtual std::string HistoryOfWorkload() const { return ""; }
  // Calls Asked or Answered. Returns false for an invocation that the model does not have.
  virtual bool Translate(std::size_t place, linearizability::History& values,
                         linearizability::Event& event) const = 0;
};

// Makes the nodes of runs.
struct NodesTable {
  std::unique_ptr<AnyNodes> (*make)() = nullptr;
  std::unique_ptr<AnyNodes> (*copy)(const AnyNodes&) = nullptr;  // null: runs cannot be forked
  bool optimized = true;                                         // by the compiler
};

struct ProtocolTable {
  ProtocolTable();
  ProtocolTable(ProtocolTable&&) noexcept;
  ~ProtocolTable();

  std::string_view name;
  std::string_view title;
  std::span<const DefectInfo> defects;
  std::vector<std::pair<std::size_t, std::string_view>> highlights;
  std::optional<std::vector<std::string_view>> holds_beyond_fault_model;
  bool has_disks = false;
  bool has_parts = false;
  std::uint32_t behaviour = 0;
  std::vector<std::string> (*slips)() = nullptr;
  std::vector<ListedClass> (*members)() = nullptr;  // null unless the protocol is C++
  // As ProtocolDriver::CallFromStart(); null unless it shares starts.
  std::optional<std::string> (*call_from_start)(const AnyOptions&, std::uint64_t seed,
                                                const std::function<std::string()>&) = nullptr;

  std::unique_ptr<const AnyOptions> options;  // the defaults
  std::unique_ptr<const AnyValues> values;
  NodesTable nodes;
  std::unique_ptr<const AnyDriverChecks> checks;  // none disabled, and no run begun
};

// A run that has not started. It keeps the table alive.
std::unique_ptr<CheckedRun> NewRun(const std::shared_ptr<const ProtocolTable>& table,
                                   std::unique_ptr<AnyDriverChecks> checks);

// The driver of such a protocol.
std::unique_ptr<ProtocolDriver> NewDriver(ProtocolTable table);

// Defined in define_nodes.h and define_checks.h, so that each can have a source of its own.
template <class P>
NodesTable NodesTableOf();
template <class P>
[[gnu::noinline]] std::unique_ptr<AnyDriverChecks> NewDeclaredChecks();  // InvariantsOf<P>
template <class P, class Checks>
std::unique_ptr<AnyDriverChecks> NewChecks(Checks checks);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_DRIVER_PROTOCOL_TABLE_H_
