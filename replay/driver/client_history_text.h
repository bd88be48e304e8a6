// Writes the clients' history in the format that `check` reads: docs/history-format.md.
#ifndef STAMPEDE_REPLAY_DRIVER_CLIENT_HISTORY_TEXT_H_
#define STAMPEDE_REPLAY_DRIVER_CLIENT_HISTORY_TEXT_H_

#include <functional>
#include <map>
#include <string>
#include <utility>

#include "stampede/core/contract/input.h"
#include "stampede/core/values/node_id.h"
#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"

namespace stampede {

class ClientHistoryText {
 public:
  // Identifies an operation by its client and number.
  using Name = std::pair<NodeId, OperationNumber>;

  explicit ClientHistoryText(linearizability::ModelKind model);

  // Fills in function, key, a and b, as in HistoryOf. Returns false if the model lacks the
  // operation, which is then omitted.
  using Asked =
      std::function<bool(linearizability::History& values, linearizability::Event& invocation)>;
  void Invoke(const Name& operation, const Asked& asked);
  // Fills in the event's fields `a` and `done`.
  using Answered =
      std::function<void(linearizability::History& values, linearizability::Event& answer)>;
  void Answer(const Name& operation, const Answered& answered);
  // The client gave up. The operation may still take effect at any time.
  void Abandon(const Name& operation);

  const std::string& text() const { return text_; }

 private:
  struct Open {
    std::string process;
    linearizability::Event invocation;
  };

  // The client's first process name without an open operation: "c0", "c0.1" and so on.
  std::string FreeProcess(NodeId client) const;
  void Write(const std::string& process, const char* type, const linearizability::Event& event);

  linearizability::History values_;  // holds only values and keys, no events
  std::map<Name, Open> open_;
  std::string text_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_DRIVER_CLIENT_HISTORY_TEXT_H_
