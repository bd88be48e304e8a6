#include "stampede/harness/internal/history_file.h"

#include <algorithm>
#include <vector>

#include "stampede/core/text/json.h"

namespace stampede::harness {
namespace {

// Null if `check` has none, or needs none.
const char* ModelOfFile(WorkloadKind workload) {
  switch (workload) {
    case WorkloadKind::kRegister:
    case WorkloadKind::kKv: return "cas-register";
    case WorkloadKind::kCounter: return "counter";
    case WorkloadKind::kSet:
    case WorkloadKind::kBroadcast: return "set";
    case WorkloadKind::kUniqueIds: return "unique-ids";
    case WorkloadKind::kQueue: return "queue";
    case WorkloadKind::kKafka: return "kafka";
    case WorkloadKind::kLock: return "fenced-lock";
    default: return nullptr;
  }
}

Json StepsInFile(const Txn& txn) {
  Json steps = Json::array();
  for (const TxnStep& step : txn) {
    const Json value = step.value.has_value() ? Json(*step.value)
                       : step.list.empty()    ? Json()
                                              : Json(step.list);
    steps.push_back(Json::array({EnumName(step.type), step.key, value}));
  }
  return steps;
}

Json OperandInFile(const Operation& operation, const std::string& key) {
  if (operation.txn.has_value()) return StepsInFile(*operation.txn);
  if (operation.json.has_value()) return ParseJson(*operation.json).value_or(Json());
  if (operation.offsets.has_value()) return operation.offsets->at(key);
  if (operation.from.has_value()) return Json::array({*operation.from, operation.to.value_or(0)});
  for (const auto& number : {operation.value, operation.delta, operation.element, operation.message,
                             operation.msg, operation.token}) {
    if (number.has_value()) return *number;
  }
  return {};
}

Json AnswerInFile(const Result& result, const std::string& key) {
  if (result.txn.has_value()) return StepsInFile(*result.txn);
  if (result.json.has_value()) {
    // Ids may differ beyond 64 bits, so a number that would be rounded stays text.
    const Json json = ParseJson(*result.json).value_or(Json());
    const Json leaves = json.flatten();
    return std::ranges::any_of(leaves, &Json::is_number_float) ? Json(*result.json) : json;
  }
  if (result.elements.has_value()) return *result.elements;
  if (result.msgs.has_value())
    return result.msgs->contains(key) ? Json(result.msgs->at(key)) : Json::array();
  if (result.offsets.has_value() && result.offsets->contains(key)) return result.offsets->at(key);
  return result.value.has_value() ? Json(*result.value) : Json();
}

}  // namespace

HistoryFile::HistoryFile(WorkloadKind workload) {
  Json header = {{"stampede_history", 1}};
  if (const char* const model = ModelOfFile(workload)) header["model"] = model;
  text_ = JsonLine(header) + "\n";
}

void HistoryFile::Invoke(NodeId client, const Operation& operation) {
  End(client, nullptr);  // it has crashed
  Add(client, open_[client] = operation, "invoke", nullptr);
}

void HistoryFile::End(NodeId client, const Result* result) {
  const auto open = open_.extract(client);
  if (open.empty()) return;
  const bool has_failed =
      result != nullptr &&
      (result->outcome == Outcome::kPreconditionFailed ||
       (result->outcome != Outcome::kOk && open.mapped().type == OperationType::kCas));
  Add(client, open.mapped(),
      result == nullptr ? "info"
      : has_failed      ? "fail"
                        : "ok",
      has_failed ? nullptr : result);
}

// An operation on several logs need not be atomic, so each key gets one of its own.
void HistoryFile::Add(NodeId client, const Operation& operation, std::string_view type,
                      const Result* result) {
  std::vector<std::string> keys = operation.keys.value_or(std::vector<std::string>());
  for (const auto& [key, offset] : operation.offsets.value_or(Offsets())) keys.push_back(key);
  if (!operation.keys.has_value() && !operation.offsets.has_value())
    keys = {operation.key.value_or("")};
  const OperationType kind =
      operation.type == OperationType::kBroadcast ? OperationType::kAdd : operation.type;
  for (const std::string& key : keys) {
    Json line = {{"process", client.ToString() + (keys.size() > 1 ? "." + key : "")},
                 {"type", type},
                 {"f", operation.name.value_or(std::string(EnumName(kind)))}};
    if (!key.empty()) line["key"] = key;
    line["value"] = result == nullptr ? OperandInFile(operation, key) : AnswerInFile(*result, key);
    text_ += JsonLine(line) + "\n";
  }
}

}  // namespace stampede::harness
