#include "stampede/maelstrom/wire.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/json_scanner.h"
#include "stampede/core/text/number_text.h"
#include "stampede/external/reader.h"

namespace stampede::maelstrom {
namespace {

using harness::OperationType;
using harness::Outcome;
using harness::WorkloadKind;

constexpr std::string_view kEchoPrefix = "Please echo ";

absl::Status Expected(const std::string& what) {
  return absl::InvalidArgumentError("expected " + what);
}

// --- Requests ------------------------------------------------------------------------------------

// Of two nodes, `low` comes first. A grid is filled row by row, and a tree level by level.
bool AreNeighbours(Topology topology, int nodes, int low, int high) {
  switch (topology) {
    case Topology::kLine: return high == low + 1;
    case Topology::kTotal: return true;
    case Topology::kTree:
    case Topology::kTree2: return (high - 1) / 2 == low;
    case Topology::kTree3: return (high - 1) / 3 == low;
    case Topology::kTree4: return (high - 1) / 4 == low;
    case Topology::kGrid: break;
  }
  int width = 1;
  while (width * width < nodes) ++width;
  return high == low + width || (high == low + 1 && high % width != 0);
}

std::optional<std::uint32_t> NumberOfKey(const std::string& key) {
  if (!key.starts_with('k')) return std::nullopt;
  const auto number = internal::ParseNumber<std::uint32_t>(key.substr(1));
  return key == absl::StrCat("k", number.value_or(0)) ? number : std::nullopt;
}

// --- Replies -------------------------------------------------------------------------------------

// Each of these returns whether the JSON has the shape. Go writes an empty list or map as null.

// Some languages write 12 as 12.0.
bool Read(const Json& json, std::int64_t& number) {
  if (!json.is_number()) return false;
  const double value = json.get<double>();
  if (std::abs(value) >= 9e18 || value != std::trunc(value)) return false;
  number = json.get<std::int64_t>();
  return true;
}

bool Read(const Json& json, std::pair<std::int64_t, std::int64_t>& entry) {
  return json.is_array() && json.size() == 2 && Read(json[0], entry.first) &&
         Read(json[1], entry.second);
}

bool Read(const Json& json, harness::TxnStep& step);

template <class T>
bool Read(const Json& json, std::vector<T>& list) {
  return (json.is_array() || json.is_null()) &&
         std::all_of(json.begin(), json.end(),
                     [&](const Json& part) { return Read(part, list.emplace_back()); });
}

template <class T>
bool Read(const Json& json, std::map<std::string, T>& logs) {
  if (!json.is_object()) return json.is_null();
  for (const auto& log : json.items()) {
    if (!Read(log.value(), logs["k" + log.key()])) return false;
  }
  return true;
}

bool Read(const Json& json, harness::TxnStep& step) {
  std::int64_t key = 0;
  if (!json.is_array() || json.size() != 3 || !FromJson(json[0], step.type).ok() ||
      !Read(json[1], key))
    return false;
  step.key = absl::StrCat("k", key);
  return json[2].is_number() ? Read(json[2], step.value.emplace()) : Read(json[2], step.list);
}

// An error that tells nothing about the object still says whether the request may have an effect.
Outcome OutcomeOf(std::int64_t code, const harness::AnswerForm& form) {
  switch (code) {
    case 0: return Outcome::kTimeout;
    case 11: return Outcome::kTemporarilyUnavailable;
    case 20: return form.if_absent.value_or(Outcome::kAbort);
    case 22: return form.may_be_refused ? Outcome::kPreconditionFailed : Outcome::kAbort;
    case 30: return Outcome::kTxnConflict;
    case 1:
    case 10:
    case 12:
    case 14:
    case 21: return Outcome::kAbort;
    default: return Outcome::kCrash;
  }
}

// Returns an error unless `field` could be read from that key of the body.
template <class T>
absl::Status ReadMember(std::string_view body, const std::string& key, const std::string& shape,
                        std::optional<T>& field) {
  if (Read(Json::parse(Member(body, key), nullptr, /*allow_exceptions=*/false), field.emplace()))
    return absl::OkStatus();
  return Expected("\"" + key + "\": " + shape);
}

absl::Status ReadContent(std::string_view body, WorkloadKind workload, OperationType type,
                         harness::Result& result) {
  switch (type) {
    case OperationType::kRead:
      if (workload == WorkloadKind::kKv && Member(body, "value") == "null") {
        result.outcome = Outcome::kKeyDoesNotExist;
        return absl::OkStatus();
      }
      if (workload == WorkloadKind::kKv || workload == WorkloadKind::kCounter)
        return ReadMember(body, "value", "a whole number", result.value);
      return ReadMember(body, workload == WorkloadKind::kSet ? "value" : "messages",
                        "a list of whole numbers", result.elements);
    case OperationType::kSend: return ReadMember(body, "offset", "a whole number", result.value);
    case OperationType::kPoll:
      return ReadMember(body, "msgs",
                        R"(pairs of offset and message for each key, as in {"0": [[4, 12]]})",
                        result.msgs);
    case OperationType::kListCommittedOffsets:
      return ReadMember(body, "offsets", R"(an offset for each key, as in {"0": 4})",
                        result.offsets);
    case OperationType::kTxn:
      return ReadMember(body, "txn", R"(the steps with their reads, as in [["r", 0, null]])",
                        result.txn);
    case OperationType::kEcho: {
      const std::string echo = StringMember(body, "echo");
      if (echo.starts_with(kEchoPrefix))
        result.value = internal::ParseNumber<std::int64_t>(echo.substr(kEchoPrefix.size()));
      const bool fits = echo == std::string(kEchoPrefix) + std::to_string(result.value.value_or(0));
      return fits ? absl::OkStatus() : Expected(R"("echo": the string of the request)");
    }
    case OperationType::kGenerate: {
      // That reader compares ids by their content, and keeps all digits.
      const auto id = external::ReadAnswer(R"({"value":)" + std::string(Member(body, "id")) + "}",
                                           workload, type, 0);
      if (!id.ok()) return Expected(R"("id": any JSON but null)");
      result = *id;
      return absl::OkStatus();
    }
    default: return absl::OkStatus();
  }
}

}  // namespace

std::string NameOf(NodeId node) {
  return absl::StrCat(node.is_client() ? "c" : "n", node.index());
}

std::optional<NodeId> NodeCalled(std::string_view name) {
  if (name.empty()) return std::nullopt;
  const auto node = NodeId::Parse((name[0] == 'c' ? "c" : "r") + std::string(name.substr(1)));
  return node.has_value() && NameOf(*node) == name ? node : std::nullopt;
}

// Of a key that stands twice the last value counts, as in Maelstrom.
std::string_view Member(std::string_view object, std::string_view key) {
  JsonScanner scanner(object);
  std::string_view found;
  for (bool more = scanner.Enter('{'); more; more = scanner.Next('{')) {
    const std::string_view name = scanner.Key();
    const std::string_view value = scanner.Value();
    if (scanner.ok() && name.substr(1, name.size() - 2) == key) found = value;
  }
  return found;
}

std::string StringMember(std::string_view object, std::string_view key) {
  const std::string_view value = Member(object, key);
  return value.starts_with('"') ? Unquoted(value) : "";
}

absl::StatusOr<Line> ReadLine(std::string_view text) {
  JsonScanner scanner(text);
  scanner.Value();
  if (!scanner.End())
    return absl::InvalidArgumentError("it cannot be read as JSON: " + scanner.Error() +
                                      ". A log belongs on standard error");
  Line line = {StringMember(text, "src"), StringMember(text, "dest"),
               std::string(Member(text, "body"))};
  if (line.src.empty() || line.dest.empty() || line.body.empty())
    return Expected(R"(an object with the strings "src" and "dest", and a "body")");
  return line;
}

std::string TextOf(const Line& line, std::uint64_t id) {
  return absl::StrCat(R"({"id":)", id, R"(,"src":")", line.src, R"(","dest":")", line.dest,
                      R"(","body":)", line.body, "}\n");
}

