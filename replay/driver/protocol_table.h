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

namespace stampede::internal {

// Writes, reads and shows the protocol's values. All options and nodes must be of that protocol.
class AnyValues {
 public:
  virtual ~AnyValues() = default;

  virtual ConfigShape ShapeOfConfig() const = 0;
  virtual void WriteConfig(const AnyOptions& options, ValueWriter& out) const = 0;
  virtual void ReadConfig(ValueReader& in, AnyOptions& options) const = 0;

  // Reads an operation. Returns whether a user may request it under `options`, unless those are
  // null.
  virtual absl::Status CheckOperation(ValueReader& in, const AnyOptions* options) const = 0;
  // Reads an operation, and appends it to the client's script.
  virtual void Enqueue(ValueReader& in, std::uint16_t client, AnyNodes& nodes) const = 0;
  // Whether operations of different kinds differ, where they are drawn under `key`.
  virtual bool KindsDiffer(const AnyOptions& options, std::uint64_t key) const = 0;

  // Reads disks by replica, and gives them to `nodes` unless those are null.
  virtual absl::Status GiveDisks(ValueReader& in, AnyNodes* nodes) const = 0;

  virtual void WriteState(const AnyNodes& nodes, NodeId node, ValueWriter& out) const = 0;
  virtual void WriteDisk(const AnyNodes& nodes, NodeId node, ValueWriter& out) const = 0;

  // A message of this type with its default values, if it has such.
  virtual void WriteExample(std::size_t type, ValueWriter& out) const = 0;
  virtual void WriteMessage(const AnyNodes& nodes, MessagePlace place, ValueWriter& out) const = 0;

  // Of the latest step.
  virtual void WriteInput(const AnyNodes& nodes, ValueWriter& out) const = 0;
  virtual void WriteOperation(const AnyNodes& nodes,
                              ValueWriter& out) const = 0;  // that it invoked
  virtual std::string ShowInput(
      const AnyNodes& nodes) const = 0;  // its message, operation or timer's value
  virtual std::uint64_t DigestOfStep(const AnyNodes& nodes) const = 0;
  virtual SyncToken SyncedToken(const AnyNodes& nodes) const = 0;
  // The message, record or answer of effect number `effect`.
  virtual void WriteEffect(const AnyNodes& nodes, std::size_t effect, ValueWriter& out) const = 0;
  virtual void WriteTimer(const AnyNodes& nodes, std::size_t effect, ValueWriter& out) const = 0;
  virtual std::string ShowAnswer(const AnyNodes& nodes, std::size_t effect) const = 0;
  virtual void ListMarks(const AnyNodes& nodes, std::vector<std::uint8_t>& marks) const = 0;
};

// AnyChecks, and what the tools ask of invariants besides.
class AnyDriverChecks : public AnyChecks {
 public:
  virtual std::unique_ptr<AnyDriverChecks> Clone() const = 0;

  // Like the functions of InvariantSet.
  virtual std::vector<InvariantInfo> List() const = 0;
  virtual std::vector<std::string_view> Judges() const = 0;
  virtual bool Disable(std::string_view name) = 0;
  virtual std::vector<std::string> disabled() const = 0;
  virtual std::vector<std::pair<std::string, std::string>> Describe() const = 0;

  virtual bool IsChecked(std::string_view name) const = 0;
  virtual void ListMembers(std::vector<ListedClass>& classes) const = 0;

  // The clients' history; driver_history.h reads it.
  struct Event {
    enum class Kind : std::uint8_t { kInvocation, kAnswer, kAbandoned };  // as in ClientHistory
    Kind kind{};
    NodeId client;
    OperationNumber operation;
  };
  // The number of its events; nothing if its start was discarded.
  virtual std::optional<std::size_t> CountEvents() const = 0;
  virtual Event EventAt(std::size_t place) const = 0;
  virtual void WriteAnswer(std::size_t place, ValueWriter& out) const = 0;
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

  // As in ProtocolDriver.
  const ShrinkPlan* shrink_plan = nullptr;
};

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
