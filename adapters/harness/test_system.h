// A system that executes the operations of any workload one after the other, for tests. It shares
// no code with the judge.
#ifndef STAMPEDE_HARNESS_TEST_SYSTEM_H_
#define STAMPEDE_HARNESS_TEST_SYSTEM_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "stampede/harness/workload.h"

namespace stampede::harness {

struct SequentialSystem {
  // `choice` decides what the system is free to decide: the gap before an offset or token, how many
  // messages a poll returns, and whether the lock is granted.
  Result Execute(const Operation& operation, std::int64_t choice = 0) {
    using enum OperationType;
    if (kind == WorkloadKind::kKafka) return ExecuteOnLogs(operation, choice);
    if (kind == WorkloadKind::kLock) return ExecuteOnLock(operation, choice);
    const std::string key = operation.key.value_or("");
    switch (operation.type) {
      case kRead:
        if (kind == WorkloadKind::kCounter) return {.value = number};
        if (!HasCells(kind)) return {.elements = elements};
        [[fallthrough]];
      case kCas:
        if (!cells.contains(key)) return {Outcome::kKeyDoesNotExist};
        if (operation.type == kRead) return {.value = cells[key]};
        if (cells[key] != operation.from) return {Outcome::kPreconditionFailed};
        [[fallthrough]];
      case kWrite: cells[key] = operation.Written().value_or(0); return {};
      case kGenerate: return {.value = ++number};
      case kDequeue: {
        if (elements.empty()) return {Outcome::kEmpty};
        const std::int64_t first = elements.front();
        elements.erase(elements.begin());
        return {.value = first};
      }
      default:
        number += operation.delta.value_or(0);
        if (const auto written = operation.Written()) elements.push_back(*written);
        return {};
    }
  }

  Result ExecuteOnLogs(const Operation& operation, std::int64_t choice) {
    if (operation.msg.has_value()) {
      auto& log = logs[operation.key.value_or("")];
      log.emplace_back((log.empty() ? 0 : log.back().first + 1) + choice, *operation.msg);
      return {.value = log.back().first};
    }
    if (operation.keys.has_value()) {
      Offsets listed;
      for (const std::string& key : *operation.keys) {
        if (cells.contains(key)) listed[key] = cells[key];
      }
      return {.offsets = listed};
    }
    LogMessages found;
    for (const auto& [key, offset] : operation.offsets.value_or(Offsets())) {
      if (operation.type == OperationType::kCommitOffsets) {
        if (!cells.contains(key) || cells[key] < offset) cells[key] = offset;
        continue;
      }
      for (const auto& entry : logs[key]) {
        if (entry.first >= offset && std::ssize(found[key]) <= choice) found[key].push_back(entry);
      }
    }
    return operation.type == OperationType::kPoll ? Result{.msgs = found} : Result();
  }

  Result ExecuteOnLock(const Operation& operation, std::int64_t choice) {
    if (operation.type == OperationType::kRelease) return {};
    if (choice == 0) return {Outcome::kPreconditionFailed};
    if (operation.type == OperationType::kAcquire) return {.value = number += choice};
    if (operation.token < cells["fence"]) return {Outcome::kPreconditionFailed};
    cells["fence"] = operation.token.value_or(0);
    return {};
  }

  WorkloadKind kind = WorkloadKind::kNone;
  Offsets cells = {};       // also committed offsets
  std::int64_t number = 0;  // a sum, or the latest id or token
  std::vector<std::int64_t> elements = {};
  LogMessages logs = {};
};

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_TEST_SYSTEM_H_
