// The values of a protocol's types, as the engine and the tools see them.
// replay/driver/define_driver.h implements this for a protocol in C++.
#ifndef STAMPEDE_SIM_ENGINE_ANY_VALUES_H_
#define STAMPEDE_SIM_ENGINE_ANY_VALUES_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/sim/engine/any_nodes.h"
#include "stampede/sim/engine/any_options.h"

namespace stampede::internal {

class ValueReader;
class ValueWriter;
struct ConfigShape;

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
  // Appends an operation, in JSON, to the client's script.
  virtual absl::Status Enqueue(std::string_view operation, std::uint16_t client,
                               AnyNodes& nodes) const = 0;
  // Writes a new operation that is like the last one of the client's script.
  virtual void WriteRetry(AnyNodes& nodes, std::uint16_t client, ValueWriter& out) const = 0;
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

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_ENGINE_ANY_VALUES_H_