std::string InitBody(NodeId node, std::uint16_t nodes, std::uint64_t msg_id) {
  Json all = Json::array();
  for (const NodeId each : ReplicaSet::First(nodes)) all.push_back(NameOf(each));
  return JsonLine(
      {{"type", "init"}, {"node_id", NameOf(node)}, {"node_ids", all}, {"msg_id", msg_id}});
}

std::string TopologyBody(Topology topology, std::uint16_t nodes, std::uint64_t msg_id) {
  Json all = Json::object();
  for (const NodeId node : ReplicaSet::First(nodes)) {
    Json& neighbours = all[NameOf(node)] = Json::array();
    for (const NodeId other : ReplicaSet::First(nodes)) {
      const auto [low, high] = std::minmax({node.index(), other.index()});
      if (low != high && AreNeighbours(topology, nodes, low, high))
        neighbours.push_back(NameOf(other));
    }
  }
  return JsonLine({{"type", "topology"}, {"topology", all}, {"msg_id", msg_id}});
}

// The harness has Maelstrom's names. Keys of logs are numbers in strings, and other keys numbers.
std::string RequestBody(const harness::Operation& operation, std::uint64_t msg_id) {
  const auto number_of = [](const std::string& key) { return NumberOfKey(key).value_or(0); };
  Json body = ToJson(operation);
  if (operation.key.has_value())
    body["key"] = operation.msg.has_value() ? Json(operation.key->substr(1))
                                            : Json(number_of(*operation.key));
  if (operation.offsets.has_value()) {
    Json& offsets = body["offsets"] = Json::object();
    for (const auto& [key, offset] : *operation.offsets) offsets[key.substr(1)] = offset;
  }
  if (operation.keys.has_value()) {
    for (Json& key : body["keys"]) key = key.get<std::string>().substr(1);
  }
  if (operation.txn.has_value()) {
    for (Json& step : body["txn"]) step[1] = number_of(step[1].get<std::string>());
  }
  if (operation.type == OperationType::kEcho) {
    body.erase("value");
    body["echo"] = std::string(kEchoPrefix) + std::to_string(operation.value.value_or(0));
  }
  body["msg_id"] = msg_id;
  return JsonLine(body);
}

