// Finds the histories that `stampede check` is given, and those that may be parts of one run.
#ifndef STAMPEDE_CLI_INTERNAL_CHECK_CHECK_INPUTS_H_
#define STAMPEDE_CLI_INTERNAL_CHECK_CHECK_INPUTS_H_

#include <string>
#include <vector>

#include "stampede/histories/history_reader.h"

namespace stampede {

// One history: a single file, a report of etcd's robustness tests, or merged files.
struct HistoryInput {
  std::string name;
  std::vector<std::string> files;
};

struct HistoryInputs {
  std::vector<HistoryInput> inputs;
  bool has_folder = false;
  std::vector<std::string> errors;      // for unreadable paths, and folders without a history
  std::vector<std::string> unreadable;  // files in folders that are histories in an unknown form
  std::vector<std::string> others;      // files in folders that are no histories, or copies
};

// A folder stands for all histories below it. Their contents tell them from other files.
HistoryInputs FindHistories(const std::vector<std::string>& paths, const ReadOptions& options);

// Partitions `inputs`. Neighboring files that have times, one format and no client in common form a
// group: they may be the logs of one run's clients.
std::vector<std::vector<HistoryInput>> GroupByRun(const std::vector<HistoryInput>& inputs,
                                                  const ReadOptions& options);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_CHECK_CHECK_INPUTS_H_
