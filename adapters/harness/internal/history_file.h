// Writes the operations of a workload as a file for `check`: docs/history-format.md.
#ifndef STAMPEDE_HARNESS_INTERNAL_HISTORY_FILE_H_
#define STAMPEDE_HARNESS_INTERNAL_HISTORY_FILE_H_

#include <map>
#include <string>
#include <string_view>

#include "stampede/core/values/node_id.h"
#include "stampede/harness/workload.h"

namespace stampede::harness {

class HistoryFile {
 public:
  explicit HistoryFile(WorkloadKind workload);

  void Invoke(NodeId client, const Operation& operation);
  // Null: the client has given up.
  void End(NodeId client, const Result* result);
  const std::string& text() const { return text_; }

 private:
  void Add(NodeId client, const Operation& operation, std::string_view type, const Result* result);

  std::map<NodeId, Operation> open_;
  std::string text_;
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_HISTORY_FILE_H_