absl::Status CheckKeys(const harness::Operation& operation) {
  std::vector<std::string> keys = operation.keys.value_or(std::vector<std::string>());
  if (operation.key.has_value()) keys.push_back(*operation.key);
  for (const auto& [key, offset] : operation.offsets.value_or(harness::Offsets()))
    keys.push_back(key);
  for (const harness::TxnStep& step : operation.txn.value_or(harness::Txn()))
    keys.push_back(step.key);
  if (std::ranges::all_of(keys,
                          [](const std::string& key) { return NumberOfKey(key).has_value(); }))
    return absl::OkStatus();
  return absl::InvalidArgumentError("keys are k0, k1 and so on, which a node gets as 0 and 1");
}

void RenumberKeys(harness::Operation& operation,
                  absl::FunctionRef<std::uint64_t(std::uint64_t)> renumber) {
  const auto renamed = [&](const std::string& key) {
    return absl::StrCat("k", renumber(NumberOfKey(key).value_or(0)));
  };
  if (operation.key.has_value()) operation.key = renamed(*operation.key);
  if (operation.keys.has_value()) {
    for (std::string& key : *operation.keys) key = renamed(key);
  }
  if (operation.offsets.has_value()) {
    for (const auto& [key, offset] : std::exchange(*operation.offsets, {}))
      operation.offsets->emplace(renamed(key), offset);
  }
  if (!operation.txn.has_value()) return;
  for (harness::TxnStep& step : *operation.txn) step.key = renamed(step.key);
}

std::optional<std::uint64_t> InReplyTo(std::string_view body) {
  std::optional<std::int64_t> msg_id;
  if (!ReadMember(body, "in_reply_to", "", msg_id).ok()) return std::nullopt;
  return msg_id;
}

absl::StatusOr<harness::Result> ReadReply(std::string_view body, WorkloadKind workload,
                                          OperationType type) {
  const std::string said = StringMember(body, "type");
  const std::string wanted = std::string(EnumName(type)) + "_ok";
  if (said == "error") {
    std::optional<std::int64_t> code;
    if (absl::Status status = ReadMember(body, "code", "a whole number", code); !status.ok())
      return status;
    // A log that does not exist is empty. As a refusal, this would keep final reads from being
    // judged.
    if (code == 20 && type == OperationType::kPoll)
      return harness::Result{.msgs = harness::LogMessages()};
    if (code == 20 && type == OperationType::kListCommittedOffsets)
      return harness::Result{.offsets = harness::Offsets()};
    return harness::Result{OutcomeOf(code.value_or(0), FormOfAnswer(workload, type))};
  }
  if (said != wanted) return Expected(R"("type": ")" + wanted + R"(" or "error")");
  harness::Result result;
  if (absl::Status status = ReadContent(body, workload, type, result); !status.ok()) return status;
  if (result.elements.has_value()) std::ranges::sort(*result.elements);
  return result;
}

}  // namespace stampede::maelstrom
